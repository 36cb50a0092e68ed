/* What a node makes of a log that it opens. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "node/replica/replica.h"
#include "node/store/rows_map.h"
#include "tests/sim/world/disk.h"

enum { ENTRIES = 3 };

static void append(struct wal *wal, const struct wal_record *record)
{
    assert_int_equal(wal_append(wal, record), PAWL_OK);
}

/* Restore a node whose log has its term and these entries. */
static enum pawl_error restore(uint64_t node_term, const uint64_t terms[ENTRIES], uint8_t last_kind,
                               struct pawl_diag *diag)
{
    struct sim_disk *disk = sim_disk_new(1);
    struct rows_map *map = rows_map_new(&(struct rows_map_options){.partition_count = 1});
    const struct rows_port rows = rows_map_port(map);
    const struct wal_options options = {
        .disk = sim_disk_port(disk), .node = 1, .salt = 1, .segment_bytes = 16384};
    struct arena arena = {0};
    struct wal_recovery recovery;
    struct wal *wal;
    assert_int_equal(wal_open(&options, &arena, &recovery, &wal, NULL), PAWL_OK);
    append(wal, &(struct wal_record){.kind = WAL_HARD_STATE, .term = node_term});
    for (size_t i = 0; i < ENTRIES; i++)
        append(wal, &(struct wal_record){
                        .kind = WAL_ENTRY,
                        .entry = {.index = i + 1,
                                  .term = terms[i],
                                  .kind = i + 1 < ENTRIES ? RAFT_ENTRY_NOOP : last_kind}});
    assert_int_equal(wal_sync(wal, NULL), PAWL_OK);
    wal_close(wal);
    assert_int_equal(wal_open(&options, &arena, &recovery, &wal, NULL), PAWL_OK);
    struct replica_restored restored;
    const enum pawl_error error = replica_restore(wal, &recovery, &rows, &arena, &restored, diag);
    wal_close(wal);
    arena_done(&arena);
    rows_map_free(map);
    sim_disk_free(disk);
    return error;
}

static void test_restore_of_a_log_that_cannot_be_says_which_entry(void **state)
{
    static const struct {
        uint64_t node_term, terms[ENTRIES];
        uint8_t last_kind;
        const char *says; /* NULL: the log is sound */
    } cases[] = {
        {2, {1, 1, 2}, RAFT_ENTRY_NOOP, NULL},
        {2, {1, 2, 1}, RAFT_ENTRY_NOOP, "entry 3 is invalid: its term is 1 after 2"},
        {2,
         {1, 3, 3},
         RAFT_ENTRY_NOOP,
         "entry 2 is invalid: its term is 3 after 1, and the node's term is 2"},
        {2, {1, 2, 2}, 9, "entry 3 is invalid"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct pawl_diag diag = {0};
        const enum pawl_error error =
            restore(cases[i].node_term, cases[i].terms, cases[i].last_kind, &diag);
        assert_int_equal(error, cases[i].says == NULL ? PAWL_OK : PAWL_E_CORRUPT);
        if (cases[i].says != NULL)
            assert_non_null(strstr(diag.text, cases[i].says));
    }
}

/* ---- starts that end anywhere, of a node that has lost something ---- */

enum { LOST_LOG = 1, LOST_STORE = 2, LIVES = 8 };

struct machine {
    struct sim_disk *disk;
    struct rows_map *rows;
    uint64_t salt;
};

/* One start up to where the node would begin to take part. */
static enum pawl_error start(struct machine *machine, bool has_begun,
                             struct replica_restored *restored_out, struct arena *arena)
{
    const struct wal_options options = {.disk = sim_disk_port(machine->disk),
                                        .node = 1,
                                        .salt = ++machine->salt,
                                        .segment_bytes = 4096,
                                        .spare_segments = 1,
                                        .has_begun = has_begun};
    const struct rows_port rows = rows_map_port(machine->rows);
    struct wal_recovery recovery;
    struct wal *wal;
    TRY(wal_open(&options, arena, &recovery, &wal, NULL));
    enum pawl_error error = replica_restore(wal, &recovery, &rows, arena, restored_out, NULL);
    wal_close(wal);
    return error;
}

/* It has voted in term 2, and acknowledged three entries, of which the store has the first
 * `flushed`. */
static struct machine machine_that_took_part(uint64_t seed, uint64_t flushed)
{
    struct machine machine = {.disk = sim_disk_new(seed),
                              .rows =
                                  rows_map_new(&(struct rows_map_options){.partition_count = 1})};
    const struct wal_options options = {
        .disk = sim_disk_port(machine.disk), .node = 1, .salt = 77, .segment_bytes = 4096};
    const struct rows_port rows = rows_map_port(machine.rows);
    const struct rows_mark mark = {.index = flushed, .term = 2};
    struct arena arena = {0};
    struct wal_recovery recovery;
    struct wal *wal;
    assert_int_equal(wal_open(&options, &arena, &recovery, &wal, NULL), PAWL_OK);
    append(wal, &(struct wal_record){.kind = WAL_HARD_STATE, .term = 2, .vote = 1});
    for (uint64_t i = 1; i <= ENTRIES; i++)
        append(wal,
               &(struct wal_record){.kind = WAL_ENTRY,
                                    .entry = {.index = i, .term = 2, .kind = RAFT_ENTRY_NOOP}});
    assert_int_equal(wal_sync(wal, NULL), PAWL_OK);
    wal_close(wal);
    arena_done(&arena);
    if (flushed > 0)
        assert_int_equal(rows.flush(rows.self, 0, &mark, NULL, 0, NULL), PAWL_OK);
    return machine;
}

static void lose_file(void *user, const char *name)
{
    char(*last)[64] = user;
    snprintf(*last, sizeof *last, "%s", name);
}

static void lose(struct machine *machine, unsigned what)
{
    const struct disk_port disk = sim_disk_port(machine->disk);
    for (char name[64]; (what & LOST_LOG) != 0;) {
        name[0] = '\0';
        assert_int_equal(disk.list(disk.self, lose_file, &name), 0);
        if (!sim_disk_lose(machine->disk, name))
            break;
    }
    if ((what & LOST_STORE) == 0)
        return;
    rows_map_free(machine->rows);
    machine->rows = rows_map_new(&(struct rows_map_options){.partition_count = 1});
}

/* Each life ends at the same call, until one gets through; then one that nothing ends. False: it
 * would vote although acknowledged entries are gone. */
static bool is_sound_after(struct machine *machine, uint64_t calls, bool is_power_cut)
{
    struct replica_restored restored = {0};
    struct arena arena = {0};
    for (int life = 0; life < LIVES; life++) {
        sim_disk_crash_after(machine->disk, calls);
        if (start(machine, true, &restored, &arena) == PAWL_OK)
            break;
        if (is_power_cut)
            sim_disk_crash(machine->disk);
        else
            sim_disk_heal(machine->disk);
    }
    sim_disk_heal(machine->disk);
    assert_int_equal(start(machine, true, &restored, &arena), PAWL_OK);
    const bool is_whole = restored.log.last_index == ENTRIES && restored.log.vote == 1;
    arena_done(&arena);
    return restored.is_vote_withheld || is_whole;
}

static void test_start_that_ends_at_any_write_never_gives_a_lost_vote_back(void **state)
{
    enum { CALLS = 24 };
    (void)state;
    for (unsigned what = 0; what <= (LOST_LOG | LOST_STORE); what++)
        for (uint64_t seed = 0; seed < CALLS * 2 * 6; seed++) {
            struct machine machine = machine_that_took_part(seed + 1, seed % 3);
            lose(&machine, what);
            if (!is_sound_after(&machine, seed / 12, seed / 6 % 2 != 0))
                fail_msg("lost %u, seed %u: the vote is back", what, (unsigned)seed);
            rows_map_free(machine.rows);
            sim_disk_free(machine.disk);
        }
}

static void test_start_of_a_new_node_that_ends_at_any_write_withholds_nothing(void **state)
{
    (void)state;
    for (uint64_t calls = 0; calls < 24; calls++) {
        struct machine machine = {
            .disk = sim_disk_new(calls + 1),
            .rows = rows_map_new(&(struct rows_map_options){.partition_count = 1})};
        struct replica_restored restored;
        struct arena arena = {0};
        sim_disk_crash_after(machine.disk, calls);
        if (start(&machine, false, &restored, &arena) != PAWL_OK)
            sim_disk_crash(machine.disk);
        sim_disk_heal(machine.disk);
        assert_int_equal(start(&machine, false, &restored, &arena), PAWL_OK);
        assert_false(restored.is_vote_withheld);
        arena_done(&arena);
        rows_map_free(machine.rows);
        sim_disk_free(machine.disk);
    }
}

/* ---- damage among entries that a start does not read ---- */

enum { OLD_ENTRIES = 200, OLD_BYTES = 200 };

/* A log of many segments, in the second of which a bit has changed. */
static struct machine machine_with_rot(uint64_t flushed)
{
    static const uint8_t payload[OLD_BYTES];
    struct machine machine = machine_that_took_part(1, 0);
    const struct wal_options options = {
        .disk = sim_disk_port(machine.disk), .node = 1, .salt = 78, .segment_bytes = 4096};
    const struct rows_port rows = rows_map_port(machine.rows);
    const struct rows_mark mark = {.index = flushed, .term = 2};
    struct arena arena = {0};
    struct wal_recovery recovery;
    struct wal *wal;
    assert_int_equal(wal_open(&options, &arena, &recovery, &wal, NULL), PAWL_OK);
    for (uint64_t i = ENTRIES + 1; i <= OLD_ENTRIES; i++) {
        const struct wal_record entry = {.kind = WAL_ENTRY,
                                         .entry = {.index = i,
                                                   .term = 2,
                                                   .kind = RAFT_ENTRY_COMMAND,
                                                   .payload = bytes_of(payload, OLD_BYTES)}};
        append(wal, &entry);
        assert_int_equal(wal_sync(wal, NULL), PAWL_OK);
    }
    wal_close(wal);
    arena_done(&arena);
    assert_int_equal(rows.flush(rows.self, 0, &mark, NULL, 0, NULL), PAWL_OK);
    assert_true(sim_disk_flip(machine.disk, "segment-00000000000000000002", 2000, 1));
    return machine;
}

static void test_start_with_damage_among_entries_that_the_store_has_loses_nothing(void **state)
{
    struct machine machine = machine_with_rot(OLD_ENTRIES - 1);
    struct replica_restored restored;
    struct arena arena = {0};
    (void)state;
    assert_int_equal(start(&machine, true, &restored, &arena), PAWL_OK);
    assert_false(restored.is_vote_withheld);
    assert_int_equal(restored.log.last_index, OLD_ENTRIES);
    arena_done(&arena);
    rows_map_free(machine.rows);
    sim_disk_free(machine.disk);
}

static void
test_start_with_damage_among_entries_that_the_store_lacks_withholds_the_vote(void **state)
{
    struct machine machine = machine_with_rot(ENTRIES);
    (void)state;
    for (int life = 0; life < 2; life++) {
        struct replica_restored restored;
        struct arena arena = {0};
        assert_int_equal(start(&machine, true, &restored, &arena), PAWL_OK);
        assert_true(restored.is_vote_withheld);
        assert_in_range(restored.log.last_index, ENTRIES, OLD_ENTRIES / 4);
        assert_int_equal(restored.log.vote, 1);
        arena_done(&arena);
    }
    rows_map_free(machine.rows);
    sim_disk_free(machine.disk);
}

/* The log has lost the records that replaced its entries of term 2. */
static void test_entries_that_damage_brings_back_are_discarded(void **state)
{
    struct machine machine = machine_with_rot(ENTRIES);
    const struct rows_port rows = rows_map_port(machine.rows);
    const struct rows_mark mark = {.index = ENTRIES + 1, .term = 3};
    struct replica_restored restored;
    struct arena arena = {0};
    (void)state;
    assert_int_equal(rows.flush(rows.self, 0, &mark, NULL, 0, NULL), PAWL_OK);

    assert_int_equal(start(&machine, true, &restored, &arena), PAWL_OK);
    assert_int_equal(restored.log.last_index, mark.index);
    assert_int_equal(restored.log.base_term, mark.term);
    arena_done(&arena);
    rows_map_free(machine.rows);
    sim_disk_free(machine.disk);
}

static void test_an_unreadable_credential_or_configuration_is_corruption(void **state)
{
    static const uint8_t key[KEY_BYTES];
    const struct bytes garbage = BYTES_LITERAL("\xc1");
    const struct row_write writes[] = {
        {.table = TABLE_META, .key = BYTES_LITERAL(CONFIGURATION_KEY), .value = garbage},
        {.table = TABLE_CREDENTIAL, .key = bytes_of(key, sizeof key), .value = garbage}};
    const struct rows_mark mark = {.index = 1, .term = 2};
    (void)state;

    for (size_t i = 0; i < sizeof writes / sizeof *writes; i++) {
        struct machine machine = machine_that_took_part(1, 0);
        const struct rows_port rows = rows_map_port(machine.rows);
        struct replica_restored restored;
        struct arena arena = {0};
        assert_int_equal(rows.flush(rows.self, 0, &mark, &writes[i], 1, NULL), PAWL_OK);

        assert_int_equal(start(&machine, true, &restored, &arena), PAWL_OK);
        assert_true(restored.is_store_lost);
        arena_done(&arena);
        rows_map_free(machine.rows);
        sim_disk_free(machine.disk);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_entries_that_damage_brings_back_are_discarded),
        cmocka_unit_test(test_an_unreadable_credential_or_configuration_is_corruption),
        cmocka_unit_test(test_start_that_ends_at_any_write_never_gives_a_lost_vote_back),
        cmocka_unit_test(test_start_of_a_new_node_that_ends_at_any_write_withholds_nothing),
        cmocka_unit_test(test_restore_of_a_log_that_cannot_be_says_which_entry),
        cmocka_unit_test(test_start_with_damage_among_entries_that_the_store_has_loses_nothing),
        cmocka_unit_test(
            test_start_with_damage_among_entries_that_the_store_lacks_withholds_the_vote),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
