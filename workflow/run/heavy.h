/* What a decision does about an evaluation that is too heavy for it (computation.h): it takes the
 * result that is at hand, or stops and asks for one. */
#ifndef PAWL_WORKFLOW_RUN_HEAVY_H
#define PAWL_WORKFLOW_RUN_HEAVY_H

#include "workflow/run/run.h"

struct evaluation {
    const struct expression *expression; /* NULL: the input is held against the schema */
    struct bytes schema, input;
    const struct bytes *variables; /* by slot */
};

/* The next evaluation of the decision begins. True: it was heavy in an earlier attempt, and need
 * not be tried. */
static inline bool wf_heavy_is_next(struct decide *decide)
{
    struct heavy *heavy = &decide->heavy;
    heavy->ordinal++;
    return heavy->next != NULL && heavy->next->ordinal == heavy->ordinal;
}

/* The value of the one that has begun. PAWL_E_EXPRESSION: it has failed or passed a limit, as diag
 * says. Any other error ends the decision: PAWL_E_NOT_LOADED when it is yet to be computed. */
MUST_USE enum pawl_error wf_heavy_get(struct decide *decide, const struct run *run,
                                      const struct evaluation *evaluation, struct bytes *value_out,
                                      struct pawl_diag *diag);

#endif
