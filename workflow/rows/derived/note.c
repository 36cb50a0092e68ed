#include "workflow/rows/derived/note.h"

#include <assert.h>

#include "proto/messages/client_messages.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/mutant.h"

enum note note_of(const struct unknown_step *entry)
{
    assert(id128_is_none(entry->child));

    if (entry->nature == NATURE_READ)
        return NOTE_READ;
    if ((entry->nature == NATURE_HARMLESS || entry->nature == NATURE_MAY_FAIL) &&
        !WF_MUTANT(HARMLESS_CALLS))
        return NOTE_HARMLESS;

    /* A lost worker can still do the work after the function has looked for it. */
    if (entry->settled_effect == EFFECT_NONE && entry->late.effect != EFFECT_DONE)
        return NOTE_NO_EFFECT;
    if (entry->settled_effect == EFFECT_UNKNOWN)
        return NOTE_DEALT_WITH;

    /* If an attempt of dropped work is in doubt, that attempt has an entry of its own. */
    if (entry->cause == LISTED_DROPPED || (entry->is_interrupted && WF_MUTANT(LOSS_NOTED)))
        return NOTE_NO_EFFECT;

    /* In a function with a compensation, a step also stands for the steps before it. */
    const bool is_in_function =
        entry->covered_by.size > 0 && !bytes_equal(entry->covered_by, entry->key);
    if (entry->sole_effect == EFFECT_NONE && !is_in_function)
        return NOTE_NO_EFFECT;
    if (entry->sole_effect == EFFECT_DONE && entry->is_compensated)
        return NOTE_COMPENSATED;

    /* A clean-up, and work with a compensation, `atMostOnce` or the stated effect `done`, is never
     * handled (run/recovery/handled.h). */
    return entry->is_handled ? NOTE_HANDLED : NOTE_NONE;
}

enum note run_note_of(const struct run_row *row, const struct unknown_step *entry)
{
    const enum note note = row->keeps_notes ? note_of(entry) : NOTE_NONE;
    return note == NOTE_HANDLED && row->may_have_rethrown ? NOTE_NONE : note;
}

uint32_t run_note_count(const struct run_row *row)
{
    return row->keeps_notes ? row->unknown_count - run_unhandled_outcomes(row) : row->note_count;
}
