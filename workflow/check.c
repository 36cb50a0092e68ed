/* wf_check: what is true of the rows of a run between any two decisions. */
#include <assert.h>
#include <stdlib.h>

#include "workflow/check.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/engine.h"
#include "workflow/gate/gate.h"
#include "workflow/rows/changes.h"
#include "workflow/rows/code/pages.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/rows/find.h"
#include "workflow/rows/mutant.h"
#include "workflow/rows/overflow/backlog.h"
#include "workflow/rows/overflow/undo_pages.h"
#include "workflow/rows/state.h"
#include "workflow/rows/values/patch.h"
#include "workflow/run/cancels/stopping.h"
#include "workflow/run/decision/operations.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/slots/lanes.h"
#include "workflow/run/state/human.h"
#include "workflow/run/state/token.h"

static struct bytes numbered(struct check *check, uint32_t number)
{
    return key_run_number(&check->arena, check->run, number);
}

/* The rows of the run in a table keyed by run and number. */
static size_t count_rows(struct check *check, enum row_table table)
{
    enum { PAGE = 64 };
    struct row rows[PAGE];
    const struct view *view = check->rows.view;
    struct bytes begin = numbered(check, 0);
    struct bytes end = key_end(&check->arena, key_run(&check->arena, check->run));
    size_t total = 0, count = PAGE;
    while (count == PAGE) {
        enum pawl_error error = view->scan(view->self, table, begin, end, PAGE, rows, &count);
        assert(error == PAWL_OK);
        total += count;
        if (count > 0)
            begin = numbered(check, be32_get(rows[count - 1].key.data + 16) + 1);
    }
    return total;
}

/* Values that have a row and nothing but the journal, and steps, names: they are large, except for
 * the former result of a child that was compensated. */
static size_t lasting_count(struct check *check)
{
    const struct live_value *live = check->row.values.elements;
    size_t count = 0;
    for (uint32_t number = 1; number <= check->row.value_last; number++) {
        struct bytes value;
        bool is_live = false;
        for (size_t i = 0; i < check->row.values.count; i++)
            is_live |= live[i].number == number;
        if (is_live ||
            changes_get(&check->rows, TABLE_VALUE, numbered(check, number), &value) != PAWL_OK)
            continue;
        assert(value.size > VALUE_REPEATED_BYTES_MAX || row_is_patch(value) ||
               check->row.parent.depth > 0);
        count++;
    }
    return count;
}

static bool has_value(const struct check *check, uint32_t number)
{
    const struct live_value *live = check->row.values.elements;
    for (size_t i = 0; i < check->row.values.count; i++)
        if (live[i].number == number)
            return true;
    return number == 0;
}

static void check_values(struct check *check)
{
    const struct live_value *live = check->row.values.elements;
    size_t row_count = 0;
    for (size_t i = 0; i < check->row.values.count; i++) {
        struct bytes value = live[i].inlined;
        enum pawl_error error = PAWL_OK;
        assert(live[i].number >= 1 && live[i].number <= check->row.value_last);
        if (value.size == 0) {
            error = changes_get(&check->rows, TABLE_VALUE, numbered(check, live[i].number), &value);
            assert(row_is_patch(value) == live[i].is_patch);
            if (live[i].is_patch)
                error = stored_value_get(&check->rows, check->run, live[i].number, &value);
            row_count++;
        }
        assert(error == PAWL_OK);
        assert(value.size == live[i].size);
    }
    const struct checkpoint *checkpoints = check->row.checkpoints.elements;
    for (size_t i = 0; i < check->row.checkpoints.count; i++, row_count++)
        assert(has_row(check, TABLE_VALUE, numbered(check, checkpoints[i].number)));
    assert(count_rows(check, TABLE_VALUE) == row_count + lasting_count(check));
    assert(has_value(check, check->row.input));
    assert(has_value(check, check->row.context));
    assert(has_value(check, check->row.result));
    assert(has_value(check, check->row.names));
    assert(has_value(check, check->row.archive));
}

/* What is done again under the same idempotency key is undone once. */
static bool is_captured_before(const struct pending_undo *undos, size_t at)
{
    for (size_t i = 0; i < at; i++)
        if (undos[i].task == undos[at].task && bytes_equal(undos[i].visit, undos[at].visit))
            return true;
    return false;
}

/* Events that no task has taken are had, each once. */
static void check_arrivals(struct check *check)
{
    const struct pending_event *arrivals = check->row.arrivals.elements;
    assert(check->row.arrivals.count <= ARRIVALS_ADMITTED_MAX);
    for (size_t i = 0; i < check->row.arrivals.count; i++)
        assert(arrivals[i].value != 0 && has_value(check, arrivals[i].value));
    assert(check->row.arrivals.count == 0 || check->row.has_taken);

    const struct backlog *backlog = run_backlog(&check->row);
    assert(run_signal_count(&check->row) <= SIGNALS_MAX);
    assert(backlog == NULL || run_status_is_open(check->row.status) ||
           check->row.status == RUN_FAULTED);
    for (size_t i = 0; backlog != NULL && i < backlog->queues.count; i++) {
        const struct backlog_queue *queue =
            (const struct backlog_queue *)backlog->queues.elements + i;
        struct row *rows = arena_array(&check->arena, queue->count + 1, sizeof *rows);
        size_t count;
        assert(rows != NULL && queue->count > 0);

        const enum pawl_error error =
            backlog_scan(&check->rows, queue, 0, queue->count + 1, rows, &count);
        assert(error == PAWL_OK && count == queue->count);
        assert(bytes_equal(rows[0].key, key_waiting_signal(&check->arena, queue, queue->head)));
    }
}

/* Returns the number of the run's compensation rows that timers are about to delete. */
static size_t discarded_count(struct check *check)
{
    const struct view *view = check->rows.view;
    size_t discarded = 0, count;
    struct row row;
    for (struct bytes begin = bytes_of(NULL, 0);; begin = key_end(&check->arena, row.key)) {
        enum pawl_error error =
            view->scan(view->self, TABLE_TIMER, begin, bytes_of(NULL, 0), 1, &row, &count);
        assert(error == PAWL_OK);
        if (count == 0)
            return discarded;

        struct timer_row timer;
        struct id128 run;
        error = codec_decode(&schema_timer_row, row.value, &check->arena, &timer, NULL);
        assert(error == PAWL_OK);
        if (timer.kind == TIMER_DISCARD &&
            key_timer_parse(row.key, &(uint64_t){0}, &run, &(uint32_t){0}) &&
            id128_equal(run, check->run))
            discarded += timer.row.size / sizeof(uint32_t);
    }
}

static void check_undos(struct check *check)
{
    const struct pending_undo *undos = check->row.undos.elements;
    for (size_t i = 0; i < check->row.undos.count; i++) {
        assert(undos[i].number <= check->row.undo_last);
        assert(i == 0 || undos[i].number > undos[i - 1].number);
        assert(!is_captured_before(undos, i));
        assert(has_row(check, TABLE_COMPENSATION, numbered(check, undos[i].number)));
    }

    const size_t spare_count = count_rows(check, TABLE_COMPENSATION) - check->row.undos.count;
    assert(spare_count == 0 || spare_count == discarded_count(check));
}

static void check_step(const struct step_row *step)
{
    assert(step->attempt >= 1);
    assert((step->ready_us != 0) == (step->state == STEP_READY));
}

static void check_inbox(struct check *check, const struct step_row *step)
{
    struct list keys;
    const enum pawl_error error =
        wf_inbox_keys(&check->arena, check->row.namespace_name, check->run, step, &keys);
    assert(error == PAWL_OK);
    for (size_t i = 0; i < keys.count; i++)
        assert(has_row(check, TABLE_SEARCH, ((const struct bytes *)keys.elements)[i]));
}

static void check_awaited(struct check *check, uint32_t number, const struct step_row *step)
{
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    assert(step_is_awaited(step));
    check_step(step);
    assert(has_value(check, step->arguments_value));
    struct queued queued = {.cost = 0};
    assert(step->queued.size == 0 ||
           codec_decode(&schema_queued, step->queued, &check->arena, &queued, NULL) == PAWL_OK);
    if (step->state == STEP_READY) {
        const struct ready_place place = {step_priority(&check->row, step), step->ready_us,
                                          check->run, number};
        const struct bytes type = step_type_name(check->row.namespace_name, step->type, room);
        const struct bytes key = key_ready(&check->arena, type, queued.key, &place);
        assert(has_row(check, TABLE_READY, key) == !step->is_set_aside);
        assert(has_row(check, TABLE_SET_ASIDE, key) == step->is_set_aside);
        assert(has_row(check, TABLE_FAIL_FAST, key) == (step->fails_fast && !step->is_set_aside));
    }
    assert(!step->is_set_aside || step->state == STEP_READY);
    assert(step->queued.size == 0 || (queued.out_us != 0) == (step->state == STEP_OUT));
    assert(!step->is_finished_by_key);
    assert((step->human.size > 0) == (step->is_human && step->state == STEP_DETACHED));
    if (step->human.size > 0)
        check_inbox(check, step);
    assert(
        step->state != STEP_DETACHED || step->is_human ||
        (step_was_out(step) && !step->is_child && !step->is_undo &&
         !has_row(check, TABLE_HANDOUT, key_handout(&check->arena, step->session, &step->fence))));
    if (step->state != STEP_OUT || step->is_child)
        return;
    struct handout_row handout;
    enum pawl_error error = changes_get_row(&check->rows, TABLE_HANDOUT,
                                            key_handout(&check->arena, step->session, &step->fence),
                                            &schema_handout_row, &handout);
    assert(error == PAWL_OK);
    assert(id128_equal(handout.run, check->run));
    assert(handout.step == number);
}

/* A step has a row once it has ended. */
static void check_numbered_step(struct check *check, uint32_t number)
{
    struct step_row step;
    const struct step_row *awaited = awaited_step(&check->row, number);
    if (awaited != NULL)
        check_awaited(check, number, awaited);
    if (awaited != NULL && !awaited->has_row) {
        assert(!has_row(check, TABLE_STEP, numbered(check, number)));
        return;
    }
    enum pawl_error error =
        changes_get_row(&check->rows, TABLE_STEP, numbered(check, number), &schema_step_row, &step);
    assert(error == PAWL_OK);
    assert(step.state >= STEP_COMPLETED && step.state <= STEP_ABANDONED);
    check_step(&step);
}

static bool has_parked_timers(struct check *check)
{
    const struct view *view = check->rows.view;
    struct row row;
    size_t count;
    enum pawl_error error = view->scan(
        view->self, TABLE_TIMER, key_timer(&check->arena, TIMER_PARKED_US, check->run, 0),
        key_timer(&check->arena, TIMER_PARKED_US, check->run, UINT32_MAX), 1, &row, &count);
    assert(error == PAWL_OK);
    return count > 0;
}

static void check_timer(struct check *check, uint64_t due_us, uint32_t number, enum timer_kind kind)
{
    struct timer_row timer;
    enum pawl_error error = changes_get_row(&check->rows, TABLE_TIMER,
                                            key_timer(&check->arena, due_us, check->run, number),
                                            &schema_timer_row, &timer);
    if (error == PAWL_E_NOT_FOUND && has_parked_timers(check))
        return;
    assert(error == PAWL_OK);
    assert(timer.kind == kind);
    assert(number <= check->row.timer_last);
}

static bool is_behind_child(const struct check *check, const struct token_row *row)
{
    const struct run run = {.row = check->row, .definition = check->definition};
    const struct token token = {.frames = row->frames.elements,
                                .frame_count = (uint32_t)row->frames.count};
    return run.row.stopping.children.count > 0 &&
           wf_stopping_obstacle(
               &run, &token, wf_task_in(run.definition, &run.row, token_row_top(row), row->task)) !=
               NULL;
}

/* An open run has a timer that ends its wait for the oldest stopping child. */
static void check_stopping(struct check *check, bool is_open)
{
    const struct child_stop *stopping = &check->row.stopping;
    const struct stopping_child *children = stopping->children.elements;
    assert((stopping->timer != 0) == (is_open && stopping->children.count > 0));
    assert(stopping->due_us == (stopping->timer != 0 ? children[0].due_us : 0));
    if (stopping->timer != 0)
        check_timer(check, stopping->due_us, stopping->timer, TIMER_TIMEOUT);

    assert(!check->row.is_stop_awaited || !wf_has_stopped(&check->row));
    assert(!check->row.is_cancel_kept || check->definition->is_code);
}

/* What has fired while the run is paused has no timer any more. */
static void check_own_timer(struct check *check, const struct token_row *token,
                            enum timer_kind kind)
{
    if (token->timer == 0)
        assert(run_is_suspended(&check->row) || run_holds_operations(&check->row) ||
               token_row_is_frozen(token) || token->halt.kind == HALT_INCIDENT ||
               (kind == TIMER_CONTINUE && is_behind_child(check, token)));
    else
        check_timer(check, token->due_us, token->timer, kind);
}

/* A task that listens is found by all that it waits for. */
static void check_listening(struct check *check, const struct task_frame *frame)
{
    const struct bytes space = check->row.namespace_name;
    const struct task *task = wf_task_in(check->definition, &check->row, frame, frame->task);
    struct listening listening;
    if (frame->listening.size == 0)
        return;
    enum pawl_error error =
        codec_decode(&schema_listening, frame->listening, &check->arena, &listening, NULL);
    assert(error == PAWL_OK && listening.filters.count == task->filter_count);
    assert(listening.number <= check->row.timer_last);
    const struct listening_filter *filters = listening.filters.elements;
    for (size_t i = 0; i < listening.filters.count; i++) {
        const struct topic topic = filters[i].topic;
        if (filters[i].is_met)
            continue;
        assert(has_row(check, TABLE_TOPIC,
                       key_topic_run(&check->arena, space, topic, check->run, listening.number)));
        assert(topic.question == QUESTION_OF_TYPE ||
               has_row(check, TABLE_QUESTION,
                       key_question(&check->arena, space, task->filters[i].type, topic.question)));
    }
}

static void check_frame(struct check *check, const struct task_frame *frame)
{
    assert(has_value(check, frame->raw_input));
    assert(has_value(check, frame->input));
    assert(has_value(check, frame->error));
    assert(has_value(check, frame->items));
    assert(has_value(check, frame->context));
    assert(has_value(check, frame->collected));
    if (frame->timeout_timer != 0)
        check_timer(check, frame->timeout_us, frame->timeout_timer, TIMER_TIMEOUT);
    if (frame->attempt_timer != 0)
        check_timer(check, frame->attempt_us, frame->attempt_timer, TIMER_ATTEMPT);
}

/* An operator can confirm such a step while an older compensation is running. */
static bool was_in_doubt(struct check *check, const struct pending_undo *undo)
{
    for (uint32_t number = 1; number <= check->row.step_last; number++) {
        struct step_row step;
        if (changes_get_row(&check->rows, TABLE_STEP, numbered(check, number), &schema_step_row,
                            &step) == PAWL_OK &&
            !step.is_undo && step.outcome >= OUTCOME_UNKNOWN &&
            (check->row.past_versions.count > 0 ||
             (step.task >= undo->task && step.task <= check->definition->tasks[undo->task]->last)))
            return true;
    }
    return false;
}

/* Of everything that may be undone, the newest is: only a scope, or what other tokens are doing,
 * leaves newer ones for later. */
static void check_undoing(struct check *check, const struct undoing *undoing)
{
    const struct pending_undo *undos = check->row.undos.elements;
    size_t count = check->row.undos.count;
    if (!undoing->is_on || undoing->has_scope || check->row.tokens.count > 1 ||
        WF_MUTANT(UNDO_PAGE_EARLY)) /* which must get as far as the simulator's check */
        return;
    assert(count > 0);
    for (size_t i = count; i-- > 0;)
        if (undos[i].is_commit || wf_undo_commits_workflow(check->definition, &undos[i])) {
            /* An operator or a child decides about it before anything runs. */
            assert(undoing->undo == undos[i].number);
            return;
        }
    while (count > 1 && undos[count - 1].number != undoing->undo &&
           (undos[count - 1].is_unknown || was_in_doubt(check, &undos[count - 1])))
        count--;
    assert(undoing->undo == undos[count - 1].number);
}

/* A drain always has something to wait for, and only one token continues after it. */
static void check_halt(struct check *check, const struct token_row *token)
{
    const struct token_row *tokens = check->row.tokens.elements;
    const struct halt *halt = &token->halt;
    bool is_awaiting = check->row.is_quarantined, is_led = check->row.is_cancelling;
    assert(has_value(check, halt->error));
    assert(halt->kind != HALT_INCIDENT || (token->incident != 0 && halt->frozen == 0));
    assert(halt->kind == HALT_NONE || halt->kind == HALT_BACKOFF || halt->kind == HALT_INCIDENT ||
           halt->frozen != 0);
    assert(halt->scope == 0 || halt->scope == halt->frozen);
    assert(!token->awaited.is_shelved || halt->kind != HALT_NONE || halt->frozen != 0);
    assert(token->awaited.state != STEP_HELD || token->awaited.is_shelved ||
           halt->kind == HALT_INCIDENT || run_is_suspended(&check->row) ||
           run_holds_operations(&check->row) || check->row.is_quarantined);
    if (halt->kind == HALT_BACKOFF)
        check_own_timer(check, token, TIMER_RETRY);
    for (size_t i = 0; halt->frozen != 0 && i < check->row.tokens.count; i++) {
        is_awaiting |= tokens[i].halt.frozen == halt->frozen &&
                       (tokens[i].undoing.is_on || token_row_is_draining(&tokens[i]));
        is_led |= tokens[i].halt.scope == halt->frozen;
    }
    assert(halt->frozen == 0 || (is_awaiting && is_led));
}

static void check_token(struct check *check, const struct token_row *token)
{
    const bool is_parked = token->state == TOKEN_LEAVE || token->state == TOKEN_RESUME;
    check_halt(check, token);
    const struct task_frame *frames = token->frames.elements;
    for (size_t i = 0; i < token->frames.count; i++) {
        assert((i == 0) == (frames[i].task == 0));
        check_frame(check, &frames[i]);
        check_listening(check, &frames[i]);
        const struct task *task = check->definition->tasks[frames[i].task];
        if (task->kind->check != NULL && !(is_parked && i + 1 == token->frames.count))
            task->kind->check(task, token, &frames[i]);
        assert(token->state != TOKEN_STOPPED ||
               (frames[i].timeout_timer == 0 && frames[i].attempt_timer == 0));
    }
    assert(has_value(check, token->value));
    assert(!token->is_settled || is_parked ||
           (token->state == TOKEN_STOPPED && token->incident != 0));
    check_undoing(check, &token->undoing);
    assert((token->awaited.state != 0) == (token->state == TOKEN_STEP));
    switch ((enum token_state)token->state) {
    case TOKEN_ENTER:
        check_own_timer(check, token, TIMER_CONTINUE);
        return;
    case TOKEN_WAIT:
        check_own_timer(check, token, TIMER_WAIT);
        return;
    case TOKEN_RETRY:
        check_own_timer(check, token, TIMER_RETRY);
        return;
    case TOKEN_STEP:
        assert(token->step >= 1 && token->step <= check->row.step_last);
        if (token->awaited.attempt_timer != 0) {
            assert(step_is_running(&token->awaited));
            check_timer(check, token->awaited.attempt_due_us, token->awaited.attempt_timer,
                        TIMER_ATTEMPT);
        }
        return;
    case TOKEN_STOPPED:
        return;
    case TOKEN_LISTEN:
        assert(token_row_top(token)->listening.size > 0 ||
               (check->definition->is_code && token->frames.count == 2));
        if (token_row_is_gathering(token, token_row_top(token)))
            check_own_timer(check, token, TIMER_WAIT);
        else
            assert(token->timer == 0);
        return;
    case TOKEN_QUEUED:
        assert(run_is_unbegun(&check->row) && token->frames.count == 0 && token->timer == 0);
        return;
    case TOKEN_JOINED:
        assert(token->timer == 0 && check->row.tokens.count > 1);
        return;
    case TOKEN_LEAVE:
    case TOKEN_RESUME:
        assert(token->halt.kind == HALT_INCIDENT || token->halt.frozen != 0 ||
               (check->row.is_cancel_deferred && token->frames.count == 1));
        return;
    }
    assert(false && "an open run's token is in one of its states");
}

/* Two tokens have nothing to wait for in common but the limits of tasks that they are both in. */
static void check_apart(const struct check *check, const struct token_row *a,
                        const struct token_row *b)
{
    const struct task_frame *left = a->frames.elements, *right = b->frames.elements;
    assert(a->timer == 0 || a->timer != b->timer);
    assert(a->step == 0 || a->step != b->step);
    assert(a->undoing.undo == 0 || a->undoing.undo != b->undoing.undo);
    for (size_t i = 0; i < a->frames.count && i < b->frames.count; i++) {
        if (left[i].task != right[i].task)
            return;
        assert(left[i].timeout_timer == right[i].timeout_timer);
        assert(left[i].attempt_timer == right[i].attempt_timer);
        assert(left[i].collected == right[i].collected);
        if (left[i].round == right[i].round)
            continue;
        /* A migration can lower the concurrency of running lanes to 1. */
        assert(check->definition->tasks[left[i].task]->concurrency >
               (check->row.past_versions.count > 0 ? 0u : 1u));
        assert(left[i].items == right[i].items);
        assert((left[i].round < right[i].round) == (left[i].item_offset < right[i].item_offset));
        return;
    }
    /* One is directly inside their last common task, so they are two branches and not one lane. */
    const size_t common = a->frames.count < b->frames.count ? a->frames.count : b->frames.count;
    assert(check->definition->tasks[left[common - 1].task]->kind->has_branches);
}

/* Each lane has an operation, and each open operation has a lane. */
static void check_operations(struct check *check, const struct code_row *code)
{
    const struct token_row *tokens = check->row.tokens.elements;
    const struct code_operation *operations = code->operations.elements;
    size_t lane_count = 0;
    assert(has_value(check, code->state) && has_value(check, code->ending_value));

    for (size_t i = 0; i < code->operations.count; i++) {
        assert(operations[i].id <= code->operation_last);
        assert(i == 0 || operations[i - 1].id < operations[i].id);
        assert(has_value(check, operations[i].outcome));
        assert((operations[i].state == OPERATION_FAILED) == (operations[i].place.count == 1));
        lane_count += operation_has_lane(&operations[i]);
    }

    for (size_t i = 1; i < check->row.tokens.count; i++) {
        const struct code_operation *operation = wf_operation_of(&check->row, &tokens[i]);
        assert(tokens[i].state == TOKEN_JOINED ||
               (operation != NULL && operation_has_lane(operation)));
        lane_count -= tokens[i].state != TOKEN_JOINED;
    }
    assert(lane_count == 0 || code->phase == CODE_ENDED);
}

static void check_tokens(struct check *check)
{
    const struct token_row *tokens = check->row.tokens.elements;
    bool is_stopped = run_own_incident(&check->row) != 0;
    assert(check->row.tokens.count > 0 &&
           check->row.tokens.count <=
               (run_has_rules_2(&check->row) ? CODE_LANES_MAX : BRANCHES_MAX));
    const enum pawl_error error =
        wf_operations_describe(check->definition, &check->row, &check->arena);
    assert(error == PAWL_OK);
    if (check->row.code.count > 0)
        check_operations(check, run_code(&check->row));

    for (size_t i = 0; i < check->row.tokens.count; i++) {
        check_token(check, &tokens[i]);
        is_stopped |= token_row_has_incident(&tokens[i]);
        for (size_t k = i > BRANCHES_MAX ? i - 1 : 0; k < i; k++) /* all pairs would be slow */
            check_apart(check, &tokens[k], &tokens[i]);
    }
    assert((check->row.status == RUN_PAUSED) ==
           (is_stopped || run_is_paused_by_operator(&check->row)));
    assert(check->row.question_incident == 0 || check->row.is_cancel_deferred);
    assert((check->row.question_incident == 0) == (check->row.question_undo == 0));
    assert(!check->row.is_cancel_deferred ||
           (check->row.is_held && !run_is_irrevocable(&check->row)));
}

/* The run has its workflow ID, or is in the list of queued runs behind the one that has. */
static void check_named(struct check *check)
{
    struct workflow_row queue;
    struct run_row row;
    enum pawl_error error =
        find_queue(&check->rows, check->row.namespace_name, check->row.workflow_id, &queue);
    assert(error == PAWL_OK);
    const bool is_first = id128_equal(queue.run, check->run);
    assert(is_first || run_is_queued(&check->row));
    assert((queue.queued_count == 0) == id128_is_none(queue.last_queued));
    assert(id128_is_none(check->row.behind) ==
           (is_first ? queue.queued_count == 0 : id128_equal(queue.last_queued, check->run)));
    if (!is_first) {
        error = find_run(&check->rows, check->row.ahead, &row);
        assert(error == PAWL_OK && id128_equal(row.behind, check->run));
    }
    if (!id128_is_none(check->row.behind)) {
        error = find_run(&check->rows, check->row.behind, &row);
        assert(error == PAWL_OK && id128_equal(row.ahead, check->run));
    }
}

/* The limit lists and counts the run, and a timer is pending if any run could begin. */
static void check_slot(struct check *check)
{
    const struct run_slot *slot = check->row.slot.elements;
    const struct token_row *token = check->row.tokens.elements;
    struct slots slots;
    assert(!run_is_queued(&check->row) && !check->row.is_delayed);
    assert(run_is_unbegun(&check->row) == (token->state == TOKEN_QUEUED));
    if (slot->state == SLOT_ASIDE)
        return;

    enum pawl_error error =
        wf_slots_open(&check->rows, slots_type(&check->arena, &check->row), &slots);
    assert(error == PAWL_OK);
    error = wf_slots_select(&check->rows, &slots, slot->key);
    assert(error == PAWL_OK && slots.lane.has_row);
    assert(has_row(check, TABLE_TURN, slots_run_key(&check->arena, slots.type, slot, check->run)));

    const struct gate_lane *lane = &slots.lane, *whole = &slots.whole;
    assert((slot->state == SLOT_HELD ? lane->gate.running : lane->waiting_count) > 0);
    assert(lane->gate.running <= whole->gate.running);
    assert(lane->waiting_count <= whole->waiting_count);
    assert(lane->ready_count <= lane->waiting_count && lane->ready_count <= whole->ready_count);
    assert((lane->place == LANE_TURN) == (lane->ready_count > 0));
    assert((lane->place == LANE_NOWHERE) == (lane->waiting_count == 0));
    assert(lane->place == LANE_NOWHERE ||
           has_row(check, TABLE_TURN,
                   key_turn(&check->arena, slots.type, lane->place, lane->listed, slot->key)));

    const struct gate_rule rule = wf_slots_rule(&slots);
    const struct gate_rule whole_rule = limit_rule_of_whole(&slots.limit, whole);
    const bool can_begin = lane->waiting_count > 0 && gate_room(&rule, &lane->gate, 0).count > 0 &&
                           gate_room(&whole_rule, &whole->gate, 0).count > 0;
    assert(!can_begin || whole->timer_count > 0);
}

/* The timer may have fired during a pause, or be parked by a quarantine. */
static void check_delayed(struct check *check)
{
    const struct token_row *token = check->row.tokens.elements;
    assert(token->state == TOKEN_QUEUED && run_was_delayed(&check->row));
    assert(
        check->row.is_held || check->row.is_quarantined ||
        has_row(check, TABLE_TIMER,
                key_timer(&check->arena, check->row.start_at_us, check->run, DELAY_TIMER_NUMBER)));
}

static void check_open(struct check *check)
{
    assert(!run_waits_to_continue(&check->row) || run_awaits_slot(&check->row));
    if (run_slot_state(&check->row) != SLOT_NONE)
        check_slot(check);
    if (check->row.is_delayed)
        check_delayed(check);
    check_named(check);
    assert(check->row.ended_us == 0);
    check_tokens(check);
}

/* Where a run has failed is all that it takes to go on from there. */
static void check_failed(struct check *check, const struct token_row *token)
{
    const struct task_frame *frames = token->frames.elements;
    for (size_t i = 0; i < token->frames.count; i++) {
        assert((i == 0) == (frames[i].task == 0));
        assert(frames[i].timeout_timer == 0 && frames[i].attempt_timer == 0);
        check_frame(check, &frames[i]);
    }
    assert(token->state >= TOKEN_ENTER && token->state <= TOKEN_LISTEN);
    assert(token->state != TOKEN_STOPPED && token->timer == 0 && token->incident == 0);
    assert((token->awaited.state == STEP_HELD) == (token->state == TOKEN_STEP));
    assert(has_value(check, token->value));
    assert(has_value(check, token->awaited.arguments_value));
    if (token->state == TOKEN_STEP)
        assert(has_row(check, TABLE_STEP, numbered(check, token->step)));
}

static void check_closed(struct check *check)
{
    const struct token_row *tokens = check->row.tokens.elements;
    assert(!run_status_is_open(check->row.status) && check->row.status <= RUN_CANCELLED);
    assert(!check->row.is_delayed);
    assert(!check->row.is_held && run_own_incident(&check->row) == 0);
    assert(!run_is_queued(&check->row) && id128_is_none(check->row.behind));
    assert(run_slot_state(&check->row) == SLOT_NONE && !run_waits_to_continue(&check->row));
    assert(check->row.ended_us >= check->row.started_us);
    assert(check->row.tokens.count == 0 || check->row.status == RUN_FAULTED);
    assert(check->row.tokens.count > 0 || check->row.undos.count == 0 ||
           check->row.parent.step != 0);
    for (size_t i = 0; i < check->row.tokens.count; i++)
        check_failed(check, &tokens[i]);
}

/* Those that wait are listed. */
static void check_incidents(struct check *check)
{
    for (uint32_t number = 1; number <= check->row.incident_last; number++) {
        struct incident_row incident;
        enum pawl_error error = changes_get_row(
            &check->rows, TABLE_INCIDENT, numbered(check, number), &schema_incident_row, &incident);
        assert(error == PAWL_OK);
        const struct incident_place stopped = {.cause =
                                                   incident_cause(check->row.definition, &incident),
                                               .run = check->run,
                                               .incident = number};
        assert(has_row(check, TABLE_STOPPED,
                       key_stopped(&check->arena, check->row.namespace_name, &stopped)) ==
               (incident.is_listed && incident.resolved_us == 0));
    }
}

static void check_journal(struct check *check)
{
    struct journal_record record;
    struct bytes value;
    enum pawl_error error = changes_get(
        &check->rows, TABLE_JOURNAL,
        key_journal(&check->arena, check->row.last_index, check->row.last_ordinal), &value);
    assert(error == PAWL_OK);
    error = journal_record_read(value, &check->arena, &record);
    assert(error == PAWL_OK);
    assert(id128_equal(record.run, check->run));
    assert(record.events.count > 0);
    const struct journal_event *events = record.events.elements;
    for (size_t i = 0; i < record.events.count; i++)
        assert(has_value(check, events[i].value_number) ||
               has_row(check, TABLE_VALUE, numbered(check, events[i].value_number)));
}

/* The definition knows all that the run has gone through. */
static void check_versions(struct check *check)
{
    const struct past_version *past = check->row.past_versions.elements;
    for (size_t i = 0; i < check->row.past_versions.count; i++) {
        assert(past[i].step_last <= check->row.step_last);
        assert(i == 0 || past[i].step_last >= past[i - 1].step_last);
        assert(has_row(check, TABLE_DEFINITION,
                       key_definition(&check->arena, check->row.namespace_name,
                                      check->row.definition, past[i].version)));
    }
}

/* The run has exactly the pages that its header lists. Paging in all operations leaves no count and
 * no pin, and the other checks then cover those operations too. */
static void check_pages(struct check *check)
{
    const struct view *view = check->rows.view;
    const struct paging *paging = run_paging(&check->row);
    const size_t listed_count = paging != NULL ? paging->pages.count : 0;
    struct row *rows = arena_array(&check->arena, listed_count + 1, sizeof *rows);
    size_t count;
    assert(rows != NULL);

    enum pawl_error error = view->scan(
        view->self, TABLE_TAKEN, key_code_page(&check->arena, check->run, 0),
        key_code_page(&check->arena, check->run, UINT32_MAX), listed_count + 1, rows, &count);
    assert(error == PAWL_OK && count == listed_count);

    error = pages_merge_all(&check->rows, check->run, &check->row);
    assert(error == PAWL_OK);
    for (uint32_t which = 0; which < PAGED_COUNTS; which++)
        assert(paged_count(&check->row, which) == 0);
    for (size_t i = 0; i < check->row.values.count; i++)
        assert(((const struct live_value *)check->row.values.elements)[i].pin_count == 0);
}

static void check_undo_pages(struct check *check)
{
    const struct view *view = check->rows.view;
    const size_t listed_count = check->row.undo_pages.count;
    struct row *rows = arena_array(&check->arena, listed_count + 1, sizeof *rows);
    size_t count;
    assert(rows != NULL && (listed_count == 0 || check->row.undos.count > 0));

    enum pawl_error error = view->scan(
        view->self, TABLE_TAKEN, key_undo_page(&check->arena, check->run, 0),
        key_undo_page(&check->arena, check->run, UINT32_MAX), listed_count + 1, rows, &count);
    assert(error == PAWL_OK && count == listed_count);

    error = undo_pages_merge(&check->rows, check->run, &check->row, &(struct undo_filter){});
    assert(error == PAWL_OK);
}

void wf_check(struct engine *engine, const struct view *view, struct id128 run)
{
    struct check check = {.run = run};
    check.rows = (struct changes){.view = view, .arena = &check.arena};
    struct bytes header;
    enum pawl_error error =
        changes_get(&check.rows, TABLE_INSTANCE, key_run(&check.arena, run), &header);
    assert(error == PAWL_OK);
    error = run_row_read(header, &check.arena, &check.row);
    assert(error == PAWL_OK);
    if (check.row.status == RUN_FORGOTTEN) { /* what is left of it may be any part */
        arena_done(&check.arena);
        return;
    }
    error = wf_definition_get(engine, &check.rows, &check.row, &check.definition, NULL);
    assert(error == PAWL_OK);
    if (check.row.code.count > 0)
        check_pages(&check);
    check_undo_pages(&check);
    bool is_open = run_status_is_open(check.row.status);
    if (is_open)
        check_open(&check);
    else
        check_closed(&check);
    for (uint32_t number = 1; number <= check.row.step_last; number++)
        check_numbered_step(&check, number);
    assert(has_row(&check, TABLE_ATTEMPT, numbered(&check, 0)) == (check.row.unknown_count > 0));
    assert(check.row.handled_count + check.row.note_count <= check.row.unknown_count);
    check_values(&check);
    check_arrivals(&check);
    check_undos(&check);
    check_stopping(&check, is_open);
    check_versions(&check);
    check_incidents(&check);
    check_journal(&check);
    wf_check_members(&check);
    wf_check_found(&check);
    arena_done(&check.arena);
}
