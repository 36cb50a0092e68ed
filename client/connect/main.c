/* pawl-connect: what `pawl connect` becomes, and `pawl def` asks for what stands elsewhere, so that
 * no other command has to load what it needs. */
#include <stdio.h>

#include "client/connect/connect.h"
#include "client/connect/fetch.h"
#include "client/exec/connect_command.h"
#include "client/shell/print.h"

static const struct command commands[] = {CONNECT_COMMAND(connect_run), {0}};

int main(int count, char **texts)
{
    if (count > 1 && strcmp(texts[1], "fetch") == 0)
        return fetch_run(count > 2 ? texts[2] : NULL);
    struct arguments arguments;
    struct pawl_diag diag = {0};
    const bool is_parsed =
        arguments_parse(commands, count - 1, texts + 1, &arguments, &diag) == PAWL_OK;
    if (!is_parsed || arguments.command == NULL) {
        fprintf(stderr, "pawl-connect is started by pawl; see pawl connect --help\n");
        return EXIT_USAGE;
    }
    return arguments.command->run(&arguments);
}
