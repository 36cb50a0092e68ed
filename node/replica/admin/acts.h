/* Administrative acts that no command carries out: they are put on record before they take effect,
 * as an entry of their own. */
#ifndef PAWL_NODE_REPLICA_ACTS_H
#define PAWL_NODE_REPLICA_ACTS_H

#include "node/replica/sessions/connections.h"

struct partition;

/* Who asked over a connection does this. False: it cannot be put on record just now, so it must not
 * be done either; asked again soon it can. Where this node does not lead nothing is recorded. */
MUST_USE bool act_note(struct partition *partition, struct origin origin, const char *act,
                       struct bytes detail);
/* The same of a token that lets in a node with this data: no other one from now on, unless it names
 * some. */
MUST_USE bool act_note_joined(struct partition *partition, struct origin origin, struct id128 data,
                              struct bytes name);

#endif
