#include "workflow/run/repair/link.h"

#include <assert.h>

#include "workflow/rows/derived/step_state.h"
#include "workflow/rows/find.h"

static const struct {
    enum link_verdict verdicts[LINK_COMMANDS]; /* cancel, continue, continue in a batch */
    bool is_given_up;
} rules[LINK_STATES] = {
    [LINK_NONE] = {{LINK_ACCEPTS, LINK_ACCEPTS, LINK_ACCEPTS}, .is_given_up = false},
    [LINK_BETWEEN_ATTEMPTS] = {{LINK_ACCEPTS, LINK_ACCEPTS, LINK_ACCEPTS}, .is_given_up = false},
    [LINK_AWAITED] = {{LINK_ACCEPTS, LINK_ACCEPTS, LINK_ACCEPTS}, .is_given_up = false},
    [LINK_COMPENSABLE] = {{LINK_ACCEPTS, LINK_WARNS, LINK_REJECTS}, .is_given_up = true},

    /* The report on its way says that there is nothing to compensate. */
    [LINK_REPORTING] = {{LINK_ACCEPTS, LINK_REJECTS, LINK_REJECTS}, .is_given_up = false},
    /* A cancel of the family would leave the child's further work in place. */
    [LINK_RELEASED] = {{LINK_ACCEPTS, LINK_REJECTS, LINK_REJECTS}, .is_given_up = true},
    /* Nothing can cancel the family any more. */
    [LINK_ORPHANED] = {{LINK_ACCEPTS, LINK_WARNS, LINK_REJECTS}, .is_given_up = true},
    /* A retry further up would start another parent, and could not see the child's further work. */
    [LINK_SEVERED] = {{LINK_ACCEPTS, LINK_REJECTS, LINK_REJECTS}, .is_given_up = true},
};

enum link_verdict wf_link_verdict(enum link_state state, enum link_command command)
{
    assert(state < LINK_STATES && command < LINK_COMMANDS);
    return rules[state].verdicts[command];
}

bool wf_link_is_given_up(enum link_state state)
{
    assert(state < LINK_STATES);
    return rules[state].is_given_up;
}

/* Returns the parent's step that asks for the child's work, or NULL. A compensation does not. */
static const struct step_row *step_of(const struct run_row *parent, const struct run_row *child)
{
    const struct token_row *tokens = parent->tokens.elements;
    for (size_t i = 0; i < parent->tokens.count; i++) {
        const struct step_row *step = &tokens[i].awaited;
        if (step->is_child && !step->is_undo && id128_equal(step->session, child->request))
            return step;
    }
    return NULL;
}

/* Returns false once the child has given its last report, or its parent has cancelled it. */
static bool reports_to_parent(const struct run_row *child)
{
    return child->parent.step != 0;
}

/* Both sides must agree. The parent can still list a child that has answered its compensation, if
 * the answer came after a timeout, but that child keeps no compensations for further work. */
static bool is_compensable(const struct run_row *parent, const struct run_row *child)
{
    if (!reports_to_parent(child))
        return false;

    const struct pending_undo *undos = parent->undos.elements;
    char id[37];
    id128_format(child->request, id);
    for (size_t i = 0; i < parent->undos.count; i++)
        if (bytes_equal(undos[i].visit, bytes_of(id, 36)))
            return true;
    return false;
}

/* A failed run cannot continue after a fork has taken over its work, or another run its ID. */
static enum pawl_error replacement_find(const struct changes *rows, struct id128 id,
                                        const struct run_row *row, bool *is_replaced_out)
{
    struct id128 newest = id;
    const enum pawl_error error =
        find_workflow(rows, row->namespace_name, row->workflow_id, &newest);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);

    *is_replaced_out = !id128_is_none(row->heir) || !id128_equal(newest, id);
    return PAWL_OK;
}

static enum pawl_error link_decode(const struct changes *rows, const struct run_row *parent,
                                   const struct run_row *child, enum link_state *state_out)
{
    const struct step_row *step = step_of(parent, child);
    const bool is_kept = is_compensable(parent, child);
    bool is_replaced = false;
    if (step != NULL && parent->status == RUN_FAULTED)
        TRY(replacement_find(rows, child->parent.run, parent, &is_replaced));

    if (parent->status == RUN_TERMINATED ||
        (parent->status == RUN_COMPLETED && parent->parent.depth == 0))
        *state_out = LINK_ORPHANED;
    else if (step == NULL || is_replaced)
        *state_out = is_kept ? LINK_COMPENSABLE : LINK_RELEASED;
    else if (step_state_of(step) != STEP_OUT)
        *state_out = LINK_BETWEEN_ATTEMPTS;
    else
        *state_out = run_status_is_open(child->status) || is_kept ? LINK_AWAITED : LINK_REPORTING;
    return PAWL_OK;
}

enum pawl_error wf_link_find(const struct changes *rows, const struct run_row *run,
                             enum link_state *state_out)
{
    struct run_row child = *run, parent;
    *state_out = LINK_NONE;

    while (child.parent.depth > 0 && *state_out != LINK_ORPHANED) {
        const enum pawl_error error = find_run(rows, child.parent.run, &parent);
        if (error == PAWL_E_NOT_FOUND) {
            *state_out = child.parent.depth > 1 ? LINK_SEVERED : LINK_ORPHANED;
            return PAWL_OK;
        }
        TRY(error);

        enum link_state state;
        TRY(link_decode(rows, &parent, &child, &state));
        if (state > *state_out)
            *state_out = state;
        child = parent;
    }
    return PAWL_OK;
}
