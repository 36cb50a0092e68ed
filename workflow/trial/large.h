/* Moves large members to and from a stage, as the client library does for a cluster. */
#ifndef PAWL_WORKFLOW_TRIAL_LARGE_H
#define PAWL_WORKFLOW_TRIAL_LARGE_H

#include "proto/large/parcel.h"
#include "workflow/trial/stage.h"

/* Stops at a rejection, which is in stage->decision. */
MUST_USE enum pawl_error stage_upload(struct stage *stage, const struct parcel *parcel);
/* Appends a stored value with its members. An error shows in out->is_failed. */
void stage_restore(struct stage *stage, struct bytes stored, struct buffer *out);

#endif
