#include "programs/stats/gather.h"

#include <stdlib.h>

/* Bounds the memory of a query. */
enum { GATHERED_VALUES_MAX = 40000 };

static enum pawl_error groups_add(struct groups *groups, struct bytes label, struct bytes sums)
{
    size_t low = 0, high = groups->count;
    while (low < high) {
        const size_t middle = (low + high) / 2;
        const int order = bytes_compare(buffer_bytes(&groups->at[middle].label), label);
        if (order == 0)
            return group_add(&groups->at[middle], sums);
        if (order < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return groups_insert(groups, low, label, sums);
}

static int label_compare(const void *left, const void *right)
{
    const struct group *a = left, *b = right;
    return bytes_compare(buffer_bytes(&a->label), buffer_bytes(&b->label));
}

/* Leaves one group for each value, and at most half of the maximum. */
static enum pawl_error values_compact(struct gathered *gathered)
{
    struct groups *values = &gathered->values;
    enum pawl_error error = PAWL_OK;
    size_t count = 0;
    if (values->count > 0)
        qsort(values->at, values->count, sizeof *values->at, label_compare);
    for (size_t i = 0; i < values->count; i++) {
        struct group *value = &values->at[i];
        if (count == 0 || label_compare(&values->at[count - 1], value) != 0) {
            values->at[count++] = *value;
            continue;
        }
        if (error == PAWL_OK)
            error = group_add(&values->at[count - 1], buffer_bytes(&value->sums));
        group_done(value);
    }
    values->count = count;
    TRY(error);
    TRY(values_prune(values, GATHERED_VALUES_MAX / 2, &gathered->rest));
    while (values->count > GATHERED_VALUES_MAX / 2)
        group_done(&values->at[--values->count]);
    return PAWL_OK;
}

static enum pawl_error value_gather(struct gathered *gathered, struct bytes value,
                                    struct bytes sums)
{
    if (value.size == 0)
        return group_add(&gathered->rest, sums);
    if (value_kind_of(value) == VALUE_NULL) { /* any one value may have all these runs */
        TRY(group_add_slot(&gathered->rest, SLOT_FLOOR, sums_get(sums, SLOT_STARTED)));
        return group_add(&gathered->rest, sums);
    }
    TRY(groups_insert(&gathered->values, gathered->values.count, value, sums));
    return gathered->values.count < GATHERED_VALUES_MAX ? PAWL_OK : values_compact(gathered);
}

struct scan {
    const struct rows *rows;
    const struct selection *selection;
    struct gathered *gathered;
    enum table table;
    uint64_t at_ms;
    size_t interval;
};

/* `rest` is the key after its prefix. */
static enum pawl_error row_gather(const struct scan *scan, unsigned kind, struct bytes rest,
                                  struct bytes value)
{
    const struct selection *selection = scan->selection;
    struct gathered *gathered = scan->gathered;
    struct bytes label, sums;
    struct value_head version;
    TRY(sums_row_read(value, &label, &sums));
    struct value_cursor cursor = value_cursor_of(label);
    if (value_next(&cursor, &version) != PAWL_OK || version.kind != VALUE_STRING)
        return PAWL_E_CORRUPT;
    if (selection->version.size > 0 && !bytes_equal(selection->version, version.bytes))
        return PAWL_OK;
    if (kind == SUMS_OF_TASKS)
        return groups_add(&gathered->tasks, label, sums);
    if (kind != SUMS_OF_RUNS)
        return value_gather(gathered, bytes_of(cursor.at, cursor.end - cursor.at), sums);
    TRY(group_add(&gathered->total, sums));
    TRY(group_add(&gathered->series[scan->interval], sums));
    return groups_add(&gathered->parts,
                      selection->subject.definition.size > 0 ? version.bytes : names_take(&rest),
                      sums);
}

static enum pawl_error kind_gather(const struct scan *scan, unsigned kind)
{
    struct key prefix;
    key_at_time(&prefix, scan->table, scan->at_ms);
    key_append_subject(&prefix, &scan->selection->subject, kind);
    for (struct key at = prefix;;) {
        struct bytes value;
        TRY(rows_next(scan->rows, &prefix, &at, &value));
        if (value.size == 0)
            return PAWL_OK;
        TRY(row_gather(scan, kind, bytes_of(at.data + prefix.size, at.size - prefix.size), value));
    }
}

enum pawl_error gather(const struct rows *rows, const struct selection *selection, int attribute,
                       struct gathered *gathered)
{
    const struct periods *periods = &selection->periods;
    const bool is_by_minute = periods->interval == INTERVAL_MINUTE;
    struct scan scan = {
        rows, selection, gathered, is_by_minute ? TABLE_MINUTES : TABLE_HOURS, periods->from_ms[0],
        0};
    *gathered = (struct gathered){.series = calloc(periods->count + 1, sizeof(struct group))};
    if (gathered->series == NULL)
        return PAWL_E_NO_MEMORY;
    gathered->series_count = periods->count;
    while (scan.interval < periods->count) {
        TRY(kind_gather(&scan, SUMS_OF_RUNS));
        if (selection->subject.definition.size > 0)
            TRY(kind_gather(&scan, SUMS_OF_TASKS));
        if (attribute >= 0)
            TRY(kind_gather(&scan, SUMS_OF_ATTRIBUTE + attribute));
        scan.at_ms = is_by_minute ? scan.at_ms + MINUTE_MS
                                  : hour_part_end_ms(selection->progress, scan.at_ms);
        scan.interval += scan.at_ms >= periods->from_ms[scan.interval + 1];
    }
    return values_compact(gathered);
}

void gathered_done(struct gathered *gathered)
{
    group_done(&gathered->total);
    for (size_t i = 0; i < gathered->series_count; i++)
        group_done(&gathered->series[i]);
    free(gathered->series);
    groups_done(&gathered->parts);
    groups_done(&gathered->tasks);
    groups_done(&gathered->values);
    group_done(&gathered->rest);
}
