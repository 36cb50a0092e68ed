#include "workflow/run/reports/child_stop.h"

#include "workflow/rows/find.h"
#include "workflow/run/cancels/lost_commit.h"
#include "workflow/run/cancels/stopping.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/family.h"
#include "workflow/run/recovery/abandoned.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/repetition/caught.h"
#include "workflow/run/repetition/child_commit.h"
#include "workflow/run/state/retention.h"
#include "workflow/run/undo_pages/undo_pages.h"

/* A child that has never started has left nothing. Nobody knows that of a deleted one. */
static enum pawl_error missing_judge(struct decide *decide, struct stopped_child *stop)
{
    struct request_row request;
    const enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_REQUEST, key_run(decide->arena, stop->child),
                        &schema_request_row, &request);
    stop->needs_compensation = error != PAWL_OK || !id128_is_none(request.run);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* The compensation of a call with `commit: workflow` is also what asks about that commit. */
static bool may_commit_run(const struct run *run, uint32_t number, const struct run_row *child)
{
    for (size_t i = 0; i < run->undo_count; i++)
        if (run->undos[i].number == number &&
            wf_undo_commits_workflow(run->definition, &run->undos[i]))
            return run_commits_parent(child) || child->status == RUN_TERMINATED;
    return false;
}

static bool has_child(const struct token_row *place, struct id128 child)
{
    return place->awaited.is_child && id128_equal(place->awaited.session, child);
}

/* Returns whether the run compensates the child already, or a retry could take its result. */
static bool is_still_wanted(const struct run *run, struct id128 child)
{
    const struct token_row *failed = run->failed.elements;
    for (size_t i = 0; i < run->failed.count; i++)
        if (has_child(&failed[i], child))
            return true;
    for (const struct token *token = run->tokens; token != nullptr; token = token->next)
        if (has_child(&token->row, child))
            return true;

    const struct code_row *code = run_code(&run->row);
    const struct code_operation *operations = code != nullptr ? code->operations.elements : nullptr;
    for (size_t i = 0; code != nullptr && i < code->operations.count; i++)
        if (operations[i].place.count > 0 && has_child(operations[i].place.elements, child))
            return true;
    return false;
}

/* A drain revokes the call of a child when it starts, and ends its branch only later. */
static bool is_of_lost_branch(const struct run *run, struct id128 child)
{
    for (const struct token *token = run->tokens; token != nullptr; token = token->next)
        if (has_child(&token->row, child) && !token->row.awaited.is_undo)
            return wf_branch_has_lost(run, token);
    return false;
}

/* A run that is cancelled, or compensates its failure, reports a commit as `committed` instead. */
static bool continues_without(const struct run *run, struct id128 child)
{
    const bool goes_forward =
        run_status_is_open(run->row.status)
            ? !run_is_being_cancelled(&run->row) && wf_ending_token(run) == nullptr
            : run->row.status == RUN_COMPLETED || run->failed.count > 0;
    return goes_forward && (!is_still_wanted(run, child) || is_of_lost_branch(run, child));
}

/* The cancel of a child that had already stopped leaves no flag in its header. */
static bool is_lost_commit(const struct run *run, const struct errand *errand,
                           const struct run_row *child)
{
    return wf_work_is_committed(child) &&
           (errand->kind == ERRAND_CANCEL || wf_work_is_given_up(child)) &&
           continues_without(run, errand->child);
}

static enum pawl_error commit_judge(struct decide *decide, struct run *run,
                                    const struct errand *errand, struct id128 id,
                                    const struct run_row *child)
{
    if (!wf_work_is_committed(child))
        return wf_caught_commit_rule_out(decide, run, id);

    wf_work_commit(decide, &run->row);
    if (!is_lost_commit(run, errand, child))
        return PAWL_OK;

    struct undo_row undo = {};
    const uint32_t number = wf_undo_of_child(run, errand->child);
    if (number != 0)
        TRY(wf_undo_get(decide, run, number, &undo));
    return wf_lost_commit_list(decide, run, errand->child, child, undo.pointer);
}

/* The run has finished, or has lost the child's compensation, so only a commit still matters. */
static enum pawl_error unexpected_take(struct decide *decide, struct run *run,
                                       const struct errand *errand)
{
    struct run_row child;
    struct id128 id;
    const enum pawl_error error = find_child(&decide->changes, run->id, errand->child, &id, &child);
    if (error != PAWL_OK || !is_lost_commit(run, errand, &child))
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    TRY(wf_lost_commit_list(decide, run, errand->child, &child, bytes_of(nullptr, 0)));
    TRY(wf_unknowns_store(decide, run));
    TRY(wf_expiry_renew(decide, run->id, &run->row));
    return wf_header_put(decide, run->id, &run->row, false);
}

/* A child has compensations left only if it had finished before the cancel arrived. */
static enum pawl_error child_judge(struct decide *decide, struct run *run, struct id128 id,
                                   const struct run_row *child, struct stopped_child *stop)
{
    TRY(wf_undos_merge_child(decide, run, stop->child));
    const uint32_t number = wf_undo_of_child(run, stop->child);
    bool has_work = child->undos.count > 0;
    if (!has_work)
        TRY(wf_children_have_work(decide, id, &child->tokens, &has_work));

    stop->needs_compensation = has_work || may_commit_run(run, number, child);
    stop->has_committed = child->has_committed;
    if (wf_work_may_last(child))
        wf_work_lasts(run);
    return has_work && run_status_is_open(run->row.status) && !is_still_wanted(run, stop->child)
               ? wf_abandoned_child(decide, run, number)
               : PAWL_OK;
}

enum pawl_error wf_child_stop(struct decide *decide, const struct errand *errand)
{
    struct run run;
    enum pawl_error error = wf_run_load_header(decide, errand->parent.run, &run);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    if (!wf_stop_is_expected(&run, errand->child))
        return unexpected_take(decide, &run, errand);
    TRY(wf_run_define(decide, &run));

    struct stopped_child stop = {.child = errand->child};
    struct run_row child;
    struct id128 id;
    error = find_child(&decide->changes, run.id, errand->child, &id, &child);
    if (error == PAWL_OK && !wf_has_stopped(&child))
        return PAWL_OK;
    if (error == PAWL_E_NOT_FOUND)
        TRY(missing_judge(decide, &stop));
    else
        TRY(error == PAWL_OK ? child_judge(decide, &run, id, &child, &stop) : error);
    if (error == PAWL_OK)
        TRY(commit_judge(decide, &run, errand, id, &child));

    TRY(wf_stop_record(decide, &run, &stop));
    TRY(wf_advance(decide, &run));
    TRY(wf_stop_announce(decide, &run));
    return wf_run_finish(decide, &run);
}
