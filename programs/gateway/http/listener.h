/* The listening socket. */
#ifndef PAWL_GATEWAY_LISTENER_H
#define PAWL_GATEWAY_LISTENER_H

#include "programs/gateway/http/state.h"

/* Listens on the configured address, and sets gateway->url and gateway->is_loopback. Returns
 * PAWL_E_INVALID for plain HTTP beyond loopback, unless the configuration allows it. */
MUST_USE enum pawl_error http_listen(struct gateway *gateway, int *fd_out, struct pawl_diag *diag);

#endif
