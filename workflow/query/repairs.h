/* The advice of `why` as fields: what the step has done, which keys to look up, and which requests
 * repair the run. An operator takes the first repair whose condition holds. */
#ifndef PAWL_WORKFLOW_QUERY_REPAIRS_H
#define PAWL_WORKFLOW_QUERY_REPAIRS_H

#include "workflow/query/advice.h"

/* Sets `wait->repairs` for a token with an incident, or a place of a failed run, after the other
 * advice. Without a token, it describes the unknown outcomes of a finished run. */
MUST_USE enum pawl_error repairs_find(const struct adviser *adviser, const struct token_row *token,
                                      struct wait *wait);
/* The same for a failed run, if it can continue. `failed` is the place of its error. */
MUST_USE enum pawl_error repairs_for_failure(const struct adviser *adviser,
                                             const struct token_row *failed, struct wait *wait);

#endif
