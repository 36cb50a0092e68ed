/* A value that its writers compare and replace. Its row in TABLE_META has the version in 8 bytes,
 * and then the value. */
#ifndef PAWL_WORKFLOW_RUN_RECORDS_RECORD_ROW_H
#define PAWL_WORKFLOW_RUN_RECORDS_RECORD_ROW_H

#include "workflow/run/decision/decision.h"

/* A missing record has the version 0 and the value null. */
MUST_USE enum pawl_error wf_record_get(struct decide *decide, struct bytes key,
                                       struct msg_serve_record *record_out);
MUST_USE enum pawl_error wf_record_put(struct decide *decide, struct bytes key,
                                       const struct msg_serve_record *record);

#endif
