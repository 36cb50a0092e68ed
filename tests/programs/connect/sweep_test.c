/* Each safeguard of the sweep keeps a file that would otherwise be deleted. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

#include "programs/common/mentions/sweep.h"
#include "proto/text/json.h"

enum { DAY = SWEEP_DAY_S, START = 1000 * DAY, FILE_COUNT = 3 };

/* The files are "a", "b" and "c", each repeated to the length of an ID. */
static struct world {
    struct buffer note;
    uint64_t stored_s[FILE_COUNT];
    const char *cluster;
    const char *events; /* JSON; NULL: the sweep does not ask */
    bool fails;
} world;

static int world_reset(void **state)
{
    (void)state;
    buffer_done(&world.note);
    world = (struct world){.stored_s = {1, 1, 1}, .cluster = "first"};
    return 0;
}

static void file_show(struct sweep *sweep, char letter)
{
    char text[FILE_ID_DIGITS + 4] = "\x07";
    memset(text + 1, letter, FILE_ID_DIGITS);
    text[FILE_ID_DIGITS + 1] = '7'; /* the next value of a message may look like a digit */
    sweeps_see(sweep, 1, bytes_string(text));
}

static void events_show(struct sweep *sweep)
{
    struct buffer events = {0};
    assert_int_equal(json_read(bytes_string(world.events), NULL, &events, NULL), PAWL_OK);

    const enum pawl_error error = sweeps_see_events(sweep, 1, buffer_bytes(&events), NULL);
    assert_int_equal(error != PAWL_OK, sweep->has_failed);
    buffer_done(&events);
}

/* Returns the letters of the files that a sweep at this time deletes. */
static const char *swept(uint64_t now_s, const char *mentioned)
{
    static char deleted[FILE_COUNT + 1];
    struct sweep sweep;
    struct buffer note = {0};
    size_t count = 0;
    sweep_init(&sweep, world.cluster, buffer_bytes(&world.note), now_s);
    for (int i = FILE_COUNT; i-- > 0;) {
        char id[FILE_ID_DIGITS];
        memset(id, 'a' + i, sizeof id);
        sweep_add(&sweep, bytes_of(id, sizeof id), world.stored_s[i]);
    }

    sweeps_see(&sweep, 1, BYTES_LITERAL("a run without files"));
    for (; *mentioned != '\0'; mentioned++)
        file_show(&sweep, *mentioned);
    if (world.events != NULL)
        events_show(&sweep);
    if (world.fails)
        sweep_fail(&sweep);

    for (size_t i = 0; i < sweep.count; i++)
        if (sweep_may_delete(&sweep, &sweep.files[i]))
            deleted[count++] = sweep.files[i].id[0];
    deleted[count] = '\0';

    if (!sweep.has_failed && sweep_is_due(&sweep)) {
        sweep_write_note(&sweep, now_s, &note);
        buffer_done(&world.note);
        world.note = note;
    }
    sweep_done(&sweep);
    return deleted;
}

/* Leaves a note by which the cluster is old enough, and every file is mentioned. */
static void cluster_age(void)
{
    assert_string_equal(swept(START - 20 * DAY, "abc"), "");
}

static void test_a_file_goes_when_two_sweeps_have_missed_it(void **state)
{
    static const char *const cases[][2] = {{"bc", "a"}, {"ac", "b"}, {"ab", "c"}, {"", "abc"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        (void)world_reset(state);
        cluster_age();
        assert_string_equal(swept(START, cases[i][0]), "");
        assert_string_equal(swept(START + DAY, cases[i][0]), cases[i][1]);
    }
}

static void test_a_mention_in_either_sweep_keeps_a_file(void **state)
{
    (void)state;
    cluster_age();
    assert_string_equal(swept(START, "a"), "");
    assert_string_equal(swept(START + DAY, "c"), "b");
    assert_string_equal(swept(START + 2 * DAY, ""), "ab");
}

static void test_two_sweeps_of_one_day_count_once(void **state)
{
    (void)state;
    cluster_age();
    assert_string_equal(swept(START, ""), "");
    assert_string_equal(swept(START + DAY - 1, ""), "");
    assert_string_equal(swept(START + DAY, ""), "abc");
}

static void test_a_file_stays_for_eight_days_after_it_was_last_stored(void **state)
{
    (void)state;
    cluster_age();
    assert_string_equal(swept(START, ""), "");
    world.stored_s[0] = START + DAY - SWEEP_GRACE_S;
    world.stored_s[1] = START + DAY - SWEEP_GRACE_S - 1;
    world.stored_s[2] = UINT64_MAX; /* unknown */
    assert_string_equal(swept(START + DAY, ""), "b");
    assert_string_equal(swept(START + 2 * DAY, ""), "ab");
}

static void test_a_failed_read_deletes_nothing_and_is_no_first_miss(void **state)
{
    (void)state;
    cluster_age();
    assert_string_equal(swept(START, "c"), "");
    world.fails = true;
    assert_string_equal(swept(START + DAY, ""), "");
    world.fails = false;
    assert_string_equal(swept(START + 2 * DAY, ""), "ab");
}

static void test_a_restored_cluster_deletes_nothing_for_eight_days(void **state)
{
    (void)state;
    cluster_age();
    assert_string_equal(swept(START - DAY, ""), "");
    world.cluster = "firs";
    for (uint64_t day = 0; day < 8; day++)
        assert_string_equal(swept(START + day * DAY, ""), "");
    assert_string_equal(swept(START + 8 * DAY, ""), "abc");
}

static void test_two_clusters_on_one_store_delete_nothing(void **state)
{
    (void)state;
    for (uint64_t day = 0; day < 30; day++) {
        world.cluster = day % 2 == 0 ? "first" : "second";
        assert_string_equal(swept(START + day * DAY, ""), "");
    }
}

static void test_a_damaged_note_or_one_from_the_future_starts_the_wait_again(void **state)
{
    for (int damage = 0; damage < 3; damage++) {
        (void)world_reset(state);
        cluster_age();
        assert_string_equal(swept(damage == 0 ? START + 900 * DAY : START, ""), "");
        if (damage == 1)
            world.note.size--;
        if (damage == 2)
            world.note.data[strlen("first 8")] = 'x';

        assert_string_equal(swept(START + DAY, ""), "");
        assert_string_equal(swept(START + 8 * DAY, ""), "");
        assert_string_equal(swept(START + 9 * DAY, ""), "abc");
    }
}

static void test_a_file_stays_unless_the_events_were_read(void **state)
{
    static const char *const answers[] = {"{\"events\":[{\"count\":0}]}", "{}"};
    for (size_t i = 0; i < sizeof answers / sizeof *answers; i++) {
        (void)world_reset(state);
        cluster_age();
        world.events = answers[i];
        assert_string_equal(swept(START, ""), "");
        assert_string_equal(swept(START + 99 * DAY, ""), "");

        world.events = "{\"mentions\":\"\"}";
        assert_string_equal(swept(START + 100 * DAY, ""), "");
        assert_string_equal(swept(START + 101 * DAY, ""), "abc");
    }
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, world_reset, world_reset)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_file_goes_when_two_sweeps_have_missed_it),
        TEST(test_a_mention_in_either_sweep_keeps_a_file),
        TEST(test_two_sweeps_of_one_day_count_once),
        TEST(test_a_file_stays_for_eight_days_after_it_was_last_stored),
        TEST(test_a_failed_read_deletes_nothing_and_is_no_first_miss),
        TEST(test_a_restored_cluster_deletes_nothing_for_eight_days),
        TEST(test_a_file_stays_unless_the_events_were_read),
        TEST(test_two_clusters_on_one_store_delete_nothing),
        TEST(test_a_damaged_note_or_one_from_the_future_starts_the_wait_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
