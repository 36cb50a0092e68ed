#include "workflow/expression/data/memo.h"

#include <assert.h>
#include <stdlib.h>

struct memo_note {
    const uint8_t *encoded;
    enum note_kind kind;
    void *content;
};

static bool has_space(const struct memos *memos, size_t size)
{
    assert(memos->held_bytes <= MEMOS_BYTES_MAX);
    return size <= MEMOS_BYTES_MAX - memos->held_bytes;
}

static void held_add(struct memos *memos, struct memo *memo, size_t size)
{
    memo->held_bytes += size;
    memos->held_bytes += size;
}

struct memo *memo_new(struct memos *memos, struct bytes value)
{
    const size_t size = sizeof(struct memo) + value.size;
    struct memo *memo = has_space(memos, size) ? malloc(size) : NULL;
    if (memo == NULL)
        return NULL;

    memcpy(memo + 1, value.data, value.size);
    *memo = (struct memo){.value = bytes_of(memo + 1, value.size)};
    held_add(memos, memo, size);
    memos->read_bytes += value.size;
    return memo;
}

void memo_free(struct memos *memos, struct memo *memo)
{
    if (memo == NULL)
        return;
    assert(!memo_is_active(memos, memo));
    assert(memos->held_bytes >= memo->held_bytes);

    memos->held_bytes -= memo->held_bytes;
    for (size_t i = 0; i < memo->note_count; i++)
        free(memo->notes[i].content);
    free(memo->notes);
    free(memo);
}

/* Returns the active memo that contains the address, or NULL. */
static struct memo *active_find(const struct memos *memos, const uint8_t *address)
{
    struct memo *memo = memos->active;
    while (memo != NULL && (uintptr_t)address - (uintptr_t)memo->value.data >= memo->value.size)
        memo = memo->next_active;
    return memo;
}

bool memo_is_active(const struct memos *memos, const struct memo *memo)
{
    return active_find(memos, memo->value.data) != NULL;
}

struct bytes memo_activate(struct memos *memos, struct memo *memo)
{
    if (!memo_is_active(memos, memo)) {
        memo->next_active = memos->active;
        memos->active = memo;
    }
    return memo->value;
}

/* Returns true if the note exists. Stores where it is, or would be inserted. */
static bool note_search(const struct memo *memo, const uint8_t *encoded, enum note_kind kind,
                        size_t *index_out)
{
    size_t low = 0, high = memo->note_count;
    while (low < high) {
        const size_t middle = (low + high) / 2;
        const struct memo_note *note = &memo->notes[middle];
        if (note->encoded < encoded || (note->encoded == encoded && note->kind < kind))
            low = middle + 1;
        else
            high = middle;
    }
    *index_out = low;
    return low < memo->note_count && memo->notes[low].encoded == encoded &&
           memo->notes[low].kind == kind;
}

const void *memo_note_find(const struct memos *memos, const uint8_t *encoded, enum note_kind kind)
{
    const struct memo *memo = active_find(memos, encoded);
    size_t index;
    if (memo == NULL || !note_search(memo, encoded, kind, &index))
        return NULL;
    return memo->notes[index].content;
}

static bool notes_grow(struct memos *memos, struct memo *memo)
{
    const size_t added = memo->note_capacity + 8;
    if (!has_space(memos, added * sizeof *memo->notes))
        return false;
    struct memo_note *notes = realloc(memo->notes, (memo->note_capacity + added) * sizeof *notes);
    if (notes == NULL)
        return false;

    memo->notes = notes;
    memo->note_capacity += added;
    held_add(memos, memo, added * sizeof *notes);
    return true;
}

void *memo_note_add(struct memos *memos, const uint8_t *encoded, enum note_kind kind, size_t size)
{
    struct memo *memo = active_find(memos, encoded);
    size_t index;
    if (memo == NULL || note_search(memo, encoded, kind, &index))
        return NULL;
    if (memo->note_count == memo->note_capacity && !notes_grow(memos, memo))
        return NULL;
    void *content = has_space(memos, size) ? malloc(size) : NULL;
    if (content == NULL)
        return NULL;

    struct memo_note *note = &memo->notes[index];
    memmove(note + 1, note, (memo->note_count++ - index) * sizeof *note);
    *note = (struct memo_note){encoded, kind, content};
    held_add(memos, memo, size);
    return content;
}
