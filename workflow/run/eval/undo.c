#include "workflow/run/eval/undo.h"

#include "proto/base/array.h"
#include "proto/messages/peer_messages.h"
#include "workflow/definition/clauses/kind.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/loop.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/eval/observer.h"
#include "workflow/run/eval/undo_result.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/item.h"
#include "workflow/run/state/name.h"
#include "workflow/run/state/visit.h"
#include "workflow/run/undo_pages/undo_pages.h"
#include "workflow/run/warnings/large_member.h"

enum pawl_error wf_undo_delete(struct decide *decide, struct run *run, uint32_t number)
{
    struct discards discards = {.numbers = &(uint32_t){0}, .capacity = 1};
    TRY(wf_discard(decide, run, number, &discards));
    return wf_discards_finish(decide, run, &discards);
}

struct pending_undo *wf_undo_undecided(const struct run *run, const struct token *token)
{
    for (size_t i = 0; i < run->undo_count; i++)
        if (run->undos[i].number == token->row.undoing.undo && run->undos[i].is_unknown)
            return &run->undos[i];
    return NULL;
}

const struct task *wf_undo_task(const struct run *run, uint32_t number)
{
    for (size_t i = 0; i < run->undo_count; i++)
        if (run->undos[i].number == number)
            return run->definition->tasks[run->undos[i].task];
    return NULL;
}

enum pawl_error wf_undo_get(struct decide *decide, const struct run *run, uint32_t number,
                            struct undo_row *undo_out)
{
    return changes_get_row(&decide->changes, TABLE_COMPENSATION,
                           key_run_number(decide->arena, run->id, number), &schema_undo_row,
                           undo_out);
}

enum pawl_error wf_undo_put(struct decide *decide, const struct run *run, uint32_t number,
                            const struct undo_row *undo)
{
    return changes_put_row(&decide->changes, TABLE_COMPENSATION,
                           key_run_number(decide->arena, run->id, number), &schema_undo_row, undo,
                           false);
}

static struct bytes business_key_of(const struct undo_row *undo)
{
    return bytes_have_prefix(undo->type, BYTES_LITERAL("sql."))
               ? value_map_part(undo->arguments, BYTES_LITERAL("businessKey"))
               : bytes_of(NULL, 0);
}

/* A SQL step that returns with another business key does other work, so the earlier compensation
 * stays. Its visit gets "~NUMBER", which the connector removes to find the step. */
static enum pawl_error undo_supersede(struct decide *decide, struct run *run,
                                      struct pending_undo *pending, const struct undo_row *fresh)
{
    struct undo_row undo;
    TRY(wf_undo_get(decide, run, pending->number, &undo));
    if (undo.error.size > 0 || bytes_equal(business_key_of(&undo), business_key_of(fresh)))
        return wf_undo_delete(decide, run, pending->number);
    const struct bytes visit = undo.visit.size > 0 ? undo.visit : BYTES_LITERAL("0");
    undo.visit =
        wf_text(decide, "%.*s~%u", (int)visit.size, (const char *)visit.data, pending->number);
    pending->visit = undo.visit;
    return wf_undo_put(decide, run, pending->number, &undo);
}

/* A lane of a function can compensate a failed step before its error becomes an incident. */
static bool is_undone_by_other(const struct run *run, const struct token *token, uint32_t number)
{
    for (const struct token *other = run->tokens; other != NULL; other = other->next)
        if (other != token && other->row.undoing.undo == number)
            return true;
    return false;
}

/* Work that is done again under its key is still the work that a fork has copied. */
static void forks_follow(struct run *run, uint32_t replaced)
{
    struct run_fork *forks = run->row.forks.elements;
    for (size_t i = 0; i < run->row.forks.count; i++)
        if (replaced <= forks[i].undo_last)
            forks[i].undo_last = run->row.undo_last + 1;
}

static enum pawl_error same_visit_drop(struct decide *decide, struct run *run, struct token *token,
                                       const struct undo_row *fresh)
{
    if (WF_MUTANT(UNDO_DOUBLED))
        return PAWL_OK;
    TRY(wf_undos_merge_visit(decide, run, fresh->task, fresh->visit));
    for (size_t i = run->undo_count; i-- > 0;) {
        const struct pending_undo pending = run->undos[i];
        if (run->definition->is_code && is_undone_by_other(run, token, pending.number))
            continue;
        if (pending.task != fresh->task || !bytes_equal(pending.visit, fresh->visit))
            continue;
        forks_follow(run, pending.number);
        return undo_supersede(decide, run, &run->undos[i], fresh);
    }
    return PAWL_OK;
}

/* Searches the record that is being replayed, and the later ones if its decision was continued.
 * `task` is NULL for any task. */
static bool is_in_history(const struct reliving *past, enum event_kind kind, struct bytes task,
                          bool needs_detail, bool has_step)
{
    bool is_continued = false;
    for (const struct journal_record *record = past->record;
         record < past->records_end && (is_continued || record == past->record); record++) {
        const struct journal_event *event = record->events.elements;
        for (size_t left = record->events.count; left > 0; left--, event++) {
            if (event->kind == kind && (event->step != 0) == has_step &&
                (task.size == 0 || bytes_equal(event->task, task)) &&
                (!needs_detail || event->detail.size > 0))
                return true;
            is_continued |= event->kind == EV_DECISION_CONTINUED;
        }
    }
    return false;
}

bool wf_step_stop_applies(const struct run *run, const struct task *task)
{
    return run->reliving == NULL ||
           is_in_history(run->reliving, EV_INCIDENT_RAISED, task->pointer, false, true);
}

bool wf_undo_rule_applies(const struct run *run, const struct task *task, enum event_kind kind)
{
    const struct bytes pointer = task != NULL ? task->pointer : bytes_of(NULL, 0);
    return run->reliving == NULL || is_in_history(run->reliving, kind, pointer, false, false);
}

/* Earlier releases raised a fault instead of storing a compensation that has an error or exceeds
 * the limit. The replays of such histories must do the same. */
static bool is_dropped(const struct run *run, const struct undo_row *undo)
{
    const struct reliving *past = run->reliving;
    return WF_MUTANT(CAPTURE_DROPPED) ||
           (past != NULL && is_in_history(past, EV_TASK_FAULTED, bytes_of(NULL, 0), false, false) &&
            !is_in_history(past, EV_COMPENSATION_CAPTURED, undo->pointer, undo->error.size > 0,
                           false));
}

enum pawl_error wf_undo_append(struct decide *decide, struct run *run, const struct token *token,
                               struct undo_row *undo)
{
    struct item_buffer buffer;
    struct bytes item = wf_item_path(token, wf_item_depth(run, token), &buffer);
    ARENA_RESERVE(decide->arena, &run->undos, &run->undo_capacity, run->undo_count + 1);
    if (item.size == 0)
        item.data = NULL;
    else
        item = arena_copy(decide->arena, item);
    TRY(wf_loop_indices(decide, run, token, &undo->items));
    const uint32_t number = ++run->row.undo_last;
    run->undos[run->undo_count++] = (struct pending_undo){
        .number = number, .task = undo->task, .visit = undo->visit, .item = item};
    return changes_put_row(&decide->changes, TABLE_COMPENSATION,
                           key_run_number(decide->arena, run->id, number), &schema_undo_row, undo,
                           true);
}

/* It is the newest of all. The limit is enforced before the dispatch (recovery/capture.h). */
static enum pawl_error undo_add(struct decide *decide, struct run *run, const struct token *token,
                                struct undo_row *undo)
{
    if (run->undo_count >= UNDOS_PENDING_MAX && is_dropped(run, undo))
        return wf_fault(decide, PROBLEM_RUNTIME, "a run can keep at most %d compensations ready",
                        UNDOS_PENDING_MAX);
    TRY(wf_undo_append(decide, run, token, undo));
    run->undos[run->undo_count - 1].precedes_commit = wf_token_top(token)->has_commit;
    const struct journal_event event = {.kind = EV_COMPENSATION_CAPTURED,
                                        .task = undo->pointer,
                                        .original_task = undo->name.pointer,
                                        .items = undo->items,
                                        .type = undo->type,
                                        .detail = undo->error};
    return wf_journal(decide, run, &event);
}

bool wf_undo_reads_output(const struct compensation_spec *spec)
{
    const uint64_t slots = (uint64_t)1 << SLOT_OUTPUT | (uint64_t)1 << SLOT_TASK;
    return spec->with != NULL && (spec->with->slots & slots) != 0;
}

/* The previous release has only the first fields of a flaw. */
static void flaws_reduce(struct list flaws)
{
    struct flaw *flaw = flaws.elements;
    for (size_t i = 0; i < flaws.count; i++)
        flaw[i] = (struct flaw){.kind = flaw[i].kind,
                                .site = flaw[i].site,
                                .is_whole = flaw[i].is_whole,
                                .has_other_value = flaw[i].has_other_value,
                                .name = flaw[i].name,
                                .expression = flaw[i].expression};
}

/* The doubts wait in the row, because most compensations are never sent. */
static enum pawl_error arguments_render(struct decide *decide, struct run *run,
                                        const struct token *token, struct bytes output,
                                        struct undo_row *undo)
{
    const struct task_frame *frame = wf_token_top(token);
    const struct compensation_spec *spec = wf_run_task(run, frame)->compensation;
    struct place place;
    if (output.size == 0 && wf_undo_reads_output(spec))
        return wf_fault(decide, PROBLEM_RUNTIME, "the result was too large or invalid");
    TRY(wf_place_of_input(decide, run, token, frame, &place));
    place.output = output;
    if (spec->with == NULL)
        return PAWL_OK;

    const struct doubt_watch outer = decide->watch;
    struct doubts doubts = {NULL, 0};
    decide->watch = (struct doubt_watch){.token = token, .kept = &doubts};
    const enum pawl_error error = wf_arguments_render(decide, run, &place, spec->type, spec->with,
                                                      &undo->arguments, &undo->flaws);
    decide->watch = outer;
    if (decide->context->level < LEVEL_DOUBTS)
        flaws_reduce(undo->flaws.list);
    TRY(error);
    TRY(wf_large_arguments_check(decide, run, NULL, spec->type, spec->with, undo->arguments));
    return doubts_pack(doubts, decide->arena, &undo->doubts);
}

enum pawl_error wf_undo_compute(struct decide *decide, struct run *run, const struct token *token,
                                struct bytes output, struct undo_row *undo)
{
    undo->type = wf_run_task(run, wf_token_top(token))->compensation->type;
    undo_arguments_set(undo, value_empty_map);
    undo->error = bytes_of(NULL, 0);
    const enum pawl_error error = arguments_render(decide, run, token, output, undo);
    if (error != PAWL_E_EXPRESSION)
        return error;
    undo_arguments_set(undo, value_empty_map);
    undo->error = problem_reason(&decide->fault.problem);
    return PAWL_OK;
}

static enum pawl_error visit_find(struct decide *decide, const struct run *run,
                                  const struct token *token, struct undo_row *undo)
{
    undo->visit = token->ended_visit;
    if (token->ended_task == undo->task) /* another branch may have renewed its keys since */
        return PAWL_OK;
    const enum pawl_error error = wf_visit(decide, run, token, &undo->visit);
    if (error != PAWL_E_EXPRESSION || is_dropped(run, undo))
        return error;
    undo->visit = wf_text(decide, "0@%u", run->row.undo_last + 1); /* short, and unique */
    return PAWL_OK;
}

enum pawl_error wf_undo_capture(struct decide *decide, struct run *run, struct token *token,
                                struct bytes output)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    const struct fault fault = decide->fault;
    struct undo_row undo = {
        .task = task->index, .pointer = task->pointer, .captured_us = decide->context->now_us};
    TRY(wf_undo_compute(decide, run, token, output, &undo));
    if (undo.error.size > 0 && is_dropped(run, &undo))
        return PAWL_E_EXPRESSION;
    TRY(visit_find(decide, run, token, &undo));

    /* With `compensateOn: [unknown]`, null stands for the missing result. */
    const bool has_no_result =
        output.size == 0 || (task->compensation->on_unknown && bytes_equal(output, value_null));
    if (has_no_result && wf_undo_reads_output(task->compensation))
        TRY(wf_undo_variables_keep(decide, run, token, &undo));

    decide->fault = fault;
    token->ended_task = 0;
    TRY(wf_name_get(decide, run, task, &undo.name));
    TRY(same_visit_drop(decide, run, token, &undo));
    TRY(undo_add(decide, run, token, &undo));
    if (run->observer != NULL && run->observer->on_capture != NULL)
        TRY(run->observer->on_capture(decide, run, token, output, &undo));
    return PAWL_OK;
}

enum pawl_error wf_undo_of_work(struct decide *decide, struct run *run, struct token *token,
                                struct undo_row *undo_out, const struct pending_undo **pending_out)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    *undo_out = (struct undo_row){
        .task = task->index, .pointer = task->pointer, .captured_us = decide->context->now_us};
    *pending_out = NULL;
    TRY(visit_find(decide, run, token, undo_out));
    TRY(wf_undos_merge_visit(decide, run, task->index, undo_out->visit));
    for (size_t i = 0; i < run->undo_count; i++)
        if (run->undos[i].task == task->index && bytes_equal(run->undos[i].visit, undo_out->visit))
            *pending_out = &run->undos[i];
    return wf_name_get(decide, run, task, &undo_out->name);
}

enum pawl_error wf_undo_capture_undecided(struct decide *decide, struct run *run,
                                          struct token *token, struct undo_row *undo)
{
    const struct fault fault = decide->fault;
    /* With a null result, an operator has to set only the arguments that read it. */
    TRY(wf_undo_compute(decide, run, token, value_null, undo));
    decide->fault = fault;
    if (wf_undo_reads_output(wf_run_task(run, wf_token_top(token))->compensation)) {
        undo->error = BYTES_LITERAL("they need the result, which is unknown");
        TRY(wf_undo_variables_keep(decide, run, token, undo));
    }
    if (decide->changes.bytes + undo->arguments.size > DECISION_BYTES_MAX / 2) {
        undo_arguments_set(undo, value_empty_map);
        undo->error = BYTES_LITERAL("those of the interrupted steps are too large together");
    }
    TRY(undo_add(decide, run, token, undo));
    if (run->observer != NULL && run->observer->on_capture != NULL)
        TRY(run->observer->on_capture(decide, run, token, bytes_of(NULL, 0), undo));
    run->undos[run->undo_count - 1].is_unknown = true;
    return PAWL_OK;
}

enum pawl_error wf_undo_work_key(struct decide *decide, const struct run *run,
                                 const struct undo_row *undo, struct bytes *key_out)
{
    const struct step_row step = {
        .task = undo->task, .pointer = undo->pointer, .visit = undo->visit, .name = undo->name};
    return wf_idempotency_key(decide->arena, run->id, &step, key_out);
}

enum pawl_error wf_undo_is_stored(struct decide *decide, struct run *run, const struct token *token,
                                  bool *is_stored_out)
{
    struct bytes visit;
    *is_stored_out = false;
    TRY(wf_visit(decide, run, token, &visit));
    TRY(wf_undos_merge_visit(decide, run, wf_token_top(token)->task, visit));
    for (size_t i = 0; i < run->undo_count; i++) {
        struct undo_row undo;
        if (run->undos[i].task != wf_token_top(token)->task ||
            !bytes_equal(run->undos[i].visit, visit))
            continue;
        TRY(wf_undo_get(decide, run, run->undos[i].number, &undo));
        *is_stored_out = business_key_of(&undo).size == 0; /* or it may not be replaced */
    }
    return PAWL_OK;
}

uint32_t wf_undo_of_call(const struct run *run, const struct token *token)
{
    const struct task_frame *frame = wf_token_top(token);
    struct item_buffer buffer;
    const struct bytes item = wf_item_path(token, wf_item_depth(run, token), &buffer);
    for (size_t i = run->undo_count; i-- > 0 && run->undos[i].number > frame->undo_mark;)
        if (run->undos[i].task == frame->task && bytes_equal(run->undos[i].item, item))
            return run->undos[i].number;
    return 0;
}

enum pawl_error wf_undos_merge_call(struct decide *decide, struct run *run,
                                    const struct token *token)
{
    const struct task_frame *frame = wf_token_top(token);
    struct item_buffer buffer;
    return wf_undos_merge(
        decide, run,
        (struct undo_filter){.mark = frame->undo_mark,
                             .tasks = {frame->task, frame->task},
                             .item = wf_item_path(token, wf_item_depth(run, token), &buffer)});
}

uint32_t wf_undo_of_child(const struct run *run, struct id128 child)
{
    char text[37];
    uint32_t number = 0;
    id128_format(child, text);
    for (size_t i = 0; i < run->undo_count; i++)
        if (bytes_equal(run->undos[i].visit, bytes_of(text, 36)))
            number = run->undos[i].number;
    return number;
}

bool wf_undo_is_running(const struct run *run, uint32_t number)
{
    const struct token *token = run->tokens;
    while (token != NULL && token->row.undoing.undo != number)
        token = token->next;
    return token != NULL;
}

enum pawl_error wf_undo_drop(struct decide *decide, struct run *run, uint32_t number)
{
    return number != 0 && !wf_undo_is_running(run, number) ? wf_undo_delete(decide, run, number)
                                                           : PAWL_OK;
}

uint32_t wf_child_call_mark(const struct run *run, const struct token *token)
{
    enum { OPERATION_DEPTH = 2 }; /* behind the frames of the workflow and the function */

    if (!run->definition->is_code || token->frame_count <= OPERATION_DEPTH)
        return 0;
    return token->frames[OPERATION_DEPTH].undo_mark;
}

/* Each child undoes only what it has done itself; one that went on after a failure does so once. */
enum pawl_error wf_undo_capture_child(struct decide *decide, struct run *run,
                                      const struct token *token, const struct step_row *step)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    char text[37];
    id128_format(step->session, text);
    struct undo_row undo = {.task = task->index,
                            .pointer = task->pointer,
                            .visit = arena_copy(decide->arena, bytes_of(text, 36)),
                            .type = step->type,
                            .arguments = value_empty_map,
                            .captured_us = decide->context->now_us,
                            .child = step->session};
    TRY(wf_name_get(decide, run, task, &undo.name));
    if (step->attempt > 1) {
        TRY(wf_undos_merge_child(decide, run, step->session));
        TRY(wf_undo_drop(decide, run, wf_undo_of_child(run, step->session)));
    }
    TRY(undo_add(decide, run, token, &undo));
    run->undos[run->undo_count - 1].commits_workflow = step->commits_workflow;
    run->undos[run->undo_count - 1].commit_mark = wf_child_call_mark(run, token);
    return PAWL_OK;
}

enum pawl_error wf_undo_capture_unknown(struct decide *decide, struct run *run, struct token *token)
{
    const struct compensation_spec *spec = wf_run_task(run, wf_token_top(token))->compensation;
    const struct fault fault = decide->fault;
    if (spec == NULL || !spec->on_unknown)
        return PAWL_OK;
    enum pawl_error error = wf_undo_capture(decide, run, token, value_null);
    if (error == PAWL_E_EXPRESSION)
        return wf_fault_replace(decide, &fault);
    decide->fault = fault;
    return error;
}

bool wf_undo_is_inside(const struct run *run, const struct token *token,
                       const struct undoing *undoing, const struct pending_undo *pending)
{
    struct item_buffer buffer;
    if (pending->number <= undoing->mark || (undoing->is_overdue && !pending->is_overdue))
        return false;
    if (branch_is_in_drain(&token->row) && undoing->last != 0 && pending->number > undoing->last &&
        pending->number != undoing->undo)
        return false; /* such as the work of a race's winner */
    if (!undoing->has_scope)
        return true;
    const struct task *scope = run->definition->tasks[undoing->scope];
    return pending->task >= scope->index && pending->task <= scope->last &&
           bytes_have_prefix(pending->item, wf_item_of_scope(run, token, undoing, &buffer));
}

enum pawl_error wf_undos_merge_scope(struct decide *decide, struct run *run,
                                     const struct token *token, const struct undoing *undoing,
                                     bool is_newest)
{
    struct undo_filter filter = {.mark = undoing->mark, .is_newest = is_newest};
    struct item_buffer buffer;
    if (undoing->has_scope && undo_page_find(&run->row, &filter) != NULL) {
        const struct task *scope = run->definition->tasks[undoing->scope];
        filter.tasks = (struct number_range){scope->index, scope->last};
        filter.item = wf_item_of_scope(run, token, undoing, &buffer);
    }
    return wf_undos_merge(decide, run, filter);
}

enum pawl_error wf_undos_mark_overdue(struct decide *decide, struct run *run,
                                      const struct token *token)
{
    if (wf_item_depth(run, token) == 0)
        return PAWL_OK;
    TRY(wf_undos_merge_scope(decide, run, token, &token->row.undoing, false));
    for (size_t i = 0; i < run->undo_count; i++)
        run->undos[i].is_overdue |=
            wf_undo_is_inside(run, token, &token->row.undoing, &run->undos[i]);
    return PAWL_OK;
}

/* The token's scope has work that must keep its keys: other branches of a `fork` that the token is
 * in, or steps whose compensations are not overdue. */
static bool is_partial(const struct run *run, const struct token *token)
{
    const struct undoing *undoing = &token->row.undoing;
    for (uint32_t i = 0; i < token->frame_count; i++)
        if (wf_run_task(run, &token->frames[i])->kind->has_branches &&
            (!undoing->has_scope || token->frames[i].task >= undoing->scope))
            return true;
    return undoing->is_overdue;
}

/* A `try` that has captured it is still open, so its next attempt would repeat that visit. */
static bool may_recur(const struct run *run, const struct pending_undo *pending)
{
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        for (uint32_t i = 0; i < token->frame_count; i++) {
            const struct task *task = wf_run_task(run, &token->frames[i]);
            if (task->catch_spec != NULL && task->index < pending->task &&
                pending->task <= task->last && token->frames[i].undo_mark < pending->number)
                return true;
        }
    return false;
}

enum pawl_error wf_undo_key_renew(struct decide *decide, struct run *run, const struct token *token,
                                  const struct pending_undo *pending)
{
    if (run->definition->is_code || !is_partial(run, token) || !may_recur(run, pending) ||
        !wf_visit_is_current(run, pending))
        return PAWL_OK;
    return wf_visit_renew(decide, run, pending->task, pending->item);
}

enum pawl_error wf_undo_keys_renew(struct decide *decide, struct run *run,
                                   const struct token *token)
{
    const struct undoing *undoing = &token->row.undoing;
    struct item_buffer buffer;
    /* A function repeats work only as a new operation, which has a new key. */
    if (undoing->count > 0 || run->definition->is_code || is_partial(run, token))
        return PAWL_OK;
    if (undoing->has_scope && undoing->scope != 0)
        return wf_visit_renew(decide, run, undoing->scope,
                              wf_item_of_scope(run, token, undoing, &buffer));
    run->row.undo_rounds++;
    return PAWL_OK;
}

static enum pawl_error undo_detach(struct decide *decide, struct run *run,
                                   struct pending_undo *pending, struct id128 origin)
{
    struct undo_row undo;
    TRY(wf_undo_get(decide, run, pending->number, &undo));
    const struct bytes visit = undo.visit.size > 0 ? undo.visit : BYTES_LITERAL("0");
    if (!id128_is_none(undo.child) || wf_visit_is_inherited(visit))
        return PAWL_OK;
    undo.visit =
        wf_text(decide, "%.*s@%u", (int)visit.size, (const char *)visit.data, pending->number);
    pending->visit = undo.visit;

    /* No service has seen the key of a reusable task with several steps. */
    if (pending->is_unknown && run->definition->tasks[pending->task]->first == 0)
        undo.origin = origin;
    return wf_undo_put(decide, run, pending->number, &undo);
}

enum pawl_error wf_undos_detach(struct decide *decide, struct run *run, struct id128 origin)
{
    for (size_t i = 0; i < run->undo_count && !WF_MUTANT(INHERITED_UNDO_REPLACED); i++)
        TRY(undo_detach(decide, run, &run->undos[i], origin));
    return PAWL_OK;
}

enum pawl_error wf_undos_drop(struct decide *decide, struct run *run)
{
    if (run->undo_count == 0)
        return PAWL_OK;
    TRY(wf_undos_merge(decide, run, (struct undo_filter){}));

    const struct discards discards = {
        .numbers = arena_room(decide->arena, run->undo_count * sizeof *discards.numbers),
        .count = run->undo_count};
    for (size_t i = 0; i < run->undo_count; i++)
        discards.numbers[i] = run->undos[i].number;
    run->undo_count = 0;
    return wf_discards_finish(decide, run, &discards);
}
