#include "workflow/query/advice.h"

#include <stdio.h>

#include "workflow/definition/clauses/kind.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/rows/find.h"
#include "workflow/run/control/control.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/repair/link.h"
#include "workflow/run/state/item.h"
#include "workflow/run/state/outcome.h"

/* Each dry run loads the whole run. */
enum { RETRIES_ADVISED_MAX = 4, MOVE_LEVELS_MAX = 4 };

/* The task at which a run that has failed is, or before which; NULL: none. */
static const struct task *task_at(const struct adviser *adviser, const struct token_row *place)
{
    const struct definition *definition = adviser->definition;
    const uint32_t task =
        place->task != 0 || place->frames.count == 0 ? place->task : token_row_top(place)->task;
    if (task >= definition->task_count)
        return NULL;
    return wf_task_in(definition, &adviser->run->row,
                      place->frames.count > 0 ? token_row_top(place) : NULL, task);
}

enum pawl_error advice_items_find(const struct adviser *adviser, const struct token_row *token,
                                  struct wait *wait)
{
    const struct task_frame *frames = token->frames.elements;
    uint32_t *items = arena_array(adviser->query->arena, token->frames.count + 1, sizeof *items);
    wait->items = (struct list){items, 0};
    for (size_t i = 0; i < token->frames.count; i++) {
        if (frames[i].task >= adviser->definition->task_count)
            return PAWL_E_CORRUPT;
        const bool is_turn = adviser->definition->is_code && frames[i].round == 0;
        if (adviser->definition->tasks[frames[i].task]->is_batch && !is_turn)
            items[wait->items.count++] = frames[i].round;
    }
    return PAWL_OK;
}

uint32_t advice_undo_count(const struct adviser *adviser, const struct token_row *token)
{
    const struct run run = {.definition = adviser->definition};
    const struct token at = {.frames = token->frames.elements,
                             .frame_count = (uint32_t)token->frames.count};
    const struct list *list = &adviser->run->row.undos;
    const struct pending_undo *undos = list->elements;
    struct item_buffer buffer;
    const struct bytes item = wf_item_of_scope(&run, &at, &token->undoing, &buffer);
    uint32_t count = 0;
    for (size_t i = 0; i < list->count; i++)
        count += !undos[i].is_commit && bytes_have_prefix(undos[i].item, item) &&
                 (undos[i].is_overdue || !token->undoing.is_overdue);
    return count;
}

enum pawl_error advice_place_set(const struct adviser *adviser, const struct token_row *token,
                                 struct bytes pointer, struct wait *wait)
{
    enum { INDEX_BYTES = 13 };
    struct wait at;
    TRY(advice_items_find(adviser, token, &at));
    const uint32_t *items = at.items.elements;
    char *text =
        arena_alloc(adviser->query->arena, pointer.size + at.items.count * INDEX_BYTES + 1);
    size_t size = pointer.size;
    if (size > 0)
        memcpy(text, pointer.data, size);
    for (size_t i = 0; i < at.items.count; i++)
        size += (size_t)snprintf(text + size, INDEX_BYTES, "[%u]", items[i]);
    wait->place = bytes_of(text, size);
    return PAWL_OK;
}

/* The timeout of a loop, or of a task around it, is not the error of one item. */
static bool is_error_of_item(const struct adviser *adviser, const struct token_row *place,
                             struct bytes pointer)
{
    const struct task_frame *frames = place->frames.elements;
    bool is_inside = false;
    for (size_t i = place->frames.count; place->has_failed_item && i-- > 0;) {
        if (frames[i].task >= adviser->definition->task_count)
            return false;
        const struct task *task = adviser->definition->tasks[frames[i].task];
        is_inside |= task->is_batch;
        if (bytes_equal(task->pointer, pointer))
            return !is_inside ||
                   (i + 1 == place->frames.count && branch_parked_move(place) == MOVE_RESUME);
    }
    return place->has_failed_item;
}

/* By one that has its workflow id, or goes on with what it has done. */
static enum pawl_error is_replaced(struct adviser *adviser, bool *is_so_out)
{
    const struct run_row *row = &adviser->run->row;
    struct id128 newest;
    const enum pawl_error error =
        find_workflow(&adviser->query->rows, row->namespace_name, row->workflow_id, &newest);
    *is_so_out = error == PAWL_OK && !id128_equal(newest, adviser->run->id);
    *is_so_out |= !id128_is_none(row->heir);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* No function continues without its turn, so a skip would only dispatch the turn again. */
static void turn_skip_omit(const struct adviser *adviser, const struct token_row *token,
                           struct wait *wait)
{
    if (adviser->run->row.tokens.count == 0 || !step_is_turn(&adviser->run->row, &token->awaited))
        return;

    if (wait->help == HELP_SKIP) {
        wait->help = HELP_OTHER;
        wait->accepted = ACCEPTS_RETRY | ACCEPTS_CANCEL;
    }
    wait->accepted &= (uint8_t)~ACCEPTS_SKIP;
}

/* The definition or its function has asked for the failure. */
static bool is_raising(const struct adviser *adviser, const struct task *task)
{
    const struct code_row *code = run_code(&adviser->run->row);
    return code != NULL ? code->ending == ENDING_FAIL
                        : bytes_equal(bytes_string(task->kind->key), BYTES_LITERAL("raise"));
}

/* Where a run has failed it is at all its places; the one that failed is at the task of the error.
 */
static enum pawl_error rescue_find(struct adviser *adviser, struct wait *wait,
                                   const struct token_row **failed_out)
{
    const struct list *places = &adviser->run->row.tokens;
    const struct token_row *place = places->elements, *failed = place;
    bool is_in_question = false;
    for (size_t i = 0; i < places->count; i++) {
        const struct task *task = task_at(adviser, &place[i]);
        if (task == NULL)
            return PAWL_E_CORRUPT;
        const bool is_item = is_error_of_item(adviser, &place[i], wait->task);
        if (is_item || bytes_equal(task->pointer, wait->task))
            failed = &place[i];
        if (is_item) {
            TRY(advice_items_find(adviser, failed, wait));
            break;
        }
    }
    *failed_out = failed;
    TRY(is_replaced(adviser, &is_in_question));
    if (places->count == 0 || is_in_question) {
        const bool has_compensated =
            adviser->definition->compensates_on_fault || adviser->definition->may_fail;
        wait->help = places->count > 0 ? HELP_TAKEN : has_compensated ? HELP_START : HELP_NONE;
        return PAWL_OK;
    }
    if (places->count > 1)
        TRY(advice_place_set(adviser, failed, task_at(adviser, failed)->pointer, wait));
    TRY(wf_step_needs_consent(&adviser->query->rows, adviser->run->id, failed, &is_in_question));
    if (is_in_question)
        wait->help = HELP_NAMED;
    else if (branch_place(failed) == BRANCH_CALLING || branch_place(failed) == BRANCH_SLEEPING)
        wait->help = HELP_SKIP;
    else if (branch_place(failed) == BRANCH_RETRYING)
        wait->help = HELP_MOVE;
    else if (task_at(adviser, failed) == adviser->definition->tasks[0])
        wait->help = HELP_SET;
    else if (is_raising(adviser, task_at(adviser, failed)))
        wait->help = HELP_RAISE;
    else
        wait->help = HELP_DATA;
    return PAWL_OK;
}

static enum pawl_error command_probe(struct adviser *adviser, enum control_act act,
                                     struct bytes task, struct control_probe *probe_out)
{
    struct query *query = adviser->query;
    const struct msg_control control = {.run = adviser->run->id,
                                        .act = (uint8_t)act,
                                        .task = task,
                                        .input = act == CONTROL_MOVE ? value_empty_map
                                                                     : bytes_of(NULL, 0)};
    return wf_control_probe(query->engine, &query->rows, query->level, query->scratch, &control,
                            probe_out);
}

/* Such a job has ended as it should, and a cancel would find nothing to compensate. */
static bool is_failed_job(const struct adviser *adviser)
{
    const struct run_row *row = &adviser->run->row;
    return row->status == RUN_FAULTED && row->undos.count == 0 &&
           run_unhandled_outcomes(row) == 0 && adviser->definition != NULL &&
           adviser->definition->may_fail;
}

/* A cancel would only wait until that step is settled. */
static bool is_stopped_at_commit(const struct adviser *adviser, const struct token_row *row)
{
    const struct list *undos = &adviser->run->row.undos;
    const struct run run = {
        .definition = adviser->definition, .undos = undos->elements, .undo_count = undos->count};
    const struct token token = {
        .row = *row, .frames = row->frames.elements, .frame_count = (uint32_t)row->frames.count};
    return run.definition != NULL && token_row_has_incident(row) &&
           wf_token_is_undecided(&run, &token);
}

enum pawl_error advice_cancel_check(struct adviser *adviser)
{
    const struct run_row *row = &adviser->run->row;
    const struct token_row *tokens = row->tokens.elements;
    const struct run run = {.row.no_return = row->no_return,
                            .definition = adviser->definition,
                            .undos = row->undos.elements,
                            .undo_count = row->undos.count};

    /* A failed run accepts a cancel, but then cannot go forward if the step has happened. */
    if (row->status == RUN_FAULTED && run.definition != NULL)
        adviser->omits_cancel = wf_workflow_doubt_find(&run) != NULL;
    if (!run_status_is_open(row->status))
        return PAWL_OK;

    adviser->omits_cancel = run_is_irrevocable(row) || row->is_cancel_deferred;
    for (size_t i = 0; i < row->tokens.count && !adviser->omits_cancel; i++)
        adviser->omits_cancel = is_stopped_at_commit(adviser, &tokens[i]);

    /* Only the cancel itself finds out about a committing child, or a committing step in doubt. */
    const struct pending_undo *undos = row->undos.elements;
    bool is_uncertain = false;
    for (size_t i = 0; i < row->tokens.count; i++) {
        const struct step_row *step = &tokens[i].awaited;
        is_uncertain |=
            step->is_child && step_is_running(step) && wf_step_commits_workflow(&run, step);
    }
    for (size_t i = 0; i < row->undos.count && run.definition != NULL; i++)
        is_uncertain |= undos[i].is_commit && wf_undo_commits_workflow(run.definition, &undos[i]);
    if (adviser->omits_cancel || !is_uncertain)
        return PAWL_OK;

    struct control_probe cancel;
    TRY(command_probe(adviser, CONTROL_CANCEL, bytes_of(NULL, 0), &cancel));
    adviser->omits_cancel = cancel.is_rejected;
    return PAWL_OK;
}

/* The failed task suggests the advice, but another branch, a child or a parent can rule it out. */
static enum pawl_error rescue_confirm(struct adviser *adviser, struct wait *wait)
{
    const struct bytes any = {NULL, 0};
    const bool needs_data =
        wait->help == HELP_SET || wait->help == HELP_DATA || wait->help == HELP_RAISE;
    const bool has_skip = wait->help == HELP_SKIP || wait->help == HELP_NAMED;
    struct control_probe retry, skip = {.is_rejected = true}, cancel;
    if (!needs_data && !has_skip && wait->help != HELP_MOVE)
        return PAWL_OK;
    TRY(command_probe(adviser, CONTROL_RETRY, wait->help == HELP_NAMED ? wait->task : any, &retry));
    TRY(command_probe(adviser, CONTROL_CANCEL, any, &cancel));
    if (has_skip)
        TRY(command_probe(adviser, CONTROL_SKIP, wait->place, &skip));
    const bool is_retry_right = !retry.is_rejected || (needs_data && retry.fails_again);
    if (is_retry_right && has_skip != skip.is_rejected && !cancel.is_rejected)
        return PAWL_OK;
    wait->accepted = (retry.is_rejected ? 0 : ACCEPTS_RETRY) |
                     (skip.is_rejected ? 0 : ACCEPTS_SKIP) |
                     (cancel.is_rejected ? 0 : ACCEPTS_CANCEL);
    if (wait->help == HELP_NAMED && !retry.is_rejected) { /* a plain retry names the doubt */
        TRY(command_probe(adviser, CONTROL_RETRY, any, &retry));
        wait->accepted &= (uint8_t)~ACCEPTS_RETRY;
    }
    wait->obstacle = retry.reason;
    wait->obstacle_reason = retry.reason_name;
    wait->help = HELP_OTHER;
    return PAWL_OK;
}

/* The operator chooses the input, so a run that would fail again with the probe's counts too. */
static enum pawl_error move_probe(struct adviser *adviser, uint32_t target, struct wait *wait)
{
    struct control_probe move;
    if (target == 0 || (wait->accepted & ACCEPTS_MOVE) != 0)
        return PAWL_OK;
    TRY(command_probe(adviser, CONTROL_MOVE, adviser->definition->tasks[target]->pointer, &move));
    if (!move.is_rejected || move.fails_again)
        wait->accepted |= ACCEPTS_MOVE;
    return PAWL_OK;
}

/* Sets ACCEPTS_MOVE if the run can move to the task, to one around it, or to a successor. */
static enum pawl_error move_confirm(struct adviser *adviser, const struct task *task,
                                    struct wait *wait)
{
    for (int level = 0; level < MOVE_LEVELS_MAX && task != NULL && task->index != 0; level++) {
        TRY(move_probe(adviser, task->next, wait));
        TRY(move_probe(adviser, task->index, wait));
        task = adviser->definition->tasks[task->owner];
    }
    return PAWL_OK;
}

/* The engine may accept a command that continues such a child, but none is recommended. */
static enum pawl_error given_up_advise(struct adviser *adviser, enum link_state link,
                                       struct wait *wait)
{
    const struct bytes any = {NULL, 0};
    struct control_probe retry = {.is_rejected = false}, cancel;
    TRY(command_probe(adviser, CONTROL_CANCEL, any, &cancel));

    /* Any other rejection would name a way to continue. */
    if (wf_link_verdict(link, LINK_CONTINUE) == LINK_REJECTS)
        TRY(command_probe(adviser, CONTROL_RETRY, any, &retry));

    wait->help = HELP_GIVEN_UP;
    wait->accepted = cancel.is_rejected ? 0 : ACCEPTS_CANCEL;
    wait->obstacle = retry.reason;
    wait->obstacle_reason = retry.reason_name;
    return PAWL_OK;
}

enum pawl_error advice_for_failure(struct adviser *adviser, struct wait *wait,
                                   const struct token_row **failed_out)
{
    const struct token_row *failed;
    TRY(rescue_find(adviser, wait, &failed));
    *failed_out = failed;
    if (wait->help == HELP_NONE || wait->help == HELP_START || wait->help == HELP_TAKEN)
        return PAWL_OK;

    enum link_state link;
    TRY(wf_link_find(&adviser->query->rows, &adviser->run->row, &link));
    if (wf_link_is_given_up(link))
        return given_up_advise(adviser, link, wait);
    if (wait->help == HELP_RAISE && is_failed_job(adviser)) {
        wait->help = HELP_NONE;
        return PAWL_OK;
    }

    TRY(rescue_confirm(adviser, wait));
    turn_skip_omit(adviser, failed, wait);
    if (wait->help != HELP_MOVE && wait->help != HELP_DATA && wait->help != HELP_RAISE)
        return PAWL_OK;
    return move_confirm(adviser, task_at(adviser, failed), wait);
}

/* A command names a compensation by the task that it reverses. */
static struct bytes compensated_pointer(const struct adviser *adviser, uint32_t number)
{
    const struct pending_undo *undos = adviser->run->row.undos.elements;
    for (size_t i = 0; i < adviser->run->row.undos.count; i++)
        if (undos[i].number == number && undos[i].task < adviser->definition->task_count)
            return adviser->definition->tasks[undos[i].task]->pointer;
    return bytes_of(NULL, 0);
}

enum pawl_error advice_for_retry(struct adviser *adviser, const struct token_row *token,
                                 struct wait *wait)
{
    struct control_probe retry, skip;
    if (adviser->retry_count++ >= RETRIES_ADVISED_MAX)
        return PAWL_OK;
    TRY(command_probe(adviser, CONTROL_RETRY, bytes_of(NULL, 0), &retry));
    wait->accepted = retry.is_rejected ? 0 : ACCEPTS_RETRY;
    if (branch_state_of(token).tag == BRANCH_BACKOFF)
        return PAWL_OK;
    if (!token->undoing.is_on)
        return move_confirm(adviser, task_at(adviser, token), wait);
    if (adviser->run->row.tokens.count > 1)
        TRY(advice_place_set(adviser, token, compensated_pointer(adviser, token->undoing.undo),
                             wait));
    TRY(command_probe(adviser, CONTROL_SKIP, wait->place, &skip));
    wait->accepted |= skip.is_rejected ? 0 : ACCEPTS_SKIP;
    return PAWL_OK;
}

enum pawl_error advice_for_incident(struct adviser *adviser, const struct token_row *token,
                                    struct wait *wait)
{
    const struct task *task = task_at(adviser, token);
    struct control_probe retry, skip;
    bool is_doubtful;
    if (task == NULL)
        return PAWL_E_CORRUPT;
    if (adviser->incident_count++ >= RETRIES_ADVISED_MAX)
        return PAWL_OK;
    if (adviser->run->row.tokens.count > 1)
        TRY(advice_place_set(adviser, token, task->pointer, wait));
    TRY(wf_step_needs_consent(&adviser->query->rows, adviser->run->id, token, &is_doubtful));
    TRY(command_probe(adviser, CONTROL_RETRY, wait->place, &retry));
    TRY(command_probe(adviser, CONTROL_SKIP, wait->place, &skip));
    wait->accepted = (retry.is_rejected ? 0 : ACCEPTS_RETRY) |
                     (skip.is_rejected ? 0 : ACCEPTS_SKIP) |
                     (adviser->omits_cancel ? 0 : ACCEPTS_CANCEL);
    wait->obstacle = retry.reason;
    wait->obstacle_reason = retry.reason_name;
    wait->help = is_doubtful ? HELP_NAMED : retry.fails_again ? HELP_DATA : HELP_OTHER;
    turn_skip_omit(adviser, token, wait);
    return wait->help == HELP_DATA ? move_confirm(adviser, task, wait) : PAWL_OK;
}
