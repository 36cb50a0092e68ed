#include "node/host/zones.h"

#include <fts.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "proto/base/array.h"

#define ROOT "/usr/share/zoneinfo"
enum { ROOT_BYTES = sizeof ROOT, RULE_BYTES_MAX = 128 };

/* The last line of a file of zones (RFC 8536, 3.3). No bytes: it is none, or has no rule. */
static struct bytes rule_read(const char *path, struct arena *arena)
{
    char magic[4] = {0}, end[RULE_BYTES_MAX];
    struct bytes rule = {NULL, 0};
    FILE *file = fopen(path, "re");
    if (file == NULL)
        return rule;
    const bool is_zone = fread(magic, 1, sizeof magic, file) == sizeof magic &&
                         memcmp(magic, "TZif", sizeof magic) == 0 &&
                         fseek(file, -RULE_BYTES_MAX, SEEK_END) == 0;
    const size_t size = is_zone ? fread(end, 1, sizeof end, file) : 0;
    const char *begin = size > 1 ? memrchr(end, '\n', size - 1) : NULL;
    if (begin != NULL && end[size - 1] == '\n')
        rule = arena_copy(arena, bytes_of(begin + 1, (size_t)(end + size - 2 - begin)));
    (void)fclose(file);
    return rule;
}

static int compare(const void *a, const void *b)
{
    const struct zone_name *left = a, *right = b;
    return bytes_compare(left->name, right->name);
}

/* The same once more, with and without leap seconds. */
static bool is_copy(const FTSENT *entry)
{
    return entry->fts_level == 1 &&
           (strcmp(entry->fts_name, "right") == 0 || strcmp(entry->fts_name, "posix") == 0);
}

struct zones zones_load(struct arena *arena)
{
    static char root[] = ROOT;
    char *const roots[] = {root, NULL};
    struct zones zones = {.count = 0};
    size_t capacity = 0;
    FTS *tree = fts_open(roots, FTS_LOGICAL | FTS_NOCHDIR, NULL);
    for (FTSENT *entry; tree != NULL && (entry = fts_read(tree)) != NULL;) {
        if (entry->fts_info == FTS_D && is_copy(entry))
            (void)fts_set(tree, entry, FTS_SKIP);
        if (entry->fts_info != FTS_F)
            continue;
        const struct zone_name zone = {
            .name = arena_copy(arena, bytes_string(entry->fts_path + ROOT_BYTES)),
            .rule = rule_read(entry->fts_path, arena)};
        if (zone.name.data == NULL || zone.rule.size == 0 ||
            !ARENA_RESERVE(arena, &zones.names, &capacity, zones.count + 1))
            continue;
        zones.names[zones.count++] = zone;
    }
    if (tree != NULL)
        (void)fts_close(tree);
    if (zones.count > 0)
        qsort(zones.names, zones.count, sizeof *zones.names, compare);
    return zones;
}
