#include "programs/connect/workspace.h"

#include <errno.h>
#include <fts.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "programs/common/exec/connect_command.h"
#include "runtime/log.h"

#define ATTEMPTS ".pawl-attempts"
#define LASTING  ".pawl-background" /* which a new connector must not clean */

/* A node rejects new workflows below NODE_RESERVE_BYTES. Scripts leave a fiftieth of the disk, but
 * at least KEPT_BYTES_MIN and at most KEPT_BYTES_MAX. */
enum {
    NODE_RESERVE_BYTES = 128 << 20,
    KEPT_BYTES_MIN = 192 << 20,
    KEPT_BYTES_MAX = 1 << 30,
    FULL_BYTES = 1 << 20
};

struct space {
    uint64_t free_bytes, kept_bytes;
};

static struct space space_measure(const char *directory)
{
    struct statvfs disk;
    if (statvfs(directory, &disk) != 0 || disk.f_blocks == 0)
        return (struct space){INT64_MAX, KEPT_BYTES_MIN};

    const uint64_t share = (uint64_t)disk.f_blocks * disk.f_frsize / 50;
    return (struct space){(uint64_t)disk.f_bavail * disk.f_frsize,
                          share < KEPT_BYTES_MIN   ? KEPT_BYTES_MIN
                          : share > KEPT_BYTES_MAX ? KEPT_BYTES_MAX
                                                   : share};
}

/* A script that can write nothing is not the cause, and its workflow may need to finish. */
static bool is_near_reserve(const struct confinement *confinement)
{
    const struct space space = space_measure(confinement->directory);
    return confinement->file_bytes_max > 0 &&
           space.free_bytes < (space.kept_bytes + NODE_RESERVE_BYTES) / 2;
}

static void tree_remove(char *root)
{
    FTS *tree = fts_open((char *[]){root, NULL}, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    if (tree == NULL)
        return;

    for (const FTSENT *entry; (entry = fts_read(tree)) != NULL;)
        if (entry->fts_info != FTS_D)
            (void)remove(entry->fts_path);
        else if ((entry->fts_statp->st_mode & S_IRWXU) != S_IRWXU)
            (void)chmod(entry->fts_path, S_IRWXU);
    (void)fts_close(tree);

    if (access(root, F_OK) == 0)
        log_print("warn", "cannot remove %s; delete it by hand", root);
}

static const char *shared_find(void)
{
    return getenv(SCRIPT_DIRECTORY_VARIABLE) != NULL ? getenv("TMPDIR") : NULL;
}

void workspaces_clean(void)
{
    char path[PATH_MAX];
    const char *shared = shared_find();
    if (shared != NULL && getenv(SCRIPT_PREDECESSOR_VARIABLE) == NULL &&
        snprintf(path, sizeof path, "%s/" ATTEMPTS, shared) < PATH_MAX)
        tree_remove(path);
}

static bool own_create(struct workspace *workspace, const char *parent)
{
    char *own = workspace->own;
    snprintf(own, PATH_MAX, "%s/%s", workspace->shared, parent);
    if (mkdir(own, S_IRWXU) != 0 && errno != EEXIST)
        return false;

    snprintf(own, PATH_MAX, "%s/%s/XXXXXX", workspace->shared, parent);
    return mkdtemp(own) != NULL;
}

static bool is_never_full(const struct confinement *confinement)
{
    (void)confinement;
    return false;
}

/* Outside pawl serve, the connector knows of no node on its disk. */
static enum pawl_error temporary_open(struct workspace *workspace, enum workspace_use use,
                                      struct pawl_diag *diag)
{
    const char *given = getenv("TMPDIR");
    const char *parent = given != NULL && given[0] != '\0' ? given : "/tmp";
    snprintf(workspace->own, PATH_MAX, "%s/pawl-step-XXXXXX", parent);
    if (mkdtemp(workspace->own) != NULL) {
        workspace->confinement = (struct confinement){workspace->own, INT64_MAX, is_never_full};
        return PAWL_OK;
    }

    const int cause = errno;
    workspace->own[0] = '\0';
    /* On a read-only root, attempts can leave nothing for each other in the working directory. */
    if (use != WORKSPACE_SEPARATE && cause == EROFS && access(".", W_OK) != 0)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_IO,
                     "cannot create a directory in %s: %s; set TMPDIR for the connector", parent,
                     strerror(cause));
}

enum pawl_error workspace_open(struct workspace *workspace, enum workspace_use use,
                               struct pawl_diag *diag)
{
    const char *kind = getenv(SCRIPT_DIRECTORY_VARIABLE);
    *workspace = (struct workspace){.shared = shared_find()};
    if (kind == NULL || workspace->shared == NULL)
        return temporary_open(workspace, use, diag);

    const bool has_own = use == WORKSPACE_SEPARATE || strcmp(kind, "attempt") == 0;
    if (has_own && !own_create(workspace, use == WORKSPACE_LASTING ? LASTING : ATTEMPTS))
        return diag_fail(diag, PAWL_E_IO, "cannot create a directory in %s: %s", workspace->shared,
                         strerror(errno));

    const struct space space = space_measure(workspace->shared);
    workspace->confinement = (struct confinement){
        .directory = has_own ? workspace->own : workspace->shared,
        .file_bytes_max =
            space.free_bytes > space.kept_bytes ? space.free_bytes - space.kept_bytes : 0,
        .is_full = is_near_reserve};
    return PAWL_OK;
}

bool workspace_is_full(const struct workspace *workspace)
{
    if (workspace->shared == NULL)
        return false;
    const struct space space = space_measure(workspace->shared);
    return space.free_bytes < space.kept_bytes + FULL_BYTES;
}

void workspace_close(struct workspace *workspace)
{
    if (workspace->own[0] != '\0')
        tree_remove(workspace->own);
}
