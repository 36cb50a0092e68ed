#include "programs/cli/files/setup.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "proto/text/json.h"
#include "proto/value/counted.h"

/* ---- the settings ---- */

static const char *text_of(struct arena *arena, struct bytes text)
{
    const char *copy = arena_string(arena, text);
    memory_require(copy != NULL);
    return copy;
}

/* The schema has checked the node: it is a number, or one with a unit. */
static uint64_t size_of(struct arena *arena, struct bytes node)
{
    static const char units[] = "BKMGT";
    struct bytes text;
    int64_t number = 0;
    char *unit;
    if (!value_string(node, &text))
        return value_integer(node, &number) ? (uint64_t)number : 0;

    const uint64_t count = strtoull(text_of(arena, text), &unit, 10);
    const char *found = *unit != '\0' ? strchr(units, *unit) : NULL;
    return found != NULL ? count << 10 * (found - units) : 0;
}

static const char *json_take(struct arena *arena, struct counted map)
{
    struct buffer json = {0};
    counted_close(map);
    memory_require(!map.out->is_failed);
    json_write(buffer_bytes(map.out), JSON_COMPACT, &json);
    memory_require(!json.is_failed);

    const char *text = text_of(arena, buffer_bytes(&json));
    buffer_done(map.out);
    buffer_done(&json);
    return text;
}

/* The parts have other working directories, so a key's file gets its absolute path. */
static void bucket_pack(struct arena *arena, struct bytes s3, const char *base, struct buffer *out)
{
    struct node_pair pair;
    pack_map(out, node_pairs_of(s3).left);
    EACH_PAIR (pair, s3) {
        const struct bytes path = value_map_string(pair.value, BYTES_LITERAL("file"));
        pack_string(out, pair.key);
        if (path.size == 0 || path.data[0] == '/') {
            pack_value(out, pair.value);
            continue;
        }
        pack_map(out, 1);
        pack_pair_string(out, "file",
                         bytes_string(texts_format(arena, "%s/%s", base, text_of(arena, path))));
    }
}

static const char *settings_write(const struct file_setup *setup, struct arena *arena,
                                  struct bytes section, const char *base)
{
    static const char *const sizes[][2] = {{"maxFileSize", "maxFileBytes"},
                                           {"maxNamespaceSize", "maxNamespaceBytes"}};
    struct buffer pairs = {0};
    const struct counted map = counted_map(&pairs);
    pack_pair_string(&pairs, "directory", bytes_string(setup->directory));
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        const uint64_t size = size_of(arena, value_member(section, sizes[i][0]));
        if (size > 0)
            pack_pair_unsigned(&pairs, sizes[i][1], size);
    }

    if (file_setup_has_identity(setup)) {
        const char *link = texts_format(arena, "%s/parts/files.identity", setup->data);
        pack_pair_string(&pairs, "identity", bytes_string(link));
    }
    if (setup->place == FILES_BUCKET) {
        pack_text(&pairs, "s3");
        bucket_pack(arena, value_member(section, "s3"), base, &pairs);
    }
    return json_take(arena, map);
}

struct file_grant file_grant_none(struct arena *arena, const char *why)
{
    struct buffer pairs = {0};
    const struct counted map = counted_map(&pairs);
    pack_pair_string(&pairs, "off", bytes_string(why));
    return (struct file_grant){.settings = json_take(arena, map)};
}

void file_setup_make(struct file_setup *setup, struct arena *arena, struct bytes section,
                     const char *base, bool is_dev, size_t node_count)
{
    const struct bytes given = value_map_string(section, BYTES_LITERAL("directory"));
    if (!is_dev && value_member(section, "s3").size > 0) {
        setup->place = FILES_BUCKET;
        setup->directory = texts_format(arena, "%s/parts/uploads", setup->data);
    } else if (!is_dev && given.size > 0) {
        const bool is_absolute = given.data[0] == '/';
        setup->place = FILES_SHARED;
        setup->directory = texts_format(arena, "%s%s%s", is_absolute ? "" : base,
                                        is_absolute ? "" : "/", text_of(arena, given));
    } else {
        setup->place = is_dev || node_count == 1 ? FILES_LOCAL : FILES_OFF;
        setup->directory = texts_format(arena, "%s/files", setup->data);
    }

    setup->settings = setup->place != FILES_OFF
                          ? settings_write(setup, arena, section, base)
                          : file_grant_none(arena, "several machines need a common store for "
                                                   "files; set 'files.directory' or 'files.s3' in "
                                                   "pawl.yaml")
                                .settings;
}

struct file_grant file_setup_grant(const struct file_setup *setup, struct arena *arena,
                                   const char *space)
{
    struct file_grant grant = {setup->settings, setup->directory};
    if (setup->place == FILES_OFF)
        grant.folder = NULL;
    else if (setup->place != FILES_BUCKET && space != NULL)
        grant.folder = texts_format(arena, "%s/%s", setup->directory, space);
    return grant;
}

bool file_setup_has_identity(const struct file_setup *setup)
{
    return setup->place == FILES_SHARED || setup->place == FILES_BUCKET;
}

/* ---- the data directory ---- */

static void text_replace(const char *path, const char *text, struct arena *arena)
{
    const char *draft = texts_format(arena, "%s.new", path);
    const int fd = open(draft, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0)
        return;

    const bool is_written = write(fd, text, strlen(text)) == (ssize_t)strlen(text);
    if (close(fd) != 0 || !is_written || rename(draft, path) != 0)
        (void)unlink(draft);
}

void file_setup_prepare(const struct file_setup *setup, const struct file_grant *grant,
                        struct arena *arena)
{
    text_replace(texts_format(arena, "%s/parts/files.json", setup->data), setup->settings, arena);
    if (grant->folder == NULL || setup->place == FILES_SHARED)
        return;

    (void)mkdir(setup->directory, 0700);
    if (strcmp(grant->folder, setup->directory) != 0)
        (void)mkdir(grant->folder, 0700);
}

bool file_setup_lacks_identity(const struct file_setup *setup)
{
    char link[PATH_MAX];
    struct stat file;
    snprintf(link, sizeof link, "%s/parts/files.identity", setup->data);
    return file_setup_has_identity(setup) && lstat(link, &file) != 0;
}

/* The first writer in a namespace creates its key. */
bool file_setup_needs_keeper(struct file_setup *setup)
{
    if (setup->place != FILES_LOCAL)
        return setup->place != FILES_OFF;

    DIR *store = setup->is_used ? NULL : opendir(setup->directory);
    for (const struct dirent *entry; store != NULL && (entry = readdir(store)) != NULL;) {
        char key[PATH_MAX];
        snprintf(key, sizeof key, "%s/%s/.key", setup->directory, entry->d_name);
        setup->is_used |= entry->d_name[0] != '.' && access(key, F_OK) == 0;
    }
    if (store != NULL)
        closedir(store);
    return setup->is_used;
}

void file_setup_allow_claim(const struct file_setup *setup, bool is_allowed, struct arena *arena)
{
    const char *claim = texts_format(arena, "%s/parts/files/claim", setup->data);
    (void)mkdir(texts_format(arena, "%s/parts", setup->data), 0700);
    (void)mkdir(texts_format(arena, "%s/parts/files", setup->data), 0700);
    if (is_allowed)
        text_replace(claim, "", arena);
    else
        (void)unlink(claim);
}

void file_setup_note_restore(const struct file_setup *setup, struct arena *arena)
{
    (void)mkdir(texts_format(arena, "%s/parts", setup->data), 0700);
    (void)mkdir(texts_format(arena, "%s/parts/files", setup->data), 0700);
    text_replace(texts_format(arena, "%s/parts/files/restored", setup->data), "", arena);
}

void file_setup_publish_identity(const struct file_setup *setup, uint64_t identity,
                                 struct arena *arena)
{
    const char *link = texts_format(arena, "%s/parts/files.identity", setup->data);
    const char *draft = texts_format(arena, "%s.new", link);
    const char *text = texts_format(arena, "%016llx", (unsigned long long)identity);
    char current[32] = "";
    if (readlink(link, current, sizeof current - 1) > 0 && strcmp(current, text) == 0)
        return;

    (void)unlink(draft);
    if (symlink(text, draft) == 0)
        (void)rename(draft, link);
}
