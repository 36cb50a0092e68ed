#include "workflow/trial/simulation.h"

#include <stdlib.h>

#include "proto/base/utf8.h"
#include "proto/large/summary.h"
#include "proto/messages/fence_text.h"
#include "proto/messages/peer_messages.h"
#include "proto/messages/remote_messages.h"
#include "proto/reasons/reasons.h"
#include "proto/repairs/repair_options.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"
#include "proto/value/counted.h"
#include "workflow/query/query.h"
#include "workflow/query/why.h"
#include "workflow/run/control/control.h"
#include "workflow/time/timestamp.h"
#include "workflow/trial/large.h"
#include "workflow/trial/stage.h"
#include "workflow/trial/system_date.h"

struct simulation {
    struct stage stage;
    struct bytes namespace_name; /* in stage.names */
    struct system_date system_date;

    /* Of the current request: */
    struct arena arena;
    struct lifting lifting;
    struct bytes request, answer;
    bool is_answer_whole; /* otherwise it has summaries of large members */
    struct pawl_diag diag;
    struct reason reason;
};

struct simulation *simulation_new(const struct zones *zones)
{
    struct simulation *simulation = calloc(1, sizeof *simulation);
    if (simulation == NULL || stage_init(&simulation->stage, zones) == PAWL_OK)
        return simulation;
    simulation_free(simulation);
    return NULL;
}

void simulation_free(struct simulation *simulation)
{
    if (simulation == NULL)
        return;
    stage_done(&simulation->stage);
    arena_done(&simulation->arena);
    free(simulation);
}

void simulation_set_system_time(struct simulation *simulation, int64_t seconds, int32_t zone_s)
{
    simulation->system_date.seconds = seconds;
    simulation->system_date.zone_s = zone_s;
}

/* ---- members ---- */

/* Returns 0 unless the member is a positive integer. */
static uint64_t number_of(struct bytes map, const char *key)
{
    int64_t number;
    return value_integer(value_member(map, key), &number) && number > 0 ? (uint64_t)number : 0;
}

static enum pawl_error member_reject(struct simulation *simulation, const char *key)
{
    return diag_fail(&simulation->diag, PAWL_E_INVALID, "'%s' is missing or invalid", key);
}

static enum pawl_error assignment_read(struct simulation *simulation, struct bytes map,
                                       struct msg_save *held_out)
{
    *held_out = (struct msg_save){.worker.namespace_name = simulation->namespace_name,
                                  .step = (uint32_t)number_of(map, "step")};
    if (!fence_parse(value_member_string(map, "fence"), &held_out->fence))
        return member_reject(simulation, "fence");
    return id128_parse(value_member_string(map, "run"), &held_out->run)
               ? PAWL_OK
               : member_reject(simulation, "run");
}

/* As the gateway reads it. */
static struct msg_fault fault_of(struct bytes error)
{
    bool is_retryable = true;
    const bool is_stated = value_boolean(value_member(error, "retryable"), &is_retryable);
    const enum step_effect effect = step_effect_parse(value_member_string(error, "effect"));

    return (struct msg_fault){
        .type = value_member_string(error, "type"),
        .status = (uint32_t)number_of(error, "status"),
        .title = utf8_cut(value_member_string(error, "title"), FAULT_TEXT_BYTES_MAX),
        .detail = utf8_cut(value_member_string(error, "detail"), FAULT_TEXT_BYTES_MAX),
        .message = value_member_string(error, "message"),
        .data = error_data_unpack(error),
        .is_final = !is_retryable,
        .retry_after_ms = number_of(error, "retryAfterMs"),
        .effect = (uint8_t)effect,
        .is_retryable = is_stated && is_retryable && effect != EFFECT_UNSTATED};
}

/* ---- commands ---- */

static enum pawl_error decide(struct simulation *simulation, struct command command)
{
    const struct decision *decision = &simulation->stage.decision;
    TRY(stage_upload(&simulation->stage, &simulation->lifting.parcel));
    TRY(stage_decide(&simulation->stage, &command));

    simulation->answer = arena_copy(&simulation->arena, decision->answer);
    simulation->diag = decision->diag;
    simulation->reason.name = arena_copy(&simulation->arena, decision->reason.name);
    simulation->reason.values = arena_copy(&simulation->arena, decision->reason.values);
    return decision->rejection;
}

static enum pawl_error given_take(struct simulation *simulation, struct bytes *value)
{
    return lifting_take_given(&simulation->lifting, value, &simulation->diag);
}

static enum pawl_error deploy(struct simulation *simulation)
{
    const struct bytes definition = value_member(simulation->request, "definition");
    struct buffer text = {0};
    struct bytes source;
    if (definition.size == 0)
        return member_reject(simulation, "definition");
    if (!value_string(definition, &source)) {
        json_write(definition, JSON_COMPACT, &text);
        source = buffer_bytes(&text);
    }

    const enum pawl_error error =
        decide(simulation, (struct command){.kind = CMD_DEPLOY, .deploy.source = source});
    buffer_done(&text);
    if (error == PAWL_OK && simulation->namespace_name.size == 0)
        simulation->namespace_name = arena_copy(
            &simulation->stage.names, value_member_string(simulation->answer, "namespace"));
    return error;
}

static enum pawl_error start(struct simulation *simulation)
{
    const struct bytes request = simulation->request;
    struct msg_start message = {.namespace_name = simulation->namespace_name,
                                .definition = value_member_string(request, "definition"),
                                .version = value_member_string(request, "version"),
                                .workflow_id = value_member_string(request, "workflowId"),
                                .baggage = value_member_string(request, "baggage"),
                                .input = value_member(request, "input")};
    const char *problem =
        value_member(request, "startAt").size > 0
            ? timestamp_parse_instant(value_member_string(request, "startAt"), &message.start_at_us)
            : NULL;
    if (problem != NULL)
        return diag_fail(&simulation->diag, PAWL_E_INVALID, "startAt: %s", problem);

    if (bytes_equal(value_member_string(request, "onConflict"), BYTES_LITERAL("queue")))
        message.on_conflict = ON_CONFLICT_QUEUE;
    else if (value_member(request, "onConflict").size > 0)
        return member_reject(simulation, "onConflict");
    TRY(given_take(simulation, &message.input));
    return decide(simulation, (struct command){.kind = CMD_START, .start = message});
}

static enum pawl_error report(struct simulation *simulation)
{
    static const char *const outcomes[] = {[REPORT_COMPLETED] = "completed",
                                           [REPORT_FAILED] = "failed",
                                           [REPORT_RETURNED] = "returned",
                                           [REPORT_HANDED_OVER] = "handed-over",
                                           [REPORT_DETACHED] = "detached"};
    const struct bytes given = value_member(simulation->request, "report");
    struct msg_save held;
    TRY(assignment_read(simulation, given, &held));

    struct msg_report message = {.run = held.run,
                                 .step = held.step,
                                 .fence = held.fence,
                                 .outcome = REPORT_DETACHED,
                                 .output = value_member(given, "output"),
                                 .fault = fault_of(value_member(given, "error")),
                                 .turn = value_member(given, "turn")};
    while (message.outcome > 0 && !bytes_equal(bytes_string(outcomes[message.outcome]),
                                               value_member_string(given, "outcome")))
        message.outcome--;

    /* As in the client library. */
    struct pawl_diag cause, detail;
    if (message.turn.size > 0) {
        TRY(lifting_shrink_turn(&simulation->lifting, &message.turn, &simulation->diag));
        TRY(lifting_seal(&simulation->lifting, &message.turn, &simulation->diag));
    }
    if (message.output.size > 0 &&
        lifting_take(&simulation->lifting, &message.output, &cause) != PAWL_OK) {
        (void)diag_fail(&detail, PAWL_E_LIMIT, REPORT_OUTPUT_REJECTED "%s", cause.text);
        message.outcome = REPORT_FAILED;
        message.output = bytes_of(NULL, 0);
        message.fault = (struct msg_fault){.title = BYTES_LITERAL(REPORT_UNDELIVERABLE),
                                           .detail = bytes_string(detail.text),
                                           .is_final = true,
                                           .effect = EFFECT_DONE};
    }
    const enum pawl_error error =
        decide(simulation, (struct command){.kind = CMD_STEP_REPORT,
                                            .session = simulation->stage.session,
                                            .report = message});
    TRY(stage_let_go(&simulation->stage, held.fence));
    return error;
}

static enum pawl_error turns(struct simulation *simulation)
{
    struct command command = {.kind = CMD_TURNS, .session = simulation->stage.session};
    TRY(assignment_read(simulation, simulation->request, &command.save));
    command.save.sequence = number_of(simulation->request, "after");
    command.save.rules = (uint32_t)number_of(simulation->request, "rules");
    simulation->is_answer_whole = true;
    return decide(simulation, command);
}

static enum pawl_error lose(struct simulation *simulation)
{
    struct command command = {.kind = CMD_LEASE_LOST, .lease.session = simulation->stage.session};
    if (!fence_parse(value_member_string(simulation->request, "fence"), &command.lease.fence))
        return member_reject(simulation, "fence");
    return decide(simulation, command);
}

/* A signal has a workflow ID, and a published event has none. */
static enum pawl_error event_send(struct simulation *simulation)
{
    const struct bytes request = simulation->request;
    struct msg_publish message = {
        .namespace_name = simulation->namespace_name,
        .event = value_member(request, "event"),
        .is_for_run = bytes_equal(value_member_string(request, "request"), BYTES_LITERAL("signal")),
        .workflow_id = value_member_string(request, "workflowId"),
        .wants_reply = value_map_is_true(request, BYTES_LITERAL("reply")),
        .definition = value_member_string(request, "definition"),
        .version = value_member_string(request, "version"),
        .baggage = value_member_string(request, "baggage"),
        .input = value_member(request, "input")};
    if (message.event.size == 0)
        return member_reject(simulation, "event");
    TRY(given_take(simulation, &message.input));
    return decide(simulation, (struct command){.kind = CMD_PUBLISH, .publish = message});
}

static enum pawl_error control(struct simulation *simulation)
{
    const struct bytes request = simulation->request;
    struct msg_control message = {
        .namespace_name = simulation->namespace_name,
        .workflow_id = value_member_string(request, "workflowId"),
        .act = wf_control_named(value_member_string(request, "action")),
        .task = value_member_string(request, "task"),
        .accepts_arguments = value_map_is_true(request, BYTES_LITERAL("acceptArguments")),
        .accepts_doubt = value_map_is_true(request, BYTES_LITERAL("accept")),
        .continues_overdue = value_map_is_true(request, BYTES_LITERAL("renewDeadline")),
        .output = value_member(request, "output")};
    if (value_member(request, "options").size > 0)
        TRY(repair_options_set(&message, value_member(request, "options"), &simulation->diag));
    TRY(given_take(simulation, &message.output));
    TRY(given_take(simulation, &message.input));
    return decide(simulation, (struct command){.kind = CMD_CONTROL, .control = message});
}

static enum pawl_error finish(struct simulation *simulation)
{
    const struct bytes error = value_member(simulation->request, "error");
    struct msg_finish message = {.key = value_member_string(simulation->request, "key"),
                                 .outcome = error.size > 0 ? REPORT_FAILED : REPORT_COMPLETED,
                                 .output = value_member(simulation->request, "output"),
                                 .fault = fault_of(error)};
    TRY(given_take(simulation, &message.output));
    return decide(simulation, (struct command){.kind = CMD_FINISH, .finish = message});
}

static enum pawl_error task_complete(struct simulation *simulation)
{
    const struct msg_task_act message = {.namespace_name = simulation->namespace_name,
                                         .id = value_member_string(simulation->request, "task"),
                                         .act = TASK_COMPLETE,
                                         .data = value_member(simulation->request, "output")};
    return decide(simulation, (struct command){.kind = CMD_TASK, .task = message});
}

static enum pawl_error advance(struct simulation *simulation)
{
    const uint64_t until_ms = number_of(simulation->request, "until");
    struct buffer answer = {0};
    bool is_idle;
    TRY(stage_advance(&simulation->stage,
                      until_ms > 0 && until_ms < UINT64_MAX / 1000 ? until_ms * 1000 : UINT64_MAX,
                      &is_idle));

    pack_map(&answer, 1);
    pack_text(&answer, "idle");
    pack_bool(&answer, is_idle);
    simulation->answer = arena_copy(&simulation->arena, buffer_bytes(&answer));
    buffer_done(&answer);
    return PAWL_OK;
}

/* ---- reads ---- */

static enum pawl_error target_read(struct simulation *simulation, enum request_kind kind)
{
    static const struct workers_seen nobody;
    const struct bytes request = simulation->request;
    const struct view view = shelf_view(&simulation->stage.rows);
    struct msg_target target = {.namespace_name = simulation->namespace_name,
                                .workflow_id = value_member_string(request, "workflowId"),
                                .before = value_member_string(request, "before"),
                                .event_id = value_member_string(request, "id"),
                                .event_source = value_member_string(request, "source")};
    if (value_member(request, "run").size > 0 &&
        !id128_parse(value_member_string(request, "run"), &target.run))
        return member_reject(simulation, "run");

    simulation->is_answer_whole = kind == REQUEST_AWAIT;
    const enum pawl_error error = wf_query_with_reason(
        simulation->stage.engine, &view, RELEASE_LEVEL, kind,
        codec_encode_in(&simulation->arena, &schema_target, &target), &simulation->arena,
        &simulation->answer, NULL, &simulation->reason, &simulation->diag);
    if (error != PAWL_OK || kind != REQUEST_WHY)
        return error == PAWL_E_NOT_READY ? PAWL_OK : error;
    return wf_why_tell(simulation->answer, &nobody, simulation->stage.now_us, &simulation->arena,
                       &simulation->answer);
}

/* ---- requests ---- */

static enum pawl_error request_take(struct simulation *simulation)
{
    static const struct {
        const char *name;
        enum pawl_error (*take)(struct simulation *simulation); /* NULL: it is a read */
        enum request_kind read;
    } kinds[] = {
        {"deploy", .take = deploy},
        {"start", .take = start},
        {"report", .take = report},
        {"turns", .take = turns},
        {"lose", .take = lose},
        {"signal", .take = event_send},
        {"publish", .take = event_send},
        {"control", .take = control},
        {"finish", .take = finish},
        {"decide", .take = task_complete},
        {"advance", .take = advance},
        {"reply", .read = REQUEST_REPLY},
        {"result", .read = REQUEST_AWAIT},
        {"show", .read = REQUEST_SHOW},
        {"why", .read = REQUEST_WHY},
        {"history", .read = REQUEST_HISTORY},
    };

    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
        if (bytes_equal(bytes_string(kinds[i].name),
                        value_member_string(simulation->request, "request")))
            return kinds[i].take != NULL ? kinds[i].take(simulation)
                                         : target_read(simulation, kinds[i].read);
    return member_reject(simulation, "request");
}

/* The IDs of large members depend on the namespace. */
static enum pawl_error request_take_in(struct simulation *simulation, struct bytes namespace_name)
{
    simulation->diag = (struct pawl_diag){.text = ""};
    simulation->reason = NO_REASON;
    simulation->is_answer_whole = false;
    simulation->lifting = (struct lifting){.namespace_name = namespace_name};
    const enum pawl_error error = request_take(simulation);
    lifting_done(&simulation->lifting);
    return error;
}

static void error_pack(const struct simulation *simulation, enum pawl_error error,
                       struct buffer *out)
{
    const char *detail = simulation->diag.text;
    const struct reason reason = simulation->reason;

    const struct counted map = counted_map(out);
    pack_pair_string(out, "code", bytes_string(pawl_error_name(error)));
    pack_pair_string(out, "detail",
                     bytes_string(detail[0] != '\0' ? detail : pawl_error_text(error)));
    pack_optional_string(out, "reason", reason.name);
    pack_optional_value(out, "values", reason.values);
    counted_close(map);
}

static void answer_pack(struct simulation *simulation, struct buffer *out)
{
    if (simulation->answer.size == 0)
        pack_value(out, value_null);
    else if (simulation->is_answer_whole)
        stage_restore(&simulation->stage, simulation->answer, out);
    else
        summaries_pack(out, simulation->answer);
}

static void news_pack(struct stage *stage, const char *key, struct news *news, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(buffer_bytes(&news->elements));
    pack_text(out, key);
    pack_array(out, news->count);
    out->is_failed |= news->elements.is_failed;
    for (uint32_t i = 0; i < news->count && !out->is_failed; i++) {
        const uint8_t *element = cursor.at;
        out->is_failed = value_skip(&cursor) != PAWL_OK;
        stage_restore(stage, bytes_of(element, (size_t)(cursor.at - element)), out);
    }

    buffer_reset(&news->elements);
    news->count = 0;
}

void simulation_ask(struct simulation *simulation, struct bytes text, struct buffer *response)
{
    /* A report has an output and a turn, each of which may be too large. */
    static const struct value_limits limits = {.bytes_max = 2 * LARGE_VALUE_BYTES_MAX,
                                               .depth_max = 2 * VALUE_DEPTH_MAX,
                                               .nodes_max = UINT32_MAX};
    struct stage *stage = &simulation->stage;
    struct buffer request = {0};
    arena_reset(&simulation->arena);
    simulation->diag = (struct pawl_diag){.text = ""};
    simulation->reason = NO_REASON;

    enum pawl_error error = json_read_large(text, &limits, false, &request, &simulation->diag);
    simulation->request = buffer_bytes(&request);
    if (error == PAWL_OK)
        error = request_take_in(simulation, simulation->namespace_name);
    if (error == PAWL_E_CHUNKS_MISSING) /* a child in another namespace */
        error = request_take_in(simulation,
                                value_member_string(simulation->reason.values, "namespace"));
    const enum pawl_error settled = stage_settle(stage);
    error = error != PAWL_OK ? error : settled;

    response->limit = LARGE_BUFFER_BYTES_MAX;
    pack_map(response, 6);
    pack_text(response, error == PAWL_OK ? "answer" : "error");
    if (error == PAWL_OK)
        answer_pack(simulation, response);
    else
        error_pack(simulation, error, response);

    pack_pair_unsigned(response, "now", stage->now_us / 1000);
    news_pack(stage, "steps", &stage->steps, response);
    news_pack(stage, "revoked", &stage->revoked, response);
    news_pack(stage, "tasks", &stage->tasks, response);
    pack_text(response, "warnings");
    system_date_check(&simulation->system_date, simulation->request,
                      (int64_t)(stage->now_us / 1000000), response);
    buffer_done(&request);
}
