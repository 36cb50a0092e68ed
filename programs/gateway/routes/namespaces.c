/* Quotas and retention rules. */
#include <inttypes.h>
#include <stdio.h>

#include "client/lib/receipts.h"
#include "programs/gateway/routes/route.h"
#include "proto/value/counted.h"

void route_list_quotas(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_quotas, NULL);
}

static void on_quota(struct request *request, struct pawl_answer *answer)
{
    route_relay_item(request, answer, "quotas", "the namespace has no quota");
}

void route_get_quota(struct request *request)
{
    REQUEST_CALL(request, on_quota, pawl_quotas, request->namespace_name);
}

static void on_event_usage(struct request *request, struct pawl_answer *answer)
{
    route_relay_item(request, answer, "events",
                     "the leader runs a release that does not report event usage");
}

void route_get_event_usage(struct request *request)
{
    REQUEST_CALL(request, on_event_usage, pawl_quotas, request->namespace_name);
}

static void pack_start_rate(struct bytes body, struct buffer *out)
{
    const int64_t window_ms = request_member_integer(body, "startWindowMs", 1000);
    const bool is_seconds = window_ms % 1000 == 0; /* older nodes read at most 1000000ms */
    char rate[64];
    snprintf(rate, sizeof rate, "%" PRId64 "/%" PRId64 "%s",
             request_member_integer(body, "maxStarts", 0),
             is_seconds ? window_ms / 1000 : window_ms, is_seconds ? "s" : "ms");
    pack_pair_string(out, "starts", bytes_string(rate));
}

/* Translates the body into the settings of `pawl quota set`. */
static void pack_quota(struct bytes body, struct buffer *out)
{
    static const char *const names[][2] = {{"maxOpen", "open"},
                                           {"maxStoredBytes", "stored"},
                                           {"maxPayloadBytes", "payload"},
                                           {"maxEventBytes", "events"},
                                           {"startBurst", "burst"}};
    const struct counted map = counted_map(out);
    if (value_member(body, "maxStarts").size > 0)
        pack_start_rate(body, out);
    if (value_member(body, "dedupMs").size > 0) {
        pack_text(out, "dedup");
        pack_map(out, 1);
        pack_pair_unsigned(out, "milliseconds",
                           (uint64_t)request_member_integer(body, "dedupMs", 0));
    }
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        const struct bytes value = value_member(body, names[i][0]);
        if (value.size == 0)
            continue;
        pack_text(out, names[i][1]);
        pack_value(out, value);
    }
    counted_close(map);
}

void route_set_quota(struct request *request)
{
    const struct bytes body = request->body;
    struct buffer settings = {0};
    if (value_member(body, "maxStarts").size == 0 &&
        (value_member(body, "startWindowMs").size > 0 ||
         value_member(body, "startBurst").size > 0)) {
        request_fail(request, PAWL_E_INVALID,
                     "'startWindowMs' and 'startBurst' require 'maxStarts'");
        return;
    }
    pack_quota(body, &settings);
    const struct pawl_quota quota = {.size = sizeof quota,
                                     .quota_json = route_take_json(request, &settings)};
    if (quota.quota_json == NULL)
        return;
    REQUEST_CALL(request, request_relay, pawl_quota, &quota);
}

void route_delete_quota(struct request *request)
{
    const struct pawl_quota quota = {.size = sizeof quota};
    REQUEST_CALL(request, request_relay, pawl_quota, &quota);
}

void route_get_retention(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_retention);
}

static uint64_t keep_failed_s(struct bytes body)
{
    const uint64_t keep_ms = (uint64_t)request_member_integer(body, "keepFailedMs", 0);
    struct bytes given;
    const bool is_given = value_map_get(body, BYTES_LITERAL("keepFailedMs"), &given);
    return is_given && keep_ms == 0 ? UINT64_MAX : (keep_ms + 999) / 1000;
}

void route_set_retention(struct request *request)
{
    const uint64_t keep_ms = (uint64_t)request_member_integer(request->body, "keepMs", 0);
    const struct pawl_retention rule = {.size = sizeof rule,
                                        .definition = request_text(request, "definition"),
                                        .keep_s = (keep_ms + 999) / 1000,
                                        .keep_failed_s = keep_failed_s(request->body)};
    REQUEST_CALL(request, request_relay, pawl_retention_set, &rule);
}

void route_delete_retention(struct request *request)
{
    const struct pawl_retention rule = {
        .size = sizeof rule, .definition = request_text(request, "definition"), .is_removed = true};
    REQUEST_CALL(request, request_relay, pawl_retention_set, &rule);
}

void route_suspend_retention(struct request *request)
{
    REQUEST_CALL(request, request_relay, retention_suspend_ask, request_text(request, "namespace"),
                 true);
}

void route_resume_retention(struct request *request)
{
    REQUEST_CALL(request, request_relay, retention_suspend_ask, request_text(request, "namespace"),
                 false);
}
