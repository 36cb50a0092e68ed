#include "workflow/run/eval/run.h"

#include "proto/codec/codec_delta.h"
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/code/pages.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/eval/attributes.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/eval/checkpoint.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/eval/heavy.h"
#include "workflow/run/paging/page_out.h"
#include "workflow/run/repetition/caught.h"
#include "workflow/run/state/retention.h"
#include "workflow/run/state/value.h"
#include "workflow/run/storage/request_record.h"
#include "workflow/run/storage/unknown.h"
#include "workflow/run/undo_pages/undo_pages.h"
#include "workflow/run/warnings/warning.h"

enum pawl_error wf_tokens_open(struct decide *decide, struct run *run)
{
    const struct token_row *rows = run->row.tokens.elements;
    const size_t count = run->row.tokens.count;
    struct token *tokens = arena_room(decide->arena, count * sizeof *tokens);
    if (count == 0)
        return PAWL_E_CORRUPT;
    for (size_t i = 0; i < count; i++) {
        TRY(wf_token_open(&rows[i], &tokens[i]));
        tokens[i].next = i + 1 < count ? &tokens[i + 1] : NULL;
    }
    run->tokens = tokens;
    return PAWL_OK;
}

/* A run is large, so it is built in place. */
enum pawl_error wf_run_load_header(struct decide *decide, struct id128 id, struct run *run_out)
{
    enum { REST_AT = offsetof(struct run, row) + sizeof(struct run_row) };
    static_assert(offsetof(struct run, row) == sizeof id, "only the ID precedes the row");
    const struct run_row *row = &run_out->row;
    TRY(find_header(&decide->changes, id, &run_out->row));
    memset((uint8_t *)run_out + REST_AT, 0, sizeof *run_out - REST_AT);

    run_out->id = id;
    if (run_status_is_open(row->status))
        wf_blame(decide, id);
    run_out->status_before = row->status;
    wf_values_open(decide, run_out);
    run_out->undos = row->undos.elements;
    run_out->undo_count = run_out->undo_capacity = row->undos.count;
    if (run_status_is_open(row->status))
        return wf_tokens_open(decide, run_out);
    run_out->failed = row->tokens;
    return PAWL_OK;
}

enum pawl_error wf_run_load(struct decide *decide, struct id128 id, struct run *run_out)
{
    TRY(wf_run_load_header(decide, id, run_out));
    return wf_run_load_pages(decide, run_out);
}

enum pawl_error wf_run_load_pages(struct decide *decide, struct run *run)
{
    TRY(wf_undos_merge(decide, run, (struct undo_filter){}));
    if (paged_count(&run->row, PAGED_ALL) == 0)
        return PAWL_OK;

    TRY(pages_merge_all(&decide->changes, run->id, &run->row));
    wf_values_open(decide, run);
    return wf_tokens_open(decide, run);
}

static enum pawl_error definition_get(struct decide *decide, const struct run_row *run,
                                      const struct definition **definition_out)
{
    const struct computation *compiled;
    struct bytes row;
    TRY(wf_definition_row(&decide->changes, run, &row));
    const enum pawl_error error = engine_definition(decide->engine, row, decide->arena,
                                                    definition_out, &decide->decision->diag);
    if (error != PAWL_E_NOT_LOADED)
        return error;
    TRY(wf_heavy_compiled(decide, COMPUTE_ROW, run->namespace_name, row, &compiled));
    if (compiled->error != PAWL_OK)
        return diag_fail(&decide->decision->diag, compiled->error, "%s", compiled->diag.text);
    *definition_out = compiled->definition;
    return PAWL_OK;
}

enum pawl_error wf_version_get(struct decide *decide, const struct run_row *row,
                               const struct definition **definition_out)
{
    const enum pawl_error error = definition_get(decide, row, definition_out);
    if (error != PAWL_E_NOT_FOUND)
        return error;
    return wf_reject(decide, error,
                     REASON_WITH(decide->arena, DEFINITION_NOT_FOUND,
                                 named_text("definition", row->definition),
                                 named_text("version", row->version)),
                     "the definition '%.*s' has no version '%.*s'", (int)row->definition.size,
                     (const char *)row->definition.data, (int)row->version.size,
                     (const char *)row->version.data);
}

enum pawl_error wf_version_resolve(struct decide *decide, struct bytes namespace_name,
                                   struct bytes name, struct bytes *version)
{
    const struct bytes asked = *version;
    struct bytes latest;
    const enum pawl_error error = changes_get(
        &decide->changes, TABLE_LATEST, key_name(decide->arena, namespace_name, name), &latest);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    if (!bytes_have_prefix(latest, asked) ||
        !bytes_have_prefix(bytes_of(latest.data + asked.size, latest.size - asked.size),
                           BYTES_LITERAL("+dev.")))
        return PAWL_OK;

    /* A version that was deployed under exactly this number keeps its meaning. */
    struct bytes row;
    const struct run_row run = {
        .namespace_name = namespace_name, .definition = name, .version = asked};
    const enum pawl_error exact = wf_definition_row(&decide->changes, &run, &row);
    if (exact == PAWL_E_NOT_FOUND)
        *version = latest;
    return exact == PAWL_E_NOT_FOUND ? PAWL_OK : exact;
}

static struct msg_definition version_of(const struct run_row *row)
{
    return (struct msg_definition){row->namespace_name, row->definition, row->version};
}

bool wf_version_is_quarantined(const struct decide *decide, const struct run_row *row)
{
    const struct quarantined_versions *quarantined = decide->context->quarantined;
    const struct msg_definition version = version_of(row);
    for (size_t i = 0; quarantined != NULL && i < quarantined->count; i++)
        if (quarantined->sums[i] == wf_version_sum(&version))
            return true;
    return false;
}

/* An operator can still migrate a run to another version. */
static enum pawl_error version_screen(struct decide *decide, const struct run *run)
{
    const struct command *command = decide->command;
    if (!wf_version_is_quarantined(decide, &run->row) ||
        (command->kind == CMD_CONTROL && command->control.act == CONTROL_MIGRATE))
        return PAWL_OK;
    decide->is_version_quarantined = decide->context->quarantined->aborts;
    if (decide->is_version_quarantined)
        return PAWL_E_NOT_LOADED; /* no caller handles this error; wf_decide concludes */
    return diag_fail(
        &decide->decision->diag, PAWL_E_INTERNAL,
        "version %.*s of '%.*s' is quarantined after repeated crashes; the request "
        "was not applied; use another version, or have an operator unblock the cluster",
        TEXT_OF(run->row.version), TEXT_OF(run->row.definition));
}

enum pawl_error wf_version_enter(struct decide *decide, const struct run *run)
{
    const struct command_context *context = decide->context;
    if (context->version_at_work != NULL)
        *context->version_at_work = version_of(&run->row);
    return context->quarantined != NULL ? version_screen(decide, run) : PAWL_OK;
}

void wf_run_resume_work(struct decide *decide, const struct run *run)
{
    const struct code_row *code = run_code(&run->row);
    wf_blame(decide, run->id);
    decide->decision->draft.preferred = code != NULL ? &code->worker : NULL;
}

enum pawl_error wf_code_begin(struct decide *decide, struct run *run)
{
    if (run->row.code.count == 0)
        run->row.code = (struct list){ARENA_NEW(decide->arena, struct code_row), 1};
    return PAWL_OK;
}

enum pawl_error wf_run_define(struct decide *decide, struct run *run)
{
    if (run->row.is_quarantined) { /* no caller handles this error; wf_decide concludes */
        decide->quarantined = run->id;
        return PAWL_E_NOT_LOADED;
    }
    TRY(wf_version_enter(decide, run));
    TRY(wf_version_get(decide, &run->row, &run->definition));
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        for (uint32_t i = 0; i < token->frame_count; i++)
            if (token->frames[i].task >= run->definition->task_count)
                return PAWL_E_CORRUPT;

    if (run->definition->keeps_record && run->row.submission.size > 0 &&
        run->journaled_context.size == 0)
        TRY(wf_value_get(decide, run, run->row.context, &run->journaled_context));

    decide->decision->draft.preferred = NULL;
    if (run->row.code.count == 0)
        return PAWL_OK;
    decide->decision->draft.preferred = &run_code(&run->row)->worker;
    return wf_operations_describe(run->definition, &run->row, decide->arena);
}

enum pawl_error wf_run_begin(struct decide *decide, struct run *run)
{
    run->is_new = true;
    run->tokens = ARENA_NEW(decide->arena, struct token);
    return PAWL_OK;
}

/* Where the run is goes into its header. */
static void tokens_finish(struct decide *decide, struct run *run)
{
    size_t count = 0;
    run->row.tokens = run->failed;
    if (!run_status_is_open(run->row.status))
        return;
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        count++;
    struct token_row *rows = arena_room(decide->arena, count * sizeof *rows);
    run->row.tokens = (struct list){rows, count};
    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        *rows = token->row;
        if (rows->is_postponed) /* the mark ends with the wait, however that ends */
            rows->is_postponed = branch_awaits_retry(rows);
        rows++->frames = (struct list){token->frames, token->frame_count};
    }
}

/* An open run is paused as long as a person has it so, or an incident stops one of its tokens. */
static enum pawl_error status_settle(struct decide *decide, struct run *run)
{
    const bool was_paused = run->row.status == RUN_PAUSED;
    bool is_paused = run_is_paused_by_operator(&run->row) || run_own_incident(&run->row) != 0;
    if (!run_status_is_open(run->row.status))
        return PAWL_OK;
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        is_paused |= token_row_has_incident(&token->row);
    run->row.status = is_paused ? RUN_PAUSED : RUN_RUNNING;
    const struct journal_event event = {.kind = EV_WORKFLOW_RESUMED};
    return was_paused && !is_paused ? wf_journal(decide, run, &event) : PAWL_OK;
}

static struct bytes header_encode(struct decide *decide, struct run_row *row)
{
    const struct bytes workflow_id = row->workflow_id;
    if (row->is_unnamed)
        row->workflow_id = bytes_of(NULL, 0);
    const struct bytes header = wf_encode(decide, &schema_run_row, row);
    row->workflow_id = workflow_id;
    return header;
}

/* Moves operations and compensations into pages, and encodes lanes as deltas, in a copy. */
static enum pawl_error paged_header_encode(struct decide *decide, struct id128 id,
                                           struct run_row *row, struct bytes *header_out)
{
    struct run_row stored = *row;
    if (row->code.count > 0)
        TRY(wf_page_out(decide, id, row, &stored));
    TRY(undo_pages_store(&decide->changes, id, row,
                         decide->context->level >= LEVEL_HIGHER_LIMITS &&
                             !decide->context->keeps_headers_whole,
                         &stored));
    if (row->has_lanes && stored.tokens.count > 1) {
        const size_t begin = decide->scratch->size;
        codec_deltas_encode(&schema_token, stored.tokens, decide->scratch);
        TRY(wf_scratch_take(decide, begin, &stored.lanes));
        stored.tokens = (struct list){NULL, 0};
    }
    *header_out = header_encode(decide, &stored);
    return PAWL_OK;
}

enum pawl_error wf_header_put(struct decide *decide, struct id128 id, struct run_row *row,
                              bool is_new)
{
    TRY(wf_search_concerns(decide, id, row));

    struct bytes header;
    if (row->has_lanes || row->code.count > 0 || row->undos.count > 0 || row->undo_pages.count > 0)
        TRY(paged_header_encode(decide, id, row, &header));
    else
        header = header_encode(decide, row);
    TRY(wf_quota_count(decide, id, row, header.size, is_new));
    return (is_new ? changes_put_new : changes_put)(&decide->changes, TABLE_INSTANCE,
                                                    key_run(decide->arena, id), header);
}

/* A title that fails does not affect the run. */
static enum pawl_error title_renew(struct decide *decide, struct run *run)
{
    const struct definition *definition = run->definition;
    const struct fault fault = decide->fault;
    struct bytes input, title = value_null;
    struct place place = {.token = NULL};
    TRY(wf_value_get(decide, run, run->row.input, &input));
    TRY(wf_record_title_input(decide, definition->value, input, run->journaled_context,
                              &place.dot));

    enum pawl_error error = PAWL_OK;
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    if (definition->request_title != NULL)
        error = wf_render(decide, run, &place, definition->request_title, &title);
    decide->fault = fault;
    if (error != PAWL_E_EXPRESSION)
        TRY(error);

    const struct bytes requester = bytes_of(run->row.submission.data, sizeof(struct id128));
    return wf_record_submission(decide, definition->value, requester,
                                error == PAWL_OK ? title : value_null, &run->row.submission);
}

/* Notes the changed fields of a request for the next journal record, its title and its outcome. */
static enum pawl_error request_note(struct decide *decide, struct run *run)
{
    const struct bytes before = run->journaled_context;
    struct bytes output;
    if (run->definition == NULL)
        return PAWL_OK;

    if (run->row.status == RUN_COMPLETED && run->status_before != RUN_COMPLETED) {
        TRY(wf_value_get(decide, run, run->row.result, &output));
        run->row.request_outcome = wf_record_outcome(run->definition->value, output);
    }

    run->changed_fields = bytes_of(NULL, 0);
    if (!run->definition->keeps_record || run->event_count == 0)
        return PAWL_OK;
    TRY(wf_value_get(decide, run, run->row.context, &run->journaled_context));

    /* `onMigrate` came with 0.7.0, so older definitions keep their first title. A
     * migration or a fork can change the title without changing the record. */
    if (run->definition->on_migrate != NULL && run->reliving == NULL &&
        (decide->command->kind == CMD_CONTROL || !bytes_equal(before, run->journaled_context)))
        TRY(title_renew(decide, run));

    return wf_record_compare(decide, run->definition->value, before, run->journaled_context,
                             &run->changed_fields);
}

static enum pawl_error history_write(struct decide *decide, struct run *run)
{
    if (run->warnings != NULL)
        TRY(wf_warnings_record(decide, run));
    return wf_journal_write(decide, run);
}

enum pawl_error wf_run_tell(struct decide *decide, struct run *run)
{
    if (run->row.submission.size > 0)
        TRY(request_note(decide, run));
    TRY(status_settle(decide, run));
    return history_write(decide, run);
}

enum pawl_error wf_run_finish(struct decide *decide, struct run *run)
{
    if (run->unknowns != NULL) {
        TRY(wf_unknowns_store(decide, run));
        if (run->row.status == run->status_before)
            TRY(wf_expiry_renew(decide, run->id, &run->row));
    }
    if (run->caught != NULL)
        TRY(wf_caught_store(decide, run));
    if (run->row.submission.size > 0)
        TRY(request_note(decide, run));
    TRY(wf_values_finish(decide, run));
    TRY(status_settle(decide, run));
    TRY(wf_index_move(decide, run->id, &run->row, run->status_before, run->row.status));
    TRY(history_write(decide, run));
    tokens_finish(decide, run);
    if (run->row.checkpoints.count > 0)
        TRY(wf_checkpoints_sweep(decide, run));
    run->row.undos = (struct list){run->undos, run->undo_count};
    return wf_header_put(decide, run->id, &run->row, run->is_new);
}

static struct bytes listed_key(struct decide *decide, const struct run *run, uint32_t number,
                               const struct incident_row *incident)
{
    const struct incident_place stopped = {
        .cause = incident_cause(run->row.definition, incident), .run = run->id, .incident = number};
    return key_stopped(decide->arena, run->row.namespace_name, &stopped);
}

static bool stops_reported_write(const struct decide *decide, const struct incident_row *incident)
{
    return doubt_unpack(incident->doubt).check == DOUBT_REPEATED_WRITE &&
           decide->command->kind == CMD_STEP_REPORT &&
           decide->command->report.step == incident->step;
}

static enum pawl_error incident_put(struct decide *decide, struct run *run, struct token *token,
                                    struct incident_row *incident)
{
    const uint32_t number = token->row.incident = ++run->row.incident_last;
    struct journal_event event = {.kind = EV_INCIDENT_RAISED,
                                  .task = incident->pointer,
                                  .step = incident->step,
                                  .value = incident->doubt,
                                  .detail = incident->detail};
    /* A replay cannot tell from the next events whether the error of a stopped `catch` is final.
     * A write stops only where it would have been retried. */
    event.is_retryable =
        (branch_kept_error(&token->row).doubted == DOUBTED_HANDLER && !decide->fault.is_final) ||
        stops_reported_write(decide, incident);
    run->stopped_by = incident->detail;
    TRY(wf_journal_at(decide, run, token, &event));
    incident->original_task = run->events[run->event_count - 1].original_task;
    if (!WF_MUTANT(INCIDENT_UNTOLD)) /* whoever waits for its result is told */
        TRY(wf_decision_closed(decide, run->id));
    if (incident->is_listed)
        TRY(changes_put_new(&decide->changes, TABLE_STOPPED,
                            listed_key(decide, run, number, incident), bytes_of(NULL, 0)));
    return changes_put_row(&decide->changes, TABLE_INCIDENT,
                           key_run_number(decide->arena, run->id, number), &schema_incident_row,
                           incident, true);
}

enum pawl_error wf_incident_resolve(struct decide *decide, struct run *run, struct token *token)
{
    struct incident_row incident;
    const uint32_t number = token->row.incident;
    const struct bytes key = key_run_number(decide->arena, run->id, number);
    if (number == 0)
        return PAWL_OK;
    token->row.incident = 0;
    token->row.is_attended = false;
    run->has_resolved = true;
    TRY(changes_get_row(&decide->changes, TABLE_INCIDENT, key, &schema_incident_row, &incident));
    if (incident.is_listed)
        TRY(changes_delete(&decide->changes, TABLE_STOPPED,
                           listed_key(decide, run, number, &incident)));
    token->resolved_doubt = doubt_unpack(incident.doubt).id;
    incident.resolved_us = decide->context->now_us;
    const struct journal_event event = {.kind = EV_INCIDENT_RESOLVED,
                                        .task = incident.pointer,
                                        .original_task = incident.original_task.size > 0
                                                             ? incident.original_task
                                                             : incident.pointer,
                                        .step = incident.step};
    TRY(wf_journal_at(decide, run, token, &event));
    return changes_put_row(&decide->changes, TABLE_INCIDENT, key, &schema_incident_row, &incident,
                           false);
}

void wf_deadline_keep(const struct decide *decide, struct run *run, const struct token *token)
{
    if (token->frame_count > 0 && token->frames[0].timeout_us != 0 &&
        decide->context->level >= LEVEL_OVERDUE_RUNS)
        run->row.stopped_deadline_us = token->frames[0].timeout_us;
}

enum pawl_error wf_timeouts_stop(struct decide *decide, struct run *run, struct token *token)
{
    wf_deadline_keep(decide, run, token);
    for (uint32_t i = 0; i < token->frame_count; i++)
        TRY(wf_frame_timers_clear(decide, run, &token->frames[i]));
    for (struct token *other = run->tokens; other != NULL; other = other->next)
        for (uint32_t i = wf_frames_shared(token, other); i-- > 0;) {
            other->frames[i].timeout_us = other->frames[i].attempt_us = 0;
            other->frames[i].timeout_timer = other->frames[i].attempt_timer = 0;
        }
    return PAWL_OK;
}

/* Records decide->fault in the kinds of incident that an error raises. */
static void error_note(const struct decide *decide, struct incident_row *incident)
{
    enum { TEXT_BYTES_KEPT = 256 };
    const struct problem *problem = &decide->fault.problem;
    const bool has_error = bytes_equal(incident->kind, BYTES_LITERAL("fault")) ||
                           bytes_equal(incident->kind, BYTES_LITERAL("compensation-exhausted"));
    if (!has_error)
        return;

    incident->error_type = utf8_cut(problem->type, TEXT_BYTES_KEPT);
    incident->error_title = utf8_cut(problem->title, TEXT_BYTES_KEPT);
    incident->error_status = (uint32_t)problem->status;
}

static enum pawl_error incident_open(struct decide *decide, struct run *run, struct token *token,
                                     struct incident_row incident)
{
    incident.raised_us = decide->context->now_us;
    incident.step = token->row.step;
    incident.is_listed = true;
    error_note(decide, &incident);
    TRY(incident_put(decide, run, token, &incident));

    struct journal_event event = {
        .kind = EV_WORKFLOW_PAUSED, .task = incident.pointer, .detail = incident.detail};
    return wf_journal_at(decide, run, token, &event);
}

enum pawl_error wf_incident_raise(struct decide *decide, struct run *run, struct token *token,
                                  const char *kind, struct bytes pointer, struct bytes detail)
{
    return incident_open(
        decide, run, token,
        (struct incident_row){.kind = bytes_string(kind), .pointer = pointer, .detail = detail});
}

enum pawl_error wf_incident_raise_doubt(struct decide *decide, struct run *run, struct token *token,
                                        struct bytes pointer, struct bytes detail)
{
    const struct bytes stopped_by = run->stopped_by;
    const size_t begin = decide->scratch->size;
    struct incident_row incident = {
        .kind = BYTES_LITERAL(DOUBT_INCIDENT_KIND), .pointer = pointer, .detail = detail};
    doubt_pack(decide->doubt, decide->scratch);
    TRY(wf_scratch_take(decide, begin, &incident.doubt));
    TRY(incident_open(decide, run, token, incident));

    /* A retry is rejected if it sets `stopped_by`, but one that meets another doubt is progress. */
    if (token->resolved_doubt != decide->doubt->id)
        run->stopped_by = stopped_by;
    return PAWL_OK;
}

enum pawl_error wf_run_pause(struct decide *decide, struct run *run, struct token *token,
                             const char *kind, struct bytes pointer, struct bytes detail)
{
    TRY(wf_timeouts_stop(decide, run, token));
    wf_token_wait(token, BRANCH_STOPPED);
    return wf_incident_raise(decide, run, token, kind, pointer, detail);
}
