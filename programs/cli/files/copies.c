#include "programs/cli/files/copies.h"

#include <errno.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/cli/files/folder.h"
#include "programs/cli/files/layout.h"
#include "programs/cli/files/references.h"
#include "programs/cli/files/setup.h"
#include "programs/cli/files/staging.h"
#include "programs/common/shell/print.h"
#include "proto/text/file_id.h"
#include "runtime/bounded.h"
#include "runtime/file.h"

/* ---- which files a backup needs ---- */

/* Returns whether the backup has a folder. Streams and remote backups have none, and their files
 * can be safe elsewhere, so that is no error. */
static bool folder_find(struct walk *walk, const char *backup)
{
    walk->from = layout_folder(&walk->arena, backup);
    return access(walk->from, F_OK) == 0 || errno != ENOENT;
}

static bool uses_files(struct bytes summary)
{
    return value_map_is_true(summary, BYTES_LITERAL("usesFiles"));
}

static void absence_warn(struct walk *walk, const char *backup)
{
    const bool is_stream = strcmp(backup, "-") == 0;
    fprintf(stderr,
            "warning: this backup does not contain the cluster's stored files, because %s %s; "
            "unless the file store still has them, copy them there before you start a restored "
            "node\n",
            is_stream ? "it" : walk->from, is_stream ? "is a stream" : "does not exist");
    walk->may_miss_files = true;
}

static enum pawl_error list_read(struct walk *walk, const char *backup, struct bytes summary)
{
    struct buffer *list = &walk->list;
    struct pawl_diag ignored = {0};
    int64_t index = 0;
    (void)value_integer(member_of(summary, "entry"), &index);

    const char *path = layout_list(&walk->arena, backup, index);
    const char *end = texts_format(&walk->arena, LIST_END, index);
    const size_t end_size = strlen(end);
    if (file_read(path, FOLDER_LIST_BYTES_MAX, list, &ignored) == PAWL_OK &&
        list->size >= end_size && memcmp(list->data + list->size - end_size, end, end_size) == 0) {
        list->size -= end_size;
        return PAWL_OK;
    }

    fprintf(stderr,
            "warning: stored files may be missing, because %s cannot be read or is not this "
            "backup's list; copy its folder again, including the names that start with a dot\n",
            path);
    walk->may_miss_files = true;
    buffer_reset(list);
    return folder_list(walk);
}

/* ---- verifying ---- */

static enum pawl_error listed_check(struct walk *walk, char *lines, const char *store)
{
    const char *example = NULL;
    uint64_t count = 0, missing_count = 0;
    char *rest = NULL, *key;

    for (char *line = strtok_r(lines, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        const uint64_t size = strtoull(line, &key, 10);
        key += strspn(key, " ");
        if (walk->is_for_staging && folder_is_mark(key))
            continue;

        struct bytes space, id;
        const bool is_stored_file = file_path_split(bytes_string(key), &space, &id);
        count += is_stored_file;
        if (!folder_has_intact(store, key, size)) {
            fprintf(stderr, "missing or corrupt: %s\n", key);
            missing_count += is_stored_file;
            if (is_stored_file || example == NULL)
                example = key;
        }
    }

    if (example == NULL)
        return PAWL_OK;
    if (missing_count == 0)
        return diag_fail(walk->diag, PAWL_E_CORRUPT,
                         "hidden files of the backup are missing or corrupt, such as %s", example);
    return diag_fail(walk->diag, PAWL_E_CORRUPT,
                     "%" PRIu64 " of the backup's %" PRIu64
                     " files are missing or corrupt, such as %s",
                     missing_count, count, example);
}

/* Checks that `store` has every file that the backup needs. */
static enum pawl_error store_check(struct walk *walk, const char *backup, struct bytes summary,
                                   const char *store)
{
    buffer_reset(&walk->list);
    walk->list.limit = FOLDER_LIST_BYTES_MAX;
    TRY(layout_is_incomplete(backup) ? references_list(walk, backup, store)
                                     : list_read(walk, backup, summary));

    buffer_append(&walk->list, "", 1);
    if (walk->list.is_failed)
        return diag_fail(walk->diag, PAWL_E_NO_MEMORY, "no memory for the list of stored files");

    if (!layout_is_incomplete(backup) && !references_check(walk, backup, store))
        walk->may_miss_files = true;
    return listed_check(walk, (char *)walk->list.data, store);
}

enum pawl_error copies_verify(const struct arguments *arguments, struct bytes summary,
                              bool *may_miss_files_out, struct pawl_diag *diag)
{
    const char *backup = arguments->words[0];
    struct walk walk = {.diag = diag};
    enum pawl_error error = PAWL_OK;

    if (folder_find(&walk, backup) || layout_is_incomplete(backup))
        error = store_check(&walk, backup, summary, walk.from);
    else if (uses_files(summary))
        absence_warn(&walk, backup);

    *may_miss_files_out = walk.may_miss_files;
    walk_done(&walk);
    return error;
}

/* ---- restoring ---- */

static enum pawl_error target_find(const struct arguments *arguments, struct walk *walk,
                                   struct file_setup *setup)
{
    const char *config = arguments->values[OPTION_CONFIG];
    struct document document = {0};
    if (config != NULL)
        TRY(document_read(config, &walk->arena, &document, walk->diag));

    const char *base = dirname(texts_format(&walk->arena, "%s", config != NULL ? config : ""));
    file_setup_make(setup, &walk->arena, member_of(document.root, "files"), base, false, 1);
    walk->to = setup->directory;

    const struct bytes archive =
        value_map_string(member_of(document.root, "archive"), BYTES_LITERAL("to"));
    if (walk->is_for_staging && archive.size > 0) {
        const char *to =
            texts_format(&walk->arena, "%.*s", (int)archive.size, (const char *)archive.data);
        staging_archive_warn(&walk->arena,
                             to[0] == '/' ? to : texts_format(&walk->arena, "%s/%s", base, to));
    }
    return PAWL_OK;
}

static enum pawl_error target_check(struct walk *walk, enum file_place place)
{
    if (place == FILES_BUCKET)
        return diag_fail(walk->diag, PAWL_E_UNSUPPORTED, "the new store is a bucket");
    if (place != FILES_SHARED)
        return PAWL_OK;

    if (!path_responds(walk->to, MOUNT_PATIENCE_MS))
        return diag_fail(walk->diag, PAWL_E_IO, "%s does not answer", walk->to);
    if (access(walk->to, F_OK) != 0)
        return diag_fail(walk->diag, errno == ENOENT ? PAWL_E_NOT_FOUND : PAWL_E_IO,
                         "cannot find %s: %s", walk->to, strerror(errno));
    return PAWL_OK;
}

static enum pawl_error files_restore(const struct arguments *arguments, struct bytes summary,
                                     struct walk *walk)
{
    const char *backup = arguments->words[0];
    const bool has_folder = folder_find(walk, backup);
    struct file_setup setup = {.data = arguments->values[OPTION_DATA]};
    TRY(target_find(arguments, walk, &setup));
    if (!walk->is_for_staging && file_setup_has_identity(&setup))
        file_setup_note_restore(&setup, &walk->arena);

    /* The node marks a store that this command cannot, unless that store has another mark. */
    if (walk->is_for_staging && (!has_folder || setup.place == FILES_BUCKET))
        file_setup_allow_claim(&setup, true, &walk->arena);

    if (!has_folder && !layout_is_incomplete(backup)) {
        if (uses_files(summary) && setup.place != FILES_BUCKET) /* no backup contains a bucket */
            absence_warn(walk, backup);
        return PAWL_OK;
    }

    TRY(target_check(walk, setup.place));
    if (has_folder && walk->is_for_staging)
        TRY(staging_store_claim(walk, setup.data));
    if (has_folder)
        TRY(folder_copy(walk));
    if (walk->list.size > 0)
        TRY(folder_flush(walk));

    /* A shared store that has survived can have what the folder is missing. */
    TRY(store_check(walk, backup, summary, walk->to));
    if (has_folder && !wants_json(arguments))
        printf("files: restored from %s to %s\n", walk->from, walk->to);
    return PAWL_OK;
}

enum pawl_error copies_restore(const struct arguments *arguments, struct bytes summary,
                               struct pawl_diag *diag)
{
    struct pawl_diag why = {0};
    struct walk walk = {
        .snapshot_fd = -1, .is_for_staging = arguments->values[OPTION_COPY] != NULL, .diag = &why};
    enum pawl_error error = files_restore(arguments, summary, &walk);

    if (error == PAWL_E_CORRUPT)
        error = diag_fail(diag, error,
                          "the node is restored, but %s; repair the folder and repeat with --once, "
                          "or start the node without them",
                          why.text);
    else if (error == PAWL_E_UNSUPPORTED)
        error = diag_fail(diag, PAWL_E_IO,
                          "the node is restored, but not its files: %s; run pawl backup verify, "
                          "and copy the contents of %s into the store before you start the node",
                          why.text, walk.from);
    else if (error == PAWL_E_CONFLICT)
        error = diag_fail(diag, error,
                          "the node is restored, but not its files: %s, and is unchanged; set "
                          "'files.directory' to an empty directory, and repeat with --once",
                          why.text);
    else if (error != PAWL_OK)
        error =
            diag_fail(diag, PAWL_E_IO,
                      "the node is restored, but not its files: %s; %s, and repeat with --once "
                      "before you start the node",
                      why.text, error == PAWL_E_NOT_FOUND ? "mount or create it" : "fix the cause");
    walk_done(&walk);
    return error;
}
