/* One run of a program: input on its standard input, a file that is whole before the program
 * begins, and what it says on its standard output and standard error.
 *
 * It ends with its command. What the command has left running may hold the two outputs open: such
 * output is read for LATE_OUTPUT_MS more, for `tee` and the like, and never after that; who writes
 * then meets a closed pipe.
 */
#ifndef PAWL_CLI_PROGRAM_H
#define PAWL_CLI_PROGRAM_H

#include "programs/common/exec/ending.h"
#include "proto/base/bytes.h"
#include "proto/base/error.h"

enum { LATE_OUTPUT_MS = 250, ERRORS_BYTES_KEPT = 8192 };

struct pawl_task;

/* Where a program runs, and how much it can write. */
struct confinement {
    const char *directory;
    uint64_t file_bytes_max; /* a write beyond this size fails */
    /* Called several times a second. If it returns true, the program is killed. */
    bool (*is_full)(const struct confinement *confinement);
};

struct program {
    char *const *words;       /* NULL-terminated; the first is looked for in PATH */
    char *const *environment; /* NULL-terminated */
    struct bytes input;
    struct bytes file; /* readable at descriptor 3; data NULL: there is none */
    /* Instead of `file`: receives what the program writes to descriptor 3. NULL: it has none. */
    void (*written)(void *user, struct bytes chunk);
    void *user;
    size_t output_bytes_max;
    struct pawl_task *task;   /* the step whose memory budget the output waits for; may be NULL */
    size_t errors_bytes_kept; /* 0: ERRORS_BYTES_KEPT */
    bool keeps_errors;        /* to itself; else our own standard error has them, too */
    struct ending *ending;    /* open; NULL: it takes as long as it likes */
    const struct confinement *confinement; /* may be NULL */

    struct buffer output; /* whole */
    struct buffer errors; /* the last of them, as they came */
    struct buffer line;   /* of its errors, until it is complete and becomes a log record */
    int exit_code;        /* 128 + n: ended by signal n */
    int signal;           /* 0: it ended by itself */
    bool has_started;
};

/* PAWL_E_NOT_FOUND: there is no program of this name that may be run, here or in PATH. */
MUST_USE enum pawl_error program_find(const char *name, struct pawl_diag *diag);
/* Run it to its end. The caller gives output and errors back. PAWL_E_IO: it could not be started.
 * PAWL_E_LIMIT: it said more than output_bytes_max and was ended. PAWL_E_DISK_FULL: it was ended
 * for its confinement. PAWL_E_CANCELLED: its `ending` has signalled it, whatever its exit code. */
MUST_USE enum pawl_error program_execute(struct program *program, struct pawl_diag *diag);
/* Only starts it, as its own process group, with these standard streams; the caller waits for it.
 * Returns 0 or an errno. */
int program_spawn(const struct program *program, int input_fd, int output_fd, int errors_fd,
                  pid_t *pid_out);

#endif
