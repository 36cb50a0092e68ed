/* The `pawl` command. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/cli/table.h"
#include "client/shell/print.h"

/* given: the texts as they were, for a program that is begun with them. */
static enum exit_code run(int count, char **texts, char **given)
{
    struct arguments arguments;
    struct pawl_diag diag = {0};
    if (count == 2 && strcmp(texts[1], "--version") == 0)
        texts[1] += 2; /* as every program has it */
    if (arguments_parse(commands, count - 1, texts + 1, &arguments, &diag) != PAWL_OK) {
        (void)error_print(&arguments, PAWL_E_INVALID, diag.text,
                          "pawl --help lists the commands, pawl COMMAND --help its options");
        return EXIT_USAGE;
    }
    if (arguments.command == NULL || arguments.values[OPTION_HELP] != NULL) {
        help_print(commands, &arguments);
        return arguments.values[OPTION_HELP] != NULL ? EXIT_OK : EXIT_USAGE;
    }
    arguments.given = given;
    const enum exit_code code = arguments.command->run(&arguments);
    if ((fflush(stdout) == 0 && ferror(stdout) == 0) || code != EXIT_OK)
        return code;
    (void)diag_fail(&diag, PAWL_E_IO, "the answer cannot be written: %s; what it tells of is done",
                    strerror(errno));
    return error_print(&arguments, PAWL_E_IO, diag.text, NULL);
}

int main(int count, char **texts)
{
    char **given = calloc((size_t)count + 1, sizeof *given);
    if (given == NULL)
        return EXIT_FAILED;
    memcpy(given, texts, (size_t)count * sizeof *given);
    const enum exit_code code = run(count, texts, given);
    free(given);
    return code;
}
