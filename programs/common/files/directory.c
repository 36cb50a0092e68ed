/* A store in a directory. Scripts can write to the folder of their namespace, so no link in it is
 * followed. The directory itself is never created, because it may be a mount that is missing. */
#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/common/files/backend.h"
#include "proto/text/file_id.h"
#include "runtime/file.h"

static enum pawl_error fail(struct pawl_diag *diag, const char *action, const char *path)
{
    const bool is_full = errno == ENOSPC || errno == EDQUOT;
    return diag_fail(diag, is_full ? PAWL_E_DISK_FULL : PAWL_E_NOT_READY,
                     "the file store cannot %s %s: %s", action, path, strerror(errno));
}

static char *path_of(const struct file_location *location, const char *key, char out[PATH_MAX])
{
    snprintf(out, PATH_MAX, "%s/%s", location->directory, key);
    return out;
}

static enum pawl_error parent_sync(const char *path, struct pawl_diag *diag)
{
    char copy[PATH_MAX];
    snprintf(copy, sizeof copy, "%s", path);
    const int fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const enum pawl_error error = fd >= 0 && fsync(fd) == 0 ? PAWL_OK : fail(diag, "flush", path);
    if (fd >= 0)
        close(fd);
    return error;
}

/* The service does not run as root, and could not read what a command of root has stored. */
static bool owner_inherit(const struct file_location *location, const char *path)
{
    struct stat top;
    return geteuid() != 0 || stat(location->directory, &top) != 0 || top.st_uid == 0 ||
           lchown(path, top.st_uid, top.st_gid) == 0 || errno == EPERM;
}

/* ---- reading ---- */

static enum pawl_error object_open(const struct file_location *location, const char *key,
                                   struct object_source *source, struct pawl_diag *diag)
{
    char path[PATH_MAX];
    struct pawl_diag reason = {0};
    struct stat file;
    if (lstat(path_of(location, key, path), &file) != 0)
        return errno == ENOENT && stat(location->directory, &file) == 0
                   ? PAWL_E_NOT_FOUND
                   : fail(diag, "read", location->directory);
    if (!S_ISREG(file.st_mode))
        return PAWL_E_NOT_FOUND;
    if (source == NULL)
        return PAWL_OK;

    source->fd = file_open_no_link(path, &source->size, &reason);
    return source->fd >= 0 ? PAWL_OK
                           : diag_fail(diag, PAWL_E_NOT_READY, "the file store cannot read %s: %s",
                                       path, reason.text);
}

static enum pawl_error object_read(const struct file_location *location,
                                   struct object_source *source, uint64_t offset, void *data,
                                   size_t capacity, size_t *size_out, struct pawl_diag *diag)
{
    const ssize_t count = TEMP_FAILURE_RETRY(pread(source->fd, data, capacity, (off_t)offset));
    (void)location;
    if (count == 0)
        errno = ENODATA;
    if (count <= 0)
        return fail(diag, "read", source->key);

    *size_out = (size_t)count;
    return PAWL_OK;
}

static void object_close(struct object_source *source)
{
    if (source->fd >= 0)
        close(source->fd);
}

/* ---- writing ---- */

static enum pawl_error draft_open(const struct file_location *location, const char *space,
                                  struct object_draft *draft, struct pawl_diag *diag)
{
    char folder[PATH_MAX];
    if (access(path_of(location, space, folder), F_OK) != 0) {
        if ((mkdir(folder, 0700) != 0 && errno != EEXIST) || !owner_inherit(location, folder))
            return fail(diag, "create", folder);
        TRY(parent_sync(folder, diag));
    }

    snprintf(draft->path, sizeof draft->path, "%s/%s/" TEMPORARY_PREFIX "XXXXXX",
             location->directory, space);
    draft->fd = mkostemp(draft->path, O_CLOEXEC);
    if (draft->fd < 0)
        draft->path[0] = '\0';
    return draft->fd >= 0 && owner_inherit(location, draft->path) ? PAWL_OK
                                                                  : fail(diag, "write to", folder);
}

enum pawl_error directory_append(struct object_draft *draft, struct bytes data,
                                 struct pawl_diag *diag)
{
    for (size_t done = 0; done < data.size;) {
        const ssize_t count =
            TEMP_FAILURE_RETRY(write(draft->fd, data.data + done, data.size - done));
        if (count < 0)
            return diag_fail(
                diag, errno == ENOSPC || errno == EDQUOT ? PAWL_E_DISK_FULL : PAWL_E_NOT_READY,
                "the file store cannot write: %s", strerror(errno));
        done += (size_t)count;
    }
    draft->size += data.size;
    return PAWL_OK;
}

void directory_discard(struct object_draft *draft)
{
    if (draft->path[0] != '\0')
        (void)unlink(draft->path);
    if (draft->fd >= 0)
        close(draft->fd);
}

/* Replacing a file with equal bytes renews its age, and repairs it if it was corrupt. */
static enum pawl_error draft_publish(const struct file_location *location,
                                     struct object_draft *draft, const char *key,
                                     struct pawl_diag *diag)
{
    char path[PATH_MAX];
    path_of(location, key, path);
    if (fsync(draft->fd) != 0 || rename(draft->path, path) != 0)
        return fail(diag, "write", path);

    draft->path[0] = '\0';
    return parent_sync(path, diag);
}

/* ---- upkeep ---- */

static enum pawl_error object_remove(const struct file_location *location, const char *key,
                                     uint64_t until_s, struct pawl_diag *diag)
{
    char path[PATH_MAX], aside[PATH_MAX + 32];
    struct stat file;
    if (lstat(path_of(location, key, path), &file) != 0)
        return errno == ENOENT ? PAWL_E_NOT_FOUND : fail(diag, "delete", path);
    if ((uint64_t)file.st_mtime > until_s)
        return PAWL_E_CONFLICT;

    /* A writer may replace the file at this very moment. Under another name it no longer can. */
    const char *name = strrchr(path, '/') + 1;
    snprintf(aside, sizeof aside, "%.*s" TEMPORARY_PREFIX "%s", (int)(name - path), path, name);
    if (rename(path, aside) != 0)
        return errno == ENOENT ? PAWL_E_NOT_FOUND : fail(diag, "delete", path);
    if (lstat(aside, &file) == 0 && (uint64_t)file.st_mtime > until_s)
        return rename(aside, path) == 0 ? PAWL_E_CONFLICT : fail(diag, "keep", path);
    return unlink(aside) == 0 || errno == ENOENT ? PAWL_OK : fail(diag, "delete", path);
}

struct listing {
    const struct file_location *location;
    object_visitor visit;
    void *user;
    struct buffer spaces; /* the names of folders, each with its NUL */
};

static enum pawl_error folder_list(struct listing *listing, const char *space,
                                   struct pawl_diag *diag)
{
    char path[PATH_MAX], key[2 * OBJECT_KEY_BYTES];
    DIR *folder = opendir(path_of(listing->location, space, path));
    const struct dirent *entry;
    struct stat file;
    if (folder == NULL)
        return errno == ENOENT && space[0] != '\0' ? PAWL_OK : fail(diag, "list", path);

    const int fd = dirfd(folder);
    assert(fd >= 0);
    for (errno = 0; (entry = readdir(folder)) != NULL; errno = 0) {
        const char *name = entry->d_name;
        if (fstatat(fd, name, &file, AT_SYMLINK_NOFOLLOW) != 0)
            continue;
        snprintf(key, sizeof key, "%s%s%s", space, space[0] != '\0' ? "/" : "", name);
        if (S_ISREG(file.st_mode))
            listing->visit(listing->user, &(struct object_entry){key, (uint64_t)file.st_size,
                                                                 (uint64_t)file.st_mtime});
        if (S_ISDIR(file.st_mode) && space[0] == '\0' && file_space_is_valid(bytes_string(name)))
            buffer_append(&listing->spaces, name, strlen(name) + 1);
    }

    const enum pawl_error error = errno == 0 ? PAWL_OK : fail(diag, "list", path);
    closedir(folder);
    return listing->spaces.is_failed ? PAWL_E_NO_MEMORY : error;
}

static enum pawl_error objects_list(const struct file_location *location, const char *space,
                                    object_visitor visit, void *user, struct pawl_diag *diag)
{
    struct listing listing = {location, visit, user, {0}};
    enum pawl_error error = folder_list(&listing, space, diag);
    for (size_t at = 0; at < listing.spaces.size && error == PAWL_OK;) {
        const char *name = (const char *)listing.spaces.data + at;
        error = folder_list(&listing, name, diag);
        at += strlen(name) + 1;
    }
    buffer_done(&listing.spaces);
    return error;
}

const struct backend directory_backend = {.open = object_open,
                                          .read = object_read,
                                          .close = object_close,
                                          .draft = draft_open,
                                          .publish = draft_publish,
                                          .remove = object_remove,
                                          .list = objects_list};
