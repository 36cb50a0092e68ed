/* Notices that a function has failed on another runtime, such as a newer Python, than the one that
 * took its last turn. The same code can behave differently there.
 *
 * An SDK states its runtime in the `memo` of each turn, and in the `data` of a function's error,
 * because older gateways and nodes accept any value in both.
 *
 * Only the last turn counts, because its worker has reproduced all earlier ones. A run that has
 * once continued on a new runtime therefore never blames that runtime for a later change of code.
 */
#ifndef PAWL_WORKFLOW_RUN_ATTEMPTS_RUNTIME_CHANGE_H
#define PAWL_WORKFLOW_RUN_ATTEMPTS_RUNTIME_CHANGE_H

#include "workflow/definition/read/problem.h"
#include "workflow/run/eval/run.h"

/* A name is empty if the SDK has stated none. Both are empty unless they differ. */
struct runtime_change {
    struct bytes recorded; /* of the last turn */
    struct bytes failed;   /* of the worker that has reported the error */
};

static inline bool runtime_has_changed(const struct runtime_change *change)
{
    return change->recorded.size > 0 || change->failed.size > 0;
}

/* `error` is the final error of any step of any run. */
MUST_USE enum pawl_error
wf_runtime_change_find(const struct changes *rows, struct id128 run, const struct run_row *row,
                       const struct definition *definition, const struct step_row *step,
                       const struct problem *error, struct runtime_change *change_out);

#endif
