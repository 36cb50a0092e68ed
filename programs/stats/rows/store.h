/* The rows in an LMDB file. One thread writes; any thread may read concurrently. */
#ifndef PAWL_STATS_STORE_H
#define PAWL_STATS_STORE_H

#include <lmdb.h>

#include "programs/stats/rows/layout.h"

/* It stays open until the process exits. */
struct store {
    const char *directory;
    MDB_env *environment;
    MDB_dbi table;
};

struct transaction {
    struct rows rows;
    const struct store *store;
    MDB_txn *handle;
    MDB_cursor *cursor;
    int failure; /* of LMDB */
};

/* Creates the directory if it is missing, and replaces a truncated file with an empty one. Returns
 * PAWL_E_LOCKED if another reader has the directory. */
MUST_USE enum pawl_error store_open(struct store *store, const char *directory,
                                    struct pawl_diag *diag);

/* Call transaction_end after any result. */
MUST_USE enum pawl_error transaction_begin(struct transaction *transaction,
                                           const struct store *store, bool writes);
MUST_USE enum pawl_error transaction_clear(struct transaction *transaction);
/* Commits if `error` is PAWL_OK, and aborts otherwise. Returns the first error, and describes it in
 * `diag` if it is one of the store. */
MUST_USE enum pawl_error transaction_end(struct transaction *transaction, enum pawl_error error,
                                         struct pawl_diag *diag);

#endif
