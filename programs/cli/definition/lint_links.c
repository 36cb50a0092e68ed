#include "programs/cli/definition/lint_links.h"

#include <stdio.h>
#include <unistd.h>

#include "proto/text/url_escape.h"
#include "runtime/prefix.h"

static void link_print(const char *link)
{
    char folder[PATH_MAX];
    if (!isatty(STDERR_FILENO) || access(prefix_path("share/pawl/manual", folder), F_OK) != 0)
        return;

    struct buffer path = {};
    for (const char *at = prefix_path("share/pawl", folder); *at != '\0'; at++)
        if (*at == '/')
            buffer_append(&path, at, 1);
        else
            url_escape(bytes_of(at, 1), &path);

    if (!path.is_failed)
        fprintf(stderr, "note: see file://%.*s%s\n", (int)path.size, (const char *)path.data, link);
    buffer_done(&path);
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
