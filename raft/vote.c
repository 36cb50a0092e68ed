/* Vote: pre-votes and votes, asked for, given and counted (thesis 3.4, 3.6.1, 9.6, 4.2.3).
 *
 * 1. A vote is sent only when the term and the vote are durable. So are the candidate's own vote
 *    and all of its log before it asks: what a voter has weighed cannot be lost by the candidate.
 * 2. A pre-vote promises nothing and changes nothing; its refusal carries the term of who
 *    refuses, so a candidate that has fallen behind catches up.
 * 3. While a leader is live its followers are deaf to campaigns of later terms.
 * 4. A node whose vote is withheld grants neither, and asks for pre-votes only to be told terms
 *    and logs.
 * 5. Of two that campaign at once one gives way before both have voted for themselves.
 * 6. Votes count for the term in which they were given, also when the candidate has lost patience
 *    and asks for pre-votes again: until they win it the next term, the present one can be won.
 * 7. Who cannot win any more waits for the one who has: those who refused have mostly voted for the
 *    same node, and its first heartbeat may be on its way.
 */
#include "raft/mutant.h"
#include "raft/state.h"

static void ask(struct raft *raft, enum raft_message_kind kind, raft_term term, raft_slots asked,
                raft_index last_index)
{
    for (uint32_t slot = 0; slot < raft->members.count; slot++) {
        if (slot == raft->self || (asked & raft_slots_of(slot)) == 0)
            continue;
        struct raft_message *message = raft_emit_message(raft, kind, raft->members.nodes[slot]);
        message->term = term;
        message->previous_index = last_index;
        message->previous_term = raft_log_term(&raft->log, last_index);
        message->configuration_index = raft->settled.index;
        message->is_transfer = kind == RAFT_MSG_VOTE && raft->is_transfer;
    }
}

/* A pre-vote for an empty log: who has one grants it to nobody, and its answer tells its term and
 * who belongs. */
static void inquire(struct raft *raft, raft_slots asked)
{
    ask(raft, RAFT_MSG_PRE_VOTE, raft->hard.term + 1, asked, 0);
}

static raft_slots voters(const struct raft *raft)
{
    return raft->members.voters | raft->members.old_voters;
}

static void count_promise(struct raft *raft, raft_node voter)
{
    /* Voters that would elect a log without a committed entry have lost that entry. */
    if (!raft_covers_bounds(raft, raft->log.last_index, raft_log_last_term(&raft->log)))
        return;
    raft->promised |= raft_slots_of((uint32_t)raft_members_slot(&raft->members, voter));
    if (raft_quorum_reached(&raft->members, raft->promised))
        raft_become_candidate(raft);
}

static void count_vote(struct raft *raft, raft_node voter)
{
    raft->granted |= raft_slots_of((uint32_t)raft_members_slot(&raft->members, voter));
    if (raft_quorum_reached(&raft->members, raft->granted))
        raft_become_leader(raft);
}

void raft_campaign(struct raft *raft)
{
    raft_become_pre_candidate(raft);
    raft->promised = 0;
    raft->asked_ms = raft->now_ms;
    ask(raft, RAFT_MSG_PRE_VOTE, raft->hard.term + 1, voters(raft), raft->log.last_index);
    count_promise(raft, raft->options.self);
}

/* A refused pre-vote names the refuser's term, and a granted one says that it is no higher. */
void raft_ask_terms(struct raft *raft)
{
    inquire(raft, raft_to_ask(raft));
}

/* Who has never heard of a term has not been forgotten. */
void raft_ask_standing(struct raft *raft)
{
    if (raft->hard.term > 0 && !raft_is_removed(raft) &&
        raft_configuration_has(&raft->latest.configuration, raft->options.self))
        inquire(raft, voters(raft));
}

/* A vote takes as long as a pre-vote and a write to a disk: so long as that has taken here, and
 * some more. */
static void wait_for_votes(struct raft *raft)
{
    uint64_t took_ms = 2 * (raft->now_ms - raft->asked_ms);
    raft->election_due_ms += took_ms < raft->options.election_timeout_ms_max
                                 ? took_ms
                                 : raft->options.election_timeout_ms_max;
}

void raft_ask_votes_if_durable(struct raft *raft)
{
    if (raft->role != RAFT_CANDIDATE || raft->has_asked_votes ||
        raft->durable.term != raft->hard.term)
        return;
    raft->has_asked_votes = true;
    raft_arm_election(raft);
    wait_for_votes(raft);
    ask(raft, RAFT_MSG_VOTE, raft->hard.term, voters(raft), raft->log.last_index);
    count_vote(raft, raft->options.self);
}

static bool is_log_good_enough(const struct raft *raft, const struct raft_message *message)
{
    return RAFT_MUTANT(VOTE_OLDER_LOG) ||
           (raft_log_is_covered(&raft->log, message->previous_index, message->previous_term) &&
            raft_covers_told_log(raft, message->previous_index, message->previous_term) &&
            raft_covers_bounds(raft, message->previous_index, message->previous_term));
}

static struct raft_message *reply(struct raft *raft, enum raft_message_kind kind, raft_node to,
                                  bool is_granted)
{
    struct raft_message *message = raft_emit_message(raft, kind, to);
    message->is_rejected = !is_granted;
    message->configuration_index = raft->commit_index;
    return message;
}

/* By a committed configuration that is no older than what it knows itself. Without it there is a
 * quorum that needs it for nothing. */
static bool is_removed(const struct raft *raft, const struct raft_message *message)
{
    return message->configuration_index <= raft->settled.index &&
           !raft_configuration_is_empty(&raft->settled.configuration) &&
           !raft_configuration_has(&raft->settled.configuration, message->from);
}

/* Who has not come to the entry by which it belongs asks as well, and nobody behind that knows it
 * yet. */
static void heed_removal(struct raft *raft, const struct raft_message *message)
{
    if (message->is_removed && message->configuration_index >= raft->latest.index &&
        message->configuration_index > raft->removed_index &&
        raft_configuration_has(&raft->latest.configuration, raft->options.self))
        raft->removed_index = message->configuration_index;
}

/* Two that campaign at once would each vote for itself. Where the logs are equal the lower id goes
 * first; for the length of a heartbeat only, as it may not be able to win. */
static bool is_own_campaign_first(const struct raft *raft, const struct raft_message *message)
{
    bool is_equal_log = message->previous_index == raft->log.last_index &&
                        message->previous_term == raft_log_last_term(&raft->log);
    return raft->role == RAFT_PRE_CANDIDATE && is_equal_log && raft->promised != 0 &&
           raft->now_ms - raft->asked_ms <= raft->options.heartbeat_ms &&
           raft->options.self < message->from;
}

static void give_way(struct raft *raft)
{
    raft->promised = 0;
    raft_arm_election(raft);
}

/* A candidate asks a learner only if the candidate's log promotes it. If the learner's log is newer
 * and lacks that entry, the promotion was superseded. The candidate then needs a vote that it will
 * not get, and its longer log may stop every other voter from winning. The learner breaks this
 * deadlock: it campaigns, replaces the stale entry, and transfers leadership to a voter. */
static bool must_learner_campaign(const struct raft *raft, const struct raft_message *message)
{
    return message->previous_index > 0 && !is_log_good_enough(raft, message) &&
           (raft_voters(raft) & raft_slots_of(raft->self)) == 0 &&
           raft_configuration_has(&raft->settled.configuration, raft->options.self) &&
           raft->role == RAFT_FOLLOWER && !raft_is_leader_live(raft) && !raft->is_vote_withheld &&
           !raft->has_resigned && !raft_is_removed(raft) && !is_removed(raft, message);
}

enum raft_error raft_take_pre_vote(struct raft *raft, const struct raft_message *message)
{
    bool is_granted = message->term > raft->hard.term && !raft->is_vote_withheld &&
                      !raft_is_leader_live(raft) && is_log_good_enough(raft, message) &&
                      !is_own_campaign_first(raft, message) && !is_removed(raft, message);
    if (is_granted && raft->role == RAFT_PRE_CANDIDATE)
        give_way(raft);
    struct raft_message *answer = reply(raft, RAFT_MSG_PRE_VOTE_REPLY, message->from, is_granted);
    answer->is_removed = is_removed(raft, message);
    answer->voters_digest = raft_voters_digest(raft);
    answer->previous_index = raft->stable_index;
    answer->previous_term = raft_log_term(&raft->log, raft->stable_index);
    if (is_granted)
        answer->term = message->term;
    else if (must_learner_campaign(raft, message))
        raft_campaign(raft);
    return RAFT_OK;
}

enum raft_error raft_take_pre_vote_reply(struct raft *raft, const struct raft_message *message)
{
    raft_note_told_log(raft, message);
    if (message->is_rejected) {
        heed_removal(raft, message);
        if (message->term > raft->hard.term)
            raft_become_follower(raft, message->term, 0);
        return RAFT_OK;
    }
    if (raft->role == RAFT_PRE_CANDIDATE && message->term == raft->hard.term + 1)
        count_promise(raft, message->from);
    return RAFT_OK;
}

void raft_send_vote_if_durable(struct raft *raft)
{
    bool is_durable =
        raft->durable.term == raft->hard.term && raft->durable.vote == raft->hard.vote;
    if (!raft->is_vote_owed || !(is_durable || RAFT_MUTANT(VOTE_UNSYNCED)))
        return;
    raft->is_vote_owed = false;
    (void)reply(raft, RAFT_MSG_VOTE_REPLY, raft->hard.vote, true);
}

static bool may_vote_for(const struct raft *raft, const struct raft_message *message)
{
    bool is_vote_free = raft->hard.vote == 0 && raft->leader == 0;
    if (RAFT_MUTANT(LEARNER_REFUSES_VOTE) && (raft_voters(raft) & raft_slots_of(raft->self)) == 0)
        return false;
    return !raft->is_vote_withheld && (is_vote_free || raft->hard.vote == message->from) &&
           is_log_good_enough(raft, message) && !is_removed(raft, message);
}

enum raft_error raft_take_vote(struct raft *raft, const struct raft_message *message)
{
    if (message->term > raft->hard.term) {
        if (raft_is_leader_live(raft) && !message->is_transfer)
            return RAFT_OK;
        raft_become_follower(raft, message->term, 0);
    }
    if (message->term < raft->hard.term || !may_vote_for(raft, message)) {
        (void)reply(raft, RAFT_MSG_VOTE_REPLY, message->from, false);
        return RAFT_OK;
    }
    raft_become_follower(raft, raft->hard.term, raft->leader);
    raft_be_patient(raft);
    raft_arm_election(raft);
    raft->hard.vote = message->from;
    raft->is_vote_owed = true;
    raft_send_vote_if_durable(raft);
    return RAFT_OK;
}

static void count_refusal(struct raft *raft, raft_node voter)
{
    raft->refused |= raft_slots_of((uint32_t)raft_members_slot(&raft->members, voter));
    if (raft_quorum_reached(&raft->members, ~raft->refused))
        return;
    raft_be_patient(raft);
    give_way(raft);
}

enum raft_error raft_take_vote_reply(struct raft *raft, const struct raft_message *message)
{
    if (message->term > raft->hard.term) {
        raft_become_follower(raft, message->term, 0);
        return RAFT_OK;
    }
    bool is_campaigning = raft->role == RAFT_CANDIDATE || raft->role == RAFT_PRE_CANDIDATE;
    bool is_of_term = message->term == raft->hard.term || RAFT_MUTANT(VOTE_OF_EARLIER_TERM);
    if (!is_of_term || !is_campaigning || !raft->has_asked_votes)
        return RAFT_OK;
    if (message->is_rejected)
        count_refusal(raft, message->from);
    else
        count_vote(raft, message->from);
    return RAFT_OK;
}
