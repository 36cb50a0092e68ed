/* Calls of the engine from jobs, under the guard (base/guard.h). After a failed assertion the job
 * has `has_failed_assertion` set, and its diag names the assertion. */
#ifndef PAWL_NODE_REPLICA_IO_GUARDED_JOBS_H
#define PAWL_NODE_REPLICA_IO_GUARDED_JOBS_H

#include "node/replica/io/jobs.h"

typedef enum pawl_error engine_read(struct engine *engine, const struct view *view,
                                    struct job *job);

/* Returns the result of `read`, or PAWL_E_INTERNAL. The view's functions run outside the guard, so
 * that a corrupt store is not blamed on the query. */
enum pawl_error job_read_guarded(engine_read *read, struct engine *engine, const struct view *view,
                                 struct job *job);
/* Runs the last computation of a JOB_COMPUTE. Blocks. */
void job_run_compute(struct job *job);

#endif
