/* Lists the steps of a run and its descendants whose outcome is unknown. */
#ifndef PAWL_WORKFLOW_QUERY_UNKNOWN_H
#define PAWL_WORKFLOW_QUERY_UNKNOWN_H

#include "workflow/query/scan/answer.h"

/* Returns the number of pairs that the next function appends. */
uint32_t query_unknown_pair_count(const struct run_row *row);
/* Appends `unknownOutcomes`, `noteCount` and `unknownSteps` to the scratch, if the run has any. */
MUST_USE enum pawl_error query_unknown_pack(struct query *query, const struct query_run *run);
/* Finds the key of the compensation that has stopped the token, if it may have taken effect.
 * Otherwise the key has no bytes. No list has such a step. */
MUST_USE enum pawl_error query_doubtful_undo_key(const struct changes *rows, struct id128 run,
                                                 const struct token_row *token,
                                                 struct bytes *key_out);

#endif
