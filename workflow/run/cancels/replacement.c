#include "workflow/run/cancels/replacement.h"

#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/recovery/commit.h"

static enum pawl_error commit_find(struct decide *decide, const struct run *run, bool *is_found);

/* The call of a child commits when the child has committed or completed. */
static enum pawl_error child_commit_find(struct decide *decide, const struct run *run,
                                         struct id128 child_id, bool *is_found)
{
    struct run child;
    struct id128 id;
    const enum pawl_error error = find_child(&decide->changes, run->id, child_id, &id, &child.row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    *is_found = run_commits_parent(&child.row) || child.row.status == RUN_COMPLETED;
    if (*is_found || !run_status_is_open(child.row.status))
        return PAWL_OK;

    TRY(wf_run_load(decide, id, &child));
    TRY(wf_run_define(decide, &child));
    return commit_find(decide, &child, is_found);
}

/* Finds whether a step with `commit: workflow` has taken effect, is running, or is in doubt. */
static enum pawl_error commit_find(struct decide *decide, const struct run *run, bool *is_found)
{
    *is_found = run_is_irrevocable(&run->row) || wf_workflow_doubt_find(run) != nullptr;
    for (const struct token *token = run->tokens; token != nullptr && !*is_found;
         token = token->next) {
        const struct step_row *step = &token->row.awaited;
        if (!wf_token_is_undecided(run, token))
            continue;

        if (step->is_child)
            TRY(child_commit_find(decide, run, step->session, is_found));
        else
            *is_found = true;
    }
    return PAWL_OK;
}

enum pawl_error wf_replacement_check(struct decide *decide, struct run *run)
{
    bool is_too_late = false;
    if (decide->context->level >= LEVEL_KEPT_CANCELS)
        TRY(commit_find(decide, run, &is_too_late));
    wf_run_resume_work(decide, run);
    if (!is_too_late)
        return PAWL_OK;

    return wf_reject(decide, PAWL_E_CONFLICT, REASON(CANCEL_TOO_LATE),
                     "the workflow '%.*s' cannot be replaced, because it %s its point of no "
                     "return, and a new run would repeat that step; nothing was changed; if that "
                     "is intended, queue the start, or terminate the workflow first",
                     TEXT_OF(run->row.workflow_id),
                     run_is_irrevocable(&run->row) ? "has passed" : "may have passed");
}
