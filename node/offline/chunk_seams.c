#include "node/offline/chunk_seams.h"

#include <search.h>
#include <stdlib.h>

#include "proto/large/member.h"

enum { CHUNK_KEY_BYTES = MEMBER_ID_BYTES + 4 };

struct seam {
    uint8_t key[CHUNK_KEY_BYTES]; /* of the chunk after it */
    size_t before_bytes, after_bytes;
    uint8_t bytes[2 * SEAM_SIDE_BYTES];
};

static int seam_compare(const void *a, const void *b)
{
    return memcmp(a, b, CHUNK_KEY_BYTES);
}

static struct seam *seam_get(struct chunk_seams *seams, const uint8_t key[CHUNK_KEY_BYTES])
{
    struct seam *const *found = (struct seam *const *)tfind(key, &seams->halves, seam_compare);
    if (found != nullptr)
        return *found;

    struct seam *seam = calloc(1, sizeof *seam);
    if (seam == nullptr)
        return nullptr;
    memcpy(seam->key, key, CHUNK_KEY_BYTES);
    if (tsearch(seam, &seams->halves, seam_compare) != nullptr)
        return seam;
    free(seam);
    return nullptr;
}

static enum pawl_error seam_visit(struct chunk_seams *seams, struct seam *seam,
                                  backup_row_visitor visit, void *user)
{
    if (seam->before_bytes == 0 || seam->after_bytes == 0)
        return PAWL_OK;

    const struct row_write row = {
        .table = TABLE_CHUNK,
        .key = bytes_of(seam->key, sizeof seam->key),
        .value = bytes_of(seam->bytes, seam->before_bytes + seam->after_bytes)};
    const enum pawl_error error = visit(user, &row);
    (void)tdelete(seam, &seams->halves, seam_compare);
    free(seam);
    return error;
}

enum pawl_error chunk_seams_visit(struct chunk_seams *seams, const struct row_write *chunk,
                                  backup_row_visitor visit, void *user)
{
    if (seams->piece == nullptr && (seams->piece = malloc(CHUNK_PLAIN_BYTES)) == nullptr)
        return PAWL_E_NO_MEMORY;
    if (chunk->key.size != CHUNK_KEY_BYTES)
        return PAWL_E_CORRUPT;

    size_t size;
    TRY(chunk_expand_any(chunk->value, seams->piece, &size));
    TRY(visit(user, &(struct row_write){.table = TABLE_CHUNK,
                                        .key = chunk->key,
                                        .value = bytes_of(seams->piece, size)}));

    uint8_t key[CHUNK_KEY_BYTES];
    memcpy(key, chunk->key.data, sizeof key);
    const uint32_t index = be32_get(key + MEMBER_ID_BYTES);
    if (index > 0) {
        struct seam *seam = seam_get(seams, key);
        if (seam == nullptr)
            return PAWL_E_NO_MEMORY;
        seam->after_bytes = size < SEAM_SIDE_BYTES ? size : SEAM_SIDE_BYTES;
        memcpy(seam->bytes + SEAM_SIDE_BYTES, seams->piece, seam->after_bytes);
        TRY(seam_visit(seams, seam, visit, user));
    }
    if (size < CHUNK_PLAIN_BYTES) /* it is the last one */
        return PAWL_OK;

    be32_put(key + MEMBER_ID_BYTES, index + 1);
    struct seam *seam = seam_get(seams, key);
    if (seam == nullptr)
        return PAWL_E_NO_MEMORY;
    seam->before_bytes = SEAM_SIDE_BYTES;
    memcpy(seam->bytes, seams->piece + size - SEAM_SIDE_BYTES, SEAM_SIDE_BYTES);
    return seam_visit(seams, seam, visit, user);
}

void chunk_seams_done(struct chunk_seams *seams)
{
    tdestroy(seams->halves, free);
    free(seams->piece);
    *seams = (struct chunk_seams){};
}
