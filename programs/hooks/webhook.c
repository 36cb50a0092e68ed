#include "programs/hooks/webhook.h"

#include <microhttpd.h>
#include <pthread.h>
#include <stdio.h>

#include "client/lib/answer.h"
#include "programs/hooks/delivery.h"
#include "programs/hooks/result.h"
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
    static const char *const token_texts[SIGNATURE_EXPIRED + 1] = {
        [SIGNATURE_MISSING] = "the token is missing", [SIGNATURE_WRONG] = "the token is wrong"};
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
                          MHD_HTTP_UNAUTHORIZED,
                          (endpoint->scheme.kind == SCHEME_TOKEN ? token_texts : texts)[state]};
}

/* ---- the answer ---- */

static const struct reply accepted = {VERDICT_ACCEPTED, MHD_HTTP_OK, "accepted"};
static const struct reply skipped = {VERDICT_SKIPPED, MHD_HTTP_OK, "skipped"};
/* The rule may be at fault, so the sender keeps the delivery until that is corrected. */
static const struct reply doubtful = {VERDICT_DOUBTFUL, MHD_HTTP_SERVICE_UNAVAILABLE,
                                      "retry later"};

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

static struct reply unread_reply(const struct endpoint *endpoint, const struct body *body,
                                 enum pawl_error error)
{
    if (body->is_unstored && (error == PAWL_E_QUOTA || error == PAWL_E_DISK_FULL))
        return (struct reply){VERDICT_DEFERRED, MHD_HTTP_INSUFFICIENT_STORAGE, "retry later"};
    if (body->is_unstored && error != PAWL_E_LIMIT)
        return reply_deferred(error);
    if (error != PAWL_E_INVALID)
        return rejection_of(error);
    if (body->is_compressed)
        return (struct reply){VERDICT_REJECTED, MHD_HTTP_UNSUPPORTED_MEDIA_TYPE,
                              COMPRESSION_PROBLEM};
    const bool is_plain = endpoint->body == BODY_JSON && endpoint->query_names.size == 0;
    return (struct reply){VERDICT_REJECTED, MHD_HTTP_BAD_REQUEST,
                          is_plain ? "the body is not JSON or a form"
                                   : "the request is malformed; the receiver's log has the reason"};
}

/* The cluster's answer to one request. */
struct sending {
    struct reply reply;
    bool is_blocking;             /* it was deferred for a reason that further requests may share */
    char run[REQUEST_UUID_BYTES]; /* the run that it started, now or earlier; empty: unknown */
};

static struct sending request_deliver(struct pawl *pawl, const struct endpoint *endpoint,
                                      const struct request *request, struct pawl_diag *diag)
{
    struct pawl_answer *answer = NULL;
    const enum pawl_error error = request_call(pawl, request, &answer, diag);
    const enum request_outcome outcome = request_outcome(request, error, answer_reason(answer));
    const bool is_skipped = is_acknowledged(request->rule, error, answer_reason(answer));
    const char *doubt = request_doubt(request, error, answer_reason(answer));
    struct sending sending = {.reply = accepted};
    const char *run =
        outcome == OUTCOME_ACKNOWLEDGED && answer != NULL ? pawl_answer_text(answer, "run") : NULL;
    if (run != NULL)
        snprintf(sending.run, sizeof sending.run, "%s", run);
    if (!endpoint->logs_payloads && request_error_can_quote(error))
        (void)diag_fail(diag, error, "the cluster has rejected its data with %s; " CAUSE_WITHHELD,
                        pawl_error_name(error));
    pawl_answer_free(answer);

    FAILPOINT("hooks-answered");
    if (doubt != NULL) {
        (void)diag_fail(diag, error, "%s", doubt);
        return (struct sending){.reply = doubtful};
    }
    if (outcome == OUTCOME_ACKNOWLEDGED || request_is_late_repeat(request, error))
        return sending;

    if (diag->text[0] == '\0')
        (void)diag_fail(diag, error, "%s", pawl_error_text(error));
    if (is_skipped)
        sending.reply = skipped;
    else if (outcome == OUTCOME_REJECTED && error != PAWL_E_INTERNAL)
        sending.reply = rejection_of(error);
    else
        sending.reply = reply_deferred(error);
    sending.is_blocking = !is_skipped && outcome == OUTCOME_RETRY;
    return sending;
}

static struct reply single_answer(struct pawl *pawl, const struct endpoint *endpoint,
                                  const struct request *request, const struct post *post,
                                  struct buffer *content_out, struct pawl_diag *diag)
{
    const struct sending sending = request_deliver(pawl, endpoint, request, diag);
    if (request->rule->await_ms == 0 || sending.reply.verdict != VERDICT_ACCEPTED)
        return sending.reply;

    /* A rule's workflowId can come from an unsigned header, and so name another sender's run. */
    const bool has_run = sending.run[0] != '\0';
    const struct pawl_target target = {.size = sizeof target,
                                       .run = has_run ? sending.run : NULL,
                                       .workflow_id = has_run ? NULL : request->request_id};
    *diag = (struct pawl_diag){0};
    return result_await(pawl, &target, post->may_wait ? request->rule->await_ms : 0, content_out,
                        diag);
}

/* An item that needs another attempt outranks one that no attempt can help. */
static int rank_of(struct reply reply)
{
    static const int ranks[VERDICT_COUNT] = {[VERDICT_ACCEPTED] = 1,
                                             [VERDICT_REJECTED] = 2,
                                             [VERDICT_DEFERRED] = 3,
                                             [VERDICT_DOUBTFUL] = 4};
    return ranks[reply.verdict];
}

/* Sends the items in order. One that fails does not hold back the others, and each has its own
 * request ID, so a redelivery adds only those that have not taken effect. */
static struct reply batch_answer(struct pawl *pawl, const struct endpoint *endpoint,
                                 const struct delivery *delivery, struct pawl_diag *diag)
{
    struct reply reply = skipped;
    struct pawl_diag decisive = {0};
    size_t number = 0, done_count = 0;
    for (size_t i = 0; i < delivery->request_count; i++) {
        struct pawl_diag cause = {0};
        const struct sending sending =
            request_deliver(pawl, endpoint, &delivery->requests[i], &cause);
        done_count += sending.reply.status == MHD_HTTP_OK;
        if (i == 0 || rank_of(sending.reply) > rank_of(reply)) {
            reply = sending.reply;
            decisive = cause;
            number = i + 1;
        }
        if (sending.is_blocking)
            break;
    }

    if (reply.verdict != VERDICT_ACCEPTED && number > 0)
        (void)diag_fail(diag, PAWL_E_INVALID, "%zu of %zu items are acknowledged; item %zu: %s",
                        done_count, delivery->request_count, number, decisive.text);
    return reply;
}

/* A slow file store must not hold up other deliveries. */
static enum pawl_error delivery_read(const char *namespace_name, const struct endpoint *endpoint,
                                     const struct post *post, struct body *body,
                                     struct delivery *delivery_out, struct buffer *content_out,
                                     struct pawl_diag *diag)
{
    const bool can_wait = body_can_have_files(endpoint, post);
    enum pawl_error error =
        can_wait ? body_read(namespace_name, endpoint, post, body, diag) : PAWL_OK;

    pthread_mutex_lock(&building);
    if (!can_wait)
        error = body_read(namespace_name, endpoint, post, body, diag);
    if (error == PAWL_OK)
        error =
            delivery_build(namespace_name, endpoint, post, body, delivery_out, content_out, diag);
    body_done(body);
    pthread_mutex_unlock(&building);
    return error;
}

struct reply webhook_answer(struct pawl *pawl, const struct endpoint *endpoint,
                            const struct post *post, struct buffer *content_out,
                            struct pawl_diag *diag)
{
    struct delivery delivery = {0};
    struct body body = {0};
    struct reply reply = verify(endpoint, post, diag);
    if (reply.verdict != VERDICT_ACCEPTED)
        return reply;
    const enum pawl_error error =
        delivery_read(pawl_namespace(pawl), endpoint, post, &body, &delivery, content_out, diag);

    if (delivery.is_doubtful)
        reply = doubtful;
    else if (error != PAWL_OK)
        reply = delivery.is_read ? rejection_of(error) : unread_reply(endpoint, &body, error);
    else if (delivery.request_count == 0)
        reply = skipped;
    else if (delivery.rule->items != NULL)
        reply = batch_answer(pawl, endpoint, &delivery, diag);
    else
        reply = single_answer(pawl, endpoint, delivery.requests, post, content_out, diag);
    if (reply.status == MHD_HTTP_OK && content_out->size == 0 && endpoint->scheme.is_reply_empty)
        pack_text(content_out, "");
    delivery_done(&delivery);
    return reply;
}
