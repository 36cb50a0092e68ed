/* Runs whose time is over, and all that the store has of them. */
#ifndef PAWL_WORKFLOW_QUERY_EXPIRED_H
#define PAWL_WORKFLOW_QUERY_EXPIRED_H

#include "workflow/rows/expired.h"

/* Those that are due by now_us, from the key `after` on (empty: from the first), as many as fit
 * into one decision. after_out: where the next call goes on, in the arena, as everything else is;
 * empty: there are no more. A run whose rows do not fit together keeps no other one from being
 * found. The view is that of a snapshot. PAWL_E_CORRUPT, PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error wf_expired(const struct view *view, uint64_t now_us, struct bytes after,
                                    struct arena *arena, struct expired *expired_out,
                                    struct bytes *after_out);

/* Runs that rules set later apply to; namespace_name empty: there are no such rules. As above. */
MUST_USE enum pawl_error wf_ended(const struct view *view, struct arena *arena,
                                  struct ended *ended_out);

#endif
