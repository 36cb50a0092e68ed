/* The conventions of tracked definitions. Their steps and task names tell the ledger (books.h)
 * enough to check idempotency keys, and to follow compensations across forks. */
#ifndef PAWL_TESTS_WORKFLOW_LEDGER_EFFECTS_H
#define PAWL_TESTS_WORKFLOW_LEDGER_EFFECTS_H

#include "workflow/engine.h"

/* Its arguments are {item}, which tells loop iterations apart. It returns {effect: KEY}. */
#define EFFECT_APPLY "d.book"
/* Its arguments are {effect, run}. `effect` is null if the outcome of the step is unknown. */
#define EFFECT_REVERT "undo.cancel"
#define EFFECT_COMPENSATION                                                                        \
    "compensate: { call: " EFFECT_REVERT                                                           \
    ", with: { effect: '${ $output.effect }', run: '${ $workflow.id }' } }"
/* A `pawl.compensate` is the first task of a `catch`, unless its name has one of these prefixes.
 * Then its scope is the whole definition. */
#define EFFECT_WIDE_TASK       "wide"       /* outside any branch */
#define EFFECT_CONCURRENT_TASK "concurrent" /* other branches may be running */
/* The prefix of the name of a `pawl.commit`, which is the last task of a loop. */
#define EFFECT_COMMIT_TASK "commit"
/* The prefix of the name of a step with `commit: true`. Its effect waives all earlier ones of its
 * run for the clause `owed`. */
#define EFFECT_FINAL_TASK "final"
/* The name of the first task of a batch loop, whose `item` is the index. The step after the loop
 * has the arguments `outcomes`, a list of {item, failed}, and `count`. */
#define EFFECT_ITEM_TASK "claim"

/* Whether the step returns {effect}: it has that type, and an `item` or a `work` (books.h). */
bool effect_is_result_of(const struct msg_handout *handout);
/* Appends the result of an EFFECT_APPLY step. */
void effect_result_pack(struct buffer *out, struct bytes idempotency_key);

#endif
