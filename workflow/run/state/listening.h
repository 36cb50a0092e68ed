/* What a task that listens waits for, as its frame has it, and its rows at the topics of that. */
#ifndef PAWL_WORKFLOW_RUN_LISTENING_H
#define PAWL_WORKFLOW_RUN_LISTENING_H

#include "workflow/run/eval/run.h"

/* Of a frame whose task does not listen: nothing. */
MUST_USE enum pawl_error wf_listening_get(struct decide *decide, const struct task_frame *frame,
                                          struct listening *listening_out);
MUST_USE enum pawl_error wf_listening_keep(struct decide *decide, struct task_frame *frame,
                                           const struct listening *listening);
/* Up to this event it needs none to stay at its topics. */
struct event_number wf_listening_reach(const struct listening *listening);
bool wf_listening_is_at(const struct listening *listening, struct topic topic);
/* The run listens where `listening` says, and no longer where only `before` does. is_new: the
 * number of `listening` is new, so none of its rows exists. */
MUST_USE enum pawl_error wf_listening_rows(struct decide *decide, const struct run *run,
                                           const struct listening *before,
                                           const struct listening *listening, bool is_new);
/* The task ends, and nobody listens for it any more. */
MUST_USE enum pawl_error wf_listening_end(struct decide *decide, const struct run *run,
                                          const struct task_frame *frame);
/* Returns the key of the row that records up to which event the run has consumed all at the topic.
 * Tasks with `since` have their own row, because the other tasks still want the older events. */
struct bytes wf_listening_had_key(struct decide *decide, const struct run *run,
                                  const struct listening *listening, struct topic topic);

#endif
