/* A row of a command table. Each program has its own table. */
#ifndef PAWL_CLI_COMMAND_H
#define PAWL_CLI_COMMAND_H

#include "client/names/names.h"
#include "programs/common/shell/arguments.h"

/* What a run of the command ends with. */
enum exit_code {
    EXIT_OK = 0,
    EXIT_FAILED = 1,
    EXIT_USAGE = 2,
    EXIT_NOT_FOUND = 3,
    EXIT_CONFLICT = 4,
    EXIT_UNAVAILABLE = 5,
    EXIT_DENIED = 6,
    EXIT_WORKFLOW_FAILED = 7,
    EXIT_INCIDENT_OPEN = 8,
    EXIT_QUOTA = 9,
};

/* An option as one command describes it. */
struct command_option {
    enum option option;
    const char *value; /* the placeholder in help; NULL: that of option_rows */
    const char *help;  /* NULL ends a list */
};

struct command {
    const char *noun;
    const char *verb;      /* NULL: the noun is the whole command */
    const char *arguments; /* as help shows them */
    const char *help;      /* one line that starts with an imperative verb */
    const char *example;
    size_t words_min, words_max;
    bool takes_rest; /* needs what follows -- */
    bool is_rest_optional;
    bool takes_secret; /* an argument may be a connection string or a join token */

    /* Without -n: */
    bool is_destructive;           /* it prints its namespace before it acts */
    bool skips_namespace_variable; /* it does not read PAWL_NAMESPACE */

    enum exit_code (*run)(const struct arguments *arguments);
    const struct command_option *options; /* in addition to global_options; may be NULL */
    const char *details;                  /* further lines of help; may be NULL */
    enum api_schema answer;               /* the schema of the answer that it prints */
    const char *words_setting; /* the setting whose variable can replace the words; may be NULL */
};

/* For the rows of a table. */
/* clang-format off */
#define WORDS(min, max)           .words_min = (min), .words_max = (max)
#define OPTIONS(...)              .options = (const struct command_option[]){__VA_ARGS__, {0}}
#define OPT(name, help)           {OPTION_##name, NULL, help}
#define OPT_AS(name, value, help) {OPTION_##name, value, help}
#define LOG_FORMAT_OPTION OPT(LOG_FORMAT, "Format of the log on standard error (default: text)")
/* clang-format on */

/* Every command accepts these. */
extern const struct command_option global_options[];

/* options may be NULL. */
bool options_contain(const struct command_option *options, enum option option);
/* Returns the option that a letter selects, preferring the command's own options, or OPTION_COUNT.
 * command may be NULL. */
enum option option_of_letter(char letter, const struct command *command);

enum { COMMAND_TEXT_BYTES = 96 };
/* Writes and returns "wf start". */
const char *command_name(const struct command *command, char out[COMMAND_TEXT_BYTES]);
/* Writes and returns "pawl wf start NAME". */
const char *command_usage(const struct command *command, char out[COMMAND_TEXT_BYTES]);

#endif
