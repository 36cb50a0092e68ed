/* Counts the runs that execute together, from the assignments that workers received.
 *
 * A run executes from the last assignment of one step until the first attempt of the next, or until
 * it fails, because a step can time out before any worker has it. The fences order these spans,
 * also across a failover. */
#include <assert.h>

#include "tests/sim/run_limits/run_limits.h"
#include "tests/sim/sim.h"

void run_limits_receive(struct sim *sim, const struct msg_handout *handout)
{
    struct metered_books *books = &sim->metered;
    int64_t team;
    if (!value_integer(value_map_part(handout->input, BYTES_LITERAL("meteredTeam")), &team))
        return;

    for (size_t i = 0; i < books->count; i++) /* an assignment can arrive again */
        if (books->receipts[i].index == handout->fence.index &&
            id128_equal(books->receipts[i].run, handout->run))
            return;

    assert(books->count < METERED_RECEIPTS_MAX);
    books->receipts[books->count++] = (struct metered_receipt){.run = handout->run,
                                                               .team = (uint32_t)team,
                                                               .step = handout->step,
                                                               .attempt = handout->attempt,
                                                               .index = handout->fence.index};
}

void run_limits_fail(struct sim *sim, struct id128 run, uint64_t index)
{
    for (size_t i = 0; i < sim->metered.count; i++) {
        struct metered_receipt *receipt = &sim->metered.receipts[i];
        if (id128_equal(receipt->run, run) && receipt->index <= index && receipt->failed_index == 0)
            receipt->failed_index = index;
    }
}

/* Returns the index at which the span that starts with this receipt ends, or 0 if none starts. */
static uint64_t span_end(const struct metered_books *books, const struct metered_receipt *first)
{
    const struct metered_receipt *next = NULL;
    for (size_t i = 0; i < books->count; i++) {
        const struct metered_receipt *other = &books->receipts[i];
        if (id128_equal(other->run, first->run) && other->index > first->index &&
            (next == NULL || other->index < next->index))
            next = other;
    }
    if (next == NULL || next->step != first->step + 1 || next->attempt != 1)
        return 0;

    const bool has_failed = first->failed_index != 0 && first->failed_index < next->index;
    return has_failed ? first->failed_index : next->index;
}

void run_limits_check(struct sim *sim)
{
    const struct metered_books *books = &sim->metered;
    uint64_t ends[METERED_RECEIPTS_MAX];
    for (size_t i = 0; i < books->count; i++)
        ends[i] = span_end(books, &books->receipts[i]);

    for (size_t i = 0; i < books->count && !sim_has_failed(sim); i++) {
        const struct metered_receipt *own = &books->receipts[i];
        unsigned all = 1, of_team = 1;
        for (size_t k = 0; k < books->count; k++) {
            const struct metered_receipt *other = &books->receipts[k];
            const bool covers = other->index < own->index && own->index < ends[k];
            all += covers;
            of_team += covers && other->team == own->team;
        }

        if (all > METERED_RUNNING || of_team > (own->team == 0 ? 1 : 2))
            sim_fail(sim, "limit", "at entry %llu workers have %u limited runs, %u of team %u",
                     (unsigned long long)own->index, all, of_team, (unsigned)own->team);
    }
}
