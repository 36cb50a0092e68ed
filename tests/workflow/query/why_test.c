/* The sentences about what a run waits for: a row of the table for each thing that workers, rows or
 * time can be the reason of. What rows say comes from the engine in test_why.py. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "workflow/query/why.h"

#define SECOND_US UINT64_C(1000000)
#define NOW_US    (1000000 * SECOND_US)

static struct bytes charge = BYTES_INITIAL("charge");

static struct worker_seen worker(uint8_t number)
{
    return (struct worker_seen){.session = {{number}},
                                .program = BYTES_LITERAL("till"),
                                .host = BYTES_LITERAL("a"),
                                .pid = number,
                                .namespace_name = BYTES_LITERAL("shop"),
                                .types = {&charge, 1},
                                .places = 2,
                                .taken = 2,
                                .since_us = NOW_US};
}

static struct bytes found_of(struct arena *arena, struct wait *wait)
{
    const struct why why = {.namespace_name = BYTES_LITERAL("shop"),
                            .workflow_id = BYTES_LITERAL("w"),
                            .status = BYTES_LITERAL("running"),
                            .run = {{1}},
                            .waits = {wait, 1}};
    return codec_encode_in(arena, &schema_why, &why);
}

static void expect(struct wait wait, const struct workers_seen *workers, const char *because,
                   const char *says)
{
    struct arena arena = {0};
    struct bytes answer, waits, told;
    struct value_head head;
    assert_int_equal(wf_why_tell(found_of(&arena, &wait), workers, NOW_US, &arena, &answer),
                     PAWL_OK);
    assert_true(value_map_get(answer, BYTES_LITERAL("waits"), &waits));
    struct value_cursor cursor = value_cursor_of(waits);
    assert_int_equal(value_next(&cursor, &head), PAWL_OK);
    assert_int_equal(value_take(&cursor, &told), PAWL_OK);
    const char *sentence = arena_string(&arena, value_map_string(told, BYTES_LITERAL("says")));
    assert_string_equal(sentence, says);
    assert_true(
        bytes_equal(value_map_string(told, BYTES_LITERAL("because")), bytes_string(because)));
    arena_done(&arena);
}

static struct wait step(enum wait_cause cause)
{
    return (struct wait){.cause = (uint8_t)cause, .type = charge, .step = 1, .attempt = 1};
}

static void test_a_step_with_nobody_says_who_could_do_it(void **state)
{
    (void)state;
    struct worker_seen all[5];
    struct past_worker past = {.namespace_name = BYTES_LITERAL("shop"),
                               .type = charge,
                               .host = BYTES_LITERAL("b"),
                               .at_us = NOW_US - 180 * SECOND_US};
    struct workers_seen workers = {.now = {all, 0}, .since_us = NOW_US - SECOND_US};
    const struct wait wait = step(WAIT_FOR_WORKER);
    for (uint8_t i = 0; i < 5; i++)
        all[i] = worker(i + 1);
    expect(wait, &workers, "nobody-serves",
           "no worker serves 'charge' in namespace shop; the leader has just changed, and workers "
           "may still be reconnecting");
    workers.since_us = NOW_US - 7200 * SECOND_US;
    expect(wait, &workers, "nobody-serves",
           "no worker serves 'charge' in namespace shop (and none has in the 2 hours since this "
           "leader was elected)");
    workers.past = (struct list){&past, 1};
    expect(wait, &workers, "nobody-serves",
           "no worker serves 'charge' in namespace shop (last seen 3 minutes ago on host b)");
    workers.now.count = 5;
    expect(wait, &workers, "places-taken",
           "all 10 worker slots for 'charge' are busy: till (a:1), till (a:2), till (a:3) and 2 "
           "more");
    all[4].taken = 1;
    expect(wait, &workers, "free", "'charge' is about to be dispatched to a worker");
    workers.now.count = 2;
    all[0].is_away = all[1].is_away = true;
    expect(wait, &workers, "workers-away",
           "the workers of 'charge' have lost their connection: till (a:1), till (a:2)");
    all[1].is_away = false;
    all[1].is_drained = true;
    expect(wait, &workers, "workers-drained",
           "all workers of 'charge' are drained and accept no new steps: till (a:1), till (a:2)");
    all[0].is_leaving = all[1].is_leaving = true;
    all[0].namespace_name = BYTES_LITERAL("lab");
    expect(wait, &workers, "nobody-serves",
           "no worker serves 'charge' in namespace shop (last seen 3 minutes ago on host b)");
}

static void test_a_step_that_is_out_says_who_has_it(void **state)
{
    (void)state;
    struct worker_seen all[] = {worker(1), worker(2)};
    const struct workers_seen workers = {.now = {all, 2}};
    struct wait wait = step(WAIT_FOR_REPORT);
    wait.session = all[1].session;
    wait.since_us = NOW_US - 12 * SECOND_US;
    expect(wait, &workers, "worker-has-it", "'charge' is running for 12 s, by till (a:2)");
    wait.attempt = 3;
    all[1].is_away = true;
    expect(wait, &workers, "worker-has-it",
           "'charge' is running for 12 s, attempt 3, by till (a:2), which has lost its connection");
    wait.session.byte[0] = 9;
    expect(wait, &workers, "worker-has-it",
           "'charge' is running for 12 s, attempt 3, by a worker that is shutting down");
}

static void test_everything_else_has_its_sentence(void **state)
{
    (void)state;
    const struct workers_seen nobody = {.since_us = 0};
    const struct bytes error = BYTES_LITERAL("no route");
    expect((struct wait){.cause = WAIT_FOR_RETRY,
                         .attempt = 2,
                         .due_us = NOW_US + 40 * SECOND_US,
                         .detail = error},
           &nobody, "retry",
           "the next attempt, number 2, starts in 40 s; the last one failed: no route");
    expect((struct wait){.cause = WAIT_FOR_RETRY, .attempt = 2}, &nobody, "retry",
           "the next attempt, number 2, starts when it is resumed");
    expect((struct wait){.cause = WAIT_FOR_TIME, .due_us = NOW_US + SECOND_US}, &nobody, "time",
           "it waits until 1970-01-12T13:46:41.000Z, for 1 s");
    expect((struct wait){.cause = WAIT_FOR_TIME}, &nobody, "time",
           "its wait is over, and it continues when it is resumed");
    expect((struct wait){.cause = WAIT_FOR_PERSON, .incident = 3, .detail = error}, &nobody,
           "incident", "an operator must resolve incident 3: no route");
    expect((struct wait){.cause = WAIT_FOR_RESUME,
                         .by = BYTES_LITERAL("ada"),
                         .since_us = NOW_US - 180 * SECOND_US,
                         .detail = BYTES_LITERAL("stock taking")},
           &nobody, "paused", "it is paused, by ada, 3 minutes ago: stock taking");
    expect((struct wait){.cause = WAIT_FOR_RESUME}, &nobody, "paused", "it is paused");
    expect(step(WAIT_FOR_RESUME), &nobody, "paused",
           "'charge' starts when the workflow is resumed");
    expect((struct wait){.cause = WAIT_FOR_TURN, .due_us = NOW_US}, &nobody, "turn",
           "it is running many tasks between two steps, and yields to other workflows");
    expect((struct wait){.cause = WAIT_FOR_UNDO, .count = 2}, &nobody, "compensation",
           "it is compensating in reverse order: 2 remaining");
    expect((struct wait){.cause = WAIT_FOR_RESCUE,
                         .since_us = NOW_US - 180 * SECOND_US,
                         .detail = error,
                         .help = HELP_SKIP},
           &nobody, "failed",
           "it faulted 3 minutes ago: no route; retry continues from there, skip without that "
           "task, and cancel runs its compensations");
}

static void test_a_paused_cluster_is_named_whatever_the_run_waits_for(void **state)
{
    (void)state;
    const struct workers_seen paused = {.is_cluster_paused = true};
    const struct wait for_signal = {
        .cause = WAIT_FOR_EVENT, .is_for_signal = true, .detail = BYTES_LITERAL("go")};

    expect(for_signal, &paused, "event",
           "its function accepts a signal of type go; the cluster is paused, so no step is "
           "dispatched and no timer fires");
    expect(step(WAIT_FOR_WORKER), &paused, "paused",
           "the cluster is paused; no step is dispatched and no timer fires until an operator "
           "resumes the cluster");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_step_with_nobody_says_who_could_do_it),
        cmocka_unit_test(test_a_step_that_is_out_says_who_has_it),
        cmocka_unit_test(test_everything_else_has_its_sentence),
        cmocka_unit_test(test_a_paused_cluster_is_named_whatever_the_run_waits_for),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
