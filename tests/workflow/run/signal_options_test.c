/* Signals with start and signals with a reply, one decision at a time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/text/json.h"
#include "tests/workflow/support/world.h"
#include "workflow/rows/find.h"

#define LISTEN    "{listen: {to: {one: {with: {type: a}, correlate: {}}}}}"
#define PAUSE     "{wait: PT1M}"
#define FAIL      "{raise: {error: {type: 'https://example.com/no', status: 500}}}"
#define ANSWERING "l: " LISTEN ", r: {call: pawl.reply}"
#define TARGET    .namespace_name = BYTES_INITIAL("test"), .workflow_id = BYTES_INITIAL("w")

static struct world world;
static struct bytes recipient; /* the workflow ID to which signals go */

static int setup(void **state)
{
    (void)state;
    world_init(&world);
    recipient = BYTES_LITERAL("w");
    return 0;
}

static int teardown(void **state)
{
    (void)state;
    world_done(&world);
    return 0;
}

static enum pawl_error decide(struct command command)
{
    command.request = world_id(world.index + 100);
    if (command.kind == CMD_CONTROL && command.control.act == CONTROL_FORK)
        world_past(&world, &command);
    return world_decide(&world, &command)->rejection;
}

static enum pawl_error deploy_as(const char *name, const char *tasks)
{
    char text[1024];
    snprintf(text, sizeof text,
             "document: {dsl: '1.0.3', namespace: test, name: %s, version: '1.0.0'}\ndo: [%s]",
             name, tasks);
    return decide((struct command){.kind = CMD_DEPLOY, .deploy.source = bytes_string(text)});
}

static void deploy(const char *tasks)
{
    assert_int_equal(deploy_as("d", tasks), PAWL_OK);
}

static void start(const char *tasks)
{
    deploy(tasks);
    const struct msg_start asked = {TARGET, .definition = BYTES_INITIAL("d")};
    assert_int_equal(decide((struct command){.kind = CMD_START, .start = asked}), PAWL_OK);
}

static enum pawl_error control(enum control_act act, const char *task)
{
    return decide((struct command){
        .kind = CMD_CONTROL, .control = {TARGET, .act = (uint8_t)act, .task = bytes_string(task)}});
}

/* Fires the timers that are due within that time. */
static void pass(uint64_t seconds)
{
    const uint64_t end_us = world.now_us + seconds * 1000000;
    for (const struct shelf_row *timer; (timer = world_first(&world, TABLE_TIMER)) != NULL;) {
        const uint64_t due_us = be64_get(timer->key.data);
        if (due_us > end_us)
            break;
        world.now_us = due_us > world.now_us ? due_us : world.now_us;
        const struct command fire = {.kind = CMD_TIMER_FIRE,
                                     .timer_key = arena_copy(&world.lasting, timer->key)};
        assert_int_equal(world_decide(&world, &fire)->rejection, PAWL_OK);
    }
}

/* The event's data is its ID, with padding. No definition: the signal asks for a reply. */
static enum pawl_error send_as(const char *definition, const char *type, const char *id,
                               size_t padding)
{
    static char zeros[250000];
    struct buffer event = {0};
    memset(zeros, '0', sizeof zeros);
    pack_map(&event, 4);
    pack_pair_string(&event, "type", bytes_string(type));
    pack_pair_string(&event, "id", bytes_string(id));
    pack_pair_string(&event, "data", bytes_string(id));
    pack_pair_string(&event, "padding", bytes_of(zeros, padding));
    const struct msg_publish publish = {.namespace_name = BYTES_INITIAL("test"),
                                        .workflow_id = recipient,
                                        .is_for_run = true,
                                        .event = buffer_bytes(&event),
                                        .definition = bytes_string(definition),
                                        .wants_reply = definition == NULL};
    const enum pawl_error error = decide((struct command){.kind = CMD_PUBLISH, .publish = publish});
    buffer_done(&event);
    if (error == PAWL_OK) /* otherwise the caller may read the rejection */
        pass(0);
    return error;
}

static void give(const char *type, const char *id)
{
    assert_int_equal(send_as("d", type, id, 0), PAWL_OK);
}

static void ask(const char *id)
{
    assert_int_equal(send_as(NULL, "a", id, 0), PAWL_OK);
}

static struct id128 newest(void)
{
    return world_run(&world, "test", "w");
}

/* Returns the JSON of the answer, or the name of the error. */
static const char *query(enum request_kind kind, struct id128 run, const char *id)
{
    const struct msg_target target = {
        .run = run, .event_id = bytes_string(id), .event_source = BYTES_INITIAL("/test")};
    const struct view view = world_view(&world);
    struct pawl_diag diag;
    struct buffer json = {0};
    struct bytes answer;
    const enum pawl_error error = wf_query(world.engine, &view, kind,
                                           codec_encode_in(&world.lasting, &schema_target, &target),
                                           &world.lasting, &answer, NULL, &diag);
    if (error != PAWL_OK)
        return pawl_error_name(error);
    json_write(kind == REQUEST_REPLY ? value_map_part(answer, BYTES_LITERAL("reply")) : answer,
               JSON_COMPACT, &json);
    const char *text = arena_string(&world.lasting, buffer_bytes(&json));
    buffer_done(&json);
    return text;
}

static const char *reply(const char *id)
{
    return query(REQUEST_REPLY, newest(), id);
}

static bool has_event(struct id128 run, const char *name)
{
    return strstr(query(REQUEST_HISTORY, run, NULL), name) != NULL;
}

static void test_unconsumed_signals_pass_from_run_to_run_in_order(void **state)
{
    static const char *const outputs[] = {"[\"1\"]", "[\"2\"]", "[\"3\"]"};
    (void)state;
    deploy("l: " LISTEN ", p: " PAUSE);
    give("a", "1");
    give("a", "2");
    give("a", "3");
    for (size_t i = 0; i < 3; i++) {
        const struct id128 run = newest();
        pass(60);
        assert_string_equal(query(REQUEST_RESULT, run, NULL), outputs[i]);
        assert_int_equal(has_event(run, "event-forwarded"), i < 2);
        assert_int_equal(id128_equal(run, newest()), i == 2);
        assert_false(has_event(run, "event-dropped"));
    }
}

static void test_a_successor_waits_behind_queued_runs(void **state)
{
    const struct msg_start queued = {TARGET, .definition = BYTES_INITIAL("e"),
                                     .on_conflict = ON_CONFLICT_QUEUE};
    (void)state;
    deploy("l: " LISTEN ", p: " PAUSE);
    assert_int_equal(deploy_as("e", "p: " PAUSE), PAWL_OK);
    give("a", "1");
    give("a", "2");
    assert_int_equal(decide((struct command){.kind = CMD_START, .start = queued}), PAWL_OK);
    pass(60);
    assert_false(has_event(newest(), "event-received"));
    pass(120);
    assert_string_equal(query(REQUEST_RESULT, newest(), NULL), "[\"2\"]");
    assert_int_equal(control(CONTROL_FORK, "p"), PAWL_OK);
    pass(60);
    assert_string_equal(query(REQUEST_RESULT, newest(), NULL), "[\"2\"]");
}

static void test_a_failed_run_passes_on_all_signals_or_keeps_them(void **state)
{
    (void)state;
    deploy("p: " PAUSE ", f: " FAIL ", l: " LISTEN ", q: " PAUSE);
    give("a", "1");
    give("a", "2");
    const struct id128 first = newest();
    pass(60);
    const struct id128 second = newest();
    assert_true(has_event(first, "event-forwarded") && !has_event(first, "event-dropped"));
    pass(600);
    assert_true(id128_equal(second, newest()) && !id128_equal(first, second));
    assert_int_equal(control(CONTROL_MOVE, "l"), PAWL_OK);
    pass(60);
    assert_string_equal(query(REQUEST_RESULT, second, NULL), "[\"1\"]");
    assert_true(has_event(second, "event-forwarded"));
}

static void test_the_next_signal_takes_over_those_of_a_failed_run(void **state)
{
    (void)state;
    deploy("p: " PAUSE ", f: " FAIL ", l: " LISTEN ", q: " PAUSE);
    for (char id[] = "1"; id[0] < '4'; id[0]++) {
        give("a", id);
        pass(600);
        assert_true(has_event(newest(), "workflow-faulted"));
        assert_false(has_event(newest(), "event-dropped"));
    }
    give("a", "2"); /* a duplicate */
    for (char output[] = "[\"1\"]"; output[2] < '4'; output[2]++) {
        const struct id128 run = newest();
        assert_int_equal(control(CONTROL_MOVE, "l"), PAWL_OK);
        pass(60);
        assert_string_equal(query(REQUEST_RESULT, run, NULL), output);
        assert_int_equal(id128_equal(run, newest()), output[2] == '3');
    }
}

static void test_the_next_signal_takes_over_those_of_a_compensated_run(void **state)
{
    static const char source[] =
        "document: {dsl: '1.0.3', namespace: test, name: undone, version: '1.0.0',\n"
        "           metadata: {pawl: {onFault: compensate}}}\n"
        "use: {functions: {f: " PAUSE "}}\n"
        "do: [c: {call: f, metadata: {pawl: {compensate: {call: undo}}}},\n"
        "     f: " FAIL ", l: " LISTEN "]";
    (void)state;
    assert_int_equal(
        decide((struct command){.kind = CMD_DEPLOY, .deploy.source = bytes_string(source)}),
        PAWL_OK);
    deploy("p: " PAUSE ", l: " LISTEN);
    for (char id[] = "1"; id[0] < '3'; id[0]++) {
        assert_int_equal(send_as("undone", "a", id, 0), PAWL_OK);
        pass(60);
        assert_true(has_event(newest(), "compensation-started"));
        assert_int_equal(control(CONTROL_SKIP, NULL), PAWL_OK);
        assert_true(has_event(newest(), "workflow-faulted"));
        assert_false(has_event(newest(), "event-dropped"));
        assert_int_equal(control(CONTROL_RETRY, NULL), PAWL_E_CONFLICT);
    }
    give("a", "3");
    for (char output[] = "[\"1\"]"; output[2] < '4'; output[2]++) {
        const struct id128 run = newest();
        pass(60);
        assert_string_equal(query(REQUEST_RESULT, run, NULL), output);
    }
}

static void test_a_plain_start_moves_the_signals_of_a_failed_run(void **state)
{
    const struct msg_start plain = {TARGET, .definition = BYTES_INITIAL("e")};
    (void)state;
    deploy("p: " PAUSE ", f: " FAIL ", l: " LISTEN);
    assert_int_equal(deploy_as("e", "l: " LISTEN), PAWL_OK);
    assert_int_equal(send_as("d", "a", "1", 100000), PAWL_OK);
    const struct id128 failed = newest();
    pass(60);
    assert_int_equal(decide((struct command){.kind = CMD_START, .start = plain}), PAWL_OK);
    pass(0);
    assert_true(has_event(newest(), "event-taken"));
    assert_int_equal(control(CONTROL_DELETE, NULL), PAWL_OK);
    const struct msg_control move = {TARGET, .run = failed, .act = CONTROL_MOVE,
                                     .task = BYTES_INITIAL("l")};
    assert_int_equal(decide((struct command){.kind = CMD_CONTROL, .control = move}), PAWL_OK);
    pass(0);
    assert_false(has_event(failed, "event-taken"));
}

static void test_a_run_that_fails_ahead_of_a_queued_start_has_a_successor(void **state)
{
    const struct msg_start queued = {TARGET, .definition = BYTES_INITIAL("e"),
                                     .on_conflict = ON_CONFLICT_QUEUE};
    (void)state;
    deploy("p: " PAUSE ", f: " FAIL ", l: " LISTEN);
    assert_int_equal(deploy_as("e", "p: " PAUSE), PAWL_OK);
    give("a", "1");
    const struct id128 first = newest();
    assert_int_equal(decide((struct command){.kind = CMD_START, .start = queued}), PAWL_OK);
    pass(600);
    assert_true(has_event(first, "event-forwarded") && has_event(newest(), "workflow-faulted"));
    assert_int_equal(control(CONTROL_MOVE, "l"), PAWL_OK);
    pass(0);
    assert_string_equal(query(REQUEST_RESULT, newest(), NULL), "[\"1\"]");
}

static void test_two_failing_successors_end(void **state)
{
    const struct msg_start queued = {TARGET, .definition = BYTES_INITIAL("d"),
                                     .on_conflict = ON_CONFLICT_QUEUE};
    (void)state;
    deploy("p: " PAUSE ", f: " FAIL ", l: " LISTEN);
    give("a", "1");
    assert_int_equal(decide((struct command){.kind = CMD_START, .start = queued}), PAWL_OK);
    pass(60);
    give("a", "2"); /* to the queued start, which is ahead of the first successor */
    pass(60);
    const struct id128 successor = newest();
    pass(600);
    assert_true(has_event(successor, "event-dropped"));
    assert_true(has_event(newest(), "workflow-faulted") && !has_event(newest(), "event-dropped"));
}

static void test_a_fork_copies_signals_with_start_as_plain_signals(void **state)
{
    (void)state;
    deploy("p: " PAUSE ", l: " LISTEN ", q: " PAUSE);
    give("a", "1");
    give("a", "2");
    pass(60);
    assert_int_equal(control(CONTROL_TERMINATE, NULL), PAWL_OK);
    assert_int_equal(control(CONTROL_FORK, "q"), PAWL_OK);
    const struct id128 fork = newest();
    pass(60);
    assert_true(id128_equal(fork, newest()) && has_event(fork, "workflow-completed"));
    assert_true(has_event(fork, "event-dropped"));
}

static void test_a_failed_run_without_room_rejects_the_next_signal(void **state)
{
    (void)state;
    deploy("p: " PAUSE ", f: " FAIL ", l: " LISTEN);
    for (char id[] = "1"; id[0] < '5'; id[0]++) {
        assert_int_equal(send_as("d", "a", id, 250000), PAWL_OK);
        pass(600);
    }
    assert_int_equal(send_as("d", "a", "5", 250000), PAWL_E_QUOTA);
    assert_int_equal(control(CONTROL_DELETE, NULL), PAWL_OK);
    assert_int_equal(send_as("d", "a", "5", 250000), PAWL_OK);
}

static void test_a_signal_that_nothing_consumes_ends_the_runs(void **state)
{
    (void)state;
    deploy("p: " PAUSE ", l: {if: 'false', listen: {to: {one: {with: {type: a}, correlate: {}}}}}");
    give("b", "1");
    const struct id128 first = newest();
    pass(600);
    assert_true(id128_equal(first, newest()) && has_event(first, "event-dropped"));
}

static void test_a_stopped_run_records_its_signals_and_has_no_successor(void **state)
{
    static const enum control_act acts[] = {CONTROL_CANCEL, CONTROL_TERMINATE};
    (void)state;
    deploy("l: " LISTEN ", p: " PAUSE);
    for (size_t i = 0; i < 2; i++) {
        give("a", i == 0 ? "0" : "1");
        give("a", "2");
        const struct id128 run = newest();
        assert_int_equal(control(acts[i], NULL), PAWL_OK);
        assert_true(id128_equal(run, newest()) && has_event(run, "event-dropped"));
    }
}

static void test_a_signal_with_start_is_rejected_where_it_could_be_lost(void **state)
{
    (void)state;
    deploy("p: " PAUSE ", l: " LISTEN);
    assert_int_equal(deploy_as("deaf", "p: " PAUSE), PAWL_OK);
    assert_int_equal(deploy_as("fails", "f: " FAIL ", l: " LISTEN), PAWL_OK);
    assert_int_equal(deploy_as("ends", "s: {set: {a: 1}, then: end}, l: " LISTEN), PAWL_OK);
    assert_int_equal(send_as("deaf", "a", "1", 0), PAWL_E_CONFLICT);
    assert_int_equal(send_as("fails", "a", "1", 0), PAWL_E_CONFLICT);
    assert_int_equal(send_as("ends", "a", "1", 0), PAWL_E_CONFLICT);
    assert_int_equal(send_as("missing", "a", "1", 0), PAWL_E_NOT_FOUND);
    assert_true(id128_is_none(newest()));
    for (char id[] = "1"; id[0] < '5'; id[0]++)
        assert_int_equal(send_as("d", "a", id, 250000), PAWL_OK);
    assert_int_equal(send_as("d", "a", "5", 250000), PAWL_E_QUOTA);
    assert_int_equal(send_as("ends", "a", "5", 0), PAWL_E_CONFLICT);
    pass(60); /* the large signals pass on */
    assert_int_equal(send_as("d", "a", "5", 250000), PAWL_OK);
}

static void test_a_signal_with_start_is_busy_until_a_cancel_has_finished(void **state)
{
    (void)state;
    assert_int_equal(deploy_as("child", "p: " PAUSE), PAWL_OK);
    deploy("l: " LISTEN ", c: {run: {workflow: {namespace: test, name: child, version: '1.0.0'}}}");
    give("a", "1");
    const struct id128 first = newest();
    assert_int_equal(control(CONTROL_CANCEL, NULL), PAWL_OK); /* waits for the child's cancel */
    assert_int_equal(send_as("d", "a", "2", 0), PAWL_E_BUSY);
    pass(0);
    assert_true(has_event(first, "workflow-cancelled") && !has_event(first, "event-dropped"));
    give("a", "2");
    pass(60);
    assert_false(id128_equal(first, newest()));
    assert_true(has_event(newest(), "workflow-completed"));
}

/* Expects the open run of `d` to reject a signal with start, and to accept another signal. */
static void only_run_rejects_start(void)
{
    const struct msg_list list = {.namespace_name = BYTES_INITIAL("test"),
                                  .definition = BYTES_INITIAL("d")};
    const struct view view = world_view(&world);
    struct pawl_diag diag;
    struct bytes answer;
    assert_int_equal(wf_query(world.engine, &view, REQUEST_LIST,
                              codec_encode_in(&world.lasting, &schema_list, &list), &world.lasting,
                              &answer, NULL, &diag),
                     PAWL_OK);
    struct value_cursor runs = value_cursor_of(value_map_part(answer, BYTES_LITERAL("instances")));
    struct value_head head;
    assert_int_equal(value_next(&runs, &head), PAWL_OK);
    assert_int_equal(head.count, 1);
    recipient = value_map_string(bytes_of(runs.at, (size_t)(runs.end - runs.at)),
                                 BYTES_LITERAL("workflowId"));
    assert_int_equal(send_as("d", "a", "1", 0), PAWL_E_CONFLICT);
    assert_non_null(strstr(world.decision.diag.text, "cannot go to a child"));
    ask("1");
}

static void test_a_child_rejects_a_signal_with_start(void **state)
{
    const struct msg_start parent = {TARGET, .definition = BYTES_INITIAL("parent")};
    (void)state;
    deploy(ANSWERING);
    assert_int_equal(
        deploy_as("parent", "c: {run: {workflow: {namespace: test, name: d, version: '1.0.0'}}}"),
        PAWL_OK);
    assert_int_equal(decide((struct command){.kind = CMD_START, .start = parent}), PAWL_OK);
    pass(0);
    only_run_rejects_start();
}

static void test_a_scheduled_run_rejects_a_signal_with_start(void **state)
{
    static const char source[] =
        "document: {dsl: '1.0.3', namespace: test, name: d, version: '1.0.0'}\n"
        "schedule: {every: PT1M}\ndo: [" ANSWERING "]";
    (void)state;
    assert_int_equal(
        decide((struct command){.kind = CMD_DEPLOY, .deploy.source = bytes_string(source)}),
        PAWL_OK);
    pass(60);
    only_run_rejects_start();
}

static void test_a_run_with_a_generated_id_rejects_a_signal_with_start(void **state)
{
    const struct msg_start unnamed = {.namespace_name = BYTES_INITIAL("test"),
                                      .definition = BYTES_INITIAL("d")};
    (void)state;
    deploy(ANSWERING);
    assert_int_equal(decide((struct command){.kind = CMD_START, .start = unnamed}), PAWL_OK);
    only_run_rejects_start();
}

static void test_a_fork_replays_the_first_signal_and_not_a_forwarded_one(void **state)
{
    (void)state;
    deploy("l: " LISTEN ", p: " PAUSE);
    give("a", "1");
    const struct id128 first = newest();
    give("a", "2");
    pass(600);
    for (size_t i = 0; i < 2; i++) {
        const struct msg_control fork = {TARGET, .run = first, .act = CONTROL_FORK,
                                         .task = bytes_string(i == 0 ? "p" : "l")};
        assert_int_equal(decide((struct command){.kind = CMD_CONTROL, .control = fork}), PAWL_OK);
        pass(600);
        assert_string_equal(query(REQUEST_RESULT, newest(), NULL), "[\"1\"]");
        assert_false(has_event(newest(), "event-dropped"));
    }
}

static void test_a_reply_is_sent_once_and_stays(void **state)
{
    (void)state;
    start("l: " LISTEN ", p: " PAUSE
          ", r: {call: pawl.reply}, s: {call: pawl.reply, with: {b: 1}}");
    ask("1");
    ask("2");
    assert_string_equal(reply("1"), "NOT_READY");
    assert_string_equal(reply("3"), "NOT_FOUND");
    pass(60);
    ask("1");
    assert_string_equal(reply("1"), "[\"1\"]");
    assert_string_equal(reply("2"), "CONFLICT");
    assert_string_equal(query(REQUEST_RESULT, newest(), NULL), "[\"1\"]");
}

static void test_a_reply_has_at_most_256_kib(void **state)
{
    enum { TEXT_BYTES = (256 << 10) - 5 }; /* a string of this size has a header of 5 bytes */
    (void)state;
    start("l: " LISTEN
          ", s: {set: '${ \"x\" * (.[0] | tonumber) }'}, r: {call: pawl.reply, then: l}");
    ask("262139");
    assert_int_equal(strlen(reply("262139")), TEXT_BYTES + 2);
    ask("262140");
    assert_string_equal(reply("262140"), "NOT_READY"); /* the run has stopped */
    assert_true(has_event(newest(), "the reply has 262145 bytes; the limit is 262144"));
}

static void test_a_reply_never_goes_to_an_earlier_signal(void **state)
{
    (void)state;
    start("l: " LISTEN ", m: " LISTEN ", r: {call: pawl.reply}, p: " PAUSE);
    ask("1");
    give("a", "2");
    assert_string_equal(reply("1"), "NOT_READY");
    assert_string_equal(reply("2"), "CONFLICT");
}

static void test_a_request_follows_the_branches_of_a_fork(void **state)
{
    (void)state;
    start("l: " LISTEN ", f: {fork: {branches: [p: " PAUSE ", r: {call: pawl.reply, with: {a: 1}},"
          " m: " LISTEN "]}}, s: {call: pawl.reply, with: {b: 2}}");
    ask("1");
    ask("2");
    assert_string_equal(reply("1"), "{\"a\":1}");
    pass(60);
    assert_string_equal(reply("2"), "{\"b\":2}");
}

static void test_a_reply_is_rejected_where_none_can_come(void **state)
{
    (void)state;
    assert_int_equal(deploy_as("e", "e: {for: {in: .}, metadata: {pawl: {concurrency: 2}},"
                                    " do: [r: {call: pawl.reply}]}"),
                     PAWL_E_INVALID);
    start("l: " LISTEN);
    assert_int_equal(send_as(NULL, "a", "1", 0), PAWL_E_CONFLICT);
}

int main(void)
{
#define CASE(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    const struct CMUnitTest tests[] = {
        CASE(test_unconsumed_signals_pass_from_run_to_run_in_order),
        CASE(test_a_successor_waits_behind_queued_runs),
        CASE(test_a_failed_run_passes_on_all_signals_or_keeps_them),
        CASE(test_the_next_signal_takes_over_those_of_a_failed_run),
        CASE(test_the_next_signal_takes_over_those_of_a_compensated_run),
        CASE(test_a_plain_start_moves_the_signals_of_a_failed_run),
        CASE(test_a_run_that_fails_ahead_of_a_queued_start_has_a_successor),
        CASE(test_two_failing_successors_end),
        CASE(test_a_fork_copies_signals_with_start_as_plain_signals),
        CASE(test_a_failed_run_without_room_rejects_the_next_signal),
        CASE(test_a_signal_that_nothing_consumes_ends_the_runs),
        CASE(test_a_stopped_run_records_its_signals_and_has_no_successor),
        CASE(test_a_signal_with_start_is_rejected_where_it_could_be_lost),
        CASE(test_a_signal_with_start_is_busy_until_a_cancel_has_finished),
        CASE(test_a_child_rejects_a_signal_with_start),
        CASE(test_a_scheduled_run_rejects_a_signal_with_start),
        CASE(test_a_run_with_a_generated_id_rejects_a_signal_with_start),
        CASE(test_a_fork_replays_the_first_signal_and_not_a_forwarded_one),
        CASE(test_a_reply_is_sent_once_and_stays),
        CASE(test_a_reply_has_at_most_256_kib),
        CASE(test_a_reply_never_goes_to_an_earlier_signal),
        CASE(test_a_request_follows_the_branches_of_a_fork),
        CASE(test_a_reply_is_rejected_where_none_can_come),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
