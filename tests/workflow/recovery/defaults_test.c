/* Which defaults a version has, whichever release stores it or reads it. */
#include <stdio.h>

#include "proto/messages/peer_messages.h"
#include "tests/workflow/recovery/steps.h"
#include "workflow/definition/defaults.h"
#include "workflow/definition/read/node.h"

#define STANDARD       STANDARD_HEAD("w", "1.0.0")
#define BODY           DO(WORK("a"))
#define WITH(metadata) DRIVER_HEAD("w", "1.0.0", ", metadata: { " metadata " }")
#define STATED_SAFE    WITH("pawl: { defaults: safe }")
#define COMMITTING     DO(TASK("a", "call: work, metadata: { pawl: { commit: workflow } }"))
#define RETRIED_CHILD  DO(GUARD(CHILD("k", "kid"), "retry: { limit: { attempt: { count: 1 } } }"))
#define AT_BOTH_LEVELS(name) AT(name, 0), AT(name, 1)

static enum pawl_error deploy(const char *source)
{
    return driver_decide((struct command){
        .kind = CMD_DEPLOY, .deploy = {.source = bytes_string(source), .keeps_source = true}});
}

/* Returns the reason of the warning that names the line to add, or "". */
static const char *warning(void)
{
    const char *found = "";
    struct node_elements warnings =
        node_elements_of(value_map_part(driven.decision.answer, BYTES_LITERAL("warnings")));
    for (struct bytes each; node_element_next(&warnings, &each);) {
        const char *text =
            arena_string(&driven.lasting, value_map_string(each, BYTES_LITERAL("text")));
        if (strstr(text, "add \"metadata: { pawl: { defaults: standard } }\"") != NULL)
            found = arena_string(&driven.lasting, value_map_string(each, BYTES_LITERAL("reason")));
    }
    return found;
}

static void unchanged_check(const char *source, const char *reason)
{
    const struct bytes before =
        arena_copy(&driven.lasting, world_first(&driven, TABLE_DEFINITION)->value);
    assert_int_equal(deploy(source), PAWL_OK);
    assert_true(value_map_is_true(driven.decision.answer, BYTES_LITERAL("existing")));
    assert_string_equal(warning(), reason);
    assert_true(bytes_equal(world_first(&driven, TABLE_DEFINITION)->value, before));
}

static struct definition_row stored(void)
{
    struct definition_row row;
    assert_int_equal(codec_decode(&schema_definition_row,
                                  world_first(&driven, TABLE_DEFINITION)->value, &driven.lasting,
                                  &row, NULL),
                     PAWL_OK);
    return row;
}

/* Deploys at the previous cluster version or at today's, and continues at today's. */
static void deploy_at(int position, const char *source)
{
    driven.level = position == 0 ? OLDEST_LEVEL : RELEASE_LEVEL;
    assert_int_equal(deploy(source), PAWL_OK);
    assert_string_equal(warning(), "");
    driven.level = RELEASE_LEVEL;
}

static void safety_check(void)
{
    driver_start("w", "w", "{}");
    step_fail("/a/", 503);
    driver_advance_ms(1000);
    assert_int_equal(driven.handout_count, 2);
    step_fail("/a/", 400);
    STATUS("paused");
}

static void failure_check(void)
{
    driver_start("w", "w", "{}");
    step_fail("/a/", 503);
    STATUS("faulted");
}

static void test_a_version_that_states_nothing_is_safe(void **state)
{
    deploy_at(steps_position(state), SAFE BODY);
    safety_check();

    unchanged_check(SAFE BODY, "");
    unchanged_check(STATED_SAFE BODY, "");
    assert_int_equal(deploy(STANDARD BODY), PAWL_E_EXISTS);
}

static void test_a_standard_version_fails_at_once(void **state)
{
    deploy_at(steps_position(state), STANDARD BODY);
    failure_check();

    unchanged_check(STANDARD BODY, "");
    assert_int_equal(deploy(STATED_SAFE BODY), PAWL_E_EXISTS);
    assert_int_equal(deploy(SAFE BODY), steps_position(state) == 0 ? PAWL_OK : PAWL_E_EXISTS);
}

/* That release takes only `defaults: safe` for safe, and cannot compile `defaults: standard`. */
static void test_the_previous_release_reads_the_same_defaults(void **state)
{
    static const struct {
        const char *source;
        enum defaults stored;
    } rows[] = {
        {SAFE BODY, DEFAULTS_SAFE},
        {STATED_SAFE BODY, DEFAULTS_SAFE},
        {WITH("owner: me") BODY, DEFAULTS_SAFE},
        {WITH("pawl: { priority: 2 }, owner: me") BODY, DEFAULTS_SAFE},
        {STANDARD BODY, DEFAULTS_UNSTATED},
        {WITH("pawl: { defaults: standard, priority: 2 }") BODY, DEFAULTS_UNSTATED},
        {WITH("pawl: { defaults: standard }, owner: me") BODY, DEFAULTS_UNSTATED},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        assert_int_equal(driver_teardown(state), 0);
        assert_int_equal(driver_setup(state), 0);
        deploy_at(0, rows[i].source);

        const struct definition_row row = stored();
        assert_int_equal(defaults_stated(row.value), rows[i].stored);
        assert_false(row.is_safe_by_default);
        assert_true(bytes_equal(row.source, bytes_string(rows[i].source)));
        for (const char *const *kept = (const char *const[]){"owner", "priority", NULL};
             *kept != NULL; kept++)
            assert_int_equal(memmem(row.value.data, row.value.size, *kept, strlen(*kept)) != NULL,
                             strstr(rows[i].source, *kept) != NULL);
        unchanged_check(rows[i].source, "");
    }
}

static void test_todays_version_stores_the_document_as_it_is_written(void **state)
{
    (void)state;
    deploy_at(1, SAFE BODY);
    assert_int_equal(defaults_stated(stored().value), DEFAULTS_UNSTATED);
}

static void test_a_standard_commit_waits_for_the_upgrade(void **state)
{
    (void)state;
    driven.level = OLDEST_LEVEL;
    assert_int_equal(deploy(STANDARD COMMITTING), PAWL_E_VERSION);
    deploy_at(1, STANDARD COMMITTING);
}

static void test_a_version_that_the_added_key_makes_too_large_is_rejected(void **state)
{
    static const char format[] =
        DRIVER_HEAD("w", "1.0.0", ", summary: '%0*d'") "do: [a: {wait: PT1S}]";
    (void)state;

    /* The text is a little longer than the value, so only the key exceeds the limit. */
    char *source = arena_alloc(&driven.lasting, DEFINITION_BYTES_MAX + 1);
    const int room = (int)(DEFINITION_BYTES_MAX - sizeof format);
    (void)snprintf(source, DEFINITION_BYTES_MAX + 1, format, room + 5, 0);
    driven.level = OLDEST_LEVEL;
    assert_int_equal(deploy(source), PAWL_E_LIMIT);
    deploy_at(1, source);
}

static void test_an_old_version_stays_standard_and_says_so(void **state)
{
    (void)state;
    deploy_at(0, STANDARD BODY); /* the row of the previous release for SAFE BODY */

    unchanged_check(SAFE BODY, "version-is-standard");
    failure_check();
    assert_int_equal(deploy(SAFE DO(WORK("b"))), PAWL_E_EXISTS);
}

static void test_an_old_version_can_be_deployed_again_with_what_is_now_an_error(void **state)
{
    (void)state;
    deploy_at(0, STANDARD RETRIED_CHILD);

    unchanged_check(SAFE RETRIED_CHILD, "version-is-standard");
    assert_int_equal(deploy(SAFE_HEAD("w", "2.0.0") RETRIED_CHILD), PAWL_E_INVALID);
}

static void test_the_first_safe_version_after_an_old_one_says_so(void **state)
{
    (void)state;
    deploy_at(0, STANDARD BODY);

    assert_int_equal(deploy(SAFE_HEAD("w", "2.0.0") BODY), PAWL_OK);
    assert_string_equal(warning(), "defaults-changed");
    safety_check();
    deploy_at(1, SAFE_HEAD("w", "3.0.0") BODY);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        AT_BOTH_LEVELS(test_a_version_that_states_nothing_is_safe),
        AT_BOTH_LEVELS(test_a_standard_version_fails_at_once),
        CASE(test_the_previous_release_reads_the_same_defaults),
        CASE(test_todays_version_stores_the_document_as_it_is_written),
        CASE(test_a_standard_commit_waits_for_the_upgrade),
        CASE(test_a_version_that_the_added_key_makes_too_large_is_rejected),
        CASE(test_an_old_version_stays_standard_and_says_so),
        CASE(test_an_old_version_can_be_deployed_again_with_what_is_now_an_error),
        CASE(test_the_first_safe_version_after_an_old_one_says_so),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
