/* Expressions that see one value and no run: what picks an event, and the key of a limit. */
#ifndef PAWL_WORKFLOW_RUN_ASK_H
#define PAWL_WORKFLOW_RUN_ASK_H

#include "workflow/expression/expression.h"
#include "workflow/run/decision/decide.h"

struct asked {
    struct bytes namespace_name; /* whose turn it takes, if that is heavy */
    struct bytes value;
    struct bytes *large_path; /* optional; is set if the answer needs or contains a large member */
};

/* is_given_out false: the value cannot be asked that. PAWL_E_NOT_LOADED: heavy.h. */
MUST_USE enum pawl_error wf_ask(struct decide *decide, const struct expression *expression,
                                struct asked asked, struct bytes *answer_out, bool *is_given_out);
/* The same by its text. */
MUST_USE enum pawl_error wf_ask_text(struct decide *decide, struct bytes text, struct asked asked,
                                     struct bytes *answer_out, bool *is_given_out);

#endif
