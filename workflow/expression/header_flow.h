/* Finds, without evaluating them, which response headers a set of expressions reads from errors.
 *
 * An error has its headers at `.data.headers`. The analysis follows those three values through
 * variables and functions. Between expressions it follows them by the name of the member that
 * stores them: after `{ last: $error.data }`, every `.last` may be an error's data. */
#ifndef PAWL_WORKFLOW_EXPRESSION_HEADER_FLOW_H
#define PAWL_WORKFLOW_EXPRESSION_HEADER_FLOW_H

#include "workflow/expression/expression.h"

/* An expression in its surroundings. */
struct header_site {
    struct header_site *next;
    const struct expression *expression;
    struct bytes node;    /* its place in the document */
    uint64_t error_slots; /* the variables that hold an error */
    bool has_error_input;
    bool is_consumed; /* its output is only tested, or becomes text */
    struct bytes key; /* the member that stores its output; empty: none */
};

struct header_reads {
    struct bytes *names; /* as the expressions spell them */
    size_t count, capacity;
    const struct header_site *unnamed; /* the first that can read any header; NULL: none */
};

/* The names are in `arena`. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error header_reads_find(const struct header_site *sites, struct arena *arena,
                                           struct header_reads *reads_out);

#endif
