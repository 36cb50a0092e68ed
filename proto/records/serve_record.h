/* The parts of the record of `pawl serve` that a restore needs. Pure. */
#ifndef PAWL_PROTO_SERVE_RECORD_H
#define PAWL_PROTO_SERVE_RECORD_H

#include "proto/base/bytes.h"

/* In TABLE_META: the record's version in 8 bytes, and then a map. */
#define META_SERVE_RECORD BYTES_LITERAL("serve-record")

/* Returns the identity of a staging copy's file store. It differs from the original's, which is
 * random. It is not random itself, so that the next copy can take over the store of this one. */
static inline uint64_t store_identity_of_copy(uint64_t original)
{
    return original % INT64_MAX + 1;
}

#endif
