/* A node that is stopped, as its data directory shows it: what it is, and what it would begin with.
 *
 * 1. It is read as a start reads it, recovery of the log included, and nothing in the directory
 *    changes.
 * 2. Its rows are those as of the last entry that its log can give. Whether that entry was
 *    committed no single node can know.
 */
#ifndef PAWL_NODE_AT_REST_H
#define PAWL_NODE_AT_REST_H

#include "node/cluster/identity.h"
#include "node/host/disk_aside.h"
#include "node/replica/membership/configuration.h"
#include "node/replica/replica.h"
#include "node/store/lmdb/rows_lmdb.h"
#include "node/store/net_change.h"
#include "node/store/rows_ahead.h"
#include "node/store/rows_map.h"

/* Zeroed but for the first three, which are the caller's. */
struct at_rest {
    const char *path;
    const struct data_dir *dir; /* locked by this process */
    bool is_format_4;           /* the directory is expected to have that store format */
    struct arena arena;         /* with everything that is found */
    struct identity identity;
    struct bytes stopped; /* why it takes part in nothing; size 0: it does */
    struct bytes damage;  /* what a scrub has found in the store; size 0: nothing */
    struct disk_aside *disk;
    struct wal *wal;
    struct wal_recovery recovery;
    struct rows_lmdb *store; /* NULL: there is none ... */
    struct rows_map *empty;  /* ... and this is in its place */
    struct replica_restored restored;
    struct configuration configuration; /* the newest that it knows */
    struct net_change change;
    struct rows_ahead rows;
};

/* Afterwards, and after an error, it must be closed. PAWL_E_NOT_FOUND: no node's directory,
 * or its node belongs to no cluster yet; PAWL_E_CORRUPT: no node can start from it; errors of
 * identity, log and store. Blocks. */
MUST_USE enum pawl_error at_rest_open(struct at_rest *node, struct pawl_diag *diag);
void at_rest_close(struct at_rest *node);

/* Verifies every row of the store against its digest, and every table against its sum. Returns
 * PAWL_E_CORRUPT on a mismatch. */
MUST_USE enum pawl_error at_rest_check_sums(const struct at_rest *node, struct pawl_diag *diag);

/* This node as its cluster knows it; NULL: it has not heard of itself yet. */
const struct msg_member *at_rest_self(const struct at_rest *node);

/* What its rows take on the disk, about. */
uint64_t at_rest_store_bytes(const struct at_rest *node);

#endif
