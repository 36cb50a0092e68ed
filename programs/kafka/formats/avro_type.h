/* An Avro schema, as the decoder needs it. libavro checks the schema and resolves its names. */
#ifndef PAWL_KAFKA_AVRO_TYPE_H
#define PAWL_KAFKA_AVRO_TYPE_H

#include <avro/basics.h>

#include "proto/base/arena.h"
#include "proto/base/error.h"

enum { DECIMAL_SCALE_MAX = 1000 };

/* A record's field, an enum's symbol, a union's branch, or the items of an array or map. */
struct avro_member {
    struct bytes name;
    const struct avro_type *type;
};

struct avro_type {
    avro_type_t kind; /* never AVRO_LINK: a recursive type points to itself */
    struct avro_member *members;
    size_t member_count;
    int64_t size; /* of AVRO_FIXED */
    bool is_decimal;
    size_t scale;
};

/* Returns the type of the last of `count` schemas in JSON. Each schema can use the names that the
 * earlier ones define. The type lives in the arena. Like libavro, this is not thread-safe. */
MUST_USE enum pawl_error avro_type_parse(const struct bytes *texts, size_t count,
                                         struct arena *arena, const struct avro_type **type_out,
                                         struct pawl_diag *diag);

#endif
