#include "programs/common/draft/file_draft.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <sodium.h>
#include <stdio.h>
#include <unistd.h>

#define DESCRIPTORS "/proc/self/fd"

/* Returns -1 on a file system such as NFS, or without /proc, through which the file is named. */
static int nameless_open(const char *beside, mode_t mode)
{
    char copy[PATH_MAX];
    if (access(DESCRIPTORS, F_OK) != 0)
        return -1;

    snprintf(copy, sizeof copy, "%s", beside);
    return open(dirname(copy), O_TMPFILE | O_WRONLY | O_CLOEXEC, mode);
}

bool file_draft_open(struct file_draft *draft, const char *prefix, mode_t mode, bool is_visible)
{
    *draft = (struct file_draft){.fd = -1};
    const unsigned suffix = randombytes_random();
    if (snprintf(draft->path, sizeof draft->path, "%s%08x", prefix, suffix) >= PATH_MAX) {
        errno = ENAMETOOLONG;
        return false;
    }

    if (!is_visible)
        draft->fd = nameless_open(draft->path, mode);
    if (draft->fd < 0) {
        draft->fd = open(draft->path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
        draft->is_at_path = draft->fd >= 0;
    }
    return draft->fd >= 0;
}

bool file_draft_publish(struct file_draft *draft, const char *target)
{
    if (fsync(draft->fd) != 0)
        return false;

    /* A link cannot replace an earlier file, so a nameless draft needs the temporary name too. */
    if (!draft->is_at_path) {
        char source[32];
        snprintf(source, sizeof source, DESCRIPTORS "/%d", draft->fd);
        if (linkat(AT_FDCWD, source, AT_FDCWD, draft->path, AT_SYMLINK_FOLLOW) != 0)
            return false;
        draft->is_at_path = true;
    }

    if (rename(draft->path, target) != 0)
        return false;
    draft->is_at_path = false;
    return true;
}

void file_draft_close(struct file_draft *draft)
{
    if (draft->is_at_path)
        (void)unlink(draft->path);
    close(draft->fd);
}
