/* The transaction of a step, which commits at most once for each idempotency key.
 *
 * 1. It first inserts the key. A concurrent attempt waits for that row, and a later one finds it
 *    and returns the stored result, unless its arguments differ or the step was compensated.
 * 2. The result is checked against pawl's limits and stored before the commit.
 * 3. A conflict or a lost connection restarts the transaction. If the reply to a commit is lost, it
 *    restarts until the database has told the outcome, or the step is cancelled.
 * 4. With a barrier, a compensation also inserts the key of its step. If that key was absent, the
 *    step has not committed and now never can, so the compensation has nothing to do.
 * 5. A step with a business key begins as business.h describes.
 */
#ifndef PAWL_SQL_TRANSACTION_H
#define PAWL_SQL_TRANSACTION_H

#include "programs/sql/database/pool.h"
#include "programs/sql/steps/record.h"

enum { STATEMENTS_MAX = 100 };

struct file_store;

enum step_outcome {
    OUTCOME_COMMITTED,
    OUTCOME_REPLAYED,
    OUTCOME_SKIPPED, /* a compensation that has nothing to reverse */
    OUTCOME_READ,
    OUTCOME_FAILED,
    OUTCOME_CANCELLED,
    OUTCOME_COUNT,
};

struct pawl_task;

struct transaction {
    struct pool *pool;
    struct file_store *store;
    struct pawl_task *task;     /* whose memory budget the result waits for; may be NULL */
    struct bytes output_filter; /* reduces a result that is too large; empty: none */
    const char *namespace, *key;
    uint64_t digest;           /* of the arguments that determine the effect */
    struct bytes business_key; /* encoded with the namespace; empty: none */
    const char *business_name; /* for errors */
    bool is_read_only, has_barrier, reverses_shared;
    bool is_sensitive, is_compensation;
    struct watch watch; /* transaction_run sets the deadline */
    /* Does the work with transaction_execute, and appends one value to `result`. It runs again
     * after each restart. On a failure, it fills in `failure` and returns false. */
    bool (*body)(struct transaction *transaction, struct buffer *result);
    void *user;

    struct failure failure;
    struct parameter_doubt doubts[STATEMENTS_MAX]; /* by statement */
    uint32_t restarts;
    bool is_locked_out; /* it was cancelled because the database rejects the login */

    /* Of the current attempt. */
    struct connection *connection;
    struct arena records;
    struct record_key row; /* that gets the result */
    uint64_t work, owner;  /* stored with the result */
    bool has_begun, is_duplicate;
    bool is_in_doubt;   /* an earlier attempt may have committed */
    bool is_unreadable; /* its key exists, but the stored result cannot be read */
};

/* Appends the step's result to `result`, unless the outcome is a failure or a cancellation. */
enum step_outcome transaction_run(struct transaction *transaction, struct buffer *result);

/* For the body: runs up to STATEMENTS_MAX statements, or none. The first call also begins the
 * transaction and inserts the key. *completed_out is the index of the statement that failed,
 * `count` on success, and SIZE_MAX if the failure came before the statements. */
bool transaction_execute(struct transaction *transaction, struct statement *statements,
                         size_t count, size_t *completed_out);

#endif
