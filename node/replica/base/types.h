/* The state that partition.h embeds for options, counters and caches. */
#ifndef PAWL_NODE_REPLICA_BASE_TYPES_H
#define PAWL_NODE_REPLICA_BASE_TYPES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "node/replica/base/entry_times.h"
#include "proto/base/bytes.h"
#include "workflow/engine.h"

struct entry_chunk;

struct entry_cache {
    struct cached_entry {
        uint64_t term;
        uint8_t kind;
        struct bytes payload;
    } *ring;
    size_t capacity;                  /* a power of two, or 0 */
    uint64_t first_index, last_index; /* last < first: empty */
    size_t bytes;
    struct entry_chunk *chunks, *chunks_last; /* oldest first */
};

struct rounds {
    uint64_t started;   /* the last; what comes now waits for the next */
    uint64_t confirmed; /* and every one before it */
    uint64_t index;     /* what a read of a confirmed round must see applied */
    bool is_wanted;     /* something in this turn waits for a new one */
};

/* How long something took: bucket i has what took 2^(i + 8) microseconds at most, the last one the
 * rest. */
enum { HISTOGRAM_BUCKETS = 16, HISTOGRAM_LEAST_BITS = 8 };

struct histogram {
    uint64_t counts[HISTOGRAM_BUCKETS + 1];
    uint64_t sum_us;
};

enum { TALLY_TYPES_MAX = 100, TALLY_SLOTS = 256, TALLY_ERRORS = 100 };

/* Counters by namespace and name. */
struct tally_table {
    struct tally_row *at; /* the first is of all others */
    size_t count, capacity;
    uint8_t slots[TALLY_SLOTS]; /* by hash: a place in `at`; 0: free */
};

struct tally {
    uint64_t events[EV_COUNT]; /* that decisions of this node told */
    struct tally_table types, definitions;
    uint64_t seed; /* of their hashes */
    struct entry_times entry_times;
    uint64_t refusals[TALLY_ERRORS]; /* by the error's number */
    uint64_t leader_changes;
    uint64_t breakers_opened;
    uint64_t runs_expired_with_work;
    uint64_t runs_with_unknown_outcomes;
    uint64_t starts_missed, starts_skipped;
    uint64_t turn_longest_us;
    struct histogram answers; /* from a decision to its answer */
    struct histogram appends; /* from the hand-over to the log until it is on disk */
    struct histogram flushes;
};

#endif
