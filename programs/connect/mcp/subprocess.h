/* The stdio transport of MCP: a server process for one step, with one message per line. */
#ifndef PAWL_CONNECT_MCP_SUBPROCESS_H
#define PAWL_CONNECT_MCP_SUBPROCESS_H

#include "programs/connect/mcp/rpc.h"

/* Starts the server of `settings`, the task's `transport.stdio`. The session is a completed copy of
 * `base`, in the call's arena. Closing it ends the server's process group. */
MUST_USE enum pawl_error subprocess_open(const struct session *base, struct bytes settings,
                                         struct session **session_out);

#endif
