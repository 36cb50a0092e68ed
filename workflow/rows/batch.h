/* Batches: one thing that is asked of many runs, one after the other. What is asked never changes
 * and is a row of TABLE_BATCH; how far it has come is a small row beside it, until it has ended.
 */
#ifndef PAWL_WORKFLOW_ROWS_BATCH_H
#define PAWL_WORKFLOW_ROWS_BATCH_H

#include "workflow/rows/deletion.h"

enum batch_state {
    BATCH_IS_ON = 1,
    BATCH_IS_PAUSED = 2,
    BATCH_IS_STOPPED = 3, /* by a person, before it had come to all */
    BATCH_IS_DONE = 4,
};

/* Runs that could not do it, for one reason. */
struct batch_refusal {
    struct bytes reason; /* empty: reasons that came after many others */
    uint64_t count;
    struct id128 run;                        /* the first of them */
    struct bytes entry;                      /* of the list, that selected that run or none */
    struct bytes reason_name, reason_values; /* its struct reason; from cluster version 13 */
};

struct batch_progress {
    uint8_t state;
    struct id128 next; /* it has come to all runs whose ids are larger than this one */
    uint64_t due_us;   /* when its rate lets it ask the next */
    uint64_t ended_us;
    uint64_t done_count;
    uint64_t passed_count; /* not as its query wants them any more, or left to their parents */
    uint64_t refused_count;
    struct list refusals;        /* struct batch_refusal */
    struct descendants children; /* of all runs that it has deleted */
    uint32_t offset;             /* of the next entry of its list; `next` then stays the same */
};

struct batch_row {
    struct msg_batch asked;    /* complete: with its namespace, its rate and who asks */
    uint64_t begun_us;         /* runs that begin later do not belong to it */
    struct batch_progress end; /* state 0: it has not ended */
    uint32_t listed_count;     /* entries of its list, which is discarded when it ends */
    bool skips_archive;        /* it is a deletion in a namespace that archives */
};

/* Where a batch goes on, as a reader has found it (query/scan/batching.c): the next run, or only
 * that there is none for a while. */
struct batch_step {
    struct bytes namespace_name;
    struct id128 batch;
    struct id128 from, to;   /* `next` before it and behind it */
    struct id128 run;        /* none: nobody is asked */
    struct bytes attributes; /* by which that one is found, as far as the query asks; they never
                                change */
    uint64_t at_us;          /* not before, by the cluster's clock */
    bool is_last;
    bool is_left;     /* to a run that waits for that one, and ends it when the batch comes there */
    uint32_t refusal; /* enum pawl_error: asking that run came to nothing that could be written */
    struct bytes descendants; /* of a run that is to be deleted: struct descendants, encoded */
    uint32_t scan_error;      /* enum pawl_error: why they were not found */
    struct bytes entry;       /* of the list; if `run` is none, it names no run */
    uint32_t offset;          /* of that entry */
    struct bytes recovered;   /* for a migration: see run/recovery/recovered.h */
};

extern const struct schema schema_batch_row, schema_batch_progress, schema_batch_step;

/* What it asks, in a word: "cancel", "signal"; NULL: nothing that can be asked of many. */
const char *batch_verb(const struct msg_batch *asked);
/* Asking its run came to that; the same step then only says so. False: it is to be looked for
 * again, since that passes, or could not be said either. */
bool batch_step_is_given_up(struct batch_step *step, enum pawl_error error);
/* Returns the line of the list that starts at `offset`, without its line feed. */
struct bytes batch_entry_at(struct bytes list, size_t offset);
/* The time between two runs at its rate. */
uint64_t batch_interval_us(const struct msg_batch *asked);

#endif
