/* Dispatch prefers the workers that confirm their assignments. This test plays three workers in
 * simulated time, with and without that preference, and compares counts. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "workflow/dispatch/dispatch.h"

enum {
    WORKER_COUNT = 3,
    CONFIRM_MS = 100,  /* a worker confirms so long after an assignment, unless it reports */
    PATIENCE_MS = 300, /* after so long, the leader stops assigning to a silent worker */
    LOSS_MS = 5000,
    END_MS = LOSS_MS + PATIENCE_MS,
    HORIZON_MS = END_MS + 2000,
};

static const struct bytes type = BYTES_INITIAL("work");

struct load {
    uint32_t steps_per_second, step_ms, credit;
    uint32_t distance_ms; /* each way, of the first worker; the others have 1 */
    bool is_first_lost;   /* at LOSS_MS */
};

struct worker {
    uint32_t distance_ms, confirm_ms;                 /* 0: no confirmation is due */
    uint32_t arrivals[HORIZON_MS], ends[HORIZON_MS];  /* of steps, at the worker */
    uint32_t frames[HORIZON_MS], reports[HORIZON_MS]; /* at the leader */
};

struct counts {
    uint32_t completed, completed_by_first, unsent;
};

static struct id128 id_of(size_t worker)
{
    return (struct id128){.byte = {(uint8_t)(worker + 1)}};
}

static void worker_tick(struct worker *worker, uint32_t now_ms, uint32_t step_ms)
{
    if (worker->arrivals[now_ms] > 0 && worker->confirm_ms == 0)
        worker->confirm_ms = now_ms + CONFIRM_MS;
    worker->ends[now_ms + step_ms] += worker->arrivals[now_ms];

    if (worker->ends[now_ms] > 0 || worker->confirm_ms == now_ms) {
        worker->frames[now_ms + worker->distance_ms]++;
        worker->reports[now_ms + worker->distance_ms] += worker->ends[now_ms];
        worker->confirm_ms = 0;
    }
}

/* Returns the worker that takes a step, or WORKER_COUNT. */
static size_t step_assign(struct dispatch *dispatch)
{
    struct arena arena = {.limit = 0};
    struct dispatch_draft draft = {.arena = &arena};
    struct id128 session = id_of(WORKER_COUNT);
    if (dispatch_pick(dispatch, type, &draft, &session)) {
        dispatch_take(dispatch, session);
        dispatch_adopt(&draft);
    }
    arena_done(&arena);
    return session.byte[0] - 1u;
}

static struct counts play(struct load load, bool has_preference)
{
    struct dispatch *dispatch = dispatch_new();
    struct worker *workers = calloc(WORKER_COUNT, sizeof *workers);
    struct counts counts = {0};
    assert_non_null(dispatch);
    assert_non_null(workers);
    for (size_t i = 0; i < WORKER_COUNT; i++) {
        workers[i].distance_ms = i == 0 ? load.distance_ms : 1;
        workers[i].frames[1] = 1; /* its attach */
        assert_int_equal(dispatch_session_put(dispatch, id_of(i), &type, 1, load.credit), PAWL_OK);
    }

    uint32_t assigned = 0;
    for (uint32_t now_ms = 1; now_ms < END_MS; now_ms++) {
        for (size_t i = 0; i < WORKER_COUNT; i++) {
            if (i > 0 || !load.is_first_lost || now_ms < LOSS_MS)
                worker_tick(&workers[i], now_ms, load.step_ms);
            if (workers[i].frames[now_ms] > 0 && has_preference)
                dispatch_session_heard(dispatch, id_of(i));
            for (uint32_t k = 0; k < workers[i].reports[now_ms]; k++)
                dispatch_give_back(dispatch, id_of(i));
            counts.completed += workers[i].reports[now_ms];
        }
        counts.completed_by_first += workers[0].reports[now_ms];

        for (size_t i; assigned < now_ms * load.steps_per_second / 1000 &&
                       (i = step_assign(dispatch)) < WORKER_COUNT;
             assigned++) {
            const uint32_t arrival_ms = now_ms + workers[i].distance_ms;
            workers[i].arrivals[arrival_ms]++;
            counts.unsent += i == 0 && load.is_first_lost && arrival_ms >= LOSS_MS;
        }
    }

    free(workers);
    dispatch_free(dispatch);
    return counts;
}

static void test_the_doubt_about_a_lost_worker_does_not_follow_the_rate(void **state)
{
    (void)state;
    static const uint32_t rates[] = {200, 1000, 5000};

    for (size_t i = 0; i < sizeof rates / sizeof rates[0]; i++) {
        const struct load load = {rates[i], .step_ms = 20, .credit = 1000, .distance_ms = 1,
                                  .is_first_lost = true};
        assert_in_range(play(load, false).unsent, rates[i] / 10 - 1, rates[i] / 10 + 5);
        assert_in_range(play(load, true).unsent, 1, 10);
    }
}

static void test_a_distant_worker_costs_no_throughput(void **state)
{
    (void)state;
    static const uint32_t distances[] = {1, 40, 150}, durations[] = {1, 20, 500};

    for (size_t i = 0; i < sizeof distances / sizeof distances[0]; i++)
        for (size_t k = 0; k < sizeof durations / sizeof durations[0]; k++) {
            /* With a backlog, every slot is used, however many assignments are unconfirmed. */
            struct load load = {200000, durations[k], .credit = 64, distances[i]};
            struct counts before = play(load, false), after = play(load, true);
            assert_true(after.completed_by_first >= before.completed_by_first);
            assert_true(after.completed >= before.completed);

            /* Without one, only a very distant worker leaves steps to the idle near ones. */
            load = (struct load){600, durations[k], .credit = 1000, distances[i]};
            before = play(load, false);
            after = play(load, true);
            assert_true(after.completed + 1 >= before.completed);
            if (distances[i] < CONFIRM_MS)
                assert_true(after.completed_by_first >= before.completed_by_first * 9 / 10);
        }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_doubt_about_a_lost_worker_does_not_follow_the_rate),
        cmocka_unit_test(test_a_distant_worker_costs_no_throughput),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
