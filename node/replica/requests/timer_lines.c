#include "node/replica/requests/timer_lines.h"

#include <stdlib.h>

#include "node/replica/io/waiting.h"
#include "node/store/place_hash.h"
#include "proto/base/array.h"

enum { SPARE_KEYS_MAX = 1024 };

/* ---- one heap ---- */

static bool is_before(const struct timer_key *a, const struct timer_key *b)
{
    return memcmp(a->byte, b->byte, sizeof a->byte) < 0;
}

bool timer_heap_push(struct timer_heap *heap, struct timer_key key)
{
    if (!ARRAY_RESERVE(&heap->at, &heap->capacity, heap->count + 1))
        return false;
    size_t hole = heap->count++;
    for (; hole > 0 && is_before(&key, &heap->at[(hole - 1) / 2]); hole = (hole - 1) / 2)
        heap->at[hole] = heap->at[(hole - 1) / 2];
    heap->at[hole] = key;
    return true;
}

struct timer_key timer_heap_pop(struct timer_heap *heap)
{
    const struct timer_key least = heap->at[0], last = heap->at[--heap->count];
    size_t hole = 0;
    for (size_t child = 1; child < heap->count; hole = child, child = 2 * hole + 1) {
        child += child + 1 < heap->count && is_before(&heap->at[child + 1], &heap->at[child]);
        if (!is_before(&heap->at[child], &last))
            break;
        heap->at[hole] = heap->at[child];
    }
    heap->at[hole] = last;
    return least;
}

void timer_heap_done(struct timer_heap *heap)
{
    free(heap->at);
    *heap = (struct timer_heap){.at = NULL};
}

/* ---- the circle ---- */

static void line_free(struct timer_line *line)
{
    if (line != NULL)
        timer_heap_done(&line->keys);
    free(line);
}

/* It is in neither the circle nor the map. */
static void line_give_back(struct timer_lines *lines, struct timer_line *line)
{
    line->keys.count = 0;
    if (lines->spare == NULL && line->keys.capacity <= SPARE_KEYS_MAX)
        lines->spare = line;
    else
        line_free(line);
}

static bool line_begin(struct timer_lines *lines, uint64_t number, struct timer_key key)
{
    struct timer_line *line = lines->spare != NULL ? lines->spare : calloc(1, sizeof *line);
    if (line == NULL)
        return false;
    lines->spare = NULL;
    if (!timer_heap_push(&line->keys, key) ||
        !id_map_put(&lines->by_number, id_of_number(number), line)) {
        line_give_back(lines, line);
        return false;
    }
    line->number = number;
    LIST_APPEND(&lines->circle, line, link);
    return true;
}

static uint64_t number_of(const struct timer_lines *lines, struct bytes namespace_name)
{
    if (bytes_equal(namespace_name, TIMER_EXPIRY_NAMESPACE))
        return TIMER_LINE_EXPIRY;
    return namespace_name.size > 0 ? place_hash(lines->by_number.seed, TABLE_TIMER, namespace_name)
                                   : 0;
}

bool timer_lines_add(struct timer_lines *lines, struct bytes namespace_name, struct timer_key key)
{
    const uint64_t number = number_of(lines, namespace_name);
    struct timer_line *line = id_map_get(&lines->by_number, id_of_number(number));
    const bool is_added =
        line != NULL ? timer_heap_push(&line->keys, key) : line_begin(lines, number, key);
    lines->key_count += is_added;
    return is_added;
}

struct timer_key timer_lines_take(struct timer_lines *lines)
{
    struct timer_line *line = lines->circle.first;
    const struct timer_key key = timer_heap_pop(&line->keys);
    lines->key_count--;
    if (line->keys.count == 0) {
        LIST_REMOVE(&lines->circle, line, link);
        id_map_remove(&lines->by_number, id_of_number(line->number));
        line_give_back(lines, line);
    }
    return key;
}

uint64_t timer_lines_oldest_us(const struct timer_lines *lines)
{
    uint64_t oldest_us = UINT64_MAX;
    for (const struct timer_line *line = lines->circle.first; line != NULL;
         line = line->link.next) {
        const uint64_t due_us = timer_key_due_us(timer_key_bytes(&line->keys.at[0]));
        if (line->number != TIMER_LINE_EXPIRY && due_us < oldest_us)
            oldest_us = due_us;
    }
    return oldest_us;
}

void timer_lines_rotate(struct timer_lines *lines)
{
    struct timer_line *line = lines->circle.first;
    LIST_REMOVE(&lines->circle, line, link);
    LIST_APPEND(&lines->circle, line, link);
}

void timer_lines_clear(struct timer_lines *lines)
{
    const uint64_t seed = lines->by_number.seed;
    for (struct timer_line *line = lines->circle.first, *next; line != NULL; line = next) {
        next = line->link.next;
        line_free(line);
    }
    line_free(lines->spare);
    id_map_done(&lines->by_number);
    *lines = (struct timer_lines){.by_number.seed = seed};
}
