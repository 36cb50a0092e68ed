/* What has ended is forgotten: all of it, and nothing else. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "proto/value/value.h"
#include "tests/workflow/support/world.h"
#include "workflow/rows/find.h"

/* It leaves a row in each table that a run can have rows in. */
static const char order[] =
    "document: { dsl: '1.0.3', namespace: test, name: order, version: '1.0.0',\n"
    "            metadata: { pawl: { attributes: { big: '${ .big }', kind: goods } } } }\n"
    "use: { retries: { again: { delay: PT1S, limit: { attempt: { count: 3 } } } } }\n"
    "do:\n"
    "  - pay: { try: [ { charge: { call: pay, with: { big: '${ .big }' } } } ],\n"
    "           catch: { retry: again } }\n"
    "  - ship: { call: ship, with: {} }\n";

static const char many[] =
    "document: { dsl: '1.0.3', namespace: test, name: many, version: '1.0.0' }\n"
    "do:\n"
    "  - each: { for: { in: '${ [range(.n)] }' }, do: [ { one: { call: ship, with: {} } } ] }\n";

struct play {
    struct world world;
    uint64_t request;
};

static const struct decision *deploy(struct play *play, const char *source)
{
    const struct command command = {.kind = CMD_DEPLOY,
                                    .request = world_id(++play->request),
                                    .deploy = {.source = bytes_string(source)}};
    const struct decision *decision = world_decide(&play->world, &command);
    assert_int_equal(decision->rejection, PAWL_OK);
    return decision;
}

static void setup(struct play *play)
{
    const struct bytes types[] = {BYTES_LITERAL("test\0pay"), BYTES_LITERAL("test\0ship")};
    *play = (struct play){.request = 100};
    world_init(&play->world);
    play->world.misses_rows = false;
    assert_int_equal(dispatch_session_put(play->world.dispatch, world_id(5), types, 2, 100),
                     PAWL_OK);
    deploy(play, order);
    deploy(play, many);
}

static struct id128 start(struct play *play, const char *definition, const char *workflow_id,
                          struct bytes input)
{
    const struct command command = {.kind = CMD_START,
                                    .request = world_id(++play->request),
                                    .start = {.namespace_name = BYTES_LITERAL("test"),
                                              .definition = bytes_string(definition),
                                              .workflow_id = bytes_string(workflow_id),
                                              .input = input}};
    assert_int_equal(world_decide(&play->world, &command)->rejection, PAWL_OK);
    return play->world.handouts[play->world.handout_count - 1].handout.run;
}

static enum pawl_error report(struct play *play, const struct world_handout *handout,
                              enum report_outcome outcome)
{
    const struct command command = {.kind = CMD_STEP_REPORT,
                                    .request = world_id(++play->request),
                                    .session = handout->session,
                                    .report = {.run = handout->handout.run,
                                               .step = handout->handout.step,
                                               .fence = handout->handout.fence,
                                               .outcome = (uint8_t)outcome}};
    return world_decide(&play->world, &command)->rejection;
}

static struct world_handout newest(const struct play *play)
{
    return play->world.handouts[play->world.handout_count - 1];
}

static void fire_all(struct play *play)
{
    const struct shelf_row *timer;
    play->world.now_us += 2000 * 1000;
    while ((timer = world_first(&play->world, TABLE_TIMER)) != NULL &&
           timer_key_due_us(timer->key) <= play->world.now_us) {
        const struct command command = {.kind = CMD_TIMER_FIRE, .timer_key = timer->key};
        assert_int_equal(world_decide(&play->world, &command)->rejection, PAWL_OK);
    }
}

/* With an input that has a row of its own, a failure that was retried, and a late report. */
static struct id128 order_play(struct play *play, const char *workflow_id)
{
    struct buffer input = {0};
    uint8_t big[2000] = {0};
    memset(big, 'x', sizeof big);
    pack_map(&input, 1);
    pack_pair_string(&input, "big", bytes_of(big, sizeof big));
    const struct id128 run = start(play, "order", workflow_id, buffer_bytes(&input));
    buffer_done(&input);
    const struct world_handout first = newest(play);
    assert_int_equal(report(play, &first, REPORT_FAILED), PAWL_OK);
    fire_all(play);
    const struct world_handout second = newest(play);
    assert_int_equal(report(play, &second, REPORT_COMPLETED), PAWL_OK);
    const struct world_handout third = newest(play);
    assert_int_equal(report(play, &third, REPORT_COMPLETED), PAWL_OK);
    return run;
}

static const struct decision *control(struct play *play, struct id128 run, enum control_act act)
{
    const struct command command = {
        .kind = CMD_CONTROL,
        .request = world_id(++play->request),
        .control = {.namespace_name = BYTES_LITERAL("test"), .run = run, .act = (uint8_t)act}};
    return world_decide(&play->world, &command);
}

/* Find what is due, and decide on it. How many runs that were. */
static size_t sweep(struct play *play)
{
    struct arena arena = {.limit = 0};
    const struct view view = world_view(&play->world);
    struct command command = {.kind = CMD_FORGET};
    struct bytes after = {NULL, 0};
    assert_int_equal(wf_expired(&view, play->world.now_us, after, &arena, &command.expired, &after),
                     PAWL_OK);
    const size_t count = command.expired.runs.count;
    if (count > 0)
        assert_int_equal(world_decide(&play->world, &command)->rejection, PAWL_OK);
    arena_done(&arena);
    return count;
}

static void retain_ended(struct play *play)
{
    struct command command = {.kind = CMD_RETAIN_ENDED};
    do {
        struct arena arena = {.limit = 0};
        const struct view view = world_view(&play->world);
        assert_int_equal(wf_ended(&view, &arena, &command.ended), PAWL_OK);
        const bool is_any = command.ended.namespace_name.size > 0;
        if (is_any)
            assert_int_equal(world_decide(&play->world, &command)->rejection, PAWL_OK);
        arena_done(&arena);
        if (!is_any)
            return;
    } while (true);
}

static void retain(struct play *play, const char *definition, uint64_t keep_s, bool is_removed)
{
    const struct command command = {.kind = CMD_RETAIN,
                                    .request = world_id(++play->request),
                                    .retention = {.namespace_name = BYTES_LITERAL("test"),
                                                  .definition = bytes_string(definition),
                                                  .keep_s = keep_s,
                                                  .is_removed = is_removed}};
    assert_int_equal(world_decide(&play->world, &command)->rejection, PAWL_OK);
}

static bool contains(struct bytes whole, struct id128 run)
{
    for (size_t i = 0; i + 16 <= whole.size; i++)
        if (memcmp(whole.data + i, run.byte, 16) == 0)
            return true;
    return false;
}

/* Rows that are of a run, or speak of it; what answers requests again may. */
static size_t rows_about(const struct play *play, struct id128 run)
{
    size_t count = 0;
    for (size_t i = 0; i < play->world.shelf.count; i++) {
        const struct shelf_row *row = &play->world.shelf.row[i];
        count +=
            row->table != TABLE_REQUEST && (contains(row->key, run) || contains(row->value, run));
    }
    return count;
}

static void test_delete_leaves_nothing_of_a_run(void **state)
{
    (void)state;
    struct play play;
    setup(&play);
    const struct id128 other = order_play(&play, "o-1");
    const size_t others = rows_about(&play, other);
    const struct id128 run = order_play(&play, "o-2");
    assert_true(rows_about(&play, run) >= 10);
    assert_int_equal(control(&play, run, CONTROL_DELETE)->rejection, PAWL_OK);
    assert_int_equal(control(&play, run, CONTROL_DELETE)->rejection, PAWL_E_NOT_FOUND);
    assert_true(id128_is_none(world_run(&play.world, "test", "o-2")));
    assert_int_equal(sweep(&play), 1);
    assert_int_equal(rows_about(&play, run), 0);
    assert_int_equal(rows_about(&play, other), others);
    assert_int_equal(sweep(&play), 0);
    assert_false(id128_equal(start(&play, "order", "o-2", value_null), run));
    world_done(&play.world);
}

/* What no node should have, and all have alike. */
static void test_run_whose_rows_do_not_fit_together_holds_up_no_other(void **state)
{
    (void)state;
    struct play play;
    struct arena arena = {.limit = 0};
    struct expired expired;
    struct bytes after = {NULL, 0};
    setup(&play);
    retain(&play, "", 60, false);
    const struct id128 broken = order_play(&play, "o-1");
    const struct shelf_row *record = world_first(&play.world, TABLE_JOURNAL);
    while (!contains(record->value, broken))
        record++;
    memset((uint8_t *)(uintptr_t)record->value.data, 0xff, record->value.size);
    const struct id128 run = order_play(&play, "o-2");
    play.world.now_us += 61 * 1000 * 1000;
    assert_int_equal(sweep(&play), 1);
    assert_int_equal(rows_about(&play, run), 0);
    assert_true(rows_about(&play, broken) > 0);
    const struct view view = world_view(&play.world);
    assert_int_equal(wf_expired(&view, play.world.now_us, after, &arena, &expired, &after),
                     PAWL_OK);
    assert_int_equal(expired.runs.count, 0);
    assert_int_equal(expired.broken_count, 1);
    assert_true(after.size > 0);
    assert_int_equal(wf_expired(&view, play.world.now_us, after, &arena, &expired, &after),
                     PAWL_OK);
    assert_int_equal(after.size, 0);
    arena_done(&arena);
    world_done(&play.world);
}

static void test_delete_of_what_runs_is_refused(void **state)
{
    (void)state;
    struct play play;
    setup(&play);
    const struct id128 run = start(&play, "order", "o", value_null);
    assert_int_equal(control(&play, run, CONTROL_DELETE)->rejection, PAWL_E_CONFLICT);
    assert_int_equal(play.world.decision.write_count, 0);
    assert_int_equal(control(&play, run, CONTROL_TERMINATE)->rejection, PAWL_OK);
    assert_int_equal(control(&play, run, CONTROL_DELETE)->rejection, PAWL_OK);
    assert_int_equal(sweep(&play), 1);
    assert_int_equal(rows_about(&play, run), 0);
    world_done(&play.world);
}

/* `next` of the newest page of its history, in the arena. */
static struct bytes seen_of(struct play *play, struct id128 run, struct arena *arena)
{
    const struct view view = world_view(&play->world);
    const struct msg_target target = {.namespace_name = BYTES_LITERAL("test"), .run = run};
    struct buffer body = {.limit = 0};
    struct bytes answer;
    struct id128 found;
    struct pawl_diag diag;
    codec_encode(&schema_target, &target, &body);
    assert_int_equal(wf_query(play->world.engine, &view, REQUEST_HISTORY, buffer_bytes(&body),
                              arena, &answer, &found, &diag),
                     PAWL_OK);
    buffer_done(&body);
    return arena_copy(arena, value_map_string(answer, BYTES_LITERAL("next")));
}

static enum pawl_error delete_seen(struct play *play, struct id128 run, struct bytes seen)
{
    const struct command command = {.kind = CMD_CONTROL,
                                    .request = world_id(++play->request),
                                    .control = {.namespace_name = BYTES_LITERAL("test"),
                                                .run = run,
                                                .act = CONTROL_DELETE,
                                                .seen = seen}};
    return world_decide(&play->world, &command)->rejection;
}

/* Who has kept its history would lose what came since. */
static void test_delete_of_what_was_seen_is_refused_when_more_has_happened(void **state)
{
    (void)state;
    struct play play;
    struct arena arena = {.limit = 0};
    setup(&play);
    const struct id128 run = order_play(&play, "o");
    const struct bytes seen = seen_of(&play, run, &arena);
    struct world_handout late = play.world.handouts[0];
    late.handout.fence.index += 1000;
    assert_int_equal(report(&play, &late, REPORT_COMPLETED), PAWL_E_STALE);
    assert_int_equal(delete_seen(&play, run, seen), PAWL_E_CONFLICT);
    assert_int_equal(play.world.decision.write_count, 0);
    assert_int_equal(delete_seen(&play, run, seen_of(&play, run, &arena)), PAWL_OK);
    assert_int_equal(sweep(&play), 1);
    assert_int_equal(rows_about(&play, run), 0);
    arena_done(&arena);
    world_done(&play.world);
}

static void test_workflow_id_of_a_later_run_stays(void **state)
{
    (void)state;
    struct play play;
    setup(&play);
    const struct id128 first = order_play(&play, "o"), second = order_play(&play, "o");
    assert_int_equal(control(&play, first, CONTROL_DELETE)->rejection, PAWL_OK);
    assert_int_equal(sweep(&play), 1);
    assert_true(id128_equal(world_run(&play.world, "test", "o"), second));
    world_done(&play.world);
}

/* Without a workflow id the request names the run; it is answered for its time all the same. */
static void test_request_of_a_deleted_run_starts_no_other(void **state)
{
    (void)state;
    struct play play;
    setup(&play);
    const uint64_t last_us = play.world.now_us + REQUEST_HORIZON_MS * 1000 - 1;
    const struct id128 run = start(&play, "order", "", value_null);
    const struct command again = {
        .kind = CMD_START,
        .request = world_id(play.request),
        .start = {.namespace_name = BYTES_LITERAL("test"), .definition = BYTES_LITERAL("order")}};
    assert_int_equal(control(&play, run, CONTROL_TERMINATE)->rejection, PAWL_OK);
    assert_int_equal(control(&play, run, CONTROL_DELETE)->rejection, PAWL_OK);
    assert_int_equal(sweep(&play), 1);
    play.world.now_us = last_us - 2'000'000; /* which fire_all adds */
    fire_all(&play);
    const struct decision *decision = world_decide(&play.world, &again);
    assert_int_equal(decision->rejection, PAWL_OK);
    assert_int_equal(decision->write_count, 0);
    fire_all(&play);
    assert_null(world_first(&play.world, TABLE_REQUEST));
    world_done(&play.world);
}

/* It comes between the look at the rows and the decision, and adds to them. */
static void test_late_report_is_forgotten_too(void **state)
{
    (void)state;
    struct play play;
    struct arena arena = {.limit = 0};
    struct command command = {.kind = CMD_FORGET};
    struct bytes after = {NULL, 0};
    setup(&play);
    retain(&play, "", 60, false);
    const struct id128 run = order_play(&play, "o");
    const struct world_handout stale = play.world.handouts[0];
    play.world.now_us += 61 * 1000 * 1000;
    const struct view view = world_view(&play.world);
    assert_int_equal(wf_expired(&view, play.world.now_us, after, &arena, &command.expired, &after),
                     PAWL_OK);
    assert_int_equal(command.expired.runs.count, 1);
    struct world_handout late = stale;
    late.handout.fence.index += 1000;
    assert_int_equal(report(&play, &late, REPORT_COMPLETED), PAWL_E_STALE);
    assert_int_equal(world_decide(&play.world, &command)->write_count, 0);
    assert_int_equal(sweep(&play), 1);
    assert_int_equal(rows_about(&play, run), 0);
    arena_done(&arena);
    world_done(&play.world);
}

static void test_run_with_many_rows_goes_piece_by_piece(void **state)
{
    (void)state;
    enum { STEPS = 1500 };
    struct play play;
    struct buffer input = {0};
    setup(&play);
    play.world.is_checked_inside = false;
    pack_map(&input, 1);
    pack_pair_unsigned(&input, "n", STEPS);
    const struct id128 run = start(&play, "many", "m", buffer_bytes(&input));
    buffer_done(&input);
    for (int i = 0; i < STEPS; i++) {
        const struct world_handout handout = newest(&play);
        assert_int_equal(report(&play, &handout, REPORT_COMPLETED), PAWL_OK);
    }
    assert_int_equal(control(&play, run, CONTROL_DELETE)->rejection, PAWL_OK);
    size_t pieces = 0, before = rows_about(&play, run);
    assert_true(before > EXPIRED_ROWS_MAX);
    for (; sweep(&play) > 0; pieces++) {
        const size_t left = rows_about(&play, run);
        assert_true(left < before);
        before = left;
    }
    assert_true(pieces >= 2);
    assert_int_equal(before, 0);
    world_done(&play.world);
}

static void test_rules_hold_for_what_ends_and_what_had_ended(void **state)
{
    (void)state;
    struct play play;
    setup(&play);
    const struct id128 before = order_play(&play, "before");
    retain(&play, "", 3600, false);
    retain_ended(&play);
    const struct id128 later = order_play(&play, "later");
    play.world.now_us += (uint64_t)3500 * 1000 * 1000;
    assert_int_equal(sweep(&play), 0);
    play.world.now_us += (uint64_t)200 * 1000 * 1000;
    assert_int_equal(sweep(&play), 2);
    assert_int_equal(rows_about(&play, before) + rows_about(&play, later), 0);
    world_done(&play.world);
}

/* The rule that is in force when the time has come decides, not the one of the run's end. */
static void test_longer_rule_saves_a_run(void **state)
{
    (void)state;
    struct play play;
    setup(&play);
    retain(&play, "", 60, false);
    const struct id128 run = order_play(&play, "o");
    play.world.now_us += 61 * 1000 * 1000;
    retain(&play, "order", 7200, false);
    assert_int_equal(sweep(&play), 1);
    assert_true(id128_equal(world_run(&play.world, "test", "o"), run));
    assert_int_equal(sweep(&play), 0);
    play.world.now_us += (uint64_t)7200 * 1000 * 1000;
    retain(&play, "order", 0, true); /* the rule of all others holds again */
    assert_int_equal(sweep(&play), 1);
    assert_int_equal(rows_about(&play, run), 0);
    world_done(&play.world);
}

/* Whoever did not hear the answer asks again, and others have changed the rules meanwhile. */
static void test_rule_that_was_set_is_not_set_again(void **state)
{
    (void)state;
    struct play play;
    setup(&play);
    retain(&play, "", 60, false);
    const uint64_t first = play.request;
    retain(&play, "", 7200, false);
    const struct command again = {
        .kind = CMD_RETAIN,
        .request = world_id(first),
        .retention = {.namespace_name = BYTES_LITERAL("test"), .keep_s = 60}};
    const struct decision *decision = world_decide(&play.world, &again);
    assert_int_equal(decision->rejection, PAWL_OK);
    assert_int_equal(decision->write_count, 0);
    assert_true(decision->answer.size > 0);
    world_done(&play.world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_delete_leaves_nothing_of_a_run),
        cmocka_unit_test(test_run_whose_rows_do_not_fit_together_holds_up_no_other),
        cmocka_unit_test(test_delete_of_what_runs_is_refused),
        cmocka_unit_test(test_delete_of_what_was_seen_is_refused_when_more_has_happened),
        cmocka_unit_test(test_workflow_id_of_a_later_run_stays),
        cmocka_unit_test(test_request_of_a_deleted_run_starts_no_other),
        cmocka_unit_test(test_late_report_is_forgotten_too),
        cmocka_unit_test(test_run_with_many_rows_goes_piece_by_piece),
        cmocka_unit_test(test_rules_hold_for_what_ends_and_what_had_ended),
        cmocka_unit_test(test_longer_rule_saves_a_run),
        cmocka_unit_test(test_rule_that_was_set_is_not_set_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
