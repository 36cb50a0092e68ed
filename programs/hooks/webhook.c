#include "programs/hooks/webhook.h"

#include <ctype.h>
#include <microhttpd.h>
#include <pthread.h>

#include "programs/common/rules/request.h"
#include "proto/base/failpoint.h"
#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "runtime/clock.h"

/* One delivery at a time is parsed and evaluated, which bounds the memory of all together. */
static pthread_mutex_t building = PTHREAD_MUTEX_INITIALIZER;

/* The verdict is VERDICT_ACCEPTED if one of the secrets verifies the request. */
static struct reply verify(const struct endpoint *endpoint, const struct post *post,
                           struct pawl_diag *diag)
{
    static const char *const texts[] = {[SIGNATURE_MISSING] = "the signature is missing",
                                        [SIGNATURE_WRONG] = "the signature is wrong",
                                        [SIGNATURE_EXPIRED] =
                                            "the timestamp is more than 5 minutes from now"};
    struct arena arena = {.limit = HEAVY_ARENA_MAX};
    struct signature_check check = {endpoint->scheme, endpoint->header, NULL,
                                    (int64_t)(clock_wall_ms() / 1000)};
    const char *secrets[SECRETS_MAX];
    const size_t count = endpoint_secrets(endpoint, &arena, secrets, diag);
    enum signature_state state = SIGNATURE_WRONG;
    for (size_t i = 0; i < count && state == SIGNATURE_WRONG; i++) {
        check.secret = secrets[i];
        state = signature_verify(&check, post);
    }
    arena_done(&arena);
    if (count == 0)
        return reply_deferred(PAWL_E_NOT_READY);
    *diag = (struct pawl_diag){0};
    return (struct reply){state == SIGNATURE_VALID ? VERDICT_ACCEPTED : VERDICT_UNVERIFIED,
                          MHD_HTTP_UNAUTHORIZED, texts[state]};
}

/* ---- the request ---- */

/* Content-Type is not signed, so it is ignored. GitHub's default is a form with one field. */
static enum pawl_error body_read(enum scheme scheme, struct bytes body, struct arena *arena,
                                 struct buffer *data_out, struct pawl_diag *diag)
{
    const struct bytes field = BYTES_LITERAL("payload=");
    struct pawl_diag cause = {0};
    if (scheme == SCHEME_GITHUB && bytes_have_prefix(body, field)) {
        char *text = arena_string(arena, bytes_of(body.data + field.size, body.size - field.size));
        if (text == NULL)
            return PAWL_E_NO_MEMORY;
        for (char *at = text; (at = strchr(at, '+')) != NULL;)
            *at = ' ';
        body = bytes_of(text, MHD_http_unescape(text));
    }
    const enum pawl_error error =
        json_read(body.size > 0 ? body : BYTES_LITERAL("null"), NULL, data_out, &cause);
    return error == PAWL_OK
               ? PAWL_OK
               : diag_fail(diag, error, "the body cannot be read as JSON: %s", cause.text);
}

/* Stripe changes `pending_webhooks` between the deliveries of an event, but keeps its `id`. */
static struct bytes identity_of(enum scheme scheme, const struct post *post, struct bytes data)
{
    const struct bytes id = scheme == SCHEME_STRIPE ? value_map_string(data, BYTES_LITERAL("id"))
                                                    : signature_id(scheme, post);
    return id.size > 0 ? id : post->body;
}

/* Rules see the first header of each name, and none with which a reader of a history could send a
 * request. */
static bool is_shown(const struct endpoint *endpoint, const struct post *post, size_t index)
{
    const struct post_header *header = &post->headers[index];
    for (const char *const *part = NAMES("authorization", "cookie", "signature"); *part; part++)
        if (strcasestr(header->name, *part) != NULL)
            return false;
    return (endpoint->header == NULL || strcasecmp(header->name, endpoint->header) != 0) &&
           post_header(post, header->name).data == (const uint8_t *)header->value &&
           utf8_is_valid(bytes_string(header->name)) && utf8_is_valid(bytes_string(header->value));
}

static void delivery_pack(const struct endpoint *endpoint, const struct post *post, const char *id,
                          struct buffer *out)
{
    uint32_t count = 0;
    for (size_t i = 0; i < post->header_count; i++)
        count += is_shown(endpoint, post, i);
    pack_map(out, 3);
    pack_pair_string(out, "id", bytes_string(id));
    pack_pair_string(out, "path", bytes_string(endpoint->path));
    pack_text(out, "headers");
    pack_map(out, count);
    for (size_t i = 0; i < post->header_count; i++) {
        const struct bytes name = bytes_string(post->headers[i].name);
        if (!is_shown(endpoint, post, i))
            continue;
        pack_string_head(out, (uint32_t)name.size);
        for (size_t at = 0; at < name.size; at++)
            buffer_append(out, &(uint8_t){(uint8_t)tolower(name.data[at])}, 1);
        pack_text(out, post->headers[i].value);
    }
}

/* Request IDs are shared by all namespaces, so the namespace is part of each one. */
static enum pawl_error request_make(const char *namespace_name, const struct endpoint *endpoint,
                                    const struct post *post, struct request *request,
                                    struct pawl_diag *diag)
{
    struct arena scratch = {.limit = HEAVY_ARENA_MAX};
    struct buffer data = {0}, delivery = {0};
    enum pawl_error error = body_read(endpoint->scheme, post->body, &scratch, &data, diag);
    if (error == PAWL_OK) {
        callback_tokens_mask(&data);
        const struct bytes parts[] = {bytes_string(namespace_name), bytes_string(endpoint->path),
                                      identity_of(endpoint->scheme, post, buffer_bytes(&data))};
        uuid_derive(parts, sizeof parts / sizeof *parts, request->id);
        delivery_pack(endpoint, post, request->id, &delivery);
        callback_tokens_mask(&delivery);
        const struct rule_input input = {.rules = endpoint->rules,
                                         .rule_count = endpoint->rule_count,
                                         .scope = {namespace_name, endpoint->path},
                                         .data = buffer_bytes(&data),
                                         .description = buffer_bytes(&delivery),
                                         .event = value_null,
                                         .traceparent = post_header(post, "traceparent"),
                                         .now_us = clock_wall_us()};
        error =
            delivery.is_failed ? PAWL_E_NO_MEMORY : request_build(&input, &scratch, request, diag);
    }
    buffer_done(&data);
    buffer_done(&delivery);
    arena_done(&scratch);
    return error;
}

/* ---- the answer ---- */

static struct reply rejection_of(enum pawl_error error)
{
    if (error == PAWL_E_LIMIT || error == PAWL_E_QUOTA_PAYLOAD || error == PAWL_E_NO_MEMORY)
        return (struct reply){VERDICT_REJECTED, 413, "the delivery is too large"};
    if (error == PAWL_E_EXISTS || error == PAWL_E_CONFLICT)
        return (struct reply){VERDICT_REJECTED, MHD_HTTP_CONFLICT,
                              "the delivery conflicts with the state of its workflow"};
    return (struct reply){VERDICT_REJECTED, 422,
                          "the delivery is unusable; the receiver's log has the reason"};
}

static struct reply request_answer(struct pawl *pawl, const struct request *request,
                                   struct pawl_diag *diag)
{
    const enum pawl_error error = request_call(pawl, request, diag);
    const enum request_outcome outcome = request_outcome(request, error, diag->text);
    /* The default workflow ID is the request ID, so only an earlier delivery can have used it. */
    const bool is_late_repeat = request->rule->action == ACTION_START &&
                                request->start.workflow_id == NULL &&
                                (error == PAWL_E_EXISTS || error == PAWL_E_CONFLICT);
    FAILPOINT("hooks-answered");
    if (outcome == OUTCOME_ACKNOWLEDGED || is_late_repeat)
        return (struct reply){VERDICT_ACCEPTED, MHD_HTTP_OK, "accepted"};
    if (diag->text[0] == '\0')
        (void)diag_fail(diag, error, "%s", pawl_error_text(error));
    if (outcome == OUTCOME_REJECTED && error != PAWL_E_INTERNAL)
        return rejection_of(error);
    return reply_deferred(error);
}

struct reply webhook_answer(struct pawl *pawl, const struct endpoint *endpoint,
                            const struct post *post, struct pawl_diag *diag)
{
    struct request request = {0};
    struct reply reply = verify(endpoint, post, diag);
    if (reply.verdict != VERDICT_ACCEPTED)
        return reply;
    pthread_mutex_lock(&building);
    const enum pawl_error error =
        request_make(pawl_namespace(pawl), endpoint, post, &request, diag);
    pthread_mutex_unlock(&building);
    if (error == PAWL_E_INVALID && request.id[0] == '\0')
        reply = (struct reply){VERDICT_REJECTED, MHD_HTTP_BAD_REQUEST, "the body is not JSON"};
    else if (error != PAWL_OK)
        reply = rejection_of(error);
    else if (request.rule == NULL)
        reply = (struct reply){VERDICT_SKIPPED, MHD_HTTP_OK, "skipped"};
    else
        reply = request_answer(pawl, &request, diag);
    buffer_done(&request.storage);
    return reply;
}
