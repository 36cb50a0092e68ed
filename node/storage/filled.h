/* A store that is filled beside the one in use, and takes its place at the next start.
 *
 * 1. What is being filled stands in the folder "filling", and means nothing. When it has
 *    everything, the folder becomes "filled": that one rename decides.
 * 2. A start that finds "filled" makes the log begin behind it, and then the folder the store. It
 *    may be killed at any write: the next start goes on.
 */
#ifndef PAWL_NODE_FILLED_H
#define PAWL_NODE_FILLED_H

#include "node/cluster/identity.h"
#include "node/log/wal.h"
#include "node/replica/base/ports.h"
#include "node/store/lmdb/rows_lmdb.h"

struct filled_place {
    const struct data_dir *dir;
    const char *path; /* the same directory */
    struct rows_sum_key sum_key;
};

/* An empty store to fill; what an earlier try has left is gone. Errors of rows_lmdb_open. Blocks,
 * as all here. */
MUST_USE enum pawl_error filling_open(const struct filled_place *place,
                                      struct rows_lmdb **store_out, struct pawl_diag *diag);
/* It was closed, and has everything. PAWL_E_IO. */
MUST_USE enum pawl_error filling_done(const struct filled_place *place, struct pawl_diag *diag);

/* The one that grows while a node runs (node/replica/consensus/filling.h); zeroed but for its
 * place. */
struct filling_store {
    struct filled_place place;
    struct rows_lmdb *store; /* NULL: it is not open */
};
struct staging_port filling_store_port(struct filling_store *filling);
void filling_store_close(struct filling_store *filling);

/* There is a filled one. Where no node has begun, its restoring was cut short. */
bool filled_is_there(const struct data_dir *dir);
/* With the log open and the store not: if there is a filled one, it becomes the store. PAWL_E_IO,
 * errors of rows_lmdb_open and of the log. */
MUST_USE enum pawl_error filled_install(const struct filled_place *place, struct wal *wal,
                                        struct wal_recovery *recovery, struct arena *arena,
                                        struct pawl_diag *diag);

#endif
