/* Closing a handle, for the programs of this project. */
#ifndef PAWL_CLIENT_OPEN_H
#define PAWL_CLIENT_OPEN_H

#include "proto/base/bytes.h"

struct pawl;

/* Like pawl_close. Also appends the member addresses that the handle has learnt, as
 * "host:port,host:port", unless members_out is NULL. */
void handle_close(struct pawl *pawl, struct buffer *members_out);

#endif
