/* Two states with one fingerprint are explored once. It is the sum of the books, and of the rows
 * that decide what a run does next: headers, compensations, listed work and timers. The schemas
 * drive it, so a new field counts without a change here.
 *
 * It can merge states that differ only in:
 *
 *   - times, fences, IDs, and the serial numbers of steps, values, timers and incidents;
 *   - their history, their finished steps and their resolved incidents, which a fork replays;
 *   - the order in which independent work was first dispatched;
 *   - anything, by a collision of 64 bits.
 *
 * A merge can hide a trace, but it cannot invent one. */
#ifndef PAWL_TESTS_WORKFLOW_EXPLORE_FINGERPRINT_H
#define PAWL_TESTS_WORKFLOW_EXPLORE_FINGERPRINT_H

#include "proto/codec/codec.h"

uint64_t fingerprint_mix(uint64_t sum, uint64_t number);
/* Ignores the UUIDs in the text. */
uint64_t fingerprint_text(uint64_t sum, struct bytes text);
uint64_t fingerprint_message(uint64_t sum, const struct schema *schema, const void *message);

/* A zeroed one is empty. */
struct fingerprint_set {
    uint64_t *slots;
    size_t count, capacity;
};

/* Returns false if the set already has the fingerprint. */
bool fingerprint_set_add(struct fingerprint_set *set, uint64_t fingerprint);
void fingerprint_set_done(struct fingerprint_set *set);

#endif
