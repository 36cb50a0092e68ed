/* How gates and their rules are written down. */
#include "workflow/gate/gate.h"

#include "proto/codec/codec_loops.h"

static const struct field breaker_rule_fields[] = {
    FIELD(struct breaker_rule, failures, 1, FIELD_U32),
    FIELD(struct breaker_rule, share, 2, FIELD_U32),
    FIELD(struct breaker_rule, least, 3, FIELD_U32),
    FIELD(struct breaker_rule, window_us, 4, FIELD_U64),
    FIELD(struct breaker_rule, wait_us, 5, FIELD_U64),
    FIELD(struct breaker_rule, slow_us, 6, FIELD_U64),
    FIELD(struct breaker_rule, probes, 7, FIELD_U32),
    FIELD(struct breaker_rule, errors, 8, FIELD_STRING, .is_list = true),
};
static const struct schema schema_breaker_rule =
    SCHEMA("breaker-rule", struct breaker_rule, breaker_rule_fields);

static const struct field gate_rule_fields[] = {
    FIELD(struct gate_rule, is_paused, 1, FIELD_BOOL),
    FIELD(struct gate_rule, running, 2, FIELD_U32),
    FIELD(struct gate_rule, rate, 3, FIELD_U32),
    FIELD(struct gate_rule, rate_us, 4, FIELD_U64),
    FIELD(struct gate_rule, burst, 5, FIELD_U32),
    FIELD(struct gate_rule, breaker, 6, FIELD_MESSAGE, .schema = &schema_breaker_rule),
};
SCHEMA_LOOPS(gate_rule)
static const struct schema schema_gate_rule =
    SCHEMA_LOOPED("gate-rule", struct gate_rule, gate_rule);

static const struct field exception_fields[] = {
    FIELD(struct limit_exception, key, 1, FIELD_STRING),
    FIELD(struct limit_exception, weight, 2, FIELD_U32),
    FIELD(struct limit_exception, rule, 3, FIELD_MESSAGE, .schema = &schema_gate_rule),
};
static const struct schema schema_exception =
    SCHEMA("limit-exception", struct limit_exception, exception_fields);

static const struct field declared_fields[] = {
    FIELD(struct limit_declared, definition, 1, FIELD_STRING),
    FIELD(struct limit_declared, document, 2, FIELD_BINARY),
};
static const struct schema schema_declared =
    SCHEMA("limit-declared", struct limit_declared, declared_fields);

static const struct field limit_fields[] = {
    FIELD(struct limit, document, 1, FIELD_VALUE),
    FIELD(struct limit, by, 2, FIELD_STRING),
    FIELD(struct limit, set_us, 3, FIELD_U64),
    FIELD(struct limit, is_removed, 4, FIELD_BOOL),
    FIELD(struct limit, is_reviewed, 5, FIELD_BOOL),
    FIELD(struct limit, reviewed, 6, FIELD_BINARY),
    FIELD(struct limit, key, 7, FIELD_STRING),
    FIELD(struct limit, whole, 8, FIELD_MESSAGE, .schema = &schema_gate_rule),
    FIELD(struct limit, each, 9, FIELD_MESSAGE, .schema = &schema_gate_rule),
    FIELD(struct limit, exceptions, 10, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_exception),
    FIELD(struct limit, paused, 11, FIELD_STRING, .is_list = true),
    FIELD(struct limit, declared, 12, FIELD_MESSAGE, .is_list = true, .schema = &schema_declared),
    FIELD(struct limit, shut_us, 13, FIELD_U64),
    FIELD(struct limit, allowed, 14, FIELD_STRING),
};
SCHEMA_LOOPS(limit)
const struct schema schema_limit = SCHEMA_LOOPED("limit", struct limit, limit);

static const struct field gate_fields[] = {
    FIELD(struct gate, running, 1, FIELD_U32),
    FIELD(struct gate, full_ns, 2, FIELD_U64),
    FIELD(struct gate, breaker, 3, FIELD_U8),
    FIELD(struct gate, window_us, 4, FIELD_U64),
    FIELD(struct gate, calls, 5, FIELD_U32),
    FIELD(struct gate, failed, 6, FIELD_U32),
    FIELD(struct gate, calls_before, 7, FIELD_U32),
    FIELD(struct gate, failed_before, 8, FIELD_U32),
    FIELD(struct gate, opened_us, 9, FIELD_U64),
    FIELD(struct gate, until_us, 10, FIELD_U64),
    FIELD(struct gate, probing, 11, FIELD_U32),
    FIELD(struct gate, proved, 12, FIELD_U32),
    FIELD(struct gate, opened_calls, 13, FIELD_U32),
    FIELD(struct gate, opened_failed, 14, FIELD_U32),
    FIELD(struct gate, error, 15, FIELD_STRING),
    FIELD(struct gate, left_us, 16, FIELD_U64),
    FIELD(struct gate, revoked, 17, FIELD_U32),
    FIELD(struct gate, pending, 18, FIELD_U32),
};
SCHEMA_LOOPS(gate)
static const struct schema schema_gate = SCHEMA_LOOPED("gate", struct gate, gate);

static const struct field lane_fields[] = {
    FIELD(struct gate_lane, gate, 1, FIELD_MESSAGE, .schema = &schema_gate),
    FIELD(struct gate_lane, is_waiting, 2, FIELD_BOOL),
    FIELD(struct gate_lane, place, 3, FIELD_U8),
    FIELD(struct gate_lane, listed, 4, FIELD_U64),
    FIELD(struct gate_lane, turn, 5, FIELD_U64),
    FIELD(struct gate_lane, took_us, 6, FIELD_U64),
    FIELD(struct gate_lane, waiting_count, 7, FIELD_U32),
    FIELD(struct gate_lane, ready_count, 8, FIELD_U32),
    FIELD(struct gate_lane, allowed, 9, FIELD_U32),
    FIELD(struct gate_lane, timer_count, 10, FIELD_U32),
    FIELD(struct gate_lane, number_last, 11, FIELD_U64),
    FIELD(struct gate_lane, number_near, 12, FIELD_U64),
    FIELD(struct gate_lane, keyed, 13, FIELD_U32),
    FIELD(struct gate_lane, first_running, 14, FIELD_U32),
    FIELD(struct gate_lane, is_mixed, 15, FIELD_BOOL),
};
SCHEMA_LOOPS(lane)
const struct schema schema_lane = SCHEMA_LOOPED("lane", struct gate_lane, lane);

static const struct field queued_fields[] = {
    FIELD(struct queued, key, 1, FIELD_STRING),
    FIELD(struct queued, out_us, 2, FIELD_U64),
    FIELD(struct queued, cost, 3, FIELD_U64),
    FIELD(struct queued, is_probe, 4, FIELD_BOOL),
    FIELD(struct queued, is_probe_of_key, 5, FIELD_BOOL),
    FIELD(struct queued, was_held, 6, FIELD_BOOL),
    FIELD(struct queued, keyed, 7, FIELD_U32),
    FIELD(struct queued, is_slow, 8, FIELD_BOOL),
    FIELD(struct queued, is_slow_of_key, 9, FIELD_BOOL),
    FIELD(struct queued, slow_timer, 10, FIELD_U32),
    FIELD(struct queued, slow_us, 11, FIELD_U64),
};
SCHEMA_LOOPS(queued)
const struct schema schema_queued = SCHEMA_LOOPED("queued", struct queued, queued);
