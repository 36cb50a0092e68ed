/* Pending compensations beyond those that a run's header holds. */
#include <stdio.h>
#include <string.h>

#include "tests/workflow/recovery/steps.h"
#include "workflow/run/decision/sum.h"

#define OVER(count, tasks) TASK("each", "for: { in: '[range(" count ")]' }, do: [ " tasks " ]")
#define BATCH(count, tasks)                                                                        \
    TASK("items", "for: { in: '[range(" count ")]' }, do: [ " tasks " ], "                         \
                  "metadata: { pawl: { concurrency: 4, tolerate: 1000, "                           \
                  "collect: 'select($error) | $index' } }")
#define SOMETIMES(name, body) TASK(name, "if: '$index % 50 == 49', " body)
#define FAILING               "raise: { error: { type: 'https://example.com/no', status: 400 } }"
#define HOLD                  TASK("hold", "wait: P100D")
#define AGAIN                 "retry: { limit: { attempt: { count: 1 } } }"

static size_t reported_count;

struct work {
    uint32_t step_count, undo_count;
    uint64_t sum; /* of the keys without their run, in the order of their dispatch */
};

/* Completes all steps, and fires the timers that are due. */
static struct work work_do(void)
{
    struct work work = {};
    for (driver_advance_ms(60000); reported_count < driven.handout_count; reported_count++) {
        const struct world_handout step = driven.handouts[reported_count];
        const struct bytes key = step.handout.idempotency_key;
        const struct command command = {.kind = CMD_STEP_REPORT,
                                        .session = step.session,
                                        .report = {.run = step.handout.run,
                                                   .step = step.handout.step,
                                                   .fence = step.handout.fence,
                                                   .outcome = REPORT_COMPLETED,
                                                   .output = value_null}};
        *(bytes_equal(step.handout.type, BYTES_LITERAL("undo")) ? &work.undo_count
                                                                : &work.step_count) += 1;
        work.sum = wf_sum(work.sum, bytes_of(key.data + 36, key.size - 36));

        driven.is_checked_inside = driven.misses_rows =
            reported_count % 509 == 0 && reported_count < 3000;
        assert_int_equal(driver_decide(command), PAWL_OK);
        if (reported_count + 1 == driven.handout_count)
            driver_advance_ms(60000);
    }
    return work;
}

static void world_renew(const char *source, bool keeps_headers_whole)
{
    assert_int_equal(driver_teardown(nullptr) + driver_setup(nullptr), 0);
    reported_count = 0;
    driven.keeps_headers_whole = keeps_headers_whole;
    driver_deploy(SAFE_HEAD("kid", "1.0.0") DO(SAGA("a")));
    driver_deploy(source);
    driver_start("w", "w", "{}");
}

static void assert_pending(uint32_t count)
{
    char expected[16];
    snprintf(expected, sizeof expected, "%u", count);
    SHOWS("(.compensations | length) + (.omitted.compensations // 0)", expected);
}

static void pages_change_nothing(void **)
{
    static const struct {
        const char *source;
        uint32_t pending_count;
    } cases[] = {
        {SAFE DO(OVER("700", SAGA("a")) HOLD), 700},
        /* Each step of the second attempt replaces its own compensation. */
        {PLAIN DO(GUARD(OVER("700", SAGA("a")) RAISE, AGAIN ", do: [ " HOLD " ]")), 700},
        {SAFE DO(SAGA("x") GUARD(OVER("700", SAGA("a")) RAISE, "do: [ " COMPENSATE " ]") HOLD), 1},
        {SAFE DO(GUARD(
             SAGA("x") FORK(BLOCK("one", GUARD(SAGA("y") TASK("nap", "wait: PT30S") RAISE,
                                               "do: [ " COMPENSATE " ]")) OVER("700", SAGA("a"))),
             "do: [ " COMPENSATE " ]") HOLD),
         701},
        {SAFE DO(OVER("700", SAGA("a") SOMETIMES("keep", "call: pawl.commit")) HOLD), 686},
        {SAFE DO(BATCH("400", SAGA("a") SAGA("b") SOMETIMES("no", FAILING)) HOLD), 784},
        {SAFE DO(OVER("1100", SAGA("a")) TASK("keep", "call: pawl.commit") SAGA("b") HOLD), 1},
        {SAFE DO(OVER("350", CHILD("call", "kid")) HOLD), 350},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct work forward[2], back[2];
        for (int is_whole = 0; is_whole < 2; is_whole++) {
            world_renew(cases[i].source, is_whole);
            forward[is_whole] = work_do();
            assert_pending(cases[i].pending_count);

            ACCEPTED(CONTROL_CANCEL);
            back[is_whole] = work_do();
            STATUS("cancelled");
            assert_int_equal(back[is_whole].undo_count, cases[i].pending_count);
            assert_null(world_first(&driven, TABLE_COMPENSATION));
        }
        assert_memory_equal(&forward[0], &forward[1], sizeof forward[0]);
        assert_memory_equal(&back[0], &back[1], sizeof back[0]);
    }
}

static void a_migration_and_a_fork_carry_the_pages(void **)
{
    world_renew(PLAIN DO(SAGA("x") WORK("y") OVER("700", SAGA("a")) RAISE), false);
    (void)work_do();
    driver_deploy(STANDARD_HEAD("w", "1.1.0")
                      DO(WORK("new") SAGA("x") WORK("y") OVER("700", SAGA("a")) RAISE));
    ACCEPTED(CONTROL_MIGRATE, .version = BYTES_LITERAL("1.1.0"));
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("y"), .new_id = BYTES_LITERAL("f"));
    assert_int_equal(driver_control("f", (struct msg_control){.act = CONTROL_CANCEL}), PAWL_OK);
    reported_count = driven.handout_count - 1;
    assert_int_equal(work_do().undo_count, 1);

    ACCEPTED(CONTROL_CANCEL);
    assert_int_equal(work_do().undo_count, 700);
}

static uint64_t cost(void)
{
    return driven.cost.written_bytes + 100 * driven.cost.read_count;
}

static void the_cost_grows_with_the_compensations(void **)
{
    static_assert(COMPENSATIONS_MAX == 10000);
    world_renew(SAFE DO(OVER("1000", SAGA("a")) HOLD), false);
    (void)work_do();
    ACCEPTED(CONTROL_CANCEL);
    (void)work_do();
    const uint64_t small = cost();

    world_renew(SAFE DO(OVER("10001", SAGA("a"))), false);
    assert_int_equal(work_do().step_count, COMPENSATIONS_MAX);
    INCIDENTS("compensation-limit");
    assert_pending(COMPENSATIONS_MAX);
    SAYS("limit of 10000");
    ACCEPTED(CONTROL_CANCEL);
    assert_string_equal(driver_why("w", ".waits[0].says | test(\"10000\")"), "true");
    assert_int_equal(work_do().undo_count, COMPENSATIONS_MAX);

    assert_in_range(cost(), small, 14 * small);
    assert_in_range(driven.cost.writes_max, 1, 100);
}

static void a_run_ends_without_deleting_all_rows_at_once(void **)
{
    world_renew(SAFE DO(OVER("2500", SAGA("a")) HOLD), false);
    (void)work_do();
    ACCEPTED(CONTROL_TERMINATE);
    assert_in_range(driven.cost.writes_max, UNDOS_PENDING_MAX, UNDOS_PENDING_MAX + 100);
    assert_null(world_first(&driven, TABLE_COMPENSATION));
    assert_null(world_first(&driven, TABLE_TAKEN));
    ACCEPTED(CONTROL_DELETE);
}

int main()
{
    const struct CMUnitTest tests[] = {
        CASE(pages_change_nothing),
        CASE(a_migration_and_a_fork_carry_the_pages),
        CASE(the_cost_grows_with_the_compensations),
        CASE(a_run_ends_without_deleting_all_rows_at_once),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
