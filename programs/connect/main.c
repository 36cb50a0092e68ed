/* pawl-connect: what `pawl connect` becomes, and `pawl def` asks for what stands elsewhere, so that
 * no other command has to load what it needs. */
#include <stdio.h>
#include <string.h>

#include "programs/common/exec/connect_command.h"
#include "programs/common/shell/environment.h"
#include "programs/common/shell/print.h"
#include "programs/connect/connect.h"
#include "programs/connect/fetch.h"
#include "programs/connect/store/file_commands.h"
#include "programs/connect/store/keeper.h"
#include "runtime/variables.h"

static const struct command commands[] = {CONNECT_COMMAND(connect_run),
                                          FILE_PUT_COMMAND(file_put_run),
                                          FILE_GET_COMMAND(file_get_run),
                                          FILE_RM_COMMAND(file_rm_run),
                                          {0}};

/* Takes the types from the environment unless the command line has them. */
static enum pawl_error types_take(struct arguments *arguments, struct pawl_diag *diag)
{
    static char list[256], *types[sizeof list / 2];
    char name[VARIABLE_NAME_BYTES], *rest = list;
    const char *given = variable_get("PAWL_CONNECT", arguments->command->words_setting, name);
    if (arguments->word_count > 0)
        return PAWL_OK;
    snprintf(list, sizeof list, "%s", given != NULL ? given : "");
    arguments->words = types;
    for (char *type; (type = strsep(&rest, ", ")) != NULL;)
        if (type[0] != '\0')
            types[arguments->word_count++] = type;
    if (arguments->word_count > 0 || arguments->values[OPTION_RESOURCES] != NULL)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "missing argument; usage: pawl connect TYPE..., or set %s", name);
}

/* pawl passes on only the command line. PAWL_CONNECT_NAMESPACE precedes PAWL_NAMESPACE. */
static enum pawl_error variables_take(struct arguments *arguments, struct pawl_diag *diag)
{
    if (arguments->command->run == connect_run) {
        TRY(service_begin(arguments, "PAWL_CONNECT", diag));
        TRY(types_take(arguments, diag));
    }
    return namespace_variable_take(arguments, diag);
}

int main(int count, char **texts)
{
    if (count > 1 && strcmp(texts[1], "fetch") == 0)
        return fetch_run(count > 2 ? texts[2] : NULL);
    if (count > 1 && strcmp(texts[1], "keep-files") == 0)
        return keeper_main(count, texts);
    struct arguments arguments;
    struct pawl_diag diag = {0};
    const bool is_parsed =
        arguments_parse(commands, count - 1, texts + 1, &arguments, &diag) == PAWL_OK;
    if (!is_parsed || arguments.command == NULL) {
        fprintf(stderr, "pawl-connect is started by pawl; see pawl connect --help\n");
        return EXIT_USAGE;
    }
    if (variables_take(&arguments, &diag) == PAWL_OK)
        return arguments.command->run(&arguments);
    (void)error_print(&arguments, PAWL_E_INVALID, diag.text, "see pawl connect --help");
    return EXIT_USAGE;
}
