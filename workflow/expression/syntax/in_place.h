/* Lets a `reduce` change its state in place, so that it does not copy the state in each iteration.
 *
 *     reduce .[] as $x ({}; .[$x.key] += $x.amount)
 *
 * An edit may change the stores that it has made while nothing else can reach them (data/datum.h).
 * Here one edit lasts for all iterations. That needs two things:
 *
 * 1. The update is *linear*: it consists of assignments, `setpath`, `. + VALUE`, `. * VALUE` and
 *    `.`, combined by pipes, `if` and `as`. Each stage then takes the state from the one before it.
 *    Only these stages look at `is_accumulator`, and each sets it anew. A `reduce` clears it when
 *    it starts.
 * 2. The expressions inside those stages can read the state. The edit ends, which costs one copy,
 *    if one of them keeps an owned store in a variable or in the assigned value (`has_owned`), or
 *    has a further output, for which the old state is needed again.
 *
 * A `foreach` does the same, but the outputs of its extract outlive the iteration. A small output
 * gets copies of its owned stores, and any other output that has such a store ends the edit. */
#ifndef PAWL_WORKFLOW_EXPRESSION_SYNTAX_IN_PLACE_H
#define PAWL_WORKFLOW_EXPRESSION_SYNTAX_IN_PLACE_H

#include "workflow/expression/syntax/node.h"

/* Returns the compiled function of internals.def with this name and two parameters, or NULL. */
typedef struct function *(*internal_getter)(void *compiler, const char *name);

/* Rewrites the update of a resolved `reduce` or `foreach`, if that is linear. The nodes keep their
 * kinds and names, so no analysis sees a difference. Returns false if `get` fails. */
bool in_place_rewrite(struct node *fold, internal_getter get, void *compiler);

#endif
