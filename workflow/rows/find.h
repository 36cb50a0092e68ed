/* Finding a run: its header, and which run a workflow id names. */
#ifndef PAWL_WORKFLOW_ROWS_FIND_H
#define PAWL_WORKFLOW_ROWS_FIND_H

#include "workflow/rows/changes.h"
#include "workflow/rows/state.h"

/* The header of a run. PAWL_E_NOT_FOUND, PAWL_E_NOT_LOADED, PAWL_E_CORRUPT, PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error find_run(const struct changes *rows, struct id128 run,
                                  struct run_row *row_out);
/* Like find_run, but without the operations and lanes that are paged out (code/pages.h). Those have
 * no incident, and no step that is ready or assigned to a worker. */
MUST_USE enum pawl_error find_header(const struct changes *rows, struct id128 run,
                                     struct run_row *row_out);
/* How it has ended. The same errors. */
MUST_USE enum pawl_error find_ending(const struct changes *rows, struct id128 run,
                                     struct ending *ending_out);
/* The newest run that was started under a workflow id. Errors as above. */
MUST_USE enum pawl_error find_named(const struct changes *rows, struct bytes namespace_name,
                                    struct bytes workflow_id, struct id128 *run_out);
/* A run that was started without a workflow id has its request's for one. */
MUST_USE enum pawl_error find_unnamed(const struct changes *rows, struct bytes namespace_name,
                                      struct bytes workflow_id, struct id128 *run_out);
/* The newest run of a workflow id, whether it was given or is that of a request. */
MUST_USE enum pawl_error find_workflow(const struct changes *rows, struct bytes namespace_name,
                                       struct bytes workflow_id, struct id128 *run_out);
/* The run that has a workflow ID, as find_workflow, and the runs that are queued for the ID. */
MUST_USE enum pawl_error find_queue(const struct changes *rows, struct bytes namespace_name,
                                    struct bytes workflow_id, struct workflow_row *row_out);
/* The run that `parent` has started for a step, by the step's `session`. Errors as above. */
MUST_USE enum pawl_error find_child(const struct changes *rows, struct id128 parent,
                                    struct id128 child, struct id128 *run_out,
                                    struct run_row *row_out);
/* The counters of a namespace's kept events, which are zero if it keeps none. */
MUST_USE enum pawl_error find_kept_events(const struct changes *rows, struct bytes namespace_name,
                                          struct events_row *row_out);

/* Returns the title of a request, which follows its requester in `submission`, or no bytes. */
static inline struct bytes run_request_title(const struct run_row *row)
{
    const size_t skipped = sizeof(struct id128);
    return row->submission.size > skipped
               ? bytes_of(row->submission.data + skipped, row->submission.size - skipped)
               : bytes_of(NULL, 0);
}
/* As find_workflow, but also finds a child with a chosen ID by the generated one that the history
 * of its parent has. */
MUST_USE enum pawl_error find_addressed(const struct changes *rows, struct bytes namespace_name,
                                        struct bytes workflow_id, struct id128 *run_out);
/* A request that names both a workflow ID and a run gets that run only if it has the ID, because
 * a caller may have checked its user's permission by the ID alone. PAWL_E_NOT_FOUND otherwise.
 * An empty ID allows any run. */
MUST_USE enum pawl_error find_under_id(const struct changes *rows, struct id128 run,
                                       struct bytes workflow_id);

#endif
