/* Finds the steps that a chaos test has not finished testing.
 *
 * The ledger knows which steps owe a report, but not whether that report can still come: a timeout,
 * a cancel or a `catch` may have moved the run on. So a step counts only while `why` still lists
 * it. The verdict and `pawl chaos wait` share this rule. */
#ifndef PAWL_CLI_CHAOS_UNFINISHED_H
#define PAWL_CLI_CHAOS_UNFINISHED_H

#include "client/pawl.h"
#include "programs/cli/chaos/injector.h"

struct unfinished {
    struct buffer unawaited; /* an array of steps that are running, or due to be delivered again */
    struct buffer failing;   /* an array of steps that fail since a fault */
    uint32_t unawaited_count, failing_count;
    uint32_t retrying_count; /* the failing steps that will get another attempt */
    uint32_t queued_count;   /* all steps that wait for a worker */
};

/* Call unfinished_done after a failure too. */
MUST_USE enum pawl_error unfinished_find(struct injector *injector, struct pawl *pawl,
                                         struct unfinished *unfinished_out, struct pawl_diag *diag);
void unfinished_done(struct unfinished *unfinished);

#endif
