#include "node/store/lmdb/encoded_row.h"

#include <assert.h>
#include <stdlib.h>
#include <zstd.h>

#include "proto/base/limits.h"

enum {
    COMPRESSION_LEVEL = 1,
    SMALL_DOCUMENT_BYTES = 512, /* compression gains little up to this size */
    SIZES_BYTES = 8,
    HEAD_OVERHEAD_BYTES = SIZES_BYTES + 2 * ROW_DIGEST_BYTES,
    TAIL_BYTES_MAX = ENCODED_PIECE_BYTES_MAX - HEAD_OVERHEAD_BYTES,
    HEAD_SEAL = 0x80, /* added to the number of the table */
    PART_SEAL = 0xfe, /* in place of that number */
};
static_assert(HEAD_SEAL + TABLE_COUNT <= PART_SEAL, "each kind of digest has seeds of its own");

void row_codec_done(struct row_codec *codec)
{
    ZSTD_freeCCtx(codec->compressor);
    ZSTD_freeDCtx(codec->decompressor);
    free(codec->body);
    *codec = (struct row_codec){.body = NULL};
}

static bool body_reserve(struct row_codec *codec, size_t bytes)
{
    if (bytes <= codec->body_capacity)
        return true;
    free(codec->body);
    codec->body = malloc(bytes);
    codec->body_capacity = codec->body != NULL ? bytes : 0;
    return codec->body != NULL;
}

bool encoded_row_is_wanted(enum row_table table, size_t value_bytes)
{
    if (value_bytes <= SMALL_DOCUMENT_BYTES || value_bytes > BUFFER_BYTES_MAX)
        return false;

    /* A snapshot keeps all that it decodes, and one list can read most of these tables. */
    if (table == TABLE_INSTANCE || table == TABLE_DEFINITION)
        return false;

    const bool is_document = table == TABLE_VALUE || table == TABLE_EVENT;
    return is_document || value_bytes + ROW_DIGEST_BYTES > ENCODED_PIECE_BYTES_MAX;
}

/* ---- how a body is divided ---- */

uint32_t encoded_part_count(const struct encoded_row *row)
{
    return (row->body_bytes + ENCODED_PART_BYTES - 1 - TAIL_BYTES_MAX) / ENCODED_PART_BYTES;
}

static size_t parts_bytes(const struct encoded_row *row)
{
    const size_t room = (size_t)encoded_part_count(row) * ENCODED_PART_BYTES;
    return room < row->body_bytes ? room : row->body_bytes;
}

static size_t part_bytes(const struct encoded_row *row, uint32_t number)
{
    assert(number < encoded_part_count(row));
    const size_t left = row->body_bytes - (size_t)number * ENCODED_PART_BYTES;
    return left < ENCODED_PART_BYTES ? left : ENCODED_PART_BYTES;
}

struct bytes encoded_part_key(const struct encoded_row *row, uint32_t number,
                              uint8_t key_out[ENCODED_PART_KEY_BYTES_MAX])
{
    const struct bytes key = row->place.key;
    assert(key.size > 0 && key.size <= ROW_KEY_BYTES_MAX);
    key_out[0] = row->place.table;
    memcpy(key_out + 1, key.data, key.size);
    be32_put(key_out + 1 + key.size, number);
    return bytes_of(key_out, 1 + key.size + 4);
}

/* ---- seals ---- */

static struct row_place head_place(const struct encoded_row *row)
{
    return (struct row_place){row->place.partition, (uint8_t)(HEAD_SEAL + row->place.table),
                              row->place.key};
}

static void part_seal(const struct encoded_row *row, uint32_t number, struct bytes content,
                      uint8_t out[ROW_DIGEST_BYTES])
{
    uint8_t name[ROW_DIGEST_BYTES + 4];
    memcpy(name, row->digest, ROW_DIGEST_BYTES);
    be32_put(name + ROW_DIGEST_BYTES, number);
    const struct row_place place = {row->place.partition, PART_SEAL, bytes_of(name, sizeof name)};
    row_digest(row->sum_key, &place, content, out);
}

/* ---- writing ---- */

/* Returns the value itself unless compression saves a sixteenth. */
static struct bytes compress(struct row_codec *codec, struct bytes value)
{
    const size_t room = ZSTD_compressBound(value.size);
    if (codec->compressor == NULL)
        codec->compressor = ZSTD_createCCtx();
    if (codec->compressor == NULL || !body_reserve(codec, room))
        return value;

    const size_t size = ZSTD_compressCCtx(codec->compressor, codec->body, room, value.data,
                                          value.size, COMPRESSION_LEVEL);
    const bool is_smaller = !ZSTD_isError(size) && size < value.size - value.size / 16;
    return is_smaller ? bytes_of(codec->body, size) : value;
}

struct bytes encoded_row_make(struct encoded_row *row, struct bytes value, struct row_codec *codec)
{
    assert(value.size > 0 && value.size <= BUFFER_BYTES_MAX);
    const struct bytes body = row->place.table == TABLE_CHUNK ? value : compress(codec, value);
    row->value_bytes = (uint32_t)value.size;
    row->body_bytes = (uint32_t)body.size;
    row->tail = bytes_of(body.data + parts_bytes(row), body.size - parts_bytes(row));
    row_digest(row->sum_key, &row->place, value, row->digest);
    return body;
}

struct bytes encoded_head_write(const struct encoded_row *row, uint8_t out[ENCODED_PIECE_BYTES_MAX])
{
    assert(row->tail.size <= TAIL_BYTES_MAX);
    le32_put(out, row->value_bytes);
    le32_put(out + 4, row->body_bytes);
    memcpy(out + SIZES_BYTES, row->tail.data, row->tail.size);
    memcpy(out + SIZES_BYTES + row->tail.size, row->digest, ROW_DIGEST_BYTES);

    const struct row_place place = head_place(row);
    const size_t sealed = SIZES_BYTES + row->tail.size + ROW_DIGEST_BYTES;
    row_digest(row->sum_key, &place, bytes_of(out, sealed), out + sealed);
    return bytes_of(out, sealed + ROW_DIGEST_BYTES);
}

struct bytes encoded_part_write(const struct encoded_row *row, struct bytes body, uint32_t number,
                                uint8_t out[ENCODED_PIECE_BYTES_MAX])
{
    assert(body.size == row->body_bytes);
    const size_t size = part_bytes(row, number);
    memcpy(out, body.data + (size_t)number * ENCODED_PART_BYTES, size);
    part_seal(row, number, bytes_of(out, size), out + size);
    return bytes_of(out, size + ROW_DIGEST_BYTES);
}

/* ---- reading ---- */

bool encoded_head_open(struct encoded_row *row, struct bytes stored)
{
    const struct row_place place = head_place(row);
    struct bytes sealed;
    if (stored.size < HEAD_OVERHEAD_BYTES || stored.size > ENCODED_PIECE_BYTES_MAX ||
        !row_digest_open(row->sum_key, &place, stored, &sealed))
        return false;

    row->value_bytes = le32_get(sealed.data);
    row->body_bytes = le32_get(sealed.data + 4);
    row->tail = bytes_of(sealed.data + SIZES_BYTES, stored.size - HEAD_OVERHEAD_BYTES);
    memcpy(row->digest, row->tail.data + row->tail.size, ROW_DIGEST_BYTES);
    return row->body_bytes > 0 && row->body_bytes <= row->value_bytes &&
           row->value_bytes <= BUFFER_BYTES_MAX &&
           parts_bytes(row) + row->tail.size == row->body_bytes;
}

bool encoded_part_is_intact(const struct encoded_row *row, uint32_t number, struct bytes stored)
{
    uint8_t seal[ROW_DIGEST_BYTES];
    const size_t size = part_bytes(row, number);
    if (stored.size != size + ROW_DIGEST_BYTES)
        return false;
    part_seal(row, number, bytes_of(stored.data, size), seal);
    return memcmp(seal, stored.data + size, sizeof seal) == 0;
}

static enum pawl_error body_join(const struct encoded_row *row, const struct part_source *parts,
                                 uint8_t *body_out)
{
    for (uint32_t number = 0; number < encoded_part_count(row); number++) {
        uint8_t key[ENCODED_PART_KEY_BYTES_MAX];
        struct bytes stored;
        const enum pawl_error error =
            parts->get(parts->self, encoded_part_key(row, number, key), &stored);
        if (error != PAWL_OK)
            return error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error;
        if (!encoded_part_is_intact(row, number, stored))
            return PAWL_E_CORRUPT;
        memcpy(body_out + (size_t)number * ENCODED_PART_BYTES, stored.data,
               part_bytes(row, number));
    }
    memcpy(body_out + parts_bytes(row), row->tail.data, row->tail.size);
    return PAWL_OK;
}

static enum pawl_error decompress(const struct encoded_row *row, const struct part_source *parts,
                                  struct row_codec *codec, uint8_t *value_out)
{
    if (codec->decompressor == NULL)
        codec->decompressor = ZSTD_createDCtx();
    if (codec->decompressor == NULL || !body_reserve(codec, row->body_bytes))
        return PAWL_E_NO_MEMORY;

    TRY(body_join(row, parts, codec->body));
    const size_t size = ZSTD_decompressDCtx(codec->decompressor, value_out, row->value_bytes,
                                            codec->body, row->body_bytes);
    return size == row->value_bytes ? PAWL_OK : PAWL_E_CORRUPT;
}

enum pawl_error encoded_row_read(const struct encoded_row *row, const struct part_source *parts,
                                 struct row_codec *codec, uint8_t *value_out)
{
    const bool is_compressed = row->body_bytes != row->value_bytes;
    TRY(is_compressed ? decompress(row, parts, codec, value_out)
                      : body_join(row, parts, value_out));

    uint8_t digest[ROW_DIGEST_BYTES];
    row_digest(row->sum_key, &row->place, bytes_of(value_out, row->value_bytes), digest);
    return memcmp(digest, row->digest, sizeof digest) == 0 ? PAWL_OK : PAWL_E_CORRUPT;
}
