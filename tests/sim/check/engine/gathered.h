/* Checks the history of each run of actors/gatherings.c whenever it grows.
 *
 *   P6  a batch ends neither before its count, its quiet period or its maximum, nor beyond its
 *       count; a wait is due at its timestamp, and does not end earlier
 *   P7  the changed attribute and the recorded arguments show every consumed event once
 */
#ifndef PAWL_SIM_GATHERED_H
#define PAWL_SIM_GATHERED_H

#include "proto/messages/peer_messages.h"

#define SIM_GATHERING "gathering"

struct sim;

/* Call it for a committed entry that the chain has applied. */
void gathered_entry(struct sim *sim, uint64_t index, const struct entry *entry);

#endif
