/* Queued starts, by the history events of each entry. The log's order is that of the starts.
 *
 *   order     a run is dequeued only when every earlier run of its workflow ID has finished
 *   alone     a queued run does nothing, and is dequeued only when no other run of its ID executes
 *   needed    a run is queued only behind an open run, or before its start time
 *   timely    a run does nothing before the time that its client has given
 *   tidy      when all runs have finished, no row of an ID has a queue or names a deleted run
 */
#ifndef PAWL_SIM_ID_QUEUES_H
#define PAWL_SIM_ID_QUEUES_H

#include "proto/base/bytes.h"

struct journal_event;
struct sim;
struct story;

/* Returns the start time that a client has sent under this request ID, or 0. */
uint64_t id_queues_start_time(const struct sim *sim, struct id128 request);
/* Checks a committed history event of a run; `kind` is an enum event_kind. */
void id_queues_event(struct sim *sim, uint64_t index, uint64_t clock_us, struct story *story,
                     const struct journal_event *event);
/* Checks the rows after the last run has finished. */
void id_queues_check(struct sim *sim);

#endif
