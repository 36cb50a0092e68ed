#include "workflow/run/storage/value_cache.h"

#include <assert.h>

#include "workflow/rows/values/patch.h"
#include "workflow/run/decision/decide.h"
#include "workflow/run/storage/slot.h"

/* A decision cannot evict what it may be reading, so the rest is kept free for its additions. */
#define KEPT_BYTES_MAX (MEMOS_BYTES_MAX / 8 * 7)

static void value_evict(struct value_cache *cache, struct cached_value *value)
{
    memo_free(&cache->memos, value->memo);
    memo_free(&cache->memos, value->workflow);
    *value = cache->values[--cache->count];
}

static struct cached_value *oldest_find(struct value_cache *cache)
{
    struct cached_value *oldest = cache->values;
    assert(cache->count > 0);
    for (size_t i = 1; i < cache->count; i++)
        if (cache->values[i].read_index < oldest->read_index)
            oldest = &cache->values[i];
    return oldest;
}

void value_cache_clear(struct value_cache *cache)
{
    cache->memos.active = NULL;
    while (cache->count > 0)
        value_evict(cache, cache->values);
    assert(cache->memos.held_bytes == 0);
}

void value_cache_begin(struct value_cache *cache, uint64_t term, uint64_t index)
{
    if (term != cache->term || index < cache->index)
        value_cache_clear(cache);
    cache->term = term;
    cache->index = index;

    cache->memos.active = NULL;
    while (cache->memos.held_bytes > KEPT_BYTES_MAX)
        value_evict(cache, oldest_find(cache));
}

/* Finds or adds the entry of a value. Returns NULL if this decision may be using all entries. */
static struct cached_value *value_ensure(struct value_cache *cache, const struct run *run,
                                         uint32_t number)
{
    for (struct cached_value *value = cache->values; value < cache->values + cache->count; value++)
        if (value->started_us == run->row.started_us && value->number == number &&
            id128_equal(value->run, run->id))
            return value;

    if (cache->count == CACHED_VALUES_MAX) {
        struct cached_value *oldest = oldest_find(cache);
        if (oldest->read_index == cache->index)
            return NULL;
        value_evict(cache, oldest);
    }
    cache->values[cache->count] =
        (struct cached_value){.run = run->id, .started_us = run->row.started_us, .number = number};
    return &cache->values[cache->count++];
}

/* Returns true if this decision has written a value of the run. */
static bool has_written_values(const struct changes *changes, struct id128 run)
{
    for (size_t i = 0; i < changes->count; i++) {
        const struct row_write *write = &changes->rows[i].write;
        if (write->table == TABLE_VALUE && memcmp(write->key.data, run.byte, sizeof run.byte) == 0)
            return true;
    }
    return false;
}

enum pawl_error value_cache_fill(struct decide *decide, const struct run *run, struct slot *slot)
{
    struct value_cache *cache = decide->values;
    struct cached_value *value =
        cache != NULL && cache->term != 0 ? value_ensure(cache, run, slot->number) : NULL;
    if (value == NULL)
        return stored_value_get(&decide->changes, run->id, slot->number, &slot->value);
    value->read_count += value->read_index != cache->index;
    value->read_index = cache->index;

    /* Each assembly of a patch has its own address, which the limit on heavy expressions can see. A
     * decision that loads a run twice therefore gets the memo only once. */
    if (value->memo != NULL && !(slot->is_patch && memo_is_active(&cache->memos, value->memo))) {
        assert(value->memo->value.size == slot->value.size);
        (void)arena_room(decide->arena, value->arena_bytes);
        slot->value = memo_activate(&cache->memos, value->memo);
        return PAWL_OK;
    }

    const size_t used = decide->arena->used;
    TRY(stored_value_get(&decide->changes, run->id, slot->number, &slot->value));
    value->arena_bytes = decide->arena->used - used;
    cache->memos.read_bytes += slot->is_patch ? slot->value.size : 0;
    if (value->memo != NULL || value->read_count < CACHED_VALUE_READS_MIN ||
        has_written_values(&decide->changes, run->id))
        return PAWL_OK;

    value->memo = memo_new(&cache->memos, slot->value);
    if (value->memo != NULL)
        slot->value = memo_activate(&cache->memos, value->memo);
    return PAWL_OK;
}

/* Returns the entry whose memo has these very bytes, or NULL. */
static struct cached_value *owner_find(struct value_cache *cache, struct bytes bytes)
{
    if (cache == NULL || cache->memos.active == NULL)
        return NULL;
    for (struct cached_value *value = cache->values; value < cache->values + cache->count; value++)
        if (value->memo != NULL && value->memo->value.data == bytes.data &&
            value->memo->value.size == bytes.size)
            return value;
    return NULL;
}

void value_cache_workflow(struct decide *decide, struct bytes head, struct bytes input,
                          struct bytes tail, struct bytes *workflow_out)
{
    struct value_cache *cache = decide->values;
    const size_t tail_at = head.size + input.size, size = tail_at + tail.size;
    uint8_t *joined = arena_room(decide->arena, size);

    struct cached_value *value = owner_find(cache, input);
    struct memo *memo = value != NULL ? value->workflow : NULL;
    const bool is_in_use = memo != NULL && memo_is_active(&cache->memos, memo);

    /* The other parts are compared, because a migration changes the definition in them. */
    if (memo != NULL && !is_in_use && memo->value.size == size &&
        memcmp(memo->value.data, head.data, head.size) == 0 &&
        memcmp(memo->value.data + tail_at, tail.data, tail.size) == 0) {
        *workflow_out = memo_activate(&cache->memos, memo);
        return;
    }

    memcpy(joined, head.data, head.size);
    memcpy(joined + head.size, input.data, input.size);
    memcpy(joined + tail_at, tail.data, tail.size);
    if (cache != NULL)
        cache->memos.read_bytes += size;
    *workflow_out = bytes_of(joined, size);
    if (value == NULL || is_in_use)
        return;

    memo_free(&cache->memos, memo);
    value->workflow = memo_new(&cache->memos, *workflow_out);
    if (value->workflow != NULL)
        *workflow_out = memo_activate(&cache->memos, value->workflow);
}
