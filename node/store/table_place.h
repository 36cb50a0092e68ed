/* Where the rows of a table are looked for: the one place that says what memory does for each.
 *
 * A decision gets rows by their keys and scans a few tables; what it never asks need not be kept.
 */
#ifndef PAWL_NODE_STORE_TABLE_PLACE_H
#define PAWL_NODE_STORE_TABLE_PLACE_H

#include "proto/messages/rows.h"

enum table_place {
    PLACE_STORE,    /* only in the store: no decision reads it */
    PLACE_BY_KEY,   /* in memory, found by its whole key; an absence is loaded like a row */
    PLACE_IN_ORDER, /* in memory, in the order of its keys: scanned, or often asked for what is not
                       there */
};

static inline enum table_place table_place(enum row_table table)
{
    switch (table) {
    case TABLE_JOURNAL:
    case TABLE_EXPIRY:
    case TABLE_STOPPED:
    case TABLE_ATTRIBUTES:
    case TABLE_SEARCH:
    case TABLE_CHUNK:
        return PLACE_STORE;
    case TABLE_DEFINITION:
    case TABLE_INSTANCE:
    case TABLE_VALUE:
    case TABLE_STEP:
    case TABLE_COMPENSATION:
    case TABLE_INCIDENT:
    case TABLE_ATTEMPT:
    case TABLE_AUDIT:
    case TABLE_EVENT_ID:
    case TABLE_MEMBER:
        return PLACE_BY_KEY;
    case TABLE_META:
    case TABLE_LATEST:
    case TABLE_WORKFLOW:
    case TABLE_READY:
    case TABLE_HANDOUT:
    case TABLE_TIMER:
    case TABLE_REQUEST:
    case TABLE_CREDENTIAL:
    case TABLE_RETENTION:
    case TABLE_EVENT:
    case TABLE_QUESTION:
    case TABLE_TOPIC:
    case TABLE_TAKEN:
    case TABLE_SCHEDULE:
    case TABLE_LIMIT:
    case TABLE_LANE:
    case TABLE_TURN:
    case TABLE_BATCH:
    case TABLE_BATCH_OPEN:
    case TABLE_FAIL_FAST:
    case TABLE_QUOTA:
    case TABLE_HOLDER:
    case TABLE_SET_ASIDE:
        return PLACE_IN_ORDER;
    }
    return PLACE_IN_ORDER;
}

/* Returns true if decisions often look for absent rows at unrelated keys of the table, so that
 * loading the neighbours of a row does not help. */
static inline bool table_is_scattered(enum row_table table)
{
    return table == TABLE_EVENT_ID || table == TABLE_TOPIC || table == TABLE_TAKEN;
}

/* Returns true if the write probably changes another page of the store than the write before it in
 * key order. A search row ends with its run, so the new rows of one value are neighbours. */
static inline bool write_is_scattered(const struct row_write *write, const struct row_write *before)
{
    if (write->table != TABLE_SEARCH || write->key.size < sizeof(struct id128))
        return table_is_scattered((enum row_table)write->table);

    const struct bytes value = bytes_of(write->key.data, write->key.size - sizeof(struct id128));
    return before == NULL || !bytes_have_prefix(before->key, value);
}

/* Returns the start of the key that the rows of one scan share, or nothing if the key is in no such
 * group. The events at one topic are a group, and so are its listeners. */
static inline struct bytes table_group(enum row_table table, struct bytes key)
{
    const uint8_t *end =
        table == TABLE_TOPIC && key.size > 0 ? memchr(key.data, 0, key.size) : NULL;
    const size_t size = end != NULL ? (size_t)(end - key.data) + 1 + TOPIC_GROUP_BYTES : 0;
    return bytes_of(key.data, size <= key.size ? size : 0);
}

/* Its keys rise with the log: each is written once, and deleted at some later entry or never. */
static inline bool table_is_rising(enum row_table table)
{
    return table == TABLE_JOURNAL;
}

#endif
