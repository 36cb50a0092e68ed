/* P7, where events begin workflows, as the log tells it.
 *
 *   one    each event begins one workflow of "hear", and is one of at most one pair of "pair"
 *   none   no event goes before it has begun its workflow, and none waits beside one that fits it
 *          (but for those that a quota had no room for in their time, which their schedule counts)
 */
#ifndef PAWL_SIM_BEGINNINGS_H
#define PAWL_SIM_BEGINNINGS_H

#include "proto/messages/peer_messages.h"
#include "tests/sim/check/engine/timetables.h"

struct sim;

struct beginnings {
    struct news *news; /* events of that type */
    size_t news_count, news_capacity;
    uint64_t heard_since, paired_since; /* the entry with which the schedule began; 0: it has not */
    uint64_t heard_missed, paired_missed; /* as the schedules count */
    struct timetable timetables[SIM_SCHEDULE_KEYS];
};

void beginnings_done(struct beginnings *beginnings);
/* An entry was committed. */
void beginnings_entry(struct sim *sim, uint64_t index, const struct entry *entry);

#endif
