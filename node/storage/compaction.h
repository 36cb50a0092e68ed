/* The store is written anew beside itself while the node works: LMDB's file never gets shorter, and
 * what was deleted leaves holes in it.
 *
 * 1. The rows are copied in small pieces (node/store/walk.h). What a flush changes among those that
 *    were copied already is written to both stores, so the copy is always as of the last flush.
 * 2. When it has all of them, and they are what the flushes have kept sums of, its file takes the
 *    place of the other one by one rename, and the node goes on with it. Readers wait for a moment.
 * 3. Until then nothing rests on the copy. Whatever goes wrong with it, it is removed; a node that
 *    ends meanwhile has its store as it was.
 */
#ifndef PAWL_NODE_COMPACTION_H
#define PAWL_NODE_COMPACTION_H

#include "node/storage/filled.h"
#include "node/store/walk.h"

/* Zeroed but for the first two, which are the caller's. */
struct compaction {
    struct filled_place place;
    struct rows_lmdb *store; /* that is in use; NULL: none, and nothing is ever done */
    struct rows_lmdb *copy;  /* NULL: none is under way */
    struct walk walk;
    size_t unsynced_bytes;
    uint64_t spare_bytes; /* that must stay free on the disk */
    bool has_failed;      /* the copy could not follow a flush */
};

/* What an earlier life has left is removed. PAWL_E_IO. */
MUST_USE enum pawl_error compaction_init(struct compaction *compaction, struct pawl_diag *diag);
/* What is under way is given up. */
void compaction_done(struct compaction *compaction);
struct compacting_port compaction_port(struct compaction *compaction);

#endif
