#include "workflow/rows/shelf.h"

#include <stdlib.h>

#include "proto/base/array.h"

static void row_done(struct shelf_row *row)
{
    free((void *)(uintptr_t)row->key.data);
    free((void *)(uintptr_t)row->value.data);
}

void shelf_done(struct shelf *shelf)
{
    for (size_t i = 0; i < shelf->count; i++)
        row_done(&shelf->row[i]);
    free(shelf->row);
}

/* The first row not before (table, key). */
static size_t place_of(const struct shelf *shelf, uint8_t table, struct bytes key)
{
    size_t begin = 0, end = shelf->count;
    while (begin < end) {
        const size_t middle = begin + (end - begin) / 2;
        const struct shelf_row *row = &shelf->row[middle];
        const bool is_before =
            row->table != table ? row->table < table : bytes_compare(row->key, key) < 0;
        if (is_before)
            begin = middle + 1;
        else
            end = middle;
    }
    return begin;
}

static bool is_at(const struct shelf *shelf, size_t place, uint8_t table, struct bytes key)
{
    return place < shelf->count && shelf->row[place].table == table &&
           bytes_equal(shelf->row[place].key, key);
}

bool shelf_get(const struct shelf *shelf, enum row_table table, struct bytes key,
               struct bytes *value_out)
{
    const size_t place = place_of(shelf, (uint8_t)table, key);
    if (!is_at(shelf, place, (uint8_t)table, key))
        return false;
    *value_out = shelf->row[place].value;
    return true;
}

const struct shelf_row *shelf_first(const struct shelf *shelf, enum row_table table)
{
    const size_t place = place_of(shelf, (uint8_t)table, bytes_of(NULL, 0));
    const bool is_there = place < shelf->count && shelf->row[place].table == table;
    return is_there ? &shelf->row[place] : NULL;
}

/* ---- writing ---- */

/* data NULL: no memory. */
static struct bytes bytes_own(struct bytes bytes)
{
    uint8_t *copy = malloc(bytes.size + 1);
    if (copy != NULL && bytes.size > 0)
        memcpy(copy, bytes.data, bytes.size);
    return bytes_of(copy, copy != NULL ? bytes.size : 0);
}

static void row_delete(struct shelf *shelf, size_t place)
{
    row_done(&shelf->row[place]);
    memmove(&shelf->row[place], &shelf->row[place + 1],
            (--shelf->count - place) * sizeof *shelf->row);
}

void shelf_write(struct shelf *shelf, const struct row_write *write)
{
    const size_t place = place_of(shelf, write->table, write->key);
    const bool is_there = is_at(shelf, place, write->table, write->key);
    if (write->is_deleted) {
        if (is_there)
            row_delete(shelf, place);
        return;
    }
    const struct shelf_row row = {write->table, bytes_own(write->key), bytes_own(write->value)};
    if (row.key.data == NULL || row.value.data == NULL ||
        !ARRAY_RESERVE(&shelf->row, &shelf->capacity, shelf->count + 1)) {
        free((void *)(uintptr_t)row.key.data);
        free((void *)(uintptr_t)row.value.data);
        shelf->is_failed = true;
        return;
    }
    if (is_there)
        row_done(&shelf->row[place]);
    else
        memmove(&shelf->row[place + 1], &shelf->row[place],
                (shelf->count++ - place) * sizeof *shelf->row);
    shelf->row[place] = row;
}

/* ---- the view ---- */

static enum pawl_error view_get(void *self, enum row_table table, struct bytes key,
                                struct bytes *value_out)
{
    return shelf_get(self, table, key, value_out) ? PAWL_OK : PAWL_E_NOT_FOUND;
}

static enum pawl_error view_scan(void *self, enum row_table table, struct bytes begin,
                                 struct bytes end, size_t row_max, struct row *rows_out,
                                 size_t *count_out)
{
    const struct shelf *shelf = self;
    size_t count = 0;
    for (size_t i = place_of(shelf, (uint8_t)table, begin); i < shelf->count && count < row_max;
         i++) {
        const struct shelf_row *row = &shelf->row[i];
        if (row->table != table || (end.size > 0 && bytes_compare(row->key, end) >= 0))
            break;
        rows_out[count++] = (struct row){.key = row->key, .value = row->value};
    }
    *count_out = count;
    return PAWL_OK;
}

static enum pawl_error view_scan_back(void *self, enum row_table table, struct bytes begin,
                                      struct bytes end, size_t row_max, struct row *rows_out,
                                      size_t *count_out)
{
    const struct shelf *shelf = self;
    size_t count = 0;
    size_t place = end.size > 0 ? place_of(shelf, (uint8_t)table, end)
                                : place_of(shelf, (uint8_t)(table + 1), bytes_of(NULL, 0));
    while (place-- > 0 && count < row_max) {
        const struct shelf_row *row = &shelf->row[place];
        if (row->table != table || bytes_compare(row->key, begin) < 0)
            break;
        rows_out[count++] = (struct row){.key = row->key, .value = row->value};
    }
    *count_out = count;
    return PAWL_OK;
}

struct view shelf_view(struct shelf *shelf)
{
    return (struct view){
        .self = shelf, .get = view_get, .scan = view_scan, .scan_back = view_scan_back};
}
