/* Recovers the data that a migration needs by replaying the run's history. A reader does this
 * on a copy of the run that is then discarded, so it neither delays decisions nor writes a row. */
#ifndef PAWL_WORKFLOW_QUERY_SCAN_RECOVERY_H
#define PAWL_WORKFLOW_QUERY_SCAN_RECOVERY_H

#include "workflow/query/scan/answer.h"

/* Sets `recovered_out` to the value of run/recovery/recovered.h, in the arena of `rows`, or to null
 * if the migration needs nothing. Adds its effort, counted in rows, to `work`. */
MUST_USE enum pawl_error recovery_find(struct engine *engine, const struct changes *rows,
                                       struct id128 run, const struct msg_control *migration,
                                       uint32_t *work, struct bytes *recovered_out);

#endif
