/* The history events of one step share an identity, although a migration changes its path. */
#include "tests/workflow/recovery/steps.h"

#define REST  TASK("rest", "wait: P1D")
#define FIRST TASK("first", "set: { n: 1 }")
#define OF_A  "[.events[] | select(.task // \"\" | endswith(\"/a\"))"

static void migrate(const char *version)
{
    ACCEPTED(CONTROL_MIGRATE, .version = bytes_string(version));
}

/* Dispatches /do/0/a, and migrates to a version that has it at /do/1/a. */
static void start_and_migrate(void)
{
    steps_start(SAFE DO(SAGA("a") REST));
    driver_deploy(SAFE_HEAD("w", "2.0.0") DO(FIRST SAGA("a") REST));
    migrate("2.0.0");
}

/* `marked` lists the types of the events of `a` that have an original task. */
static void assert_one_identity(const char *marked)
{
    const char *identities = OF_A " | .originalTask // .task] | unique";
    assert_string_equal(driver_history("w", identities), "[\"/do/0/a\"]");
    assert_string_equal(driver_feed(identities), "[\"/do/0/a\"]");
    assert_string_equal(
        driver_history("w", OF_A " | select(.originalTask).event] | unique | join(\" \")"), marked);
}

static void a_step_and_its_compensation_keep_their_identity(void **state)
{
    (void)state;
    start_and_migrate();
    step_lose("/a/");
    step_complete("/a/");
    ACCEPTED(CONTROL_CANCEL);
    step_complete("/undo");

    STATUS("cancelled");
    assert_one_identity("\"compensation-captured lease-lost step-completed step-handed-out "
                        "step-scheduled undo-completed\"");
}

static void an_incident_keeps_its_identity_across_a_second_migration(void **state)
{
    (void)state;
    start_and_migrate();
    step_fail("/a/", 400);
    driver_deploy(SAFE_HEAD("w", "3.0.0") DO(FIRST TASK("second", "set: { n: 2 }") SAGA("a") REST));
    migrate("3.0.0");
    ACCEPTED(CONTROL_SKIP);

    assert_one_identity("\"incident-raised incident-resolved step-failed step-skipped "
                        "task-faulted workflow-paused\"");
}

static void a_skip_names_the_compensation_of_an_earlier_version(void **state)
{
    (void)state;
    start_and_migrate();
    migrate("1.0.0");
    step_complete("/a/");
    assert_one_identity("\"\"");

    migrate("2.0.0");
    ACCEPTED(CONTROL_CANCEL);
    ACCEPTED(CONTROL_SKIP);
    assert_one_identity("\"step-skipped\"");
}

static void a_new_task_at_the_path_of_a_renamed_one_has_another_identity(void **state)
{
    (void)state;
    steps_start(SAFE DO(FIRST WORK("a")));
    driver_deploy(SAFE_HEAD("w", "2.0.0") DO(WORK("b") WORK("a")));
    ACCEPTED(CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0"),
             .map = BYTES_LITERAL("\x81\xa1"
                                  "a\xa1"
                                  "b"));
    step_complete("/a/");

    assert_string_equal(
        driver_history(
            "w", "[.events[] | select(.originalTask) | [.step, .task, .originalTask]] | unique"),
        "[[1,\"/do/0/b\",\"/do/1/a\"],[2,\"/do/1/a\",\"/do/1/a~1\"]]");
}

static void a_fork_has_the_identities_in_its_copied_history(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a") WORK("b")));
    driver_deploy(SAFE_HEAD("w", "2.0.0") DO(FIRST WORK("a") WORK("b")));
    migrate("2.0.0");
    step_complete("/a/");
    step_complete("/b/");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"), .new_id = BYTES_LITERAL("copy"));

    assert_string_equal(driver_history("copy", "[.events[].originalTask // empty] | unique"),
                        "[\"/do/0/a\",\"/do/1/b\"]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(a_step_and_its_compensation_keep_their_identity),
        CASE(an_incident_keeps_its_identity_across_a_second_migration),
        CASE(a_skip_names_the_compensation_of_an_earlier_version),
        CASE(a_new_task_at_the_path_of_a_renamed_one_has_another_identity),
        CASE(a_fork_has_the_identities_in_its_copied_history),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
