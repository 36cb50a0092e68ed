/* The rows of TABLE_EVENT_ID, by which duplicates are recognised.
 *
 * 1. From cluster version 9 on, a key starts with the ID itself. IDs that increase, such as
 *    time-ordered UUIDs and offsets, then share the pages of the store.
 * 2. Older keys are only a hash. They are still found, until they expire.
 */
#ifndef PAWL_WORKFLOW_RUN_EVENT_IDS_H
#define PAWL_WORKFLOW_RUN_EVENT_IDS_H

#include "workflow/rows/topic.h"
#include "workflow/run/decision/decide.h"

/* Finds the row of an event's ID and its key. Returns PAWL_E_NOT_FOUND if the event is new. */
MUST_USE enum pawl_error wf_event_id_find(const struct changes *rows, struct bytes namespace_name,
                                          struct bytes event, struct bytes *key_out,
                                          struct event_id_row *id_out);
/* Returns the key for a new event, in the arena. */
struct bytes wf_event_id_key(const struct decide *decide, struct bytes namespace_name,
                             struct bytes event);
/* Returns how long an ID outlives its event. */
MUST_USE enum pawl_error wf_event_dedup_get(struct decide *decide, struct bytes namespace_name,
                                            uint64_t *dedup_us_out);
/* Deletes the row of an ID, and that of its request. */
MUST_USE enum pawl_error wf_event_id_delete(struct decide *decide, const struct expired_id *id);

#endif
