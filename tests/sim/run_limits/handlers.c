/* Counts the handlers that run at the same true time, whether or not their steps are revoked.
 *
 * pawl cannot wait for a worker that has crashed, left or lost its lease, so those handlers do not
 * count. Nor do those whose step a chaos test takes away on purpose. */
#include <assert.h>

#include "proto/base/limits.h"
#include "tests/sim/run_limits/run_limits.h"
#include "tests/sim/sim.h"
#include "tests/sim/world/chaos.h"

/* A node's clock can run fast by a tenth, and so can the one by which a worker dates a request. */
enum { SILENCE_US_MAX = SESSION_LEASE_MS * 800 };

static bool is_silent(const struct sim *sim, uint32_t host)
{
    return sim->events.now_us - sim->metered.heard_us[host] >= SILENCE_US_MAX;
}

void metered_heard(struct sim *sim, uint32_t host, uint64_t sent_us)
{
    struct metered_books *books = &sim->metered;
    for (size_t i = 0; i < books->handler_count && is_silent(sim, host); i++)
        books->handlers[i].has_lapsed |= books->handlers[i].host == host;

    if (sent_us > books->heard_us[host] && sent_us <= sim->events.now_us)
        books->heard_us[host] = sent_us;
}

void metered_receive(struct sim *sim, uint32_t host, const struct msg_handout *handout)
{
    struct metered_books *books = &sim->metered;
    int64_t team;
    if (!value_integer(value_map_part(handout->input, BYTES_LITERAL("meteredTeam")), &team))
        return;

    assert(books->handler_count < METERED_RECEIPTS_MAX);
    books->handlers[books->handler_count++] = (struct metered_handler){
        .fence = handout->fence,
        .run = handout->run,
        .team = (uint32_t)team,
        .host = host,
        .life = sim->hosts[host].life,
        .is_slow = bytes_equal(handout->type, BYTES_LITERAL(SIM_METERED_TYPE)),
        .is_queued = bytes_have_prefix(handout->workflow_id, BYTES_LITERAL(SIM_METERED_QUEUE))};
}

/* An assignment can arrive again, so this finds the newest. */
static struct metered_handler *handler_find(struct sim *sim, const struct msg_fence *fence)
{
    for (size_t i = sim->metered.handler_count; i-- > 0;)
        if (fence_equal(&sim->metered.handlers[i].fence, fence))
            return &sim->metered.handlers[i];
    return nullptr;
}

static bool counts(const struct sim *sim, const struct metered_handler *handler)
{
    const struct host *host = &sim->hosts[handler->host];
    return handler->is_running && host->life == handler->life && !host->is_leaving &&
           !handler->has_lapsed && !is_silent(sim, handler->host) &&
           host->key == nullptr /* a credential can be deleted */ &&
           !chaos_loses(sim, handler->fence.index);
}

static bool is_first_of_run(const struct sim *sim, const struct metered_handler *handler)
{
    for (const struct metered_handler *other = sim->metered.handlers; other < handler; other++)
        if (id128_equal(other->run, handler->run) && counts(sim, other))
            return false;
    return true;
}

void metered_begin(struct sim *sim, const struct msg_fence *fence)
{
    struct metered_handler *own = handler_find(sim, fence);
    unsigned slow = 0, runs = 0, of_team = 0, queued = 0;
    if (own == nullptr)
        return;

    own->is_running = true;
    for (size_t i = 0; i < sim->metered.handler_count; i++) {
        const struct metered_handler *each = &sim->metered.handlers[i];
        if (!counts(sim, each))
            continue;
        slow += each->is_slow;
        if (!is_first_of_run(sim, each))
            continue;
        runs++;
        of_team += each->team == own->team;
        queued += each->is_queued;
    }

    if (slow > METERED_STEPS_RUNNING)
        sim_fail(sim, "limit", "workers run %u handlers of a limited type", slow);
    else if (runs > METERED_RUNNING || of_team > (own->team == 0 ? 1 : 2))
        sim_fail(sim, "limit", "workers run handlers of %u limited runs, %u of team %u", runs,
                 of_team, (unsigned)own->team);
    else if (queued > 1)
        sim_fail(sim, "limit", "workers run handlers of %u runs of one queue", queued);
}

void metered_end(struct sim *sim, const struct msg_fence *fence)
{
    struct metered_handler *own = handler_find(sim, fence);
    if (own != nullptr)
        own->is_running = false;
}
