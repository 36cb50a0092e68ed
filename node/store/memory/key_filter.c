#include "node/store/memory/key_filter.h"

#include <stdlib.h>

enum { WORDS_MIN = 512, WORDS_MAX = KEY_FILTER_KEYS_MAX / 8 };

bool key_filter_init(struct key_filter *filter, uint64_t key_count)
{
    size_t word_count = WORDS_MIN;
    while (word_count < WORDS_MAX && word_count < key_count / 4)
        word_count *= 2;
    *filter = (struct key_filter){calloc(word_count, sizeof *filter->words), word_count};
    return filter->words != NULL;
}

void key_filter_done(struct key_filter *filter)
{
    free(filter->words);
    *filter = (struct key_filter){.words = NULL};
}

/* The high half of a hash selects the word, and the low half selects four bits. */
static uint64_t *word_of(const struct key_filter *filter, uint64_t hash)
{
    return &filter->words[(hash >> 32) & (filter->word_count - 1)];
}

static uint64_t bits_of(uint64_t hash)
{
    uint64_t bits = 0;
    for (unsigned shift = 0; shift < 32; shift += 8)
        bits |= (uint64_t)1 << (hash >> shift & 63);
    return bits;
}

void key_filter_add(struct key_filter *filter, uint64_t hash)
{
    if (filter->words != NULL)
        *word_of(filter, hash) |= bits_of(hash);
}

bool key_filter_may_contain(const struct key_filter *filter, uint64_t hash)
{
    return filter->words == NULL || (~*word_of(filter, hash) & bits_of(hash)) == 0;
}
