/* The waiting operations of a wide function are in pages (workflow/rows/code/pages.h). */
#include "proto/messages/peer_messages.h"
#include "proto/text/callback_token.h"
#include "tests/workflow/code/function.h"
#include "tests/workflow/support/old_rows.h"
#include "workflow/rows/code/pages.h"
#include "workflow/rows/find.h"
#include "workflow/rows/overflow/undo_pages.h"
#include "workflow/run/storage/unknown_limit.h"

#define MORE ", 'more': true"

enum kind {
    CHILD,
    LISTEN,
    SLEEP,
    BARE_STEP,
    STEP,
    SAGA_STEP,
    HEAVY_STEP,
    CALLBACK,
    HUMAN,
    LARGE_STEP,
    LARGE_LISTEN
};

static uint32_t last_id;

static void wide_start(const char *id)
{
    last_id = 0;
    driver_deploy(DRIVER_HEAD("kid", "1.0.0", "") "do: [ { a: { call: work } } ]\n");
    worker_put(1, 4000);
    turn(id, START, RULES_2 MORE);
}

/* The world's checks read the whole run after every decision. */
static void checks_disable(void)
{
    driven.misses_rows = driven.is_checked_inside = false;
}

static const char *command_of(enum kind kind, uint32_t id)
{
    switch (kind) {
    case CHILD:
        return "'child', 'workflow': 'kid'";
    case LISTEN:
        return text("'listen', 'type': 'paid', 'correlate': {'data.n': %u}", id);
    case SLEEP:
        return text("'sleep', 'until': %llu", (unsigned long long)driven.now_us / 1000 + id);
    case BARE_STEP:
        return "'step', 'type': 'work'";
    case STEP:
        return "'step', 'type': 'work', 'timeoutMs': 90000, 'attemptTimeoutMs': 80000";
    case SAGA_STEP:
        return "'step', 'type': 'work'" UNDOABLE;
    case HEAVY_STEP: /* with every option that costs a row */
        return text("'step', 'type': 'work', 'timeoutMs': 90000, 'attemptTimeoutMs': 80000, "
                    "'retry': {}, 'compensateUnknown': true, 'arguments': '%600u'" UNDOABLE,
                    id);
    case LARGE_STEP:
        return text("'step', 'type': 'work', 'arguments': '%8000u'", id);
    case LARGE_LISTEN:
        return text("'listen', 'type': 'paid', 'correlate': {'data.a%0120u': '%1020u', "
                    "'data.b%0120u': '%1020u', 'data.c%0120u': '%1020u', 'data.d%0120u': '%1020u'}",
                    0, id, 0, id, 0, id, 0, id);
    case CALLBACK:
        return "'step', 'call': 'ask'";
    case HUMAN:
        return "'human', 'arguments': {'title': 't', 'users': ['u']}";
    }
    return "";
}

/* `members` are those of the last turn. */
static void issue(const char *id, uint32_t count, enum kind kind, const char *members)
{
    while (count > 0) {
        struct buffer events = {0};
        for (uint32_t i = 0; i < 512 && count > 0; i++, count--) {
            last_id++;
            const char *event =
                text("{'id': %u, 'command': %s},", last_id, command_of(kind, last_id));
            buffer_append(&events, event, strlen(event));
        }
        turn(id, arena_string(&driven.lasting, buffer_bytes(&events)), count > 0 ? MORE : members);
        buffer_done(&events);
    }
}

static struct run_row header_of(const char *id)
{
    const struct view view = world_view(&driven);
    const struct changes rows = {.view = &view, .arena = &driven.lasting};
    struct run_row row;
    assert_int_equal(find_header(&rows, world_run(&driven, "test", id), &row), PAWL_OK);
    return row;
}

static size_t page_count(const char *id)
{
    const struct run_row row = header_of(id);
    return run_paging(&row) != NULL ? run_paging(&row)->pages.count : 0;
}

static void steps_detach(const char *id, uint32_t first, uint32_t last)
{
    for (uint32_t i = first; i <= last; i++)
        assert_string_equal(
            report(assigned(id, i), (struct msg_report){.outcome = REPORT_DETACHED}), "");
}

static enum pawl_error finish(uint8_t verb, struct bytes key)
{
    return driver_decide((struct command){
        .kind = CMD_FINISH, .verb = verb, .finish = {.key = key, .outcome = REPORT_COMPLETED}});
}

/* ---- cost ---- */

/* Completes the operations one at a time, in a scattered order. No turn consumes their outcomes. */
static struct world_cost cost_of(const char *id, enum kind kind, uint32_t count)
{
    const uint32_t first_id = 10 * count; /* so that two runs await different events */
    driver_start("fn", id, "1");
    wide_start(id);
    last_id = kind == LISTEN ? first_id : 0;
    size_t next = driven.handout_count;
    driven.cost = (struct world_cost){.read_count = 0};
    issue(id, count, kind, "");
    if (kind == BARE_STEP)
        steps_detach(id, 1, count);

    for (uint32_t i = 0; i < count; i++) {
        const uint32_t scattered = 1 + i * 37 % count;
        if (kind == CHILD) {
            while (driven.handouts[next].handout.is_of_function)
                next++;
            assert_string_equal(report(driven.handouts[next++], (struct msg_report){.step = 0}),
                                "");
        } else if (kind == LISTEN) {
            paid_publish(first_id + scattered);
        } else if (kind == BARE_STEP) {
            const struct bytes key = assigned(id, scattered).handout.idempotency_key;
            assert_int_equal(finish(VERB_SERVE, key), PAWL_OK);
        }
        driver_advance_ms(1);
    }

    const struct world_cost cost = driven.cost;
    const struct run_row row = header_of(id);
    assert_int_equal(row.tokens.count, 1);
    assert_int_equal(paged_count(&row, PAGED_OUTCOMES) + run_code(&row)->operations.count, count);
    return cost;
}

static void assert_flat(enum kind kind, uint32_t factor)
{
    checks_disable();
    const struct world_cost narrow = cost_of("narrow", kind, 100);
    const struct world_cost wide = cost_of("wide", kind, 100 * factor);

    assert_in_range(wide.written_bytes / factor, 0, narrow.written_bytes * 3 / 2);
    assert_in_range(wide.write_count / factor, 0, narrow.write_count * 3 / 2);

    /* A search compares the stubs of up to all pages, each of which has at least 32 operations. */
    const uint64_t count = (uint64_t)100 * factor, searches = 2;
    assert_in_range(wide.read_count / count, 0, narrow.read_count / 100 + searches * count / 32);
}

static void a_child_costs_the_same_among_many(void **state)
{
    (void)state;
    assert_flat(CHILD, 10);
}

static void a_listen_costs_the_same_among_many(void **state)
{
    (void)state;
    assert_flat(LISTEN, 10);
}

static void a_sleep_costs_the_same_among_many(void **state)
{
    (void)state;
    assert_flat(SLEEP, 10);
}

static void a_detached_step_costs_the_same_among_many(void **state)
{
    (void)state;
    assert_flat(BARE_STEP, 5);
}

static void a_step_reads_and_writes_no_page(void **state)
{
    (void)state;
    checks_disable();
    wide_start("w");
    issue("w", 1000, CHILD, MORE);
    issue("w", 200, SLEEP, MORE);
    turn("w", WORK(2000, ""), "");

    const struct msg_report outcome = {.turn = next_turn("w", RESULT(2000) WORK(2001, ""), "")};
    driven.cost = (struct world_cost){.read_count = 0};
    assert_string_equal(report(assigned("w", 2000), outcome), "accepted");
    assert_in_range(driven.cost.read_count, 1, 8);
    assert_in_range(driven.cost.written_bytes, 1, 4000);
}

static void one_decision_ends_the_widest_run(void **state)
{
    (void)state;
    checks_disable();
    wide_start("w");
    issue("w", 1100, CHILD, MORE);
    issue("w", 100, LISTEN, MORE);
    issue("w", 4096, SLEEP, MORE);
    issue("w", 64, HEAVY_STEP, MORE);
    steps_detach("w", last_id - 63, last_id);
    turn_end_early("w", RETURN(1));
    assert_int_equal(header_of("w").status, RUN_COMPLETED);
    assert_in_range(driven.cost.writes_max, 1, DECISION_WRITES_MAX);

    const struct view view = world_view(&driven);
    wf_check(driven.engine, &view, world_run(&driven, "test", "w"));
}

/* ---- unused work ---- */

enum { UNUSED_COUNT = UNKNOWN_LISTED_MAX + 8 };

static uint32_t undo_count(const char *id)
{
    const struct run_row row = header_of(id);
    return (uint32_t)row.undos.count + undo_pages_count(&row, nullptr);
}

/* Completes more children with compensations than the list of unknown outcomes holds. */
static void children_leave_unconsumed(void)
{
    checks_disable();
    wide_start("w");
    driver_deploy(
        DRIVER_HEAD("kid", "2.0.0", "") "do: [ { a: { call: work, metadata: "
                                        "{ pawl: { compensate: { call: undo } } } } } ]\n");
    size_t next = driven.handout_count;
    issue("w", UNUSED_COUNT, CHILD, "");
    for (const size_t end = driven.handout_count; next < end; next++)
        if (!driven.handouts[next].handout.is_of_function)
            assert_string_equal(report(driven.handouts[next], (struct msg_report){.step = 0}), "");
    assert_int_equal(undo_count("w"), UNUSED_COUNT);
}

static void unused_work_beyond_the_list_is_counted_once(void **state)
{
    (void)state;
    children_leave_unconsumed();
    const char *ids = "";
    for (uint32_t id = 1; id <= UNUSED_COUNT; id++)
        ids = text("%s%u,", ids, id);
    turn_end_early("w", text(COMMAND("'return', 'losers': [%s]"), ids));
    assert_int_equal(header_of("w").unknown_count, UNUSED_COUNT);
}

static void unused_work_beyond_the_list_is_settled_by_its_compensation(void **state)
{
    (void)state;
    children_leave_unconsumed();
    const char *cancels = "";
    for (uint32_t id = 1; id <= UNUSED_COUNT; id++) {
        cancels = text("%s{'command': 'cancel', 'id': %u},", cancels, id);
        if (id % 100 == 0 || id == UNUSED_COUNT) {
            turn("w", cancels, MORE);
            cancels = "";
        }
    }
    assert_int_equal(header_of("w").unknown_count, UNUSED_COUNT);

    size_t next = driven.handout_count;
    turn("w", COMMAND("'compensate', 'id': 1000"), "");
    for (; next < driven.handout_count; next++)
        if (bytes_equal(driven.handouts[next].handout.type, BYTES_LITERAL("undo")))
            assert_string_equal(report(driven.handouts[next], (struct msg_report){.step = 0}), "");
    assert_int_equal(undo_count("w"), 0);
    assert_int_equal(header_of("w").unknown_count, 0);
}

/* ---- detached steps ---- */

static void detached_steps_make_room_for_500(void **state)
{
    (void)state;
    checks_disable();
    wide_start("w");
    issue("w", 600, BARE_STEP, "");
    steps_detach("w", 1, 500);
    assert_int_equal(driven.handouts[driven.handout_count - 1].handout.operation, 500);

    assert_int_equal(finish(VERB_SERVE, assigned("w", 3).handout.idempotency_key), PAWL_OK);
    turn("w", RESULT(3), "");
    assert_int_equal(driven.handouts[driven.handout_count - 1].handout.operation, 501);
    control("w", CONTROL_TERMINATE);
    assert_in_range(driven.cost.writes_max, 1, DECISION_WRITES_MAX);
}

/* Detaches each step when it is assigned. A step has the most rows in a further attempt, with a
 * checkpoint. */
static void steps_save_and_detach(size_t next)
{
    while (next < driven.handout_count) {
        const struct msg_handout step = driven.handouts[next++].handout;
        if (step.operation == 0)
            continue;

        const struct command save = {.kind = CMD_STEP_SAVE,
                                     .session = world_id(1),
                                     .save = {.run = step.run,
                                              .step = step.step,
                                              .fence = step.fence,
                                              .sequence = 1,
                                              .value = json("1")}};
        assert_int_equal(driver_decide(save), PAWL_OK);
        steps_detach("w", step.operation, step.operation);
    }
}

static uint32_t open_count(const char *id, uint32_t task)
{
    const struct run_row row = header_of(id);
    const struct code_operation *operations = run_code(&row)->operations.elements;
    uint32_t count = paged_count(&row, PAGED_OPEN + task);
    for (size_t i = 0; i < run_code(&row)->operations.count; i++)
        count += operations[i].task == task && operations[i].state == OPERATION_OPEN;
    return count;
}

static void each_kind_starts_as_many_operations_as_its_queue_allows(void **state)
{
    static const struct {
        enum kind kind;
        uint32_t task, open_max;
    } queues[] = {{BARE_STEP, CODE_STEP, 64},
                  {CHILD, CODE_CHILD, 1024},
                  {LISTEN, CODE_LISTEN, 1024},
                  {HUMAN, CODE_HUMAN, 190},
                  {SLEEP, CODE_SLEEP, 4096}};
    (void)state;
    checks_disable();

    for (size_t i = 0; i < sizeof queues / sizeof *queues; i++) {
        const char *id = text("wide%zu", i);
        driver_start("fn", id, "1");
        wide_start(id);
        issue(id, queues[i].open_max + 1, queues[i].kind, "");
        assert_int_equal(open_count(id, queues[i].task), queues[i].open_max);
        assert_int_equal(header_of(id).status, RUN_RUNNING);
    }
}

/* Completes steps with compensations, and consumes their results. */
static void compensations_store(uint32_t count)
{
    while (count > 0) {
        const uint32_t batch = count < 64 ? count : 64;
        const char *results = "";
        issue("w", batch, SAGA_STEP, "");
        for (uint32_t id = last_id - batch + 1; id <= last_id; id++) {
            complete("w", id);
            results = text("%s{'input': 'result', 'id': %u},", results, id);
        }
        turn("w", results, MORE);
        count -= batch;
    }
}

static void one_decision_ends_the_heaviest_steps_beside_other_kinds(void **state)
{
    (void)state;
    checks_disable();
    wide_start("w");

    /* Together with those of the next steps, these are more than one decision deletes. */
    compensations_store(UNDOS_PENDING_MAX - 400);
    const size_t next = driven.handout_count;
    issue("w", 500, HEAVY_STEP, MORE);
    steps_save_and_detach(next);
    driver_advance_ms(85000);
    assert_int_equal(assigned("w", last_id).handout.attempt, 2);
    assert_true(undo_count("w") > UNDOS_PENDING_MAX);

    /* The end of the run stores a compensation for each child, and discards it again. */
    issue("w", 1100, CHILD, MORE);
    issue("w", 1100, LISTEN, MORE);
    issue("w", 16, HUMAN, "");
    assert_int_equal(open_count("w", CODE_STEP), 500);
    assert_int_equal(open_count("w", CODE_CHILD), 1024);
    assert_int_equal(open_count("w", CODE_CHILD) + open_count("w", CODE_LISTEN), 1100);

    control("w", CONTROL_TERMINATE);
    assert_null(world_first(&driven, TABLE_COMPENSATION));

    /* The run could also have signals, sleeps, and the pages of further compensations. */
    assert_in_range(driven.cost.writes_max, DECISION_WRITES_MAX,
                    ENTRY_WRITES_MAX - UNDOS_PENDING_MAX);
}

static void large_detached_steps_leave_room_for_children(void **state)
{
    (void)state;
    checks_disable();
    wide_start("w");
    const size_t next = driven.handout_count;
    for (uint32_t i = 0; i < 5; i++)
        issue("w", 100, LARGE_STEP, MORE);
    steps_save_and_detach(next);
    assert_in_range(open_count("w", CODE_STEP), 200, 499);

    issue("w", 100, CHILD, "");
    assert_int_equal(open_count("w", CODE_CHILD), 100);
}

static void one_entry_cancels_large_listens(void **state)
{
    (void)state;
    checks_disable();
    wide_start("w");
    for (uint32_t i = 0; i < 11; i++)
        issue("w", 100, LARGE_LISTEN, i < 10 ? MORE : "");
    assert_int_equal(open_count("w", CODE_LISTEN), 734);

    control("w", CONTROL_CANCEL);
    assert_in_range(driven.cost.bytes_max, 1, ENTRY_BYTES_MAX);
}

static void a_fork_starts_steps_when_the_original_did(void **state)
{
    (void)state;
    /* Version 14 has queued 90 steps, and detached the first 30. */
    old_rows_load(&driven, "unpaged-function");
    assert_int_equal(driven.handouts[driven.handout_count - 1].handout.operation, 64);
    assert_int_equal(page_count("w"), 0);

    complete("w", 31);
    steps_detach("w", 32, 70);
    turn("w", RESULT(31) WORK(100, ""), "");
    assert_true(page_count("w") > 0);

    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("w"), .new_id = BYTES_LITERAL("copy")};
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    const char *scheduled = "[.steps[] | [.step, .task]]";
    assert_string_equal(driver_show("copy", scheduled), driver_show("w", scheduled));
}

static void a_callback_finds_its_step(void **state)
{
    (void)state;
    driver_deploy(FUNCTION(
        "2.0.0", "calls: { ask: { call: http, metadata: { pawl: { callback: { secret: url } } },"
                 " with: { method: post, endpoint: 'https://example.com',"
                 " body: '${ $secrets.url }' } } }") "use: { secrets: [ url ] }\n");
    const struct bytes http = world_type(&driven.lasting, "test", "http");
    assert_int_equal(dispatch_session_put(driven.dispatch, world_id(2), &http, 1, 50), PAWL_OK);
    driver_start("fn", "x", "1");
    wide_start("x");
    issue("x", 20, CALLBACK, "");
    steps_detach("x", 1, 20);
    assert_int_equal(page_count("x"), 1);

    const struct msg_handout step = assigned("x", 3).handout;
    char name[CALLBACK_NAME_BYTES];
    callback_name(step.run, step.idempotency_key, name);
    assert_int_equal(finish(VERB_SERVE, step.idempotency_key), PAWL_E_CONFLICT);
    assert_int_equal(finish(VERB_CALLBACK, bytes_string(name)), PAWL_OK);
    assert_string_equal(offered("x"), "result 3");
}

static void the_attempt_of_a_detached_step_times_out(void **state)
{
    (void)state;
    wide_start("w");
    issue("w", 20, STEP, "");
    steps_detach("w", 1, 20);
    driver_advance_ms(89000);
    assert_int_equal(assigned("w", 3).handout.attempt, 2);
}

/* ---- other readers ---- */

static void a_human_task_is_listed_and_completed(void **state)
{
    (void)state;
    wide_start("w");
    issue("w", 20, HUMAN, "");
    assert_int_equal(header_of("w").tokens.count, 1);

    char run[37];
    id128_format(world_run(&driven, "test", "w"), run);
    assert_json(driver_why("w", text("tojson | contains(\"%s-3\")", run)), "true");
    const struct msg_tasks inbox = {.namespace_name = BYTES_LITERAL("test"),
                                    .viewer = {.name = BYTES_LITERAL("u")}};
    assert_json(driver_ask(REQUEST_TASKS, &schema_tasks, &inbox, ".tasks | length"), "20");

    const struct msg_task_act task = {.namespace_name = BYTES_LITERAL("test"),
                                      .id = bytes_string(text("%s-3", run)),
                                      .act = TASK_COMPLETE};
    assert_int_equal(
        driver_decide((struct command){.kind = CMD_TASK, .verb = VERB_WORK, .task = task}),
        PAWL_OK);
    assert_string_equal(offered("w"), "result 3");
}

static void a_list_sees_the_children(void **state)
{
    (void)state;
    wide_start("w");
    issue("w", 20, CHILD, "");
    assert_int_equal(header_of("w").tokens.count, 1);

    const struct msg_list all = {.namespace_name = BYTES_LITERAL("test")};
    assert_json(driver_ask(REQUEST_LIST, &schema_list, &all,
                           "[.. | objects | select(.workflowId == \"w\").status]"),
                "['running']");
}

static void an_event_is_found_behind_many_others(void **state)
{
    (void)state;
    wide_start("w");
    issue("w", 40, LISTEN, "");
    paid_publish(1);
    driver_advance_ms(0);
    turn("w", RESULT(1), "");

    for (int i = 0; i < 50; i++)
        paid_publish(999);
    paid_publish(30);
    paid_publish(2);
    driver_advance_ms(0);
    assert_string_equal(offered("w"), "result 30");
    turn("w", RESULT(30), "");
    assert_string_equal(offered("w"), "result 2");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(a_child_costs_the_same_among_many),
        FUNCTION_TEST(a_listen_costs_the_same_among_many),
        FUNCTION_TEST(a_sleep_costs_the_same_among_many),
        FUNCTION_TEST(a_detached_step_costs_the_same_among_many),
        FUNCTION_TEST(a_step_reads_and_writes_no_page),
        FUNCTION_TEST(one_decision_ends_the_widest_run),
        FUNCTION_TEST(unused_work_beyond_the_list_is_counted_once),
        FUNCTION_TEST(unused_work_beyond_the_list_is_settled_by_its_compensation),
        FUNCTION_TEST(detached_steps_make_room_for_500),
        FUNCTION_TEST(each_kind_starts_as_many_operations_as_its_queue_allows),
        FUNCTION_TEST(one_decision_ends_the_heaviest_steps_beside_other_kinds),
        FUNCTION_TEST(large_detached_steps_leave_room_for_children),
        FUNCTION_TEST(one_entry_cancels_large_listens),
        FUNCTION_TEST(a_fork_starts_steps_when_the_original_did),
        FUNCTION_TEST(a_callback_finds_its_step),
        FUNCTION_TEST(the_attempt_of_a_detached_step_times_out),
        FUNCTION_TEST(a_human_task_is_listed_and_completed),
        FUNCTION_TEST(a_list_sees_the_children),
        FUNCTION_TEST(an_event_is_found_behind_many_others),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
