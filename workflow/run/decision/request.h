/* Requests: a request id is answered once; asked again, it gets the same answer for as long as that
 * is kept. */
#ifndef PAWL_WORKFLOW_RUN_REQUEST_H
#define PAWL_WORKFLOW_RUN_REQUEST_H

#include "workflow/run/decision/decide.h"

/* What an earlier decision on this request has kept, if there is one. */
MUST_USE enum pawl_error wf_request_find(struct decide *decide, struct request_row *row_out,
                                         bool *is_known_out);
/* For a request that is answered from its decision alone. True: it was answered before, and this
 * decision answers it the same. */
MUST_USE enum pawl_error wf_request_answered(struct decide *decide, bool *is_answered_out);
/* Keep the answer of this decision for the request's time. */
MUST_USE enum pawl_error wf_request_answer_keep(struct decide *decide);
MUST_USE enum pawl_error wf_request_answer_keep_for(struct decide *decide, uint64_t keep_us);
/* Keep it; the row's kind is filled in. */
MUST_USE enum pawl_error wf_request_keep(struct decide *decide, struct request_row *row);
/* Call after the decision. If the request is remembered, remembers it under its alias too. */
MUST_USE enum pawl_error wf_request_alias_keep(struct decide *decide);
/* The answer given to a request is kept until a horizon from now. */
MUST_USE enum pawl_error wf_request_expire(struct decide *decide, struct id128 request);
/* It is kept on: what was to end at a time goes on. */
MUST_USE enum pawl_error wf_request_unexpire(struct decide *decide, struct id128 request,
                                             uint64_t ended_us);
/* Forget the answers whose time has come, from the one on whose timer is `first`. */
MUST_USE enum pawl_error wf_requests_forget(struct decide *decide, struct bytes first,
                                            uint64_t due_us);

/* Rejects a request whose ID is taken. `earlier_use` continues "the request id was used"; the
 * gateway starts that sentence with its own name for the ID. */
enum pawl_error wf_request_reject(struct decide *decide, bool has_other_content,
                                  struct bytes earlier_use);

#endif
