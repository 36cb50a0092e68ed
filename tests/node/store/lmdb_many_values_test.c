/* More encoded values than a snapshot has buckets or the scrub has in a piece, and values at each
 * size at which the stored form changes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/store/lmdb/encoded_row.h"
#include "proto/messages/peer_messages.h"
#include "tests/node/store/subject.h"
#include "tests/sim/world/random.h"

enum { DOCUMENTS = 4000, PARTITION = 1 };

static struct subject store;
static const struct rows_port *const rows = &store.rows;
static struct arena arena;
static struct random draws;
static struct row_write documents[DOCUMENTS];
static uint64_t last_index;

static int setup(void **state)
{
    (void)state;
    random_seed(&draws, 1);
    arena = (struct arena){.limit = SIZE_MAX / 2};
    subject_open(&store, true);
    return 0;
}

static int teardown(void **state)
{
    (void)state;
    subject_close(&store);
    arena_done(&arena);
    return 0;
}

static void flush(uint32_t partition, const struct row_write *writes, size_t count)
{
    const struct rows_mark mark = {.index = ++last_index, .term = 1};
    assert_int_equal(rows->flush(rows->self, partition, &mark, writes, count, NULL), PAWL_OK);
}

static void encoding_enable(void)
{
    const struct msg_configuration configuration = {.level = RELEASE_LEVEL};
    const struct row_write write = {
        .table = TABLE_META,
        .key = BYTES_LITERAL(CONFIGURATION_KEY),
        .value = codec_encode_in(&arena, &schema_configuration, &configuration)};
    flush(0, &write, 1);
}

/* The value is zero after its first `random_bytes`. */
static struct row_write row_make(enum row_table table, uint32_t number, size_t size,
                                 size_t random_bytes)
{
    uint8_t *key = arena_alloc(&arena, 4), *value = arena_alloc(&arena, size);
    be32_put(key, number);
    random_fill(&draws, value, random_bytes);
    return (struct row_write){
        .table = (uint8_t)table, .key = bytes_of(key, 4), .value = bytes_of(value, size)};
}

/* Both tables have the same keys. Every 50th document has parts. */
static void documents_write(void)
{
    for (uint32_t i = 0; i < DOCUMENTS; i++) {
        const enum row_table table = i < DOCUMENTS / 2 ? TABLE_VALUE : TABLE_EVENT;
        const size_t random_bytes = i % 50 == 0 ? 9000 : random_between(&draws, 8, 100);
        documents[i] = row_make(table, i % (DOCUMENTS / 2), random_bytes + 700, random_bytes);
    }
    flush(PARTITION, documents, DOCUMENTS);
}

static struct rows_snapshot *snapshot_open(void)
{
    struct rows_snapshot *snapshot;
    assert_int_equal(rows->snapshot_open(rows->self, PARTITION, &snapshot), PAWL_OK);
    return snapshot;
}

static const uint8_t *checked_get(struct rows_snapshot *snapshot, const struct row_write *written)
{
    struct bytes value;
    assert_int_equal(rows->get(rows->self, snapshot, written->table, written->key, &value),
                     PAWL_OK);
    assert_true(bytes_equal(value, written->value));
    return value.data;
}

/* Checks the rows, and returns how many of them are stored encoded. */
static size_t encoded_count(const struct row_write *written, size_t count)
{
    struct rows_snapshot *snapshot = snapshot_open();
    for (size_t i = 0; i < count; i++)
        (void)checked_get(snapshot, &written[i]);

    const size_t decoded_count = rows_decoded_mark(rows, snapshot);
    rows->snapshot_close(rows->self, snapshot);
    return decoded_count;
}

/* The model is a stack of the documents that are decoded. */
static void a_snapshot_decodes_each_value_once_until_it_is_released(void **state)
{
    static const uint8_t *addresses[DOCUMENTS];
    static size_t stack[DOCUMENTS];
    size_t height = 0;
    (void)state;
    encoding_enable();
    documents_write();
    struct rows_snapshot *snapshot = snapshot_open();

    for (int round = 0; round < 8; round++) {
        for (int i = 0; i < DOCUMENTS; i++) {
            const size_t number = random_below(&draws, DOCUMENTS);
            const uint8_t *address = checked_get(snapshot, &documents[number]);
            if (addresses[number] == NULL) {
                addresses[number] = address;
                stack[height++] = number;
            }
            assert_ptr_equal(address, addresses[number]);
            assert_int_equal(rows_decoded_mark(rows, snapshot), height);
        }

        const size_t kept = round == 3 ? 0 : random_below(&draws, height);
        rows_decoded_release(rows, snapshot, kept);
        while (height > kept)
            addresses[stack[--height]] = NULL;
    }
    rows->snapshot_close(rows->self, snapshot);
}

static void one_round_of_the_scrub_converts_the_rows_of_all_pieces(void **state)
{
    size_t pieces = 0;
    (void)state;
    documents_write();
    encoding_enable();
    assert_int_equal(encoded_count(documents, DOCUMENTS), 0);

    for (bool is_over = false; !is_over; pieces++)
        assert_int_equal(rows->scrub(rows->self, PARTITION, pieces == 0, 500000, &is_over, NULL),
                         PAWL_OK);

    assert_true(pieces > 4);
    assert_int_equal(encoded_count(documents, DOCUMENTS), DOCUMENTS);
}

static void the_table_and_the_size_decide_what_is_encoded(void **state)
{
    static const struct {
        enum row_table table;
        size_t size, encoded;
    } cases[] = {{TABLE_VALUE, 512, 0},     {TABLE_VALUE, 513, 1},      {TABLE_EVENT, 512, 0},
                 {TABLE_EVENT, 513, 1},     {TABLE_JOURNAL, 4064, 0},   {TABLE_JOURNAL, 4065, 1},
                 {TABLE_INSTANCE, 9000, 0}, {TABLE_DEFINITION, 9000, 0}};
    (void)state;
    encoding_enable();

    for (uint32_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct row_write write = row_make(cases[i].table, i, cases[i].size, 8);
        flush(PARTITION, &write, 1);
        assert_int_equal(encoded_count(&write, 1), cases[i].encoded);
    }
}

static void values_survive_at_every_size_around_the_end_of_a_part(void **state)
{
    uint32_t count = 0;
    (void)state;
    for (size_t end = ENCODED_PART_BYTES; end <= 3 * (size_t)ENCODED_PART_BYTES;
         end += ENCODED_PART_BYTES)
        for (size_t size = end - 64; size <= end + 2; size++, count += 2) {
            documents[count] = row_make(TABLE_VALUE, count, size, size);
            documents[count + 1] = row_make(TABLE_VALUE, count + 1, 2 * size, size);
        }

    /* The number of a part needs more than one byte. */
    documents[count] = row_make(TABLE_VALUE, count, 3 << 20, 2 << 20);
    count++;

    encoding_enable();
    flush(PARTITION, documents, count);
    subject_reopen(&store);
    assert_int_equal(encoded_count(documents, count), count);
}

static void a_part_is_intact_only_in_its_own_value_and_position(void **state)
{
    enum { SIZE = 300 * ENCODED_PART_BYTES };
    struct encoded_row row = {.sum_key = &subject_sum_key,
                              .place = {0, TABLE_VALUE, BYTES_LITERAL("key")}};
    struct encoded_row other = row;
    struct row_codec codec = {.body = NULL};
    uint8_t piece[ENCODED_PIECE_BYTES_MAX];
    (void)state;
    (void)encoded_row_make(&other, row_make(TABLE_VALUE, 0, SIZE, SIZE).value, &codec);
    const struct bytes body =
        encoded_row_make(&row, row_make(TABLE_VALUE, 0, SIZE, SIZE).value, &codec);
    const struct bytes part = encoded_part_write(&row, body, 1, piece);

    for (uint32_t number = 0; number < 300; number++)
        assert_int_equal(encoded_part_is_intact(&row, number, part), number == 1);
    assert_false(encoded_part_is_intact(&other, 1, part));
    assert_false(encoded_part_is_intact(&row, 1, bytes_of(part.data, part.size - 1)));
    row_codec_done(&codec);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_snapshot_decodes_each_value_once_until_it_is_released),
        TEST(one_round_of_the_scrub_converts_the_rows_of_all_pieces),
        TEST(the_table_and_the_size_decide_what_is_encoded),
        TEST(values_survive_at_every_size_around_the_end_of_a_part),
        TEST(a_part_is_intact_only_in_its_own_value_and_position),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
