/* The share of the connector's slots that a step counts against: its resource or its host. */
#ifndef PAWL_CONNECT_SHARE_H
#define PAWL_CONNECT_SHARE_H

#include "client/worker/assignment.h"

/* Programs have no share. `unused` fits the callback of assignments_share. */
uint64_t share_of(const struct pawl_task *task, void *unused);
/* Returns true for the type of a resource, whose steps all have the same share. */
bool share_is_whole_type(const char *type);

#endif
