/* Remembers the opened form of a large container from one decision to the next.
 *
 * Looking up one element *opens* an encoded container, which makes a datum for each of its elements
 * (datum.h). A note keeps those datums, with the fuel and memory that opening has cost. Using the
 * note charges the same again, so an evaluation reaches its limits at the same point without it.
 *
 * For example, each item of a loop reads `$workflow.input.prices[$index]` from 8,000 prices. The
 * first evaluation that finds the input in a memo opens the list, and the later ones use the note.
 */
#include "workflow/expression/data/opened_note.h"

#include <assert.h>

#include "workflow/expression/data/extent.h"
#include "workflow/expression/data/memo.h"

enum { NOTED_ELEMENTS_MIN = 256 };

/* The store of `opened` follows the note. It is full and has no owner, so an evaluation that
 * changes the container copies the store first. */
struct opened_note {
    struct datum opened;
    uint64_t charged_elements;
    size_t charged_bytes;
};

/* Returns how many elements can be charged without reaching the limit. */
static uint64_t elements_left(const struct work *work)
{
    return (work->fuel + 1) * WORK_ELEMENTS_PER_UNIT - 1 - work->small;
}

static bool is_affordable(const struct work *work, const struct opened_note *note)
{
    const struct arena *arena = work->arena;
    return note->charged_elements <= elements_left(work) &&
           arena->used + note->charged_bytes <= arena->limit;
}

static void array_note(struct memos *memos, const uint8_t *encoded, struct opened_note found)
{
    const struct datum_items *items = found.opened.items;
    const size_t size = sizeof *items + items->fill * sizeof *items->at;
    assert(items->fill == items->capacity && items->owner == 0);
    struct opened_note *note = memo_note_add(memos, encoded, NOTE_OPENED, sizeof *note + size);
    if (note == NULL)
        return;

    *note = found;
    note->opened.items = memcpy(note + 1, items, size);
}

static void object_note(struct memos *memos, const uint8_t *encoded, struct opened_note found)
{
    const struct datum_entries *entries = found.opened.entries;
    const size_t size = sizeof *entries + entries->fill * sizeof *entries->at;
    const size_t index_bytes = entries->index_size * sizeof *entries->index;
    assert(entries->fill == entries->capacity && entries->owner == 0);
    struct opened_note *note =
        memo_note_add(memos, encoded, NOTE_OPENED, sizeof *note + size + index_bytes);
    if (note == NULL)
        return;

    struct datum_entries *copy = memcpy(note + 1, entries, size);
    if (entries->index != NULL)
        copy->index = memcpy(copy->at + copy->fill, entries->index, index_bytes);
    *note = found;
    note->opened.entries = copy;
}

bool opened_note_get(struct work *work, struct datum container, container_opener open,
                     struct datum *opened_out)
{
    struct memos *memos = work->extents->memos;
    const struct opened_note *note = memo_note_find(memos, container.encoded, NOTE_OPENED);

    /* Near a limit, `open` runs again, so that the evaluation stops at the same point. */
    if (note != NULL && is_affordable(work, note) &&
        arena_room(work->arena, note->charged_bytes) != NULL) {
        *opened_out = note->opened;
        return work_charge_elements(work, note->charged_elements);
    }

    const uint64_t elements_before = elements_left(work), uses_before = work->extents->use_count;
    const size_t bytes_before = work->arena->used;
    if (!open(work, container, opened_out))
        return false;
    if (container.kind == DATUM_ARRAY) /* extent_get has counted the members of an object */
        memos->read_bytes += container.size;

    /* The charge for an object with a large member depends on the extents that the series knows, so
     * it cannot be repeated. Those members have their own notes. */
    const struct opened_note found = {*opened_out, elements_before - elements_left(work),
                                      work->arena->used - bytes_before};
    if (work->extents->use_count != uses_before || found.charged_elements < NOTED_ELEMENTS_MIN)
        return true;

    if (container.kind == DATUM_ARRAY)
        array_note(memos, container.encoded, found);
    else
        object_note(memos, container.encoded, found);
    return true;
}
