/* Applies pages of the event feed to the rows. It is pure: the caller supplies the rows, the time
 * and the cluster's answers, and makes each call part of a transaction. */
#ifndef PAWL_STATS_FOLD_H
#define PAWL_STATS_FOLD_H

#include "programs/stats/rows/layout.h"

struct fold_options {
    const struct rows *rows;
    uint64_t retention_ms;
    /* Returns a map with the `version` and `attributes` of a fork, whose first event has neither,
     * or PAWL_E_NOT_FOUND. The map stays valid until the next call. */
    enum pawl_error (*describe_run)(void *user, struct id128 run, struct bytes *run_out);
    void *user;
    int64_t *started_count; /* grows by the runs that a page adds to the sums */
};

enum { FOLD_TYPES_BYTES = 1024 };
/* Writes the event types that a page needs to have, as pawl_events takes them. */
void fold_types(char text_out[FOLD_TYPES_BYTES]);

/* Counts the page's events, and stores its cursor. The caller handles `setBackTo`. */
MUST_USE enum pawl_error fold_page(const struct fold_options *options, struct bytes page,
                                   uint64_t now_ms);

#endif
