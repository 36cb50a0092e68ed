/* The declared options of repairs, and the builder that counts. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/messages/peer_messages.h"
#include "proto/repairs/repair_options.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"

static void test_wrong_options_are_rejected(void **state)
{
    static const char *const cases[] = {"[]",
                                        "null",
                                        "{\"newkey\":true}",
                                        "{\"newKey\":1}",
                                        "{\"task\":\"\"}",
                                        "{\"task\":null}",
                                        "{\"incident\":0}",
                                        "{\"incident\":4294967297}",
                                        "{\"effect\":\"maybe\"}"};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct buffer map = {0};
        struct msg_control control = {.act = CONTROL_RETRY};
        assert_int_equal(json_read(bytes_string(cases[i]), NULL, &map, NULL), PAWL_OK);
        assert_int_equal(repair_options_set(&control, buffer_bytes(&map), NULL), PAWL_E_INVALID);
        buffer_done(&map);
    }
}

static void test_an_option_knows_its_operations_and_its_version(void **state)
{
    struct msg_control control = {.act = CONTROL_RETRY, .renews_key = true, .repeats = true};
    (void)state;
    assert_null(repair_option_misplaced(&control, REPAIR_OF_RUN, NULL));
    assert_string_equal(repair_option_misplaced(&control, REPAIR_OF_BATCH, NULL)->name, "repeat");
    control.act = CONTROL_MIGRATE;
    assert_string_equal(repair_option_misplaced(&control, REPAIR_OF_RUN, NULL)->name, "newKey");

    assert_int_equal(repair_options_level(&control), 0);
    control.renews_deadlines = true;
    assert_int_equal(repair_options_level(&control), OLDEST_LEVEL);
    control.required_level = RELEASE_LEVEL + 1;
    assert_int_equal(repair_options_level(&control), RELEASE_LEVEL + 1);
}

static void test_counting_gives_the_bytes_of_a_known_count(void **state)
{
    static const uint32_t counts[] = {0, 1, 15, 16, 65535, 65536};
    (void)state;
    for (size_t i = 0; i < sizeof counts / sizeof counts[0]; i++) {
        struct buffer built = {0}, expected = {0};
        const struct counted outer = counted_array(&built);
        const struct counted inner = counted_map(&built);
        pack_array(&expected, 1);
        pack_map(&expected, counts[i]);
        for (uint32_t k = 1; k <= counts[i]; k++) {
            pack_optional_flag(&built, "absent", false);
            pack_optional_unsigned(&built, "n", k);
            pack_pair_unsigned(&expected, "n", k);
        }

        assert_int_equal(counted_close(inner), counts[i]);
        assert_int_equal(counted_close(outer), 1);
        assert_true(bytes_equal(buffer_bytes(&built), buffer_bytes(&expected)));
        buffer_done(&built);
        buffer_done(&expected);
    }
}

static void test_a_key_without_a_value_fails_the_buffer(void **state)
{
    struct buffer out = {0};
    (void)state;
    const struct counted map = counted_map(&out);
    pack_text(&out, "key");
    counted_close(map);
    assert_true(out.is_failed);
    buffer_done(&out);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_wrong_options_are_rejected),
        cmocka_unit_test(test_an_option_knows_its_operations_and_its_version),
        cmocka_unit_test(test_counting_gives_the_bytes_of_a_known_count),
        cmocka_unit_test(test_a_key_without_a_value_fails_the_buffer),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
