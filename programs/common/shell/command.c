#include "programs/common/shell/command.h"

#include <stdio.h>

#include "proto/messages/client_messages.h"

const struct option_row option_rows[OPTION_COUNT] = {
    [OPTION_CONTEXT] = {"context", 'c', KIND_TEXT, 0, "NAME"},
    [OPTION_CONNECTION] = {"connection", 0, KIND_TEXT, 0, "FILE|STRING"},
    [OPTION_NODES] = {"nodes", 's', KIND_TEXT, 0, "HOST:PORT,..."},
    [OPTION_NAMESPACE] = {"namespace", 'n', KIND_TEXT, 0, "NAME"},
    [OPTION_OUTPUT] = {"output", 'o', KIND_CHOICE, 0, "table|json"},
    [OPTION_NAMES] = {"names", 0, KIND_CHOICE, 0, "standard"},
    [OPTION_TIMEOUT] = {"timeout", 0, KIND_DURATION, 0, "DURATION"},
    [OPTION_HELP] = {"help", 'h', KIND_FLAG, 0, NULL},
    [OPTION_INPUT] = {"input", 'i', KIND_TEXT, 0, "JSON|@FILE|-"},
    [OPTION_ID] = {"id", 0, KIND_TEXT, 0, "ID"},
    [OPTION_WAIT] = {"wait", 0, KIND_FLAG, 0, NULL},
    [OPTION_VERSION] = {"version", 0, KIND_TEXT, 0, "VERSION"},
    [OPTION_ON_CONFLICT] = {"on-conflict", 0, KIND_CHOICE, 0, "fail|use-existing|terminate|queue"},
    [OPTION_ON_REUSE] = {"on-reuse", 0, KIND_CHOICE, 0, "allow|allow-if-failed|reject"},
    [OPTION_START_AT] = {"start-at", 0, KIND_TEXT, 0, "TIME"},
    [OPTION_REQUEST] = {"request", 0, KIND_TEXT, 0, "UUID"},
    [OPTION_STATUS] = {"status", 0, KIND_CHOICE, 0,
                       "running|waiting|paused|completed|faulted|cancelled|terminated"},
    [OPTION_DEFINITION] = {"definition", 0, KIND_TEXT, 0, "NAME"},
    [OPTION_LIMIT] = {"limit", 0, KIND_NUMBER, 1000, "N"},
    [OPTION_AFTER] = {"after", 0, KIND_TEXT, 0, "CURSOR"},
    [OPTION_TYPE] = {"type", 0, KIND_LIST, 0, "TYPE,..."},
    [OPTION_CONCURRENCY] = {"concurrency", 0, KIND_NUMBER, 256, "N"},
    [OPTION_GRACE] = {"grace", 0, KIND_DURATION, 0, "DURATION"},
    [OPTION_VOTERS] = {"voters", 0, KIND_NUMBER, 9, "N"},
    [OPTION_BY] = {"by", 0, KIND_CHOICE, 0, "id|run"},
    [OPTION_DATA] = {"data", 0, KIND_TEXT, 0, "DIR"},
    [OPTION_NAME] = {"name", 0, KIND_TEXT, 0, "NAME"},
    [OPTION_PEER] = {"peer", 0, KIND_TEXT, 0, "HOST:PORT"},
    [OPTION_CLIENT] = {"client", 0, KIND_TEXT, 0, "HOST:PORT"},
    [OPTION_REASON] = {"reason", 0, KIND_TEXT, 0, "TEXT"},
    [OPTION_DRY_RUN] = {"dry-run", 0, KIND_FLAG, 0, NULL},
    [OPTION_CHILDREN] = {"children", 0, KIND_FLAG, 0, NULL},
    [OPTION_SIGNALS] = {"signals", 0, KIND_TEXT, 0, "TYPE"},
    [OPTION_INCIDENT] = {"incident", 0, KIND_NUMBER, INT32_MAX, "N"},
    [OPTION_FAILED] = {"failed", 0, KIND_TEXT, 0, "DURATION"},
    [OPTION_TASK] = {"task", 0, KIND_TEXT, 0, "NAME"},
    [OPTION_ITEM] = {"item", 0, KIND_TEXT, 0, "INDEX,..."},
    [OPTION_RESULT] = {"result", 0, KIND_TEXT, 0, "JSON|@FILE|-"},
    [OPTION_ABANDON] = {"abandon", 0, KIND_TEXT, 0, "CLUSTER"},
    [OPTION_BOOT] = {"boot", 0, KIND_FLAG, 0, NULL},
    [OPTION_NEW_KEY] = {"new-key", 0, KIND_FLAG, 0, NULL},
    [OPTION_RESUME] = {"resume", 0, KIND_FLAG, 0, NULL},
    [OPTION_COPY] = {"copy", 0, KIND_FLAG, 0, NULL},
    [OPTION_OFF] = {"off", 0, KIND_FLAG, 0, NULL},
    [OPTION_REHEARSAL] = {"rehearsal", 0, KIND_TEXT, 0, "DIR"},
    [OPTION_CAN] = {"can", 0, KIND_TEXT, 0, "PERMISSION,..."},
    [OPTION_KIND] = {"kind", 0, KIND_CHOICE, 0, "user|service|worker"},
    [OPTION_TTL] = {"ttl", 0, KIND_DURATION, 0, "DURATION"},
    [OPTION_CREDENTIAL] = {"credential", 0, KIND_PAIR, 0, "NAME=PERMISSION,..."},
    [OPTION_KUBERNETES_SECRET] = {"kubernetes-secret", 0, KIND_TEXT, 0, "NAME"},
    [OPTION_OUT] = {"out", 0, KIND_TEXT, 0, "FILE"},
    [OPTION_VARIABLES] = {"variables", 0, KIND_TEXT, 0, "JSON|@FILE|-"},
    [OPTION_TO] = {"to", 0, KIND_TEXT, 0, "TARGET"},
    [OPTION_ATTRIBUTES] = {"attributes", 0, KIND_TEXT, 0, "JSON|@FILE|-"},
    [OPTION_BAGGAGE] = {"baggage", 0, KIND_TEXT, 0, "KEY=VALUE,..."},
    [OPTION_PRIORITY] = {"priority", 0, KIND_NUMBER, PRIORITY_LAST, "N"},
    [OPTION_EVERY] = {"every", 0, KIND_DURATION, 0, "DURATION"},
    [OPTION_ONCE] = {"once", 0, KIND_FLAG, 0, NULL},
    [OPTION_FOLLOW] = {"follow", 'f', KIND_FLAG, 0, NULL},
    [OPTION_WIDE] = {"wide", 0, KIND_FLAG, 0, NULL},
    [OPTION_OLDER_THAN] = {"older-than", 0, KIND_TEXT, 0, "DURATION"},
    [OPTION_ARCHIVE] = {"archive", 0, KIND_TEXT, 0, "DIR"},
    [OPTION_WITH_FILES] = {"with-files", 0, KIND_FLAG, 0, NULL},
    [OPTION_WITHOUT_FILES] = {"without-files", 0, KIND_FLAG, 0, NULL},
    [OPTION_RECIPIENTS] = {"recipients", 0, KIND_LIST, 0, "KEY,..."},
    [OPTION_IDENTITY] = {"identity", 0, KIND_TEXT, 0, "FILE"},
    [OPTION_KEEP] = {"keep", 0, KIND_NUMBER, UINT32_MAX, "N"},
    [OPTION_FORCE] = {"force", 0, KIND_FLAG, 0, NULL},
    [OPTION_MAP] = {"map", 0, KIND_PAIR, 0, "TASK=TASK"},
    [OPTION_ARG] = {"arg", 0, KIND_NAMED, 0, "NAME VALUE"},
    [OPTION_ARGJSON] = {"argjson", 0, KIND_NAMED, 0, "NAME JSON"},
    [OPTION_SLURP] = {"slurp", 's', KIND_FLAG, 0, NULL},
    [OPTION_RAW_OUTPUT] = {"raw-output", 'r', KIND_FLAG, 0, NULL},
    [OPTION_COMPACT] = {"compact", 'c', KIND_FLAG, 0, NULL},
    [OPTION_FROM] = {"from", 0, KIND_TEXT, 0, "STEP"},
    [OPTION_STRICT] = {"strict", 0, KIND_FLAG, 0, NULL},
    [OPTION_LANG] = {"lang", 0, KIND_CHOICE, 0, "python|ts|go|java|c"},
    [OPTION_CODE] = {"code", 0, KIND_FLAG, 0, NULL},
    [OPTION_PACKAGE] = {"package", 0, KIND_TEXT, 0, "NAME"},
    [OPTION_LEARN] = {"learn", 0, KIND_FLAG, 0, NULL},
    [OPTION_JUNIT] = {"junit", 0, KIND_TEXT, 0, "FILE"},
    [OPTION_SECRETS] = {"secrets", 0, KIND_TEXT, 0, "DIR"},
    [OPTION_RESOURCES] = {"resources", 0, KIND_TEXT, 0, "FILE"},
    [OPTION_CALLBACK_URL] = {"callback-url", 0, KIND_TEXT, 0, "URL"},
    [OPTION_MCP_STDIO] = {"mcp-stdio", 0, KIND_FLAG, 0, NULL},
    [OPTION_ALLOW] = {"allow", 0, KIND_TEXT, 0, "DESTINATION,..."},
    [OPTION_SOURCE] = {"source", 0, KIND_TEXT, 0, "URI"},
    [OPTION_SOURCE_TEXT] = {"source", 0, KIND_FLAG, 0, NULL},
    [OPTION_START] = {"start", 0, KIND_TEXT, 0, "NAME"},
    [OPTION_REPLY] = {"reply", 0, KIND_FLAG, 0, NULL},
    [OPTION_SUBJECT] = {"subject", 0, KIND_TEXT, 0, "TEXT"},
    [OPTION_QUERY] = {"query", 0, KIND_TEXT, 0, "QUERY"},
    [OPTION_RATE] = {"rate", 0, KIND_TEXT, 0, "N/s|N/m|N/h"},
    [OPTION_DEMO] = {"demo", 0, KIND_FLAG, 0, NULL},
    [OPTION_CHAOS] = {"chaos", 0, KIND_FLAG, 0, NULL},
    [OPTION_SEED] = {"seed", 0, KIND_NUMBER, UINT32_MAX, "N"},
    [OPTION_FAULTS] = {"faults", 0, KIND_LIST, 0, "FAULT,..."},
    [OPTION_WORKER] = {"worker", 0, KIND_TEXTS, 0, "COMMAND"},
    [OPTION_NO_WORKERS] = {"no-workers", 0, KIND_FLAG, 0, NULL},
    [OPTION_FINAL] = {"final", 0, KIND_FLAG, 0, NULL},
    [OPTION_RETRYABLE] = {"retryable", 0, KIND_FLAG, 0, NULL},
    [OPTION_EFFECT] = {"effect", 0, KIND_CHOICE, 0, "none|unknown|done"},
    [OPTION_GROUPS] = {"groups", 0, KIND_LIST, 0, "GROUP,..."},
    [OPTION_EMAIL] = {"email", 0, KIND_TEXT, 0, "ADDRESS"},
    [OPTION_ALL] = {"all", 0, KIND_FLAG, 0, NULL},
    [OPTION_USER] = {"user", 0, KIND_TEXT, 0, "NAME"},
    [OPTION_RELEASE] = {"release", 0, KIND_FLAG, 0, NULL},
    [OPTION_REVISION] = {"revision", 0, KIND_TEXT, 0, "REVISION"},
    [OPTION_RESPECT_OVERLAP] = {"respect-overlap", 0, KIND_FLAG, 0, NULL},
    [OPTION_CRON] = {"cron", 0, KIND_TEXT, 0, "EXPRESSION"},
    [OPTION_TIME_ZONE] = {"time-zone", 0, KIND_TEXT, 0, "ZONE"},
    [OPTION_OVERLAP] = {"overlap", 0, KIND_CHOICE, 0, "allow|skip"},
    [OPTION_CATCH_UP] = {"catch-up", 0, KIND_DURATION, 0, "DURATION"},
    [OPTION_YES] = {"yes", 0, KIND_FLAG, 0, NULL},
    [OPTION_IDS] = {"ids", 0, KIND_TEXT, 0, "FILE|-"},
    [OPTION_KEYS] = {"keys", 0, KIND_TEXT, 0, "FILE|-"},
    [OPTION_EVALUATE] = {"evaluate", 0, KIND_FLAG, 0, NULL},
#define REPAIR_OPTION(...)
#define REPAIR_FLAG(constant, flag, ...) [OPTION_##constant] = {flag, 0, KIND_FLAG, 0, NULL},
#include "proto/messages/repair_options.def"
    [OPTION_LISTEN] = {"listen", 0, KIND_TEXT, 0, "HOST:PORT"},
    [OPTION_MONITOR] = {"monitor", 0, KIND_TEXT, 0, "HOST:PORT"},
    [OPTION_TLS_CERT] = {"tls-cert", 0, KIND_TEXT, 0, "FILE"},
    [OPTION_TLS_KEY] = {"tls-key", 0, KIND_TEXT, 0, "FILE"},
    [OPTION_TLS_CLIENT_CA] = {"tls-client-ca", 0, KIND_TEXT, 0, "FILE"},
    [OPTION_ALLOW_PLAIN_HTTP] = {"allow-plain-http", 0, KIND_FLAG, 0, NULL},
    [OPTION_PROXIES] = {"proxies", 0, KIND_NUMBER, 9, "N"},
    [OPTION_HOSTS] = {"hosts", 0, KIND_LIST, 0, "NAME,..."},
    [OPTION_CORS_ORIGINS] = {"cors-origins", 0, KIND_LIST, 0, "ORIGIN,..."},
    [OPTION_AUTH_FAILURE_RATE] = {"auth-failure-rate", 0, KIND_TEXT, 0, "N/s|N/m|N/h"},
    [OPTION_MAX_CONNECTIONS] = {"max-connections", 0, KIND_NUMBER, 1000000, "N"},
    [OPTION_READ_TIMEOUT] = {"read-timeout", 0, KIND_DURATION, 0, "DURATION"},
    [OPTION_IDLE_TIMEOUT] = {"idle-timeout", 0, KIND_DURATION, 0, "DURATION"},
    [OPTION_SHUTDOWN_DELAY] = {"shutdown-delay", 0, KIND_DURATION, 0, "DURATION"},
    [OPTION_COOKIE_KEY] = {"cookie-key", 0, KIND_TEXT, 0, "FILE"},
    [OPTION_SESSION_TTL] = {"session-ttl", 0, KIND_DURATION, 0, "DURATION"},
    [OPTION_CONSOLE] = {"console", 0, KIND_TEXT, 0, "DIR"},
    [OPTION_ACCESS_LOG] = {"access-log", 0, KIND_CHOICE, 0, "all|errors|off"},
    [OPTION_LOG_FORMAT] = {"log-format", 0, KIND_CHOICE, 0, "text|json"},
    [OPTION_LIVE] = {"live", 0, KIND_FLAG, 0, NULL},
    [OPTION_STATS] = {"stats", 0, KIND_TEXT, 0, "HOST:PORT"},
    [OPTION_STATS_KEY] = {"stats-key", 0, KIND_TEXT, 0, "FILE"},
    [OPTION_SSO] = {"sso", 0, KIND_TEXT, 0, "HOST:PORT"},
    [OPTION_SSO_KEY] = {"sso-key", 0, KIND_TEXT, 0, "FILE"},
    [OPTION_IDENTITY_KEY] = {"identity-key", 0, KIND_TEXT, 0, "FILE"},
    [OPTION_PAYLOADS] = {"payloads", 0, KIND_FLAG, 0, NULL},
    [OPTION_CONTINUE_CALLER] = {"continue-caller", 0, KIND_FLAG, 0, NULL},
    [OPTION_KEY] = {"key", 0, KIND_TEXT, 0, "FILE"},
    [OPTION_RETENTION] = {"retention", 0, KIND_DURATION, 0, "DURATION"},
    [OPTION_PEERS] = {"peers", 0, KIND_TEXT, 0, "HOST:PORT,..."},
    [OPTION_LISTEN_PEER] = {"listen-peer", 0, KIND_TEXT, 0, "HOST:PORT"},
    [OPTION_SECRET] = {"secret", 0, KIND_TEXT, 0, "FILE"},
    [OPTION_FORMATION] = {"formation", 0, KIND_TEXT, 0, "FILE"},
    [OPTION_CHECK] = {"check", 0, KIND_FLAG, 0, NULL},
    [OPTION_RELOAD] = {"reload", 0, KIND_FLAG, 0, NULL},
    [OPTION_CONFIG] = {"config", 0, KIND_TEXT, 0, "FILE"},
};

const struct command_option global_options[] = {
    OPT(CONTEXT, "Context to connect with (default: the current one)"),
    OPT(CONNECTION,
        "Credential file, node socket or pawl:// connection string (or set PAWL_CONNECTION)"),
    OPT(NODES, "Client addresses to use instead of those in the connection"),
    OPT(NAMESPACE, "Namespace (default: PAWL_NAMESPACE, or the connection's; otherwise "
                   "\"default\", or all namespaces for lists)"),
    OPT(OUTPUT, "Output format (default: table)"),
    OPT(NAMES, "Confirm that your script reads the names of the HTTP API, which ends the warning "
               "about them (or set PAWL_NAMES)"),
    OPT(TIMEOUT,
        "Time limit, such as 500ms, 10s or 2m (default: 30s; unlimited when waiting for a result)"),
    OPT(HELP, "Show help"),
    {0},
};

bool options_contain(const struct command_option *options, enum option option)
{
    for (; options != NULL && options->help != NULL; options++)
        if (options->option == option)
            return true;
    return false;
}

enum option option_of_letter(char letter, const struct command *command)
{
    enum option found = OPTION_COUNT;
    for (enum option option = 0; option < OPTION_COUNT; option++) {
        if (option_rows[option].letter != letter)
            continue;
        if (command != NULL && options_contain(command->options, option))
            return option;
        if (found == OPTION_COUNT)
            found = option;
    }
    return found;
}

const char *command_name(const struct command *command, char out[COMMAND_TEXT_BYTES])
{
    snprintf(out, COMMAND_TEXT_BYTES, "%s%s%s", command->noun, command->verb != NULL ? " " : "",
             command->verb != NULL ? command->verb : "");
    return out;
}

const char *command_usage(const struct command *command, char out[COMMAND_TEXT_BYTES])
{
    char name[COMMAND_TEXT_BYTES];
    snprintf(out, COMMAND_TEXT_BYTES, "pawl %.24s%s%.64s", command_name(command, name),
             command->arguments[0] != '\0' ? " " : "", command->arguments);
    return out;
}
