/* The format of a large member: its chunks, their digests, and its ID. Pure.
 *
 * The member's MessagePack is cut into pieces of CHUNK_PLAIN_BYTES. A chunk is one zstd frame of a
 * piece, and its digest is the BLAKE2b-256 of the piece. The ID ends with the member's value_sum.
 * Before that is the BLAKE2b-192 of the sum, the namespace, the handle's other fields and all
 * digests. A node can thus verify each chunk as it arrives, and no client can store other bytes
 * under an ID. A false sum affects only the requests of its sender. This format is stored. */
#ifndef PAWL_PROTO_LARGE_MEMBER_H
#define PAWL_PROTO_LARGE_MEMBER_H

#include "proto/base/limits.h"
#include "proto/value/handle.h"

enum {
    CHUNK_DIGEST_BYTES = 32,
    MEMBER_CHUNKS_MAX = LARGE_VALUE_BYTES_MAX / CHUNK_PLAIN_BYTES,
    MEMBER_DIGESTS_BYTES_MAX = MEMBER_CHUNKS_MAX * CHUNK_DIGEST_BYTES,
    MEMBER_CHUNK_BYTES_MAX = CHUNK_PLAIN_BYTES + 4096,
    MEMBER_ID_TEXT_BYTES = 2 * MEMBER_ID_BYTES + 1,
};

static inline uint32_t member_chunk_count(uint32_t size)
{
    return (uint32_t)((size + CHUNK_PLAIN_BYTES - 1) / CHUNK_PLAIN_BYTES);
}

/* The index must be below the count of chunks, here and in the following functions. */
size_t member_piece_bytes(uint32_t size, uint32_t index);
struct bytes member_piece(struct bytes member, uint32_t index);

/* Computes the handle and the digests of a string, binary, array or map that contains no handle
 * and has at most LARGE_VALUE_BYTES_MAX. Returns the digests, which are in `room`. An empty
 * namespace is "default". */
struct bytes member_describe(struct bytes namespace_name, struct bytes member,
                             uint8_t room[MEMBER_DIGESTS_BYTES_MAX],
                             struct value_handle *handle_out);
/* Returns whether the handle's ID follows from its other fields, the namespace and the digests. */
bool member_id_is_valid(struct bytes namespace_name, const struct value_handle *handle,
                        struct bytes digests);
/* Writes the ID as hexadecimal digits. */
void member_id_format(const uint8_t id[MEMBER_ID_BYTES], char text_out[MEMBER_ID_TEXT_BYTES]);

/* Appends the chunk of a piece. An error shows in out->is_failed. */
void chunk_compress(struct bytes piece, struct buffer *out);
/* PAWL_E_INVALID unless the chunk is one frame of exactly `piece_bytes`; PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error chunk_expand(struct bytes chunk, uint8_t *piece_out, size_t piece_bytes);
/* The same for a reader that does not know the member's size. */
MUST_USE enum pawl_error chunk_expand_any(struct bytes chunk, uint8_t piece_out[CHUNK_PLAIN_BYTES],
                                          size_t *piece_bytes_out);
/* Like chunk_expand, and also PAWL_E_INVALID if the piece does not have its digest. */
MUST_USE enum pawl_error chunk_verify(struct bytes chunk, struct bytes digests, uint32_t index,
                                      uint8_t *piece_out, size_t piece_bytes);

#endif
