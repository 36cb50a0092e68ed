#include "programs/cli/definition/lint_links.h"

#include <ctype.h>
#include <stdio.h>
#include <unistd.h>

#include "runtime/prefix.h"

static void link_print(const char *link)
{
    char folder[PATH_MAX];
    if (!isatty(STDERR_FILENO) || access(prefix_path("share/pawl/manual", folder), F_OK) != 0)
        return;
    fputs("note: see file://", stderr);
    for (const char *at = prefix_path("share/pawl", folder); *at != '\0'; at++) {
        const unsigned char byte = (unsigned char)*at;
        fprintf(stderr, isalnum(byte) || strchr("/._-", byte) != NULL ? "%c" : "%%%02X", byte);
    }
    fprintf(stderr, "%s\n", link);
}

void lint_links_print(const struct findings *findings)
{
    size_t named = 0;
    for (size_t i = 0; i < findings->count; i++)
        named += findings->finding[i].code != NULL;
    if (findings->count > findings->error_count + named)
        link_print("/manual/reference/authoring.html#lint");
    if (named > 0)
        link_print("/manual/reference/authoring.html#warnings-about-data");
}
