/* Takes the result of an expression apart into the literals and the values that it has joined.
 *
 * A result does not show where its text came from. With a missing `.id`, both
 *
 *     "order-\(.id)"        ["order", .id] | join("-")
 *
 * have the literal "order-" and a null, which the first writes as "null" and the second drops. To
 * find the parts, the operands of `+`, interpolation, `join` and `add` are evaluated a second time,
 * through pipes, `if`, `//`, `as` and the construction of objects and arrays. Anything else is one
 * value, in which only the absent and the marked nulls are found (data/suspicion.h). */
#ifndef PAWL_WORKFLOW_EXPRESSION_JOINS_H
#define PAWL_WORKFLOW_EXPRESSION_JOINS_H

#include "workflow/expression/expression.h"

enum part_origin {
    PART_LITERAL, /* the author has written it */
    PART_DEFAULT, /* likewise, after `//`, so a value is missing */
    PART_VALUE,
};

struct doubt;
struct part_source;

struct joined_part {
    enum part_origin origin;
    bool is_null;
    bool is_absent;    /* it is null because a member does not exist */
    bool is_marked;    /* with `?`, and so may be missing */
    bool is_joined;    /* its expression or its template makes a string of it */
    bool is_escaped;   /* by @uri */
    bool is_in_json;   /* it is absent inside the next part, and adds no text of its own */
    struct bytes text; /* what it adds to the string */
    const struct part_source *source; /* valid during the call of the observer; may be NULL */
};

/* Returns the subject of a doubt about the part, or no bytes if its place is not known. */
struct bytes part_subject(const struct joined_part *part);
/* These set the fix of such a doubt, if one is known. The first also sets the members, and with
 * `keeps_result` suggests no default, which could change the text. */
void part_explain_missing(const struct joined_part *part, bool keeps_result, struct doubt *doubt);
void part_explain_unescaped(const struct joined_part *part, struct doubt *doubt);

/* The text of a part that is not a string, or is not known. */
#define PART_OPAQUE BYTES_LITERAL("*")

/* Receives the parts of each string from left to right. */
struct join_observer {
    void (*enter)(struct join_observer *self, struct bytes key); /* empty for an array's element */
    void (*leave)(struct join_observer *self);
    void (*note)(struct join_observer *self, const struct joined_part *part);
    const struct expression *expression; /* that the parts come from; NULL: none */
    bool is_in_text; /* the next result becomes part of a string, whatever its type */
};

struct evaluated {
    const struct expression *expression;
    struct expression_series *series; /* NULL: neither `input` nor `result` is deferred */
    struct series_value input, result;
    bool has_traced_null; /* as from struct expression_context */
};

/* Passes the parts of the result to the observer. `context` is that of the evaluation, except for
 * its fuel. Once that is spent, the remaining parts are opaque values. */
void expression_observe_joins(const struct evaluated *evaluated,
                              const struct expression_context *context,
                              struct join_observer *observer);

#endif
