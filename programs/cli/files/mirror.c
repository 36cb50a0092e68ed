#include "programs/cli/files/mirror.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#include "client/pawl_admin.h"
#include "programs/cli/files/local.h"
#include "programs/cli/files/setup.h"
#include "programs/common/draft/file_draft.h"
#include "programs/common/shell/print.h"
#include "proto/base/failpoint.h"
#include "proto/text/file_id.h"
#include "proto/text/files_credential.h"
#include "proto/text/json.h"
#include "runtime/file.h"

#define DRAFT_PREFIX ".tmp-"
#define LIST_NAME    ".list"
#define LIST_END     "entry %" PRId64 "\n"

enum { CHUNK_BYTES = 8 << 20, CLUSTER_DIGITS = 36, CLOCK_SKEW_S = 3600 };
enum { SCHEDULED_PREFIX_BYTES = sizeof "pawl-" - 1 + CLUSTER_DIGITS };
enum { PAGE_CREDENTIALS = 1000, CURSOR_BYTES = 256, LIST_BYTES_MAX = 1 << 30 };
enum { FREE_MIB_MIN = 256 }; /* a node rejects new work below 128 MiB */

struct walk {
    struct arena arena;
    const char *from, *to;
    /* `key` is NAME or NAMESPACE/NAME, below `from`. */
    enum pawl_error (*visit)(struct walk *walk, const char *key);
    int snapshot_fd; /* -1: none */
    uint64_t count, oldest_s;
    uint64_t size;      /* of the file that is being visited */
    struct buffer list; /* of the files that `to` has by now */
    struct pawl_diag *diag;
};

static enum pawl_error fail(struct walk *walk, const char *action, const char *path)
{
    return diag_fail(walk->diag, PAWL_E_IO, "cannot %s %s: %s", action, path, strerror(errno));
}

static char *path_join(const char *folder, const char *name, char out[PATH_MAX])
{
    if (snprintf(out, PATH_MAX, "%s%s%s", folder, folder[0] != '\0' ? "/" : "", name) >= PATH_MAX)
        out[0] = '\0';
    return out;
}

static bool has_prefix(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* ---- walking ---- */

static enum pawl_error folder_walk(struct walk *walk, const char *space, struct texts *spaces_out)
{
    char path[PATH_MAX], key[PATH_MAX];
    DIR *folder = opendir(path_join(walk->from, space, path));
    const struct dirent *entry;
    struct stat file;
    enum pawl_error error = PAWL_OK;
    if (folder == NULL)
        return fail(walk, "list", path);

    const int fd = dirfd(folder);
    assert(fd >= 0);
    for (errno = 0; error == PAWL_OK && (entry = readdir(folder)) != NULL; errno = 0) {
        const char *name = entry->d_name;
        if (fstatat(fd, name, &file, AT_SYMLINK_NOFOLLOW) != 0) {
            error = errno == ENOENT ? PAWL_OK : fail(walk, "read a file in", path);
            continue;
        }

        walk->size = (uint64_t)file.st_size;
        if (S_ISREG(file.st_mode))
            error = walk->visit(walk, path_join(space, name, key));
        else if (S_ISDIR(file.st_mode) && spaces_out != NULL &&
                 file_space_is_valid(bytes_string(name)))
            TEXTS_ADD(&walk->arena, spaces_out, "%s", name);
    }

    if (error == PAWL_OK && errno != 0)
        error = fail(walk, "list", path);
    closedir(folder);
    return error;
}

static enum pawl_error store_walk(struct walk *walk)
{
    struct texts spaces = {0};
    TRY(folder_walk(walk, "", &spaces));
    for (size_t i = 0; i < spaces.count; i++)
        TRY(folder_walk(walk, spaces.at[i], NULL));
    return PAWL_OK;
}

/* Drafts and the notes of sweeps belong to no backup. */
static bool is_lasting(const char *key)
{
    const char *name = strchr(key, '/');
    if (name == NULL)
        return has_prefix(key, ".store-");
    return strcmp(name + 1, ".key") == 0 || file_id_is_valid(bytes_string(name + 1));
}

/* ---- copying ---- */

/* The service does not run as root, and could not read what root has restored. */
static bool needs_owner_of(const char *folder, struct stat *folder_out)
{
    return geteuid() == 0 && stat(folder, folder_out) == 0;
}

static bool owner_inherit(const char *path)
{
    char copy[PATH_MAX];
    struct stat parent;
    return !needs_owner_of(dirname(path_join("", path, copy)), &parent) ||
           lchown(path, parent.st_uid, parent.st_gid) == 0 || errno == EPERM;
}

static enum pawl_error folder_make(struct walk *walk, const char *path)
{
    if (mkdir(path, 0700) != 0)
        return errno == EEXIST ? PAWL_OK : fail(walk, "create", path);
    return owner_inherit(path) ? PAWL_OK : fail(walk, "set the owner of", path);
}

/* Backups often share the node's disk, and their copies stay after a failure. */
static enum pawl_error room_check(struct walk *walk, const char *folder, uint64_t size)
{
    struct statvfs disk;
    if (statvfs(folder, &disk) != 0 || disk.f_blocks == 0 || /* some mounts report no size */
        (uint64_t)disk.f_bavail * disk.f_frsize >= size + ((uint64_t)FREE_MIB_MIN << 20))
        return PAWL_OK;
    return diag_fail(walk->diag, PAWL_E_IO,
                     "the stored files would leave less than %d MiB free on the disk of %s; no "
                     "backup was made; free some space, or use another disk",
                     FREE_MIB_MIN, walk->to);
}

static enum pawl_error draft_start(struct walk *walk, const char *folder, struct file_draft *draft)
{
    char prefix[PATH_MAX];
    struct stat parent;
    if (!file_draft_open(draft, path_join(folder, DRAFT_PREFIX, prefix), 0600, false))
        return fail(walk, "write to", folder);

    if (!needs_owner_of(folder, &parent) || fchown(draft->fd, parent.st_uid, parent.st_gid) == 0 ||
        errno == EPERM)
        return PAWL_OK;

    const enum pawl_error error = fail(walk, "set the owner of a file in", folder);
    file_draft_close(draft);
    return error;
}

/* Closes a draft, and either publishes or deletes it. */
static enum pawl_error draft_finish(struct walk *walk, struct file_draft *draft, bool is_written,
                                    const char *target)
{
    const bool is_published = is_written && file_draft_publish(draft, target);
    const enum pawl_error error = is_published ? PAWL_OK : fail(walk, "write", target);

    file_draft_close(draft);
    return error;
}

static enum pawl_error content_copy(struct walk *walk, int source, uint64_t size,
                                    const char *target)
{
    char copy[PATH_MAX];
    struct file_draft draft;
    const char *folder = dirname(path_join("", target, copy));
    TRY(folder_make(walk, walk->to));
    TRY(folder_make(walk, folder));
    if (walk->snapshot_fd >= 0)
        TRY(room_check(walk, folder, size));
    TRY(draft_start(walk, folder, &draft));

    ssize_t count;
    while ((count = sendfile(draft.fd, source, NULL, CHUNK_BYTES)) > 0)
        if (walk->snapshot_fd >= 0)
            (void)futimens(walk->snapshot_fd, NULL);
    FAILPOINT("backup-file-drafted");
    return draft_finish(walk, &draft, count == 0, target);
}

static bool is_complete(const char *path, uint64_t size)
{
    struct stat file;
    return lstat(path, &file) == 0 && (uint64_t)file.st_size >= size;
}

static void list_add(struct walk *walk, const char *key)
{
    char size[32];
    snprintf(size, sizeof size, "%" PRIu64 " ", walk->size);

    buffer_append(&walk->list, size, strlen(size));
    buffer_append(&walk->list, key, strlen(key));
    buffer_append(&walk->list, "\n", 1);
}

static enum pawl_error file_copy(struct walk *walk, const char *key)
{
    char source[PATH_MAX], target[PATH_MAX];
    struct pawl_diag reason = {0};
    uint64_t size;
    if (!is_lasting(key))
        return PAWL_OK;

    if (walk->count++ % 1000 == 0 && walk->snapshot_fd >= 0)
        (void)futimens(walk->snapshot_fd, NULL);
    if (is_complete(path_join(walk->to, key, target), walk->size) &&
        utimensat(AT_FDCWD, target, NULL, AT_SYMLINK_NOFOLLOW) == 0) {
        list_add(walk, key);
        return PAWL_OK;
    }

    const int fd = file_open_no_link(path_join(walk->from, key, source), &size, &reason);
    if (fd < 0 && access(source, F_OK) != 0 && errno == ENOENT)
        return PAWL_OK; /* it was deleted meanwhile */
    if (fd < 0)
        return diag_fail(walk->diag, PAWL_E_IO, "cannot read %s: %s", source, reason.text);

    const enum pawl_error error = content_copy(walk, fd, size, target);
    close(fd);
    if (error == PAWL_OK)
        list_add(walk, key);
    return error;
}

static enum pawl_error list_write(struct walk *walk, const char *path, int64_t index)
{
    const char *end = texts_format(&walk->arena, LIST_END, index);
    struct file_draft draft;
    buffer_append(&walk->list, end, strlen(end));
    if (walk->list.is_failed)
        return diag_fail(walk->diag, PAWL_E_NO_MEMORY, "no memory for the list of stored files");

    TRY(draft_start(walk, walk->to, &draft));
    errno = ENOSPC; /* a short write sets none */
    const bool is_written =
        write(draft.fd, walk->list.data, walk->list.size) == (ssize_t)walk->list.size;
    return draft_finish(walk, &draft, is_written, path);
}

/* Writes no list if `list_path` is NULL. */
static enum pawl_error store_copy(struct walk *walk, const char *list_path, int64_t index)
{
    walk->visit = file_copy;
    walk->list.limit = LIST_BYTES_MAX;
    TRY(store_walk(walk));
    if (walk->count == 0)
        return PAWL_OK;
    if (list_path != NULL)
        TRY(list_write(walk, list_path, index));

    /* The contents are durable, but not yet their names. */
    const int fd = open(walk->to, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const enum pawl_error error =
        fd >= 0 && syncfs(fd) == 0 ? PAWL_OK : fail(walk, "flush", walk->to);
    if (fd >= 0)
        close(fd);
    return error;
}

/* ---- backups ---- */

/* Returns the time in the name of a scheduled backup, or 0 for any other name. */
static uint64_t scheduled_time(const char *name)
{
    struct id128 cluster;
    struct tm civil = {0};
    if (!has_prefix(name, "pawl-") || strlen(name) <= SCHEDULED_PREFIX_BYTES ||
        !id128_parse(bytes_of(name + strlen("pawl-"), CLUSTER_DIGITS), &cluster) ||
        strptime(name + SCHEDULED_PREFIX_BYTES, "-%Y%m%dT%H%M%SZ-", &civil) == NULL)
        return 0;
    return (uint64_t)timegm(&civil);
}

static const char *name_of(const char *path)
{
    return strrchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path;
}

bool mirror_is_scheduled(const char *backup)
{
    return scheduled_time(name_of(backup)) != 0;
}

static const char *mirror_path(struct arena *arena, const char *backup)
{
    const char *name = name_of(backup);
    const size_t size = scheduled_time(name) != 0 ? (size_t)(name - backup) + SCHEDULED_PREFIX_BYTES
                                                  : strlen(backup);
    return texts_format(arena, "%.*s.files", (int)size, backup);
}

/* A shared folder has a list for each backup, which is pruned like a copy. */
static const char *list_path_of(struct arena *arena, const char *backup, int64_t index)
{
    const char *folder = mirror_path(arena, backup);
    if (!mirror_is_scheduled(backup))
        return texts_format(arena, "%s/" LIST_NAME, folder);
    return texts_format(arena, "%s/" LIST_NAME "-%" PRId64, folder, index);
}

static enum pawl_error copy_prune(struct walk *walk, const char *key)
{
    char path[PATH_MAX];
    struct stat file;
    if (lstat(path_join(walk->from, key, path), &file) == 0 &&
        (uint64_t)file.st_mtime + CLOCK_SKEW_S < walk->oldest_s)
        (void)unlink(path);
    return PAWL_OK;
}

/* A failure only keeps copies for longer. */
static void mirror_prune(struct walk *walk, const char *backup)
{
    const char *name = name_of(backup);
    walk->oldest_s = scheduled_time(name);
    DIR *folder =
        walk->oldest_s != 0 ? opendir(dirname(texts_format(&walk->arena, "%s", backup))) : NULL;
    if (folder == NULL)
        return;

    const struct dirent *entry;
    for (errno = 0; (entry = readdir(folder)) != NULL; errno = 0) {
        const uint64_t time_s = scheduled_time(entry->d_name);
        if (time_s != 0 && time_s < walk->oldest_s &&
            strncmp(entry->d_name, name, SCHEDULED_PREFIX_BYTES) == 0)
            walk->oldest_s = time_s;
    }
    const bool is_listed = errno == 0;
    closedir(folder);

    walk->from = walk->to;
    walk->visit = copy_prune;
    if (is_listed)
        (void)store_walk(walk);
}

/* Sets `from` to the directory of the local store, or leaves it NULL if there is none. */
static enum pawl_error store_find(const struct arguments *arguments, struct walk *walk)
{
    const char *text = local_files_find(arguments, &walk->arena);
    struct buffer value = {0};
    char identity[64] = "";
    if (text == NULL || json_read(bytes_string(text), NULL, &value, NULL) != PAWL_OK) {
        buffer_done(&value);
        walk->from = text;
        return PAWL_OK;
    }

    const struct bytes settings = arena_copy(&walk->arena, buffer_bytes(&value));
    buffer_done(&value);
    memory_require(settings.data != NULL);

    const struct bytes directory = value_map_string(settings, BYTES_LITERAL("directory"));
    const struct bytes link = value_map_string(settings, BYTES_LITERAL("identity"));
    if (directory.size == 0 || member_of(settings, "s3").size > 0)
        return PAWL_OK;
    const char *store =
        texts_format(&walk->arena, "%.*s", (int)directory.size, (const char *)directory.data);
    if (link.size == 0) {
        walk->from = access(store, F_OK) == 0 || errno != ENOENT ? store : NULL;
        return PAWL_OK;
    }

    /* Without a recorded identity, nothing can have been stored. */
    const char *link_path =
        texts_format(&walk->arena, "%.*s", (int)link.size, (const char *)link.data);
    if (readlink(link_path, identity, sizeof identity - 1) <= 0)
        return PAWL_OK;
    if (access(texts_format(&walk->arena, "%s/.store-%s", store, identity), F_OK) != 0)
        return diag_fail(walk->diag, PAWL_E_IO,
                         "%s is not the file store of this cluster, so the backup would lack its "
                         "files; nothing was written; mount the store",
                         store);
    walk->from = store;
    return PAWL_OK;
}

enum pawl_error mirror_update(const struct arguments *arguments, const char *backup, int64_t index,
                              int snapshot_fd, struct pawl_diag *diag)
{
    struct walk walk = {.snapshot_fd = snapshot_fd, .diag = diag};
    walk.to = mirror_path(&walk.arena, backup);
    enum pawl_error error = store_find(arguments, &walk);
    if (error == PAWL_OK && walk.from != NULL)
        error = store_copy(&walk, list_path_of(&walk.arena, backup, index), index);
    buffer_done(&walk.list);

    walk.diag = NULL;
    if (error == PAWL_OK && walk.from != NULL)
        mirror_prune(&walk, backup);
    arena_done(&walk.arena);
    return error;
}

static enum pawl_error file_count(struct walk *walk, const char *key)
{
    walk->count += file_id_is_valid(bytes_string(name_of(key)));
    return PAWL_OK;
}

static bool cluster_has_files(struct pawl *pawl)
{
    char after[CURSOR_BYTES] = "";
    bool has_files = false;
    do {
        const struct pawl_list list = {.size = sizeof list,
                                       .limit = PAGE_CREDENTIALS,
                                       .after = after[0] != '\0' ? after : NULL,
                                       .after_bytes = strlen(after)};
        struct pawl_answer *answer = NULL;
        struct pawl_diag ignored = {0};
        struct bytes page = {NULL, 0}, credential;
        const char *next = NULL;
        if (pawl_credential_list(pawl, &list, &answer, &ignored) == PAWL_OK) {
            page.data = pawl_answer_msgpack(answer, &page.size);
            next = pawl_answer_text(answer, "next");
            EACH_ELEMENT (credential, member_of(page, "credentials"))
                has_files |= bytes_have_prefix(value_map_string(credential, BYTES_LITERAL("name")),
                                               BYTES_LITERAL(FILES_CREDENTIAL_PREFIX));
        }

        snprintf(after, sizeof after, "%s", next != NULL ? next : "");
        pawl_answer_free(answer);
    } while (!has_files && after[0] != '\0');
    return has_files;
}

void mirror_warn_of_remote(const struct arguments *arguments, struct pawl *pawl)
{
    struct arena arena = {0};
    if (local_files_find(arguments, &arena) == NULL && cluster_has_files(pawl))
        fprintf(stderr, "warning: this backup does not contain the stored files; copy the file "
                        "store too, or take the backup with a node's socket as the connection\n");
    arena_done(&arena);
}

void mirror_warn_of_stream(const struct arguments *arguments)
{
    struct walk walk = {.visit = file_count};
    if (store_find(arguments, &walk) == PAWL_OK && walk.from != NULL &&
        store_walk(&walk) == PAWL_OK && walk.count > 0)
        fprintf(stderr, "warning: a stream does not contain the stored files; copy %s too\n",
                walk.from);
    arena_done(&walk.arena);
}

/* ---- verifying ---- */

/* Returns whether the backup has a folder. Streams and remote backups have none, and their files
 * can be safe elsewhere, so that is no error. */
static bool folder_find(struct walk *walk, const char *backup)
{
    walk->from = mirror_path(&walk->arena, backup);
    return access(walk->from, F_OK) == 0 || errno != ENOENT;
}

static bool uses_files(struct bytes summary)
{
    return value_map_is_true(summary, BYTES_LITERAL("usesFiles"));
}

static void absence_warn(const struct walk *walk, const char *backup)
{
    const bool is_stream = strcmp(backup, "-") == 0;
    fprintf(stderr,
            "warning: this backup does not contain the cluster's stored files, because %s %s; "
            "unless the file store still has them, copy them there before you start a restored "
            "node\n",
            is_stream ? "it" : walk->from, is_stream ? "is a stream" : "does not exist");
}

/* `lines` is a list without its last line. */
static enum pawl_error listed_check(struct walk *walk, char *lines, const char *store)
{
    const char *example = NULL;
    uint64_t count = 0, missing_count = 0;
    char path[PATH_MAX], *rest = NULL, *key;

    for (char *line = strtok_r(lines, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        const uint64_t size = strtoull(line, &key, 10);
        key += strspn(key, " ");
        count++;
        if (!is_complete(path_join(store, key, path), size)) {
            missing_count++;
            example = key;
        }
    }

    if (example == NULL)
        return PAWL_OK;
    return diag_fail(walk->diag, PAWL_E_CORRUPT,
                     "%" PRIu64 " of the backup's %" PRIu64
                     " files are missing or truncated, such as %s",
                     missing_count, count, example);
}

/* Checks that `store` has every file in the backup's list. */
static enum pawl_error list_check(struct walk *walk, const char *backup, struct bytes summary,
                                  const char *store)
{
    struct buffer list = {.limit = LIST_BYTES_MAX};
    struct pawl_diag ignored = {0};
    int64_t index = 0;
    (void)value_integer(member_of(summary, "entry"), &index);

    const char *path = list_path_of(&walk->arena, backup, index);
    const char *end = texts_format(&walk->arena, LIST_END, index);
    const size_t end_size = strlen(end);
    const bool has_list = file_read(path, LIST_BYTES_MAX, &list, &ignored) == PAWL_OK &&
                          list.size >= end_size &&
                          memcmp(list.data + list.size - end_size, end, end_size) == 0;

    enum pawl_error error = PAWL_OK;
    if (has_list) {
        list.data[list.size - end_size] = '\0';
        error = listed_check(walk, (char *)list.data, store);
    } else {
        fprintf(stderr,
                "warning: stored files may be missing, because %s cannot be read or is not this "
                "backup's list; copy its folder again, including the names that start with a dot\n",
                path);
    }
    buffer_done(&list);
    return error;
}

enum pawl_error mirror_verify(const struct arguments *arguments, struct bytes summary,
                              struct pawl_diag *diag)
{
    const char *backup = arguments->words[0];
    struct walk walk = {.diag = diag};
    enum pawl_error error = PAWL_OK;

    if (folder_find(&walk, backup))
        error = list_check(&walk, backup, summary, walk.from);
    else if (uses_files(summary))
        absence_warn(&walk, backup);
    arena_done(&walk.arena);
    return error;
}

/* ---- restoring ---- */

static enum pawl_error target_find(const struct arguments *arguments, struct walk *walk)
{
    const char *config = arguments->values[OPTION_CONFIG];
    struct file_setup setup = {.data = arguments->values[OPTION_DATA]};
    struct document document = {0};
    if (config != NULL)
        TRY(document_read(config, &walk->arena, &document, walk->diag));

    const char *base = dirname(texts_format(&walk->arena, "%s", config != NULL ? config : ""));
    file_setup_make(&setup, &walk->arena, member_of(document.root, "files"), base, false, 1);
    walk->to = setup.directory;
    if (setup.place == FILES_BUCKET)
        return diag_fail(walk->diag, PAWL_E_UNSUPPORTED, "the new store is a bucket");
    return setup.place == FILES_SHARED && access(walk->to, F_OK) != 0 ? fail(walk, "find", walk->to)
                                                                      : PAWL_OK;
}

static enum pawl_error files_restore(const struct arguments *arguments, struct bytes summary,
                                     struct walk *walk)
{
    const char *backup = arguments->words[0];
    if (!folder_find(walk, backup)) {
        /* No backup contains a bucket. */
        if (uses_files(summary) && target_find(arguments, walk) != PAWL_E_UNSUPPORTED)
            absence_warn(walk, backup);
        return PAWL_OK;
    }

    TRY(target_find(arguments, walk));
    TRY(store_copy(walk, NULL, 0));

    /* A shared store that has survived can have what the folder is missing. */
    TRY(list_check(walk, backup, summary, walk->to));
    if (!wants_json(arguments))
        printf("files: restored from %s to %s\n", walk->from, walk->to);
    return PAWL_OK;
}

enum pawl_error mirror_restore(const struct arguments *arguments, struct bytes summary,
                               struct pawl_diag *diag)
{
    struct pawl_diag why = {0};
    struct walk walk = {.snapshot_fd = -1, .diag = &why};
    enum pawl_error error = files_restore(arguments, summary, &walk);

    if (error == PAWL_E_CORRUPT)
        error = diag_fail(diag, error,
                          "the node is restored, but %s; repair the folder, and repeat with --once",
                          why.text);
    else if (error != PAWL_OK)
        error = diag_fail(diag, PAWL_E_IO,
                          "the node is restored, but not its files: %s; copy the contents of %s "
                          "into the file store before you start the node",
                          why.text, walk.from);
    buffer_done(&walk.list);
    arena_done(&walk.arena);
    return error;
}
