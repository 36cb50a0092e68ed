/* The tools that return pages of the manual, which the build embeds. */
#ifndef PAWL_GATEWAY_MCP_MANUAL_H
#define PAWL_GATEWAY_MCP_MANUAL_H

#include "programs/gateway/mcp/tool.h"

void manual_tools_write(struct buffer *list_out);
bool manual_has_tool(struct bytes name);
void manual_tool_call(struct request *request, const struct tool_call *call);

#endif
