/* The `pawl` command. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "programs/cli/complete.h"
#include "programs/cli/help.h"
#include "programs/cli/manual.h"
#include "programs/cli/table.h"
#include "programs/common/shell/environment.h"
#include "programs/common/shell/session.h"
#include "runtime/init_process.h"

static enum exit_code usage_fail(const struct arguments *arguments, const char *text)
{
    char name[COMMAND_TEXT_BYTES], hint[320] = "pawl --help lists the commands";
    if (arguments->command != NULL)
        snprintf(hint, sizeof hint, "see pawl %s --help; example: %s",
                 command_name(arguments->command, name), arguments->command->example);
    else if (arguments->noun != NULL)
        snprintf(hint, sizeof hint, "pawl %s --help lists its commands", arguments->noun);
    (void)error_print(arguments, PAWL_E_INVALID, text, hint);
    return EXIT_USAGE;
}

/* given: the texts as they were, for a program that is begun with them. */
static enum exit_code run(int count, char **texts, char **given)
{
    struct arguments arguments;
    struct pawl_diag diag = {0};
    if (count == 2 && strcmp(texts[1], "--version") == 0)
        texts[1] += 2; /* as every program has it */
    if (arguments_parse(commands, count - 1, texts + 1, &arguments, &diag) != PAWL_OK)
        return usage_fail(&arguments, diag.text);
    if (arguments.command == NULL || arguments.values[OPTION_HELP] != NULL) {
        help_write(stdout, &arguments);
        return arguments.values[OPTION_HELP] != NULL ? EXIT_OK : EXIT_USAGE;
    }
    if (names_variable_take(&arguments, &diag) != PAWL_OK ||
        (!arguments.command->skips_namespace_variable &&
         namespace_variable_take(&arguments, &diag) != PAWL_OK))
        return usage_fail(&arguments, diag.text);
    if (arguments.overridden != NULL && !wants_json(&arguments))
        fprintf(stderr, "warning: --%s is repeated; only its last value is used\n",
                arguments.overridden);
    arguments.given = given;
    const enum exit_code code = arguments.command->run(&arguments);
    warnings_flush(code);
    if ((fflush(stdout) == 0 && ferror(stdout) == 0) || code != EXIT_OK)
        return code;
    (void)diag_fail(&diag, PAWL_E_IO, "cannot write the output: %s; the operation is done",
                    strerror(errno));
    return error_print(&arguments, PAWL_E_IO, diag.text, NULL);
}

int main(int count, char **texts)
{
    /* For the completion scripts and the installation. */
    if (count > 1 && strcmp(texts[1], "--complete") == 0) {
        complete_print(texts + 2, (size_t)count - 2);
        return EXIT_OK;
    }
    if (count == 3 && strcmp(texts[1], "--manual") == 0)
        return manual_write(texts[2]);
    init_process_split();
    char **given = calloc((size_t)count + 1, sizeof *given);
    if (given == NULL)
        return EXIT_FAILED;
    memcpy(given, texts, (size_t)count * sizeof *given);
    const enum exit_code code = run(count, texts, given);
    free(given);
    return code;
}
