#include "workflow/run/execute/family.h"

#include "workflow/rows/find.h"
#include "workflow/run/execute/child.h"

enum pawl_error wf_children_have_work(struct decide *decide, struct id128 run,
                                      const struct list *places, bool *have_work_out)
{
    const struct token_row *tokens = places->elements;
    *have_work_out = false;
    for (size_t i = 0; i < places->count && !*have_work_out; i++) {
        struct run_row child;
        struct id128 id;
        const enum pawl_error error =
            wf_child_is_former(&tokens[i].awaited)
                ? find_child(&decide->changes, run, tokens[i].awaited.session, &id, &child)
                : PAWL_E_NOT_FOUND;
        if (error == PAWL_E_NOT_FOUND)
            continue;
        TRY(error);
        *have_work_out = run_status_is_open(child.status) || wf_child_is_counted_on(&child);
        if (!*have_work_out)
            TRY(wf_children_have_work(decide, id, &child.tokens, have_work_out));
    }
    return PAWL_OK;
}

/* The run has failed while it waited for that child, and no other run has taken its place. */
static enum pawl_error is_failed_at(struct decide *decide, struct id128 id,
                                    const struct run_row *row, struct id128 child, bool *is_so_out)
{
    const struct token_row *tokens = row->tokens.elements;
    struct id128 newest;
    *is_so_out = false;
    if (row->status != RUN_FAULTED || !id128_is_none(row->heir))
        return PAWL_OK;
    const enum pawl_error error =
        find_workflow(&decide->changes, row->namespace_name, row->workflow_id, &newest);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);
    if (error == PAWL_OK && !id128_equal(newest, id))
        return PAWL_OK;
    for (size_t i = 0; i < row->tokens.count; i++)
        *is_so_out |= tokens[i].awaited.is_child && id128_equal(tokens[i].awaited.session, child);
    return PAWL_OK;
}

/* The parent would compensate the child if it were cancelled. */
static bool is_covered(const struct run_row *parent, const struct run_row *child)
{
    const struct pending_undo *undos = parent->undos.elements;
    const struct step_row *step = awaited_step(parent, child->parent.step);
    char id[37];
    id128_format(child->request, id);
    for (size_t i = 0; i < parent->undos.count && child->parent.step != 0; i++)
        if (bytes_equal(undos[i].visit, bytes_of(id, 36)))
            return true;
    return run_status_is_open(child->status) && step != NULL;
}

enum pawl_error wf_child_standing(struct decide *decide, const struct run_row *child,
                                  enum child_standing *standing_out)
{
    struct run_row parent;
    *standing_out = CHILD_WANTED;
    for (struct run_row row = *child; row.parent.depth > 0; row = parent) {
        bool is_wanted;
        const enum pawl_error error = find_run(&decide->changes, row.parent.run, &parent);
        if (error != PAWL_E_NOT_FOUND)
            TRY(error);
        if (error == PAWL_E_NOT_FOUND || parent.status == RUN_TERMINATED ||
            (parent.status == RUN_COMPLETED && parent.parent.depth == 0)) {
            *standing_out = CHILD_UNAWAITED;
            return PAWL_OK;
        }
        TRY(is_failed_at(decide, row.parent.run, &parent, row.request, &is_wanted));
        if (!is_wanted && *standing_out != CHILD_ABANDONED)
            *standing_out = is_covered(&parent, &row) ? CHILD_UNAWAITED : CHILD_ABANDONED;
    }
    return PAWL_OK;
}
