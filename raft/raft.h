/* Raft consensus as a pure function: raft_step(raft, input) -> outputs.
 *
 * 1. The same inputs give the same outputs, bit for bit. No clock, randomness, I/O, thread or log
 *    line. Time arrives in every input; randomness is a generator seeded in the configuration.
 * 2. The core knows entries by (index, term, kind, size). Payloads stay with the host, which finds
 *    them by index when it encodes an append message or persists a range.
 * 3. The host carries out the outputs of one step in their order. Persisting is asynchronous: the
 *    host reports it with RAFT_IN_SYNCED, and the core itself holds back every vote and
 *    acknowledgement until what it promises is durable.
 * 4. PreVote and CheckQuorum are always on. Proposals are never forwarded.
 * 5. Who belongs changes while the cluster works (RAFT_IN_CHANGE): the configuration is an entry of
 *    the log, and the newest one there is in force, committed or not. The host stores no other
 *    copy than that of the last entry it has applied.
 * 6. Bytes from a peer are checked by raft_step: a message that no correct peer sends is dropped
 *    and counted, never asserted on.
 *
 * Source: Ongaro, "Consensus: Bridging Theory and Practice" (thesis), sections named below.
 */
#ifndef RAFT_RAFT_H
#define RAFT_RAFT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define RAFT_MEMBERS_MAX 9  /* in each set of a configuration */
#define RAFT_NODES_MAX   15 /* in all of its sets together */

typedef uint64_t raft_term;
typedef uint64_t raft_index; /* the first entry is 1; 0 is "before the log" */
typedef uint64_t raft_node;  /* 0 is "nobody" */

enum raft_role { RAFT_FOLLOWER, RAFT_PRE_CANDIDATE, RAFT_CANDIDATE, RAFT_LEADER };

enum raft_entry_kind { RAFT_ENTRY_NOOP = 1, RAFT_ENTRY_COMMAND = 2, RAFT_ENTRY_CONFIGURATION = 3 };

/* Who votes. While old_voter_count > 0 the configuration is joint: every quorum needs a majority of
 * both sets (thesis 4.3). Learners are replicated to and never counted. */
struct raft_configuration {
    raft_node voters[RAFT_MEMBERS_MAX];
    raft_node old_voters[RAFT_MEMBERS_MAX];
    raft_node learners[RAFT_MEMBERS_MAX];
    uint8_t voter_count, old_voter_count, learner_count;
    uint64_t change; /* names the change that made it, for whoever asked for it */
};

/* A configuration and the entry that holds it; 0: the cluster began with it. */
struct raft_configured {
    raft_index index;
    struct raft_configuration configuration;
};

struct raft_entry {
    raft_term term;
    uint32_t bytes; /* size of the payload, for windows and limits */
    uint8_t kind;   /* enum raft_entry_kind */
    /* What an entry of kind configuration says. The host fills it in where it hands entries to the
     * core, from their payloads; borrowed for the call. NULL in what the core hands out. */
    const struct raft_configuration *configuration;
};

/* A lower bound of one node's log: the entry (index, term) is committed, and the node has had it on
 * its disk. A correct node never loses it, so the bound is true whichever node reports it. */
struct raft_bound {
    raft_node node;
    raft_index index;
    raft_term term;
};

struct raft_bounds {
    struct raft_bound at[RAFT_NODES_MAX];
    size_t count;
};

/* The state of a node whose log was found to be older than what it had acknowledged. */
enum raft_rollback {
    RAFT_ROLLBACK_NONE,
    RAFT_ROLLBACK_WAITING,   /* non-voting, until a leader refills it or all voters have answered */
    RAFT_ROLLBACK_PROBATION, /* no leader was elected without it, so it votes for the best log */
    RAFT_ROLLBACK_STRANDED,  /* waiting, and the answers of all voters do not allow a probation */
};

struct raft_options {
    raft_node self;
    /* With which the cluster began. Without members: this node joins, and learns from the log who
     * it belongs to. */
    struct raft_configuration configuration;
    uint64_t seed;                    /* of the election jitter; different on every node */
    uint32_t heartbeat_ms;            /* 50 */
    uint32_t election_timeout_ms_min; /* 300: drawn afresh from [min, max] each time */
    uint32_t election_timeout_ms_max; /* 600 */
    /* Keeps a long election timeout from delaying a node that has just started, and so has no
     * leader to be patient with: its first campaign begins after one to two times this, and it asks
     * for terms this often while its vote is withheld. 0, or anything longer: the election
     * timeout. */
    uint32_t start_retry_ms;
    uint32_t append_bytes_max; /* payload bytes in an append message; one entry always fits */
    uint32_t append_entries_max;
    uint32_t window_messages_max; /* in flight to one follower in replicate state */
    uint32_t window_bytes_max;
    uint64_t uncommitted_bytes_max; /* RAFT_FULL past it; one proposal is always admitted */
};

/* What survived the last life of this node, as the log's recovery found it. Where a snapshot was
 * put into the place of what the log lacked, the log begins behind it. */
struct raft_restored {
    raft_term term;
    raft_node vote;
    raft_index base_index; /* the entry before the first one kept; 0 for a whole log */
    raft_term base_term;
    const struct raft_entry *entries; /* entries[0] is base_index + 1; borrowed for the call */
    size_t entry_count;
    raft_index commit_index; /* known committed: the store's flushed index; base_index or more */
    /* The newest configuration that lies in (or before) the log no later than commit_index; later
     * ones are taken from the entries. NULL: that of the options. */
    const struct raft_configured *configured;
    bool is_vote_withheld; /* the log lost its end: no vote and no acknowledgement until
                                   RAFT_IN_READMIT (architecture: durability) */
    bool is_rolled_back;   /* ... since RAFT_OUT_ROLLED_BACK, and not for a lost log */
    bool needs_vouch;      /* ... until RAFT_IN_VOUCH at least, unless a leader readmits the node */
    const struct raft_bounds *bounds; /* an earlier raft_bounds(); NULL: none */
};

enum raft_message_kind {
    RAFT_MSG_PRE_VOTE = 1,
    RAFT_MSG_PRE_VOTE_REPLY,
    RAFT_MSG_VOTE,
    RAFT_MSG_VOTE_REPLY,
    RAFT_MSG_APPEND, /* with no entries it is the heartbeat */
    RAFT_MSG_APPEND_REPLY,
    RAFT_MSG_TRANSFER, /* the leader asks the receiver to campaign at once (thesis 3.10) */
};

/* One message between two nodes. Which fields mean something depends on kind. */
struct raft_message {
    uint8_t kind; /* enum raft_message_kind */
    raft_node from, to;
    raft_term term; /* the sender's; in a pre-vote the term it would campaign in */
    /* votes: the candidate's last entry. append: the entry before the first one sent. transfer:
     * the leader's last entry. pre-vote reply: the sender's last durable entry, or 0. */
    raft_index previous_index;
    raft_term previous_term;
    /* append */
    raft_index commit_index;
    const struct raft_entry *entries; /* entries[0] is previous_index + 1; borrowed */
    size_t entry_count;
    uint64_t round; /* read round and liveness: rises, echoed by the reply (thesis 6.4) */
    /* replies */
    bool is_rejected;
    raft_index match_index; /* append accepted: durable on the follower up to here. append: as far
                               as the leader knows that; hint_term is the term there, or 0 */
    raft_index hint_index;  /* append rejected: retry with previous_index at most this ... */
    raft_term hint_term;    /* ... the follower's term there (conflict-term backtracking) */
    bool is_withheld;       /* append: the sender's vote is withheld. What it acknowledged before
                               is void; match_index is 0; hint_index of an accepted append is how
                               far it has been filled */
    /* votes and pre-votes: the newest configuration that the sender knows to be committed. Their
     * replies: it knows who belongs as of this index, and whether the receiver does not. */
    raft_index configuration_index;
    bool is_removed;
    bool is_transfer;       /* vote: the leader itself asked for it */
    uint64_t voters_digest; /* pre-vote reply: of the sender's voters; 0: not known */
    /* The sender's raft_bounds(), which its host adds; borrowed. NULL in outputs. */
    const struct raft_bounds *bounds;
};

/* A node whose vote is withheld asks the voters for their terms and logs at least this often. A
 * host must let it reach them for longer than that before it vouches. */
enum { RAFT_ASK_MS_MAX = 1000 };

enum raft_input_kind {
    RAFT_IN_TICK,      /* time has passed; send one at raft_deadline() */
    RAFT_IN_MESSAGE,   /* message: from a peer, already decoded */
    RAFT_IN_PROPOSE,   /* entries: to append; leaders only */
    RAFT_IN_READ,      /* begin a read round; leaders only */
    RAFT_IN_SYNCED,    /* synced: what RAFT_OUT_PERSIST handed out up to this one is durable */
    RAFT_IN_CUT,       /* index: the host has cut its log up to here; forget those entries */
    RAFT_IN_PEER_LOST, /* node: the connection to it broke and a new one fails. Only a hint, which
                          may be wrong: of the leader it brings the campaign forward, else it does
                          nothing */
    RAFT_IN_READMIT, /* index: a node whose vote was withheld may take part again, once every other
                        voter has told its term (they are asked), and a leader of a term no lower
                        has filled its log up to here and up to a commit of that term, durably.
                        Messages from before the loss must not be delivered, neither from this node
                        nor to it. A node that knows of no other voter (raft_configuration) is back
                        at once: say it there only if none can have joined in what was lost */
    RAFT_IN_VOUCH,   /* the vote was withheld because another process might have it, and the host
                        knows now that none has. It is back at once, but only for a log as recent
                        as those of the voters that have answered, this node's own included */
    RAFT_IN_CHANGE, /* configuration: who shall vote and learn from now on; leaders only. One change
                       at a time. Where it changes who votes, the entry is joint, and a second one
                       follows by itself when it is committed. A voter is made of a learner that has
                       caught up; it never becomes a learner again, and an id never comes back */
    RAFT_IN_TRANSFER,  /* node: shall lead instead, within the longest election timeout; 0: whoever
                         has most of the log; leaders only */
    RAFT_IN_RESIGN,    /* this node shall not lead any more: a leader steps down at once, and asks
                         who has the whole log to campaign. It follows and votes as before; only a
                         new core leads again */
    RAFT_IN_STEP_DOWN, /* a leader becomes a follower, and may campaign again */
};

/* Names one RAFT_OUT_PERSIST. A late report of an entry that was overwritten since then counts for
 * nothing: the entry at `index` must still have `index_term`, and `term` must still be the term
 * (the write of a new term names the whole log again). */
struct raft_synced {
    raft_term term; /* of the hard state that was written */
    raft_node vote;
    raft_index index; /* last entry of the log when it was handed out, by this persist or earlier */
    raft_term index_term;
};

struct raft_input {
    enum raft_input_kind kind;
    uint64_t now_ms; /* the host's monotonic clock; never runs back */
    union {
        struct raft_message message;
        struct {
            const struct raft_entry *entries; /* the terms are filled in by the core */
            size_t entry_count;
        } propose;
        struct raft_synced synced;
        raft_index index;
        raft_node node;
        const struct raft_configuration *configuration; /* without old voters; borrowed */
    };
};

enum raft_output_kind {
    RAFT_OUT_PERSIST,   /* append to the log: hard state and entries; then report RAFT_IN_SYNCED */
    RAFT_OUT_SEND,      /* message; the host adds the payloads of entries, by index */
    RAFT_OUT_COMMITTED, /* index: everything up to it is committed; rises */
    RAFT_OUT_ROLE,      /* role, term or leader changed; before anything done in the new role */
    RAFT_OUT_READ_STARTED,   /* read.round for this RAFT_IN_READ */
    RAFT_OUT_READ_CONFIRMED, /* read.round and every earlier round: this node led when they began */
    RAFT_OUT_READMITTED,     /* the withheld vote is back */
    RAFT_OUT_ROLLED_BACK, /* the vote is withheld from now on; persist that before what follows */
};

struct raft_persist {
    raft_term term;
    raft_node vote;
    bool has_hard_state;       /* term or vote differ from the last persist */
    raft_index truncate_index; /* drop entries from here on first; 0: nothing */
    raft_index first_index;    /* entries to write: first..last; first > last: none */
    raft_index last_index;
    struct raft_synced token; /* give it back in RAFT_IN_SYNCED */
};

struct raft_output {
    enum raft_output_kind kind;
    union {
        struct raft_persist persist;
        struct raft_message message; /* entries borrowed from the core until the next raft_step */
        raft_index index;
        struct {
            enum raft_role role;
            raft_term term;
            raft_node leader; /* 0: nobody known */
        } role;
        struct {
            uint64_t round;
            raft_index index; /* commit index that a read of this round must have applied; of a
                                 confirmation, the present one, no less than of any round in it */
        } read;
    };
};

/* Borrowed from the core until the next raft_step on it. */
struct raft_outputs {
    const struct raft_output *output;
    size_t count;
};

enum raft_error {
    RAFT_OK = 0,
    RAFT_NOT_LEADER,    /* proposals and reads; nothing happened */
    RAFT_NOT_READY,     /* read: no entry of this term is committed yet; nothing happened */
    RAFT_FULL,          /* uncommitted_bytes_max is reached; nothing happened */
    RAFT_DROPPED,       /* a message no correct peer sends, or the answer of a node that has left
                           since it was asked; nothing happened */
    RAFT_LEADER_BEHIND, /* append: its sender lacks entries that are committed here, or has others
                           in their place; nothing happened. Of a real leader it means that a
                           majority has lost its data */
    RAFT_NO_MEMORY,
    /* Membership and transfer; nothing happened. */
    RAFT_TRANSFERRING,  /* proposals too: leadership is being handed over; soon another node leads,
                           or this one takes proposals again */
    RAFT_CHANGING,      /* another change is under way */
    RAFT_UNCHANGED,     /* it is so already, and the change has no number of its own */
    RAFT_NOT_CAUGHT_UP, /* a node may vote once it is a learner that has caught up */
    RAFT_INVALID,       /* no such configuration, or no such member */
};

struct raft;

/* A follower with no leader. NULL: no memory, or options that contradict each other. */
struct raft *raft_new(const struct raft_options *options, const struct raft_restored *restored,
                      uint64_t now_ms);
void raft_free(struct raft *raft);
/* An independent copy in the same state; for checkers that walk through states. */
struct raft *raft_clone(const struct raft *raft);
/* A 64-bit digest of the whole state; equal states have equal digests. For checkers. */
uint64_t raft_digest(const struct raft *raft);

/* Take one input. outputs_out is set in every case, to none on an error. A proposal's entries get
 * the indexes raft_last_index() + 1 and on; its RAFT_OUT_PERSIST and RAFT_OUT_SENDs are in the
 * outputs. */
enum raft_error raft_step(struct raft *raft, const struct raft_input *input,
                          struct raft_outputs *outputs_out);

/* When the next RAFT_IN_TICK is due, on the clock of now_ms. Later is safe, only slower. */
uint64_t raft_deadline(const struct raft *raft);

enum raft_role raft_role(const struct raft *raft);
raft_term raft_current_term(const struct raft *raft);
raft_node raft_leader(const struct raft *raft); /* for tests */
raft_index raft_last_index(const struct raft *raft);
raft_index raft_first_index(const struct raft *raft); /* first entry kept, or last + 1; for tests */
raft_index raft_commit_index(const struct raft *raft);
raft_index raft_stable_index(const struct raft *raft); /* durable on this node */
/* Term of the entry at index; 0 when it is not kept and is not the base. */
raft_term raft_term_at(const struct raft *raft, raft_index index);
/* Payload bytes of the entries first..last, which are kept. Looks at each. */
uint64_t raft_entry_bytes(const struct raft *raft, raft_index first, raft_index last);
/* The lowest index that every voter and learner is known to hold; leaders only, else 0. Falls to 0
 * when a member tells that its vote is withheld. For tests. */
raft_index raft_match_index_min(const struct raft *raft);
/* The newest configuration in the log, committed or not: the one in force. After a RAFT_OUT_PERSIST
 * with an entry of kind configuration that this node has not been sent it is what that entry says,
 * from which the host makes its payload. */
const struct raft_configured *raft_configuration(const struct raft *raft);
/* A committed configuration is without this node, which had belonged: it is to stop. */
bool raft_is_removed(const struct raft *raft);
/* Returns the voter whose log a candidate must match to get this node's vote, if this node's own
 * log is older; otherwise 0. See RAFT_IN_VOUCH. */
raft_node raft_awaited_voter(const struct raft *raft);
enum raft_rollback raft_rollback(const struct raft *raft);
/* The best known bounds of the members. The host stores them, and adds them to messages. */
void raft_bounds(const struct raft *raft, struct raft_bounds *bounds_out);
/* Rises whenever a bound does. */
uint64_t raft_bounds_version(const struct raft *raft);
/* Leadership is being handed to this node; 0: it is not. Proposals are refused meanwhile. */
raft_node raft_transferee(const struct raft *raft);
/* This node leads because the leader before it handed that over. */
bool raft_was_transferred(const struct raft *raft);
/* What is known of one member, for status pages. False: not a leader, or no such member. */
struct raft_progress {
    raft_index match_index, next_index;
    bool is_replicating;      /* else probing */
    uint64_t in_flight_bytes; /* payloads sent and not acknowledged; replicating */
    uint64_t last_heard_ms;
    uint64_t accepted_ms; /* when it last acknowledged new entries, or all that are committed */
    uint64_t current_ms;  /* it has what was committed by then; never before this node led it */
    bool is_caught_up;    /* as of the last heartbeat; a learner may trail by an election timeout */
    bool wants_snapshot;  /* it needs entries that have been cut here */
    bool is_withheld;     /* its log has lost its end, as it said last */
};
bool raft_progress_of(const struct raft *raft, raft_node node, struct raft_progress *progress_out);

/* Majorities, for whoever asks more of them than the core does. */
uint32_t raft_quorum_least(const struct raft *raft); /* no quorum has fewer members */
struct raft_reached {
    raft_node node;
    uint64_t value;
};
/* The largest value that every member of some quorum has reached; who is not named has reached 0,
 * strangers and learners do not count. */
uint64_t raft_quorum_reach(const struct raft *raft, const struct raft_reached *reached,
                           size_t count);

/* Assert every invariant of the state. Cheap enough for each step of a simulation. */
void raft_check(const struct raft *raft);

#endif
