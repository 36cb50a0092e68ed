/* The machines' shared record, after more revisions and machines than it remembers. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "programs/cli/serve/record.h"

static const char *const names[] = {"a", "b", "c", "d", "e", "f", "g", "h", "i"};
static struct config config;
static struct record record;

static void cluster_reset(size_t node_count)
{
    record = (struct record){.version = 0};
    config.node_count = config.voter_count = node_count;
    for (size_t i = 0; i < node_count; i++)
        config.nodes[i].name = names[i];
}

static int teardown(void **state)
{
    (void)state;
    arena_done(&config.arena);
    return 0;
}

/* Replaces the record with what another machine reads from the cluster. */
static void record_store(void)
{
    struct buffer answer = {0};
    pack_map(&answer, 1);
    pack_text(&answer, "value");
    record_write(&record, &answer);
    record_read(buffer_bytes(&answer), &config.arena, &record);
    buffer_done(&answer);
}

/* A number stands for the content of a file. */
static uint64_t revision_of(uint32_t file)
{
    return record_digest(bytes_of(&file, sizeof file));
}

/* Returns whether the record has changed. `replaced` is 0 for a start. */
static bool offer(const char *machine, uint32_t file, uint32_t replaced)
{
    config.document.root = arena_copy(&config.arena, bytes_of(&file, sizeof file));
    const bool has_changed =
        record_offer(&record, &config, machine, replaced != 0 ? revision_of(replaced) : 0);
    record_store();
    return has_changed;
}

static void a_start_restores_none_of_the_last_64_revisions_but_a_reload_does(void **state)
{
    enum { LAST = 100 };
    (void)state;
    cluster_reset(3);
    for (uint32_t file = 1; file <= LAST; file++)
        for (uint32_t i = 0; i < 3; i++) {
            assert_true(offer(names[(file + i) % 3], file, 0));
            assert_int_equal(record.revision, revision_of(file));
        }

    const struct record current = record;
    for (uint32_t age = 1; age <= 64; age++) {
        record = current;
        assert_true(offer("a", LAST - age, 0) && offer("c", LAST - age, 0));
        assert_int_equal(record.revision, revision_of(LAST));
        assert_true(offer("b", LAST - age, 0));
        assert_int_equal(record.revision, revision_of(LAST - age));

        record = current;
        assert_true(offer("b", LAST - age, LAST));
        assert_int_equal(record.revision, revision_of(LAST - age));
    }
}

/* The model has the time of each machine's last change. */
static void the_32_machines_that_changed_last_are_remembered(void **state)
{
    enum { MACHINES = 45 };
    uint32_t changed_at[MACHINES] = {0}, files[MACHINES] = {0};
    (void)state;
    cluster_reset(3);

    for (uint32_t now = 1; now <= 1500; now++) {
        const uint64_t drawn = revision_of(now) / 2, machine = drawn % MACHINES;
        const uint32_t file = 1 + (drawn / MACHINES % 4 == 0);
        char name[16];
        snprintf(name, sizeof name, "m%u", (unsigned)machine);

        size_t newer_count = 0;
        for (size_t i = 0; i < MACHINES; i++)
            newer_count += changed_at[i] > changed_at[machine];
        const bool is_known = files[machine] == file && newer_count < 32;

        assert_int_equal(offer(name, file, 0), !is_known);
        changed_at[machine] = is_known ? changed_at[machine] : now;
        files[machine] = file;
    }
}

static void an_unrelated_file_needs_more_than_half_of_the_machines(void **state)
{
    (void)state;
    for (size_t count = 2; count <= 9; count++)
        for (size_t first = 0; first < count; first++) {
            cluster_reset(count);
            assert_true(offer(names[first], 1, 0));

            for (size_t holders = 1; holders < count; holders++) {
                assert_true(offer(names[(first + holders) % count], 2, 0));
                assert_int_equal(record.revision, revision_of(2 * holders > count ? 2 : 1));
            }
        }
}

static void every_rule_and_every_bit_of_a_number_is_stored(void **state)
{
    static struct recorded_rule rules[1000];
    (void)state;
    for (uint32_t i = 0; i < 1000; i++)
        rules[i] = (struct recorded_rule){.key = revision_of(3 * i),
                                          .value = revision_of(3 * i + 1),
                                          .revision = revision_of(3 * i + 2)};
    record = (struct record){.rules = rules,
                             .rule_count = 1000,
                             .turn_holder = INT64_MAX,
                             .turn_until_ms = INT64_MAX - 1,
                             .file_store = INT64_MAX - 2};
    record_store();

    for (uint32_t i = 0; i < 1000; i++) {
        const struct recorded_rule *found = record_find_rule(&record, rules[i].key);
        assert_non_null(found);
        assert_memory_equal(found, &rules[i], sizeof *found);
        assert_null(record_find_rule(&record, rules[i].value));
    }
    assert_int_equal(record.turn_holder, INT64_MAX);
    assert_int_equal(record.turn_until_ms, INT64_MAX - 1);
    assert_int_equal(record.file_store, INT64_MAX - 2);

    /* Clusters have stored these digests. */
    assert_int_equal(record_digest(BYTES_LITERAL("pawl")), 0x7327f717c2417769);
}

#define TEST(name) cmocka_unit_test_teardown(name, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_start_restores_none_of_the_last_64_revisions_but_a_reload_does),
        TEST(the_32_machines_that_changed_last_are_remembered),
        TEST(an_unrelated_file_needs_more_than_half_of_the_machines),
        TEST(every_rule_and_every_bit_of_a_number_is_stored),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
