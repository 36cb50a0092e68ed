/* Finds the values that a template inserts into a text without the escape that its syntax needs.
 *
 * A text can be joined by `${ }`, interpolation, `+` or `join`, and the escape can be anywhere in a
 * pipe. The search therefore follows each output back to its sources, from left to right, and
 * passes the literals and values that it finds to syntax.h. For
 *
 *     <ul>${ .items | map("<li>\(.name)") | join("") }</ul>
 *
 * those are `<ul>`, `<li>`, the unescaped `.name` and `</ul>`.
 *
 * It reports only data that has come from outside the definition and can be any string. Whatever
 * it cannot follow, such as `gsub`, `def` or `reduce`, may be an escape, and counts as one. */
#ifndef PAWL_WORKFLOW_SHAPE_LINT_INSERTIONS_H
#define PAWL_WORKFLOW_SHAPE_LINT_INSERTIONS_H

#include "workflow/shape/lint/syntax.h"
#include "workflow/shape/scope.h"

enum { INSERTIONS_MAX = 16 };

struct insertion {
    const struct expression *expression;
    const struct node *value; /* a part of that expression */
    enum syntax syntax;
};

struct insertions {
    struct insertion at[INSERTIONS_MAX];
    size_t count;
};

struct node_shapes;

/* Records the shape of each part of each expression. Returns NULL if the analysis is exhausted. */
const struct node_shapes *node_shapes_record(struct data_flow *flow);
/* Returns the shape of the expression's outputs, or NULL if no run evaluates it. */
const struct shape *node_shapes_find(const struct node_shapes *shapes,
                                     const struct expression *expression);
/* Returns true for numbers, booleans, and strings that a schema restricts to identifiers. */
bool shape_needs_no_escape(const struct shape *shape);

void insertions_find(const struct node_shapes *shapes, const struct template *text,
                     enum syntax syntax, struct insertions *found_out);

#endif
