#include "programs/cli/files/mirror.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "client/pawl_admin.h"
#include "programs/cli/files/folder.h"
#include "programs/cli/files/layout.h"
#include "programs/cli/files/local.h"
#include "programs/cli/files/references.h"
#include "programs/cli/process/pawld.h"
#include "programs/cli/process/texts.h"
#include "programs/common/draft/file_draft.h"
#include "programs/common/resources/document.h"
#include "proto/text/file_id.h"
#include "proto/text/files_credential.h"
#include "runtime/bounded.h"

enum { CLOCK_SKEW_S = 3600, STALL_MS = 30000, PAGE_CREDENTIALS = 1000, CURSOR_BYTES = 256 };

/* ---- reading the store ---- */

/* Owns all that its thread uses, because that thread is left behind if the store hangs. */
struct pass {
    struct walk walk;
    struct local_store store;
    enum pawl_error (*run)(struct walk *walk);
    enum pawl_error error;
    struct pawl_diag diag;
};

static struct pass *pass_new(const struct arguments *arguments,
                             enum pawl_error (*run)(struct walk *walk))
{
    struct pass *pass = malloc(sizeof *pass);
    memory_require(pass != NULL);
    assert(pass != NULL);

    *pass = (struct pass){.walk = {.snapshot_fd = -1, .diag = &pass->diag}, .run = run};
    pass->store = local_store_of(local_files_find(arguments, &pass->walk.arena), &pass->walk.arena);
    pass->walk.from = pass->store.directory;
    return pass;
}

static void pass_free(void *self)
{
    struct pass *pass = self;
    if (pass->walk.snapshot_fd >= 0)
        close(pass->walk.snapshot_fd);
    walk_done(&pass->walk);
    free(pass);
}

static enum pawl_error mount_check(struct pass *pass)
{
    if (pass->store.kind != STORE_MOUNTED || access(pass->store.proof, F_OK) == 0)
        return PAWL_OK;
    return diag_fail(&pass->diag, PAWL_E_IO,
                     "%s is not the file store of this cluster; mount the store", pass->walk.from);
}

static enum pawl_error store_read(struct pass *pass)
{
    if (pass->store.kind == STORE_LAZY && access(pass->walk.from, F_OK) != 0 && errno == ENOENT)
        return PAWL_OK;

    TRY(mount_check(pass));
    TRY(pass->run(&pass->walk));
    return mount_check(pass); /* the files of a store that was unmounted meanwhile look deleted */
}

static void pass_run(void *self)
{
    struct pass *pass = self;
    pass->error = store_read(pass);
}

static bool has_store(const struct pass *pass)
{
    return pass->store.kind != STORE_NONE && pass->store.kind != STORE_UNUSED;
}

/* Takes the pass if it fails. */
static enum pawl_error pass_await(struct pass *pass, struct pawl_diag *diag)
{
    char store[PATH_MAX];
    if (!has_store(pass))
        return PAWL_OK;

    snprintf(store, sizeof store, "%s", pass->walk.from);
    if (!path_responds(store, MOUNT_PATIENCE_MS))
        pass->error = diag_fail(&pass->diag, PAWL_E_IO, "the file store %s does not answer", store);
    else if (!bounded_call(&(struct bounded){store, STALL_MS, pass_run, pass_free, pass}))
        return diag_fail(diag, PAWL_E_IO, "reading the file store %s has stalled", store);
    if (pass->error == PAWL_OK)
        return PAWL_OK;

    const enum pawl_error error = pass->error;
    *diag = pass->diag;
    pass_free(pass);
    return error;
}

/* ---- backups ---- */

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

static bool referenced_copies_keep(struct walk *walk, const struct file_draft *snapshot)
{
    if (snapshot->is_at_path)
        return references_keep(walk, snapshot->path);

    /* pawld reaches a draft without a name through a descriptor that it inherits. */
    const int fd = fcntl(snapshot->fd, F_DUPFD, STDERR_FILENO + 1);
    const bool are_kept = references_keep(walk, texts_format(&walk->arena, "/proc/self/fd/%d", fd));
    if (fd >= 0)
        close(fd);
    return are_kept;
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
    const bool may_prune = referenced_copies_keep(walk, snapshot);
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
                              const struct file_draft *snapshot, struct pawl_diag *diag)
{
    struct pass *pass = pass_new(arguments, folder_copy);
    struct walk *walk = &pass->walk;
    walk->to = layout_folder(&walk->arena, backup);
    walk->snapshot_fd = fcntl(snapshot->fd, F_DUPFD_CLOEXEC, 0);
    walk->trusts_copies = layout_scheduled_s(backup) != 0; /* or each would read the whole folder */
    TRY(pass_await(pass, diag));

    walk->diag = diag;
    const enum pawl_error error =
        has_store(pass) ? mirror_finish(walk, backup, index, snapshot) : PAWL_OK;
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
    const struct bytes files = member_of(buffer_bytes(&answer), "files");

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

/* ---- backups without a folder ---- */

static bool cluster_has_files(struct pawl *pawl)
{
    char after[CURSOR_BYTES] = "";
    bool has_files = false;
    do {
        const struct pawl_list list = {.size = sizeof list,
                                       .limit = PAGE_CREDENTIALS,
                                       .after = after[0] != '\0' ? after : NULL,
                                       .after_bytes = strlen(after)};
        struct pawl_answer *answer = NULL;
        struct pawl_diag ignored = {0};
        struct bytes page = {NULL, 0}, credential;
        const char *next = NULL;
        if (pawl_credential_list(pawl, &list, &answer, &ignored) == PAWL_OK) {
            page.data = pawl_answer_msgpack(answer, &page.size);
            next = pawl_answer_text(answer, "next");
            EACH_ELEMENT (credential, member_of(page, "credentials"))
                has_files |= bytes_have_prefix(value_map_string(credential, BYTES_LITERAL("name")),
                                               BYTES_LITERAL(FILES_CREDENTIAL_PREFIX));
        }

        snprintf(after, sizeof after, "%s", next != NULL ? next : "");
        pawl_answer_free(answer);
    } while (!has_files && after[0] != '\0');
    return has_files;
}

void mirror_warn_of_remote(const struct arguments *arguments, struct pawl *pawl)
{
    struct arena arena = {0};
    if (local_files_find(arguments, &arena) == NULL && cluster_has_files(pawl))
        fprintf(stderr, "warning: this backup does not contain the stored files; copy the file "
                        "store too, or take the backup with a node's socket as the connection\n");
    arena_done(&arena);
}

static enum pawl_error file_count(struct walk *walk, const char *key)
{
    struct bytes space, id;
    walk->count += file_path_split(bytes_string(key), &space, &id);
    return PAWL_OK;
}

void mirror_warn_of_stream(const struct arguments *arguments)
{
    struct pawl_diag why = {0};
    struct pass *pass = pass_new(arguments, folder_walk);
    pass->walk.visit = file_count;
    if (pass_await(pass, &why) != PAWL_OK) {
        fprintf(stderr, "warning: a stream does not contain the stored files, and %s\n", why.text);
        return;
    }

    if (pass->walk.count > 0)
        fprintf(stderr, "warning: a stream does not contain the stored files; copy %s too\n",
                pass->walk.from);
    pass_free(pass);
}
