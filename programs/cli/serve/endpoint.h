/* The private port: /livez, /readyz, /readyz/PART, /metrics and /parts for all parts.
 *
 * It does not use libmicrohttpd, because every pawl command would then load GnuTLS. */
#ifndef PAWL_CLI_SERVE_ENDPOINT_H
#define PAWL_CLI_SERVE_ENDPOINT_H

#include "programs/cli/serve/status.h"

/* Serves until the process exits. Call it once. */
MUST_USE enum pawl_error endpoint_open(struct status *status, const char *address,
                                       struct pawl_diag *diag);

#endif
