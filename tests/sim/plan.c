#include "tests/sim/plan.h"

#define SECONDS(n) ((uint64_t)(n)*1000000)

const char *fault_kind_text(enum fault_kind kind)
{
    static const char *const texts[] = {
#define FAULT_TEXT(name, text) [FAULT_##name] = text,
        FAULT_KINDS(FAULT_TEXT)
#undef FAULT_TEXT
    };
    return texts[kind];
}

bool fault_kind_is_scheduled(enum fault_kind kind)
{
    return kind < FAULT_WORKER_HANG;
}

enum { TINY_APPEND_BYTES = 64 };

static uint64_t pick(struct random *random, const uint64_t *choices, size_t count)
{
    return choices[random_below(random, count)];
}

/* Each kind with the chance of one half; a quiet seed gets some all the same. */
static void draw_faults(struct random *random, struct plan *plan)
{
    size_t scheduled = 0;
    for (int kind = 0; kind < FAULT_KIND_COUNT; kind++) {
        plan->is_enabled[kind] = random_chance(random, 500000);
        scheduled += plan->is_enabled[kind] && fault_kind_is_scheduled((enum fault_kind)kind);
    }
    if (scheduled == 0)
        plan->is_enabled[FAULT_LEADER_KILL] = true;
    plan->fault_count = (uint32_t)random_between(random, 5, 24);
    if (random_chance(random, 400000)) {
        plan->storm_count = (uint32_t)random_between(random, 10, 60);
        plan->storm_from_us = plan->start_from_us + random_below(random, SECONDS(2));
        plan->storm_until_us =
            plan->storm_from_us + random_between(random, SECONDS(3), SECONDS(20));
    }
}

/* Clients and clocks may do what they want, and links are thin. */
static void calm_down(struct plan *plan)
{
    for (int kind = 0; kind < FAULT_CONNECTION_BREAK; kind++)
        plan->is_enabled[kind] = false;
    plan->is_enabled[FAULT_WALLS_BACK] = true;
    plan->is_calm = true;
}

/* Everybody at once, or one after the other. */
static void draw_times(struct random *random, struct plan *plan)
{
    const bool is_rush = random_chance(random, 400000);
    plan->start_from_us = is_rush ? random_between(random, SECONDS(2), SECONDS(30)) : SECONDS(2);
    plan->start_until_us = is_rush ? plan->start_from_us + SECONDS(6) : SECONDS(40);
    plan->read_pause_us_max = random_chance(random, 300000) ? 40000 : 500000;
}

/* A calm run with a mover is one in which clients do nothing wrong either: then no step may be
 * taken from its worker. */
static void draw_mover(const struct random *root, struct plan *plan)
{
    struct random random = random_fork(root, 6);
    plan->has_mover = random_chance(&random, 500000);
    for (int kind = FAULT_CONNECTION_BREAK; plan->is_calm && plan->has_mover; kind++) {
        plan->is_enabled[kind] = false;
        if (kind == FAULT_HANDOUT_DROP)
            return;
    }
}

static void draw_guest(const struct random *root, struct plan *plan)
{
    struct random random = random_fork(root, 7);
    plan->has_guest = !plan->is_calm && random_chance(&random, 500000);
}

/* The stream has a name with which no seed that failed before there was a mender has one. */
static void draw_mender(const struct random *root, struct plan *plan)
{
    enum { NAME = 998669 };
    struct random random = random_fork(root, NAME);
    plan->has_mender = random_chance(&random, 400000);
}

/* Which of the first three it is, a stream of its own says: so the seeds that failed once keep
 * their course, and for their sake the other one has just this name. */
static enum membership_change draw_change(const struct random *root, bool are_three)
{
    enum { NAME = 89860455 };
    struct random random = random_fork(root, NAME), first = random_fork(root, 5);
    (void)random_u64(&first);
    if (random_chance(&random, 440000))
        return CHANGE_NONE;
    if (random_chance(&random, 500000))
        return (enum membership_change)random_between(&random, CHANGE_BEGIN, CHANGE_MOVE);
    return are_three ? (enum membership_change)random_between(&first, CHANGE_GROW, CHANGE_REPLACE)
                     : CHANGE_WIPE;
}

/* All clocks are right: else the new cluster's would begin where the old one's was long ago. The
 * stream has a name with which no seed that failed once changes its course. */
static void draw_restoration(const struct random *root, struct plan *plan)
{
    enum { NAME = 1427, PAUSE_NAME = 2021 };
    static const uint64_t counts[] = {1, 3, 5};
    struct random random = random_fork(root, NAME);
    if (plan->is_calm || plan->change != CHANGE_NONE || !random_chance(&random, 300000))
        return;
    plan->change = CHANGE_RESTORE;
    plan->restored_count = (uint32_t)pick(&random, counts, 3);
    struct random of_pause = random_fork(root, PAUSE_NAME);
    plan->restores_paused = random_chance(&of_pause, 400000);
    plan->has_keeper = true;
    plan->is_enabled[FAULT_WALLS_BACK] = false;
}

/* Clocks are right but for a minority, and who that is changes with the members. */
static void draw_members(const struct random *root, const struct mix *mix, struct plan *plan)
{
    enum { USUAL = 3 };
    plan->change = plan->is_calm ? CHANGE_NONE : draw_change(root, plan->node_count == USUAL);
    if ((mix->with & mix_needing(NEEDS_ONE_LOG)) == 0)
        draw_restoration(root, plan);
    struct random of_standby = random_fork(root, 1201);
    if (!plan->is_calm && plan->node_count == USUAL && plan->change == CHANGE_NONE &&
        random_chance(&of_standby, 350000))
        plan->change = CHANGE_STANDBY;
    if (plan->change == CHANGE_BEGIN)
        plan->node_count = 1;
    plan->founder_count = plan->voter_count = plan->node_count;
    if (plan->change == CHANGE_BEGIN)
        plan->voter_count = USUAL;
    if (plan->change == CHANGE_GROW)
        plan->voter_count = SIM_VOTERS_MAX;
    struct random random = random_fork(root, 7);
    plan->are_newcomers_ahead = plan->change == CHANGE_GROW && random_chance(&random, 500000);
    if (plan->change == CHANGE_NONE)
        return;
    plan->is_enabled[FAULT_WALL_STEP] = false;
    plan->is_enabled[FAULT_LEADER_KILL] = true;
}

/* In some runs each log stays whole, so that a store may have a row too many (rot.c). */
static void draw_whole_logs(const struct random *root, struct plan *plan)
{
    struct random random = random_fork(root, 11);
    if (plan->is_calm || plan->change == CHANGE_RESTORE || !random_chance(&random, 60000))
        return;
    plan->cut_step = 4096;
    plan->cut_bytes = plan->lag_bytes_max = 16 << 20;
    plan->is_enabled[FAULT_DISK_FULL] = false;
    plan->has_keeper = false;
}

static void draw_workloads(const struct random *root, const struct mix *mix, struct plan *plan)
{
    plan->workloads = mix_draw(mix, root, plan->change == CHANGE_RESTORE);
#define WORKLOAD_SET(member, name, needs) plan->member = plan->workloads >> WORKLOAD_##member & 1;
    WORKLOADS(WORKLOAD_SET)
#undef WORKLOAD_SET
    plan->has_mender |= (plan->workloads & mix_needing(NEEDS_MENDER)) != 0;
}

static uint64_t healing_limit_us(const struct plan *plan)
{
    uint64_t limit_us = SECONDS(360);
    if (plan->has_families || plan->has_overflow) /* their runs can have thousands of steps */
        limit_us *= 4;

    /* A newcomer then needs a read and a write for each entry, and lanes.c delays some of them. */
    if (plan->change != CHANGE_NONE && plan->append_bytes_max == TINY_APPEND_BYTES)
        limit_us *= 3;
    return limit_us;
}

struct plan plan_draw(const struct random *root, const struct mix *mix)
{
    static const uint64_t segments[] = {64 << 10, 96 << 10, 256 << 10}; /* most entries fit */
    static const uint64_t cleans[] = {4 << 10, 16 << 10, 64 << 10, 8 << 20};
    static const uint64_t caches[] = {1 << 10, 32 << 10, 4 << 20};
    static const uint64_t windows[] = {16 << 10, 64 << 20, 64 << 20};
    static const uint64_t steps[] = {8, 64, 4096};
    static const uint64_t intervals[] = {5, 25, 25, 400};
    static const uint64_t delays[] = {300, 2000, 30000};
    static const uint64_t cuts[] = {1 << 10, 32 << 10, 16 << 20};
    static const uint64_t lags[] = {2 << 10, 64 << 10, 256 << 20};
    static const uint64_t backups[] = {1 << 10, 8 << 10, 1 << 20};
    static const uint64_t queries[] = {1, 8 << 10, 4 << 20};
    struct random random = random_fork(root, 1);
    struct plan plan = {
        .node_count = random_chance(&random, 250000) ? 5 : 3,
        .starter_count = (uint32_t)random_between(&random, 1, 3),
        .reader_count = (uint32_t)random_between(&random, 1, 2),
        .worker_count = (uint32_t)random_between(&random, 2, 4),
        .instance_count = (uint32_t)random_between(&random, 20, 50),
        .fault_until_us = SECONDS(60),
        .segment_bytes = pick(&random, segments, 3),
        .clean_bytes_max = pick(&random, cleans, 4),
        .cache_bytes_max = pick(&random, caches, 3),
        .window_bytes_busy = pick(&random, windows, 3),
        .cut_step = pick(&random, steps, 3),
        .cut_keep = random_between(&random, 1, 20),
        .append_bytes_max = random_chance(&random, 400000) ? TINY_APPEND_BYTES : 1 << 20,
        .flush_interval_ms = (uint32_t)pick(&random, intervals, 4),
        .read_delay_us_max = (uint32_t)pick(&random, delays, 3),
    };
    draw_times(&random, &plan);
    draw_faults(&random, &plan);
    if (random_chance(&random, 100000))
        calm_down(&plan);
    if (plan.is_enabled[FAULT_THIN_LINKS] || plan.is_calm) {
        plan.ballast_bytes_max = BALLAST_BYTES_MAX;
        plan.segment_bytes = 1 << 20; /* an entry is never split */
    }
    plan.direct_bytes_max = plan.is_calm || random_chance(&random, 500000) ? 4 << 10 : 64 << 10;
    plan.remember_bytes = random_chance(&random, 500000) ? 1 : 0;
    plan.cut_bytes = pick(&random, cuts, 3);
    plan.query_window_bytes = (size_t)pick(&random, queries, 3);
    plan.has_keeper = random_chance(&random, 500000);
    plan.backup_bytes = (size_t)pick(&random, backups, 3);
    plan.lag_bytes_max = pick(&random, lags, 3);
    draw_mover(root, &plan);
    draw_guest(root, &plan);
    draw_mender(root, &plan);
    struct random walls = random_fork(root, 9);
    plan.has_walls = random_chance(&walls, 330000);
    struct random compiling = random_fork(root, 19);
    plan.light_bytes_max = random_chance(&compiling, 400000) ? 1 : 0;
    plan.timers_aside_max = random_chance(&compiling, 500000) ? 3 : 0;
    struct random filtering = random_fork(root, 47);
    plan.filter_loads_min = random_chance(&filtering, 700000) ? 1 : 0;
    plan.filter_chunk_rows = (size_t)random_between(&filtering, 1, 16);
    draw_members(root, mix, &plan);
    draw_whole_logs(root, &plan);
    draw_workloads(root, mix, &plan);
    if ((plan.has_functions || plan.has_overflow) && plan.segment_bytes < segments[2])
        plan.segment_bytes = segments[2]; /* a turn of the wide function can exceed 80 kB */
    plan.heal_until_us = healing_limit_us(&plan);
    if (plan.change != CHANGE_NONE)
        plan.has_walls = false; /* the only node that a client reaches may leave */
    return plan;
}

uint64_t plan_clock_us_max(const struct plan *plan)
{
    enum { USUAL_US = 100000, SLOW_LINK_US = 2600000 };
    if (plan->is_enabled[FAULT_WALL_STEP] || plan->is_enabled[FAULT_CLOCK_DRIFT])
        return 0;
    return plan->is_enabled[FAULT_SLOW_LINK] ? SLOW_LINK_US : USUAL_US;
}
