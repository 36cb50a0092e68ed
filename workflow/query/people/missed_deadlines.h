/* The human tasks of a run whose time ran out before a person answered.
 *
 * No history event says so. The task was abandoned in the record of a timer that covers it: its own
 * timeout, that of a task around it, or a wait in another branch of its fork. */
#ifndef PAWL_WORKFLOW_QUERY_MISSED_DEADLINES_H
#define PAWL_WORKFLOW_QUERY_MISSED_DEADLINES_H

#include "workflow/query/scan/answer.h"

struct missed_deadline {
    struct missed_deadline *next; /* a later one */
    uint64_t time_us;
    uint32_t step;
    struct bytes title; /* empty until the reader has reached the task's opening */
};

struct missed_deadlines {
    struct missed_deadline *oldest;
    uint32_t count;
    bool is_truncated;
};

/* Returns whether the event at `index` of a record ends a human task for lack of time. */
bool deadline_is_missed(const struct journal_event *events, size_t index);
/* Reads the event at `index` of the record. The caller passes a run's events newest first. */
MUST_USE enum pawl_error missed_deadlines_note(struct query *query,
                                               const struct journal_record *record, size_t index,
                                               struct missed_deadlines *missed);
/* Gives no bytes if no deadline was missed. */
MUST_USE enum pawl_error missed_deadlines_pack(struct query *query,
                                               const struct missed_deadlines *missed,
                                               struct bytes *packed_out);

#endif
