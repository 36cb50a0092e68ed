/* The rows of a limit on runs. It has the rules, gates and lanes of a step type's limit, but no
 * worker asks for its runs, so timers admit them.
 *
 * 1. Each key has a lane while runs hold its slots or wait for one. Runs without a key share one.
 * 2. TABLE_TURN lists each lane with waiting runs, by its turn or as shut, and each counted run.
 * 3. A scan does not see the writes of its own decision. Starts and ends therefore use only the
 * counts in the lanes, and cost the same however many runs wait. Only an admission scans.
 * 4. A TIMER_ADMISSION is pending whenever a run could begin.
 * 5. A lane pays for each admission with a stride that its weight divides, and the lane that has
 * paid least is next. A lane earns nothing while it is empty or shut.
 * 6. Each run has the limits of its own version, so a lane remembers that of its first waiting run,
 * and the whole gate that of the run whose turn it is. If the waiting runs differ, a change of the
 * order resets that number to SLOTS_UNLIMITED, and the admission that follows finds it again.
 */
#ifndef PAWL_WORKFLOW_RUN_SLOTS_LANES_H
#define PAWL_WORKFLOW_RUN_SLOTS_LANES_H

#include "workflow/gate/gate.h"
#include "workflow/run/eval/run.h"

#define SLOTS_UNLIMITED UINT32_MAX

/* A run may take a slot while fewer than so many are held. */
struct slot_terms {
    uint32_t of_key, of_all;
    bool are_own; /* they come from its version, so they last */
};

/* A limit on runs, and one of its lanes. */
struct slots {
    struct bytes type; /* with its namespace, as dispatch names a step type */
    struct limit limit;
    bool is_new; /* the limit has no row */
    struct gate_lane whole;

    /* From wf_slots_select on: */
    struct bytes key;
    struct gate_lane lane;
    struct slot_terms terms; /* of a run that asks for a slot; its caller sets them */
};

/* These return no data if there is no memory. */
struct bytes slots_type(struct arena *arena, const struct run_row *run);
/* The row of a run that is SLOT_WAITING or SLOT_HELD. */
struct bytes slots_run_key(struct arena *arena, struct bytes type, const struct run_slot *slot,
                           struct id128 run);

/* Returns the type without its namespace. */
struct bytes slots_name(struct bytes type);

/* A limit that has no row is opened as a removed one. */
MUST_USE enum pawl_error wf_slots_open(const struct changes *rows, struct bytes type,
                                       struct slots *slots_out);
MUST_USE enum pawl_error wf_slots_select(const struct changes *rows, struct slots *slots,
                                         struct bytes key);

/* Returns the rule of the selected lane, for its first waiting run. */
struct gate_rule wf_slots_rule(const struct slots *slots);

/* Finds up to `max` runs that hold a slot of `key` or, if that is NULL, of any key. */
MUST_USE enum pawl_error wf_slots_holders(const struct changes *rows, const struct slots *slots,
                                          const struct bytes *key, size_t max,
                                          struct id128 *runs_out, size_t *count_out);

/* Finds the first waiting runs of the selected lane: one at least, and `max` at most. */
MUST_USE enum pawl_error wf_slots_waiters(const struct changes *rows, const struct slots *slots,
                                          size_t max, struct id128 *runs_out, size_t *count_out);

/* Return true if the terms allow no further run: of the selected key, or of any key. */
bool wf_slots_of_key_are_full(const struct slots *slots);
bool wf_slots_of_all_are_full(const struct slots *slots);

/* Returns true if a run with the terms could begin, and would overtake no other. */
bool wf_slots_are_free(const struct slots *slots);

/* Selects the lane whose turn it is. Returns PAWL_E_NOT_FOUND if no run can begin. The decision
 * must not have changed the limit's rows before. */
MUST_USE enum pawl_error wf_slots_turn(struct decide *decide, struct slots *slots);
/* Charges that lane for its turn. */
void wf_slots_charge(struct slots *slots);
/* Stores that lane instead, because its first run has the terms, which leave it no slot. */
MUST_USE enum pawl_error wf_slots_block(struct decide *decide, struct slots *slots);

/* Asks for the rows of the next admissions, after one has missed a row. A long queue is not in
 * memory, and would otherwise wait for the store several times for each run. */
void wf_slots_read_ahead(const struct changes *rows, struct slots *slots);

/* Changes the state of a slot in the selected lane, and stores the lane. */
MUST_USE enum pawl_error wf_slots_move(struct decide *decide, struct slots *slots, struct id128 run,
                                       struct run_slot *slot, enum slot_state state);

/* Applies changed rules to the next part of the shut lanes. */
MUST_USE enum pawl_error wf_slots_review(struct decide *decide, struct slots *slots);

/* Stores the whole gate and sets the timers that it needs. Deletes a removed limit that is idle. */
MUST_USE enum pawl_error wf_slots_close(struct decide *decide, struct slots *slots);

#endif
