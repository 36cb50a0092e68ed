/* Compares two versions of a value in linear time.
 *
 * The comparison runs inside a decision, where a minimal diff would be too expensive. Most new
 * values differ from their base in a few places, so a greedy search is enough. It first sets aside
 * the common suffix. It then takes *probes* of 64 bytes from the value, at 0, 16, 48, 112 and so on
 * bytes after the previous match, and looks for each in a window of the base. The first hit is
 * extended in both directions, which recovers the equal bytes that the probes have jumped over.
 *
 * Every match has been compared byte for byte, and follows the previous match in both versions. All
 * searches share one budget. A missed match only makes the patch larger.
 *
 * For example, a base has 5,000 bytes, and the 10 at offset 1,000 are replaced by 30 others. The
 * suffix is a match of 3,990 bytes, and the first probe extends to a match of 1,000.
 */
#include "workflow/rows/values/matches.h"

enum {
    PROBE_BYTES = 64, /* longer than the keys that the records of a list have in common */
    BLOCK_BYTES = 256,
    SEARCH_PASSES_MAX = 6, /* over the base, for all probes together */
};

static size_t least(size_t a, size_t b)
{
    return a < b ? a : b;
}

static size_t equal_after(const uint8_t *a, const uint8_t *b, size_t most)
{
    size_t size = 0;
    for (size_t block = (size_t)16 * BLOCK_BYTES; block > 1; block /= 16)
        while (size + block <= most && memcmp(a + size, b + size, block) == 0)
            size += block;
    while (size < most && a[size] == b[size])
        size++;
    return size;
}

static size_t equal_before(const uint8_t *a, const uint8_t *b, size_t most)
{
    size_t size = 0;
    while (size + BLOCK_BYTES <= most &&
           memcmp(a - size - BLOCK_BYTES, b - size - BLOCK_BYTES, BLOCK_BYTES) == 0)
        size += BLOCK_BYTES;
    while (size < most && *(a - size - 1) == *(b - size - 1))
        size++;
    return size;
}

/* Returns where the base has the probe that starts at offset `gap` of the value, or NULL. The same
 * offset is tried first, and costs no budget. The search then covers a window that grows with the
 * gap, and with the number of bytes by which the value is shorter than the base. */
static const uint8_t *probe_find(struct bytes base, struct bytes value, size_t gap, size_t *budget)
{
    if (gap + PROBE_BYTES <= base.size &&
        memcmp(base.data + gap, value.data + gap, PROBE_BYTES) == 0)
        return base.data + gap;
    const size_t removed = base.size - least(base.size, value.size);
    const size_t window = least(least(base.size, 2 * gap + removed + BLOCK_BYTES), *budget);
    const uint8_t *found = memmem(base.data, window, value.data + gap, PROBE_BYTES);
    *budget -= found != NULL ? (size_t)(found - base.data) : window;
    return found;
}

/* Probes at doubling distances, and extends the first hit in both directions. */
static bool match_find(struct bytes base, struct bytes value, size_t *budget, struct match *out)
{
    for (size_t gap = 0; gap + PROBE_BYTES <= value.size; gap = 2 * gap + 16) {
        const uint8_t *found = probe_find(base, value, gap, budget);
        if (found == NULL)
            continue;
        const size_t base_at = (size_t)(found - base.data);
        const size_t before = equal_before(found, value.data + gap, least(base_at, gap));
        const size_t after =
            equal_after(found, value.data + gap, least(base.size - base_at, value.size - gap));
        *out = (struct match){gap - before, base_at - before, before + after};
        return true;
    }
    return false;
}

void matches_find(struct bytes base, struct bytes value, struct matches *matches_out)
{
    size_t budget = SEARCH_PASSES_MAX * base.size, at = 0, base_at = 0;
    size_t tail =
        equal_before(base.data + base.size, value.data + value.size, least(base.size, value.size));
    struct match match;
    tail = tail < PROBE_BYTES ? 0 : tail;
    base.size -= tail;
    value.size -= tail;
    matches_out->count = 0;
    while (matches_out->count < MATCHES_MAX - 1 &&
           match_find(bytes_of(base.data + base_at, base.size - base_at),
                      bytes_of(value.data + at, value.size - at), &budget, &match)) {
        matches_out->all[matches_out->count++] =
            (struct match){at + match.at, base_at + match.base_at, match.size};
        at += match.at + match.size;
        base_at += match.base_at + match.size;
    }
    if (tail > 0)
        matches_out->all[matches_out->count++] = (struct match){value.size, base.size, tail};
}
