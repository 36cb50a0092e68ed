/* The *backlog* has the signals that wait in front of a run because its header is full.
 *
 * Each is a row of TABLE_TAKEN, in the queue of its type, at a *position* that gives the order
 * among all queues. The header only lists the queues. A queue has an ID of its own, so a
 * continuation takes it over without touching a row. run/events/backlog.h has its rules. */
#ifndef PAWL_WORKFLOW_ROWS_OVERFLOW_BACKLOG_H
#define PAWL_WORKFLOW_ROWS_OVERFLOW_BACKLOG_H

#include "workflow/rows/changes.h"
#include "workflow/rows/listings/listings.h"
#include "workflow/rows/state.h"

/* A header can have more than ARRIVALS_MAX, because it also admits those that its run waits for. */
enum { ARRIVALS_ADMITTED_MAX = 2 * ARRIVALS_MAX };

struct waiting_signal {
    uint32_t position;
    uint64_t index, at_us; /* of the log entry that has brought it */
    struct bytes event, by;
    struct id128 session;
    struct id128 digest;      /* of its ID (run/events/signal_ids.h); none: it has no such row */
    struct starter_id sender; /* of a signal with start */
};

extern const struct schema schema_waiting_signal;

/* Returns NULL if the run has none. */
static inline struct backlog *run_backlog(const struct run_row *row)
{
    return row->backlog.count > 0 ? row->backlog.elements : nullptr;
}

/* Returns how many signals the run has not consumed, including those in its header. */
uint32_t run_signal_count(const struct run_row *row);

static inline struct bytes key_waiting_signal(struct arena *arena,
                                              const struct backlog_queue *queue, uint32_t position)
{
    return key_run_number(arena, queue->id, position);
}

/* Reads up to `count_max` signals of a queue, from the position `from` on. `rows_out` has the rows.
 * It does not see what the decision has changed. */
MUST_USE enum pawl_error backlog_scan(const struct changes *rows, const struct backlog_queue *queue,
                                      uint32_t from, size_t count_max, struct row *rows_out,
                                      size_t *count_out);

#endif
