/* What the command line said: the command, its options, its words. */
#ifndef PAWL_CLI_ARGUMENTS_H
#define PAWL_CLI_ARGUMENTS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"

enum option {
    OPTION_CONTEXT,
    OPTION_CONNECTION,
    OPTION_NODES,
    OPTION_NAMESPACE,
    OPTION_OUTPUT,
    OPTION_NAMES,
    OPTION_TIMEOUT,
    OPTION_HELP,
    OPTION_INPUT,
    OPTION_ID,
    OPTION_WAIT,
    OPTION_VERSION,
    OPTION_ON_CONFLICT,
    OPTION_ON_REUSE,
    OPTION_START_AT,
    OPTION_REQUEST,
    OPTION_STATUS,
    OPTION_DEFINITION,
    OPTION_LIMIT,
    OPTION_AFTER,
    OPTION_TYPE,
    OPTION_CONCURRENCY,
    OPTION_GRACE,
    OPTION_VOTERS,
    OPTION_BY,
    OPTION_DATA,
    OPTION_NAME,
    OPTION_PEER,
    OPTION_CLIENT,
    OPTION_REASON,
    OPTION_DRY_RUN,
    OPTION_CHILDREN,
    OPTION_SIGNALS,
    OPTION_INCIDENT,
    OPTION_FAILED,
    OPTION_TASK,
    OPTION_ITEM,
    OPTION_RESULT,
    OPTION_ABANDON,
    OPTION_BOOT,
    OPTION_NEW_KEY,
    OPTION_RESUME,
    OPTION_COPY,
    OPTION_OFF,
    OPTION_REHEARSAL,
    OPTION_CREDENTIAL,
    OPTION_KUBERNETES_SECRET,
    OPTION_CAN,
    OPTION_KIND,
    OPTION_TTL,
    OPTION_OUT,
    OPTION_VARIABLES,
    OPTION_TO,
    OPTION_ATTRIBUTES,
    OPTION_BAGGAGE,
    OPTION_EVERY,
    OPTION_ONCE,
    OPTION_FOLLOW,
    OPTION_WIDE,
    OPTION_OLDER_THAN,
    OPTION_ARCHIVE,
    OPTION_WITH_FILES,
    OPTION_WITHOUT_FILES,
    OPTION_RECIPIENTS,
    OPTION_IDENTITY,
    OPTION_KEEP,
    OPTION_FORCE,
    OPTION_MAP,
    OPTION_ARG,
    OPTION_ARGJSON,
    OPTION_SLURP,
    OPTION_RAW_OUTPUT,
    OPTION_COMPACT,
    OPTION_FROM,
    OPTION_STRICT,
    OPTION_JUNIT,
    OPTION_LANG,
    OPTION_CODE,
    OPTION_PACKAGE,
    OPTION_LEARN,
    OPTION_SECRETS,
    OPTION_RESOURCES,
    OPTION_ALLOW,
    OPTION_CALLBACK_URL,
    OPTION_MCP_STDIO,
    OPTION_SOURCE,
    OPTION_SOURCE_TEXT,
    OPTION_SUBJECT,
    OPTION_START,
    OPTION_REPLY,
    OPTION_QUERY,
    OPTION_RATE,
    OPTION_YES,
    OPTION_IDS,
    OPTION_KEYS,
    OPTION_EVALUATE,
#define REPAIR_OPTION(...)
#define REPAIR_FLAG(constant, ...) OPTION_##constant,
#include "proto/messages/repair_options.def"
    OPTION_PRIORITY,
    OPTION_DEMO,
    OPTION_CHAOS,
    OPTION_SEED,
    OPTION_FAULTS,
    OPTION_WORKER,
    OPTION_NO_WORKERS,
    OPTION_FINAL,
    OPTION_RETRYABLE,
    OPTION_EFFECT,
    OPTION_GROUPS,
    OPTION_EMAIL,
    OPTION_RELEASE,
    OPTION_REVISION,
    OPTION_ALL,
    OPTION_USER,
    OPTION_RESPECT_OVERLAP,
    OPTION_CRON,
    OPTION_TIME_ZONE,
    OPTION_OVERLAP,
    OPTION_CATCH_UP,
    OPTION_LISTEN,
    OPTION_MONITOR,
    OPTION_TLS_CERT,
    OPTION_TLS_KEY,
    OPTION_TLS_CLIENT_CA,
    OPTION_ALLOW_PLAIN_HTTP,
    OPTION_PROXIES,
    OPTION_HOSTS,
    OPTION_CORS_ORIGINS,
    OPTION_AUTH_FAILURE_RATE,
    OPTION_MAX_CONNECTIONS,
    OPTION_READ_TIMEOUT,
    OPTION_IDLE_TIMEOUT,
    OPTION_SHUTDOWN_DELAY,
    OPTION_COOKIE_KEY,
    OPTION_SESSION_TTL,
    OPTION_CONSOLE,
    OPTION_ACCESS_LOG,
    OPTION_LOG_FORMAT,
    OPTION_LIVE,
    OPTION_STATS,
    OPTION_STATS_KEY,
    OPTION_SSO,
    OPTION_SSO_KEY,
    OPTION_IDENTITY_KEY,
    OPTION_PAYLOADS,
    OPTION_CONTINUE_CALLER,
    OPTION_KEY,
    OPTION_RETENTION,
    OPTION_PEERS,
    OPTION_LISTEN_PEER,
    OPTION_CHECK,
    OPTION_RELOAD,
    OPTION_CONFIG,
    OPTION_SECRET,
    OPTION_FORMATION,
    OPTION_COUNT,
};

enum option_kind {
    KIND_FLAG, /* takes no value */
    KIND_TEXT,
    KIND_LIST,   /* comma-separated; repeating the option appends to its value */
    KIND_CHOICE, /* one of the words of `value`, parted by '|' */
    KIND_NUMBER, /* from 1 to `most` */
    KIND_DURATION,
    KIND_PAIR,  /* A=B; it can be given several times, and the others are in `pairs` too */
    KIND_TEXTS, /* like KIND_PAIR, for any text */
    KIND_NAMED, /* two texts, a name and a value; several times, and all are in `named` */
};

struct option_row {
    const char *name; /* without the two hyphens */
    char letter;      /* 0: none; a command's own go before those that stand everywhere */
    uint8_t kind;     /* enum option_kind */
    uint32_t most;
    const char *value; /* what stands for its value in help */
};
extern const struct option_row option_rows[OPTION_COUNT];

struct command;

enum { PAIRS_MAX = 64, LISTS_BYTES = 8192 };

struct named {
    enum option option;
    const char *name, *value; /* the value may be empty */
};

struct arguments {
    const struct command *command;    /* NULL: none was named */
    const char *noun;                 /* the first word, when it names no command by itself */
    const char *values[OPTION_COUNT]; /* NULL: absent; "" for a flag */
    const char *pairs[PAIRS_MAX];     /* of the option that takes them, in their order */
    size_t pair_count;
    struct named named[PAIRS_MAX]; /* in their order */
    size_t named_count;
    char lists[LISTS_BYTES]; /* storage for the values of repeated list options */
    size_t lists_size;
    const char *overridden; /* name of an option whose earlier value was discarded, or NULL */
    bool is_help_command;   /* `pawl help`, as opposed to --help */
    bool has_namespace_from_variable;
    char **words; /* none is empty */
    size_t word_count;
    char *const *rest; /* of a command that runs another one: behind --, NULL-terminated */
    char **given; /* main's: all texts in their order, the program's name first, NULL-terminated */
};

/* table: of the commands there are, as in table.h. The NULL-terminated texts are put into another
 * order, and arguments keeps using them. What stands behind -- is no option. Values are of their
 * kind and never empty, later options win, and a byte order mark before a text is dropped.
 * PAWL_E_INVALID: the sentence in diag says what is right, and `command` or `noun` is set if the
 * words name one. */
MUST_USE enum pawl_error arguments_parse(const struct command *table, int count, char **texts,
                                         struct arguments *arguments, struct pawl_diag *diag);
/* Returns PAWL_E_INVALID if the value is not of the option's kind. */
MUST_USE enum pawl_error option_value_check(const struct option_row *row, const char *value,
                                            struct pawl_diag *diag);
/* Returns 0 when the option is absent. */
uint64_t option_duration_ms(const struct arguments *arguments, enum option option);
/* A number, or the milliseconds of a timeout, capped at 49 days; 0 when it is absent. */
uint32_t option_number(const struct arguments *arguments, enum option option);
/* For a command of which only some forms take these options. what: the form, as "cluster token
 * ls". options ends with OPTION_COUNT. PAWL_E_INVALID: one of them is given. */
MUST_USE enum pawl_error options_refuse(const struct arguments *arguments,
                                        const enum option *options, const char *what,
                                        struct pawl_diag *diag);
/* The place of a value among the choices of its option; 0 when it is absent. */
unsigned option_choice(const struct arguments *arguments, enum option option);

/* The values of options, one by one for tests: "10s", "500ms", "2m", "1h", or seconds. */
/* A number without a unit is seconds. Declared here for tests. */
MUST_USE enum pawl_error cli_duration(const char *text, uint64_t *ms_out, struct pawl_diag *diag);
MUST_USE enum pawl_error cli_number(const char *text, uint32_t most, uint32_t *number_out,
                                    struct pawl_diag *diag);

#endif
