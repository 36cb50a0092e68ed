/* P7 for the signals of actors/signals.c: every acknowledged signal with start is consumed exactly
 * once, by whichever run, and a reply goes once to the signal that it was computed from. */
#ifndef PAWL_SIM_SIGNALS_H
#define PAWL_SIM_SIGNALS_H

#include "proto/messages/peer_messages.h"

struct sim;

/* Checks a committed entry. */
void signals_entry(struct sim *sim, uint64_t index, const struct entry *entry);
/* Notes that a failed run keeps the signal with which it started. */
void signals_keep(struct sim *sim, struct id128 run, struct bytes event_id);
/* Returns true if no run that a signal or another run has started is open. */
bool signals_are_over(const struct sim *sim);
/* Checks the end of the simulation, when every run has finished. */
void signals_end(struct sim *sim);

#endif
