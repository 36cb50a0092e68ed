/* Requests: signals whose senders wait for a reply.
 *
 * 1. The signal's row in TABLE_TAKEN holds its state, and then its reply (enum reply_state).
 * 2. A token names the request that it consumed last, until it replies or consumes another event.
 */
#ifndef PAWL_WORKFLOW_RUN_REPLY_H
#define PAWL_WORKFLOW_RUN_REPLY_H

#include "workflow/run/eval/run.h"

/* Marks the signal that the run has just received as a request. */
MUST_USE enum pawl_error wf_reply_expect(struct decide *decide, struct run *run,
                                         struct bytes event);
/* Makes `event` the request of the token that has consumed it. */
MUST_USE enum pawl_error wf_reply_owe(struct decide *decide, struct token *token,
                                      struct bytes event);
/* Gives `token` the request of `other`, if that was consumed later than its own. */
void wf_reply_join(struct token *token, const struct token *other);
/* Answers the token's request. Does nothing if there is none, or if it has been answered. */
MUST_USE enum pawl_error wf_reply_send(struct decide *decide, struct run *run, struct token *token,
                                       struct bytes reply);
/* The same for the request with these sums (wf_event_sum). */
MUST_USE enum pawl_error wf_reply_answer(struct decide *decide, struct run *run,
                                         const struct token *token, const uint64_t sum[2],
                                         struct bytes reply);
/* Records that the task has refused the signal, and tells its sender if that waits. */
MUST_USE enum pawl_error wf_reply_refuse(struct decide *decide, struct run *run,
                                         struct bytes pointer, const uint64_t sum[2],
                                         struct bytes message, struct error_data data);

#endif
