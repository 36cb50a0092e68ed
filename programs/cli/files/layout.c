#include "programs/cli/files/layout.h"

#include <time.h>

#include "programs/cli/process/texts.h"

enum { CLUSTER_DIGITS = 36, SERIES_BYTES = sizeof "pawl-" - 1 + CLUSTER_DIGITS };

static const char *name_of(const char *path)
{
    return strrchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path;
}

uint64_t layout_scheduled_s(const char *backup)
{
    const char *name = name_of(backup);
    struct id128 cluster;
    struct tm civil = {0};
    if (!bytes_have_prefix(bytes_string(name), BYTES_LITERAL("pawl-")) ||
        strlen(name) <= SERIES_BYTES ||
        !id128_parse(bytes_of(name + strlen("pawl-"), CLUSTER_DIGITS), &cluster) ||
        strptime(name + SERIES_BYTES, "-%Y%m%dT%H%M%SZ-", &civil) == NULL)
        return 0;
    return (uint64_t)timegm(&civil);
}

bool layout_is_same_series(const char *backup, const char *other)
{
    return strncmp(name_of(backup), name_of(other), SERIES_BYTES) == 0;
}

bool layout_is_incomplete(const char *backup)
{
    const char *suffix = strrchr(backup, '.');
    return suffix != NULL && strcmp(suffix, INCOMPLETE_SUFFIX) == 0;
}

const char *layout_folder(struct arena *arena, const char *backup)
{
    size_t size = strlen(backup);
    if (layout_scheduled_s(backup) != 0)
        size = (size_t)(name_of(backup) - backup) + SERIES_BYTES;
    else if (layout_is_incomplete(backup))
        size -= strlen(INCOMPLETE_SUFFIX);
    return texts_format(arena, "%.*s.files", (int)size, backup);
}

/* A shared folder has a list for each backup, which is pruned like a copy. */
const char *layout_list(struct arena *arena, const char *backup, int64_t index)
{
    const char *folder = layout_folder(arena, backup);
    if (layout_scheduled_s(backup) == 0)
        return texts_format(arena, "%s/.list", folder);
    return texts_format(arena, "%s/.list-%" PRId64, folder, index);
}
