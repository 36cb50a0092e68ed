/* Runs each part's program to check its own settings, without connecting to anything. */
#ifndef PAWL_CLI_SERVE_CHECK_H
#define PAWL_CLI_SERVE_CHECK_H

#include "programs/cli/serve/plan.h"

enum check_scope {
    CHECK_ALL,
    CHECK_START, /* only the mistakes that keep a part from starting */
};

/* Records the mistakes in the plan's config. A plan with mistakes cannot be run afterwards. */
MUST_USE enum pawl_error plan_check(struct plan *plan, enum check_scope scope,
                                    struct pawl_diag *diag);

/* One run of a program that checks its settings. */
struct inquiry {
    enum { INQUIRY_NONE, INQUIRY_RUNNING, INQUIRY_ANSWERED, INQUIRY_TIMED_OUT } state;
    char program[PART_NAME_BYTES];
    struct child child;
    int fd; /* of its output, while it is running */
    struct buffer output;
};

/* Finds out whether a part could start with the files as they are now. A program can hang on one of
 * these files, so no function waits for it. Starts zeroed. */
struct start_check {
    struct inquiry own, gateway; /* the second covers the certificate, which the webhooks share */
    uint64_t settings;           /* the fingerprint that is being checked */
    bool was_polled;
};

enum start_verdict { START_UNDECIDED, START_POSSIBLE, START_IMPOSSIBLE };

/* Starts or continues the check. After a verdict, or with other `settings`, it starts again. */
enum start_verdict start_check_poll(struct start_check *check, const struct plan *plan,
                                    const struct spec *spec, uint64_t settings,
                                    struct pawl_diag *why);
/* Call this every tick. It cancels a check that was not polled, whose verdict would get stale. */
void start_check_expire(struct start_check *check);
void start_check_cancel(struct start_check *check);

#endif
