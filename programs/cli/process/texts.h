/* Strings and lists of strings in an arena. These functions end the process if there is no memory,
 * because a part must never start with an incomplete command line or sandbox. */
#ifndef PAWL_CLI_PROCESS_TEXTS_H
#define PAWL_CLI_PROCESS_TEXTS_H

#include "proto/base/arena.h"

/* Starts zeroed. Once it has an element, NULL follows the last one. */
struct texts {
    char **at;
    size_t count;
};

_Noreturn void memory_exit(void);

/* Inline, so that the static analyzer sees that no caller continues without its memory. */
static inline void memory_require(bool is_allocated)
{
    if (!is_allocated)
        memory_exit();
}

char *texts_format(struct arena *arena, const char *format, ...)
    __attribute__((format(printf, 2, 3), returns_nonnull));
/* Copies of the list keep their elements. */
void texts_append(struct arena *arena, struct texts *texts, char *text);
#define TEXTS_ADD(arena, texts, ...) texts_append(arena, texts, texts_format(arena, __VA_ARGS__))
bool texts_contain(const struct texts *texts, const char *text);
/* Separates the elements with commas. */
char *texts_join(struct arena *arena, const struct texts *texts);

/* Compares two resolved paths. */
bool path_is_below(const char *path, const char *directory);
/* Returns whether `path` is `directory` or lies below it, after resolving links. */
bool path_is_within(const char *path, const char *directory);

#endif
