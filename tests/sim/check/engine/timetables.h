/* Checks P6 for schedules with a key. Each time starts one run, is counted as missed, or waits for
 * a quota, and no run starts early, during a pause or after the deletion. */
#ifndef TESTS_SIM_CHECK_ENGINE_TIMETABLES_H
#define TESTS_SIM_CHECK_ENGINE_TIMETABLES_H

#include "proto/messages/peer_messages.h"
#include "tests/sim/actors/definitions.h"

struct sim;

/* A schedule as of the last committed entry; all zero while it does not exist. */
struct timetable {
    uint64_t next_us, interval_us, missed_count;
    bool is_paused, has_deferred;
};

void timetables_entry(struct sim *sim, uint64_t index, const struct entry *entry,
                      struct arena *arena);

#endif
