/* A command that needs the rows of many children asks for them together. The leader starts a
 * decision again after each load, so one row at a time would cost the square of their number. */
#include "tests/workflow/code/function.h"
#include "workflow/engine.h"

enum { CHILD_COUNT = 40, ROUNDS_MAX = 8, ROWS_MAX = 1000 };

/* A view in which no header or start request is in memory until a round has missed it. */
static struct {
    struct view warm;
    struct {
        enum row_table table;
        struct bytes key;
    } missed[ROWS_MAX];
    size_t missed_count, loaded_count;
} cold;

static enum pawl_error cold_get(void *self, enum row_table table, struct bytes key,
                                struct bytes *value_out)
{
    if (table != TABLE_INSTANCE && table != TABLE_REQUEST)
        return cold.warm.get(self, table, key, value_out);

    for (size_t i = 0; i < cold.missed_count; i++)
        if (cold.missed[i].table == table && bytes_equal(cold.missed[i].key, key))
            return i < cold.loaded_count ? cold.warm.get(self, table, key, value_out)
                                         : PAWL_E_NOT_LOADED;

    assert_in_range(cold.missed_count, 0, ROWS_MAX - 1);
    cold.missed[cold.missed_count].table = table;
    cold.missed[cold.missed_count++].key = arena_copy(&driven.lasting, key);
    return PAWL_E_NOT_LOADED;
}

/* Decides the command without applying it. */
static void assert_few_rounds(struct command command)
{
    const struct command_context context = {.now_us = driven.now_us,
                                            .term = 1,
                                            .index = driven.index + 1,
                                            .level = driven.level,
                                            .dispatch = driven.dispatch,
                                            .arena = &driven.trial};
    struct view view = cold.warm = world_view(&driven);
    view.get = cold_get;
    cold.missed_count = 0;

    struct decision decision;
    enum pawl_error error = PAWL_E_NOT_LOADED;
    size_t rounds = 0;
    for (; error == PAWL_E_NOT_LOADED; rounds++) {
        cold.loaded_count = cold.missed_count;
        arena_reset(&driven.trial);
        error = wf_decide_whole(driven.engine, &view, &command, &context, &decision);
    }

    assert_int_equal(error, PAWL_OK);
    assert_string_equal(decision.diag.text, "");
    assert_in_range(cold.missed_count, CHILD_COUNT, ROWS_MAX);
    assert_in_range(rounds, 1, ROUNDS_MAX);
}

static struct command control_of(struct msg_control control)
{
    struct command command = {.kind = CMD_CONTROL, .request = world_id(77), .control = control};
    command.control.namespace_name = BYTES_LITERAL("test");
    command.control.workflow_id = BYTES_LITERAL("w");
    world_past(&driven, &command);
    return command;
}

/* Returns one command for each child. `rest` has its further members. */
static const char *for_each_child(const char *command, const char *rest)
{
    const char *events = "";
    for (int id = 1; id <= CHILD_COUNT; id++)
        events = text("%s{'command': '%s', 'id': %d%s},", events, command, id, rest);
    return events;
}

static void children_start(const char *id, const char *further_events)
{
    driver_deploy(DRIVER_HEAD("kid", "1.0.0", "") "do: [ { rest: { wait: P1D } } ]\n");
    turn(id, text(START "%s%s", for_each_child("child", ", 'workflow': 'kid'"), further_events),
         RULES_2);
}

static void a_fork_among_running_children(void **state)
{
    (void)state;
    children_start("w", WORK(100, ""));
    carry("w", 100, RESULT(100) COMMAND("'step', 'id': 101, 'name': 'last', 'type': 'work'"));

    assert_few_rounds(control_of((struct msg_control){
        .act = CONTROL_FORK, .task = BYTES_LITERAL("last"), .new_id = BYTES_LITERAL("copy")}));
}

/* The function is a child itself, so its parent must learn what those children have done. */
static void a_turn_that_cancels_its_children(void **state)
{
    (void)state;
    turn("w", START COMMAND("'child', 'id': 1, 'workflow': 'fn', 'workflowId': 'inner'"), RULES_2);
    children_start("inner", "");
    control("inner", CONTROL_CANCEL);

    const struct world_handout step = assigned("inner", 0);
    const char *events = text(CANCELLED "%s", for_each_child("cancel", ""));
    assert_few_rounds((struct command){.kind = CMD_STEP_REPORT,
                                       .verb = VERB_SERVE,
                                       .session = step.session,
                                       .report = {.run = step.handout.run,
                                                  .step = step.handout.step,
                                                  .fence = step.handout.fence,
                                                  .outcome = REPORT_COMPLETED,
                                                  .turn = next_turn("inner", events, "")}});
}

static void the_repair_of_a_run_that_has_failed_among_children(void **state)
{
    (void)state;
    control("w", CONTROL_TERMINATE);
    driver_deploy(DRIVER_HEAD("kid", "1.0.0", "") "do: [ { rest: { wait: P1D } } ]\n");
    driver_deploy(text(
        DRIVER_HEAD("payroll", "1.0.0",
                    "") "timeout: { after: PT1M }\n"
                        "do: [ { all: { for: { in: '${ [range(%d)] }' },"
                        " metadata: { pawl: { concurrency: %d } }, do: [ { one: { run: { workflow:"
                        " { namespace: test, name: kid, version: 1.0.0 } } } } ] } } ]\n",
        CHILD_COUNT, CHILD_COUNT));
    driver_start("payroll", "w", "{}");
    driver_advance_ms(60000);
    assert_json(driver_show("w", ".status"), "'faulted'");

    assert_few_rounds(
        control_of((struct msg_control){.act = CONTROL_RETRY, .continues_overdue = true}));
    assert_few_rounds(control_of((struct msg_control){.act = CONTROL_CANCEL}));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(a_fork_among_running_children),
        FUNCTION_TEST(a_turn_that_cancels_its_children),
        FUNCTION_TEST(the_repair_of_a_run_that_has_failed_among_children),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
