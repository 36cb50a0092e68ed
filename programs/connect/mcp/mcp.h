/* `call: mcp`: one request to a server of the Model Context Protocol. */
#ifndef PAWL_CONNECT_MCP_MCP_H
#define PAWL_CONNECT_MCP_MCP_H

#include "programs/connect/call/call.h"

MUST_USE enum pawl_error mcp_run(struct call *call, struct buffer *output);

#endif
