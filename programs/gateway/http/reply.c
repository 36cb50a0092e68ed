#include "programs/gateway/http/reply.h"

#include <microhttpd.h>
#include <stdarg.h>
#include <stdio.h>

#include "client/lib/answer.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/http/bounds.h"
#include "programs/gateway/http/connection.h"
#include "programs/gateway/openapi/project.h"
#include "programs/gateway/openapi/validate.h"
#include "proto/base/utf8.h"
#include "proto/reasons/legacy.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"
#include "runtime/clock.h"
#include "workflow/time/timestamp.h"

void reply_headers_add(struct request *request, const char *content_type)
{
    bool has_caching = false;
    for (const struct reply_header *at = exchange_of(request)->headers; at != NULL; at = at->next)
        has_caching |= strcmp(at->name, "Cache-Control") == 0;
    if (!has_caching)
        request_add_header(request, "Cache-Control", "no-store");
    request_add_header(request, "Pawl-Api", "1"); /* distinguishes it from a proxy's response */
    if (content_type == NULL)
        return;
    request_add_header(request, "X-Content-Type-Options", "nosniff");
    request_add_header(request, "Content-Type", content_type);
}

static unsigned status_of(const struct problem *problem)
{
    return problem->status != 0 ? problem->status : (unsigned)pawl_error_http(problem->error);
}

static const char *outcome_of(const struct request *request, enum pawl_error error)
{
    if (request->has_taken_effect)
        return "accepted";
    return pawl_error_outcome(error) == PAWL_OUTCOME_UNKNOWN ? "unknown" : "none";
}

void problem_write(const struct request *request, const struct problem *problem,
                   struct buffer *json_out)
{
    const bool has_detail = problem->detail != NULL && problem->detail[0] != '\0';
    char general[REASON_GENERAL_BYTES];
    const struct reason reason =
        reason_or_general(problem->reason, pawl_error_name(problem->error), general);
    struct members more = members_of(problem->members);
    struct buffer value = {0}, detail = {0};
    utf8_repair(bytes_string(has_detail ? problem->detail : pawl_error_text(problem->error)),
                &detail);
    const struct counted map = counted_map(&value);
    pack_pair_string(&value, "type", BYTES_LITERAL("about:blank"));
    pack_pair_string(&value, "title", bytes_string(MHD_get_reason_phrase_for(status_of(problem))));
    pack_pair_unsigned(&value, "status", status_of(problem));
    pack_pair_string(&value, "detail", buffer_bytes(&detail));
    pack_pair_string(&value, "code", bytes_string(pawl_error_name(problem->error)));
    pack_pair_string(&value, "outcome", bytes_string(outcome_of(request, problem->error)));
    pack_text(&value, "retryable");
    pack_bool(&value, pawl_error_is_retryable(problem->error));
    reason_pack(&value, reason);
    while (members_next(&more)) {
        pack_string(&value, more.key);
        pack_value(&value, more.value);
    }
    counted_close(map);

    if (value.is_failed)
        json_out->is_failed = true;
    else
        json_write(buffer_bytes(&value), JSON_COMPACT, json_out);
    buffer_done(&value);
    buffer_done(&detail);
}

/* Returns false if the request has been answered. A stream can only be cut off. */
static bool may_reply(struct exchange *exchange)
{
    stream_end(exchange, false);
    return exchange->phase != PHASE_DONE;
}

void request_wrap(struct request *request, reply_wrapper wrapper, void *user)
{
    exchange_of(request)->envelope.wrapper = wrapper;
    exchange_of(request)->envelope.user = user;
}

/* Puts exchange->out into the envelope, if there is one. */
static void out_wrap(struct exchange *exchange, unsigned status)
{
    const bool is_wrapped = exchange->envelope.wrapper != NULL && status != MHD_HTTP_UNAUTHORIZED;
    struct buffer wrapped = {0};
    exchange->envelope.status = is_wrapped ? status : 0;
    if (!is_wrapped || exchange->out.is_failed)
        return;
    exchange->envelope.wrapper(exchange->envelope.user, status, buffer_bytes(&exchange->out),
                               &wrapped);
    buffer_done(&exchange->out);
    exchange->out = wrapped;
}

static void out_respond(struct exchange *exchange, unsigned status, const char *content_type)
{
    const bool is_wrapped = exchange->envelope.status != 0;
    reply_headers_add(&exchange->request, is_wrapped ? "application/json" : content_type);
    response_send(exchange, is_wrapped ? MHD_HTTP_OK : status);
}

void request_fail_with(struct request *request, const struct problem *problem)
{
    struct exchange *exchange = exchange_of(request);
    if (!may_reply(exchange))
        return;
    buffer_reset(&exchange->out);
    problem_write(request, problem, &exchange->out);
    out_wrap(exchange, status_of(problem));
    if (!bounds_response_take(exchange)) { /* only its further members can be large */
        struct problem shorter = *problem;
        shorter.members = value_empty_map;
        buffer_done(&exchange->out);
        problem_write(request, &shorter, &exchange->out);
        out_wrap(exchange, status_of(problem));
    }
    if (exchange->out.is_failed) {
        connection_drop(exchange->connection);
        return;
    }
    if (pawl_error_is_retryable(problem->error)) {
        char seconds[16];
        snprintf(seconds, sizeof seconds, "%u",
                 problem->retry_after_s > 0 ? problem->retry_after_s : 1);
        request_add_header(request, "Retry-After", seconds);
    }
    if (status_of(problem) == MHD_HTTP_UNAUTHORIZED)
        request_add_header(request, "WWW-Authenticate", "Bearer realm=\"pawl\"");
    exchange->code = pawl_error_name(problem->error);
    out_respond(exchange, status_of(problem), "application/problem+json");
}

void request_fail(struct request *request, enum pawl_error error, const char *format, ...)
{
    char detail[1024];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(detail, sizeof detail, format, arguments);
    va_end(arguments);
    request_fail_with(request, &(struct problem){.error = error, .detail = detail});
}

static const char *repeat_advice(struct request *request)
{
    if (!operation_has_parameter(request->operation, "Idempotency-Key"))
        return "repeat the request";
    return request_text(request, "Idempotency-Key") != NULL
               ? "repeat the request with the same Idempotency-Key"
               : "the request had no Idempotency-Key, so a retry can apply it twice";
}

/* Clients that leave public documents unread must not keep the metrics from being scraped. */
static void anonymous_responses_drop(struct exchange *exchange)
{
    const struct gateway *gateway = exchange->request.gateway;
    const struct share_holder *anonymous = &gateway->shares.anonymous;
    const size_t bytes = exchange->out.size > SMALL_BYTES ? exchange->out.size : 0;
    for (struct exchange *at = gateway->exchanges.first;
         at != NULL && !share_fits(anonymous, RESOURCE_RESPONSES, bytes); at = at->link.next)
        if (at->response_share.holder == anonymous && at->response_share.amount > 0) {
            share_release(&at->response_share);
            connection_drop(at->connection);
        }
}

/* A request that is not a read has taken effect by now, so it must not look rejected. */
static void out_discard(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    const char *method = exchange->forward != NULL ? request->operation->method : exchange->method;
    const bool is_read = list_has("GET,HEAD", bytes_string(method));
    (void)diag_fail(&request->diag, PAWL_E_BUSY,
                    "the response of %zu bytes was discarded, because the caller's unread "
                    "responses have used its share of the gateway's memory; read or close them, "
                    "then %s",
                    exchange->out.size, is_read ? "repeat the request" : repeat_advice(request));
    buffer_done(&exchange->out);
    request_fail_with(request,
                      &(struct problem){.error = is_read ? PAWL_E_BUSY : PAWL_E_UNKNOWN_OUTCOME,
                                        .status = is_read ? MHD_HTTP_TOO_MANY_REQUESTS : 0,
                                        .detail = request->diag.text});
}

static void out_send(struct exchange *exchange, unsigned status, const char *content_type)
{
    out_wrap(exchange, status);
    if (exchange->out.is_failed || exchange->has_no_memory) {
        request_fail_with(
            &exchange->request,
            &(struct problem){.error = PAWL_E_UNKNOWN_OUTCOME,
                              .detail = "the gateway has no memory for the response"});
        return;
    }
    if (text_is(exchange->path, "/metrics")) {
        anonymous_responses_drop(exchange);
        bounds_response_force(exchange);
    } else if (!bounds_response_take(exchange)) {
        out_discard(exchange);
        return;
    }
    out_respond(exchange, status, content_type);
}

void request_reply_bytes(struct request *request, unsigned status, const char *content_type,
                         struct bytes body)
{
    struct exchange *exchange = exchange_of(request);
    if (!may_reply(exchange))
        return;
    buffer_append(&exchange->out, body.data, body.size);
    out_send(exchange, status, content_type);
}

void reply_large_take(struct request *request, struct buffer *json)
{
    struct exchange *exchange = exchange_of(request);
    if (json->is_failed)
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
    if (!may_reply(exchange))
        return;

    buffer_done(&exchange->out);
    exchange->out = *json;
    *json = (struct buffer){0};
    exchange->large.is_response = true;
    share_force(&exchange->response_share, request->holder, RESOURCE_LARGE_VALUES,
                exchange->out.size);
    out_respond(exchange, MHD_HTTP_OK, "application/json");
}

void request_reply_verbatim(struct request *request, unsigned status, struct bytes value)
{
    struct exchange *exchange = exchange_of(request);
    if (!may_reply(exchange))
        return;
    json_write(value, JSON_COMPACT, &exchange->out);
    out_send(exchange, status, "application/json");
}

void reply_project(struct request *request, const struct shape *shape, struct bytes value,
                   struct buffer *json_out)
{
    struct endpoint *endpoint = &request->gateway->endpoints[request->operation->index];
    const struct bytes unknown = project_json(shape, value, json_out);
    if (unknown.size == 0 || endpoint->has_warned)
        return;
    endpoint->has_warned = true;
    log_message(&request->gateway->log, "warn",
                "%s omits the unknown field %.*s; the cluster may be newer than the gateway",
                request->operation->id, SHOWN(unknown));
}

void request_reply(struct request *request, unsigned status, struct bytes value)
{
    struct exchange *exchange = exchange_of(request);
    const struct response *response = operation_response(request->operation, status);
    const struct content *content = response_json(response);
    if (!may_reply(exchange))
        return;
    if (response == NULL) {
        request_fail(request, PAWL_E_INTERNAL, "%s declares no response with status %u",
                     request->operation->id, status);
        return;
    }
    if (content != NULL && !exchange->has_no_memory) {
        reply_project(request, content->shape, value, &exchange->out);
        buffer_append(&exchange->out, "\n", 1);
    }
    out_send(exchange, status, content != NULL ? content->media_type : NULL);
}

void request_reply_take(struct request *request, unsigned status, struct buffer *value)
{
    exchange_of(request)->has_no_memory |= value->is_failed;
    request_reply(request, status, buffer_bytes(value));
    buffer_done(value);
}

bool request_validate(struct request *request, struct bytes value)
{
    const struct content *content = request->operation->bodies;
    while (content->shape == NULL)
        content++;
    const enum pawl_error error =
        shape_validate(content->shape, value, "the body", &request->arena, &request->diag);
    if (error != PAWL_OK)
        request_fail(request, error, "%s", request->diag.text);
    return error == PAWL_OK;
}

/* Returns the seconds until an RFC 3339 timestamp in UTC, rounded up; 0 if it is none or past. */
static uint32_t seconds_until(const char *timestamp)
{
    int64_t us;
    if (timestamp == NULL || timestamp_parse(bytes_string(timestamp), &us) != NULL)
        return 0;
    const int64_t left = us / 1000000 + 1 - (int64_t)(clock_wall_ms() / 1000);
    return left > 0 ? (uint32_t)left : 0;
}

static void quota_describe(struct request *request, struct bytes answer, struct problem *problem,
                           struct buffer *members)
{
    struct buffer json = {0};
    (void)project_json(request->gateway->api.quota, answer, &json);
    pack_map(members, 1);
    pack_text(members, "quota");
    if (!json.is_failed && json_read(buffer_bytes(&json), NULL, members, NULL) == PAWL_OK)
        problem->members = buffer_bytes(members);
    problem->retry_after_s = seconds_until(request_member_text(request, answer, "until"));
    buffer_done(&json);
}

/* Names the run of the first request under a reused key. */
static void conflict_describe(struct bytes answer, struct problem *problem, struct buffer *members)
{
    pack_map(members, 2);
    pack_pair_string(members, "workflowId", value_map_string(answer, BYTES_LITERAL("workflowId")));
    pack_pair_string(members, "run", value_map_string(answer, BYTES_LITERAL("run")));
    if (!members->is_failed)
        problem->members = buffer_bytes(members);
}

/* The cluster's remedies name the request ID. An HTTP caller can repeat that ID only by having sent
 * an Idempotency-Key. */
static const char *remedy_translate(struct request *request, enum pawl_error error,
                                    struct reason reason, const char *detail)
{
    if (reason_is(reason, REASON_REQUEST_ID_REUSED)) {
        const struct bytes use = value_map_string(reason.values, BYTES_LITERAL("earlierUse"));
        (void)diag_fail(&request->diag, error, "the Idempotency-Key was used %.*s", (int)use.size,
                        use.size > 0 ? (const char *)use.data : "");
        return request->diag.text;
    }
    if (pawl_error_outcome(error) != PAWL_OUTCOME_UNKNOWN || !pawl_error_is_retryable(error))
        return detail;
    const struct bytes cause = legacy_cause(detail);
    (void)diag_fail(&request->diag, error, "%.*s; %s", (int)cause.size, (const char *)cause.data,
                    repeat_advice(request));
    return request->diag.text;
}

/* The cluster has rejected the credential of a remembered JWT, which can still be valid: the next
 * request exchanges it again. */
static bool is_jwt_outdated(const struct exchange *exchange, enum pawl_error error)
{
    const struct jwt_use *jwt =
        exchange->part.parent != NULL ? &exchange->part.parent->jwt : &exchange->jwt;
    return error == PAWL_E_UNAUTHENTICATED && jwt->decided != NULL && !jwt->has_waited &&
           exchange->node_handle == NULL && !exchange->request.has_taken_effect;
}

bool request_relay_error(struct request *request, struct pawl_answer *answer)
{
    struct problem problem = {.error = pawl_answer_error(answer), .reason = answer_reason(answer)};
    struct buffer members = {0};
    if (problem.error == PAWL_OK)
        return false;
    problem.detail =
        remedy_translate(request, problem.error, problem.reason, pawl_answer_detail(answer));
    if (is_jwt_outdated(exchange_of(request), problem.error))
        problem = (struct problem){.error = PAWL_E_NOT_READY,
                                   .detail = "the token must be verified again; retry"};
    if ((problem.error == PAWL_E_QUOTA || problem.error == PAWL_E_QUOTA_PAYLOAD) &&
        value_member(answer_value(answer), "quota").size > 0)
        quota_describe(request, answer_value(answer), &problem, &members);
    if (problem.error == PAWL_E_CONFLICT && value_member(answer_value(answer), "run").size > 0)
        conflict_describe(answer_value(answer), &problem, &members);
    request_fail_with(request, &problem);
    buffer_done(&members);
    return true;
}

void request_relay(struct request *request, struct pawl_answer *answer)
{
    if (!request_relay_error(request, answer))
        request_reply(request, operation_success(request->operation), answer_value(answer));
}
