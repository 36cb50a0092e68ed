/* The two halves of a start, for a run that is to have the past of another one. decide->command is
 * a start that names a version, and fails if its workflow id runs already. */
#ifndef PAWL_WORKFLOW_RUN_START_H
#define PAWL_WORKFLOW_RUN_START_H

#include "workflow/run/eval/run.h"
#include "workflow/run/events/succession.h"

/* A new run, which its workflow id names from now on. PAWL_E_EXISTS. */
MUST_USE enum pawl_error wf_run_new(struct decide *decide, struct run *run_out);
/* It has its input, and the workflow itself is about to begin. */
MUST_USE enum pawl_error wf_run_enter(struct decide *decide, struct run *run);
/* Queues a run that has just been entered, if revoked steps of an earlier one keep its ID. */
MUST_USE enum pawl_error wf_run_await_id(struct decide *decide, struct run *run);
/* Creates and enters the run that follows one that has just finished, at the end of the ID's queue
 * if it has one. No quota or policy rejects it. */
MUST_USE enum pawl_error wf_run_succeed(struct decide *decide, const struct succession *succession,
                                        struct run *run);

/* Like wf_start, for a scheduled run that a client has asked for, and so has a caller. */
MUST_USE enum pawl_error wf_start_triggered(struct decide *decide);
/* Returns PAWL_E_INVALID if the input keeps a client's new run from beginning, now or when its turn
 * comes. The run has made its first moves. */
MUST_USE enum pawl_error wf_start_input_check(struct decide *decide, struct run *run);
/* Returns PAWL_E_INVALID for decide->fault, which an input has caused. */
enum pawl_error wf_input_reject(struct decide *decide, const char *outcome);

/* Gives a signal with start to a run before its first task. The history record must be that of
 * the start, where a replay looks for the signal. `sent` names the sender; it is NULL for a signal
 * that another run passes on. */
MUST_USE enum pawl_error wf_initial_signal_give(struct decide *decide, struct run *run,
                                                struct bytes event,
                                                const struct journal_event *sent,
                                                struct starter_id sender);

/* Moves the signals that a failed run has kept to the new run that takes its ID. */
MUST_USE enum pawl_error wf_initial_signals_inherit(struct decide *decide, struct id128 failed_id,
                                                    struct run *run);

/* Returns PAWL_E_INVALID or PAWL_E_VERSION unless a run can start with this baggage. */
MUST_USE enum pawl_error wf_baggage_check(struct decide *decide, struct bytes baggage);

#endif
