#include "programs/cli/files/mount_note.h"

#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/cli/process/texts.h"

static dev_t device_of(const char *path)
{
    struct stat file;
    return stat(path, &file) == 0 ? file.st_dev : 0;
}

/* Shortens a resolved path to the top of its file system. */
static void mount_point_find(char path[PATH_MAX])
{
    const dev_t device = device_of(path);
    for (char *slash; (slash = strrchr(path, '/')) != NULL;) {
        *slash = '\0';
        if (device_of(slash == path ? "/" : path) != device) {
            *slash = '/';
            return;
        }
    }
}

void mount_note(const char *note, const char *mount)
{
    char own[PATH_MAX];
    snprintf(own, sizeof own, "%s", note);
    if (mount[0] == '\0' || device_of(mount) == device_of(dirname(own)))
        return;

    (void)unlink(note);
    const int ignored = symlink(mount, note); /* the next call tries again */
    (void)ignored;
}

enum mount_state mount_inspect(const char *note, const char *directory, char mount_out[PATH_MAX])
{
    char noted[PATH_MAX] = "";
    if (realpath(directory, mount_out) == NULL)
        return MOUNT_UNCHANGED; /* its first use reports that */

    /* The note may be about an earlier directory. */
    const bool applies = readlink(note, noted, sizeof noted - 1) > 0 &&
                         (strcmp(mount_out, noted) == 0 || path_is_below(mount_out, noted));
    mount_point_find(mount_out);
    if (!applies || strlen(mount_out) > strlen(noted))
        return MOUNT_NEW;
    return strcmp(mount_out, noted) == 0 ? MOUNT_UNCHANGED : MOUNT_MISSING;
}
