/* A node whose store cannot be trusted is in quarantine: it leads no more, so that nobody is
 * answered from it. It follows and votes: its log is as good as any.
 *
 * 1. The store is left as it was found: no flush writes it.
 * 2. It is filled by the others (filling.h), and goes on with another store.
 * 3. The first reason stays. Whoever runs the replica remembers it over restarts, until the node
 *    has another store.
 */
#ifndef PAWL_NODE_REPLICA_QUARANTINE_H
#define PAWL_NODE_REPLICA_QUARANTINE_H

#include "node/replica/maintenance/types.h"
#include "proto/base/bytes.h"

struct partition;

/* found: what is wrong with the store, for people. */
void quarantine_begin(struct partition *partition, struct bytes found);
/* As an earlier life's status said it; size 0: it was in none. */
void quarantine_go_on(struct partition *partition, struct bytes why);

#endif
