#include "programs/common/shell/sibling.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

void sibling_find(const char *name, char path_out[SIBLING_PATH_BYTES])
{
    const ssize_t size = readlink("/proc/self/exe", path_out, SIBLING_PATH_BYTES - 1);
    path_out[size > 0 ? size : 0] = '\0';
    char *const end = strrchr(path_out, '/');
    const size_t folder = end != NULL ? (size_t)(end - path_out) + 1 : 0;
    if (folder + strlen(name) < SIBLING_PATH_BYTES)
        memcpy(path_out + folder, name, strlen(name) + 1);
    if (folder == 0 || access(path_out, X_OK) != 0)
        snprintf(path_out, SIBLING_PATH_BYTES, "%s", name);
}

void sibling_become(char *const *words)
{
    char path[SIBLING_PATH_BYTES];
    sibling_find(words[0], path);
    execv(path, words);
    execvp(words[0], words);
}
