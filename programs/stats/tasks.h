/* Counts the tasks and steps of a run. Only the rules of fold.c use it. */
#ifndef PAWL_STATS_TASKS_H
#define PAWL_STATS_TASKS_H

#include "programs/stats/fold.h"
#include "programs/stats/tally.h"
#include "workflow/time/timestamp.h"

/* These numbers are stored. */
enum run_state {
    RUN_UNKNOWN = 0, /* it has closed for good, or has not started */
    RUN_OPEN = 1,
    RUN_FORKED = 2,  /* open; its duration would cover only a part of the work */
    RUN_FAULTED = 3, /* an operator can reopen it */
    RUN_FORK_FAULTED = 4,
    RUN_RECALLED = 5, /* a completed child that its parent is compensating */
};

struct event {
    struct bytes id, name, time, run, task, type, detail, version, attributes, value, step, due;
    struct bytes start_at; /* of a closing event, if the start was delayed */
    struct subject subject;
};

struct fold {
    const struct fold_options *options;
    const struct rows *rows;
    struct progress progress;
    struct event event;
    struct id128 run;
    struct key run_key;
    enum run_state state;
    struct buffer stored, written; /* the run's row: state, size of version, version, attributes */
    struct buffer copy;            /* of another row */
    struct tally tally;
};

static inline enum pawl_error event_time(const struct event *event, uint64_t *ms_out)
{
    int64_t us;
    if (timestamp_parse(event->time, &us) != NULL || us < 0)
        return PAWL_E_INVALID;
    *ms_out = (uint64_t)us / 1000;
    return PAWL_OK;
}

static inline enum pawl_error elapsed_since(const struct fold *fold, uint64_t since_ms,
                                            uint64_t *ms_out)
{
    TRY(event_time(&fold->event, ms_out));
    *ms_out = *ms_out > since_ms ? *ms_out - since_ms : 0;
    return PAWL_OK;
}

static inline void run_part_key(const struct fold *fold, uint32_t step, struct key *key)
{
    uint8_t number[4];
    be32_put(number, step);
    key_of_run(key, fold->run);
    key_append(key, bytes_of(number, sizeof number));
}

static inline bool is_open(const struct fold *fold)
{
    return fold->state == RUN_OPEN || fold->state == RUN_FORKED;
}

/* Records that the run continues from the current event, after a fault or as a fork. */
MUST_USE enum pawl_error fold_reopening_save(struct fold *fold);
/* Records the version that the run leaves, unless it has left another before. */
MUST_USE enum pawl_error fold_first_version_save(struct fold *fold, struct bytes version);

/* Follows the waits of an open run. It gets every event before that event's rule. */
MUST_USE enum pawl_error fold_waits(struct fold *fold);

/* The rules for events of tasks and steps. */
MUST_USE enum pawl_error fold_on_task(struct fold *fold, enum slot slot);
MUST_USE enum pawl_error fold_on_task_completed(struct fold *fold, enum slot slot);
MUST_USE enum pawl_error fold_on_captured(struct fold *fold, enum slot slot);
MUST_USE enum pawl_error fold_on_compensated(struct fold *fold, enum slot slot);
MUST_USE enum pawl_error fold_on_incident_raised(struct fold *fold, enum slot slot);
MUST_USE enum pawl_error fold_on_period_ended(struct fold *fold, enum slot slot);
MUST_USE enum pawl_error fold_on_step_scheduled(struct fold *fold, enum slot slot);
MUST_USE enum pawl_error fold_on_step_dispatched(struct fold *fold, enum slot slot);
MUST_USE enum pawl_error fold_on_step_moved(struct fold *fold, enum slot slot);
MUST_USE enum pawl_error fold_on_step_completed(struct fold *fold, enum slot slot);
MUST_USE enum pawl_error fold_on_step_failed(struct fold *fold, enum slot slot);
MUST_USE enum pawl_error fold_on_retry_scheduled(struct fold *fold, enum slot slot);
MUST_USE enum pawl_error fold_on_step_abandoned(struct fold *fold, enum slot slot);

#endif
