/* A store is walked while entries are flushed into it; another one is filled with the pages and
 * takes the entries behind the first: then both are the same, in either kind of store. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/store/net_change.h"
#include "node/store/rows_sum.h"
#include "node/store/walk.h"
#include "tests/node/store/subject.h"
#include "tests/sim/world/random.h"

enum { TABLES = 3, KEYS = 120, VALUE_MAX = 60, ENTRIES = 400, WRITES_MAX = 8, PAGES_MAX = 2000 };

struct world {
    struct random random;
    struct subject source, filled;
    bool is_there[TABLES][KEYS]; /* after the newest entry */
    struct bytes payloads[ENTRIES + 1];
    uint64_t last_index;
    struct walk_page pages[PAGES_MAX];
    size_t page_count;
    struct arena arena;
};

/* ---- entries ---- */

static void write_draw(struct world *world, struct row_write *write_out)
{
    const size_t table = (size_t)random_below(&world->random, TABLES);
    const size_t at = (size_t)random_below(&world->random, KEYS);
    bool *is_there = &world->is_there[table][at];
    uint8_t *key = arena_alloc(&world->arena, 8), *value = arena_alloc(&world->arena, VALUE_MAX);
    be64_put(key, at * 3);
    random_fill(&world->random, value, VALUE_MAX);
    const bool is_new = !*is_there;
    *is_there = is_new || random_chance(&world->random, 300000);
    *write_out = (struct row_write){
        .table = (uint8_t)(table * 5),
        .is_new = is_new,
        .is_deleted = !*is_there,
        .key = bytes_of(key, 8),
        .value =
            bytes_of(value, *is_there ? (size_t)random_below(&world->random, VALUE_MAX + 1) : 0)};
}

static void entry_draw(struct world *world)
{
    struct row_write writes[WRITES_MAX];
    struct entry entry = {.writes = writes,
                          .write_count = (size_t)random_below(&world->random, WRITES_MAX + 1)};
    struct buffer payload = {0};
    for (size_t i = 0; i < entry.write_count; i++)
        write_draw(world, &writes[i]);
    entry_encode(&entry, &payload);
    if (entry.write_count > 0) /* else that of a no-op */
        world->payloads[world->last_index + 1] = arena_copy(&world->arena, buffer_bytes(&payload));
    world->last_index++;
    buffer_done(&payload);
}

static struct rows_mark mark_of(const struct subject *subject)
{
    const struct rows_port *rows = &subject->rows;
    struct rows_snapshot *snapshot;
    assert_int_equal(rows->snapshot_open(rows->self, 0, &snapshot), PAWL_OK);
    const struct rows_mark mark = rows->snapshot_mark(rows->self, snapshot);
    rows->snapshot_close(rows->self, snapshot);
    return mark;
}

static bool is_settled(const struct subject *subject)
{
    const struct rows_mark mark = mark_of(subject);
    return rows_mark_is_settled(&mark);
}

static void flush_up_to(const struct world *world, const struct subject *subject, uint64_t index)
{
    const struct rows_port *rows = &subject->rows;
    const struct rows_mark mark = {.index = index, .term = 7};
    const uint64_t stored_index = mark_of(subject).index;
    struct net_change change = {0};
    const struct row_write *writes;
    size_t count;
    net_change_begin(&change, index);
    if (!is_settled(subject))
        net_change_unsettled(&change);
    assert_int_equal(net_change_add_payloads(&change, &world->payloads[stored_index + 1],
                                             (size_t)(index - stored_index), NULL),
                     PAWL_OK);
    assert_int_equal(net_change_end(&change, &writes, &count), PAWL_OK);
    assert_int_equal(rows->flush(rows->self, 0, &mark, writes, count, NULL), PAWL_OK);
    net_change_done(&change);
}

/* ---- the walk ---- */

static void some_entries(struct world *world)
{
    const uint64_t count = random_below(&world->random, 12);
    for (uint64_t i = 0; i < count && world->last_index < ENTRIES; i++)
        entry_draw(world);
    const uint64_t stored = mark_of(&world->source).index;
    if (world->last_index > stored && random_chance(&world->random, 700000))
        flush_up_to(world, &world->source,
                    random_between(&world->random, stored + 1, world->last_index));
}

static void walk_over(struct world *world, struct walk *walk)
{
    while (!walk->is_over) {
        const size_t bytes_max = (size_t)random_below(&world->random, 1500);
        assert_in_range(world->page_count, 0, PAGES_MAX - 1);
        assert_int_equal(walk_read(&world->source.rows, 0, walk, bytes_max, &world->arena,
                                   &world->pages[world->page_count++]),
                         PAWL_OK);
        some_entries(world);
    }
}

/* In any order, some of them twice. */
static void fill(struct world *world, const struct walk *walk)
{
    const struct rows_port *rows = &world->filled.rows;
    struct rows_mark first = walk->first;
    first.settled_index = UINT64_MAX;
    for (size_t i = world->page_count; i > 0; i--) {
        const size_t at = (size_t)random_below(&world->random, i);
        const struct walk_page page = world->pages[at];
        const size_t times = random_chance(&world->random, 100000) ? 2 : 1;
        for (size_t k = 0; k < times; k++)
            assert_int_equal(walk_fill(rows, 0, &first, page.rows, NULL), PAWL_OK);
        world->pages[at] = world->pages[i - 1];
        if (random_chance(&world->random, 50000))
            subject_reopen(&world->filled);
        assert_false(rows_mark_is_settled(
            &(struct rows_mark){.index = mark_of(&world->filled).index,
                                .settled_index = mark_of(&world->filled).settled_index}));
    }
    assert_int_equal(walk_filled(rows, 0, &walk->first, walk->newest.index, NULL), PAWL_OK);
    assert_int_equal(mark_of(&world->filled).index, walk->first.index);
}

static void sums_of(const struct subject *subject, struct rows_sum sums_out[TABLE_COUNT])
{
    const struct rows_port *rows = &subject->rows;
    struct rows_sum counted[TABLE_COUNT];
    struct rows_snapshot *snapshot;
    assert_int_equal(rows->snapshot_open(rows->self, 0, &snapshot), PAWL_OK);
    assert_int_equal(rows->sums(rows->self, snapshot, sums_out), PAWL_OK);
    assert_int_equal(rows_sums_count(rows, snapshot, 0, &subject_sum_key, counted), PAWL_OK);
    rows->snapshot_close(rows->self, snapshot);
    for (size_t i = 0; i < TABLE_COUNT; i++)
        assert_true(rows_sum_equal(&counted[i], &sums_out[i]));
}

static void expect_sums(const struct subject *subject, const struct rows_sum sums[TABLE_COUNT])
{
    struct rows_sum found[TABLE_COUNT];
    sums_of(subject, found);
    for (size_t i = 0; i < TABLE_COUNT; i++)
        assert_true(rows_sum_equal(&found[i], &sums[i]));
}

/* Flushes end anywhere, but one of them at the newest page. */
static void replay(struct world *world, const struct walk *walk,
                   const struct rows_sum newest[TABLE_COUNT])
{
    uint64_t index = walk->first.index;
    while (index < world->last_index) {
        const uint64_t end = index < walk->newest.index ? walk->newest.index : world->last_index;
        index = random_between(&world->random, index + 1, end);
        flush_up_to(world, &world->filled, index);
        if (random_chance(&world->random, 100000))
            subject_reopen(&world->filled);
        if (index == walk->newest.index)
            expect_sums(&world->filled, newest);
        assert_int_equal(
            rows_mark_is_settled(&(struct rows_mark){
                .index = index, .settled_index = mark_of(&world->filled).settled_index}),
            index >= walk->newest.index);
    }
}

static void run(bool is_lmdb, uint64_t seed_count)
{
    for (uint64_t seed = 1; seed <= seed_count; seed++) {
        static struct world world;
        struct walk walk = {0};
        struct rows_sum newest[TABLE_COUNT], last[TABLE_COUNT];
        world = (struct world){.page_count = 0};
        print_message("seed %llu\n", (unsigned long long)seed);
        random_seed(&world.random, seed);
        subject_open(&world.source, is_lmdb);
        subject_open(&world.filled, is_lmdb);
        const uint64_t before = random_below(&world.random, 20);
        for (uint64_t i = 0; i < before; i++)
            some_entries(&world);
        walk_over(&world, &walk);
        memcpy(newest, world.pages[world.page_count - 1].sums, sizeof newest);
        some_entries(&world);
        fill(&world, &walk);
        replay(&world, &walk, newest);
        flush_up_to(&world, &world.source, world.last_index);
        sums_of(&world.source, last);
        if (mark_of(&world.filled).index == world.last_index)
            expect_sums(&world.filled, last);
        subject_close(&world.source);
        subject_close(&world.filled);
        arena_done(&world.arena);
    }
}

static void test_walk_of_a_map_and_entries_make_the_same_rows(void **state)
{
    (void)state;
    run(false, 300);
}

static void test_walk_of_lmdb_and_entries_make_the_same_rows(void **state)
{
    (void)state;
    run(true, 12);
}

/* Whoever is filled is closed after each page, and knows nothing but what it has. */
static void fill_with_restarts(struct world *world, struct walk *walk)
{
    const struct rows_port *rows = &world->filled.rows;
    struct walk_page page;
    while (!walk->is_over) {
        subject_reopen(&world->filled);
        assert_int_equal(walk_resume(rows, 0, walk), PAWL_OK);
        assert_int_equal(walk_read(&world->source.rows, 0, walk,
                                   (size_t)random_between(&world->random, 1, 1500), &world->arena,
                                   &page),
                         PAWL_OK);
        struct rows_mark mark = walk->first;
        mark.settled_index = walk->newest.index;
        assert_int_equal(walk_fill(rows, 0, &mark, page.rows, NULL), PAWL_OK);
        some_entries(world);
    }
    memcpy(world->pages[0].sums, page.sums, sizeof page.sums);
    assert_int_equal(walk_filled(rows, 0, &walk->first, walk->newest.index, NULL), PAWL_OK);
}

static void test_walk_goes_on_from_what_it_has_filled(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 100; seed++) {
        static struct world world;
        struct walk walk = {0};
        world = (struct world){.page_count = 0};
        random_seed(&world.random, seed);
        subject_open(&world.source, seed % 10 == 0);
        subject_open(&world.filled, seed % 10 == 0);
        while (mark_of(&world.source).index == 0)
            some_entries(&world);
        fill_with_restarts(&world, &walk);
        replay(&world, &walk, world.pages[0].sums);
        subject_close(&world.source);
        subject_close(&world.filled);
        arena_done(&world.arena);
    }
}

/* A store that is older than the newest page, or is being filled itself, cannot go on with it. */
static void test_walk_goes_on_where_the_store_is_new_enough(void **state)
{
    (void)state;
    struct subject subject = {.map = NULL};
    struct arena arena = {0};
    struct walk_page page;
    struct walk walk = {.has_begun = true, .first = {.index = 4}, .newest = {.index = 9}};
    struct rows_mark mark = {.index = 8};
    subject_open(&subject, false);
    const struct rows_port *rows = &subject.rows;
    assert_int_equal(rows->flush(rows->self, 0, &mark, NULL, 0, NULL), PAWL_OK);
    assert_int_equal(walk_read(rows, 0, &walk, 100, &arena, &page), PAWL_E_NOT_READY);
    assert_false(walk.is_over);
    mark = (struct rows_mark){.index = 9, .settled_index = 10};
    assert_int_equal(rows->flush(rows->self, 0, &mark, NULL, 0, NULL), PAWL_OK);
    assert_int_equal(walk_read(rows, 0, &walk, 100, &arena, &page), PAWL_E_NOT_READY);
    mark = (struct rows_mark){.index = 10};
    assert_int_equal(rows->flush(rows->self, 0, &mark, NULL, 0, NULL), PAWL_OK);
    assert_int_equal(walk_read(rows, 0, &walk, 100, &arena, &page), PAWL_OK);
    assert_true(walk.is_over);
    assert_int_equal(walk.first.index, 4);
    assert_int_equal(walk.newest.index, 10);
    subject_close(&subject);
    arena_done(&arena);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_walk_of_a_map_and_entries_make_the_same_rows),
        cmocka_unit_test(test_walk_of_lmdb_and_entries_make_the_same_rows),
        cmocka_unit_test(test_walk_goes_on_from_what_it_has_filled),
        cmocka_unit_test(test_walk_goes_on_where_the_store_is_new_enough),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
