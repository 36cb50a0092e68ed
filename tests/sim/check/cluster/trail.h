/* The audit trail: every administrative act that took effect stands there, once, and no other does.
 *
 *   commands   the entry that makes or deletes a credential, deploys a definition, changes a rule
 *              or deletes a workflow is the one that says so
 *   members    who was removed by a person was named there before
 *   answers    each request that was acknowledged is one act, and none that was refused
 */
#ifndef PAWL_SIM_TRAIL_H
#define PAWL_SIM_TRAIL_H

#include "proto/messages/peer_messages.h"

struct sim;

void trail_entry(struct sim *sim, uint64_t index, const struct entry *entry);
/* A committed configuration is without this member, and nobody has its name. */
void trail_removed(struct sim *sim, uint64_t index, struct bytes name);
/* At the very end. */
void trail_check(struct sim *sim);

#endif
