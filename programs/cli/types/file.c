#include "programs/cli/types/file.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum pawl_error file_replace(const char *path, struct bytes content, struct pawl_diag *diag)
{
    char resolved[PATH_MAX], temporary[PATH_MAX + 32];
    struct stat status;
    const bool exists = realpath(path, resolved) != NULL && stat(resolved, &status) == 0;
    const char *target = exists ? resolved : path;
    snprintf(temporary, sizeof temporary, "%s.%ld.tmp", target, (long)getpid());
    FILE *file = fopen(temporary, "wxe");
    if (file == NULL)
        return diag_fail(diag, PAWL_E_IO, "cannot write %s: %s", path, strerror(errno));
    const bool is_written =
        fwrite(content.data, 1, content.size, file) == content.size && fflush(file) == 0 &&
        (!exists || fchmod(fileno(file), status.st_mode & 07777) == 0) && fsync(fileno(file)) == 0;
    int failure = is_written ? 0 : errno;
    if (fclose(file) != 0 && failure == 0)
        failure = errno;
    if (failure == 0 && rename(temporary, target) != 0)
        failure = errno;
    if (failure == 0)
        return PAWL_OK;
    (void)unlink(temporary);
    return diag_fail(diag, PAWL_E_IO, "cannot write %s: %s; the file is unchanged", path,
                     strerror(failure));
}
