/* pawl health: a request to the /readyz or /livez of a program. pawl has no TLS library, so it
 * executes pawl-gateway for https; both command tables use this row. */
#ifndef PAWL_EXEC_HEALTH_H
#define PAWL_EXEC_HEALTH_H

#include "programs/common/shell/command.h"
#include "proto/base/bytes.h"

/* clang-format off */
#define HEALTH_COMMAND(function)                                                                   \
    {"health", NULL, "node|gateway|connect|sso|stats|traces|kafka|sql|hooks|URL",                  \
     "Check that a program is ready; exit with 0 or 1",                                            \
     "pawl health node", WORDS(1, 1), .run = (function),                                           \
     OPTIONS(OPT(LIVE, "Check only that the program is running"),                                  \
             OPT(TIMEOUT, "Time limit (default: 5s)"),                                             \
             OPT(TLS_CERT, "PEM client certificate, if the gateway requires one"),                 \
             OPT(TLS_KEY, "PEM private key of the client certificate")),                           \
     .details = "The address of a program is that in PAWLD_HTTP, in PAWL_HOOKS_MONITOR, or in\n"   \
                "PAWL_GATEWAY_LISTEN, PAWL_CONNECT_LISTEN and so on, or else its default port\n"   \
                "on 127.0.0.1. A node is ready once it has caught up. The check needs no\n"        \
                "credential, and does not verify the certificate of an https URL.\n"}
/* clang-format on */

/* Sends the request on a connected, blocking socket, and reads until the peer closes it or `reply`
 * is at its limit. */
typedef enum pawl_error health_exchange(const struct arguments *arguments, int fd,
                                        const char *request, struct buffer *reply,
                                        struct pawl_diag *diag);

/* Runs the command. Without tls_exchange, executes pawl-gateway for https. */
enum exit_code health_check(const struct arguments *arguments, health_exchange *tls_exchange);

#endif
