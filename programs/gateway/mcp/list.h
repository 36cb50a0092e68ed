/* `tools/list`: the manual and the operations, then the definitions by name. */
#ifndef PAWL_GATEWAY_MCP_LIST_H
#define PAWL_GATEWAY_MCP_LIST_H

#include "programs/gateway/mcp/tool.h"

/* `whoami` is the answer of pawl_whoami. `rpc` must live as long as the request. */
void tools_list(struct request *request, const struct rpc *rpc, struct bytes whoami);

#endif
