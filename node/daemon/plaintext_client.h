/* Rejects clients of the release that had no encryption, in a way that they report.
 *
 * Such a client reports a rejected greeting as PAWL_E_NO_LEADER. It passes on only the error of a
 * response, and it sends a request only after it has attached to a leader. So it gets a placeholder
 * welcome, leader and attachment, and then PAWL_E_VERSION for every request. The replies are
 * constants and echoes: nothing here can read or change the state of the node.
 */
#ifndef PAWL_NODE_DAEMON_PLAINTEXT_CLIENT_H
#define PAWL_NODE_DAEMON_PLAINTEXT_CLIENT_H

#include "wire/wire.h"

extern const struct wire_plaintext plaintext_client;

#endif
