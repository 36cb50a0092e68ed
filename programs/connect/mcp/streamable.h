/* The Streamable HTTP transport of MCP, with or without a session. */
#ifndef PAWL_CONNECT_MCP_STREAMABLE_H
#define PAWL_CONNECT_MCP_STREAMABLE_H

#include "programs/connect/mcp/rpc.h"

/* `settings` is the task's `transport.http`. The session is a completed copy of `base`, in the
 * call's arena. */
MUST_USE enum pawl_error streamable_open(const struct session *base, struct bytes settings,
                                         struct session **session_out);

#endif
