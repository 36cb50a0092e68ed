/* Translates the values of a rule, which contain `${ }` as in definitions, to jq. */
#ifndef PAWL_RULES_TEMPLATE_H
#define PAWL_RULES_TEMPLATE_H

#include "programs/common/resources/document.h"
#include "workflow/expression/expression.h"

/* The slots of a rule's variables: the one that describes the message, such as $record, and $event.
 * Only `rule_program.whole` can name the last one. */
enum { VARIABLE_MESSAGE, VARIABLE_EVENT, VARIABLE_VALUES, VARIABLE_COUNT };

enum string_use {
    USE_DATA,     /* it may be null, if the author has marked it */
    USE_REQUIRED, /* it is never null */
    USE_KEY,      /* it identifies a workflow, a request or an event */
};

/* A string of a rule that has expressions. */
struct rule_string {
    const char *key; /* under which it is, such as "input" */
    enum string_use use;
    bool is_text;   /* it is more than one whole `${ }` */
    bool can_split; /* the error for several outputs can recommend `split` */
    const struct expression **expressions;
    size_t count, capacity;
};

/* The author's expressions are evaluated one by one, so that a doubt about one can quote it and its
 * fix as they stand in the file. `whole` gets the list of their results as VARIABLE_VALUES. */
struct rule_program {
    struct rule_string *strings;
    size_t string_count, string_capacity;
    size_t value_count; /* the expressions of all strings */
    const struct expression *whole;
};

struct template_context {
    const struct document *document;
    const char *variable; /* the name of VARIABLE_MESSAGE */
    /* Collects the expressions. NULL: they are part of the code, and give their first output. */
    struct rule_program *program;
    struct rule_string string; /* the settings of each string that the program gets */
};

/* Appends jq source text. */
void code_append(struct buffer *code, const char *text);
/* Appends a jq term for a node, and checks each expression at its own position. */
MUST_USE enum pawl_error template_append(const struct template_context *context, struct bytes node,
                                         struct buffer *code);
/* Compiles an expression of the author, or code that contains them all; errors point to `node`. */
MUST_USE enum pawl_error template_compile(const struct template_context *context, struct bytes node,
                                          struct bytes code,
                                          const struct expression **expression_out);
/* Compiles the `whole` of the context's program. */
MUST_USE enum pawl_error template_compile_whole(const struct template_context *context,
                                                struct bytes node, const struct buffer *code);

#endif
