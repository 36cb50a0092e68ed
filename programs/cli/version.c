/* pawl version */
#include <stdio.h>

#include "programs/cli/commands.h"
#include "programs/common/shell/print.h"

enum exit_code version_show(const struct arguments *arguments)
{
    if (wants_json(arguments))
        printf("{\"version\":\"%s\"}\n", pawl_version());
    else
        printf("pawl %s\n", pawl_version());
    return EXIT_OK;
}
