/* Builds a map or an array that counts its own members:
 *
 *     const struct counted answer = counted_map(out);
 *     pack_pair_id(out, "run", run);
 *     if (version.size > 0)
 *         pack_pair_string(out, "version", version);
 *     counted_close(answer);
 *
 * Any function can pack members in between, including other counted values. The result has the same
 * bytes as with pack_map or pack_array. Closing reads the members once more, and moves them if
 * there are over 15. An error shows in out->is_failed. */
#ifndef PAWL_PROTO_VALUE_COUNTED_H
#define PAWL_PROTO_VALUE_COUNTED_H

#include "proto/value/value.h"

struct counted {
    struct buffer *out;
    size_t head; /* its offset in `out` */
    bool is_map;
};

MUST_USE struct counted counted_map(struct buffer *out);
MUST_USE struct counted counted_array(struct buffer *out);
/* Returns the number of pairs or elements. */
uint32_t counted_close(struct counted open);

/* These pack a pair, unless its value is empty, zero or false. */
void pack_optional_string(struct buffer *out, const char *key, struct bytes text);
void pack_optional_value(struct buffer *out, const char *key, struct bytes value);
void pack_optional_unsigned(struct buffer *out, const char *key, uint64_t number);
void pack_optional_flag(struct buffer *out, const char *key, bool is_set);

#endif
