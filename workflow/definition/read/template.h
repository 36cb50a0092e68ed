/* Templates: values with expressions in them, as `with`, `set`, `input.from` hold them.
 *
 * 1. A string that is one whole `${ }` becomes the expression's value; `${ }` inside a longer text
 * becomes text.
 * 2. Parts without expressions are kept encoded and copied as they are.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_TEMPLATE_H
#define PAWL_WORKFLOW_DEFINITION_TEMPLATE_H

#include "proto/base/arena.h"
#include "proto/value/value.h"
#include "workflow/expression/expression.h"

struct compile;

enum template_kind {
    TEMPLATE_VALUE,      /* as it is */
    TEMPLATE_EXPRESSION, /* its first output */
    TEMPLATE_TEXT,       /* parts one after the other, as text */
    TEMPLATE_ARRAY,
    TEMPLATE_MAP,
    TEMPLATE_WITHIN, /* the second part, in which `.` is the first */
};

struct template
{
    enum template_kind kind;
    struct bytes value; /* VALUE: encoded; in a TEXT: the text itself */
    const struct expression *expression;
    const struct template *parts; /* TEXT, ARRAY, MAP: one per element; WITHIN: two */
    const struct bytes *keys;     /* MAP: one per part */
    size_t count;
    uint64_t slots;  /* the variables named anywhere inside */
    bool reads_dot;  /* an expression somewhere inside: `.` is needed */
    bool has_secret; /* an ARRAY: the parts of a text that has secrets, see secret.h */
};

/* Where an expression stands decides which variables it may name. */
enum expression_place {
    PLACE_WORKFLOW_INPUT,
    PLACE_WORKFLOW_OUTPUT,
    PLACE_TASK_BEGIN, /* if, input.from */
    PLACE_TASK,
    PLACE_OUTPUT,
    PLACE_EXPORT,
    PLACE_UNDO, /* arguments of a compensation */
};

#define TEMPLATE_ESCAPE_HINT                                                                       \
    "for a literal ${NAME}, such as a shell variable, write ${ \"${NAME}\" }"

/* Returns true if the inside of a `${}` looks like shell or JavaScript: ${HOME}, ${1}, ${a.b}. */
bool text_is_foreign(struct bytes inside);
/* Returns whether a template, which may be NULL, depends on the value of `.`. */
bool template_uses_dot(const struct template *template);
/* The whole text is one `${ }`. */
bool text_is_expression(struct bytes text);
/* The next `${ }` of a text, from a place on; false: there is none, and both are its end. */
bool text_expression_find(struct bytes text, size_t from, size_t *begin_out, size_t *end_out);
/* What is inside then; else the text itself. */
struct bytes text_expression(struct bytes text);
/* A field that is always an expression; `${ }` around it is optional. */
MUST_USE enum pawl_error compile_expression(struct compile *compile, struct bytes node,
                                            enum expression_place place, const char *what,
                                            const struct expression **expression_out);
/* The same for a condition of a catch or a retry, whose input is the error. */
MUST_USE enum pawl_error compile_error_condition(struct compile *compile, struct bytes node,
                                                 const char *what,
                                                 const struct expression **expression_out);
/* The same as a template, which gives the array of all outputs of the expression. */
MUST_USE enum pawl_error compile_outputs(struct compile *compile, struct bytes node,
                                         enum expression_place place, const char *what,
                                         struct template *out);
/* A value with expressions in it. */
MUST_USE enum pawl_error compile_template(struct compile *compile, struct bytes node,
                                          enum expression_place place,
                                          const struct template **template_out);
MUST_USE enum pawl_error compile_part(struct compile *compile, struct bytes node,
                                      enum expression_place place, struct template *out);
/* The same of a text that stands at a node. */
MUST_USE enum pawl_error compile_text(struct compile *compile, struct bytes node, struct bytes text,
                                      enum expression_place place, struct template *out);
/* The body, in which `.` is what `dot` gives. */
void compile_within(struct compile *compile, const struct template *dot,
                    const struct template *body, const struct template **template_out);
/* input.from, output.as, export.as: a string is an expression, an object a template. */
MUST_USE enum pawl_error compile_filter(struct compile *compile, struct bytes node,
                                        enum expression_place place, const char *what,
                                        const struct template **template_out);

/* Returns the template itself if it is all literal, and NULL if the member can only be data. */
const struct template *template_member(const struct template *map, struct bytes key);

#endif
