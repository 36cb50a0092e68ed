/* The life of a service: its command line and variables, --check, signals and exit code.
 *
 * SIGTERM or SIGINT makes /readyz fail immediately. The service keeps working for --shutdown-delay,
 * so that load balancers notice, and then drains. A second signal ends the delay. */
#ifndef PAWL_MONITOR_SKELETON_H
#define PAWL_MONITOR_SKELETON_H

#include "programs/common/monitor/monitor.h"
#include "programs/common/shell/session.h"

struct skeleton {
    const struct command *commands;
    const char *prefix; /* of its variables */
    bool rejects_namespace;
    bool keeps_not_found; /* exits with EXIT_NOT_FOUND instead of EXIT_USAGE */
    void *user;

    /* Only for a service whose argument is a file. `summary_print` answers --check. */
    const char *file_noun;
    enum pawl_error (*file_read)(void *user, const char *path, struct pawl_diag *diag);
    void (*summary_print)(void *user, const struct arguments *arguments, const char *path);

    /* Returns when the service has drained. */
    enum pawl_error (*serve)(void *user, const struct arguments *arguments, struct pawl_diag *diag);
    /* Starts the drain of a service that does not call skeleton_wait. Runs on another thread. */
    void (*stop)(void);
};

enum exit_code skeleton_main(const struct skeleton *skeleton, int argc, char **argv);

/* For `serve`. Waits for `ms`, but returns false as soon as it is time to drain. */
bool skeleton_wait(uint32_t ms);
/* Opens the service's handle. The name, timeout and namespace in `options` are defaults, and
 * `options` receives what was used. */
MUST_USE enum pawl_error skeleton_connect(const struct arguments *arguments,
                                          struct pawl_options *options, struct pawl **pawl_out,
                                          struct pawl_diag *diag);
/* Prints {key: text} if the command line asks for JSON. */
void skeleton_announce(const struct arguments *arguments, const char *key, const char *text);

/* The first and last step of skeleton_main, for a program whose own loop takes the signals. Both
 * print any error. */
MUST_USE bool skeleton_parse(const struct command *commands, int argc, char **argv,
                             struct arguments *arguments_out);
enum exit_code skeleton_exit(const struct arguments *arguments, enum pawl_error error,
                             const struct pawl_diag *diag);

#endif
