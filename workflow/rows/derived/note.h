/* The rule that decides whether listed work needs an operator.
 *
 * A run lists all work that it cannot account for. Most of it, such as the loser of a race between
 * two reads, leaves nothing to repair, and would bury the real losses. An entry is therefore either
 * *unsettled* or a *note*. A note stays visible, raises no alert, and expires with its run.
 *
 * The rule reads only the facts in the entry. It never decides what is listed, dispatched, retried
 * or compensated. run/storage/unknown.c keeps its totals in the run's header.
 */
#ifndef PAWL_WORKFLOW_ROWS_DERIVED_NOTE_H
#define PAWL_WORKFLOW_ROWS_DERIVED_NOTE_H

#include "workflow/rows/state.h"

enum note {
    NOTE_NONE, /* the work is unsettled */
    NOTE_READ,
    NOTE_HARMLESS,
    NOTE_NO_EFFECT,
    NOTE_COMPENSATED,
    NOTE_HANDLED,    /* unless the run may have raised the error again */
    NOTE_DEALT_WITH, /* its function has declared that, however the run ends */
};

/* Applies the rule to an entry that does not stand for a child. */
enum note note_of(const struct unknown_step *entry);

/* Returns the note that the run shows for its entry. A run that has started below cluster version
 * 15 shows none. */
enum note run_note_of(const struct run_row *row, const struct unknown_step *entry);
/* Returns the number of notes that the run and its descendants show. */
uint32_t run_note_count(const struct run_row *row);

#endif
