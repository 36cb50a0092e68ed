#include "programs/connect/http/exchange.h"
#include "programs/connect/call/outage.h"

#include <curl/curl.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "client/worker/assignment.h"
#include "programs/common/formats/disposition.h"
#include "programs/common/transfer/transfer.h"
#include "programs/common/transfer/url.h"
#include "programs/connect/call/values.h"
#include "programs/connect/http/content.h"
#include "programs/connect/http/redirect.h"
#include "programs/connect/route/route.h"
#include "programs/connect/stream/decoder.h"
#include "programs/connect/stream/download.h"
#include "programs/connect/stream/stream.h"
#include "proto/base/array.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/text/callback_token.h"

enum {
    CONNECT_MS = 10 * 1000,
    UNLIMITED_MS = 5 * 60 * 1000, /* of a task without a time limit */
    UNINTERRUPTIBLE_MS = 30 * 1000,
    REDIRECTS_MAX = 10,
    HEADERS_BYTES_MAX = 64 << 10,
    LOOK_MS = 60 * 1000,
};

/* Handles that keep connections open; one thread at a time has each. */
struct client {
    struct client *next;
    CURLM *many;
    CURL *one;
};

/* One request on its way. */
struct exchange {
    struct call *call;
    const struct request *request;
    struct answer answer;
    struct buffer body;
    struct decoder *decoder; /* NULL until the body starts */
    bool is_undecodable;
    size_t header_bytes;
    struct url url;
    struct route route;
    bool is_sent;
    bool is_unconnected; /* no connection to the last target was made */
    bool is_unsealed;    /* without TLS, which has to be allowed */
    char blocked[64];    /* an address that it may not go to */
    bool has_reached;    /* ... but to another one of the same host */
    bool is_too_large;
    bool is_cancelled; /* while its body waited for memory */
    bool has_enough;   /* see request->is_enough */
    char trouble[CURL_ERROR_SIZE];
};

/* ---- clients ---- */

bool exchange_begin(void)
{
    return transfers_begin(&(struct pawl_diag){0}) == PAWL_OK;
}

static void client_free(struct client *client)
{
    curl_easy_cleanup(client->one);
    curl_multi_cleanup(client->many);
    free(client);
}

static struct client *client_take(struct connector *connector, bool is_resource)
{
    pthread_mutex_lock(&connector->mutex);
    struct client *client = connector->clients[is_resource];
    if (client != NULL)
        connector->clients[is_resource] = client->next;
    pthread_mutex_unlock(&connector->mutex);
    if (client != NULL || (client = calloc(1, sizeof *client)) == NULL)
        return client;
    client->many = curl_multi_init();
    client->one = transfer_new(&(struct transfer_options){0});
    if (client->many != NULL && client->one != NULL)
        return client;
    client_free(client);
    return NULL;
}

static void client_give_back(struct connector *connector, bool is_resource, struct client *client)
{
    pthread_mutex_lock(&connector->mutex);
    client->next = connector->clients[is_resource];
    connector->clients[is_resource] = client;
    pthread_mutex_unlock(&connector->mutex);
}

void exchange_end(struct connector *connector)
{
    for (size_t i = 0; i < sizeof connector->clients / sizeof connector->clients[0]; i++)
        for (struct client *client; (client = connector->clients[i]) != NULL; client_free(client))
            connector->clients[i] = client->next;
    curl_global_cleanup();
}

/* ---- what libcurl asks ---- */

static curl_socket_t socket_open(void *user, curlsocktype purpose, struct curl_sockaddr *address)
{
    struct exchange *exchange = user;
    char host[sizeof exchange->blocked] = "an address of another kind";
    (void)purpose;
    const struct reach *reach = &exchange->call->connector->reach;
    const struct bytes host_name = bytes_string(exchange->url.host);
    if (exchange->route.proxy != NULL || /* the route has only checked targets */
        exchange->call->is_resource ||
        (exchange->is_unsealed ? reach_names(reach, host_name, &address->addr)
                               : reach_has(reach, host_name, &address->addr))) {
        exchange->has_reached = true;
        return socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
    }
    (void)getnameinfo(&address->addr, address->addrlen, host, sizeof host, NULL, 0, NI_NUMERICHOST);
    memcpy(exchange->blocked, host, sizeof host);
    return CURL_SOCKET_BAD;
}

/* Records what the response so far says about the latest transmission. */
static void effect_note(struct exchange *exchange)
{
    struct call *call = exchange->call;
    if (!exchange->request->is_write || !exchange->is_sent)
        return;

    if (redirect_is_unprocessed(exchange->request, exchange->answer.status)) {
        effect_answer(&call->effect, PAWL_EFFECT_NONE);
        return;
    }

    const enum key_use first = exchange->request->key;
    const bool is_resent = first != KEY_ABSENT && call->effect.earlier == PAWL_EFFECT_UNKNOWN;
    effect_answer(&call->effect, answer_effect(&exchange->answer, is_resent ? KEY_REUSED : first));
}

/* Nothing reads the result of a compensation, so no history would show that libcurl had sent it
 * twice. Its attempt fails instead, and the cluster decides about the next one. */
static bool is_sent_once(const struct exchange *exchange)
{
    const struct request *request = exchange->request;

    return request->is_at_most_once ||
           (request->is_write && assignment_is_compensation(exchange->call->task));
}

/* Called before each transmission. libcurl repeats a request on its own when a connection closes
 * before the response, and in digest authentication. */
static int send_permit(void *user, char *address, char *local_address, int port, int local_port)
{
    struct exchange *exchange = user;
    (void)address, (void)local_address, (void)port, (void)local_port;
    const struct request *request = exchange->request;
    const bool is_unanswered = exchange->is_sent && exchange->answer.status < 200;
    if (is_unanswered && request->is_write && is_sent_once(exchange))
        return CURL_PREREQFUNC_ABORT;

    /* In digest authentication, libcurl first sends the request without its body. Success then does
     * not show that the service has done the work. */
    if (request->is_digest && request->has_body && exchange->answer.status / 100 == 2)
        exchange->answer.status = 0;
    effect_note(exchange);
    if (request->is_write && exchange->is_sent && !call_can_repeat(exchange->call))
        return CURL_PREREQFUNC_ABORT;

    if (request->is_write)
        effect_send(&exchange->call->effect);
    exchange->is_sent = exchange->has_reached = true;
    exchange->answer.status = 0;
    return CURL_PREREQFUNC_OK;
}

static bool decoded_take(void *user, struct bytes chunk)
{
    struct exchange *exchange = user;
    const struct request *request = exchange->request;
    if (request->download != NULL && exchange->answer.status / 100 == 2) {
        /* The start of the body shows whether it is a login page. */
        buffer_append(&exchange->body, chunk.data,
                      exchange->body.size < DOWNLOAD_BYTES_KEPT ? chunk.size : 0);
        return download_write(request->download, &exchange->answer, chunk);
    }

    /* A document is exempt, because other steps wait for its lock with the memory they have. */
    exchange->is_cancelled =
        request->response_bytes_max == 0 && !call_await_memory(exchange->call, exchange->body.size);
    if (exchange->is_cancelled)
        return false;

    if (request->chunk_take == NULL ||
        !request->chunk_take(request->user_data, &exchange->answer, chunk))
        buffer_append(&exchange->body, chunk.data, chunk.size);
    exchange->is_too_large = exchange->body.is_failed;
    exchange->has_enough =
        request->is_enough != NULL && !exchange->is_too_large &&
        request->is_enough(request->user_data, &exchange->answer, buffer_bytes(&exchange->body));
    return !exchange->is_too_large && !exchange->has_enough;
}

static size_t body_take(char *data, size_t size, size_t count, void *user)
{
    struct exchange *exchange = user;
    enum pawl_error error = PAWL_OK;
    (void)size; /* 1 */

    if (exchange->decoder == NULL)
        error = decoder_new(answer_header(&exchange->answer, "Content-Encoding"), decoded_take,
                            exchange, &exchange->decoder);
    if (error == PAWL_OK)
        error = decoder_write(exchange->decoder, bytes_of(data, count));

    exchange->is_undecodable = error == PAWL_E_UNSUPPORTED || error == PAWL_E_CORRUPT;
    return error == PAWL_OK ? count : 0;
}

static size_t body_give(char *data, size_t size, size_t count, void *stream)
{
    size_t given;
    return stream_read(stream, data, size * count, &given) ? given : CURL_READFUNC_ABORT;
}

static int body_seek(void *stream, curl_off_t offset, int origin)
{
    if (offset != 0 || origin != SEEK_SET)
        return CURL_SEEKFUNC_CANTSEEK;

    stream_rewind(stream);
    return CURL_SEEKFUNC_OK;
}

/* content-type and CONTENT-TYPE are Content-Type. */
static void name_even(char *name)
{
    bool is_first = true;
    for (; *name != '\0'; name++) {
        if (*name >= 'A' && *name <= 'Z' && !is_first)
            *name = (char)(*name + 'a' - 'A');
        if (*name >= 'a' && *name <= 'z' && is_first)
            *name = (char)(*name + 'A' - 'a');
        is_first = *name == '-';
    }
}

static struct bytes trimmed(struct bytes text)
{
    while (text.size > 0 && memchr(" \t\r\n", text.data[text.size - 1], 4) != NULL)
        text.size--;
    while (text.size > 0 && (text.data[0] == ' ' || text.data[0] == '\t'))
        text = bytes_of(text.data + 1, text.size - 1);
    return text;
}

static bool header_note(struct exchange *exchange, struct bytes name, struct bytes value)
{
    struct answer *answer = &exchange->answer;
    struct arena *arena = &exchange->call->arena;
    struct buffer text = {.limit = 0};
    char *even = arena_string(arena, name);
    if (even == NULL)
        return false;
    name_even(even);
    struct header *header = answer->headers;
    while (header < answer->headers + answer->header_count && strcmp(header->name, even) != 0)
        header++;
    if (answer->headers == NULL || header == answer->headers + answer->header_count) {
        if (!ARENA_RESERVE(arena, &answer->headers, &answer->header_capacity,
                           answer->header_count + 1))
            return false;
        header = &answer->headers[answer->header_count++];
        *header = (struct header){.name = even};
    } else { /* RFC 9110: as if they had been one */
        buffer_append(&text, header->value, strlen(header->value));
        buffer_append(&text, ", ", 2);
    }
    utf8_repair(value, &text);
    header->value = arena_string(arena, buffer_bytes(&text));
    buffer_done(&text);
    return header->value != NULL;
}

/* Returns the code of a line such as "HTTP/1.1 200 OK", or 0. */
static long status_read(struct bytes line)
{
    char digits[4] = "";
    const uint8_t *space = memchr(line.data, ' ', line.size);
    if (space != NULL && line.data + line.size - space > 3)
        memcpy(digits, space + 1, 3);
    return strtol(digits, NULL, 10);
}

static size_t header_take(char *data, size_t size, size_t count, void *user)
{
    struct exchange *exchange = user;
    const struct bytes line = bytes_of(data, count);
    const uint8_t *colon = memchr(data, ':', count);
    (void)size; /* 1 */
    exchange->header_bytes += count;
    exchange->is_too_large = exchange->header_bytes > HEADERS_BYTES_MAX;
    if (exchange->is_too_large)
        return 0;
    if (bytes_have_prefix(line, BYTES_LITERAL("HTTP/"))) { /* 100 Continue, 401 of a digest */
        exchange->answer.header_count = 0;
        exchange->answer.status = status_read(line);
        return count;
    }
    if (colon != NULL && colon > line.data &&
        !header_note(exchange, bytes_of(line.data, (size_t)(colon - line.data)),
                     trimmed(bytes_of(colon + 1, count - (size_t)(colon + 1 - line.data)))))
        return 0;
    return count;
}

/* ---- a request ---- */

static struct curl_slist *headers_make(const struct request *request)
{
    struct curl_slist *list = curl_slist_append(NULL, "Expect:");
    if (list != NULL && !request->has_body &&
        request_find_header(request, "content-type") == NULL &&
        curl_slist_append(list, "Content-Type:") == NULL) { /* libcurl would declare a form */
        curl_slist_free_all(list);
        return NULL;
    }
    for (size_t i = 0; i < request->header_count && list != NULL; i++) {
        const struct header *header = &request->headers[i];
        if (request->part_count > 0 && strcasecmp(header->name, "content-type") == 0)
            continue; /* libcurl writes it, with its boundary */
        if (transfer_header_add(&list, header->name, header->value) != PAWL_OK) {
            curl_slist_free_all(list);
            return NULL;
        }
    }
    return list;
}

static CURLcode part_data_set(curl_mimepart *part, const struct part *given)
{
    if (given->stream == NULL)
        return curl_mime_data(part, (const char *)given->data.data, given->data.size);

    stream_rewind(given->stream);
    return curl_mime_data_cb(part, (curl_off_t)stream_size(given->stream), body_give, body_seek,
                             NULL, given->stream);
}

/* Returns NULL if there is no memory. */
static curl_mime *multipart_make(CURL *curl, const struct request *request)
{
    curl_mime *mime = curl_mime_init(curl);
    /* Files come in a second round, because services such as S3 ignore the fields after one. */
    for (size_t i = 0; i < 2 * request->part_count && mime != NULL; i++) {
        const struct part *given = &request->parts[i % request->part_count];
        if ((given->stream != NULL) != (i >= request->part_count))
            continue;

        curl_mimepart *part = curl_mime_addpart(mime);
        if (curl_mime_name(part, given->name) != CURLE_OK ||
            part_data_set(part, given) != CURLE_OK ||
            (given->type[0] != '\0' && curl_mime_type(part, given->type) != CURLE_OK) ||
            (given->is_file && curl_mime_filename(part, given->filename) != CURLE_OK)) {
            curl_mime_free(mime);
            mime = NULL;
        }
    }
    return mime;
}

static void method_set(CURL *curl, const struct request *request, curl_mime *multipart)
{
    const bool has_body = request->has_body || strcmp(request->method, "POST") == 0 ||
                          strcmp(request->method, "PUT") == 0 ||
                          strcmp(request->method, "PATCH") == 0;
    if (multipart != NULL) {
        curl_easy_setopt(curl, CURLOPT_MIMEPOST, multipart);
    } else if (request->stream != NULL) {
        stream_rewind(request->stream);
        curl_easy_setopt(curl, CURLOPT_POST, 1L);
        curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE,
                         (curl_off_t)stream_size(request->stream));
        curl_easy_setopt(curl, CURLOPT_READFUNCTION, body_give);
        curl_easy_setopt(curl, CURLOPT_READDATA, request->stream);
        curl_easy_setopt(curl, CURLOPT_SEEKFUNCTION, body_seek);
        curl_easy_setopt(curl, CURLOPT_SEEKDATA, request->stream);
    } else if (has_body) {
        curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)request->body.size);
        curl_easy_setopt(curl, CURLOPT_POSTFIELDS,
                         request->body.size > 0 ? (const char *)request->body.data : "");
    }
    if (strcmp(request->method, "HEAD") == 0)
        curl_easy_setopt(curl, CURLOPT_NOBODY, 1L);
    else
        curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request->method);
}

static void blob_set(CURL *curl, CURLoption option, struct bytes content)
{
    struct curl_blob blob = {(void *)(uintptr_t)content.data, content.size, CURL_BLOB_COPY};
    curl_easy_setopt(curl, option, &blob);
}

/* libcurl reuses a connection or a TLS session only for a certificate with the same content. */
static void route_set(CURL *curl, const struct route *route, struct curl_slist *target)
{
    curl_easy_setopt(curl, CURLOPT_CONNECT_TO, target);
    /* The empty strings override the environment. */
    curl_easy_setopt(curl, CURLOPT_PROXY, route->proxy != NULL ? route->proxy : "");
    curl_easy_setopt(curl, CURLOPT_NOPROXY, "");
    if (route->proxy != NULL) {
        /* Without a tunnel, the proxy could resolve the host again, or respond in its place. */
        curl_easy_setopt(curl, CURLOPT_HTTPPROXYTUNNEL, 1L);
        curl_easy_setopt(curl, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
        curl_easy_setopt(curl, CURLOPT_PROXYUSERNAME, route->proxy_user);
        curl_easy_setopt(curl, CURLOPT_PROXYPASSWORD, route->proxy_password);
    }
    if (route->certificate.size > 0) {
        blob_set(curl, CURLOPT_SSLCERT_BLOB, route->certificate);
        blob_set(curl, CURLOPT_SSLKEY_BLOB, route->key);
        curl_easy_setopt(curl, CURLOPT_KEYPASSWD, ""); /* an encrypted key fails without a prompt */
    }
}

/* Returns 0 if the step's own deadline ends the request. */
static long timeout_ms_of(const struct exchange *exchange)
{
    const struct request *request = exchange->request;
    const struct pawl_task *task = exchange->call->task;

    if (request->timeout_ms > 0)
        return (long)request->timeout_ms;
    if (request->is_uninterruptible)
        return UNINTERRUPTIBLE_MS;
    return task == NULL || pawl_task_deadline_ms(task) == 0 ? UNLIMITED_MS : 0;
}

static void options_set(CURL *curl, struct exchange *exchange, struct curl_slist *headers)
{
    const struct request *request = exchange->request;
    transfer_prepare(curl, &(struct transfer_options){
                               .user_agent = "pawl",
                               .timeout_ms = timeout_ms_of(exchange),
                               .connect_ms = CONNECT_MS,
                               .user = request->user,
                               .password = request->user != NULL ? request->password : NULL,
                               .problem = exchange->trouble});
    curl_easy_setopt(curl, CURLOPT_URL, exchange->url.text);
    curl_easy_setopt(curl, CURLOPT_ACCEPT_ENCODING, "deflate, gzip, br, zstd");
    curl_easy_setopt(curl, CURLOPT_HTTP_CONTENT_DECODING, 0L);
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(curl, CURLOPT_OPENSOCKETFUNCTION, socket_open);
    curl_easy_setopt(curl, CURLOPT_OPENSOCKETDATA, exchange);
    curl_easy_setopt(curl, CURLOPT_PREREQFUNCTION, send_permit);
    curl_easy_setopt(curl, CURLOPT_PREREQDATA, exchange);
    /* An idle connection that the server has just closed would leave the outcome unknown. */
    curl_easy_setopt(curl, CURLOPT_FRESH_CONNECT, (long)is_sent_once(exchange));
    curl_easy_setopt(curl, CURLOPT_FORBID_REUSE,
                     (long)(is_sent_once(exchange) && !request->is_digest));
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, body_take);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, exchange);
    curl_easy_setopt(curl, CURLOPT_HEADERFUNCTION, header_take);
    curl_easy_setopt(curl, CURLOPT_HEADERDATA, exchange);
    if (request->user != NULL && request->is_digest)
        curl_easy_setopt(curl, CURLOPT_HTTPAUTH, (long)CURLAUTH_DIGEST);
}

/* Until it ends, or nobody waits for it any more: the step is over, or this worker stops and has
 * waited long enough. */
static enum pawl_error attend(struct exchange *exchange, struct client *client, CURLcode *code_out)
{
    struct call *call = exchange->call;
    struct curl_waitfd ending = {.fd = call->running.ending.fd, .events = CURL_WAIT_POLLIN};
    int running = 1, left;
    while (running > 0) {
        const bool must_finish = exchange->request->is_uninterruptible && exchange->is_sent;
        if (call_is_cancelled(call) && !must_finish)
            return PAWL_E_CANCELLED;
        const uint64_t left_ms = must_finish ? LOOK_MS : ending_left_ms(&call->running.ending);
        if (curl_multi_perform(client->many, &running) != CURLM_OK ||
            (running > 0 &&
             curl_multi_poll(client->many, &ending, 1, left_ms < LOOK_MS ? (int)left_ms : LOOK_MS,
                             NULL) != CURLM_OK))
            return PAWL_E_NO_MEMORY;
    }
    const struct CURLMsg *message = curl_multi_info_read(client->many, &left);
    *code_out = message != NULL ? message->data.result : CURLE_OUT_OF_MEMORY;
    return exchange->is_cancelled ? PAWL_E_CANCELLED : PAWL_OK;
}

static bool is_blocked(const struct exchange *exchange)
{
    return exchange->blocked[0] != '\0' && !exchange->has_reached;
}

static enum pawl_error trouble_tell(const struct exchange *exchange, CURLcode code)
{
    struct call *call = exchange->call;
    const char *const method = exchange->request->method;
    const char *const place = request_place(call, exchange->request);
    const char *const why = code == CURLE_ABORTED_BY_CALLBACK ? "it would have to be sent again"
                            : exchange->is_undecodable
                                ? "the body cannot be decoded with its Content-Encoding"
                                : transfer_failure(code, exchange->trouble);
    TRY(streams_check(call));
    if (exchange->request->download != NULL)
        TRY(download_check(exchange->request->download));
    if (is_blocked(exchange) && exchange->is_unsealed)
        return call_refuse(call, "authorization",
                           "%s is not asked without TLS; --allow and the name of its host have "
                           "it asked all the same",
                           place);
    if (is_blocked(exchange))
        return call_refuse(call, "authorization",
                           "%s is at %s, where this connector may not reach; its operator can "
                           "allow it (--allow)",
                           place, exchange->blocked);
    if (exchange->is_too_large)
        return call_refuse(call, "runtime",
                           "%s %s answers with more than %d KiB of headers, or %zu MiB of content; "
                           "larger content needs 'output: file'",
                           method, place, HEADERS_BYTES_MAX >> 10, exchange->body.limit >> 20);
    /* libcurl has the same codes for a response that is not HTTP. */
    if ((code == CURLE_URL_MALFORMAT || code == CURLE_UNSUPPORTED_PROTOCOL) && !exchange->is_sent)
        return call_refuse(call, "configuration", "%s is no URI that can be asked", place);
    if (exchange->request->is_at_most_once && exchange->is_sent &&
        call->effect.latest != PAWL_EFFECT_NONE)
        return call_refuse(call, "outcome-unknown",
                           "%s %s was sent, but no complete response arrived (%s); %s, so check "
                           "with the service whether it took effect",
                           method, place, why,
                           call->is_unrepeatable ? "its resource names no 'idempotency' header"
                                                 : "the step may run at most once");
    return call_fail(call, "communication", "%s %s%s: %s", method, place,
                     exchange->route.proxy != NULL ? " through the proxy" : "", why);
}

/* Returns false unless the text is a decimal number. */
static bool decimal_read(const char *text, double *number_out)
{
    char *end;
    if (text == NULL || text[strspn(text, "+-.0123456789")] != '\0')
        return false;
    *number_out = strtod(text, &end);
    return end != text && *end == '\0';
}

/* Seconds or a date, or the milliseconds that Azure and OpenAI send. */
static uint32_t retry_after(const struct answer *answer)
{
    enum { DELAY_MS_MAX = 24 * 60 * 60 * 1000 };
    const char *value = answer_header(answer, "Retry-After");
    double delay_ms = 0, delay_s;
    if (!decimal_read(answer_header(answer, "Retry-After-Ms"), &delay_ms) && value != NULL)
        delay_ms = 1000 * (decimal_read(value, &delay_s)
                               ? delay_s
                               : difftime(curl_getdate(value, NULL), time(NULL)));
    return delay_ms > 0 ? (uint32_t)(delay_ms < DELAY_MS_MAX ? delay_ms : DELAY_MS_MAX) : 0;
}

static enum pawl_error answer_take(struct exchange *exchange, CURL *curl, char **location_out)
{
    struct answer *answer = &exchange->answer;
    struct arena *arena = &exchange->call->arena;
    const char *location = NULL;
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &answer->status);
    curl_easy_getinfo(curl, CURLINFO_REDIRECT_URL, &location);
    if (answer->status < 400) /* this body can become base64; an error's text is masked later */
        callback_tokens_mask(&exchange->body);
    answer->body = arena_copy(arena, buffer_bytes(&exchange->body));
    answer->uri = exchange->url.text;
    answer->retry_after_ms = retry_after(answer);
    answer->type = bytes_string(answer_header(answer, "Content-Type"));
    *location_out = location != NULL ? arena_string(arena, bytes_string(location)) : NULL;
    return (exchange->body.size > 0 && answer->body.data == NULL) ||
                   (location != NULL && *location_out == NULL)
               ? PAWL_E_NO_MEMORY
               : PAWL_OK;
}

/* `target` is one of the route's. *location_out: where the answer leads; NULL: nowhere. */
static enum pawl_error ask(struct exchange *exchange, struct client *client, const char *target,
                           char **location_out)
{
    CURLcode code = CURLE_OK;
    const struct request *request = exchange->request;
    struct curl_slist *headers = headers_make(request);
    curl_mime *multipart = request->part_count > 0 ? multipart_make(client->one, request) : NULL;
    struct curl_slist *connect_to = target != NULL ? curl_slist_append(NULL, target) : NULL;
    options_set(client->one, exchange, headers);
    route_set(client->one, &exchange->route, connect_to);
    method_set(client->one, request, multipart);
    enum pawl_error error = PAWL_E_NO_MEMORY;
    if (headers != NULL && (multipart != NULL || request->part_count == 0) &&
        (connect_to != NULL || target == NULL) &&
        curl_multi_add_handle(client->many, client->one) == CURLM_OK) {
        error = attend(exchange, client, &code);
        exchange->has_reached |= code == CURLE_COULDNT_RESOLVE_HOST; /* a retry may succeed */
        exchange->is_unconnected =
            !exchange->is_sent && transfer_has_not_connected(client->one, code);
        const bool is_complete = code == CURLE_OK || exchange->has_enough;
        if (error == PAWL_OK && (is_complete || exchange->is_too_large))
            error = answer_take(exchange, client->one, location_out);
        effect_note(exchange);
        if (error == PAWL_OK && !is_complete)
            error = trouble_tell(exchange, code);
        curl_multi_remove_handle(client->many, client->one);
    }
    curl_easy_reset(client->one);
    curl_mime_free(multipart);
    curl_slist_free_all(headers);
    curl_slist_free_all(connect_to);
    return error;
}

/* Tries the next target only while nothing has been sent. */
static enum pawl_error targets_ask(struct exchange *exchange, struct client *client,
                                   char **location_out)
{
    const struct url *url = &exchange->url;
    const struct destination destination = {.host = url->host,
                                            .ascii_host = url->ascii_host,
                                            .port = (uint16_t)strtoul(url->port, NULL, 10),
                                            .is_tls = strcasecmp(url->scheme, "https") == 0};
    struct route *route = &exchange->route;
    TRY(route_plan(exchange->call, &destination, route));
    if (route->target_count == 0) {
        snprintf(exchange->blocked, sizeof exchange->blocked, "%s", route->blocked);
        return trouble_tell(exchange, CURLE_COULDNT_CONNECT);
    }
    enum pawl_error error = PAWL_E_EXPRESSION;
    for (size_t i = 0; i < route->target_count && error == PAWL_E_EXPRESSION && !exchange->is_sent;
         i++)
        error = ask(exchange, client, route->targets[i], location_out);
    return error;
}

static enum http_result result_of(const struct exchange *exchange, enum pawl_error error)
{
    const long class = exchange->answer.status / 100;
    if (error == PAWL_OK && class >= 2 && class <= 5)
        return (enum http_result)(HTTP_RESULT_2XX + class - 2);
    return is_blocked(exchange) ? HTTP_RESULT_BLOCKED : HTTP_RESULT_FAILED;
}

static bool target_connects(struct exchange *exchange, struct client *client, const char *url,
                            const char *target)
{
    CURLcode code = CURLE_COULDNT_CONNECT;
    struct curl_slist *connect_to = target != NULL ? curl_slist_append(NULL, target) : NULL;
    transfer_prepare(client->one, &(struct transfer_options){.connect_ms = CONNECT_MS});
    curl_easy_setopt(client->one, CURLOPT_URL, url);
    curl_easy_setopt(client->one, CURLOPT_CONNECT_ONLY, 1L);
    route_set(client->one, &exchange->route, connect_to);

    if (curl_multi_add_handle(client->many, client->one) == CURLM_OK) {
        (void)attend(exchange, client, &code);
        curl_multi_remove_handle(client->many, client->one);
    }
    curl_easy_reset(client->one);
    curl_slist_free_all(connect_to);
    return code == CURLE_OK;
}

bool exchange_can_connect(struct call *call, const struct outage_place *place)
{
    const struct destination destination = {place->host, place->host, place->port, false};
    struct exchange exchange = {
        .call = call, .request = &(struct request){0}, .route.target_count = 1};
    if (!place->is_direct && route_plan(call, &destination, &exchange.route) != PAWL_OK)
        return false;

    /* With this scheme, libcurl stops after the TCP handshake, whatever the port speaks. */
    char url[sizeof place->host + sizeof "http://:65535"];
    snprintf(url, sizeof url, "http://%s:%u", place->host, (unsigned)place->port);

    /* The handles are new, so that no step inherits the connection. */
    struct client client = {.many = curl_multi_init(),
                            .one = transfer_new(&(struct transfer_options){0})};
    const size_t count =
        client.many != NULL && client.one != NULL ? exchange.route.target_count : 0;
    bool has_connected = false;
    for (size_t i = 0; i < count && !has_connected; i++)
        has_connected = target_connects(&exchange, &client, url, exchange.route.targets[i]);
    curl_easy_cleanup(client.one);
    curl_multi_cleanup(client.many);
    return has_connected;
}

/* ---- from one place to the next ---- */

static enum pawl_error ask_one(struct call *call, const struct request *request,
                               struct answer *answer_out, char **location_out)
{
    const size_t bytes_max =
        request->response_bytes_max > 0 ? request->response_bytes_max : RESPONSE_BYTES_MAX;
    struct exchange exchange = {.call = call, .request = request, .body = {.limit = bytes_max}};
    if (!url_parse(&call->arena, NULL, request->uri, &exchange.url))
        return trouble_tell(&exchange, CURLE_URL_MALFORMAT);
    if (request->download != NULL)
        TRY(download_prepare(request->download));
    exchange.is_unsealed = call->is_sealed && strcasecmp(exchange.url.scheme, "https") != 0;
    struct client *client = client_take(call->connector, call->is_resource);
    if (client == NULL)
        return PAWL_E_NO_MEMORY;
    const enum pawl_error error = targets_ask(&exchange, client, location_out);
    client_give_back(call->connector, call->is_resource, client);
    call->connector->http_results[result_of(&exchange, error)]++;
    if (exchange.is_unconnected && call->is_resource)
        outage_note(call, exchange.url.ascii_host, exchange.url.port, false);
    buffer_done(&exchange.body);
    decoder_free(exchange.decoder);
    *answer_out = exchange.answer;

    const enum pawl_effect effect =
        request->is_write && exchange.is_sent ? call->effect.latest : PAWL_EFFECT_NONE;
    answer_out->is_retryable = answer_is_retryable(answer_out, effect);
    if (effect == PAWL_EFFECT_DONE) {
        struct answer *acceptance = ARENA_NEW(&call->arena, struct answer);
        if (acceptance != NULL)
            *acceptance = *answer_out;
        call->acceptance = acceptance;
    }
    return error;
}

static bool is_redirect(long status)
{
    return (status >= 301 && status <= 303) || status == 307 || status == 308;
}

/* A 303 accepts a write even if its location fails, but a service also sends a client to its login
 * that way. An accepted compensation would count as completed without anybody reading its error, so
 * it needs a successful location. `error` is that of the request that got `last`. */
static enum pawl_error write_confirm(struct call *call, const struct request *given,
                                     const struct answer *last, enum pawl_error error)
{
    if (!given->is_write || effect_total(&call->effect) != PAWL_EFFECT_DONE)
        return error;

    const bool is_success = last->status / 100 == 2;
    const bool asks_for_login = last->status == 401 || answer_is_login_page(last);
    call->is_unconfirmed =
        asks_for_login || (!is_success && assignment_is_compensation(call->task));
    if (!call->is_unconfirmed || !is_success)
        return error;
    return call_refuse(call, "communication",
                       "%s %s is redirected to the login page %s; if that page confirms the "
                       "request, set 'redirect: true'",
                       given->method, request_place(call, given),
                       request_place(call, &(struct request){.uri = last->uri}));
}

enum pawl_error exchange_run(struct call *call, const struct request *given, bool keeps_redirects,
                             struct answer *answer_out)
{
    struct request request = *given;
    const bool is_resource = call->is_resource; /* until a redirect leaves its origin */
    char *location = NULL;
    *answer_out = (struct answer){.status = 0};
    enum pawl_error error = ask_one(call, &request, answer_out, &location);
    const bool is_redirected = !keeps_redirects && is_redirect(answer_out->status);
    for (int count = 0; error == PAWL_OK && !keeps_redirects && location != NULL &&
                        is_redirect(answer_out->status);
         count++) {
        if (count == REDIRECTS_MAX)
            error = call_refuse(call, "communication", "%s %s is sent on more than %d times",
                                given->method, request_place(call, given), REDIRECTS_MAX);
        else
            error = redirect_follow(call, &request, answer_out->status, location);
        if (error == PAWL_OK)
            error = ask_one(call, &request, answer_out, &location);
    }
    call->is_resource = is_resource;
    answer_out->is_redirected = is_redirected;
    return is_redirected ? write_confirm(call, given, answer_out, error) : error;
}

const char *answer_excerpt(struct call *call, const struct answer *answer)
{
    enum { EXCERPT_BYTES = 1000 };
    struct buffer text = {0}, masked = {0}, excerpt = {0};
    if (content_decode(answer->body, answer->type, &text, NULL)) {
        masks_write(&call->masks, buffer_bytes(&text), &masked);
        utf8_keep_first(buffer_bytes(&masked), EXCERPT_BYTES, &excerpt);
    }
    buffer_done(&text);
    buffer_done(&masked);
    const char *kept = (const char *)arena_take(&call->arena, &excerpt).data;
    return kept != NULL ? kept : "";
}

/* The address can be a secret, so it is masked before it is cut. */
struct bytes answer_file_name(struct call *call, const struct answer *answer)
{
    const char *disposition = answer_header(answer, "Content-Disposition");
    struct buffer name = {0}, masked = {0};

    disposition_file_name(bytes_string(disposition), bytes_of(NULL, 0), &name);
    if (name.size == 0) {
        masks_write(&call->masks, bytes_string(answer->uri), &masked);
        const char *uri = (const char *)arena_take(&call->arena, &masked).data;
        const struct bytes path = url_without_query(uri != NULL ? uri : "");
        const uint8_t *slash = path.size > 0 ? memrchr(path.data, '/', path.size) : NULL;
        if (slash != NULL)
            url_unescape(bytes_of(slash + 1, (size_t)(path.data + path.size - slash) - 1), &name);
    }

    masked = (struct buffer){0};
    masks_write(&call->masks, buffer_bytes(&name), &masked);
    buffer_done(&name);
    return arena_take(&call->arena, &masked);
}

enum pawl_error exchange_refused(struct call *call, const struct request *request,
                                 const struct answer *answer)
{
    const char *excerpt = answer_excerpt(call, answer);
    const enum pawl_error error = call_fail(
        call, "communication", "%s %s answers %ld%s%s", request->method,
        request_place(call, request), answer->status, excerpt[0] != '\0' ? ": " : "", excerpt);
    call->problem.is_retryable = answer->is_retryable;
    call->problem.status = (uint32_t)answer->status;
    call->problem.retry_after_ms = answer->retry_after_ms;
    return error;
}
