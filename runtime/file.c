#include "runtime/file.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "proto/base/limits.h"

enum { MIB = 1 << 20, REGULAR_BYTES_MAX = 4 * MIB, CHUNK_BYTES = 4096 };

/* The buffer gets its final size at first, so that it leaves no copy of a key in freed memory. */
static enum pawl_error content_read(int fd, size_t bytes_max, struct buffer *out,
                                    struct pawl_diag *reason)
{
    struct stat file;
    size_t end = (fstat(fd, &file) == 0 ? (size_t)file.st_size : 0) + CHUNK_BYTES;
    if (bytes_max >= BUFFER_BYTES_MAX) /* one further byte shows that the file is too large */
        out->limit = MAX(out->limit, bytes_max + 1);

    while (out->size <= bytes_max) {
        end = MIN(out->size == end ? 2 * end : end, bytes_max + 1);
        const size_t room = end - out->size;
        uint8_t *at = buffer_extend(out, room);
        if (at == NULL)
            return diag_fail(reason, PAWL_E_NO_MEMORY, "%s", strerror(ENOMEM));
        const ssize_t count = read(fd, at, room);
        out->size -= room - (size_t)MAX(count, 0);
        if (count == 0)
            return PAWL_OK;
        if (count < 0 && errno != EINTR)
            return diag_fail(reason, PAWL_E_IO, "%s", strerror(errno));
    }
    out->size = bytes_max;
    return bytes_max % MIB == 0
               ? diag_fail(reason, PAWL_E_LIMIT, "it is larger than %zu MiB", bytes_max / MIB)
               : diag_fail(reason, PAWL_E_LIMIT, "it is larger than %zu bytes", bytes_max);
}

enum pawl_error file_read(const char *path, size_t bytes_max, struct buffer *out,
                          struct pawl_diag *reason)
{
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return diag_fail(reason, PAWL_E_IO, "%s", strerror(errno));
    const enum pawl_error error = content_read(fd, bytes_max, out, reason);
    close(fd);
    return error;
}

static int regular_open(const char *path, int flags, uint64_t *size_out, struct pawl_diag *reason)
{
    struct stat file;
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | flags);
    if (fd >= 0 && fstat(fd, &file) == 0 && S_ISREG(file.st_mode)) {
        *size_out = (uint64_t)file.st_size;
        return fd;
    }
    (void)diag_fail(reason, PAWL_E_IO, "%s", fd < 0 ? strerror(errno) : "it is not a regular file");
    if (fd >= 0)
        close(fd);
    return -1;
}

int file_open_regular(const char *path, uint64_t *size_out, struct pawl_diag *reason)
{
    return regular_open(path, 0, size_out, reason);
}

int file_open_no_link(const char *path, uint64_t *size_out, struct pawl_diag *reason)
{
    return regular_open(path, O_NOFOLLOW, size_out, reason);
}

enum pawl_error file_read_regular(const char *path, const char *what, struct buffer *out,
                                  struct pawl_diag *diag)
{
    struct pawl_diag reason = {.text = "it is empty"};
    uint64_t size;
    const int fd = file_open_regular(path, &size, &reason);
    const bool is_read = fd >= 0 && content_read(fd, REGULAR_BYTES_MAX, out, &reason) == PAWL_OK;
    if (fd >= 0)
        close(fd);
    return is_read && out->size > 0 ? PAWL_OK
                                    : diag_fail(diag, PAWL_E_INVALID, "cannot read the %s %s: %s",
                                                what, path, reason.text);
}

bool file_has_changed(const char *path, struct file_version *version)
{
    struct stat file;
    struct file_version now = {0};
    if (stat(path, &file) == 0)
        now = (struct file_version){file.st_dev, file.st_ino, (uint64_t)file.st_size,
                                    (uint64_t)file.st_ctim.tv_sec, (uint64_t)file.st_ctim.tv_nsec};
    const bool has_changed = memcmp(&now, version, sizeof now) != 0;
    *version = now;
    return has_changed;
}
