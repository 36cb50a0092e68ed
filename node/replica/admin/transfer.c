#include "node/replica/admin/transfer.h"

#include <stdio.h>

#include "node/replica/admin/acts.h"
#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/consensus/consensus.h"
#include "node/replica/consensus/role.h"
#include "node/replica/membership/configuration.h"
#include "node/replica/membership/fitness.h"
#include "node/replica/membership/members.h"
#include "proto/reasons/reasons.h"

enum { AGAIN_US = 5 * 1000 * 1000, DRAINED_AGAIN_US = 1000 * 1000 };

static const struct bytes nothing;

/* ---- who can take over ---- */

/* Why this member cannot take over now, for people; NULL: it can. */
static const char *obstacle(const struct partition *partition, const struct member *member,
                            bool is_named)
{
    const struct replica *replica = partition->replica;
    struct raft_progress progress;
    if (!configuration_votes(&partition->members.latest.is, member->who.node))
        return "is not a voter";
    if (!raft_progress_of(partition->raft, member->who.node, &progress) ||
        replica_now_ms(replica) - progress.last_heard_ms > replica->options.election_timeout_ms_min)
        return "is not responding";
    /* Under writes, the slower follower often trails by one sync. Raft waits for it. */
    const bool is_close = progress.is_replicating && replica_now_ms(replica) - progress.current_ms <
                                                         replica->options.election_timeout_ms_min;
    if (!progress.is_caught_up && !(is_named && is_close))
        return "has not caught up";
    return member->is_unfit && !NODE_MUTANT(SUCCESSOR_UNFIT) ? "is drained or has a disk problem"
                                                             : NULL;
}

static uint64_t match_of(const struct partition *partition, const struct member *member)
{
    struct raft_progress progress;
    return raft_progress_of(partition->raft, member->who.node, &progress) ? progress.match_index
                                                                          : 0;
}

/* Who has most of the log of those that can, and vote in `next`; NULL: nobody. */
static const struct member *successor(const struct partition *partition,
                                      const struct configuration *next)
{
    const struct members *members = &partition->members;
    const struct member *best = NULL;
    for (size_t i = 0; i < members->count; i++) {
        const struct member *member = &members->at[i];
        if (member->who.node == partition->replica->options.node ||
            !configuration_votes(next, member->who.node) ||
            obstacle(partition, member, false) != NULL)
            continue;
        if (best == NULL || match_of(partition, member) > match_of(partition, best))
            best = member;
    }
    return best;
}

/* "n1 leads on, since nobody can take over: n2 is behind, n3 does not answer" */
static enum pawl_error refuse(const struct partition *partition, struct pawl_diag *diag)
{
    const struct members *members = &partition->members;
    char others[320] = "";
    size_t size = 0;
    for (size_t i = 0; i < members->count && size < sizeof others; i++) {
        const struct member *member = &members->at[i];
        const char *why = obstacle(partition, member, false);
        if (member->who.node != partition->replica->options.node && why != NULL)
            size += (size_t)snprintf(others + size, sizeof others - size, "%s%.*s %s",
                                     size > 0 ? ", " : ": ", (int)member->who.name.size,
                                     (const char *)member->who.name.data, why);
    }
    return diag_fail(diag, PAWL_E_CONFLICT,
                     "%.*s remains the leader because no other node can take over%s",
                     (int)partition->replica->options.name.size,
                     (const char *)partition->replica->options.name.data, others);
}

/* ---- beginning ---- */

static enum pawl_error begin(struct partition *partition, const struct member *member)
{
    const enum raft_error error = consensus_transfer(partition, member->who.node);
    if (error == RAFT_OK)
        partition->transfer.moved_us = partition->replica->now_us;
    return error == RAFT_OK ? PAWL_OK : PAWL_E_BUSY;
}

static void answer_later(struct partition *partition, struct origin origin, bool is_drain)
{
    struct transfer *transfer = &partition->transfer;
    transfer->asked[transfer->asked_count++] =
        (struct transfer_asked){.origin = origin, .is_drain = is_drain};
}

enum pawl_error transfer_within(struct partition *partition, const struct configuration *next,
                                struct origin origin, struct pawl_diag *diag)
{
    const struct member *member = successor(partition, next);
    if (partition->transfer.asked_count == TRANSFERS_ASKED_MAX)
        return PAWL_E_BUSY;
    if (member == NULL)
        return refuse(partition, diag);
    TRY(begin(partition, member));
    answer_later(partition, origin, false);
    return PAWL_OK;
}

/* ---- a person asks for it ---- */

static void respond(struct partition *partition, struct origin origin, enum pawl_error error,
                    const struct pawl_diag *diag)
{
    connection_respond(partition->replica, origin, error, bytes_string(diag->text), nothing, 0);
}

static void answer_leader(struct partition *partition, struct origin origin)
{
    struct buffer answer = {0};
    pack_map(&answer, 3);
    pack_pair_string(&answer, "leader", partition->replica->options.name);
    pack_pair_unsigned(&answer, "node", partition->replica->options.node);
    pack_pair_unsigned(&answer, "term", partition->role.term);
    connection_respond(partition->replica, origin, PAWL_OK, nothing, buffer_bytes(&answer), 0);
    buffer_done(&answer);
}

/* Nothing happens yet: whoever wants it names that one, and may then ask twice. */
static enum pawl_error answer_successor(struct partition *partition, struct origin origin,
                                        struct pawl_diag *diag)
{
    const struct member *member = successor(partition, &partition->members.latest.is);
    struct buffer answer = {0};
    char id[24];
    if (member == NULL)
        return refuse(partition, diag);
    snprintf(id, sizeof id, "%llu", (unsigned long long)member->who.node);
    pack_map(&answer, 1);
    pack_text(&answer, "successor");
    pack_text(&answer, id);
    connection_respond(partition->replica, origin, PAWL_OK, nothing, buffer_bytes(&answer), 0);
    buffer_done(&answer);
    return PAWL_OK;
}

static enum pawl_error give_to(struct partition *partition, struct bytes name, struct origin origin,
                               struct reason *reason_out, struct pawl_diag *diag)
{
    const struct members *members = &partition->members;
    const size_t place = configuration_find(&members->latest.is, name);
    if (place == members->count) {
        *reason_out = REASON(MEMBER_NOT_FOUND);
        return diag_fail(diag, PAWL_E_NOT_FOUND, "there is no member %.*s", (int)name.size,
                         (const char *)name.data);
    }
    const struct member *member = &members->at[place];
    if (member->who.node == partition->replica->options.node) {
        if (raft_transferee(partition->raft) != 0)
            return PAWL_E_BUSY; /* not for long, perhaps */
        answer_leader(partition, origin);
        return PAWL_OK;
    }
    const char *why = obstacle(partition, member, true);
    if (why != NULL)
        return diag_fail(diag, PAWL_E_CONFLICT, "%.*s %s; %.*s remains the leader", (int)name.size,
                         (const char *)name.data, why, (int)partition->replica->options.name.size,
                         (const char *)partition->replica->options.name.data);
    if (partition->transfer.asked_count == TRANSFERS_ASKED_MAX)
        return PAWL_E_BUSY;
    if (!act_note(partition, origin, "leadership-transferred", member->who.name))
        return PAWL_E_BUSY;
    TRY(begin(partition, member));
    answer_later(partition, origin, false);
    return PAWL_OK;
}

void transfer_take(struct partition *partition, const struct msg_request *request,
                   struct origin origin)
{
    struct pawl_diag diag = {.text = ""};
    struct reason reason = NO_REASON;
    struct msg_transfer wanted;
    enum pawl_error error = codec_decode(&schema_transfer, request->body,
                                         &partition->replica->turn_arena, &wanted, &diag);
    if (error == PAWL_OK)
        error = wanted.node.size == 0 ? answer_successor(partition, origin, &diag)
                                      : give_to(partition, wanted.node, origin, &reason, &diag);
    if (error != PAWL_OK)
        connection_respond_reason(partition->replica, origin, error, reason,
                                  bytes_string(diag.text), nothing, 0);
}

/* ---- draining ---- */

static void answer_drain(struct partition *partition, struct origin origin)
{
    struct buffer answer = {0};
    pack_map(&answer, 3);
    pack_pair_string(&answer, "name", partition->replica->options.name);
    pack_pair_unsigned(&answer, "node", partition->replica->options.node);
    pack_text(&answer, "drained");
    pack_bool(&answer, partition->fitness.is_drained);
    connection_respond(partition->replica, origin, PAWL_OK, nothing, buffer_bytes(&answer), 0);
    buffer_done(&answer);
}

static enum pawl_error drain(struct partition *partition, const struct msg_request *request,
                             struct origin origin, struct pawl_diag *diag)
{
    const struct replica_options *options = &partition->replica->options;
    struct msg_drain wanted;
    TRY(codec_decode(&schema_drain, request->body, &partition->replica->turn_arena, &wanted, diag));
    if (wanted.node != partition->replica->options.node)
        return diag_fail(diag, PAWL_E_NOT_FOUND,
                         "a different node responded at that address; nothing was changed");
    if (wanted.is_maintenance && options->maintenance_set == NULL)
        return diag_fail(diag, PAWL_E_UNSUPPORTED,
                         "%.*s does not run under a supervisor that supports maintenance; nothing "
                         "was changed; drain the node and its workers separately",
                         (int)options->name.size, (const char *)options->name.data);
    if (partition->transfer.asked_count == TRANSFERS_ASKED_MAX)
        return PAWL_E_BUSY;
    if (!act_note(partition, origin, wanted.is_over ? "node-resumed" : "node-drained",
                  partition->replica->options.name))
        return PAWL_E_BUSY;

    if (options->maintenance_set != NULL && (wanted.is_maintenance || wanted.is_over))
        TRY(options->maintenance_set(!wanted.is_over, diag));
    fitness_drain(partition, !wanted.is_over);

    /* Maintenance also starts without a successor. transfer_due moves the leadership if it can. */
    if (wanted.is_over || wanted.is_maintenance || partition->role.kind != RAFT_LEADER) {
        answer_drain(partition, origin);
        return PAWL_OK;
    }
    const struct member *member = successor(partition, &partition->members.latest.is);
    if (raft_transferee(partition->raft) == 0 && member == NULL)
        return refuse(partition, diag);
    if (raft_transferee(partition->raft) == 0)
        TRY(begin(partition, member));
    answer_later(partition, origin, true);
    return PAWL_OK;
}

void transfer_drain(struct partition *partition, const struct msg_request *request,
                    struct origin origin)
{
    struct pawl_diag diag = {.text = ""};
    const enum pawl_error error = drain(partition, request, origin, &diag);
    if (error != PAWL_OK)
        respond(partition, origin, error, &diag);
}

/* ---- what is over ---- */

/* Nobody has taken it in time, and this node leads as before. Whoever was asked may have become
 * unfit just before, and has said so since. */
static void answer_given_up(struct partition *partition)
{
    struct transfer *transfer = &partition->transfer;
    struct pawl_diag diag;
    if (transfer->asked_count == 0)
        return;
    const enum pawl_error error =
        successor(partition, &partition->members.latest.is) == NULL
            ? refuse(partition, &diag)
            : diag_fail(&diag, PAWL_E_CONFLICT,
                        "the leadership transfer timed out and %.*s remains the leader; try again",
                        (int)partition->replica->options.name.size,
                        (const char *)partition->replica->options.name.data);
    for (size_t i = 0; i < transfer->asked_count; i++)
        respond(partition, transfer->asked[i].origin, error, &diag);
    transfer->asked_count = 0;
}

void transfer_end_leading(struct partition *partition)
{
    struct transfer *transfer = &partition->transfer;
    size_t kept = 0;
    for (size_t i = 0; i < transfer->asked_count; i++)
        if (transfer->asked[i].is_drain)
            transfer->asked[kept++] = transfer->asked[i];
        else
            connection_respond(partition->replica, transfer->asked[i].origin,
                               PAWL_E_UNKNOWN_OUTCOME, nothing, nothing, 0);
    transfer->asked_count = kept;
}

static void answer_drained(struct partition *partition)
{
    struct transfer *transfer = &partition->transfer;
    for (size_t i = 0; i < transfer->asked_count; i++)
        answer_drain(partition, transfer->asked[i].origin);
    transfer->asked_count = 0;
}

/* ---- by itself ---- */

void transfer_begin_leading(struct partition *partition)
{
    if (raft_was_transferred(partition->raft))
        partition->transfer.moved_us = partition->replica->now_us;
}

/* Else nothing would be gained. */
static bool is_quorum_fit(const struct partition *partition)
{
    const struct members *members = &partition->members;
    struct raft_reached fit[MEMBERS_MAX];
    for (size_t i = 0; i < members->count; i++)
        fit[i] =
            (struct raft_reached){.node = members->at[i].who.node,
                                  .value = obstacle(partition, &members->at[i], false) == NULL};
    return raft_quorum_reach(partition->raft, fit, members->count) > 0;
}

static bool is_move_due(const struct partition *partition)
{
    const uint64_t moved_us = partition->transfer.moved_us;
    const bool is_drained = partition->fitness.is_drained;
    const uint64_t disk_pause_us = NODE_MUTANT(STEPS_ASIDE_AGAIN) ? 0 : AGAIN_US;
    const uint64_t pause_us = is_drained ? DRAINED_AGAIN_US : disk_pause_us;
    return fitness_trouble(partition) != NULL &&
           (moved_us == 0 || partition->replica->now_us - moved_us >= pause_us) &&
           (is_drained || is_quorum_fit(partition));
}

void transfer_due(struct partition *partition)
{
    if (partition->role.kind != RAFT_LEADER) {
        if (partition->role.leader != 0)
            answer_drained(partition);
        return;
    }
    if (raft_transferee(partition->raft) != 0)
        return;
    answer_given_up(partition);
    const struct member *member =
        is_move_due(partition) ? successor(partition, &partition->members.latest.is) : NULL;
    if (member != NULL)
        (void)begin(partition, member);
}

bool replica_retire(struct replica *replica)
{
    struct partition *partition = &replica->partition;
    struct transfer *transfer = &partition->transfer;
    const bool is_first = !transfer->is_ending;
    transfer->is_ending = true;
    if (partition->role.kind != RAFT_LEADER) /* clients are told who leads now */
        return !is_first && partition->role.leader == 0;
    if (is_first && raft_transferee(partition->raft) == 0) {
        const struct member *member = successor(partition, &partition->members.latest.is);
        return member != NULL && begin(partition, member) == PAWL_OK;
    }
    return raft_transferee(partition->raft) != 0;
}
