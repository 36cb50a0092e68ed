/* Connections of clients, and the frames that leave over them. What comes in: clients.h.
 */
#ifndef PAWL_NODE_REPLICA_CONNECTIONS_H
#define PAWL_NODE_REPLICA_CONNECTIONS_H

#include "node/replica/base/id_map.h"
#include "node/replica/sessions/types.h"
#include "proto/base/list.h"
#include "proto/base/reason.h"
#include "proto/messages/client_messages.h"

struct credential_row;
struct reading;
struct replica;

/* Who speaks over a connection. */
struct caller {
    bool is_local;      /* it can open the socket in this node's directory, and so the directory */
    uint8_t key[32];    /* else the open half of the key that it has proved to hold */
    struct id128 login; /* the browser session that it has named in its hello, or none */
};

struct client_connection {
    uint64_t number;
    struct caller caller;
    bool is_greeted;
    bool takes_handles;                      /* in answers (proto/large/protocol.h) */
    bool is_known;                           /* it was when it was greeted */
    const struct credential_row *credential; /* callers.c: as last found, ... */
    uint64_t credential_of;                  /* ... after so many changes of credentials */
    struct id128 drawn;                      /* the session's id as the client has drawn it */
    struct id128 session;                    /* as rows have it */
    uint32_t unanswered;
    uint32_t waits;      /* unanswered requests that may wait; not included above */
    uint64_t passed_to;  /* the connection over which its frames go on; 0: they are for this node */
    bool awaits_welcome; /* passed on, and the other node has not answered yet */
    LIST_OF(struct reading) watching; /* reads.c: its RESULTs of runs that have not ended */
    LIST_LINK(struct client_connection) link;
    struct share_claim share, buffer_share; /* admission.c */
};

void connections_init(struct replica *replica, uint64_t map_seed);
/* NULL: it is closed. */
struct client_connection *connection_find(const struct replica *replica, uint64_t number);
/* Returns the anonymous holder for a connection that is closed or has not said hello. */
struct share_holder *connection_holder(struct replica *replica, uint64_t number);
/* NULL: no memory. */
struct client_connection *client_connection_new(struct replica *replica, uint64_t number,
                                                const struct caller *caller);
void client_connection_free(struct replica *replica, struct client_connection *connection);

/* Append a frame's body to out; its bytes. 0: no receiver would take it, out is as it was. */
size_t connection_encode(const struct schema *schema, const void *message, struct buffer *out);
/* connection 0: to nobody. */
void connection_send(struct replica *replica, uint64_t connection, uint8_t type,
                     const struct schema *schema, const void *message);
/* The answer of what changed nothing: one that no receiver would take becomes PAWL_E_LIMIT. */
void connection_respond(struct replica *replica, struct origin origin, enum pawl_error error,
                        struct bytes detail, struct bytes answer, uint64_t index);
/* The same, with the reason of an error. */
void connection_respond_reason(struct replica *replica, struct origin origin, enum pawl_error error,
                               struct reason reason, struct bytes detail, struct bytes answer,
                               uint64_t index);
/* In two parts: the frame of the response, appended to out (its bytes are returned), and its
 * leaving. In the place of one that no receiver would take there is only its error, or otherwise.
 */
size_t connection_encode_response(struct origin origin, enum pawl_error error, struct reason reason,
                                  struct bytes detail, struct bytes answer, uint64_t index,
                                  enum pawl_error otherwise, struct buffer *out);
void connection_respond_with(struct replica *replica, struct origin origin, struct bytes frame);

#endif
