#include <assert.h>
#include <gnutls/crypto.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/common/files/settings.h"
#include "programs/common/files/upkeep.h"
#include "programs/common/files/usage.h"
#include "proto/base/failpoint.h"
#include "runtime/disk/write_behind.h"

#define KEY_NOTE ".key"

enum { STRETCH_BYTES = 1 << 20, SIZE_BYTES = 32 };

struct file_writer {
    struct file_store *store;
    char space[NAME_BYTES_MAX + 1], owner[NAME_BYTES_MAX + 1];
    uint8_t key[FILE_KEY_BYTES];
    struct object_draft draft;
    gnutls_hash_hd_t hash;
    uint64_t flushed_bytes;
};

static const char *size_format(uint64_t bytes, char out[SIZE_BYTES])
{
    static const char *const units[] = {"bytes", "KiB", "MiB", "GiB", "TiB"};
    size_t unit = 0;
    for (; bytes > 0 && bytes % 1024 == 0 && unit + 1 < sizeof units / sizeof *units; unit++)
        bytes /= 1024;
    snprintf(out, SIZE_BYTES, "%llu %s", (unsigned long long)bytes, units[unit]);
    return out;
}

/* ---- limits ---- */

static enum pawl_error size_check(const struct file_store *store, uint64_t size,
                                  struct pawl_diag *diag)
{
    char limit[SIZE_BYTES];
    if (size <= store->file_bytes_max)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_LIMIT,
                     "the file is larger than %s; nothing was stored; 'files.maxFileSize' in "
                     "pawl.yaml sets the limit",
                     size_format(store->file_bytes_max, limit));
}

enum pawl_error file_writer_expect(struct file_writer *writer, uint64_t size,
                                   struct pawl_diag *diag)
{
    const struct file_store *store = writer->store;
    char limit[SIZE_BYTES];
    if (size == FILE_SIZE_UNKNOWN)
        size = writer->draft.size;
    TRY(size_check(store, size, diag));

    bool fits;
    TRY(file_usage_check(writer->store, writer->space, size > 0 ? size : 1, &fits, diag));
    if (!fits)
        return diag_fail(diag, PAWL_E_QUOTA,
                         "the files of the namespace %s would exceed %s; nothing was stored; a "
                         "file is kept as long as a run mentions it, so set a retention for the "
                         "namespace, or raise 'files.maxNamespaceSize' in pawl.yaml",
                         writer->space, size_format(store->space_bytes_max, limit));

    const uint64_t missing_bytes = size > writer->draft.size ? size - writer->draft.size : 0;
    if (file_store_room_bytes(store) > missing_bytes)
        return PAWL_OK;

    TRY(file_store_check(writer->store, diag)); /* a store that hangs has no room either */
    return diag_fail(diag, PAWL_E_DISK_FULL,
                     "the disk of %s would have less than %s free; nothing was stored; free "
                     "some space",
                     store->location.directory, size_format(store->free_bytes_min, limit));
}

/* ---- writing ---- */

/* If two first writers race, equal bytes may get two IDs, and both work. */
static enum pawl_error key_load(struct file_writer *writer, struct pawl_diag *diag)
{
    struct buffer key = {0};
    const enum pawl_error error =
        file_note_read(writer->store, writer->space, KEY_NOTE, &key, diag);
    const bool has_key = error == PAWL_OK && key.size == FILE_KEY_BYTES;
    if (has_key)
        memcpy(writer->key, key.data, FILE_KEY_BYTES);
    buffer_done(&key);
    if (has_key || (error != PAWL_OK && error != PAWL_E_NOT_FOUND))
        return error;

    if (error == PAWL_E_NOT_FOUND && file_store_records_erasures(writer->store))
        TRY(file_note_write(writer->store, writer->space, FILE_ERASURES_MARK, BYTES_LITERAL(""),
                            diag));

    randombytes_buf(writer->key, FILE_KEY_BYTES);
    return file_note_write(writer->store, writer->space, KEY_NOTE,
                           bytes_of(writer->key, FILE_KEY_BYTES), diag);
}

static enum pawl_error writer_begin(struct file_writer *writer, uint64_t size,
                                    struct pawl_diag *diag)
{
    struct file_store *store = writer->store;
    if (gnutls_hash_init(&writer->hash, GNUTLS_DIG_SHA256) != 0) {
        writer->hash = NULL;
        return PAWL_E_NO_MEMORY;
    }

    TRY(store->backend->draft(&store->location, writer->space, &writer->draft, diag));
    TRY(file_writer_expect(writer, size, diag));
    return key_load(writer, diag);
}

enum pawl_error file_writer_open(struct file_store *store, const char *space, uint64_t size,
                                 struct file_writer **out, struct pawl_diag *diag)
{
    TRY(file_store_check(store, diag));
    if (!file_space_is_valid(bytes_string(space)))
        return diag_fail(diag, PAWL_E_INVALID,
                         "a namespace needs a name of letters, digits and hyphens to hold files");

    struct file_writer *writer = malloc(sizeof *writer);
    if (writer == NULL)
        return PAWL_E_NO_MEMORY;
    *writer = (struct file_writer){.store = store, .draft.fd = -1};
    snprintf(writer->space, sizeof writer->space, "%s", space);

    const enum pawl_error error = writer_begin(writer, size, diag);
    if (error == PAWL_OK)
        *out = writer;
    else
        file_writer_close(writer);
    return error;
}

void file_writer_set_owner(struct file_writer *writer, struct bytes credential)
{
    snprintf(writer->owner, sizeof writer->owner, "%.*s", (int)credential.size,
             credential.size > 0 ? (const char *)credential.data : "");
}

enum pawl_error file_writer_write(struct file_writer *writer, struct bytes data,
                                  struct pawl_diag *diag)
{
    struct object_draft *draft = &writer->draft;
    const uint64_t size = draft->size + data.size;
    const bool ends_stretch = size - writer->flushed_bytes >= STRETCH_BYTES;
    TRY(ends_stretch ? file_writer_expect(writer, size, diag)
                     : size_check(writer->store, size, diag));
    if (data.size == 0)
        return PAWL_OK;

    TRY(draft_append(draft, data, diag));
    FAILPOINT("file-partly-written");
    (void)gnutls_hash(writer->hash, data.data, data.size);
    if (!ends_stretch)
        return PAWL_OK;

    if (draft->path[0] != '\0' && !draft->is_mounted)
        write_behind(draft->fd, writer->flushed_bytes, size);
    writer->flushed_bytes = size;
    return PAWL_OK;
}

/* The note of an earlier deletion would hide a loss of the new file. */
static enum pawl_error erasure_revoke(struct file_store *store,
                                      const struct file_reference *reference,
                                      struct pawl_diag *diag)
{
    char key[OBJECT_KEY_BYTES];
    if (!file_store_records_erasures(store))
        return PAWL_OK;

    snprintf(key, sizeof key, "%s/" FILE_ERASED_PREFIX "%s", reference->space, reference->id);
    const enum pawl_error error = file_store_remove(store, key, UINT64_MAX, diag);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

enum pawl_error file_writer_commit(struct file_writer *writer, struct bytes name, struct bytes type,
                                   struct file_reference *out, struct pawl_diag *diag)
{
    struct file_store *store = writer->store;
    struct object_draft *draft = &writer->draft;
    struct file_reference reference = {.size = draft->size};
    uint8_t hash[FILE_HASH_BYTES];
    char key[OBJECT_KEY_BYTES];
    TRY(file_writer_expect(writer, draft->size, diag));

    gnutls_hash_output(writer->hash, hash);
    sodium_bin2hex(draft->sha256, sizeof draft->sha256, hash, sizeof hash);
    memcpy(reference.sha256, draft->sha256, sizeof reference.sha256);
    memcpy(reference.space, writer->space, sizeof reference.space);
    file_id_make(writer->key, bytes_string(writer->space), hash, bytes_string(writer->owner),
                 reference.id);
    file_reference_label(&reference, name, type);

    snprintf(key, sizeof key, "%s/%s", reference.space, reference.id);
    const bool is_new = store->backend->open(&store->location, key, NULL, NULL) != PAWL_OK;
    TRY(store->backend->publish(&store->location, draft, key, diag));
    if (is_new)
        file_usage_add(store, writer->space,
                       file_charged_bytes(&(struct object_entry){key, draft->size, 0}));
    TRY(erasure_revoke(store, &reference, diag));
    *out = reference;
    return PAWL_OK;
}

void file_writer_close(struct file_writer *writer)
{
    if (writer == NULL)
        return;

    draft_discard(&writer->draft);
    if (writer->hash != NULL)
        gnutls_hash_deinit(writer->hash, NULL);
    free(writer);
}

enum pawl_error file_store_put(struct file_store *store, const char *space, struct bytes data,
                               struct bytes name, struct bytes type, struct file_reference *out,
                               struct pawl_diag *diag)
{
    struct file_writer *writer = NULL;
    TRY(file_writer_open(store, space, data.size, &writer, diag));
    assert(writer != NULL);

    enum pawl_error error = file_writer_write(writer, data, diag);
    if (error == PAWL_OK)
        error = file_writer_commit(writer, name, type, out, diag);
    file_writer_close(writer);
    return error;
}
