/* Which deadlines a migration keeps, renews or leaves alone, wherever the run is. */
#include "tests/workflow/code/function.h"
#undef WORK /* the next header defines it for definitions */
#include "tests/workflow/recovery/steps.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"

#define AFTER(time)  ", timeout: { after: " time " }"
#define LISTEN(more) TASK("a", "listen: { to: { one: { with: { type: x }, correlate: {} } } }" more)
#define ASK(more)    TASK("a", "call: pawl.human, with: { title: t, users: [ada] }" more)
#define WAIT(time)   TASK("a", "wait: " time)
#define STEP(more)   TASK("a", "call: work" more)
#define KID(more)                                                                                  \
    TASK("a", "run: { workflow: { namespace: test, name: kid, version: latest } }" more)
#define AROUND(tasks) TASK("d", "do: [ " tasks " ]%s")
#define PAUSING                                                                                    \
    TASK("p", "try: [ " WORK("x") " ], catch: { errors: { with: { status: 1 } } }, "               \
                                  "metadata: { pawl: { onFault: pause } }")
#define SUBSCRIPTION                                                                               \
    TASK("a", "call: asyncapi, with: { document: { endpoint: 'https://example.com/a' }, "          \
              "operation: inbox, subscription: { consume: { amount: 2, for: PT2H } } }")

#define HOURS_2    AFTER("PT2H")
#define MINUTES_20 AFTER("PT20M")

enum { NO_TIMER = -1, MINUTE_MS = 60000 };

/* ---- what happens before the migration ---- */

static void x_fail(void)
{
    step_fail("/x/", 400);
}

static void x_complete(void)
{
    step_complete("/x/");
}

static void incident_resolve(void)
{
    x_fail();
    ACCEPTED(CONTROL_RETRY);
    x_complete();
}

static void run_pause(void)
{
    ACCEPTED(CONTROL_PAUSE);
}

static void run_cancel(void)
{
    x_complete();
    ACCEPTED(CONTROL_CANCEL);
}

static void step_detach(void)
{
    assert_int_equal(step_report("/a/", (struct msg_report){.outcome = REPORT_DETACHED}), PAWL_OK);
}

static void limit_control(enum limit_act act)
{
    const struct msg_limit limit = {.namespace_name = BYTES_LITERAL("test"),
                                    .type = BYTES_LITERAL("work"),
                                    .act = (uint8_t)act};
    assert_int_equal(driver_decide((struct command){.kind = CMD_LIMIT, .limit = limit}), PAWL_OK);
}

static void limit_pause(void)
{
    limit_control(LIMIT_PAUSE);
}

/* The step has then waited for three minutes, which the timeout around it does not count. */
static void limit_resume(void)
{
    driver_advance_ms(3 * MINUTE_MS);
    limit_control(LIMIT_RESUME);

    const struct command dispatch = {.kind = CMD_DISPATCH,
                                     .type = world_type(&driven.lasting, "test", "work")};
    assert_int_equal(driver_decide(dispatch), PAWL_OK);
}

static void limit_resume_and_detach(void)
{
    limit_resume();
    step_detach();
}

/* ---- the table ---- */

static const struct situation {
    const char *name;
    const char *tasks;     /* with one %s */
    const char *old, *new; /* what replaces it in each version */
    struct {
        const char *plain, *renewing; /* the consequences of a migration; + marks `renewable` */
        int minutes;                  /* until the first timer, after the renewal */
    } outcome;
    bool is_standard;
    bool is_renewed_only_at_once; /* later, it looks like a cleared or a late timer */
    void (*prepare)(void);        /* before the start */
    void (*act)(void);            /* after it; then five minutes pass */
} rows[] = {
    {"shorter", LISTEN("%s"), HOURS_2, MINUTES_20, .outcome = {"kept+", "renewed", 15}},
    {"longer", LISTEN("%s"), MINUTES_20, HOURS_2, .outcome = {"kept+", "renewed", 115}},
    {"slightly shorter", LISTEN("%s"), MINUTES_20, AFTER("PT19M59.5S"),
     .outcome = {"kept+", "renewed", 15}, .is_renewed_only_at_once = true},
    {"unchanged", LISTEN("%s"), HOURS_2, AFTER("PT120M"), .outcome = {"", "", 115}},
    {"added", LISTEN("%s"), "", MINUTES_20, .outcome = {"kept+", "renewed", 15}},
    {"removed", LISTEN("%s"), HOURS_2, "", .outcome = {"kept+", "renewed", NO_TIMER}},
    {"due now", LISTEN("%s"), HOURS_2, AFTER("PT5M"), .outcome = {"kept+", "expired", NO_TIMER}},
    {"wait", WAIT("%s"), "PT2H", "PT20M", .outcome = {"kept+", "renewed", 15}},
    {"unchanged wait", WAIT("%s"), "PT2H", "PT120M", .outcome = {"", "", 115}},
    {"wait of a paused run", WAIT("%s"), "PT2H", "PT20M", .outcome = {"kept+", "renewed", 15},
     .act = run_pause},
    {"wait that is over", WAIT("%s"), "PT1M", "PT20M", .outcome = {"", "", NO_TIMER},
     .act = run_pause},
    {"around two branches", AROUND(FORK(LISTEN("") WORK("x"))), HOURS_2, MINUTES_20,
     .outcome = {"kept+", "renewed", 15}},

    /* The timeout of a step belongs to its attempt. */
    {"worker", STEP("%s"), HOURS_2, MINUTES_20, .outcome = {"kept", "kept", 115}},
    {"queued", TASK("a", "call: unserved%s"), HOURS_2, MINUTES_20,
     .outcome = {"kept", "kept", 115}},
    {"around a worker", AROUND(STEP("")), HOURS_2, MINUTES_20, .outcome = {"kept+", "renewed", 15}},
    {"detached", STEP("%s"), HOURS_2, MINUTES_20, .outcome = {"kept+", "renewed", 15},
     .act = step_detach},
    {"detached after a limit", STEP("%s"), HOURS_2, MINUTES_20, .outcome = {"kept+", "renewed", 15},
     .prepare = limit_pause, .act = limit_resume_and_detach},
    {"held by a limit", AROUND(STEP("")), HOURS_2, MINUTES_20, .outcome = {"kept+", "renewed", 15},
     .prepare = limit_pause, .act = limit_resume},
    {"child", KID("%s"), HOURS_2, MINUTES_20, .outcome = {"kept+", "renewed", 15}},
    {"human task", ASK("%s"), HOURS_2, MINUTES_20, .outcome = {"kept+", "renewed", 15}},
    {"overdue behind a limit", AROUND(STEP("")), AFTER("PT1M"), MINUTES_20,
     .outcome = {"", "", NO_TIMER}, .prepare = limit_pause},
    {"lifetime of a subscription", SUBSCRIPTION TASK("z", "wait: PT1S%s"), HOURS_2, MINUTES_20,
     .outcome = {"", "", 115}},

    /* An expression needs the data that it reads. */
    {"workflow input", AROUND(LISTEN("")), HOURS_2, AFTER("'${ $workflow.input.limit }'"),
     .outcome = {"kept+", "renewed", 15}},
    {"stored input", AROUND(LISTEN("")), HOURS_2, AFTER("'${ .limit }'"),
     .outcome = {"kept+", "renewed", 15}},
    {"discarded dot", KID("%s"), HOURS_2, AFTER("'${ .limit }'"), .outcome = {"kept", "kept", 115}},
    {"discarded input", KID("%s"), HOURS_2, AFTER("'${ $input.limit }'"),
     .outcome = {"kept", "kept", 115}},
    {"discarded task", KID("%s"), HOURS_2, AFTER("'${ $task.input.limit }'"),
     .outcome = {"kept", "kept", 115}},
    {"no need for the input", KID("%s"), HOURS_2, AFTER("'${ $workflow.input.limit }'"),
     .outcome = {"kept+", "renewed", 15}},

    /* An incident clears the timeouts around it. Only the safe defaults restart them. */
    {"open incident", AROUND(PAUSING), HOURS_2, MINUTES_20, .outcome = {"", "", NO_TIMER},
     .act = x_fail},
    {"incident of a sibling", AROUND(FORK(LISTEN("") PAUSING)), "", MINUTES_20,
     .outcome = {"", "", NO_TIMER}, .act = x_fail},
    {"incident outside", FORK(AROUND(LISTEN("")) PAUSING), "", MINUTES_20,
     .outcome = {"kept+", "renewed", 15}, .act = x_fail, .is_renewed_only_at_once = true},
    {"restarted", AROUND(PAUSING LISTEN("")), HOURS_2, MINUTES_20,
     .outcome = {"kept+", "renewed", 15}, .act = incident_resolve},
    {"stopped at its own task",
     TASK("x", "run: { workflow: { namespace: test, name: failing, version: latest } }%s"), HOURS_2,
     MINUTES_20, .outcome = {"", "", NO_TIMER}},

    /* No timeout may interrupt a compensation. */
    {"compensating", AROUND(SAGA("x") COMPENSATE), "", MINUTES_20, .outcome = {"", "", NO_TIMER},
     .act = x_complete},
    {"cancelled", AROUND(SAGA("x") LISTEN("")), "", MINUTES_20, .outcome = {"", "", NO_TIMER},
     .act = run_cancel},
    {"failed", AROUND(WORK("x")), HOURS_2, MINUTES_20, .outcome = {"", "", NO_TIMER}, .act = x_fail,
     .is_standard = true},
};

static void version_deploy(const struct situation *row, const char *version, const char *part)
{
    const char *hole = strstr(row->tasks, "%s");
    driver_deploy(text(DRIVER_HEAD("w", "%s", "%s") "do: [ %.*s%s%s ]\n", version,
                       row->is_standard ? ", metadata: { pawl: { defaults: standard } }" : "",
                       (int)(hole - row->tasks), row->tasks, part, hole + 2));
}

static void row_start(void **state, const struct situation *row)
{
    assert_int_equal(driver_teardown(state), 0);
    assert_int_equal(driver_setup(state), 0);
    driver_deploy(DRIVER_HEAD("kid", "1.0.0", "") DO(LISTEN("")));
    driver_deploy(DRIVER_HEAD("failing", "1.0.0", "") DO(RAISE));
    version_deploy(row, "1.0.0", row->old);

    if (row->prepare != NULL)
        row->prepare();
    driver_start("w", "w", "{\"limit\": \"PT20M\"}");
    if (row->act != NULL)
        row->act();

    driver_advance_ms(5 * MINUTE_MS);
    version_deploy(row, "2.0.0", row->new);
    version_deploy(row, "3.0.0", row->new);
}

static const struct situation *row_named(const char *name)
{
    const struct situation *row = rows;
    while (strcmp(row->name, name) != 0)
        row++;
    return row;
}

/* Returns the consequences for deadlines. The timers that have become due have not fired yet. */
static const char *migrate(const char *version, bool renews)
{
    static uint64_t request_last = 1000000;
    struct command command = {.kind = CMD_CONTROL,
                              .request = world_id(++request_last),
                              .control = {.act = CONTROL_MIGRATE,
                                          .namespace_name = BYTES_LITERAL("test"),
                                          .workflow_id = BYTES_LITERAL("w"),
                                          .version = bytes_string(version),
                                          .renews_deadlines = renews}};
    world_past(&driven, &command);
    const struct decision *decision = world_decide(&driven, &command);
    if (decision->rejection != PAWL_OK)
        return text("%s", decision->diag.text);

    const char *found = "";
    struct node_elements all =
        node_elements_of(value_map_part(decision->answer, BYTES_LITERAL("consequences")));
    for (struct bytes each; node_element_next(&all, &each);) {
        const char *kind =
            arena_string(&driven.lasting, value_map_string(each, BYTES_LITERAL("kind")));
        found = text("%s%s%s", found, strchr(kind, '-') + 1,
                     value_map_is_true(each, BYTES_LITERAL("renewable")) ? "+" : "");
    }
    return found;
}

static int minutes_left(void)
{
    driver_advance_ms(0);
    const struct shelf_row *timer = world_first(&driven, TABLE_TIMER);
    const uint64_t left_ms = (timer_key_due_us(timer->key) - driven.now_us) / 1000;

    /* The answers to requests expire after a day. */
    return left_ms < 1000 * MINUTE_MS ? (int)((left_ms + 1000) / MINUTE_MS) : NO_TIMER;
}

static void expect(const struct situation *row, const char *reported, const char *consequences,
                   int minutes)
{
    assert_string_equal(text("%s: '%s', %d", row->name, reported, minutes_left()),
                        text("%s: '%s', %d", row->name, consequences, minutes));
}

static void test_a_migration_renews_on_request_and_only_once(void **state)
{
    for (const struct situation *row = rows; row < rows + sizeof rows / sizeof *rows; row++) {
        row_start(state, row);
        expect(row, migrate("2.0.0", true), row->outcome.renewing, row->outcome.minutes);
        if (strcmp(row->outcome.renewing, "expired") != 0)
            expect(row, migrate("2.0.0", true), "", row->outcome.minutes);
    }
}

/* The renewal names the run's own version, or a third one with the same deadlines. */
static void test_a_plain_migration_leaves_the_deadline_for_a_later_renewal(void **state)
{
    const char *version = steps_position(state) == 0 ? "2.0.0" : "3.0.0";
    for (const struct situation *row = rows; row < rows + sizeof rows / sizeof *rows; row++) {
        row_start(state, row);
        const int minutes = minutes_left();
        expect(row, migrate("2.0.0", false), row->outcome.plain, minutes);

        if (row->is_renewed_only_at_once || strcmp(row->outcome.renewing, "kept") == 0)
            expect(row, migrate(version, true), "", minutes);
        else
            expect(row, migrate(version, true), row->outcome.renewing, row->outcome.minutes);
    }
}

/* ---- what follows from a new deadline ---- */

static void test_a_renewed_wait_is_in_the_history(void **state)
{
    row_start(state, row_named("wait"));
    assert_string_equal(migrate("2.0.0", true), "renewed");
    assert_json(
        driver_history("w", "[.events[] | select(.event == \"wait-started\") | .due[11:16]]"),
        "['00:13','22:33']");
}

static uint64_t step_deadline_ms(void)
{
    const struct view view = world_view(&driven);
    const struct changes stored = {.view = &view, .arena = &driven.lasting};
    struct run_row run;
    assert_int_equal(find_run(&stored, world_run(&driven, "test", "w"), &run), PAWL_OK);

    const struct token_row *token = run.tokens.elements;
    return token->awaited.deadline_us != 0 ? (token->awaited.deadline_us - run.started_us) / 1000
                                           : 0;
}

/* An assignment stays as it was sent, and a compensation has no deadline of a task. */
static void test_only_a_queued_step_takes_the_new_deadline(void **state)
{
    static const struct situation steps[] = {
        {"queued", AROUND(TASK("a", "call: unserved")), HOURS_2, .new = MINUTES_20},
        {"assigned", AROUND(STEP("")), HOURS_2, .new = MINUTES_20},
        {"compensation",
         AROUND(TASK("x", "call: work, metadata: { pawl: { compensate: { call: unserved } } }")
                    COMPENSATE),
         HOURS_2, MINUTES_20, .act = x_complete}};
    row_start(state, &steps[steps_position(state)]);
    const uint64_t before_ms = step_deadline_ms();

    assert_string_equal(migrate("2.0.0", true), "renewed");
    assert_int_equal(step_deadline_ms(), steps_position(state) == 0 ? 20 * MINUTE_MS : before_ms);
}

static void test_an_inbox_shows_the_new_deadline(void **state)
{
    const struct msg_tasks asked = {.namespace_name = BYTES_LITERAL("test"),
                                    .viewer = {.name = BYTES_LITERAL("ada")}};
    row_start(state, row_named("human task"));
    assert_string_equal(migrate("2.0.0", true), "renewed");
    assert_json(driver_ask(REQUEST_TASKS, &schema_tasks, &asked, "[.tasks[].dueAt[11:16]]"),
                "['22:33']");
}

/* The expression has another value by now, but the new version has not changed it. */
static void test_a_first_migration_renews_only_what_it_changes(void **state)
{
    static const struct situation row = {
        "unchanged expression",
        AROUND(TASK("s", "set: { limit: PT20M }, export: { as: . }") LISTEN("")),
        AFTER("'${ $context.limit // \"PT2H\" }'"),
        .new = AFTER("'${ $context.limit // \"PT2H\" }'")};
    row_start(state, &row);
    expect(&row, migrate("2.0.0", true), "", 115);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_a_migration_renews_on_request_and_only_once),
        AT(test_a_plain_migration_leaves_the_deadline_for_a_later_renewal, 0),
        AT(test_a_plain_migration_leaves_the_deadline_for_a_later_renewal, 1),
        CASE(test_a_renewed_wait_is_in_the_history),
        AT_EACH_POSITION(test_only_a_queued_step_takes_the_new_deadline),
        CASE(test_an_inbox_shows_the_new_deadline),
        CASE(test_a_first_migration_renews_only_what_it_changes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
