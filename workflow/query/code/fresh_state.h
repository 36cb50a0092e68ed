/* Reads the state that a function exposes, and says whether it is fresh. */
#ifndef PAWL_WORKFLOW_QUERY_CODE_FRESH_STATE_H
#define PAWL_WORKFLOW_QUERY_CODE_FRESH_STATE_H

#include "workflow/query/scan/answer.h"

/* Appends `state` or `oversizedState` to a map, if the run has one. */
MUST_USE enum pawl_error query_state_pack(struct query *query, const struct query_run *run);
/* Returns PAWL_E_NOT_READY, and the answer too, while the state is not fresh. `asked_us` is when
 * the request arrived; 0 means now. */
MUST_USE enum pawl_error query_fresh_state(struct query *query, const struct query_run *run,
                                           uint64_t asked_us, struct bytes *answer_out);

#endif
