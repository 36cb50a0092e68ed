/* Stores a run's large new values as patches on its earlier ones (rows/values/patch.h). */
#ifndef PAWL_WORKFLOW_RUN_STORAGE_SHARING_H
#define PAWL_WORKFLOW_RUN_STORAGE_SHARING_H

#include "workflow/run/eval/run.h"
#include "workflow/run/storage/slot.h"

enum { SHARED_BYTES_MIN = 1025 }; /* a smaller value may be in the header, without a row */

/* Returns true if the slot is about to get a row, which could be a patch. */
static inline bool slot_may_share(const struct slot *slot)
{
    return slot->value.size >= SHARED_BYTES_MIN && !slot->is_stored &&
           (slot->is_named || slot->is_lasting);
}

/* Writes the patches, and sets `is_stored` in their slots. Clears it in the slot of a replaced
 * value whose rows are taken over or deleted. The slots must be marked and encoded, and the header
 * must still list the values from before this decision. */
MUST_USE enum pawl_error wf_values_share(struct decide *decide, struct run *run);

/* Deletes the row of a value, and the sources that it owns. */
MUST_USE enum pawl_error wf_value_delete(struct decide *decide, struct run *run,
                                         const struct slot *slot);

/* Sets the number of nodes of the value that was added last. A patch stores it. */
void wf_value_nodes_set(struct run *run, uint32_t count);
/* Returns that number, or 0 if it is unknown. */
MUST_USE enum pawl_error wf_value_nodes_get(struct decide *decide, const struct run *run,
                                            uint32_t number, uint32_t *count_out);

#endif
