/* The OpenAPI document, merged from the YAML fragments of ../api. */
#ifndef PAWL_GATEWAY_DOCUMENT_H
#define PAWL_GATEWAY_DOCUMENT_H

#include "proto/base/arena.h"
#include "proto/base/error.h"
#include "proto/text/json.h"

struct fragment {
    const char *name; /* NULL ends a list */
    struct bytes text;
};

struct document_part;

/* Resolves references. Finding a part skips over most of the document, so each is found once. */
struct document_resolver {
    struct bytes document;
    struct arena *arena; /* holds `found` */
    struct document_part *found;
};

/* The fragments that the build embeds. */
extern const struct fragment api_fragments[];

/* Merges fragments into one value in the arena: paths by method, components by name. Returns
 * PAWL_E_INVALID if a fragment is malformed or two fragments define one thing differently. */
MUST_USE enum pawl_error document_merge(const struct fragment *fragments, struct arena *arena,
                                        struct bytes *document_out, struct pawl_diag *diag);
/* Follows the $ref of an object until it reaches an object without one. `object` must live as long
 * as the resolver. */
MUST_USE enum pawl_error document_resolve(struct document_resolver *resolver, struct bytes object,
                                          struct bytes *object_out, struct pawl_diag *diag);
/* Appends the document as JSON, without its x-* extensions other than x-permission. */
void document_published(struct bytes document, enum json_layout layout, struct buffer *json_out);

#endif
