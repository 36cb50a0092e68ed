/* A temporary working directory. */
#ifndef PAWL_TESTS_PROGRAMS_SERVE_DIRECTORY_H
#define PAWL_TESTS_PROGRAMS_SERVE_DIRECTORY_H

#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static char directory[32];

static inline int entry_remove(const char *path, const struct stat *file, int type,
                               struct FTW *walk)
{
    (void)file, (void)type, (void)walk;
    return remove(path);
}

static inline void directory_remove(void)
{
    if (directory[0] != '\0' && nftw(directory, entry_remove, 8, FTW_DEPTH | FTW_PHYS) != 0)
        abort();
    directory[0] = '\0';
}

static inline void directory_renew(void)
{
    directory_remove();
    snprintf(directory, sizeof directory, "/tmp/pawl-serve-XXXXXX");
    if (mkdtemp(directory) == NULL || chdir(directory) != 0)
        abort();
}

/* Creates the folders of the path, and replaces the file unless the path ends in a slash. */
static inline void directory_put(const char *path, const char *text)
{
    for (const char *slash = path; (slash = strchr(slash + 1, '/')) != NULL;) {
        char folder[200];
        snprintf(folder, sizeof folder, "%.*s", (int)(slash - path), path);
        (void)mkdir(folder, 0700);
    }
    if (path[strlen(path) - 1] == '/')
        return;

    FILE *file = fopen("new-file", "w");
    if (file == NULL || fputs(text, file) < 0 || fclose(file) != 0 || rename("new-file", path) != 0)
        abort();
}

#endif
