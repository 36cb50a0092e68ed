/* P11, by the rows of each entry: a run keeps the version of its definition until a person has it
 * go on under another one.
 */
#ifndef PAWL_SIM_VERSIONS_H
#define PAWL_SIM_VERSIONS_H

#include "proto/messages/peer_messages.h"

struct sim;

/* An entry was committed; the chain has applied it. */
void versions_entry(struct sim *sim, uint64_t index, const struct entry *entry);

#endif
