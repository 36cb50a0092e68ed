/* Totals: what happened in one run, and in all of them: a fault that never struck proves nothing.
 */
#ifndef PAWL_SIM_TOTALS_H
#define PAWL_SIM_TOTALS_H

#include "tests/sim/plan.h"

#define TOTAL_FIGURES(X)                                                                           \
    X(COMMITS, "entries committed")                                                                \
    X(ELECTIONS, "elections")                                                                      \
    X(BOOTS, "boots")                                                                              \
    X(FLUSHES, "flushes")                                                                          \
    X(SCRUBS, "pieces of stores scrubbed")                                                         \
    X(LOADS, "loads")                                                                              \
    X(QUERIES, "queries")                                                                          \
    X(COMPUTATIONS, "computations")                                                                \
    X(FRAMES_LOST, "frames lost")                                                                  \
    X(PASSED_ON, "clients passed on to another node")                                              \
    X(CUTS_IN_APPEND, "power cuts in an append")                                                   \
    X(CUTS_IN_FLUSH, "power cuts in a flush")                                                      \
    X(FILES_LOST, "logs and stores lost")                                                          \
    X(STORES_ROTTEN, "stores whose rows changed or were lost")                                     \
    X(STORES_ASTRAY, "stores with a row too many")                                                 \
    X(QUARANTINES, "nodes in quarantine")                                                          \
    X(WITHOUT_STORE, "boots with a log alone")                                                     \
    X(CUTS_IN_START, "starts without them that were cut short")                                    \
    X(ENDS_BY_ERROR, "processes ended by a disk error")                                            \
    X(VOTES_WITHHELD, "boots with the vote withheld")                                              \
    X(ROLLBACKS, "nodes rolled back")                                                              \
    X(DOUBLE_ROLLBACKS, "times that two went back together")                                       \
    X(PROBATIONS, "probations")                                                                    \
    X(PAGES, "pages of rows staged")                                                               \
    X(NODES_FILLED, "nodes filled with pages")                                                     \
    X(STARTS, "starts acknowledged")                                                               \
    X(REPORTS, "reports acknowledged")                                                             \
    X(REPORTS_STALE, "reports refused as stale")                                                   \
    X(READS, "reads compared")                                                                     \
    X(EVENTS_FOLLOWED, "records followed")                                                         \
    X(EVENTS_MISSED, "records of deleted workflows missed")                                        \
    X(BACKUPS, "backups restored and compared")                                                    \
    X(RESTORATIONS, "clusters lost and restored")                                                  \
    X(BACKUPS_LATE, "backups whose entries were gone")                                             \
    X(UNKNOWN, "outcomes unknown")                                                                 \
    X(REJECTED, "requests rejected")                                                               \
    X(HANDOUTS, "steps handed out")                                                                \
    X(EXCHANGES, "requests of remote workers")                                                     \
    X(EXCHANGES_DISTURBED, "of those, dropped, delayed or doubled")                                \
    X(GATEWAY_DEATHS, "gateways killed")                                                           \
    X(EFFECTS, "effects in the ledger")                                                            \
    X(EFFECTS_NAMED, "unknown outcomes named")                                                     \
    X(NOTES, "of those, notes")                                                                    \
    X(NEEDLESS_CALLS, "needless calls of an operator")                                             \
    X(MISSED_LOSSES, "missed losses")                                                              \
    X(GIVEN_BACK, "steps given back")                                                              \
    X(RUNS_COMPLETED, "workflows completed")                                                       \
    X(RUNS_FAULTED, "workflows faulted")                                                           \
    X(RUNS_MENDED, "workflows that had failed and went on")                                        \
    X(INCIDENTS_RESOLVED, "incidents resolved by a person")                                        \
    X(RUNS_MIGRATED, "times that one came to another version")                                     \
    X(VERSIONS_DELETED, "versions deleted")                                                        \
    X(WITHDRAWALS, "versions withdrawn or restored")                                               \
    X(MACHINES_FROZEN, "machines frozen")                                                          \
    X(MACHINES_CUT_OFF, "machines cut off")                                                        \
    X(RULED_OUT, "steps settled by their workers")                                                 \
    X(SETTLEMENTS, "steps settled")                                                                \
    X(EXITS, "requests withdrawn by an exit")                                                      \
    X(JOBS_FAILED, "errors that a job may fail with")                                              \
    X(FAMILIES_DELETED, "runs deleted with children")                                              \
    X(REASSIGNMENTS, "human tasks reassigned")                                                     \
    X(TASK_RELEASES, "human tasks released")                                                       \
    X(DECISIONS, "human tasks decided")                                                            \
    X(LARGE_VALUES, "large values read back")                                                      \
    X(LARGE_STEPS, "steps with a large value")                                                     \
    X(SET_ASIDE, "of those, set aside")                                                            \
    X(PAGED_UNDOS, "compensations of a run with pages")                                            \
    X(BACKLOG_SIGNALS, "signals consumed from a backlog")                                          \
    X(RECEIPTS, "receipts returned")                                                               \
    X(QUOTA_STARTS, "workflows begun under a quota")                                               \
    X(BUDGET_EVENTS, "events published under a small budget")                                      \
    X(BUDGET_RESERVE, "events emitted into its reserve")                                           \
    X(QUOTA_REFUSALS, "requests refused for a quota")                                              \
    X(BATCHED, "things done that were asked of many")                                              \
    X(RUNS_FORKED, "that have the past of another one")                                            \
    X(SCHEDULED, "that have begun by themselves")                                                  \
    X(CHILDREN, "that another workflow has started")                                               \
    X(GATED, "times that a step left by a gate")                                                   \
    X(PREFERRED, "steps that left before others by their priority")                                \
    X(SHED, "steps that did not wait for a breaker")                                               \
    X(LIMITS_SET, "limits set, paused, resumed or removed")                                        \
    X(EVENTS_PUBLISHED, "events and signals acknowledged")                                         \
    X(EVENTS_TAKEN, "events that workflows took")                                                  \
    X(PAGED, "steps of functions with pages")                                                      \
    X(EVENTS_OWED, "events that stayed for somebody")                                              \
    X(EVENTS_BEGAN, "workflows that events began")                                                 \
    X(RUNS_FORGOTTEN, "workflows deleted")                                                         \
    X(UNDONE, "compensations recorded")                                                            \
    X(TIMERS, "timers fired")                                                                      \
    X(NODES_JOINED, "nodes joined")                                                                \
    X(STRANGERS, "frames of nodes that nobody had told of")                                        \
    X(NODES_REMOVED, "nodes removed")                                                              \
    X(NODES_LOST, "nodes lost for ever")                                                           \
    X(STANDBYS, "learners that became standbys")                                                   \
    X(NODES_MOVED, "nodes that came back at another address")                                      \
    X(TRANSFERS, "transfers of leadership that were asked for")                                    \
    X(DRAINS, "nodes drained or resumed")                                                          \
    X(WORKERS_DRAINED, "times that workers were drained or resumed")                               \
    X(DISKS_ILL, "disks of leaders that filled up or stood still")                                 \
    X(ENDS_IN_ORDER, "nodes ended in good order")                                                  \
    X(GUESTS_SERVED, "workflows started by guests")                                                \
    X(GUESTS_REFUSED, "guests refused")                                                            \
    X(REMOTE_CHECKPOINTS, "checkpoints through gateways")                                          \
    X(REMOTE_OUTCOMES, "outcomes through gateways")                                                \
    X(VIRTUAL_SECONDS, "virtual seconds")

enum total_figure {
#define TOTAL_FIGURE(name, text) TOTAL_##name,
    TOTAL_FIGURES(TOTAL_FIGURE)
#undef TOTAL_FIGURE
        TOTAL_COUNT
};

struct totals {
    uint64_t figures[TOTAL_COUNT];
    uint64_t faults[FAULT_KIND_COUNT];
    uint64_t runs_with[FAULT_KIND_COUNT]; /* of a sum of runs */
    uint64_t workloads[WORKLOAD_COUNT];   /* runs that had each */
    uint64_t run_count;
};

static inline void totals_count(struct totals *totals, enum total_figure figure)
{
    totals->figures[figure]++;
}
static inline void totals_fault(struct totals *totals, enum fault_kind kind)
{
    totals->faults[kind]++;
}
void totals_add(struct totals *sum, const struct totals *run);
void totals_print(const struct totals *sum);
/* A kind of fault that struck in fewer than 5 % of the runs, or -1. */
int totals_rare_fault(const struct totals *sum);

#endif
