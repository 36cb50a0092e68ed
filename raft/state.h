/* State: the whole of one core, and the functions that the files of this room share.
 *
 * 1. hard is the present term and vote; handed is what the host was last told to write; durable
 *    is what it has reported as written. Each is at or behind the one before.
 * 2. stable_index is durable in this log as it now is: cutting the log's end lowers it.
 * 3. The fields under a role mean something only in that role, those under "this term" only
 *    while the term lasts.
 * 4. A function that may refuse does so before it changes anything.
 * 5. The functions below stand in the order in which they may use each other: a file calls only
 *    what comes before it.
 */
#ifndef RAFT_STATE_H
#define RAFT_STATE_H

#include "raft/log.h"
#include "raft/peer.h"
#include "raft/prng.h"
#include "raft/quorum.h"
#include "raft/raft.h"

/* Terms and indexes past this are no honest peer's: it leaves room to add without overflow. */
#define RAFT_NUMBER_MAX (UINT64_C(1) << 62)
/* The most by which one message may raise the term. A term near RAFT_NUMBER_MAX would be the last
 * one, and its cluster would never elect again. A new node has to reach the term of a restored
 * cluster, which is a Unix time in milliseconds. */
#define RAFT_TERM_RAISE_MAX (UINT64_C(1) << 44)
/* Appends to one peer in one step; the answers to them fetch the rest. */
#define RAFT_APPENDS_PER_STEP 16

struct raft_hard {
    raft_term term;
    raft_node vote;
};

/* What the present step has said. The entries of appends are filled in when the step ends. */
struct raft_outbox {
    struct raft_output *outputs;
    size_t count;
    size_t capacity; /* enough for any step, from the start */
    struct raft_entry *entries;
    size_t entry_count; /* that the appends so far need */
    size_t entry_capacity;
};

struct raft {
    struct raft_options options;
    struct raft_configured latest;  /* the newest in the log, which is in force */
    struct raft_configured settled; /* the newest known to be committed; latest falls back to it */
    raft_index removed_index;       /* 0, or a committed configuration without this node */
    struct raft_members members;    /* of both */
    uint32_t self;                  /* slot; also where it is no member */
    struct raft_prng prng;
    struct raft_log log;
    struct raft_outbox outbox;
    struct raft_flight *flights; /* memory of the windows of all peers */

    enum raft_role role;
    raft_node leader;
    raft_index commit_index;
    uint64_t now_ms;
    uint64_t election_due_ms; /* not a leader */
    uint64_t leader_heard_ms; /* not a leader: the last append of the leader */
    uint32_t early_ms; /* not 0: the leader is held for gone, and a campaign waits no longer */
    bool was_late;     /* the last tick came so late that its news was not acted on */

    /* durability */
    struct raft_hard hard, handed, durable;
    raft_index handed_index;   /* last entry handed out to be written */
    raft_index truncate_index; /* to hand out with the next persist; 0: none */
    raft_index stable_index;

    /* this term */
    raft_index leader_match_index;  /* this log is the leader's up to here */
    raft_index leader_commit_index; /* as the leader told it with an append accepted here */
    raft_index acked_index;         /* last acknowledged to the leader */
    uint64_t leader_round;          /* highest round heard from the leader */
    bool is_vote_owed;              /* granted to hard.vote, not yet sent */
    bool has_asked_votes;           /* its own vote is durable, so it has asked; until it leads */
    bool is_transfer;               /* it campaigns because the leader asked for it */
    raft_slots granted;             /* ... who voted for this node */
    raft_slots refused;             /* ... who did not */
    raft_slots promised;            /* pre-candidate: who would, in the next term */
    uint64_t asked_ms;              /* when this node asked for pre-votes last */

    /* leader */
    struct raft_peer peers[RAFT_SLOTS_MAX]; /* by slot; that of self is not used */
    uint64_t heartbeat_due_ms;
    uint64_t quorum_floor_ms; /* the quorum check forgives silence before this */
    uint64_t uncommitted_bytes;
    uint64_t confirmed_round;
    uint64_t round;                    /* of reads; rises over all terms */
    raft_index heartbeat_commit_index; /* the commit index when the last heartbeat left */
    raft_node transferee;              /* leadership is being handed to it; 0: it is not */
    uint64_t transfer_due_ms;

    bool has_resigned; /* for good: it does not campaign */
    bool is_vote_withheld;
    bool is_readmission_asked;
    raft_index readmit_index;
    raft_term told_term; /* while withheld: the highest that another node has told as its own */
    raft_slots told;     /* ... and the nodes that have told theirs */
    uint64_t ask_due_ms; /* ... and when the others are asked again */
    raft_slots answered; /* ... and the nodes that have told their logs */
    /* The most recent of those logs. After a vouch, it limits whom this node elects. */
    struct raft_told_log {
        raft_node node;
        raft_index index;
        raft_term term;
    } told_log;

    struct raft_bound bounds[RAFT_SLOTS_MAX]; /* by slot; index 0: none */
    uint64_t bounds_version;
    bool is_rolled_back;       /* until it is refilled. If its vote is not withheld: on probation */
    bool needs_vouch;          /* as in struct raft_restored */
    raft_slots disagreeing;    /* of `answered`: those that have other voters */
    uint32_t leaderless_count; /* election timeouts without a leader since all voters answered */
};

/* Who votes by the configuration in force, or by the one that may come back. */
static inline raft_slots raft_voters(const struct raft *raft)
{
    return raft->members.voters | raft->members.old_voters | raft->members.past_voters;
}

/* The configuration in force is committed, and that has not been acted on. */
static inline bool raft_is_settling(const struct raft *raft)
{
    return raft->latest.index <= raft->commit_index && raft->settled.index != raft->latest.index;
}

/* Returns whether a log with this last entry is at least as recent as `told_log`. */
static inline bool raft_covers_told_log(const struct raft *raft, raft_index index, raft_term term)
{
    const struct raft_told_log *told = &raft->told_log;
    return term > told->term || (term == told->term && index >= told->index);
}

/* As far as this node knows: see RAFT_IN_READMIT. */
static inline bool raft_is_only_voter(const struct raft *raft)
{
    return raft_voters(raft) == raft_slots_of(raft->self);
}

static inline bool raft_is_peer(const struct raft *raft, uint32_t slot)
{
    return slot != raft->self && raft->members.nodes[slot] != 0;
}

/* outbox.c: a zeroed output of the present step, valid until the step ends. */
bool raft_outbox_init(struct raft_outbox *outbox);
void raft_outbox_done(struct raft_outbox *outbox);
struct raft_output *raft_emit(struct raft *raft, enum raft_output_kind kind);
/* A message of the present term. */
struct raft_message *raft_emit_message(struct raft *raft, enum raft_message_kind kind,
                                       raft_node to);
/* Room for the entries of one more append. False: no memory; send it another time. */
bool raft_outbox_reserve_entries(struct raft_outbox *outbox, size_t entry_count);
void raft_outbox_finish(struct raft *raft);

/* message.c: could a correct peer have sent it? */
bool raft_message_is_sound(const struct raft *raft, const struct raft_message *message);

/* configuration.c: an entry that holds one has entered the log; entries have left it; entries are
 * committed. */
void raft_configure(struct raft *raft, raft_index index,
                    const struct raft_configuration *configuration);
void raft_unconfigure_from(struct raft *raft, raft_index first_index);
void raft_settle_configuration(struct raft *raft);
/* This node may win an election: it votes, or its removal may yet be undone. */
bool raft_may_campaign(const struct raft *raft);

/* Equal for equal sets of voters in the configuration in force; never 0. */
uint64_t raft_voters_digest(const struct raft *raft);

/* persist.c: what has changed since the last time. */
void raft_persist(struct raft *raft);
void raft_forget_from(struct raft *raft, raft_index first_index);

/* send.c: to one peer, as much as may be on its way; to all; the heartbeat. */
void raft_append_to(struct raft *raft, uint32_t slot);
void raft_append_to_all(struct raft *raft);
void raft_heartbeat_to(struct raft *raft, uint32_t slot);
void raft_heartbeat_to_all(struct raft *raft);

/* commit.c */
enum raft_error raft_propose(struct raft *raft, const struct raft_entry *entries,
                             size_t entry_count);
void raft_append_own(struct raft *raft, const struct raft_entry *entries, size_t entry_count);
void raft_commit_counted(struct raft *raft);
void raft_commit_to(struct raft *raft, raft_index index);

/* read.c */
enum raft_error raft_read(struct raft *raft);
void raft_read_confirm(struct raft *raft);

/* role.c */
void raft_become_follower(struct raft *raft, raft_term term, raft_node leader);
void raft_become_pre_candidate(struct raft *raft);
void raft_become_candidate(struct raft *raft);
void raft_become_leader(struct raft *raft);
void raft_arm_election(struct raft *raft);
/* Makes sure that this node gives no further vote in this term. Returns whether that is durable. */
bool raft_spend_vote(struct raft *raft);
/* The host holds it for gone. */
void raft_lose_peer(struct raft *raft, raft_node node);
/* Somebody else leads, or is about to: campaigns wait as usual. */
void raft_be_patient(struct raft *raft);
/* A leader has been heard within the least election timeout (thesis 4.2.3), and nothing has said
 * since that it is gone. */
bool raft_is_leader_live(const struct raft *raft);

/* rollback.c */
/* As far as is known here: a configuration is committed when another one follows it. */
raft_index raft_known_commit_index(const struct raft *raft);
/* An entry of this index and term cannot belong to the log that is committed here. */
bool raft_contradicts_committed(const struct raft *raft, raft_index index, raft_term term);
void raft_restore_bounds(struct raft *raft, const struct raft_bounds *bounds);
void raft_learn_bounds(struct raft *raft, const struct raft_message *message);
/* Leader: derives them from what the members have acknowledged. */
void raft_raise_bounds(struct raft *raft);
bool raft_is_below_own_bound(const struct raft *raft);
/* Returns whether a log with this last entry can contain the entries of all known bounds. */
bool raft_covers_bounds(const struct raft *raft, raft_index index, raft_term term);
/* Returns true if the message proves a rollback. The node has then withheld its vote. */
bool raft_detect_rollback(struct raft *raft, const struct raft_message *message);
/* The election timeout of a node whose vote is withheld has passed. */
void raft_count_leaderless(struct raft *raft);
/* After each step: makes the change of state that is due, if any. */
void raft_review_rollback(struct raft *raft);

/* withheld.c */
void raft_note_told_term(struct raft *raft, const struct raft_message *message);
/* Withheld: the voters that have yet to tell their term or their log. */
raft_slots raft_to_ask(const struct raft *raft);
void raft_note_told_log(struct raft *raft, const struct raft_message *reply);
/* Withheld: enters `told_term` if only the leader's lower term prevents the readmission. */
void raft_enter_told_term(struct raft *raft, raft_term leader_term);
void raft_take_readmit(struct raft *raft, raft_index index);
void raft_take_vouch(struct raft *raft);
void raft_readmit_if_filled(struct raft *raft);

/* transfer.c */
enum raft_error raft_transfer(struct raft *raft, raft_node node);
void raft_transfer_if_ready(struct raft *raft); /* the other one has the whole log */
void raft_transfer_end(struct raft *raft);      /* it has not worked in time */
void raft_resign(struct raft *raft);
enum raft_error raft_take_transfer(struct raft *raft, const struct raft_message *message);

/* vote.c */
void raft_campaign(struct raft *raft);     /* with pre-votes */
void raft_ask_standing(struct raft *raft); /* does it still belong? */
void raft_ask_terms(struct raft *raft);
void raft_ask_votes_if_durable(struct raft *raft);
void raft_send_vote_if_durable(struct raft *raft);
enum raft_error raft_take_pre_vote(struct raft *raft, const struct raft_message *message);
enum raft_error raft_take_pre_vote_reply(struct raft *raft, const struct raft_message *message);
enum raft_error raft_take_vote(struct raft *raft, const struct raft_message *message);
enum raft_error raft_take_vote_reply(struct raft *raft, const struct raft_message *message);

/* append.c */
enum raft_error raft_take_append(struct raft *raft, const struct raft_message *message);
enum raft_error raft_take_append_reply(struct raft *raft, const struct raft_message *message);
void raft_ack_if_durable(struct raft *raft);

/* synced.c */
void raft_take_synced(struct raft *raft, const struct raft_synced *synced);

/* tick.c */
void raft_tick(struct raft *raft);

/* change.c */
enum raft_error raft_change(struct raft *raft, const struct raft_configuration *wanted);
/* What a commit has made possible: leaving a joint configuration, or the cluster. */
void raft_change_further(struct raft *raft);
bool raft_is_caught_up(const struct raft *raft, uint32_t slot);

#endif
