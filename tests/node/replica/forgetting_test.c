/* However much is to be deleted, it leaves room for everybody else, and all of it goes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/replica/base/partition.h"
#include "tests/node/replica/single.h"
#include "workflow/rows/state.h"

enum {
    PIECES = 150,
    RUNS = PIECES * EXPIRED_RUNS_MAX,
    SOON_US = 30 * 1000,
    MINUTE_US = 60 * 1000 * 1000
};

static struct rows_mark mark_of(const struct rows_port *rows)
{
    struct rows_snapshot *snapshot;
    assert_int_equal(rows->snapshot_open(rows->self, 0, &snapshot), PAWL_OK);
    const struct rows_mark mark = rows->snapshot_mark(rows->self, snapshot);
    rows->snapshot_close(rows->self, snapshot);
    return mark;
}

/* Many runs whose time is over in a minute. */
static int begin(void **state)
{
    struct single *single = malloc(sizeof *single);
    struct row_write *writes = calloc(RUNS, sizeof *writes);
    struct arena arena = {.limit = 0};
    struct pawl_diag diag;
    if (single == NULL || writes == NULL)
        return -1;
    single_begin(single);
    single_settle(single);
    const struct rows_port rows = rows_map_port(single->rows);
    const struct rows_mark mark = mark_of(&rows);
    const uint64_t due_us = single->wall_us + MINUTE_US;
    for (uint32_t i = 0; i < RUNS; i++) {
        struct id128 run = {{1}};
        be32_put(run.byte + 12, i);
        writes[i] =
            (struct row_write){.table = TABLE_EXPIRY, .key = key_expiry(&arena, due_us, run)};
    }
    assert_int_equal(rows.flush(rows.self, 0, &mark, writes, RUNS, &diag), PAWL_OK);
    arena_done(&arena);
    free(writes);
    single_restart(single);
    *state = single;
    return 0;
}

static int end(void **state)
{
    single_end(*state);
    free(*state);
    return 0;
}

static bool is_any_left(const struct single *single)
{
    const struct rows_port rows = rows_map_port(single->rows);
    const struct bytes all = {NULL, 0};
    struct rows_snapshot *snapshot;
    struct row row;
    size_t count;
    assert_int_equal(rows.snapshot_open(rows.self, 0, &snapshot), PAWL_OK);
    assert_int_equal(rows.scan(rows.self, snapshot, TABLE_EXPIRY, all, all, false, 1, &row, &count),
                     PAWL_OK);
    rows.snapshot_close(rows.self, snapshot);
    return count > 0;
}

static void assert_all_go(struct single *single)
{
    for (int i = 0; i < 4 * PIECES && is_any_left(single); i++)
        single_sleep(single, SOON_US);
    assert_false(is_any_left(single));
}

static void test_a_backlog_waits_for_its_rows_piece_by_piece(void **state)
{
    struct single *single = *state;
    const struct waiting_list *waiting = &single->replica->partition.commands.waiting;
    single->holds_loads = true;
    single_sleep(single, 2 * MINUTE_US);
    for (int i = 0; i < 20; i++)
        single_sleep(single, SOON_US);
    assert_in_range(waiting->count, 1, 8);
    single->holds_loads = false;
    assert_all_go(single);
}

/* Nothing is committed meanwhile. */
static void test_a_backlog_waits_for_the_log(void **state)
{
    struct single *single = *state;
    const struct window *window = &single->replica->partition.window;
    single->holds_appends = true;
    single_sleep(single, 2 * MINUTE_US);
    for (int i = 0; i < 2 * PIECES; i++)
        single_sleep(single, SOON_US);
    assert_in_range(window->head_bytes, 1 << 20, (1 << 20) + (64 << 10));
    single->holds_appends = false;
    assert_all_go(single);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_backlog_waits_for_its_rows_piece_by_piece, begin,
                                        end),
        cmocka_unit_test_setup_teardown(test_a_backlog_waits_for_the_log, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
