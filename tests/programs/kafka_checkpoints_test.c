/* The checkpoints in the metadata of a committed offset. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "programs/kafka/records/checkpoints.h"

#define A "0a000000-0000-0000-0000-000000000000"
#define B "0b000000-0000-0000-0000-000000000000"

enum { HOUR_S = 3600 };

static const struct id128 a = {{10}}, b = {{11}};
static struct checkpoints list;

static const char *formatted(void)
{
    static char text[CHECKPOINTS_TEXT_BYTES];
    checkpoints_format(&list, text);
    return text;
}

static bool note(struct id128 cluster, int64_t index, int64_t offset, int64_t time_s)
{
    return checkpoints_note(&list, (struct checkpoint){{cluster, index}, offset, time_s});
}

/* Every later release must read this text. */
static void there_is_one_for_each_hour_and_cluster(void **state)
{
    const char *text = "pawl1 1-" A ",10,9000 5,30,12600 2-" B ",30,12601";
    (void)state;
    list.count = 0;
    assert_true(note(a, 1, 10, 100));
    assert_false(note(a, 2, 10, 9000));
    assert_false(note(a, 4, 20, 9000 + HOUR_S - 1));
    assert_true(note(a, 5, 30, 9000 + HOUR_S));
    assert_true(note(b, 2, 30, 9000 + HOUR_S + 1));
    assert_string_equal(formatted(), text);
    list = (struct checkpoints){.count = 0};
    checkpoints_parse(bytes_string(text), &list);
    assert_string_equal(formatted(), text);
}

static void the_newest_ones_cover_a_day_and_fit_into_the_metadata(void **state)
{
    (void)state;
    list.count = 0;
    for (int64_t i = 0; i < 100; i++)
        assert_true(note(i % 2 == 0 ? a : b, INT64_MAX, INT64_MAX - 99 + i, INT64_MAX));
    checkpoints_parse(bytes_string(formatted()), &list);
    assert_int_equal(list.count, 25);
    assert_int_equal(list.at[0].offset, INT64_MAX - 24);
    assert_int_equal(checkpoints_newest(&list)->offset, INT64_MAX);
    const struct checkpoint first = {.time_s = 0};
    assert_true(checkpoint_is_repeatable(&first, 82800, 86400000));
    assert_false(checkpoint_is_repeatable(&first, 82801, 86400000));
    assert_true(checkpoint_is_repeatable(&first, 450, 900000));
    assert_false(checkpoint_is_repeatable(&first, 451, 900000));
}

static void a_former_cluster_keeps_its_last_one(void **state)
{
    (void)state;
    list.count = 0;
    for (int64_t i = 0; i < 100; i++)
        assert_true(note(i < 10 ? a : b, i, i, i * HOUR_S));
    assert_int_equal(list.at[0].offset, 9);
    assert_int_equal(list.at[1].offset, 100 - 24);
}

/* Release 0.8.0 reads a landmark as one more checkpoint, and no more than CHECKPOINTS_KEPT. */
static void a_landmark_is_stored_within_the_limit(void **state)
{
    char text[CHECKPOINTS_TEXT_BYTES];
    struct checkpoints read;
    (void)state;
    list = (struct checkpoints){.landmark = {1700000000001, 7}};
    assert_true(note(a, 1, 10, 100));
    checkpoints_format(&list, text);
    assert_string_equal(text, "pawl1 1700000000001-ffffffff-ffff-ffff-ffff-ffffffffffff,7,0 1-" A
                              ",10,100");

    for (int64_t hour = 1; hour < CHECKPOINTS_KEPT; hour++)
        assert_true(note(b, hour, 10 + hour, 3600 * hour));
    checkpoints_format(&list, text);
    checkpoints_parse(bytes_string(text), &read);
    assert_int_equal(read.landmark.timestamp_ms, 1700000000001);
    assert_int_equal(read.landmark.offset, 7);
    assert_int_equal(read.count, CHECKPOINTS_KEPT - 1);
    assert_true(id128_equal(read.at[0].position.cluster, a));
    assert_true(id128_equal(read.at[1].position.cluster, b));
    list = (struct checkpoints){0};
}

static void a_backup_has_those_up_to_its_index(void **state)
{
    (void)state;
    checkpoints_parse(BYTES_LITERAL("pawl1 9-" B ",1,1 3-" A ",2,1 5,3,1 7,4,1"), &list);
    assert_int_equal(checkpoints_until(&list, 4, (struct log_position){a, 7}), 4);
    assert_int_equal(checkpoints_until(&list, 4, (struct log_position){a, 6}), 3);
    assert_int_equal(checkpoints_until(&list, 4, (struct log_position){a, 2}), 1);
    assert_int_equal(checkpoints_until(&list, 1, (struct log_position){b, -1}), 0);
}

static void other_metadata_has_none(void **state)
{
    static const char *const texts[] = {"",
                                        "pawl1",
                                        "offset 5",
                                        "pawl2 1-" A ",1,1",
                                        "pawl1 1,1,1",
                                        "pawl1 1-0a,1,1",
                                        "pawl1 1-" A ",1,1 2,2",
                                        "pawl1 1-" A ",-1,1",
                                        "pawl1 1-" A ",9223372036854775808,1"};
    char text[CHECKPOINTS_TEXT_BYTES] = "pawl1 1-" A ",1,1";
    (void)state;
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        list.count = 1;
        checkpoints_parse(bytes_string(texts[i]), &list);
        assert_null(checkpoints_newest(&list));
    }
    for (size_t i = 0; i < CHECKPOINTS_KEPT; i++)
        memcpy(text + strlen(text), " 1,1,1", sizeof " 1,1,1");
    checkpoints_parse(bytes_string(text), &list);
    assert_null(checkpoints_newest(&list));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(there_is_one_for_each_hour_and_cluster),
        cmocka_unit_test(the_newest_ones_cover_a_day_and_fit_into_the_metadata),
        cmocka_unit_test(a_former_cluster_keeps_its_last_one),
        cmocka_unit_test(a_landmark_is_stored_within_the_limit),
        cmocka_unit_test(a_backup_has_those_up_to_its_index),
        cmocka_unit_test(other_metadata_has_none)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
