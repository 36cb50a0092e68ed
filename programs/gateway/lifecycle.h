/* Starts the gateway, runs its loop, reloads on SIGHUP, and drains on SIGTERM. */
#ifndef PAWL_GATEWAY_LIFECYCLE_H
#define PAWL_GATEWAY_LIFECYCLE_H

#include "programs/common/shell/arguments.h"
#include "programs/gateway/base/config.h"
#include "proto/base/error.h"

/* Returns when the gateway has drained. With -o json, prints the URL once it listens. */
MUST_USE enum pawl_error gateway_serve(struct config *config, const struct arguments *arguments,
                                       struct pawl_diag *diag);

#endif
