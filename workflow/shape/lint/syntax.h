/* Follows the literal text of a URL, of markup or of JSON, to tell which escape a value needs at
 * the current position. For example, a value needs none at the start of a URL, where it is the
 * address itself, and it needs @uri after `/customers/`. */
#ifndef PAWL_WORKFLOW_SHAPE_LINT_SYNTAX_H
#define PAWL_WORKFLOW_SHAPE_LINT_SYNTAX_H

#include "proto/base/bytes.h"

enum syntax {
    SYNTAX_NONE,
    SYNTAX_UNDECIDED, /* the first two characters decide between markup, JSON and none */
    SYNTAX_URL,
    SYNTAX_FORM,
    SYNTAX_MARKUP, /* HTML or XML */
    SYNTAX_JSON,
};

enum syntax_region {
    REGION_OUTER,      /* a URL before its path, markup between tags, or JSON between strings */
    REGION_PATH,       /* of a URL */
    REGION_QUERY,      /* of a URL */
    REGION_TAG,        /* of markup */
    REGION_QUOTED,     /* an attribute, or a JSON string */
    REGION_LINK_QUERY, /* an attribute after a question mark */
    REGION_CDATA,
};

struct syntax_position {
    enum syntax syntax;
    enum syntax_region region;
    uint8_t last;     /* the latest character other than white space; 0: none, or a value */
    uint8_t quote;    /* that ends the attribute */
    bool has_literal; /* other than white space */
};

void syntax_pass_literal(struct syntax_position *position, struct bytes text);
/* Returns the syntax for which the value must be escaped, or SYNTAX_NONE. */
enum syntax syntax_pass_value(struct syntax_position *position);

#endif
