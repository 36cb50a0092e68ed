/* The `visit` precondition: an opaque string that `why` reports, and that a command can require.
 * It is computed from the run's header and is not stored. */
#ifndef PAWL_WORKFLOW_RUN_PRECONDITION_H
#define PAWL_WORKFLOW_RUN_PRECONDITION_H

#include "workflow/run/eval/run.h"

/* Returns the visit of one token, or of the whole run if `token` is NULL. */
struct bytes wf_precondition_text(struct arena *arena, struct id128 run, const struct run_row *row,
                                  const struct token_row *token);

/* Returns PAWL_E_CONFLICT unless `visit` is that of a run that has just been loaded, or of one of
 * its tokens. `token_out` is that token of an open run, or NULL. */
MUST_USE enum pawl_error wf_precondition_check(struct decide *decide, const struct run *run,
                                               struct bytes visit, struct token **token_out);

#endif
