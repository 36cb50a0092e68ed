#include "programs/cli/files/staging.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/cli/process/texts.h"
#include "proto/records/serve_record.h"
#include "runtime/bounded.h"

/* A store in the data directory does not exist yet. */
enum pawl_error staging_marks_list(struct walk *walk, const char *path, struct texts *marks_out)
{
    DIR *folder = opendir(path);
    int failure = folder == NULL && errno != ENOENT ? errno : 0;
    if (folder != NULL) {
        const struct dirent *entry;
        for (errno = 0; (entry = readdir(folder)) != NULL; errno = 0)
            if (folder_is_mark(entry->d_name))
                TEXTS_ADD(&walk->arena, marks_out, "%s", entry->d_name);
        failure = errno;
        closedir(folder);
    }

    if (failure != 0)
        return diag_fail(walk->diag, PAWL_E_IO, "cannot list %s: %s", path, strerror(failure));
    return PAWL_OK;
}

/* A restore with --once can find a node that has run. If 0.6.0 has restored that node, its store
 * has the original's mark. */
static bool is_in_use_by(struct arena *arena, const struct texts *marks, const char *data)
{
    char identity[32] = "";
    return readlink(texts_format(arena, "%s/parts/files.identity", data), identity,
                    sizeof identity - 1) > 0 &&
           texts_contain(marks, texts_format(arena, FOLDER_MARK_PREFIX "%s", identity));
}

enum pawl_error staging_store_claim(struct walk *walk, const struct texts *original,
                                    const char *data)
{
    struct texts own = {0}, found = {0};
    TRY(staging_marks_list(walk, walk->to, &found));
    if (is_in_use_by(&walk->arena, &found, data))
        return PAWL_OK;

    for (size_t i = 0; i < original->count; i++) {
        const uint64_t identity = strtoull(original->at[i] + strlen(FOLDER_MARK_PREFIX), NULL, 16);
        TEXTS_ADD(&walk->arena, &own, FOLDER_MARK_PREFIX "%016" PRIx64,
                  store_identity_of_copy(identity));
    }

    for (size_t i = 0; i < found.count; i++)
        if (!texts_contain(&own, found.at[i]))
            return diag_fail(walk->diag, PAWL_E_CONFLICT, "%s has the mark of %s cluster", walk->to,
                             texts_contain(original, found.at[i]) ? "the original" : "another");

    for (size_t i = 0; i < own.count; i++)
        TRY(folder_create(walk, own.at[i], BYTES_LITERAL("The file store of a staging copy.\n")));
    return PAWL_OK;
}

void staging_archive_warn(struct arena *arena, const char *path)
{
    /* The first pass of every scheduled archive creates this folder. */
    const char *audit = texts_format(arena, "%s/_audit", path);
    if (path_responds(path, MOUNT_PATIENCE_MS) && access(audit, F_OK) == 0)
        fprintf(stderr,
                "warning: %s already has an archive, and the copy will add its own runs and audit "
                "records to it; if that archive is the original's, change 'archive.to' before you "
                "start the node\n",
                path);
}
