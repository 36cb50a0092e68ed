/* Starting a workflow and getting its result or its state, all with `Prefer: wait`. */
#include <stdio.h>

#include "client/reuse_names.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/http/request_id.h"
#include "programs/gateway/large/large_reply.h"

#include "programs/gateway/service/handlers.def"
#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/time/timestamp.h"

enum { OK = 200, CREATED = 201, ACCEPTED = 202 };

static struct bytes status_of(struct bytes result)
{
    return value_map_string(result, BYTES_LITERAL("status"));
}

static bool has_failed(struct bytes result)
{
    return list_has("faulted,cancelled,terminated", status_of(result));
}

static void member_copy(struct bytes map, const char *key, struct buffer *out)
{
    const struct bytes value = value_member(map, key);
    pack_text(out, key);
    pack_value(out, value.size > 0 ? value : value_null);
}

static struct reason failure_reason(struct request *request, struct bytes result)
{
    if (value_map_is_true(result, BYTES_LITERAL("committed")))
        return REASON_WITH(&request->arena, WORKFLOW_FAILED,
                           named_text("status", status_of(result)), named_flag("committed", true));
    return REASON_WITH(&request->arena, WORKFLOW_FAILED, named_text("status", status_of(result)));
}

static void failure_reply(struct request *request, struct bytes result)
{
    const struct bytes fault = value_member(result, "fault");
    const bool has_error = value_kind_of(fault) == VALUE_MAP;
    struct bytes reason = value_map_string(fault, BYTES_LITERAL("detail"));
    struct buffer members = {0};
    if (reason.size == 0)
        reason = value_map_string(fault, BYTES_LITERAL("title"));
    const struct counted map = counted_map(&members);
    member_copy(result, "namespace", &members);
    member_copy(result, "workflowId", &members);
    member_copy(result, "run", &members);
    if (has_error) {
        pack_text(&members, "error");
        pack_value(&members, fault);
    }
    counted_close(map);

    const bool is_fault = text_is(status_of(result), "faulted");
    if (!is_fault)
        (void)diag_fail(&request->diag, PAWL_OK, "the workflow was %.*s", SHOWN(status_of(result)));
    else
        (void)diag_fail(&request->diag, PAWL_OK, "the workflow failed%s%.*s",
                        reason.size > 0 ? ": " : "", (int)reason.size,
                        reason.size > 0 ? (const char *)reason.data : "");
    request_fail_with(
        request,
        &(struct problem){.error = PAWL_E_WORKFLOW_FAILED,
                          .reason = failure_reason(request, result),
                          .detail = request->diag.text,
                          .members = members.is_failed ? value_empty_map : buffer_bytes(&members)});
    buffer_done(&members);
}

static void result_reply(struct request *request, struct bytes result)
{
    if (has_failed(result))
        failure_reply(request, result);
    else if (value_has_handle(result))
        large_reply_result(request, result);
    else
        request_reply(request, text_is(status_of(result), "completed") ? OK : ACCEPTED, result);
}

static void wait_acknowledge(struct request *request)
{
    char text[32];
    const uint32_t wait_ms = request_wait_ms(request);
    snprintf(text, sizeof text, "wait=%u", wait_ms / 1000);
    if (wait_ms > 0)
        request_add_header(request, "Preference-Applied", text);
}

static void result_answered(struct request *request, struct pawl_answer *answer)
{
    if (!request_relay_error(request, answer))
        result_reply(request, answer_value(answer));
}

static void result_waited(struct request *request, struct pawl_answer *answer)
{
    wait_acknowledge(request);
    result_answered(request, answer);
}

static void result_ask(struct request *request, uint32_t wait_ms, request_handler on_drain)
{
    const struct pawl_target target = {.size = sizeof target,
                                       .workflow_id = request_text(request, "workflowId"),
                                       .run = request_text(request, "run"),
                                       .is_patient = request_flag(request, "waitThroughIncidents")};
    request_next_call(request,
                      &(struct call_options){.on_drain = on_drain,
                                             .keeps_handles = request_wants_whole_values(request)});
    REQUEST_CALL(request, wait_ms > 0 ? result_waited : result_answered, pawl_await, &target,
                 wait_ms);
}

static void result_ask_now(struct request *request)
{
    result_ask(request, 0, NULL);
}

void service_result(struct request *request)
{
    const uint32_t wait_ms = request_wait_ms(request);
    result_ask(request, wait_ms, wait_ms > 0 ? result_ask_now : NULL);
}

static void state_answered(struct request *request, struct pawl_answer *answer)
{
    if (!request_relay_error(request, answer)) {
        const bool is_fresh = value_map_is_true(answer_value(answer), BYTES_LITERAL("fresh"));
        request_reply(request, is_fresh ? OK : ACCEPTED, answer_value(answer));
    }
}

static void state_waited(struct request *request, struct pawl_answer *answer)
{
    wait_acknowledge(request);
    state_answered(request, answer);
}

static void state_ask(struct request *request, uint32_t wait_ms)
{
    const struct pawl_target target = {.size = sizeof target,
                                       .workflow_id = request_text(request, "workflowId"),
                                       .run = request_text(request, "run"),
                                       .started_run = request_text(request, "Pawl-Started-Run")};
    REQUEST_CALL(request, wait_ms > 0 ? state_waited : state_answered, pawl_fresh_state, &target,
                 wait_ms);
}

static void state_ask_now(struct request *request)
{
    state_ask(request, 0);
}

void service_state(struct request *request)
{
    const uint32_t wait_ms = request_wait_ms(request);
    if (wait_ms > 0)
        request_next_call(request, &(struct call_options){.on_drain = state_ask_now});
    state_ask(request, wait_ms);
}

/* Packs the answer to the start with a status, and with the output or fault of `result`. */
static void started_pack(const struct request *request, struct bytes status, struct bytes result,
                         struct buffer *out)
{
    const struct bytes started = *(const struct bytes *)request->state;
    const char *ending = text_is(status, "completed")                                ? "output"
                         : value_kind_of(value_member(result, "fault")) == VALUE_MAP ? "fault"
                                                                                     : NULL;
    const bool is_queued = value_map_is_true(started, BYTES_LITERAL("queued"));
    const bool has_replaced = value_member(started, "replacedRun").size > 0;
    const struct counted map = counted_map(out);
    pack_pair_string(out, "namespace", bytes_string(request->namespace_name));
    member_copy(started, "workflowId", out);
    member_copy(started, "run", out);
    pack_pair_string(out, "status", status);
    pack_text(out, "existing");
    pack_bool(out, value_map_is_true(started, BYTES_LITERAL("existing")));
    if (is_queued)
        member_copy(started, "queued", out);
    if (value_member(started, "startAt").size > 0)
        member_copy(started, "startAt", out);
    if (has_replaced)
        member_copy(started, "replacedRun", out);
    if (ending != NULL)
        member_copy(result, ending, out);
    counted_close(map);
}

static void started_conclude(struct request *request, struct bytes status, struct bytes result)
{
    struct buffer value = {0};
    started_pack(request, status, result, &value);
    if (!value.is_failed && has_failed(buffer_bytes(&value)))
        failure_reply(request, buffer_bytes(&value));
    else if (!value.is_failed && value_has_handle(buffer_bytes(&value)))
        large_reply_result(request, buffer_bytes(&value));
    else
        request_reply_take(request, text_is(status, "completed") ? OK : ACCEPTED, &value);
    buffer_done(&value);
}

/* Returns the status of an open run as its start left it. */
static struct bytes open_status(struct bytes started)
{
    const bool waits = value_map_is_true(started, BYTES_LITERAL("queued")) ||
                       value_member(started, "startAt").size > 0;
    return waits ? BYTES_LITERAL("waiting") : BYTES_LITERAL("running");
}

static void started_stop_waiting(struct request *request)
{
    started_conclude(request, open_status(*(const struct bytes *)request->state), value_empty_map);
}

static void deleted_reply(struct request *request)
{
    const struct bytes started = *(const struct bytes *)request->state;
    struct buffer members = {0};
    pack_map(&members, 2);
    member_copy(started, "workflowId", &members);
    member_copy(started, "run", &members);
    request_fail_with(
        request,
        &(struct problem){.error = PAWL_E_NOT_FOUND,
                          .reason = REASON(RUN_DELETED),
                          .detail = "the workflow was started, but its run has been deleted with "
                                    "its result; nothing was started again",
                          .members = members.is_failed ? value_empty_map : buffer_bytes(&members)});
    buffer_done(&members);
}

/* The start has taken effect, so a failed wait must not look like a failed start. */
static void started_waited(struct request *request, struct pawl_answer *answer)
{
    const enum pawl_error error = pawl_answer_error(answer);
    if (error == PAWL_OK) {
        wait_acknowledge(request);
        started_conclude(request, status_of(answer_value(answer)), answer_value(answer));
    } else if (error == PAWL_E_INCIDENT_OPEN) {
        started_conclude(request, BYTES_LITERAL("paused"), value_empty_map);
    } else if (error == PAWL_E_NOT_FOUND) {
        deleted_reply(request);
    } else {
        started_stop_waiting(request);
    }
}

static void started(struct request *request, struct pawl_answer *answer)
{
    struct bytes *kept = request->state;
    const uint32_t wait_ms = request_wait_ms(request);
    char location[192];
    if (request_relay_error(request, answer))
        return;
    request->has_taken_effect = true;
    *kept = request_keep(request, answer_value(answer));
    const struct pawl_target target = {.size = sizeof target,
                                       .run = request_member_text(request, *kept, "run")};
    snprintf(location, sizeof location, "/v1/namespaces/%s/runs/%s", request->namespace_name,
             target.run != NULL ? target.run : "");
    request_add_header(request, "Location", location);
    const struct bytes status = has_failed(*kept) ? status_of(*kept) : open_status(*kept);
    if (wait_ms == 0) {
        struct buffer value = {0};
        started_pack(request, status, *kept, &value);
        request_reply_take(
            request, value_map_is_true(*kept, BYTES_LITERAL("existing")) ? OK : CREATED, &value);
    } else if (has_failed(*kept)) {
        started_conclude(request, status, *kept);
    } else {
        request_body_release(request);
        request_next_call(
            request, &(struct call_options){.on_drain = started_stop_waiting,
                                            .keeps_handles = request_wants_whole_values(request)});
        REQUEST_CALL(request, started_waited, pawl_await, &target, wait_ms);
    }
}

/* Returns the body with null as its input, so that looking up an option does not scan the input. */
static struct bytes options_of(struct request *request, struct bytes input)
{
    const struct bytes body = request->body;
    const size_t size = body.size - input.size + 1;
    uint8_t *copy = input.size > 0 ? request_alloc(request, size) : NULL;
    if (copy == NULL)
        return body;
    const size_t offset = (size_t)(input.data - body.data);
    memcpy(copy, body.data, offset);
    copy[offset] = value_null.data[0];
    memcpy(copy + offset + 1, input.data + input.size, size - offset - 1);
    return bytes_of(copy, size);
}

void service_start(struct request *request)
{
    const struct bytes input = value_member(request->body, "input"),
                       body = options_of(request, input);
    const struct bytes conflict = value_map_string(body, BYTES_LITERAL("onConflict"));
    const struct bytes reuse = value_map_string(body, BYTES_LITERAL("onReuse"));
    uint64_t start_at_us = 0;
    const char *time_problem =
        value_member(body, "startAt").size > 0
            ? timestamp_parse_instant(value_map_string(body, BYTES_LITERAL("startAt")),
                                      &start_at_us)
            : NULL;
    const struct pawl_start start = {
        .size = sizeof start,
        .definition = request_member_text(request, body, "definition"),
        .version = request_member_text(request, body, "version"),
        .workflow_id = request_member_text(request, body, "workflowId"),
        .input_msgpack = input.data,
        .input_msgpack_bytes = input.size,
        .on_conflict = text_is(conflict, "use-existing") ? PAWL_CONFLICT_USE_EXISTING
                       : text_is(conflict, "terminate")  ? PAWL_CONFLICT_TERMINATE
                       : text_is(conflict, "queue")      ? PAWL_CONFLICT_QUEUE
                                                         : PAWL_CONFLICT_FAIL,
        .on_reuse = reuse_policy_named(reuse),
        .attributes_json = request_member_json(request, body, "attributes"),
        .priority = (uint32_t)request_member_integer(body, "priority", 0),
        .baggage = request_member_text(request, body, "baggage"),
        .start_at_us = start_at_us,
        .traceparent = request_text(request, "traceparent")};
    request->state = ARENA_NEW(&request->arena, struct bytes);
    /* An older gateway derives another request ID from a timed key, but rejects the parameter. */
    const uint64_t key_time_ms = field_key_time_ms(request_key(request));
    const bool needs_flag = field_key_time_ms(request_text(request, "Idempotency-Key")) != 0;
    request_next_call(request, &(struct call_options){.id_time_ms = key_time_ms});
    if (request->state == NULL)
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
    else if (time_problem != NULL)
        request_fail(request, PAWL_E_INVALID, "startAt: %s; nothing was started", time_problem);
    else if (request_flag(request, "timedKey") ? key_time_ms == 0 : needs_flag)
        request_fail(
            request, PAWL_E_INVALID,
            "the query timedKey=true and an Idempotency-Key that starts with 'pawl.timed.', "
            "12 hexadecimal digits and '-' require each other; nothing was started");
    else
        REQUEST_CALL(request, started, pawl_start, &start);
}
