/* The rows of large members (proto/large/member.h).
 *
 * 1. A member has one row of TABLE_MEMBER, and a row of TABLE_CHUNK for each chunk that has
 *    arrived. Chunks arrive in order, and never change.
 * 2. A run has a row of TABLE_HOLDER for each member that any of its rows mentions. An errand
 *    instead has a pin for each of its handles.
 * 3. Only a complete member has holders or pins. A member with neither is unclaimed: it has a
 *    timer that deletes it, and counts in the `unclaimed_row` of its namespace. */
#ifndef PAWL_WORKFLOW_ROWS_VALUES_MEMBER_ROW_H
#define PAWL_WORKFLOW_ROWS_VALUES_MEMBER_ROW_H

#include "proto/large/member.h"
#include "workflow/rows/changes.h"

struct member_row {
    struct bytes namespace_name; /* for which it was uploaded */
    struct bytes handle;         /* packed */
    uint32_t chunk_count;        /* that have arrived */
    uint64_t claim_count;        /* its holders and pins */

    /* Only while it is unclaimed: */
    uint64_t timer_us;      /* when its timer is due */
    uint64_t kept_until_us; /* an upload postpones this, and the timer follows when it fires */
};

/* In TABLE_META, while the namespace has unclaimed members. */
struct unclaimed_row {
    uint64_t bytes;      /* the sum of their sizes, as if they were complete */
    uint64_t release_us; /* until then, the deletions of released members are scheduled */
};

extern const struct schema schema_member_row, schema_unclaimed_row;

/* Keys are in the arena, and have no data if memory is short. */
struct bytes key_member(struct arena *arena, const uint8_t id[MEMBER_ID_BYTES]);
struct bytes key_chunk(struct arena *arena, const uint8_t id[MEMBER_ID_BYTES], uint32_t index);
struct bytes key_holder(struct arena *arena, struct id128 run, const uint8_t id[MEMBER_ID_BYTES]);
struct bytes key_unclaimed(struct arena *arena, struct bytes namespace_name);

enum { HOLDER_KEY_BYTES = sizeof(struct id128) + MEMBER_ID_BYTES };

struct large_member {
    struct value_handle handle;
    struct member_row row;
};

/* PAWL_E_NOT_FOUND, PAWL_E_NOT_LOADED, PAWL_E_CORRUPT. */
MUST_USE enum pawl_error large_member_find(const struct changes *rows,
                                           const uint8_t id[MEMBER_ID_BYTES],
                                           struct large_member *member_out);
/* A namespace without that row gets a zeroed one. */
MUST_USE enum pawl_error unclaimed_find(const struct changes *rows, struct bytes namespace_name,
                                        struct unclaimed_row *row_out);

static inline bool large_member_is_complete(const struct large_member *member)
{
    return member->row.chunk_count == member_chunk_count(member->handle.size);
}

#endif
