#include "programs/gateway/routes/once.h"

#include "client/lib/receipts.h"
#include "programs/gateway/http/request_id.h"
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

/* Older nodes do not know the request. A missing permission is for the operation to name. */
static bool proceeds_without_receipt(const struct once *once, enum pawl_error error)
{
    return error == PAWL_E_VERSION || error == PAWL_E_UNSUPPORTED || error == PAWL_E_INVALID ||
           error == PAWL_E_FORBIDDEN ||
           (error == PAWL_E_NO_LEADER && once->mode == ONCE_LEADER_OPTIONAL);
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
        request_next_call(request, &(struct call_options){.timeout_ms = LEADER_WAIT_MS});
    REQUEST_CALL(request, on_looked_up, receipt_ask, bytes_of(NULL, 0));
}

bool once_is_remembered(const struct request *request)
{
    const struct once *once = request->state;
    return once != NULL && once->is_remembered;
}

/* Concurrent attempts all get the receipt of the first. The operation has succeeded even if no
 * receipt was stored. */
static void on_stored(struct request *request, struct pawl_answer *answer)
{
    const struct once *once = request->state;
    request_reply(request, operation_success(request->operation),
                  pawl_answer_error(answer) == PAWL_OK ? answer_value(answer) : once->answer);
}

void once_relay(struct request *request, struct pawl_answer *answer)
{
    struct once *once = request->state;
    if (!once_is_remembered(request) || pawl_answer_error(answer) != PAWL_OK ||
        answer_value(answer).size > RECEIPT_BYTES_MAX) {
        request_relay(request, answer);
        return;
    }
    FAILPOINT("before-receipt");
    request->has_taken_effect = true;
    once->answer = request_keep(request, answer_value(answer));
    REQUEST_CALL(request, on_stored, receipt_ask, once->answer);
}
