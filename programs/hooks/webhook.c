#include "programs/hooks/webhook.h"

#include <ctype.h>
#include <microhttpd.h>
#include <pthread.h>

#include "client/lib/answer.h"
#include "programs/common/rules/numbers.h"
#include "programs/common/rules/request.h"
#include "programs/hooks/form.h"
#include "proto/base/failpoint.h"
#include "proto/base/limits.h"
#include "proto/reasons/reasons.h"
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
    struct signature_check check = {&endpoint->scheme, NULL, (int64_t)(clock_wall_ms() / 1000)};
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

struct body {
    struct buffer data, rounded; /* as in struct rule_input */
};

static enum pawl_error body_read(const struct scheme *scheme, const struct post *post,
                                 struct body *body_out, struct pawl_diag *diag)
{
    /* The limits of a payload apply only to what a rule takes from the body. */
    static const struct value_limits limits = {BUFFER_BYTES_MAX, VALUE_DEPTH_MAX, UINT32_MAX};
    const struct bytes field = BYTES_LITERAL("payload=");
    struct bytes json = post->body.size > 0 ? post->body : BYTES_LITERAL("null");
    struct arena arena = {.limit = HEAVY_ARENA_MAX};
    struct pawl_diag cause = {0};
    if (scheme->has_payload_field && bytes_have_prefix(json, field))
        json = form_unescape(bytes_of(json.data + field.size, json.size - field.size), &arena);
    else if (form_is_posted(post))
        return form_read(post->body, &body_out->data, diag);
    const enum pawl_error error =
        json.data == NULL ? PAWL_E_NO_MEMORY
                          : numbers_json_read(json.size > 0 ? json : BYTES_LITERAL("null"), &limits,
                                              &body_out->data, &body_out->rounded, &cause);
    arena_done(&arena);
    return error == PAWL_OK
               ? PAWL_OK
               : diag_fail(diag, error, "the body cannot be read as JSON: %s", cause.text);
}

/* Request IDs are shared by all namespaces, so the namespace is part of each one. */
static enum pawl_error id_derive(const char *namespace_name, const struct endpoint *endpoint,
                                 const struct post *post, struct bytes data,
                                 char id_out[REQUEST_UUID_BYTES])
{
    const struct scheme *scheme = &endpoint->scheme;
    struct bytes id = scheme->id_member != NULL
                          ? value_map_string(data, bytes_string(scheme->id_member))
                          : signature_id(scheme, post);
    struct buffer fields = {0};
    enum pawl_error error = PAWL_OK;
    if (scheme->content != NULL && strstr(scheme->content, "{form}") != NULL) {
        error = form_concatenate(post->body, &fields); /* their order is not signed */
        id = buffer_bytes(&fields);
    }
    const struct bytes parts[] = {bytes_string(namespace_name), bytes_string(endpoint->path),
                                  id.size > 0 ? id : post->body};
    uuid_derive(parts, sizeof parts / sizeof *parts, id_out);
    buffer_done(&fields);
    return error;
}

/* Rules see the first header of each name, and none with which a reader of a history could send a
 * request. */
static bool is_shown(const struct endpoint *endpoint, const struct post *post, size_t index)
{
    const struct post_header *header = &post->headers[index];
    const char *proof = endpoint->scheme.signature.header;
    for (const char *const *part = NAMES("authorization", "cookie", "signature"); *part; part++)
        if (strcasestr(header->name, *part) != NULL)
            return false;
    return (proof == NULL || strcasecmp(header->name, proof) != 0) &&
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

static bool is_slack_challenge(const struct endpoint *endpoint, struct bytes data)
{
    return endpoint->scheme.kind == SCHEME_SLACK &&
           bytes_equal(value_map_string(data, BYTES_LITERAL("type")),
                       BYTES_LITERAL("url_verification"));
}

static enum pawl_error request_make(const char *namespace_name, const struct endpoint *endpoint,
                                    const struct post *post, struct request *request,
                                    struct buffer *content_out, struct pawl_diag *diag)
{
    struct arena scratch = {.limit = HEAVY_ARENA_MAX};
    struct buffer delivery = {0};
    struct body body = {0};
    enum pawl_error error = body_read(&endpoint->scheme, post, &body, diag);
    const struct bytes data = buffer_bytes(&body.data);
    if (error == PAWL_OK) {
        callback_tokens_mask(&body.data);
        callback_tokens_mask(&body.rounded);
        error = id_derive(namespace_name, endpoint, post, data, request->id);
    }
    if (error == PAWL_OK && is_slack_challenge(endpoint, data)) {
        pack_string(content_out, value_map_string(data, BYTES_LITERAL("challenge")));
    } else if (error == PAWL_OK) {
        delivery_pack(endpoint, post, request->id, &delivery);
        callback_tokens_mask(&delivery);
        const struct rule_input input = {.rules = endpoint->rules,
                                         .rule_count = endpoint->rule_count,
                                         .scope = {namespace_name, endpoint->path},
                                         .data = data,
                                         .rounded = buffer_bytes(&body.rounded),
                                         .description = buffer_bytes(&delivery),
                                         .event = value_null,
                                         .traceparent = post_header(post, "traceparent"),
                                         .now_us = clock_wall_us()};
        error =
            delivery.is_failed ? PAWL_E_NO_MEMORY : request_build(&input, &scratch, request, diag);
    }
    if (error == PAWL_OK && request->rule != NULL && request->rule->is_reply)
        buffer_append(content_out, request->start.input_msgpack,
                      request->start.input_msgpack_bytes);
    buffer_done(&body.data);
    buffer_done(&body.rounded);
    buffer_done(&delivery);
    arena_done(&scratch);
    return error;
}

/* ---- the answer ---- */

static const struct reply skipped = {VERDICT_SKIPPED, MHD_HTTP_OK, "skipped"};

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

/* Other conflicts, such as a failed run that an operator can still retry, must stay visible. */
static bool is_acknowledged(const struct in_rule *rule, enum pawl_error error, struct reason reason)
{
    return (rule->acknowledges[TARGET_MISSING] && error == PAWL_E_NOT_FOUND) ||
           (rule->acknowledges[TARGET_FINISHED] && reason_is(reason, REASON_RUN_FINISHED)) ||
           (rule->acknowledges[TARGET_EXISTING] && error == PAWL_E_EXISTS);
}

static struct reply request_answer(struct pawl *pawl, const struct request *request,
                                   struct pawl_diag *diag)
{
    struct pawl_answer *answer = NULL;
    const enum pawl_error error = request_call(pawl, request, &answer, diag);
    const enum request_outcome outcome = request_outcome(request, error, answer_reason(answer));
    const bool is_skipped = is_acknowledged(request->rule, error, answer_reason(answer));
    pawl_answer_free(answer);

    /* The default workflow ID is the request ID, so only an earlier delivery can have used it. */
    const bool is_late_repeat = request->rule->action == ACTION_START &&
                                request->start.workflow_id == NULL &&
                                (error == PAWL_E_EXISTS || error == PAWL_E_CONFLICT);
    FAILPOINT("hooks-answered");
    if (outcome == OUTCOME_ACKNOWLEDGED || is_late_repeat)
        return (struct reply){VERDICT_ACCEPTED, MHD_HTTP_OK, "accepted"};
    if (diag->text[0] == '\0')
        (void)diag_fail(diag, error, "%s", pawl_error_text(error));
    if (is_skipped)
        return skipped;
    if (outcome == OUTCOME_REJECTED && error != PAWL_E_INTERNAL)
        return rejection_of(error);
    return reply_deferred(error);
}

struct reply webhook_answer(struct pawl *pawl, const struct endpoint *endpoint,
                            const struct post *post, struct buffer *content_out,
                            struct pawl_diag *diag)
{
    struct request request = {0};
    struct reply reply = verify(endpoint, post, diag);
    if (reply.verdict != VERDICT_ACCEPTED)
        return reply;
    pthread_mutex_lock(&building);
    const enum pawl_error error =
        request_make(pawl_namespace(pawl), endpoint, post, &request, content_out, diag);
    pthread_mutex_unlock(&building);
    if (error == PAWL_E_INVALID && request.id[0] == '\0')
        reply = (struct reply){VERDICT_REJECTED, MHD_HTTP_BAD_REQUEST,
                               "the body is not JSON or a form"};
    else if (error != PAWL_OK)
        reply = rejection_of(error);
    else if (request.rule == NULL || request.rule->is_reply)
        reply = skipped;
    else
        reply = request_answer(pawl, &request, diag);
    if (reply.status == MHD_HTTP_OK && content_out->size == 0 && endpoint->scheme.is_reply_empty)
        pack_text(content_out, "");
    buffer_done(&request.storage);
    return reply;
}
