/* A memo is a copy of a large value, with notes of what evaluations have found out about it.
 *
 * MessagePack has no offsets, so finding one member of a container means reading all members before
 * it. A series remembers that only for one decision. A memo outlives the series, and its bytes
 * never move, so a later series can use its notes instead of reading again.
 *
 * A note saves only time. Using one charges the same fuel and memory as the read that it replaces,
 * and leaves the series in the same state. No result or limit therefore depends on a memo.
 */
#ifndef PAWL_WORKFLOW_EXPRESSION_MEMO_H
#define PAWL_WORKFLOW_EXPRESSION_MEMO_H

#include "proto/base/bytes.h"

#define MEMOS_BYTES_MAX ((size_t)32 << 20)

struct expression_series;
struct memo_note;

struct memo {
    struct memo *next_active;
    struct memo_note *notes; /* sorted by address and kind */
    size_t note_count, note_capacity;
    size_t held_bytes; /* with the notes */
    struct bytes value;
};

/* Accounts for all memos of one owner. A zeroed one is empty. */
struct memos {
    struct memo *active; /* the list that evaluations search; the owner empties it */
    size_t held_bytes;   /* at most MEMOS_BYTES_MAX */
    uint64_t read_bytes; /* counts what was scanned or copied, because no memo had it */
};

enum note_kind {
    NOTE_EXTENTS, /* extent.c */
    NOTE_OPENED,  /* opened_note.c */
};

/* Copies the value. Returns NULL if there is no space. */
struct memo *memo_new(struct memos *memos, struct bytes value);
/* Accepts NULL. The memo must not be active. */
void memo_free(struct memos *memos, struct memo *memo);
bool memo_is_active(const struct memos *memos, const struct memo *memo);
/* Makes the memo's notes available to evaluations, and returns its value. */
struct bytes memo_activate(struct memos *memos, struct memo *memo);

/* Returns the note about the container at this address, or NULL. */
const void *memo_note_find(const struct memos *memos, const uint8_t *encoded, enum note_kind kind);
/* Returns memory for a new note, which the caller must fill. Returns NULL if no active memo has the
 * address, the note exists, or there is no space. */
void *memo_note_add(struct memos *memos, const uint8_t *encoded, enum note_kind kind, size_t size);

/* The active memos must stay allocated until the series and its results are no longer used. */
void expression_series_use_memos(struct expression_series *series, struct memos *memos);

#endif
