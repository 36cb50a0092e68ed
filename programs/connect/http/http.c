#include "programs/connect/http/http.h"

#include "programs/connect/call/result.h"
#include "programs/connect/call/values.h"
#include "programs/connect/http/authenticate.h"
#include "programs/connect/http/body.h"
#include "programs/connect/http/classify.h"
#include "programs/connect/http/content.h"
#include "programs/connect/http/exchange.h"
#include "programs/connect/http/kept.h"
#include "programs/connect/http/loss.h"
#include "programs/connect/stream/download.h"
#include "programs/connect/stream/stored_list.h"

/* ---- what comes of an answer ---- */

static void text_pack(const struct call *call, struct bytes text, struct buffer *out)
{
    struct buffer masked = {.limit = 0};
    masks_write(&call->masks, text, &masked);
    pack_string(out, buffer_bytes(&masked));
    buffer_done(&masked);
}

static void headers_pack(const struct call *call, const struct header *headers, size_t count,
                         struct buffer *out)
{
    pack_map(out, (uint32_t)count);
    for (size_t i = 0; i < count; i++) {
        pack_text(out, headers[i].name);
        text_pack(call, bytes_string(headers[i].value), out);
    }
}

/* The definition's own headers: what else a request had says who asks. */
static void request_pack(const struct call *call, const struct request *request, struct buffer *out)
{
    pack_map(out, 3);
    pack_text(out, "method");
    pack_text(out, request->method);
    pack_text(out, "uri");
    text_pack(call, bytes_string(request->uri), out);
    pack_text(out, "headers");
    headers_pack(call, request->headers, request->own_count, out);
}

static enum pawl_error content_pack(struct call *call, const struct request *request,
                                    const struct answer *answer, struct buffer *out)
{
    struct pawl_diag diag = {.line = 0};
    const size_t begin = out->size;
    bool is_exact = true;
    const bool is_stated = request->service != NULL ||
                           value_boolean(value_map_part(call->arguments, KEY("exact")), &is_exact);
    const enum pawl_error error = is_stated && is_exact
                                      ? content_read_exact(answer->body, answer->type, out, &diag)
                                      : content_read(answer->body, answer->type, out, &diag);
    if (error == PAWL_OK && !is_stated)
        return loss_check(call, answer, bytes_of(out->data + begin, out->size - begin));
    if (error == PAWL_E_INVALID && !content_is_json(answer->type))
        return call_refuse(call, "communication",
                           "%s; set 'output: raw' to get its bytes, or 'output: file' to read it "
                           "with an 'encoding'",
                           diag.text);
    if (error == PAWL_E_INVALID)
        return call_fail(call, "communication",
                         "the answer is no JSON, as its Content-Type says: %s at line %d, column "
                         "%d",
                         diag.text, diag.line, diag.column);
    if (error == PAWL_E_LIMIT)
        return call_refuse(call, "runtime", "the answer cannot be taken: %s", diag.text);
    return error;
}

static enum pawl_error xml_pack(struct call *call, const struct answer *answer, struct buffer *out)
{
    struct pawl_diag diag = {0};
    const struct xml_options options = {.has_local_names =
                                            value_map_is_true(call->arguments, KEY("localNames"))};
    const enum pawl_error error = content_read_xml(answer->body, answer->type, options, out, &diag);

    if (error == PAWL_E_INVALID || error == PAWL_E_LIMIT)
        return call_refuse(call, "communication", "the response cannot be read as XML: %s",
                           diag.text);
    return error;
}

static enum pawl_error storing_finish(struct call *call, const struct request *request,
                                      enum pawl_error error)
{
    /* A read can be repeated once the store is back. */
    if (error != PAWL_OK && !request->is_write && !call->problem.is_final)
        call->has_succeeded = false;
    return error;
}

static enum pawl_error answer_pack(struct call *call, const struct request *request,
                                   const struct answer *answer, struct buffer *out)
{
    const struct bytes form = value_map_string(call->arguments, BYTES_LITERAL("output"));
    if (request->download != NULL)
        return storing_finish(
            call, request,
            download_finish(request->download, answer, answer_file_name(call, answer), out));
    if (bytes_equal(form, BYTES_LITERAL("xml")))
        return xml_pack(call, answer, out);
    if (bytes_equal(form, BYTES_LITERAL("raw"))) {
        content_raw(answer->body, out);
        return PAWL_OK;
    }
    if (!bytes_equal(form, BYTES_LITERAL("response")))
        return content_pack(call, request, answer, out);
    pack_map(out, 4);
    pack_text(out, "request");
    request_pack(call, request, out);
    pack_text(out, "statusCode");
    pack_integer(out, answer->status);
    pack_text(out, "headers");
    headers_pack(call, answer->headers, answer->header_count, out);
    pack_text(out, "content");
    return content_pack(call, request, answer, out);
}

/* The secret may also be ordinary data, such as a password that is a word. Only the author can
 * accept that it is replaced. */
static enum pawl_error redaction_check(struct call *call, const struct named_service *service,
                                       const char *part)
{
    if (value_map_is_true(call->arguments, BYTES_LITERAL("redact")))
        return PAWL_OK;

    return call_refuse(
        call, "communication",
        "the response has a secret of %s in its %s, which must not be recorded; if "
        "that setting is no credential, such as an address or an account ID, declare it as { env: "
        "NAME, public: true }; otherwise set 'redact: true' to get *** in its place",
        service->type, part);
}

/* A service can repeat its token, or send a new one as a cookie. */
static enum pawl_error answer_mask(struct call *call, const struct named_service *service,
                                   struct answer *answer)
{
    const bool keeps_headers = bytes_equal(
        value_map_string(call->arguments, BYTES_LITERAL("output")), BYTES_LITERAL("response"));
    for (size_t i = 0; i < answer->header_count; i++)
        if (strcmp(answer->headers[i].name, "Set-Cookie") == 0)
            answer->headers[i].value = "***";
        else if (keeps_headers && masks_occur(&call->masks, bytes_string(answer->headers[i].value)))
            TRY(redaction_check(call, service, "headers"));

    if (!masks_occur(&call->carried, answer->body))
        return PAWL_OK;
    TRY(redaction_check(call, service, "body"));

    struct buffer masked = {0};
    masks_write(&call->carried, answer->body, &masked);
    answer->body = arena_take(&call->arena, &masked);
    return answer->body.data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* Any other body can become base64, in which no secret is found. In JSON, *** in place of a number
 * would be a syntax error. */
static bool is_read_as_json(const struct call *call, const struct answer *answer)
{
    return content_is_json(answer->type) &&
           !bytes_equal(value_map_string(call->arguments, KEY("output")), KEY("raw"));
}

/* ---- the step ---- */

static enum pawl_error request_send(struct call *call, struct request *request,
                                    struct bytes authentication, struct buffer *output)
{
    const bool keeps_redirects = value_map_is_true(call->arguments, BYTES_LITERAL("redirect"));
    struct answer answer = {.status = 0};
    const enum pawl_error error =
        authenticate_and_send(call, authentication, request, keeps_redirects, &answer);
    if (answer.status != 0 || answer.is_redirected)
        result_privacy_begin(call);
    const bool is_success = answer.status >= 200 && answer.status <= (keeps_redirects ? 399 : 299);
    if (is_success && request->is_write && keeps_redirects) /* the definition accepts any 3xx */
        effect_answer(&call->effect, PAWL_EFFECT_DONE);
    /* A read that broke off has not succeeded, but one that is only too large has. */
    call->has_succeeded = (is_success && (error == PAWL_OK || call->problem.is_final)) ||
                          effect_total(&call->effect) == PAWL_EFFECT_DONE;
    call->has_succeeded &= !call->is_unconfirmed;
    TRY(error);
    if (is_success && request->service != NULL && answer.is_redirected &&
        answer_is_login_page(&answer)) {
        call->has_succeeded = false;
        return call_fail(call, "authentication", "%s %s is redirected to a login page",
                         request->method, request_place(call, request));
    }
    if (request->download == NULL || !is_success || answer.body.size < DOWNLOAD_BYTES_KEPT)
        call->response.answer = answer;
    TRY(response_classify(call, request, &answer, is_success));
    if (request->service != NULL)
        TRY(answer_mask(call, request->service, &answer));
    else if (request->download == NULL && !is_read_as_json(call, &answer))
        TRY(result_mask_body(call, &answer.body));
    TRY(answer_pack(call, request, &answer, output));
    if (request->service == NULL) /* before a part of it goes to the file store */
        result_mask(call, output);
    return storing_finish(call, request, stored_list_extract(call, output));
}

/* Drops a token that `classify` has found rejected. Returns true if the request is sent again. The
 * first replacement can be the token of another connector, and as outdated. */
static bool rejected_token_drop(struct call *call, struct named_service *service,
                                unsigned sent_count)
{
    if (service == NULL || service->token_verdict == TOKEN_ACCEPTED || service->token.size == 0)
        return false;

    const bool has_effect = service->token_verdict != TOKEN_REJECTED_WITHOUT_EFFECT;
    service->token_verdict = TOKEN_ACCEPTED;
    kept_drop(call->connector, service->token);

    return !has_effect && call_can_repeat(call) && sent_count < (service->is_token_adopted ? 3 : 2);
}

enum pawl_error http_send(struct call *call, struct request *request, struct bytes authentication,
                          struct buffer *output)
{
    const struct bytes form = value_map_string(call->arguments, BYTES_LITERAL("output"));
    if (strcmp(request->method, "HEAD") == 0 && request->has_body)
        return call_refuse(call, "configuration", "a HEAD request cannot have a body");
    if (value_map_is_true(call->arguments, KEY("localNames")) && !bytes_equal(form, KEY("xml")))
        return call_refuse(call, "configuration", "'localNames' needs 'output: xml'");
    TRY(stored_list_check(call));

    request->is_at_most_once = call_is_at_most_once(call);
    request->is_write = !method_is_read(request->method) || call_declares_effect(call);
    TRY(request_path_check(call, request));
    TRY(request_sign(call, request));

    for (unsigned count = 1;; count++) {
        struct download download = {.call = call, .secrets = &call->carried};
        request->download = bytes_equal(form, BYTES_LITERAL("file")) ? &download : NULL;
        const enum pawl_error error = request_send(call, request, authentication, output);
        request->download = NULL;
        download_done(&download);

        if (!rejected_token_drop(call, request->service, count))
            return error;
        call->acceptance = NULL;
        call->response = (struct step_response){0};
        call->problem = (struct pawl_problem){0};
    }
}

enum pawl_error http_run(struct call *call, struct buffer *output)
{
    const struct bytes body = value_map_part(call->arguments, BYTES_LITERAL("body"));
    struct request request;
    struct bytes authentication;
    TRY(request_read(call, call->arguments, &request, &authentication));
    TRY(body_attach_files(call, &request));
    if (value_kind_of(body) != VALUE_NULL)
        TRY(body_set(call, &request, body, bytes_of(NULL, 0)));
    return http_send(call, &request, authentication, output);
}
