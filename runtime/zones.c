#include "runtime/zones.h"

#include <fts.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "proto/base/arena.h"
#include "proto/base/array.h"
#include "runtime/prefix.h"
#include "workflow/time/tzif.h"

static char directory[PATH_MAX] = ZONES_DIRECTORY;

/* The archive has zones for a machine without tzdata. */
static void directory_find(void)
{
    if (access(ZONES_DIRECTORY "/Etc", F_OK) != 0 &&
        access(prefix_path("share/pawl/zoneinfo", directory), F_OK) != 0)
        snprintf(directory, sizeof directory, ZONES_DIRECTORY);
}

/* Returns false if the file is not a zone, or if there is no memory for it. */
static bool zone_load(const char *path, struct arena *arena, struct zone_name *zone_out)
{
    uint8_t content[ZONE_FILE_BYTES_MAX];
    struct zone_name zone = {.name = bytes_string(path + strlen(directory) + 1)};
    FILE *file = tzif_name_is_valid(zone.name) ? fopen(path, "re") : NULL;
    if (file == NULL)
        return false;
    const size_t size = fread(content, 1, sizeof content, file);
    (void)fclose(file);
    if (!tzif_parse(bytes_of(content, size), &zone))
        return false;
    *zone_out = (struct zone_name){.name = arena_copy(arena, zone.name),
                                   .rule = arena_copy(arena, zone.rule),
                                   .table = arena_copy(arena, zone.table)};
    return zone_out->name.data != NULL && zone_out->rule.data != NULL &&
           zone_out->table.data != NULL;
}

static int compare(const void *a, const void *b)
{
    const struct zone_name *left = a, *right = b;
    return bytes_compare(left->name, right->name);
}

static struct zones zones_load(struct arena *arena)
{
    char *const roots[] = {directory, NULL};
    struct zones zones = {.count = 0};
    size_t capacity = 0;
    FTS *tree = fts_open(roots, FTS_LOGICAL | FTS_NOCHDIR, NULL);
    for (FTSENT *entry; tree != NULL && (entry = fts_read(tree)) != NULL;) {
        struct zone_name zone;
        if (entry->fts_info == FTS_F && zone_load(entry->fts_path, arena, &zone) &&
            ARENA_RESERVE(arena, &zones.names, &capacity, zones.count + 1))
            zones.names[zones.count++] = zone;
    }
    if (tree != NULL)
        (void)fts_close(tree);
    if (zones.count > 0)
        qsort(zones.names, zones.count, sizeof *zones.names, compare);
    return zones;
}

static struct zones installed;

static void installed_load(void)
{
    static struct arena arena;
    directory_find();
    installed = zones_load(&arena);
}

const struct zones *zones_installed(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    (void)pthread_once(&once, installed_load);
    return &installed;
}
