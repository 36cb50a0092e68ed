/* How all members are, for who can reach only this one: it asks the others and tells what they say.
 *
 * 1. Nobody is waited for who is known to be gone, and for the rest not longer than a second: who
 *    has not answered by then is missing in the answer. So are nodes of earlier releases, which do
 *    not know the question.
 * 2. What they say was said after the person had asked.
 */
#ifndef PAWL_NODE_REPLICA_SURVEYS_H
#define PAWL_NODE_REPLICA_SURVEYS_H

#include "node/replica/admin/types.h"
#include "node/replica/sessions/connections.h"
#include "proto/base/arena.h"
#include "proto/base/limits.h"

struct partition;

struct survey {
    LIST_LINK(struct survey) link;
    uint64_t number, due_us;
    struct origin origin;
    struct arena arena; /* of what was told */
    struct {
        uint64_t node;
        struct bytes status;
    } told[MEMBERS_MAX];
    size_t told_count;
};

/* Somebody wants to know. */
void surveys_begin(struct partition *partition, struct origin origin);
/* A member asks, or answers. */
void surveys_heard(struct partition *partition, struct bytes body, uint64_t from);
/* Any sign of a member, and the news that its links are gone. */
void surveys_peer_here(struct partition *partition, uint64_t node);
void surveys_peer_gone(struct partition *partition, uint64_t node);
/* Answer those that are complete, or have waited long enough. */
void surveys_due(struct partition *partition);
uint64_t surveys_deadline_us(const struct partition *partition);
/* None is answered any more. */
void surveys_end(struct partition *partition);

#endif
