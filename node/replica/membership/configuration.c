#include "node/replica/membership/configuration.h"

#include <stdio.h>

#include "node/replica/base/mutant.h"
#include "proto/reasons/reasons.h"

enum { HEARD_MS = 3000 }; /* a member that was silent for no longer counts as up */

const struct bytes configuration_key = BYTES_INITIAL(CONFIGURATION_KEY);

/* ---- as bytes ---- */

static bool is_sound(const struct configuration *configuration)
{
    size_t voter_count = 0;
    for (size_t i = 0; i < configuration->member_count; i++) {
        const struct msg_member *member = &configuration->members[i];
        const uint64_t before = i > 0 ? configuration->members[i - 1].node : 0;
        if (member->node <= before || member->node > configuration->last_node ||
            member->votes > (MEMBER_VOTES | MEMBER_VOTED))
            return false;
        voter_count += (member->votes & MEMBER_VOTES) != 0;
    }
    return voter_count > 0 && configuration->voters_wanted > 0 &&
           configuration->last_node <= INT64_MAX;
}

enum pawl_error configuration_decode(struct bytes payload, struct arena *arena,
                                     struct configuration *configuration_out)
{
    struct msg_configuration message;
    TRY(codec_decode(&schema_configuration, payload, arena, &message, NULL));
    struct configuration configuration = {.member_count = message.members.count,
                                          .voters_wanted = message.voters_wanted,
                                          .last_node = message.last_node,
                                          .is_formed = message.is_formed,
                                          .change = message.change,
                                          .number = message.number,
                                          .index = message.index,
                                          .cluster = message.cluster,
                                          .level = message.level,
                                          .founder = message.founder,
                                          .is_paused = message.is_paused,
                                          .is_resuming = message.is_resuming};
    if (message.members.count > 0)
        memcpy(configuration.members, message.members.elements,
               message.members.count * sizeof configuration.members[0]);
    if (!is_sound(&configuration))
        return PAWL_E_INVALID;
    *configuration_out = configuration;
    return PAWL_OK;
}

enum pawl_error configuration_entry_decode(struct bytes payload, struct arena *arena,
                                           struct configuration *configuration_out)
{
    struct entry entry;
    TRY(entry_decode(payload, arena, &entry));
    if (entry.write_count != 1 || entry.writes[0].table != TABLE_META ||
        !bytes_equal(entry.writes[0].key, configuration_key))
        return PAWL_E_INVALID;
    return configuration_decode(entry.writes[0].value, arena, configuration_out);
}

void configuration_entry_encode(const struct configuration *configuration, struct buffer *out)
{
    struct buffer value = {0};
    struct msg_member members[MEMBERS_MAX];
    memcpy(members, configuration->members, sizeof members);
    const struct msg_configuration message = {
        .members = {.elements = members, .count = configuration->member_count},
        .voters_wanted = configuration->voters_wanted,
        .last_node = configuration->last_node,
        .is_formed = configuration->is_formed,
        .change = configuration->change,
        .number = configuration->number,
        .index = configuration->index,
        .cluster = configuration->cluster,
        .level = configuration->level,
        .founder = configuration->founder,
        .is_paused = configuration->is_paused,
        .is_resuming = configuration->is_resuming};
    codec_encode(&schema_configuration, &message, &value);
    struct row_write write = {
        .table = TABLE_META, .key = configuration_key, .value = buffer_bytes(&value)};
    entry_encode(&(struct entry){.writes = &write, .write_count = 1}, out);
    out->is_failed |= value.is_failed;
    buffer_done(&value);
}

struct configuration configuration_first(const struct msg_member *members, size_t member_count,
                                         uint32_t voters_wanted)
{
    struct configuration first = {.member_count = member_count,
                                  .level = OLDEST_LEVEL,
                                  .voters_wanted =
                                      voters_wanted > 0 ? voters_wanted : (uint32_t)member_count};
    for (size_t i = 0; i < member_count; i++) {
        first.members[i] = members[i];
        first.members[i].votes = MEMBER_VOTES;
        if (members[i].node > first.last_node)
            first.last_node = members[i].node;
    }
    first.is_formed = member_count > 0 && member_count >= first.voters_wanted;
    return first;
}

/* ---- looking ---- */

size_t configuration_place(const struct configuration *configuration, uint64_t node)
{
    size_t i = 0;
    while (i < configuration->member_count && configuration->members[i].node != node)
        i++;
    return i;
}

static size_t count_votes(const struct configuration *configuration, enum member_votes which)
{
    size_t count = 0;
    for (size_t i = 0; i < configuration->member_count; i++)
        count += (configuration->members[i].votes & which) != 0;
    return count;
}

/* Two members may have one name: a node and whoever is to replace it. Then their ids tell them
 * apart. */
static bool is_named(const struct msg_member *member, struct bytes name)
{
    char id[24];
    snprintf(id, sizeof id, "%llu", (unsigned long long)member->node);
    return bytes_equal(member->name, name) || bytes_equal(bytes_string(id), name);
}

size_t configuration_find(const struct configuration *configuration, struct bytes name)
{
    size_t i = 0;
    while (i < configuration->member_count && !is_named(&configuration->members[i], name))
        i++;
    return i;
}

bool configuration_votes(const struct configuration *configuration, uint64_t node)
{
    const size_t place = configuration_place(configuration, node);
    return place < configuration->member_count &&
           (configuration->members[place].votes & MEMBER_VOTES) != 0;
}

bool configuration_is_joint(const struct configuration *configuration)
{
    return count_votes(configuration, MEMBER_VOTED) > 0;
}

size_t configuration_voter_count(const struct configuration *configuration)
{
    return count_votes(configuration, MEMBER_VOTES);
}

uint32_t configuration_intended_voters(const struct configuration *configuration, bool is_restored,
                                       uint32_t formation_size)
{
    uint32_t count = configuration->voters_wanted;
    uint32_t eligible = 0;
    for (size_t i = 0; i < configuration->member_count; i++)
        eligible += !configuration->members[i].is_standby;
    if (is_restored && count == 1 && eligible > 0)
        count = (eligible - 1) | 1;
    return id128_is_none(configuration->change) && formation_size > count ? formation_size : count;
}

const char *configuration_role(const struct configuration *configuration, size_t place)
{
    const uint8_t votes = configuration->members[place].votes;
    if (votes == 0)
        return configuration->members[place].is_standby ? "standby" : "learner";
    if (votes == MEMBER_VOTED)
        return "leaving";
    return votes == MEMBER_VOTES && configuration_is_joint(configuration) ? "arriving" : "voter";
}

struct raft_configuration configuration_for_raft(const struct configuration *configuration)
{
    struct raft_configuration raft = {.change = configuration->number};
    for (size_t i = 0; i < configuration->member_count; i++) {
        const struct msg_member *member = &configuration->members[i];
        if ((member->votes & MEMBER_VOTES) != 0)
            raft.voters[raft.voter_count++] = member->node;
        if ((member->votes & MEMBER_VOTED) != 0)
            raft.old_voters[raft.old_voter_count++] = member->node;
        if (member->votes == 0)
            raft.learners[raft.learner_count++] = member->node;
    }
    return raft;
}

/* ---- changing ---- */

/* A set of members: bit i is the one at place i. */
typedef uint32_t member_set;

static member_set bit_of(size_t place)
{
    return (member_set)1 << place;
}

static size_t count_of(member_set set)
{
    return (size_t)__builtin_popcount(set);
}

static member_set voters_of(const struct configuration *configuration)
{
    member_set voters = 0;
    for (size_t i = 0; i < configuration->member_count; i++)
        if ((configuration->members[i].votes & MEMBER_VOTES) != 0)
            voters |= bit_of(i);
    return voters;
}

static void drop(struct configuration *configuration, member_set leaving)
{
    size_t kept = 0;
    for (size_t i = 0; i < configuration->member_count; i++)
        if ((leaving & bit_of(i)) == 0)
            configuration->members[kept++] = configuration->members[i];
    configuration->member_count = kept;
}

static void forget_replaced(struct configuration *configuration)
{
    for (size_t i = 0; i < configuration->member_count; i++) {
        struct msg_member *member = &configuration->members[i];
        if (configuration_place(configuration, member->replaces) == configuration->member_count)
            member->replaces = 0;
    }
}

void configuration_settle(struct configuration *configuration)
{
    member_set leaving = 0;
    for (size_t i = 0; i < configuration->member_count; i++)
        if (configuration->members[i].votes == MEMBER_VOTED)
            leaving |= bit_of(i);
    drop(configuration, leaving);
    forget_replaced(configuration);
    for (size_t i = 0; i < configuration->member_count; i++)
        configuration->members[i].votes &= MEMBER_VOTES;
    if (configuration_voter_count(configuration) >= configuration->voters_wanted)
        configuration->is_formed = true;
}

/* Other voters make a joint configuration. Who was no voter leaves at once. */
static void take_on(struct configuration *configuration, member_set voters, member_set leaving)
{
    const member_set before = voters_of(configuration);
    for (size_t i = 0; i < configuration->member_count && voters != before; i++)
        configuration->members[i].votes = (uint8_t)(((voters & bit_of(i)) != 0 ? MEMBER_VOTES : 0) |
                                                    ((before & bit_of(i)) != 0 ? MEMBER_VOTED : 0));
    drop(configuration, leaving & ~before);
    if (voters == before)
        configuration_settle(configuration);
}

/* Learners that could vote now. */
static member_set ready_of(const struct configuration *configuration,
                           const struct member_seen *seen)
{
    member_set ready = 0;
    for (size_t i = 0; i < configuration->member_count; i++)
        if (configuration->members[i].votes == 0 && seen[i].is_level &&
            seen[i].silent_ms < HEARD_MS &&
            (!configuration->members[i].is_standby || NODE_MUTANT(STANDBY_PROMOTED)))
            ready |= bit_of(i);
    return ready;
}

/* As many as are wanted, and never to an even number: that survives no more than one less. */
static member_set fill_up(member_set voters, member_set ready, size_t wanted)
{
    const size_t count = count_of(voters);
    size_t reached = count + count_of(ready);
    if (reached > wanted)
        reached = wanted;
    if (reached % 2 == 0)
        reached--;
    for (size_t i = 0; i < MEMBERS_MAX && count_of(voters) < reached; i++)
        voters |= ready & bit_of(i);
    return voters;
}

bool configuration_promote(struct configuration *configuration, const struct member_seen *seen)
{
    const member_set before = voters_of(configuration), ready = ready_of(configuration, seen);
    member_set voters = before;
    for (size_t i = 0; i < configuration->member_count; i++) {
        const size_t replaced =
            configuration_place(configuration, configuration->members[i].replaces);
        if ((ready & bit_of(i)) == 0 || replaced == configuration->member_count ||
            seen[replaced].silent_ms < HEARD_MS) /* it is back, and keeps its place */
            continue;
        voters = (voters & ~bit_of(replaced)) | bit_of(i);
    }
    voters = fill_up(voters, ready & ~voters, configuration->voters_wanted);
    if (voters == before)
        return false;
    take_on(configuration, voters, 0);
    return true;
}

/* ---- joining ---- */

bool configuration_move(struct configuration *configuration, uint64_t node,
                        struct bytes peer_address, struct bytes client_address)
{
    const size_t place = configuration_place(configuration, node);
    struct msg_member *member = &configuration->members[place];
    if (place == configuration->member_count || peer_address.size == 0 ||
        (bytes_equal(member->peer_address, peer_address) &&
         bytes_equal(member->client_address, client_address)))
        return false;
    member->peer_address = peer_address;
    member->client_address = client_address;
    return true;
}

static enum pawl_error refuse_name(const struct msg_member *member, uint64_t silent_ms,
                                   struct pawl_diag *diag)
{
    return diag_fail(
        diag, PAWL_E_EXISTS,
        "member %.*s already exists at %.*s and was last seen %llu s ago. Choose another name or, "
        "if that member is permanently gone, replace it %d s after it was last seen",
        (int)member->name.size, (const char *)member->name.data, (int)member->peer_address.size,
        (const char *)member->peer_address.data, (unsigned long long)silent_ms / 1000,
        MEMBER_GONE_MS / 1000);
}

enum pawl_error configuration_join(struct configuration *configuration, const struct msg_join *join,
                                   const struct member_seen *seen, uint64_t *node_out,
                                   struct reason *reason_out, struct pawl_diag *diag)
{
    size_t replaced = configuration->member_count;
    for (size_t i = 0; i < configuration->member_count; i++) {
        const struct msg_member *member = &configuration->members[i];
        if (id128_equal(member->data, join->data)) {
            *node_out = member->node;
            (void)configuration_move(configuration, member->node, join->peer_address,
                                     join->client_address);
            return PAWL_OK;
        }
        if (!bytes_equal(member->name, join->name))
            continue;
        if (seen[i].silent_ms < MEMBER_GONE_MS)
            return refuse_name(member, seen[i].silent_ms, diag);
        replaced = i;
    }
    const size_t last = configuration->member_count - 1;
    struct msg_member newcomer = {.node = (NODE_MUTANT(ID_GIVEN_TWICE)
                                               ? configuration->members[last].node
                                               : configuration->last_node) +
                                          1,
                                  .name = join->name,
                                  .peer_address = join->peer_address,
                                  .client_address = join->client_address,
                                  .data = join->data,
                                  .key = join->key};
    if (replaced < configuration->member_count) {
        const struct msg_member *old = &configuration->members[replaced];
        newcomer.replaces = old->votes == 0 ? old->replaces : old->node;
        newcomer.is_standby = old->is_standby && !NODE_MUTANT(STANDBY_NOT_INHERITED);
        drop(configuration, old->votes == 0 ? bit_of(replaced) : 0);
    }
    newcomer.is_standby |= join->is_standby && newcomer.replaces == 0;
    if (configuration->member_count == MEMBERS_MAX) {
        *reason_out = REASON(TOO_MANY_MEMBERS);
        return diag_fail(diag, PAWL_E_LIMIT, "the cluster already has %d members; remove one first",
                         MEMBERS_MAX);
    }
    *node_out = configuration->last_node = newcomer.node;
    configuration->members[configuration->member_count++] = newcomer;
    return PAWL_OK;
}

/* ---- what a person asks for ---- */

/* An id that was given out and is nobody's: its node has left, as is asked for. */
static bool has_left(const struct configuration *configuration, struct bytes name)
{
    uint64_t node = 0;
    for (size_t i = 0; i < name.size; i++) {
        if (name.data[i] < '0' || name.data[i] > '9' || node > configuration->last_node)
            return false;
        node = node * 10 + (uint64_t)(name.data[i] - '0');
    }
    return node > 0 && node <= configuration->last_node;
}

static enum pawl_error find_named(const struct configuration *configuration,
                                  const struct list *names, member_set *named_out,
                                  struct reason *reason_out, struct pawl_diag *diag)
{
    const struct bytes *name = names->elements;
    member_set named = 0;
    for (size_t i = 0; i < names->count; i++) {
        const member_set before = named;
        for (size_t k = 0; k < configuration->member_count; k++)
            if (is_named(&configuration->members[k], name[i]))
                named |= bit_of(k);
        if (named == before && !has_left(configuration, name[i])) {
            *reason_out = REASON(MEMBER_NOT_FOUND);
            return diag_fail(diag, PAWL_E_NOT_FOUND, "no other member is named %.*s",
                             (int)name[i].size, (const char *)name[i].data);
        }
    }
    *named_out = named;
    return PAWL_OK;
}

static size_t survivable(size_t voter_count)
{
    return voter_count > 0 ? (voter_count - 1) / 2 : 0;
}

/* "removing n2: 3 -> 2 voters, then no failure is survived" */
static enum pawl_error refuse_plan(const struct configuration *configuration, member_set leaving,
                                   size_t before, size_t after, struct reason *reason_out,
                                   struct pawl_diag *diag)
{
    char names[256] = "";
    size_t size = 0;
    for (size_t i = 0; i < configuration->member_count && size < sizeof names; i++)
        if ((leaving & bit_of(i)) != 0)
            size += (size_t)snprintf(names + size, sizeof names - size, "%s%.*s",
                                     size > 0 ? ", " : "", (int)configuration->members[i].name.size,
                                     (const char *)configuration->members[i].name.data);
    *reason_out = REASON(LOWERS_TOLERANCE);
    return diag_fail(diag, PAWL_E_CONFLICT,
                     "removing %s: %zu -> %zu voters, which tolerates %s. Join another node first, "
                     "or %slower the number of voters to %zu",
                     size > 0 ? names : "voters", before, after,
                     survivable(after) == 0   ? "no failures"
                     : survivable(after) == 1 ? "only one failure"
                                              : "fewer failures",
                     after % 2 == 0 ? "remove one more node and " : "",
                     after % 2 == 0 ? after - 1 : after);
}

static enum pawl_error check_plan(const struct configuration *configuration, member_set voters,
                                  member_set leaving, const struct member_seen *seen,
                                  struct reason *reason_out, struct pawl_diag *diag)
{
    const size_t before = configuration_voter_count(configuration), after = count_of(voters);
    size_t up = 0;
    for (size_t i = 0; i < configuration->member_count; i++)
        up += (voters & bit_of(i)) != 0 && seen[i].silent_ms < HEARD_MS;
    if (up < after / 2 + 1)
        return diag_fail(diag, PAWL_E_CONFLICT,
                         "%zu voters would remain and only %zu of them are responding, which is "
                         "not a quorum. Start the others first",
                         after, up);
    const size_t wanted =
        before < configuration->voters_wanted ? before : configuration->voters_wanted;
    if (survivable(after) < survivable(wanted))
        return refuse_plan(configuration, leaving, before, after, reason_out, diag);
    return PAWL_OK;
}

static enum pawl_error standby_mark(struct configuration *configuration, struct bytes name,
                                    bool is_standby, struct pawl_diag *diag)
{
    const size_t place = configuration_find(configuration, name);
    if (place == configuration->member_count)
        return diag_fail(diag, PAWL_E_NOT_FOUND, "no member is named %.*s; join the node first",
                         (int)name.size, (const char *)name.data);
    struct msg_member *member = &configuration->members[place];
    if (is_standby && (member->votes != 0 || member->replaces != 0))
        return diag_fail(
            diag, PAWL_E_CONFLICT,
            "%.*s is a voter or replaces one, so it cannot be a standby. Nothing was changed; "
            "remove it, and join it again when the cluster has all its voters",
            (int)name.size, (const char *)name.data);
    member->is_standby = is_standby;
    return PAWL_OK;
}

enum pawl_error configuration_change(struct configuration *configuration,
                                     const struct msg_members *change,
                                     const struct member_seen *seen, struct reason *reason_out,
                                     struct pawl_diag *diag)
{
    struct configuration next = *configuration;
    member_set leaving = 0, voters;
    if (change->standby.size > 0)
        TRY(standby_mark(&next, change->standby, true, diag));
    if (change->end_standby.size > 0)
        TRY(standby_mark(&next, change->end_standby, false, diag));
    TRY(find_named(&next, &change->remove, &leaving, reason_out, diag));
    if (change->voters > MEMBERS_MAX || (change->voters > 0 && change->voters % 2 == 0))
        return diag_fail(diag, PAWL_E_INVALID,
                         "a cluster must have 1, 3, 5, 7 or 9 voters: an even number tolerates no "
                         "more failures than the odd number below it");
    if (change->voters > 0)
        next.voters_wanted = change->voters;
    voters = voters_of(&next) & ~leaving;
    if (count_of(voters) > next.voters_wanted) {
        *reason_out = REASON(TOO_MANY_VOTERS);
        return diag_fail(diag, PAWL_E_CONFLICT,
                         "the cluster has %zu voters. Specify which nodes to remove, to leave %u",
                         count_of(voters), (unsigned)next.voters_wanted);
    }
    voters = fill_up(voters, ready_of(&next, seen) & ~leaving, next.voters_wanted);
    TRY(check_plan(&next, voters, leaving, seen, reason_out, diag));
    take_on(&next, voters, leaving);
    *configuration = next;
    return PAWL_OK;
}
