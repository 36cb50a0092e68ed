#include "programs/stats/values.h"

#include <math.h>
#include <stdlib.h>

#include "proto/base/array.h"

enum pawl_error group_add(struct group *group, struct bytes sums)
{
    struct buffer merged = {0};
    sums_merge(buffer_bytes(&group->sums), sums, &merged);
    buffer_done(&group->sums);
    group->sums = merged;
    return merged.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error group_add_slot(struct group *group, unsigned slot, double value)
{
    struct buffer sums = {0};
    sums_append(&sums, slot, value);
    const enum pawl_error error =
        sums.is_failed ? PAWL_E_NO_MEMORY : group_add(group, buffer_bytes(&sums));
    buffer_done(&sums);
    return error;
}

void group_done(struct group *group)
{
    buffer_done(&group->label);
    buffer_done(&group->sums);
}

enum pawl_error groups_insert(struct groups *groups, size_t index, struct bytes label,
                              struct bytes sums)
{
    if (!ARRAY_RESERVE(&groups->at, &groups->capacity, groups->count + 1))
        return PAWL_E_NO_MEMORY;
    struct group *group = &groups->at[index];
    memmove(group + 1, group, (groups->count++ - index) * sizeof *group);
    *group = (struct group){.label = {0}};
    buffer_append(&group->label, label.data, label.size);
    buffer_append(&group->sums, sums.data, sums.size);
    return group->label.is_failed || group->sums.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

void groups_done(struct groups *groups)
{
    for (size_t i = 0; i < groups->count; i++)
        group_done(&groups->at[i]);
    free(groups->at);
}

/* The most runs that the value can have, less the floor that all values share. */
static double weight_of(const struct group *value)
{
    return group_get(value, SLOT_STARTED) - group_get(value, SLOT_CREDIT);
}

static int rank_compare(const void *left, const void *right)
{
    const struct group *a = left, *b = right;
    if (a->rank != b->rank)
        return a->rank > b->rank ? -1 : 1;
    const double a_runs = group_get(a, SLOT_STARTED), b_runs = group_get(b, SLOT_STARTED);
    if (a_runs != b_runs)
        return a_runs > b_runs ? -1 : 1;
    return bytes_compare(buffer_bytes(&a->label), buffer_bytes(&b->label));
}

void values_sort(struct group *values, size_t count, unsigned slot)
{
    for (size_t i = 0; i < count; i++)
        values[i].rank = fabs(group_get(&values[i], slot));
    if (count > 0)
        qsort(values, count, sizeof *values, rank_compare);
}

static size_t summed_find(const struct groups *values, unsigned slots_out[ATTRIBUTE_NAMES_MAX])
{
    uint64_t used = 0;
    size_t count = 0;
    for (size_t i = 0; i < values->count; i++)
        used |= sums_used(buffer_bytes(&values->at[i].sums), SLOT_STARTED_SUMS);
    for (unsigned i = 0; i < ATTRIBUTE_NAMES_MAX; i++)
        if (used >> i & 1)
            slots_out[count++] = SLOT_STARTED_SUMS + i;
    return count;
}

enum pawl_error values_prune(struct groups *values, size_t keep, struct group *rest)
{
    unsigned summed[ATTRIBUTE_NAMES_MAX];
    const size_t summed_count = summed_find(values, summed);
    size_t kept = 0;
    if (values->count <= keep)
        return PAWL_OK;
    for (size_t i = 0; i < summed_count; i++, kept += keep / 2 / summed_count)
        values_sort(values->at + kept, values->count - kept, summed[i]);
    for (size_t i = kept; i < values->count; i++)
        values->at[i].rank = weight_of(&values->at[i]);
    qsort(values->at + kept, values->count - kept, sizeof *values->at, rank_compare);
    const double rise = fmax(0, weight_of(&values->at[keep]));
    for (size_t i = 0; i < values->count; i++)
        TRY(i < keep ? group_add_slot(&values->at[i], SLOT_CREDIT, rise)
                     : group_add(rest, buffer_bytes(&values->at[i].sums)));
    return group_add_slot(rest, SLOT_FLOOR, rise);
}
