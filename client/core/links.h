/* Connections to nodes: dialling, greeting, keeping. Two ready ones are wanted: the leader, and one
 * more that hears of the next leader.
 *
 * A leader that cannot be reached at its own address is reached by way of a node that can: a link
 * of its own to that node, which hands everything on. To all others it is a link to the leader. Its
 * own address is tried again from time to time, and takes the place of the way round. */
#ifndef PAWL_CLIENT_LINKS_H
#define PAWL_CLIENT_LINKS_H

#include "client/core/core.h"

enum { LINKS_MAX = 8 }; /* dials that are slow to fail do not count against the two wanted */

enum link_state { LINK_NONE, LINK_DIALLING, LINK_GREETING, LINK_READY };

struct link {
    enum link_state state;
    uint32_t slot;       /* names the dial */
    uint64_t connection; /* greeting, ready */
    size_t address;      /* index */
    uint64_t passed_to;  /* the node that the one at this address shall pass it on to; 0: itself */
    uint64_t node;       /* ready */
    uint32_t heartbeat_ms; /* ready: the interval that its node asks for */
    uint64_t since_ms;     /* in this state */
    uint64_t told_term;    /* the highest term that it has told the leader of */
};

struct link *link_find(struct client_core *core, uint64_t connection);
/* The ready link to the leader; NULL: none. */
struct link *link_leader(struct client_core *core);
bool links_reach_leader(const struct client_core *core);
/* Any ready link; NULL: none. */
struct link *link_any(struct client_core *core);
void link_dialled(struct client_core *core, uint32_t slot, uint64_t connection);
/* It is gone: what was asked on it waits again, and the attachment on it ends with the next
 * attachment_tick. trouble: why, may be empty. */
void link_lost(struct client_core *core, struct link *link, struct bytes trouble);
/* End it from this side. */
void link_close(struct client_core *core, struct link *link, const char *trouble);
void link_welcome(struct client_core *core, struct link *link, struct bytes body);
/* What the cluster says of its members now, in the news of its leader. */
void members_learn(struct client_core *core, const struct msg_leader *news);
/* Close what waits too long, dial what is wanted. */
void links_tick(struct client_core *core);
uint64_t links_deadline(const struct client_core *core);
/* A dial that ended before it was a connection. */
void dial_failed(struct client_core *core, uint32_t slot, struct bytes trouble);

#endif
