/* Sets of fences: each names one hand-out of a step. */
#ifndef PAWL_NODE_REPLICA_FENCES_H
#define PAWL_NODE_REPLICA_FENCES_H

#include "proto/messages/client_messages.h"

/* In ascending order. */
struct fences {
    struct msg_fence *at;
    size_t count;
};

bool fences_have(const struct fences *fences, const struct msg_fence *fence);
/* A list of struct msg_fence, in order; one block, for free(). NULL: no memory. */
struct fences *fences_copy(const struct list *list);
/* The same in an arena. False: no memory. */
bool fences_sort(const struct list *list, struct arena *arena, struct fences *fences_out);

#endif
