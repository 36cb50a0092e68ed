/* Finds, without evaluating them, which response headers a set of expressions reads from errors,
 * and which of them would give a wrong result because the values of other headers are masked.
 *
 * An error has its headers at `.data.headers`. The analysis follows those three values through
 * variables and functions. Between expressions it follows them by the name of the member that
 * stores them: after `{ last: $error.data }`, every `.last` may be an error's data. */
#ifndef PAWL_WORKFLOW_EXPRESSION_HEADER_FLOW_H
#define PAWL_WORKFLOW_EXPRESSION_HEADER_FLOW_H

#include "workflow/expression/expression.h"

struct task;

enum header_input {
    HEADER_INPUT_DATA,  /* the workflow's data */
    HEADER_INPUT_ERROR, /* an error that can have masked headers */
    HEADER_INPUT_PLAIN, /* any other error */
};

/* An expression in its surroundings. */
struct header_site {
    struct header_site *next;
    const struct expression *expression;
    const struct task *task; /* the innermost one around it; NULL: none */
    struct bytes node;       /* its place in the document */
    uint64_t error_slots;    /* the variables that hold an error that can have masked headers */
    uint64_t plain_slots;    /* those that hold any other error */
    uint64_t data_slots;     /* those that hold the workflow's data */
    enum header_input input;
    bool is_consumed;       /* its output is only tested, or becomes text */
    bool is_kept;           /* its output becomes the workflow's data, and is not just sent away */
    struct bytes key;       /* the member that stores its output; empty: none */
    struct bytes outer_key; /* the outermost member around that; empty: none */
};

struct header_reads {
    struct bytes *names; /* as the expressions spell them */
    size_t count, capacity;
    const struct header_site *unnamed; /* the first that can read any header; NULL: none */
};

enum header_misuse {
    MISUSE_NONE,
    MISUSE_UNNAMED,  /* it can read any header */
    MISUSE_UNKEYED,  /* it stores the headers under no name */
    MISUSE_DECISION, /* it compares or searches a value that has masked headers */
    MISUSE_SPELLING, /* it tests for a header with a name that may not be the recorded one */
};

struct header_finding {
    enum header_misuse misuse;
    const struct header_site *site;
};

/* Finds the names, which are in `arena`, and the first misuse. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error header_flow_trace(const struct header_site *sites, struct arena *arena,
                                           struct header_reads *reads_out,
                                           struct header_finding *finding_out);

#endif
