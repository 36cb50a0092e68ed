/* Records the runs and the reports of a chaos test outside the cluster, and decides the fate of
 * each report. It reads no clock and uses no randomness.
 *
 * 1. The first success under each idempotency key is lost, so the step is delivered again.
 * 2. Each turn of a function is discarded once, so the worker has to replay the earlier turns.
 * 3. A report that is noted again keeps its fate, because the first decision may have been lost.
 * 4. The first 20 repetitions of each task are deferred, so that a clock of seconds advances. */
#ifndef PAWL_CLI_CHAOS_LEDGER_H
#define PAWL_CLI_CHAOS_LEDGER_H

#include "programs/cli/chaos/faults.h"
#include "proto/base/arena.h"
#include "proto/chaos/chaos_note.h"

struct ledger_run {
    struct id128 id;
    struct ledger_run *next;
    const char *workflow_id; /* "": no step has reported */
    bool is_deleted;
    bool is_found; /* by the audit */

    uint64_t discarded_turn; /* the highest number */
    bool owes_turn;          /* no other turn has replaced that one yet */
    uint32_t broken_count;   /* of its steps */

    struct ledger_step *steps;        /* the newest first */
    struct ledger_step *last_failure; /* or NULL */
    bool has_succeeded_since;         /* with a step that is no compensation and no turn */
    bool is_cancelled;                /* by a fault */
    bool has_injected_doubt;          /* a killed worker held one of its at-most-once steps */
};

/* The steps of one type that a task creates, in all runs and loop iterations. All turn steps of a
 * function count as one task. */
struct ledger_task {
    struct ledger_task *next;
    const char *type;
    struct bytes pointer;
    bool is_compensation, is_turn;
    bool has_reported, is_repeated;
    enum {
        OVERLAP_UNTRIED,
        OVERLAP_NO_SLOT, /* each of its steps has started while the workers were full */
        OVERLAP_HAD_SLOT,
    } overlap;
    uint32_t deferral_count, interruption_count, kill_count;
    uint64_t duration_ms; /* of a recent first attempt; 0: unknown */
};

/* The fault that is to strike a step during its first attempt. */
struct interruption {
    enum {
        INTERRUPTION_UNPLANNED,
        INTERRUPTION_NONE,
        INTERRUPTION_PLANNED,
        INTERRUPTION_OVER,
    } state;
    enum fault_kind kind;
    uint64_t due_ms;
};

struct ledger_step {
    const char *key, *type;
    struct ledger_run *run;
    struct ledger_task *task;
    struct ledger_step *next, *next_differing;
    uint32_t number; /* in its run */
    bool is_at_most_once;
    enum {
        LEDGER_STEP_UNTOUCHED,
        LEDGER_STEP_LOST,     /* its first success was discarded, and it has not reported since */
        LEDGER_STEP_REPEATED, /* it has reported again */
    } state;
    bool is_broken;    /* a fault has taken a success away, and the step has not regained it */
    const char *error; /* with which it broke, or NULL */

    uint64_t delivery, turn, reported_ms; /* of its last report */
    enum report_fate fate;
    const char *excused_error;  /* valid while that is FATE_EXCUSED */
    uint64_t deferred_until_ms; /* a loss takes effect only then */

    uint64_t rolled_back_delivery; /* the latest that the fault `rollback` has struck */

    uint64_t first_sum;
    const char *first, *second; /* results; `second` is NULL unless they differ */
    bool is_second_error;

    /* For worker_faults.h. */
    struct interruption interruption;
    uint64_t received_delivery, received_ms;
    uint64_t revoked_delivery; /* a fault has taken it from its worker */
    uint64_t spared_delivery;  /* pawl dev does not run its worker */
};

/* Starts zeroed, apart from `faults`, and lasts until the process exits. */
struct ledger {
    struct fault_set faults;
    uint64_t fault_counts[FAULT_KINDS];
    struct ledger_run *runs;       /* the newest first */
    struct ledger_step *differing; /* the newest first */
    struct ledger_task *tasks;     /* those of task_tree, because glibc 2.28 lacks twalk_r */
    size_t task_count;
    void *run_tree, *step_tree, *task_tree;
    struct arena arena;
};

struct ledger_entry {
    const struct ledger_step *step; /* of a report, or NULL */
    enum report_fate fate;
    bool is_work;    /* a start or a report that was not noted before */
    bool has_broken; /* a repetition or a replay has failed */
};

struct ledger_entry ledger_record(struct ledger *ledger, const struct chaos_note *note,
                                  uint64_t now_ms);
/* Counts a delivery of the note's step as interrupted, because `once` has rolled it back. */
void ledger_record_rollback(struct ledger *ledger, const struct chaos_note *note,
                            uint64_t delivery);
/* Returns NULL for a run that was never noted. */
struct ledger_run *ledger_find_run(const struct ledger *ledger, struct id128 id);
struct ledger_step *ledger_ensure_step(struct ledger *ledger, const struct chaos_note *note);
/* Returns whether a fault has ended the step's last delivery, so that another one must follow. */
bool ledger_step_owes_report(const struct ledger_step *step);
/* Packs the sorted array of the step types that have reported, but never after a repetition. */
void ledger_pack_unrepeated(const struct ledger *ledger, struct buffer *out);
/* Packs the sorted array of the step types whose attempts could not overlap for lack of a slot. */
void ledger_pack_without_overlap(const struct ledger *ledger, struct buffer *out);

#endif
