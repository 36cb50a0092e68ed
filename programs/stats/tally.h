/* Adds to the rows of sums. */
#ifndef PAWL_STATS_TALLY_H
#define PAWL_STATS_TALLY_H

#include "programs/stats/rows/layout.h"
#include "programs/stats/rows/sums.h"

/* The run that is being counted. The caller sets the first members; the buffers start zeroed. */
struct tally {
    const struct rows *rows;
    struct subject subject;
    struct bytes version;
    struct bytes attributes; /* a map, or no bytes */
    uint64_t started_ms;
    uint64_t hour_ms; /* the start of its row in TABLE_HOURS */
    bool has_minutes; /* the run is recent enough for the sums by minute */
    struct buffer label, delta, row;
    int64_t started_count; /* all that was added to SLOT_STARTED in total */
};

void tally_done(struct tally *tally);
/* Computes the hash that stands for a text in a key. */
void tally_hash(struct bytes text, uint8_t hash_out[HASH_BYTES]);

/* Adds 1 or -1 to SLOT_STARTED or an outcome: in total, and for each of the run's attributes. */
MUST_USE enum pawl_error tally_run(struct tally *tally, enum slot slot, int sign);
MUST_USE enum pawl_error tally_duration(struct tally *tally, uint64_t ms);
/* Adds 1 or -1 to a task, or to its switch case if `branch` is not empty. */
MUST_USE enum pawl_error tally_task(struct tally *tally, struct bytes task, struct bytes branch,
                                    enum slot slot, int sign);
MUST_USE enum pawl_error tally_task_time(struct tally *tally, struct bytes task,
                                         enum slot histogram, uint64_t ms, int sign);

#endif
