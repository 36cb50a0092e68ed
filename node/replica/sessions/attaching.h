/* How a session attaches.
 *
 * 1. An attach is answered when this leader is active, and, if the session holds anything, when a
 * read round that began after its arrival is confirmed: only then is it known what is still out.
 * 2. Nothing is handed to a session while it attaches.
 * 3. What is recorded for it and missing from its list never arrived, and is sent again under the
 * same fence. What is in its list and not recorded has ended, and the answer says so.
 */
#ifndef PAWL_NODE_REPLICA_ATTACHING_H
#define PAWL_NODE_REPLICA_ATTACHING_H

#include "node/replica/sessions/sessions.h"
#include "node/replica/sessions/types.h"

void attaching_take(struct partition *partition, const struct msg_attach *attach,
                    const struct client_connection *connection);
/* Those that waited are answered as far as that is possible now. */
void attaching_go_on(struct partition *partition);
void attaching_forget(struct partition *partition, struct client_session *session);
/* Its session can attach again until it expires. */
void attaching_connection_closed(struct partition *partition,
                                 const struct client_connection *connection);

#endif
