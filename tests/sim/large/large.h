/* Large values: a client that uploads them, and the checks of their rows.
 *
 *   P1   a run that has a large value can read every byte of it, for as long as the run is stored
 *   P13  the rows of members agree with each other, so no chunk outlives its last run
 *   P14  a worker that takes no large values is assigned none */
#ifndef PAWL_SIM_LARGE_H
#define PAWL_SIM_LARGE_H

#include "proto/messages/peer_messages.h"
#include "tests/sim/actors/host.h"

#define SIM_LARGE "large" /* the prefix of the uploader's definitions */

struct actor uploader_new(struct host *host);

/* The worker that serves every type does, and every second other one. */
bool large_is_taken_by(const struct sim *sim, uint32_t host);
void large_receive(struct sim *sim, uint32_t host, const struct msg_handout *handout);
/* Call it for a committed entry that the chain has applied. */
void large_entry(struct sim *sim, uint64_t index, const struct entry *entry);

#endif
