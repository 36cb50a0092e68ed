/* The chunks that one attempt has streamed. Its worker and the leader each keep the newest ones.
 *
 * Chunks are numbered from 0. Those from `oldest` up to `count` are kept, without a hole. */
#ifndef PAWL_PROTO_STREAMS_CHUNKS_H
#define PAWL_PROTO_STREAMS_CHUNKS_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"
#include "proto/base/list.h"

enum {
    CHUNK_BYTES_MAX = 64 << 10, /* as compact JSON */
    CHUNKS_KEPT_BYTES = 1 << 20,
    CHUNKS_KEPT_MAX = 100000,
    CHUNKS_SENT_BYTES = 256 << 10, /* in one request */
    CHUNK_OVERHEAD_BYTES = 48,     /* its link, and what malloc adds */
};

struct chunk {
    LIST_LINK(struct chunk) link;
    size_t size;
    uint8_t value[];
};

/* A zeroed struct is empty. */
struct chunks {
    LIST_OF(struct chunk) kept;
    uint64_t oldest, count;
    size_t bytes; /* of the kept values */
};

/* Returns PAWL_E_INVALID if the chunk is no value, and PAWL_E_LIMIT if it is too large or deep. */
MUST_USE enum pawl_error chunk_check(struct bytes value, struct pawl_diag *diag);

void chunks_done(struct chunks *chunks);
/* Drops the oldest chunks beyond the limits. Returns false, and changes nothing, without memory. */
MUST_USE bool chunks_append(struct chunks *chunks, struct bytes value);
void chunks_drop_oldest(struct chunks *chunks);
/* Takes the chunks from `first` on, as an array, from a sender that has none before `oldest`.
 * Ignores those that it has, and all of them if they would leave a hole that it can fill. */
void chunks_receive(struct chunks *chunks, uint64_t oldest, uint64_t first, struct bytes array);
/* Returns NULL if that chunk is not kept. */
const struct chunk *chunks_find(const struct chunks *chunks, uint64_t number);
size_t chunks_memory_bytes(const struct chunks *chunks);

/* {"pawl.omitted": true}, which a worker sends for too large a value. Readers get a gap. */
extern const struct bytes chunk_omitted;

#endif
