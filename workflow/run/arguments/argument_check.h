/* Checks the values in a connector's arguments, when its step is scheduled.
 *
 * A flaw that was observed while they were rendered (definition/calls/flaws.h), or that only the
 * result shows, is usually a doubt. Two flaws can never be meant, so nobody can accept them:
 *
 *     an idempotency key whose parts are all missing
 *     a DELETE whose last segment is empty
 *
 * The connector rejects those steps. The failure is then an ordinary report, which a replay finds
 * in the history, and after which an operator can set the arguments and retry. */
#ifndef PAWL_WORKFLOW_RUN_ARGUMENTS_ARGUMENT_CHECK_H
#define PAWL_WORKFLOW_RUN_ARGUMENTS_ARGUMENT_CHECK_H

#include "workflow/run/eval/run.h"

struct computed_arguments {
    const struct task *task;
    const struct template *with; /* of the task or its compensation; NULL: they are data */
    struct bytes value;
    struct flaws flaws;
};

/* Raises the doubts (warnings/watch.h), and sets `empty_segment` and `argument_notes`. `step` needs
 * its type and what its own idempotency key is made of. */
MUST_USE enum pawl_error wf_arguments_check(struct decide *decide, struct run *run,
                                            struct computed_arguments computed,
                                            struct step_row *step);

/* Finds out, without any effect, whether a write of that type would lack a value. */
MUST_USE enum pawl_error wf_arguments_lack_value(struct decide *decide, const struct run *run,
                                                 struct computed_arguments computed,
                                                 struct bytes type, bool *is_lacking_out);

#endif
