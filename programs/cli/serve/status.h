/* The health of the parts, which a thread of its own probes. All functions are thread-safe. */
#ifndef PAWL_CLI_SERVE_STATUS_H
#define PAWL_CLI_SERVE_STATUS_H

#include <pthread.h>

#include "programs/cli/serve/plan.h"
#include "programs/common/admin/report.h"

enum part_state { PART_STARTING, PART_READY, PART_UNREADY, PART_FAILED, PART_STOPPING };
enum { STATUSES_MAX = PARTS_MAX + 4 }; /* with `rules`, `defaults`, `mounts` and `change` */

struct part_status {
    char name[PART_NAME_BYTES];
    char address[24]; /* of its /readyz; "": it has none */
    enum part_state state;
    pid_t pid;
    uint32_t restarts;
    char problem[480];
    uint64_t started_ms;
    uint64_t alive_ms;      /* when it last passed /livez; 0: never */
    uint32_t silent_probes; /* since then */
};

struct status {
    pthread_mutex_t mutex;
    struct part_status parts[STATUSES_MAX];
    size_t count;
    int health_fd; /* runtime/parts.h */
    int change_fd; /* an eventfd, which is raised when a probe changes the state of a part */
    bool is_quiet; /* a part's first readiness is not logged */
    _Atomic bool is_stopping, is_reload_rejected, is_file_outdated;
    _Atomic enum maintenance maintenance;
    _Atomic bool is_only_machine;                     /* so no other one can take its requests */
    _Atomic uint64_t backup_max_age_s, backup_time_s; /* the first is 0 without backups */
};

/* The status must live until the process exits. */
MUST_USE enum pawl_error status_open(struct status *status, struct pawl_diag *diag);
/* Replaces the list. A running part in PART_STARTING gets the result of its latest probe. */
void status_update(struct status *status, struct part_status *parts, size_t count);
size_t status_copy(struct status *status, struct part_status out[STATUSES_MAX]);
bool part_is_hung(const struct part_status *part);
const char *part_state_name(enum part_state state);
/* Requests a path of a part. Returns true for the status 200. Appends the body in any case. */
bool part_get(const struct part_status *part, const char *path, struct buffer *body);
/* Reads until the end of the stream or until `end`, which may be NULL. False after the timeout. */
bool socket_read(int fd, const char *end, uint32_t timeout_ms, struct buffer *out);

#endif
