/* Promises that show in the log itself: a run's events are followed one by one, as entries are
 * committed, and must be a story that the promises allow. Nothing here asks the engine.
 *
 *   P1  nothing is forgotten of a run that has not ended
 *   P2  a workflow id has one open run; a request id starts one run
 *   P3  a step that was completed is never handed out again; a run that has ended does nothing
 *       more, unless it has failed and a person has it go on
 *   P4  a hand-out is recorded in the entry that its fence names; fences of a step rise; only the
 *       fence that is out can end a step; no worker begins a step that it has lost, or that was
 *       withdrawn a while ago; what a worker gives back spends no attempt
 *   P5  an at-most-once step is never handed out under a second fence once it may have begun
 *   P6  a timer fires once, and not before it is due by the entry's stamp; a wait lasts as long as
 *       its definition says, also by the true time unless wall clocks were set forward
 *   P8  undos come in reverse order of their captures, one at a time, each once; a run that undoes
 *       all leaves nothing that the runs have done which it had started and awaited
 *       (for SIM_REPAIRED, whose runs are moved back, books.h checks the compensations)
 *   P9  a run that was cancelled begins nothing but undos, and ends when all is undone; one that is
 *       paused begins nothing; nor does one long whose parent waits for it no more, nor one at all
 *       whose ancestor stopped waiting while the cluster was paused
 *   P22 every effect is accounted for (books.h, which also reads the answers of `show`)
 */
#ifndef PAWL_SIM_PROMISES_H
#define PAWL_SIM_PROMISES_H

#include "proto/messages/client_messages.h"
#include "proto/messages/peer_messages.h"
#include "tests/sim/check/engine/attempts.h"
#include "tests/workflow/ledger/books.h"
#include "tests/workflow/ledger/effects.h"

struct sim;

struct story_step {
    uint32_t number;
    bool is_out, is_completed, is_undo, is_at_most_once;
    bool is_detached;       /* since its last hand-out */
    uint32_t begin_count;   /* hand-outs that were not given back before they began */
    struct msg_fence fence; /* the newest */
    struct id128 child;     /* request that started who does it; none: a worker does */
    struct attempts attempts;
};

struct story_report { /* an accepted one */
    struct msg_fence fence;
    uint8_t outcome;
    uint64_t index; /* of the entry that accepted it */
};

struct story_end { /* of a hand-out, without a report */
    struct msg_fence fence;
    uint64_t at_us;
    bool is_lost; /* with its session */
};

struct story { /* of one run */
    struct id128 run, request;
    char workflow_id[40];
    bool is_ended, is_paused, is_cancelled;
    bool is_queued;              /* id_queues.h */
    uint64_t start_at_us;        /* likewise: as its client has asked */
    bool was_controlled;         /* likewise: an operator has acted on it */
    bool is_suspended;           /* likewise: it was retried or forked, and waits for a slot */
    bool has_failed;             /* it has ended so */
    bool is_forgotten;           /* its rows are going, or gone */
    uint64_t resumed_index;      /* of the entry that let it go on last */
    bool has_parent, is_awaited; /* another run has started it, and waits for its end, or did */
    bool is_scheduled;           /* it has begun by itself */
    uint64_t unwanted_us;        /* since when that one does not; 0: it does */
    bool is_unwanted_in_pause;   /* that, or the same of an ancestor, was in a paused cluster */
    bool is_given_up;            /* a person goes on without what it does */
    struct story_step stopping;  /* only its `child`: the one that the run has cancelled last */
    uint64_t stopping_due_us;    /* when the wait for that one ends */
    struct story_step *steps;
    size_t step_count, step_capacity;
    struct story_end *ends;
    size_t end_count;
    char (*undos)[48]; /* tasks whose effects can be undone, in the order in which they were
                          captured */
    size_t undo_count, undo_capacity;
    size_t inherited_count; /* so many of the first ones are effects of another run */
    bool has_items;         /* they compensate concurrently, until the run is cancelled */
    bool owes_clean_up;     /* that of its function has timed out, or its turn has failed */
    bool is_draining;       /* after a cancel of its function */
    bool is_old_function;   /* it started below version 15, so each `compensate` runs at once */
    bool has_rules_2;       /* as of its function's last assignment */
    bool is_function;       /* the effect ledger alone follows its compensations */
    bool is_doubted;        /* an operator decides about its only compensation */
    bool is_accepted;       /* its last step has failed after its effect */
    bool is_in_ledger;      /* `undos` stays empty: promises.books follows the run */
    uint64_t first_set_index, last_set_index; /* of the entries with `set --input`; 0: none */
    struct story_report *reports;
    size_t report_count, report_capacity;
    uint64_t wait_began_us, wait_due_us; /* the newest wait */
    uint64_t wait_began_at_us;           /* true time */
};

struct promises {
    struct engine *engine; /* knows definitions */
    struct arena arena;
    struct story *stories;
    size_t story_count, story_capacity;
    struct books books;
};

void promises_begin(struct promises *promises);
void promises_done(struct promises *promises);
/* An entry was committed; the chain has applied it. */
void promises_entry(struct promises *promises, struct sim *sim, uint64_t index,
                    const struct entry *entry);
/* Checks the effect ledger, at the end of a run. */
void promises_audit(struct sim *sim);
/* The entry that accepted a report; 0: none did. */
uint64_t promises_accepted(const struct promises *promises, const struct msg_report *report);
/* Whether an operator has set an input of the run between two entries, in either order. */
bool promises_input_was_set(const struct promises *promises, struct id128 run, uint64_t one,
                            uint64_t other);
/* Whether the run was ever started. */
bool promises_know(const struct promises *promises, struct id128 run);
/* Whether the first turn of the run's function chose rules 2. Only HTTP workers are told. */
bool promises_has_rules_2(const struct promises *promises, struct id128 run);
/* Whether the run was deleted. */
bool promises_forgotten(const struct promises *promises, struct id128 run);
/* A worker begins a step: it must be out, or have been withdrawn within lease_us. */
void promises_begun(struct sim *sim, struct id128 run, const struct msg_fence *fence,
                    uint64_t lease_us);

#endif
