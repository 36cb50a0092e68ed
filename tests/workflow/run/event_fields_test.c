/* Limits, answers and forks cover each field of a history event. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/messages/peer_messages.h"
#include "tests/workflow/support/driver.h"
#include "workflow/query/query.h"
#include "workflow/rows/past.h"
#include "workflow/run/decision/journal.h"

#define X64 "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"

static void report(enum report_outcome outcome, const char *warning)
{
    const struct world_handout *out = &driven.handouts[driven.handout_count - 1];
    const struct msg_report message = {.run = out->handout.run,
                                       .step = out->handout.step,
                                       .fence = out->handout.fence,
                                       .outcome = outcome,
                                       .warning = bytes_string(warning)};
    const struct command command = {
        .kind = CMD_STEP_REPORT, .session = out->session, .report = message};
    assert_int_equal(driver_decide(command), PAWL_OK);
}

static void detach_and_finish(const char *warning)
{
    const struct bytes key = driven.handouts[driven.handout_count - 1].handout.idempotency_key;
    const struct command finish = {.kind = CMD_FINISH,
                                   .verb = VERB_SERVE,
                                   .finish = {.key = key, .outcome = REPORT_COMPLETED}};
    report(REPORT_DETACHED, warning);
    assert_int_equal(driver_decide(finish), PAWL_OK);
}

static enum pawl_error fork_from(const char *task, const char *new_id)
{
    return driver_control("w", (struct msg_control){.act = CONTROL_FORK,
                                                    .task = bytes_string(task),
                                                    .new_id = bytes_string(new_id)});
}

static void test_a_fork_keeps_the_warning_of_a_detached_step(void **state)
{
    (void)state;
    static const char warnings[] = "[.events[] | select(.event == \"step-detached\") | .warning]";
    driver_deploy(DRIVER_HEAD("d", "1.0.0", "") "do: [ a: { call: work }, b: { call: work },\n"
                                                "      c: { call: work }, d: { call: work } ]");
    driver_start("d", "w", "{}");
    report(REPORT_COMPLETED, "of a");
    detach_and_finish("");
    detach_and_finish("of c");
    assert_string_equal(driver_history("w", warnings), "[null,\"of c\"]");

    assert_int_equal(fork_from("d", "fork"), PAWL_OK);
    assert_string_equal(driver_history("fork", warnings), "[null,\"of c\"]");
}

static void test_the_limit_of_a_fork_counts_details(void **state)
{
    (void)state;
    static char reason[CONTROL_TEXT_BYTES_MAX + 1];
    memset(reason, 'x', CONTROL_TEXT_BYTES_MAX);
    driven.misses_rows = driven.is_checked_inside = false;
    driver_deploy(DRIVER_HEAD("d", "1.0.0", "") "do: [ a: { call: work }, b: { call: work } ]");
    driver_start("d", "w", "{}");
    for (int i = 0; i < PAST_RECORDS_MAX - 100; i++) {
        const struct msg_control control = {.act = i % 2 == 0 ? CONTROL_PAUSE : CONTROL_RESUME,
                                            .reason = bytes_string(reason)};
        assert_int_equal(driver_control("w", control), PAWL_OK);
    }
    driver_complete();

    assert_int_equal(fork_from("b", "fork"), PAWL_E_LIMIT);
    assert_non_null(strstr(driven.decision.diag.text, "records and 3 MiB"));
}

static void test_the_limit_of_a_page_counts_types(void **state)
{
    (void)state;
    driven.misses_rows = driven.is_checked_inside = false;
    driver_deploy(
        DRIVER_HEAD("d", "1.0.0", "") "do: [ each: { for: { in: '[range(7000)]' }, do: [\n"
                                      "  say: { emit: { event: { with: { source: s,\n"
                                      "    type: " X64 X64 X64 X64 " } } } } ] } ]");
    driver_start("d", "w", "{}");

    struct arena arena = {0};
    struct pawl_diag diag;
    struct bytes page;
    const struct view view = world_view(&driven);
    const struct msg_target target = {.namespace_name = BYTES_LITERAL("test"),
                                      .workflow_id = BYTES_LITERAL("w")};
    const struct bytes body = codec_encode_in(&arena, &schema_target, &target);
    assert_int_equal(
        wf_query(driven.engine, &view, REQUEST_HISTORY, body, &arena, &page, NULL, &diag), PAWL_OK);
    assert_true(value_map_string(page, BYTES_LITERAL("previous")).size > 0);
    assert_true(page.size <= FRAME_BYTES_MAX / 2);
    arena_done(&arena);
}

/* Returns what the event adds to the size of a decision. */
static size_t decision_bytes(uint32_t level, struct journal_event event)
{
    struct arena arena = {0};
    const struct command_context context = {.level = level};
    struct decide decide = {.arena = &arena, .context = &context};
    struct run run = {.event_count = 0};
    assert_int_equal(wf_journal(&decide, &run, &event), PAWL_OK);
    arena_done(&arena);
    return run.event_bytes;
}

static void test_the_limit_of_a_decision_counts_callers_and_items(void **state)
{
    (void)state;
    const struct journal_event event = {.by = BYTES_LITERAL("alice"),
                                        .items = BYTES_LITERAL("\x92\x01\x02")};
    const size_t empty_bytes = decision_bytes(RELEASE_LEVEL, (struct journal_event){});
    assert_int_equal(decision_bytes(LEVEL_WHOLE_EVENTS, event), empty_bytes + 5 + 3);
    assert_int_equal(decision_bytes(LEVEL_WHOLE_EVENTS - 1, event), empty_bytes);
}

#define DRIVEN(test) cmocka_unit_test_setup_teardown(test, driver_setup, driver_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        DRIVEN(test_a_fork_keeps_the_warning_of_a_detached_step),
        DRIVEN(test_the_limit_of_a_fork_counts_details),
        DRIVEN(test_the_limit_of_a_page_counts_types),
        cmocka_unit_test(test_the_limit_of_a_decision_counts_callers_and_items),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
