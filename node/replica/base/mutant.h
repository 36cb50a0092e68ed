/* Deliberate defects of the replica loop, chosen at run time, to prove that the tests find them.
 * Only in builds with PAWL_MUTANTS; elsewhere every one of them is the constant false. */
#ifndef PAWL_NODE_REPLICA_MUTANT_H
#define PAWL_NODE_REPLICA_MUTANT_H

enum node_mutant {
    NODE_MUTANT_NONE = 0,
    NODE_MUTANT_ANSWER_BEFORE_COMMIT,
    NODE_MUTANT_REJECT_WITHOUT_READ_ROUND,
    NODE_MUTANT_READ_WITHOUT_ROUND,
    NODE_MUTANT_QUERY_BEFORE_FLUSH,
    NODE_MUTANT_FEED_HIDES_MORE, /* a page from the store alone passes for the end of the feed */
    NODE_MUTANT_HEAD_KEPT_ON_STEP_DOWN,
    NODE_MUTANT_DECIDE_BEFORE_NOOP,
    NODE_MUTANT_ATTACHMENT_UNCHECKED,
    NODE_MUTANT_CUT_BEFORE_FLUSH,
    NODE_MUTANT_FLUSH_UNSYNCED,
    NODE_MUTANT_APPLY_SKIPS_INHERITED,
    NODE_MUTANT_CLOCK_FOLLOWS_WALL,
    NODE_MUTANT_CLOCK_COPY_RUNS_ON,  /* a follower's copy is only ever moved forward */
    NODE_MUTANT_CLOCK_HEARS_ANYBODY, /* clocks of learners, and of who has left, count as well */
    NODE_MUTANT_LARGE_IN_ONE_PIECE,  /* heartbeats wait behind large entries */
    NODE_MUTANT_CLOCK_BEGINS_LATE,   /* a leader decides before it has asked the wall clocks */
    NODE_MUTANT_WITHDRAWN_SLOT_FREED,
    NODE_MUTANT_MARK_BEFORE_ROWS, /* the store says that it has what the next flush will bring */
    NODE_MUTANT_LOG_BELOW_STORE,  /* a log that has lost its end goes on below what the store has */
    NODE_MUTANT_QUARANTINE_FOR_EVER, /* a damaged store is not replaced */
    NODE_MUTANT_SUMS_UNCOMPARED,
    NODE_MUTANT_DAMAGE_IGNORED,     /* a node leads on with a damaged store */
    NODE_MUTANT_STEPS_ASIDE_AGAIN,  /* for its disk's sake, however short a time it has led */
    NODE_MUTANT_SUCCESSOR_UNFIT,    /* leadership goes to a node that had better not have it */
    NODE_MUTANT_TRANSFER_UNLOOKED,  /* ... and to one that has not looked through its store */
    NODE_MUTANT_HAND_OVER_DECIDES,  /* a leader decides while it hands over */
    NODE_MUTANT_FILLED_IN_PART,     /* the store is switched before the last page */
    NODE_MUTANT_FILLED_FROM_OLDER,  /* a page may be older than the one before */
    NODE_MUTANT_FILLED_LOG_LET_GO,  /* the log is not held for who is filled */
    NODE_MUTANT_FILLED_LOG_KEPT,    /* ... and his own does not begin behind what he was given */
    NODE_MUTANT_FILLED_IS_SETTLED,  /* a deletion is left out although a page may have the row */
    NODE_MUTANT_ID_GIVEN_TWICE,     /* to who joins: that of a member that has left */
    NODE_MUTANT_MOVED_VOTES,        /* a node votes wherever it was started */
    NODE_MUTANT_LEVEL_OF_LEADER,    /* what it understands is taken for what all do */
    NODE_MUTANT_OUTDATED_IGNORED,   /* the version rises although an outdated member answers */
    NODE_MUTANT_READ_BY_ANYBODY,    /* reads need no right */
    NODE_MUTANT_SERVE_BY_ANYBODY,   /* nor does a worker */
    NODE_MUTANT_SESSION_OF_ANYBODY, /* who knows a session's id may speak for it */
    NODE_MUTANT_REVOKED_WORKS_ON,   /* a deleted credential keeps what it has attached */
    NODE_MUTANT_ACT_UNRECORDED,     /* what cannot be put on record at once is done all the same */
    NODE_MUTANT_TERMS_GO_ON,        /* those of a new cluster, from where a backup was made */
    NODE_MUTANT_SESSION_OUTLIVES,   /* the cluster in which it was handed steps */
    NODE_MUTANT_PLACE_OF_ANYBODY,   /* a backup goes on with what another cluster has */
    NODE_MUTANT_SILENT_WORKER_ASSIGNED,
    NODE_MUTANT_LEASE_ENDS_WITH_CONNECTION,
    NODE_MUTANT_LEASE_RENEWED_IN_PART,      /* by a new leader */
    NODE_MUTANT_REMOTE_HELD_IGNORED,        /* a poll returns steps that the worker holds */
    NODE_MUTANT_REMOTE_POLL_UNCONFIRMED,    /* a poll is answered without proof of leadership */
    NODE_MUTANT_REMOTE_GRACE_SHORT,         /* a new leader does not wait for a remote lease */
    NODE_MUTANT_REMOTE_INHERITED_UNSENT,    /* what an earlier leader sent counts as never sent */
    NODE_MUTANT_FOUNDING_SILENCE_CONFIRMS,  /* an unreachable member counts as empty */
    NODE_MUTANT_FOUNDING_NAME_UNCHECKED,    /* one node confirms for another's address */
    NODE_MUTANT_FILTER_SCAN_CUT_SHORT,      /* a filter is used after the first chunk */
    NODE_MUTANT_FOUNDING_FOUNDER_FORGOTTEN, /* a cluster that has moved does not call it */
    NODE_MUTANT_STANDBY_PROMOTED,
    NODE_MUTANT_STANDBY_NOT_INHERITED, /* by its replacement */
    NODE_MUTANT_RESUME_DISPATCHES_AT_ONCE,
    NODE_MUTANT_BOUNDS_ONLY_FROM_LEADER, /* elections do not carry them */
    NODE_MUTANT_BOUNDS_FORGOTTEN,        /* by a restart */
    NODE_MUTANT_ROLLBACK_FORGOTTEN,      /* by a restart during the refill */
};

#ifdef PAWL_MUTANTS
extern enum node_mutant node_mutant_chosen;
/* Of every node in the process; for tests. */
void node_mutant_set(enum node_mutant mutant);
#define NODE_MUTANT(name) (node_mutant_chosen == NODE_MUTANT_##name)
#else
#define NODE_MUTANT(name) 0
#endif

#endif
