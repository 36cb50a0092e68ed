/* Mutants: known ways to get Raft wrong, chosen at run time, so that the tests can show that they
 * would notice. Compiled only into builds with PAWL_MUTANTS; elsewhere RAFT_MUTANT is a constant
 * false. */
#ifndef RAFT_MUTANT_H
#define RAFT_MUTANT_H

#include <stdbool.h>

#ifdef PAWL_MUTANTS
enum raft_mutant {
    RAFT_MUTANT_NONE,
    RAFT_MUTANT_COMMIT_PRIOR_TERM, /* entries of earlier terms are committed by counting */
    RAFT_MUTANT_COUNT_SELF_EARLY,  /* a leader counts itself before its own sync */
    RAFT_MUTANT_LATE_SYNC_COUNTS,  /* a sync report of an overwritten entry counts for its successor
                                    */
    RAFT_MUTANT_READ_EARLY,        /* reads before an entry of the leader's own term is committed */
    RAFT_MUTANT_READ_ROUND_REUSED, /* the answer to an earlier round confirms the present one */
    RAFT_MUTANT_VOTE_UNSYNCED,     /* a vote is sent before it is durable */
    RAFT_MUTANT_VOTE_OLDER_LOG,    /* a vote for a candidate with an older log */
    RAFT_MUTANT_VOTE_OF_EARLIER_TERM,    /* a vote counts in the campaigns of later terms */
    RAFT_MUTANT_STRANGER_IGNORED,        /* nobody listens to a leader that he has not heard of */
    RAFT_MUTANT_CHANGE_EARLY,            /* a change begins while the one before is open */
    RAFT_MUTANT_CONFIGURATION_KEPT,      /* one that the log has lost stays in force */
    RAFT_MUTANT_CONFIGURATION_FORGOTTEN, /* one that is not committed is lost by a restart */
    RAFT_MUTANT_CONFIGURATION_CUT,       /* one that lies before the log's first entry is */
    RAFT_MUTANT_JOINT_HALF,              /* in a joint configuration the new voters decide alone */
    RAFT_MUTANT_JOINT_LEFT_EARLY,        /* it is left before it is committed */
    RAFT_MUTANT_LEARNER_COUNTS,          /* in quorums */
    RAFT_MUTANT_LEAVER_LEADS,            /* for good, though it belongs no more */
    RAFT_MUTANT_REMOVED_CAMPAIGNS,       /* though it was told */
    RAFT_MUTANT_RESIGNED_CAMPAIGNS,      /* although it shall not lead */
    RAFT_MUTANT_TRANSFER_PROPOSES,       /* proposals are taken while leadership is handed over */
    RAFT_MUTANT_TRANSFER_LATE,           /* who is asked to take over does, whatever came since */
    RAFT_MUTANT_LEARNER_REFUSES_VOTE,    /* it may have become a voter and not heard of it */
    RAFT_MUTANT_PROBE_WAITED_FOR,        /* a probe that was lost pauses its follower for good */
    RAFT_MUTANT_WINDOW_BYTES_KEPT,       /* in flight, though the window was emptied */
    RAFT_MUTANT_WINDOW_LOST,             /* heartbeats do not find that it was */
    RAFT_MUTANT_UNCOMMITTED_KEPT,        /* bytes count as such after their commit */
    RAFT_MUTANT_ROLLBACK_IGNORED,        /* a node below its bound votes and counts */
    RAFT_MUTANT_BOUND_UNCOMMITTED,       /* a bound includes entries that may yet be truncated */
    RAFT_MUTANT_PROBATION_UNASKED,       /* it begins before every voter has answered */
};

/* Of every core in the process; for tests. */
void raft_mutant_set(enum raft_mutant mutant);
bool raft_mutant_is(enum raft_mutant mutant);

#define RAFT_MUTANT(name) raft_mutant_is(RAFT_MUTANT_##name)
#else
#define RAFT_MUTANT(name) false
#endif

#endif
