#include "tests/sim/world/places.h"

#include <stdio.h>

#include "tests/sim/sim.h"

void places_move(struct sim_node *node)
{
    node->move_count++;
    snprintf(node->address, sizeof node->address, "n%u.%u:2", (unsigned)node->index + 1,
             (unsigned)node->move_count);
    sim_trace(node->sim, "node %u: moves to %s", (unsigned)node->index + 1, node->address);
    sim_node_kill(node, random_between(&node->random, 5000, 2000000));
}

void places_tell_replica(struct sim_node *node, struct replica_options *options)
{
    static const char *const names[SIM_NODES_MAX] = {"n1", "n2", "n3", "n4", "n5",
                                                     "n6", "n7", "n8", "n9"};
    static const char *const peers[SIM_NODES_MAX] = {"n1:2", "n2:2", "n3:2", "n4:2", "n5:2",
                                                     "n6:2", "n7:2", "n8:2", "n9:2"};
    static const char *const clients[SIM_NODES_MAX] = {"n1:1", "n2:1", "n3:1", "n4:1", "n5:1",
                                                       "n6:1", "n7:1", "n8:1", "n9:1"};
    const struct plan *plan = &node->sim->plan;
    options->name = bytes_string(names[node->index]);
    options->peer_address = bytes_string(node->address);
    if (node->move_count > 0)
        options->client_address = bytes_string(clients[node->index]); /* a name that follows it */
    if (node->index < plan->founder_count) /* who joins hears of the members */
        options->member_count = plan->founder_count;
    if (plan->change == CHANGE_BEGIN)
        options->voters_wanted = plan->voter_count;
    if (node->sim->restoration.is_done)
        options->voters_wanted = 1;
    for (size_t i = 0; i < options->member_count; i++)
        options->members[i] = (struct msg_member){.node = i + 1,
                                                  .name = bytes_string(names[i]),
                                                  .peer_address = bytes_string(peers[i]),
                                                  .client_address = bytes_string(clients[i])};
}

static bool is_elsewhere(const struct sim_node *node, const struct msg_member *members,
                         size_t member_count)
{
    for (size_t i = 0; i < member_count; i++)
        if (members[i].node == node->index + 1 && node->move_count > 0)
            return !bytes_equal(members[i].peer_address, bytes_string(node->address));
    return false;
}

bool places_is_astray(const struct sim_node *node)
{
    const struct configuration *now = &node->sim->membership.now;
    return is_elsewhere(node, now->members, now->member_count);
}

static bool are_connected(const struct sim *sim, const struct sim_node *a, const struct sim_node *b)
{
    return a->is_up && b->is_up && !a->is_paused && !b->is_paused &&
           !sim->network.links[a->index][b->index].is_cut &&
           !sim->network.links[b->index][a->index].is_cut;
}

/* All other voters have heard it for a while, and there is no second process of its node here. */
static void vouch(struct sim_node *node, const struct msg_member *members, size_t member_count)
{
    enum { TOGETHER_US = 3000000 };
    struct sim *sim = node->sim;
    for (size_t i = 0; i < member_count; i++)
        if (members[i].node != node->index + 1 && members[i].votes != 0 &&
            !are_connected(sim, node, &sim->nodes[members[i].node - 1]))
            node->alone_us = sim->events.now_us;
    if (sim->events.now_us - node->alone_us > TOGETHER_US)
        sim_node_vouch(node);
}

static void say_hello(struct sim_node *node)
{
    struct sim *sim = node->sim;
    struct buffer hello = {0};
    char client[8];
    snprintf(client, sizeof client, "n%u:1", (unsigned)node->index + 1);
    const struct msg_peer_hello message = {.from = node->index + 1,
                                           .peer_address = bytes_string(node->address),
                                           .client_address = bytes_string(client),
                                           .is_elsewhere = true};
    codec_encode(&schema_peer_hello, &message, &hello);
    for (uint32_t to = 0; to < sim->plan.node_count; to++)
        if (to != node->index)
            network_peer_send(sim, node->index, to, FRAME_PEER_HELLO, buffer_bytes(&hello));
    buffer_done(&hello);
}

void places_tell(struct sim *sim)
{
    for (uint32_t i = 0; i < sim->plan.node_count; i++) {
        struct sim_node *node = &sim->nodes[i];
        struct msg_member members[MEMBERS_MAX];
        if (!node->is_up || node->is_paused || node->move_count == 0) {
            node->alone_us = sim->events.now_us;
            continue;
        }
        const size_t member_count = replica_members(node->replica, members).count;
        if (is_elsewhere(node, members, member_count))
            say_hello(node);
        if (replica_status(node->replica).is_vote_withheld)
            vouch(node, members, member_count);
    }
}

static bool has(const struct msg_member *members, size_t count, const struct sim_node *node)
{
    for (size_t i = 0; i < count; i++)
        if (members[i].node == node->index + 1)
            return true;
    return false;
}

/* A member that is connected to this node knows more than it, and has him among the members. */
static bool is_introduced(const struct sim_node *node, const struct sim_node *stranger,
                          const struct msg_member *members, const struct replica_members *known)
{
    struct sim *sim = node->sim;
    struct msg_member others[MEMBERS_MAX];
    for (size_t i = 0; i < known->count; i++) {
        const struct sim_node *member = &sim->nodes[members[i].node - 1];
        if (member == node || !are_connected(sim, node, member))
            continue;
        const struct replica_members told = replica_members(member->replica, others);
        if (told.index > known->index && has(others, told.count, stranger))
            return true;
    }
    return false;
}

/* Of the voters, or of those before. */
static bool hears_majority(const struct sim_node *node, const struct msg_member *members,
                           size_t count, enum member_votes which, uint64_t since_us)
{
    size_t voters = 0, heard = 0;
    for (size_t i = 0; i < count; i++) {
        const uint64_t other = members[i].node - 1;
        voters += (members[i].votes & which) != 0;
        heard += (members[i].votes & which) != 0 &&
                 (other == node->index || node->told_us[other] >= since_us);
    }
    return 2 * heard > voters || voters == 0;
}

/* As peers_hearing.c has it. */
static bool hears_strangers(const struct sim_node *node, const struct msg_member *members,
                            const struct replica_members *known)
{
    enum { STRANGERS_US = 5000000 };
    if (known->count == 0)
        return true;
    if (known->count == 1 && has(members, 1, node))
        return known->index == 0 && replica_status(node->replica).is_vote_withheld;
    if (node->sim->events.now_us - node->awake_us <= STRANGERS_US)
        return false;
    const uint64_t since_us = node->sim->events.now_us - STRANGERS_US;
    return !hears_majority(node, members, known->count, MEMBER_VOTES, since_us) ||
           !hears_majority(node, members, known->count, MEMBER_VOTED, since_us);
}

bool places_hears(struct sim_node *node, const struct sim_node *from)
{
    struct msg_member members[MEMBERS_MAX];
    if (node->sim->plan.change == CHANGE_NONE)
        return true;
    const struct replica_members known = replica_members(node->replica, members);
    if (has(members, known.count, from)) {
        node->told_us[from->index] = node->sim->events.now_us;
        return true;
    }
    if (from->is_leaving && from->index + 1 <= known.removed_max)
        return false;
    if (is_introduced(node, from, members, &known) || hears_strangers(node, members, &known))
        return true;
    totals_count(&node->sim->totals, TOTAL_STRANGERS);
    return false;
}
