#include "programs/stats/gather.h"

#include <stdlib.h>

#include "programs/stats/sums.h"
#include "proto/base/array.h"

static void group_done(struct group *group)
{
    buffer_done(&group->label);
    buffer_done(&group->sums);
}

static void groups_done(struct groups *groups)
{
    for (size_t i = 0; i < groups->count; i++)
        group_done(&groups->at[i]);
    free(groups->at);
}

enum pawl_error group_add(struct group *group, struct bytes sums)
{
    struct buffer merged = {0};
    sums_merge(buffer_bytes(&group->sums), sums, &merged);
    buffer_done(&group->sums);
    group->sums = merged;
    return merged.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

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
    if (!ARRAY_RESERVE(&groups->at, &groups->capacity, groups->count + 1))
        return PAWL_E_NO_MEMORY;
    struct group *group = &groups->at[low];
    memmove(group + 1, group, (groups->count++ - low) * sizeof *group);
    *group = (struct group){.label = {0}};
    buffer_append(&group->label, label.data, label.size);
    return group->label.is_failed ? PAWL_E_NO_MEMORY : group_add(group, sums);
}

struct scan {
    const struct rows *rows;
    const struct selection *selection;
    struct gathered *gathered;
    enum table table;
    uint64_t at_ms;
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
        return groups_add(&gathered->values, bytes_of(cursor.at, cursor.end - cursor.at), sums);
    TRY(group_add(&gathered->total, sums));
    TRY(group_add(&gathered->series[(scan->at_ms - selection->from_ms) / selection->interval_ms],
                  sums));
    return groups_add(&gathered->parts,
                      selection->subject.definition.size > 0 ? version.bytes : names_take(&rest),
                      sums);
}

static enum pawl_error kind_gather(const struct scan *scan, unsigned kind)
{
    struct key prefix;
    key_at_time(&prefix, scan->table, scan->at_ms);
    key_append_subject(&prefix, &scan->selection->subject, kind);
    for (struct key next = prefix;;) {
        struct bytes key, value;
        TRY(scan->rows->seek(scan->rows->self, key_bytes(&next), &key, &value));
        if (!bytes_have_prefix(key, key_bytes(&prefix)))
            return PAWL_OK;
        if (key.size >= sizeof next.data)
            return PAWL_E_CORRUPT;
        TRY(row_gather(scan, kind, bytes_of(key.data + prefix.size, key.size - prefix.size),
                       value));
        next.size = 0;
        key_append(&next, key);
        key_append(&next, bytes_of("", 1));
    }
}

enum pawl_error gather(const struct rows *rows, const struct selection *selection, int attribute,
                       struct gathered *gathered)
{
    const bool is_by_minute = selection->interval_ms == MINUTE_MS;
    const size_t count = (selection->until_ms - selection->from_ms) / selection->interval_ms;
    struct scan scan = {rows, selection, gathered, is_by_minute ? TABLE_MINUTES : TABLE_HOURS,
                        selection->from_ms};
    *gathered = (struct gathered){.series = calloc(count + 1, sizeof(struct group))};
    if (gathered->series == NULL)
        return PAWL_E_NO_MEMORY;
    gathered->series_count = count;
    for (; scan.at_ms < selection->until_ms; scan.at_ms += is_by_minute ? MINUTE_MS : HOUR_MS) {
        TRY(kind_gather(&scan, SUMS_OF_RUNS));
        if (selection->subject.definition.size > 0)
            TRY(kind_gather(&scan, SUMS_OF_TASKS));
        if (attribute >= 0)
            TRY(kind_gather(&scan, SUMS_OF_ATTRIBUTE + attribute));
    }
    return PAWL_OK;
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
}
