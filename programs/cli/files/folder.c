#include "programs/cli/files/folder.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <sodium.h>
#include <stdio.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "programs/cli/process/texts.h"
#include "programs/common/draft/file_draft.h"
#include "proto/base/failpoint.h"
#include "proto/text/file_id.h"
#include "runtime/bounded.h"
#include "runtime/file.h"

#define DRAFT_PREFIX ".tmp-"
#define SUM_SUFFIX   ".sum"

enum { CHUNK_BYTES = 8 << 20 };
enum { FREE_MIB_MIN = 256 }; /* a node rejects new work below 128 MiB */

static enum pawl_error fail(struct walk *walk, const char *action, const char *path)
{
    return diag_fail(walk->diag, PAWL_E_IO, "cannot %s %s: %s", action, path, strerror(errno));
}

char *folder_join(const char *folder, const char *key, char out[PATH_MAX])
{
    if (snprintf(out, PATH_MAX, "%s%s%s", folder, folder[0] != '\0' ? "/" : "", key) >= PATH_MAX)
        out[0] = '\0';
    return out;
}

void walk_done(struct walk *walk)
{
    buffer_done(&walk->list);
    buffer_done(&walk->erased);
    arena_done(&walk->arena);
}

/* ---- walking ---- */

static enum pawl_error space_walk(struct walk *walk, const char *space, struct texts *spaces_out)
{
    char path[PATH_MAX], key[PATH_MAX];
    DIR *folder = opendir(folder_join(walk->from, space, path));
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

        bounded_extend();
        walk->size = (uint64_t)file.st_size;
        if (S_ISREG(file.st_mode))
            error = walk->visit(walk, folder_join(space, name, key));
        else if (S_ISDIR(file.st_mode) && spaces_out != NULL &&
                 file_space_is_valid(bytes_string(name)))
            TEXTS_ADD(&walk->arena, spaces_out, "%s", name);
    }

    if (error == PAWL_OK && errno != 0)
        error = fail(walk, "list", path);
    closedir(folder);
    return error;
}

enum pawl_error folder_walk(struct walk *walk)
{
    struct texts spaces = {0};
    TRY(space_walk(walk, "", &spaces));
    for (size_t i = 0; i < spaces.count; i++)
        TRY(space_walk(walk, spaces.at[i], NULL));
    return PAWL_OK;
}

static bool is_space_key(const char *key)
{
    const char *name = strchr(key, '/');
    return name != NULL && strcmp(name, "/.key") == 0;
}

bool folder_is_mark(const char *key)
{
    return bytes_have_prefix(bytes_string(key), BYTES_LITERAL(FOLDER_MARK_PREFIX));
}

/* Drafts and the notes of sweeps belong to no backup. */
static bool is_lasting(const char *key)
{
    const char *name = strchr(key, '/');
    if (name == NULL)
        return folder_is_mark(key);
    return is_space_key(key) || file_id_is_valid(bytes_string(name + 1));
}

/* These notes are copied but not listed, because a restore by 0.5.0 would miss them. */
static bool is_about_erasures(const char *key)
{
    const struct bytes name = bytes_string(strchr(key, '/'));
    return bytes_have_prefix(name, BYTES_LITERAL("/" FILE_ERASED_PREFIX)) ||
           bytes_equal(name, BYTES_LITERAL("/" FILE_ERASURES_MARK));
}

bool folder_is_backed_up(const char *key)
{
    const char *slash = strchr(key, '/');
    if (slash != NULL && (strchr(slash + 1, '/') != NULL ||
                          !file_space_is_valid(bytes_of(key, (size_t)(slash - key)))))
        return false;
    return is_lasting(key) || is_about_erasures(key);
}

static void list_add(struct walk *walk, const char *key)
{
    if (!is_lasting(key))
        return;

    char size[32];
    snprintf(size, sizeof size, "%" PRIu64 " ", walk->size);

    buffer_append(&walk->list, size, strlen(size));
    buffer_append(&walk->list, key, strlen(key));
    buffer_append(&walk->list, "\n", 1);
}

/* ---- contents ---- */

/* Reads the file from its start, and leaves its position unchanged. */
static bool content_hash(int fd, uint8_t hash_out[FILE_HASH_BYTES])
{
    crypto_hash_sha256_state state;
    uint8_t chunk[64 << 10];
    ssize_t count;
    (void)crypto_hash_sha256_init(&state);
    for (off_t at = 0; (count = pread(fd, chunk, sizeof chunk, at)) > 0; at += count) {
        (void)crypto_hash_sha256_update(&state, chunk, (size_t)count);
        bounded_extend();
    }

    (void)crypto_hash_sha256_final(&state, hash_out);
    return count == 0;
}

static char *sum_path(const char *folder, const char *key, char out[PATH_MAX])
{
    if (snprintf(out, PATH_MAX, "%s/%s" SUM_SUFFIX, folder, key) >= PATH_MAX)
        out[0] = '\0';
    return out;
}

static bool sum_equals(const char *path, const uint8_t hash[FILE_HASH_BYTES])
{
    struct pawl_diag ignored = {0};
    struct buffer sum = {0};
    const bool is_equal = file_read_regular(path, "checksum", &sum, &ignored) == PAWL_OK &&
                          bytes_equal(buffer_bytes(&sum), bytes_of(hash, FILE_HASH_BYTES));
    buffer_done(&sum);
    return is_equal;
}

static bool content_fits(int fd, const char *folder, const char *key)
{
    char sum[PATH_MAX];
    uint8_t hash[FILE_HASH_BYTES];
    struct bytes space, id;
    if (file_path_split(bytes_string(key), &space, &id))
        return content_hash(fd, hash) && file_id_fits_content(id, hash);

    /* Only the name of a store's mark counts. Stores and the backups of 0.5.0 have no checksums. */
    if (!is_space_key(key) || access(sum_path(folder, key, sum), F_OK) != 0)
        return true;
    return content_hash(fd, hash) && sum_equals(sum, hash);
}

bool folder_has_intact(const char *folder, const char *key, uint64_t size)
{
    char path[PATH_MAX];
    struct pawl_diag ignored = {0};
    struct bytes space, id;
    uint64_t found_size;
    const int fd = file_open_no_link(folder_join(folder, key, path), &found_size, &ignored);
    if (fd < 0)
        return false;

    const bool has_id = file_path_split(bytes_string(key), &space, &id);
    const bool is_intact = (has_id || found_size >= size) && content_fits(fd, folder, key);
    close(fd);
    return is_intact;
}

enum file_origin folder_origin_of(const char *folder, const char *key, struct bytes sha256)
{
    char path[PATH_MAX];
    uint8_t hash[FILE_HASH_BYTES];
    struct bytes space, id;
    if (sha256.size != 2 * sizeof hash || !file_path_split(bytes_string(key), &space, &id) ||
        sodium_hex2bin(hash, sizeof hash, (const char *)sha256.data, sha256.size, NULL, NULL,
                       NULL) != 0 ||
        snprintf(path, sizeof path, "%s/%.*s/.key", folder, (int)space.size, key) >= PATH_MAX)
        return ORIGIN_UNKNOWN;

    struct pawl_diag ignored = {0};
    struct buffer space_key = {0};
    enum file_origin origin = ORIGIN_UNKNOWN;
    if (file_read_regular(path, "key", &space_key, &ignored) == PAWL_OK &&
        space_key.size == FILE_KEY_BYTES)
        origin = file_id_fits_key(id, space_key.data, space, hash) ? ORIGIN_THIS_STORE
                                                                   : ORIGIN_OTHER_STORE;
    buffer_done(&space_key);
    return origin;
}

/* ---- deleted files ---- */

/* Returns whether the namespace of the file `key` has the note. */
static bool has_note(const char *folder, const char *key, const char *name, const char *suffix)
{
    char path[PATH_MAX];
    const int space_size = (int)strcspn(key, "/");
    return snprintf(path, sizeof path, "%s/%.*s/%s%s", folder, space_size, key, name, suffix) <
               PATH_MAX &&
           access(path, F_OK) == 0;
}

bool folder_has_erased(const char *folder, const char *key)
{
    const char *slash = strchr(key, '/');
    return slash != NULL && has_note(folder, key, FILE_ERASED_PREFIX, slash + 1);
}

bool folder_records_erasures(const char *folder, const char *key)
{
    return has_note(folder, key, FILE_ERASURES_MARK, "");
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
    return !needs_owner_of(dirname(folder_join("", path, copy)), &parent) ||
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
                     "the stored files would leave less than %d MiB free on the disk of %s; "
                     "free some space, or use another disk",
                     FREE_MIB_MIN, walk->to);
}

static enum pawl_error draft_start(struct walk *walk, const char *folder, struct file_draft *draft)
{
    char prefix[PATH_MAX];
    struct stat parent;
    if (!file_draft_open(draft, folder_join(folder, DRAFT_PREFIX, prefix), 0600, false))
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

static enum pawl_error content_write(struct walk *walk, struct bytes content, const char *target)
{
    char copy[PATH_MAX];
    struct file_draft draft;
    TRY(draft_start(walk, dirname(folder_join("", target, copy)), &draft));

    errno = ENOSPC; /* a short write sets none */
    const bool is_written = write(draft.fd, content.data, content.size) == (ssize_t)content.size;
    return draft_finish(walk, &draft, is_written, target);
}

enum pawl_error folder_create(struct walk *walk, const char *key, struct bytes content)
{
    char target[PATH_MAX], copy[PATH_MAX];
    if (access(folder_join(walk->to, key, target), F_OK) == 0)
        return PAWL_OK;

    TRY(folder_make(walk, walk->to));
    TRY(folder_make(walk, dirname(folder_join("", target, copy))));
    return content_write(walk, content, target);
}

static enum pawl_error content_copy(struct walk *walk, int source, uint64_t size,
                                    const char *target)
{
    char copy[PATH_MAX];
    struct file_draft draft;
    const char *folder = dirname(folder_join("", target, copy));
    TRY(folder_make(walk, walk->to));
    TRY(folder_make(walk, folder));
    if (walk->snapshot_fd >= 0)
        TRY(room_check(walk, folder, size));
    TRY(draft_start(walk, folder, &draft));

    /* One long flush at the end would look like a mount that hangs. */
    ssize_t count;
    while ((count = sendfile(draft.fd, source, NULL, CHUNK_BYTES)) > 0 &&
           (count < CHUNK_BYTES || fdatasync(draft.fd) == 0)) {
        bounded_extend();
        if (walk->snapshot_fd >= 0)
            (void)futimens(walk->snapshot_fd, NULL);
    }

    FAILPOINT("backup-file-drafted");
    return draft_finish(walk, &draft, count == 0, target);
}

static bool copy_renew(const struct walk *walk, const char *key, const char *target)
{
    struct stat file;
    const bool is_there = walk->trusts_copies
                              ? lstat(target, &file) == 0 && (uint64_t)file.st_size >= walk->size
                              : folder_has_intact(walk->to, key, walk->size);
    return is_there && utimensat(AT_FDCWD, target, NULL, AT_SYMLINK_NOFOLLOW) == 0;
}

static enum pawl_error space_key_copy(struct walk *walk, int source, const char *key,
                                      const char *target)
{
    char sum[PATH_MAX];
    uint8_t hash[FILE_HASH_BYTES];
    if (!content_hash(source, hash))
        return fail(walk, "read", key);

    if (sum_equals(sum_path(walk->to, key, sum), hash) && folder_has_intact(walk->to, key, 0) &&
        copy_renew(walk, key, target) && utimensat(AT_FDCWD, sum, NULL, AT_SYMLINK_NOFOLLOW) == 0)
        return PAWL_OK;

    /* An interruption must not leave a new key beside the checksum of the old one. */
    (void)unlink(sum);
    TRY(content_copy(walk, source, FILE_KEY_BYTES, target));
    return content_write(walk, bytes_of(hash, sizeof hash), sum);
}

/* With a common key, the original would take a file of the copy for one that it has lost. */
static enum pawl_error space_key_generate(struct walk *walk, const char *key)
{
    uint8_t random[FILE_KEY_BYTES];
    randombytes_buf(random, sizeof random);
    return folder_create(walk, key, bytes_of(random, sizeof random));
}

static void progress_note(struct walk *walk)
{
    if (walk->count++ % 1000 == 0 && walk->snapshot_fd >= 0)
        (void)futimens(walk->snapshot_fd, NULL);
}

static void erasure_note(struct walk *walk, const char *key)
{
    const char *note = strstr(key, "/" FILE_ERASED_PREFIX);
    if (note == NULL)
        return;

    const char *id = note + strlen("/" FILE_ERASED_PREFIX);
    walk->erased.limit = FOLDER_LIST_BYTES_MAX;
    buffer_append(&walk->erased, key, (size_t)(note + 1 - key));
    buffer_append(&walk->erased, id, strlen(id) + 1);
}

int folder_open(struct walk *walk, const char *key, uint64_t *size_out)
{
    char source[PATH_MAX];
    struct pawl_diag reason = {0};
    const int fd = file_open_no_link(folder_join(walk->from, key, source), size_out, &reason);
    if (fd < 0) {
        if (access(source, F_OK) == 0 || errno != ENOENT) /* or it was deleted meanwhile */
            (void)diag_fail(&walk->skipped, PAWL_E_IO, "cannot read %s: %s", source, reason.text);
        return -1;
    }

    if (!content_fits(fd, walk->from, key)) {
        (void)diag_fail(&walk->skipped, PAWL_E_CORRUPT,
                        "the stored file %s is corrupt; store it again, or delete it with pawl "
                        "file rm --force",
                        key);
        close(fd);
        return -1;
    }
    walk->list.limit = FOLDER_LIST_BYTES_MAX;
    list_add(walk, key);
    return fd;
}

static bool is_kept_from_staging(const struct walk *walk, const char *key)
{
    return walk->is_for_staging && (folder_is_mark(key) || is_space_key(key));
}

static enum pawl_error file_copy(struct walk *walk, const char *key)
{
    char target[PATH_MAX];
    uint64_t size;
    erasure_note(walk, key);
    if (!folder_is_backed_up(key))
        return PAWL_OK;

    if (is_kept_from_staging(walk, key)) {
        list_add(walk, key);
        return is_space_key(key) ? space_key_generate(walk, key) : PAWL_OK;
    }

    /* A key of another size is not in use, and must not replace a good copy. */
    const bool needs_sum =
        walk->snapshot_fd >= 0 && is_space_key(key) && walk->size == FILE_KEY_BYTES;
    folder_join(walk->to, key, target);
    progress_note(walk);
    if (!needs_sum && copy_renew(walk, key, target)) {
        list_add(walk, key);
        return PAWL_OK;
    }

    const int fd = folder_open(walk, key, &size);
    if (fd < 0)
        return PAWL_OK;

    const enum pawl_error error =
        needs_sum ? space_key_copy(walk, fd, key, target) : content_copy(walk, fd, size, target);
    close(fd);
    return error;
}

enum pawl_error folder_receive(struct walk *walk, const char *key, uint64_t size,
                               folder_source *source, void *user, bool *is_intact_out)
{
    char target[PATH_MAX], copy[PATH_MAX];
    struct file_draft draft;
    assert(folder_is_backed_up(key));

    walk->size = size;
    folder_join(walk->to, key, target);
    if (is_kept_from_staging(walk, key)) {
        TRY(source(user, -1, is_intact_out));
        return is_space_key(key) ? space_key_generate(walk, key) : PAWL_OK;
    }
    if (copy_renew(walk, key, target))
        return source(user, -1, is_intact_out);

    const char *folder = dirname(folder_join("", target, copy));
    TRY(folder_make(walk, walk->to));
    TRY(folder_make(walk, folder));
    TRY(draft_start(walk, folder, &draft));
    const enum pawl_error error = source(user, draft.fd, is_intact_out);
    if (error == PAWL_OK && *is_intact_out)
        return draft_finish(walk, &draft, true, target);

    file_draft_close(&draft);
    return error;
}

enum pawl_error folder_copy(struct walk *walk)
{
    walk->visit = file_copy;
    walk->list.limit = FOLDER_LIST_BYTES_MAX;
    return folder_walk(walk);
}

bool folder_keep_copy(struct walk *walk, const char *key)
{
    char target[PATH_MAX];
    struct stat file;
    if (lstat(folder_join(walk->to, key, target), &file) != 0)
        return false;

    progress_note(walk);
    walk->size = (uint64_t)file.st_size;
    if (!copy_renew(walk, key, target))
        return false;

    walk->list.limit = FOLDER_LIST_BYTES_MAX;
    list_add(walk, key);
    return true;
}

enum pawl_error folder_write_list(struct walk *walk, const char *path)
{
    if (walk->list.is_failed)
        return diag_fail(walk->diag, PAWL_E_NO_MEMORY, "no memory for the list of stored files");
    return content_write(walk, buffer_bytes(&walk->list), path);
}

/* The contents are durable already, but not their names. */
enum pawl_error folder_flush(struct walk *walk)
{
    const int fd = open(walk->to, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const enum pawl_error error =
        fd >= 0 && syncfs(fd) == 0 ? PAWL_OK : fail(walk, "flush", walk->to);
    if (fd >= 0)
        close(fd);
    return error;
}
