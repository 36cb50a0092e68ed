#include "client/shell/arguments.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/shell/command.h"
#include "proto/base/suggestion.h"
#include "proto/base/text_place.h"
#include "proto/base/utf8.h"
#include "proto/messages/client_messages.h"
#include "proto/value/value.h"

const struct option_row option_rows[OPTION_COUNT] = {
    [OPTION_CONTEXT] = {"context", 'c', KIND_TEXT, 0, "NAME",
                        "connect by this context (default: the one in use)"},
    [OPTION_CONNECTION] = {"connection", 0, KIND_TEXT, 0, "PATH|pawl://...",
                           "connect by this file, node's socket or line (or set PAWL_CONNECTION)"},
    [OPTION_NODES] = {"nodes", 's', KIND_TEXT, 0, "HOST:PORT,...",
                      "client addresses of nodes, in the place of the connection's own"},
    [OPTION_NAMESPACE] = {"namespace", 'n', KIND_TEXT, 0, "NAME",
                          "namespace (default: the connection's, else \"default\"; of lists: all)"},
    [OPTION_OUTPUT] = {"output", 'o', KIND_CHOICE, 0, "table|json",
                       "form of the output (default: table)"},
    [OPTION_TIMEOUT] = {"timeout", 0, KIND_DURATION, 0, "DURATION",
                        "give up after 500ms, 10s, 2m (default: 30s; waiting for an end: never)"},
    [OPTION_HELP] = {"help", 'h', KIND_FLAG, 0, NULL, "this help"},
    [OPTION_INPUT] = {"input", 'i', KIND_TEXT, 0, "JSON|@FILE|-",
                      "input, from a file or standard input"},
    [OPTION_ID] = {"id", 0, KIND_TEXT, 0, "ID",
                   "id of the workflow, or of the event (start draws one; fork keeps it)"},
    [OPTION_WAIT] = {"wait", 0, KIND_FLAG, 0, NULL, "wait for the end and print the output"},
    [OPTION_VERSION] =
        {"version", 0, KIND_TEXT, 0, "VERSION",
         "version of the definition (default: the newest release; of a fork: the same)"},
    [OPTION_ON_CONFLICT] = {"on-conflict", 0, KIND_CHOICE, 0, "fail|use-existing|terminate",
                            "when the workflow id runs (default: fail)"},
    [OPTION_ON_REUSE] = {"on-reuse", 0, KIND_CHOICE, 0, "allow|allow-if-failed|reject",
                         "when the workflow id has ended (default: allow)"},
    [OPTION_REQUEST] = {"request", 0, KIND_TEXT, 0, "UUID",
                        "request id of an earlier try, to try it again"},
    [OPTION_STATUS] = {"status", 0, KIND_CHOICE, 0,
                       "running|waiting|paused|completed|failed|faulted|cancelled|terminated",
                       "only those with this status"},
    [OPTION_DEFINITION] = {"definition", 0, KIND_TEXT, 0, "NAME", "only those of this definition"},
    [OPTION_LIMIT] = {"limit", 0, KIND_NUMBER, 1000, "N", "at most so many (default: 50)"},
    [OPTION_AFTER] = {"after", 0, KIND_TEXT, 0, "NEXT", "go on behind an earlier page"},
    [OPTION_TYPE] = {"type", 0, KIND_TEXT, 0, "TYPE",
                     "step type to serve; of events: only these, a comma between two"},
    [OPTION_CONCURRENCY] = {"concurrency", 0, KIND_NUMBER, 256, "N",
                            "steps at once (default: 1; of connect: 64)"},
    [OPTION_GRACE] = {"grace", 0, KIND_DURATION, 0, "DURATION",
                      "steps at hand may take so long to end (default: 25s)"},
    [OPTION_VOTERS] = {"voters", 0, KIND_NUMBER, 9, "N",
                       "voters that the cluster is to have: 1, 3, 5, 7 or 9 (of a new one: 3)"},
    [OPTION_BY] = {"by", 0, KIND_CHOICE, 0, "id|run",
                   "what ID is: that of a workflow, whose newest run is meant, or that of one run "
                   "(default: whichever there is)"},
    [OPTION_DATA] = {"data", 0, KIND_TEXT, 0, "DIR|JSON",
                     "data directory of the node; of an event: what it says, as JSON, @FILE or -"},
    [OPTION_NAME] = {"name", 0, KIND_TEXT, 0, "NAME", "name of the node (default: n1)"},
    [OPTION_PEER] = {"peer", 0, KIND_TEXT, 0, "HOST:PORT",
                     "where other nodes will reach it (default: 127.0.0.1:4771)"},
    [OPTION_CLIENT] = {"client", 0, KIND_TEXT, 0, "HOST:PORT",
                       "where clients will reach it (default: 127.0.0.1:4770)"},
    [OPTION_REASON] = {"reason", 0, KIND_TEXT, 0, "TEXT", "why, for its history"},
    [OPTION_DRY_RUN] = {"dry-run", 0, KIND_FLAG, 0, NULL, "say what would be, and change nothing"},
    [OPTION_TASK] =
        {"task", 0, KIND_TEXT, 0, "NAME",
         "only there, when it is at several tasks: a name, or a pointer like /do/0/pay"},
    [OPTION_RESULT] = {"result", 0, KIND_TEXT, 0, "JSON|@FILE|-",
                       "what the step would have returned (default: null)"},
    [OPTION_ABANDON] = {"abandon", 0, KIND_TEXT, 0, "CLUSTER",
                        "id of the cluster that is given up; without it nothing is done"},
    [OPTION_BOOT] = {"boot", 0, KIND_FLAG, 0, NULL,
                     "start a node of it aside for a moment, and check what it has afterwards"},
    [OPTION_NEW_KEY] = {"new-key", 0, KIND_FLAG, 0, NULL,
                        "the old cluster's key is in wrong hands: draw another one; every client "
                        "needs a new connection line"},
    [OPTION_CAN] = {"can", 0, KIND_TEXT, 0, "RIGHT,...",
                    "what it may do: start, signal, control, read, deploy, serve:TYPE, admin"},
    [OPTION_KIND] = {"kind", 0, KIND_CHOICE, 0, "person|service|worker", "whom it is for"},
    [OPTION_TTL] =
        {"ttl", 0, KIND_DURATION, 0, "DURATION",
         "it is valid for so long: 90s, 8h; of an event: kept for who listens later (default: 1h)"},
    [OPTION_OUT] = {"out", 0, KIND_TEXT, 0, "FILE",
                    "where the credential is written (default: its name, and .pawl)"},
    [OPTION_OVER] = {"over", 0, KIND_FLAG, 0, NULL, "it is drained no more"},
    [OPTION_VARIABLES] = {"variables", 0, KIND_TEXT, 0, "JSON|@FILE|-",
                          "its variables, $context in expressions: those that change"},
    [OPTION_TO] = {"to", 0, KIND_TEXT, 0, "TASK|VERSION",
                   "where it goes on: a task by its name or place, or a version of its definition"},
    [OPTION_ATTRIBUTES] = {"attributes", 0, KIND_TEXT, 0, "JSON|@FILE|-",
                           "what it is found by, as {\"customer\": \"acme\"}"},
    [OPTION_PRIORITY] = {"priority", 0, KIND_NUMBER, PRIORITY_LAST, "N",
                         "its steps go first (1) or last (5) (default: its definition's, or 3)"},
    [OPTION_EVERY] = {"every", 0, KIND_DURATION, 0, "DURATION", "look again after (default: 1s)"},
    [OPTION_ONCE] = {"once", 0, KIND_FLAG, 0, NULL, "print it once, as without a terminal"},
    [OPTION_FOLLOW] = {"follow", 'f', KIND_FLAG, 0, NULL,
                       "go on with what happens from now on; as JSON, an event a line"},
    [OPTION_OLDER_THAN] = {"older-than", 0, KIND_TEXT, 0, "DURATION",
                           "that ended so long ago, or longer: 12h, 30d"},
    [OPTION_MAP] =
        {"map", 0, KIND_PAIR, 0, "TASK=TASK",
         "a task that has another name or place in that version; several times for more"},
    [OPTION_ARG] = {"arg", 0, KIND_NAMED, 0, "NAME VALUE", "$NAME is this text"},
    [OPTION_ARGJSON] = {"argjson", 0, KIND_NAMED, 0, "NAME JSON", "$NAME is this value"},
    [OPTION_SLURP] = {"slurp", 's', KIND_FLAG, 0, NULL,
                      "one array of all the input, not one value after the other"},
    [OPTION_RAW_OUTPUT] = {"raw-output", 'r', KIND_FLAG, 0, NULL, "print texts without quotes"},
    [OPTION_COMPACT] = {"compact", 'c', KIND_FLAG, 0, NULL, "print each value on one line"},
    [OPTION_FROM] = {"from", 0, KIND_TEXT, 0, "STEP",
                     "the step from which it goes on: by name, by place, or by its number in the "
                     "history"},
    [OPTION_STRICT] = {"strict", 0, KIND_FLAG, 0, NULL, "a warning fails, too"},
    [OPTION_JUNIT] = {"junit", 0, KIND_TEXT, 0, "FILE", "write the results there, as JUnit does"},
    [OPTION_SECRETS] = {"secrets", 0, KIND_TEXT, 0, "DIR",
                        "secrets are files in it (or set PAWL_SECRET_NAME)"},
    [OPTION_ALLOW] = {"allow", 0, KIND_TEXT, 0, "WHERE,...",
                      "reach these, too: private (this machine and its networks), a host, an "
                      "address, a network"},
    [OPTION_SOURCE] = {"source", 0, KIND_TEXT, 0, "URI",
                       "where the event comes from (default: its namespace)"},
    [OPTION_SUBJECT] = {"subject", 0, KIND_TEXT, 0, "TEXT", "what the event is about"},
    [OPTION_QUERY] = {"query", 0, KIND_TEXT, 0, "QUERY", "which workflows, as of pawl wf ls"},
    [OPTION_RATE] = {"rate", 0, KIND_TEXT, 0, "N/s|N/m|N/h",
                     "at most so many workflows in a second, a minute or an hour (default: 100/s)"},
    [OPTION_YES] = {"yes", 0, KIND_FLAG, 0, NULL, "begin; without it you are told how many it is"},
};

/* Numbers */

enum pawl_error cli_number(const char *text, uint32_t most, uint32_t *number_out,
                           struct pawl_diag *diag)
{
    char *end;
    errno = 0;
    unsigned long long number = strtoull(text, &end, 10);
    if (text[0] < '0' || text[0] > '9' || *end != '\0' || errno != 0 || number == 0 ||
        number > most)
        return diag_fail(diag, PAWL_E_INVALID, "\"%s\" is no number from 1 to %u", text, most);
    *number_out = (uint32_t)number;
    return PAWL_OK;
}

enum pawl_error cli_duration(const char *text, uint32_t *ms_out, struct pawl_diag *diag)
{
    static const struct {
        const char *unit;
        uint32_t ms;
    } units[] = {{"", 1000}, {"s", 1000}, {"ms", 1}, {"m", 60000}, {"h", 3600000}};
    char *end;
    errno = 0;
    unsigned long long number = strtoull(text, &end, 10);
    bool is_number = text[0] >= '0' && text[0] <= '9' && errno == 0;
    for (size_t i = 0; is_number && i < sizeof units / sizeof units[0]; i++)
        if (strcmp(end, units[i].unit) == 0 && number > 0 && number <= UINT32_MAX / units[i].ms) {
            *ms_out = (uint32_t)number * units[i].ms;
            return PAWL_OK;
        }
    return diag_fail(diag, PAWL_E_INVALID, "\"%s\" is no duration like 500ms, 10s, 2m or 1h", text);
}

/* Suggestions */

/* The one of names (NULL at the end) that was probably meant; NULL: none is near. */
static const char *nearest_name(const char *text, const char *const *names)
{
    const char *best = NULL;
    size_t best_distance = strlen(text) <= 3 ? 2 : 3; /* nearer than that */
    for (size_t i = 0; names[i] != NULL; i++) {
        size_t apart = word_distance(bytes_string(text), bytes_string(names[i]));
        bool is_prefix = strlen(text) >= 2 && strncmp(text, names[i], strlen(text)) == 0;
        if (is_prefix)
            apart = 1;
        if (apart < best_distance) {
            best = names[i];
            best_distance = apart;
        }
    }
    return best;
}

static enum pawl_error unknown(const char *kind, const char *text, const char *const *names,
                               struct pawl_diag *diag)
{
    const char *meant = nearest_name(text, names);
    if (meant != NULL)
        return diag_fail(diag, PAWL_E_INVALID, "there is no %s \"%s\"; did you mean \"%s\"?", kind,
                         text, meant);
    return diag_fail(diag, PAWL_E_INVALID, "there is no %s \"%s\"", kind, text);
}

/* Options */

/* The first words are its name. */
static bool is_named(const struct command *command, const struct arguments *arguments)
{
    const size_t count = arguments->word_count;
    return count > 0 && strcmp(command->noun, arguments->words[0]) == 0 &&
           (command->verb == NULL ||
            (count > 1 && strcmp(command->verb, arguments->words[1]) == 0));
}

/* What a byte order mark takes at the beginning of a text. */
static size_t mark_bytes(const char *text)
{
    const struct bytes whole = bytes_string(text);
    return whole.size - text_unmarked(whole).size;
}

static enum pawl_error option_unknown(const char *text, struct pawl_diag *diag)
{
    const char *names[OPTION_COUNT + 1] = {NULL};
    for (size_t i = 0; i < OPTION_COUNT; i++)
        names[i] = option_rows[i].name;
    const char *meant = nearest_name(text + strspn(text, "-"), names);
    if (meant != NULL)
        return diag_fail(diag, PAWL_E_INVALID, "there is no option \"%s\"; did you mean \"--%s\"?",
                         text, meant);
    return diag_fail(diag, PAWL_E_INVALID,
                     "there is no option \"%s\"; if it is a name, put -- before it", text);
}

/* The options of the command that the words so far name. */
static uint64_t own_options(const struct command *table, const struct arguments *arguments)
{
    for (const struct command *at = table; at->noun != NULL; at++)
        if (is_named(at, arguments))
            return at->options;
    return 0;
}

static enum option letter_find(char letter, uint64_t own)
{
    enum option found = OPTION_COUNT;
    for (size_t i = OPTION_COUNT; i-- > 0;)
        if (option_rows[i].letter == letter &&
            (found == OPTION_COUNT || (own & TAKES(i)) || !(own & TAKES(found))))
            found = (enum option)i;
    return found;
}

static enum option name_find(const char *name, size_t length)
{
    for (size_t i = 0; i < OPTION_COUNT; i++)
        if (strlen(option_rows[i].name) == length &&
            strncmp(option_rows[i].name, name, length) == 0)
            return (enum option)i;
    return OPTION_COUNT;
}

/* The option of a text that begins with a hyphen; value_out: what stands behind '=', or behind the
 * letter, or NULL. own: what the command takes. OPTION_COUNT: it is none. */
static enum option option_find(const char *text, uint64_t own, const char **value_out)
{
    const bool is_long = text[1] == '-';
    const char *name = text + (is_long ? 2 : 1);
    const size_t length = is_long ? strcspn(name, "=") : 1;
    const enum option option = is_long ? name_find(name, length) : letter_find(name[0], own);
    if (option != OPTION_COUNT)
        *value_out = name[length] == '\0' ? NULL : name + length + (is_long ? 1 : 0);
    return option;
}

/* A forgotten value would swallow the next option. What only begins like one may be a name. */
static bool is_option(const char *text, uint64_t own)
{
    const char *value;
    return text[0] == '-' && text[1] != '\0' && (text[1] == '-' || text[2] == '\0') &&
           option_find(text, own, &value) != OPTION_COUNT;
}

/* The place of a word among words that are parted by '|'; -1: it is none of them. */
static int choice_find(const char *choices, const char *word)
{
    const size_t length = strlen(word);
    for (int place = 0; choices != NULL; place++) {
        if (strcspn(choices, "|") == length && strncmp(choices, word, length) == 0)
            return place;
        choices = strchr(choices, '|');
        choices += choices != NULL;
    }
    return -1;
}

enum pawl_error options_refuse(const struct arguments *arguments, uint64_t options,
                               const char *what, struct pawl_diag *diag)
{
    for (size_t i = 0; i < OPTION_COUNT; i++)
        if (arguments->values[i] != NULL && (options & TAKES(i)))
            return diag_fail(diag, PAWL_E_INVALID, "%s takes no --%s: nothing was done", what,
                             option_rows[i].name);
    return PAWL_OK;
}

unsigned option_choice(const struct arguments *arguments, enum option option)
{
    const char *value = arguments->values[option];
    return value == NULL ? 0 : (unsigned)choice_find(option_rows[option].value, value);
}

uint32_t option_number(const struct arguments *arguments, enum option option)
{
    const char *value = arguments->values[option];
    const struct option_row *row = &option_rows[option];
    uint32_t number = 0;
    enum pawl_error error = PAWL_OK;
    if (value != NULL)
        error = row->kind == KIND_DURATION ? cli_duration(value, &number, NULL)
                                           : cli_number(value, row->most, &number, NULL);
    assert(error == PAWL_OK);
    return number;
}

static enum pawl_error value_of_kind(const struct option_row *row, const char *value,
                                     struct pawl_diag *diag)
{
    uint32_t number;
    struct pawl_diag why = {0};
    enum pawl_error error = PAWL_OK;
    if (value[0] == '\0')
        return diag_fail(diag, PAWL_E_INVALID, "--%s is empty: give it a value, or leave it out",
                         row->name);
    /* A file may have any name. */
    if (value[0] != '@' && !utf8_is_valid(bytes_string(value)))
        return diag_fail(diag, PAWL_E_INVALID, "--%s is not UTF-8: \"%s\"", row->name, value);
    switch ((enum option_kind)row->kind) {
    case KIND_FLAG:
    case KIND_TEXT:
    case KIND_NAMED:
        break;
    case KIND_CHOICE:
        if (choice_find(row->value, value) < 0)
            return diag_fail(diag, PAWL_E_INVALID, "--%s is one of %s, and not \"%s\"", row->name,
                             row->value, value);
        break;
    case KIND_NUMBER:
        error = cli_number(value, row->most, &number, &why);
        break;
    case KIND_DURATION:
        error = cli_duration(value, &number, &why);
        break;
    case KIND_PAIR:
        if (value[0] == '=' || strchr(value, '=') == NULL || strchr(value, '=')[1] == '\0')
            return diag_fail(diag, PAWL_E_INVALID, "--%s is %s, and not \"%s\"", row->name,
                             row->value, value);
        break;
    }
    return error == PAWL_OK ? error : diag_fail(diag, error, "--%s: %s", row->name, why.text);
}

static enum pawl_error pair_add(struct arguments *arguments, enum option option,
                                struct pawl_diag *diag)
{
    if (arguments->pair_count == PAIRS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "--%s can be given %d times at most",
                         option_rows[option].name, PAIRS_MAX);
    arguments->pairs[arguments->pair_count++] = arguments->values[option];
    return PAWL_OK;
}

/* The texts while they are read. */
struct reading {
    char **texts;
    size_t at;
    uint64_t own; /* options of the command, as far as it is known */
    struct arguments *arguments;
    struct pawl_diag *diag;
};

/* The two texts behind an option. The value is whatever stands there. */
static enum pawl_error named_take(struct reading *reading, enum option option)
{
    const struct option_row *row = &option_rows[option];
    struct arguments *arguments = reading->arguments;
    const char *name = reading->texts[reading->at + 1];
    const char *value = name != NULL ? reading->texts[reading->at + 2] : NULL;
    if (value == NULL)
        return diag_fail(reading->diag, PAWL_E_INVALID, "--%s needs a name and a value: %s",
                         row->name, row->value);
    if (!utf8_is_valid(bytes_string(name)) || !utf8_is_valid(bytes_string(value)))
        return diag_fail(reading->diag, PAWL_E_INVALID, "--%s is not UTF-8", row->name);
    if (arguments->named_count == PAIRS_MAX)
        return diag_fail(reading->diag, PAWL_E_LIMIT, "--%s can be given %d times at most",
                         row->name, PAIRS_MAX);
    arguments->named[arguments->named_count++] =
        (struct named){option, name, value + mark_bytes(value)};
    arguments->values[option] = value;
    reading->at += 2;
    return PAWL_OK;
}

/* The value of an option; NULL: it is the next text. */
static enum pawl_error option_value_take(struct reading *reading, enum option option,
                                         const char *value)
{
    const struct option_row *row = &option_rows[option];
    const char *next = reading->texts[reading->at + 1];
    if (value == NULL && next != NULL) {
        if (is_option(next, reading->own))
            return diag_fail(reading->diag, PAWL_E_INVALID,
                             "--%s needs a value; if \"%s\" is meant to be it, write --%s=%s",
                             row->name, next, row->name, next);
        value = next;
        reading->at++;
    }
    if (value == NULL)
        return diag_fail(reading->diag, PAWL_E_INVALID, "--%s needs a value: %s", row->name,
                         row->value);
    value += mark_bytes(value);
    reading->arguments->values[option] = value;
    TRY(value_of_kind(row, value, reading->diag));
    return row->kind == KIND_PAIR ? pair_add(reading->arguments, option, reading->diag) : PAWL_OK;
}

/* Flags of one letter may stand together: what follows the first is read like another option. */
static enum pawl_error option_take(struct reading *reading)
{
    for (const char *text = reading->texts[reading->at];; text++) {
        const char *value = NULL;
        const enum option option = option_find(text, reading->own, &value);
        if (option == OPTION_COUNT)
            return option_unknown(reading->texts[reading->at], reading->diag);
        const struct option_row *row = &option_rows[option];
        if (row->kind == KIND_NAMED && value == NULL)
            return named_take(reading, option);
        if (row->kind != KIND_FLAG)
            return option_value_take(reading, option, value);
        if (value != NULL && text[1] == '-')
            return diag_fail(reading->diag, PAWL_E_INVALID, "--%s takes no value", row->name);
        reading->arguments->values[option] = "";
        if (value == NULL)
            return PAWL_OK;
    }
}

/* Commands */

static enum pawl_error noun_unknown(const struct command *table, const char *noun,
                                    struct pawl_diag *diag)
{
    const char *names[32] = {NULL};
    for (size_t i = 0, count = 0; table[i].noun != NULL && count < 31; i++)
        if (count == 0 || strcmp(names[count - 1], table[i].noun) != 0)
            names[count++] = table[i].noun;
    return unknown("command", noun, names, diag);
}

static enum pawl_error verb_unknown(const struct command *table, const char *noun, const char *verb,
                                    struct pawl_diag *diag)
{
    const char *names[32] = {NULL};
    char kind[64];
    snprintf(kind, sizeof kind, "command of \"%s\" like", noun);
    for (size_t i = 0, count = 0; table[i].noun != NULL && count < 31; i++)
        if (strcmp(noun, table[i].noun) == 0)
            names[count++] = table[i].verb;
    return unknown(kind, verb, names, diag);
}

/* Words that name the command are no arguments of it. */
static enum pawl_error command_find(const struct command *table, struct arguments *arguments,
                                    struct pawl_diag *diag)
{
    bool is_noun = false;
    if (arguments->word_count == 0)
        return PAWL_OK;
    for (const struct command *at = table; at->noun != NULL; at++) {
        if (strcmp(at->noun, arguments->words[0]) != 0)
            continue;
        is_noun = true;
        size_t named = at->verb == NULL ? 1 : 2;
        if (!is_named(at, arguments))
            continue;
        arguments->command = at;
        arguments->word_count -= named;
        arguments->words += named;
        return PAWL_OK;
    }
    if (!is_noun)
        return noun_unknown(table, arguments->words[0], diag);
    arguments->noun = arguments->words[0];
    if (arguments->word_count > 1)
        return verb_unknown(table, arguments->words[0], arguments->words[1], diag);
    return PAWL_OK;
}

static enum pawl_error command_check(const struct arguments *arguments, struct pawl_diag *diag)
{
    const struct command *command = arguments->command;
    const char *space = command->verb != NULL ? " " : "";
    const char *verb = command->verb != NULL ? command->verb : "";
    const char *takes = command->arguments[0] != '\0' ? command->arguments : "[options]";
    const bool takes_files = strncmp(command->arguments, "FILE", 4) == 0;
    for (size_t i = 0; i < OPTION_COUNT; i++)
        if (arguments->values[i] != NULL && !((command->options | OPTIONS_GLOBAL) & TAKES(i)))
            return diag_fail(diag, PAWL_E_INVALID, "%s%s%s takes no --%s", command->noun, space,
                             verb, option_rows[i].name);
    for (size_t i = 0; i < arguments->word_count; i++) {
        const char *word = arguments->words[i];
        const bool is_text = takes_files || utf8_is_valid(bytes_string(word));
        if (word[0] == '\0' || !is_text)
            return diag_fail(diag, PAWL_E_INVALID, "an argument %s; usage: pawl %s%s%s %s",
                             is_text ? "is empty" : "is not UTF-8", command->noun, space, verb,
                             takes);
    }
    bool is_short = arguments->word_count < command->words_min;
    bool has_rest = arguments->rest != NULL && arguments->rest[0] != NULL;
    if (is_short || arguments->word_count > command->words_max || command->takes_rest != has_rest)
        return diag_fail(diag, PAWL_E_INVALID, "usage: pawl %s%s%s %s", command->noun, space, verb,
                         takes);
    return PAWL_OK;
}

/* What stands behind -- is words like any others, which may even name the command. */
static enum pawl_error rest_take(const struct command *table, struct arguments *arguments,
                                 char **rest, struct pawl_diag *diag)
{
    for (; *rest != NULL; rest++)
        arguments->words[arguments->word_count++] = *rest;
    return arguments->command == NULL ? command_find(table, arguments, diag) : PAWL_OK;
}

/* "pawl help wf start" is "pawl wf start --help". */
static void help_take(struct arguments *arguments)
{
    if (arguments->word_count == 0 || strcmp(arguments->words[0], "help") != 0)
        return;
    arguments->values[OPTION_HELP] = "";
    arguments->words++;
    arguments->word_count--;
}

enum pawl_error arguments_parse(const struct command *table, int count, char **texts,
                                struct arguments *arguments, struct pawl_diag *diag)
{
    /* Words move to the beginning of the texts, over what has been read already. */
    *arguments = (struct arguments){.words = texts};
    char **rest = NULL;
    struct reading reading = {.texts = texts, .arguments = arguments, .diag = diag};
    for (; reading.at < (size_t)count && rest == NULL; reading.at++) {
        char *text = texts[reading.at];
        if (strcmp(text, "--") == 0) {
            rest = texts + reading.at + 1;
        } else if (text[0] == '-' && text[1] != '\0') {
            reading.own = own_options(table, arguments);
            TRY(option_take(&reading));
        } else {
            arguments->words[arguments->word_count++] = text;
        }
    }
    help_take(arguments);
    TRY(command_find(table, arguments, diag));
    if (rest != NULL && arguments->command != NULL && arguments->command->takes_rest)
        arguments->rest = rest;
    else if (rest != NULL)
        TRY(rest_take(table, arguments, rest, diag));
    for (size_t i = 0; i < arguments->word_count; i++)
        arguments->words[i] += mark_bytes(arguments->words[i]);
    if (arguments->command == NULL || arguments->values[OPTION_HELP] != NULL)
        return PAWL_OK;
    return command_check(arguments, diag);
}
