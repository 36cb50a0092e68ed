/* The command lines of `pawl sql`, for the command tables of pawl and pawl-sql. */
#ifndef PAWL_EXEC_SQL_COMMAND_H
#define PAWL_EXEC_SQL_COMMAND_H

#include "programs/common/exec/connect_command.h"

#define SQL_ADDRESS "127.0.0.1:4788"

/* clang-format off */
#define SQL_SERVE_COMMAND(function)                                                                \
    {"sql", "serve", "[TYPE...]", "Run the SQL steps of the databases in a resource file",         \
     "pawl sql serve -n shop --resources resources.yaml", WORDS(0, 50), .run = (function),         \
     OPTIONS(OPT(RESOURCES, "Serve each sql.NAME in FILE, or only the listed types (required)"),   \
             OPT(LISTEN, "Address for /metrics, /livez and /readyz, or none "                      \
                         "(default: " SQL_ADDRESS ")"),                                            \
             OPT(CONCURRENCY, "Maximum number of concurrent steps (default: 64)"),                 \
             OPT(CHECK, "Check the settings and exit, without connecting"),                        \
             GRACE_OPTION, LOG_FORMAT_OPTION),                                                     \
     .words_setting = "types",                                                                     \
     .details = "A resource file that serves sql.stock:\n"                                         \
                "  sql: { stock: { url: { env: STOCK_URL } } }\n"                                  \
                "\n"                                                                               \
                "Each option can also be set in the environment: PAWL_SQL_LISTEN for --listen,\n"  \
                "and so on. PAWL_SQL_TYPES=sql.stock,sql.crm replaces the arguments.\n"}

#define SQL_SCHEMA_COMMAND(function)                                                               \
    {"sql", "schema", "[postgresql|mariadb|mysql]", "Print the tables to create in a database",    \
     "pawl sql schema postgresql", WORDS(0, 1), .run = (function),                                 \
     .details = "The default is postgresql. Running the statements again changes nothing.\n"}
/* clang-format on */

#endif
