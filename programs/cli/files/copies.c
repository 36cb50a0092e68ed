#include "programs/cli/files/copies.h"

#include <errno.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/cli/files/folder.h"
#include "programs/cli/files/layout.h"
#include "programs/cli/files/local.h"
#include "programs/cli/files/references.h"
#include "programs/cli/files/setup.h"
#include "programs/cli/files/staging.h"
#include "programs/cli/files/unpacking.h"
#include "programs/common/shell/print.h"
#include "proto/text/file_id.h"
#include "runtime/bounded.h"
#include "runtime/file.h"

/* ---- which files a backup needs ---- */

/* Returns whether the backup has a folder. */
static bool folder_find(struct walk *walk, const char *backup)
{
    walk->from = layout_folder(&walk->arena, backup);
    return access(walk->from, F_OK) == 0 || errno != ENOENT;
}

static bool uses_files(struct bytes summary)
{
    return value_map_is_true(summary, BYTES_LITERAL("usesFiles"));
}

static bool has_annex(struct bytes summary)
{
    return value_map_is_true(summary, BYTES_LITERAL("hasAnnex"));
}

static const char *absence_describe(struct walk *walk, const char *backup)
{
    const bool is_stream = strcmp(backup, "-") == 0;
    return texts_format(&walk->arena,
                        "this backup does not contain the cluster's stored files%s%s%s",
                        is_stream ? "" : ", because ", is_stream ? "" : walk->from,
                        is_stream ? "" : " does not exist");
}

/* Returns false if the folder has no list of this backup. */
static bool list_read(struct walk *walk, const char *backup, struct bytes summary)
{
    struct buffer *list = &walk->list;
    struct pawl_diag ignored = {0};
    int64_t index = 0;
    (void)value_integer(value_member(summary, "entry"), &index);

    const char *path = layout_list(&walk->arena, backup, index);
    const char *end = texts_format(&walk->arena, LIST_END, index);
    const size_t end_size = strlen(end);
    if (file_read(path, FOLDER_LIST_BYTES_MAX, list, &ignored) == PAWL_OK &&
        list->size >= end_size && memcmp(list->data + list->size - end_size, end, end_size) == 0) {
        list->size -= end_size;
        return true;
    }

    if (access(walk->from, F_OK) == 0)
        (void)diag_fail(&walk->skipped, PAWL_E_CORRUPT,
                        "%s cannot be read or is not this backup's list; copy its folder again, "
                        "including the names that start with a dot",
                        path);
    buffer_reset(list);
    return false;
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
    const bool is_listed = !layout_is_incomplete(backup) && list_read(walk, backup, summary);
    if (!is_listed)
        TRY(references_list(walk, backup, store));

    buffer_append(&walk->list, "", 1);
    if (walk->list.is_failed)
        return diag_fail(walk->diag, PAWL_E_NO_MEMORY, "no memory for the list of stored files");

    if (is_listed && !references_check(walk, backup, store))
        walk->may_miss_files = true;
    return listed_check(walk, (char *)walk->list.data, store);
}

static enum pawl_error annex_check(struct walk *walk, const char *backup, struct bytes summary,
                                   enum copies_extent *extent_out)
{
    struct annex_reader reader;
    enum pawl_error error = unpacking_open(&reader, backup, summary, walk->diag);
    if (error == PAWL_OK)
        error = unpacking_run(&reader, walk, NULL);

    *extent_out = reader.kind == ANNEX_OMITTED ? COPIES_OMITTED : COPIES_ALL;
    unpacking_close(&reader);
    return error;
}

static enum pawl_error folder_check(struct walk *walk, const char *backup, struct bytes summary,
                                    enum copies_extent *extent_out)
{
    if (folder_find(walk, backup) || layout_is_incomplete(backup))
        TRY(store_check(walk, backup, summary, walk->from));
    else if (uses_files(summary))
        return diag_fail(walk->diag, PAWL_E_CORRUPT,
                         "%s; if they are in a bucket or backed up in another way, pass "
                         "--without-files",
                         absence_describe(walk, backup));

    /* Without its list, the folder may have lost the uploads that no run mentions yet. */
    if (walk->skipped.text[0] != '\0')
        return diag_fail(walk->diag, PAWL_E_CORRUPT, "%s", walk->skipped.text);
    *extent_out = walk->may_miss_files ? COPIES_OF_THIS_STORE : COPIES_ALL;
    return PAWL_OK;
}

enum pawl_error copies_verify(const struct arguments *arguments, struct bytes summary,
                              enum copies_extent *extent_out, struct pawl_diag *diag)
{
    const char *backup = arguments->words[0];
    struct walk walk = {.diag = diag};
    enum pawl_error error = PAWL_OK;
    *extent_out = COPIES_OMITTED;

    if (arguments->values[OPTION_WITHOUT_FILES] == NULL) {
        error =
            (has_annex(summary) ? annex_check : folder_check)(&walk, backup, summary, extent_out);
    } else if (has_annex(summary) && strcmp(backup, "-") == 0) {
        /* The writer of a pipe must be able to finish. */
        for (char chunk[4096]; read(STDIN_FILENO, chunk, sizeof chunk) > 0;)
            continue;
    }
    walk_done(&walk);
    return error;
}

enum pawl_error copies_inspect(const struct arguments *arguments, struct bytes summary,
                               struct pawl_diag *diag)
{
    enum copies_extent extent;
    return has_annex(summary) ? copies_verify(arguments, summary, &extent, diag) : PAWL_OK;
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
    file_setup_make(setup, &walk->arena, value_member(document.root, "files"), base, false, 1);
    walk->to = setup->directory;

    const struct local_store given = local_store_of(getenv("PAWL_FILES"), &walk->arena);
    if (config == NULL && given.directory != NULL)
        walk->to = given.directory;

    const struct bytes archive =
        value_map_string(value_member(document.root, "archive"), BYTES_LITERAL("to"));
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

/* The node marks a store that this command cannot, unless that store has another mark. */
static void claim_allow(struct walk *walk, const struct file_setup *setup, bool has_files)
{
    if (walk->is_for_staging && (!has_files || setup->place == FILES_BUCKET))
        file_setup_allow_claim(setup, true, &walk->arena);
}

static enum pawl_error annex_restore(struct annex_reader *reader, const struct file_setup *setup,
                                     struct walk *walk)
{
    claim_allow(walk, setup, reader->kind == ANNEX_FILE);
    if (reader->kind == ANNEX_FILE || reader->kind == ANNEX_LOST)
        TRY(target_check(walk, setup->place));

    const enum pawl_error error = unpacking_run(reader, walk, setup->data);
    if (walk->count > 0 && (error == PAWL_OK || error == PAWL_E_CORRUPT))
        TRY(folder_flush(walk));
    return error;
}

static enum pawl_error folder_restore(const struct arguments *arguments, struct bytes summary,
                                      const struct file_setup *setup, struct walk *walk)
{
    const char *backup = arguments->words[0];
    const bool has_folder = folder_find(walk, backup);
    struct texts marks = {0};
    claim_allow(walk, setup, has_folder);

    if (!has_folder && !layout_is_incomplete(backup)) {
        if (!uses_files(summary) || setup->place == FILES_BUCKET) /* no backup contains a bucket */
            return PAWL_OK;

        /* Only a file can be read again for its references, and only pawl.yaml names the store. */
        fprintf(stderr,
                "warning: %s; unless the file store still has them, copy them there before you "
                "resume the cluster\n",
                absence_describe(walk, backup));
        if (strcmp(backup, "-") == 0 || arguments->values[OPTION_CONFIG] == NULL ||
            walk->is_for_staging)
            return PAWL_OK;
    }

    TRY(target_check(walk, setup->place));
    if (has_folder && walk->is_for_staging) {
        TRY(staging_marks_list(walk, walk->from, &marks));
        TRY(staging_store_claim(walk, &marks, setup->data));
    }
    if (has_folder)
        TRY(folder_copy(walk));
    if (walk->list.size > 0)
        TRY(folder_flush(walk));

    /* A shared store that has survived can have what the folder is missing. */
    TRY(store_check(walk, backup, summary, walk->to));
    if (walk->skipped.text[0] != '\0')
        fprintf(stderr, "warning: %s\n", walk->skipped.text);
    if (has_folder && !wants_json(arguments))
        printf("files: restored from %s to %s\n", walk->from, walk->to);
    return PAWL_OK;
}

static enum pawl_error files_restore(const struct arguments *arguments, struct bytes summary,
                                     struct walk *walk)
{
    struct file_setup setup = {.data = arguments->values[OPTION_DATA]};
    struct annex_reader reader;
    TRY(target_find(arguments, walk, &setup));
    if (!walk->is_for_staging && file_setup_has_identity(&setup))
        file_setup_note_restore(&setup, &walk->arena);
    if (!has_annex(summary))
        return folder_restore(arguments, summary, &setup, walk);

    enum pawl_error error = unpacking_open(&reader, arguments->words[0], summary, walk->diag);
    if (error == PAWL_OK)
        error = annex_restore(&reader, &setup, walk);
    if (error == PAWL_OK && walk->count > 0 && !wants_json(arguments))
        printf("files: restored to %s\n", walk->to);
    unpacking_close(&reader);
    return error;
}

enum pawl_error copies_restore(const struct arguments *arguments, struct bytes summary,
                               struct pawl_diag *diag)
{
    struct pawl_diag why = {0};
    struct walk walk = {
        .snapshot_fd = -1, .is_for_staging = arguments->values[OPTION_COPY] != NULL, .diag = &why};
    enum pawl_error error = files_restore(arguments, summary, &walk);

    if (error == PAWL_E_CORRUPT && arguments->values[OPTION_FORCE] != NULL) {
        fprintf(stderr, "warning: %s\n", why.text);
        error = PAWL_OK;
    } else if (error == PAWL_E_CORRUPT)
        error = diag_fail(diag, error,
                          "the node is restored, but %s; repair the backup and repeat with --once, "
                          "or start the node without them",
                          why.text);
    else if (error == PAWL_E_UNSUPPORTED && has_annex(summary))
        error = diag_fail(diag, PAWL_E_IO,
                          "the node is restored, but not its files: %s; restore once more into "
                          "another DIR without --config, and copy DIR/files into the bucket",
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
