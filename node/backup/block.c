#include "node/backup/block.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include <zstd.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "proto/files/backup_annex.h"

enum {
    MAGIC = 0x42776170, /* "pawB" */
    CHECKED_BYTES = 16,
    HEAD_BYTES = CHECKED_BYTES + 8,
    CONTENT_BYTES_MAX = 32 << 20,
    LEVEL = 1, /* as fast as disks are */
};

static uint64_t check_of(const uint8_t head[HEAD_BYTES], struct bytes stored, uint64_t before)
{
    const uint64_t seed = XXH3_64bits_withSeed(head, CHECKED_BYTES, before);
    return XXH3_64bits_withSeed(stored.data, stored.size, seed);
}

void block_seal(enum block_kind kind, struct bytes content, uint64_t *check, struct buffer *out)
{
    const size_t before = out->size, room = ZSTD_compressBound(content.size);
    uint8_t *head = buffer_extend(out, HEAD_BYTES + room);
    if (head == NULL)
        return;
    const size_t stored = ZSTD_compress(head + HEAD_BYTES, room, content.data, content.size, LEVEL);
    if (ZSTD_isError(stored)) {
        out->is_failed = true;
        return;
    }
    le32_put(head, MAGIC);
    le32_put(head + 4, kind);
    le32_put(head + 8, (uint32_t)stored);
    le32_put(head + 12, (uint32_t)content.size);
    *check = check_of(head, bytes_of(head + HEAD_BYTES, stored), *check);
    le64_put(head + CHECKED_BYTES, *check);
    out->size = before + HEAD_BYTES + stored;
}

/* ---- reading ---- */

static enum pawl_error damaged(const struct block_reader *reader, const char *what,
                               struct pawl_diag *diag)
{
    return diag_fail(diag, PAWL_E_CORRUPT, "%s at byte %llu of the file", what,
                     (unsigned long long)reader->offset);
}

/* Fewer bytes only at the end of the file. */
static enum pawl_error read_bytes(const struct block_reader *reader, uint8_t *out, size_t size,
                                  size_t *size_out, struct pawl_diag *diag)
{
    size_t done = 0;
    while (done < size) {
        const ssize_t count = read(reader->fd, out + done, size - done);
        if (count == 0)
            break;
        if (count < 0 && errno != EINTR)
            return diag_fail(diag, PAWL_E_IO, "cannot read the file: %s", strerror(errno));
        done += count > 0 ? (size_t)count : 0;
    }
    *size_out = done;
    return PAWL_OK;
}

static enum pawl_error read_content(struct block_reader *reader, const uint8_t head[HEAD_BYTES],
                                    struct pawl_diag *diag)
{
    const size_t stored_size = le32_get(head + 8), content_size = le32_get(head + 12);
    size_t found;
    if (content_size > CONTENT_BYTES_MAX || stored_size > ZSTD_compressBound(CONTENT_BYTES_MAX))
        return damaged(reader, "invalid block size", diag);
    buffer_reset(&reader->stored);
    buffer_reset(&reader->content);
    uint8_t *stored = buffer_extend(&reader->stored, stored_size);
    uint8_t *content = buffer_extend(&reader->content, content_size + 1); /* never of no size */
    if (stored == NULL || content == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(read_bytes(reader, stored, stored_size, &found, diag));
    if (found < stored_size)
        return damaged(reader, "the file is truncated: incomplete block", diag);
    const uint64_t check = check_of(head, bytes_of(stored, stored_size), reader->check);
    if (check != le64_get(head + CHECKED_BYTES))
        return damaged(reader, "corrupt or misplaced block", diag);
    if (ZSTD_decompress(content, content_size, stored, stored_size) != content_size)
        return damaged(reader, "cannot decompress the block", diag);
    reader->check = check;
    reader->offset += HEAD_BYTES + stored_size;
    reader->block_count++;
    return PAWL_OK;
}

enum pawl_error block_read(struct block_reader *reader, enum block_kind *kind_out,
                           struct bytes *content_out, struct pawl_diag *diag)
{
    uint8_t head[HEAD_BYTES];
    size_t found;
    TRY(read_bytes(reader, head, sizeof head, &found, diag));
    if (found == 0)
        return PAWL_E_NOT_FOUND;
    if (found == sizeof head && reader->offset == 0 && memcmp(head, "age-encryption", 14) == 0)
        return diag_fail(diag, PAWL_E_CORRUPT,
                         "the file is encrypted; pass --identity with the file of a private key");
    if (found == sizeof head && le32_get(head) != MAGIC)
        return reader->offset == 0
                   ? diag_fail(diag, PAWL_E_CORRUPT, "the file is not a pawl backup")
                   : damaged(reader, "missing block header", diag);
    if (found < sizeof head)
        return damaged(reader, "the file is truncated: incomplete block", diag);
    TRY(read_content(reader, head, diag));
    *kind_out = (enum block_kind)le32_get(head + 4);
    *content_out = bytes_of(reader->content.data, reader->content.size - 1);
    return PAWL_OK;
}

enum pawl_error block_reader_end(const struct block_reader *reader, bool *has_annex_out,
                                 struct pawl_diag *diag)
{
    uint8_t more[ANNEX_MAGIC_BYTES];
    size_t found;
    TRY(read_bytes(reader, more, sizeof more, &found, diag));
    *has_annex_out = bytes_equal(bytes_of(more, found), BYTES_LITERAL(ANNEX_MAGIC));
    if (found == 0 || *has_annex_out)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_CORRUPT,
                     "the backup is complete and ends at byte %llu, but the file has trailing "
                     "data; truncate the file to that size",
                     (unsigned long long)reader->offset);
}

void block_reader_done(struct block_reader *reader)
{
    buffer_done(&reader->stored);
    buffer_done(&reader->content);
}
