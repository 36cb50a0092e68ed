/* The progress of a reader of the event feed, as metrics and readiness. Thread-safe. */
#ifndef PAWL_EXPORT_FEED_HEALTH_H
#define PAWL_EXPORT_FEED_HEALTH_H

#include <pthread.h>

#include "proto/base/bytes.h"
#include "proto/base/error.h"

struct feed_progress {
    uint64_t position_ms; /* every earlier event has been processed; since 1970; 0: unknown */
    uint64_t event_count, gap_count;
};

/* Adds a page of pawl_events, which was requested at `asked_ms` since 1970. */
void feed_progress_add(struct feed_progress *progress, struct bytes page, uint64_t asked_ms);

struct feed_health {
    const char *name; /* the label `reader` */

    pthread_mutex_t mutex; /* protects the following members */
    struct feed_progress total;
    uint64_t error_count;
    struct pawl_diag problem; /* "": the last page was processed */
};

/* Borrows `name`. The lag counts from this call until the first page is recorded. */
void feed_health_init(struct feed_health *health, const char *name);
/* Records pages that have been processed completely. */
void feed_health_advance(struct feed_health *health, const struct feed_progress *progress);
/* Records a failure to read or process a page. */
void feed_health_fail(struct feed_health *health, const char *problem);

/* Returns whether the last page was processed. */
bool feed_health_is_ready(struct feed_health *health, struct pawl_diag *problem_out);
/* Appends the pawl_feed_ families for all readers of a process. */
void feed_health_write(struct feed_health *const *healths, size_t count, struct buffer *out);
/* Omits the lag, for a reader that stands by. */
void feed_health_write_counters(struct feed_health *health, struct buffer *out);

#endif
