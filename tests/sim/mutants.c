#include "tests/sim/mutants.h"

#include <stdio.h>
#include <string.h>

#ifdef PAWL_MUTANTS
#include "client/core/mutant.h"
#include "node/log/mutant.h"
#include "node/replica/base/mutant.h"
#include "raft/mutant.h"
#include "workflow/rows/mutant.h"

static void set_raft(int number)
{
    raft_mutant_set((enum raft_mutant)number);
}

static void set_node(int number)
{
    node_mutant_set((enum node_mutant)number);
}

static void set_client(int number)
{
    client_mutant_set((enum client_mutant)number);
}

static void set_wal(int number)
{
    wal_mutant_set((enum wal_mutant)number);
}

static void set_workflow(int number)
{
    wf_mutant = (enum wf_mutant)number;
}

/* Those that a whole cluster shows. Others are hidden by a second guard behind the first, or want
 * an accident too rare to wait for; the tests of their rooms find them. */
static const struct mutant {
    const char *name;
    void (*set)(int number);
    int number;
} mutants[] = {
#define RAFT(name)                                                                                 \
    {                                                                                              \
        "raft." #name, set_raft, RAFT_MUTANT_##name                                                \
    }
#define NODE(name)                                                                                 \
    {                                                                                              \
        "node." #name, set_node, NODE_MUTANT_##name                                                \
    }
#define CLIENT(name)                                                                               \
    {                                                                                              \
        "client." #name, set_client, CLIENT_MUTANT_##name                                          \
    }
#define WAL(name)                                                                                  \
    {                                                                                              \
        "wal." #name, set_wal, WAL_MUTANT_##name                                                   \
    }
#define WORKFLOW(name)                                                                             \
    {                                                                                              \
        "workflow." #name, set_workflow, WF_MUTANT_##name                                          \
    }
    RAFT(COUNT_SELF_EARLY),
    RAFT(VOTE_UNSYNCED),
    RAFT(VOTE_OLDER_LOG),
    RAFT(ROLLBACK_IGNORED),
    RAFT(BOUND_UNCOMMITTED),
    RAFT(PROBATION_UNASKED),
    NODE(BOUNDS_ONLY_FROM_LEADER),
    NODE(BOUNDS_FORGOTTEN),
    NODE(ROLLBACK_FORGOTTEN),
    NODE(ANSWER_BEFORE_COMMIT),
    NODE(REJECT_WITHOUT_READ_ROUND),
    NODE(READ_WITHOUT_ROUND),
    NODE(QUERY_BEFORE_FLUSH),
    NODE(FEED_HIDES_MORE),
    NODE(HEAD_KEPT_ON_STEP_DOWN),
    NODE(DECIDE_BEFORE_NOOP),
    NODE(CUT_BEFORE_FLUSH),
    NODE(FLUSH_UNSYNCED),
    NODE(MARK_BEFORE_ROWS),
    NODE(LOG_BELOW_STORE),
    NODE(APPLY_SKIPS_INHERITED),
    NODE(CLOCK_FOLLOWS_WALL),
    NODE(CLOCK_BEGINS_LATE),
    NODE(CLOCK_HEARS_ANYBODY),
    NODE(FILLED_IN_PART),
    NODE(FILLED_IS_SETTLED),
    NODE(FILLED_LOG_KEPT),
    NODE(WITHDRAWN_SLOT_FREED),
    NODE(HAND_OVER_DECIDES),
    NODE(STEPS_ASIDE_AGAIN),
    NODE(SUCCESSOR_UNFIT),
    NODE(TRANSFER_UNLOOKED),
    NODE(ID_GIVEN_TWICE),
    NODE(STANDBY_PROMOTED),
    NODE(STANDBY_NOT_INHERITED),
    NODE(MOVED_VOTES),
    NODE(DAMAGE_IGNORED),
    NODE(SUMS_UNCOMPARED),
    NODE(LEVEL_OF_LEADER),
    NODE(OUTDATED_IGNORED),
    NODE(QUARANTINE_FOR_EVER),
    CLIENT(LEASE_IGNORED),
    NODE(LARGE_IN_ONE_PIECE),
    WAL(SYNC_SKIPPED),
    WAL(SYNC_ERROR_IGNORED),
    WAL(BODY_UNCHECKED),
    WAL(HARD_STATE_UNCARRIED),
    WAL(ROLL_UNSYNCED),
    WAL(LOSS_FORGOTTEN),
    WORKFLOW(FENCE_UNCHECKED),
    WORKFLOW(REQUEST_FORGOTTEN),
    WORKFLOW(STEP_HANDED_OUT_TWICE),
    WORKFLOW(UNDO_FORWARD),
    WORKFLOW(NAMESPACE_IGNORED),
    WORKFLOW(ATTEMPT_FORGOTTEN),
    WORKFLOW(ROUND_UNNAMED),
    WORKFLOW(NAMES_LOST),
    WORKFLOW(RIGHTS_UNCHECKED),
    WORKFLOW(NAMESPACE_UNCHECKED),
    WORKFLOW(INCIDENT_UNNAMED),
    WORKFLOW(INCIDENT_UNTOLD),
    WORKFLOW(ONE_CAUSE_LISTED),
    WORKFLOW(GAP_UNTOLD),
    WORKFLOW(CHILD_ORPHANED),
    WORKFLOW(CHILD_KEPT),
    WORKFLOW(CHUNKS_UNCHECKED),
    WORKFLOW(CHUNK_LEFT),
    WORKFLOW(CLAIM_KEPT),
    WORKFLOW(CHILD_UNHELD),
    WORKFLOW(LARGE_TO_ANYBODY),
    WORKFLOW(PAGED_CANCEL_LOST),
    WORKFLOW(EVENT_REPEATED),
    WORKFLOW(EVENT_MISSED),
    WORKFLOW(EVENT_UNTOLD),
    WORKFLOW(EVENT_UNOWED),
    WORKFLOW(PRIORITY_PASSED),
    WORKFLOW(RATE_PASSED),
    WORKFLOW(RATE_BURSTS),
    WORKFLOW(UNDO_PAGE_EARLY),
    WORKFLOW(UNDO_PAGE_LOST),
    WORKFLOW(UNDO_ROW_LEFT),
    WORKFLOW(BACKLOG_OVERTAKEN),
    WORKFLOW(BACKLOG_LOST),
    WORKFLOW(BACKLOG_ROW_LEFT),
    WORKFLOW(TURN_UNPAID),
    WORKFLOW(SHED_ONCE),
    WORKFLOW(GATE_UNTOLD),
    WORKFLOW(GATE_PASSED),
    WORKFLOW(EVENT_WAITS_ON),
    WORKFLOW(BATCH_UNGUARDED),
    WORKFLOW(QUEUE_OVERTAKEN),
    WORKFLOW(DELAY_CUT_SHORT),
    WORKFLOW(SLOT_UNCOUNTED),
    WORKFLOW(SLOT_UNAWAITED),
    WORKFLOW(REVOKED_LEAVES_GATE),
    WORKFLOW(REVOKED_FREES_SLOT),
    WORKFLOW(REVOKED_FREES_ID),
    WORKFLOW(DETACHED_OFFERED),
    WORKFLOW(INBOX_ROW_LEFT),
    WORKFLOW(QUOTA_PASSED),
    WORKFLOW(BUDGET_PASSED),
    WORKFLOW(BUDGET_LEAKED),
    WORKFLOW(RANGE_LEFT_OPEN),
    WORKFLOW(CHECKPOINT_UNFENCED),
    WORKFLOW(CHECKPOINT_LEFT),
    WORKFLOW(CENSUS_STALE),
    WORKFLOW(GATHER_QUIET_UNRENEWED),
    WORKFLOW(TIMESTAMP_ROUNDED),
    WORKFLOW(ATTRIBUTE_CHANGE_LOST),
    WORKFLOW(ARGUMENTS_UNRECORDED),
    WORKFLOW(MOVE_KEEPS_KEYS),
    WORKFLOW(CAPTURE_DROPPED),
    WORKFLOW(CAPTURE_NEEDS_RESULT),
    WORKFLOW(SPELLING_COMPARED),
    WORKFLOW(SPELLING_ALIAS_LOST),
    WORKFLOW(SIGNAL_NOT_FORWARDED),
    WORKFLOW(SIGNAL_REDELIVERED),
    WORKFLOW(ERASE_STALE_SCAN),
    WORKFLOW(ERASE_CHILD_LEFT),
    WORKFLOW(ERASE_RECEIPT),
    WORKFLOW(STEP_NOT_RETRIED),
    WORKFLOW(ERROR_NOT_STOPPED),
    WORKFLOW(SCOPE_NOT_DRAINED),
    WORKFLOW(OUTCOME_UNNAMED),
    NODE(ACT_UNRECORDED),
    NODE(TERMS_GO_ON),
    NODE(SESSION_OUTLIVES),
    NODE(PLACE_OF_ANYBODY),
    NODE(READ_BY_ANYBODY),
    NODE(REVOKED_WORKS_ON),
    NODE(REMOTE_HELD_IGNORED),
    NODE(REMOTE_GRACE_SHORT),
    NODE(SILENT_WORKER_ASSIGNED),
    NODE(LEASE_ENDS_WITH_CONNECTION),
    NODE(LEASE_RENEWED_IN_PART),
    NODE(REMOTE_INHERITED_UNSENT),
    NODE(FOUNDING_SILENCE_CONFIRMS),
    NODE(FOUNDING_NAME_UNCHECKED),
    NODE(FOUNDING_FOUNDER_FORGOTTEN),
    NODE(FILTER_SCAN_CUT_SHORT),
    NODE(RESUME_DISPATCHES_AT_ONCE),
};
static const size_t mutant_count = sizeof mutants / sizeof mutants[0];

bool mutants_choose(const char *name)
{
    for (size_t i = 0; i < mutant_count; i++)
        if (strcmp(mutants[i].name, name) == 0) {
            mutants[i].set(mutants[i].number);
            return true;
        }
    return false;
}

void mutants_print(void)
{
    for (size_t i = 0; i < mutant_count; i++)
        puts(mutants[i].name);
}
#else
bool mutants_choose(const char *name)
{
    (void)name;
    return false;
}

void mutants_print(void)
{
    puts("none in this build");
}
#endif
