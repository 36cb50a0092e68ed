#include "workflow/query/people/request_view.h"

#include <assert.h>

#include "proto/value/counted.h"
#include "workflow/query/people/decisions.h"
#include "workflow/query/people/task_view.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/rows/find.h"
#include "workflow/run/forms/claim.h"
#include "workflow/run/forms/submission.h"
#include "workflow/time/time.h"

enum { FIELDS_BYTES_MAX = 128 << 10, TASKS_MAX = 8, HOLDERS_MAX = 16 };

/* The optional members. Each is packed, or empty. */
struct parts {
    struct bytes outcome, fields, schemas, decisions, returns, missed, changes, tasks, holders;
    bool is_truncated, can_withdraw, has_changed_since;
    /* AUDIENCE_DECIDER: the fields are those of this decision. Another person may have entered a
     * value since, such as a salary, which is not for a former candidate. */
    const struct human_task *decided;
    size_t read_bytes; /* of the history, for those fields */
};

/* Of a pause or an incident, a person learns only that the request is stalled. */
static const char *status_of(const struct run_row *row)
{
    if (run_status_is_open(row->status))
        return "running";
    if (row->status == RUN_COMPLETED)
        return "completed";
    return row->status == RUN_FAULTED ? "failed" : "cancelled";
}

/* A version that was deleted, or that has no form, offers nothing. */
static enum pawl_error version_form_get(struct query *query, const struct run_row *row,
                                        struct bytes version, struct request_form *form_out)
{
    struct definition_row definition;
    const enum pawl_error error =
        changes_get_row(&query->rows, TABLE_DEFINITION,
                        key_definition(query->arena, row->namespace_name, row->definition, version),
                        &schema_definition_row, &definition);
    if (error != PAWL_OK || !request_form_read(definition.value, form_out))
        *form_out = (struct request_form){.shows_decisions = false};
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

static enum pawl_error form_get(struct query *query, const struct run_row *row,
                                struct request_form *form_out)
{
    return version_form_get(query, row, row->version, form_out);
}

/* `names` is a list of names, or a map with them as keys. */
static bool is_declared(struct bytes names, struct bytes field)
{
    struct bytes element, name;
    if (value_kind_of(names) == VALUE_MAP)
        return value_map_part(names, field).size > 0;
    for (struct node_elements at = node_elements_of(names); node_element_next(&at, &element);)
        if (value_string(element, &name) && bytes_equal(name, field))
            return true;
    return false;
}

/* Sets `picked` to the declared members of `map`, if it has any. */
static enum pawl_error members_pick(struct query *query, struct bytes map, struct bytes names,
                                    struct bytes *picked)
{
    struct node_pair pair;
    uint32_t count = 0;
    for (struct node_pairs at = node_pairs_of(map); node_pair_next(&at, &pair);)
        count += is_declared(names, pair.key);
    if (count == 0)
        return PAWL_OK;

    const size_t begin = query->scratch->size;
    pack_map(query->scratch, count);
    for (struct node_pairs at = node_pairs_of(map); node_pair_next(&at, &pair);)
        if (is_declared(names, pair.key)) {
            pack_string(query->scratch, pair.key);
            pack_value(query->scratch, pair.value);
        }
    return query_answer_take(query, begin, picked);
}

/* Applies to each member of `fields` its schema in `schemas`. */
static enum pawl_error fields_narrow(struct query *query, struct bytes schemas,
                                     struct bytes *fields)
{
    const size_t begin = query->scratch->size;
    struct node_pairs at = node_pairs_of(*fields);
    pack_map(query->scratch, at.left);
    for (struct node_pair pair; node_pair_next(&at, &pair);) {
        pack_string(query->scratch, pair.key);
        request_field_pack(query->scratch, pair.value, value_map_part(schemas, pair.key));
    }
    return query_answer_take(query, begin, fields);
}

/* A return discards the edits of its round. The person who has caused it did not enter the values
 * that come back, although they are stored with that person's answer. */
static bool is_restoring(const struct request_history *history, const struct field_changes *changes,
                         struct node_pair field)
{
    const struct bytes after = value_map_part(field.value, BYTES_LITERAL("after"));
    const struct request_return *back = history->returns;
    while (back != NULL && back->time_us != changes->time_us)
        back = back->next;
    if (back == NULL || after.size == 0)
        return false;

    for (const struct field_changes *at = history->changes; at != changes; at = at->next) {
        const struct bytes before =
            value_map_part(value_map_part(at->fields, field.key), BYTES_LITERAL("before"));
        if (before.size > 0 && value_equal(before, after))
            return true;
    }
    return false;
}

/* Packs nothing if the change concerns only what the page does not show. */
static enum pawl_error change_pack(struct query *query, const struct request_history *history,
                                   const struct field_changes *changes, struct node_pair field,
                                   struct bytes schema)
{
    struct buffer *out = query->scratch;
    struct bytes values[] = {value_map_part(field.value, BYTES_LITERAL("before")),
                             value_map_part(field.value, BYTES_LITERAL("after"))};
    for (size_t i = 0; i < 2 && values[i].size > 0; i++) {
        const size_t begin = out->size;
        request_field_pack(out, values[i], schema);
        TRY(query_answer_take(query, begin, &values[i]));
    }
    if (schema.size == 0 || (values[0].size > 0 && value_equal(values[0], values[1])))
        return PAWL_OK;

    const struct counted change = counted_map(out);
    pack_pair_string(out, "field", field.key);
    pack_text(out, "changedAt");
    time_pack(changes->time_us, out);
    pack_optional_value(out, "before", values[0]);
    pack_optional_value(out, "after", values[1]);
    pack_optional_flag(out, "byOperator", changes->is_operator_edit);
    pack_optional_flag(out, "restored", is_restoring(history, changes, field));
    counted_close(change);
    return PAWL_OK;
}

static enum pawl_error changes_pack(struct query *query, const struct request_history *history,
                                    uint64_t until_us, struct bytes schemas,
                                    struct bytes *packed_out)
{
    const struct counted list = counted_array(query->scratch);
    const struct field_changes *changes = history->changes;
    struct node_pair field;
    for (; changes != NULL && changes->time_us <= until_us; changes = changes->next)
        for (struct node_pairs at = node_pairs_of(changes->fields); node_pair_next(&at, &field);)
            TRY(change_pack(query, history, changes, field, value_map_part(schemas, field.key)));
    counted_close(list);
    return query_answer_take(query, list.head, packed_out);
}

static enum pawl_error outcome_find(struct query *query, const struct query_run *run,
                                    const struct request_form *form, struct parts *parts)
{
    struct bytes output;
    if (run->row.status != RUN_COMPLETED || form->outcome.size == 0)
        return PAWL_OK;
    TRY(query_value(query, run->id, &run->row.values, run->row.result, &output));
    return members_pick(query, output, form->outcome, &parts->outcome);
}

static enum pawl_error record_find(struct query *query, const struct query_run *run,
                                   const struct request_form *form, struct bytes *record_out)
{
    *record_out = bytes_of(NULL, 0);
    if (form->record.size > 0) {
        TRY(query_value(query, run->id, &run->row.values, run->row.context, record_out));
        *record_out = value_map_part(*record_out, form->record);
    }
    if (record_out->size == 0) /* no task has made the record yet */
        TRY(query_value(query, run->id, &run->row.values, run->row.input, record_out));
    return PAWL_OK;
}

enum pawl_error request_page_find(struct query *query, const struct query_run *run,
                                  struct task_page *page_out)
{
    struct request_form form = {.shows_decisions = false};
    if (run->row.submission.size > 0)
        TRY(form_get(query, &run->row, &form));

    *page_out = (struct task_page){.schemas = form.fields};
    return form.fields.size > 0 ? record_find(query, run, &form, &page_out->record) : PAWL_OK;
}

/* A migration may have changed a label or a currency. The run's version still decides which fields
 * are visible. */
static enum pawl_error schemas_rewind(struct query *query, const struct run_row *row,
                                      struct bytes version, struct request_form *form)
{
    struct request_form decided;
    if (version.size == 0 || bytes_equal(version, row->version))
        return PAWL_OK;

    TRY(version_form_get(query, row, version, &decided));
    return members_pick(query, decided.fields, form->fields, &form->fields);
}

static enum pawl_error record_rewind(struct query *query, const struct query_run *run,
                                     struct bytes schemas, struct parts *parts,
                                     struct bytes *record)
{
    struct past_fields past;
    TRY(past_fields_find(query, run, schemas, *record, parts->decided->decided_us, &past));
    *record = past.record;
    parts->is_truncated |= past.is_truncated;
    parts->has_changed_since = past.is_altered;
    parts->read_bytes = past.read_bytes;
    return PAWL_OK;
}

static enum pawl_error fields_find(struct query *query, const struct query_run *run,
                                   struct request_form *form, struct parts *parts)
{
    struct bytes record = {NULL, 0};
    if (form->fields.size == 0)
        return PAWL_OK;

    TRY(record_find(query, run, form, &record));
    if (parts->decided != NULL)
        TRY(schemas_rewind(query, &run->row, parts->decided->version, form));
    if (parts->decided != NULL && form->record.size > 0)
        TRY(record_rewind(query, run, form->fields, parts, &record));
    TRY(members_pick(query, record, form->fields, &parts->fields));

    if (parts->fields.size + form->fields.size > FIELDS_BYTES_MAX) {
        parts->fields = bytes_of(NULL, 0);
        parts->is_truncated = true;
    } else if (parts->fields.size > 0) {
        parts->schemas = form->fields;
        TRY(fields_narrow(query, form->fields, &parts->fields));
    }
    return PAWL_OK;
}

static enum pawl_error tasks_find(struct query *query, const struct query_run *run,
                                  const struct task_viewer *requester, enum detail detail,
                                  struct parts *parts)
{
    const struct token_row *tokens = run->row.tokens.elements;
    const size_t begin = query->scratch->size;
    struct open_task found = {.run = *run};
    struct bytes tasks;
    uint32_t count = 0;
    for (size_t i = 0; i < run->row.tokens.count && count < TASKS_MAX; i++) {
        found.step = &tokens[i].awaited;
        if (found.step->human.size == 0)
            continue;
        TRY(codec_decode(&schema_human_task, found.step->human, query->arena, &found.task, NULL));
        if (!wf_submission_asks(&run->row, &found.task, requester))
            continue;
        if (detail == DETAIL_WHOLE && count == 0)
            TRY(request_page_find(query, run, &found.page));
        TRY(task_view_pack(query, &found, detail));
        count++;
    }
    if (count == 0)
        return PAWL_OK;

    TRY(query_answer_take(query, begin, &tasks));
    pack_array(query->scratch, count);
    buffer_append(query->scratch, tasks.data, tasks.size);
    return query_answer_take(query, begin, &parts->tasks);
}

/* A task's title is left out, because it may contain a field that the page hides. */
static enum pawl_error holders_find(struct query *query, const struct run_row *row,
                                    struct parts *parts)
{
    struct buffer *out = query->scratch;
    const struct token_row *tokens = row->tokens.elements;
    const struct counted holders = counted_array(out);
    for (size_t i = 0, count = 0; i < row->tokens.count && count < HOLDERS_MAX; i++) {
        struct human_task task;
        if (tokens[i].awaited.human.size == 0)
            continue;
        TRY(codec_decode(&schema_human_task, tokens[i].awaited.human, query->arena, &task, NULL));

        struct bytes claimant;
        TRY(claimant_find(&query->rows, &task, 0, &claimant));

        const struct counted holder = counted_map(out);
        wf_human_names_pack(out, "users", task.users);
        wf_human_names_pack(out, "groups", task.groups);
        pack_optional_string(out, "claimedBy", claimant);
        pack_text(out, "openedAt");
        time_pack(task.opened_us, out);
        counted_close(holder);
        count++;
    }
    counted_close(holders);
    return query_answer_take(query, holders.head, &parts->holders);
}

static void view_pack(struct buffer *out, const struct query_run *run, const struct parts *parts,
                      bool is_whole)
{
    const struct run_row *row = &run->row;
    const bool is_finished = !run_status_is_open(row->status);
    const struct {
        const char *key;
        struct bytes value;
    } optional[] = {{"outcome", parts->outcome},       {"fields", parts->fields},
                    {"fieldSchemas", parts->schemas},  {"decisions", parts->decisions},
                    {"changes", parts->changes},       {"tasks", parts->tasks},
                    {"holders", parts->holders},       {"returns", parts->returns},
                    {"missedDeadlines", parts->missed}};
    const size_t optional_count = sizeof optional / sizeof optional[0];

    const struct counted map = counted_map(out);
    pack_pair_id(out, "id", run->id);
    pack_pair_string(out, "namespace", row->namespace_name);
    pack_pair_string(out, "definition", row->definition);
    pack_pair_string(out, "title", run_request_title(row));
    pack_pair_string(out, "status", bytes_string(status_of(row)));
    pack_text(out, "submittedAt");
    time_pack(row->started_us, out);
    if (is_finished) {
        pack_text(out, "finishedAt");
        time_pack(row->ended_us, out);
    }

    for (size_t i = 0; i < optional_count; i++)
        pack_optional_value(out, optional[i].key, optional[i].value);
    pack_optional_flag(out, "stalled", row->status == RUN_PAUSED);
    pack_optional_flag(out, "cancellable", parts->can_withdraw);
    pack_optional_flag(out, "changedSinceDecision", parts->has_changed_since);
    if (is_whole) {
        pack_pair_string(out, "requestedBy", row->started_by);
        pack_text(out, "truncated");
        pack_bool(out, parts->is_truncated);
    }
    counted_close(map);
}

/* A cancelled run stays open while it drains, cleans up and compensates. */
static bool is_cancelled(const struct run_row *row)
{
    const struct token_row *tokens = row->tokens.elements;
    for (size_t i = 0; i < row->tokens.count; i++)
        if (tokens[i].undoing.is_for_cancel)
            return true;
    return run_is_being_cancelled(row);
}

static struct return_reader reader_of(const struct run_row *row, enum audience audience,
                                      const struct task_viewer *viewer)
{
    if (audience == AUDIENCE_OPERATOR)
        return (struct return_reader){.is_requester = true, .is_colleague = true};

    const bool is_requester = wf_submission_is_of(row, requester_of(viewer));
    return (struct return_reader){.is_requester = is_requester,
                                  .is_colleague = audience == AUDIENCE_CANDIDATE};
}

static enum pawl_error details_find(struct query *query, const struct query_run *run,
                                    enum audience audience, const struct task_viewer *viewer,
                                    struct request_form *form, struct parts *parts)
{
    const bool shows_decisions = audience == AUDIENCE_OPERATOR || form->shows_decisions;
    struct request_history history = {.is_truncated = false};
    struct bytes context = {NULL, 0};
    if (audience == AUDIENCE_OPERATOR && form->fields.size == 0)
        form->fields = value_map_part(form->schema, BYTES_LITERAL("properties"));
    if (shows_decisions || form->record.size > 0)
        TRY(decisions_find(query, run, form->tasks, &history));
    TRY(fields_find(query, run, form, parts));

    if (shows_decisions) {
        parts->decisions = history.decisions;
        TRY(returns_pack(query, history.returns, reader_of(&run->row, audience, viewer),
                         &parts->returns));
        TRY(missed_deadlines_pack(query, &history.missed, &parts->missed));
        parts->is_truncated |= history.missed.is_truncated;
    }
    if (history.changes != NULL)
        TRY(changes_pack(query, &history,
                         parts->decided != NULL ? parts->decided->decided_us : UINT64_MAX,
                         form->fields, &parts->changes));
    parts->is_truncated |= history.is_truncated;

    if (audience == AUDIENCE_REQUESTER && form->shows_holders &&
        run_status_is_open(run->row.status))
        TRY(holders_find(query, &run->row, parts));

    if (form->record.size > 0)
        TRY(query_value(query, run->id, &run->row.values, run->row.context, &context));
    parts->can_withdraw = audience == AUDIENCE_REQUESTER && form->offers_withdrawal &&
                          run_status_is_open(run->row.status) && !is_cancelled(&run->row) &&
                          !run_is_irrevocable(&run->row) && !request_is_binding(form, context);
    return PAWL_OK;
}

static bool is_shown_to_candidates(const struct request_form *form)
{
    return form->fields.size > 0 || form->shows_decisions;
}

static enum pawl_error brief_make(struct query *query, const struct query_run *run,
                                  struct request_form *form, bool wants_fields, struct parts parts,
                                  struct request_brief *brief_out)
{
    if (wants_fields) {
        TRY(fields_find(query, run, form, &parts));
        TRY(outcome_find(query, run, form, &parts));
    }
    *brief_out = (struct request_brief){.title = run_request_title(&run->row),
                                        .requester = run->row.started_by,
                                        .fields = parts.fields,
                                        .schemas = parts.schemas,
                                        .outcome = parts.outcome,
                                        .read_bytes = parts.read_bytes};
    return PAWL_OK;
}

enum pawl_error request_brief_find(struct query *query, const struct query_run *run,
                                   const struct human_task *decided, bool wants_fields,
                                   struct request_brief *brief_out)
{
    struct request_form form;
    *brief_out = (struct request_brief){.title = {NULL, 0}};
    if (run->row.submission.size == 0)
        return PAWL_OK;

    TRY(form_get(query, &run->row, &form));
    return is_shown_to_candidates(&form) ? brief_make(query, run, &form, wants_fields,
                                                      (struct parts){.decided = decided}, brief_out)
                                         : PAWL_OK;
}

enum pawl_error request_brief_of_requester(struct query *query, const struct query_run *run,
                                           struct request_brief *brief_out)
{
    struct request_form form;
    TRY(form_get(query, &run->row, &form));
    return brief_make(query, run, &form, true, (struct parts){.decided = NULL}, brief_out);
}

enum pawl_error request_decisions_find(struct query *query, const struct query_run *run,
                                       struct bytes *decisions_out)
{
    struct request_form form = {.shows_decisions = false};
    struct request_history history = {.is_truncated = false};
    if (run->row.submission.size > 0)
        TRY(form_get(query, &run->row, &form));
    if (form.shows_decisions)
        TRY(decisions_find(query, run, form.tasks, &history));
    *decisions_out = history.decisions;
    return PAWL_OK;
}

static enum pawl_error view_make(struct query *query, const struct query_run *run,
                                 enum audience audience, const struct task_viewer *viewer,
                                 const struct human_task *decided, struct bytes *view_out)
{
    struct request_form form = {.shows_decisions = false};
    struct parts parts = {.decided = decided};
    const bool is_whole = audience != AUDIENCE_LIST;
    *view_out = bytes_of(NULL, 0);
    if (run->row.submission.size == 0)
        return PAWL_OK;

    if (is_whole || run->row.status == RUN_COMPLETED)
        TRY(form_get(query, &run->row, &form));
    if ((audience == AUDIENCE_CANDIDATE || audience == AUDIENCE_DECIDER) &&
        !is_shown_to_candidates(&form))
        return PAWL_OK;

    TRY(outcome_find(query, run, &form, &parts));
    if (is_whole)
        TRY(details_find(query, run, audience, viewer, &form, &parts));
    if (audience == AUDIENCE_LIST || audience == AUDIENCE_REQUESTER)
        TRY(tasks_find(query, run, viewer, is_whole ? DETAIL_WHOLE : DETAIL_LISTED, &parts));

    const size_t begin = query->scratch->size;
    view_pack(query->scratch, run, &parts, is_whole);
    return query_answer_take(query, begin, view_out);
}

enum pawl_error request_view_make(struct query *query, const struct query_run *run,
                                  enum audience audience, const struct task_viewer *viewer,
                                  struct bytes *view_out)
{
    assert(audience != AUDIENCE_DECIDER);
    return view_make(query, run, audience, viewer, NULL, view_out);
}

enum pawl_error request_view_of_decider(struct query *query, const struct query_run *run,
                                        const struct task_viewer *viewer,
                                        const struct human_task *decided, struct bytes *view_out)
{
    return view_make(query, run, AUDIENCE_DECIDER, viewer, decided, view_out);
}
