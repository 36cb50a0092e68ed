/* The details of a search: the tasks and the error of each run, or the number of runs per task. */
#ifndef PAWL_WORKFLOW_QUERY_DETAILS_H
#define PAWL_WORKFLOW_QUERY_DETAILS_H

#include "workflow/query/scan/answer.h"

/* Appends `tasks`, `errorMessage`, any `errors` and any `unknownKeys` to the open map of a run.
 * `scratch` holds the rows that it reads. */
MUST_USE enum pawl_error details_pack(struct query *query, const struct query_run *run,
                                      struct arena *scratch);

/* Starts zeroed, and lives in the arena of the query. */
struct task_counts {
    struct task_count *tasks; /* ordered by path */
    size_t count, capacity;
    size_t packed_bytes; /* an upper bound */
};

/* Counts the run once for each task that `@task` matches, which includes enclosing tasks. */
MUST_USE enum pawl_error task_counts_add(struct task_counts *counts, struct query *query,
                                         const struct query_run *run, struct arena *scratch);
/* Packs the pair `tasks`. */
void task_counts_pack(const struct task_counts *counts, struct buffer *out);

#endif
