/* The one grouping of errors, for the incidents of a cause, the lists of runs and `@cause`.
 *
 * 1. The errors of a group have the same cause, type, status and effect, and the same words apart
 *    from IDs and numbers.
 * 2. The effect is the current one, so settling a step moves it to another group.
 * 3. Open batches store IDs in their queries, so the meaning of an ID never changes. A finer
 *    grouping gets new IDs, as this one has beside those of incident_error_cause.
 */
#ifndef PAWL_WORKFLOW_FILTER_ERROR_GROUP_H
#define PAWL_WORKFLOW_FILTER_ERROR_GROUP_H

#include "workflow/rows/changes.h"
#include "workflow/rows/state.h"

/* The ID of a failed run's group starts with these digits, which lead a search to such runs. That
 * of an incident's group starts with the CAUSE_PREFIX_BYTES of its cause. */
#define FAILED_GROUP_DIGITS "ffff"

/* Below this cluster version, a node of 0.8.0 may run a batch, so only its IDs are handed out. */
enum { LEVEL_ERROR_GROUPS = 17 };

/* The error of an open incident, or of a failed run. */
struct grouped_error {
    uint64_t group;
    struct bytes task;
    struct bytes type, title; /* empty: no error is recorded */
    uint32_t status;
    enum step_effect effect;
    struct bytes detail;
};

MUST_USE enum pawl_error grouped_error_of_incident(const struct changes *rows, struct id128 run,
                                                   const struct run_row *row, uint32_t number,
                                                   const struct incident_row *incident,
                                                   struct grouped_error *error_out);
/* The run must have failed, and have its error. */
MUST_USE enum pawl_error grouped_error_of_failure(const struct changes *rows, struct id128 run,
                                                  const struct run_row *row,
                                                  struct grouped_error *error_out);

#endif
