#include "programs/connect/stream/stream.h"

#include <assert.h>
#include <sodium.h>

#include "proto/base/array.h"

enum {
    LINE_BYTES = 57, /* before they are encoded */
    LINE_DIGITS = 76,
    BLOCK_LINES = 512,
    BLOCK_BYTES = BLOCK_LINES * LINE_BYTES,
    BLOCK_DIGITS = BLOCK_LINES * (LINE_DIGITS + 2),
};

struct piece {
    const struct file_reference *file; /* NULL: the piece is `content` */
    struct bytes content;
    uint64_t size; /* before it is encoded */
    enum stream_coding coding;
};

struct stream {
    struct call *call;
    struct stream *next; /* of the same call */
    struct piece *pieces;
    size_t count, capacity;
    uint64_t size;

    size_t index;               /* of the piece that is being read */
    uint64_t offset;            /* in that piece */
    struct file_reader *reader; /* of that piece, or NULL */
    char *digits;               /* room for an encoded block, or NULL if no piece is encoded */
    struct bytes pending;       /* the part of those that was not returned yet */

    enum pawl_error error;
    struct pawl_diag diag;
};

/* ---- building ---- */

struct stream *stream_new(struct call *call)
{
    struct stream *stream = ARENA_NEW(&call->arena, struct stream);
    if (stream == NULL)
        return NULL;

    stream->call = call;
    stream->next = call->streams;
    call->streams = stream;
    return stream;
}

static uint64_t encoded_size(const struct piece *piece)
{
    const uint64_t digit_count = (piece->size + 2) / 3 * 4;
    const uint64_t line_count = (piece->size + LINE_BYTES - 1) / LINE_BYTES;

    if (piece->coding == CODING_NONE)
        return piece->size;
    return piece->coding == CODING_BASE64 ? digit_count : digit_count + 2 * line_count;
}

static enum pawl_error piece_add(struct stream *stream, struct piece piece)
{
    if (stream == NULL ||
        !ARENA_RESERVE(&stream->call->arena, &stream->pieces, &stream->capacity, stream->count + 1))
        return PAWL_E_NO_MEMORY;
    if (piece.coding != CODING_NONE && stream->digits == NULL &&
        (stream->digits = arena_room(&stream->call->arena, BLOCK_DIGITS + 1)) == NULL)
        return PAWL_E_NO_MEMORY;

    stream->pieces[stream->count++] = piece;
    stream->size += encoded_size(&piece);
    return PAWL_OK;
}

enum pawl_error stream_add_text(struct stream *stream, struct bytes text)
{
    return text.data != NULL ? piece_add(stream, (struct piece){.content = text, .size = text.size})
                             : PAWL_E_NO_MEMORY;
}

enum pawl_error stream_add_file(struct stream *stream, const struct upload *upload,
                                enum stream_coding coding)
{
    return piece_add(stream, (struct piece){upload->is_stored ? &upload->file : NULL,
                                            upload->content, upload->file.size, coding});
}

uint64_t stream_size(const struct stream *stream)
{
    return stream->size;
}

/* ---- reading ---- */

/* Reads exactly `size` bytes of the current piece, which has that many left. */
static enum pawl_error plain_read(struct stream *stream, uint8_t *data, size_t size)
{
    const struct piece *piece = &stream->pieces[stream->index];
    assert(size > 0 && stream->offset + size <= piece->size);

    if (piece->file == NULL)
        memcpy(data, piece->content.data + stream->offset, size);
    else if (stream->reader == NULL)
        TRY(file_reader_open(stream->call->connector->store, upload_space(stream->call),
                             piece->file, 0, &stream->reader, &stream->diag));

    for (size_t at = 0, count; piece->file != NULL && at < size; at += count) {
        TRY(file_reader_read(stream->reader, data + at, size - at, &count, &stream->diag));
        if (count == 0)
            return diag_fail(&stream->diag, PAWL_E_CORRUPT, "the file %s ends too early",
                             piece->file->name);
    }
    stream->offset += size;
    return PAWL_OK;
}

static enum pawl_error block_encode(struct stream *stream, uint64_t left, bool has_lines)
{
    uint8_t plain[BLOCK_BYTES];
    const size_t size = left < sizeof plain ? left : sizeof plain;
    char *end = stream->digits;
    TRY(plain_read(stream, plain, size));

    for (size_t at = 0; at < size; at += LINE_BYTES) {
        sodium_bin2base64(end, LINE_DIGITS + 1, plain + at,
                          size - at < LINE_BYTES ? size - at : LINE_BYTES,
                          sodium_base64_VARIANT_ORIGINAL);
        end = stpcpy(end + strlen(end), has_lines ? "\r\n" : "");
    }
    stream->pending = bytes_of(stream->digits, (size_t)(end - stream->digits));
    return PAWL_OK;
}

static void piece_select(struct stream *stream, size_t index)
{
    file_reader_close(stream->reader);
    stream->reader = NULL;
    stream->index = index;
    stream->offset = 0;
}

static enum pawl_error next_read(struct stream *stream, void *data, size_t capacity,
                                 size_t *size_out)
{
    while (stream->pending.size == 0 && stream->index < stream->count) {
        const struct piece *piece = &stream->pieces[stream->index];
        const uint64_t left = piece->size - stream->offset;
        if (left == 0) {
            piece_select(stream, stream->index + 1);
        } else if (piece->coding == CODING_NONE) {
            *size_out = left < capacity ? left : capacity;
            return plain_read(stream, data, *size_out);
        } else {
            TRY(block_encode(stream, left, piece->coding == CODING_BASE64_LINES));
        }
    }

    *size_out = stream->pending.size < capacity ? stream->pending.size : capacity;
    if (*size_out > 0) {
        memcpy(data, stream->pending.data, *size_out);
        stream->pending =
            bytes_of(stream->pending.data + *size_out, stream->pending.size - *size_out);
    }
    return PAWL_OK;
}

bool stream_read(struct stream *stream, void *data, size_t capacity, size_t *size_out)
{
    *size_out = 0;
    if (stream->error == PAWL_OK && capacity > 0)
        stream->error = next_read(stream, data, capacity, size_out);
    return stream->error == PAWL_OK;
}

void stream_rewind(struct stream *stream)
{
    piece_select(stream, 0);
    stream->pending.size = 0;
}

enum pawl_error streams_check(struct call *call)
{
    for (const struct stream *stream = call->streams; stream != NULL; stream = stream->next)
        TRY(store_check(call, stream->error, &stream->diag));
    return PAWL_OK;
}

void streams_close(struct call *call)
{
    for (struct stream *stream = call->streams; stream != NULL; stream = stream->next)
        stream_rewind(stream);
}
