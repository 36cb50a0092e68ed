#include "programs/cli/archive/search.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/cli/archive/index.h"
#include "programs/cli/archive/lines.h"
#include "programs/cli/archive/place.h"
#include "programs/cli/files/folder.h"
#include "programs/cli/process/texts.h"
#include "programs/common/resources/document.h"
#include "proto/text/json.h"
#include "runtime/file.h"
#include "workflow/time/timestamp.h"

/* One pass over one file. */
struct scan {
    const struct archive_search *search;
    struct archive_index index;
    bool has_index;
    struct buffer quoted_id; /* unless empty, a line without it is not parsed */
    struct buffer value, best;
    struct pawl_diag diag;
};

/* ---- lines ---- */

static int64_t start_us_of(const struct buffer *line)
{
    return index_start_us(value_member(buffer_bytes(line), "workflow"));
}

static int64_t last_event_us_of(const struct buffer *line)
{
    struct bytes event, time = BYTES_LITERAL("");
    int64_t us = 0;
    EACH_ELEMENT (event, value_member(buffer_bytes(line), "events"))
        time = value_map_string(event, BYTES_LITERAL("time"));
    return time.size > 0 && timestamp_parse(time, &us) == NULL ? us : 0;
}

/* Prefers the newer run, and of two copies of one run, the complete and then the later one. */
static bool is_better(const struct buffer *line, const struct buffer *best)
{
    if (line->size == 0 || best->size == 0)
        return line->size > 0;
    if (start_us_of(line) != start_us_of(best))
        return start_us_of(line) > start_us_of(best);

    const bool is_whole = value_map_is_true(buffer_bytes(line), BYTES_LITERAL("isWhole"));
    if (is_whole != value_map_is_true(buffer_bytes(best), BYTES_LITERAL("isWhole")))
        return is_whole;
    return last_event_us_of(line) > last_event_us_of(best);
}

static void better_keep(struct buffer *line, struct buffer *best)
{
    if (!is_better(line, best))
        return;

    const struct buffer former = *best;
    *best = *line;
    *line = former;
}

static bool is_wanted(const struct archive_search *search, struct bytes workflow)
{
    if (search->space.size == 0)
        return bytes_equal(value_map_string(workflow, BYTES_LITERAL("run")), search->id);
    return bytes_equal(value_map_string(workflow, BYTES_LITERAL("namespace")), search->space) &&
           bytes_equal(value_map_string(workflow, BYTES_LITERAL("workflowId")), search->id);
}

static enum pawl_error line_read(void *self, struct bytes text)
{
    struct scan *scan = self;
    if (scan->quoted_id.size > 0 &&
        memmem(text.data, text.size, scan->quoted_id.data, scan->quoted_id.size) == NULL)
        return PAWL_OK;

    struct bytes workflow;
    TRY(line_parse(text, &scan->value, &workflow, &scan->diag));
    if (!scan->has_index)
        index_add(&scan->index, workflow);
    if (is_wanted(scan->search, workflow))
        better_keep(&scan->value, &scan->best);
    return PAWL_OK;
}

/* ---- the cache ---- */

/* The name changes whenever the file does. Returns false if the user has no cache directory. */
static bool cache_locate(const char *file, char out[PATH_MAX])
{
    const char *cache = getenv("XDG_CACHE_HOME"), *home = getenv("HOME");
    const bool has_cache = cache != NULL && cache[0] == '/';
    struct file_version version = {0};
    if ((!has_cache && (home == NULL || home[0] != '/')) || !file_has_changed(file, &version))
        return false;

    return snprintf(out, PATH_MAX,
                    "%s%s/pawl/archives/%" PRIx64 "-%" PRIx64 "-%" PRIx64 "-%" PRIx64,
                    has_cache ? cache : home, has_cache ? "" : "/.cache", version.inode,
                    version.size, version.changed_s, version.changed_ns) < PATH_MAX;
}

static bool cache_read(const char *path, struct archive_index *out)
{
    uint64_t size;
    const int fd = file_open_regular(path, &size, NULL);
    if (fd < 0)
        return false;

    const bool is_intact = index_read(fd, size, out);
    close(fd);
    return is_intact;
}

static void cache_write(char *path, const struct archive_index *index)
{
    for (char *slash = path; (slash = strchr(slash + 1, '/')) != NULL; *slash = '/') {
        *slash = '\0';
        (void)mkdir(path, 0700);
    }

    struct buffer frame = {0};
    index_pack(index, &frame);
    const enum pawl_error ignored =
        frame.is_failed ? PAWL_OK : place_write(path, buffer_bytes(&frame), NULL);
    (void)ignored; /* the next search reads the file again */
    buffer_done(&frame);
}

/* ---- files ---- */

static bool is_excluded(const struct archive_search *search, const struct archive_index *index)
{
    /* A workflow ID that is used every day is in every file. */
    return !index_may_have(index, search->space, search->id) ||
           (search->line.size > 0 && index->newest_us < start_us_of(&search->line));
}

static enum pawl_error file_scan(struct scan *scan, const char *path, int fd, uint64_t size)
{
    char cache[PATH_MAX];
    scan->has_index = index_read(fd, size, &scan->index);
    const bool uses_cache = !scan->has_index && cache_locate(path, cache);
    if (uses_cache)
        scan->has_index = cache_read(cache, &scan->index);
    if (scan->has_index && is_excluded(scan->search, &scan->index))
        return PAWL_OK;

    /* Another program may have rewritten a file that has no index, with other escapes. */
    if (scan->has_index && !uses_cache) {
        pack_string(&scan->value, scan->search->id);
        json_write(buffer_bytes(&scan->value), JSON_COMPACT, &scan->quoted_id);
    }

    memory_require(!scan->quoted_id.is_failed);
    TRY(lines_read(fd, line_read, scan, &scan->diag));

    if (uses_cache && !scan->has_index)
        cache_write(cache, &scan->index);
    return PAWL_OK;
}

static void file_search(struct archive_search *search, const char *path)
{
    struct scan scan = {
        .search = search, .value.limit = LINE_BYTES_MAX, .best.limit = LINE_BYTES_MAX};
    uint64_t size;
    const int fd = file_open_regular(path, &size, &scan.diag);
    search->file_count++;
    if (fd >= 0 && file_scan(&scan, path, fd, size) == PAWL_OK)
        better_keep(&scan.best, &search->line);
    else
        (void)diag_fail(&search->damage, PAWL_E_CORRUPT, "cannot read %s: %s", path,
                        scan.diag.text);

    if (fd >= 0)
        close(fd);
    index_done(&scan.index);
    buffer_done(&scan.quoted_id);
    buffer_done(&scan.value);
    buffer_done(&scan.best);
}

enum pawl_error archive_search(struct archive_search *search, const char *path,
                               struct pawl_diag *diag)
{
    struct dirent **entries = NULL;
    const int count = lines_list_files(path, &entries);
    if (count < 0 && errno != ENOTDIR)
        return diag_fail(diag, PAWL_E_IO, "cannot read %s: %s", path, strerror(errno));
    if (count < 0)
        file_search(search, path);

    /* The names start with the time, so this finds the newest run early. */
    for (int i = count; i-- > 0; free(entries[i])) {
        char file[PATH_MAX];
        file_search(search, folder_join(path, entries[i]->d_name, file));
    }
    free((void *)entries);
    return PAWL_OK;
}
