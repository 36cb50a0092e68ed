/* Turns the history events of one run into spans. Pure.
 *
 * The spans of an event depend only on the run's history up to that event. An exporter that repeats
 * a page after a crash therefore sends the same spans.
 */
#ifndef PAWL_TRACES_SPANS_H
#define PAWL_TRACES_SPANS_H

#include "programs/traces/otlp.h"
#include "programs/traces/sampler.h"
#include "proto/base/error.h"

/* The members of a history event. Those that it lacks are empty. */
struct history_event {
    struct bytes id, name, time, run, namespace_name, workflow_id, definition, version, started_at;
    struct bytes task, type, detail, session, due, traceparent, parent; /* texts, as above */
    struct bytes step, attempt, value;                                  /* values */
};

/* The open attempts and waits of a run. A zeroed one with `id` set has seen no event. */
struct traced_run {
    struct id128 id;
    uint64_t resumed_us;  /* the last operation that can queue a step without an event */
    uint64_t reopened_us; /* when it was forked, or continued after a fault */
    struct attempt *attempts;
    size_t attempt_count, attempt_capacity;
    struct buffer waits;        /* see waits.h */
    char *faulted_task;         /* the path of the last task that faulted; may be NULL */
    struct span_context caller; /* span 0: none */
    bool is_caller_sampled;
    bool has_root; /* it has closed at least once */
    bool is_closed;
    bool has_closed; /* and has not continued since */
};

struct span_output {
    struct buffer batch;  /* see otlp.h */
    struct buffer fields; /* of the span that is being written */
    struct sampler sampler;
    size_t value_length_max; /* of an attribute, in characters */
    bool has_payloads, continues_callers;
};

/* The names of the history events that matter, separated by commas. */
extern const char span_event_types[];

/* Returns PAWL_E_INVALID if `map` is not a map. */
MUST_USE enum pawl_error history_event_read(struct bytes map, struct history_event *event_out);
/* Returns whether the run's spans do not depend on any earlier event. */
bool history_event_is_first(const struct history_event *event);

/* Applies the run's next event, and appends the spans that it ends unless `output` is NULL. Returns
 * PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error traced_run_apply(struct traced_run *run, const struct history_event *event,
                                          struct span_output *output);
void traced_run_done(struct traced_run *run);
void span_output_done(struct span_output *output);

#endif
