/* What readers do with a store that was filled a moment ago. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/replica/io/jobs.h"
#include "node/store/rows_map.h"

static void assert_readers_end(const struct rows_port *rows, enum pawl_error error)
{
    static const enum job_kind kinds[] = {JOB_ENDED, JOB_BATCHES, JOB_BACKLOG};
    struct engine *engine = engine_new();
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        struct job *job = job_new(kinds[i], 0);
        job_run_read(rows, engine, job);
        assert_int_equal(job->error, error);
        assert_false(job->is_store_damaged);
        job_free(job);
    }
    engine_free(engine);
}

static void test_nothing_is_planned_by_a_store_that_is_not_settled(void **state)
{
    (void)state;
    struct rows_map *map = rows_map_new(&(struct rows_map_options){.partition_count = 1});
    const struct rows_port rows = rows_map_port(map);
    const struct rows_mark filled = {.index = 33, .term = 1, .settled_index = 118};
    const struct rows_mark replayed = {.index = 118, .term = 1};
    assert_int_equal(rows.flush(rows.self, 0, &filled, NULL, 0, NULL), PAWL_OK);
    assert_readers_end(&rows, PAWL_E_NOT_READY);
    assert_int_equal(rows.flush(rows.self, 0, &replayed, NULL, 0, NULL), PAWL_OK);
    assert_readers_end(&rows, PAWL_OK);
    rows_map_free(map);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_nothing_is_planned_by_a_store_that_is_not_settled),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
