/* Lists the messages that were meant for a run, but that its wait could not read.
 *
 * The sender of such a message has an acknowledgement, so the loss must not be silent. But no
 * sender may stop a run. The run therefore keeps waiting, and is unsettled.
 *
 * Messages that are gone share one entry for each type, so a flood makes no more. A signal that a
 * filter has failed on stays in the mailbox. It has its own entry, until another task takes it.
 */
#ifndef PAWL_WORKFLOW_RUN_ADDRESSING_UNFIT_MESSAGES_H
#define PAWL_WORKFLOW_RUN_ADDRESSING_UNFIT_MESSAGES_H

#include "workflow/run/eval/run.h"

MUST_USE enum pawl_error wf_unfit_type_list(struct decide *decide, struct run *run,
                                            const struct task *task, struct bytes type);
MUST_USE enum pawl_error wf_unfit_signal_list(struct decide *decide, struct run *run,
                                              const struct task *task, struct bytes signal);
MUST_USE enum pawl_error wf_unfit_signal_unlist(struct decide *decide, struct run *run,
                                                struct bytes signal);

#endif
