#include "node/store/memory/memory_filters.h"

#include <assert.h>

#include "node/store/place_hash.h"
#include "node/store/table_place.h"

uint64_t memory_filters_hash(uint64_t seed, enum row_table table, struct bytes key)
{
    const struct bytes group = table_group(table, key);
    return place_hash(seed, (uint8_t)table, group.size > 0 ? group : key);
}

/* ---- building ---- */

bool memory_filters_begin(struct memory_filters *filters, enum row_table table, uint64_t row_count)
{
    assert(table_is_scattered(table) && filters->next.words == NULL);
    filters->next_table = table;
    filters->empty_loads[table] = 0;
    return key_filter_init(&filters->next, row_count);
}

bool memory_filters_extend(struct memory_filters *filters, const uint64_t *hashes, size_t count,
                           bool is_last)
{
    if (filters->next.words == NULL)
        return false;
    for (size_t i = 0; i < count; i++)
        key_filter_add(&filters->next, hashes[i]);
    if (!is_last)
        return true;
    key_filter_done(&filters->current[filters->next_table]);
    filters->current[filters->next_table] = filters->next;
    filters->empty_loads[filters->next_table] = 0;
    filters->next = (struct key_filter){.words = NULL};
    return false;
}

void memory_filters_abandon(struct memory_filters *filters)
{
    key_filter_done(&filters->next);
}

void memory_filters_clear(struct memory_filters *filters)
{
    for (size_t table = 0; table < TABLE_COUNT; table++)
        key_filter_done(&filters->current[table]);
    memory_filters_abandon(filters);
    *filters = (struct memory_filters){.seed = filters->seed};
}

void memory_filters_note_eviction(struct memory_filters *filters, enum row_table table,
                                  struct bytes key)
{
    if (!table_is_scattered(table))
        return;
    const uint64_t hash = memory_filters_hash(filters->seed, table, key);
    key_filter_add(&filters->current[table], hash);
    if (table == filters->next_table)
        key_filter_add(&filters->next, hash);
}

/* ---- testing ---- */

bool memory_filters_cover_key(const struct memory_filters *filters, enum row_table table,
                              struct bytes key)
{
    const struct key_filter *filter = &filters->current[table];
    return filter->words != NULL &&
           !key_filter_may_contain(filter, memory_filters_hash(filters->seed, table, key));
}

/* Returns true if `end` is the first key after all keys that start with `prefix`. */
static bool is_end_of(struct bytes prefix, struct bytes end)
{
    while (prefix.size > 0 && prefix.data[prefix.size - 1] == UINT8_MAX)
        prefix.size--;
    return prefix.size > 0 && end.size == prefix.size &&
           memcmp(end.data, prefix.data, end.size - 1) == 0 &&
           end.data[end.size - 1] == prefix.data[end.size - 1] + 1;
}

bool memory_filters_cover_range(const struct memory_filters *filters, enum row_table table,
                                struct bytes begin, struct bytes end)
{
    const struct bytes group = table_group(table, begin);
    return group.size > 0 && (is_end_of(group, end) || bytes_have_prefix(end, group)) &&
           memory_filters_cover_key(filters, table, begin);
}
