/* Checks the ledger of the workers: which effects they applied and compensated, under which
 * idempotency keys. The random repair test and the cluster simulator share this checker.
 *
 * An effect is an idempotency key of a step of type EFFECT_APPLY. The checker requires:
 *
 * 1. An effect is compensated at most once, under a key that no other compensation has, and with
 *    the arguments that were first captured.
 * 2. A cancelled run leaves no completed effect, and neither do its children. A fork that takes
 *    over compensations takes over that obligation. `skip`, `terminate` and `pawl.commit`
 *    waive it; arguments that cannot be computed and a result that cannot be delivered do not.
 * 3. An attempt keeps its key: a task gets a new key only after a move or a compensation. A
 *    compensation in another branch only counts once it has reached that task.
 * 4. Redone work gets a new key: a completed key recurs only when a `try` runs again, and a key
 *    that was compensated or replaced never does.
 * 5. A step whose arguments have `outcomes`, a list of {item, failed}, and their `count` follows a
 *    batch loop. The list is complete and in order, and exactly the failed items were compensated.
 *
 * The checker reads history events and assignments, never the engine's list of compensations.
 */
#ifndef TESTS_WORKFLOW_EFFECTS_H
#define TESTS_WORKFLOW_EFFECTS_H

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
 * run here, and books.h checks its exact scope. */
#define EFFECT_FINAL_TASK "final"
/* The name of the first task of such a batch loop, whose `item` is the index. */
#define EFFECT_ITEM_TASK "claim"

/* Zero is an empty ledger. The lists have the newest element first. */
struct effects {
    struct effect *effects;
    struct effect_run *runs;
    struct effect_assignment *assignments;
    struct arena arena;
    uint64_t compensated_count;
    char violation[400]; /* the first one; empty: none */
};

void effects_done(struct effects *ledger);
/* Follows one history record. `view` holds the rows after the entry that wrote the record. Returns
 * false if the ledger has a violation. */
bool effects_follow(struct effects *ledger, const struct view *view,
                    const struct journal_record *record);
/* Checks that no effect is left, after every run that accepts `cancel` was cancelled. */
bool effects_are_settled(struct effects *ledger);
/* Whether the step returns {effect}: it has that type, and an `item` or a `work` (books.h). */
bool effect_is_result_of(const struct msg_handout *handout);
/* Appends the result of an EFFECT_APPLY step. */
void effect_result_pack(struct buffer *out, struct bytes idempotency_key);

#endif
