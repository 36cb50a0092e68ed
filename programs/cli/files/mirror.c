#include "programs/cli/files/mirror.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/cli/files/layout.h"
#include "programs/cli/files/pass.h"
#include "programs/cli/files/references.h"
#include "programs/cli/process/pawld.h"
#include "programs/cli/process/texts.h"
#include "programs/common/draft/file_draft.h"
#include "programs/common/resources/document.h"

enum { CLOCK_SKEW_S = 3600 };

static enum pawl_error copy_prune(struct walk *walk, const char *key)
{
    char path[PATH_MAX];
    struct stat file;
    if (lstat(folder_join(walk->from, key, path), &file) == 0 &&
        (uint64_t)file.st_mtime + CLOCK_SKEW_S < walk->oldest_s)
        (void)unlink(path);
    return PAWL_OK;
}

/* A failure only keeps copies for longer. */
static void mirror_prune(struct walk *walk, const char *backup)
{
    walk->oldest_s = layout_scheduled_s(backup);
    DIR *folder =
        walk->oldest_s != 0 ? opendir(dirname(texts_format(&walk->arena, "%s", backup))) : NULL;
    if (folder == NULL)
        return;

    const struct dirent *entry;
    for (errno = 0; (entry = readdir(folder)) != NULL; errno = 0) {
        const uint64_t time_s = layout_scheduled_s(entry->d_name);
        if (time_s != 0 && time_s < walk->oldest_s && layout_is_same_series(entry->d_name, backup))
            walk->oldest_s = time_s;
    }
    const bool is_listed = errno == 0;
    closedir(folder);

    walk->from = walk->to;
    walk->visit = copy_prune;
    const enum pawl_error ignored = is_listed ? folder_walk(walk) : PAWL_OK;
    (void)ignored;
}

static enum pawl_error skipped_check(struct walk *walk)
{
    if (walk->skipped.text[0] == '\0')
        return PAWL_OK;
    return diag_fail(walk->diag, PAWL_E_IO, "%s", walk->skipped.text);
}

static enum pawl_error mirror_finish(struct walk *walk, const char *backup, int64_t index,
                                     const struct file_draft *snapshot)
{
    TRY(skipped_check(walk));
    struct buffer mentions = {0};
    const bool may_prune = references_read_draft(snapshot, &mentions);
    if (may_prune)
        references_keep(walk, buffer_bytes(&mentions));
    buffer_done(&mentions);
    TRY(skipped_check(walk));
    if (walk->count == 0)
        return PAWL_OK;

    const char *end = texts_format(&walk->arena, LIST_END, index);
    buffer_append(&walk->list, end, strlen(end));
    TRY(folder_write_list(walk, layout_list(&walk->arena, backup, index)));
    TRY(folder_flush(walk));

    walk->diag = NULL;
    if (may_prune)
        mirror_prune(walk, backup);
    return PAWL_OK;
}

enum pawl_error mirror_update(const struct arguments *arguments, const char *backup, int64_t index,
                              const struct file_draft *snapshot, bool *has_folder_out,
                              struct pawl_diag *diag)
{
    struct pass *pass = pass_new(arguments, folder_copy);
    struct walk *walk = &pass->walk;
    walk->to = layout_folder(&walk->arena, backup);
    walk->snapshot_fd = fcntl(snapshot->fd, F_DUPFD_CLOEXEC, 0);
    walk->trusts_copies = layout_scheduled_s(backup) != 0; /* or each would read the whole folder */

    enum pawl_error error = pass_await(&pass, diag);
    if (error == PAWL_OK) {
        walk->diag = diag;
        error = mirror_finish(walk, backup, index, snapshot);
        *has_folder_out = walk->count > 0;
    }
    pass_free(pass);
    return error;
}

void mirror_salvage(const char *backup)
{
    struct walk walk = {0};
    struct pawl_diag why = {0};
    struct buffer answer = {0};
    struct bytes element, text;
    uint64_t missing_count = 0;
    walk.to = layout_folder(&walk.arena, backup);
    const enum pawl_error error = pawld_read("--mentions", backup, &answer, &why);
    const struct bytes files = value_member(buffer_bytes(&answer), "files");

    EACH_ELEMENT (element, files) {
        char key[PATH_MAX] = "", path[PATH_MAX];
        if (value_string(element, &text))
            snprintf(key, sizeof key, "%.*s", (int)text.size, (const char *)text.data);
        if (folder_has_erased(walk.to, key))
            continue;

        folder_join(walk.to, key, path);
        missing_count += utimensat(AT_FDCWD, path, NULL, AT_SYMLINK_NOFOLLOW) != 0;
        walk.count++;
    }

    if (error == PAWL_OK)
        fprintf(stderr,
                "warning: the backup is missing %" PRIu64 " of the %" PRIu64
                " files that it mentions; pawl backup verify lists them\n",
                missing_count, walk.count);
    else
        fprintf(stderr, "warning: cannot tell which files the backup is missing: %s\n", why.text);

    /* The folder need not exist. */
    const enum pawl_error ignored = folder_flush(&walk);
    (void)ignored;
    buffer_done(&answer);
    walk_done(&walk);
}
