/* pawl connect: a program of its own, since only it needs what it calls services with. */
#include "client/cli/commands.h"
#include "client/shell/print.h"
#include "client/shell/sibling.h"

enum exit_code connector_become(const struct arguments *arguments)
{
    arguments->given[0] = (char[]){"pawl-connect"};
    sibling_become(arguments->given);
    return error_print(arguments, PAWL_E_NOT_FOUND,
                       "pawl-connect was not found; install it, or add its directory to PATH",
                       NULL);
}
