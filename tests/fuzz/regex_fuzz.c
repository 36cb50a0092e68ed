/* Options, a pattern and behind a line end a text: what is found lies in the text, and no more is
 * spent than there is. */
#include <assert.h>

#include "proto/base/utf8.h"
#include "workflow/regex/regex.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_place(struct bytes text, struct regex_place place)
{
    if (place.begin == REGEX_NOWHERE)
        return;
    assert(place.begin <= place.end && place.end <= text.size);
    assert(utf8_is_valid(bytes_of(text.data + place.begin, place.end - place.begin)));
}

static void search_all(const struct regex *regex, struct regex_budget *budget, struct bytes text)
{
    struct regex_search search = {.budget = budget};
    bool is_found = true;
    for (uint32_t from = 0; is_found && from <= text.size;) {
        if (regex_find(regex, text, from, &search, &is_found) != PAWL_OK || !is_found)
            return;
        for (uint32_t i = 0; i <= regex->group_count; i++)
            check_place(text, search.place[i]);
        assert(search.place[0].end >= from);
        from = search.place[0].end + 1;
        while (from < text.size && (text.data[from] & 0xc0) == 0x80)
            from++;
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct arena arena = {.limit = (size_t)8 << 20};
    struct regex_budget budget = {&arena, 200000};
    struct regex regex;
    struct pawl_diag diag;
    if (size == 0 || !utf8_is_valid(bytes_of(data + 1, size - 1)))
        return 0;
    const uint8_t *end = memchr(data + 1, '\n', size - 1);
    const size_t pattern_size = end != NULL ? (size_t)(end - data) - 1 : size - 1;
    const struct bytes text =
        end != NULL ? bytes_of(end + 1, size - pattern_size - 2) : bytes_of(data + size, 0);
    if (regex_compile(bytes_of(data + 1, pattern_size), data[0] & 63, &budget, &regex, &diag) ==
        PAWL_OK)
        search_all(&regex, &budget, text);
    arena_done(&arena);
    return 0;
}
