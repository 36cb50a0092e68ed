/* The mover: lets leadership move on purpose, whatever happens meanwhile. It asks for a transfer,
 * drains nodes and resumes them, ends leaders in good order, and makes their disks stand still or
 * fills them up. It drains workers too, and never forgets to resume them. */
#include <stdlib.h>

#include "tests/sim/actors/actors.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"

enum { TIMER_NEXT, TIMER_ENDING, TIMER_DISK, TIMER_END_LEADER };

struct mover_actor {
    struct host *host;
    struct { /* a node that was told to end; NULL: none */
        struct sim_node *node;
        uint32_t life;
        uint64_t by_us;
    } ending;
    struct sim_node *ill; /* its disk does not serve; NULL: none */
    bool has_drained;     /* a worker, since all were resumed */
    bool is_asking;
    enum request_kind asked;
};

static void begin(void *self)
{
    struct mover_actor *mover = self;
    mover->is_asking = false;
    host_timer(mover->host, random_between(&mover->host->random, 1000000, 8000000), TIMER_NEXT);
}

static void ask(struct mover_actor *mover, enum request_kind kind, const void *message)
{
    struct host *host = mover->host;
    struct buffer body = {0};
    codec_encode(request_rule((uint8_t)kind)->schema, message, &body);
    struct client_input input = {.kind = CLIENT_IN_REQUEST,
                                 .request = {.token = 1,
                                             .kind = kind,
                                             .body = buffer_bytes(&body),
                                             .deadline_ms = host_now_ms(host) + 2000}};
    mover->is_asking = true;
    mover->asked = kind;
    host_input(host, &input);
    buffer_done(&body);
}

static void ask_for_transfer(struct mover_actor *mover, struct bytes node)
{
    ask(mover, REQUEST_TRANSFER, &(struct msg_transfer){.node = node});
}

/* To one of them, or to whoever is the best. */
static void move(struct mover_actor *mover)
{
    char name[16];
    const uint64_t node = random_below(&mover->host->random, mover->host->sim->plan.node_count + 1);
    snprintf(name, sizeof name, "%llu", (unsigned long long)node);
    ask_for_transfer(mover, bytes_string(node > 0 ? name : ""));
}

/* Any node may be the one that hears it; the others refuse. */
static void drain(struct mover_actor *mover)
{
    struct random *random = &mover->host->random;
    const struct msg_drain message = {
        .node = random_between(random, 1, mover->host->sim->plan.node_count),
        .is_over = random_chance(random, 500000)};
    ask(mover, REQUEST_DRAIN, &message);
}

/* Any program; most are no workers, and are not found. */
static void drain_worker(struct mover_actor *mover)
{
    char name[16];
    snprintf(name, sizeof name, ":%u",
             (unsigned)random_below(&mover->host->random, SIM_PROGRAMS_MAX));
    mover->has_drained = true;
    ask(mover, REQUEST_WORKER_DRAIN, &(struct msg_workers){.worker = bytes_string(name)});
}

static void resume_workers(struct mover_actor *mover)
{
    mover->has_drained = false;
    ask(mover, REQUEST_WORKER_DRAIN,
        &(struct msg_workers){.worker = BYTES_LITERAL(SIM_PROGRAM), .is_over = true});
}

/* As pawld does it: whoever leads hands over first, for a second at most. */
static void go_on_ending(struct mover_actor *mover)
{
    enum { LOOK_US = 1000 };
    struct host *host = mover->host;
    struct sim_node *node = mover->ending.node;
    const bool is_there = node->is_up && node->life == mover->ending.life;
    if (is_there && host->sim->events.now_us < mover->ending.by_us &&
        (node->is_paused || replica_retire(node->replica))) {
        host_timer(host, LOOK_US, TIMER_ENDING);
        return;
    }
    mover->ending.node = NULL;
    if (!is_there)
        return;
    totals_count(&host->sim->totals, TOTAL_ENDS_IN_ORDER);
    sim_node_kill(node, random_between(&host->random, 5000, 1500000));
}

/* NULL: there is none. */
static struct sim_node *leader_of(struct sim *sim)
{
    for (uint32_t i = 0; i < sim->plan.node_count; i++)
        if (sim->nodes[i].is_up && replica_status(sim->nodes[i].replica).role == RAFT_LEADER)
            return &sim->nodes[i];
    return NULL;
}

static void end_leader(struct mover_actor *mover)
{
    enum { HAND_OVER_US = 1000000 };
    struct sim *sim = mover->host->sim;
    mover->ending.node = leader_of(sim);
    if (mover->ending.node == NULL)
        return;
    sim_trace(sim, "node %u: is told to end", (unsigned)mover->ending.node->index + 1);
    mover->ending.life = mover->ending.node->life;
    mover->ending.by_us = sim->events.now_us + HAND_OVER_US;
    go_on_ending(mover);
}

void mover_end_leader(struct host *host)
{
    enum { SOON_US = 30000 };
    host_timer(host, random_below(&host->random, SOON_US), TIMER_END_LEADER);
}

/* Where a newcomer is filled from the log alone no disk may fill up: that cuts the log. */
static void strike_disk(struct mover_actor *mover)
{
    enum { STILL_US_MIN = 3000000, STILL_US_MAX = 9000000 };
    struct sim *sim = mover->host->sim;
    struct random *random = &mover->host->random;
    mover->ill = leader_of(sim);
    if (mover->ill == NULL)
        return;
    if (sim->plan.is_enabled[FAULT_DISK_FULL] && random_chance(random, 500000)) {
        sim_node_disk_fill(mover->ill);
    } else {
        mover->ill->sync_us_min = STILL_US_MIN;
        mover->ill->sync_us_max = STILL_US_MAX;
    }
    sim_trace(sim, "node %u: its disk %s", (unsigned)mover->ill->index + 1,
              mover->ill->is_disk_full ? "is full" : "stands still");
    totals_count(&sim->totals, TOTAL_DISKS_ILL);
    host_timer(mover->host, random_between(random, 1000000, 12000000), TIMER_DISK);
}

static void heal_disk(struct mover_actor *mover)
{
    sim_node_heal(mover->ill);
    mover->ill = NULL;
}

static void timer(void *self, uint64_t detail)
{
    struct mover_actor *mover = self;
    struct random *random = &mover->host->random;
    const struct sim *sim = mover->host->sim;
    if (detail == TIMER_ENDING) {
        go_on_ending(mover);
        return;
    }
    if (detail == TIMER_DISK) {
        heal_disk(mover);
        return;
    }
    if (detail == TIMER_END_LEADER) {
        if (mover->ending.node == NULL && !sim->is_healing)
            end_leader(mover);
        return;
    }
    host_timer(mover->host, random_between(random, 50000, 8000000), TIMER_NEXT);
    if (!mover->is_asking && (mover->has_drained || sim->is_healing))
        resume_workers(mover);
    if (mover->is_asking || mover->ending.node != NULL || sim->is_healing)
        return;
    const uint64_t chance = random_below(random, 14);
    if (chance < 5)
        move(mover);
    else if (chance < 8)
        drain(mover);
    else if (chance < 10)
        drain_worker(mover);
    else if (chance < 12 && !sim->plan.is_calm)
        end_leader(mover);
    else if (mover->ill == NULL && !sim->plan.is_calm)
        strike_disk(mover);
}

/* {leader, node, term}: it must be so. */
static void check_leader(const struct mover_actor *mover, struct bytes answer)
{
    struct sim *sim = mover->host->sim;
    struct bytes value;
    int64_t node = 0, term = 0;
    if (!value_map_get(answer, BYTES_LITERAL("node"), &value) || !value_integer(value, &node) ||
        !value_map_get(answer, BYTES_LITERAL("term"), &value) || !value_integer(value, &term) ||
        chain_leader_of(&sim->chain, (uint64_t)term) != (uint64_t)node)
        sim_fail(sim, "transfer", "node %lld is said to lead term %lld, and does not",
                 (long long)node, (long long)term);
    totals_count(&sim->totals, TOTAL_TRANSFERS);
}

static void answer(void *self, const struct client_output *answer)
{
    struct mover_actor *mover = self;
    struct sim *sim = mover->host->sim;
    mover->is_asking = false;
    sim_trace(sim, "mover: %s %.*s", pawl_error_name(answer->error), (int)answer->detail.size,
              answer->detail.size > 0 ? (const char *)answer->detail.data : "");
    if (mover->asked == REQUEST_WORKER_DRAIN) {
        mover->has_drained |= pawl_error_is_retryable(answer->error);
        if (answer->error == PAWL_OK)
            totals_count(&sim->totals, TOTAL_WORKERS_DRAINED);
        return;
    }
    if (answer->error != PAWL_OK)
        return;
    const struct bytes successor = value_map_string(answer->answer, BYTES_LITERAL("successor"));
    if (mover->asked == REQUEST_DRAIN)
        totals_count(&sim->totals, TOTAL_DRAINS);
    else if (successor.size > 0)
        ask_for_transfer(mover, successor);
    else
        check_leader(mover, answer->answer);
}

static void no_handout(void *self, const struct client_output *output)
{
    const struct mover_actor *mover = self;
    (void)output;
    sim_fail(mover->host->sim, "P4", "a client that works for nobody was handed a step");
}

struct actor mover_new(struct host *host)
{
    struct mover_actor *mover = must_alloc(sizeof *mover);
    *mover = (struct mover_actor){.host = host};
    return (struct actor){.self = mover,
                          .begin = begin,
                          .timer = timer,
                          .answer = answer,
                          .handout = no_handout,
                          .free = free};
}
