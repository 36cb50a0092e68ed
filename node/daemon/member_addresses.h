/* Publishes the members' client addresses for programs of this machine (MEMBER_ADDRESSES_FILE). The
 * node itself does not depend on the file. */
#ifndef PAWL_NODE_DAEMON_MEMBER_ADDRESSES_H
#define PAWL_NODE_DAEMON_MEMBER_ADDRESSES_H

#include "node/cluster/data_dir.h"
#include "proto/messages/client_messages.h"

/* Blocks, but writes only if the addresses have changed. A failure is logged. */
void member_addresses_publish(const struct data_dir *dir, const struct msg_member *members,
                              size_t count);

#endif
