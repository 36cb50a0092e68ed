#include "programs/kafka/records/window.h"

#include <assert.h>

enum { WINDOW_BYTES_MAX = 4 << 20, BACKOFF_MS_MIN = 20, BACKOFF_MS_MAX = 1000 };

void window_init(struct window *window)
{
    *window = (struct window){.flight_max = WINDOW_ENTRIES_MAX, .done_offset = WINDOW_OFFSET_NONE};
}

bool entry_is_in_flight(const struct entry *entry)
{
    return entry->state == ENTRY_SENT || entry->state == ENTRY_DEAD_LETTER_SENT;
}

bool window_has_room(const struct window *window)
{
    return window->backoff_ms == 0 && window->count < WINDOW_ENTRIES_MAX &&
           window->bytes < WINDOW_BYTES_MAX;
}

/* An entry holds its keys until pawl has answered it. */
static bool key_is_held(const struct window *window, size_t slot, uint64_t key)
{
    for (const struct entry *at = window->entries.last; at != NULL; at = at->link.previous)
        if (at->keys[slot] == key)
            return true;
    return false;
}

static void keys_release(struct entry *entry)
{
    for (size_t slot = 0; slot < WINDOW_KEYS; slot++) {
        struct entry *next = entry->keys[slot] != 0 ? entry->link.next : NULL;
        while (next != NULL && next->keys[slot] != entry->keys[slot])
            next = next->link.next;
        if (next != NULL)
            next->is_blocked[slot] = false;
        entry->keys[slot] = 0;
    }
}

void window_add(struct window *window, struct entry *entry)
{
    assert(!entry_is_in_flight(entry));
    for (size_t slot = 0; slot < WINDOW_KEYS; slot++) {
        if (entry->state != ENTRY_READY)
            entry->keys[slot] = 0;
        entry->is_blocked[slot] =
            entry->keys[slot] != 0 && key_is_held(window, slot, entry->keys[slot]);
    }
    LIST_APPEND(&window->entries, entry, link);
    window->count++;
    window->bytes += entry->bytes;
}

static bool is_due(const struct entry *entry)
{
    for (size_t slot = 0; slot < WINDOW_KEYS; slot++)
        if (entry->is_blocked[slot])
            return false;
    return entry->state == ENTRY_READY || entry->state == ENTRY_REJECTED;
}

struct entry *window_next(struct window *window, uint64_t now_ms)
{
    if (now_ms < window->resume_ms || window->flight_count >= window->flight_max)
        return NULL;
    struct entry *entry = window->entries.first;
    while (entry != NULL && !is_due(entry))
        entry = entry->link.next;
    if (entry == NULL)
        return NULL;
    entry->state = entry->state == ENTRY_READY ? ENTRY_SENT : ENTRY_DEAD_LETTER_SENT;
    window->flight_count++;
    return entry;
}

/* After a pause, the oldest record goes alone, and each success allows one more in flight. */
static void window_pause(struct window *window, uint64_t now_ms)
{
    if (now_ms < window->resume_ms)
        return;
    const uint32_t doubled_ms = window->backoff_ms == 0 ? BACKOFF_MS_MIN : 2 * window->backoff_ms;
    window->backoff_ms = doubled_ms < BACKOFF_MS_MAX ? doubled_ms : BACKOFF_MS_MAX;
    window->resume_ms = now_ms + window->backoff_ms;
    window->flight_max = 1;
}

void window_answer(struct window *window, struct entry *entry, enum entry_outcome outcome,
                   uint64_t now_ms)
{
    const bool is_dead_letter = entry->state == ENTRY_DEAD_LETTER_SENT;
    assert(entry_is_in_flight(entry) && !(is_dead_letter && outcome == OUTCOME_REJECTED));
    window->flight_count--;
    if (outcome == OUTCOME_RETRY) {
        entry->state = is_dead_letter ? ENTRY_REJECTED : ENTRY_READY;
        window_pause(window, now_ms);
        return;
    }
    entry->state = outcome == OUTCOME_REJECTED ? ENTRY_REJECTED : ENTRY_DONE;
    keys_release(entry);
    if (now_ms < window->resume_ms)
        return;
    window->backoff_ms = 0;
    window->flight_max += window->flight_max < WINDOW_ENTRIES_MAX;
}

struct entry *window_abandon(struct window *window)
{
    struct entry *entry = window->entries.first;
    if (entry == NULL)
        return NULL;
    LIST_REMOVE(&window->entries, entry, link);
    window->count--;
    window->bytes -= entry->bytes;
    return entry;
}

struct entry *window_retire(struct window *window)
{
    const struct entry *oldest = window->entries.first;
    if (oldest == NULL || oldest->state != ENTRY_DONE)
        return NULL;
    window->done_offset = oldest->offset + 1;
    return window_abandon(window);
}
