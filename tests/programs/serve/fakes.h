/* The surroundings of `pawl serve`, replaced with the linker's --wrap: clocks, randomness, ports,
 * processes and the cluster. They record each effect as a line of the transcript. */
#ifndef PAWL_TESTS_PROGRAMS_SERVE_FAKES_H
#define PAWL_TESTS_PROGRAMS_SERVE_FAKES_H

#include "programs/cli/serve/machine.h"

#define WRAP(type, name, ...)                                                                      \
    type __real_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__)
#define FORMAT(...) texts_format(&fakes.arena, __VA_ARGS__)
#define RECORD(...) TEXTS_ADD(&fakes.arena, &fakes.lines, __VA_ARGS__)

/* No real process has such an ID. The clock starts at 2027-01-01T00:00:00Z. */
enum {
    FAKE_PID_FIRST = 5000000,
    FAKE_PROCESSES_MAX = 400,
    FAKE_PATHS_MAX = 400,
    FAKE_START_S = 1798761600
};
enum fake_thread { THREAD_BACKUPS, THREAD_PROBES };

extern struct fakes {
    struct arena arena;
    struct texts lines;
    uint64_t elapsed_ms;
    uint32_t random_count, name_count;
    _Atomic uint32_t port_count; /* hosts are looked up concurrently */
    const char *sandbox_problem;
    bool cannot_renew;
    const char *hung_mount; /* an absolute path; may be NULL */
    struct texts paths;     /* that were examined, in the order of `facts` */
    struct path_facts *facts[FAKE_PATHS_MAX];
    const char *signals; /* one for each wait: H, I or T, or a dot for none */

    struct fake_process {
        const char *name, *launch;
        bool has_exited;
        int status;
        int output_fd; /* that a stalled check keeps open until it is killed; 0: none */
    } processes[FAKE_PROCESSES_MAX];
    size_t process_count;
    struct texts objections;   /* "WORD OUTPUT": a check that is given WORD fails with OUTPUT */
    const char *stalled;       /* a check that is given this word never finishes; may be NULL */
    const char *failing_mount; /* becomes `hung_mount` when a check stalls; may be NULL */
    struct texts answers;      /* "PART PATH STATUS BODY"; the newest one counts */

    bool holds_threads; /* they run only in fake_thread_round */
    struct {
        void *(*run)(void *self);
        void *self;
    } threads[2];
    size_t thread_count;

    const char *status;   /* further fields of the node's status, in YAML */
    const char *statuses; /* of all nodes, in YAML; NULL: there is no leader */
    struct texts credentials;
    struct bytes record, saved_record; /* the value; one for `is_racing` */
    uint64_t record_version;
    bool is_racing;          /* the next change of a rule replaces the record with the saved one */
    const char *retention;   /* the stored rules, in YAML */
    const char *failed_call; /* calls that contain this text fail with `failure` */
    enum pawl_error failure;
} fakes;
extern struct machine machine;

void fake_thread_round(enum fake_thread thread);
/* Sends a request line to the machine's real private port, and records the response. */
void endpoint_request(const char *line);

#endif
