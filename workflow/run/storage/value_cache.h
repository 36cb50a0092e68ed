/* Keeps the large values that runs read in many decisions, as memos (expression/data/memo.h).
 *
 * A loop over 8,000 customers, whose steps receive `$workflow.input.campaign`, would otherwise copy
 * the input into `$workflow` and scan the list 8,000 times. With the cache, only its first few
 * decisions do.
 *
 * 1. A value is identified by its run and its number. It is cached only if the view has its row,
 *    because a rejected decision or a dry run leaves its numbers to other values.
 * 2. A row of a value never changes while a leader only appends to its log. Truncating the log or
 *    installing a snapshot takes a new term, so another term or a lower index empties the cache.
 *    Queries have no term, and do not use it.
 * 3. A hit reserves as much of the arena as a miss fills, so no limit depends on the cache.
 * 4. Bytes from the cache stay valid until the next decision begins.
 */
#ifndef PAWL_WORKFLOW_RUN_STORAGE_VALUE_CACHE_H
#define PAWL_WORKFLOW_RUN_STORAGE_VALUE_CACHE_H

#include "workflow/expression/data/memo.h"
#include "workflow/run/eval/run.h"

enum {
    CACHED_VALUE_BYTES_MIN = 4096,
    CACHED_VALUES_MAX = 256,
    /* A document that passes from step to step is read by fewer decisions, and is never copied. */
    CACHED_VALUE_READS_MIN = 5,
};

struct cached_value {
    struct id128 run;
    uint64_t started_us; /* of the run, in case its ID is used again */
    uint32_t number;
    uint32_t read_count;   /* of the log indexes at which it was read */
    uint64_t read_index;   /* the last of them */
    size_t arena_bytes;    /* that reading it from its rows takes */
    struct memo *memo;     /* NULL: its reads are only counted so far */
    struct memo *workflow; /* `$workflow` with this value as its input; may be NULL */
};

/* A zeroed one is empty. */
struct value_cache {
    uint64_t term, index; /* of the current decision */
    struct memos memos;
    size_t count;
    struct cached_value values[CACHED_VALUES_MAX];
};

/* Prepares for a decision, and evicts the least recently used values if space is short. */
void value_cache_begin(struct value_cache *cache, uint64_t term, uint64_t index);
void value_cache_clear(struct value_cache *cache);

/* Sets the value of a slot that has a row. */
MUST_USE enum pawl_error value_cache_fill(struct decide *decide, const struct run *run,
                                          struct slot *slot);
/* Returns `$workflow`, which is the concatenation of the three parts. */
void value_cache_workflow(struct decide *decide, struct bytes head, struct bytes input,
                          struct bytes tail, struct bytes *workflow_out);

#endif
