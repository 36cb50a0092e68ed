#include "programs/cli/process/texts.h"

#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

void memory_exit(void)
{
    fputs("error[PAWL_NO_MEMORY]: out of memory\n", stderr);
    _exit(EXIT_FAILURE);
}

char *texts_format(struct arena *arena, const char *format, ...)
{
    char *text;
    va_list arguments;
    va_start(arguments, format);
    const int size = vasprintf(&text, format, arguments);
    va_end(arguments);
    memory_require(size >= 0);
    char *copy = arena_string(arena, bytes_string(text));
    free(text);
    memory_require(copy != NULL);
    return copy;
}

void texts_append(struct arena *arena, struct texts *texts, char *text)
{
    char **longer = arena_array(arena, texts->count + 2, sizeof *longer);
    memory_require(longer != NULL);
    for (size_t i = 0; i < texts->count; i++)
        longer[i] = texts->at[i];
    longer[texts->count++] = text;
    texts->at = longer;
}

bool texts_contain(const struct texts *texts, const char *text)
{
    for (size_t i = 0; i < texts->count; i++)
        if (strcmp(texts->at[i], text) == 0)
            return true;
    return false;
}

char *texts_join(struct arena *arena, const struct texts *texts)
{
    char *joined = texts_format(arena, "%s", texts->count > 0 ? texts->at[0] : "");
    for (size_t i = 1; i < texts->count; i++)
        joined = texts_format(arena, "%s,%s", joined, texts->at[i]);
    return joined;
}

bool path_is_below(const char *path, const char *directory)
{
    const size_t size = strcmp(directory, "/") == 0 ? 0 : strlen(directory);
    return strncmp(path, directory, size) == 0 && path[size] == '/' && path[size + 1] != '\0';
}

bool path_is_within(const char *path, const char *directory)
{
    char inner[PATH_MAX], outer[PATH_MAX];
    return realpath(path, inner) != NULL && realpath(directory, outer) != NULL &&
           (strcmp(inner, outer) == 0 || path_is_below(inner, outer));
}
