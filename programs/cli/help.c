#include "programs/cli/help.h"

#include <string.h>

#include "programs/cli/table.h"

enum { WIDTH = 80, OPTION_WIDTH = 30, COMMAND_WIDTH = 19 };

const char help_exit_codes[] =
    "  0  Success          4  Conflict                   7  The workflow failed\n"
    "  1  Failure          5  Unavailable or timed out   8  The workflow has an\n"
    "  2  Invalid usage       (a retry may succeed)         open incident\n"
    "  3  Not found        6  Permission denied          9  Quota exceeded\n";

/* ---- options ---- */

/* Writes text from column OPTION_WIDTH on, wrapped at spaces. */
static void description_write(FILE *file, int column, const char *text)
{
    if (column + 2 > OPTION_WIDTH) {
        fputc('\n', file);
        column = 0;
    }
    while (*text != '\0') {
        int size = (int)strlen(text);
        if (size > WIDTH - OPTION_WIDTH) {
            const char *space = memrchr(text, ' ', WIDTH - OPTION_WIDTH + 1);
            size = space != NULL ? (int)(space - text) : (int)strcspn(text, " ");
        }
        fprintf(file, "%*s%.*s\n", OPTION_WIDTH - column, "", size, text);
        text += size + (text[size] == ' ');
        column = 0;
    }
}

static void option_write(FILE *file, const struct command_option *option,
                         const struct command *command)
{
    const struct option_row *row = &option_rows[option->option];
    const char *value = option->value != NULL ? option->value : row->value;
    const bool has_letter =
        row->letter != 0 && option_of_letter(row->letter, command) == option->option;
    int column = has_letter ? fprintf(file, "  -%c, ", row->letter) : fprintf(file, "      ");
    column +=
        fprintf(file, "--%s%s%s", row->name, value != NULL ? " " : "", value != NULL ? value : "");
    description_write(file, column, option->help);
}

/* Omits the options that the command describes itself. command may be NULL. */
static void global_options_write(FILE *file, const struct command *command)
{
    fputs("global options\n", file);
    for (const struct command_option *at = global_options; at->help != NULL; at++)
        if (command == NULL || !options_contain(command->options, at->option))
            option_write(file, at, command);
}

/* ---- commands ---- */

static void command_write(FILE *file, const struct command *command)
{
    char usage[COMMAND_TEXT_BYTES];
    fprintf(file, "usage: %s\n\n%s.\n", command_usage(command, usage), command->help);
    if (command->details != NULL)
        fprintf(file, "\n%s", command->details);
    fprintf(file, "\nexample\n  %s\n", command->example);
    if (command->options == NULL)
        return;
    fputs("\noptions\n", file);
    for (const struct command_option *at = command->options; at->help != NULL; at++)
        option_write(file, at, command);
}

/* noun NULL: all commands. */
static void list_write(FILE *file, const char *noun)
{
    char name[COMMAND_TEXT_BYTES];
    fprintf(file, "usage: pawl %s%sCOMMAND [ARGUMENTS] [OPTIONS]\n\ncommands\n",
            noun != NULL ? noun : "", noun != NULL ? " " : "");
    for (const struct noun *listed = nouns; listed->name != NULL; listed++)
        for (const struct command *at = commands; at->noun != NULL; at++)
            if (strcmp(at->noun, listed->name) == 0 &&
                (noun == NULL || strcmp(at->noun, noun) == 0))
                fprintf(file, "  %-*s  %s\n", COMMAND_WIDTH - 2, command_name(at, name), at->help);
    fputs("\nAdd --help to a command for its options and an example.\n", file);
}

/* Two nouns per line, to fit a terminal of 80 by 24 characters. */
static void overview_write(FILE *file)
{
    fputs("usage: pawl COMMAND [ARGUMENTS] [OPTIONS]\n", file);
    const struct noun *at = nouns;
    for (; strcmp(at->group, "parts") != 0; at++) {
        if (at == nouns || strcmp(at[-1].group, at->group) != 0)
            fprintf(file, "%s\n", at->group);
        if (at[1].name != NULL && strcmp(at[1].group, at->group) == 0) {
            fprintf(file, "  %-10s%-*s", at->name, NOUN_SUMMARY_MAX, at->summary);
            at++;
        }
        fprintf(file, "  %-10s%s\n", at->name, at->summary);
    }
    fputs("parts: ", file);
    for (; at->name != NULL; at++)
        fprintf(file, " %s ", at->name);
    fputs("(serve runs them)\n", file);
    fputs("pawl COMMAND --help shows details; pawl help lists all commands and exit codes\n", file);
}

void help_write(FILE *file, const struct arguments *arguments)
{
    if (arguments->command != NULL) {
        command_write(file, arguments->command);
        fputc('\n', file);
        global_options_write(file, arguments->command);
    } else if (arguments->noun != NULL) {
        list_write(file, arguments->noun);
    } else if (arguments->is_help_command) {
        list_write(file, NULL);
        fputc('\n', file);
        global_options_write(file, NULL);
        fprintf(file, "\nexit codes\n%s", help_exit_codes);
    } else {
        overview_write(file);
    }
}

/* ---- the reference page ---- */

static void noun_reference_write(FILE *file, const struct noun *noun)
{
    char name[COMMAND_TEXT_BYTES];
    fprintf(file, "\n## pawl %s\n", noun->name);
    for (const struct command *at = commands; at->noun != NULL; at++) {
        if (strcmp(at->noun, noun->name) != 0)
            continue;
        if (at->verb != NULL)
            fprintf(file, "\n### pawl %s\n", command_name(at, name));
        fputs("\n```text\n", file);
        command_write(file, at);
        fputs("```\n", file);
    }
}

void help_reference_write(FILE *file)
{
    fputs("# Command-line reference\n\n"
          "`pawl COMMAND --help` prints the same text as this page. Options can appear anywhere "
          "on the\ncommand line. Put `--` before an argument that starts with a hyphen.\n\n"
          "The page is generated from the command table (`programs/cli/table.c`). To regenerate "
          "it, run\n`scripts/generate`.\n\n"
          "| Command | Purpose |\n|---|---|\n",
          file);
    for (const struct noun *at = nouns; at->name != NULL; at++)
        fprintf(file, "| [`%s`](#pawl-%s) | %s |\n", at->name, at->name, at->summary);
    fputs("\n## Global options and exit codes\n\n```text\n", file);
    global_options_write(file, NULL);
    fprintf(file, "\nexit codes\n%s```\n", help_exit_codes);
    for (const struct noun *at = nouns; at->name != NULL; at++)
        noun_reference_write(file, at);
}
