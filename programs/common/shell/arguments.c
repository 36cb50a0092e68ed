#include "programs/common/shell/arguments.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "programs/common/shell/command.h"
#include "proto/base/suggestion.h"
#include "proto/base/text_place.h"
#include "proto/base/utf8.h"
#include "proto/messages/join_token.h"
#include "proto/value/value.h"
#include "workflow/time/duration.h"

/* Numbers */

enum pawl_error cli_number(const char *text, uint32_t most, uint32_t *number_out,
                           struct pawl_diag *diag)
{
    char *end;
    errno = 0;
    unsigned long long number = strtoull(text, &end, 10);
    if (text[0] < '0' || text[0] > '9' || *end != '\0' || errno != 0 || number == 0 ||
        number > most)
        return diag_fail(diag, PAWL_E_INVALID, "\"%s\" is not a number from 1 to %u", text, most);
    *number_out = (uint32_t)number;
    return PAWL_OK;
}

enum pawl_error cli_duration(const char *text, uint64_t *ms_out, struct pawl_diag *diag)
{
    char seconds[32];
    int64_t us;
    const bool is_bare = strspn(text, "0123456789.") == strlen(text) &&
                         snprintf(seconds, sizeof seconds, "%ss", text) < (int)sizeof seconds;
    const char *problem = duration_parse(bytes_string(is_bare ? seconds : text), &us);
    if (problem != NULL)
        return diag_fail(diag, PAWL_E_INVALID, "\"%s\" is %s", text, problem);
    if (us <= 0 || us > (int64_t)DURATION_US_MAX)
        return diag_fail(diag, PAWL_E_INVALID, "\"%s\" is not between 1ms and 100 years", text);
    *ms_out = ((uint64_t)us + 999) / 1000;
    return PAWL_OK;
}

/* Suggestions */

/* Tracks the candidate that is closest to a mistyped word. */
struct nearest {
    const char *typed;
    const char *best; /* NULL: no candidate is close */
    size_t distance;
};

static struct nearest nearest_begin(const char *typed)
{
    return (struct nearest){.typed = typed, .distance = strlen(typed) <= 3 ? 2 : 3};
}

static void nearest_offer(struct nearest *nearest, const char *candidate)
{
    const size_t size = strlen(nearest->typed);
    const bool is_prefix = size >= 2 && strncmp(nearest->typed, candidate, size) == 0;
    const size_t distance =
        is_prefix ? 1 : word_distance(bytes_string(nearest->typed), bytes_string(candidate));
    if (distance >= nearest->distance)
        return;
    nearest->best = candidate;
    nearest->distance = distance;
}

/* Returns pawl's word for one that other tools use, or the word itself. */
static const char *synonym_of(const char *word)
{
    static const char *const pairs[][2] = {
        {"workflow", "wf"},     {"workflows", "wf"},   {"definition", "def"},
        {"definitions", "def"}, {"list", "ls"},        {"describe", "show"},
        {"get", "show"},        {"remove", "rm"},      {"delete", "rm"},
        {"rm", "delete"},       {"validate", "lint"},  {"apply", "deploy"},
        {"logs", "history"},    {"kill", "terminate"}, {"compact", "defragment"}};
    for (size_t i = 0; i < sizeof pairs / sizeof pairs[0]; i++)
        if (strcmp(word, pairs[i][0]) == 0)
            return pairs[i][1];
    return word;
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

static bool is_accepted(const struct command *command, enum option option)
{
    return options_contain(global_options, option) || options_contain(command->options, option);
}

/* What a byte order mark takes at the beginning of a text. */
static size_t mark_bytes(const char *text)
{
    const struct bytes whole = bytes_string(text);
    return whole.size - text_unmarked(whole).size;
}

/* command may be NULL. */
static enum pawl_error option_unknown(const char *text, const struct command *command,
                                      struct pawl_diag *diag)
{
    if (strcmp(text, "--pedantic") == 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "--pedantic was removed; use --strict, which now fails at every warning");
    if (command != NULL && command->takes_rest && text[1] != '-')
        return diag_fail(diag, PAWL_E_INVALID,
                         "unknown option \"%s\"; put -- before the program and its arguments",
                         text);
    struct nearest nearest = nearest_begin(text + strspn(text, "-"));
    for (enum option option = 0; option < OPTION_COUNT; option++)
        if (command == NULL || is_accepted(command, option))
            nearest_offer(&nearest, option_rows[option].name);
    if (nearest.best != NULL)
        return diag_fail(diag, PAWL_E_INVALID, "unknown option \"%s\"; did you mean \"--%s\"?",
                         text, nearest.best);
    return diag_fail(diag, PAWL_E_INVALID,
                     "unknown option \"%s\"; if it is an argument, put -- before it", text);
}

/* Returns the command that the words so far name, or NULL. */
static const struct command *command_named(const struct command *table,
                                           const struct arguments *arguments)
{
    for (const struct command *at = table; at->noun != NULL; at++)
        if (is_named(at, arguments))
            return at;
    return NULL;
}

/* If two options share a name, the command's own is preferred. command may be NULL. */
static enum option name_find(const char *name, size_t length, const struct command *command)
{
    enum option found = OPTION_COUNT;
    for (enum option option = 0; option < OPTION_COUNT; option++)
        if (strlen(option_rows[option].name) == length &&
            strncmp(option_rows[option].name, name, length) == 0 &&
            (found == OPTION_COUNT ||
             (command != NULL && options_contain(command->options, option))))
            found = option;
    return found;
}

/* The option of a text that begins with a hyphen; value_out: what stands behind '=', or behind the
 * letter, or NULL. command may be NULL. OPTION_COUNT: it is none. */
static enum option option_find(const char *text, const struct command *command,
                               const char **value_out)
{
    const bool is_long = text[1] == '-';
    const char *name = text + (is_long ? 2 : 1);
    const size_t length = is_long ? strcspn(name, "=") : 1;
    const enum option option =
        is_long ? name_find(name, length, command) : option_of_letter(name[0], command);
    if (option != OPTION_COUNT)
        *value_out = name[length] == '\0' ? NULL : name + length + (is_long ? 1 : 0);
    return option;
}

/* A forgotten value would swallow the next option. What only begins like one may be a name. */
static bool is_option(const char *text, const struct command *command)
{
    const char *value;
    return text[0] == '-' && text[1] != '\0' && (text[1] == '-' || text[2] == '\0') &&
           option_find(text, command, &value) != OPTION_COUNT;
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

enum pawl_error options_refuse(const struct arguments *arguments, const enum option *options,
                               const char *what, struct pawl_diag *diag)
{
    for (; *options != OPTION_COUNT; options++)
        if (arguments->values[*options] != NULL)
            return diag_fail(diag, PAWL_E_INVALID, "%s takes no --%s; nothing was changed", what,
                             option_rows[*options].name);
    return PAWL_OK;
}

unsigned option_choice(const struct arguments *arguments, enum option option)
{
    const char *value = arguments->values[option];
    return value == NULL ? 0 : (unsigned)choice_find(option_rows[option].value, value);
}

uint64_t option_duration_ms(const struct arguments *arguments, enum option option)
{
    const char *value = arguments->values[option];
    uint64_t ms = 0;
    const enum pawl_error error = value != NULL ? cli_duration(value, &ms, NULL) : PAWL_OK;
    assert(error == PAWL_OK);
    return ms;
}

uint32_t option_number(const struct arguments *arguments, enum option option)
{
    const char *value = arguments->values[option];
    const struct option_row *row = &option_rows[option];
    if (row->kind == KIND_DURATION) {
        const uint64_t ms = option_duration_ms(arguments, option);
        return ms < UINT32_MAX ? (uint32_t)ms : UINT32_MAX;
    }
    uint32_t number = 0;
    const enum pawl_error error =
        value != NULL ? cli_number(value, row->most, &number, NULL) : PAWL_OK;
    assert(error == PAWL_OK);
    return number;
}

enum pawl_error option_value_check(const struct option_row *row, const char *value,
                                   struct pawl_diag *diag)
{
    uint32_t number;
    uint64_t ms;
    struct pawl_diag why = {0};
    enum pawl_error error = PAWL_OK;
    if (value[0] == '\0')
        return diag_fail(diag, PAWL_E_INVALID, "--%s is empty; pass a value or omit the option",
                         row->name);
    /* A file may have any name. */
    if (value[0] != '@' && !utf8_is_valid(bytes_string(value)))
        return diag_fail(diag, PAWL_E_INVALID, "--%s is not UTF-8: \"%s\"", row->name, value);
    switch ((enum option_kind)row->kind) {
    case KIND_FLAG:
    case KIND_TEXT:
    case KIND_TEXTS:
    case KIND_LIST:
    case KIND_NAMED:
        break;
    case KIND_CHOICE:
        if (row == &option_rows[OPTION_NAMES] && strcmp(value, "legacy") == 0)
            return diag_fail(diag, PAWL_E_INVALID,
                             "the legacy names were removed in 0.9.0; rename the fields in your "
                             "scripts and consumers as the changelog lists, and then replace "
                             "legacy with standard");
        if (choice_find(row->value, value) < 0)
            return diag_fail(diag, PAWL_E_INVALID, "--%s must be one of %s, not \"%s\"", row->name,
                             row->value, value);
        break;
    case KIND_NUMBER:
        error = cli_number(value, row->most, &number, &why);
        break;
    case KIND_DURATION:
        error = cli_duration(value, &ms, &why);
        break;
    case KIND_PAIR:
        if (value[0] == '=' || strchr(value, '=') == NULL || strchr(value, '=')[1] == '\0')
            return diag_fail(diag, PAWL_E_INVALID, "--%s must have the form %s, not \"%s\"",
                             row->name, row->value, value);
        break;
    }
    return error == PAWL_OK ? error : diag_fail(diag, error, "--%s: %s", row->name, why.text);
}

static enum pawl_error pair_add(struct arguments *arguments, enum option option,
                                struct pawl_diag *diag)
{
    if (arguments->pair_count == PAIRS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "--%s can be repeated at most %d times",
                         option_rows[option].name, PAIRS_MAX);
    arguments->pairs[arguments->pair_count++] = arguments->values[option];
    return PAWL_OK;
}

/* Sets the option's value to the earlier value, a comma and the current one. */
static enum pawl_error list_append(struct arguments *arguments, enum option option,
                                   const char *earlier, struct pawl_diag *diag)
{
    char *joined = arguments->lists + arguments->lists_size;
    const size_t room = sizeof arguments->lists - arguments->lists_size;
    const size_t size = (size_t)snprintf(joined, room, "%s,%s", earlier, arguments->values[option]);
    if (size >= room)
        return diag_fail(diag, PAWL_E_LIMIT,
                         "--%s is repeated too often; joining repeated options can take %zu bytes; "
                         "separate the values with commas instead",
                         option_rows[option].name, sizeof arguments->lists);
    arguments->values[option] = joined;
    arguments->lists_size += size + 1;
    return PAWL_OK;
}

/* The texts while they are read. */
struct reading {
    char **texts;
    size_t at;
    const struct command *command; /* NULL until the words name one */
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
        return diag_fail(reading->diag, PAWL_E_LIMIT, "--%s can be repeated at most %d times",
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
        if (is_option(next, reading->command))
            return diag_fail(reading->diag, PAWL_E_INVALID,
                             "--%s needs a value; to use \"%s\" as the value, write --%s=%s",
                             row->name, next, row->name, next);
        value = next;
        reading->at++;
    }
    if (value == NULL)
        return diag_fail(reading->diag, PAWL_E_INVALID, "--%s needs a value: %s", row->name,
                         row->value);
    value += mark_bytes(value);
    const char *earlier = reading->arguments->values[option];
    reading->arguments->values[option] = value;
    TRY(option_value_check(row, value, reading->diag));
    if (row->kind == KIND_PAIR || row->kind == KIND_TEXTS)
        return pair_add(reading->arguments, option, reading->diag);
    if (earlier != NULL && row->kind == KIND_LIST)
        return list_append(reading->arguments, option, earlier, reading->diag);
    /* Wrapper scripts set global options that their callers override on purpose. */
    if (earlier != NULL && strcmp(earlier, value) != 0 && !options_contain(global_options, option))
        reading->arguments->overridden = row->name;
    return PAWL_OK;
}

/* Flags of one letter may stand together: what follows the first is read like another option. */
static enum pawl_error option_take(struct reading *reading)
{
    for (const char *text = reading->texts[reading->at];; text++) {
        const char *value = NULL;
        const enum option option = option_find(text, reading->command, &value);
        if (option == OPTION_COUNT)
            return option_unknown(reading->texts[reading->at], reading->command, reading->diag);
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

/* After an error, reads the remaining options, because they can select how the error is printed. */
static void later_options_take(struct reading reading, size_t count)
{
    struct pawl_diag ignored;
    reading.diag = &ignored;
    while (++reading.at < count && strcmp(reading.texts[reading.at], "--") != 0) {
        const char *text = reading.texts[reading.at];
        if (text[0] == '-' && text[1] != '\0')
            (void)option_take(&reading);
    }
}

/* Commands */

/* Returns the verb of the noun that a word probably means, or NULL. */
static const char *verb_nearest(const struct command *table, const char *noun, const char *word)
{
    struct nearest nearest = nearest_begin(word);
    for (const struct command *at = table; at->noun != NULL; at++) {
        if (at->verb == NULL || strcmp(noun, at->noun) != 0)
            continue;
        if (strcmp(at->verb, word) == 0 || strcmp(at->verb, synonym_of(word)) == 0)
            return at->verb;
        nearest_offer(&nearest, at->verb);
    }
    return nearest.best;
}

/* Finds the command whose verb was typed first: "start wf", or "deploy" without its noun. */
static const struct command *command_by_verb(const struct command *table, const char *verb,
                                             const char *next)
{
    const struct command *found = NULL;
    size_t count = 0;
    for (const struct command *at = table; at->noun != NULL; at++) {
        if (at->verb == NULL ||
            (strcmp(at->verb, verb) != 0 && strcmp(at->verb, synonym_of(verb)) != 0))
            continue;
        if (strcmp(at->noun, synonym_of(next)) == 0)
            return at;
        found = at;
        count++;
    }
    return count == 1 ? found : NULL;
}

/* Returns PAWL_E_INVALID if the word is a verb, with the commands that have it. */
static enum pawl_error bare_verb_reject(const struct command *table, const char *word,
                                        struct pawl_diag *diag)
{
    char names[sizeof diag->text] = "";
    size_t size = 0;
    for (const struct command *at = table; at->noun != NULL && size < sizeof names; at++)
        if (at->verb != NULL && strcmp(at->verb, word) == 0)
            size += (size_t)snprintf(names + size, sizeof names - size, "%s\"%s %s\"",
                                     size > 0 ? " or " : "", at->noun, word);
    if (size == 0)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID, "unknown command \"%s\"; did you mean %s?", word, names);
}

static enum pawl_error noun_unknown(const struct command *table, const struct arguments *arguments,
                                    struct pawl_diag *diag)
{
    const char *word = arguments->words[0];
    const char *next = arguments->word_count > 1 ? arguments->words[1] : "";
    const struct command *command = command_by_verb(table, word, next);
    if (command == NULL)
        TRY(bare_verb_reject(table, word, diag));
    struct nearest nearest = nearest_begin(synonym_of(word));
    for (const struct command *at = table; at->noun != NULL; at++)
        nearest_offer(&nearest, at->noun);
    const char *noun = command != NULL ? command->noun : nearest.best;
    if (noun == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "unknown command \"%s\"", word);
    const char *verb = command != NULL   ? command->verb
                       : next[0] != '\0' ? verb_nearest(table, noun, next)
                                         : NULL;
    return diag_fail(diag, PAWL_E_INVALID, "unknown command \"%s\"; did you mean \"%s%s%s\"?", word,
                     noun, verb != NULL ? " " : "", verb != NULL ? verb : "");
}

static enum pawl_error verb_unknown(const struct command *table, const char *noun, const char *word,
                                    struct pawl_diag *diag)
{
    const char *verb = verb_nearest(table, noun, word);
    if (verb == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "unknown command \"%s %s\"", noun, word);
    return diag_fail(diag, PAWL_E_INVALID, "unknown command \"%s %s\"; did you mean \"%s\"?", noun,
                     word, verb);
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
        return noun_unknown(table, arguments, diag);
    arguments->noun = arguments->words[0];
    if (arguments->word_count > 1)
        return verb_unknown(table, arguments->words[0], arguments->words[1], diag);
    return PAWL_OK;
}

static enum pawl_error words_check(const struct arguments *arguments, struct pawl_diag *diag)
{
    const struct command *command = arguments->command;
    const bool takes_files = strncmp(command->arguments, "FILE", 4) == 0;
    char usage[COMMAND_TEXT_BYTES];
    (void)command_usage(command, usage);
    for (size_t i = 0; i < arguments->word_count; i++) {
        const char *word = arguments->words[i];
        const bool is_text = takes_files || utf8_is_valid(bytes_string(word));
        if (word[0] == '\0' || !is_text)
            return diag_fail(diag, PAWL_E_INVALID, "an argument %s; usage: %s",
                             is_text ? "is empty" : "is not UTF-8", usage);
    }
    const bool has_rest = arguments->rest != NULL && arguments->rest[0] != NULL;
    if (command->takes_rest && !command->is_rest_optional && !has_rest)
        return diag_fail(diag, PAWL_E_INVALID, "put -- before the program to run; usage: %s",
                         usage);
    if (arguments->word_count < command->words_min)
        return diag_fail(diag, PAWL_E_INVALID, "missing argument; usage: %s", usage);
    if (arguments->word_count > command->words_max) {
        const struct bytes extra = utf8_cut(bytes_string(arguments->words[command->words_max]), 60);
        return diag_fail(diag, PAWL_E_INVALID, "unexpected argument \"%.*s\"; usage: %s",
                         (int)extra.size, (const char *)extra.data, usage);
    }
    return PAWL_OK;
}

/* Data that merely contains a secret, such as a JSON object, is not one. */
static bool is_secret(const char *text)
{
    struct arena arena = {.limit = 0};
    struct join_token token;
    struct pawl_diag diag = {.text = ""};
    text += strspn(text, "@ ");
    if (strncmp(text, "pawl://", 7) == 0 || strncmp(text, "PAWL_CONNECTION=", 16) == 0)
        return strstr(text, "secret=") != NULL;
    const bool is_token = strncmp(text, "pawl1", 5) == 0 &&
                          join_token_read(bytes_string(text), &arena, &token, &diag) == PAWL_OK;
    arena_done(&arena);
    return is_token;
}

/* A command would print a misplaced secret as a file name, or store it as a reason. */
static enum pawl_error secrets_check(const struct arguments *arguments, struct pawl_diag *diag)
{
    bool has_secret = false;
    for (size_t i = 0; i < arguments->word_count && !arguments->command->takes_secret; i++)
        has_secret |= is_secret(arguments->words[i]);
    for (enum option option = 0; option < OPTION_COUNT; option++)
        has_secret |= option != OPTION_CONNECTION && arguments->values[option] != NULL &&
                      is_secret(arguments->values[option]);
    if (!has_secret)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "an argument is a connection string or a join token, which this command does "
                     "not take there; pass a connection string with --connection");
}

static enum pawl_error command_check(const struct arguments *arguments, struct pawl_diag *diag)
{
    char name[COMMAND_TEXT_BYTES];
    for (enum option option = 0; option < OPTION_COUNT; option++)
        if (arguments->values[option] != NULL && !is_accepted(arguments->command, option))
            return diag_fail(diag, PAWL_E_INVALID, "%s takes no --%s",
                             command_name(arguments->command, name), option_rows[option].name);
    TRY(words_check(arguments, diag));
    return secrets_check(arguments, diag);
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
    arguments->is_help_command = true;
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
            reading.command = command_named(table, arguments);
            const enum pawl_error error = option_take(&reading);
            if (error != PAWL_OK) {
                arguments->command = reading.command;
                later_options_take(reading, (size_t)count);
                return error;
            }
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
