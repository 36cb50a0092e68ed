/* Keys of timers that are due, in one line for each namespace; the lines stand in a circle.
 *
 * 1. A line gives its least key first, in whatever order they came. A key may be there twice.
 * 2. None is empty. A new one is the last of the circle.
 */
#ifndef PAWL_NODE_REPLICA_TIMER_LINES_H
#define PAWL_NODE_REPLICA_TIMER_LINES_H

#include "node/replica/base/id_map.h"
#include "proto/base/list.h"
#include "workflow/engine.h"

struct timer_key {
    uint8_t byte[TIMER_KEY_BYTES];
};

static inline struct bytes timer_key_bytes(const struct timer_key *key)
{
    return bytes_of(key->byte, sizeof key->byte);
}

/* A binary heap. Zeroed: empty. */
struct timer_heap {
    struct timer_key *at; /* the least is the first */
    size_t count, capacity;
};

/* False: no memory. */
MUST_USE bool timer_heap_push(struct timer_heap *heap, struct timer_key key);
/* It is not empty. */
struct timer_key timer_heap_pop(struct timer_heap *heap);
void timer_heap_done(struct timer_heap *heap);

struct timer_line {
    LIST_LINK(struct timer_line) link;
    struct timer_heap keys;
    uint64_t number; /* a hash of its namespace: two that have the same share a line */
};

/* Zeroed but for the seed of its map: empty. */
struct timer_lines {
    LIST_OF(struct timer_line) circle;
    struct id_map by_number;
    struct timer_line *spare; /* so that a timer now and then allocates nothing */
    size_t key_count;
};

/* False: no memory. */
MUST_USE bool timer_lines_add(struct timer_lines *lines, struct bytes namespace_name,
                              struct timer_key key);
/* The least of the first line, which is there. */
struct timer_key timer_lines_take(struct timer_lines *lines);
/* When the least of all was due, expiries excepted; UINT64_MAX: none. It looks at every line. */
uint64_t timer_lines_oldest_us(const struct timer_lines *lines);
/* The first line, which is there, becomes the last. */
void timer_lines_rotate(struct timer_lines *lines);
/* They are empty then, and hold no memory. */
void timer_lines_clear(struct timer_lines *lines);

#endif
