#include "node/replica/admin/changes.h"

#include <stdio.h>

#include "node/replica/admin/acts.h"
#include "node/replica/admin/first_credentials.h"
#include "node/replica/admin/transfer.h"
#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/consensus/consensus.h"
#include "node/replica/consensus/role.h"
#include "node/replica/membership/cluster_version.h"
#include "node/replica/membership/configuration.h"
#include "node/replica/membership/members.h"
#include "node/replica/requests/timers.h"
#include "node/replica/sessions/callers.h"
#include "proto/reasons/reasons.h"

static const struct bytes nothing;

/* ---- what is known of the members ---- */

static void look(const struct partition *partition, struct member_seen seen_out[MEMBERS_MAX])
{
    const struct members *members = &partition->members;
    const uint64_t now_ms = replica_now_ms(partition->replica);
    for (size_t i = 0; i < members->count; i++) {
        const uint64_t node = members->at[i].who.node;
        struct raft_progress progress;
        seen_out[i] = (struct member_seen){.silent_ms = 0, .is_level = true};
        if (node != partition->replica->options.node &&
            raft_progress_of(partition->raft, node, &progress))
            seen_out[i] = (struct member_seen){.silent_ms = now_ms - progress.last_heard_ms,
                                               .is_level = progress.is_caught_up};
    }
}

static bool is_changing(const struct partition *partition)
{
    const struct raft *raft = partition->raft;
    return raft_configuration(raft)->index > raft_commit_index(raft) ||
           raft_configuration(raft)->configuration.old_voter_count > 0;
}

/* Nothing is under way, and this node may begin something. */
static bool is_settled(const struct partition *partition)
{
    return partition->role.kind == RAFT_LEADER && partition->role.is_active &&
           !is_changing(partition);
}

static enum pawl_error propose(struct partition *partition, struct configuration *next)
{
    const struct entropy_port *entropy = &partition->replica->options.entropy;
    do
        entropy->fill(entropy->self, &next->number, sizeof next->number);
    while (next->number == 0);
    if (!NODE_MUTANT(FOUNDING_FOUNDER_FORGOTTEN))
        next->founder = members_founder(partition);
    return consensus_change(partition, next) == RAFT_OK ? PAWL_OK : PAWL_E_BUSY;
}

/* ---- answers ---- */

static void refuse_join(struct partition *partition, uint64_t connection, enum pawl_error error,
                        struct reason reason, const char *detail)
{
    const struct msg_member *leader = members_find(partition, partition->role.leader);
    struct bytes contact = leader != NULL ? leader->client_address : nothing;
    const struct msg_joined joined = {
        .error = (uint32_t)error,
        .detail = bytes_string(detail),
        .reason = reason.name,
        .contacts = {.elements = &contact, .count = error == PAWL_E_NOT_LEADER && leader != NULL}};
    connection_send(partition->replica, connection, FRAME_PEER_JOINED, &schema_joined, &joined);
}

static void answer_join(struct partition *partition, const struct change_asked *asked)
{
    const struct members *members = &partition->members;
    const struct msg_member *self = members_find(partition, partition->replica->options.node);
    struct bytes contacts[MEMBERS_MAX];
    size_t count = 0;
    if (self != NULL)
        contacts[count++] = self->peer_address;
    for (size_t i = 0; i < members->count; i++)
        if (&members->at[i].who != self && members->at[i].who.node != asked->node)
            contacts[count++] = members->at[i].who.peer_address;
    const struct replica_options *options = &partition->replica->options;
    const struct msg_joined joined = {
        .cluster = options->cluster,
        .cluster_key = bytes_of(options->cluster_key.secret, sizeof options->cluster_key.secret),
        .node = asked->node,
        .contacts = {.elements = contacts, .count = count}};
    connection_send(partition->replica, asked->origin.connection, FRAME_PEER_JOINED, &schema_joined,
                    &joined);
}

static void answer_person(struct partition *partition, const struct change_asked *asked)
{
    const struct configuration *now = &partition->members.latest.is;
    struct buffer answer = {0};
    pack_map(&answer, 2);
    pack_pair_unsigned(&answer, "votersWanted", now->voters_wanted);
    pack_text(&answer, "members");
    pack_array(&answer, (uint32_t)now->member_count);
    for (size_t i = 0; i < now->member_count; i++) {
        pack_map(&answer, 3);
        pack_pair_unsigned(&answer, "node", now->members[i].node);
        pack_pair_string(&answer, "name", now->members[i].name);
        pack_text(&answer, "role");
        pack_text(&answer, configuration_role(now, i));
    }
    connection_respond(partition->replica, asked->origin, PAWL_OK, nothing, buffer_bytes(&answer),
                       raft_commit_index(partition->raft));
    buffer_done(&answer);
}

static void answer(struct partition *partition, const struct change_asked *asked)
{
    if (asked->node != 0)
        answer_join(partition, asked);
    else
        answer_person(partition, asked);
}

static void answer_later(struct partition *partition, struct origin origin, uint64_t node)
{
    partition->changes.asked[partition->changes.asked_count++] =
        (struct change_asked){.origin = origin, .node = node};
}

void changes_fail_all(struct partition *partition)
{
    struct changes *changes = &partition->changes;
    for (size_t i = 0; i < changes->asked_count; i++) {
        const struct change_asked *asked = &changes->asked[i];
        if (asked->node != 0)
            refuse_join(partition, asked->origin.connection, PAWL_E_NO_LEADER, NO_REASON, "");
        else
            connection_respond(partition->replica, asked->origin, PAWL_E_UNKNOWN_OUTCOME, nothing,
                               nothing, 0);
    }
    changes->asked_count = 0;
}

/* ---- joining ---- */

static bool is_named(const struct list *names, struct bytes name)
{
    const struct bytes *at = names->elements;
    for (size_t i = 0; i < names->count; i++)
        if (bytes_equal(at[i], name))
            return true;
    return false;
}

static bool is_for_one(const struct credential_row *by)
{
    return by->kind == CREDENTIAL_TOKEN && by->nodes.count == 0;
}

/* A token lets in nodes of its names, or a single one: from the same data it may be asked again. */
static enum pawl_error token_check(struct partition *partition, const struct msg_join *join,
                                   struct origin origin, struct reason *reason_out,
                                   struct pawl_diag *diag)
{
    const struct bytes none = {NULL, 0};
    struct client_connection *connection = connection_find(partition->replica, origin.connection);
    if (connection == NULL)
        return PAWL_E_UNAUTHENTICATED;
    const struct credential_row *by = caller_credential(partition, connection);
    TRY(caller_permit(by, VERB_JOIN, none, none, diag));
    if (by->nodes.count > 0 &&
        !is_named(first_credentials_token_names(partition, caller_key(connection), &by->nodes),
                  join->name))
        return diag_fail(diag, PAWL_E_FORBIDDEN,
                         "this token is not valid for a node named \"%.*s\"", (int)join->name.size,
                         (const char *)join->name.data);
    if (is_for_one(by) && !id128_is_none(by->joined) && !id128_equal(by->joined, join->data)) {
        *reason_out = REASON(JOIN_TOKEN_USED);
        return diag_fail(diag, PAWL_E_FORBIDDEN,
                         "this token was already used by another node; create one token per node");
    }
    return PAWL_OK;
}

/* The token is this node's before the node is a member. False: that waits for rows; asked again it
 * is there. */
static bool redeem(struct partition *partition, const struct msg_join *join, struct origin origin)
{
    struct client_connection *connection = connection_find(partition->replica, origin.connection);
    const struct credential_row *by = caller_credential(partition, connection);
    return (is_for_one(by) && id128_equal(by->joined, join->data)) ||
           act_note_joined(partition, origin, join->data, join->name);
}

/* PAWL_OK: it is a member by the newest configuration. */
static enum pawl_error let_in(struct partition *partition, const struct msg_join *join,
                              struct origin origin, uint64_t *node_out, struct reason *reason_out,
                              struct pawl_diag *diag)
{
    struct member_seen seen[MEMBERS_MAX];
    struct configuration next = partition->members.latest.is;
    if (partition->role.kind != RAFT_LEADER)
        return PAWL_E_NOT_LEADER;
    TRY(token_check(partition, join, origin, reason_out, diag));
    for (size_t i = 0; i < next.member_count; i++)
        if (id128_equal(next.members[i].data, join->data) && !id128_is_none(join->data)) {
            *node_out = next.members[i].node;
            return PAWL_OK;
        }
    if (!is_settled(partition) || partition->changes.asked_count == CHANGES_ASKED_MAX)
        return PAWL_E_BUSY;
    if (join->level < next.level)
        return diag_fail(
            diag, PAWL_E_VERSION,
            "cannot join: the cluster runs a newer release; upgrade pawld on this node");
    look(partition, seen);
    TRY(configuration_join(&next, join, seen, node_out, reason_out, diag));
    if (!redeem(partition, join, origin))
        return PAWL_E_BUSY;
    return propose(partition, &next);
}

void changes_join(struct partition *partition, struct bytes body, uint64_t connection)
{
    const struct origin origin = {.connection = connection};
    struct msg_join join;
    struct pawl_diag diag = {.text = ""};
    struct reason reason = NO_REASON;
    uint64_t node = 0;
    enum pawl_error error =
        codec_decode(&schema_join, body, &partition->replica->turn_arena, &join, NULL);
    if (error == PAWL_OK)
        error = let_in(partition, &join, origin, &node, &reason, &diag);
    if (error != PAWL_OK)
        refuse_join(partition, connection, error, reason, diag.text);
    else if (partition->changes.asked_count < CHANGES_ASKED_MAX)
        answer_later(partition, origin, node);
}

void changes_hello(struct partition *partition, struct bytes body, uint64_t from)
{
    struct msg_peer_hello hello;
    struct configuration next = partition->members.latest.is;
    if (!is_settled(partition) ||
        codec_decode(&schema_peer_hello, body, &partition->replica->turn_arena, &hello, NULL) !=
            PAWL_OK ||
        !configuration_move(&next, from, hello.peer_address, hello.client_address))
        return;
    (void)propose(partition, &next); /* else the next hello says it again */
}

/* ---- what a person asks for ---- */

/* False: not all of it is on record. */
static bool note_change(struct partition *partition, struct origin origin,
                        const struct msg_members *members)
{
    const struct bytes *names = members->remove.elements;
    char text[64];
    for (size_t i = 0; i < members->remove.count; i++)
        if (!act_note(partition, origin, "node-removed", names[i]))
            return false;
    if (members->standby.size > 0 &&
        !act_note(partition, origin, "standby-started", members->standby))
        return false;
    if (members->end_standby.size > 0 &&
        !act_note(partition, origin, "standby-ended", members->end_standby))
        return false;
    snprintf(text, sizeof text, "%u", (unsigned)members->voters);
    return members->voters == 0 || act_note(partition, origin, "voters-wanted", bytes_string(text));
}

/* A leader that has just taken over for a removal does not know yet which learners are ready. */
static bool awaits_learner(const struct partition *partition, const struct member_seen *seen)
{
    const struct replica *replica = partition->replica;
    if (partition->transfer.moved_us == 0 ||
        replica->now_us - partition->transfer.moved_us >
            (uint64_t)replica->options.election_timeout_ms_max * 1000)
        return false;
    for (size_t i = 0; i < partition->members.count; i++)
        if (partition->members.at[i].who.votes == 0 && !seen[i].is_level)
            return true;
    return false;
}

/* The next entries follow this one in the log, so none of them is committed before it is. */
static enum pawl_error resume(struct partition *partition, struct origin origin)
{
    struct configuration next = partition->members.latest.is;
    if (next.is_paused) {
        if (!is_settled(partition) || !act_note(partition, origin, "cluster-resumed", nothing))
            return PAWL_E_BUSY;
        next.is_paused = false;
        next.is_resuming = !NODE_MUTANT(RESUME_DISPATCHES_AT_ONCE);
        TRY(propose(partition, &next));
    }

    answer_later(partition, origin, 0);
    return PAWL_OK;
}

/* A leader that is to leave hands over first, and the next one is asked again. */
static enum pawl_error change(struct partition *partition, const struct msg_request *request,
                              struct origin origin, struct reason *reason_out,
                              struct pawl_diag *diag)
{
    struct member_seen seen[MEMBERS_MAX];
    struct configuration next = partition->members.latest.is;
    struct msg_members members;
    TRY(codec_decode(&schema_members, request->body, &partition->replica->turn_arena, &members,
                     diag));
    if (members.resumes)
        return resume(partition, origin);
    const struct id128 id = id128_is_none(request->alias) ? request->request : request->alias;
    if (!id128_equal(next.change, id)) { /* else it is asked again */
        if (!is_settled(partition))
            return PAWL_E_BUSY;
        look(partition, seen);
        if (awaits_learner(partition, seen))
            return PAWL_E_BUSY;
        TRY(configuration_change(&next, &members, seen, reason_out, diag));
        if (!configuration_votes(&next, partition->replica->options.node))
            return transfer_within(partition, &next, origin, diag);
        next.change = id;
        if (!note_change(partition, origin, &members))
            return PAWL_E_BUSY;
        TRY(propose(partition, &next));
    }
    answer_later(partition, origin, 0);
    return PAWL_OK;
}

void changes_take(struct partition *partition, const struct msg_request *request,
                  struct origin origin)
{
    struct pawl_diag diag = {.text = ""};
    struct reason reason = NO_REASON;
    enum pawl_error error = PAWL_E_BUSY;
    if (id128_is_none(request->request))
        error = PAWL_E_INVALID;
    else if (partition->changes.asked_count < CHANGES_ASKED_MAX)
        error = change(partition, request, origin, &reason, &diag);
    if (error != PAWL_OK)
        connection_respond_reason(partition->replica, origin, error, reason,
                                  bytes_string(diag.text), nothing, 0);
}

/* ---- what happens by itself ---- */

/* This leader is reached elsewhere than where its members look for it. */
static bool is_astray(const struct partition *partition)
{
    const struct replica_options *options = &partition->replica->options;
    const struct msg_member *self = members_find(partition, options->node);
    return self != NULL && options->peer_address.size > 0 &&
           (!bytes_equal(self->peer_address, options->peer_address) ||
            !bytes_equal(self->client_address, options->client_address));
}

/* Those with whom the cluster began know each other from the beginning, not from its log. Who has
 * lost everything hears of them by an entry alone: without one it would never vote again, nor tell
 * a client who leads. */
static bool is_missed(const struct partition *partition)
{
    const struct members *members = &partition->members;
    struct raft_progress progress;
    for (size_t i = 0; i < members->count && members->latest.is.index == 0; i++)
        if (raft_progress_of(partition->raft, members->at[i].who.node, &progress) &&
            progress.is_withheld)
            return true;
    return false;
}

/* Returns true if it has proposed to dispatch steps again. */
static bool resumption_finish(struct partition *partition)
{
    if (!partition->members.latest.is.is_resuming || !timers_have_caught_up(partition))
        return false;

    struct configuration next = partition->members.latest.is;
    next.is_resuming = false;
    if (propose(partition, &next) != PAWL_OK)
        return false;
    timers_resumed(partition);
    return true;
}

/* This is all that a leader does below OLDEST_LEVEL. */
static void old_version_raise(struct partition *partition)
{
    if (cluster_version_is_blocked(partition)) {
        consensus_step_down(partition);
        return;
    }
    if (raft_commit_index(partition->raft) < partition->role.noop_index || is_changing(partition) ||
        !cluster_version_is_unopposed(partition))
        return;

    struct configuration next = partition->members.latest.is;
    next.level = cluster_version_target(partition);
    (void)propose(partition, &next); /* else the next turn tries it */
}

void changes_due(struct partition *partition)
{
    const struct configuration *latest = &partition->members.latest.is;
    struct member_seen seen[MEMBERS_MAX];
    if (partition->role.kind == RAFT_LEADER && latest->level < cluster_version_oldest(partition))
        old_version_raise(partition);
    if (!is_settled(partition))
        return;
    for (size_t i = 0; i < partition->changes.asked_count; i++)
        answer(partition, &partition->changes.asked[i]);
    partition->changes.asked_count = 0;
    if (resumption_finish(partition))
        return;

    const struct replica_options *options = &partition->replica->options;
    const uint32_t level = cluster_version_target(partition);
    /* A new or restored cluster may be held at its first version, so that no rise records it. */
    const bool is_unrecorded =
        latest->index == 0 && (latest->is_paused || latest->member_count == 1);
    const bool is_other =
        level > latest->level || is_unrecorded || is_astray(partition) || is_missed(partition);
    if (configuration_voter_count(latest) == latest->member_count && !is_other)
        return;
    if (!first_credentials_install(partition))
        return;
    struct configuration next = *latest;
    if (level > next.level)
        next.level = level;
    (void)configuration_move(&next, options->node, options->peer_address, options->client_address);
    look(partition, seen);
    if (configuration_promote(&next, seen) || is_other)
        (void)propose(partition, &next); /* else the next turn tries it */
}
