/* pawl-connect: what `pawl connect` becomes, and `pawl def` asks for what stands elsewhere, so that
 * no other command has to load what it needs. */
#include <stdio.h>

#include "client/cli/table.h"
#include "client/connect/connect.h"
#include "client/connect/fetch.h"
#include "client/shell/print.h"

int main(int count, char **texts)
{
    if (count > 1 && strcmp(texts[1], "fetch") == 0)
        return fetch_run(count > 2 ? texts[2] : NULL);
    struct arguments arguments;
    struct pawl_diag diag = {0};
    const bool is_parsed =
        arguments_parse(commands, count - 1, texts + 1, &arguments, &diag) == PAWL_OK;
    if (!is_parsed || arguments.command == NULL ||
        strcmp(arguments.command->noun, "connect") != 0) {
        fprintf(stderr, "this program is for 'pawl connect'\n");
        return EXIT_USAGE;
    }
    return connect_run(&arguments);
}
