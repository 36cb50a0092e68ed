/* The command line of `pawl gateway`. pawl parses it to print help and errors, then executes
 * pawl-gateway, which parses it again; both command tables use this row. */
#ifndef PAWL_EXEC_GATEWAY_COMMAND_H
#define PAWL_EXEC_GATEWAY_COMMAND_H

#include "programs/common/shell/command.h"

#define GATEWAY_ADDRESS "127.0.0.1:4780"

/* clang-format off */
#define GATEWAY_COMMAND(function)                                                                  \
    {"gateway", NULL, "[--listen HOST:PORT]", "Serve the HTTP API and the web console",            \
     "pawl gateway --listen 0.0.0.0:4780 --tls-cert cert.pem --tls-key key.pem",                   \
     .run = (function),                                                                            \
     OPTIONS(OPT(LISTEN, "Address to listen on; port 0 is any free port (default: "                \
                         GATEWAY_ADDRESS ")"),                                                     \
             OPT(MONITOR, "Serve /metrics only on this address, with /livez and /readyz"),         \
             OPT(TLS_CERT, "Serve HTTPS with this PEM certificate chain"),                         \
             OPT(TLS_KEY, "PEM private key of the certificate"),                                   \
             OPT(TLS_CLIENT_CA, "Also require a client certificate from one of these CAs"),        \
             OPT(ALLOW_PLAIN_HTTP, "Allow HTTP without TLS on addresses other than loopback"),     \
             OPT(PROXIES, "Number of reverse proxies that append to X-Forwarded-For"),             \
             OPT(HOSTS, "Host names under which browsers may reach the gateway"),                  \
             OPT(CORS_ORIGINS, "Origins whose pages may call the API, or * (default: none)"),      \
             OPT(RATE, "Rate limit of each credential (default: 50000/s)"),                        \
             OPT(AUTH_FAILURE_RATE, "Rate limit of failed authentications from each address "      \
                                    "(default: 300/m)"),                                           \
             OPT(MAX_CONNECTIONS, "Maximum number of connections (default: 16384)"),               \
             OPT(READ_TIMEOUT, "Time in which a client must send a request (default: 30s)"),       \
             OPT(IDLE_TIMEOUT, "Time after which an idle connection is closed (default: 2m)"),     \
             OPT(SHUTDOWN_DELAY, "Time to keep serving after SIGTERM, while /readyz fails"),       \
             OPT(GRACE, "Time for requests to finish at shutdown (default: 25s)"),                 \
             OPT(COOKIE_KEY, "File with the key of session cookies (default: a new key)"),         \
             OPT(SESSION_TTL, "Lifetime of a console session (default: 12h)"),                     \
             OPT(CONSOLE, "Serve the console from DIR (default: the installed one)"),              \
             OPT(STATS, "Address of the statistics reader; see pawl stats"),                       \
             OPT(STATS_KEY, "File with the key of the statistics reader"),                         \
             OPT(SSO, "Address of the single sign-on service; see pawl sso"),                      \
             OPT(SSO_KEY, "File with the key of the single sign-on service"),                      \
             OPT(ACCESS_LOG, "Requests to log (default: all)"),                                    \
             OPT(CHECK, "Check the settings and exit, without connecting"),                        \
             LOG_FORMAT_OPTION),                                                                   \
     .details = "The gateway takes only the addresses and the cluster key from the connection.\n"  \
                "Each request acts with its own bearer token; see pawl auth token. --timeout\n"    \
                "limits each call to the cluster. Changed certificates and keys are reloaded.\n"   \
                "\n"                                                                               \
                "Each option can also be set in the environment: PAWL_GATEWAY_TLS_CERT for\n"      \
                "--tls-cert, and so on.\n"}
/* clang-format on */

#endif
