/* How long a task may take, and an attempt of a try. */
#ifndef PAWL_WORKFLOW_RUN_LIMIT_H
#define PAWL_WORKFLOW_RUN_LIMIT_H

#include "workflow/run/eval/run.h"

/* The limit of the task that the frame is of, from now on, if it has one. */
MUST_USE enum pawl_error wf_limit_task(struct decide *decide, struct run *run,
                                       const struct token *token, struct task_frame *frame);
/* The same of an attempt, if it is a try that limits them. */
MUST_USE enum pawl_error wf_limit_attempt(struct decide *decide, struct run *run,
                                          const struct token *token, struct task_frame *frame);
/* Both limits of the frame, and its time, begin anew. Under another version they are as that has
 * them, but an expression that has given a time is not asked again. PAWL_E_EXPRESSION. */
MUST_USE enum pawl_error wf_limits_renew(struct decide *decide, struct run *run,
                                         const struct token *token, struct task_frame *frame);
/* The time of the task of that frame stands still: all in it that have not ended wait for steps
 * which gates hold. The workflow's own time goes on. */
MUST_USE enum pawl_error wf_limit_stands(struct decide *decide, const struct run *run,
                                         const struct token *token, uint32_t depth,
                                         bool *stands_out);
/* The limits of that frame have changed: so they have for all who are in its task. */
void wf_limit_share(const struct run *run, const struct token *token, uint32_t depth);
/* Since then the token has waited behind a limit of its step's type, or for other branches, and now
 * it does no more. As far as all in a task have waited so, that counts neither for its limits nor
 * for its retries. */
MUST_USE enum pawl_error wf_limit_extend(struct decide *decide, struct run *run,
                                         struct token *token, uint64_t since_us);
/* Ends the wait of a retried or forked run, which then has its slot or needs none. The time that it
 * has waited counts for none of its timeouts. */
MUST_USE enum pawl_error wf_limits_resume(struct decide *decide, struct run *run);
/* Lets the timeouts fire again that expired while the token was frozen. */
MUST_USE enum pawl_error wf_limits_rearm(struct decide *decide, struct run *run,
                                         struct token *token);
/* When the first of those around the token ends what it does; 0: never. */
uint64_t wf_limit_first_us(const struct token *token);

#endif
