#include "node/replica/membership/cluster_clock.h"

#include <assert.h>

void cluster_clock_init(struct cluster_clock *clock, uint64_t stamp_us, uint64_t monotonic_us)
{
    *clock = (struct cluster_clock){
        .cluster_us = stamp_us, .monotonic_us = monotonic_us, .stamp_us = stamp_us};
}

static void set(struct cluster_clock *clock, uint64_t cluster_us, uint64_t monotonic_us)
{
    clock->cluster_us = cluster_us;
    clock->monotonic_us = monotonic_us;
}

void cluster_clock_observe(struct cluster_clock *clock, uint64_t stamp_us, uint64_t monotonic_us)
{
    const uint64_t now_us = cluster_clock_read(clock, monotonic_us);
    if (stamp_us > clock->stamp_us)
        clock->stamp_us = stamp_us;
    set(clock, stamp_us > now_us ? stamp_us : now_us, monotonic_us);
}

/* A message tells a time that has passed, a slow one a time long past; what an earlier one told may
 * be nearer by now. The leader's clock may run more slowly than ours: by its correction, and by
 * what two machines differ. */
void cluster_clock_follow(struct cluster_clock *clock, uint64_t term, uint64_t told_us,
                          uint64_t monotonic_us)
{
    const uint64_t elapsed_us = monotonic_us - clock->monotonic_us;
    const uint64_t slower_us = (2 * elapsed_us + CLOCK_SLEW_PARTS - 1) / CLOCK_SLEW_PARTS;
    const uint64_t sure_us = cluster_clock_read(clock, monotonic_us) - slower_us;
    const bool is_old_news = term == clock->term && told_us < sure_us;
    const uint64_t next_us = is_old_news ? sure_us : told_us;
    set(clock, next_us > clock->stamp_us ? next_us : clock->stamp_us, monotonic_us);
    clock->term = term;
}

/* Where there is room for no other, somebody has left the cluster: who was heard longest ago. */
static size_t place_of(struct cluster_clock *clock, uint64_t node)
{
    size_t oldest = 0;
    for (size_t i = 0; i < clock->wall_count; i++) {
        if (clock->walls[i].node == node)
            return i;
        if (clock->walls[i].heard_us < clock->walls[oldest].heard_us)
            oldest = i;
    }
    return clock->wall_count < MEMBERS_MAX ? clock->wall_count++ : oldest;
}

void cluster_clock_wall(struct cluster_clock *clock, uint64_t node, uint64_t wall_us,
                        uint64_t monotonic_us)
{
    clock->walls[place_of(clock, node)] = (struct clock_wall){
        .node = node, .offset_us = (int64_t)(wall_us - monotonic_us), .heard_us = monotonic_us};
}

void cluster_clock_forget(struct cluster_clock *clock, uint64_t node)
{
    for (size_t i = clock->wall_count; i > 0; i--)
        if (clock->walls[i - 1].node == node)
            clock->walls[i - 1] = clock->walls[--clock->wall_count];
}

static size_t sort_walls(const struct cluster_clock *clock, uint64_t monotonic_us,
                         uint64_t heard_us_max, int64_t sorted[MEMBERS_MAX])
{
    size_t count = 0;
    for (size_t i = 0; i < clock->wall_count; i++) {
        if (monotonic_us - clock->walls[i].heard_us > heard_us_max)
            continue;
        size_t at = count++;
        while (at > 0 && sorted[at - 1] > clock->walls[i].offset_us) {
            sorted[at] = sorted[at - 1];
            at--;
        }
        sorted[at] = clock->walls[i].offset_us;
    }
    return count;
}

/* With all of them reached_us is the lower median, with fewer a time that the clocks of a minority
 * cannot push forward. */
struct clock_quorum cluster_clock_quorum(const struct cluster_clock *clock, uint64_t monotonic_us,
                                         size_t quorum, uint64_t heard_us_max)
{
    int64_t sorted[MEMBERS_MAX];
    const size_t count = sort_walls(clock, monotonic_us, heard_us_max, sorted);
    struct clock_quorum walls = {0, 0};
    if (count < quorum || count == 0)
        return walls;
    walls.reached_us = monotonic_us + (uint64_t)sorted[count - quorum];
    for (size_t last = count; last >= quorum && walls.agreed_us == 0; last--)
        if ((uint64_t)(sorted[last - 1] - sorted[last - quorum]) <= CLOCK_OFF_US)
            walls.agreed_us = monotonic_us + (uint64_t)sorted[last - 1];
    return walls;
}

/* How much the clock may be corrected now. What is left of a microsecond counts next time: a busy
 * leader looks at its clock every few of them. */
static uint64_t take_slew(struct cluster_clock *clock, uint64_t elapsed_us)
{
    const uint64_t due_us = clock->slew_rest_us + elapsed_us;
    clock->slew_rest_us = (uint32_t)(due_us % CLOCK_SLEW_PARTS);
    return due_us / CLOCK_SLEW_PARTS;
}

bool cluster_clock_lead(struct cluster_clock *clock, uint64_t monotonic_us, uint64_t reached_us,
                        bool is_deciding)
{
    const uint64_t slew_us = take_slew(clock, monotonic_us - clock->monotonic_us);
    const uint64_t now_us = cluster_clock_read(clock, monotonic_us);
    const bool is_behind = reached_us > now_us;
    const uint64_t error_us = is_behind ? reached_us - now_us : now_us - reached_us;
    const uint64_t step_us = error_us < slew_us ? error_us : slew_us;
    const bool has_jumped = is_deciding && is_behind && error_us > CLOCK_JUMP_US;
    uint64_t next_us = now_us;
    if (has_jumped || (is_behind && !is_deciding))
        next_us = reached_us;
    else if (reached_us != 0)
        next_us = is_behind ? now_us + step_us : now_us - step_us;
    assert(next_us >= clock->cluster_us);
    set(clock, next_us, monotonic_us);
    return has_jumped;
}

void clock_watch_look(struct clock_watch *watch, uint64_t agreed_us, uint64_t wall_us,
                      uint64_t monotonic_us)
{
    if (agreed_us == 0) {
        watch->differs_since = 0;
        return;
    }
    const uint64_t distance_us = wall_us > agreed_us ? wall_us - agreed_us : agreed_us - wall_us;
    watch->off_us = (int64_t)(wall_us - agreed_us);
    if ((distance_us > CLOCK_OFF_US) == watch->is_off) {
        watch->differs_since = 0;
    } else if (watch->differs_since == 0) {
        watch->differs_since = monotonic_us;
    } else if (monotonic_us - watch->differs_since >= CLOCK_OFF_LONG_US) {
        watch->is_off = !watch->is_off;
        watch->differs_since = 0;
    }
}
