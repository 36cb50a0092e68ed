#include "programs/common/exec/health.h"

#include "programs/cli/commands.h"

enum exit_code health_show(const struct arguments *arguments)
{
    return health_check(arguments, NULL);
}
