/* What a node says of itself. The figures: replica_status. */
#ifndef PAWL_NODE_REPLICA_STATUS_H
#define PAWL_NODE_REPLICA_STATUS_H

#include "proto/base/arena.h"

struct replica;

/* The answer to STATUS, in the arena. */
struct bytes status_answer(const struct replica *replica, struct arena *arena);

#endif
