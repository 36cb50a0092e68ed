#include "programs/gateway/routes/once.h"

#include "client/lib/receipts.h"
#include "programs/gateway/http/request_id.h"
#include "programs/gateway/http/state.h"
#include "programs/gateway/routes/route.h"
#include "proto/base/failpoint.h"
#include "proto/messages/client_messages.h"

enum { LEADER_WAIT_MS = 5000 };

struct once {
    request_handler apply;
    enum once_mode mode;
    bool is_remembered;
    struct bytes answer; /* of this attempt */
};

static const struct call_options leader_wait = {.timeout_ms = LEADER_WAIT_MS};

/* A missing permission is for the operation to name. */
static bool proceeds_without_receipt(const struct once *once, enum pawl_error error)
{
    return error == PAWL_E_INVALID || error == PAWL_E_FORBIDDEN ||
           (pawl_error_is_retryable(error) && once->mode == ONCE_LEADER_OPTIONAL);
}

static void on_looked_up(struct request *request, struct pawl_answer *answer)
{
    struct once *once = request->state;
    const enum pawl_error error = pawl_answer_error(answer);
    once->is_remembered = error == PAWL_OK && bytes_equal(answer_value(answer), value_null);
    if (once->is_remembered || proceeds_without_receipt(once, error))
        once->apply(request);
    else
        request_relay(request, answer);
}

void once_begin(struct request *request, enum once_mode mode, request_handler apply)
{
    if (request_key(request) == NULL) {
        apply(request);
        return;
    }
    struct once *once = route_state(request, sizeof *once);
    if (once == NULL)
        return;
    *once = (struct once){.apply = apply, .mode = mode};
    if (mode == ONCE_LEADER_OPTIONAL)
        request_next_call(request, &leader_wait);
    REQUEST_CALL(request, on_looked_up, receipt_ask, bytes_of(NULL, 0));
}

bool once_is_remembered(const struct request *request)
{
    const struct once *once = request->state;
    return once != NULL && once->is_remembered;
}

/* An error would make clients repeat an operation that has succeeded. */
static void reply_without_receipt(struct request *request, struct bytes answer, const char *cause)
{
    log_message(&request->gateway->log, "warn",
                "%s succeeded, but a retry with its Idempotency-Key may apply it again: %s",
                request->operation->id, cause);
    request_add_header(request, "Pawl-Replayable", "false");
    request_reply(request, operation_success(request->operation), answer);
}

/* Concurrent attempts all get the receipt of the first. */
static void on_stored(struct request *request, struct pawl_answer *answer)
{
    const struct once *once = request->state;
    if (pawl_answer_error(answer) == PAWL_OK)
        request_relay(request, answer);
    else
        reply_without_receipt(request, once->answer, pawl_answer_detail(answer));
}

void once_relay(struct request *request, struct pawl_answer *answer)
{
    struct once *once = request->state;
    if (once == NULL || pawl_answer_error(answer) != PAWL_OK) {
        request_relay(request, answer);
        return;
    }
    request->has_taken_effect = true;
    if (!once->is_remembered || answer_value(answer).size > RECEIPT_BYTES_MAX) {
        reply_without_receipt(request, answer_value(answer),
                              once->is_remembered ? "the response is too large to store"
                                                  : "the cluster could not look up the key");
        return;
    }
    FAILPOINT("before-receipt");
    once->answer = request_keep(request, answer_value(answer));
    request_next_call(request, &leader_wait);
    REQUEST_CALL(request, on_stored, receipt_ask, once->answer);
}
