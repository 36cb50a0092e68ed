#include "programs/cli/manual.h"

#include <errno.h>
#include <string.h>

#include "programs/cli/help.h"
#include "programs/cli/table.h"
#include "runtime/roff.h"

static void options_write(FILE *file, const struct command_option *options,
                          const struct command *command)
{
    for (const struct command_option *at = options; at != NULL && at->help != NULL; at++) {
        const struct option_row *row = &option_rows[at->option];
        char term[COMMAND_TEXT_BYTES];
        if (row->letter != 0 && option_of_letter(row->letter, command) == at->option)
            snprintf(term, sizeof term, "-%c, --%s", row->letter, row->name);
        else
            snprintf(term, sizeof term, "--%s", row->name);
        roff_item(file, term, at->value != NULL ? at->value : row->value, at->help);
    }
}

static void command_write(FILE *file, const struct command *command)
{
    char text[256];
    if (command->verb != NULL)
        roff_heading(file, "SS", command_usage(command, text));
    snprintf(text, sizeof text, "%s.", command->help);
    roff_text(file, text);
    if (command->details != NULL)
        roff_text(file, command->details);
    options_write(file, command->options, command);
    roff_text(file, "Example:");
    roff_command(file, command->example);
}

static void noun_write(FILE *file, const char *page, const struct noun *noun)
{
    char usage[COMMAND_TEXT_BYTES];
    const struct command *first = commands;
    while (strcmp(first->noun, noun->name) != 0)
        first++;
    const struct command *end = first;
    while (end->noun != NULL && strcmp(end->noun, noun->name) == 0)
        end++;
    roff_begin(file, page, 1, first->verb == NULL ? first->help : noun->summary);
    roff_heading(file, "SH", "SYNOPSIS");
    for (const struct command *at = first; at < end; at++)
        roff_command(file, command_usage(at, usage));
    roff_heading(file, "SH", "DESCRIPTION");
    roff_text(file, "pawl(1) describes the global options and the exit codes.");
    for (const struct command *at = first; at < end; at++)
        command_write(file, at);
    roff_end(file, "pawl(1), pawld(8)");
}

static void overview_write(FILE *file)
{
    roff_begin(file, "pawl", 1, "Run and operate workflows on a pawl cluster");
    roff_heading(file, "SH", "SYNOPSIS");
    roff_command(file, "pawl COMMAND [ARGUMENTS] [OPTIONS]");
    roff_heading(file, "SH", "DESCRIPTION");
    roff_text(file,
              "pawl is the command-line client of a replicated workflow engine. To try it, run "
              "pawl dev, which starts a local cluster.\n\nOptions can appear anywhere on the "
              "command line. Put -- before an argument that starts with a hyphen.");
    roff_heading(file, "SH", "COMMANDS");
    for (const struct noun *at = nouns; at->name != NULL; at++) {
        char page[COMMAND_TEXT_BYTES];
        snprintf(page, sizeof page, "pawl-%s(1)", at->name);
        roff_item(file, page, NULL, at->summary);
    }
    roff_heading(file, "SH", "OPTIONS");
    options_write(file, global_options, NULL);
    roff_heading(file, "SH", "ENVIRONMENT");
    roff_item(file, "PAWL_CONNECTION", NULL, "The default of --connection");
    roff_item(file, "PAWL_NODES", NULL,
              "The default of --nodes, without --context or --connection");
    roff_item(file, "PAWL_LOG_FORMAT", NULL, "The default of --log-format");
    roff_heading(file, "SH", "FILES");
    roff_item(file, "~/.config/pawl", NULL,
              "The saved contexts; XDG_CONFIG_HOME replaces ~/.config");
    roff_heading(file, "SH", "EXIT STATUS");
    roff_text(file, help_exit_codes);
    roff_end(file, "pawld(8)");
}

/* noun NULL: pawl.1. */
static bool page_write(const char *directory, const struct noun *noun)
{
    char page[COMMAND_TEXT_BYTES], path[4096];
    snprintf(page, sizeof page, "pawl%s%s", noun != NULL ? "-" : "",
             noun != NULL ? noun->name : "");
    snprintf(path, sizeof path, "%s/%s.1", directory, page);
    FILE *file = fopen(path, "we");
    if (file != NULL && noun != NULL)
        noun_write(file, page, noun);
    else if (file != NULL)
        overview_write(file);
    if (file != NULL && fclose(file) == 0)
        return true;
    fprintf(stderr, "cannot write %s: %s\n", path, strerror(errno));
    return false;
}

enum exit_code manual_write(const char *directory)
{
    bool is_written = page_write(directory, NULL);
    for (const struct noun *at = nouns; is_written && at->name != NULL; at++)
        is_written = page_write(directory, at);
    return is_written ? EXIT_OK : EXIT_FAILED;
}
