/* Finds the flaws in the values that expressions join into a connector's arguments.
 *
 * While the arguments are rendered, the parts of each string pass by from left to right
 * (expression/joins.h). The argument and the literals so far say where a value lands. In
 *
 *     path: /users/${ .id }?team=${ .team }
 *
 * `.id` is in the path, where a slash is reserved, and `.team` is in the query, where & is.
 * A flaw is only a fact, and flaw_doubt decides whether it is doubtful.
 *
 * To check an expression outside a run:
 * 1. Evaluate it with `doubts` in its context. That finds the doubts about its operations.
 * 2. If its result will be sent, pass it to flaws_check_result with the same context.
 * 3. Use the result only if the list is empty. doubt_describe makes the message of an entry. A
 *    condition that may order an absent value ignores DOUBT_MISSING_OPERAND. */
#ifndef PAWL_WORKFLOW_DEFINITION_CALLS_FLAWS_H
#define PAWL_WORKFLOW_DEFINITION_CALLS_FLAWS_H

#include "proto/codec/codec.h"
#include "proto/reasons/doubts.h"
#include "proto/reasons/flaw.h"
#include "workflow/expression/joins.h"

/* Returns an observer that adds to `found`, a list of struct flaw, what it sees in the arguments of
 * a step of that type, or NULL if there is no memory. */
struct join_observer *flaw_search_new(struct arena *arena, struct bytes type, struct list *found);
/* Returns PAWL_E_NO_MEMORY if that observer has lost a flaw. */
MUST_USE enum pawl_error flaw_search_error(const struct join_observer *observer);

/* Adds a flaw, unless the list has it, or has many at that site. */
MUST_USE enum pawl_error flaw_add(struct arena *arena, struct list *flaws, struct flaw flaw);
/* Returns the expression as a flaw names it. */
struct bytes flaw_expression_name(const struct expression *expression, struct arena *arena);

/* Returns whether the flaw is in a header that is an idempotency key for every service. */
bool flaw_is_of_key(const struct flaw *flaw);
/* The check of the result is DOUBT_NONE if the flaw is harmless. */
struct doubt flaw_doubt(const struct flaw *flaw, bool is_write);

enum result_use {
    RESULT_DATA, /* like a body: no value may be absent, and no null joined into a string */
    RESULT_KEY,  /* a string that identifies a request: no part may be missing or empty */
    RESULT_URL,
};

/* Adds the doubts about that use of an expression's result to `context->doubts`. The expression is
 * evaluated again in parts, with `context->fuel` as a limit. `is_bare_out`, which may be NULL, is
 * set if a key has missing parts and no other value; no mark makes such a key usable. Returns
 * PAWL_OK or PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error flaws_check_result(const struct expression *expression,
                                            const struct expression_context *context,
                                            struct bytes result, enum result_use use,
                                            bool *is_bare_out);
/* The same for a result that becomes part of a string, as in `order-${ .id }`. */
MUST_USE enum pawl_error flaws_check_text_part(const struct expression *expression,
                                               const struct expression_context *context,
                                               struct bytes result, enum result_use use,
                                               bool *is_bare_out);

#endif
