#include "tests/workflow/sizes/sizes.h"

void checks_skip(void)
{
    driven.misses_rows = driven.is_checked_inside = false;
    driven.lasting.limit = SIZE_MAX / 2;
}

uint32_t draw_below(uint32_t limit)
{
    return (uint32_t)(world_random(&driven) % limit);
}

const char *letters(size_t count)
{
    return memset(arena_alloc(&driven.lasting, count + 1), 'x', count);
}

const char *series(const char *pattern, uint32_t first, uint32_t last)
{
    struct buffer all = {0};
    for (uint32_t i = first; i <= last; i++) {
        const char *number = text("%u", i);
        for (const char *at = pattern; *at != '\0'; at++)
            buffer_append(&all, *at == '#' ? number : at, *at == '#' ? strlen(number) : 1);
    }

    const char *kept = arena_string(&driven.lasting, buffer_bytes(&all));
    buffer_done(&all);
    return kept;
}

const char *string_at(struct bytes map, const char *key)
{
    return arena_string(&driven.lasting, value_map_string(map, bytes_string(key)));
}

int64_t integer_at(struct bytes map, const char *key)
{
    int64_t number = 0;
    assert_true(value_integer(value_member(map, key), &number));
    return number;
}

struct bytes string_content(const char *quoted)
{
    assert_int_equal(quoted[0], '"');
    return bytes_of(quoted + 1, strlen(quoted) - 2);
}
