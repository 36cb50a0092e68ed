/* Sends a window of rows to pawl, in their order for each workflow ID. */
#ifndef PAWL_SQL_DELIVERY_H
#define PAWL_SQL_DELIVERY_H

#include "programs/sql/outbox/row.h"

struct waiting {
    int64_t seq;
    uint64_t since_ms;
};

/* It starts zeroed apart from `pawl`, and is used for one window after the other. */
struct delivery {
    struct pawl *pawl; /* whose callbacks run on the caller's thread */
    struct row *rows;
    size_t count;
    struct waiting waiting[WINDOW_ROWS]; /* the signals that waited in the previous window */
    size_t waiting_count;
};

/* Takes at most WINDOW_ROWS prepared rows, ordered by `seq`. */
void delivery_begin(struct delivery *delivery, struct row *rows, size_t count);
/* Sends the rows whose turn has come, if `may_send`. Returns true while answers are outstanding. */
bool delivery_advance(struct delivery *delivery, bool may_send);
/* No answer may be outstanding. */
void delivery_end(struct delivery *delivery);

#endif
