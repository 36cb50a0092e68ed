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
};

struct ledger_step {
    const char *key, *type;
    struct ledger_run *run;
    struct ledger_step *next_differing;
    enum {
        LEDGER_STEP_UNTOUCHED,
        LEDGER_STEP_LOST,     /* its first success was discarded, and it has not reported since */
        LEDGER_STEP_REPEATED, /* it has reported again */
    } state;
    bool is_broken; /* a fault has taken a success away, and the step has not regained it */

    uint64_t delivery; /* of its last report */
    enum report_fate fate;
    uint64_t deferred_until_ms; /* a loss takes effect only then */

    uint64_t first_sum;
    const char *first, *second; /* results; `second` is NULL unless they differ */
    bool is_second_error;
};

/* Starts zeroed, apart from `faults`, and lasts until the process exits. */
struct ledger {
    struct fault_set faults;
    uint64_t fault_counts[FAULT_KINDS];
    struct ledger_run *runs;       /* the newest first */
    struct ledger_step *differing; /* the newest first */
    void *run_tree, *step_tree, *task_tree;
    struct arena arena;
};

struct ledger_entry {
    enum report_fate fate;
    bool is_work;    /* a start or a report that was not noted before */
    bool has_broken; /* a repetition or a replay has failed */
};

struct ledger_entry ledger_record(struct ledger *ledger, const struct chaos_note *note,
                                  uint64_t now_ms);
/* Returns NULL for a run that was never noted. */
struct ledger_run *ledger_find_run(const struct ledger *ledger, struct id128 id);

#endif
