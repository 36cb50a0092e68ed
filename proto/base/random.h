/* Random numbers that follow from a seed: SplitMix64 (Steele, Lea, Flood, "Fast splittable
 * pseudorandom number generators", 2014). Whoever draws keeps the state; it begins as the seed.
 * Nothing secret may depend on them. */
#ifndef PAWL_PROTO_RANDOM_H
#define PAWL_PROTO_RANDOM_H

#include <stdint.h>

/* Every bit of a word moves about half of the others; no two words give the same. */
static inline uint64_t random_mix(uint64_t word)
{
    word = (word ^ word >> 30) * 0xbf58476d1ce4e5b9u;
    word = (word ^ word >> 27) * 0x94d049bb133111ebu;
    return word ^ word >> 31;
}

/* The next number, of 64 bits. */
static inline uint64_t random_next(uint64_t *state)
{
    return random_mix(*state += 0x9e3779b97f4a7c15u);
}

#endif
