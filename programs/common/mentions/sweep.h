/* Decides which files of one namespace are no longer needed. Pure.
 *
 * A sweep adds the namespace's files, then sees everything that the runs, kept events,
 * schedules and definitions of all namespaces hold. A file is deleted only if all of this is true:
 *
 * 1. Neither this sweep nor the previous one, at least a day earlier, saw its ID.
 * 2. It was last stored more than eight days ago.
 * 3. Every read of this sweep has succeeded.
 * 4. This cluster has swept the namespace for eight days. A restored cluster has a new ID, and a
 *    second cluster that uses the store keeps starting that time again.
 *
 * A sweep leaves a note in the store for the next one, on whichever machine that runs. */
#ifndef PAWL_COMMON_MENTIONS_SWEEP_H
#define PAWL_COMMON_MENTIONS_SWEEP_H

#include "proto/base/error.h"
#include "proto/text/file_id.h"

enum { SWEEP_DAY_S = 24 * 3600, SWEEP_GRACE_S = 8 * SWEEP_DAY_S };

struct swept_file {
    char id[FILE_ID_DIGITS]; /* first, so that an ID compares like a file */
    uint64_t stored_s;
    bool is_mentioned;
};

struct sweep {
    char cluster[40];
    uint64_t started_s;
    uint64_t since_s;      /* when this cluster first swept the namespace */
    uint64_t previous_s;   /* when its last sweep finished; 0: it has had none */
    struct bytes suspects; /* the lines of the IDs that the last sweep did not see, in order */
    struct swept_file *files;
    size_t count, capacity, unmentioned_count;
    bool is_sorted, has_failed;
};

/* `note` is empty or that of the last sweep, and must outlive this one. */
void sweep_init(struct sweep *sweep, const char *cluster, struct bytes note, uint64_t now_s);
void sweep_done(struct sweep *sweep);
bool sweep_is_due(const struct sweep *sweep);

/* Add all files before the first sweeps_see. */
void sweep_add(struct sweep *sweep, struct bytes id, uint64_t stored_s);
/* Takes any bytes, so that an ID also counts inside a URL or a text of JSON. */
void sweeps_see(struct sweep *sweeps, size_t count, struct bytes data);
/* Takes an answer of event_mentions_read. Fails the sweeps unless the leader read the events. */
MUST_USE enum pawl_error sweeps_see_events(struct sweep *sweeps, size_t count, struct bytes page,
                                           struct pawl_diag *diag);
void sweep_fail(struct sweep *sweep);
/* Takes a valid ID, after the last sweeps_see. */
bool sweep_has_seen(struct sweep *sweep, const char *id);

/* Returns the time up to which a file must have been stored to be deleted. */
uint64_t sweep_cutoff_s(const struct sweep *sweep);
bool sweep_may_delete(const struct sweep *sweep, const struct swept_file *file);
/* Only for a sweep that has not failed. */
void sweep_write_note(struct sweep *sweep, uint64_t now_s, struct buffer *out);

#endif
