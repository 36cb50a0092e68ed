/* A definition's input schema as the argument `input` of its tool. No I/O. */
#ifndef PAWL_GATEWAY_MCP_INPUT_SCHEMA_H
#define PAWL_GATEWAY_MCP_INPUT_SCHEMA_H

#include "programs/gateway/mcp/tool.h"

/* Packs the schema of a tool with the argument `input`, and those of the map `other_arguments`. */
void definition_input_schema_pack(struct bytes definition, struct bytes other_arguments,
                                  struct buffer *out);

#endif
