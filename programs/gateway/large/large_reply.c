#include "programs/gateway/large/large_reply.h"

#include <microhttpd.h>
#include <stdlib.h>

#include "client/large/relay.h"
#include "client/lib/answer.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/http/bounds.h"
#include "programs/gateway/http/reply.h"
#include "proto/value/counted.h"

enum { ROOM_CHECK_MS = 100 };

struct large_reply {
    struct restoration *source;
    const char *suffix;
    struct timer room_check;
    uint64_t give_up_ms;
};

static void request_ended(struct request *request)
{
    struct large_reply *reply = request->state;
    loop_timer_stop(request->loop, &reply->room_check);
    free(reply->source);
}

static void restored(struct request *request, struct pawl_answer *answer)
{
    const struct large_reply *reply = request->state;
    if (pawl_answer_error(answer) != PAWL_OK) {
        share_release(&exchange_of(request)->response_share);
        (void)request_relay_error(request, answer);
        return;
    }
    text_append(&answer->json, reply->suffix);
    reply_large_take(request, &answer->json);
}

static void room_take(struct request *request)
{
    struct large_reply *reply = request->state;
    struct exchange *exchange = exchange_of(request);
    if (exchange->phase != PHASE_HANDLING)
        return;

    /* libpawl rejects a value above that limit without fetching it. */
    const uint64_t size = value_whole_size(reply->source->value);
    const uint64_t bytes = size <= RESTORED_BYTES_MAX ? LARGE_MEMORY_FACTOR * size : 0;
    const bool is_late = loop_now_ms(request->loop) >= reply->give_up_ms;
    if (!is_late && !share_fits(request->holder, RESOURCE_LARGE_VALUES, bytes)) {
        loop_timer_start(request->loop, &reply->room_check, ROOM_CHECK_MS);
        return;
    }
    if (!share_take(&exchange->response_share, request->holder, RESOURCE_LARGE_VALUES, bytes)) {
        request_fail_with(request, &(struct problem){.error = PAWL_E_BUSY,
                                                     .status = MHD_HTTP_TOO_MANY_REQUESTS,
                                                     .detail = LARGE_SHARE_USED});
        return;
    }

    /* The path may have "-" instead of the run's namespace. */
    request_next_call(request, &(struct call_options){.namespace_name = ""});
    REQUEST_CALL(request, restored, relay_restore, reply->source);
}

static void room_check(struct timer *timer)
{
    room_take(timer->user);
}

void large_reply(struct request *request, const struct restoration *source, const char *suffix)
{
    struct large_reply *reply = request_alloc(request, sizeof *reply);
    struct restoration *copy = reply != NULL ? restoration_copy(source) : NULL;
    if (copy == NULL) {
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
        return;
    }

    copy->wants_json = true;
    *reply = (struct large_reply){.source = copy,
                                  .suffix = suffix,
                                  .room_check = {.fired = room_check, .user = request},
                                  .give_up_ms = loop_now_ms(request->loop) +
                                                request->gateway->config->request_timeout_ms};
    request->state = reply;
    request_on_end(request, request_ended);
    room_take(request);
}

/* The other members are projected here, and the output then becomes the last one. */
void large_reply_result(struct request *request, struct bytes result)
{
    struct restoration source = {.namespace_name =
                                     value_map_string(result, BYTES_LITERAL("namespace"))};
    (void)id128_parse(value_map_string(result, BYTES_LITERAL("run")), &source.run);

    struct buffer rest = {0}, prefix = {0};
    struct members at = members_of(result);
    const struct counted others = counted_map(&rest);
    while (members_next(&at)) {
        if (text_is(at.key, "output")) {
            source.value = at.value;
            continue;
        }
        pack_string(&rest, at.key);
        pack_value(&rest, at.value);
    }
    counted_close(others);

    const struct response *response = operation_response(request->operation, MHD_HTTP_OK);
    if (!rest.is_failed)
        reply_project(request, response_json(response)->shape, buffer_bytes(&rest), &prefix);
    prefix.size -= prefix.size > 0; /* its closing brace */
    text_append(&prefix, ",\"output\":");
    source.json_prefix = buffer_bytes(&prefix);

    if (rest.is_failed || prefix.is_failed)
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
    else
        large_reply(request, &source, "}\n");
    buffer_done(&rest);
    buffer_done(&prefix);
}
