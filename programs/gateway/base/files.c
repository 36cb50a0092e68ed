#include "programs/gateway/base/files.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

enum { FILE_BYTES_MAX = 4 << 20 };

/* Returns the reason for a failure, or NULL. */
static const char *content_read(int fd, struct buffer *out)
{
    struct stat file;
    if (fstat(fd, &file) != 0 || !S_ISREG(file.st_mode))
        return "it is not a regular file";
    if (file.st_size == 0 || file.st_size > FILE_BYTES_MAX)
        return file.st_size == 0 ? "it is empty" : "it is larger than 4 MiB";
    uint8_t *content = buffer_extend(out, (size_t)file.st_size);
    if (content == NULL)
        return strerror(ENOMEM);
    const ssize_t count = read(fd, content, (size_t)file.st_size);
    return count == file.st_size ? NULL : count < 0 ? strerror(errno) : "it changed while read";
}

enum pawl_error file_read(const char *path, const char *what, struct buffer *out,
                          struct pawl_diag *diag)
{
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    const char *reason = fd >= 0 ? content_read(fd, out) : strerror(errno);
    if (fd >= 0)
        close(fd);
    return reason == NULL
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_INVALID, "cannot read the %s %s: %s", what, path, reason);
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
