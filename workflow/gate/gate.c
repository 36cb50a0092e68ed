#include "workflow/gate/gate.h"

#include <assert.h>

#include "proto/value/value.h"

/* ---- rate ---- */

/* Between two that leave, in nanoseconds: rounded up, so that the rate is never passed. */
static uint64_t interval_ns(const struct gate_rule *rule)
{
    return (rule->rate_us * 1000 + rule->rate - 1) / rule->rate;
}

/* What has left under a slower rate than this one counts as one burst at most. */
static uint64_t full_ns_of(const struct gate_rule *rule, const struct gate *gate)
{
    const uint64_t latest_ns = gate->left_us * 1000 + interval_ns(rule) * rule->burst;
    const uint64_t full_ns =
        gate->left_us != 0 && latest_ns < gate->full_ns ? latest_ns : gate->full_ns;
    if (gate->committed_us == 0 || gate->pending == 0)
        return full_ns;

    const uint64_t late_ns = gate->committed_us * 1000 + interval_ns(rule) * gate->pending;
    return late_ns > full_ns ? late_ns : full_ns;
}

static uint32_t uncommitted_count(const struct gate *gate)
{
    return gate->uncommitted_us != 0 && gate->left_us >= gate->uncommitted_us ? gate->pending : 0;
}

/* No commit wakes a gate, so it is asked again, less often the longer it waits. */
static uint32_t commit_room(const struct gate_rule *rule, const struct gate *gate, uint64_t now_us,
                            uint64_t *until_us_out)
{
    enum { AGAIN_US_MIN = 1000 };
    const uint64_t most = rule->burst + (uint64_t)GATE_COMMIT_US * rule->rate / rule->rate_us;
    const uint32_t count = uncommitted_count(gate);
    if (count < most)
        return most - count < UINT32_MAX ? (uint32_t)(most - count) : UINT32_MAX;

    const uint64_t again_us = AGAIN_US_MIN + (now_us - gate->left_us) / 2;
    *until_us_out = now_us + (again_us < GATE_COMMIT_US ? again_us : GATE_COMMIT_US);
    return 0;
}

/* Each takes its interval of a time that may lie ahead of the clock by the burst's. */
static uint32_t rate_room(const struct gate_rule *rule, const struct gate *gate, uint64_t now_us,
                          uint64_t *until_us_out)
{
    const uint64_t interval = interval_ns(rule), now_ns = now_us * 1000;
    const uint64_t full_ns = full_ns_of(rule, gate);
    const uint64_t ahead_ns = full_ns > now_ns ? full_ns - now_ns : 0;
    const uint64_t burst_ns = interval * rule->burst;
    if (ahead_ns + interval > burst_ns) {
        *until_us_out = (full_ns + interval - burst_ns + 999) / 1000;
        return 0;
    }
    const uint64_t count = (burst_ns - ahead_ns) / interval;
    return count < UINT32_MAX ? (uint32_t)count : UINT32_MAX;
}

/* ---- breaker ---- */

static bool has_breaker(const struct gate_rule *rule)
{
    return rule->breaker.failures > 0 || rule->breaker.share > 0;
}

/* Where the rule has come to ask for fewer than have succeeded, one more closes the breaker. */
static uint32_t probe_room(const struct gate_rule *rule, const struct gate *gate)
{
    const uint64_t used = (uint64_t)gate->probing + gate->proved;
    return used < rule->breaker.probes ? rule->breaker.probes - (uint32_t)used : gate->probing == 0;
}

static void window_turn(const struct breaker_rule *rule, struct gate *gate, uint64_t now_us)
{
    if (now_us < gate->window_us + rule->window_us)
        return;
    const bool is_next = gate->window_us != 0 && now_us < gate->window_us + 2 * rule->window_us;
    gate->calls_before = is_next ? gate->calls : 0;
    gate->failed_before = is_next ? gate->failed : 0;
    gate->calls = gate->failed = 0;
    gate->window_us = is_next ? gate->window_us + rule->window_us : now_us;
}

/* Of a window that ends now: the part of the one before that lies in it, taken as spread evenly. */
static uint64_t lately(const struct breaker_rule *rule, const struct gate *gate, uint64_t now_us,
                       uint32_t before, uint32_t current)
{
    const uint64_t passed_us = now_us - gate->window_us;
    return current + before * (rule->window_us - passed_us) / rule->window_us;
}

static void window_clear(struct gate *gate)
{
    gate->window_us = 0;
    gate->calls = gate->failed = gate->calls_before = gate->failed_before = 0;
}

static void breaker_open(const struct breaker_rule *rule, struct gate *gate, uint64_t now_us)
{
    gate->breaker = BREAKER_OPEN;
    gate->opened_us = now_us;
    gate->until_us = now_us + rule->wait_us;
    gate->proved = 0;
    window_clear(gate);
}

static void window_count(const struct breaker_rule *rule, struct gate *gate, bool has_failed,
                         uint64_t now_us)
{
    window_turn(rule, gate, now_us);
    gate->calls++;
    gate->failed += has_failed;
    const uint64_t failed = lately(rule, gate, now_us, gate->failed_before, gate->failed);
    const uint64_t calls = lately(rule, gate, now_us, gate->calls_before, gate->calls);
    const bool are_many = rule->failures > 0 && failed >= rule->failures;
    const bool is_share =
        rule->share > 0 && calls >= rule->least && failed * 100 >= calls * rule->share;
    if (!has_failed || !(are_many || is_share))
        return;
    gate->opened_calls = (uint32_t)calls;
    gate->opened_failed = (uint32_t)failed;
    breaker_open(rule, gate, now_us);
}

static void probe_count(const struct breaker_rule *rule, struct gate *gate, bool has_failed,
                        uint64_t now_us)
{
    if (has_failed) {
        breaker_open(rule, gate, now_us);
        return;
    }
    gate->proved++;
    if (gate->proved >= rule->probes)
        gate->breaker = BREAKER_CLOSED;
}

static void breaker_hear(const struct gate_rule *rule, struct gate *gate,
                         const struct gate_call *call, uint64_t now_us)
{
    const struct breaker_rule *breaker = &rule->breaker;
    const bool is_slow = breaker->slow_us > 0 && call->verdict == GATE_GOOD &&
                         now_us > call->out_us && now_us - call->out_us > breaker->slow_us;
    const bool has_failed = call->verdict == GATE_BAD || is_slow;
    if (!has_breaker(rule) || call->verdict == GATE_UNKNOWN ||
        (gate->opened_us != 0 && call->out_us <= gate->opened_us))
        return;
    if (has_failed)
        gate->error = is_slow ? bytes_of(NULL, 0) : call->error;
    if (gate->breaker == BREAKER_CLOSED)
        window_count(breaker, gate, has_failed, now_us);
    else if (gate->breaker == BREAKER_HALF_OPEN && call->is_probe)
        probe_count(breaker, gate, has_failed, now_us);
}

/* ---- the gate ---- */

static struct gate_room shut(enum gate_hold hold, uint64_t until_us)
{
    return (struct gate_room){.hold = (uint8_t)hold, .until_us = until_us};
}

struct gate_room gate_room(const struct gate_rule *rule, const struct gate *gate, uint64_t now_us)
{
    uint32_t count = UINT32_MAX;
    uint64_t until_us = 0;
    if (rule->is_paused)
        return shut(GATE_PAUSED, 0);
    if (has_breaker(rule) && gate->breaker != BREAKER_CLOSED) {
        if (gate->breaker == BREAKER_OPEN && now_us < gate->until_us)
            return shut(GATE_OPEN, gate->until_us);
        count = probe_room(rule, gate);
        if (count == 0)
            return shut(GATE_PROBING, 0);
    }
    if (rule->running > 0) {
        const uint32_t left = gate->running < rule->running ? rule->running - gate->running : 0;
        if (left == 0)
            return shut(GATE_FULL, 0);
        count = left < count ? left : count;
    }
    if (rule->rate > 0) {
        const uint32_t left = rate_room(rule, gate, now_us, &until_us);
        if (left == 0)
            return shut(GATE_EARLY, until_us);
        count = left < count ? left : count;
    }
    if (rule->rate > 0 && gate->uncommitted_us != 0) {
        const uint32_t left = commit_room(rule, gate, now_us, &until_us);
        if (left == 0)
            return shut(GATE_EARLY, until_us);
        count = left < count ? left : count;
    }
    return (struct gate_room){.count = count};
}

bool gate_take(const struct gate_rule *rule, struct gate *gate, uint64_t now_us)
{
    assert(gate_room(rule, gate, now_us).count > 0);
    gate->running++;
    if (rule->rate > 0) {
        const uint64_t now_ns = now_us * 1000, full_ns = full_ns_of(rule, gate);
        gate->full_ns = (full_ns > now_ns ? full_ns : now_ns) + interval_ns(rule);
    }
    gate->pending = rule->rate > 0 && gate->uncommitted_us != 0 ? uncommitted_count(gate) + 1 : 0;
    gate->committed_us = 0;
    gate->left_us = now_us;
    if (!has_breaker(rule) || gate->breaker == BREAKER_CLOSED)
        return false;
    gate->breaker = BREAKER_HALF_OPEN;
    gate->probing++;
    return true;
}

uint64_t gate_slow_us(const struct gate_rule *rule, uint64_t out_us)
{
    return has_breaker(rule) && rule->breaker.slow_us > 0 ? out_us + rule->breaker.slow_us + 1 : 0;
}

void gate_end(const struct gate_rule *rule, struct gate *gate, const struct gate_call *call,
              uint64_t now_us)
{
    gate->running -= !call->goes_on && gate->running > 0;
    gate->probing -= call->is_probe && gate->probing > 0;
    breaker_hear(rule, gate, call, now_us);
}

void gate_follow(const struct gate_rule *rule, struct gate *gate)
{
    const uint64_t until_us = gate->opened_us + rule->breaker.wait_us;
    if (!has_breaker(rule)) {
        gate->breaker = BREAKER_CLOSED;
        window_clear(gate);
    } else if (until_us < gate->until_us) {
        gate->until_us = until_us;
    }
}

void gate_follow_commits(struct gate *gate, uint64_t uncommitted_us, uint64_t late_from_us,
                         uint64_t late_until_us)
{
    const bool was_late = gate->left_us < uncommitted_us && gate->left_us >= late_from_us &&
                          gate->left_us < late_until_us;
    gate->uncommitted_us = uncommitted_us;
    gate->committed_us = was_late ? late_until_us : 0;
}

uint64_t gate_blank_us(const struct gate_rule *rule, const struct gate *gate)
{
    const uint64_t window_us = rule->breaker.window_us;
    uint64_t blank_us = rule->rate > 0 ? (full_ns_of(rule, gate) + 999) / 1000 : 0;
    uint64_t heard_us = 0;
    if (gate->running > 0 || gate->probing > 0)
        return UINT64_MAX;
    if (has_breaker(rule) && gate->breaker != BREAKER_CLOSED)
        heard_us = gate->until_us + window_us;
    else if (has_breaker(rule) && gate->window_us != 0)
        heard_us = gate->window_us + 2 * window_us;
    return heard_us > blank_us ? heard_us : blank_us;
}

bool limit_is_overridden(const struct limit *limit)
{
    return limit->by.size == 0 &&
           (limit->declared.count > 0 || !bytes_equal(limit->document, value_empty_map));
}

struct gate_rule limit_rule_of(const struct limit *limit, struct bytes key, uint32_t *weight_out)
{
    const struct limit_exception *exceptions = limit->exceptions.elements;
    const struct bytes *paused = limit->paused.elements;
    struct gate_rule rule = limit->each;
    *weight_out = 1;
    if (key.size == 0)
        return (struct gate_rule){.is_paused = false};
    for (size_t i = 0; i < limit->exceptions.count; i++) {
        if (!bytes_equal(exceptions[i].key, key))
            continue;
        rule = exceptions[i].rule;
        *weight_out = exceptions[i].weight;
    }
    for (size_t i = 0; i < limit->paused.count; i++)
        rule.is_paused |= bytes_equal(paused[i], key);
    return rule;
}

struct gate_rule limit_rule_of_lane(const struct limit *limit, struct bytes key,
                                    const struct gate_lane *lane, uint32_t *weight_out)
{
    struct gate_rule rule = limit_rule_of(limit, key, weight_out);
    if (key.size > 0 && rule.running == 0 && limit->allowed.size > 0)
        rule.running = lane->allowed > 0 ? lane->allowed : 1;
    if (lane->first_running != 0 && !limit_is_overridden(limit))
        rule.running = lane->first_running;
    return rule;
}

struct gate_rule limit_rule_of_whole(const struct limit *limit, const struct gate_lane *whole)
{
    struct gate_rule rule = limit->whole;
    if (whole->first_running != 0 && !limit_is_overridden(limit))
        rule.running = whole->first_running;
    return rule;
}
