/* How a run's header lists the compensations and the signals that do not fit into it. */
#ifndef PAWL_WORKFLOW_ROWS_LISTINGS_LISTINGS_H
#define PAWL_WORKFLOW_ROWS_LISTINGS_LISTINGS_H

#include "proto/codec/codec.h"

/* Both ends are included. */
struct number_range {
    uint32_t min, max;
};

struct text_range {
    struct bytes min, max;
};

/* A page of pending compensations (overflow/undo_pages.h). The ranges cover its entries. */
struct undo_page {
    struct number_range numbers; /* they never change, and `min` names the row */
    uint32_t count, inherited_count;
    struct number_range tasks;
    struct number_range unmarked_tasks; /* of those without `precedes_commit`; zero: none */
    struct text_range items, visits;
    struct text_range children; /* the visits of children, which `visits` omits */
    bool is_merged;             /* not stored: its entries are in the run's list now */
};

/* The signals of a backlog that have one type, and that all have a start or all have none. */
struct backlog_queue {
    struct id128 id; /* with which the keys of its rows begin */
    struct bytes type;
    bool is_starting;
    uint32_t count;
    uint64_t bytes;      /* of their rows */
    uint32_t head;       /* the position of the oldest */
    uint64_t head_index; /* and the log entry that has brought it */
};

/* overflow/backlog.h */
struct backlog {
    struct list queues;       /* struct backlog_queue; none is empty */
    uint32_t last;            /* the newest position that it has given */
    uint64_t inherited_index; /* the log entry in which the run has taken it over; or 0 */
    bool is_initial;          /* its signals with start count as SIGNAL_INITIAL */

    /* The waiting listens, of which this is a sum, have declined all up to that position. */
    uint64_t listeners_sum;
    uint32_t declined;
};

extern const struct schema schema_undo_page, schema_backlog;

#endif
