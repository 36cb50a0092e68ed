/* The command line of `pawl connect`. pawl parses it to print help and errors, then executes
 * pawl-connect, which parses it again; both command tables use this row. */
#ifndef PAWL_EXEC_CONNECT_COMMAND_H
#define PAWL_EXEC_CONNECT_COMMAND_H

#include "programs/common/shell/command.h"

/* Set by pawl serve, to `shared` or `attempt`, for a connector that shares the node's disk. */
#define SCRIPT_DIRECTORY_VARIABLE "PAWL_SERVE_SCRIPT_DIRECTORY"
/* Set while a connector that this one replaces may still run scripts in the same directory. */
#define SCRIPT_PREDECESSOR_VARIABLE "PAWL_SERVE_HAS_PREDECESSOR"
/* Set by pawl dev if it deletes the cluster, with its stored logins, when it exits. */
#define TEMPORARY_CLUSTER_VARIABLE "PAWL_DEV_IS_TEMPORARY"

/* clang-format off */
#define GRACE_OPTION OPT(GRACE, "Time for running steps to finish at shutdown (default: 25s)")

#define CONNECT_COMMAND(function)                                                                  \
    {"connect", NULL, "TYPE...", "Run connectors: http, openapi, mcp, shell, script, container",   \
     "pawl connect http -n shop --secrets /etc/pawl/secrets", WORDS(0, 9), .run = (function),      \
     OPTIONS(OPT(SECRETS, "Read secrets from the files in DIR (or set PAWL_SECRET_NAME)"),         \
             OPT(RESOURCES, "Read HTTP settings and resources, such as mail.NAME, from FILE"),     \
             OPT(ALLOW, "Also allow calls to these: private (loopback and private networks), "     \
                        "a host, an address or a network"),                                        \
             OPT(CALLBACK_URL, "Public address of pawl hooks, for steps with a callback"),         \
             OPT(MCP_STDIO, "Also run MCP servers over stdio: a definition can run any command"),  \
             OPT(CONCURRENCY, "Maximum number of concurrent steps (default: 64)"),                 \
             OPT(LISTEN, "Address for metrics and health checks (default: none)"),                 \
             OPT(CHECK, "Check the settings and exit, without connecting"),                        \
             GRACE_OPTION, LOG_FORMAT_OPTION),                                                     \
     .words_setting = "types",                                                                     \
     .details = "Each option can also be set in the environment: PAWL_CONNECT_ALLOW for --allow,\n"\
                "and so on. PAWL_CONNECT_TYPES=http,openapi replaces the arguments.\n"        \
                "With --resources, TYPE is optional, and can select resources by name.\n"}
/* clang-format on */

#endif
