#include "workflow/tasks/code/turn.h"

#include "proto/messages/fence_text.h"
#include "proto/messages/peer_messages.h"
#include "proto/messages/remote_messages.h"
#include "proto/reasons/details.h"
#include "proto/reasons/excess.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/attribute.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/attempts/lease.h"
#include "workflow/run/attempts/report.h"
#include "workflow/run/cancels/stopping.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/members.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/eval/attributes.h"
#include "workflow/run/events/reply.h"
#include "workflow/run/events/succession.h"
#include "workflow/run/execute/compensate.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/paging/page_in.h"
#include "workflow/run/repair/arguments.h"
#include "workflow/run/reports/own_settlement.h"
#include "workflow/run/state/value.h"
#include "workflow/run/undo_pages/undo_pages.h"
#include "workflow/tasks/code/admission.h"
#include "workflow/tasks/code/code.h"
#include "workflow/tasks/code/dropped_work.h"
#include "workflow/tasks/code/inputs.h"
#include "workflow/tasks/code/lanes.h"
#include "workflow/tasks/code/may_fail.h"
#include "workflow/tasks/code/misdelivery.h"
#include "workflow/tasks/code/omissions.h"
#include "workflow/tasks/code/tasks.h"
#include "workflow/tasks/code/unused_work.h"
#include "workflow/tasks/code/wake.h"

enum {
    TURN_ROW_BYTES_MAX = 3 << 20, /* with the values of its inputs */
    SIGNAL_TYPES_MAX = 64,
    STATE_BYTES_MAX = 16 << 10,
    PAGE_TURNS_MAX = 256,
    PAGE_BYTES_MAX = 1 << 20,
};

/* A member that is absent is empty. */
struct turn {
    struct bytes number, previous, events, signals, state, more, uncaught, memo, rules,
        oversized_state;
};

static enum pawl_error turn_read(struct decide *decide, const struct run *run, struct bytes value,
                                 struct turn *turn)
{
    const struct {
        struct bytes key;
        enum value_kind kind; /* VALUE_NULL: any */
        struct bytes *member;
    } rules[] = {{BYTES_LITERAL("number"), VALUE_INTEGER, &turn->number},
                 {BYTES_LITERAL("previous"), VALUE_STRING, &turn->previous},
                 {BYTES_LITERAL("events"), VALUE_ARRAY, &turn->events},
                 {BYTES_LITERAL("signals"), VALUE_ARRAY, &turn->signals},
                 {BYTES_LITERAL("state"), VALUE_NULL, &turn->state},
                 {BYTES_LITERAL("memo"), VALUE_NULL, &turn->memo},
                 {BYTES_LITERAL("rules"), VALUE_INTEGER, &turn->rules},
                 {BYTES_LITERAL("oversizedState"), VALUE_INTEGER, &turn->oversized_state},
                 {BYTES_LITERAL("more"), VALUE_BOOL, &turn->more},
                 {BYTES_LITERAL("uncaught"), VALUE_INTEGER, &turn->uncaught}};
    const size_t count = sizeof rules / sizeof *rules;
    struct node_pair pair;
    struct bytes excess;
    if (value_string(value, &excess)) /* see turn_admit */
        return code_turn_reject(decide, "%.*s", (int)utf8_cut(excess, FAULT_TEXT_BYTES_MAX).size,
                                (const char *)excess.data);
    if (value_kind_of(value) != VALUE_MAP)
        return code_turn_reject(decide, "a turn must be an object of at most 1 MiB, within the "
                                        "limits of a value");

    for (struct node_pairs at = node_pairs_of(value); node_pair_next(&at, &pair);) {
        size_t i = 0;
        while (i < count && !bytes_equal(rules[i].key, pair.key))
            i++;
        if (i == count && run->reliving != NULL) /* a recorded turn has its own fence */
            continue;
        if (i == count ||
            (rules[i].kind != VALUE_NULL && rules[i].kind != value_kind_of(pair.value)))
            return code_turn_reject(decide, "the member '%.*s' is unknown or has the wrong type",
                                    TEXT_OF(pair.key));
        *rules[i].member = pair.value;
    }

    if (turn->number.size == 0 || turn->events.size == 0)
        return code_turn_reject(decide, "a turn needs 'number' and 'events'");
    return PAWL_OK;
}

static bool starts_with(const struct turn *turn, const char *input)
{
    struct node_elements events = node_elements_of(turn->events);
    struct bytes first;
    return node_element_next(&events, &first) &&
           bytes_equal(value_map_string(first, BYTES_LITERAL("input")), bytes_string(input));
}

static bool is_next(const struct run *run, const struct turn *turn)
{
    const struct code_row *code = run_code(&run->row);
    struct bytes previous = {NULL, 0};
    struct msg_fence fence;
    int64_t number = 0;
    (void)value_integer(turn->number, &number);
    (void)value_string(turn->previous, &previous);

    if (number != (int64_t)code->turn_count + 1)
        return false;
    if (code->cancelled_us != 0 && !run_has_rules_2(&run->row) && !starts_with(turn, "cancel"))
        return false;
    if (run->reliving != NULL || code->turn_count == 0)
        return true;
    return fence_parse(previous, &fence) && fence_equal(&fence, &code->fence);
}

/* ---- commands ---- */

/* What the commands of a turn leave to be done when the turn is stored. */
struct postponed {
    struct queued_cancels cancels;
    struct bytes unread;
    bool is_cut_short; /* a command has failed the job, so the later events are only recorded */
};

/* `obstacle_out` is set if the run cannot have these attributes. */
static enum pawl_error attributes_change(struct decide *decide, struct run *run,
                                         struct bytes values, struct bytes *obstacle_out)
{
    const struct journal_event event = {.kind = EV_TASK_COMPLETED,
                                        .task = run->definition->tasks[CODE_FUNCTION]->pointer,
                                        .detail = BYTES_LITERAL(DETAIL_ATTRIBUTES),
                                        .value = values};
    struct node_pair pair;
    for (struct node_pairs at = node_pairs_of(values); node_pair_next(&at, &pair);)
        if (!attribute_name_is_valid(pair.key))
            return code_turn_reject(decide, "'%.*s' cannot be the name of an attribute",
                                    TEXT_OF(pair.key));

    const enum pawl_error error = wf_attributes_change(decide, run, values);
    if (error == PAWL_E_EXPRESSION) {
        *obstacle_out = decide->fault.problem.detail;
        return PAWL_OK;
    }
    TRY(error);
    return wf_journal(decide, run, &event);
}

/* Completes the error as the engine completes one that a worker reports. */
static enum pawl_error error_make(struct decide *decide, struct bytes given,
                                  struct bytes *error_out)
{
    const size_t begin = decide->scratch->size;
    struct problem problem;
    problem_unpack(given, &problem);

    const struct msg_fault fault = {
        .type = utf8_cut(problem.type, FAULT_TEXT_BYTES_MAX),
        .status = problem.status > 0 && problem.status <= INT32_MAX ? (uint32_t)problem.status : 0,
        .title = utf8_cut(problem.title, FAULT_TEXT_BYTES_MAX),
        .detail = utf8_cut(problem.detail, FAULT_TEXT_BYTES_MAX),
        .message = problem.message,
        .data = problem.data};
    problem = wf_reported_problem(&fault);
    problem_pack(&problem, decide->scratch);
    return wf_scratch_take(decide, begin, error_out);
}

/* The engine deals with those of cancelled children before the run continues (code.c). */
static bool has_compensations(const struct run *run)
{
    for (size_t i = 0; i < run->undo_count; i++)
        if (run->undos[i].cancelled_child == CHILD_NOT_CANCELLED)
            return true;
    return wf_undo_total(run) > run->undo_count;
}

static enum pawl_error continuation_check(struct decide *decide, const struct run *run)
{
    if (has_compensations(run) || code_lanes_may_capture(run_code(&run->row), UINT32_MAX))
        return code_turn_reject(decide, "a run cannot continue as a new one while it has "
                                        "compensations; await its steps, and commit first");
    if (run->row.is_unnamed && !id128_is_none(run->row.behind))
        return code_turn_reject(decide, "a run with a generated ID cannot continue as a new one "
                                        "while other runs are queued for that ID");

    const size_t bytes = wf_forwarded_bytes(run);
    if (bytes > FORWARDED_BYTES_MAX)
        return code_turn_reject(decide,
                                "the unconsumed signals have %zu bytes, and a new run can receive "
                                "%d; consume them before you continue",
                                bytes, FORWARDED_BYTES_MAX);
    return PAWL_OK;
}

static enum pawl_error ending_ask(struct decide *decide, struct run *run, enum code_ending ending,
                                  struct bytes value)
{
    struct code_row *code = run_code(&run->row);
    if (code->phase == CODE_CLEANING_UP) {
        const bool has_failed =
            ending == ENDING_FAIL && code->cancelled_us == 0 && run_has_rules_2(&run->row);
        code->ending = has_failed ? ENDING_UNFINISHED : ENDING_CANCEL;
        return PAWL_OK;
    }

    TRY(wf_page_in_all(decide, run));
    if (ending == ENDING_CONTINUE)
        TRY(continuation_check(decide, run));
    if (ending == ENDING_FAIL)
        TRY(error_make(decide, value, &value));
    code->ending = (uint8_t)ending;
    return ending == ENDING_RETURN ? wf_value_receive(decide, run, value, &code->ending_value)
                                   : wf_value_add(decide, run, value, &code->ending_value);
}

/* Makes the output of a job, or its next input, undeliverable if it exceeds the namespace's quota,
 * also in the command's event. Ignores any other command. */
static enum pawl_error output_admit(struct decide *decide, const struct run *run,
                                    struct code_command *command, struct bytes *event)
{
    const bool continues = command->kind == COMMAND_CONTINUE;
    if ((command->kind != COMMAND_RETURN && !continues) || !code_fails_for_results(decide, run))
        return PAWL_OK;

    struct decision *decision = decide->decision;
    const struct bytes answer = decision->answer;
    const enum pawl_error error = wf_quota_payload(
        decide, run->row.namespace_name,
        continues ? "the next input" : "the output of the function", command->value);
    if (error != PAWL_E_QUOTA_PAYLOAD)
        return error;

    command->kind = COMMAND_RETURN;
    command->value = value_null;
    command->undeliverable = wf_text(decide, "%s", decision->diag.text);
    decision->answer = answer;
    decision->diag = (struct pawl_diag){.text = ""};
    decision->reason = NO_REASON;

    const size_t begin = decide->scratch->size;
    undeliverable_return_pack(command->undeliverable, decide->scratch);
    return wf_scratch_take(decide, begin, event);
}

/* Returns the error of a job whose output is undeliverable. Any other function stops, so that
 * corrected code can return again; then it rejects the turn. */
static enum pawl_error output_error_make(struct decide *decide, const struct run *run,
                                         struct bytes cause, struct bytes *error_out)
{
    if (!code_fails_for_results(decide, run))
        return code_turn_reject(decide, "%.*s, and retry", (int)cause.size,
                                (const char *)cause.data);

    const size_t begin = decide->scratch->size;
    pack_map(decide->scratch, 2);
    pack_pair_string(decide->scratch, "title", BYTES_LITERAL(REPORT_UNDELIVERABLE));
    pack_pair_string(decide->scratch, "detail", cause);
    return wf_scratch_take(decide, begin, error_out);
}

static enum pawl_error return_apply(struct decide *decide, struct run *run,
                                    const struct code_command *command)
{
    struct bytes error;
    if (command->undeliverable.size > 0) {
        TRY(output_error_make(decide, run, command->undeliverable, &error));
        return ending_ask(decide, run, ENDING_FAIL, error);
    }

    TRY(code_losers_list(decide, run, command->losers));
    TRY(code_unread_list(decide, run, command->unread));
    return ending_ask(decide, run, ENDING_RETURN, command->value);
}

static enum pawl_error attributes_apply(struct decide *decide, struct run *run, struct bytes values,
                                        struct postponed *postponed)
{
    struct bytes obstacle = {NULL, 0};
    TRY(attributes_change(decide, run, values, &obstacle));
    if (obstacle.size == 0)
        return PAWL_OK;
    if (!code_fails_for_results(decide, run))
        return code_turn_reject(decide, "%.*s", TEXT_OF(obstacle));

    postponed->is_cut_short = true;
    return return_apply(decide, run, &(struct code_command){.undeliverable = obstacle});
}

/* An error that no turn has consumed can still become an incident, whose retry repeats the step. */
static enum pawl_error settlement_apply(struct decide *decide, struct run *run,
                                        const struct code_command *command)
{
    TRY(wf_page_in_operation(decide, run, command->settled_id));
    if (operation_find(run_code(&run->row), command->settled_id) != NULL)
        return code_turn_reject(decide, "a step can be settled only after its error has arrived");
    return wf_operation_settle(decide, run, command->settled_id, command->effect);
}

static size_t handle_count(struct bytes value)
{
    struct value_cursor cursor = value_cursor_of(value);
    size_t count = 0;
    while (handle_next(&cursor, &(struct value_handle){}))
        count++;
    return count;
}

static enum pawl_error large_reject(struct decide *decide)
{
    return code_turn_reject(decide, "only the arguments of a step or a child, the output and the "
                                    "next run's input can have more than 1 MiB");
}

static enum pawl_error handles_check(struct decide *decide, const struct code_command *command,
                                     struct bytes event)
{
    const size_t count = handle_count(event);
    const bool has_payload = command->kind == COMMAND_STEP || command->kind == COMMAND_CHILD ||
                             command->kind == COMMAND_RETURN || command->kind == COMMAND_CONTINUE;
    return count == 0 || (has_payload && count == handle_count(command->value))
               ? PAWL_OK
               : large_reject(decide);
}

/* Replaces `event` if the turn is to record another one. */
static enum pawl_error command_apply(struct decide *decide, struct run *run, struct bytes *event,
                                     size_t offset, struct postponed *postponed)
{
    const struct task *function = run->definition->tasks[CODE_FUNCTION];
    struct code_command command;
    TRY(code_command_read(decide, run, *event, &command));
    if (run->reliving == NULL) {
        TRY(handles_check(decide, &command, *event));
        TRY(output_admit(decide, run, &command, event));
        TRY(code_command_permit(decide, run, &command));
    }
    postponed->unread = command.unread; /* only the last command can have it */

    switch (command.kind) {
    case COMMAND_STEP:
    case COMMAND_SLEEP:
    case COMMAND_LISTEN:
    case COMMAND_HUMAN:
    case COMMAND_CHILD:
    case COMMAND_SIGNAL:
    case COMMAND_COMPENSATE:
    case COMMAND_STOP:
        return code_operation_add(decide, run, &command, offset);
    case COMMAND_CANCEL:
        TRY(code_cancelled_list(decide, run, command.operation.id, &postponed->cancels));
        return code_operation_cancel(decide, run, command.operation.id);
    case COMMAND_COMMIT:
        return wf_undos_commit(decide, run, run->tokens, function);
    case COMMAND_ATTRIBUTES:
        return attributes_apply(decide, run, command.value, postponed);
    case COMMAND_SETTLE:
        return settlement_apply(decide, run, &command);
    case COMMAND_REPLY:
        return wf_reply_answer(decide, run, run->tokens, command.signal, command.value);
    case COMMAND_REJECT:
        return wf_reply_refuse(decide, run, function->pointer, command.signal, command.value,
                               command.data);
    case COMMAND_RETURN:
        return return_apply(decide, run, &command);
    case COMMAND_FAIL:
        return ending_ask(decide, run, ENDING_FAIL, command.value);
    case COMMAND_CONTINUE:
        TRY(code_unread_list(decide, run, command.unread));
        return ending_ask(decide, run, ENDING_CONTINUE, command.value);
    }
    return PAWL_E_INTERNAL;
}

/* ---- the turn ---- */

/* Appends the events to the turn's row, which starts at `begin` in decide->scratch. */
static enum pawl_error events_apply(struct decide *decide, struct run *run, const struct turn *turn,
                                    size_t begin, struct postponed *postponed)
{
    const struct code_row *code = run_code(&run->row);
    struct node_elements events = node_elements_of(turn->events);
    uint32_t command_count = 0;
    bool is_first = code->turn_count == 1;
    const size_t stopping_before = run->row.stopping.children.count;
    const uint32_t operation_before = code->operation_last;
    pack_text(decide->scratch, "events");
    pack_array(decide->scratch, events.left);

    for (struct bytes event; node_element_next(&events, &event); is_first = false) {
        const size_t offset = decide->scratch->size - begin;
        const struct bytes input = value_map_string(event, BYTES_LITERAL("input"));
        if (postponed->is_cut_short) {
            pack_value(decide->scratch, event);
            continue;
        }
        if (code->ending != ENDING_NONE)
            return code_turn_reject(decide, "nothing can follow the end of the function");
        if (is_first != bytes_equal(input, BYTES_LITERAL("start")))
            return code_turn_reject(decide, "the start must be the first event of the first turn");
        if (offset > TURN_ROW_BYTES_MAX)
            return code_turn_reject(decide, "the turn consumes more inputs than were offered");

        if (input.size > 0) {
            TRY(code_input_consume(decide, run, event));
            continue;
        }
        if (++command_count > TURN_COMMANDS_MAX)
            return code_turn_reject(decide, "a turn can have at most %d commands",
                                    TURN_COMMANDS_MAX);
        TRY(command_apply(decide, run, &event, offset, postponed));
        pack_value(decide->scratch, event);
    }

    /* A function can request its clean-up before another of its branches cancels a child. */
    wf_stopping_backdate(run, stopping_before, operation_before);
    return PAWL_OK;
}

static enum pawl_error signals_set(struct decide *decide, struct code_row *code, struct bytes types)
{
    struct node_elements elements = node_elements_of(types);
    bool is_valid = elements.left <= SIGNAL_TYPES_MAX;
    code->signals = elements.left > 0 ? types : bytes_of(NULL, 0);

    for (struct bytes each, text; is_valid && node_element_next(&elements, &each);)
        is_valid = value_string(each, &text) && text.size <= EVENT_TYPE_BYTES_MAX;
    if (is_valid)
        return PAWL_OK;
    return code_turn_reject(decide, "'signals' must list at most %d types of at most %d bytes",
                            SIGNAL_TYPES_MAX, EVENT_TYPE_BYTES_MAX);
}

static enum pawl_error uncaught_halt(struct decide *decide, struct run *run, struct bytes member)
{
    int64_t id = 0;
    (void)value_integer(member, &id);
    TRY(wf_page_in_operation(decide, run, (uint32_t)id));

    struct code_operation *operation =
        id > 0 && id <= INT32_MAX ? operation_find(run_code(&run->row), (uint32_t)id) : NULL;
    if (operation == NULL || operation->state != OPERATION_FAILED)
        return code_turn_outdate(decide);
    return code_lane_halt(decide, run, operation);
}

static enum pawl_error rules_choose(struct decide *decide, struct run *run, struct bytes member)
{
    struct code_row *code = run_code(&run->row);
    int64_t rules = 1;
    if (code->turn_count > 0)
        return member.size == 0 ? PAWL_OK
                                : code_turn_reject(decide, "only the first turn can have 'rules'");

    (void)value_integer(member, &rules);
    if (rules < 1 || rules > CODE_RULES_MAX)
        return code_turn_reject(decide, "the assignment does not offer these 'rules'");

    /* A fork repeats the first turn of its original. */
    if (rules == 1 && run->reliving == NULL && decide->context->level >= LEVEL_NO_NEW_RULES_1)
        return code_turn_reject(decide, "the first turn must have 'rules: 2'; replace the workers "
                                        "whose SDK is older than 0.6.0, and retry");

    code->rules = rules > 1 ? (uint8_t)rules : 0;
    return PAWL_OK;
}

/* Replaces an oversized state by its size, also in the turn that is recorded. */
static enum pawl_error state_set(struct decide *decide, struct run *run, struct turn *turn)
{
    struct code_row *code = run_code(&run->row);
    int64_t size = (int64_t)turn->state.size;
    if (value_integer(turn->oversized_state, &size) &&
        (size <= STATE_BYTES_MAX || turn->state.size > 0))
        return code_turn_reject(decide, "'oversizedState' must exceed %d, and replaces 'state'",
                                STATE_BYTES_MAX);
    if (size == 0)
        return PAWL_OK;

    code->oversized_state = 0;
    if (size <= STATE_BYTES_MAX)
        return wf_value_add(decide, run, turn->state, &code->state);

    const size_t begin = decide->scratch->size;
    code->state = 0;
    code->oversized_state = size < INT32_MAX ? (uint32_t)size : INT32_MAX;
    turn->state = bytes_of(NULL, 0);
    pack_unsigned(decide->scratch, code->oversized_state);
    return wf_scratch_take(decide, begin, &turn->oversized_state);
}

static enum pawl_error rest_apply(struct decide *decide, struct run *run, const struct turn *turn)
{
    struct code_row *code = run_code(&run->row);
    if (turn->signals.size > 0)
        TRY(signals_set(decide, code, turn->signals));
    if (turn->uncaught.size > 0)
        TRY(uncaught_halt(decide, run, turn->uncaught));
    return code_misdelivery_note(decide, run, turn->memo);
}

static void member_pack(struct buffer *out, const char *key, struct bytes value)
{
    if (value.size == 0)
        return;
    pack_text(out, key);
    pack_value(out, value);
}

static void head_pack(const struct code_row *code, const struct turn *turn, struct buffer *out)
{
    char fence[FENCE_TEXT_BYTES];
    fence_format(&code->fence, fence);

    pack_pair_unsigned(out, "number", code->turn_count);
    pack_pair_string(out, "fence", bytes_string(fence));
    if (code->has_more)
        member_pack(out, "more", turn->more);
    member_pack(out, "uncaught", turn->uncaught);
    member_pack(out, "signals", turn->signals);
    member_pack(out, "state", turn->state);
    member_pack(out, "oversizedState", turn->oversized_state);
    member_pack(out, "rules", turn->rules);
    member_pack(out, "memo", turn->memo);
}

static enum pawl_error turn_apply(struct decide *decide, struct run *run, struct bytes value)
{
    struct code_row *code = run_code(&run->row);
    struct turn turn = {.number = {NULL, 0}};
    struct bytes row;
    TRY(turn_read(decide, run, value, &turn));
    if (!is_next(run, &turn))
        return PAWL_OK;

    /* A worker that serves only one of the function's steps must not steer it. */
    if (run->reliving == NULL && code_serve_permit(decide, run) != PAWL_OK)
        return code_turn_reject(decide, "%s", decide->decision->diag.text);
    if (node_elements_of(turn.events).left == 0 && turn.uncaught.size == 0)
        return code_turn_reject(decide, "a turn needs at least one event");

    if (value_has_handle(turn.state) || value_has_handle(turn.memo))
        return large_reject(decide);

    TRY(rules_choose(decide, run, turn.rules));
    TRY(state_set(decide, run, &turn));
    code->turn_count++;
    code->fence = decide->command->report.fence;
    code->worker = decide->command->session;
    code->has_more = false;
    (void)value_boolean(turn.more, &code->has_more);
    wf_run_resume_work(decide, run);

    const struct journal_event event = {.kind = EV_TURN_ACCEPTED,
                                        .task = run->definition->tasks[CODE_FUNCTION]->pointer,
                                        .attempt = code->turn_count};
    TRY(wf_journal(decide, run, &event));

    const size_t begin = decide->scratch->size;
    struct postponed postponed = {.cancels.count = 0};
    const struct counted map = counted_map(decide->scratch);
    head_pack(code, &turn, decide->scratch);
    TRY(events_apply(decide, run, &turn, begin, &postponed));
    counted_close(map);
    TRY(wf_scratch_take(decide, begin, &row));
    run->row.stored_bytes += row.size;
    TRY(wf_members_hold(decide, run, row));
    TRY(changes_put_new(&decide->changes, TABLE_TAKEN,
                        key_code_turn(decide->arena, run->id, code->turn_count), row));

    TRY(code_ending_check(decide, run, postponed.unread));
    TRY(code_queued_cancels_list(decide, run, &postponed.cancels));
    return rest_apply(decide, run, &turn);
}

static bool is_spinning(const struct run *run)
{
    const struct code_row *code = run_code(&run->row);
    return run->reliving == NULL && code->offered_count == code->turn_count &&
           code_wasted_steps(run) > CODE_SPARE_STEPS_MAX;
}

enum pawl_error code_turn_accept(struct decide *decide, struct run *run, struct bytes value)
{
    const struct code_row *code = run_code(&run->row);
    const uint32_t count_before = code->turn_count;
    const bool must_succeed = is_spinning(run);

    const enum pawl_error error = turn_apply(decide, run, value);
    const bool is_stale =
        error == PAWL_OK ? code->turn_count == count_before : error == PAWL_E_STALE;
    if (!must_succeed || !is_stale || decide->turn_doubt != NULL)
        return error;
    return code_turn_reject(decide,
                            "the worker keeps sending stale turns; turn %u must follow the last "
                            "accepted one, and consume only pending inputs",
                            count_before + 1);
}

/* ---- the report ---- */

/* The row also answers a repeated report. */
static enum pawl_error acceptance_find(struct decide *decide, bool *is_accepted_out)
{
    const struct msg_report *report = &decide->command->report;
    struct msg_fence fence;
    struct bytes row;
    int64_t number;
    *is_accepted_out = false;
    if (!value_integer(value_map_part(report->turn, BYTES_LITERAL("number")), &number) ||
        number < 1 || number > UINT32_MAX)
        return PAWL_OK;

    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_TAKEN,
                    key_code_turn(decide->arena, report->run, (uint32_t)number), &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    *is_accepted_out = fence_parse(value_map_string(row, BYTES_LITERAL("fence")), &fence) &&
                       fence_equal(&fence, &report->fence);
    return PAWL_OK;
}

enum pawl_error code_report(struct decide *decide)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    bool is_accepted;

    enum pawl_error error = wf_report(decide);
    if (decide->is_turn_rejected && error != PAWL_E_NO_MEMORY) {
        out->size = begin;
        wf_decision_forget(decide);
        decide->decision->diag = (struct pawl_diag){.text = ""};
        decide->decision->reason = NO_REASON;
        error = wf_report(decide);
    }
    TRY(error);
    if (decide->decision->rejection != PAWL_OK)
        return PAWL_OK;

    TRY(acceptance_find(decide, &is_accepted));
    pack_map(out, 1);
    pack_pair_string(out, "turn", bytes_string(is_accepted ? "accepted" : "stale"));
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

/* ---- reading ---- */

/* Asks for all rows of the page before it reports one as missing, so that they load together. */
static enum pawl_error page_find(struct decide *decide, const struct run *run, uint64_t after,
                                 struct bytes *rows, uint32_t *count_out)
{
    const uint32_t total = run_code(&run->row)->turn_count;
    const uint64_t average = total > 0 ? run->row.stored_bytes / total : 0;
    enum pawl_error result = PAWL_OK;
    uint64_t bytes = 0;

    for (*count_out = 0; after < total && *count_out < PAGE_TURNS_MAX && bytes < PAGE_BYTES_MAX;
         ++*count_out) {
        struct bytes *row = &rows[*count_out];
        const enum pawl_error error =
            changes_get(&decide->changes, TABLE_TAKEN,
                        key_code_turn(decide->arena, run->id, (uint32_t)++after), row);
        if (error != PAWL_E_NOT_LOADED)
            TRY(error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error);
        result = error != PAWL_OK ? error : result;
        bytes += error == PAWL_OK ? value_whole_size(*row) : average;
    }
    return result;
}

/* The worker would replay the turns under other rules. Without them it cannot run a turn step or an
 * inline step, so another worker gets that step. */
static enum pawl_error reader_decline(struct decide *decide, struct run *run)
{
    struct token *token = wf_step_token(run, decide->command->save.step);
    struct step_row step = token->row.awaited;
    const enum pawl_error error =
        diag_fail(&decide->decision->diag, PAWL_E_STALE,
                  "the run follows rules %u of functions, and needs a worker with a newer SDK",
                  run_code(&run->row)->rules);
    if (step.is_undo || !bytes_equal(step.type, code_spec_of(run->definition)->type))
        return error;

    decide->decision->rejection = error;
    TRY(wf_step_withdraw(decide, run, token, &step));
    TRY(wf_step_declined(decide, run, token, &step, BYTES_LITERAL(DETAIL_DECLINED)));
    return wf_run_finish(decide, run);
}

enum pawl_error code_turns_read(struct decide *decide)
{
    const struct msg_save *asked = &decide->command->save;
    const bool is_wake = asked->step == 0;
    struct buffer *out = decide->scratch;
    struct bytes rows[PAGE_TURNS_MAX];
    struct run run;
    uint32_t count = 0;
    TRY(wf_permit(decide, asked->worker.namespace_name));
    TRY(wf_run_load_header(decide, asked->run, &run));
    TRY(wf_permit(decide, run.row.namespace_name));

    const struct step_row *step = awaited_step(&run.row, asked->step);
    if (!is_wake && (step == NULL || !step_is_out_under(step, &asked->fence) ||
                     !id128_equal(step->session, decide->command->session)))
        return diag_fail(&decide->decision->diag, PAWL_E_STALE,
                         "this worker no longer holds the step");
    if (run_code(&run.row) == NULL)
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID, "the run has no turns");

    /* A worker that serves only one of the function's steps must not see the others. */
    TRY(wf_run_define(decide, &run));
    TRY(code_serve_permit(decide, &run));
    if (is_wake)
        TRY(code_wake(decide, &run));
    else if (run_code(&run.row)->turn_count > 0 && asked->rules < run_code(&run.row)->rules)
        return reader_decline(decide, &run);
    else
        TRY(page_find(decide, &run, asked->sequence, rows, &count));

    const struct counted page = counted_map(out);
    pack_pair_unsigned(out, "count", run_code(&run.row)->turn_count);
    wf_accepted_arguments_pack(run_code(&run.row), "accepted", out);
    pack_text(out, "turns");
    pack_array(out, count);
    for (uint32_t i = 0; i < count; i++)
        pack_value(out, rows[i]);
    counted_close(page);
    return wf_scratch_take(decide, page.head, &decide->decision->answer);
}
