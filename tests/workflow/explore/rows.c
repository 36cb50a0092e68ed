#include "tests/workflow/explore/rows.h"

#include <assert.h>
#include <stdlib.h>

#include "proto/base/array.h"

enum { SPARE_ROWS = 16 };

struct rows rows_copy(const struct rows *rows)
{
    struct rows copy = *rows;
    copy.capacity = rows->count + SPARE_ROWS;
    copy.sorted = malloc(copy.capacity * sizeof(struct shared_row *));
    assert(copy.sorted != NULL);

    for (size_t i = 0; i < rows->count; i++) {
        copy.sorted[i] = rows->sorted[i];
        copy.sorted[i]->reference_count++;
    }
    return copy;
}

static void row_release(struct shared_row *row)
{
    if (--row->reference_count == 0)
        free(row);
}

void rows_done(struct rows *rows)
{
    for (size_t i = 0; i < rows->count; i++)
        row_release(rows->sorted[i]);
    free((void *)rows->sorted);
}

/* Returns the position of the first row that does not sort before the key. */
static size_t position_of(const struct rows *rows, unsigned table, struct bytes key)
{
    size_t begin = 0, end = rows->count;
    while (begin < end) {
        const size_t middle = begin + (end - begin) / 2;
        const struct shared_row *row = rows->sorted[middle];
        if (row->table != table ? row->table < table : bytes_compare(row->row.key, key) < 0)
            begin = middle + 1;
        else
            end = middle;
    }
    return begin;
}

static bool is_at(const struct rows *rows, size_t position, unsigned table, struct bytes key)
{
    return position < rows->count && rows->sorted[position]->table == table &&
           bytes_equal(rows->sorted[position]->row.key, key);
}

static struct shared_row *row_new(const struct row_write *write, uint64_t sum)
{
    const struct bytes key = write->key, value = write->value;
    struct shared_row *row = malloc(sizeof *row + key.size + value.size);
    assert(row != NULL);

    *row = (struct shared_row){.reference_count = 1, .table = write->table, .sum = sum};
    row->row.key = bytes_of(memcpy(row->data, key.data, key.size), key.size);
    row->row.value = bytes_of(row->data + key.size, value.size);
    if (value.size > 0)
        memcpy(row->data + key.size, value.data, value.size);
    return row;
}

void rows_write(struct rows *rows, const struct row_write *write, uint64_t sum)
{
    const bool has_room = ARRAY_RESERVE(&rows->sorted, &rows->capacity, rows->count + 1);
    assert(has_room);

    const size_t position = position_of(rows, write->table, write->key);
    struct shared_row **at = &rows->sorted[position];
    struct shared_row *added = write->is_deleted ? NULL : row_new(write, sum);
    if (is_at(rows, position, write->table, write->key)) {
        rows->sum -= (*at)->sum;
        row_release(*at);
        memmove((void *)at, (void *)(at + 1), (--rows->count - position) * sizeof(void *));
    }

    if (added != NULL) {
        memmove((void *)(at + 1), (void *)at, (rows->count++ - position) * sizeof(void *));
        *at = added;
        rows->sum += sum;
    }
}

const struct row *rows_at(const struct rows *rows, enum row_table table, size_t position)
{
    position += position_of(rows, table, bytes_of(NULL, 0));
    const bool exists = position < rows->count && rows->sorted[position]->table == table;
    return exists ? &rows->sorted[position]->row : NULL;
}

/* ---- the view ---- */

static enum pawl_error view_get(void *self, enum row_table table, struct bytes key,
                                struct bytes *value_out)
{
    const struct rows *rows = self;
    const size_t position = position_of(rows, table, key);
    if (!is_at(rows, position, table, key))
        return PAWL_E_NOT_FOUND;

    *value_out = rows->sorted[position]->row.value;
    return PAWL_OK;
}

static size_t end_of(const struct rows *rows, enum row_table table, struct bytes end)
{
    return position_of(rows, end.size > 0 ? table : table + 1, end);
}

static enum pawl_error view_scan(void *self, enum row_table table, struct bytes begin,
                                 struct bytes end, size_t row_max, struct row *rows_out,
                                 size_t *count_out)
{
    const struct rows *rows = self;
    const size_t last = end_of(rows, table, end);
    *count_out = 0;
    for (size_t i = position_of(rows, table, begin); i < last && *count_out < row_max; i++)
        rows_out[(*count_out)++] = rows->sorted[i]->row;
    return PAWL_OK;
}

static enum pawl_error view_scan_back(void *self, enum row_table table, struct bytes begin,
                                      struct bytes end, size_t row_max, struct row *rows_out,
                                      size_t *count_out)
{
    const struct rows *rows = self;
    const size_t first = position_of(rows, table, begin);
    *count_out = 0;
    for (size_t i = end_of(rows, table, end); i > first && *count_out < row_max; i--)
        rows_out[(*count_out)++] = rows->sorted[i - 1]->row;
    return PAWL_OK;
}

struct view rows_view(struct rows *rows)
{
    return (struct view){
        .self = rows, .get = view_get, .scan = view_scan, .scan_back = view_scan_back};
}
