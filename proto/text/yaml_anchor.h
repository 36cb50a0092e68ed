/* What the anchors of a YAML text name, kept for the aliases that follow.
 *
 * 1. A scalar is kept as it was written, so that it can be a key or a value; a list or map is kept
 *    as it was built, with its own aliases and merges resolved.
 * 2. A name can be given again; an alias means the value that had it last. A value has its name
 *    only when it is complete, so nothing stands inside itself.
 * 3. All that aliases of lists and maps stand for has together no more bytes than the value may
 *    have, also what a merge drops again: a short text is never much work.
 */
#ifndef PAWL_PROTO_YAML_ANCHOR_H
#define PAWL_PROTO_YAML_ANCHOR_H

#include "proto/base/arena.h"
#include "proto/value/value_builder.h"

struct yaml_scalar {
    struct bytes text;
    bool is_plain; /* without quotes, so it may be a number */
};

struct yaml_anchor {
    struct bytes name;
    struct yaml_scalar scalar;
    struct bytes value;    /* a list or map; empty: it is the scalar */
    const uint32_t *marks; /* of the value's nodes, in their order */
};

/* A zeroed one is empty. */
struct yaml_anchors {
    struct arena arena;
    struct yaml_anchor *at;
    size_t count, capacity;
    size_t replayed_bytes;
    bool is_past_limit; /* what was refused last was too much */
};

void yaml_anchors_done(struct yaml_anchors *anchors);

/* The following four return false when there are too many anchors (is_past_limit) or no memory. */

/* A copy of a name, for a value that begins. */
MUST_USE bool yaml_anchor_name(struct yaml_anchors *anchors, const char *name,
                               struct bytes *name_out);
MUST_USE bool yaml_anchor_scalar(struct yaml_anchors *anchors, const char *name,
                                 const struct yaml_scalar *scalar);
/* name: from yaml_anchor_name. The value is the newest in builder, from `node` on. */
MUST_USE bool yaml_anchor_value(struct yaml_anchors *anchors, struct bytes name,
                                const struct value_builder *builder, uint32_t node);

/* NULL: no complete value has the name. */
const struct yaml_anchor *yaml_anchor_find(const struct yaml_anchors *anchors, struct bytes name);
/* Build an anchor's list or map once more, at an alias. PAWL_E_LIMIT and PAWL_E_NO_MEMORY, with
 * builder->problem. */
MUST_USE enum pawl_error yaml_anchor_replay(struct yaml_anchors *anchors,
                                            const struct yaml_anchor *anchor,
                                            struct value_builder *builder, uint32_t mark);

#endif
