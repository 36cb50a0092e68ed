/* The stored rows. A run counts in the minute and the hour in which it started, whenever its events
 * happen. A key has that time first, so the retention deletes ranges of keys.
 *
 *   key                                               value
 *   p                                                 struct progress
 *   p s                                               since when hours are split at midnights
 *   r RUN                                             an open or faulted run
 *   r RUN STEP                                        since when an open step is queued or running,
 *                                                     and the version and task that it counts for
 *   r RUN STEP_REOPENED                               when the run was forked, reopened or retried
 *   r RUN STEP_WAITS                                  its open waits
 *   r RUN STEP_VERSIONS                               the first version of a migrated run
 *   r RUN STEP_VERSIONS hash(TASK)                    the version of a later compensation
 *   r RUN STEP_VERSIONS c                             only from 0.8.0 and older; not read
 *   r RUN STEP_VERSIONS hash(TASK) SLOT               the starts of its incidents, or compensation
 *   m MINUTE NAMESPACE KIND DEFINITION hash(LABEL)    LABEL and sums
 *   h HOUR NAMESPACE KIND DEFINITION hash(LABEL)      the same
 *   n NAMESPACE DEFINITION                            attribute names, each followed by a NUL
 *   v DAY NAMESPACE KIND DEFINITION                   only from release 0.2; it expires
 *
 * A run id begins with its start time. A label is a sequence of values: the version; then a task
 * and perhaps a switch case, or an attribute's value. An attribute's row without a value has the
 * rest of its values, and so has one with null from release 0.2.
 */
#ifndef PAWL_STATS_LAYOUT_H
#define PAWL_STATS_LAYOUT_H

#include "proto/base/limits.h"
#include "proto/value/value.h"

#define MINUTE_MS UINT64_C(60000)
#define HOUR_MS   (60 * MINUTE_MS)
#define DAY_MS    (24 * HOUR_MS)

enum {
    ATTRIBUTE_VALUES_MAX = 100, /* in a report */
    VALUE_ROWS_MAX = 400,       /* of an attribute, a version and a minute or an hour */
    ATTRIBUTE_VALUE_BYTES_MAX = 256,
    HASH_BYTES = 16,
};

/* No step has these numbers. */
#define STEP_REOPENED 0
#define STEP_WAITS    (UINT32_MAX - 1)
#define STEP_VERSIONS UINT32_MAX

enum table {
    TABLE_PROGRESS = 'p',
    TABLE_RUNS = 'r',
    TABLE_MINUTES = 'm',
    TABLE_HOURS = 'h',
    TABLE_NAMES = 'n',
    TABLE_VALUES = 'v',
};

enum { SUMS_OF_RUNS = 0, SUMS_OF_TASKS = 1, SUMS_OF_ATTRIBUTE = 2 /* plus its index */ };

/* The port to an ordered store. Returned bytes are valid until the next change. */
struct rows {
    void *self;
    /* Returns the first row at or after `key`, or an empty key at the end. */
    enum pawl_error (*seek)(void *self, struct bytes key, struct bytes *key_out,
                            struct bytes *value_out);
    enum pawl_error (*put)(void *self, struct bytes key, struct bytes value);
    /* A missing row is not an error. */
    enum pawl_error (*remove)(void *self, struct bytes key);
    /* Has the contract of rows_get, which uses `seek` if this is NULL. */
    enum pawl_error (*get)(void *self, struct bytes key, struct bytes *value_out);
};

/* A namespace and a definition, each of at most NAME_BYTES_MAX bytes. */
struct subject {
    struct bytes namespace_name, definition;
};

struct key {
    size_t size;
    uint8_t data[2 * NAME_BYTES_MAX + 64];
};

static inline struct bytes key_bytes(const struct key *key)
{
    return bytes_of(key->data, key->size);
}

void key_append(struct key *key, struct bytes part);
/* Starts a key with a table and a time. */
void key_at_time(struct key *key, enum table table, uint64_t ms);
/* Continues such a key up to the hash. An empty definition ends it before the definition. */
void key_append_subject(struct key *key, const struct subject *subject, unsigned kind);
void key_of_names(struct key *key, const struct subject *subject);
void key_of_run(struct key *key, struct id128 run);
uint64_t run_started_ms(struct id128 run);

/* Returns no bytes if there is no such row. */
MUST_USE enum pawl_error rows_get(const struct rows *rows, const struct key *key,
                                  struct bytes *value_out);
/* Returns the first row after `*at` that has the prefix, and stores its key in `*at`, which starts
 * as the prefix. Returns no bytes after the last one. */
MUST_USE enum pawl_error rows_next(const struct rows *rows, const struct key *prefix,
                                   struct key *at, struct bytes *value_out);
/* Splits the value of a row of sums. Returns PAWL_E_CORRUPT if it is malformed. */
MUST_USE enum pawl_error sums_row_read(struct bytes value, struct bytes *label_out,
                                       struct bytes *sums_out);
/* Removes the first name from a row of attribute names, and returns it. */
struct bytes names_take(struct bytes *names);

/* Times are milliseconds since 1970; 0: never. */
struct progress {
    char cursor[64];          /* of the feed; "": its beginning */
    uint64_t newest_ms;       /* of the last event */
    uint64_t hours_from_ms;   /* runs that started earlier are past the retention */
    uint64_t minutes_from_ms; /* the same for the sums by minute */
    uint64_t gap_ms;          /* when the feed last reported deleted history */
    uint64_t rebuilt_ms;      /* when the feed last reported a restore */
    uint64_t split_from_ms;   /* release 0.2 counted the runs that started earlier in whole hours */
};

/* An hour has two or three rows if a day starts within it in some time zone. These return the start
 * and the end of the row that has `ms`. */
uint64_t hour_part_begin_ms(const struct progress *progress, uint64_t ms);
uint64_t hour_part_end_ms(const struct progress *progress, uint64_t ms);

/* Returns PAWL_E_VERSION for the rows of a later release. */
MUST_USE enum pawl_error progress_read(const struct rows *rows, struct progress *progress_out);
/* Writes nothing if the stored progress is the same. */
MUST_USE enum pawl_error progress_write(const struct rows *rows, const struct progress *progress);

#endif
