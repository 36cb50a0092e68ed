#include "programs/common/shell/sibling.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "runtime/prefix.h"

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

bool sibling_find_tool(const char *name, char path_out[SIBLING_PATH_BYTES])
{
    static_assert(SIBLING_PATH_BYTES >= PATH_MAX);
    char pinned[NAME_MAX];
    snprintf(pinned, sizeof pinned, "lib/pawl/%s", name);
    if (access(prefix_path(pinned, path_out), X_OK) == 0)
        return true;

    sibling_find(name, path_out);
    if (path_out[0] == '/')
        return true;

    for (const char *at = getenv("PATH"); at != NULL && *at != '\0'; at += strspn(at, ":")) {
        const size_t size = strcspn(at, ":");
        snprintf(path_out, SIBLING_PATH_BYTES, "%.*s/%s", (int)size, at, name);
        if (at[0] == '/' && access(path_out, X_OK) == 0)
            return true;
        at += size;
    }
    return false;
}
