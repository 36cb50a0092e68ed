#include "programs/cli/complete.h"

#include <ctype.h>
#include <dirent.h>
#include <stdio.h>
#include <string.h>

#include "programs/cli/table.h"
#include "programs/common/shell/context_files.h"

/* What the complete words say, and the word that is being typed. */
struct line {
    const char *noun;
    const struct command *command;
    size_t argument_count;
    const struct command_option *pending; /* the last option */
    size_t pending_count;                 /* the number of values that it still needs */
    bool has_dashes;                      /* -- has ended the options */
    struct bytes kept;                    /* "--option=", if the value is typed in the same word */
    const char *typed;
};

/* ---- reading the line ---- */

static const struct command_option *option_find(const struct command *command, const char *word)
{
    const struct command_option *const lists[] = {command != NULL ? command->options : NULL,
                                                  global_options};
    const struct bytes name = bytes_of(word + 2, strcspn(word + 2, "="));
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++)
        for (const struct command_option *at = lists[i]; at != NULL && at->help != NULL; at++) {
            const struct option_row *row = &option_rows[at->option];
            if (word[1] == '-' ? bytes_equal(name, bytes_string(row->name))
                               : word[1] == row->letter && word[2] == '\0')
                return at;
        }
    return NULL;
}

static void word_take(struct line *line, const char *word)
{
    if (line->command != NULL) {
        line->argument_count++;
        return;
    }
    if (line->noun == NULL && strcmp(word, "help") == 0)
        return;
    const char *verb = line->noun != NULL ? word : NULL;
    line->noun = line->noun != NULL ? line->noun : word;
    for (const struct command *at = commands; at->noun != NULL; at++)
        if (strcmp(at->noun, line->noun) == 0 &&
            bytes_equal(bytes_string(at->verb), bytes_string(verb)))
            line->command = at;
    if (line->command == NULL && verb != NULL)
        line->noun = ""; /* an unknown command has no completions */
}

static void line_read(struct line *line, char *const *words, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const char *word = words[i];
        if (line->pending_count > 0) {
            line->pending_count--;
        } else if (line->has_dashes || word[0] != '-' || word[1] == '\0') {
            word_take(line, word);
        } else if (strcmp(word, "--") == 0) {
            line->has_dashes = true;
        } else if (strchr(word, '=') == NULL) {
            line->pending = option_find(line->command, word);
            const unsigned kind =
                line->pending != NULL ? option_rows[line->pending->option].kind : KIND_FLAG;
            line->pending_count = kind == KIND_FLAG ? 0 : kind == KIND_NAMED ? 2 : 1;
        }
    }
}

/* ---- candidates ---- */

static void offer(const struct line *line, struct bytes candidate, const char *description)
{
    const size_t size = strlen(line->typed);
    if (candidate.size >= size && memcmp(candidate.data, line->typed, size) == 0)
        printf("%.*s%.*s%s%s\n", (int)line->kept.size, (const char *)line->kept.data,
               (int)candidate.size, (const char *)candidate.data, description[0] ? "\t" : "",
               description);
}

static void contexts_offer(const struct line *line)
{
    char path[ACCESS_PATH_BYTES];
    DIR *folder = contexts_path(path, NULL) == PAWL_OK ? opendir(path) : NULL;
    if (folder == NULL)
        return;
    for (const struct dirent *entry; (entry = readdir(folder)) != NULL;)
        if (context_path(entry->d_name, path, NULL) == PAWL_OK)
            offer(line, bytes_string(entry->d_name), "");
    closedir(folder);
}

static bool is_path(struct bytes placeholder)
{
    static const char *const paths[] = {"FILE", "DIR", "SCENARIOS", "OLD", "NEW", "CONNECTION"};
    for (size_t i = 0; i < sizeof paths / sizeof paths[0]; i++)
        if (bytes_equal(placeholder, bytes_string(paths[i])))
            return true;
    return false;
}

/* One word of a usage text, such as "[FILE...]" or "CURSOR|now". Small letters are literal. */
static void placeholder_offer(const struct line *line, const char *text)
{
    for (size_t size; *text != '\0' && *text != ' '; text += size > 0 ? size : 1) {
        size = strcspn(text, " |[].");
        if (is_path(bytes_of(text, size)))
            puts(":files");
        else if (islower(text[0]))
            offer(line, bytes_of(text, size), "");
    }
}

static void value_offer(const struct line *line, const struct command_option *option)
{
    const char *value = option->value != NULL ? option->value : option_rows[option->option].value;
    if (option->option == OPTION_CONTEXT)
        contexts_offer(line);
    else if (value != NULL)
        placeholder_offer(line, value);
}

/* The usage text has the arguments first, and separates alternative forms by " | ". */
static void argument_offer(const struct line *line)
{
    const struct command *command = line->command;
    size_t position = 0;
    if (strcmp(command->noun, "context") == 0 && command->words_max == 1 &&
        line->argument_count == 0)
        contexts_offer(line);
    if (line->argument_count >= command->words_max)
        return;
    for (const char *word = command->arguments; *word != '\0'; word += strspn(word, " ")) {
        const size_t size = strcspn(word, " ");
        const bool repeats = memmem(word, size, "...", 3) != NULL;
        if (word[0] == '|')
            position = 0;
        else if (word[word[0] == '['] == '-' || position == SIZE_MAX)
            position = SIZE_MAX;
        else if (position++ == line->argument_count ||
                 (repeats && position <= line->argument_count))
            placeholder_offer(line, word);
        word += size;
    }
}

static void options_offer(const struct line *line, const struct command_option *options)
{
    for (const struct command_option *at = options; at != NULL && at->help != NULL; at++) {
        char word[COMMAND_TEXT_BYTES];
        snprintf(word, sizeof word, "--%s", option_rows[at->option].name);
        if (option_find(line->command, word) == at)
            offer(line, bytes_string(word), at->help);
    }
}

static void commands_offer(const struct line *line)
{
    for (const struct noun *at = nouns; line->noun == NULL && at->name != NULL; at++)
        offer(line, bytes_string(at->name), at->summary);
    for (const struct command *at = commands; line->noun != NULL && at->noun != NULL; at++)
        if (at->verb != NULL && strcmp(at->noun, line->noun) == 0)
            offer(line, bytes_string(at->verb), at->help);
}

void complete_print(char *const *words, size_t count)
{
    struct line line = {.kept = BYTES_LITERAL(""), .typed = count > 0 ? words[count - 1] : ""};
    line_read(&line, words, count > 0 ? count - 1 : 0);
    const bool is_option = line.typed[0] == '-' && !line.has_dashes;
    const char *sign = strchr(line.typed, '=');
    if (line.pending_count == 0 && is_option && line.typed[1] == '-' && sign != NULL) {
        line.pending = option_find(line.command, line.typed);
        line.kept = bytes_of(line.typed, (size_t)(sign + 1 - line.typed));
        line.typed = sign + 1;
        if (line.pending != NULL)
            value_offer(&line, line.pending);
    } else if (line.pending_count > 0) {
        value_offer(&line, line.pending);
    } else if (is_option) {
        options_offer(&line, line.command != NULL ? line.command->options : NULL);
        options_offer(&line, global_options);
    } else if (line.command == NULL) {
        commands_offer(&line);
    } else if (line.command->takes_rest && line.has_dashes) {
        puts(":files");
    } else {
        argument_offer(&line);
    }
}
