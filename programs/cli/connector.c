/* pawl connect, gateway and stats: programs of their own, since only they need their libraries. */
#include <stdio.h>
#include <stdlib.h>

#include "programs/cli/commands.h"
#include "programs/cli/files/local.h"
#include "programs/common/shell/print.h"
#include "programs/common/shell/sibling.h"

static enum exit_code become(const struct arguments *arguments, char *program)
{
    char text[128];
    arguments->given[0] = program;
    sibling_become(arguments->given);
    snprintf(text, sizeof text, "%s was not found; install it, or add its directory to PATH",
             program);
    return error_print(arguments, PAWL_E_NOT_FOUND, text, NULL);
}

enum exit_code connector_become(const struct arguments *arguments)
{
    return become(arguments, (char[]){"pawl-connect"});
}

enum exit_code file_become(const struct arguments *arguments)
{
    struct arena arena = {0};
    const char *settings = local_files_find(arguments, &arena);
    const bool is_passed = settings == NULL || setenv("PAWL_FILES", settings, 1) == 0;
    arena_done(&arena);
    return is_passed ? connector_become(arguments)
                     : error_print(arguments, PAWL_E_NO_MEMORY, NULL, NULL);
}

enum exit_code sql_become(const struct arguments *arguments)
{
    return become(arguments, (char[]){"pawl-sql"});
}

enum exit_code gateway_become(const struct arguments *arguments)
{
    return become(arguments, (char[]){"pawl-gateway"});
}

enum exit_code hooks_become(const struct arguments *arguments)
{
    return become(arguments, (char[]){"pawl-hooks"});
}

enum exit_code traces_become(const struct arguments *arguments)
{
    return become(arguments, (char[]){"pawl-traces"});
}

enum exit_code sso_become(const struct arguments *arguments)
{
    return become(arguments, (char[]){"pawl-sso"});
}

enum exit_code stats_become(const struct arguments *arguments)
{
    return become(arguments, (char[]){"pawl-stats"});
}

enum exit_code kafka_become(const struct arguments *arguments)
{
    return become(arguments, (char[]){"pawl-kafka"});
}
