/* Checks the deletions and the receipts of actors/eraser.c.
 *
 * 1. P11: the version of every stored run is stored.
 * 2. P12: an acknowledged deletion of a version is in the log.
 * 3. P12: a deletion with children deletes all of them, unless it reports one that is still open.
 * 4. P2: every attempt under one request ID gets the receipt that the log has, which never changes.
 */
#ifndef PAWL_SIM_ERASURES_H
#define PAWL_SIM_ERASURES_H

#include "proto/messages/peer_messages.h"
#include "tests/sim/check/cluster/ledger.h"

struct sim;

/* Call after the chain has applied the entry. */
void erasures_entry(struct sim *sim, uint64_t index, const struct entry *entry);
/* Call for each successful request of the eraser. */
void erasures_answered(struct sim *sim, struct operation *operation,
                       const struct client_output *answer);
/* Returns false while a child of a deleted run is stored. */
bool erasures_are_complete(struct sim *sim);

#endif
