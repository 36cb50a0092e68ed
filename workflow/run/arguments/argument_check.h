/* Checks the values in a connector's arguments, when its step is scheduled.
 *
 * The flaws that were observed while they were rendered (warnings/flaws.h), and those that only the
 * result shows, have one of these consequences:
 *
 *     an idempotency key without an identity      the connector rejects the step (lost_keys.h)
 *     a DELETE whose last segment is empty        likewise
 *     one key for two items that differ           a warning
 *     a reserved character, or an empty segment   a warning
 *     any other missing value in a write          a warning
 *
 * The engine itself rejects nothing. The failure is then an ordinary report, which a replay finds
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

/* Warns, and sets `empty_segment` and `argument_notes`. `step` is as for wf_lost_keys_pack. */
MUST_USE enum pawl_error wf_arguments_check(struct decide *decide, struct run *run,
                                            struct computed_arguments computed,
                                            struct step_row *step);

/* Finds out, without any effect, whether a write of that type would lack a value. */
MUST_USE enum pawl_error wf_arguments_lack_value(struct decide *decide, const struct run *run,
                                                 struct computed_arguments computed,
                                                 struct bytes type, bool *is_lacking_out);

#endif
