#include "node/cluster/data_dir.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static const char stopped_name[] = "stopped";
static const char temporary_name[] = "new"; /* before it gets its name */
static const char mark_name[] = "begun";
static const char store_name[] = "store/data.mdb";
enum { FILE_BYTES_MAX = 65536 };

enum pawl_error data_dir_error(int error_number)
{
    return error_number == ENOSPC || error_number == EDQUOT ? PAWL_E_DISK_FULL : PAWL_E_IO;
}

/* ---- opening ---- */

/* 0: this process has it now; EWOULDBLOCK: another one does; anything else: it cannot be locked. */
static int lock_take(int fd)
{
    enum { LET_GO_MS = 1000, LOOK_MS = 20 }; /* who was killed lets go when it is cleaned up */
    const struct timespec pause = {.tv_nsec = LOOK_MS * 1000000};
    for (int ms = 0; flock(fd, LOCK_EX | LOCK_NB) != 0; ms += LOOK_MS) {
        if (errno != EWOULDBLOCK || ms >= LET_GO_MS)
            return errno;
        (void)nanosleep(&pause, NULL);
    }
    return 0;
}

/* The directory itself is locked as well: its lock file may be deleted under a running node. Some
 * file systems cannot lock a directory; there the file has to do. */
static enum pawl_error open_and_lock(const char *path, int lock_flags, struct data_dir *dir_out,
                                     struct pawl_diag *diag)
{
    struct data_dir dir;
    dir.fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (dir.fd < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot open the data directory %s: %s", path,
                         strerror(errno));
    dir.lock_fd = openat(dir.fd, "lock", lock_flags | O_CLOEXEC, 0600);
    if (dir.lock_fd < 0 && ((lock_flags & O_CREAT) != 0 || errno != ENOENT)) {
        close(dir.fd);
        return diag_fail(diag, PAWL_E_IO, "cannot open %s/lock: %s", path, strerror(errno));
    }
    if ((dir.lock_fd >= 0 && lock_take(dir.lock_fd) != 0) || lock_take(dir.fd) == EWOULDBLOCK) {
        data_dir_close(&dir);
        return diag_fail(diag, PAWL_E_LOCKED,
                         "the data directory %s is locked by another process; stop that process, "
                         "or choose another directory with --data",
                         path);
    }
    *dir_out = dir;
    return PAWL_OK;
}

/* Makes the path to a directory durable, up to the root of its file system. The supervisor or an
 * installer may just have created several levels. Returns 0 or an errno value. */
static int ancestors_sync(int fd)
{
    const int parent = openat(fd, "..", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (parent < 0) /* an ancestor may belong to another user */
        return errno == EACCES || errno == EPERM ? 0 : errno;

    struct stat own, above;
    int error = 0;
    if (fstat(fd, &own) != 0 || fstat(parent, &above) != 0)
        error = errno;
    else if (own.st_dev == above.st_dev && own.st_ino != above.st_ino)
        error = fsync(parent) == 0 ? ancestors_sync(parent) : errno;

    close(parent);
    return error == EROFS || error == EINVAL ? 0 : error; /* it has nothing to sync */
}

enum pawl_error data_dir_open(const char *path, struct data_dir *dir_out, struct pawl_diag *diag)
{
    if (mkdir(path, 0700) != 0 && errno != EEXIST)
        return diag_fail(diag, PAWL_E_IO, "cannot create the data directory %s: %s", path,
                         strerror(errno));
    TRY(open_and_lock(path, O_RDWR | O_CREAT, dir_out, diag));

    const int error = data_dir_has_begun(dir_out) ? 0 : ancestors_sync(dir_out->fd);
    if (error == 0)
        return PAWL_OK;

    data_dir_close(dir_out);
    return diag_fail(diag, PAWL_E_IO, "cannot sync the directories above %s: %s", path,
                     strerror(error));
}

enum pawl_error data_dir_open_there(const char *path, struct data_dir *dir_out,
                                    struct pawl_diag *diag)
{
    if (access(path, F_OK) != 0 && errno == ENOENT)
        return diag_fail(diag, PAWL_E_NOT_FOUND, "the directory %s does not exist", path);
    return open_and_lock(path, O_RDONLY, dir_out, diag);
}

void data_dir_close(struct data_dir *dir)
{
    if (dir->lock_fd >= 0)
        close(dir->lock_fd);
    close(dir->fd);
}

static bool has_file(const struct data_dir *dir, const char *name)
{
    return faccessat(dir->fd, name, F_OK, 0) == 0;
}

bool data_dir_has_begun(const struct data_dir *dir)
{
    return has_file(dir, mark_name);
}

enum pawl_error data_dir_begin(const struct data_dir *dir, struct pawl_diag *diag)
{
    if (data_dir_has_begun(dir))
        return PAWL_OK;
    const int fd = openat(dir->fd, mark_name, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0 || close(fd) != 0 || fsync(dir->fd) != 0)
        return diag_fail(diag, data_dir_error(errno), "cannot create %s in the data directory: %s",
                         mark_name, strerror(errno));
    return PAWL_OK;
}

static bool has_log(const struct data_dir *dir)
{
    static const char prefix[] = "segment-";
    const int fd = openat(dir->fd, "log", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    DIR *log = fd >= 0 ? fdopendir(fd) : NULL;
    bool is_found = false;
    if (log == NULL) {
        if (fd >= 0)
            close(fd);
        return false;
    }
    for (const struct dirent *entry; !is_found && (entry = readdir(log)) != NULL;)
        is_found = strncmp(entry->d_name, prefix, sizeof prefix - 1) == 0;
    closedir(log);
    return is_found;
}

bool data_dir_has_store(const struct data_dir *dir)
{
    return has_file(dir, store_name);
}

bool data_dir_is_used(const struct data_dir *dir)
{
    return data_dir_has_begun(dir) || data_dir_has_store(dir) || has_log(dir);
}

/* ---- files ---- */

enum pawl_error data_dir_read(const struct data_dir *dir, const char *name, struct buffer *text_out,
                              struct pawl_diag *diag)
{
    int fd = openat(dir->fd, name, O_RDONLY | O_CLOEXEC);
    if (fd < 0 && errno == ENOENT)
        return PAWL_E_NOT_FOUND;
    if (fd < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot open %s: %s", name, strerror(errno));
    uint8_t chunk[4096];
    ssize_t count;
    while ((count = read(fd, chunk, sizeof chunk)) > 0 && text_out->size < FILE_BYTES_MAX)
        buffer_append(text_out, chunk, (size_t)count);
    const int read_errno = errno;
    close(fd);
    if (count < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot read %s: %s", name, strerror(read_errno));
    return text_out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error data_dir_write(const struct data_dir *dir, const char *name, struct bytes text,
                               struct pawl_diag *diag)
{
    int fd = openat(dir->fd, temporary_name, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    int error = fd < 0 ? errno : 0;
    for (size_t done = 0; done < text.size && error == 0;) {
        ssize_t count = write(fd, text.data + done, text.size - done);
        if (count < 0)
            error = errno == EINTR ? 0 : errno;
        else
            done += (size_t)count;
    }
    if (error == 0 && fsync(fd) != 0)
        error = errno;
    if (fd >= 0 && close(fd) != 0 && error == 0)
        error = errno;
    if (error == 0 && renameat(dir->fd, temporary_name, dir->fd, name) != 0)
        error = errno;
    if (error == 0 && fsync(dir->fd) != 0)
        error = errno;
    return error == 0 ? PAWL_OK
                      : diag_fail(diag, data_dir_error(error), "cannot write %s: %s", name,
                                  strerror(error));
}

enum pawl_error data_dir_stop(const struct data_dir *dir, struct bytes why, struct pawl_diag *diag)
{
    return data_dir_write(dir, stopped_name, why, diag);
}

enum pawl_error data_dir_stopped(const struct data_dir *dir, struct arena *arena,
                                 struct bytes *why_out, struct pawl_diag *diag)
{
    struct buffer text = {0};
    enum pawl_error error = data_dir_read(dir, stopped_name, &text, diag);
    *why_out = arena_copy(arena, buffer_bytes(&text));
    buffer_done(&text);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}
