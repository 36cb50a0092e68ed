/* Signals that start their workflow, and signals that wait for a reply. */
#include "programs/gateway/routes/signals.h"

#include <stdio.h>

#include "client/reuse_names.h"
#include "programs/gateway/base/fields.h"
#include "proto/value/counted.h"

void route_signal_with_start(struct request *request)
{
    const struct bytes reuse = value_map_string(request->body, BYTES_LITERAL("onReuse"));
    const struct pawl_publish signal = {.size = sizeof signal,
                                        .event_json = body_json(request, "event"),
                                        .workflow_id = request_text(request, "workflowId"),
                                        .definition = body_text(request, "definition"),
                                        .version = body_text(request, "version"),
                                        .input_json = body_json(request, "input"),
                                        .baggage = body_text(request, "baggage"),
                                        .on_reuse = reuse_policy_named(reuse),
                                        .reply = request_flag(request, "reply")};
    REQUEST_CALL(request, route_event_sent, pawl_publish, &signal);
}

/* `reply` is empty if there is none yet. */
static void conclude(struct request *request, struct bytes reply)
{
    static const char *const keys[] = {"id",         "source",  "known",      "run",
                                       "workflowId", "started", "replacedRun"};
    const struct bytes *receipt = request->state;
    struct buffer out = {0};

    const struct counted map = counted_map(&out);
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        pack_optional_value(&out, keys[i], value_map_part(*receipt, bytes_string(keys[i])));
    pack_text(&out, "replied");
    pack_bool(&out, reply.size > 0);
    pack_optional_value(&out, "reply", reply);
    counted_close(map);
    request_reply_take(request, reply.size > 0 ? 200 : 202, &out);
}

static void stop_waiting(struct request *request)
{
    conclude(request, bytes_of(NULL, 0));
}

static void on_reply(struct request *request, struct pawl_answer *answer)
{
    const enum pawl_error error = pawl_answer_error(answer);
    const uint32_t wait_s = request_wait_ms(request) / 1000;
    char text[32];
    snprintf(text, sizeof text, "wait=%u", wait_s);
    if (error == PAWL_OK && wait_s > 0)
        request_add_header(request, "Preference-Applied", text);
    if (error == PAWL_OK)
        conclude(request, value_member(answer_value(answer), "reply"));
    else if (pawl_error_is_retryable(error))
        stop_waiting(request);
    else
        request_relay(request, answer);
}

void route_event_sent(struct request *request, struct pawl_answer *answer)
{
    if (pawl_answer_error(answer) != PAWL_OK || !request_flag(request, "reply")) {
        request_relay(request, answer);
        return;
    }
    request->has_taken_effect = true;
    struct bytes *receipt = route_state(request, sizeof *receipt);
    if (receipt == NULL)
        return;
    *receipt = request_keep(request, answer_value(answer));
    const struct pawl_reply signal = {.size = sizeof signal,
                                      .run = request_member_text(request, *receipt, "run"),
                                      .id = request_member_text(request, *receipt, "id"),
                                      .source = request_member_text(request, *receipt, "source"),
                                      .wait_ms = request_wait_ms(request)};
    request_body_release(request);
    request_next_call(request, &(struct call_options){.on_drain = stop_waiting});
    REQUEST_CALL(request, on_reply, pawl_reply, &signal);
}
