/* Writes one span of a run into the run's trace, the caller's trace or both. Pure. */
#ifndef PAWL_TRACES_WRITER_H
#define PAWL_TRACES_WRITER_H

#include "programs/traces/spans.h"

/* Step numbers start at 1, so no attempt has these ids. Release 0.2 sent START_SPAN as the root. */
enum { START_SPAN = 1, ROOT_SPAN = 2 };

/* One event that is being applied to its run. */
struct fold {
    struct traced_run *run;
    const struct history_event *event;
    struct span_output *output; /* NULL while the history is replayed */
    uint64_t now_us;
    uint64_t span_count; /* that have an id derived from this event */
};

/* Returns an id that no attempt has. */
uint64_t span_id_derive(struct fold *fold);

/* These add to the span that the next span_write finishes. An empty text adds nothing. */
void span_text_add(const struct fold *fold, const char *key, struct bytes text);
/* Adds the task's path and name. */
void span_task_add(const struct fold *fold, struct bytes path);
/* Adds the event's value, if payloads are exported. */
void span_payload_add(const struct fold *fold, const char *key);
/* Adds the outcome, with the error status if it is a failure. */
void span_outcome_add(const struct fold *fold, const char *outcome);
void span_write(const struct fold *fold, struct span span);

/* Returns the last segment of a task's path. */
struct bytes span_task_name(struct bytes path);

#endif
