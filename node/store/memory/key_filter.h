/* A Bloom filter over hashes. All bits of a hash are in one word, so a test reads one cache line.
 */
#ifndef PAWL_NODE_STORE_KEY_FILTER_H
#define PAWL_NODE_STORE_KEY_FILTER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* With more keys than this, the largest filter would give over 3 % false positives. */
enum { KEY_FILTER_KEYS_MAX = 8 << 20 };

/* Zeroed: no filter, which may contain any hash and ignores additions. */
struct key_filter {
    uint64_t *words;
    size_t word_count; /* a power of two */
};

/* Creates an empty filter with room for key_count keys and several times as many later ones, up to
 * 8 MiB. Returns false if there is no memory. */
bool key_filter_init(struct key_filter *filter, uint64_t key_count);
void key_filter_done(struct key_filter *filter);
void key_filter_add(struct key_filter *filter, uint64_t hash);
bool key_filter_may_contain(const struct key_filter *filter, uint64_t hash);

#endif
