/* Checks what the loss of a worker costs, by the state of the world and the workers' own books.
 *
 * 1. A worker that is frozen or cut off gets assignments only briefly after the first one that it
 *    cannot confirm.
 * 2. A step that is settled on its worker's word has had the stated effect.
 */
#ifndef PAWL_SIM_SILENT_WORKERS_H
#define PAWL_SIM_SILENT_WORKERS_H

#include "workflow/rows/state.h"

struct sim;

/* The first assignment of a leader that a host cannot confirm. */
struct unconfirmed {
    uint64_t term;
    uint64_t sent_us;
};

/* Returns whether the event settles a step that its worker never started, or reported late. */
bool settles_for_worker(const struct journal_event *event);
/* Follows an event of the entry `index`, which has just been committed. */
void silent_workers_follow(struct sim *sim, uint64_t index, const struct journal_event *event);

#endif
