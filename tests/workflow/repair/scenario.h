/* One seed of the random repair test: its world, checkers, workers and operator. */
#ifndef PAWL_TESTS_WORKFLOW_REPAIR_SCENARIO_H
#define PAWL_TESTS_WORKFLOW_REPAIR_SCENARIO_H

#include "tests/workflow/ledger/books.h"
#include "tests/workflow/ledger/effects.h"
#include "tests/workflow/support/inspect.h"
#include "tests/workflow/support/shapes.h"
#include "workflow/definition/clauses/task.h"

enum { RUNS_MAX = 256 };
#define NEAR_US ((uint64_t)3600 * 1000000) /* later timers never fire */

struct scenario {
    struct world world;
    struct books books; /* it also has the first violation of any other check */
    struct id128 runs[RUNS_MAX];
    size_t run_count;
    uint64_t outcome_count; /* of a step; five of them are failures */
    bool is_shown, has_batches, is_padded;
    bool has_families;   /* see shapes.h; workers and the operator also have more choices */
    bool has_blocks;     /* the family is one designed process (designs.h), which often migrates */
    bool states_effects; /* of a family: workers do, and the operator also follows `why` */
    bool has_defects;    /* in every fifth seed */
    bool is_fragile;     /* see shapes.h; in every 13th seed */
    bool is_migrating, is_restrained; /* of a family: the operator also migrates; rarely acts */
    uint64_t accepted[CONTROL_SETTLE + 1], compensated_count, quarantined_count;
    uint64_t effect_count, named_count;
    struct book_tally tally;
};

uint64_t repair_draw(struct scenario *scenario, uint64_t below);
void repair_fail(struct scenario *scenario, const char *what, const char *detail);
const struct decision *repair_decide(struct scenario *scenario, struct command command);
/* Checks the books of the families that have finished. */
void repair_audit(struct scenario *scenario);
/* Returns false if no step is out. */
bool repair_step_finish(struct scenario *scenario, bool may_fail);
/* Sends a success under the key of any earlier assignment, which may be detached or revoked. */
void repair_finish_by_key(struct scenario *scenario);
/* Fires the first timer if it is due within `ahead_us`; returns whether it was. */
bool repair_timer_fire(struct scenario *scenario, uint64_t ahead_us);
void repair_dispatch(struct scenario *scenario);
/* Returns whether the command was accepted. */
bool repair_control(struct scenario *scenario, struct msg_control control);
const struct definition *repair_definition(struct scenario *scenario, const struct run_row *row);
/* If the incident quotes an effect whose compensation has no arguments, sets them. */
void repair_arguments_set(struct scenario *scenario, struct id128 run,
                          struct incident_row incident);
void repair_signal(struct scenario *scenario);

/* advice.c: checks the advice for a random run. */
void repair_advice_check(struct scenario *scenario);
/* advice.c: sends a repair that `why` gives for a random run, which must be accepted. */
void repair_advice_follow(struct scenario *scenario);
/* settle.c: retries whatever has stopped, so that many runs complete. */
void repair_recover(struct scenario *scenario);
/* settle.c: cancels every run, and checks that nothing is left. */
void repair_cancel_all(struct scenario *scenario);

#endif
