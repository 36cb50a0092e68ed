/* Reads over a view: which run is meant, and which answer is wanted. */
#include "workflow/query/query.h"

#include "proto/memory/arena_try.h"
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "proto/repairs/repair_options.h"
#include "proto/streams/follow_cursor.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/problem.h"
#include "workflow/query/code/fresh_state.h"
#include "workflow/query/code/used_functions.h"
#include "workflow/query/effects/lasting_work.h"
#include "workflow/query/large/chunk_get.h"
#include "workflow/query/live/live.h"
#include "workflow/query/scan/answer.h"
#include "workflow/query/scan/descendants.h"
#include "workflow/query/scan/recovery.h"
#include "workflow/query/scan/version_uses.h"
#include "workflow/query/usage/event_mentions.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/rows/code/lineage.h"
#include "workflow/rows/find.h"
#include "workflow/rows/mutant.h"
#include "workflow/rows/planted.h"
#include "workflow/run/eval/cache.h"

static enum pawl_error newest_run(struct query *query, const struct msg_target *target,
                                  struct id128 *id_out)
{
    struct bytes namespace_name = target->namespace_name;
    if (namespace_name.size == 0)
        namespace_name = BYTES_LITERAL("default");
    if (target->workflow_id.size == 0)
        return diag_fail(query->diag, PAWL_E_INVALID, "missing run id or workflow id");
    if (target->workflow_id.size > WORKFLOW_ID_BYTES_MAX)
        return diag_fail(query->diag, PAWL_E_INVALID, "a workflow ID can have at most %d bytes",
                         WORKFLOW_ID_BYTES_MAX);
    if (namespace_name.size > NAME_BYTES_MAX)
        return diag_fail(query->diag, PAWL_E_INVALID, "a name can have at most %d bytes",
                         NAME_BYTES_MAX);
    if (id128_is_none(target->started_run))
        return find_addressed(&query->rows, namespace_name, target->workflow_id, id_out);
    TRY(find_in_lineage(&query->rows, namespace_name, target->workflow_id, target->started_run,
                        id_out));
    return find_under_id(&query->rows, *id_out, target->workflow_id);
}

static enum pawl_error run_name(struct query *query, const struct msg_target *target,
                                struct id128 *id_out)
{
    *id_out = target->run;
    return id128_is_none(target->run) ? newest_run(query, target, id_out)
                                      : find_under_id(&query->rows, *id_out, target->workflow_id);
}

static struct reason failure_reason(struct query *query, enum run_status status)
{
    return REASON_WITH(query->arena, WORKFLOW_FAILED,
                       named_string("status", run_status_name((uint8_t)status)));
}

/* It was ended from outside. */
static enum pawl_error ended_answer(struct query *query, struct reason reason,
                                    const struct problem *problem, struct bytes *answer_out)
{
    size_t begin = query->scratch->size;
    problem_pack(problem, query->scratch);
    TRY(query_answer_take(query, begin, answer_out));
    return query_fail(query, PAWL_E_WORKFLOW_FAILED, reason, "%.*s", (int)problem->detail.size,
                      (const char *)problem->detail.data);
}

static enum pawl_error cancelled_answer(struct query *query, struct id128 run,
                                        struct bytes *answer_out)
{
    struct problem cancelled = {
        .type = BYTES_INITIAL(PROBLEM_TYPE_CANCELLED),
        .status = 499,
        .title = BYTES_INITIAL("Cancelled"),
        .detail = BYTES_INITIAL("the run was cancelled; its history lists the compensations")};
    struct run_row row;
    TRY(find_run(&query->rows, run, &row));
    if (!row.has_committed)
        return ended_answer(query, failure_reason(query, RUN_CANCELLED), &cancelled, answer_out);

    cancelled.detail =
        BYTES_LITERAL("the run was cancelled, but too late for the work that it has committed");
    return ended_answer(query,
                        REASON_WITH(query->arena, WORKFLOW_FAILED,
                                    named_string("status", "cancelled"),
                                    named_flag("committed", true)),
                        &cancelled, answer_out);
}

static enum pawl_error fault_tell(struct query *query, struct bytes fault)
{
    struct problem problem;
    problem_unpack(fault, &problem);
    const struct bytes reason = problem_reason(&problem);
    return query_fail(query, PAWL_E_WORKFLOW_FAILED, failure_reason(query, RUN_FAULTED), "%s: %.*s",
                      pawl_error_text(PAWL_E_WORKFLOW_FAILED), (int)reason.size,
                      reason.size > 0 ? (const char *)reason.data : "");
}

/* Whoever waits for the end is told when only a person can bring it about. */
static enum pawl_error query_open(struct query *query, struct id128 run, bool is_told)
{
    struct run_row row;
    struct incident_row incident;
    uint32_t number = 0;
    if (is_told)
        TRY(find_header(&query->rows, run, &row));
    const struct token_row *tokens = is_told ? row.tokens.elements : NULL;
    for (size_t i = 0; is_told && i < row.tokens.count; i++)
        number = tokens[i].incident != 0 ? tokens[i].incident : number;
    if (is_told && run_own_incident(&row) != 0)
        number = run_own_incident(&row);
    if (number == 0) { /* every wait for a result gets here, and formatting is expensive */
        if (query->diag != NULL)
            strcpy(query->diag->text, "the run has not finished");
        return PAWL_E_NOT_READY;
    }
    TRY(changes_get_row(&query->rows, TABLE_INCIDENT, key_run_number(query->arena, run, number),
                        &schema_incident_row, &incident));
    return query_fail(query, PAWL_E_INCIDENT_OPEN,
                      REASON_WITH(query->arena, INCIDENT_OPEN, named_number("incident", number),
                                  named_text("incidentKind", incident.kind)),
                      "an operator must resolve incident %u: %.*s", number,
                      (int)incident.detail.size, (const char *)incident.detail.data);
}

static enum pawl_error query_result(struct query *query, struct id128 run,
                                    const struct ending *ending, bool is_told,
                                    struct bytes *answer_out)
{
    static const struct problem terminated = {
        .type = BYTES_INITIAL("https://pawl.dev/errors/terminated"),
        .status = 499,
        .title = BYTES_INITIAL("Terminated"),
        .detail = BYTES_INITIAL("the run was terminated")};
    switch ((enum run_status)ending->status) {
    case RUN_RUNNING:
        return query_open(query, run, false);
    case RUN_PAUSED:
        return query_open(query, run, is_told);
    case RUN_TERMINATED:
        return ended_answer(query, failure_reason(query, RUN_TERMINATED), &terminated, answer_out);
    case RUN_CANCELLED:
        return cancelled_answer(query, run, answer_out);
    case RUN_COMPLETED:
        return query_value(query, run, &ending->values, ending->result, answer_out);
    case RUN_FAULTED:
    case RUN_FORGOTTEN: /* never found */
        break;
    }
    TRY(query_value(query, run, &ending->values, ending->result, answer_out));
    return fault_tell(query, *answer_out);
}

/* Returns PAWL_E_NOT_READY, and the answer too, while the run is open. */
static enum pawl_error query_await(struct query *query, const struct query_run *run, bool is_told,
                                   struct bytes *answer_out)
{
    const struct run_row *row = &run->row;
    const struct ending ending = {
        .status = row->status, .result = row->result, .values = row->values};
    struct bytes result = {NULL, 0};
    const enum pawl_error error = query_result(query, run->id, &ending, is_told, &result);
    const bool is_open = error == PAWL_E_NOT_READY;
    if (error != PAWL_OK && error != PAWL_E_WORKFLOW_FAILED && !is_open)
        return error;
    struct buffer *out = query->scratch;
    const size_t begin = out->size;
    const bool is_too_late = row->status == RUN_CANCELLED && row->has_committed;
    pack_map(out, (is_open ? 4u : 5u) + is_too_late);
    pack_pair_string(out, "namespace", row->namespace_name);
    pack_pair_string(out, "workflowId", row->workflow_id);
    pack_pair_id(out, "run", run->id);
    pack_text(out, "status");
    pack_text(out, query_status(row));
    pack_optional_flag(out, "committed", is_too_late);
    if (!is_open) {
        pack_text(out, error == PAWL_OK ? "output" : "fault");
        pack_value(out, result);
    }
    TRY(query_answer_take(query, begin, answer_out));
    return is_open ? PAWL_E_NOT_READY : PAWL_OK;
}

/* Namespaces separate: a run is not to be seen from another one. */
static bool is_of_namespace(const struct msg_target *target, struct bytes namespace_name)
{
    return target->namespace_name.size == 0 || bytes_equal(target->namespace_name, namespace_name);
}

/* The run's row, of which a result needs only how it begins. */
static enum pawl_error run_find(struct query *query, enum request_kind kind,
                                const struct msg_target *target, struct query_run *run_out,
                                struct ending *ending_out)
{
    TRY(run_name(query, target, &run_out->id));
    if (kind == REQUEST_RESULT) {
        TRY(find_ending(&query->rows, run_out->id, ending_out));
        return is_of_namespace(target, ending_out->namespace_name) ? PAWL_OK : PAWL_E_NOT_FOUND;
    }
    TRY(find_run(&query->rows, run_out->id, &run_out->row));
    return is_of_namespace(target, run_out->row.namespace_name) ? PAWL_OK : PAWL_E_NOT_FOUND;
}

static enum pawl_error run_missed(struct query *query, const struct msg_target *target)
{
    char run[37];
    const struct bytes space =
        target->namespace_name.size > 0 ? target->namespace_name : BYTES_LITERAL("default");
    const struct id128 id = id128_is_none(target->run) ? target->started_run : target->run;
    id128_format(id, run);
    if (!id128_is_none(id))
        return query_fail(query, PAWL_E_NOT_FOUND,
                          REASON_WITH(query->arena, RUN_NOT_FOUND, named_string("run", run)),
                          "there is no run %s", run);
    return query_fail(query, PAWL_E_NOT_FOUND,
                      REASON_WITH(query->arena, WORKFLOW_NOT_FOUND,
                                  named_text("workflowId", target->workflow_id)),
                      "there is no workflow \"%.*s\" in namespace \"%.*s\"",
                      (int)target->workflow_id.size, (const char *)target->workflow_id.data,
                      (int)space.size, (const char *)space.data);
}

/* Replaces a run that has continued with the last run of its chain. That is usually the newest one
 * of the workflow ID, which spares reading those in between. */
static enum pawl_error chain_follow(struct query *query, struct query_run *run)
{
    struct query_run newest;
    if (!run_has_continued(&run->row))
        return PAWL_OK;

    const struct code_row *code = run_code(&run->row);
    enum pawl_error error =
        find_workflow(&query->rows, run->row.namespace_name, run->row.workflow_id, &newest.id);
    if (error == PAWL_OK)
        error = find_run(&query->rows, newest.id, &newest.row);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);
    if (error == PAWL_OK && newest.row.code.count > 0 &&
        id128_equal(run_code(&newest.row)->first,
                    id128_is_none(code->first) ? run->id : code->first))
        *run = newest;

    while (run_has_continued(&run->row)) {
        run->id = run_code(&run->row)->next;
        TRY(find_run(&query->rows, run->id, &run->row));
    }
    return PAWL_OK;
}

/* Of the completed runs, only one that has continued can lack a result. */
static enum pawl_error outcome_find(struct query *query, enum request_kind kind,
                                    struct query_run *run, struct ending *ending)
{
    if (kind == REQUEST_AWAIT || kind == REQUEST_STATE)
        return chain_follow(query, run);
    if (kind != REQUEST_RESULT || ending->status != RUN_COMPLETED || ending->result != 0)
        return PAWL_OK;

    TRY(find_run(&query->rows, run->id, &run->row));
    TRY(chain_follow(query, run));
    return find_ending(&query->rows, run->id, ending);
}

/* Finds the last run of the workflow that the target's run belongs to. Retention may have deleted
 * that run while its continuations go on, so the workflow ID is tried first. */
static enum pawl_error followed_find(struct query *query, const struct msg_target *target,
                                     struct query_run *run_out)
{
    struct ending unused;
    if (target->workflow_id.size > 0 && !id128_is_none(target->run)) {
        const struct msg_target by_id = {.namespace_name = target->namespace_name,
                                         .workflow_id = target->workflow_id};
        const enum pawl_error error = run_find(query, REQUEST_FOLLOW, &by_id, run_out, &unused);
        if (error == PAWL_OK && id128_equal(query_first_run(run_out), target->run))
            return chain_follow(query, run_out);
        if (error != PAWL_E_NOT_FOUND)
            TRY(error);
    }

    TRY(run_find(query, REQUEST_FOLLOW, target, run_out, &unused));
    return chain_follow(query, run_out);
}

/* A reader that resumes stays with its workflow, even if another one has the ID by now. */
static enum pawl_error follow_query(struct query *query, struct bytes body,
                                    struct bytes *answer_out, struct id128 *run_out)
{
    struct msg_target target;
    struct follow_cursor cursor;
    TRY(codec_decode(&schema_target, body, query->arena, &target, query->diag));
    TRY(follow_cursor_parse(target.after, &cursor, query->diag));
    const bool is_by_id = id128_is_none(target.run);
    if (is_by_id)
        target.run = cursor.first;
    if (is_by_id && target.namespace_name.size == 0) /* as in wf_query_scope */
        target.namespace_name = BYTES_LITERAL("default");

    struct query_run run;
    enum pawl_error error = followed_find(query, &target, &run);
    bool is_foreign = error == PAWL_OK && target.after.size > 0 &&
                      !id128_equal(cursor.first, query_first_run(&run));
    if (error == PAWL_E_NOT_FOUND && is_by_id && target.after.size > 0) {
        const struct msg_target by_run = {.namespace_name = target.namespace_name,
                                          .run = cursor.first};
        error = followed_find(query, &by_run, &run);
        is_foreign = error == PAWL_OK;
    }
    if (is_foreign)
        return diag_fail(query->diag, PAWL_E_INVALID, "the event ID belongs to another workflow");
    if (error == PAWL_E_NOT_FOUND)
        return run_missed(query, &target);
    TRY(error);
    if (run_out != NULL)
        *run_out = run.id;

    struct bytes outcome = {NULL, 0};
    error = query_await(query, &run, false, &outcome);
    if (error != PAWL_E_NOT_READY)
        TRY(error);
    return query_live(query, &run, outcome, answer_out);
}

static enum pawl_error target_query(struct query *query, enum request_kind kind, struct bytes body,
                                    struct bytes *answer_out, struct id128 *run_out)
{
    struct msg_target target;
    struct query_run run;
    struct ending ending;
    TRY(codec_decode(&schema_target, body, query->arena, &target, query->diag));
    enum pawl_error error = run_find(query, kind, &target, &run, &ending);
    if (error == PAWL_OK)
        error = outcome_find(query, kind, &run, &ending);
    if (error == PAWL_E_NOT_FOUND)
        return run_missed(query, &target);
    TRY(error);
    if (run_out != NULL)
        *run_out = run.id;
    if (kind == REQUEST_RESULT)
        return query_result(query, run.id, &ending, target.is_told, answer_out);
    if (kind == REQUEST_AWAIT)
        return query_await(query, &run, target.is_told, answer_out);
    if (kind == REQUEST_REPLY) {
        error = query_reply(query, &run, &target, answer_out);
        if (run_out != NULL)
            *run_out = run.id;
        return error;
    }
    if (kind == REQUEST_STATE)
        return query_fresh_state(query, &run, target.asked_us, answer_out);
    if (kind == REQUEST_SHOW)
        return query_show(query, &run, answer_out);
    if (kind == REQUEST_WHY)
        return query_why(query, &run, answer_out);
    return query_history(query, &run, &target, answer_out);
}

/* A command that needs more than decisions read: what it asks for of a run. */
static enum pawl_error control_query(struct query *query, struct bytes body,
                                     struct bytes *answer_out)
{
    struct msg_control control;
    struct query_run run;
    struct ending ending;
    uint32_t work = 0;
    TRY(codec_decode(&schema_control, body, query->arena, &control, query->diag));
    struct msg_target target = {.namespace_name = control.namespace_name.size > 0
                                                      ? control.namespace_name
                                                      : BYTES_LITERAL("default"),
                                .workflow_id = control.workflow_id,
                                .run = control.run};
    TRY(control_started_run(&control, &target.started_run, query->diag));
    const enum pawl_error error = run_find(query, REQUEST_CONTROL, &target, &run, &ending);
    if (error == PAWL_E_NOT_FOUND)
        return run_missed(query, &target);
    TRY(error);
    if (control_needs_descendants(&control))
        return descendants_find(&query->rows, run.id,
                                control.act == CONTROL_DELETE_WITH_CHILDREN &&
                                    !WF_MUTANT(ERASE_CHILD_LEFT),
                                &work, answer_out);
    if (control.act == CONTROL_MIGRATE)
        return recovery_find(query->engine, &query->rows, run.id, &control, &work, answer_out);
    if (control.act == CONTROL_CANCEL)
        return query_lasting_work(query, &run, answer_out);
    if (control.task.size == 0)
        return query_fail(query, PAWL_E_INVALID, REASON(FORK_STEP_MISSING),
                          "missing the step to fork from");
    return query_past(query, &run, control.task, answer_out);
}

static enum pawl_error list_query(struct query *query, enum request_kind kind, struct bytes body,
                                  struct bytes *answer_out)
{
    struct msg_list list;
    TRY(codec_decode(&schema_list, body, query->arena, &list, query->diag));
    if (kind == REQUEST_LIST || kind == REQUEST_FIND)
        return query_find(query, &list, answer_out);
    if (kind == REQUEST_STEPS)
        return query_steps(query, &list, answer_out);
    if (kind == REQUEST_ORPHANS)
        return query_used_functions(query, list.namespace_name, answer_out);
    if (kind == REQUEST_LIMIT_LIST)
        return query_limits(query, &list, answer_out);
    if (kind == REQUEST_QUOTAS && list.has_details)
        return query_event_mentions(query, &list, answer_out);
    if (kind == REQUEST_QUOTAS)
        return query_quotas(query, list.namespace_name, answer_out);
    if (kind == REQUEST_SCHEDULE_LIST)
        return query_schedules(query, &list, answer_out);
    if (kind == REQUEST_CREDENTIAL_LIST)
        return query_credentials(query, &list, answer_out);
    if (kind == REQUEST_AUDIT)
        return query_audit(query, &list, answer_out);
    return query_definition_list(query, &list, answer_out);
}

/* A run that is named by its own id is looked for in all namespaces, if none is given. */
static enum pawl_error chunk_scope_read(enum request_kind kind, struct bytes body,
                                        struct arena *arena, struct bytes *namespace_out)
{
    struct msg_chunk_get get;
    TRY(codec_decode(&schema_chunk_get, body, arena, &get, NULL));
    *namespace_out = chunk_get_scope(kind, &get);
    return PAWL_OK;
}

enum pawl_error wf_query_scope(enum request_kind kind, struct bytes body, struct arena *arena,
                               struct bytes *namespace_out)
{
    const struct schema *schema = request_rule((uint8_t)kind)->schema;
    struct msg_definition definition;
    struct msg_retention retention;
    struct msg_target target;
    struct msg_workers workers;
    struct msg_incidents incidents;
    struct msg_events events;
    struct msg_list list;
    struct msg_control control;
    struct msg_schedule schedule;
    struct msg_limit limit;
    struct msg_batch batch;
    bool is_one = false; /* else an empty name stands for all */
    *namespace_out = bytes_of(NULL, 0);
    if (schema == &schema_target) {
        TRY(codec_decode(schema, body, arena, &target, NULL));
        *namespace_out = target.namespace_name;
        is_one = id128_is_none(target.run);
    } else if (schema == &schema_definition) {
        TRY(codec_decode(schema, body, arena, &definition, NULL));
        *namespace_out = definition.namespace_name;
        is_one = true;
    } else if (schema == &schema_control) {
        TRY(codec_decode(schema, body, arena, &control, NULL));
        *namespace_out = control.namespace_name;
        is_one = true;
    } else if (schema == &schema_schedule) {
        TRY(codec_decode(schema, body, arena, &schedule, NULL));
        *namespace_out = schedule.namespace_name;
        is_one = true;
    } else if (schema == &schema_limit_act) {
        TRY(codec_decode(schema, body, arena, &limit, NULL));
        *namespace_out = limit.namespace_name;
        is_one = true;
    } else if (schema == &schema_batch) {
        TRY(codec_decode(schema, body, arena, &batch, NULL));
        *namespace_out = batch.namespace_name;
        is_one = kind != REQUEST_BATCHES || !id128_is_none(batch.batch);
    } else if (schema == &schema_retention) {
        TRY(codec_decode(schema, body, arena, &retention, NULL));
        *namespace_out = retention.namespace_name;
        is_one = kind != REQUEST_RETENTION;
    } else if (schema == &schema_tasks) {
        struct msg_tasks tasks;
        TRY(codec_decode(schema, body, arena, &tasks, NULL));
        *namespace_out = tasks.namespace_name;
        is_one = tasks.id.size > 0;
    } else if (schema == &schema_chunk_get) {
        TRY(chunk_scope_read(kind, body, arena, namespace_out));
    } else if (schema == &schema_incidents) {
        TRY(codec_decode(schema, body, arena, &incidents, NULL));
        *namespace_out = incidents.namespace_name;
    } else if (schema == &schema_workers) {
        TRY(codec_decode(schema, body, arena, &workers, NULL));
        *namespace_out = workers.namespace_name;
    } else if (schema == &schema_events) {
        TRY(codec_decode(schema, body, arena, &events, NULL));
        *namespace_out = events.namespace_name;
    } else if (schema == &schema_list) {
        TRY(codec_decode(schema, body, arena, &list, NULL));
        *namespace_out = list.namespace_name;
    }
    if (is_one && namespace_out->size == 0)
        *namespace_out = BYTES_LITERAL("default");
    return PAWL_OK;
}

static enum pawl_error query_answer(struct query *query, enum request_kind kind, struct bytes body,
                                    struct bytes *answer_out, struct id128 *run_out)
{
    struct msg_definition wanted;
    WF_PLANTED("query", body);
    if (kind == REQUEST_CONTROL)
        return control_query(query, body, answer_out);
    if (kind == REQUEST_UNDEPLOY)
        return query_version_uses(query, body, answer_out);
    switch (kind) {
    case REQUEST_SHOW:
    case REQUEST_HISTORY:
    case REQUEST_RESULT:
    case REQUEST_AWAIT:
    case REQUEST_REPLY:
    case REQUEST_STATE:
    case REQUEST_WHY:
        return target_query(query, kind, body, answer_out, run_out);
    case REQUEST_FOLLOW:
        return follow_query(query, body, answer_out, run_out);
    case REQUEST_LIST:
    case REQUEST_FIND:
    case REQUEST_DEFINITION_LIST:
    case REQUEST_CREDENTIAL_LIST:
    case REQUEST_AUDIT:
    case REQUEST_STEPS:
    case REQUEST_ORPHANS:
    case REQUEST_SCHEDULE_LIST:
    case REQUEST_LIMIT_LIST:
    case REQUEST_QUOTAS:
        return list_query(query, kind, body, answer_out);
    case REQUEST_DEFINITION_SHOW:
        TRY(codec_decode(&schema_definition, body, query->arena, &wanted, query->diag));
        return query_definition_show(query, &wanted, answer_out);
    case REQUEST_CHUNK_GET:
    case REQUEST_STEP_CHUNK_GET:
        return query_chunk(query, kind, body, answer_out, run_out);
    case REQUEST_INCIDENTS:
        return query_incidents(query, body, answer_out);
    case REQUEST_TASKS:
    case REQUEST_TASK_SEARCH:
    case REQUEST_OPEN_TASKS:
        return query_tasks(query, kind, body, answer_out);
    case REQUEST_FORMS:
    case REQUEST_SUBMISSIONS:
        return query_requests(query, kind, body, answer_out);
    case REQUEST_RETENTION:
        return query_retention(query, body, answer_out);
    case REQUEST_BATCHES:
        return query_batches(query, body, answer_out);
    case REQUEST_EVENTS: /* events.h */
    case REQUEST_EVALUATE:
    case REQUEST_BACKUP:
    case REQUEST_WHOAMI:
    case REQUEST_WORKERS:
    case REQUEST_WORKER_DRAIN:
        REQUESTS_DECIDED(REQUEST_CASE)
        REQUESTS_OF_NODE(REQUEST_CASE)
        REQUESTS_OF_CLUSTER(REQUEST_CASE)
        REQUESTS_REMOTE(REQUEST_CASE)
        break;
    }
    return diag_fail(query->diag, PAWL_E_INVALID,
                     "the engine does not answer this kind of request");
}

struct asking {
    struct query *query;
    enum request_kind kind;
    struct bytes body, *answer_out;
    struct id128 *run_out;
};

static enum pawl_error asking_answer(void *user)
{
    const struct asking *asking = user;
    return query_answer(asking->query, asking->kind, asking->body, asking->answer_out,
                        asking->run_out);
}

enum pawl_error wf_query_with_reason(struct engine *engine, const struct view *view, uint32_t level,
                                     enum request_kind kind, struct bytes body, struct arena *arena,
                                     struct bytes *answer_out, struct id128 *run_out,
                                     struct reason *reason_out, struct pawl_diag *diag)
{
    struct buffer *scratch = engine_scratch(engine);
    struct query query = {.engine = engine,
                          .rows = {.view = view, .arena = arena},
                          .arena = arena,
                          .scratch = scratch,
                          .diag = diag,
                          .level = level};
    const enum pawl_error error =
        arena_try(arena, asking_answer, &(struct asking){&query, kind, body, answer_out, run_out});
    *reason_out = query.reason;
    return error;
}

enum pawl_error wf_query(struct engine *engine, const struct view *view, enum request_kind kind,
                         struct bytes body, struct arena *arena, struct bytes *answer_out,
                         struct id128 *run_out, struct pawl_diag *diag)
{
    struct reason unused;
    return wf_query_with_reason(engine, view, RELEASE_LEVEL, kind, body, arena, answer_out, run_out,
                                &unused, diag);
}
