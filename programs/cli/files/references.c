#include "programs/cli/files/references.h"

#include <assert.h>
#include <fcntl.h>
#include <inttypes.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/cli/process/pawld.h"
#include "programs/cli/process/texts.h"
#include "programs/common/draft/file_draft.h"
#include "programs/common/resources/document.h"
#include "programs/common/shell/print.h"

enum { NAMES_MAX = 10 }; /* every scheduled backup repeats its warnings in the log */

/* The referenced files that a list does not have. */
struct unlisted {
    void *listed;                       /* a tree of keys */
    struct node_elements keys, details; /* those that remain */
};

struct reference {
    char key[PATH_MAX];
    struct bytes details;
};

static int key_compare(const void *a, const void *b)
{
    return strcmp(a, b);
}

static void listed_add(struct unlisted *unlisted, struct bytes key)
{
    assert(key.data != NULL);

    char *copy = strndup((const char *)key.data, key.size);
    char **found = copy != NULL ? (char **)tsearch(copy, &unlisted->listed, key_compare) : NULL;
    if (found == NULL || *found != copy)
        free(copy);
    memory_require(found != NULL);
}

static bool mentions_read(const char *backup, struct buffer *mentions_out)
{
    struct pawl_diag why = {0};
    if (pawld_read("--mentions", backup, mentions_out, &why) == PAWL_OK)
        return true;

    fprintf(stderr, "warning: cannot tell whether the backup has every referenced file: %s\n",
            why.text);
    return false;
}

bool references_read_draft(const struct file_draft *snapshot, struct buffer *mentions_out)
{
    if (snapshot->is_at_path)
        return mentions_read(snapshot->path, mentions_out);

    /* pawld reaches a draft without a name through a descriptor that it inherits. */
    char path[32];
    const int fd = fcntl(snapshot->fd, F_DUPFD, STDERR_FILENO + 1);
    snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    const bool is_read = mentions_read(path, mentions_out);
    if (fd >= 0)
        close(fd);
    return is_read;
}

static void unlisted_init(struct unlisted *unlisted, struct bytes mentions, struct bytes list)
{
    *unlisted = (struct unlisted){.keys = node_elements_of(value_member(mentions, "files")),
                                  .details = node_elements_of(value_member(mentions, "details"))};
    for (size_t at = 0, key_at = 0; at < list.size; at++) {
        if (list.data[at] == ' ')
            key_at = at + 1;
        else if (list.data[at] == '\n')
            listed_add(unlisted, bytes_of(list.data + key_at, at - key_at));
    }
}

static void unlisted_done(struct unlisted *unlisted)
{
    tdestroy(unlisted->listed, free);
}

static bool unlisted_next(struct unlisted *unlisted, struct reference *out)
{
    struct bytes element, key;
    while (node_element_next(&unlisted->keys, &element) && value_string(element, &key)) {
        if (!node_element_next(&unlisted->details, &out->details))
            out->details = value_null;

        snprintf(out->key, sizeof out->key, "%.*s", (int)key.size, (const char *)key.data);
        if (tfind(out->key, &unlisted->listed, key_compare) == NULL)
            return true;
    }
    return false;
}

static struct bytes detail_of(const struct reference *reference, const char *name)
{
    return value_map_string(reference->details, bytes_string(name));
}

static enum file_origin origin_of(const struct reference *reference, const char *folder)
{
    return folder_origin_of(folder, reference->key, detail_of(reference, "sha256"));
}

static void reference_warn(const struct reference *reference, const char *finding)
{
    fprintf(stderr, "warning: %s: %s", finding, reference->key);
    if (detail_of(reference, "run").size == 0) {
        fputs(" (in no run; check the definitions, schedules and events)\n", stderr);
        return;
    }

    fputs(" (", stderr);
    if (detail_of(reference, "workflowId").size > 0) {
        fputs("workflow ", stderr);
        text_print(stderr, detail_of(reference, "workflowId"));
        fputs(" in ", stderr);
        text_print(stderr, detail_of(reference, "namespace"));
        fputs(", ", stderr);
    }
    fputs("run ", stderr);
    text_print(stderr, detail_of(reference, "run"));
    fputs(")\n", stderr);
}

static void absence_explain(uint64_t count, const char *advice)
{
    if (count > 0)
        fprintf(stderr,
                "warning: the backup refers to %" PRIu64 " file(s) that it does not contain; "
                "they were lost, deleted, or never in this store%s\n",
                count, advice);
}

/* `folder` has the keys and the notes of the store. Sets `skipped` if the absent file is lost. */
static bool loss_note(struct walk *walk, const struct reference *reference, const char *folder)
{
    if (!folder_records_erasures(folder, reference->key) ||
        origin_of(reference, folder) != ORIGIN_THIS_STORE)
        return false;

    if (walk->skipped.text[0] == '\0')
        (void)diag_fail(&walk->skipped, PAWL_E_IO,
                        "the store is missing %s; copy it back, or accept its loss with pawl file "
                        "rm --force",
                        reference->key);
    return true;
}

void references_keep(struct walk *walk, struct bytes mentions)
{
    struct unlisted unlisted;
    struct reference reference;
    uint64_t kept_count = 0, absent_count = 0;
    unlisted_init(&unlisted, mentions, buffer_bytes(&walk->list));

    /* A file that was deleted on purpose must expire with the earlier backups. */
    memory_require(!walk->erased.is_failed);
    for (size_t at = 0; at < walk->erased.size;) {
        const struct bytes erased = bytes_string((const char *)walk->erased.data + at);
        listed_add(&unlisted, erased);
        at += erased.size + 1;
    }

    while (unlisted_next(&unlisted, &reference)) {
        const char *key = reference.key;
        const bool is_kept = folder_keep_copy(walk, key);
        const uint64_t count = is_kept ? ++kept_count : ++absent_count;
        if (count <= NAMES_MAX)
            reference_warn(&reference, is_kept ? "only in the backup" : "not in the backup");
        if (!is_kept)
            (void)loss_note(walk, &reference, walk->to);
    }
    unlisted_done(&unlisted);

    if (kept_count > 0)
        fprintf(stderr,
                "warning: the store no longer has %" PRIu64 " referenced file(s), so the backup "
                "keeps the earlier copies in %s; unless they were deleted on purpose, copy them "
                "back\n",
                kept_count, walk->to);
    absence_explain(absent_count, absent_count > NAMES_MAX ? "; pawl backup verify lists all" : "");
}

enum pawl_error references_visit_lost(struct walk *walk, struct bytes mentions)
{
    struct unlisted unlisted;
    struct reference reference;
    uint64_t absent_count = 0;
    enum pawl_error error = PAWL_OK;
    unlisted_init(&unlisted, mentions, buffer_bytes(&walk->list));

    while (error == PAWL_OK && unlisted_next(&unlisted, &reference)) {
        if (walk->from != NULL && folder_has_erased(walk->from, reference.key))
            continue;

        if (walk->from == NULL || loss_note(walk, &reference, walk->from))
            error = walk->visit(walk, reference.key);
        else if (++absent_count <= NAMES_MAX)
            reference_warn(&reference, "not in the backup");
    }
    unlisted_done(&unlisted);
    absence_explain(absent_count, "");
    return error;
}

bool references_check(const struct walk *walk, const char *backup, const char *store)
{
    struct unlisted unlisted;
    struct reference reference;
    struct buffer mentions = {0};
    uint64_t absent_count = 0;
    const bool is_read = mentions_read(backup, &mentions);
    unlisted_init(&unlisted, buffer_bytes(&mentions), buffer_bytes(&walk->list));

    while (unlisted_next(&unlisted, &reference))
        if (!folder_has_erased(store, reference.key) &&
            !folder_has_intact(store, reference.key, 0)) {
            reference_warn(&reference, "not in the backup");
            absent_count++;
        }
    unlisted_done(&unlisted);
    buffer_done(&mentions);
    absence_explain(absent_count, "");
    return is_read && absent_count == 0;
}

enum pawl_error references_list(struct walk *walk, const char *backup, const char *store)
{
    struct unlisted unlisted;
    struct reference reference;
    struct buffer mentions = {0};
    const enum pawl_error error = pawld_read("--mentions", backup, &mentions, walk->diag);
    unlisted_init(&unlisted, buffer_bytes(&mentions), bytes_of(NULL, 0));

    while (unlisted_next(&unlisted, &reference)) {
        if (folder_has_erased(store, reference.key))
            continue;

        if (origin_of(&reference, walk->from) != ORIGIN_OTHER_STORE) {
            buffer_append(&walk->list, "0 ", 2);
            buffer_append(&walk->list, reference.key, strlen(reference.key));
            buffer_append(&walk->list, "\n", 1);
        } else if (!folder_has_intact(store, reference.key, 0)) {
            reference_warn(&reference, "not in the backup");
        }
    }
    unlisted_done(&unlisted);
    buffer_done(&mentions);
    return error;
}
