/* A shape is a schema of the OpenAPI document, compiled once, with every $ref resolved. Shapes may
 * form cycles. Requests are validated against shapes, and responses are projected through them.
 *
 * `allOf` merges its parts: their properties and `required` add up, and of any other keyword the
 * last one holds. Keywords beside `allOf` come last.
 */
#ifndef PAWL_GATEWAY_SHAPE_H
#define PAWL_GATEWAY_SHAPE_H

#include "programs/gateway/openapi/document.h"
#include "proto/base/arena.h"
#include "proto/base/error.h"
#include "workflow/regex/regex.h"

enum shape_type {
    SHAPE_ANY,
    SHAPE_BOOLEAN,
    SHAPE_INTEGER,
    SHAPE_NUMBER,
    SHAPE_STRING,
    SHAPE_ARRAY,
    SHAPE_OBJECT,
};

/* x-convert; see project.h. */
enum shape_conversion {
    SHAPE_CONVERT_NONE,
    SHAPE_CONVERT_VERBATIM,
    SHAPE_CONVERT_SECONDS,
    SHAPE_CONVERT_FENCE,
};

struct shape_property {
    struct bytes name;
    struct bytes from; /* x-from if it is a string, otherwise the name */
    const struct shape *shape;
    bool is_required;
};

struct shape {
    enum shape_type type;
    bool is_nullable;
    bool is_closed;       /* additionalProperties: false */
    struct bytes source;  /* the schema object, after merging allOf */
    struct bytes choices; /* enum: an array; empty without one */
    const struct shape_property *properties;
    uint32_t property_count;
    const struct shape *additional; /* additionalProperties if it is a schema or true */
    const struct shape *items;
    const struct shape *const *alternatives; /* oneOf or anyOf */
    uint32_t alternative_count;

    enum shape_conversion conversion;
    struct bytes renamed_values; /* x-values */
    struct bytes dropped_fields; /* x-dropped */

    bool is_exclusive; /* oneOf */
    bool has_unique_items;
    double minimum, maximum;
    uint32_t size_min, size_max; /* characters, items or properties */
    struct bytes required;       /* an array of names; empty without one */
    struct bytes pattern;
    struct regex regex;
};

struct compiled_shape;

struct shape_compiler {
    struct document_resolver resolver;
    struct arena *arena; /* holds the shapes */
    struct pawl_diag *diag;
    struct compiled_shape *compiled;
};

/* `schema` must live as long as the shape. */
MUST_USE enum pawl_error shape_compile(struct shape_compiler *compiler, struct bytes schema,
                                       const struct shape **shape_out);

#endif
