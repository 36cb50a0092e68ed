/* The command line of `pawl traces`, for the command tables of pawl and pawl-traces. */
#ifndef PAWL_EXEC_TRACES_COMMAND_H
#define PAWL_EXEC_TRACES_COMMAND_H

#include "programs/common/shell/command.h"

#define TRACES_ADDRESS "127.0.0.1:4782"

/* clang-format off */
#define TRACES_COMMAND(function)                                                                   \
    {"traces", NULL, "--data DIR", "Export runs as OpenTelemetry traces",                          \
     "pawl traces --data ./traces --connection traces.pawl",                                       \
     .run = (function),                                                                            \
     OPTIONS(OPT(DATA, "Directory for the cursor of the event feed (required)"),                   \
             OPT_AS(AFTER, "now|CURSOR", "Where to start if the directory has no cursor "          \
                                         "(default: the oldest history event)"),                   \
             OPT(PAYLOADS, "Include inputs, outputs and error details in the spans"),              \
             OPT(CONTINUE_CALLER, "Also export each run into the trace of its caller"),            \
             OPT(LISTEN, "Address for metrics and health checks (default: " TRACES_ADDRESS ")"),   \
             LOG_FORMAT_OPTION),                                                                   \
     .details = "Spans are sent as OTLP over HTTP to OTEL_EXPORTER_OTLP_ENDPOINT (default:\n"      \
                "http://localhost:4318). The other OTEL_EXPORTER_OTLP_ variables,\n"               \
                "OTEL_SERVICE_NAME, OTEL_RESOURCE_ATTRIBUTES and OTEL_TRACES_SAMPLER apply too.\n" \
                "OTEL_SDK_DISABLED=true or OTEL_TRACES_EXPORTER=none discards all spans.\n"        \
                "\n"                                                                               \
                "The credential needs the permission */read, or read on the one --namespace.\n"    \
                "Each option can also be set in the environment: PAWL_TRACES_DATA for --data,\n"   \
                "and so on.\n"}
/* clang-format on */

#endif
