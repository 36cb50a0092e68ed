/* The command line of `pawl hooks`, for the command tables of pawl and pawl-hooks. */
#ifndef PAWL_EXEC_HOOKS_COMMAND_H
#define PAWL_EXEC_HOOKS_COMMAND_H

#include "programs/common/shell/command.h"

#define HOOKS_ADDRESS         "127.0.0.1:4785"
#define HOOKS_MONITOR_ADDRESS "127.0.0.1:4786"

/* clang-format off */
#define HOOKS_COMMAND(function)                                                                    \
    {"hooks", NULL, "[FILE]", "Receive webhooks and callbacks, as a file specifies",               \
     "pawl hooks hooks.yaml --connection hooks.pawl", WORDS(0, 1), .run = (function),              \
     .words_setting = "file",                                                                      \
     OPTIONS(OPT(CHECK, "Check the file and exit, without connecting"),                            \
             OPT(LISTEN, "Public address; port 0 is any free port (default: " HOOKS_ADDRESS ")"),  \
             OPT(MONITOR, "Address for /metrics, /livez and /readyz (default: "                    \
                          HOOKS_MONITOR_ADDRESS ")"),                                              \
             OPT(TLS_CERT, "Serve HTTPS with this PEM certificate chain"),                         \
             OPT(TLS_KEY, "PEM private key of the certificate"),                                   \
             OPT(ALLOW_PLAIN_HTTP, "Allow HTTP without TLS on addresses other than loopback"),     \
             OPT(MAX_CONNECTIONS, "Maximum number of connections (default: 512)"),                 \
             OPT(READ_TIMEOUT, "Time in which a sender must send its request (default: 10s)"),     \
             OPT(SHUTDOWN_DELAY, "Time to keep serving after SIGTERM, while /readyz fails"),       \
             OPT(PAYLOADS, "Log why a delivery was rejected even if that quotes its data"),        \
             LOG_FORMAT_OPTION),                                                                   \
     .details = "A file that sends each payment to the workflow of its order:\n"                   \
                "  in:\n"                                                                          \
                "    - path: /payments\n"                                                          \
                "      verify: { scheme: standard, secret: { env: PAYMENTS_SECRET } }\n"           \
                "      signal: { workflowId: 'order-${ .order }', type: paid }\n"                  \
                "\n"                                                                               \
                "PAWL_HOOKS_FILE can name the file. Each option can also be set in the\n"          \
                "environment: PAWL_HOOKS_LISTEN for --listen, and so on.\n"}
/* clang-format on */

#endif
