/* Withheld: a node whose log has lost its end, until its vote is back.
 *
 * 1. It counts in no quorum: it is told terms, and filled.
 * 2. Its vote comes back when every other voter has told its term, a leader of a term no lower has
 *    filled its log, durably, up to a commit of that term, and its vote of that term is durably
 *    spent.
 * 3. The host can instead vouch for a node that has moved. Such a node may be an older copy, which
 *    has forgotten entries that it acknowledged. Another voter has each of those that were
 *    committed, so the node elects no log that is older than one of which a voter has told it.
 */
#include "raft/state.h"

/* Whoever may have this node's lost vote of some term tells a term no lower. A pre-vote and its
 * grant carry the term after it. */
void raft_note_told_term(struct raft *raft, const struct raft_message *message)
{
    if (!raft->is_vote_withheld)
        return;
    bool is_grant = message->kind == RAFT_MSG_PRE_VOTE_REPLY && !message->is_rejected;
    raft_term term = message->term - (is_grant || message->kind == RAFT_MSG_PRE_VOTE ? 1 : 0);
    if (term > raft->told_term)
        raft->told_term = term;
    int slot = raft_members_slot(&raft->members, message->from);
    if (slot >= 0 && message->configuration_index >= raft->latest.index)
        raft->told |= raft_slots_of((uint32_t)slot);
}

/* The voters that have not told their term since the start. */
static raft_slots untold(const struct raft *raft)
{
    return raft_voters(raft) & ~raft->told & ~raft_slots_of(raft->self);
}

raft_slots raft_to_ask(const struct raft *raft)
{
    return raft_voters(raft) & ~(raft->told & raft->answered) & ~raft_slots_of(raft->self);
}

void raft_note_told_log(struct raft *raft, const struct raft_message *reply)
{
    const struct raft_told_log log = {reply->from, reply->previous_index, reply->previous_term};
    const raft_slots sender =
        raft_slots_of((uint32_t)raft_members_slot(&raft->members, reply->from));

    if (!raft_covers_told_log(raft, log.index, log.term)) {
        /* If that voter has lost entries since, no candidate might ever have them. */
        if (log.node == raft->told_log.node)
            raft->told_log = log;
    } else if (raft->is_vote_withheld && (raft_voters(raft) & sender) != 0) {
        raft->told_log = log;
    }
    if (!raft->is_vote_withheld)
        return;
    raft->answered |= sender;
    raft->disagreeing &= ~sender;
    if (reply->voters_digest != raft_voters_digest(raft))
        raft->disagreeing |= sender;
}

void raft_take_readmit(struct raft *raft, raft_index index)
{
    if (!raft->is_vote_withheld)
        return;
    raft->is_readmission_asked = true;
    raft->readmit_index = index;
    raft_readmit_if_filled(raft);
}

/* Filled means: all that was ever committed is durable here. What was committed in earlier terms
 * lies below any commit of this term. What was committed in this term with an acknowledgement that
 * this node has lost lies above what it held, so its leader had heard of the loss before an append
 * could be accepted here, and told its commit index with that append. */
static bool is_filled(const struct raft *raft)
{
    raft_index needed = raft->leader_commit_index;
    if (untold(raft) != 0 || raft->durable.term != raft->hard.term ||
        raft_log_term(&raft->log, needed) != raft->hard.term || raft_is_below_own_bound(raft))
        return false;
    if (needed < raft->readmit_index)
        needed = raft->readmit_index;
    return raft->stable_index >= needed && raft->leader_match_index >= needed;
}

/* A leader below `told_term` cannot readmit this node. If that term came from a removed node, no
 * other member may ever see it. Once only the term is missing, this node therefore enters it, and
 * its rejection of the leader causes an election. A node that knows no voters cannot tell yet
 * whether it has caught up. */
void raft_enter_told_term(struct raft *raft, raft_term leader_term)
{
    const bool is_term_missing = leader_term < raft->told_term && raft->hard.term < raft->told_term;
    if (raft->is_vote_withheld && is_term_missing && raft_voters(raft) != 0 && is_filled(raft))
        raft_become_follower(raft, raft->told_term, 0);
}

static void give_back(struct raft *raft)
{
    raft->is_vote_withheld = raft->is_rolled_back = raft->needs_vouch = false;
    raft->is_readmission_asked = false;
    (void)raft_emit(raft, RAFT_OUT_READMITTED);
}

/* A vote of this term may have been given and lost with the log's end, so first of all it is spent,
 * for good: a readmission that a crash could undo would let this node vote again. Who knows of no
 * voter has joined others, and lost that too. */
void raft_readmit_if_filled(struct raft *raft)
{
    if (!raft->is_vote_withheld || !raft->is_readmission_asked || raft_voters(raft) == 0)
        return;
    if (!raft_is_only_voter(raft) && (raft->hard.term < raft->told_term || !is_filled(raft)))
        return;
    if (!raft_spend_vote(raft))
        return;
    raft->told_log = (struct raft_told_log){0}; /* its own log has all that was committed */
    give_back(raft);
}

void raft_take_vouch(struct raft *raft)
{
    if (!raft->is_vote_withheld)
        return;

    raft->needs_vouch = false;
    if (raft->is_rolled_back) /* then it needs a refill or a probation too */
        return;

    /* An older copy may also have forgotten its vote of this term. */
    (void)raft_spend_vote(raft);
    give_back(raft);
    raft_arm_election(raft);
}

raft_node raft_awaited_voter(const struct raft *raft)
{
    if (raft_covers_told_log(raft, raft->log.last_index, raft_log_last_term(&raft->log)))
        return 0;
    return raft->told_log.node;
}
