/* The stored list of unknown outcomes: each change affects its own entries and keeps the rest. */
#include <assert.h>
#include <stdio.h>

#include "tests/workflow/recovery/steps.h"
#include "workflow/run/storage/unknown.h"

#define OK(call) assert_int_equal(call, PAWL_OK)

static const char *const keys[] = {"a", "b", "c"};
static struct view view;
static struct command_context context;
static struct decide decide;
static struct run run;

static void list_start(void)
{
    view = world_view(&driven);
    context = (struct command_context){.level = driven.level};
    decide = (struct decide){.context = &context,
                             .arena = &driven.lasting,
                             .changes = {.view = &view, .arena = &driven.lasting}};
    run = (struct run){.id = world_id(9)};
}

static void step_add(const char *key, const char *call, bool is_interrupted)
{
    const struct unknown_step step = {.task = BYTES_LITERAL("/do/0/task"),
                                      .key = arena_copy(&driven.lasting, bytes_string(key)),
                                      .covered_by = bytes_string(call),
                                      .is_interrupted = is_interrupted};
    OK(wf_unknown_add(&decide, &run, &step));
}

static void child_report(int child, uint32_t before, uint32_t count)
{
    const struct errand errand = {
        .child = world_id((uint64_t)child + 1), .unknown_before = before, .unknown_count = count};
    OK(wf_unknown_of_child(&decide, &run, &errand));
}

/* Stores the list, and returns a character for each entry of its row: a step's key, in upper
 * case if it is compensated, or a child's number. */
static const char *stored(void)
{
    static char text[UNKNOWN_LISTED_MAX + 1];
    struct unknown_row row = {{NULL, 0}};

    OK(wf_unknowns_store(&decide, &run));
    run.unknowns = NULL;
    assert_int_equal(changes_get_row(&decide.changes, TABLE_ATTEMPT,
                                     key_run_number(decide.arena, run.id, 0), &schema_unknown_row,
                                     &row),
                     run.row.unknown_count > 0 ? PAWL_OK : PAWL_E_NOT_FOUND);

    const struct unknown_step *steps = row.steps.elements;
    memset(text, 0, sizeof text);
    for (size_t i = 0; i < row.steps.count; i++) {
        if (steps[i].key.size > 0)
            text[i] = (char)(steps[i].key.data[0] + (steps[i].is_compensated ? 'A' - 'a' : 0));
        for (uint64_t child = 0; child < 3; child++)
            if (id128_equal(steps[i].child, world_id(child + 1)))
                text[i] = (char)('0' + child);
    }
    return text;
}

/* Lists a, b and c. The call "one" covers the step at `position`, and "two" the others. */
static void three_add(int position, bool are_interrupted)
{
    assert(position >= 0 && position < 3);
    list_start();
    for (int i = 0; i < 3; i++)
        step_add(keys[i], i == position ? "one" : "two", are_interrupted);
    assert_string_equal(stored(), "abc");
}

static const char *changed(const char *key, enum unknown_change change)
{
    OK(wf_unknown_change(&decide, &run, bytes_string(key), change));
    const char *text = stored();
    assert_int_equal(run.row.unknown_count, strlen(text));
    return text;
}

static void test_a_key_is_listed_once(void **state)
{
    three_add(0, false);
    step_add(keys[steps_position(state)], "", false);

    assert_string_equal(stored(), "abc");
    assert_int_equal(run.row.unknown_count, 3);
}

static void test_a_completion_removes_one_step(void **state)
{
    const char *left[] = {"bc", "ac", "ab"};
    const int position = steps_position(state);
    three_add(position, false);

    assert_string_equal(changed("one", UNKNOWN_COMPLETED), "abc");
    assert_string_equal(changed(keys[position], UNKNOWN_COMPLETED), left[position]);
}

static void test_a_decision_removes_all_steps_of_its_call(void **state)
{
    const int position = steps_position(state);
    three_add(position, false);

    assert_string_equal(changed("two", UNKNOWN_DECIDED), keys[position]);
    assert_string_equal(changed("one", UNKNOWN_DECIDED), "");
}

static void test_a_compensation_marks_the_steps_in_doubt(void **state)
{
    const char *marked[] = {"aBC", "AbC", "ABc"};
    three_add(steps_position(state), false);

    assert_string_equal(changed("two", UNKNOWN_COMPENSATED), marked[steps_position(state)]);
}

static void test_a_compensation_removes_the_steps_that_had_completed(void **state)
{
    three_add(steps_position(state), true);

    assert_string_equal(changed("two", UNKNOWN_COMPENSATED), keys[steps_position(state)]);
}

static void test_a_child_changes_only_its_own_share(void **state)
{
    const char *moved[] = {"120", "021", "012"}, *left[] = {"12", "02", "01"};
    const int position = steps_position(state);
    list_start();
    for (int i = 0; i < 3; i++)
        child_report(i, 0, 10);
    assert_string_equal(stored(), "012");

    child_report(position, 10, 3);
    assert_string_equal(stored(), moved[position]);
    assert_int_equal(run.row.unknown_count, 23);

    child_report(position, 3, 0);
    assert_string_equal(stored(), left[position]);
    assert_int_equal(run.row.unknown_count, 20);
}

static void test_an_own_step_is_found_among_children(void **state)
{
    bool has_own;
    list_start();

    for (int i = 0; i < 3; i++) {
        if (i == steps_position(state))
            step_add("a", "", false);
        else
            child_report(i, 0, 1);
        OK(wf_unknown_has_own(&decide, &run, &has_own));
        assert_int_equal(has_own, i >= steps_position(state));
    }
}

static void test_a_child_beyond_a_full_list_is_counted(void **state)
{
    (void)state;
    list_start();
    for (int i = 0; i < UNKNOWN_LISTED_MAX; i++) {
        char key[16];
        snprintf(key, sizeof key, "k%d", i);
        step_add(key, "", false);
    }

    child_report(0, 0, 5);
    assert_int_equal(strspn(stored(), "k"), UNKNOWN_LISTED_MAX);
    assert_int_equal(run.row.unknown_count, UNKNOWN_LISTED_MAX + 5);

    child_report(0, 5, 0);
    assert_int_equal(run.row.unknown_count, UNKNOWN_LISTED_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        AT_EACH_POSITION(test_a_key_is_listed_once),
        AT_EACH_POSITION(test_a_completion_removes_one_step),
        AT_EACH_POSITION(test_a_decision_removes_all_steps_of_its_call),
        AT_EACH_POSITION(test_a_compensation_marks_the_steps_in_doubt),
        AT_EACH_POSITION(test_a_compensation_removes_the_steps_that_had_completed),
        AT_EACH_POSITION(test_a_child_changes_only_its_own_share),
        AT_EACH_POSITION(test_an_own_step_is_found_among_children),
        CASE(test_a_child_beyond_a_full_list_is_counted),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
