/* Tells a tool that the server has not run from one that has failed. No I/O. */
#ifndef PAWL_CONNECT_MCP_REJECTION_H
#define PAWL_CONNECT_MCP_REJECTION_H

#include "proto/base/bytes.h"

/* Returns true if the result of `tools/call` is an official server's report that it does not have
 * the tool, or that the arguments are invalid. */
bool result_is_rejection(struct bytes tool, struct bytes result);

#endif
