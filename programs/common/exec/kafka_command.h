/* The command line of `pawl kafka`, for the command tables of pawl and pawl-kafka. */
#ifndef PAWL_EXEC_KAFKA_COMMAND_H
#define PAWL_EXEC_KAFKA_COMMAND_H

#include "programs/common/shell/command.h"

#define KAFKA_ADDRESS "127.0.0.1:4783"

/* clang-format off */
#define KAFKA_COMMAND(function)                                                                    \
    {"kafka", NULL, "[FILE]", "Connect a namespace to Kafka topics, as a mapping file specifies",  \
     "pawl kafka orders.yaml --connection kafka.pawl", WORDS(0, 1), .run = (function),             \
     .words_setting = "mapping",                                                                   \
     OPTIONS(OPT(CHECK, "Check the mapping and exit, without connecting"),                         \
             OPT(LISTEN, "Address for /metrics, /livez and /readyz; port 0 is any free port "      \
                         "(default: " KAFKA_ADDRESS ")"),                                          \
             OPT(NAMES, "Confirm that the consumers of an export from an earlier release read "    \
                        "the names of the HTTP API"),                                              \
             LOG_FORMAT_OPTION),                                                                   \
     .details = "A mapping that starts a workflow for each record and publishes the results:\n"    \
                "  name: orders\n"                                                                 \
                "  kafka: { bootstrap.servers: 'localhost:9092' }\n"                               \
                "  in:\n"                                                                          \
                "    - topic: orders\n"                                                            \
                "      start: { definition: order, requestId: '${ .id }' }\n"                      \
                "  out: [ { topic: results, history: [ workflow-completed ] } ]\n"                 \
                "\n"                                                                               \
                "PAWL_KAFKA_MAPPING can name the file. Each option can also be set in the\n"       \
                "environment: PAWL_KAFKA_LISTEN for --listen, and so on.\n"}
/* clang-format on */

#endif
