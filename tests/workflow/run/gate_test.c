/* Gates: never more than the rule says, and never fewer for long. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>
/* cmocka needs those before it */
#include <cmocka.h>

#include "proto/base/random.h"
#include "workflow/gate/gate.h"

#define SECOND ((uint64_t)1000000)
#define NOW    (1700000000 * SECOND)

static const struct breaker_rule half_fail = {
    .share = 50, .least = 4, .window_us = 10 * SECOND, .wait_us = 5 * SECOND, .probes = 2};

static void end(const struct gate_rule *rule, struct gate *gate, uint64_t out_us, bool is_probe,
                enum gate_verdict verdict, uint64_t now_us)
{
    const struct gate_call call = {.out_us = out_us,
                                   .is_probe = is_probe,
                                   .verdict = (uint8_t)verdict,
                                   .error = BYTES_LITERAL("down")};
    gate_end(rule, gate, &call, now_us);
}

/* Out and back at once. */
static void call(const struct gate_rule *rule, struct gate *gate, enum gate_verdict verdict,
                 uint64_t at_us)
{
    const bool is_probe = gate_take(rule, gate, at_us);
    end(rule, gate, at_us, is_probe, verdict, at_us + 1);
}

static void test_gate_without_a_rule_is_open(void **state)
{
    (void)state;
    const struct gate_rule rule = {.running = 0};
    struct gate gate = {.running = 0};
    for (int i = 0; i < 1000; i++)
        assert_false(gate_take(&rule, &gate, NOW));
    assert_int_equal(gate_room(&rule, &gate, NOW).count, UINT32_MAX);
}

static void test_gate_counts_what_is_out(void **state)
{
    (void)state;
    const struct gate_rule rule = {.running = 2};
    struct gate gate = {.running = 0};
    (void)gate_take(&rule, &gate, NOW);
    assert_int_equal(gate_room(&rule, &gate, NOW).count, 1);
    (void)gate_take(&rule, &gate, NOW);
    const struct gate_room full = gate_room(&rule, &gate, NOW);
    assert_int_equal(full.count, 0);
    assert_int_equal(full.hold, GATE_FULL);
    assert_int_equal(full.until_us, 0);
    end(&rule, &gate, NOW, false, GATE_GOOD, NOW + 1);
    assert_int_equal(gate_room(&rule, &gate, NOW).count, 1);
}

/* Whenever and however many ask: in no time more than the burst and what the rate gives; and
 * whoever comes back when he is told gets one. */
static void test_gate_keeps_its_rate(void **state)
{
    (void)state;
    static const struct gate_rule rules[] = {
        {.rate = 3, .rate_us = SECOND, .burst = 1},
        {.rate = 1000, .rate_us = SECOND, .burst = 100},
        {.rate = 7, .rate_us = 60 * SECOND, .burst = 7},
        {.rate = 1000000, .rate_us = SECOND, .burst = 1},
    };
    uint64_t random = 1;
    for (size_t r = 0; r < sizeof rules / sizeof rules[0]; r++) {
        const struct gate_rule *rule = &rules[r];
        const uint64_t begin_us = NOW;
        const bool is_late = r % 2 == 0;
        struct gate gate = {.running = 0};
        uint64_t now_us = begin_us, left = 0;
        for (int i = 0; i < 5000; i++) {
            struct gate_room room = gate_room(rule, &gate, now_us);
            if (room.count == 0) {
                assert_int_equal(room.hold, GATE_EARLY);
                assert_true(room.until_us > now_us);
                now_us = room.until_us + (is_late ? random_next(&random) % 1000 : 0);
                room = gate_room(rule, &gate, now_us);
                assert_true(room.count > 0);
            }
            (void)gate_take(rule, &gate, now_us);
            left++;
            assert_true((left - rule->burst) * rule->rate_us <= (now_us - begin_us) * rule->rate ||
                        left <= rule->burst);
        }
        if (!is_late) /* it is used up */
            assert_true((now_us - begin_us) * rule->rate / rule->rate_us <= left);
    }
}

static void test_breaker_opens_and_finds_out(void **state)
{
    (void)state;
    const struct gate_rule rule = {.breaker = half_fail};
    struct gate gate = {.running = 0};
    uint64_t now_us = NOW;
    call(&rule, &gate, GATE_BAD, now_us++);
    call(&rule, &gate, GATE_BAD, now_us++);
    call(&rule, &gate, GATE_GOOD, now_us++);
    assert_int_equal(gate.breaker, BREAKER_CLOSED); /* too few to tell */
    const uint64_t slow_us = now_us;
    assert_false(gate_take(&rule, &gate, slow_us));
    now_us++;
    call(&rule, &gate, GATE_BAD, now_us++);
    struct gate_room room = gate_room(&rule, &gate, now_us);
    assert_int_equal(room.hold, GATE_OPEN);
    assert_int_equal(gate.opened_failed, 3);
    assert_int_equal(gate.opened_calls, 4);
    assert_string_equal((const char *)gate.error.data, "down");
    end(&rule, &gate, slow_us, false, GATE_BAD, now_us); /* what was out says nothing new */
    assert_int_equal(gate_room(&rule, &gate, now_us).until_us, room.until_us);

    now_us = room.until_us;
    assert_int_equal(gate_room(&rule, &gate, now_us).count, 2);
    assert_true(gate_take(&rule, &gate, now_us));
    assert_true(gate_take(&rule, &gate, now_us));
    assert_int_equal(gate_room(&rule, &gate, now_us).hold, GATE_PROBING);
    end(&rule, &gate, now_us, true, GATE_GOOD, now_us + 1);
    assert_int_equal(gate_room(&rule, &gate, now_us).hold, GATE_PROBING); /* both have to */
    end(&rule, &gate, now_us, true, GATE_BAD, now_us + 1);
    assert_int_equal(gate_room(&rule, &gate, now_us + 1).hold, GATE_OPEN);

    now_us = gate.until_us;
    assert_true(gate_take(&rule, &gate, now_us));
    end(&rule, &gate, now_us, true, GATE_UNKNOWN, now_us + 1); /* it came back: another may go */
    assert_int_equal(gate_room(&rule, &gate, now_us + 1).count, 2);
    for (int i = 0; i < 2; i++) {
        assert_true(gate_take(&rule, &gate, now_us + 2));
        end(&rule, &gate, now_us + 2, true, GATE_GOOD, now_us + 3);
    }
    assert_int_equal(gate.breaker, BREAKER_CLOSED);
    assert_int_equal(gate.running, 0);
    assert_int_equal(gate_room(&rule, &gate, now_us + 3).count, UINT32_MAX);
}

/* A probe that is still out when the breaker opens again counts as one. */
static void test_breaker_never_has_more_probes_out(void **state)
{
    (void)state;
    const struct gate_rule rule = {.breaker = half_fail};
    struct gate gate = {.breaker = BREAKER_OPEN, .until_us = NOW, .opened_us = NOW - SECOND};
    assert_true(gate_take(&rule, &gate, NOW));
    assert_true(gate_take(&rule, &gate, NOW));
    end(&rule, &gate, NOW, true, GATE_BAD, NOW + 1);
    assert_int_equal(gate_room(&rule, &gate, gate.until_us).count, 1);
    const uint64_t second_us = gate.until_us;
    assert_true(gate_take(&rule, &gate, second_us));
    end(&rule, &gate, NOW, true, GATE_GOOD, second_us + 1); /* of the time before */
    assert_int_equal(gate.proved, 0);
}

static void test_breaker_forgets_old_failures(void **state)
{
    (void)state;
    const struct gate_rule rule = {
        .breaker = {.failures = 3, .window_us = 10 * SECOND, .wait_us = SECOND, .probes = 1}};
    struct gate gate = {.running = 0};
    for (int i = 0; i < 20; i++)
        call(&rule, &gate, GATE_BAD, NOW + (uint64_t)i * 9 * SECOND);
    assert_int_equal(gate.breaker, BREAKER_CLOSED); /* two in any ten seconds */
    for (int i = 0; i < 3; i++)
        call(&rule, &gate, GATE_BAD, NOW + 400 * SECOND + (uint64_t)i);
    assert_int_equal(gate.breaker, BREAKER_OPEN);
}

static void test_breaker_takes_slow_calls_for_failures(void **state)
{
    (void)state;
    const struct gate_rule rule = {.breaker = {.failures = 1,
                                               .window_us = 10 * SECOND,
                                               .wait_us = SECOND,
                                               .slow_us = 2 * SECOND,
                                               .probes = 1}};
    struct gate gate = {.running = 0};
    (void)gate_take(&rule, &gate, NOW);
    (void)gate_take(&rule, &gate, NOW);
    end(&rule, &gate, NOW, false, GATE_GOOD, NOW + 2 * SECOND);
    assert_int_equal(gate.breaker, BREAKER_CLOSED);
    end(&rule, &gate, NOW, false, GATE_GOOD, NOW + 2 * SECOND + 1);
    assert_int_equal(gate.breaker, BREAKER_OPEN);
}

/* As good as new, from then on, is as good as new. */
static void test_gate_becomes_blank(void **state)
{
    (void)state;
    const struct gate_rule rule = {.rate = 1, .rate_us = SECOND, .burst = 5, .breaker = half_fail};
    struct gate gate = {.running = 0};
    for (int i = 0; i < 3; i++) {
        (void)gate_take(&rule, &gate, NOW);
        assert_int_equal(gate_blank_us(&rule, &gate), UINT64_MAX);
        end(&rule, &gate, NOW, false, GATE_GOOD, NOW);
    }
    const uint64_t blank_us = gate_blank_us(&rule, &gate);
    assert_int_equal(gate_room(&rule, &gate, blank_us).count, 5);
    assert_true(gate_room(&rule, &gate, NOW + 2 * SECOND).count < 5);
}

static void test_limit_has_exceptions(void **state)
{
    (void)state;
    struct limit_exception exception = {
        .key = BYTES_LITERAL("acme"), .weight = 3, .rule = {.running = 9}};
    struct bytes paused = BYTES_LITERAL("b");
    const struct limit limit = {
        .each = {.running = 2}, .exceptions = {&exception, 1}, .paused = {&paused, 1}};
    uint32_t weight;
    assert_int_equal(limit_rule_of(&limit, BYTES_LITERAL("acme"), &weight).running, 9);
    assert_int_equal(weight, 3);
    assert_int_equal(limit_rule_of(&limit, BYTES_LITERAL("a"), &weight).running, 2);
    assert_int_equal(weight, 1);
    assert_true(limit_rule_of(&limit, paused, &weight).is_paused);
    assert_int_equal(limit_rule_of(&limit, bytes_of(NULL, 0), &weight).running, 0);
}

static void test_gate_follows_a_rate_that_is_raised(void **state)
{
    (void)state;
    const struct gate_rule slow = {.rate = 1, .rate_us = 3600 * SECOND, .burst = 1};
    const struct gate_rule quick = {.rate = 100, .rate_us = SECOND, .burst = 1};
    struct gate gate = {.running = 0};
    call(&slow, &gate, GATE_GOOD, NOW);
    assert_int_equal(gate_room(&slow, &gate, NOW).until_us, NOW + 3600 * SECOND);
    assert_int_equal(gate_room(&quick, &gate, NOW).until_us, NOW + SECOND / 100);
}

static void test_breaker_closes_when_fewer_probes_are_wanted_than_it_has_had(void **state)
{
    (void)state;
    struct gate_rule rule = {.breaker = half_fail};
    struct gate gate = {.breaker = BREAKER_OPEN};
    call(&rule, &gate, GATE_GOOD, NOW);
    rule.breaker.probes = 1;
    assert_int_equal(gate_room(&rule, &gate, NOW + 2).count, 1);
    call(&rule, &gate, GATE_GOOD, NOW + 2);
    assert_int_equal(gate.breaker, BREAKER_CLOSED);
}

/* A leader with a backlog. Commits take `latency_us`, and none ends during the stall. Returns the
 * number of steps that reach their workers in ten seconds, and the most within one second. */
static size_t arrivals_count(const struct gate_rule *rule, uint64_t latency_us, uint64_t stall_us,
                             size_t *most_out)
{
    enum { STEPS_MAX = 16384 };
    static uint64_t left_us[STEPS_MAX], arrived_us[STEPS_MAX];
    struct gate gate = {.running = 0};
    uint64_t late_from_us = 0, late_first_us = 0, late_until_us = 0;
    size_t left = 0, arrived = 0, oldest = 0;

    *most_out = 0;
    for (uint64_t now_us = NOW; now_us < NOW + 10 * SECOND; now_us += 1000) {
        const bool is_stalled = now_us >= NOW + 2 * SECOND && now_us < NOW + 2 * SECOND + stall_us;
        for (; arrived < left && left_us[arrived] + latency_us <= now_us && !is_stalled;
             arrived++) {
            arrived_us[arrived] = now_us;
            if (now_us - left_us[arrived] <= GATE_COMMIT_US)
                continue;
            late_until_us = now_us;
            if (left_us[arrived] >= late_first_us) {
                late_from_us = left_us[arrived];
                late_first_us = now_us;
            }
        }
        while (oldest < arrived && arrived_us[oldest] + SECOND <= now_us)
            oldest++;
        *most_out = arrived - oldest > *most_out ? arrived - oldest : *most_out;

        gate_follow_commits(&gate, arrived < left ? left_us[arrived] : now_us, late_from_us,
                            late_until_us);
        while (gate_room(rule, &gate, now_us).count > 0) {
            (void)gate_take(rule, &gate, now_us);
            left_us[left++] = now_us;
        }
        assert_true(gate_room(rule, &gate, now_us).until_us > now_us);
    }
    return arrived;
}

static void test_a_rate_holds_when_commits_stall_or_are_slow(void **)
{
    static const struct gate_rule rules[] = {{.rate = 1, .rate_us = SECOND, .burst = 1},
                                             {.rate = 20, .rate_us = SECOND, .burst = 2},
                                             {.rate = 1000, .rate_us = SECOND, .burst = 100}};
    for (const struct gate_rule *rule = rules; rule < rules + 3; rule++) {
        size_t most;
        assert_true(arrivals_count(rule, 20000, 0, &most) >= 10 * rule->rate * 99 / 100);

        assert_true(arrivals_count(rule, 2000, 4 * SECOND, &most) >= 5 * rule->rate);
        assert_true(most <= rule->burst + rule->rate);

        /* Slow commits cost throughput in proportion. */
        assert_true(arrivals_count(rule, 300000, 0, &most) >= 10 * rule->rate / 4);
        assert_true(most <= rule->burst + rule->rate);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_gate_without_a_rule_is_open),
        cmocka_unit_test(test_gate_counts_what_is_out),
        cmocka_unit_test(test_gate_keeps_its_rate),
        cmocka_unit_test(test_a_rate_holds_when_commits_stall_or_are_slow),
        cmocka_unit_test(test_breaker_opens_and_finds_out),
        cmocka_unit_test(test_breaker_never_has_more_probes_out),
        cmocka_unit_test(test_breaker_forgets_old_failures),
        cmocka_unit_test(test_breaker_takes_slow_calls_for_failures),
        cmocka_unit_test(test_gate_follows_a_rate_that_is_raised),
        cmocka_unit_test(test_breaker_closes_when_fewer_probes_are_wanted_than_it_has_had),
        cmocka_unit_test(test_gate_becomes_blank),
        cmocka_unit_test(test_limit_has_exceptions),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
