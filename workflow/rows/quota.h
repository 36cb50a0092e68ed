/* Quotas: what a namespace may use, and what it does. One row of TABLE_QUOTA has both.
 *
 * 1. What a run uses its header says, and nothing else. A namespace uses the sum of that.
 * 2. Whoever writes a header moves the sum by the difference, in the same decision.
 * 3. Runs that are older than the quota are counted by a census, range by range of their ids, while
 * they go on. The row says by how much the range at hand has moved since it was chosen; so any
 * later snapshot tells what it used then, however old that snapshot is when it is decided on.
 */
#ifndef PAWL_WORKFLOW_ROWS_QUOTA_H
#define PAWL_WORKFLOW_ROWS_QUOTA_H

#include "workflow/rows/state.h"
#include "workflow/rows/topic.h"

/* 0: any. */
struct quota_rule {
    uint64_t open_count;
    uint64_t stored_bytes;
    uint64_t payload_bytes;
    uint32_t starts; /* in `starts_us` */
    uint64_t starts_us;
    uint32_t burst;       /* of them, at one moment */
    uint64_t event_bytes; /* the event budget; 0: EVENTS_KEPT_BYTES_MAX */
    uint64_t dedup_us;    /* how long an event's ID outlives the event; 0: EVENT_ID_KEPT_MS */
};

/* What an event is charged in addition to its size, for the rows that index it. */
enum { EVENT_OVERHEAD_BYTES = 256 };

/* Or the difference of two. */
struct quota_use {
    int64_t open_count, stored_bytes;
};

/* All of it is zero once it is over. */
struct census {
    uint64_t index;          /* of the entry with which it began */
    struct id128 begin, end; /* the range at hand; runs before it are counted */
    struct id128 younger;    /* so are those from this one on */
    struct quota_use moved;  /* in the range at hand */
};

struct quota_row {
    struct quota_rule rule;
    struct quota_use used; /* by the runs that are counted */
    struct census census;
    uint64_t full_ns;      /* of the starts, as a gate has it */
    uint64_t again_us;     /* when the last start that waits is tried again */
    uint64_t missed_count; /* starts that were refused for good, and that no client had asked for */
};

static inline bool quota_is_counted(const struct quota_row *row)
{
    return row->census.index == 0;
}

/* What a reader has found of the range at hand (query/usage/census.c), for CMD_CENSUS. */
struct census_range {
    struct bytes namespace_name; /* empty: no census goes on */
    struct census census;        /* as the snapshot has it ... */
    struct quota_use used;       /* ... and the runs of its range */
    struct id128 next_end;       /* of the range behind it */
};

extern const struct schema schema_quota_row, schema_census_range;

void quota_use_add(struct quota_use *sum, struct quota_use more, struct quota_use less);
/* What a run uses, by its header of that size. */
struct quota_use quota_use_of(const struct run_row *row, size_t header_bytes);
/* The same of a row of TABLE_INSTANCE; nothing, if it is of another namespace. PAWL_E_CORRUPT,
 * PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error quota_use_read(struct bytes header, struct bytes namespace_name,
                                        struct arena *arena, struct quota_use *use_out);
/* Returns the event budget in bytes. A zeroed rule stands for a namespace without a quota. */
uint64_t quota_event_budget(const struct quota_rule *rule);
/* Returns the bytes of the event budget that the kept events use. */
uint64_t quota_event_use(const struct events_row *kept);
/* As pawl_quotas() tells one. */
void quota_pack(struct buffer *out, struct bytes namespace_name, const struct quota_row *row,
                const struct events_row *kept);

#endif
