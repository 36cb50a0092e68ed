/* The effect ledger: the workers' own books, compared with what pawl reports. Both random engine
 * tests and the simulator use it.
 *
 * A worker records an effect when it performs it, even if the step was revoked or is never
 * reported. An effect happens once per idempotency key. Its work ID is the argument `work`, if the
 * step has one: the path of task names and iterations through all children, such as
 * "/a1[2]/a3/b0". A violation starts with the name of its clause:
 *
 *   hidden         Every effect of a finished run has a recorded completion, was compensated after
 *                  it happened, or is named to the operator. A step that failed after its effect,
 *                  and one that completes as its branch loses, are compensated or named too.
 *   interrupted    A compensation that has started finishes, or opens an incident. If a timeout
 *                  or `terminate` ends it, what it leaves is named.
 *   needless       Nothing else is named. A step that has a compensation becomes doubtful only by a
 *                  timeout, a lost worker, an ambiguous error, a detachment, a withdrawal,
 *                  `terminate`, `skip` or `move`.
 *                  A harmless step, and a late success that was compensated afterwards, are notes.
 *   missed         An effect that remains is a note only if it is harmless or its error is handled.
 *   miscounted     `show` counts as many unknown outcomes and notes as it lists.
 *   failed         A safe run fails only where its author or `give-up` says so.
 *   unretried      A brief outage does not fail a task of a safe run.
 *   misrecorded    The history has the effect that the worker stated, and a late report proves
 *                  only an effect that has happened.
 *   resent         A step that its worker reported as done, and an at-most-once step that may have
 *                  happened, are dispatched again only if an operator has allowed that.
 *   phantom        An effect that an operator has ruled out is not compensated.
 *   misnamed       The history events of a step have one identity, which is the path in its key.
 *
 * The following clauses apply to tracked definitions (effects.h), and need only the history:
 *
 *   owed           A cancelled run leaves no completed effect, and neither do its children. A fork
 *                  that takes over compensations takes over that obligation. `skip`, `terminate`
 *                  and a commit waive it; arguments that cannot be computed and a result that
 *                  cannot be delivered do not.
 *   miscompensated An effect is compensated at most once, under a key that no other compensation
 *                  has, and with the arguments that were first captured.
 *   rekeyed        A task gets a new key only after a move or a compensation. A compensation in
 *                  another branch only counts once it has reached that task.
 *   reused         A completed key recurs only when a `try` runs again, and a key that was
 *                  compensated or replaced never does.
 *   miscollected   The results of a batch loop are complete and in order, and exactly the failed
 *                  items were compensated.
 *
 * The exploration (explore/oracle.h) checks which work a scope compensates, keeps or repeats.
 *
 * The ledger reads definitions, assignments, history events, the original paths of migrated tasks
 * and the answers of `show`. It never reads a run's tokens, stored compensations or unknown
 * outcomes. */
#ifndef PAWL_TESTS_WORKFLOW_LEDGER_BOOKS_H
#define PAWL_TESTS_WORKFLOW_LEDGER_BOOKS_H

#include "workflow/engine.h"

/* The listed work of finished families. */
struct book_tally {
    uint64_t notes, calls;
    uint64_t missed_losses;  /* of the notes; each is a violation */
    uint64_t needless_calls; /* of the calls: no effect remains, or a harmless one */
};

/* An empty ledger has only `engine`, and a `random` state if workers straggle. */
struct books {
    struct engine *engine;
    uint64_t random;
    const char *tracked_prefix; /* of the names of tracked definitions; NULL: there are none */
    bool checks_only_tracked;   /* the other clauses do not apply, as after a restore */

    struct book_run *runs;
    struct book_entry *tracked; /* of all runs */
    struct arena arena, scratch;
    uint64_t effect_count, named_count, compensated_count;
    struct book_tally tally; /* of the last audit */
    char violation[400];     /* the first one; empty: none */
    const char *promise;     /* that it breaks */
};

void books_done(struct books *books);

/* Records that the worker of an assignment performs its effect, or its compensation, now. */
void books_perform(struct books *books, struct id128 run, const struct msg_fence *fence);
/* Records a report that a worker is about to send. A success implies the effect. */
void books_report(struct books *books, const struct msg_report *report);
/* Records a further report of an attempt. It may contradict the first, and implies no effect. */
void books_report_again(struct books *books, const struct msg_report *report);
/* Performs some of the assignments that ended without a certain outcome, each with a chance of one
 * in `odds`. It stands in for the handlers of tests that have none. */
void books_straggle(struct books *books, uint64_t odds);
/* Returns whether the effect under the key has happened, as an operator would find out. The answer
 * is final: no earlier assignment performs it afterwards. */
bool books_look_up(struct books *books, struct bytes key);
/* Whether a commit, a skip or a fork has waived the compensation of the child or of an ancestor. */
bool books_is_child_waived(const struct books *books, struct id128 child);

/* Follows one history record. `view` holds the rows after the entry that wrote the record. Returns
 * false if there is a violation, as do the next functions. */
bool books_follow(struct books *books, const struct view *view,
                  const struct journal_record *record);
/* Checks the families whose runs have all finished. */
bool books_audit(struct books *books, const struct view *view);
/* Checks that no tracked effect is left, after every run that accepts `cancel` was cancelled. */
bool books_are_settled(struct books *books);

#endif
