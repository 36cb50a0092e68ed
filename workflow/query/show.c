/* One run in full. */
#include "workflow/query/people/request_view.h"
#include "workflow/query/scan/answer.h"

#include "proto/base/utf8.h"
#include "proto/value/counted.h"
#include "proto/value/value_merge.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/query/code/fresh_state.h"
#include "workflow/query/scan/loops.h"
#include "workflow/query/scan/unknown.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/rows/overflow/backlog.h"
#include "workflow/rows/topic.h"
#include "workflow/run/decision/operations.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/repair/arguments.h"
#include "workflow/run/state/human.h"
#include "workflow/run/state/token.h"
#include "workflow/time/time.h"

enum { SHOWN_MAX = 200 }; /* the newest steps, and of what else a run has many */
/* Past this size, the answer omits variables and the input of steps and compensations. */
#define SHOWN_BYTES_MAX (FRAME_BYTES_MAX / 2)

static const char *step_state_name(enum step_state state)
{
    switch (state) {
    case STEP_READY:
        return "ready";
    case STEP_OUT:
        return "out";
    case STEP_COMPLETED:
        return "completed";
    case STEP_FAILED:
        return "failed";
    case STEP_ABANDONED:
        return "abandoned";
    case STEP_DETACHED:
        return "detached";
    case STEP_HELD:
    case STEP_SHELVED:
        return "held";
    case STEP_NONE:
        break;
    }
    return "unknown";
}

static void fence_pack(struct buffer *out, const struct msg_fence *fence)
{
    pack_text(out, "fence");
    pack_map(out, 4);
    pack_pair_unsigned(out, "partition", fence->partition);
    pack_pair_unsigned(out, "term", fence->term);
    pack_pair_unsigned(out, "index", fence->index);
    pack_pair_unsigned(out, "ordinal", fence->ordinal);
}

/* One pair: the value at `key`, or `omitted_key: true` if the answer has no room for it. */
static void bounded_pack(struct buffer *out, const char *key, const char *omitted_key,
                         struct bytes value)
{
    if (out->size + value.size <= SHOWN_BYTES_MAX) {
        pack_text(out, key);
        pack_value(out, value);
    } else {
        pack_text(out, omitted_key);
        pack_bool(out, true);
    }
}

/* input has no bytes for a step that has ended: its arguments are not stored. */
static void step_pack(struct buffer *out, uint32_t number, const struct step_row *step,
                      struct bytes input)
{
    pack_map(out, (step_was_out(step) ? 8u : 6u) + (input.size > 0));
    pack_pair_unsigned(out, "step", number);
    pack_pair_string(out, "type", step->type);
    pack_pair_string(out, "task", step->pointer);
    pack_text(out, "state");
    pack_text(out, step_state_name(step_state_of(step)));
    pack_pair_unsigned(out, "attempt", step->attempt);
    pack_text(out, "undo");
    pack_bool(out, step->is_undo);
    if (input.size > 0)
        bounded_pack(out, "input", "inputOmitted", input);
    if (!step_was_out(step))
        return;
    pack_pair_id(out, step->is_child ? "workflow" : "session", step->session);
    fence_pack(out, &step->fence);
}

/* The rows of a run numbered from first on, at most SHOWN_MAX. */
static enum pawl_error rows_of(struct query *query, enum row_table table,
                               const struct query_run *run, uint32_t first, struct row **rows_out,
                               size_t *count_out)
{
    struct row *rows = arena_array(query->arena, SHOWN_MAX, sizeof *rows);
    struct bytes begin = key_run_number(query->arena, run->id, first);
    struct bytes end = key_end(query->arena, key_run(query->arena, run->id));
    const struct view *view = query->rows.view;
    TRY(view->scan(view->self, table, begin, end, SHOWN_MAX, rows, count_out));
    *rows_out = rows;
    return PAWL_OK;
}

/* The definition of the step before: that of the next one too, unless the run came to another
 * version between them. */
struct found {
    struct bytes version;
    const struct definition *definition; /* NULL: none yet */
};

/* Under which version of its definition the run had a step that has ended. */
static enum pawl_error definition_find(struct query *query, const struct query_run *run,
                                       uint32_t step, struct found *found)
{
    const struct past_version *past = run->row.past_versions.elements;
    struct run_row row = run->row;
    for (size_t i = run->row.past_versions.count; i-- > 0 && step <= past[i].step_last;)
        row.version = past[i].version;
    if (found->definition != NULL && bytes_equal(found->version, row.version))
        return PAWL_OK;
    found->version = row.version;
    return wf_definition_get(query->engine, &query->rows, &row, &found->definition, query->diag);
}

/* What the row of a step that has ended leaves out. */
static enum pawl_error step_name(struct query *query, const struct query_run *run, uint32_t number,
                                 struct found *found, struct step_row *step)
{
    if (step->pointer.size > 0 || run->row.is_quarantined)
        return PAWL_OK;
    TRY(definition_find(query, run, number, found));
    const struct definition *definition = found->definition;
    if (step->task >= definition->task_count)
        return PAWL_E_CORRUPT;
    const struct task *task = definition->tasks[step->task];
    if (step->is_undo && task->compensation == NULL)
        return PAWL_E_CORRUPT;
    step->pointer = task->pointer;
    step->type = step->is_undo ? task->compensation->type : task->call_type;
    return PAWL_OK;
}

/* Shows the current candidates of a human task that was reassigned. */
static enum pawl_error candidates_update(struct query *query, const struct step_row *step,
                                         struct bytes *arguments)
{
    const size_t begin = query->scratch->size;
    struct human_task task;
    struct bytes candidates;
    TRY(codec_decode(&schema_human_task, step->human, query->arena, &task, NULL));
    if (!task.is_reassigned)
        return PAWL_OK;
    pack_map(query->scratch, 2);
    wf_human_names_pack(query->scratch, "users", task.users);
    wf_human_names_pack(query->scratch, "groups", task.groups);
    TRY(query_answer_take(query, begin, &candidates));
    (void)value_map_merge(*arguments, candidates, true, query->scratch);
    return query_answer_take(query, begin, arguments);
}

/* An open run has the arguments of the steps that are awaited or shelved. */
static enum pawl_error arguments_find(struct query *query, const struct query_run *run,
                                      uint32_t number, struct bytes *arguments_out)
{
    const struct token_row *tokens = run->row.tokens.elements;
    *arguments_out = bytes_of(NULL, 0);
    for (size_t i = 0; i < run->row.tokens.count && run_status_is_open(run->row.status); i++) {
        const struct step_row *step = &tokens[i].awaited;
        if (tokens[i].step != number)
            continue;
        *arguments_out = step->arguments;
        if (step->arguments_value != 0)
            return query_value(query, run->id, &run->row.values, step->arguments_value,
                               arguments_out);
    }
    return PAWL_OK;
}

/* Numbered from `first` on: the steps that have ended have rows, the one that is awaited is in the
 * header. */
static enum pawl_error steps_pack(struct query *query, const struct query_run *run)
{
    struct row *rows;
    size_t count, place = 0;
    struct found found = {.definition = NULL};
    const uint32_t last = run->row.step_last;
    const uint32_t first = last > SHOWN_MAX ? last - SHOWN_MAX + 1 : 1;
    TRY(rows_of(query, TABLE_STEP, run, first, &rows, &count));
    pack_text(query->scratch, "steps");
    pack_array(query->scratch, last - first + 1);
    for (uint32_t number = first; number <= last; number++) {
        const struct step_row *awaited = awaited_step(&run->row, number);
        const bool has_row = place < count && be32_get(rows[place].key.data + 16) == number;
        struct step_row step;
        if (!has_row && awaited == NULL)
            return PAWL_E_CORRUPT;
        if (has_row) {
            TRY(codec_decode(&schema_step_row, rows[place++].value, query->arena, &step,
                             query->diag));
            TRY(step_name(query, run, number, &found, &step));
        }
        struct bytes input;
        TRY(arguments_find(query, run, number, &input));
        if (awaited != NULL && awaited->human.size > 0)
            TRY(candidates_update(query, awaited, &input));
        step_pack(query->scratch, number, awaited != NULL ? awaited : &step, input);
    }
    return PAWL_OK;
}

static enum pawl_error undos_pack(struct query *query, const struct query_run *run)
{
    struct row *rows;
    size_t count;
    struct buffer *out = query->scratch;
    TRY(rows_of(query, TABLE_COMPENSATION, run, 0, &rows, &count));
    pack_text(out, "compensations");
    const struct counted undos = counted_array(out);
    for (size_t i = 0; i < count; i++) {
        struct undo_row undo;
        TRY(codec_decode(&schema_undo_row, rows[i].value, query->arena, &undo, query->diag));
        if (undo.type.size == 0) /* a pending commit, whose step is among the unknown outcomes */
            continue;
        pack_map(out, 4);
        pack_pair_string(out, "task", undo.pointer);
        pack_pair_string(out, "type", undo.type);
        bounded_pack(out, "input", "inputOmitted", undo.arguments);
        pack_text(out, "capturedAt");
        time_pack(undo.captured_us, out);
    }
    counted_close(undos);
    return PAWL_OK;
}

static enum pawl_error incidents_pack(struct query *query, const struct query_run *run)
{
    struct row *rows;
    size_t count;
    struct buffer *out = query->scratch;
    TRY(rows_of(query, TABLE_INCIDENT, run, 0, &rows, &count));
    pack_text(out, "incidents");
    pack_array(out, (uint32_t)count);
    for (size_t i = 0; i < count; i++) {
        struct incident_row incident;
        TRY(codec_decode(&schema_incident_row, rows[i].value, query->arena, &incident,
                         query->diag));
        pack_map(out, incident.resolved_us != 0 ? 5 : 4);
        pack_pair_string(out, "kind", incident.kind);
        pack_pair_string(out, "task", incident.pointer);
        pack_pair_string(out, "detail", incident.detail);
        pack_text(out, "raisedAt");
        time_pack(incident.raised_us, out);
        if (incident.resolved_us == 0)
            continue;
        pack_text(out, "resolvedAt");
        time_pack(incident.resolved_us, out);
    }
    return PAWL_OK;
}

/* The innermost task there. */
static enum pawl_error position_pack(struct buffer *out, const struct run_row *row,
                                     const struct definition *definition,
                                     const struct token_row *token)
{
    uint32_t task = token->task;
    if (task == 0 && token->frames.count > 0)
        task = token_row_top(token)->task;
    if (definition != NULL && task >= definition->task_count)
        return PAWL_E_CORRUPT;

    const struct task_frame *top = token->frames.count > 0 ? token_row_top(token) : NULL;
    pack_pair_string(out, "position",
                     definition != NULL ? wf_task_in(definition, row, top, task)->pointer
                                        : token->awaited.pointer);
    return PAWL_OK;
}

/* The moment that it waits for, if it does: the end of a wait, or the next attempt. */
static void due_pack(struct buffer *out, const struct token_row *token)
{
    pack_text(out, "due");
    if (token_row_is_waiting(token) ||
        (token->frames.count > 0 && token_row_is_gathering(token, token_row_top(token))))
        time_pack(token->due_us, out);
    else
        pack_null(out);
}

/* A branch that has ended is at no place any more. */
static uint32_t places_count(const struct token_row *tokens, size_t count)
{
    uint32_t places = 0;
    for (size_t i = 0; i < count; i++)
        places += branch_place(&tokens[i]) != BRANCH_JOINED;
    return places;
}

/* Where the run is: position "" when it has ended. One that is at several places says so behind the
 * first of them. */
static enum pawl_error positions_pack(struct buffer *out, const struct query_run *run,
                                      const struct definition *definition)
{
    static const struct token_row ended;
    const struct token_row *tokens = run->row.tokens.elements;
    const size_t count = run->row.tokens.count;
    /* The first token of a function is idle between its turns. */
    size_t first =
        run->row.code.count > 0 && count > 1 && branch_place(&tokens[0]) == BRANCH_LISTENING;
    while (first + 1 < count && branch_place(&tokens[first]) == BRANCH_JOINED)
        first++;
    TRY(position_pack(out, &run->row, definition, count > 0 ? &tokens[first] : &ended));
    due_pack(out, count > 0 ? &tokens[first] : &ended);
    if (count <= 1)
        return PAWL_OK;
    pack_text(out, "positions");
    pack_array(out, places_count(tokens, count));
    for (size_t i = 0; i < count; i++) {
        if (branch_place(&tokens[i]) == BRANCH_JOINED)
            continue;
        pack_map(out, 2);
        TRY(position_pack(out, &run->row, definition, &tokens[i]));
        due_pack(out, &tokens[i]);
    }
    return PAWL_OK;
}

/* How many of each kind there are beside those that are shown: {} is left out. */
struct omitted {
    const char *kind;
    uint32_t count;
};

static uint32_t past_shown(uint64_t count)
{
    return count > SHOWN_MAX ? (uint32_t)(count - SHOWN_MAX) : 0;
}

enum { OMITTED_KINDS = 4 };

static void omitted_pack(struct buffer *out, const struct omitted omitted[OMITTED_KINDS],
                         uint32_t kinds)
{
    if (kinds == 0)
        return;
    pack_text(out, "omitted");
    pack_map(out, kinds);
    for (size_t i = 0; i < OMITTED_KINDS; i++) {
        if (omitted[i].count == 0)
            continue;
        pack_pair_unsigned(out, omitted[i].kind, omitted[i].count);
    }
}

static enum pawl_error variables_pack(struct query *query, const struct query_run *run)
{
    struct bytes variables;
    if (run->row.context == 0)
        return PAWL_OK;
    TRY(query_value(query, run->id, &run->row.values, run->row.context, &variables));
    bounded_pack(query->scratch, "variables", "variablesOmitted", variables);
    return PAWL_OK;
}

static uint32_t pending_events_shown(const struct query_run *run)
{
    return run->row.arrivals.count < SHOWN_MAX ? (uint32_t)run->row.arrivals.count : SHOWN_MAX;
}

/* The events that were delivered to the run and that no task has consumed. */
static enum pawl_error pending_events_pack(struct query *query, const struct query_run *run)
{
    const struct pending_event *arrivals = run->row.arrivals.elements;
    const size_t count = pending_events_shown(run);
    struct buffer *out = query->scratch;
    if (count == 0)
        return PAWL_OK;
    pack_text(out, "pendingEvents");
    pack_array(out, (uint32_t)count);
    for (size_t i = 0; i < count; i++) {
        struct bytes event;
        TRY(query_value(query, run->id, &run->row.values, arrivals[i].value, &event));
        pack_map(out, 2);
        pack_pair_string(out, "type", value_map_string(event, BYTES_LITERAL("type")));
        pack_pair_string(out, "id",
                         utf8_cut(value_map_string(event, BYTES_LITERAL("id")), NAME_BYTES_MAX));
    }
    return PAWL_OK;
}

static void parent_pack(struct buffer *out, const struct run_row *row)
{
    if (id128_is_none(row->parent.run))
        return;
    pack_pair_id(out, "parent", row->parent.run);
}

static void queue_pack(struct buffer *out, const struct run_row *row)
{
    if (run_was_delayed(row))
        time_pair_pack(out, "startAt", row->start_at_us);
    if (run_is_queued(row))
        pack_pair_id(out, "queuedBehind", row->ahead);
    if (!id128_is_none(row->behind))
        pack_pair_id(out, "nextRun", row->behind);
}

static uint32_t function_pair_count(const struct run_row *row)
{
    const struct code_row *code = run_code(row);
    if (code == NULL)
        return 0;
    return (uint32_t)run_has_continued(row) + (code->state != 0) + (code->oversized_state != 0) +
           (code->accepted.size > 0);
}

static enum pawl_error function_pack(struct query *query, const struct query_run *run)
{
    if (run_has_continued(&run->row))
        pack_pair_id(query->scratch, "continuedAs", run_code(&run->row)->next);
    if (run_code(&run->row) != NULL)
        wf_accepted_arguments_pack(run_code(&run->row), "acceptedArguments", query->scratch);
    return query_state_pack(query, run);
}

static enum pawl_error show_pack(struct query *query, const struct query_run *run)
{
    struct bytes input, result, loops, request;
    struct buffer *out = query->scratch;
    const struct definition *definition = NULL;
    if (!run->row.is_quarantined) /* compiling the definition may be what fails */
        TRY(wf_definition_get(query->engine, &query->rows, &run->row, &definition, query->diag));
    TRY(wf_operations_describe(definition, &run->row, query->arena));
    TRY(query_value(query, run->id, &run->row.values, run->row.input, &input));
    TRY(query_value(query, run->id, &run->row.values, run->row.result, &result));
    TRY(query_loops(query, run, definition, &loops));
    TRY(request_view_make(query, run, AUDIENCE_OPERATOR, NULL, &request));
    const struct omitted omitted[OMITTED_KINDS] = {
        {"steps", past_shown(run->row.step_last)},
        {"compensations", past_shown(run->row.undos.count)},
        {"incidents", past_shown(run->row.incident_last)},
        {"pendingEvents", run_signal_count(&run->row) - pending_events_shown(run)}};
    uint32_t kinds = 0;
    for (size_t i = 0; i < OMITTED_KINDS; i++)
        kinds += omitted[i].count > 0;
    pack_map(out, 15u + query_unknown_pair_count(&run->row) + (run->row.priority != 0) +
                      (kinds > 0) + (run->row.tokens.count > 1) + query_has_attributes(run) +
                      !id128_is_none(run->row.parent.run) + (run->row.context != 0) +
                      (run->row.arrivals.count > 0) + (loops.size > 0) + run_is_queued(&run->row) +
                      !id128_is_none(run->row.behind) + (request.size > 0) +
                      (run->row.baggage.size > 0) + run->row.has_committed +
                      run->row.is_cancel_kept + run_was_delayed(&run->row) +
                      function_pair_count(&run->row));
    query_head_pack(out, run);
    parent_pack(out, &run->row);
    queue_pack(out, &run->row);
    pack_optional_flag(out, "committed", run->row.has_committed);
    pack_optional_flag(out, "cancelKept", run->row.is_cancel_kept);
    if (run->row.priority != 0)
        pack_pair_unsigned(out, "priority", run->row.priority);
    TRY(query_attributes_pack(query, run));
    TRY(positions_pack(out, run, definition));
    pack_value(out, loops);
    if (request.size > 0) {
        pack_text(out, "request");
        pack_value(out, request);
    }
    pack_text(out, "input");
    pack_value(out, input);
    pack_optional_string(out, "baggage", run->row.baggage);
    pack_text(out, run->row.status == RUN_COMPLETED ? "output" : "fault");
    pack_value(out, result);
    TRY(variables_pack(query, run));
    TRY(function_pack(query, run));
    TRY(pending_events_pack(query, run));
    TRY(query_unknown_pack(query, run));
    TRY(steps_pack(query, run));
    TRY(undos_pack(query, run));
    TRY(incidents_pack(query, run));
    omitted_pack(out, omitted, kinds);
    return PAWL_OK;
}

enum pawl_error query_show(struct query *query, const struct query_run *run,
                           struct bytes *answer_out)
{
    size_t begin = query->scratch->size;
    TRY(show_pack(query, run));
    return query_answer_take(query, begin, answer_out);
}
