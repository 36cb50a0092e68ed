/* Shapes: what the language's schema says of a part of a step that a connector carries out. What
 * fits becomes a template. */
#ifndef PAWL_WORKFLOW_DEFINITION_SHAPE_H
#define PAWL_WORKFLOW_DEFINITION_SHAPE_H

#include "workflow/definition/read/template.h"

struct compile;
struct shape;

/* What can stand there; several of them, added up. */
enum shape_takes {
    SHAPE_ANYTHING = 1 << 0,
    SHAPE_TEXT = 1 << 1, /* expressions may stand in it */
    SHAPE_EXPRESSION = 1 << 2,
    SHAPE_URI = 1 << 3,
    SHAPE_WORD = 1 << 4, /* one of shape->words */
    SHAPE_HOST = 1 << 5,
    SHAPE_PORT = 1 << 6,
    SHAPE_BOOL = 1 << 7,
    SHAPE_DURATION = 1 << 8,
    SHAPE_LIST = 1 << 9,
    SHAPE_MAP = 1 << 10,
    SHAPE_SECRET = 1 << 11,   /* { use: NAME } of use.secrets */
    SHAPE_POLICY = 1 << 12,   /* { use: NAME } of use.authentications */
    SHAPE_UNREAD = 1 << 13,   /* its task reads it; the step gets {} */
    SHAPE_FREE_MAP = 1 << 14, /* `inner` applies to a list only; a map may hold anything */
};

struct shape_field {
    const char *name;
    const struct shape *shape;
    bool is_needed;
};

struct shape {
    unsigned takes;
    const char *const *words;         /* NULL at the end */
    const struct shape_field *fields; /* of a map, a NULL name at the end; NULL: it has any */
    const struct shape *inner;        /* what is in a list, in a map that has any fields, or what
                                         SHAPE_POLICY names */
    const char *const *apart[2];      /* exactly one of these fields, NULL at the end */
    /* What else must be true of a map. */
    enum pawl_error (*check)(const struct compile *compile, struct bytes node);
};

/* what: how a message calls the node. */
MUST_USE enum pawl_error compile_shape(struct compile *compile, struct bytes node,
                                       const struct shape *shape, const char *what,
                                       enum expression_place place, struct template *out);

#endif
