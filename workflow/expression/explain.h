/* Turns what an evaluation has noted (data/suspicion.h) into the facts of a doubt. */
#ifndef PAWL_WORKFLOW_EXPRESSION_EXPLAIN_H
#define PAWL_WORKFLOW_EXPRESSION_EXPLAIN_H

#include "workflow/expression/data/suspicion.h"
#include "workflow/expression/syntax/compile.h"

/* Adds a doubt for each suspicion. Returns PAWL_OK or PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error suspicions_explain(struct work *work, const struct expression *expression,
                                            struct doubts *doubts);

/* Returns the subject of a doubt about the node, which may point into the program, or be empty. */
struct bytes node_quote(struct work *work, const struct expression *expression,
                        const struct node *node);

/* These set the subject and the fix, as far as they are known and memory lasts. */

/* Also sets the members. The fix names a similar one, or else adds the mark. In a text, a marked
 * null would become "null", so the fix then has an empty default. */
void absence_explain(struct work *work, const struct expression *expression,
                     const struct absence *absence, bool is_in_text, struct doubt *doubt);
/* The fix passes the node's output through `filter`. */
void filter_explain(struct work *work, const struct expression *expression, const struct node *node,
                    const char *filter, struct doubt *doubt);

#endif
