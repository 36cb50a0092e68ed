#include "programs/traces/cursor.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

static enum pawl_error failure_explain(const struct cursor_file *file, struct pawl_diag *diag)
{
    return diag_fail(diag, PAWL_E_IO, "cannot use %s/cursor: %s", file->directory, strerror(errno));
}

static int file_open(const char *directory)
{
    char path[4096];
    snprintf(path, sizeof path, "%s/cursor", directory);
    if (mkdir(directory, 0700) != 0 && errno != EEXIST)
        return -1;
    return open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
}

enum pawl_error cursor_open(struct cursor_file *file, const char *directory,
                            char cursor_out[FEED_CURSOR_BYTES], struct pawl_diag *diag)
{
    char line[FEED_CURSOR_BYTES + 2] = "";
    *file = (struct cursor_file){directory, file_open(directory)};
    if (file->fd < 0)
        return failure_explain(file, diag);
    if (flock(file->fd, LOCK_EX | LOCK_NB) != 0)
        return errno != EWOULDBLOCK
                   ? failure_explain(file, diag)
                   : diag_fail(diag, PAWL_E_LOCKED,
                               "another pawl traces is running in %s; stop it, or choose another "
                               "directory",
                               directory);
    const ssize_t size = pread(file->fd, line, sizeof line - 1, 0);
    if (size < 0)
        return failure_explain(file, diag);
    const size_t length = strspn(line, "0123456789abcdef-");
    struct id128 cluster;
    const char *dash = memchr(line, '-', length);
    const bool is_valid =
        length == 0 || (length < FEED_CURSOR_BYTES && dash != NULL && line + length - dash == 37 &&
                        id128_parse(bytes_of(dash + 1, 36), &cluster));
    if (!is_valid || size > FEED_CURSOR_BYTES ||
        length + strspn(line + length, " \r\n") != (size_t)size)
        return diag_fail(diag, PAWL_E_CORRUPT,
                         "%s/cursor is corrupt; delete it to export the whole feed again, or also "
                         "pass --after now",
                         directory);
    memcpy(cursor_out, line, length);
    cursor_out[length] = '\0';
    return cursor_store(file, cursor_out, diag); /* so that a full disk cannot fail later */
}

enum pawl_error cursor_store(const struct cursor_file *file, const char *cursor,
                             struct pawl_diag *diag)
{
    char line[FEED_CURSOR_BYTES + 1];
    snprintf(line, sizeof line, "%-*.*s\n", FEED_CURSOR_BYTES - 1, FEED_CURSOR_BYTES - 1, cursor);
    errno = ENOSPC; /* the cause of a short write */
    return pwrite(file->fd, line, FEED_CURSOR_BYTES, 0) == FEED_CURSOR_BYTES
               ? PAWL_OK
               : failure_explain(file, diag);
}
