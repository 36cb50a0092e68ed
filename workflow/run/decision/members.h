/* Keeps each large member for as long as something refers to it (rows/values/member_row.h).
 *
 * An expression cannot make a handle, so a run has only those that have entered it from outside.
 * Whatever enters is recorded in a history event or a turn, where `wf_members_hold` sees it. A run
 * holds a member until it is deleted, because its history does.
 *
 * All functions ask for the rows of every handle before they return PAWL_E_NOT_LOADED. */
#ifndef PAWL_WORKFLOW_RUN_DECISION_MEMBERS_H
#define PAWL_WORKFLOW_RUN_DECISION_MEMBERS_H

#include "workflow/rows/values/member_row.h"
#include "workflow/run/decision/decide.h"

/* Call this for a client's value, before anything holds or pins it. It rejects a member of another
 * namespace with PAWL_E_CHUNKS_MISSING, unless `run` holds it. `run` may be none. */
MUST_USE enum pawl_error wf_members_permit(struct decide *decide, struct bytes namespace_name,
                                           struct id128 run, struct bytes value);
/* The same for all values of a repair. */
MUST_USE enum pawl_error wf_members_permit_repair(struct decide *decide,
                                                  struct bytes namespace_name, struct id128 run,
                                                  const struct msg_control *control);

/* Makes the run a holder of each member of the value. PAWL_E_CHUNKS_MISSING. */
MUST_USE enum pawl_error wf_members_hold(struct decide *decide, struct run *run,
                                         struct bytes value);
/* Deletes a row of TABLE_HOLDER, if it still exists. */
MUST_USE enum pawl_error wf_holder_delete(struct decide *decide, struct bytes key);

/* For the value of an errand, which belongs to no run. Each pin needs exactly one unpin. */
MUST_USE enum pawl_error wf_members_pin(struct decide *decide, struct bytes namespace_name,
                                        struct bytes value);
MUST_USE enum pawl_error wf_members_unpin(struct decide *decide, struct bytes value);

/* Returns the part of an errand that can have handles. */
static inline struct bytes errand_payload(const struct errand *errand)
{
    const bool has_payload = errand->kind == ERRAND_START || errand->kind == ERRAND_REPORT;
    return has_payload ? errand->value : bytes_of(nullptr, 0);
}

/* Stores a member that an upload has created or continued, and keeps it for another hour. */
MUST_USE enum pawl_error wf_member_renew(struct decide *decide, struct large_member *member);
/* Handles a TIMER_MEMBER that has fired. */
MUST_USE enum pawl_error wf_member_expire(struct decide *decide, const struct timer_row *timer);

#endif
