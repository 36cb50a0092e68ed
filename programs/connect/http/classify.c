#include "programs/connect/http/classify.h"

#include <ctype.h>

#include "programs/common/transfer/url.h"
#include "programs/connect/call/judgement.h"
#include "programs/connect/call/values.h"
#include "programs/connect/call/warning.h"
#include "programs/connect/http/content.h"
#include "programs/connect/http/exchange.h"
#include "proto/base/utf8.h"
#include "proto/value/counted.h"

enum { ACCEPTED = 202, MULTI_STATUS = 207, SEE_OTHER = 303, UNAUTHORIZED = 401, CONFLICT = 409 };
enum { AWS_ERROR_BYTES_MAX = 64 << 10 };

/* ---- the input of an expression ---- */

/* An expression's error can quote a part of a value, and a part of a secret is not masked. */
static void masked_pack(const struct call *call, struct bytes text, struct buffer *out)
{
    struct buffer masked = {0};

    masks_write(&call->masks, text, &masked);
    pack_string(out, buffer_bytes(&masked));
    out->is_failed |= masked.is_failed;
    buffer_done(&masked);
}

/* Errors often have the wrong Content-Type, so the syntax decides. */
/* A rejection in JSON that is not UTF-8 is still a rejection. This value is never a result. */
static bool repaired_json_pack(struct bytes body, struct bytes type, struct buffer *out)
{
    if (!content_is_json(type) || utf8_is_valid(body))
        return false;

    struct buffer text = {0};
    utf8_repair(body, &text);
    const bool is_read = !text.is_failed && content_read_exact(buffer_bytes(&text), type, out,
                                                               &(struct pawl_diag){0}) == PAWL_OK;
    buffer_done(&text);
    return is_read;
}

void response_body_pack(struct bytes body, struct bytes type, struct buffer *out)
{
    const size_t begin = out->size;
    struct pawl_diag diag = {0};
    if (content_read_exact(body, content_is_json(type) ? type : KEY("application/json"), out,
                           &diag) == PAWL_OK)
        return;

    out->size = begin;
    if (repaired_json_pack(body, type, out))
        return;

    out->size = begin;
    if (!content_is(type, "text/html") &&
        content_read_xml(body, type, (struct xml_options){0}, out, &diag) == PAWL_OK)
        return;

    out->size = begin;
    pack_null(out);
}

/* Returns the next place from `at` on where the program has `name`, in any case, as a string or a
 * field. Returns NULL if there is none. */
static const char *spelling_find(const char *program, const char *at, const char *name)
{
    for (; at != NULL && (at = strcasestr(at, name)) != NULL; at++) {
        const unsigned char before = at > program ? (unsigned char)at[-1] : 0;
        const unsigned char after = (unsigned char)at[strlen(name)];
        if (before == '"' ? after == '"' : before == '.' && !isalnum(after) && after != '_')
            return at;
    }
    return NULL;
}

/* The case of a header's name means nothing, but that of a key does. So the header also appears
 * under each spelling that the program, which may be NULL, has for it. */
static void header_pack(const struct call *call, const struct header *header, const char *program,
                        struct buffer *out)
{
    const char *name = header->name;
    const size_t size = strlen(name);
    const struct bytes value =
        bytes_string(strcmp(name, "Set-Cookie") == 0 ? "***" : header->value);
    pack_text(out, name);
    masked_pack(call, value, out);

    for (const char *at = program; size > 0 && (at = spelling_find(program, at, name)); at++) {
        const char *first = spelling_find(program, program, name);
        while (strncmp(first, at, size) != 0)
            first = spelling_find(program, first + 1, name);

        if (first == at && strncmp(at, name, size) != 0) {
            pack_string(out, bytes_of(at, size));
            masked_pack(call, value, out);
        }
    }
}

void response_headers_pack(const struct call *call, const struct answer *answer,
                           const char *program, struct buffer *out)
{
    const struct counted headers = counted_map(out);

    for (size_t i = 0; i < answer->header_count; i++)
        header_pack(call, &answer->headers[i], program, out);
    counted_close(headers);
}

static bool has_output(const struct call *call, const char *form)
{
    return bytes_equal(value_map_string(call->arguments, KEY("output")), bytes_string(form));
}

/* `errorIf` sees XML as the step does, also with `localNames`. */
static void service_body_pack(const struct call *call, const struct named_service *service,
                              struct bytes body, struct bytes type, struct buffer *out)
{
    const size_t begin = out->size;
    const struct xml_options options = {.has_local_names =
                                            value_map_is_true(call->arguments, KEY("localNames"))};
    if (service->has_error_if && has_output(call, "xml") &&
        content_read_xml(body, type, options, out, &(struct pawl_diag){0}) == PAWL_OK)
        return;

    out->size = begin;
    response_body_pack(body, type, out);
}

static void response_pack(const struct call *call, const struct request *request,
                          const struct answer *answer, struct buffer *out)
{
    static const struct named_service unnamed = {.url = ""};
    const struct named_service *service = request->service != NULL ? request->service : &unnamed;
    const bool is_below = bytes_have_prefix(bytes_string(request->uri), bytes_string(service->url));
    struct buffer body = {0}, text = {0};

    pack_map(out, 6);
    pack_pair_string(out, "method", bytes_string(request->method));
    pack_text(out, "path");
    masked_pack(call, url_without_query(request->uri + (is_below ? strlen(service->url) : 0)), out);
    pack_pair_unsigned(out, "status", (uint64_t)answer->status);

    pack_text(out, "headers");
    response_headers_pack(call, answer, service->classify, out);

    masks_write(&call->carried, answer->body, &body);
    pack_text(out, "body");
    service_body_pack(call, service, buffer_bytes(&body), answer->type, out);
    if (!content_decode(buffer_bytes(&body), answer->type, &text, NULL))
        text.size = 0;
    pack_pair_string(out, "text", buffer_bytes(&text));

    out->is_failed |= body.is_failed || text.is_failed;
    buffer_done(&body);
    buffer_done(&text);
}

/* ---- the judgement ---- */

/* Only the author knows whether that is data. With another `output`, the definition has asked for
 * more than the result. */
static void suspicion_warn(struct call *call, const struct request *request,
                           const struct answer *answer)
{
    const bool is_plain =
        value_map_string(call->arguments, KEY("output")).size == 0 || has_output(call, "content");
    struct buffer body = {0};
    bool is_ok = true;
    if (request->service == NULL || request->service->classify != NULL || !is_plain ||
        answer->body.size == 0 || memmem(answer->body.data, answer->body.size, "\"ok\"", 4) == NULL)
        return;

    response_body_pack(answer->body, answer->type, &body);
    if (!body.is_failed && value_boolean(value_map_part(buffer_bytes(&body), KEY("ok")), &is_ok) &&
        !is_ok)
        call_warn(call,
                  "%s answered with 'ok: false', and the step has succeeded; if that is a failure, "
                  "set 'errorIf: .ok == false' in the resource, and otherwise 'errorIf: false'",
                  request->service->type);
    buffer_done(&body);
}

/* Returns NULL if no built-in expression applies. */
static const char *built_in_of(const struct request *request, const struct answer *answer)
{
    if (answer->status >= 400)
        return answer->body.size <= AWS_ERROR_BYTES_MAX ? judgement_of_aws : NULL;

    const bool is_slack = request->service != NULL && request->service->is_slack;
    return is_slack ? judgement_of_slack : NULL;
}

/* Returns the error of the resource's expression. */
static enum pawl_error expressions_apply(struct call *call, const struct request *request,
                                         const struct answer *answer, struct judgement *judgement,
                                         struct pawl_diag *diag)
{
    const char *own = request->service != NULL ? request->service->classify : NULL;
    const char *built_in = built_in_of(request, answer);
    struct buffer response = {0}, failed_items = {0};
    if (own == NULL && built_in == NULL)
        return PAWL_OK;

    response_pack(call, request, answer, &response);
    enum pawl_error error = response.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
    if (own != NULL && !response.is_failed)
        error = judgement_make(own, buffer_bytes(&response), judgement, &failed_items, diag);
    call->response.failed_items = arena_take(&call->arena, &failed_items);

    if (built_in != NULL && !response.is_failed && !judgement->is_stated &&
        judgement_make(built_in, buffer_bytes(&response), judgement, NULL,
                       &(struct pawl_diag){0}) == PAWL_E_NO_MEMORY)
        error = PAWL_E_NO_MEMORY;
    buffer_done(&response);
    return error;
}

/* Returns true if HTTP itself reports work that is in progress, or at least partly done. */
static bool has_begun_work(const struct call *call, const struct answer *answer)
{
    return answer->status == ACCEPTED || answer->status == MULTI_STATUS ||
           (answer->status == CONFLICT && call->effect.latest == PAWL_EFFECT_UNKNOWN) ||
           (call->acceptance != NULL && call->acceptance->status == SEE_OTHER);
}

static void effect_state(struct call *call, const struct request *request,
                         const struct answer *answer, enum pawl_effect effect)
{
    if (effect == PAWL_EFFECT_NONE && has_begun_work(call, answer))
        effect = PAWL_EFFECT_UNKNOWN;
    if (request->is_write)
        effect_answer(&call->effect, effect);

    call->has_succeeded = effect_total(&call->effect) == PAWL_EFFECT_DONE;
}

enum pawl_error response_classify(struct call *call, const struct request *request,
                                  const struct answer *answer, bool is_accepted)
{
    struct pawl_diag diag = {0};
    if (call->is_unconfirmed) /* the response is not about the write */
        return exchange_refused(call, request, answer);

    /* A failure with a successful status can follow a part of the work. */
    struct judgement judgement = {
        .is_success = is_accepted, .effect = PAWL_EFFECT_UNKNOWN, .retry = RETRY_NEVER};
    if (!is_accepted) {
        judgement.effect = request->is_write ? call->effect.latest : PAWL_EFFECT_NONE;
        judgement.retry = answer->is_retryable ? RETRY_BY_DEFAULT : RETRY_BY_POLICY;
    }

    const enum pawl_error error = expressions_apply(call, request, answer, &judgement, &diag);
    if (error == PAWL_E_NO_MEMORY)
        return error;
    if (error != PAWL_OK && is_accepted) {
        effect_state(call, request, answer, PAWL_EFFECT_UNKNOWN);
        return call_refuse(call, "configuration", "'%s' of %s fails: %s; the response was: %s",
                           request->service->has_error_if ? "errorIf" : "classify",
                           request->service->type, diag.text, answer_excerpt(call, answer));
    }
    if (error != PAWL_OK) /* the error page of a proxy must not end the retries */
        call_warn(call, "'classify' of %s fails on a response with status %ld, and is ignored: %s",
                  request->service->type, answer->status,
                  call->privacy == PRIVACY_NONE ? diag.text : "the step is 'sensitive'");

    effect_state(call, request, answer, judgement.is_success ? PAWL_EFFECT_DONE : judgement.effect);
    call->has_succeeded |= judgement.is_success;
    if (judgement.is_success) {
        suspicion_warn(call, request, answer);
        return PAWL_OK;
    }

    /* After a 401, authenticate_and_send has already tried a new token. */
    if (judgement.renews_login && request->service != NULL && answer->status != UNAUTHORIZED)
        request->service->token_verdict =
            !request->is_write || call->effect.latest == PAWL_EFFECT_NONE
                ? TOKEN_REJECTED_WITHOUT_EFFECT
                : TOKEN_REJECTED;

    if (is_accepted)
        (void)call_fail(call, "communication", "%s %s answers %ld with an error: %s",
                        request->method, request_place(call, request), answer->status,
                        answer_excerpt(call, answer));
    else
        (void)exchange_refused(call, request, answer);
    call->problem.is_final = judgement.retry == RETRY_NEVER;
    call->problem.is_retryable = judgement.retry == RETRY_BY_DEFAULT;
    call->problem.retry_after_ms = answer->retry_after_ms;
    return PAWL_E_EXPRESSION;
}
