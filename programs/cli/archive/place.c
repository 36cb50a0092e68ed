#include "programs/cli/archive/place.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/cli/files/mount_note.h"
#include "programs/common/draft/file_draft.h"

enum pawl_error place_check_mount(const char *folder, struct pawl_diag *diag)
{
    const char *note = getenv(ARCHIVE_NOTE_VARIABLE);
    char copy[PATH_MAX], mount[PATH_MAX];
    if (note == NULL)
        return PAWL_OK;

    snprintf(copy, sizeof copy, "%s", folder);
    const enum mount_state state = mount_inspect(note, dirname(copy), mount);
    if (state == MOUNT_MISSING)
        return diag_fail(diag, PAWL_E_IO,
                         "the storage of 'archive.to' is no longer mounted, so nothing is "
                         "archived; mount it, or delete %s to use the local disk",
                         note);
    if (state == MOUNT_NEW)
        mount_note(note, mount);
    return PAWL_OK;
}

static const char *note_path(const char *data, char out[PATH_MAX])
{
    snprintf(out, PATH_MAX, "%s/parts/archive.to", data);
    return out;
}

bool place_find(const char *data, char archive_out[PATH_MAX])
{
    char note[PATH_MAX];
    const ssize_t size = readlink(note_path(data, note), archive_out, PATH_MAX - 1);
    archive_out[size > 0 ? size : 0] = '\0';
    return size > 0;
}

void place_note(const char *data, const char *archive)
{
    char note[PATH_MAX], noted[PATH_MAX];
    if (place_find(data, noted) && archive != NULL && strcmp(noted, archive) == 0)
        return;

    (void)unlink(note_path(data, note));
    [[maybe_unused]] const int ignored = archive != NULL ? symlink(archive, note) : 0;
}

enum pawl_error place_create(const char *folder, struct pawl_diag *diag)
{
    if (mkdir(folder, 0700) != 0 && errno != EEXIST)
        return diag_fail(diag, PAWL_E_IO, "cannot create %s: %s", folder, strerror(errno));
    return PAWL_OK;
}

enum pawl_error place_write(const char *path, struct bytes content, struct pawl_diag *diag)
{
    struct file_draft draft;
    if (!file_draft_open(&draft, path, 0600, false))
        return diag_fail(diag, PAWL_E_IO, "cannot write %s: %s", path, strerror(errno));

    errno = ENOSPC; /* a short write sets none */
    const bool is_written = write(draft.fd, content.data, content.size) == (ssize_t)content.size &&
                            file_draft_publish(&draft, path);
    const enum pawl_error error =
        is_written ? PAWL_OK
                   : diag_fail(diag, PAWL_E_IO, "cannot write %s: %s", path, strerror(errno));
    file_draft_close(&draft);
    return error;
}

enum pawl_error place_sync(const char *folder, struct pawl_diag *diag)
{
    const int fd = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const enum pawl_error error =
        fd >= 0 && fsync(fd) == 0
            ? PAWL_OK
            : diag_fail(diag, PAWL_E_IO, "cannot sync %s: %s", folder, strerror(errno));
    if (fd >= 0)
        close(fd);
    return error;
}
