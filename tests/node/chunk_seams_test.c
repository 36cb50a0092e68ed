/* A scan of a backup finds a text anywhere in a large member. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "node/offline/chunk_seams.h"
#include "workflow/rows/values/member_row.h"

enum { CHUNK_COUNT = 3 };

static const char wanted[] = "the ID of a file";

static enum pawl_error count_add(void *count, const struct row_write *row)
{
    const size_t size = sizeof wanted - 1;
    for (size_t at = 0; at + size <= row->value.size; at++)
        *(int *)count += row->value.data[at] == 't' && !memcmp(row->value.data + at, wanted, size);
    return PAWL_OK;
}

static int found_count(size_t offset, const uint32_t order[CHUNK_COUNT])
{
    static uint8_t member[2 * CHUNK_PLAIN_BYTES + 100];
    static const uint8_t id[MEMBER_ID_BYTES] = {1};
    memset(member, 'x', sizeof member);
    memcpy(member + offset, wanted, sizeof wanted - 1);

    struct chunk_seams seams = {0};
    struct arena arena = {0};
    int count = 0;
    for (size_t i = 0; i < CHUNK_COUNT; i++) {
        struct buffer chunk = {0};
        chunk_compress(member_piece(bytes_of(member, sizeof member), order[i]), &chunk);
        const struct row_write row = {.table = TABLE_CHUNK,
                                      .key = key_chunk(&arena, id, order[i]),
                                      .value = buffer_bytes(&chunk)};
        assert_int_equal(chunk_seams_visit(&seams, &row, count_add, &count), PAWL_OK);
        buffer_done(&chunk);
    }
    chunk_seams_done(&seams);
    arena_done(&arena);
    return count;
}

static void test_a_text_is_found_inside_and_across_chunks_in_any_order(void **)
{
    static const uint32_t orders[][CHUNK_COUNT] = {{0, 1, 2}, {2, 1, 0}, {2, 0, 1}};
    static const size_t offsets[] = {0, CHUNK_PLAIN_BYTES / 2, CHUNK_PLAIN_BYTES - 1,
                                     2 * CHUNK_PLAIN_BYTES - 8};
    for (size_t i = 0; i < sizeof orders / sizeof *orders; i++)
        for (size_t j = 0; j < sizeof offsets / sizeof *offsets; j++)
            assert_int_equal(found_count(offsets[j], orders[i]), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_text_is_found_inside_and_across_chunks_in_any_order),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
