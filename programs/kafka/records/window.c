/* Sends the records of a partition concurrently, and keeps related records in order.
 *
 * Sending one record at a time would cost a round trip for each. But the leader can reorder
 * concurrent requests, and Kafka commits only one offset for a partition. The window therefore
 * keeps the unfinished records in a list, in the order of their arrival. window.h states the rules.
 *
 * An entry has one *slot* for each kind of ordering key: KEY_RECORD, KEY_WORKFLOW and KEY_SIGNAL.
 * Each key works like a lock with a queue. Among the entries that have the same key in one slot,
 * all but the oldest are blocked, and releasing the key unblocks the next. `done_offset`, which is
 * the offset to commit, advances only when the first entry is removed. An entry that is removed
 * from the middle leaves its `last_offset` with its predecessor.
 *
 * The window also sets the pace. A request that must be retried pauses the whole partition, which
 * then resumes with one record in flight, and allows one more after each answer.
 *
 * For example, offset 5 is a signal, and offset 6 starts the signal's workflow. The signal finds no
 * workflow, so it waits and releases all keys except KEY_SIGNAL. The start is then sent,
 * acknowledged and removed, but its offset cannot be committed yet. When a retry delivers the
 * signal, `done_offset` becomes 7.
 */
#include "programs/kafka/records/window.h"

#include <assert.h>

enum { WINDOW_BYTES_MAX = 4 << 20, BACKOFF_MS_MIN = 20, BACKOFF_MS_MAX = 1000 };
enum { WAITING_POLL_MS_MAX = 2000 };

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
    return window->backoff_ms == 0 && window->count - window->waiting_count < WINDOW_ENTRIES_MAX &&
           window->waiting_count < WINDOW_WAITING_MAX && window->bytes < WINDOW_BYTES_MAX;
}

/* An entry holds its keys until pawl has answered it. */
static bool key_is_held(const struct window *window, size_t slot, uint64_t key)
{
    for (const struct entry *at = window->entries.last; at != NULL; at = at->link.previous)
        if (at->keys[slot] == key)
            return true;
    return false;
}

/* Releases the keys in the first `count` slots, and unblocks the next entry that has each key. */
static void keys_release(struct entry *entry, size_t count)
{
    for (size_t slot = 0; slot < count; slot++) {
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
    entry->last_offset = entry->offset;
    LIST_APPEND(&window->entries, entry, link);
    window->count++;
    window->bytes += entry->bytes;
}

static void waiting_begin(struct window *window, struct entry *entry, uint64_t now_ms)
{
    if (entry->is_waiting)
        return;
    entry->is_waiting = true;
    entry->waiting_since_ms = now_ms;
    window->waiting_count++;
    keys_release(entry, KEY_SIGNAL);
}

/* Returns whether only a waiting signal blocks this signal. The entry must then wait too, or its
 * other keys would block the start that both signals need. */
static bool follows_waiting_signal(const struct entry *entry)
{
    return entry->is_blocked[KEY_SIGNAL] && !entry->is_blocked[KEY_WORKFLOW] &&
           !entry->is_blocked[KEY_RECORD];
}

static bool is_due(const struct entry *entry, uint64_t now_ms)
{
    for (size_t slot = 0; slot < WINDOW_KEYS; slot++)
        if (entry->is_blocked[slot])
            return false;
    return (entry->state == ENTRY_READY || entry->state == ENTRY_REJECTED) &&
           now_ms >= entry->due_ms;
}

struct entry *window_next(struct window *window, uint64_t now_ms)
{
    if (now_ms < window->resume_ms || window->flight_count >= window->flight_max)
        return NULL;
    struct entry *entry = window->entries.first;
    for (; entry != NULL && !is_due(entry, now_ms); entry = entry->link.next)
        if (follows_waiting_signal(entry))
            waiting_begin(window, entry, now_ms);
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

void window_answer(struct window *window, struct entry *entry, enum request_outcome outcome,
                   uint64_t now_ms)
{
    const bool is_dead_letter = entry->state == ENTRY_DEAD_LETTER_SENT;
    assert(entry_is_in_flight(entry) && !(is_dead_letter && outcome == OUTCOME_REJECTED));
    assert(!(is_dead_letter && outcome == OUTCOME_WAIT));
    window->flight_count--;
    if (outcome == OUTCOME_RETRY) {
        entry->state = is_dead_letter ? ENTRY_REJECTED : ENTRY_READY;
        window_pause(window, now_ms);
        return;
    }
    if (outcome == OUTCOME_WAIT) {
        waiting_begin(window, entry, now_ms);
        const uint64_t poll_ms = BACKOFF_MS_MIN + now_ms - entry->waiting_since_ms;
        entry->due_ms = now_ms + (poll_ms < WAITING_POLL_MS_MAX ? poll_ms : WAITING_POLL_MS_MAX);
        entry->state = ENTRY_READY;
    } else {
        entry->state = outcome == OUTCOME_REJECTED ? ENTRY_REJECTED : ENTRY_DONE;
        window->waiting_count -= entry->is_waiting;
        entry->is_waiting = false;
        keys_release(entry, WINDOW_KEYS);
    }
    if (now_ms < window->resume_ms)
        return;
    window->backoff_ms = 0;
    window->flight_max += window->flight_max < WINDOW_ENTRIES_MAX;
}

void window_hold(struct window *window, uint64_t now_ms)
{
    if (window->resume_ms < now_ms)
        window->resume_ms = now_ms;
}

bool window_may_wait(const struct window *window, const struct entry *entry, uint64_t wait_ms,
                     uint64_t now_ms)
{
    const uint64_t since_ms = entry->is_waiting ? entry->waiting_since_ms : now_ms;
    return wait_ms > 0 && (now_ms < since_ms + wait_ms || now_ms < window->resume_ms + wait_ms);
}

static struct entry *entry_remove(struct window *window, struct entry *entry)
{
    LIST_REMOVE(&window->entries, entry, link);
    window->count--;
    window->waiting_count -= entry->is_waiting;
    window->bytes -= entry->bytes;
    return entry;
}

struct entry *window_abandon(struct window *window)
{
    return window->entries.first != NULL ? entry_remove(window, window->entries.first) : NULL;
}

struct entry *window_retire(struct window *window)
{
    struct entry *entry = window->entries.first;
    while (entry != NULL && entry->state != ENTRY_DONE && window->waiting_count > 0)
        entry = entry->link.next;
    if (entry == NULL || entry->state != ENTRY_DONE)
        return NULL;
    if (entry->link.previous != NULL)
        entry->link.previous->last_offset = entry->last_offset;
    else
        window->done_offset = entry->last_offset + 1;
    return entry_remove(window, entry);
}
