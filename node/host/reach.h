/* Whether somebody listens at an address. */
#ifndef PAWL_NODE_HOST_REACH_H
#define PAWL_NODE_HOST_REACH_H

#include "proto/base/bytes.h"

/* "host:port" or "[host]:port". Blocks for at most timeout_ms, and as long as names take. */
bool reach(struct bytes address, int timeout_ms);

#endif
