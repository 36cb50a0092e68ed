/* The time zones that this machine knows (the package tzdata). */
#ifndef PAWL_NODE_HOST_ZONES_H
#define PAWL_NODE_HOST_ZONES_H

#include "proto/base/arena.h"
#include "proto/base/zones.h"

/* Each with its transitions and its rule, in the arena; none where there are none. */
struct zones zones_load(struct arena *arena);

#endif
