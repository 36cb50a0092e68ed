#include "workflow/run/recovery/commit.h"

#include <assert.h>

#include "workflow/rows/mutant.h"
#include "workflow/run/commits/kept_operations.h"
#include "workflow/run/commits/narrow_commit.h"
#include "workflow/run/commits/passed_commit.h"
#include "workflow/run/commits/unfinished.h"
#include "workflow/run/decision/loop.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/repetition/child_commit.h"
#include "workflow/run/state/item.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/undo_pages/undo_pages.h"

uint32_t wf_scope_mark(const struct token *token, const struct task *task)
{
    for (uint32_t i = 0; task->has_scope && i < token->frame_count; i++) {
        const struct task_frame *frame = &token->frames[i];
        if (frame->task == task->scope)
            return task->is_scope_a_round && frame->round_mark != 0 ? frame->round_mark
                                                                    : frame->undo_mark;
    }
    return 0;
}

static bool is_commit_of(const struct pending_undo *pending, uint32_t task, struct bytes visit)
{
    return pending->is_commit && pending->task == task && bytes_equal(pending->visit, visit);
}

static bool covers(const struct run *run, const struct pending_undo *commit,
                   const struct pending_undo *pending)
{
    struct task *const *tasks = run->definition->tasks;
    const struct task *scope = tasks[tasks[commit->task]->scope];

    /* An earlier attempt of a `try` around the scope may have left the same step in doubt. */
    if (is_commit_of(pending, commit->task, commit->visit))
        return true;
    if (wf_undo_commits_workflow(run->definition, commit))
        return pending->number <= commit->number;

    return pending->number > commit->commit_mark && pending->number <= commit->number &&
           pending->task >= scope->index && pending->task <= scope->last &&
           bytes_have_prefix(pending->item, commit->item);
}

/* A branch that has started to reverse its own work finishes that. Any compensation whose scope
 * includes the committing task has been waiting for it. */
static bool is_being_reversed(const struct run *run, const struct pending_undo *commit,
                              const struct pending_undo *pending)
{
    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        const struct undoing *undoing = &token->row.undoing;
        const struct task *scope = run->definition->tasks[undoing->scope];
        if (undoing->is_on && undoing->has_scope &&
            (commit->task < scope->index || commit->task > scope->last) &&
            (WF_MUTANT(BRANCH_KEEPS_ALL) ? !pending->is_commit
                                         : wf_undo_is_inside(run, token, undoing, pending)))
            return true;
    }
    return false;
}

static struct undo_filter covered_filter(const struct run *run, const struct pending_undo *commit)
{
    struct task *const *tasks = run->definition->tasks;
    const struct task *scope = tasks[tasks[commit->task]->scope];
    if (wf_undo_commits_workflow(run->definition, commit))
        return (struct undo_filter){};
    return (struct undo_filter){
        .mark = commit->commit_mark, .tasks = {scope->index, scope->last}, .item = commit->item};
}

/* `commit` is a copy, because a stored one discards itself. `items` are its loop indices. */
static enum pawl_error commit_apply(struct decide *decide, struct run *run,
                                    struct pending_undo commit, struct bytes items,
                                    uint32_t *count_out)
{
    const bool commits_workflow = wf_undo_commits_workflow(run->definition, &commit);
    assert(commits_workflow || run->definition->tasks[commit.task]->is_committing_step);

    struct discards discards = {};
    TRY(wf_undos_merge(decide, run, covered_filter(run, &commit)));
    wf_passed_commit_note(decide, run, &commit, commits_workflow);
    *count_out = 0;
    for (size_t i = run->undo_count; i-- > 0;) {
        const struct pending_undo *pending = &run->undos[i];
        if (!covers(run, &commit, pending) || (WF_MUTANT(COMMIT_OMITTED) && !pending->is_commit))
            continue;
        if (commits_workflow && is_being_reversed(run, &commit, pending))
            continue;

        *count_out += !pending->is_commit;
        TRY(wf_operation_keep(decide, run, pending));
        if (!wf_undo_is_running(run, pending->number))
            TRY(wf_discard(decide, run, pending->number, &discards));
    }
    TRY(wf_discards_finish(decide, run, &discards));

    if (!commits_workflow)
        TRY(wf_narrow_commit_note(decide, run, commit.task, items));

    run->row.commit_count++;
    run->row.has_committed = true;
    if (commits_workflow)
        run->row.no_return = NO_RETURN_PASSED;
    wf_work_lasts(run);
    wf_work_commit(decide, &run->row);
    return wf_unfinished_commit(decide, run, run->definition->tasks[commit.task]);
}

enum pawl_error wf_commit_step(struct decide *decide, struct run *run, const struct token *token,
                               const struct step_row *step, uint32_t *count_out)
{
    assert(step->task == wf_token_top(token)->task);

    struct item_buffer buffer;
    const struct pending_undo commit = {
        .number = run->row.undo_last,
        .task = step->task,
        .visit = step->visit,
        .commits_workflow = step->commits_workflow,
        .item = wf_item_path(token, wf_item_depth(run, token), &buffer),
        .commit_mark = wf_scope_mark(token, run->definition->tasks[step->task])};

    struct bytes items = {NULL, 0};
    TRY(wf_loop_indices(decide, run, token, &items));
    return commit_apply(decide, run, commit, items, count_out);
}

bool wf_asks_committing_child(const struct run *run, const struct token *token)
{
    for (const struct pending_undo *each = run->undos; each < run->undos + run->undo_count; each++)
        if (each->number == token->row.undoing.undo)
            return !each->is_commit && wf_undo_commits_workflow(run->definition, each);
    return false;
}

enum pawl_error wf_commit_child(struct decide *decide, struct run *run, const struct token *token,
                                uint32_t *count_out)
{
    const uint32_t number = token->row.undoing.undo;
    assert(wf_asks_committing_child(run, token));

    const struct pending_undo commit = {
        .number = number - 1, .task = wf_undo_task(run, number)->index, .commits_workflow = true};
    return commit_apply(decide, run, commit, bytes_of(NULL, 0), count_out);
}

bool wf_workflow_commit_is_pending(const struct run *run, const struct token *token)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    struct item_buffer buffer;
    const struct bytes item = wf_item_path(token, wf_item_depth(run, token), &buffer);

    for (const struct pending_undo *each = run->undos; each < run->undos + run->undo_count;
         each++) {
        /* Each operation of a function is an item. */
        const bool is_here = run->definition->is_code
                                 ? bytes_equal(each->item, item)
                                 : each->task >= task->index && each->task <= task->last;
        if (is_here && each->is_commit && wf_undo_commits_workflow(run->definition, each))
            return true;
    }
    return false;
}

const struct pending_undo *wf_workflow_doubt_find(const struct run *run)
{
    for (size_t i = run->undo_count; i-- > 0 && !run_is_irrevocable(&run->row);) {
        const struct pending_undo *each = &run->undos[i];
        if (each->is_commit && each->is_unknown && !each->is_inherited &&
            wf_undo_commits_workflow(run->definition, each))
            return each;
    }
    return NULL;
}

bool wf_token_is_at_commit(const struct run *run, const struct token *token)
{
    const struct step_row *step = &token->row.awaited;
    return step_state_of(step) != STEP_NONE && wf_step_commits_workflow(run, step);
}

static bool is_between_attempts(const struct token *token)
{
    const struct branch_state state = wf_token_state(token);
    return state.tag == BRANCH_RETRYING ||
           (state.tag == BRANCH_STOPPED && state.cause == STOP_IN_TRY);
}

/* A step that has lost its worker has no pending commit until it is revoked. */
static bool has_unlisted_doubt(const struct step_row *step)
{
    return !step->is_child && step_state_of(step) != STEP_SHELVED &&
           wf_step_outcome(step) == OUTCOME_UNKNOWN;
}

bool wf_token_is_undecided(const struct run *run, const struct token *token)
{
    const struct step_row *step = &token->row.awaited;
    if (run_is_irrevocable(&run->row) || token->row.undoing.is_on)
        return false;
    if (wf_token_is_at_commit(run, token) && step_is_running(step))
        return true;

    /* An error or `then: end` ends a frozen token, so it has no way forward. */
    if (branch_is_in_drain(&token->row) ||
        !(wf_token_is_at_commit(run, token) || is_between_attempts(token)))
        return false;
    return wf_workflow_commit_is_pending(run, token) ||
           (wf_token_is_at_commit(run, token) && has_unlisted_doubt(step));
}

bool wf_deferred_cancel_is_due(const struct run *run)
{
    if (!run->row.is_cancel_deferred || run_is_irrevocable(&run->row))
        return false;

    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        if (wf_token_is_undecided(run, token))
            return false;
    return wf_workflow_doubt_find(run) == NULL;
}

bool wf_workflow_commit_is_possible(const struct run *run)
{
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        if (wf_token_is_undecided(run, token))
            return true;
    for (size_t i = 0; i < run->undo_count; i++)
        if (wf_undo_commits_workflow(run->definition, &run->undos[i]))
            return true;
    return false;
}

enum pawl_error wf_commit_defer(struct decide *decide, struct run *run, const struct token *token,
                                const struct step_row *step)
{
    assert(wf_step_commits(run, step) && step->task == wf_token_top(token)->task);

    for (size_t i = 0; i < run->undo_count; i++)
        if (is_commit_of(&run->undos[i], step->task, step->visit))
            return PAWL_OK; /* an earlier attempt is in doubt too */
    if (run->is_terminated || WF_MUTANT(COMMIT_UNASKED))
        return PAWL_OK;

    struct undo_row row = {.task = step->task,
                           .pointer = step->pointer,
                           .visit = step->visit,
                           .name = step->name,
                           .arguments = value_empty_map,
                           .captured_us = decide->context->now_us};
    TRY(wf_undo_append(decide, run, token, &row));

    struct pending_undo *commit = &run->undos[run->undo_count - 1];
    commit->is_commit = commit->is_unknown = true;
    commit->commits_workflow = step->commits_workflow;
    commit->commit_mark = wf_scope_mark(token, run->definition->tasks[step->task]);
    return PAWL_OK;
}

enum pawl_error wf_commits_confirm(struct decide *decide, struct run *run)
{
    for (size_t i = 0; i < run->undo_count;) {
        const struct pending_undo pending = run->undos[i++];
        if (!pending.is_commit || pending.is_unknown)
            continue;

        struct undo_row undo;
        TRY(wf_undo_get(decide, run, pending.number, &undo));
        TRY(commit_apply(decide, run, pending, undo.items, &(uint32_t){0}));
        for (i = run->undo_count; i > 0 && run->undos[i - 1].number > pending.number;)
            i--; /* the list has changed, but not behind it */
    }
    return PAWL_OK;
}

enum pawl_error wf_commits_merge(struct decide *decide, struct run *run)
{
    for (uint32_t i = 0; run->row.undo_pages.count > 0 && i < run->definition->task_count; i++)
        if (run->definition->tasks[i]->commits_workflow && run->definition->tasks[i]->awaits_child)
            TRY(wf_undos_merge(decide, run, (struct undo_filter){.tasks = {i, i}}));
    return PAWL_OK;
}

const struct pending_undo *wf_commit_blocking(const struct run *run, const struct token *token)
{
    for (size_t i = run->undo_count; i-- > 0;) {
        const struct pending_undo *pending = &run->undos[i];
        const bool is_commit =
            pending->is_commit || wf_undo_commits_workflow(run->definition, pending);
        if (is_commit && wf_undo_is_inside(run, token, &token->row.undoing, pending))
            return pending;
    }
    return NULL;
}

/* ---- a child that has committed ---- */

static uint32_t stored_mark(const struct run *run, uint32_t number)
{
    for (size_t i = 0; i < run->undo_count; i++)
        if (run->undos[i].number == number)
            return run->undos[i].commit_mark;
    return 0;
}

/* Merges the pages with steps to mark, and those with children up to the first sibling. */
static enum pawl_error unmarked_merge(struct decide *decide, struct run *run,
                                      struct bytes child_type, uint32_t mark)
{
    const struct undo_filter children = {
        .until = mark, .unmarked_tasks = {CODE_CHILD, CODE_CHILD}, .is_newest = true};
    TRY(wf_undos_merge(
        decide, run,
        (struct undo_filter){.until = mark, .unmarked_tasks = {CODE_CHILD + 1, UINT32_MAX}}));

    for (const struct undo_page *page; (page = undo_page_find(&run->row, &children)) != NULL;) {
        for (size_t i = run->undo_count; i-- > 0 && run->undos[i].number > page->numbers.max;) {
            const struct pending_undo *each = &run->undos[i];
            struct undo_row undo;
            if (each->number > mark || each->task != CODE_CHILD || each->precedes_commit)
                continue;
            TRY(wf_undo_get(decide, run, each->number, &undo));
            if (bytes_equal(undo.type, child_type))
                return PAWL_OK;
        }
        TRY(wf_undos_merge(decide, run, children));
    }
    return PAWL_OK;
}

/* An earlier child of the same type is a sibling in a loop or a fan-out. No child before it is
 * looked at, so that a report reads few rows however wide the fan-out is. */
static enum pawl_error function_work_mark(struct decide *decide, struct run *run,
                                          struct bytes child_type, uint32_t mark)
{
    bool has_sibling = false;
    if (mark != 0)
        TRY(unmarked_merge(decide, run, child_type, mark));
    for (size_t i = run->undo_count; i-- > 0;) {
        struct pending_undo *each = &run->undos[i];
        if (each->number > mark || each->is_commit || each->precedes_commit)
            continue;

        const bool is_child = each->task == CODE_CHILD;
        if (is_child && !has_sibling) {
            struct undo_row undo;
            TRY(wf_undo_get(decide, run, each->number, &undo));
            has_sibling = bytes_equal(undo.type, child_type);
        }
        each->precedes_commit = !is_child || !has_sibling;
    }
    return PAWL_OK;
}

enum pawl_error wf_child_commit_note(struct decide *decide, struct run *run,
                                     const struct token *token, const struct step_row *step)
{
    if (step->is_undo)
        return wf_compensated_child_commit_note(decide, run, token->row.undoing.undo);
    if (run->definition->is_code)
        return function_work_mark(decide, run, step->type, wf_child_call_mark(run, token));

    struct bytes items = {NULL, 0};
    TRY(wf_loop_indices(decide, run, token, &items));
    return wf_narrow_commit_note(decide, run, wf_token_top(token)->task, items);
}

enum pawl_error wf_compensated_child_commit_note(struct decide *decide, struct run *run,
                                                 uint32_t number)
{
    struct undo_row row;
    TRY(wf_undo_get(decide, run, number, &row));
    if (run->definition->is_code)
        return function_work_mark(decide, run, row.type, stored_mark(run, number));

    /* The row of a compensation may name the task of another version. */
    return wf_narrow_commit_note(decide, run, wf_undo_task(run, number)->index, row.items);
}
