/* Runs one seed of cluster formation; see world.h. */
#ifndef PAWL_SIM_FORMATION_RUN_H
#define PAWL_SIM_FORMATION_RUN_H

#include <stdbool.h>
#include <stdint.h>

struct formation_result {
    char failure[256]; /* empty if the seed passed */
    uint64_t hash;
    unsigned founding_count, replacement_count;
    bool is_waiting; /* the run ended without a quorum, as it had to */
};

struct formation_result formation_run(uint64_t seed, bool is_traced);

#endif
