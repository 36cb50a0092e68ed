/* What a node keeps on its disk once it takes part in a cluster: log and store, opened in an order
 * in which nothing that was lost can look new.
 *
 * 1. A first start makes the log before it remembers that the node has begun; the node votes only
 * after that. So a start that is cut short has lost nothing.
 * 2. Once it is remembered, a log that is not there was lost: the fresh one says so from its first
 * byte, and the vote is withheld until others have filled the node.
 * 3. A store that is gone or cannot be read is left as it was found, until the others have filled
 * this node with another one. The log stays, with its term and vote; the vote is withheld.
 * 4. Who is the only member can be filled by nobody, and is not opened. Repairing a log discards
 * the entries after the damage, so that node's log stays as it was found.
 * 5. That a store is damaged is remembered in its folder, and goes with it.
 */
#ifndef PAWL_NODE_STORAGE_H
#define PAWL_NODE_STORAGE_H

#include "node/cluster/identity.h"
#include "node/host/disk_posix.h"
#include "node/replica/replica.h"
#include "node/storage/filled.h"
#include "node/store/lmdb/rows_lmdb.h"

struct storage {
    const char *path; /* of the data directory; these three are the caller's */
    const struct data_dir *dir;
    struct identity *identity; /* has begun once storage is open */
    struct disk_posix *log_disk;
    struct wal *wal;
    struct rows_lmdb *store; /* NULL: it is lost */
    struct data_dir store_folder;
    struct bytes damage; /* of the store, that this start or an earlier one has found; size 0: none
                          */
};

/* What was found is in the arena. After an error it must be closed too. PAWL_E_CORRUPT (nobody but
 * a person can help), PAWL_E_IO, PAWL_E_DISK_FULL, PAWL_E_NO_MEMORY and others of the log and the
 * store. Blocks. */
MUST_USE enum pawl_error storage_open(struct storage *storage, struct arena *arena,
                                      struct replica_restored *restored_out,
                                      struct pawl_diag *diag);
/* Remember, durably, what is wrong with the store: as long as it is there. PAWL_E_IO. */
MUST_USE enum pawl_error storage_condemn(const struct storage *storage, struct bytes why,
                                         struct pawl_diag *diag);
/* What the store has. One that is lost gives PAWL_E_CORRUPT to whoever asks it for anything. */
struct rows_port storage_rows(const struct storage *storage);
/* Where a store that was filled stands beside the one in use. */
struct filled_place storage_filled_place(const struct storage *storage);
/* With which its log is opened, over a disk port that the caller gives. */
struct wal_options storage_log_options(const struct storage *storage, struct disk_port disk);
/* There is no identity: so there must be no data either. PAWL_E_CORRUPT. */
MUST_USE enum pawl_error storage_check_unused(const struct data_dir *dir, const char *path,
                                              struct pawl_diag *diag);
/* An empty log for a node that has not begun, and nothing more: it has one when it first starts. */
MUST_USE enum pawl_error storage_prepare(struct storage *storage, struct pawl_diag *diag);
/* The threads that use it have ended. */
void storage_close(struct storage *storage);

#endif
