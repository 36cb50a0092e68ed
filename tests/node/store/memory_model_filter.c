/* Builds the filter of the model's topics in chunks, as a leader does. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "tests/node/store/memory_model.h"

static void filter_chunk_read(struct model *model, uint64_t seed)
{
    struct model_scan *scan = &model->scan;
    const size_t row_max = (size_t)random_between(&model->random, 4, MODEL_KEYS);
    struct rows_snapshot *snapshot;
    struct row rows[MODEL_KEYS];
    assert_int_equal(model->rows.snapshot_open(model->rows.self, 0, &snapshot), PAWL_OK);
    assert_int_equal(model->rows.scan(model->rows.self, snapshot, TABLE_TOPIC,
                                      bytes_of(scan->begin, scan->begin_size), bytes_of(NULL, 0),
                                      false, row_max, rows, &scan->count),
                     PAWL_OK);
    for (size_t i = 0; i < scan->count; i++) {
        scan->hashes[i] = memory_filters_hash(seed, TABLE_TOPIC, rows[i].key);
        scan->begin_size = row_key_next(rows[i].key, scan->begin);
    }
    scan->is_last = scan->count < row_max;
    model->rows.snapshot_close(model->rows.self, snapshot);
}

void model_step_filter(struct model *model)
{
    struct memory_filters *filters = memory_filters(model->memory);
    struct model_scan *scan = &model->scan;
    if (!scan->is_running) {
        *scan = (struct model_scan){.is_running = memory_filters_begin(filters, TABLE_TOPIC, 0)};
        return;
    }
    if (scan->has_chunk)
        scan->is_running = memory_filters_extend(filters, scan->hashes, scan->count, scan->is_last);
    else
        filter_chunk_read(model, filters->seed);
    scan->has_chunk = !scan->has_chunk;
}
