#include "programs/cli/table.h"

#include "programs/cli/admin/commands.h"
#include "programs/cli/chaos/waiters.h"
#include "programs/cli/commands.h"
#include "programs/cli/definition/commands.h"
#include "programs/cli/people/commands.h"
#include "programs/cli/serve/commands.h"
#include "programs/cli/starter/commands.h"
#include "programs/cli/workflow/commands.h"
#include "programs/common/exec/connect_command.h"
#include "programs/common/exec/file_command.h"
#include "programs/common/exec/gateway_command.h"
#include "programs/common/exec/health.h"
#include "programs/common/exec/hooks_command.h"
#include "programs/common/exec/kafka_command.h"
#include "programs/common/exec/sql_command.h"
#include "programs/common/exec/sso_command.h"
#include "programs/common/exec/traces_command.h"
#include "programs/common/shell/stats_command.h"

#define REQUEST_OPTION                                                                             \
    OPT(REQUEST, "Request ID; a command repeated with the same ID is applied at most once")
#define PAGE_OPTIONS                                                                               \
    OPT(LIMIT, "Maximum number of rows, up to 1000 (default: 50)"),                                \
        OPT(AFTER, "Continue after the cursor that the previous page printed")

const struct command commands[] = {
#include "programs/cli/commands.def"

#include "programs/cli/definition/commands.def"

#include "programs/cli/workflow/commands.def"

#include "programs/cli/admin/commands.def"

    {0},
};

const struct noun nouns[] = {
    {"init", "Create a project", "develop"},
    {"dev", "Run a local cluster", "develop"},
    {"chaos", "Wait for repeated steps", "develop"},
    {"def", "Lint, test, deploy", "develop"},
    {"expr", "Evaluate an expression", "develop"},
    {"version", "Print the version", "develop"},

    {"wf", "Start, inspect, repair", "workflows"},
    {"batch", "Change many workflows", "workflows"},
    {"incident", "List, resolve incidents", "workflows"},
    {"schedule", "Set, pause, backfill", "workflows"},
    {"task", "Complete human tasks", "workflows"},
    {"request", "Submit and follow requests", "workflows"},
    {"step", "Finish a detached step", "workflows"},
    {"event", "Publish an event", "workflows"},
    {"events", "Follow history events", "workflows"},
    {"retention", "Set retention periods", "workflows"},

    {"run", "Run a program as a worker", "workers"},
    {"connect", "Run built-in connectors", "workers"},
    {"worker", "List and drain workers", "workers"},
    {"limit", "Set rate, concurrency limits", "workers"},

    {"serve", "Run all parts of pawl.yaml", "cluster"},
    {"secret", "Create, rotate the secret", "cluster"},
    {"cluster", "Create, resize, inspect", "cluster"},
    {"node", "Drain, defragment a node", "cluster"},
    {"health", "Check a program's health", "cluster"},
    {"top", "Show live activity", "cluster"},
    {"backup", "Create, verify, restore", "cluster"},
    {"archive", "Export and delete old runs", "cluster"},
    {"file", "Store, save, delete files", "cluster"},
    {"offline", "Recover a stopped node", "cluster"},
    {"auth", "Manage credentials", "cluster"},
    {"audit", "Show the audit log", "cluster"},
    {"quota", "Set namespace quotas", "cluster"},
    {"context", "Save, select connections", "cluster"},

    {"gateway", "Serve HTTP and the console", "parts"},
    {"sso", "Run single sign-on", "parts"},
    {"stats", "Compute statistics", "parts"},
    {"traces", "Export OpenTelemetry traces", "parts"},
    {"hooks", "Receive webhooks, callbacks", "parts"},
    {"kafka", "Connect to Kafka topics", "parts"},
    {"sql", "Run SQL steps", "parts"},
    {0},
};
