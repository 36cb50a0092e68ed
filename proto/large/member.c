#include "proto/large/member.h"

#include <assert.h>
#include <sodium.h>
#include <zstd.h>
#include <zstd_errors.h>

#include "proto/value/value_sum.h"

enum { COMPRESSION_LEVEL = 1, ID_HASH_BYTES = MEMBER_ID_BYTES - MEMBER_SUM_BYTES };

static_assert(ZSTD_COMPRESSBOUND(CHUNK_PLAIN_BYTES) <= MEMBER_CHUNK_BYTES_MAX);

size_t member_piece_bytes(uint32_t size, uint32_t index)
{
    assert(index < member_chunk_count(size));
    const size_t rest = size - index * CHUNK_PLAIN_BYTES;
    return rest < CHUNK_PLAIN_BYTES ? rest : CHUNK_PLAIN_BYTES;
}

struct bytes member_piece(struct bytes member, uint32_t index)
{
    return bytes_of(member.data + index * CHUNK_PLAIN_BYTES,
                    member_piece_bytes((uint32_t)member.size, index));
}

static void piece_digest(struct bytes piece, uint8_t digest_out[CHUNK_DIGEST_BYTES])
{
    (void)crypto_generichash(digest_out, CHUNK_DIGEST_BYTES, piece.data, piece.size, nullptr, 0);
}

/* A letter, because the numbers of enum value_kind are not stored. */
static uint8_t kind_letter(enum value_kind kind)
{
    if (kind == VALUE_STRING)
        return 's';
    if (kind == VALUE_BINARY)
        return 'b';
    return kind == VALUE_ARRAY ? 'a' : 'm';
}

/* Computes the part of the ID before the sum, which the handle must already have. */
static void id_compute(struct bytes namespace_name, const struct value_handle *handle,
                       struct bytes digests, uint8_t hash_out[ID_HASH_BYTES])
{
    if (namespace_name.size == 0)
        namespace_name = BYTES_LITERAL("default");

    uint8_t head[13] = {kind_letter(handle->kind)};
    be32_put(head + 1, handle->length);
    be32_put(head + 5, handle->size);
    be32_put(head + 9, (uint32_t)namespace_name.size);

    crypto_generichash_state state;
    (void)crypto_generichash_init(&state, nullptr, 0, ID_HASH_BYTES);
    (void)crypto_generichash_update(&state, head, sizeof head);
    (void)crypto_generichash_update(&state, handle->id + ID_HASH_BYTES, MEMBER_SUM_BYTES);
    (void)crypto_generichash_update(&state, namespace_name.data, namespace_name.size);
    (void)crypto_generichash_update(&state, digests.data, digests.size);
    (void)crypto_generichash_final(&state, hash_out, ID_HASH_BYTES);
}

static uint32_t length_of(const struct value_head *head)
{
    if (head->kind == VALUE_ARRAY || head->kind == VALUE_MAP)
        return head->count;
    if (head->kind == VALUE_BINARY)
        return (uint32_t)head->bytes.size;

    assert(head->kind == VALUE_STRING);
    uint32_t code_points = 0;
    for (size_t i = 0; i < head->bytes.size; i++)
        code_points += (head->bytes.data[i] & 0xc0) != 0x80;
    return code_points;
}

struct bytes member_describe(struct bytes namespace_name, struct bytes member,
                             uint8_t room[MEMBER_DIGESTS_BYTES_MAX],
                             struct value_handle *handle_out)
{
    struct value_cursor cursor = value_cursor_of(member);
    struct value_head head;
    const enum pawl_error error = value_next(&cursor, &head);
    assert(error == PAWL_OK && member.size <= LARGE_VALUE_BYTES_MAX);
    *handle_out = (struct value_handle){
        .kind = head.kind, .length = length_of(&head), .size = (uint32_t)member.size};

    const uint32_t count = member_chunk_count(handle_out->size);
    for (uint32_t i = 0; i < count; i++)
        piece_digest(member_piece(member, i), room + (size_t)i * CHUNK_DIGEST_BYTES);

    const struct bytes digests = bytes_of(room, (size_t)count * CHUNK_DIGEST_BYTES);
    be64_put(handle_out->id + ID_HASH_BYTES, value_sum(member));
    id_compute(namespace_name, handle_out, digests, handle_out->id);
    return digests;
}

bool member_id_is_valid(struct bytes namespace_name, const struct value_handle *handle,
                        struct bytes digests)
{
    if (digests.size != (size_t)member_chunk_count(handle->size) * CHUNK_DIGEST_BYTES)
        return false;

    uint8_t hash[ID_HASH_BYTES];
    id_compute(namespace_name, handle, digests, hash);
    return memcmp(hash, handle->id, sizeof hash) == 0;
}

void member_id_format(const uint8_t id[MEMBER_ID_BYTES], char text_out[MEMBER_ID_TEXT_BYTES])
{
    (void)sodium_bin2hex(text_out, MEMBER_ID_TEXT_BYTES, id, MEMBER_ID_BYTES);
}

void chunk_compress(struct bytes piece, struct buffer *out)
{
    const size_t begin = out->size, capacity = ZSTD_compressBound(piece.size);
    uint8_t *room = buffer_extend(out, capacity);
    if (room == nullptr)
        return;

    const size_t size = ZSTD_compress(room, capacity, piece.data, piece.size, COMPRESSION_LEVEL);
    out->is_failed = ZSTD_isError(size);
    out->size = out->is_failed ? begin : begin + size;
}

static enum pawl_error decompress(struct bytes chunk, uint8_t *room, size_t room_bytes,
                                  size_t *size_out)
{
    *size_out = ZSTD_decompress(room, room_bytes, chunk.data, chunk.size);
    if (ZSTD_getErrorCode(*size_out) == ZSTD_error_memory_allocation)
        return PAWL_E_NO_MEMORY;
    return ZSTD_isError(*size_out) ? PAWL_E_INVALID : PAWL_OK;
}

enum pawl_error chunk_expand(struct bytes chunk, uint8_t *piece_out, size_t piece_bytes)
{
    /* Padding would be stored, but count against no quota. */
    if (chunk.size > ZSTD_compressBound(piece_bytes) ||
        ZSTD_findFrameCompressedSize(chunk.data, chunk.size) != chunk.size)
        return PAWL_E_INVALID;

    size_t size;
    TRY(decompress(chunk, piece_out, piece_bytes, &size));
    return size == piece_bytes ? PAWL_OK : PAWL_E_INVALID;
}

enum pawl_error chunk_expand_any(struct bytes chunk, uint8_t piece_out[CHUNK_PLAIN_BYTES],
                                 size_t *piece_bytes_out)
{
    return decompress(chunk, piece_out, CHUNK_PLAIN_BYTES, piece_bytes_out);
}

enum pawl_error chunk_verify(struct bytes chunk, struct bytes digests, uint32_t index,
                             uint8_t *piece_out, size_t piece_bytes)
{
    assert(index < digests.size / CHUNK_DIGEST_BYTES);
    TRY(chunk_expand(chunk, piece_out, piece_bytes));

    uint8_t digest[CHUNK_DIGEST_BYTES];
    piece_digest(bytes_of(piece_out, piece_bytes), digest);
    return memcmp(digest, digests.data + (size_t)index * CHUNK_DIGEST_BYTES, sizeof digest) == 0
               ? PAWL_OK
               : PAWL_E_INVALID;
}
