/* The kinds of events in a run's history. Their numbers are stored, so new kinds go last. */
#ifndef PAWL_WORKFLOW_ROWS_EVENT_H
#define PAWL_WORKFLOW_ROWS_EVENT_H

#include <stdint.h>

enum event_kind {
    EV_WORKFLOW_STARTED = 1,
    EV_WORKFLOW_COMPLETED,
    EV_WORKFLOW_FAULTED,
    EV_WORKFLOW_TERMINATED,
    EV_WORKFLOW_PAUSED,
    EV_TASK_COMPLETED, /* set, switch */
    EV_TASK_SKIPPED,
    EV_TASK_FAULTED,
    EV_FAULT_CAUGHT,
    EV_STEP_SCHEDULED,
    EV_STEP_HANDED_OUT,
    EV_STEP_COMPLETED,
    EV_STEP_FAILED,
    EV_STEP_ABANDONED,
    EV_LEASE_LOST,
    EV_REPORT_REJECTED,
    EV_WAIT_STARTED,
    EV_TIMER_FIRED,
    EV_RETRY_SCHEDULED,
    EV_DECISION_CONTINUED,
    EV_COMPENSATION_CAPTURED,
    EV_COMPENSATION_STARTED,
    EV_COMPENSATION_COMPLETED,
    EV_UNDO_COMPLETED,
    EV_UNDO_FAILED,
    EV_INCIDENT_RAISED,
    EV_DEFINITION_DEPLOYED,
    EV_CLOCK_JUMPED,     /* of the cluster; run none */
    EV_STEP_RETURNED,    /* by its worker, which had not begun it */
    EV_STEP_HANDED_OVER, /* by its worker, which stopped */
    EV_CONTROLLED,       /* a person has asked for it: `type` says what */
    EV_WORKFLOW_CANCELLED,
    EV_WORKFLOW_RESUMED,
    EV_STEP_SKIPPED,
    EV_INCIDENT_RESOLVED,
    EV_LISTEN_STARTED,
    EV_EVENT_RECEIVED, /* no task has taken it yet */
    EV_EVENT_TAKEN,    /* by a listen task */
    EV_EVENT_DROPPED,  /* the run has ended first */
    EV_EVENT_EMITTED,
    EV_START_REFUSED, /* a workflow for which the run does not wait could not begin */
    EV_WORKFLOW_QUEUED,
    EV_WORKFLOW_DEQUEUED,
    EV_REPLY_SENT,
    EV_EVENT_FORWARDED, /* the run has finished first, and the next one has the signal */
    EV_STEP_DETACHED,
    EV_HUMAN_TASK_OPENED,
    EV_HUMAN_TASK_CLAIMED,
    EV_HUMAN_TASK_RELEASED,
    EV_DRAIN_STARTED, /* `detail` says what follows it */
    EV_HUMAN_TASK_REASSIGNED,
    EV_TURN_ACCEPTED, /* `attempt` is its number; its row has the rest (rows/code/code_row.h) */
    EV_SIGNAL_REJECTED,
    EV_CHILD_STOPPED,        /* `session` is the child (run/cancels/stopping.h) */
    EV_CONTINUATION_DROPPED, /* by a kept cancel; `value` is the input of the next run */
    EV_COUNT,
};
/* "workflow-started" and so on. */
const char *event_name(uint8_t kind);

#endif
