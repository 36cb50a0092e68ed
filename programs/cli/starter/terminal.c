#include "programs/cli/starter/terminal.h"

#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "programs/common/shell/print.h"

void terminal_shorten_paths(char *text)
{
    char current[PATH_MAX];
    if (getcwd(current, sizeof current) == NULL)
        return;
    const size_t size = strlen(current);
    for (char *at = strstr(text, current); at != NULL; at = strstr(at + 1, current))
        if ((at == text || at[-1] == ' ') && at[size] == '/' && at[size + 1] != '\0' &&
            at[size + 1] != '/')
            memmove(at, at + size + 1, strlen(at + size));
}

void terminal_log(const char *level, char *message)
{
    terminal_shorten_paths(message);
    flockfile(stderr);
    if (strcmp(level, "info") != 0)
        fprintf(stderr, "%s: ", strcmp(level, "warn") == 0 ? "warning" : level);
    text_print(stderr, bytes_string(message));
    fputc('\n', stderr);
    funlockfile(stderr);
}
