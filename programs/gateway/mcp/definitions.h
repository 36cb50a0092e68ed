/* Definitions as tools. A definition is a tool while its latest release is marked as one. */
#ifndef PAWL_GATEWAY_MCP_DEFINITIONS_H
#define PAWL_GATEWAY_MCP_DEFINITIONS_H

#include "programs/gateway/mcp/tool.h"

/* Returns whether a definition can have this name. */
bool definition_tool_is_name(struct bytes name);
/* Appends the tool of an answer of pawl_definition_show, if it is marked as one. */
void definition_tool_write(const struct request *request, struct bytes shown,
                           struct buffer *list_out);
/* Returns false, and does nothing, if the answer of pawl_definition_show is not a tool. */
bool definition_tool_call(struct request *request, struct tool_call *call, struct bytes shown);

#endif
