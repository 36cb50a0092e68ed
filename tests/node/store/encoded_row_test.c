/* The bytes of encoded rows as release 0.5.0 stores them. They must never change. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/store/lmdb/encoded_row.h"

enum { PART_BYTES = 4064, PART_COUNT = 2, TAIL_BYTES_MAX = 4040, REPEATED_BYTES = 1000 };

static struct encoded_row row_empty(void)
{
    static const struct rows_sum_key sum_key = {"a cluster"};
    return (struct encoded_row){.sum_key = &sum_key,
                                .place = {1, TABLE_VALUE, BYTES_LITERAL("key")}};
}

/* zstd cannot compress these bytes, so their stored form does not depend on its version. */
static void fill_with_noise(uint8_t *value, size_t size)
{
    uint32_t state = 1;
    for (size_t i = 0; i < size; i++) {
        state = state * 1664525U + 1013904223U;
        value[i] = (uint8_t)(state >> 24);
    }
}

static void test_a_split_value_has_the_released_bytes(void **state)
{
    (void)state;
    static const uint8_t head[] = {0xc3, 0x1f, 0x00, 0x00, 0xc3, 0x1f, 0x00, 0x00, 0xe4, 0xab, 0x1b,
                                   0x3a, 0x35, 0xa3, 0xa9, 0x61, 0x58, 0x95, 0xc0, 0x0c, 0xf8, 0xa0,
                                   0x46, 0xef, 0xe4, 0x03, 0x6a, 0xc0, 0x08, 0x18, 0x5d, 0x1a, 0x6b,
                                   0xeb, 0x03, 0x40, 0x02, 0xe4, 0x19, 0x15, 0xf4, 0x94, 0x92};
    static const uint8_t seals[PART_COUNT][ROW_DIGEST_BYTES] = {
        {0x8e, 0x12, 0x78, 0xcc, 0x38, 0x00, 0xed, 0xca, 0xf6, 0xfb, 0x03, 0x75, 0xfd, 0x49, 0xfa,
         0x77},
        {0x4e, 0x4d, 0x25, 0x75, 0xde, 0x0d, 0x7a, 0xe6, 0x4e, 0x31, 0xb2, 0x38, 0x2b, 0x49, 0x0f,
         0x03}};
    uint8_t value[PART_COUNT * PART_BYTES + 3], piece[ENCODED_PIECE_BYTES_MAX];
    struct encoded_row row = row_empty();
    struct row_codec codec = {.body = NULL};
    fill_with_noise(value, sizeof value);

    const struct bytes body = encoded_row_make(&row, bytes_of(value, sizeof value), &codec);
    assert_int_equal(encoded_head_write(&row, piece).size, sizeof head);
    assert_memory_equal(piece, head, sizeof head);
    assert_int_equal(encoded_part_count(&row), PART_COUNT);

    for (uint32_t number = 0; number < PART_COUNT; number++) {
        const uint8_t key[] = {5, 'k', 'e', 'y', 0, 0, 0, (uint8_t)number};
        assert_true(bytes_equal(encoded_part_key(&row, number, piece), bytes_of(key, sizeof key)));

        const struct bytes part = encoded_part_write(&row, body, number, piece);
        assert_int_equal(part.size, PART_BYTES + ROW_DIGEST_BYTES);
        assert_memory_equal(piece, value + (size_t)number * PART_BYTES, PART_BYTES);
        assert_memory_equal(piece + PART_BYTES, seals[number], ROW_DIGEST_BYTES);
    }
    row_codec_done(&codec);
}

/* The number of parts is not stored, so a reader must divide a body as its writer did. */
static void test_a_body_is_divided_at_the_released_sizes(void **state)
{
    (void)state;
    for (uint32_t count = 0; count <= PART_COUNT; count++) {
        struct encoded_row row = {.body_bytes = count * PART_BYTES + TAIL_BYTES_MAX};
        assert_int_equal(encoded_part_count(&row), count);
        row.body_bytes++;
        assert_int_equal(encoded_part_count(&row), count + 1);
    }
}

static void test_a_released_compressed_value_is_read(void **state)
{
    (void)state;
    static const uint8_t head[] = {
        0xe8, 0x03, 0x00, 0x00, 0x13, 0x00, 0x00, 0x00, 0x28, 0xb5, 0x2f, 0xfd, 0x60, 0xe8, 0x02,
        0x4d, 0x00, 0x00, 0x10, 0x78, 0x78, 0x01, 0x00, 0xe3, 0x2b, 0x80, 0x05, 0xd8, 0x66, 0x84,
        0x63, 0x2d, 0x21, 0x58, 0x71, 0x62, 0xae, 0xa4, 0x25, 0xfb, 0x86, 0xa8, 0x02, 0xd0, 0xf0,
        0x63, 0x23, 0x85, 0x95, 0x95, 0x6b, 0xc9, 0x60, 0x00, 0xde, 0xff, 0x89, 0xf6, 0xc0};
    const struct part_source no_parts = {NULL, NULL};
    uint8_t value[REPEATED_BYTES], expected[REPEATED_BYTES];
    struct encoded_row row = row_empty();
    struct row_codec codec = {.body = NULL};
    memset(expected, 'x', sizeof expected);

    assert_true(encoded_head_open(&row, bytes_of(head, sizeof head)));
    assert_int_equal(row.value_bytes, sizeof value);
    assert_int_equal(encoded_row_read(&row, &no_parts, &codec, value), PAWL_OK);
    assert_memory_equal(value, expected, sizeof value);
    row_codec_done(&codec);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_split_value_has_the_released_bytes),
        cmocka_unit_test(test_a_body_is_divided_at_the_released_sizes),
        cmocka_unit_test(test_a_released_compressed_value_is_read),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
