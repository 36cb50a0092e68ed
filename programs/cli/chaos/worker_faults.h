/* Chooses the faults that strike a step while a worker holds it.
 *
 * A kill at a random time almost never finds a mistake, because the dangerous moments are short.
 * These faults aim at two such moments in the first steps of every task:
 *
 * 1. The handler is running for the first time. It may have acted, and not yet stored its key. The
 *    step is revoked and delivered again, or its worker is killed or frozen.
 * 2. The handler has succeeded, and the ledger is deferring its report. The worker is killed, so
 *    the repetition, or the replay of a function, runs in a process with an empty memory.
 *
 * For example, the first charge is revoked after 10 ms, so that two attempts overlap. The second
 * attempt reports and its worker is killed, and the third completes in a new process. If the kill
 * for another step ends two overlapping attempts early, the overlap is repeated in the new process.
 *
 * A worker is not killed while it is known to hold an at-most-once step, nor while the fault
 * `cancel` drains a run. Neither step would be delivered again, so its outcome would be unknown. */
#ifndef PAWL_CLI_CHAOS_WORKER_FAULTS_H
#define PAWL_CLI_CHAOS_WORKER_FAULTS_H

#include "programs/cli/chaos/ledger.h"
#include "programs/cli/process/workers.h"

/* Starts zeroed, apart from the first three members. */
struct worker_faults {
    struct ledger *ledger;
    struct dev_workers *workers;
    uint64_t random;

    void *session_tree;
    uint64_t killed_ms, spared_until_ms; /* of any worker */
    struct {
        uint64_t spared_look;  /* in which it has last held an at-most-once step */
        uint32_t killed_start; /* this life and the earlier ones are over */
    } of_worker[DEV_WORKERS_MAX];
};

/* Answers a NOTE_STEP_HELD, and may strike the step's worker. */
enum report_fate worker_faults_choose(struct worker_faults *faults, const struct chaos_note *note,
                                      uint64_t now_ms);
/* Returns whether the step's discarded report must wait, because its worker may yet be killed. */
bool worker_faults_await_kill(const struct worker_faults *faults, const struct ledger_step *step,
                              uint64_t now_ms);
/* Returns whether a cancel of the run leaves no step in doubt. If so, suspends the kills. */
bool worker_faults_admit_cancel(struct worker_faults *faults, const struct ledger_run *run,
                                uint64_t now_ms);

#endif
