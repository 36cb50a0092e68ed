/* Records which time zone data a decision has used, so that a fork can reject a replay with other
 * data. A history record holds a map from the name of each zone to a checksum of its data. */
#ifndef PAWL_WORKFLOW_RUN_USED_ZONES_H
#define PAWL_WORKFLOW_RUN_USED_ZONES_H

#include "workflow/run/decision/decide.h"

/* Returns the map for the zones that the decision has used so far. */
MUST_USE enum pawl_error wf_used_zones_pack(struct decide *decide, struct bytes *map_out);
/* Call it after a replay of `records` (struct journal_record). Returns PAWL_E_CONFLICT if the
 * replay may have seen other zone data than the original. */
MUST_USE enum pawl_error wf_used_zones_check(struct decide *decide, struct list records);

#endif
