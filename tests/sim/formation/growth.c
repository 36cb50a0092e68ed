#include "tests/sim/formation/world.h"

enum { SECOND_US = 1000000, CALL_US = FOUNDING_CALL_MS * 1000, PHASE_SECONDS_MAX = 180 };

static size_t initial_count(const struct world *world)
{
    return world->initial.formation.member_count;
}

static bool is_called(const struct member *caller, const struct member *called)
{
    const struct formation_member *self = &called->world->changed.formation.members[called->index];
    struct msg_member known[MEMBERS_MAX];
    const struct replica_members members = replica_members(caller->replica, known);
    for (size_t i = 0; i < members.count; i++)
        if (bytes_equal(known[i].peer_address, self->client_address))
            return true;
    return bytes_equal(members.absent_founder, self->client_address);
}

static bool is_reachable(const struct member *member)
{
    const uint64_t now_us = member->world->events.now_us;
    return member->is_up && now_us >= member->isolated_until_us &&
           now_us >= member->paused_until_us && member->name_leads_to == member->index;
}

/* Runs until the members' next calls, which claim the nodes without a cluster that they reach. */
static void run_interval(struct world *world)
{
    do
        world_step(world);
    while (world->events.now_us % CALL_US != 0);
    for (size_t i = 0; i < world->member_count; i++)
        for (size_t k = 0; k < world->member_count; k++) {
            struct member *caller = &world->members[i], *called = &world->members[k];
            if (caller->replica != NULL && called->replica == NULL && is_reachable(caller) &&
                is_reachable(called) && is_called(caller, called))
                called->volume.is_claimed = true;
        }
}

static bool has_failed(const struct world *world)
{
    return world->result->failure[0] != '\0';
}

static void run_until(struct world *world, bool (*is_done)(struct world *world), const char *what)
{
    const uint64_t end_us = world->events.now_us + (uint64_t)PHASE_SECONDS_MAX * SECOND_US;
    while (!has_failed(world) && !is_done(world)) {
        run_interval(world);
        if (world->events.now_us > end_us)
            world_fail(world, "liveness: the cluster does not %s", what);
    }
}

static void run_seconds(struct world *world, uint64_t seconds, bool has_faults)
{
    const uint64_t end_us = world->events.now_us + seconds * SECOND_US;
    while (!has_failed(world) && world->events.now_us < end_us) {
        if (has_faults)
            world_strike(world, false);
        run_interval(world);
    }
}

/* With three more machines the cluster moves to them, and with two it grows. */
static bool is_moving(const struct world *world)
{
    return world->member_count == initial_count(world) + 3;
}

/* Acts as the operator: asks the leader for the next change, until none is left. */
static bool change_members(struct world *world)
{
    for (size_t i = 0; i < world->member_count; i++) {
        struct member *member = &world->members[i];
        struct msg_member known[MEMBERS_MAX];
        if (!replica_status(member->replica).is_active)
            continue;
        const struct replica_members members = replica_members(member->replica, known);
        struct msg_members change = {.voters =
                                         is_moving(world) ? 3 : (uint32_t)world->member_count};
        size_t voter_count = 0;
        for (size_t k = 0; k < members.count; k++) {
            voter_count += known[k].votes == MEMBER_VOTES;
            if (is_moving(world) &&
                formation_find(&world->initial.formation, known[k].name) < initial_count(world))
                change.remove = (struct list){&known[k].name, 1};
        }
        if (voter_count < change.voters)
            change.remove.count = 0;
        else if (change.remove.count == 0)
            return members.removed_max > 0; /* it is committed */
        member_request_change(member, &change);
    }
    return false;
}

static bool have_all_joined(struct world *world)
{
    for (size_t i = 0; i < world->member_count; i++)
        if (world->members[i].replica == NULL)
            return false;
    return true;
}

static void add_machines(struct world *world)
{
    const size_t count = world->member_count + 2 + random_below(&world->random, 2);
    const bool has_only_token = random_chance(&world->random, 500000);
    world_trace(world, "the formation gets %zu members", count);
    for (size_t i = 0; i < count; i++) {
        if (i >= world->member_count)
            member_init(world, i);
        member_kill(&world->members[i], random_below(&world->random, SECOND_US));
        world->members[i].file = &world->changed;
        world->members[i].has_only_token = has_only_token && i >= world->member_count;
    }
    world->member_count = count;
}

/* With the original file, only a call can tell them that the cluster exists. */
static void wipe_initial_members(struct world *world)
{
    const bool has_original_file = random_chance(&world->random, 700000);
    world_trace(world, "the initial members are wiped, and have the %s file",
                has_original_file ? "original" : "changed");
    for (size_t i = 0; i < initial_count(world); i++) {
        member_wipe(&world->members[i], random_below(&world->random, SECOND_US));
        world->members[i].file = has_original_file ? &world->initial : &world->changed;
    }
    if (has_original_file)
        run_seconds(world, 3, false);
}

static void stop_added_machines(struct world *world)
{
    world_trace(world, "the added members stop");
    for (size_t i = initial_count(world); i < world->member_count; i++)
        member_kill(&world->members[i], (uint64_t)PHASE_SECONDS_MAX * SECOND_US);
}

void growth_run(struct world *world)
{
    world->faults_until_us = 0;
    run_until(world, check_is_complete, "form");
    add_machines(world);
    run_until(world, have_all_joined, "admit the members of the changed file");
    run_until(world, change_members, "change its voters");
    run_seconds(world, 1, false);
    wipe_initial_members(world);
    stop_added_machines(world);
    run_seconds(world, 40, true);
    run_seconds(world, 30, false);
    world->result->is_waiting = true;
}
