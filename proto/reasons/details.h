/* The fixed values of a history event's `detail`.
 *
 * The replay, the statistics, the console and users' programs decide by these values. Histories and
 * archives store them, so a value never changes. Any other detail is data or prose, such as an ID,
 * the name of a case or an operator's reason. It can equal one of these values by chance, so check
 * the type of the event too.
 *
 * scripts/generate copies the values to the console. */
#ifndef PAWL_PROTO_REASONS_DETAILS_H
#define PAWL_PROTO_REASONS_DETAILS_H

/* step-scheduled */
#define DETAIL_COMPENSATION "undo"

/* step-abandoned */
#define DETAIL_OUTCOME_UNKNOWN "outcome unknown"

/* step-returned */
#define DETAIL_DECLINED      "the worker needs a newer SDK"
#define DETAIL_OTHER_RUNTIME "the worker has another runtime"

/* report-rejected */
#define DETAIL_REPORT_STALE     "stale"
#define DETAIL_REPORT_STOPPED   "stopped"
#define DETAIL_REPORT_UNSTARTED "unstarted"

/* task-completed: the built-in call */
#define DETAIL_ATTRIBUTES "pawl.attributes"
#define DETAIL_PEOPLE     "pawl.people"
#define DETAIL_SETTLE     "pawl.settle"

/* task-faulted */
#define DETAIL_EXIT "exit"

/* timer-fired: what has expired */
#define DETAIL_TIMER_WAIT         "wait"
#define DETAIL_TIMER_RETRY        "retry"
#define DETAIL_TIMER_GATHER       "gather"
#define DETAIL_TIMER_TIMEOUT      "timeout"
#define DETAIL_TIMER_TRY_ATTEMPT  "attempt-timeout"
#define DETAIL_TIMER_STEP_ATTEMPT "attempt-expired"
#define DETAIL_TIMER_BREAKER      "breaker-open"
#define DETAIL_TIMER_LIMIT_KEY    "limit-key"
#define DETAIL_TIMER_DRAIN        "drain"
#define DETAIL_TIMER_WAKE         "wake"
#define DETAIL_TIMER_CHILD_STOP   "child-stop"

/* child-stopped */
#define DETAIL_COMPENSATION_KEPT "compensation kept"

/* drain-started: what follows the drain */
#define DETAIL_DRAIN_CANCEL  "cancel"
#define DETAIL_DRAIN_FAILURE "failure"
#define DETAIL_DRAIN_CATCH   "catch"
#define DETAIL_DRAIN_RETRY   "retry" /* tells a replay that the error was not final */
#define DETAIL_DRAIN_WINNER  "winner"
#define DETAIL_DRAIN_END     "end"

/* The event that finishes a run */
#define DETAIL_UNKNOWN_OUTCOMES "unknown outcomes"

/* These follow a count and a space, as in "2 undone". */
#define DETAIL_COUNT_COMPENSATED "undone"    /* compensation-completed */
#define DETAIL_COUNT_COMMITTED   "committed" /* task-completed and step-completed */

#endif
