/* What a decision does about work that is too heavy for it (computation.h): it takes the result
 * that is at hand, or stops and asks for one. PAWL_E_NOT_LOADED: it is yet to be computed. */
#ifndef PAWL_WORKFLOW_RUN_HEAVY_H
#define PAWL_WORKFLOW_RUN_HEAVY_H

#include "workflow/expression/expression.h"
#include "workflow/run/decision/decide.h"

/* ---- expressions and schemas ---- */

struct evaluation {
    struct bytes namespace_name;
    bool is_relived;                     /* in the past of a fork */
    bool has_jq_patterns;                /* of the schema */
    const struct expression *expression; /* NULL: the input is held against the schema */
    struct bytes schema, input;
    const struct bytes *variables; /* by slot */
    struct doubts *doubts;         /* these four are as in struct expression_context */
    bool *has_traced_null;
    struct bytes *large_path;
    bool compares_handles;
};

/* The first of them that is an evaluation; NULL: none is. */
const struct computation *wf_heavy_first(const struct computation *computed);

/* The next evaluation of the decision begins. True: it was heavy in an earlier attempt, and need
 * not be tried. */
static inline bool wf_heavy_is_next(struct decide *decide)
{
    struct heavy *heavy = &decide->heavy;
    heavy->ordinal++;
    return heavy->next != NULL && heavy->next->ordinal == heavy->ordinal;
}

/* The value of the one that has begun. PAWL_E_EXPRESSION: it has failed or passed a limit, as diag
 * says. PAWL_E_LARGE: as of expression_evaluate. Any other error ends the decision. */
MUST_USE enum pawl_error wf_heavy_get(struct decide *decide, const struct evaluation *evaluation,
                                      struct bytes *value_out, struct pawl_diag *diag);

/* The next evaluation, of an expression: here if that much fuel will do. PAWL_E_LIMIT: it is heavy.
 */
MUST_USE static inline enum pawl_error wf_light_get(struct decide *decide,
                                                    const struct evaluation *evaluation,
                                                    uint64_t given, struct bytes *value_out,
                                                    struct pawl_diag *diag)
{
    uint64_t fuel = given;
    const struct expression_context context = {.input = evaluation->input,
                                               .variables = evaluation->variables,
                                               .now_us = decide->begun_us,
                                               .fuel = &fuel,
                                               .arena = decide->arena,
                                               .zones = &decide->zones,
                                               .doubts = evaluation->doubts,
                                               .has_traced_null = evaluation->has_traced_null,
                                               .large_path = evaluation->large_path,
                                               .compares_handles = evaluation->compares_handles};
    if (wf_heavy_is_next(decide))
        return PAWL_E_LIMIT;
    const enum pawl_error error =
        expression_evaluate(evaluation->expression, &context, value_out, NULL, diag);
    decide->fuel_spent += given - fuel;
    return error;
}

/* ---- definitions ---- */

/* What has come of compiling a program, of COMPUTE_SOURCE, COMPUTE_ROW or COMPUTE_LINT. It lives
 * until the decision is made. */
MUST_USE enum pawl_error wf_heavy_compiled(struct decide *decide, enum computation_kind kind,
                                           struct bytes namespace_name, struct bytes program,
                                           const struct computation **computed_out);

#endif
