/* The completed human tasks of a run, and the changes of its fields, from its history. */
#ifndef PAWL_WORKFLOW_QUERY_DECISIONS_H
#define PAWL_WORKFLOW_QUERY_DECISIONS_H

#include "workflow/query/people/field_changes.h"
#include "workflow/query/people/missed_deadlines.h"
#include "workflow/query/people/returns.h"

/* The lists start with the oldest entry. */
struct request_history {
    /* An array. Of the data that a person has entered, it has the answer and the field `reason`. */
    struct bytes decisions;
    const struct field_changes *changes;
    const struct request_return *returns;
    struct missed_deadlines missed;
    bool is_truncated; /* the history is too long, or no longer complete */
};

/* `tasks` is the `do` of the run's definition. */
MUST_USE enum pawl_error decisions_find(struct query *query, const struct query_run *run,
                                        struct bytes tasks, struct request_history *history_out);

#endif
