#include "programs/cli/files/references.h"

#include <assert.h>
#include <inttypes.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/cli/process/pawld.h"
#include "programs/cli/process/texts.h"
#include "programs/common/resources/document.h"

enum { NAMES_MAX = 10 }; /* every scheduled backup repeats its warnings in the log */

/* The referenced files that a list does not have. */
struct unlisted {
    void *listed; /* a tree of keys */
    struct buffer answer;
    struct bytes references;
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

static bool unlisted_init(struct unlisted *unlisted, const char *backup, struct bytes list)
{
    struct pawl_diag why = {0};
    *unlisted = (struct unlisted){0};
    if (pawld_read("--mentions", backup, &unlisted->answer, &why) != PAWL_OK) {
        fprintf(stderr, "warning: cannot tell whether the backup has every referenced file: %s\n",
                why.text);
        buffer_done(&unlisted->answer);
        return false;
    }

    unlisted->references = member_of(buffer_bytes(&unlisted->answer), "files");
    for (size_t at = 0, key_at = 0; at < list.size; at++) {
        if (list.data[at] == ' ')
            key_at = at + 1;
        else if (list.data[at] == '\n')
            listed_add(unlisted, bytes_of(list.data + key_at, at - key_at));
    }
    return true;
}

static void unlisted_done(struct unlisted *unlisted)
{
    tdestroy(unlisted->listed, free);
    buffer_done(&unlisted->answer);
}

static bool is_unlisted(const struct unlisted *unlisted, struct bytes reference,
                        char key_out[PATH_MAX])
{
    struct bytes key;
    if (!value_string(reference, &key))
        return false;

    snprintf(key_out, PATH_MAX, "%.*s", (int)key.size, (const char *)key.data);
    return tfind(key_out, &unlisted->listed, key_compare) == NULL;
}

static void absence_explain(uint64_t count, const char *advice)
{
    if (count > 0)
        fprintf(stderr,
                "warning: the backup refers to %" PRIu64 " file(s) that it does not contain; "
                "they were lost, deleted, or never in this store%s\n",
                count, advice);
}

bool references_keep(struct walk *walk, const char *backup)
{
    char key[PATH_MAX];
    struct unlisted unlisted;
    struct bytes reference;
    uint64_t kept_count = 0, absent_count = 0;
    if (!unlisted_init(&unlisted, backup, buffer_bytes(&walk->list)))
        return false;

    /* A file that was deleted on purpose must expire with the earlier backups. */
    memory_require(!walk->erased.is_failed);
    for (size_t at = 0; at < walk->erased.size;) {
        const struct bytes erased = bytes_string((const char *)walk->erased.data + at);
        listed_add(&unlisted, erased);
        at += erased.size + 1;
    }

    EACH_ELEMENT (reference, unlisted.references) {
        if (!is_unlisted(&unlisted, reference, key))
            continue;

        const bool is_kept = folder_keep_copy(walk, key);
        const uint64_t count = is_kept ? ++kept_count : ++absent_count;
        if (count <= NAMES_MAX)
            fprintf(stderr, "warning: %s in the backup: %s\n", is_kept ? "only" : "not", key);
        if (!is_kept && folder_records_erasures(walk->to, key))
            (void)diag_fail(&walk->skipped, PAWL_E_IO,
                            "the store is missing %s; copy it back, or accept its loss with pawl "
                            "file rm",
                            key);
    }
    unlisted_done(&unlisted);

    if (kept_count > 0)
        fprintf(stderr,
                "warning: the store no longer has %" PRIu64 " referenced file(s), so the backup "
                "keeps the earlier copies in %s; unless they were deleted on purpose, copy them "
                "back\n",
                kept_count, walk->to);
    absence_explain(absent_count, absent_count > NAMES_MAX ? "; pawl backup verify lists all" : "");
    return true;
}

bool references_check(const struct walk *walk, const char *backup, const char *store)
{
    char key[PATH_MAX];
    struct unlisted unlisted;
    struct bytes reference;
    uint64_t absent_count = 0;
    if (!unlisted_init(&unlisted, backup, buffer_bytes(&walk->list)))
        return false;

    EACH_ELEMENT (reference, unlisted.references)
        if (is_unlisted(&unlisted, reference, key) && !folder_has_erased(store, key) &&
            !folder_has_intact(store, key, 0)) {
            fprintf(stderr, "warning: not in the backup: %s\n", key);
            absent_count++;
        }
    unlisted_done(&unlisted);
    absence_explain(absent_count, "");
    return absent_count == 0;
}
