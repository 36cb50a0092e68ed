#include "workflow/run/eval/text_cache.h"

enum { CACHE_BYTES_MAX = 1 << 20 };

static bool is_full(const struct text_cache *cache)
{
    return cache->count == TEXT_CACHE_ENTRIES_MAX || cache->arena.used > CACHE_BYTES_MAX;
}

enum pawl_error text_cache_get(struct text_cache *cache, struct bytes text, struct arena *spare,
                               const struct expression **expression_out)
{
    static const struct expression_names no_names = {NULL, 0};
    for (size_t i = 0; i < cache->count; i++)
        if (bytes_equal(cache->entries[i].text, text)) {
            *expression_out = cache->entries[i].expression;
            return PAWL_OK;
        }
    if (is_full(cache))
        return expression_compile(text, &no_names, spare, expression_out, NULL);
    TRY(expression_compile(text, &no_names, &cache->arena, expression_out, NULL));
    const struct bytes copy = arena_copy(&cache->arena, text);
    if (copy.data != NULL)
        cache->entries[cache->count++] = (struct compiled_text){copy, *expression_out};
    return PAWL_OK;
}

void text_cache_trim(struct text_cache *cache)
{
    if (is_full(cache))
        text_cache_clear(cache);
}

void text_cache_clear(struct text_cache *cache)
{
    arena_done(&cache->arena);
    cache->count = 0;
}
