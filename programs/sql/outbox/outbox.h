/* The thread that turns the rows of one database's pawl_outbox into starts, signals and events.
 *
 * 1. A round reads the first pending rows, sends them, and deletes those that pawl acknowledged.
 * 2. The row's UUID is the request ID, so a row that is sent again takes effect once.
 * 3. A lock in the database lets one process do a round at a time. A process that has lost the lock
 *    unnoticed only repeats requests, in their order.
 * 4. Nothing is sent to a paused cluster, or before the rows that a restore has lost are back.
 */
#ifndef PAWL_SQL_OUTBOX_H
#define PAWL_SQL_OUTBOX_H

#include "programs/sql/database/pool.h"
#include "programs/sql/outbox/delivery.h"
#include "programs/sql/outbox/lineage.h"

enum outbox_metric {
    OUTBOX_UP,
    OUTBOX_OLDEST_SECONDS,
    OUTBOX_REJECTED_ROWS,
    OUTBOX_DELIVERED,
    OUTBOX_REJECTED,
    OUTBOX_RETRIES,
    OUTBOX_METRIC_COUNT,
};

struct outbox {
    struct pool *pool;
    struct topic_rules rules;
    struct pawl_loop *loop;
    struct delivery delivery;
    pthread_t thread;
    bool has_thread;
    _Atomic uint64_t stopped_at_ms; /* 0 while it runs */
    _Atomic uint64_t metrics[OUTBOX_METRIC_COUNT];
    const char *risk;      /* of the table, as last logged */
    struct pawl *blocking; /* a handle that is not on the loop */
    struct lineage lineage;
    bool may_lack_rows; /* the lineage has changed, and the lost rows are not back yet */
    enum { COPIES_UNKNOWN, COPIES_KEPT, COPIES_WITHOUT_TABLE } copies;
    uint64_t counted_at_ms, lineage_at_ms;
    uint64_t table_warned_at_ms, retry_warned_at_ms;
};

/* Reads the resource's rules into the document's arena. Gives NULL if it has no `outbox`. */
MUST_USE enum pawl_error outbox_read(const struct document *document,
                                     const struct resource *resource, struct pool *pool,
                                     struct outbox **outbox_out);
/* The pool must be open. Call outbox_close also after a failure. */
MUST_USE enum pawl_error outbox_open(struct outbox *outbox, struct pawl_options options,
                                     struct pawl_diag *diag);
/* Lets the current round finish, and starts no other. */
void outbox_stop(struct outbox *outbox);
void outbox_close(struct outbox *outbox);

void outbox_metrics_write(struct outbox *const *outboxes, size_t count, struct buffer *out);

#endif
