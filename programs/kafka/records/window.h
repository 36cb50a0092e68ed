/* The records of one partition that are consumed but not finished. Pure: the window decides what to
 * send, when to pause and which offset may be committed.
 *
 * 1. A record is sent only after pawl has acknowledged or rejected every earlier record that shares
 *    an ordering key with it. The leader may reorder the requests that are in flight together.
 * 2. A record is done once pawl or the dead-letter topic has acknowledged it. After any other
 *    outcome, including an unknown one, it is sent again.
 * 3. The offset to commit never passes a record that is not done. Offsets may have gaps, and may
 *    fall when a topic is truncated or recreated.
 * 4. A signal whose workflow does not exist waits, and is the exception to rule 1: only later
 *    signals to that workflow wait with it. Other records, such as the start, pass them all.
 */
#ifndef PAWL_KAFKA_WINDOW_H
#define PAWL_KAFKA_WINDOW_H

#include <stdbool.h>
#include <stdint.h>

#include "programs/common/rules/outcome.h"
#include "proto/base/list.h"

enum { WINDOW_ENTRIES_MAX = 256, WINDOW_WAITING_MAX = 2048, WINDOW_OFFSET_NONE = -1 };

/* A signal has its workflow's key twice, and holds only KEY_SIGNAL while it waits. */
enum { KEY_RECORD, KEY_WORKFLOW, KEY_SIGNAL, WINDOW_KEYS };

enum entry_state {
    ENTRY_READY, /* to be sent to pawl */
    ENTRY_SENT,
    ENTRY_REJECTED, /* to be sent to the dead-letter topic */
    ENTRY_DEAD_LETTER_SENT,
    ENTRY_DONE,
};

/* The caller owns an entry, and sets its first four members. */
struct entry {
    int64_t offset;
    size_t bytes;
    enum entry_state state;     /* at first READY, REJECTED or DONE */
    uint64_t keys[WINDOW_KEYS]; /* 0: none */

    bool is_blocked[WINDOW_KEYS], is_waiting;
    uint64_t waiting_since_ms, due_ms;
    int64_t last_offset; /* of the finished records that directly follow and have been removed */
    LIST_LINK(struct entry) link;
};

struct window {
    LIST_OF(struct entry) entries;
    size_t count, waiting_count, bytes;
    size_t flight_count, flight_max; /* entries that are SENT or DEAD_LETTER_SENT */
    uint64_t resume_ms;              /* nothing is sent before this time */
    uint32_t backoff_ms;             /* 0: the partition is not paused */
    int64_t done_offset;             /* may be committed; at first WINDOW_OFFSET_NONE */
};

void window_init(struct window *window);
/* Returns true if the window takes another record. A paused window takes none. */
bool window_has_room(const struct window *window);
void window_add(struct window *window, struct entry *entry);
/* Returns the next entry to send, whose state is now SENT or DEAD_LETTER_SENT, or NULL. */
struct entry *window_next(struct window *window, uint64_t now_ms);
/* Records the outcome of an entry in flight. A dead letter is ACKNOWLEDGED or RETRY. */
void window_answer(struct window *window, struct entry *entry, enum request_outcome outcome,
                   uint64_t now_ms);
/* Records that the caller sends nothing now, which counts as a pause for window_may_wait. */
void window_hold(struct window *window, uint64_t now_ms);
/* Returns true if a signal has not yet waited `wait_ms`. A pause restarts that time, because it may
 * have delayed the start. */
bool window_may_wait(const struct window *window, const struct entry *entry, uint64_t wait_ms,
                     uint64_t now_ms);
/* Removes and returns the oldest entry if it is done, and advances done_offset. While a signal
 * waits, it also removes later entries that are done, to make room. */
struct entry *window_retire(struct window *window);
/* Removes and returns any entry of a revoked partition. Its state tells whether it is in flight. */
struct entry *window_abandon(struct window *window);

bool entry_is_in_flight(const struct entry *entry);

#endif
