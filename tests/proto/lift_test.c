/* Which members of a large value are lifted, and that they come back unchanged. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/base/random.h"
#include "proto/large/parcel.h"
#include "proto/large/summary.h"

enum { KIB = 1 << 10, MIB = 1 << 20 };

static void text_pack(struct buffer *out, char letter, uint32_t size)
{
    pack_string_head(out, size);
    if (size > 0)
        memset(buffer_extend(out, size), letter, size);
}

static void pair_pack(struct buffer *out, const char *key, uint32_t size)
{
    pack_text(out, key);
    text_pack(out, key[0], size);
}

static size_t fetch_count;

static enum pawl_error from_parcel(void *user, const struct value_handle *handle,
                                   struct buffer *out, struct pawl_diag *diag)
{
    const struct parcel *parcel = user;
    (void)diag;
    fetch_count++;
    for (size_t i = 0; i < parcel->count; i++)
        if (memcmp(parcel->members[i]->handle.id, handle->id, MEMBER_ID_BYTES) == 0)
            buffer_append(out, parcel->members[i]->value.data, parcel->members[i]->value.size);
    return PAWL_OK;
}

static void assert_restores(struct lifting *lifting, struct bytes stored, struct bytes whole)
{
    struct buffer restored = {0};
    fetch_count = 0;
    assert_int_equal(value_whole_size(stored), whole.size);
    assert_int_equal(value_restore(stored, from_parcel, &lifting->parcel, &restored, NULL),
                     PAWL_OK);
    assert_true(bytes_equal(buffer_bytes(&restored), whole));
    assert_int_equal(fetch_count, lifting->parcel.count);
    buffer_done(&restored);
}

static struct bytes lift(struct lifting *lifting, const struct buffer *value)
{
    struct bytes stored = buffer_bytes(value);
    assert_int_equal(lifting_take(lifting, &stored, NULL), PAWL_OK);
    assert_true(stored.size <= (value->size > VALUE_BYTES_MAX ? LIFT_KEPT_BYTES : value->size));
    assert_restores(lifting, stored, buffer_bytes(value));
    return stored;
}

static enum value_kind kind_at(struct bytes map, const char *key)
{
    return value_kind_of(value_map_part(map, bytes_string(key)));
}

static void test_only_a_value_beyond_the_limit_is_lifted(void **state)
{
    (void)state;
    for (uint32_t excess = 0; excess < 2; excess++) {
        struct lifting lifting = {0};
        struct buffer value = {0};
        text_pack(&value, 'x', VALUE_BYTES_MAX - 5 + excess);
        assert_int_equal(value_kind_of(lift(&lifting, &value)),
                         excess ? VALUE_HANDLE : VALUE_STRING);
        lifting_done(&lifting);
        buffer_done(&value);
    }
}

static void test_small_members_stay_readable_beside_large_ones(void **state)
{
    (void)state;
    struct lifting lifting = {0};
    struct buffer value = {0};
    pack_map(&value, 4);
    pair_pack(&value, "status", 10);
    pair_pack(&value, "rest", MIB);
    pack_text(&value, "data");
    pack_map(&value, 2);
    pair_pack(&value, "rows", MIB);
    pair_pack(&value, "team", 2 * KIB);
    pair_pack(&value, "notes", 40 * KIB);

    const struct bytes stored = lift(&lifting, &value);
    const struct bytes data = value_map_part(stored, BYTES_LITERAL("data"));
    assert_int_equal(kind_at(stored, "status"), VALUE_STRING);
    assert_int_equal(kind_at(stored, "notes"), VALUE_STRING);
    assert_int_equal(kind_at(stored, "rest"), VALUE_HANDLE);
    assert_int_equal(kind_at(data, "rows"), VALUE_HANDLE);
    assert_int_equal(kind_at(data, "team"), VALUE_STRING);
    assert_int_equal(lifting.parcel.count, 1); /* both are the same letters */
    lifting_done(&lifting);
    buffer_done(&value);
}

static void tree_pack(struct buffer *out, uint64_t *random, uint32_t size, uint32_t depth)
{
    static const uint32_t widths[] = {1, 1, 2, 3, 16, 17, 64, 65, 300};
    const uint64_t drawn = random_next(random);
    const uint32_t count = widths[drawn % (sizeof widths / sizeof *widths)];
    if (depth == 12 || size < 500 || (drawn >> 8) % 6 == 0) {
        text_pack(out, (char)('a' + (drawn >> 16) % 26), size);
        return;
    }

    const bool is_map = (drawn >> 24) % 3 > 0, is_even = (drawn >> 32) % 2 == 0;
    (is_map ? pack_map : pack_array)(out, count);
    for (uint32_t i = 0; i < count; i++) {
        char key[16];
        snprintf(key, sizeof key, "%u", i);
        if (is_map)
            pack_text(out, key);
        const uint32_t part = is_even || i + 1 == count ? size / (count - i) : size / 2;
        tree_pack(out, random, part, depth + 1);
        size -= part;
    }
}

static void test_any_shape_shrinks_and_comes_back(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 40; seed++) {
        struct lifting lifting = {0};
        struct buffer value = {0};
        tree_pack(&value, &(uint64_t){seed}, MIB + 1, 0);
        (void)lift(&lifting, &value);
        assert_in_range(lifting.parcel.count, 1, LIFT_MEMBERS_MAX);
        lifting_done(&lifting);
        buffer_done(&value);
    }
}

static void test_a_summary_is_data_in_an_output_and_an_error_in_an_input(void **state)
{
    (void)state;
    struct lifting first = {0}, second = {0};
    struct buffer value = {0}, shown = {0};
    pack_map(&value, 1);
    pair_pack(&value, "rows", 2 * MIB);
    summaries_pack(&shown, lift(&first, &value));

    struct value_handle handle;
    assert_true(summary_read(value_map_part(buffer_bytes(&shown), BYTES_LITERAL("rows")), &handle));
    assert_int_equal(handle.kind, VALUE_STRING);
    assert_int_equal(handle.length, 2 * MIB);

    assert_true(bytes_equal(lift(&second, &shown), buffer_bytes(&shown)));
    assert_int_equal(lifting_take_given(&second, &(struct bytes){shown.data, shown.size}, NULL),
                     PAWL_E_INVALID);

    struct bytes relayed = buffer_bytes(&shown);
    second.relayed = &first.parcel;
    assert_int_equal(lifting_take_given(&second, &relayed, NULL), PAWL_OK);
    assert_restores(&second, relayed, buffer_bytes(&value));
    lifting_done(&first);
    lifting_done(&second);
    buffer_done(&value);
    buffer_done(&shown);
}

static void turn_pack(struct buffer *out, const char *command, uint32_t count, uint32_t size)
{
    pack_map(out, 1);
    pack_text(out, "events");
    pack_array(out, count);
    for (uint32_t i = 0; i < count; i++) {
        pack_map(out, 2);
        pack_pair_string(out, "command", bytes_string(command));
        pair_pack(out, "arguments", size + i);
    }
}

static void test_the_values_of_a_turn_are_lifted_until_it_fits(void **state)
{
    (void)state;
    static const struct {
        const char *command;
        uint32_t count, size;
        int member_count; /* -1: the turn is rejected */
    } cases[] = {{"step", 2, 400 * KIB, 0},
                 {"step", 3, 400 * KIB, 3},
                 {"child", 2, MIB, 2},
                 {"signal", 1, MIB, -1}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct lifting lifting = {0};
        struct buffer whole = {0};
        turn_pack(&whole, cases[i].command, cases[i].count, cases[i].size);
        struct bytes turn = buffer_bytes(&whole);
        assert_int_equal(lifting_shrink_turn(&lifting, &turn, NULL), PAWL_OK);
        assert_int_equal(lifting_seal(&lifting, &turn, NULL), PAWL_OK);

        if (cases[i].member_count < 0) {
            assert_int_equal(value_kind_of(turn), VALUE_STRING);
        } else {
            assert_int_equal(lifting.parcel.count, cases[i].member_count);
            assert_restores(&lifting, turn, buffer_bytes(&whole));
        }
        lifting_done(&lifting);
        buffer_done(&whole);
    }
}

static enum pawl_error from_garbage(void *user, const struct value_handle *handle,
                                    struct buffer *out, struct pawl_diag *diag)
{
    (void)user, (void)diag;
    fetch_count++;
    memset(buffer_extend(out, handle->size), 1, handle->size); /* many values instead of one */
    return PAWL_OK;
}

static void test_restoring_rejects_garbage_and_too_much(void **state)
{
    (void)state;
    struct buffer stored = {0}, out = {0};
    pack_handle(&stored, &(struct value_handle){.kind = VALUE_ARRAY, .size = KIB});
    assert_int_equal(value_restore(buffer_bytes(&stored), from_garbage, NULL, &out, NULL),
                     PAWL_E_CORRUPT);

    buffer_reset(&stored);
    pack_array(&stored, 4);
    for (int i = 0; i < 4; i++)
        pack_handle(&stored, &(struct value_handle){.kind = VALUE_ARRAY, .size = 64 * MIB});
    fetch_count = 0;
    assert_int_equal(value_restore(buffer_bytes(&stored), from_garbage, NULL, &out, NULL),
                     PAWL_E_LIMIT);
    assert_int_equal(fetch_count, 0);
    buffer_done(&stored);
    buffer_done(&out);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_a_value_beyond_the_limit_is_lifted),
        cmocka_unit_test(test_small_members_stay_readable_beside_large_ones),
        cmocka_unit_test(test_any_shape_shrinks_and_comes_back),
        cmocka_unit_test(test_a_summary_is_data_in_an_output_and_an_error_in_an_input),
        cmocka_unit_test(test_the_values_of_a_turn_are_lifted_until_it_fits),
        cmocka_unit_test(test_restoring_rejects_garbage_and_too_much),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
