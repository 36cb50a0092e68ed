/* Checks the values of each run of actors/documents.c whenever its header changes.
 *
 *   P13  every value can be read from the committed rows, and its series of numbers has no gap
 */
#ifndef PAWL_SIM_DOCUMENTS_H
#define PAWL_SIM_DOCUMENTS_H

#include "proto/messages/peer_messages.h"

#define SIM_DOCUMENTS "documents"

struct sim;

/* Call it for a committed entry that the chain has applied. */
void documents_entry(struct sim *sim, uint64_t index, const struct entry *entry);

#endif
