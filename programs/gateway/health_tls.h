/* The TLS client of `pawl health`. */
#ifndef PAWL_GATEWAY_HEALTH_TLS_H
#define PAWL_GATEWAY_HEALTH_TLS_H

#include "programs/common/exec/health.h"

/* Does not verify the server: the request holds no secret, and the certificate rarely names the
 * loopback address. */
health_exchange health_tls_exchange;

#endif
