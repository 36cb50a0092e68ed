#include "programs/gateway/http/dispatch.h"

#include <microhttpd.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/http/authenticate.h"
#include "programs/gateway/http/bounds.h"
#include "programs/gateway/http/browser.h"
#include "programs/gateway/http/call.h"
#include "programs/gateway/http/connection.h"
#include "proto/reasons/reasons.h"
#include "runtime/clock.h"

enum {
    CLIENT_CLOSED_REQUEST = 499,
    SPARE_EXCHANGES_MAX = 256,
    SPARE_ARENA_BYTES = 4096,   /* its first chunk */
    PROGRESS_BYTES = 256 << 10, /* of a large body, which restart its read timeout */
};

static void reject(struct exchange *exchange, enum pawl_error error, unsigned status,
                   const char *detail)
{
    request_fail_with(&exchange->request,
                      &(struct problem){.error = error, .status = status, .detail = detail});
}

static void path_reject(struct exchange *exchange, const char *detail)
{
    const struct problem problem = {
        .error = PAWL_E_NOT_FOUND, .detail = detail, .reason = REASON(PATH_NOT_FOUND)};
    request_fail_with(&exchange->request, &problem);
}

/* An exchange and its arena are too large for malloc's quick paths, so some are used again. */
static struct exchange *spare_take(struct gateway *gateway)
{
    struct exchange *exchange = gateway->spare_exchanges.first;
    if (exchange == NULL)
        return calloc(1, sizeof *exchange);
    LIST_REMOVE(&gateway->spare_exchanges, exchange, link);
    gateway->spare_exchange_count--;
    return exchange;
}

static void spare_give(struct gateway *gateway, struct exchange *exchange)
{
    struct arena *arena = &exchange->request.arena;
    if (gateway->spare_exchange_count == SPARE_EXCHANGES_MAX || arena->used > SPARE_ARENA_BYTES) {
        arena_done(arena);
        free(exchange);
        return;
    }
    arena_reset(arena);
    LIST_PREPEND(&gateway->spare_exchanges, exchange, link);
    gateway->spare_exchange_count++;
}

void exchanges_free_spare(struct gateway *gateway)
{
    for (struct exchange *at = gateway->spare_exchanges.first, *next; at != NULL; at = next) {
        next = at->link.next;
        arena_done(&at->request.arena);
        free(at);
    }
    gateway->spare_exchanges.first = gateway->spare_exchanges.last = NULL;
    gateway->spare_exchange_count = 0;
}

struct exchange *exchange_new(struct connection *connection, const char *target)
{
    struct gateway *gateway = connection->gateway;
    const size_t size = strlen(target), path_size = strcspn(target, "?");
    struct exchange *exchange = spare_take(gateway);
    if (exchange == NULL)
        return NULL;
    char *copy = arena_string(&exchange->request.arena, bytes_of(target, size));
    if (copy == NULL) {
        spare_give(gateway, exchange);
        return NULL;
    }
    const struct arena arena = exchange->request.arena;
    copy[path_size] = '\0';
    *exchange = (struct exchange){.request = {.gateway = gateway,
                                              .loop = &gateway->loop,
                                              .holder = &gateway->shares.anonymous,
                                              .body = value_empty_map,
                                              .arena = arena},
                                  .connection = connection,
                                  .began_us = clock_monotonic_us(),
                                  .path = bytes_of(copy, path_size),
                                  .query = path_size < size ? bytes_string(copy + path_size + 1)
                                                            : bytes_of(NULL, 0),
                                  .client = connection->address};
    /* The absolute form, which proxies may send (RFC 9112, section 3.2.2). */
    if (strncasecmp(copy, "http://", 7) == 0 || strncasecmp(copy, "https://", 8) == 0) {
        const char *path = strchr(strstr(copy, "//") + 2, '/');
        exchange->path = bytes_string(path != NULL ? path : "/");
    }
    LIST_APPEND(&gateway->exchanges, exchange, link);
    gateway->metrics.request_count++;
    return exchange;
}

struct head {
    size_t bytes;
    bool is_malformed;
    unsigned framing_count, host_count, authorization_count, key_count;
    const char *length, *encoding;
    struct bytes media_type, last_event_id;
    bool has_conflict;
};

/* Returns whether the value differs from that of an earlier line, ignoring case. */
static bool single_note(struct bytes *first, struct bytes value, char end)
{
    const struct bytes earlier = *first;
    *first = text_trim(text_split(&value, end));
    return earlier.size > 0 &&
           (earlier.size != first->size ||
            strncasecmp((const char *)earlier.data, (const char *)first->data, earlier.size) != 0);
}

static void header_note(void *user, const char *name, const char *value)
{
    struct head *head = user;
    if (*value == '\0' && strcmp(name, MHD_HTTP_HEADER_COOKIE) == 0)
        return; /* added by server.c */
    head->bytes += strlen(name) + strlen(value) + 4;
    head->is_malformed |= !field_is_token(name) || strchr(value, '\r') != NULL;
    if (strcasecmp(name, "Content-Length") == 0) {
        head->length = value;
        head->framing_count++;
    } else if (strcasecmp(name, "Transfer-Encoding") == 0) {
        head->encoding = value;
        head->framing_count++;
    } else if (strcasecmp(name, "Content-Type") == 0) {
        head->has_conflict |= single_note(&head->media_type, bytes_string(value), ';');
    } else if (strcasecmp(name, "Last-Event-ID") == 0) {
        head->has_conflict |= single_note(&head->last_event_id, bytes_string(value), '\0');
    }
    head->host_count += strcasecmp(name, "Host") == 0;
    head->authorization_count += strcasecmp(name, "Authorization") == 0;
    head->key_count += strcasecmp(name, "Idempotency-Key") == 0;
}

/* Each proxy appends the address of its own client. Earlier entries may be forged. */
static void client_find(struct exchange *exchange, const char *forwarded)
{
    struct bytes rest = bytes_string(forwarded), entry = {NULL, 0};
    for (uint32_t i = 0; i < exchange->request.gateway->config->proxy_count && rest.size > 0; i++) {
        const uint8_t *comma = memrchr(rest.data, ',', rest.size);
        const size_t begin = comma != NULL ? (size_t)(comma - rest.data) + 1 : 0;
        entry = text_trim(bytes_of(rest.data + begin, rest.size - begin));
        rest.size = begin > 0 ? begin - 1 : 0;
    }
    char *address = entry.size > 0 ? arena_string(&exchange->request.arena, entry) : NULL;
    if (address == NULL)
        return;
    tokens_mask(address);
    exchange->client = address;
}

/* Routes the request early. A small one is routed only when it is complete. */
static const struct operation *operation_peek(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    struct route route;
    return route_find(&request->gateway->api, exchange->method, exchange->path, &request->arena,
                      &route, NULL) == PAWL_OK
               ? route.operation
               : NULL;
}

static bool is_large_body_allowed(struct exchange *exchange)
{
    if (!exchange->large.is_body_allowed) {
        const struct operation *operation = operation_peek(exchange);
        exchange->large.is_body_allowed = operation != NULL && operation->takes_large_values;
    }
    return exchange->large.is_body_allowed;
}

static void body_size_check(struct exchange *exchange, uint64_t size)
{
    struct request *request = &exchange->request;
    if (size <= BODY_BYTES_MAX)
        return;
    if (!is_large_body_allowed(exchange)) {
        request_fail(request, PAWL_E_LIMIT, "the body is larger than %d MiB", BODY_BYTES_MAX >> 20);
        return;
    }
    exchange->received.limit = LARGE_TEXT_BYTES_MAX + 1;
    if (size <= LARGE_TEXT_BYTES_MAX)
        return;

    (void)diag_fail(&request->diag, PAWL_E_LIMIT,
                    "the body is larger than %zu MiB, and a value can have %zu MiB; pass it as a "
                    "file",
                    LARGE_TEXT_BYTES_MAX >> 20, LARGE_VALUE_BYTES_MAX >> 20);
    request_fail_with(
        request,
        &(struct problem){.error = PAWL_E_LIMIT,
                          .detail = request->diag.text,
                          .reason = REASON_WITH(&request->arena, VALUE_TOO_LARGE,
                                                named_number("limit", LARGE_VALUE_BYTES_MAX))});
}

/* Returns the size of a bearer token that single sign-on will verify, or 0. */
static size_t jwt_size(struct request *request)
{
    const struct bytes token = field_bearer(request_header(request, "Authorization"));
    return request->gateway->config->sso_address != NULL && field_is_jwt(token) ? token.size : 0;
}

static bool has_streamed_body(struct exchange *exchange)
{
    const struct bytes path = exchange->path, end = BYTES_LITERAL("/files");
    if (path.size < end.size || memcmp(path.data + path.size - end.size, end.data, end.size) != 0)
        return false;

    const struct operation *operation = operation_peek(exchange);
    return operation != NULL && operation->has_streamed_body;
}

void exchange_take_head(struct exchange *exchange, const char *method)
{
    const size_t target_bytes = exchange->path.size + exchange->query.size;
    struct head head = {.bytes = target_bytes};
    exchange->phase = PHASE_BODY;
    snprintf(exchange->method, sizeof exchange->method, "%s", method);
    request_each_header(&exchange->request, header_note, &head);
    if (exchange->request.gateway->config->proxy_count > 0)
        client_find(exchange, request_header(&exchange->request, "X-Forwarded-For"));
    cors_headers_add(exchange);
    const size_t jwt_bytes = head.bytes > HEAD_BYTES_MAX ? jwt_size(&exchange->request) : 0;
    if (jwt_bytes > JWT_BYTES_MAX)
        reject(exchange, PAWL_E_LIMIT, MHD_HTTP_REQUEST_HEADER_FIELDS_TOO_LARGE,
               "the token is larger than 16 KiB; configure the provider to send fewer groups");
    else if (head.bytes - jwt_bytes > HEAD_BYTES_MAX)
        reject(exchange, PAWL_E_LIMIT,
               target_bytes > HEAD_BYTES_MAX ? MHD_HTTP_URI_TOO_LONG
                                             : MHD_HTTP_REQUEST_HEADER_FIELDS_TOO_LARGE,
               "the URL and the headers together are larger than 8 KiB");
    else if (head.is_malformed)
        reject(exchange, PAWL_E_INVALID, 0, "a header is malformed");
    else if (head.framing_count > 1 ||
             (head.encoding != NULL && strcasecmp(head.encoding, "chunked") != 0))
        reject(exchange, PAWL_E_INVALID, 0,
               "send either one Content-Length or 'Transfer-Encoding: chunked'");
    else if (head.host_count > 1 || head.authorization_count > 1 || head.key_count > 1)
        reject(exchange, PAWL_E_INVALID, 0, "Host, Authorization or Idempotency-Key is repeated");
    else if (head.has_conflict)
        reject(exchange, PAWL_E_INVALID, 0,
               "Content-Type or Last-Event-ID is repeated with another value");
    else if (has_streamed_body(exchange))
        exchange->upload.is_streamed = exchange->upload.is_incomplete = true;
    else if (head.length != NULL)
        body_size_check(exchange, strtoull(head.length, NULL, 10));
}

/* A request whose token is not accepted stays anonymous. It gets its error when it is complete. */
static void sender_decided(struct caller_use *use, enum pawl_error error, const char *detail)
{
    struct exchange *exchange = use->user;
    (void)detail;
    if (exchange->phase != PHASE_BODY)
        return;
    if (error == PAWL_OK)
        (void)authenticate_admit(exchange, use);
    connection_resume(exchange->connection);
}

/* Returns false while the cluster verifies the token. */
static bool sender_find(struct exchange *exchange)
{
    if (exchange->sender.decided == NULL) {
        exchange->sender = (struct caller_use){.decided = sender_decided, .user = exchange};
        authenticate_early(exchange, &exchange->sender);
    }
    return !exchange->sender.is_waiting;
}

static void large_memory_claim(struct exchange *exchange, uint64_t size)
{
    struct request *request = &exchange->request;
    if (share_take(&exchange->body_share, request->holder, RESOURCE_LARGE_VALUES,
                   LARGE_MEMORY_FACTOR * size))
        return;
    if (request->holder == &request->gateway->shares.anonymous)
        reject(exchange, PAWL_E_UNAUTHENTICATED, 0,
               "a body of this size needs a token that the gateway has accepted; check the token, "
               "and send a small request with it first");
    else
        reject(exchange, PAWL_E_BUSY, MHD_HTTP_TOO_MANY_REQUESTS, LARGE_SHARE_USED);
}

static bool is_claimed(const struct exchange *exchange, size_t size)
{
    const struct share_claim *claim = &exchange->body_share;
    return (claim->pool == RESOURCE_LARGE_VALUES ? LARGE_MEMORY_FACTOR * size : size) <=
           claim->amount;
}

/* A large body can take any time, as long as it keeps arriving. */
static void read_timeout_renew(struct exchange *exchange, size_t size)
{
    struct gateway *gateway = exchange->request.gateway;
    if (size / PROGRESS_BYTES > exchange->received.size / PROGRESS_BYTES &&
        is_large_body_allowed(exchange))
        loop_timer_start(&gateway->loop, &exchange->connection->deadline,
                         gateway->config->read_timeout_ms);
}

/* A declared length is claimed whole, so that uploads cannot all stall half way. */
static void memory_claim(struct exchange *exchange, size_t size)
{
    struct request *request = &exchange->request;
    const char *length = request_header(request, "Content-Length");
    const uint64_t declared = length != NULL ? strtoull(length, NULL, 10) : 0;
    const uint64_t bytes = declared > size ? declared : size;
    if (bytes > BODY_BYTES_MAX) {
        large_memory_claim(exchange, bytes);
        return;
    }
    if (share_take(&exchange->body_share, request->holder, RESOURCE_BODIES, bytes))
        return;
    request_fail_with(request,
                      &(struct problem){.error = PAWL_E_BUSY,
                                        .status = MHD_HTTP_TOO_MANY_REQUESTS,
                                        .detail =
                                            "the caller's large requests in progress have used its "
                                            "share of the gateway's memory; retry later"});
}

bool exchange_take_body(struct exchange *exchange, struct bytes part)
{
    const size_t size = exchange->received.size + part.size;
    if (exchange->phase == PHASE_HANDLING && exchange->upload.is_streamed)
        return exchange->upload.on_part != NULL &&
               exchange->upload.on_part(&exchange->request, part);
    if (exchange->phase == PHASE_BODY)
        body_size_check(exchange, size);
    if (exchange->phase == PHASE_BODY && size > SMALL_BYTES && !sender_find(exchange))
        return false;
    if (exchange->phase == PHASE_BODY && size > SMALL_BYTES && !is_claimed(exchange, size))
        memory_claim(exchange, size);
    if (exchange->phase == PHASE_BODY && size >= PROGRESS_BYTES)
        read_timeout_renew(exchange, size);
    if (exchange->phase == PHASE_BODY)
        buffer_append(&exchange->received, part.data, part.size);
    else
        request_body_release(&exchange->request);
    return true;
}

void request_body_release(struct request *request)
{
    struct exchange *exchange = exchange_of(request);
    request->body = value_empty_map;
    request->raw_body = BYTES_LITERAL("");
    buffer_done(&exchange->input.body);
    buffer_done(&exchange->received);
    parcel_done(&exchange->large.parcel);
    share_release(&exchange->body_share);
}

static const char *header_find(void *user, const char *name)
{
    return request_header(user, name);
}

static void handler_run(struct request *request)
{
    struct exchange *exchange = exchange_of(request);
    const struct message message = {.query = exchange->query,
                                    .header = header_find,
                                    .user = request,
                                    .body = request->raw_body};
    exchange->input.is_body_deferred = request->raw_body.size > VALUE_BYTES_MAX &&
                                       request->operation->takes_large_values &&
                                       !exchange->large.is_shrunk;
    const enum pawl_error error =
        input_read(&exchange->route, &message, &request->arena, &exchange->input, &request->diag);
    if (error != PAWL_OK) {
        reject(exchange, error, exchange->input.status, request->diag.text);
        return;
    }
    const char *namespace_name = request_text(request, "namespace");
    request->namespace_name = text_is(bytes_string(namespace_name), "-") ? NULL : namespace_name;
    request->media_type = exchange->input.media_type;
    if (exchange->input.body.size > 0)
        request->body = buffer_bytes(&exchange->input.body);
    if (exchange->input.is_body_deferred)
        request->gateway->large_body(request);
    else
        request->gateway->endpoints[request->operation->index].handler(request);
}

/* Takes the buffer. Returns false after failing the request. */
static bool body_replace(struct exchange *exchange, struct buffer *body, struct bytes parsed)
{
    struct request *request = &exchange->request;
    buffer_append(body, "", 1);
    buffer_done(&exchange->input.body);
    buffer_done(&exchange->received);
    exchange->received = *body;
    *body = (struct buffer){0};
    request->body = value_empty_map;
    if (exchange->received.is_failed || exchange->has_no_memory) {
        reject(exchange, PAWL_E_NO_MEMORY, 0, NULL);
        return false;
    }
    exchange->input.parsed = parsed;
    request->raw_body = bytes_of(exchange->received.data, exchange->received.size - 1);
    return true;
}

void exchange_take_shrunk(struct exchange *exchange, struct buffer *text, struct bytes value)
{
    exchange->large.is_shrunk = true;
    if (body_replace(exchange, text, value))
        handler_run(&exchange->request);
}

void request_forward(struct request *request, const struct forward *forward, struct buffer *body)
{
    struct exchange *exchange = exchange_of(request);
    struct forward *kept = request_alloc(request, sizeof *kept);
    if (!body_replace(exchange, body, forward->parsed))
        return;
    *kept = *forward;
    exchange->forward = kept;
    exchange->route = forward->route;
    exchange->query = forward->query;
    request->operation = forward->route.operation;
    request->state = NULL;
    handler_run(request);
}

static bool is_probe(const struct exchange *exchange)
{
    return text_is(exchange->path, "/livez") || text_is(exchange->path, "/readyz");
}

/* These reveal nothing, and are requested through load balancers, which send any Host. */
static bool is_open_to_any_host(const struct exchange *exchange)
{
    return is_probe(exchange) || text_is(exchange->path, "/v1/openapi.json");
}

static void unrouted_answer(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    const char *allowed = exchange->route.allowed;
    const bool is_read = list_has("GET,HEAD", bytes_string(exchange->method));
    if (allowed[0] != '\0') {
        if (cors_preflight_answer(exchange))
            return;
        request_add_header(request, "Allow", allowed);
        (void)diag_fail(&request->diag, PAWL_E_INVALID, "this path allows only %s", allowed);
        reject(exchange, PAWL_E_INVALID, MHD_HTTP_METHOD_NOT_ALLOWED, request->diag.text);
    } else if (bytes_have_prefix(exchange->path, BYTES_LITERAL("//v1/"))) {
        path_reject(
            exchange,
            "the path starts with two slashes; remove the final '/' from the gateway's URL");
    } else if (!is_read || strcmp(exchange->route.segments[0], "v1") == 0) {
        path_reject(exchange, "the API has no such path; /v1/openapi.json lists the operations");
    } else if (browser_admit(exchange)) {
        request->gateway->fallback(request);
    }
}

void exchange_dispatch(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    exchange->phase = PHASE_HANDLING;
    buffer_append(&exchange->received, "", 1);
    const enum pawl_error error =
        exchange->received.is_failed
            ? PAWL_E_NO_MEMORY
            : route_find(&request->gateway->api, exchange->method, exchange->path, &request->arena,
                         &exchange->route, &request->diag);
    if (error != PAWL_OK) {
        reject(exchange, error, 0, request->diag.text);
        return;
    }
    request->raw_body = bytes_of(exchange->received.data, exchange->received.size - 1);
    request->operation = exchange->route.operation;
    if (request->operation == NULL)
        unrouted_answer(exchange);
    else if (!request->operation->is_public)
        authenticate(exchange, handler_run);
    else if (request->raw_body.size > SMALL_BYTES)
        reject(exchange, PAWL_E_LIMIT, 0, "the body is larger than 16 KiB");
    else if (is_open_to_any_host(exchange) || browser_admit(exchange))
        handler_run(request);
}

/* The query is left out: it holds login tickets, and may hold a misplaced token. */
static void access_log(struct exchange *exchange, unsigned status, uint64_t duration_us)
{
    const struct request *request = &exchange->request;
    struct log *log = &request->gateway->log;
    const enum access_log wanted = request->gateway->config->access_log;
    const bool is_routine = is_probe(exchange) || text_is(exchange->path, "/metrics");
    char path[512];
    if (wanted == ACCESS_LOG_OFF || (status < 400 && (wanted == ACCESS_LOG_ERRORS || is_routine)))
        return;
    const size_t size = exchange->path.size < sizeof path ? exchange->path.size : sizeof path - 1;
    memcpy(path, exchange->path.data, size);
    path[size] = '\0';
    tokens_mask(path);
    log_begin(log, status >= 500 ? "warn" : "info", "request");
    log_text(log, "method", exchange->method);
    log_text(log, "path", path);
    log_number(log, "status", status);
    log_text(log, "code", exchange->code);
    log_text(log, "operation", request->operation != NULL ? request->operation->id : NULL);
    log_text(log, "credential", caller_name(&exchange->use));
    log_text(log, "client", exchange->client);
    log_number(log, "duration_us", duration_us);
    log_end(log);
}

void exchange_free(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    struct gateway *gateway = request->gateway;
    const unsigned status = exchange->envelope.status != 0 ? exchange->envelope.status
                            : exchange->status != 0        ? exchange->status
                                                           : CLIENT_CLOSED_REQUEST;
    const uint64_t duration_us = clock_monotonic_us() - exchange->began_us;
    exchange->phase = PHASE_DONE;
    call_cancel(exchange);
    if (exchange->on_end != NULL)
        exchange->on_end(request);
    metrics_count(&gateway->metrics, request->operation, status, duration_us);
    access_log(exchange, status, duration_us);
    jwt_release(&exchange->jwt);
    caller_release(&exchange->use);
    caller_release(&exchange->sender);
    LIST_REMOVE(&gateway->exchanges, exchange, link);
    gateway->metrics.request_count--;
    gateway->file_count -= exchange->has_file;
    loop_timer_stop(&gateway->loop, &exchange->deferred.timer);
    share_release(&exchange->response_share);
    share_release(&exchange->follower.share);
    request_body_release(request);
    input_done(&exchange->input);
    buffer_done(&exchange->out);
    spare_give(gateway, exchange);
}
