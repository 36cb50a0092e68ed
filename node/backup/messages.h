/* What a backup file says of itself, and where the making of one stands. */
#ifndef PAWL_NODE_BACKUP_MESSAGES_H
#define PAWL_NODE_BACKUP_MESSAGES_H

#include "node/store/walk.h"
#include "proto/codec/codec.h"

/* Readers of format 1 do not check the cluster version. Format 2 differs only in that they reject
 * it. */
enum { BACKUP_FORMAT = 2 };

struct backup_head {
    uint32_t format; /* a reader refuses what is above its own */
    struct id128 cluster;
    uint32_t partition;
    uint64_t first_index, first_term; /* the rows are as of here or later */
    uint64_t clock_us;                /* the cluster's time when it began */
    struct list members;              /* struct msg_member: the cluster's nodes then */
    struct bytes cluster_key;         /* its secret half; size 0: of a release that had none */
    uint32_t version;                 /* of the cluster; 0: not recorded */
};

struct backup_mark {
    uint64_t index, term, clock_us; /* the file is as of here */
    uint64_t row_count;             /* that are in it; of the rows as of then: */
    struct bytes sums;              /* 24 bytes for each table: count, low, high */
    uint32_t version;               /* of the cluster, which can have risen since the head */
};

struct backup_end {
    uint64_t block_count; /* before this one */
    uint64_t entry_count;
};

/* It goes to who writes the file with every piece, and comes back for the next one. */
struct backup_place {
    bool has_begun, is_over;
    uint64_t first_index, first_term;                    /* of the walk */
    uint64_t newest_index, newest_term, newest_clock_us; /* of the walk */
    uint8_t table;                                       /* TABLE_COUNT: all rows are in it */
    struct bytes key;
    uint64_t entry_index; /* the last entry that is in it, once all rows are */
    uint64_t check, block_count, row_count;
    uint32_t version; /* in the head */
};

extern const struct schema schema_backup_head, schema_backup_mark, schema_backup_end,
    schema_backup_place;

#endif
