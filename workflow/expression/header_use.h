/* Finds the uses of an error's headers that would give a wrong result, because most values are
 * masked. This is the part of header_flow.h that only the compiler of definitions needs. */
#ifndef PAWL_WORKFLOW_EXPRESSION_HEADER_USE_H
#define PAWL_WORKFLOW_EXPRESSION_HEADER_USE_H

#include "workflow/expression/header_flow.h"

/* Every header_site is the first member of one of these. */
struct header_use {
    struct header_site site;
    uint64_t data_slots;    /* the variables that hold the workflow's data */
    struct bytes outer_key; /* the outermost member around site.key; empty: none */
    bool is_kept;           /* its output becomes the workflow's data, and is not just sent away */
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

/* Finds the first misuse. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error header_misuse_find(const struct header_site *sites, struct arena *arena,
                                            struct header_finding *finding_out);

#endif
