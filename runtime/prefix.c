#include "runtime/prefix.h"

#include <libgen.h>
#include <stdio.h>
#include <unistd.h>

const char *prefix_path(const char *name, char path_out[PATH_MAX])
{
    char program[PATH_MAX] = "";
    if (readlink("/proc/self/exe", program, sizeof program - 1) <= 0 ||
        snprintf(path_out, PATH_MAX, "%s/%s", dirname(dirname(program)), name) >= PATH_MAX)
        snprintf(path_out, PATH_MAX, "/usr/%s", name);
    return path_out;
}
