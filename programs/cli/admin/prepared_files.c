#include "programs/cli/admin/prepared_files.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/common/shell/text_file.h"
#include "proto/base/failpoint.h"
#include "proto/text/json.h"

static const char pending_name[] = ".prepare-pending", temporary_name[] = ".prepare-temporary";
enum { PENDING_BYTES_MAX = 4 << 20 };

struct directory {
    const char *path;
    int fd; /* locked */
    struct pawl_diag *diag;
};

static enum pawl_error fail(const struct directory *directory, const char *verb, const char *name)
{
    return diag_fail(directory->diag, PAWL_E_IO, "cannot %s %s/%s: %s", verb, directory->path, name,
                     strerror(errno));
}

static bool exists(const struct directory *directory, const char *name)
{
    struct stat status;
    return fstatat(directory->fd, name, &status, AT_SYMLINK_NOFOLLOW) == 0;
}

static bool write_all(int fd, struct bytes content)
{
    while (content.size > 0) {
        const ssize_t count = write(fd, content.data, content.size);
        if (count < 0 && errno != EINTR)
            return false;
        if (count > 0)
            content = bytes_of(content.data + count, content.size - (size_t)count);
    }
    return fsync(fd) == 0;
}

/* Creates a complete and durable file, unless the name is taken. */
static enum pawl_error create(const struct directory *directory, const char *name,
                              struct bytes content)
{
    const int dir = directory->fd;
    if (exists(directory, name))
        return PAWL_OK;
    (void)unlinkat(dir, temporary_name, 0);
    const int fd = openat(dir, temporary_name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (fd < 0)
        return fail(directory, "write", name);
    enum pawl_error error = PAWL_OK;
    if (!write_all(fd, content) || renameat(dir, temporary_name, dir, name) != 0 || fsync(dir) != 0)
        error = fail(directory, "write", name);
    close(fd);
    (void)unlinkat(dir, temporary_name, 0);
    FAILPOINT("prepared-file-written");
    return error;
}

static enum pawl_error check_unused(const struct directory *directory, const char *name,
                                    struct bytes content)
{
    (void)content;
    if (!exists(directory, name))
        return PAWL_OK;
    return diag_fail(directory->diag, PAWL_E_EXISTS,
                     "%s has a file %s, but no " FORMATION_FILE ". Nothing was changed; choose "
                     "another directory, or move the file away",
                     directory->path, name);
}

static enum pawl_error for_each_file(const struct directory *directory, struct bytes files,
                                     enum pawl_error (*visit)(const struct directory *directory,
                                                              const char *name,
                                                              struct bytes content))
{
    struct value_cursor cursor = value_cursor_of(files);
    struct value_head map, key, content;
    TRY(value_next(&cursor, &map));
    if (map.kind != VALUE_MAP)
        return PAWL_E_CORRUPT;
    for (uint32_t i = 0; i < map.count; i++) {
        char name[NAME_MAX + 1];
        TRY(value_next(&cursor, &key));
        TRY(value_next(&cursor, &content));
        snprintf(name, sizeof name, "%.*s", (int)key.bytes.size, (const char *)key.bytes.data);
        if (content.kind != VALUE_STRING || strchr(name, '/') != NULL)
            return PAWL_E_CORRUPT;
        TRY(visit(directory, name, content.bytes));
    }
    return PAWL_OK;
}

static enum pawl_error store_pending(const struct directory *directory, struct bytes files)
{
    struct buffer text = {0};
    TRY(for_each_file(directory, files, check_unused));
    json_write(files, JSON_COMPACT, &text);
    const enum pawl_error error =
        text.is_failed ? PAWL_E_NO_MEMORY : create(directory, pending_name, buffer_bytes(&text));
    buffer_done(&text);
    return error;
}

static enum pawl_error unpack_pending(const struct directory *directory)
{
    char path[PATH_MAX + sizeof pending_name];
    struct buffer text = {0}, files = {0};
    snprintf(path, sizeof path, "%s/%s", directory->path, pending_name);
    enum pawl_error error = text_read(path, PENDING_BYTES_MAX, &text, directory->diag);
    if (error == PAWL_OK)
        error = json_read(bytes_of(text.data, text.size - 1), NULL, &files, NULL) == PAWL_OK
                    ? for_each_file(directory, buffer_bytes(&files), create)
                    : PAWL_E_CORRUPT;
    buffer_done(&text);
    buffer_done(&files);
    if (error == PAWL_E_CORRUPT)
        return diag_fail(directory->diag, error, "%s is corrupt; use an empty directory", path);
    TRY(error);
    if (unlinkat(directory->fd, pending_name, 0) != 0 || fsync(directory->fd) != 0)
        return fail(directory, "remove", pending_name);
    return PAWL_OK;
}

static enum pawl_error write_locked(const struct directory *directory, struct bytes files,
                                    bool *is_existing_out)
{
    while (flock(directory->fd, LOCK_EX) != 0)
        if (errno != EINTR)
            return fail(directory, "lock", ".");
    const bool is_pending = exists(directory, pending_name);
    *is_existing_out = !is_pending && exists(directory, FORMATION_FILE);
    if (*is_existing_out)
        return PAWL_OK;
    if (!is_pending)
        TRY(store_pending(directory, files));
    return unpack_pending(directory);
}

enum pawl_error prepared_files_write(const char *path, struct bytes files, bool *is_existing_out,
                                     struct pawl_diag *diag)
{
    if (mkdir(path, 0700) != 0 && errno != EEXIST)
        return diag_fail(diag, PAWL_E_IO, "cannot create the directory %s: %s", path,
                         strerror(errno));
    const struct directory directory = {
        .path = path, .fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC), .diag = diag};
    if (directory.fd < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot open the directory %s: %s", path,
                         strerror(errno));
    const enum pawl_error error = write_locked(&directory, files, is_existing_out);
    close(directory.fd);
    return error;
}
