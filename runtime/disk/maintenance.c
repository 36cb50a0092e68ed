#include "runtime/disk/maintenance.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define MARK_NAME "maintenance"

bool maintenance_is_marked(const char *directory)
{
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/" MARK_NAME, directory);
    return access(path, F_OK) == 0;
}

static bool mark_change(int directory, bool is_marked)
{
    if (!is_marked)
        return unlinkat(directory, MARK_NAME, 0) == 0;

    const int fd = openat(directory, MARK_NAME, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    return fd >= 0 && close(fd) == 0;
}

enum pawl_error maintenance_mark(const char *directory, bool is_marked, struct pawl_diag *diag)
{
    if (maintenance_is_marked(directory) == is_marked)
        return PAWL_OK;

    const int fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const bool is_done = fd >= 0 && mark_change(fd, is_marked) && fsync(fd) == 0;
    const int failure = errno;
    if (fd >= 0)
        close(fd);

    if (is_done)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_IO,
                     "cannot %s %s/" MARK_NAME ": %s; repair the disk, and repeat the command",
                     is_marked ? "create" : "delete", directory, strerror(failure));
}
