#include "programs/sql/steps/transaction.h"
#include "client/worker/assignment.h"

#include <sodium.h>

#include "programs/common/results/reduction.h"
#include "programs/common/shell/session.h"
#include "programs/sql/steps/business.h"
#include "programs/sql/steps/keys.h"
#include "proto/base/failpoint.h"
#include "proto/large/lift.h"
#include "runtime/clock.h"
#include "runtime/log.h"

enum {
    KEY_BYTES_MAX = 256,
    SUPERSEDED_BYTES_MAX = 11, /* "~NUMBER" */
    RECONNECT_MS = 10000,
    BACKOFF_MS_MAX = 500,
    SERVER_FIRST_MS = 1000, /* the server's timeout has the better message */
};

static const char undo_suffix[] = "/undo";

/* ---- the key ---- */

static const struct key_statements *sql_of(const struct transaction *transaction)
{
    return &key_statements[transaction->pool->dialect];
}

bool transaction_execute(struct transaction *transaction, struct statement *statements,
                         size_t count, size_t *completed_out)
{
    struct statement *list[STATEMENTS_MAX + 1];
    struct keyed claim;
    const size_t first = !transaction->has_begun && !transaction->is_read_only;
    struct batch batch = {.begins = !transaction->connection->is_in_transaction,
                          .is_read_only = transaction->is_read_only,
                          .statements = list,
                          .count = first + count,
                          .bytes_max = UNREDUCED_BYTES_MAX};
    if (first > 0)
        list[0] = keyed_init(&claim, sql_of(transaction)->claim, transaction->row, NULL);
    for (size_t i = 0; i < count; i++)
        list[first + i] = &statements[i];
    transaction->has_begun = true;
    const bool has_succeeded =
        connection_run(transaction->connection, &batch, &transaction->failure);
    *completed_out = batch.completed >= first ? batch.completed - first : SIZE_MAX;
    if (batch.completed < first) {
        transaction->is_duplicate = transaction->failure.kind == FAILURE_DUPLICATE;
        return record_fail(&transaction->failure);
    }
    transaction->is_in_doubt = false; /* the key was absent */
    return has_succeeded;
}

/* Returns the key of the step that this one compensates, or an empty view. The engine appends
 * "~NUMBER" to it if the step has since run with another business key. */
static struct bytes compensated_key(const struct transaction *transaction)
{
    const char *key = transaction->key;
    const size_t size = strlen(key), suffix = strlen(undo_suffix);
    if (size <= suffix || strcmp(key + size - suffix, undo_suffix) != 0)
        return bytes_of(key, 0);
    size_t end = size - suffix - 1;
    while (end > 0 && key[end] >= '0' && key[end] <= '9')
        end--;
    return bytes_of(key, key[end] == '~' ? end : size - suffix);
}

static bool replay(struct transaction *transaction, struct buffer *result)
{
    struct failure *failure = &transaction->failure;
    const struct record_key undo_key =
        record_key_of(bytes_string(transaction->key), bytes_string(undo_suffix));
    struct record own, undo;
    const bool is_read = connection_rollback(transaction->connection, failure) &&
                         record_find(transaction, transaction->row, &own) &&
                         record_find(transaction, undo_key, &undo);
    /* The step has committed, so a transient failure must not be its outcome. */
    transaction->is_in_doubt = !is_read && failure_is_transient(failure);
    transaction->is_unreadable = !is_read;
    if (!is_read)
        return false;
    if (own.state == RECORD_ABSENT)
        return failure_set(failure, FAILURE_CONFLICT, "the step's row in pawl_steps was deleted");
    if (own.state == RECORD_BARRED)
        return record_fail_barred(failure);
    if (own.work != 0 || (own.has_digest && own.digest != transaction->digest))
        return failure_set(failure, FAILURE_KEY_REUSED,
                           "an earlier attempt committed with other values under the idempotency "
                           "key %s, before a retry or a restore; check the database, then %s",
                           transaction->key,
                           compensated_key(transaction).size > 0
                               ? "correct it and skip the compensation"
                               : "skip the task, or move the run to it to do new work");
    if (undo.state != RECORD_ABSENT) /* the cluster has lost the compensation in a restore */
        return failure_set(failure, FAILURE_KEY_REUSED,
                           "an earlier attempt committed, and was compensated; to do the work "
                           "again, move the run to this task");
    transaction->is_unreadable = !record_result(&own, result, failure);
    return !transaction->is_unreadable;
}

/* ---- the barrier ---- */

/* A fork appends "@NUMBER" to the visit, which is the last segment of the step's key. */
static bool is_inherited(const char *key, size_t size)
{
    while (size > 0 && key[size - 1] != '/' && key[size - 1] != '@')
        size--;
    return size > 0 && key[size - 1] == '@';
}

static bool key_check(struct transaction *transaction)
{
    const char *key = transaction->key;
    const size_t size = strlen(key), suffix = strlen(undo_suffix);
    if (compensated_key(transaction).size > 0)
        return !transaction->has_barrier || !is_inherited(key, size - suffix) ||
               failure_set(&transaction->failure, FAILURE_INVALID,
                           "this run is a fork, so the barrier cannot tell whether the step "
                           "committed in the original run; if it did, set 'barrier' to false in "
                           "this compensation's input and retry it, and otherwise skip it");
    if (transaction->has_barrier || transaction->reverses_shared)
        return failure_set(&transaction->failure, FAILURE_INVALID,
                           "'%s' belongs in the arguments of a compensation",
                           transaction->has_barrier ? "barrier" : "reverseShared");
    /* The engine abbreviates a key that would be too long. If it does so only for the compensation,
     * a barrier cannot derive this key, and would skip the compensation of a committed step. */
    const size_t added = suffix + (transaction->business_key.size > 0 ? SUPERSEDED_BYTES_MAX : 0);
    return transaction->is_read_only || size + added <= KEY_BYTES_MAX ||
           failure_set(&transaction->failure, FAILURE_INVALID,
                       "an idempotency key of %zu bytes is not supported; make the task's name %zu "
                       "characters shorter or longer",
                       size, added);
}

static bool barrier_raise(struct transaction *transaction, bool *is_skipped_out)
{
    const struct record_key key = record_key_of(compensated_key(transaction), BYTES_LITERAL(""));
    struct keyed bar;
    size_t completed;
    const bool has_succeeded = transaction_execute(
        transaction, keyed_init(&bar, sql_of(transaction)->bar, key, NULL), 1, &completed);
    *is_skipped_out = bar.statement.row_count > 0;
    return has_succeeded;
}

/* ---- one attempt ---- */

static bool result_fit(struct transaction *transaction, struct buffer *result)
{
    struct failure *failure = &transaction->failure;
    struct pawl_diag diag = {0};
    enum pawl_error error = result->is_failed
                                ? PAWL_E_NO_MEMORY
                                : value_check(buffer_bytes(result), &value_limits_large, &diag);
    if (transaction->is_sensitive && (error == PAWL_OK || error == PAWL_E_LIMIT))
        error = reduction_apply_sensitive(transaction->output_filter, transaction->is_compensation,
                                          result, &diag);
    else if (error == PAWL_OK || error == PAWL_E_LIMIT)
        error = reduction_apply(transaction->output_filter, result, &diag);
    if (error == PAWL_E_EXPRESSION && transaction->is_sensitive)
        return failure_set(failure, FAILURE_EXPRESSION, "'output.as' has failed on the result");
    if (error == PAWL_E_EXPRESSION)
        return failure_set(failure, FAILURE_TOO_LARGE, "'output.as' cannot reduce the result: %s",
                           diag.text);
    if (error == PAWL_E_NO_MEMORY)
        return failure_no_memory(failure);
    return error == PAWL_OK ||
           failure_set(failure, error == PAWL_E_LIMIT ? FAILURE_TOO_LARGE : FAILURE_DATA,
                       "pawl cannot accept the result: %s; return fewer rows or columns, or set "
                       "the statement's 'file'",
                       diag.text);
}

static bool result_commit(struct transaction *transaction, const struct buffer *stored)
{
    struct connection *connection = transaction->connection;
    struct failure *failure = &transaction->failure;
    struct keyed store;
    struct statement *statement =
        keyed_init(&store, sql_of(transaction)->store, transaction->row, stored);
    /* PostgreSQL gets the commit in the same round trip, so its statement checks the row count
     * itself, with a division by zero. */
    struct batch batch = {.statements = &statement,
                          .count = 1,
                          .commits = transaction->pool->dialect == DIALECT_POSTGRESQL};
    FAILPOINT("sql.before_commit");
    if (transaction->watch.is_cancelled(transaction->watch.user))
        return failure_set(failure, FAILURE_CANCELLED, "the step was cancelled");
    const bool has_run = connection_run(connection, &batch, failure);
    buffer_done(&statement->rows);
    if (has_run ? statement->row_count != 1
                : batch.completed == 0 && strcmp(failure->sqlstate, "22012") == 0)
        return failure_set(failure, FAILURE_INVALID,
                           "cannot store the result, because pawl_steps does not have exactly one "
                           "row for the step; a statement must not change that table, or select "
                           "another one through the search path");
    if (has_run &&
        (batch.commits || connection_run(connection, &(struct batch){.commits = true}, failure))) {
        FAILPOINT("sql.after_commit");
        return true;
    }
    transaction->is_in_doubt =
        connection->is_broken || (batch.completed == batch.count && failure_is_transient(failure) &&
                                  failure->kind != FAILURE_CONFLICT);
    return batch.completed == 0 ? record_fail(failure) : failure_prefix(failure, "cannot commit");
}

static bool stored_check(const struct buffer *stored, struct failure *failure)
{
    return stored->size <= RECORD_BYTES_MAX ||
           failure_set(failure, FAILURE_TOO_LARGE,
                       "the result exceeds the %d MiB that pawl_steps keeps; set 'readOnly', or "
                       "the statement's 'file'",
                       RECORD_BYTES_MAX >> 20);
}

/* The stored result is not reduced, because a step with another filter can find it. */
static bool commit(struct transaction *transaction, struct buffer *result)
{
    struct buffer stored = {.limit = LARGE_BUFFER_BYTES_MAX};
    if (result->is_failed)
        return failure_no_memory(&transaction->failure);
    record_pack(buffer_bytes(result), transaction->digest, transaction->work, transaction->owner,
                &stored);
    const bool has_committed = stored.is_failed
                                   ? failure_no_memory(&transaction->failure)
                                   : result_fit(transaction, result) &&
                                         stored_check(&stored, &transaction->failure) &&
                                         result_commit(transaction, &stored);
    buffer_done(&stored);
    return has_committed;
}

/* Runs the body unless a key prevents it. Returns the outcome that a commit would have. */
static enum step_outcome body_run(struct transaction *transaction, struct buffer *result)
{
    const struct bytes step = compensated_key(transaction);
    const bool has_business_key = transaction->business_key.size > 0;
    bool is_skipped = false;
    if (transaction->has_barrier && !barrier_raise(transaction, &is_skipped))
        return OUTCOME_FAILED;
    if (is_skipped)
        return OUTCOME_SKIPPED;
    if (has_business_key) {
        size_t completed;
        if (step.size > 0 && !transaction->has_begun &&
            !transaction_execute(transaction, NULL, 0, &completed))
            return OUTCOME_FAILED;
        const enum step_outcome outcome =
            step.size > 0 ? business_compensation_begin(transaction, step,
                                                        is_inherited(transaction->key, step.size))
                          : business_step_begin(transaction, result);
        if (outcome != OUTCOME_COMMITTED)
            return outcome;
    }
    if (!transaction->body(transaction, result))
        return OUTCOME_FAILED;
    if (transaction->is_read_only)
        return OUTCOME_READ;
    /* Before the body, this read would start the snapshot that the statements see in MariaDB. */
    if (step.size > 0 && !has_business_key && !business_absence_check(transaction, step))
        return OUTCOME_FAILED;
    return OUTCOME_COMMITTED;
}

static enum step_outcome attempt_run(struct transaction *transaction, struct buffer *result)
{
    transaction->has_begun = transaction->is_duplicate = transaction->is_unreadable = false;
    transaction->row = record_key_of(bytes_string(transaction->key), transaction->business_key);
    transaction->work = transaction->owner = 0;
    FAILPOINT("sql.before_begin");
    const enum step_outcome outcome = body_run(transaction, result);
    if (transaction->is_duplicate) {
        buffer_reset(result);
        if (!replay(transaction, result))
            return OUTCOME_FAILED;
        transaction->is_unreadable = !result_fit(transaction, result);
        return transaction->is_unreadable ? OUTCOME_FAILED : OUTCOME_REPLAYED;
    }
    if (outcome == OUTCOME_SKIPPED) {
        pack_map(result, 2);
        pack_text(result, "results");
        pack_array(result, 0);
        pack_text(result, "skipped");
        pack_bool(result, true);
    }
    if (outcome == OUTCOME_FAILED)
        return OUTCOME_FAILED;
    if (outcome == OUTCOME_READ || (outcome == OUTCOME_REPLAYED && transaction->work == 0))
        return result_fit(transaction, result) ? outcome : OUTCOME_FAILED;
    return commit(transaction, result) ? outcome : OUTCOME_FAILED;
}

/* ---- restarts ---- */

/* `since_ms` is the time since the first failure. */
static bool should_restart(const struct transaction *transaction, uint64_t since_ms)
{
    const enum failure_kind kind = transaction->failure.kind;
    if (transaction->is_in_doubt)
        return true;
    return since_ms < transaction->pool->timeout_ms &&
           (kind == FAILURE_CONFLICT || (kind == FAILURE_CONNECTION && since_ms < RECONNECT_MS));
}

/* Rows cannot wait while their transaction holds locks. A finished result waits with its
 * connection instead, so that the pool bounds the results that are outside the budget. */
static void memory_await(const struct transaction *transaction, const struct buffer *result)
{
    const struct watch *watch = &transaction->watch;

    while (!assignment_result_grow(transaction->task, result->size) &&
           (watch->is_cancelled == NULL || !watch->is_cancelled(watch->user)))
        pause_ms(ASSIGNMENT_MEMORY_POLL_MS);
}

enum step_outcome transaction_run(struct transaction *transaction, struct buffer *result)
{
    struct pool *pool = transaction->pool;
    uint64_t failed_at_ms = 0;
    bool has_warned = false;
    if (!key_check(transaction))
        return OUTCOME_FAILED;
    for (uint32_t backoff_ms = 4;; transaction->restarts++) {
        enum step_outcome outcome = OUTCOME_FAILED;
        transaction->watch.deadline_ms = clock_monotonic_ms() + pool->timeout_ms + SERVER_FIRST_MS;
        transaction->connection = pool_borrow(pool, &transaction->watch, &transaction->failure);
        if (transaction->connection != NULL) {
            outcome = attempt_run(transaction, result);
            arena_done(&transaction->records);
            if (outcome != OUTCOME_FAILED)
                memory_await(transaction, result);
            pool_return(pool, transaction->connection);
        }
        if (outcome != OUTCOME_FAILED)
            return outcome;
        buffer_reset(result);
        transaction->is_locked_out =
            transaction->connection == NULL && !failure_is_transient(&transaction->failure);
        if (transaction->failure.kind == FAILURE_CANCELLED || transaction->is_locked_out)
            return OUTCOME_CANCELLED;
        failed_at_ms = failed_at_ms != 0 ? failed_at_ms : clock_monotonic_ms();
        if (!should_restart(transaction, clock_monotonic_ms() - failed_at_ms))
            return OUTCOME_FAILED;
        if (transaction->is_in_doubt && !has_warned)
            log_print("warn", "%s: step %s may have committed, and waits for the database: %s",
                      pool->name, transaction->key, transaction->failure.text);
        has_warned |= transaction->is_in_doubt;
        pause_ms(1 + randombytes_uniform(backoff_ms));
        backoff_ms = backoff_ms < BACKOFF_MS_MAX / 2 ? 2 * backoff_ms : BACKOFF_MS_MAX;
    }
}
