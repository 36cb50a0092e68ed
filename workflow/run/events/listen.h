/* Listening: which events a task waits for, for the kinds of tasks that do. */
#ifndef PAWL_WORKFLOW_RUN_LISTEN_H
#define PAWL_WORKFLOW_RUN_LISTEN_H

#include "workflow/definition/clauses/event_filter.h"
#include "workflow/run/eval/run.h"

/* The innermost task, which has filters, waits for events from now on. */
MUST_USE enum pawl_error wf_listen_begin(struct decide *decide, struct run *run,
                                         struct token *token);
/* It has begun before, and waits on. */
MUST_USE enum pawl_error wf_listen_on(struct decide *decide, struct run *run, struct token *token);
/* A run that had failed goes on, and the task listens again. */
MUST_USE enum pawl_error wf_listen_again(struct decide *decide, struct run *run,
                                         struct task_frame *frame);
/* What it waits for has changed, and so may where the run listens for it. */
MUST_USE enum pawl_error wf_listening_move(struct decide *decide, const struct run *run,
                                           struct task_frame *frame, struct listening *listening);
/* What each of its filters would expect if it began now; no bytes, and a fault: it cannot say. */
MUST_USE enum pawl_error wf_listen_expected(struct decide *decide, struct run *run,
                                            const struct token *token,
                                            const struct task_frame *frame,
                                            struct bytes **expected_out);
/* A person has changed data, before which they would have expected that. Those to which it makes a
 * difference expect anew, also of events that have come already. PAWL_E_CONFLICT. */
MUST_USE enum pawl_error wf_listen_anew(struct decide *decide, struct run *run,
                                        const struct token *token, struct task_frame *frame,
                                        const struct bytes *before);
/* Whether one of its filters takes the event. What the event has in common with later ones, if it
 * is the first to say so, is in `listening` then. */
MUST_USE enum pawl_error wf_filter_take(struct decide *decide, struct run *run,
                                        const struct token *token, const struct task_frame *frame,
                                        struct listening *listening, uint32_t filter,
                                        struct bytes event, enum filter_verdict *verdict_out);

#endif
