/* A backup is made while entries are applied; what it restores is the cluster as of one of them.
 * Whatever byte of it is changed, and wherever it is cut off, it is refused. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cmocka.h>

#include "node/backup/block.h"
#include "node/backup/load.h"
#include "node/backup/make.h"
#include "node/store/net_change.h"
#include "node/store/rows_map.h"
#include "node/store/rows_sum.h"
#include "proto/messages/peer_messages.h"

enum { KEYS = 41, ENTRIES_MAX = 4000, VALUE_BYTES = 300 };

static const struct id128 cluster = {{7}}, other_cluster = {{8}};

struct world {
    struct rows_map *map;
    struct rows_port rows;
    struct arena arena;
    struct bytes payloads[ENTRIES_MAX];
    bool is_there[KEYS];
    uint64_t last_index;
    uint32_t next_version; /* the cluster version from the second chunk on; 0: none */
    struct rows_sum sums[ENTRIES_MAX][TABLE_COUNT]; /* after each entry */
};

static struct rows_map *map_of(struct id128 id)
{
    struct rows_map *map = rows_map_new(
        &(struct rows_map_options){.partition_count = 1, .sum_key = rows_sum_key_of(id)});
    assert_non_null(map);
    return map;
}

static void sums_of(const struct rows_port *rows, struct rows_sum sums_out[TABLE_COUNT])
{
    struct rows_snapshot *snapshot;
    assert_int_equal(rows->snapshot_open(rows->self, 0, &snapshot), PAWL_OK);
    assert_int_equal(rows->sums(rows->self, snapshot, sums_out), PAWL_OK);
    rows->snapshot_close(rows->self, snapshot);
}

static void write_apply(struct world *world, struct row_write write)
{
    const uint64_t index = ++world->last_index;
    const struct entry entry = {.clock_us = index, .writes = &write, .write_count = 1};
    const struct rows_mark mark = {.index = index, .term = 3, .clock_us = index};
    struct buffer payload = {0};
    entry_encode(&entry, &payload);
    world->payloads[index] = arena_copy(&world->arena, buffer_bytes(&payload));
    buffer_done(&payload);
    assert_int_equal(world->rows.flush(world->rows.self, 0, &mark, &write, 1, NULL), PAWL_OK);
    sums_of(&world->rows, world->sums[index]);
}

static void version_set(struct world *world, uint32_t version)
{
    const struct msg_configuration configuration = {
        .voters_wanted = 1, .last_node = 1, .level = version};
    write_apply(world,
                (struct row_write){.table = TABLE_META,
                                   .key = BYTES_LITERAL(CONFIGURATION_KEY),
                                   .value = codec_encode_in(&world->arena, &schema_configuration,
                                                            &configuration)});
}

static void apply_entry(struct world *world)
{
    const uint64_t index = world->last_index + 1;
    const size_t at = (size_t)(index * 7 % KEYS);
    uint8_t key[8], value[VALUE_BYTES];
    be64_put(key, at);
    for (size_t i = 0; i < sizeof value; i++)
        value[i] = (uint8_t)(index * i >> 3);
    const bool is_new = !world->is_there[at];
    world->is_there[at] = is_new || index % 3 != 0;
    struct row_write write = {.table = TABLE_VALUE,
                              .is_new = is_new,
                              .is_deleted = !world->is_there[at],
                              .key = bytes_of(key, sizeof key),
                              .value = bytes_of(value, world->is_there[at] ? sizeof value : 0)};
    write_apply(world, write);
}

/* Every piece is made of the bytes that came with the one before. */
static void make(struct world *world, struct buffer *file)
{
    const struct backup_about about = {.cluster = cluster, .piece_bytes = 3000};
    struct buffer kept = {0};
    bool is_over = false;
    while (!is_over) {
        struct arena arena = {0};
        struct backup_place place;
        assert_int_equal(backup_place_read(buffer_bytes(&kept), &arena, &place, NULL), PAWL_OK);
        if (backup_wants_entries(&place)) {
            const uint64_t left = place.newest_index - place.entry_index;
            assert_int_equal(backup_make_entries(&place, &world->payloads[place.entry_index + 1],
                                                 left < 2 ? 1 : 2, file),
                             PAWL_OK);
        } else {
            assert_int_equal(backup_make_rows(&world->rows, &about, &place, &arena, file), PAWL_OK);
        }
        buffer_reset(&kept);
        codec_encode(&schema_backup_place, &place, &kept);
        assert_false(kept.is_failed);
        is_over = place.is_over;
        arena_done(&arena);
        if (world->next_version != 0)
            version_set(world, world->next_version);
        for (int i = 0; i < 3; i++)
            apply_entry(world);
    }
    buffer_done(&kept);
}

static enum pawl_error load(struct bytes file, const struct rows_port *rows,
                            struct backup_content *content_out)
{
    struct arena arena = {0};
    const int fd = memfd_create("backup", MFD_CLOEXEC);
    assert_int_equal(write(fd, file.data, file.size), file.size);
    assert_int_equal(lseek(fd, 0, SEEK_SET), 0);
    const enum pawl_error error = backup_load(fd, rows, &arena, content_out, NULL);
    close(fd);
    arena_done(&arena);
    return error;
}

static int setup(void **state)
{
    static struct world world;
    world = (struct world){.map = map_of(cluster)};
    world.rows = rows_map_port(world.map);
    for (int i = 0; i < 60; i++)
        apply_entry(&world);
    *state = &world;
    return 0;
}

static int teardown(void **state)
{
    struct world *world = *state;
    rows_map_free(world->map);
    arena_done(&world->arena);
    return 0;
}

static void test_backup_is_as_of_one_entry_in_a_cluster_of_another_id_too(void **state)
{
    struct world *world = *state;
    const struct id128 ids[] = {cluster, other_cluster};
    struct buffer file = {0};
    make(world, &file);
    for (size_t i = 0; i < 2; i++) {
        struct rows_map *map = map_of(ids[i]);
        const struct rows_port rows = rows_map_port(map);
        struct backup_content content;
        struct rows_sum sums[TABLE_COUNT];
        assert_int_equal(load(buffer_bytes(&file), &rows, &content), PAWL_OK);
        assert_int_equal(content.head.first_index, 60);
        assert_int_equal(content.file_bytes, file.size);
        assert_true(content.end.entry_count > 0);
        sums_of(&rows, sums);
        for (size_t table = 0; table < TABLE_COUNT; table++)
            assert_int_equal(rows_sum_equal(&sums[table], &world->sums[content.mark.index][table]),
                             i == 0 || sums[table].count == 0);
        rows_map_free(map);
    }
    buffer_done(&file);
}

static size_t head_count(struct bytes file)
{
    size_t count = 0;
    for (size_t at = 0; at < file.size; at += 24 + le32_get(file.data + at + 8))
        count += le32_get(file.data + at + 4) == BLOCK_HEAD;
    return count;
}

/* A version that rises during the backup gets a second head. */
static void test_backup_records_its_cluster_version(void **state)
{
    static const struct {
        uint32_t first, last;
        size_t head_count;
    } cases[] = {{OLDEST_LEVEL, OLDEST_LEVEL, 1}, {OLDEST_LEVEL, RELEASE_LEVEL, 2}};
    struct world *world = *state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct rows_map *map = map_of(cluster);
        const struct rows_port rows = rows_map_port(map);
        struct backup_content content;
        struct buffer file = {0};
        version_set(world, cases[i].first);
        world->next_version = cases[i].last;
        make(world, &file);
        assert_int_equal(load(buffer_bytes(&file), &rows, &content), PAWL_OK);
        assert_int_equal(content.mark.version, cases[i].last);
        assert_int_equal(content.head.format, BACKUP_FORMAT);
        assert_int_equal(head_count(buffer_bytes(&file)), cases[i].head_count);
        buffer_done(&file);
        rows_map_free(map);
    }
}

static void test_backup_of_a_later_cluster_version_is_rejected(void **state)
{
    struct world *world = *state;
    world->next_version = RELEASE_LEVEL + 1;
    for (uint32_t first = RELEASE_LEVEL; first <= world->next_version; first++) {
        struct backup_content content;
        struct buffer file = {0};
        version_set(world, first);
        make(world, &file);
        assert_int_equal(load(buffer_bytes(&file), NULL, &content), PAWL_E_UNSUPPORTED);
        buffer_done(&file);
    }
}

/* All of the first and last blocks, and some places between them. */
static size_t next_place(size_t at, size_t size)
{
    const size_t edge = 80, rest = size - at;
    if (at < edge || rest <= edge)
        return at + 1;
    return at + (rest - edge < size / 40 ? rest - edge : size / 40);
}

static void test_backup_with_any_bit_changed_is_refused(void **state)
{
    struct buffer file = {0};
    make(*state, &file);
    for (size_t at = 0; at < file.size; at = next_place(at, file.size)) {
        struct backup_content content;
        file.data[at] ^= (uint8_t)(1 << at % 8);
        assert_int_equal(load(buffer_bytes(&file), NULL, &content), PAWL_E_CORRUPT);
        file.data[at] ^= (uint8_t)(1 << at % 8);
    }
    buffer_done(&file);
}

static void test_backup_cut_off_anywhere_is_refused(void **state)
{
    struct buffer file = {0};
    struct backup_content content;
    make(*state, &file);
    assert_int_equal(load(buffer_bytes(&file), NULL, &content), PAWL_OK);
    for (size_t size = 0; size < file.size; size = next_place(size, file.size))
        assert_int_equal(load(bytes_of(file.data, size), NULL, &content), PAWL_E_CORRUPT);
    buffer_append(&file, "", 1);
    assert_int_equal(load(buffer_bytes(&file), NULL, &content), PAWL_E_CORRUPT);
    buffer_done(&file);
}

/* It comes back from a client, who may say anything. */
static void test_backup_place_that_was_never_given_out_is_refused(void **state)
{
    static const struct backup_place places[] = {
        {.first_index = 5, .newest_index = 9, .table = TABLE_COUNT, .entry_index = 5},
        {.has_begun = true, .first_index = 9, .newest_index = 5},
        {.has_begun = true, .newest_index = 9, .table = TABLE_COUNT + 1, .entry_index = 5},
        {.has_begun = true, .first_index = 5, .newest_index = 9, .table = TABLE_COUNT},
        {.has_begun = true, .newest_index = 9, .table = TABLE_COUNT, .entry_index = 9},
        {.has_begun = true, .is_over = true, .newest_index = 9},
    };
    (void)state;
    for (size_t i = 0; i < sizeof places / sizeof places[0]; i++) {
        struct arena arena = {0};
        struct buffer bytes = {0};
        struct backup_place place;
        codec_encode(&schema_backup_place, &places[i], &bytes);
        assert_int_equal(backup_place_read(buffer_bytes(&bytes), &arena, &place, NULL),
                         PAWL_E_INVALID);
        buffer_done(&bytes);
        arena_done(&arena);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            test_backup_is_as_of_one_entry_in_a_cluster_of_another_id_too, setup, teardown),
        cmocka_unit_test_setup_teardown(test_backup_with_any_bit_changed_is_refused, setup,
                                        teardown),
        cmocka_unit_test(test_backup_place_that_was_never_given_out_is_refused),
        cmocka_unit_test_setup_teardown(test_backup_cut_off_anywhere_is_refused, setup, teardown),
        cmocka_unit_test_setup_teardown(test_backup_records_its_cluster_version, setup, teardown),
        cmocka_unit_test_setup_teardown(test_backup_of_a_later_cluster_version_is_rejected, setup,
                                        teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
