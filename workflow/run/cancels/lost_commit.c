#include "workflow/run/cancels/lost_commit.h"

#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"
#include "workflow/run/commits/kept_operations.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/repetition/child_commit.h"
#include "workflow/run/state/item.h"

enum pawl_error wf_lost_commit_list(struct decide *decide, struct run *run, struct id128 child,
                                    const struct run_row *header, struct bytes task)
{
    char run_text[37], child_text[37];
    id128_format(run->id, run_text);
    id128_format(child, child_text);

    const bool is_foreign = !bytes_equal(header->namespace_name, run->row.namespace_name);
    const struct bytes space = is_foreign ? header->namespace_name : BYTES_LITERAL("");
    const struct unknown_step entry = {
        .task = task.size > 0 ? task : BYTES_LITERAL("/"),
        .type = wf_text(decide, "%.*s%s%.*s:%.*s", TEXT_OF(space), is_foreign ? "/" : "",
                        TEXT_OF(header->definition), TEXT_OF(header->version)),
        .key = wf_text(decide, "%s/child/%s", run_text, child_text),
        .is_interrupted = true,
        .cause = LISTED_ABANDONED};
    return wf_unknown_add(decide, run, &entry);
}

enum pawl_error wf_lost_commit_report(struct decide *decide, struct run *run,
                                      const struct token *token, const struct step_row *step)
{
    if (!wf_effects_are_kept(run) || decide->context->level < LEVEL_AWAITED_STOPS)
        return PAWL_OK;

    struct run_row child;
    struct id128 id;
    const enum pawl_error error = find_child(&decide->changes, run->id, step->session, &id, &child);
    if (error != PAWL_OK || !wf_work_is_committed(&child))
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    wf_work_commit(decide, &run->row);
    if (step->is_undo || !run->definition->is_code)
        return PAWL_OK;

    /* Only the end of a function shows which of its completed operations have lost. */
    struct item_buffer buffer;
    const struct pending_undo work = {.item =
                                          wf_item_path(token, wf_item_depth(run, token), &buffer)};
    return wf_operation_keep(decide, run, &work);
}
