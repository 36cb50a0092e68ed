/* Prng: the one source of randomness of the core, a counter through a mixing function (SplitMix64:
 * Steele, Lea, Flood, "Fast splittable pseudorandom number generators", 2014). It draws election
 * timeouts and nothing else. */
#ifndef RAFT_PRNG_H
#define RAFT_PRNG_H

#include <stdint.h>

struct raft_prng {
    uint64_t state;
};

/* Any 64 bits; outside of the core for tests. */
static inline uint64_t raft_prng_next(struct raft_prng *prng)
{
    prng->state += UINT64_C(0x9e3779b97f4a7c15);
    uint64_t mixed = prng->state;
    mixed = (mixed ^ (mixed >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    mixed = (mixed ^ (mixed >> 27)) * UINT64_C(0x94d049bb133111eb);
    return mixed ^ (mixed >> 31);
}

/* From [first, last], both included; first <= last. */
static inline uint64_t raft_prng_between(struct raft_prng *prng, uint64_t first, uint64_t last)
{
    return first + raft_prng_next(prng) % (last - first + 1);
}

#endif
