#include <assert.h>
#include <gnutls/crypto.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/common/files/settings.h"
#include "programs/common/files/upkeep.h"
#include "proto/base/failpoint.h"

struct file_reader {
    struct file_store *store;
    struct file_reference reference;
    struct object_source source;
    uint64_t offset;
    gnutls_hash_hd_t hash; /* of the bytes before `offset`, if `is_verifying` */
    bool is_verifying, is_corrupt;
};

static enum pawl_error corrupt(const struct file_reader *reader, struct pawl_diag *diag)
{
    return diag_fail(diag, PAWL_E_CORRUPT,
                     "the bytes of the file %s do not match its reference; store the file again, "
                     "or copy it from a backup",
                     reader->source.key);
}

static bool content_matches(struct file_reader *reader)
{
    const struct file_reference *reference = &reader->reference;
    uint8_t hash[FILE_HASH_BYTES];
    char hex[sizeof reference->sha256];
    gnutls_hash_output(reader->hash, hash);
    sodium_bin2hex(hex, sizeof hex, hash, sizeof hash);

    return reference->sha256[0] != '\0' ? strcmp(hex, reference->sha256) == 0
                                        : file_id_fits_content(bytes_string(reference->id), hash);
}

static enum pawl_error reader_begin(struct file_reader *reader, struct pawl_diag *diag)
{
    const struct file_reference *reference = &reader->reference;
    struct file_store *store = reader->store;
    struct object_source *source = &reader->source;
    snprintf(source->key, sizeof source->key, "%s/%s", reference->space, reference->id);
    if (gnutls_hash_init(&reader->hash, GNUTLS_DIG_SHA256) != 0) {
        reader->hash = NULL;
        return PAWL_E_NO_MEMORY;
    }

    const enum pawl_error error = store->backend->open(&store->location, source->key, source, diag);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? file_missing(source->key, diag) : error;
    if (reference->sha256[0] != '\0' && reference->size != source->size)
        return corrupt(reader, diag);
    return source->size > 0 || content_matches(reader) ? PAWL_OK : corrupt(reader, diag);
}

enum pawl_error file_reader_open(struct file_store *store, const char *space,
                                 const struct file_reference *reference, uint64_t offset,
                                 struct file_reader **out, struct pawl_diag *diag)
{
    TRY(file_store_check(store, diag));
    if (strcmp(space, reference->space) != 0)
        return diag_fail(diag, PAWL_E_FORBIDDEN,
                         "the file %s belongs to the namespace %s, and cannot be used in %s",
                         reference->name, reference->space, space);

    struct file_reader *reader = malloc(sizeof *reader);
    if (reader == NULL)
        return PAWL_E_NO_MEMORY;
    *reader = (struct file_reader){.store = store, .reference = *reference, .source.fd = -1};
    const enum pawl_error error = reader_begin(reader, diag);
    if (error != PAWL_OK) {
        file_reader_close(reader);
        return error;
    }

    file_reader_seek(reader, offset);
    *out = reader;
    return PAWL_OK;
}

uint64_t file_reader_size(const struct file_reader *reader)
{
    return reader->source.size;
}

enum pawl_error file_reader_read(struct file_reader *reader, void *data, size_t capacity,
                                 size_t *size_out, struct pawl_diag *diag)
{
    struct file_store *store = reader->store;
    struct object_source *source = &reader->source;
    const uint64_t left = reader->offset < source->size ? source->size - reader->offset : 0;
    size_t size = 0;
    assert(capacity > 0);
    if (reader->is_corrupt)
        return corrupt(reader, diag);
    if (reader->offset > left)
        FAILPOINT("file-half-read");

    const enum pawl_error error =
        left == 0 ? PAWL_OK
                  : store->backend->read(&store->location, source, reader->offset, data,
                                         left < capacity ? left : capacity, &size, diag);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? file_missing(source->key, diag) : error;
    reader->offset += size;

    if (reader->is_verifying && size > 0) {
        (void)gnutls_hash(reader->hash, data, size);
        reader->is_corrupt = size == left && !content_matches(reader);
    }
    *size_out = size;
    return reader->is_corrupt ? corrupt(reader, diag) : PAWL_OK;
}

void file_reader_seek(struct file_reader *reader, uint64_t offset)
{
    uint8_t discarded[FILE_HASH_BYTES];
    gnutls_hash_output(reader->hash, discarded); /* resets it */
    reader->offset = offset;
    reader->is_verifying = offset == 0;
}

void file_reader_close(struct file_reader *reader)
{
    if (reader == NULL)
        return;

    reader->store->backend->close(&reader->source);
    if (reader->hash != NULL)
        gnutls_hash_deinit(reader->hash, NULL);
    free(reader);
}
