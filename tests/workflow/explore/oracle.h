/* The oracle compares the services' books with the answers of `show`. It knows no tasks and no
 * scopes, and reads no history. A violation starts with the name of its rule:
 *
 *   missed    Work that may remain calls an operator if pawl never acknowledged it, if its
 *             compensation has started, if its run or an ancestor was cancelled, or if the shape
 *             or a withdrawal does not allow a completed run to leave it.
 *   omitted   A completed run has done all the work that its shape requires. A run that has
 *             passed its point of no return is not cancelled, unless it has failed. One that may
 *             have passed it is not withdrawn.
 *   twice     No work remains under two keys. No key is sent again after its success, its
 *             compensation or, for an at-most-once step, its doubt. No new child repeats such a
 *             step in doubt, or one that has failed after its effect. Work is compensated once.
 *   blind     The closing work starts only once each caught failure that may have had an effect is
 *             settled, compensated or accepted.
 *   merged    No key stands for two pieces of work.
 *   reversed  No work is compensated that a committing step protects, if that may have happened.
 *             Nor is work that a `pawl.commit` has kept, or that another branch had completed at
 *             the point of no return.
 *   skipped   A function's `compensate` ends after the earlier work, and has reversed it.
 *   phantom   No work is compensated that has not happened, or that nobody has decided about. A
 *             run keeps no compensation for a child that it has cancelled before any work.
 *   order     The later work of a sequence is compensated first.
 *   early     The closing work starts only once the children of its run have finished, or the
 *             wait for them has timed out.
 *   held      A paused, cancelled or terminated run starts no work, unless a cancel came too late.
 *             A withdrawn request starts only its closing work.
 *   needless  Work that is harmless or certainly gone calls nobody. Safe defaults revoke no
 *             compensable step and fail no run by themselves, survive an outage, and continue when
 *             the worker of the only doubtful attempt answers. A compensation may stop after a
 *             commit.
 *   stuck     An open run waits for something, or a run has an incident. The repairs of `why` are
 *             accepted, and come to an end.
 *   broken    The engine rejects nothing for an internal reason, and accepts no stale report.
 *
 * An operator's command can excuse the work that exists at that moment (operator.c).
 * tests/mutants/boundaries.def shows where the exceptions end. */
#ifndef PAWL_TESTS_WORKFLOW_EXPLORE_ORACLE_H
#define PAWL_TESTS_WORKFLOW_EXPLORE_ORACLE_H

#include "tests/workflow/explore/state.h"

/* These judge the last decision, before the books record its assignment or revocation. */
void oracle_judge_rejection(const struct state *state, const struct command *command);
void oracle_judge_assignment(const struct state *state, const struct work *work,
                             const struct msg_handout *handout);
void oracle_judge_revocation(const struct state *state, const struct work *work,
                             const struct calls *calls);

/* Judges a run whose withdrawal was just accepted. */
void oracle_judge_withdrawal(const struct state *state, uint8_t run);

/* Judges a function that learns of the end of its `compensate`. All of its work is compensable. */
void oracle_judge_compensated(const struct state *state, uint8_t run);

/* `is_idle`: nothing more happens without an operator or a timeout. */
void oracle_judge_state(struct state *state, bool is_idle);

#endif
