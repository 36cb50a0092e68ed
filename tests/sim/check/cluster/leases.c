#include "tests/sim/check/cluster/leases.h"

#include "proto/base/limits.h"
#include "tests/sim/world/chaos.h"

/* A node's clock can run fast by a tenth. */
enum { LEASE_US_MIN = SESSION_LEASE_MS * 900 };

void lease_check_heard(const struct host *host, uint64_t sent_us)
{
    struct ledger *ledger = &host->sim->ledger;

    metered_heard(host->sim, host->index, sent_us);
    for (size_t i = 0; i < ledger->receipt_count; i++) {
        struct receipt *receipt = &ledger->receipts[i];
        if (id128_equal(receipt->session, host->session) && receipt->heard_us < sent_us)
            receipt->heard_us = sent_us;
    }
}

void lease_check_heartbeat(const struct host *host, struct bytes body)
{
    struct arena arena = {0};
    struct msg_heartbeat echo;

    if (codec_decode(&schema_heartbeat, body, &arena, &echo, NULL) == PAWL_OK)
        lease_check_heard(host,
                          host->sim->events.now_us - (host_now_ms(host) - echo.sent_ms) * 1000);
    arena_done(&arena);
}

void lease_check_goodbye(const struct host *host)
{
    struct ledger *ledger = &host->sim->ledger;

    for (size_t i = 0; i < ledger->receipt_count; i++)
        ledger->receipts[i].is_given_up |= id128_equal(ledger->receipts[i].session, host->session);
}

static const struct receipt *receipt_find(const struct ledger *ledger,
                                          const struct msg_fence *fence)
{
    for (size_t i = 0; i < ledger->receipt_count; i++)
        if (fence_equal(&ledger->receipts[i].fence, fence))
            return &ledger->receipts[i];
    return NULL;
}

static uint64_t term_start_us(const struct chain *chain, uint64_t index)
{
    while (index > 1 && chain->entries[index - 1].term == chain->entries[index].term)
        index--;
    return chain->entries[index].decided_at_us;
}

void lease_check_loss(struct sim *sim, uint64_t index, const struct msg_fence *fence)
{
    /* A restored cluster knows none of the earlier sessions, and a credential can be deleted. */
    const struct receipt *receipt = receipt_find(&sim->ledger, fence);
    if (receipt == NULL || receipt->is_given_up || fence->index <= sim->chain.first ||
        sim->hosts[receipt->host].key != NULL || chaos_loses(sim, fence->index))
        return;

    const uint64_t lost_us = sim->chain.entries[index].decided_at_us;
    const uint64_t elected_us = term_start_us(&sim->chain, index);
    /* A worker can come back between the decision and its commit. */
    const bool was_heard = receipt->heard_us > elected_us && receipt->heard_us < lost_us;
    const uint64_t waited_us = lost_us - (was_heard ? receipt->heard_us : elected_us);

    if (waited_us < LEASE_US_MIN)
        sim_fail(sim, "P4", "entry %llu takes a step from host %u only %.3f s after %s",
                 (unsigned long long)index, (unsigned)receipt->host, (double)waited_us / 1e6,
                 was_heard ? "the leader heard of it" : "the election");
}
