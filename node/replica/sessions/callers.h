/* Callers: what those who speak over connections may do, by what is known of their keys now.
 *
 * 1. Who can open a node's socket may do everything. Any other key is a credential, or nobody's.
 * 2. A leader's decisions count at once: whose credential is deleted or over is handed nothing more
 *    and decides nothing more, and its connections end on every node that has heard of it.
 * 3. A session is that of one key: what it is called in rows follows from the key as well, so that
 *    nobody can speak for another one's, whatever he knows of it.
 */
#ifndef PAWL_NODE_REPLICA_CALLERS_H
#define PAWL_NODE_REPLICA_CALLERS_H

#include "node/replica/sessions/connections.h"
#include "proto/messages/credential.h"
#include "proto/messages/remote_messages.h"

struct job;
struct partition;

/* Never NULL; without a name: nobody knows the key. Borrowed until credentials change. */
const struct credential_row *caller_credential(const struct partition *partition,
                                               struct client_connection *connection);
/* The same of what is committed: a new leader will not say otherwise. */
const struct credential_row *caller_committed(const struct partition *partition,
                                              const struct client_connection *connection);
/* Whether the caller is local or has a credential, counting the leader's own decisions. */
bool caller_is_known(const struct partition *partition, const struct caller *caller);
/* Its open key; empty: somebody on this node. */
struct bytes caller_key(const struct client_connection *connection);
/* What the session that a client has drawn is called in rows. */
struct id128 caller_session(const struct replica *replica,
                            const struct client_connection *connection, struct id128 drawn);

struct id128 remote_session_id(const struct replica *replica,
                               const struct client_connection *connection,
                               const struct msg_remote_worker *worker);
/* The same, but returns the connection's own session if there is no worker ID. */
struct id128 remote_sender_id(const struct replica *replica,
                              const struct client_connection *connection,
                              struct msg_remote_worker sender);
bool remote_is_session_id(struct id128 id);

/* PAWL_E_UNAUTHENTICATED, PAWL_E_FORBIDDEN: diag says what is missing. */
MUST_USE enum pawl_error caller_permit(const struct credential_row *by, enum verb verb,
                                       struct bytes namespace_name, struct bytes type,
                                       struct pawl_diag *diag);
/* The same for a read, wherever it looks. */
MUST_USE enum pawl_error caller_permit_read(const struct credential_row *by, uint8_t request,
                                            struct bytes body, struct arena *arena,
                                            struct pawl_diag *diag);

/* After a decision that has changed credentials, or when the time of one is over: who is known no
 * more is handed nothing more. */
void callers_suspend(struct partition *partition);
/* Copies the body of a read into its job. A read of human tasks gets the caller's identity,
 * in place of whatever the client has sent. */
MUST_USE enum pawl_error caller_query_body(struct partition *partition, uint64_t connection,
                                           struct bytes body, struct job *job);

#endif
