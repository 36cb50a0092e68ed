/* What the rows of a run say of why it stands still. */
#include "workflow/query/why.h"

#include <stdio.h>

#include "proto/base/array.h"
#include "proto/base/utf8.h"
#include "proto/text/json.h"
#include "proto/value/code_step.h"
#include "workflow/definition/clauses/kind.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/read/node.h"
#include "workflow/definition/read/problem.h"
#include "workflow/query/advice.h"
#include "workflow/query/code/failure_place.h"
#include "workflow/query/repairs.h"
#include "workflow/query/scan/answer.h"
#include "workflow/query/scan/loops.h"
#include "workflow/query/scan/unknown.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/rows/derived/login_row.h"
#include "workflow/rows/derived/note.h"
#include "workflow/rows/find.h"
#include "workflow/run/attempts/runtime_change.h"
#include "workflow/run/cancels/stopping.h"
#include "workflow/run/decision/operations.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/execute/cancel_question.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/recovery/fault_summary.h"
#include "workflow/run/repair/precondition.h"
#include "workflow/run/state/human.h"
#include "workflow/run/state/retention.h"
#include "workflow/run/state/token.h"
#include "workflow/run/state/visit.h"

/* How far back the journal is asked for what rows do not keep: errors, reasons, hours. What has led
 * to a wait is near the end of it, for a run that waits writes little. */
enum { RECORDS_MAX = 64, EVENTS_TEXT_MAX = 400 };

static const struct field wait_fields[] = {
    FIELD(struct wait, cause, 1, FIELD_U8),
    FIELD(struct wait, task, 2, FIELD_STRING),
    FIELD(struct wait, type, 3, FIELD_STRING),
    FIELD(struct wait, step, 4, FIELD_U32),
    FIELD(struct wait, attempt, 5, FIELD_U32),
    FIELD(struct wait, incident, 6, FIELD_U32),
    FIELD(struct wait, session, 7, FIELD_ID),
    FIELD(struct wait, since_us, 8, FIELD_U64),
    FIELD(struct wait, due_us, 9, FIELD_U64),
    FIELD(struct wait, by, 10, FIELD_STRING),
    FIELD(struct wait, detail, 11, FIELD_STRING),
    FIELD(struct wait, count, 12, FIELD_U32),
    FIELD(struct wait, help, 13, FIELD_U8),
    FIELD(struct wait, place, 14, FIELD_STRING),
    FIELD(struct wait, accepted, 15, FIELD_U8),
    FIELD(struct wait, obstacle, 16, FIELD_STRING),
    FIELD(struct wait, visit, 17, FIELD_STRING),
    FIELD(struct wait, gathered, 24, FIELD_U32),
    FIELD(struct wait, gather_due_us, 25, FIELD_U64),
    FIELD(struct wait, signals, 28, FIELD_STRING),
    FIELD(struct wait, items, 30, FIELD_U32, .is_list = true),
    FIELD(struct wait, obstacle_reason, 40, FIELD_STRING),
    FIELD(struct wait, incident_kind, 41, FIELD_STRING),
    FIELD(struct wait, events, 42, FIELD_BINARY),
    FIELD(struct wait, is_type_first, 43, FIELD_BOOL),
    FIELD(struct wait, is_limit_paused, 44, FIELD_BOOL),
    FIELD(struct wait, slot, 45, FIELD_BINARY),
    FIELD(struct wait, has_large_value, 46, FIELD_BOOL),
    FIELD(struct wait, fence_index, 50, FIELD_U64),
    FIELD(struct wait, fence_ordinal, 51, FIELD_U32),
    FIELD(struct wait, step_count, 52, FIELD_U32),
    FIELD(struct wait, is_cancel_deferred, 53, FIELD_BOOL),
    FIELD(struct wait, omits_cancel, 54, FIELD_BOOL),
    FIELD(struct wait, effect, 70, FIELD_U8),
    FIELD(struct wait, offers_new_key, 71, FIELD_BOOL),
    FIELD(struct wait, repairs, 72, FIELD_BINARY),
    FIELD(struct wait, choices, 73, FIELD_BINARY),
    FIELD(struct wait, is_harmless, 79, FIELD_BOOL),
    FIELD(struct wait, source, 80, FIELD_STRING),
    FIELD(struct wait, operation, 81, FIELD_U32),
    FIELD(struct wait, is_for_signal, 82, FIELD_BOOL),
    FIELD(struct wait, has_response, 90, FIELD_BOOL),
    FIELD(struct wait, error_type, 95, FIELD_STRING),
    FIELD(struct wait, error_status, 96, FIELD_U32),
    FIELD(struct wait, recorded_runtime, 97, FIELD_STRING),
    FIELD(struct wait, failed_runtime, 98, FIELD_STRING),
    FIELD(struct wait, doubt, 99, FIELD_BINARY),
    FIELD(struct wait, removed_api, 110, FIELD_U8),
    FIELD(struct wait, overdue_us, 115, FIELD_U64),
    FIELD(struct wait, overdue_repairs, 116, FIELD_BINARY),
    FIELD(struct wait, overdue_choices, 117, FIELD_BINARY),
    FIELD(struct wait, function, 118, FIELD_BINARY),
};
static const struct schema schema_wait = SCHEMA("wait", struct wait, wait_fields);

static const struct field why_fields[] = {
    FIELD(struct why, namespace_name, 1, FIELD_STRING),
    FIELD(struct why, workflow_id, 2, FIELD_STRING),
    FIELD(struct why, status, 3, FIELD_STRING),
    FIELD(struct why, run, 4, FIELD_ID),
    FIELD(struct why, waits, 5, FIELD_MESSAGE, .is_list = true, .schema = &schema_wait),
    FIELD(struct why, visit, 6, FIELD_STRING),
    FIELD(struct why, unknown, 7, FIELD_BINARY),
    FIELD(struct why, loops, 16, FIELD_BINARY),
};
const struct schema schema_why = SCHEMA("why", struct why, why_fields);

/* What is looked for in the journal. */
struct clue {
    struct wait *wait;
    struct msg_fence fence; /* of a step that is out */
    bool is_found;
};

struct search {
    struct query *query;
    const struct query_run *run;
    const struct definition *definition;
    struct adviser adviser;
    struct wait *waits;
    struct clue *clues;
    size_t count;
};

static struct wait *wait_add(struct search *search, enum wait_cause cause)
{
    struct wait *wait = &search->waits[search->count];
    search->clues[search->count++].wait = wait;
    wait->cause = (uint8_t)cause;
    return wait;
}

/* ---- from the header ---- */

/* Returns when the clean-up of a cancelled function times out, or 0 if no such timer runs. */
static uint64_t clean_up_due_us(const struct run_row *row)
{
    const struct token_row *first = row->tokens.elements;
    if (!run_is_cleaning_up(row) || row->is_quarantined || row->tokens.count == 0 ||
        first->frames.count < 2)
        return 0;

    const struct task_frame *frames = first->frames.elements;
    return frames[1].timeout_timer != 0 ? frames[1].timeout_us : 0;
}

static enum pawl_error incident_tell(struct search *search, uint32_t number, struct wait *wait)
{
    struct incident_row incident;
    TRY(changes_get_row(&search->query->rows, TABLE_INCIDENT,
                        key_run_number(search->query->arena, search->run->id, number),
                        &schema_incident_row, &incident));
    wait->incident = number;
    wait->task = incident.pointer;
    wait->detail = incident.detail;
    wait->incident_kind = incident.kind;
    wait->doubt = incident.doubt;
    wait->error_type = incident.error_type;
    wait->error_status = incident.error_status;
    wait->since_us = incident.raised_us;
    wait->due_us = clean_up_due_us(&search->run->row);
    if (bytes_equal(incident.kind, BYTES_LITERAL("compensation-exhausted")))
        wait->help = HELP_UNDO;
    return failure_place_find(search->query, search->run, search->definition, wait->task,
                              &wait->function);
}

/* It may be a limit that keeps it from all workers. */
static enum pawl_error limit_tell(struct search *search, const struct step_row *step,
                                  struct wait *wait)
{
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    wait->has_large_value = step->has_large_value;
    if (step_state_of(step) != STEP_READY || step->queued.size == 0)
        return PAWL_OK;
    TRY(query_hold(search->query, step_type_name(search->run->row.namespace_name, step->type, room),
                   step, &wait->detail, &wait->due_us, &wait->is_limit_paused));
    if (wait->detail.size > 0)
        wait->cause = WAIT_FOR_LIMIT;
    return PAWL_OK;
}

/* The incident that stops a child, or one that this one waits for; of several children the first is
 * followed. Other namespaces are not the asker's to read. */
static enum pawl_error child_tell(struct search *search, struct id128 child, struct wait *wait)
{
    struct query *query = search->query;
    struct id128 run = search->run->id;
    for (size_t depth = 0; depth < CHILD_DEPTH_MAX && !id128_is_none(child); depth++) {
        struct run_row row;
        struct incident_row incident;
        const enum pawl_error error = find_child(&query->rows, run, child, &run, &row);
        if (error != PAWL_OK)
            return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
        if (!run_status_is_open(row.status) ||
            !bytes_equal(row.namespace_name, search->run->row.namespace_name))
            return PAWL_OK;
        const struct token_row *tokens = row.tokens.elements;
        uint32_t number = row.question_incident;
        child = (struct id128){{0}};
        for (size_t i = 0; i < row.tokens.count && number == 0; i++) {
            if (tokens[i].awaited.is_child && id128_is_none(child))
                child = tokens[i].awaited.session;
            number = tokens[i].incident;
        }
        if (number == 0)
            continue;

        TRY(changes_get_row(&query->rows, TABLE_INCIDENT, key_run_number(query->arena, run, number),
                            &schema_incident_row, &incident));
        wait->place = row.workflow_id;
        wait->detail = incident.detail;
        wait->incident_kind = incident.kind;
        wait->doubt = incident.doubt;
        return PAWL_OK;
    }
    return PAWL_OK;
}

static enum pawl_error human_tell(struct search *search, const struct step_row *step,
                                  struct wait *wait)
{
    struct human_task task;
    char id[HUMAN_ID_BYTES];
    TRY(codec_decode(&schema_human_task, step->human, search->query->arena, &task, NULL));
    wf_human_id_format(search->run->id, task.number, id);
    wait->cause = WAIT_FOR_DECISION;
    wait->since_us = task.opened_us;
    wait->due_us = task.due_us;
    wait->by = task.by;
    wait->detail = arena_copy(search->query->arena, bytes_string(id));
    return PAWL_OK;
}

static enum removed_api removed_api_of(const struct search *search, const struct step_row *step)
{
    const struct definition *definition = search->definition;
    const struct run_row *row = &search->run->row;
    if (!definition->is_code)
        return code_is_scaffolding(step->pointer) && code_is_generated(definition_value(definition))
                   ? REMOVED_USES
                   : REMOVED_NONE;

    if (run_code(row) == nullptr ||
        !bytes_equal(step->type, definition->tasks[CODE_TURN]->call_type))
        return REMOVED_NONE;
    if (run_code(row)->turn_count > 0 && !run_has_rules_2(row))
        return REMOVED_RULES_1;
    return definition->is_safe_function ? REMOVED_NONE : REMOVED_UNSAFE_DEFAULTS;
}

static enum pawl_error step_tell(struct search *search, const struct token_row *token)
{
    const struct step_row *step = &token->awaited;
    if (step_is_held(step) && code_holds_step(&search->run->row, step))
        return PAWL_OK; /* the run waits for its turn step */

    struct wait *wait = wait_add(search, step_state_of(step) == STEP_OUT
                                             ? (step->is_child ? WAIT_FOR_CHILD : WAIT_FOR_REPORT)
                                         : step_is_held(step) ? WAIT_FOR_RESUME
                                                              : WAIT_FOR_WORKER);
    wait->task = step->pointer;
    wait->type = step->type;
    wait->step = token->step;
    wait->attempt = step->attempt;
    wait->session = step->session;
    wait->fence_index = step->fence.index;
    wait->fence_ordinal = step->fence.ordinal;
    wait->since_us = step->ready_us;
    search->clues[search->count - 1].fence = step->fence;
    if (run_row_drains(&search->run->row, token))
        wait->due_us =
            token->timer != 0
                ? token->due_us
                : wf_limit_first_us(&(struct token){.frames = token->frames.elements,
                                                    .frame_count = (uint32_t)token->frames.count});
    if (step->human.size > 0)
        return human_tell(search, step, wait);
    if (step_state_of(step) == STEP_DETACHED) {
        wait->cause = WAIT_FOR_OUTCOME;
        wait->due_us = step_deadline_us(step);
        if (step->has_callback)
            return PAWL_OK;
        return wf_idempotency_key(search->query->arena, search->run->id, step, &wait->detail);
    }
    if (wait->cause == WAIT_FOR_CHILD)
        return child_tell(search, step->session, wait);

    TRY(limit_tell(search, step, wait));
    if (wait->cause != WAIT_FOR_WORKER)
        return PAWL_OK;

    wait->removed_api = (uint8_t)removed_api_of(search, step);
    return login_problem_find(&search->query->rows, search->run->row.namespace_name, step->type,
                              &wait->detail);
}

static enum pawl_error time_tell(struct search *search, const struct token_row *token,
                                 enum wait_cause cause)
{
    const struct definition *definition = search->definition;
    const uint32_t task = token->task != 0 ? token->task : token_row_top(token)->task;
    struct wait *wait = wait_add(search, cause);
    if (task >= definition->task_count)
        return PAWL_E_CORRUPT;
    wait->task = wf_task_in(definition, &search->run->row, token_row_top(token), task)->pointer;
    wait->due_us = token->timer != 0 ? token->due_us : 0;
    wait->attempt =
        token->undoing.is_on ? token->undoing.retries + 1 : token_row_top(token)->retries + 1;
    return PAWL_OK;
}

static void say(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

/* `'order.paid' with .data.order "o-1"` */
static enum pawl_error filter_tell(const struct event_filter *filter,
                                   const struct listening_filter *part, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(part->expected);
    struct value_head head;
    struct bytes value;
    const char *before = " with ";
    say(out, filter->type.size > 0 ? "'" : "any type");
    buffer_append(out, filter->type.data, filter->type.size);
    say(out, filter->type.size > 0 ? "'" : "");
    if (value_next(&cursor, &head) != PAWL_OK)
        return PAWL_E_CORRUPT;
    for (size_t i = 0; i < filter->key_count; i++) {
        if (filter->keys[i].expected == NULL)
            continue;
        TRY(value_take(&cursor, &value));
        say(out, before);
        buffer_append(out, filter->keys[i].text.data, filter->keys[i].text.size);
        say(out, " ");
        json_write(value, JSON_COMPACT, out);
        before = " and ";
    }
    return PAWL_OK;
}

/* Packs {type, expected: [{from, value}]}. Only short scalar values are included. */
static enum pawl_error filter_pack(const struct event_filter *filter,
                                   const struct listening_filter *part, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(part->expected);
    struct value_head head;
    if (value_next(&cursor, &head) != PAWL_OK)
        return PAWL_E_CORRUPT;

    uint32_t count = 0;
    for (size_t i = 0; i < filter->key_count; i++)
        count += filter->keys[i].expected != NULL;
    pack_map(out, 2);
    pack_pair_string(out, "type", filter->type);
    pack_text(out, "expected");
    pack_array(out, count);

    for (size_t i = 0; i < filter->key_count; i++) {
        struct bytes value;
        if (filter->keys[i].expected == NULL)
            continue;
        TRY(value_take(&cursor, &value));
        const bool is_scalar =
            value_kind_of(value) != VALUE_MAP && value_kind_of(value) != VALUE_ARRAY;
        const bool is_shown = is_scalar && value.size <= EVENTS_TEXT_MAX;
        pack_map(out, 1U + is_shown);
        pack_pair_string(out, "from", utf8_cut(filter->keys[i].text, EVENTS_TEXT_MAX));
        if (is_shown) {
            pack_text(out, "value");
            pack_value(out, value);
        }
    }
    return PAWL_OK;
}

static enum pawl_error filters_pack(struct query *query, const struct task *task,
                                    const struct listening_filter *filters, struct wait *wait)
{
    enum { FILTERS_SHOWN_MAX = 32 };
    const size_t begin = query->scratch->size;
    uint32_t count = 0;
    for (uint32_t i = 0; i < task->filter_count && count < FILTERS_SHOWN_MAX; i++)
        count += !filters[i].is_met;

    pack_array(query->scratch, count);
    for (uint32_t i = 0, shown = 0; shown < count; i++) {
        if (filters[i].is_met)
            continue;
        if (shown++ == 0)
            wait->is_type_first = task->filters[i].type.size > 0;
        TRY(filter_pack(&task->filters[i], &filters[i], query->scratch));
    }
    return query_answer_take(query, begin, &wait->events);
}

static enum pawl_error event_tell(struct search *search, const struct token_row *token)
{
    const struct task_frame *frame = token_row_top(token);
    struct wait *wait = wait_add(search, WAIT_FOR_EVENT);
    struct buffer *out = search->query->scratch;
    struct listening listening;
    if (frame->task >= search->definition->task_count ||
        codec_decode(&schema_listening, frame->listening, search->query->arena, &listening, NULL) !=
            PAWL_OK)
        return PAWL_E_CORRUPT;
    const struct task *task = wf_task_in(search->definition, &search->run->row, frame, frame->task);
    const struct listening_filter *filters = listening.filters.elements;
    const size_t begin = out->size;
    if (listening.filters.count != task->filter_count)
        return PAWL_E_CORRUPT;
    for (uint32_t i = 0; i < task->filter_count; i++) {
        if (filters[i].is_met)
            continue;
        say(out, out->size > begin ? ", or " : "");
        TRY(filter_tell(&task->filters[i], &filters[i], out));
    }
    wait->detail =
        arena_copy(search->query->arena,
                   utf8_cut(bytes_of(out->data + begin, out->size - begin), EVENTS_TEXT_MAX));
    out->size = begin;
    TRY(filters_pack(search->query, task, filters, wait));
    wait->task = task->pointer;
    wait->since_us = frame->started_us;
    wait->due_us = frame->timeout_us;
    wait->gathered = task->gathers ? frame->round : 0;
    wait->gather_due_us = token_row_is_gathering(token, frame) ? token->due_us : 0;
    return PAWL_OK;
}

static enum pawl_error stopping_tell(struct search *search, const struct task *task,
                                     const struct stopping_child *child)
{
    struct wait *wait = wait_add(search, WAIT_FOR_CHILD);
    wait->task = task->pointer;
    wait->session = child->id;
    wait->due_us = child->due_us;
    return child_tell(search, child->id, wait);
}

static enum pawl_error parked_tell(struct search *search, const struct token_row *row)
{
    const struct run run = {.row = search->run->row, .definition = search->definition};
    if (run.row.stopping.children.count == 0 || branch_parked_move(row) != MOVE_ENTER)
        return time_tell(search, row, WAIT_FOR_TURN);

    const struct token token = {
        .row = *row, .frames = row->frames.elements, .frame_count = (uint32_t)row->frames.count};
    const struct task *task = wf_task_in(run.definition, &run.row, token_row_top(row), row->task);
    const struct stopping_child *child = wf_stopping_obstacle(&run, &token, task);
    return child != NULL ? stopping_tell(search, task, child)
                         : time_tell(search, row, WAIT_FOR_TURN);
}

/* The first token of a function that has no turn step. */
static enum pawl_error function_tell(struct search *search, const struct code_row *code)
{
    struct buffer *out = search->query->scratch;
    const size_t begin = out->size;
    struct node_elements types = node_elements_of(code->signals);

    const struct list *stopping = &search->run->row.stopping.children;
    if (code->ending != ENDING_NONE)
        return stopping->count > 0 ? stopping_tell(search, search->definition->tasks[CODE_FUNCTION],
                                                   stopping->elements)
                                   : PAWL_OK;

    /* A clean-up can wait for an operation that a failure has ended. Only its timeout is left. */
    const uint64_t due_us = clean_up_due_us(&search->run->row);
    if (due_us != 0 && search->run->row.tokens.count == 1) {
        struct wait *wait = wait_add(search, WAIT_FOR_TIME);
        wait->task = search->definition->tasks[CODE_FUNCTION]->pointer;
        wait->due_us = due_us;
        return PAWL_OK;
    }
    if (types.left == 0 || code->phase != CODE_RUNNING)
        return PAWL_OK;

    struct wait *wait = wait_add(search, WAIT_FOR_EVENT);
    wait->task = search->definition->tasks[CODE_FUNCTION]->pointer;
    wait->is_for_signal = wait->is_type_first = true;
    pack_array(out, types.left);
    for (struct bytes type; node_element_next(&types, &type);) {
        pack_map(out, 2);
        pack_text(out, "type");
        pack_value(out, type);
        pack_text(out, "expected");
        pack_array(out, 0);
    }
    TRY(query_answer_take(search->query, begin, &wait->events));

    types = node_elements_of(code->signals);
    for (struct bytes type, text; node_element_next(&types, &type) && value_string(type, &text);) {
        say(out, out->size > begin ? ", or '" : "'");
        buffer_append(out, text.data, text.size);
        say(out, "'");
    }
    TRY(query_answer_take(search->query, begin, &wait->detail));
    wait->detail = utf8_cut(wait->detail, EVENTS_TEXT_MAX);
    return PAWL_OK;
}

static enum pawl_error queue_tell(struct search *search)
{
    const struct run_row *row = &search->run->row;
    struct wait *wait = wait_add(search, WAIT_FOR_QUEUE);
    const struct run_slot *slot = row->slot.elements;
    wait->since_us = row->is_delayed ? row->started_us : run_due_us(row, row->started_us);
    if (run_waits_to_continue(row))
        wait->since_us = slot->suspended_us;
    return query_queue_wait(search->query, search->run, wait);
}

static enum pawl_error start_tell(struct search *search)
{
    const struct run_row *row = &search->run->row;
    if (row->is_delayed) {
        struct wait *wait = wait_add(search, WAIT_FOR_START);
        wait->since_us = row->started_us;
        wait->due_us = row->start_at_us;
    }
    return row->is_delayed && !run_is_queued(row) ? PAWL_OK : queue_tell(search);
}

static enum pawl_error backoff_tell(struct search *search, const struct token_row *token)
{
    TRY(time_tell(search, token, WAIT_FOR_RETRY));
    struct wait *wait = &search->waits[search->count - 1];
    wait->type = token->awaited.type;
    wait->step = token->step;
    wait->attempt = token->awaited.attempt;
    return advice_for_retry(&search->adviser, token, wait);
}

static void drain_tell(struct search *search)
{
    const struct run_row *row = &search->run->row;
    const struct token_row *tokens = row->tokens.elements;
    const char *sequel = row->is_cancelling ? "it compensates and is cancelled" : NULL;
    uint32_t count = 0;
    for (size_t i = 0; i < row->tokens.count; i++) {
        const uint32_t scope = branch_led_scope(&tokens[i]);
        count += run_row_drains(row, &tokens[i]);
        if (scope != 0)
            sequel = branch_sequel(&tokens[i]) == SEQUEL_ERROR ? "an error ends their branches"
                     : scope == 1                              ? "it ends"
                                                               : "the winning branch continues";
    }
    if (row->is_cancel_deferred) {
        count = 1;
        sequel = "it goes forward if it has passed its point of no return, or else is cancelled";
    }
    if (sequel == NULL)
        return;
    struct wait *wait = wait_add(search, WAIT_FOR_DRAIN);
    wait->step_count = count;
    wait->is_cancel_deferred = row->is_cancel_deferred;
    wait->detail = bytes_string(sequel);
}

static enum pawl_error question_tell(struct search *search)
{
    const struct run_row *row = &search->run->row;
    if (row->question_incident == 0 || row->is_quarantined)
        return PAWL_OK;

    const struct token_row place = wf_cancel_question_place(row);
    struct wait *wait = wait_add(search, WAIT_FOR_PERSON);
    TRY(incident_tell(search, place.incident, wait));
    return repairs_find(&search->adviser, &place, wait);
}

static bool has_response(struct bytes error)
{
    return value_map_part(error_data_unpack(error).value, BYTES_LITERAL("body")).size > 0;
}

static enum pawl_error kept_error_tell(struct search *search, const struct token_row *token,
                                       struct wait *wait)
{
    const struct query_run *run = search->run;
    const struct kept_error kept = branch_kept_error(token);
    struct bytes error;
    if (kept.value == 0)
        return PAWL_OK;

    TRY(query_value(search->query, run->id, &run->row.values, kept.value, &error));
    wait->has_response = has_response(error);
    if (!kept.is_final)
        return PAWL_OK;

    struct problem problem;
    struct runtime_change change;
    problem_unpack(error, &problem);
    TRY(wf_runtime_change_find(&search->query->rows, run->id, &run->row, search->definition,
                               &token->awaited, &problem, &change));
    wait->recorded_runtime = change.recorded;
    wait->failed_runtime = change.failed;

    /* An SDK that states its runtime has no rules 1. It can serve an unsafe version. */
    if (change.failed.size > 0 && removed_api_of(search, &token->awaited) == REMOVED_RULES_1)
        wait->removed_api = REMOVED_RULES_1;
    return PAWL_OK;
}

static enum pawl_error state_tell(struct search *search, const struct token_row *token)
{
    const struct branch_state state = branch_state_of(token);
    const bool is_held =
        state.tag == BRANCH_PARKED || (state.tag == BRANCH_CALLING && state.is_held);
    if (search->run->row.is_cancel_deferred && is_held) /* drain_tell has told why */
        return PAWL_OK;
    if (run_waits_to_continue(&search->run->row) && is_held) /* so has queue_tell */
        return PAWL_OK;

    switch (state.tag) {
    case BRANCH_BACKOFF:
        return backoff_tell(search, token);
    case BRANCH_FAILED: {
        struct wait *wait = wait_add(search, WAIT_FOR_PERSON);
        TRY(incident_tell(search, token->incident, wait));
        TRY(kept_error_tell(search, token, wait));
        return advice_for_incident(&search->adviser, token, wait);
    }
    case BRANCH_DRAINING: /* a quarantine may have revoked its step */
        return step_state_of(&token->awaited) == STEP_OUT ? step_tell(search, token) : PAWL_OK;
    case BRANCH_CALLING:
        return step_tell(search, token);
    case BRANCH_STOPPED:
        return incident_tell(search, token->incident, wait_add(search, WAIT_FOR_PERSON));
    case BRANCH_SLEEPING:
        return time_tell(search, token, WAIT_FOR_TIME);
    case BRANCH_RETRYING:
        TRY(time_tell(search, token, WAIT_FOR_RETRY));
        return advice_for_retry(&search->adviser, token, &search->waits[search->count - 1]);
    case BRANCH_PARKED:
        return parked_tell(search, token);
    case BRANCH_LISTENING:
        return search->definition->is_code && token == search->run->row.tokens.elements
                   ? function_tell(search, run_code(&search->run->row))
                   : event_tell(search, token);
    case BRANCH_QUEUED:
        return start_tell(search);
    case BRANCH_FROZEN:
    case BRANCH_JOINED: /* what the other branches wait for is told */
        return PAWL_OK;
    case BRANCH_MOVING:
    case BRANCH_THAWED:
        break;
    }
    return PAWL_E_CORRUPT;
}

static struct bytes signals_tell(const struct run_row *row, const struct token_row *token)
{
    const struct pending_event *arrivals = row->arrivals.elements;
    if (token->request.size > 0)
        return BYTES_LITERAL("; the signal that it consumed last still waits for pawl.reply");
    for (size_t i = 0; token == row->tokens.elements && i < row->arrivals.count; i++) {
        if (arrivals[i].mode == SIGNAL_REQUEST)
            return BYTES_LITERAL("; a signal that waits for a reply has not been consumed yet");
        if (arrivals[i].mode != SIGNAL_PLAIN)
            return BYTES_LITERAL("; a signal with start has not been consumed yet");
    }
    return bytes_of(NULL, 0);
}

static enum pawl_error token_tell(struct search *search, const struct token_row *token)
{
    const size_t first = search->count;
    if (token->undoing.is_on)
        wait_add(search, WAIT_FOR_UNDO)->count = advice_undo_count(&search->adviser, token);
    TRY(state_tell(search, token));
    if (search->count > first && search->waits[search->count - 1].cause == WAIT_FOR_PERSON)
        TRY(repairs_find(&search->adviser, token, &search->waits[search->count - 1]));
    if (search->count > first)
        search->waits[search->count - 1].signals = signals_tell(&search->run->row, token);

    const struct code_operation *operation = wf_operation_of(&search->run->row, token);
    for (size_t i = first; i < search->count; i++) {
        TRY(advice_items_find(&search->adviser, token, &search->waits[i]));
        if (operation == NULL)
            continue;
        search->waits[i].operation = operation->id;
        search->waits[i].source = operation->source;
    }
    return PAWL_OK;
}

static void visit_get(const struct search *search, const struct token_row *token,
                      struct bytes *visit_out)
{
    *visit_out =
        wf_precondition_text(search->query->arena, search->run->id, &search->run->row, token);
}

static enum pawl_error failure_tell(struct search *search)
{
    const struct run_row *row = &search->run->row;
    struct wait *wait = wait_add(search, WAIT_FOR_RESCUE);
    struct bytes fault;
    struct problem problem;
    TRY(query_value(search->query, search->run->id, &row->values, row->result, &fault));
    problem_unpack(fault, &problem);
    wait->task = problem.instance;
    wait->error_type = problem.type;
    wait->error_status = (uint32_t)problem.status;
    wait->has_response = has_response(fault);
    TRY(wf_problem_summary(search->query->arena, &problem, &wait->detail));
    wait->since_us = row->ended_us;
    TRY(failure_place_find(search->query, search->run, search->definition, wait->task,
                           &wait->function));
    const uint32_t count = wf_owed_work(row).counts[OWED_SIGNALS];
    char text[48];
    snprintf(text, sizeof text, "; it holds %u unconsumed signal%s", count, count == 1 ? "" : "s");
    if (count > 0)
        wait->signals = arena_copy(search->query->arena, bytes_string(text));
    const struct token_row *failed;
    TRY(advice_for_failure(&search->adviser, wait, &failed));
    return repairs_for_failure(&search->adviser, failed, wait);
}

/* The waits of such a run look like any others, so the first one mentions the cancel. */
static enum pawl_error kept_cancel_tell(struct search *search)
{
    const struct run_row *row = &search->run->row;
    if (!row->is_cancel_kept || row->is_cancel_deferred || row->is_cancelling || search->count == 0)
        return PAWL_OK;

    struct buffer *out = search->query->scratch;
    struct bytes *clauses = &search->waits[0].signals;
    const struct bytes clause =
        BYTES_LITERAL("; a cancel is kept, so the workflow does not continue as a new run");
    const size_t begin = out->size;
    buffer_append(out, clauses->data, clauses->size);
    buffer_append(out, clause.data, clause.size);
    return query_answer_take(search->query, begin, clauses);
}

/* ---- from the journal ---- */

/* The error that was told last before event number `end` of the record. */
static enum pawl_error error_before(struct search *search, const struct journal_event *events,
                                    size_t end, struct bytes *text_out)
{
    for (size_t i = end; i-- > 0;) {
        const struct journal_event *event = &events[i];
        struct bytes value = event->value;
        struct problem problem;
        if (event->kind == EV_UNDO_FAILED) {
            *text_out = event->detail;
            return PAWL_OK;
        }
        if (event->kind != EV_TASK_FAULTED && event->kind != EV_STEP_FAILED)
            continue;
        if (event->value_number != 0)
            TRY(query_value(search->query, search->run->id, &search->run->row.values,
                            event->value_number, &value));
        problem_unpack(value, &problem);
        return wf_problem_summary(search->query->arena, &problem, text_out);
    }
    return PAWL_OK;
}

/* The request that paused the run; one that came later found it paused. */
static bool is_pause_at(const struct journal_record *record, size_t at)
{
    const struct journal_event *events = record->events.elements;
    if (events[at].kind != EV_CONTROLLED || !bytes_equal(events[at].type, BYTES_LITERAL("pause")))
        return false;
    while (++at < record->events.count)
        if (events[at].kind == EV_WORKFLOW_PAUSED)
            return true;
    return false;
}

static enum pawl_error clue_follow(struct search *search, struct clue *clue,
                                   const struct journal_record *record, size_t at)
{
    const struct journal_event *events = record->events.elements, *event = &events[at];
    struct wait *wait = clue->wait;
    const bool is_handout = (wait->cause == WAIT_FOR_REPORT || wait->cause == WAIT_FOR_CHILD) &&
                            event->kind == EV_STEP_HANDED_OUT &&
                            fence_equal(&event->fence, &clue->fence);
    const bool is_pause =
        wait->cause == WAIT_FOR_RESUME && wait->step == 0 && is_pause_at(record, at);
    const bool is_retry = wait->cause == WAIT_FOR_RETRY && event->kind == EV_RETRY_SCHEDULED &&
                          (wait->due_us == 0 || event->due_us == wait->due_us);
    const bool is_detach = wait->cause == WAIT_FOR_OUTCOME && event->kind == EV_STEP_DETACHED &&
                           fence_equal(&event->fence, &clue->fence);
    if (!is_handout && !is_pause && !is_retry && !is_detach)
        return PAWL_OK;
    clue->is_found = true;
    wait->since_us = record->time_us;
    wait->by = is_pause ? event->by : wait->by;
    wait->detail = is_pause ? event->detail : wait->detail;
    return is_retry ? error_before(search, events, at, &wait->detail) : PAWL_OK;
}

static enum pawl_error record_ask(struct search *search, const struct journal_record *record)
{
    for (size_t at = record->events.count; at-- > 0;)
        for (size_t i = 0; i < search->count; i++)
            if (!search->clues[i].is_found)
                TRY(clue_follow(search, &search->clues[i], record, at));
    return PAWL_OK;
}

/* Whatever the journal has no more, or has too far back, is left out of the answer. */
static enum pawl_error journal_ask(struct search *search)
{
    uint64_t index = search->run->row.last_index;
    uint32_t ordinal = search->run->row.last_ordinal;
    for (size_t i = 0; i < RECORDS_MAX && index != 0; i++) {
        struct journal_record record;
        struct bytes value;
        const enum pawl_error error =
            changes_get(&search->query->rows, TABLE_JOURNAL,
                        key_journal(search->query->arena, index, ordinal), &value);
        if (error == PAWL_E_NOT_FOUND)
            return PAWL_OK;
        TRY(error);
        TRY(journal_record_read(value, search->query->arena, &record));
        TRY(record_ask(search, &record));
        index = record.previous_index;
        ordinal = record.previous_ordinal;
    }
    return PAWL_OK;
}

enum pawl_error query_why(struct query *query, const struct query_run *run,
                          struct bytes *answer_out)
{
    const struct token_row *tokens = run->row.tokens.elements;
    const size_t token_count = run_status_is_open(run->row.status) ? run->row.tokens.count : 0;
    const size_t waits_max = 2 * token_count + 3; /* a token and its undo; three for the run */
    const size_t begin = query->scratch->size;
    struct search search = {.query = query,
                            .run = run,
                            .waits = arena_array(query->arena, waits_max, sizeof(struct wait)),
                            .clues = arena_array(query->arena, waits_max, sizeof(struct clue))};
    if (run->row.is_quarantined)
        TRY(incident_tell(&search, run->row.incident_last, wait_add(&search, WAIT_FOR_PERSON)));
    else
        TRY(wf_definition_get(query->engine, &query->rows, &run->row, &search.definition,
                              query->diag));
    TRY(wf_operations_describe(search.definition, &run->row, query->arena));
    search.adviser = (struct adviser){.query = query, .run = run, .definition = search.definition};
    TRY(advice_cancel_check(&search.adviser));

    if (run_is_paused_by_operator(&run->row))
        (void)wait_add(&search, WAIT_FOR_RESUME);
    if (run->row.status == RUN_FAULTED)
        TRY(failure_tell(&search));
    if (token_count == 0 && run->row.unknown_count > run_note_count(&run->row)) {
        struct wait *wait = wait_add(&search, WAIT_FOR_INQUIRY);
        wait->step_count = run->row.unknown_count - run_note_count(&run->row);
        TRY(repairs_find(&search.adviser, NULL, wait));
    }
    if (run_waits_to_continue(&run->row))
        TRY(queue_tell(&search));
    drain_tell(&search);
    TRY(question_tell(&search));
    for (size_t i = 0; i < token_count && !run->row.is_quarantined; i++) {
        const size_t count = search.count;
        TRY(token_tell(&search, &tokens[i]));
        if (search.count > count)
            visit_get(&search, &tokens[i], &search.waits[search.count - 1].visit);
    }
    for (size_t i = 0; i < search.count; i++)
        search.waits[i].omits_cancel = search.adviser.omits_cancel;
    TRY(kept_cancel_tell(&search));
    TRY(journal_ask(&search));
    struct why why = {.namespace_name = run->row.namespace_name,
                      .workflow_id = run->row.workflow_id,
                      .status = bytes_string(query_status(&run->row)),
                      .run = run->id,
                      .waits = {search.waits, search.count}};
    if (search.count > 0)
        visit_get(&search, NULL, &why.visit);
    if (run->row.unknown_count > 0) {
        TRY(query_unknown_pack(query, run));
        TRY(query_answer_take(query, begin, &why.unknown));
    }
    TRY(query_loops(query, run, search.definition, &why.loops));
    codec_encode(&schema_why, &why, query->scratch);
    return query_answer_take(query, begin, answer_out);
}
