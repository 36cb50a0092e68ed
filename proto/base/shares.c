#include "proto/base/shares.h"

#include <assert.h>
#include <stdlib.h>

void shares_init(struct shares *shares, const struct share_pool *pools, unsigned pool_count)
{
    assert(pool_count <= SHARE_POOLS_MAX);
    *shares = (struct shares){.pool_count = pool_count,
                              .anonymous = {.shares = shares, .reference_count = 1}};
    for (unsigned i = 0; i < pool_count; i++) {
        shares->pools[i] = pools[i];
        if (pools[i].anonymous_limit == 0)
            shares->pools[i].anonymous_limit = pools[i].limit / 8;
    }
}

/* Only verified credentials have names, so the hash needs no secret. */
static struct share_holder **holder_place(struct shares *shares, struct bytes name)
{
    uint32_t hash = 0;
    for (size_t i = 0; i < name.size; i++)
        hash = hash * 31 + name.data[i];
    struct share_holder **at = &shares->slots[hash % SHARE_SLOTS];
    while (*at != NULL && !bytes_equal((*at)->name, name))
        at = &(*at)->next;
    return at;
}

static struct share_holder *holder_new(struct shares *shares, struct bytes name)
{
    struct share_holder *holder = malloc(sizeof *holder + name.size);
    if (holder != NULL)
        *holder = (struct share_holder){
            .shares = shares,
            .name = bytes_of(memcpy(holder + 1, name.data, name.size), name.size)};
    return holder;
}

struct share_holder *share_holder_get(struct shares *shares, struct bytes name)
{
    struct share_holder **place = holder_place(shares, name);
    if (*place == NULL && name.size > 0)
        *place = holder_new(shares, name);
    struct share_holder *holder = *place != NULL ? *place : &shares->anonymous;
    holder->reference_count++;
    return holder;
}

void share_holder_release(struct share_holder *holder)
{
    if (--holder->reference_count > 0)
        return;
    assert(holder != &holder->shares->anonymous);
    *holder_place(holder->shares, holder->name) = holder->next;
    free(holder);
}

bool share_fits(const struct share_holder *holder, unsigned pool, uint64_t amount)
{
    const struct share_pool *from = &holder->shares->pools[pool];
    const uint64_t held = holder->held[pool], reserve = (from->limit + 8) / 9;
    if (amount == 0)
        return true;
    if (amount > from->limit ||
        (holder == &holder->shares->anonymous && held + amount > from->anonymous_limit))
        return false;
    return from->used + amount + (held < reserve ? held : reserve) <= from->limit;
}

bool share_admit(struct share_holder *holder, unsigned pool, uint64_t amount)
{
    const bool fits = share_fits(holder, pool, amount);
    holder->shares->pools[pool].rejection_count += !fits;
    return fits;
}

bool share_take(struct share_claim *claim, struct share_holder *holder, unsigned pool,
                uint64_t amount)
{
    const uint64_t kept = claim->holder == holder && claim->pool == pool ? claim->amount : 0;
    if (amount > kept && !share_admit(holder, pool, amount - kept))
        return false;
    share_force(claim, holder, pool, amount);
    return true;
}

void share_force(struct share_claim *claim, struct share_holder *holder, unsigned pool,
                 uint64_t amount)
{
    struct share_claim former = *claim; /* it may be the holder's last reference */
    *claim = (struct share_claim){.holder = holder, .amount = amount, .pool = pool};
    holder->reference_count++;
    holder->held[pool] += amount;
    holder->shares->pools[pool].used += amount;
    share_release(&former);
}

void share_release(struct share_claim *claim)
{
    struct share_holder *holder = claim->holder;
    if (holder == NULL)
        return;
    holder->held[claim->pool] -= claim->amount;
    holder->shares->pools[claim->pool].used -= claim->amount;
    *claim = (struct share_claim){.holder = NULL};
    share_holder_release(holder);
}
