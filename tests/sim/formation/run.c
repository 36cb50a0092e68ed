#include "tests/sim/formation/run.h"

#include <assert.h>
#include <stdarg.h>

#include "tests/sim/formation/world.h"
#include "tests/sim/must.h"

enum {
    STEP_US = 5000,
    LOOK_US = 250000,
    SECOND_US = 1000000,
    OUTAGE_US_MAX = 20 * SECOND_US,
    WAIT_US = 60 * SECOND_US,      /* outlasts an outage and the replacement of a silent member */
    COMPLETE_US = 180 * SECOND_US, /* after the last fault */
};

void world_trace(const struct world *world, const char *format, ...)
{
    va_list arguments;
    if (!world->is_traced)
        return;
    printf("%12.6f  ", (double)world->events.now_us / 1e6);
    va_start(arguments, format);
    vprintf(format, arguments);
    va_end(arguments);
    putchar('\n');
}

void world_fail(struct world *world, const char *format, ...)
{
    va_list arguments;
    char *failure = world->result->failure;
    if (failure[0] != '\0')
        return;
    va_start(arguments, format);
    vsnprintf(failure, sizeof world->result->failure, format, arguments);
    va_end(arguments);
    world_trace(world, "FAILED: %s", failure);
}

/* Faults */

static uint64_t outage_us(struct world *world)
{
    const bool is_long = random_chance(&world->random, 300000);
    return random_below(&world->random, is_long ? OUTAGE_US_MAX : SECOND_US);
}

static void kill_process(struct member *member)
{
    member_kill(member, outage_us(member->world));
}

static void cut_power(struct member *member)
{
    member_cut_power(member, outage_us(member->world));
}

static void wipe(struct member *member)
{
    member_wipe(member, outage_us(member->world));
}

static void pause_process(struct member *member)
{
    member->paused_until_us = member->world->events.now_us + outage_us(member->world);
}

static void isolate(struct member *member)
{
    member->isolated_until_us = member->world->events.now_us + outage_us(member->world);
}

/* Its name does not resolve, or leads to another member. */
static void misdirect(struct member *member)
{
    struct world *world = member->world;
    const size_t to = random_below(&world->random, world->member_count + 1);
    member->name_leads_to = to < world->member_count ? to : NOWHERE;
    member->name_wrong_until_us = world->events.now_us + outage_us(world);
}

static void move_all(struct member *member)
{
    for (size_t i = 0; i < member->world->member_count; i++) {
        kill_process(&member->world->members[i]);
        misdirect(&member->world->members[i]);
    }
}

static void wipe_all(struct member *member)
{
    for (size_t i = 0; i < member->world->member_count; i++)
        wipe(&member->world->members[i]);
}

static void wipe_others_and_hide(struct member *member)
{
    struct world *world = member->world;
    for (size_t i = 0; i < world->member_count; i++)
        if (i != member->index)
            wipe(&world->members[i]);
    (random_chance(&world->random, 500000) ? isolate : misdirect)(member);
}

static const struct fault {
    const char *name;
    void (*strike)(struct member *member);
    unsigned percent;
    bool wipes;
} faults[] = {
    {"killed", kill_process, 20, false},
    {"power cut", cut_power, 15, false},
    {"wiped", wipe, 20, true},
    {"paused", pause_process, 10, false},
    {"isolated", isolate, 10, false},
    {"its name is wrong", misdirect, 10, false},
    {"all restart under new addresses", move_all, 5, false},
    {"all are wiped", wipe_all, 5, true},
    {"unreachable, and all others are wiped", wipe_others_and_hide, 5, true},
};

void world_strike(struct world *world, bool may_wipe)
{
    const struct fault *fault = faults;
    if (world->events.now_us < world->next_fault_us)
        return;
    for (uint64_t rest = random_below(&world->random, 100); rest >= fault->percent; fault++)
        rest -= fault->percent;
    if (fault->wipes && !may_wipe)
        return;
    const bool is_founder = random_chance(&world->random, 300000);
    const size_t index = is_founder ? 0 : random_below(&world->random, world->member_count);
    world_trace(world, "n%zu: %s", index + 1, fault->name);
    fault->strike(&world->members[index]);
    world->next_fault_us = world->events.now_us + outage_us(world) + outage_us(world);
}

void world_hasten_fault(struct world *world)
{
    if (random_chance(&world->random, 300000))
        world->next_fault_us = world->events.now_us + random_below(&world->random, 300000);
}

/* A run */

static void prepare(struct world *world)
{
    static const char *const names[WORLD_MEMBERS_MAX][2] = {{"n1", "n1:1"}, {"n2", "n2:1"},
                                                            {"n3", "n3:1"}, {"n4", "n4:1"},
                                                            {"n5", "n5:1"}, {"n6", "n6:1"}};
    static const char *const credentials[][2] = {{"admin", "admin"}, {"stats", "*/read"}};
    struct formation *formation = &world->initial.formation;
    bool is_valid = true;
    random_fill(&world->random, formation->token_secret, KEY_BYTES);
    for (size_t i = 0; i < world->member_count; i++)
        is_valid &= formation_add_member(formation, bytes_string(names[i][0]),
                                         bytes_string(names[i][1]), NULL) == PAWL_OK;
    for (size_t i = 0; i < sizeof credentials / sizeof credentials[0]; i++) {
        uint8_t key[KEY_BYTES];
        random_fill(&world->random, key, sizeof key);
        is_valid &= formation_add_credential(formation, bytes_string(credentials[i][0]),
                                             bytes_string(credentials[i][1]), key, &world->arena,
                                             NULL, NULL) == PAWL_OK;
    }
    is_valid &=
        formation_credentials(formation, &world->arena, &world->initial.credentials) == PAWL_OK;
    formation = &world->changed.formation;
    *formation = world->initial.formation;
    formation->is_founded = true;
    for (size_t i = world->member_count; i < WORLD_MEMBERS_MAX; i++)
        is_valid &= formation_add_member(formation, bytes_string(names[i][0]),
                                         bytes_string(names[i][1]), NULL) == PAWL_OK;
    is_valid &=
        formation_credentials(formation, &world->arena, &world->changed.credentials) == PAWL_OK;
    assert(is_valid);
}

static void begin(struct world *world, uint64_t seed)
{
    static const size_t sizes[] = {1, 3, 3, 3, 3, 3, 5, 5};
    random_seed(&world->random, seed);
    world->clock.events = &world->events;
    world->engine = engine_new();
    world->member_count = sizes[random_below(&world->random, sizeof sizes / sizeof sizes[0])];
    world->is_growing = seed % 4 == 2;
    if (world->is_growing && world->member_count > 3)
        world->member_count = 1;
    world->faults_until_us = random_below(&world->random, 90 * (uint64_t)SECOND_US);
    world->next_fault_us = outage_us(world);
    prepare(world);
    for (size_t i = 0; i < world->member_count; i++) {
        member_init(world, i);
        kill_process(&world->members[i]); /* they start in any order */
        if (random_chance(&world->random, 300000))
            misdirect(&world->members[i]);
    }
}

static void step_members(struct world *world)
{
    for (size_t i = 0; i < world->member_count; i++) {
        if (world->events.now_us >= world->members[i].name_wrong_until_us)
            world->members[i].name_leads_to = i;
        member_step(&world->members[i]);
    }
}

void world_step(struct world *world)
{
    world->events.now_us += STEP_US;
    step_members(world);
}

/* Returns false when the run is over. */
static bool step(struct world *world)
{
    const uint64_t now_us = world->events.now_us += STEP_US;
    if (now_us < world->faults_until_us)
        world_strike(world, true);
    step_members(world);
    if (now_us % LOOK_US != 0)
        return true;
    if (check_is_complete(world))
        return now_us < world->faults_until_us;
    if (!check_must_complete(world)) {
        world->result->is_waiting = now_us >= world->faults_until_us + WAIT_US;
        return !world->result->is_waiting;
    }
    if (now_us >= world->faults_until_us + COMPLETE_US)
        world_fail(world, "liveness: not all members are voters long after the last fault");
    return true;
}

struct formation_result formation_run(uint64_t seed, bool is_traced)
{
    struct formation_result result = {.failure = ""};
    struct world *world = must_alloc(sizeof *world);
    world->is_traced = is_traced;
    world->result = &result;
    begin(world, seed);
    if (world->is_growing)
        growth_run(world);
    while (!world->is_growing && result.failure[0] == '\0' && step(world))
        continue;
    result.hash = world->events.hash;
    for (size_t i = 0; i < world->member_count; i++)
        member_done(&world->members[i]);
    engine_free(world->engine);
    arena_done(&world->arena);
    free(world);
    return result;
}
