#include "programs/common/files/upkeep.h"

#include <sodium.h>
#include <stdio.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "programs/common/files/mounted.h"
#include "programs/common/files/settings.h"

#define MARK_PREFIX ".store-"

enum { IDENTITY_BYTES = 64, BLOCK_BYTES = 4096 };

static const char *store_name(const struct file_store *store)
{
    return store->location.url != NULL ? store->location.url : store->location.directory;
}

/* ---- drafts and notes ---- */

enum pawl_error draft_append(struct object_draft *draft, struct bytes data, struct pawl_diag *diag)
{
    return (draft->is_mounted ? mounted_append : directory_append)(draft, data, diag);
}

void draft_discard(struct object_draft *draft)
{
    (draft->is_mounted ? mounted_discard : directory_discard)(draft);
}

enum pawl_error file_note_read(struct file_store *store, const char *space, const char *name,
                               struct buffer *out, struct pawl_diag *diag)
{
    const struct backend *backend = store->backend;
    struct object_source source = {.fd = -1};
    snprintf(source.key, sizeof source.key, "%s/%s", space, name);

    enum pawl_error error = backend->open(&store->location, source.key, &source, diag);
    uint8_t *data = error == PAWL_OK && source.size > 0 ? buffer_extend(out, source.size) : NULL;
    if (out->is_failed)
        error = diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for %s", source.key);
    for (size_t at = 0, size = 0; data != NULL && error == PAWL_OK && at < source.size; at += size)
        error =
            backend->read(&store->location, &source, at, data + at, source.size - at, &size, diag);
    backend->close(&source);
    return error;
}

enum pawl_error file_note_write(struct file_store *store, const char *space, const char *name,
                                struct bytes text, struct pawl_diag *diag)
{
    struct object_draft draft = {.fd = -1};
    char key[OBJECT_KEY_BYTES];
    uint8_t hash[FILE_HASH_BYTES];
    snprintf(key, sizeof key, "%s%s%s", space, space[0] != '\0' ? "/" : "", name);
    (void)crypto_hash_sha256(hash, text.data, text.size);
    sodium_bin2hex(draft.sha256, sizeof draft.sha256, hash, sizeof hash);

    enum pawl_error error = store->backend->draft(&store->location, space, &draft, diag);
    if (error == PAWL_OK)
        error = draft_append(&draft, text, diag);
    if (error == PAWL_OK)
        error = store->backend->publish(&store->location, &draft, key, diag);
    draft_discard(&draft);
    return error;
}

/* ---- the identity ---- */

/* Both the identity and its mark are names, so a sandboxed part can check them without a grant. */
static enum pawl_error mark_find(const struct file_store *store, char key_out[OBJECT_KEY_BYTES],
                                 struct pawl_diag *diag)
{
    char identity[IDENTITY_BYTES];
    const ssize_t size = readlink(store->identity_link, identity, sizeof identity);
    if (size <= 0)
        return diag_fail(diag, PAWL_E_NOT_READY,
                         "the cluster has not recorded its file store yet; that needs a leader");

    snprintf(key_out, OBJECT_KEY_BYTES, MARK_PREFIX "%.*s", (int)size, identity);
    return PAWL_OK;
}

enum pawl_error file_store_check(struct file_store *store, struct pawl_diag *diag)
{
    char mark[OBJECT_KEY_BYTES];
    if (store->off != NULL)
        return diag_fail(diag, PAWL_E_UNSUPPORTED, "%s", store->off);
    if (store->identity_link == NULL)
        return PAWL_OK;
    TRY(mark_find(store, mark, diag));

    const enum pawl_error error = store->backend->open(&store->location, mark, NULL, diag);
    if (error != PAWL_E_NOT_FOUND)
        return error;
    return diag_fail(diag, PAWL_E_NOT_READY,
                     "%s is not the file store of this cluster, because it has no %s; mount or "
                     "copy that store, or create that file if no other cluster uses this one",
                     store_name(store), mark);
}

static void mark_note(void *is_marked, const struct object_entry *entry)
{
    *(bool *)is_marked |= bytes_have_prefix(bytes_string(entry->key), BYTES_LITERAL(MARK_PREFIX));
}

enum pawl_error file_store_claim(struct file_store *store, bool is_forced, struct pawl_diag *diag)
{
    char mark[OBJECT_KEY_BYTES];
    bool is_marked = false;
    if (store->off != NULL || store->identity_link == NULL)
        return file_store_check(store, diag);

    TRY(mark_find(store, mark, diag));
    if (!is_forced)
        TRY(file_store_list(store, "", mark_note, &is_marked, diag));
    if (!is_marked)
        TRY(file_note_write(store, "", mark, BYTES_LITERAL("The file store of a pawl cluster.\n"),
                            diag));
    return file_store_check(store, diag);
}

/* ---- objects ---- */

enum pawl_error file_store_list(struct file_store *store, const char *space, object_visitor visit,
                                void *user, struct pawl_diag *diag)
{
    return store->backend->list(&store->location, space, visit, user, diag);
}

enum pawl_error file_store_remove(struct file_store *store, const char *key, uint64_t until_s,
                                  struct pawl_diag *diag)
{
    return store->backend->remove(&store->location, key, until_s, diag);
}

enum pawl_error file_missing(const char *key, struct pawl_diag *diag)
{
    return diag_fail(diag, PAWL_E_NOT_FOUND,
                     "the file %s is not in the store; it was deleted, or belongs to another store",
                     key);
}

/* The notes are for backups, and no backup copies a bucket. */
bool file_store_records_erasures(const struct file_store *store)
{
    return store->backend != &bucket_backend;
}

/* The note comes last, because a full disk may have no space for it before. A missing file gets one
 * too, which completes an interrupted deletion, or accepts a loss. */
enum pawl_error file_store_erase(struct file_store *store, const struct file_reference *reference,
                                 struct pawl_diag *diag)
{
    char key[OBJECT_KEY_BYTES], note[OBJECT_KEY_BYTES];
    snprintf(key, sizeof key, "%s/%s", reference->space, reference->id);
    snprintf(note, sizeof note, FILE_ERASED_PREFIX "%s", reference->id);
    TRY(file_store_check(store, diag));

    const enum pawl_error removal = file_store_remove(store, key, UINT64_MAX, diag);
    if (removal != PAWL_E_NOT_FOUND)
        TRY(removal);
    if (!file_store_records_erasures(store))
        return removal == PAWL_OK ? PAWL_OK : file_missing(key, diag);

    struct pawl_diag why = {0};
    const enum pawl_error error =
        file_note_write(store, reference->space, note, BYTES_LITERAL(""), &why);
    if (error != PAWL_OK)
        return diag_fail(diag, error,
                         "%s; the file is not in the store, but backups treat it as lost and keep "
                         "its copy; fix the cause, and delete it again",
                         why.text);
    if (removal == PAWL_OK)
        return PAWL_OK;
    return diag_fail(diag, removal,
                     "the file %s is not in the store; backups now treat it as deleted", key);
}

/* Whole blocks, so that the limit also bounds the number of small files. */
uint64_t file_charged_bytes(const struct object_entry *entry)
{
    const char *name = strchr(entry->key, '/');
    if (name == NULL || !file_id_is_valid(bytes_string(name + 1)))
        return 0;
    return entry->size > BLOCK_BYTES ? entry->size : BLOCK_BYTES;
}

uint64_t file_store_space_bytes_max(const struct file_store *store)
{
    return store->space_bytes_max;
}

uint64_t file_store_room_bytes(const struct file_store *store)
{
    struct statvfs disk;
    if (store->off != NULL)
        return 0;
    if (store->backend == &mounted_backend ? !mounted_measure(&store->location, &disk)
                                           : statvfs(store->location.directory, &disk) != 0)
        return 0;

    const uint64_t free_bytes = (uint64_t)disk.f_bavail * disk.f_frsize;
    return free_bytes > store->free_bytes_min ? free_bytes - store->free_bytes_min : 0;
}
