#include "programs/sql/steps/transaction.h"

#include <sodium.h>

#include "programs/common/shell/session.h"
#include "programs/sql/steps/keys.h"
#include "proto/base/failpoint.h"
#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "runtime/clock.h"
#include "runtime/log.h"

enum {
    KEY_BYTES_MAX = 256,
    RECONNECT_MS = 10000,
    BACKOFF_MS_MAX = 500,
    SERVER_FIRST_MS = 1000, /* the server's timeout has the better message */
    STORED_BYTES_MAX = 8 * VALUE_BYTES_MAX,
};

static const char undo_suffix[] = "/undo";

/* ---- the key ---- */

/* A statement whose last parameter is a key. */
struct keyed {
    struct statement statement;
    struct parameter parameters[2];
    uint8_t value[2 + crypto_hash_sha256_BYTES];
};

/* A key is long, and MariaDB may ignore its case, so the table has its hash. */
static struct statement *keyed_init(struct keyed *keyed, const char *sql, struct bytes key,
                                    const struct buffer *first)
{
    enum { MSGPACK_BIN_8 = 0xc4 };
    *keyed = (struct keyed){.statement = {.sql = sql, .parameters = keyed->parameters},
                            .value = {MSGPACK_BIN_8, crypto_hash_sha256_BYTES}};
    size_t *count = &keyed->statement.parameter_count;
    crypto_hash_sha256(keyed->value + 2, key.data, key.size);
    if (first != NULL)
        keyed->parameters[(*count)++] = (struct parameter){buffer_bytes(first), PARAMETER_TEXT};
    keyed->parameters[(*count)++] =
        (struct parameter){bytes_of(keyed->value, sizeof keyed->value), PARAMETER_BYTES};
    return &keyed->statement;
}

static const struct key_statements *sql_of(const struct transaction *transaction)
{
    return &key_statements[transaction->pool->dialect];
}

static bool table_fail(struct failure *failure)
{
    if (failure->kind == FAILURE_MISSING_TABLE)
        return failure_prefix(failure, "the table pawl_steps is missing; create it with the "
                                       "statements that `pawl sql schema` prints");
    return !failure_is_transient(failure) && failure_prefix(failure, "cannot use pawl_steps");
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
                          .count = first + count};
    if (first > 0)
        list[0] =
            keyed_init(&claim, sql_of(transaction)->claim, bytes_string(transaction->key), NULL);
    for (size_t i = 0; i < count; i++)
        list[first + i] = &statements[i];
    transaction->has_begun = true;
    const bool has_succeeded =
        connection_run(transaction->connection, &batch, &transaction->failure);
    *completed_out = batch.completed >= first ? batch.completed - first : SIZE_MAX;
    if (batch.completed < first) {
        transaction->is_duplicate = transaction->failure.kind == FAILURE_DUPLICATE;
        return table_fail(&transaction->failure);
    }
    transaction->is_in_doubt = false; /* the key was absent */
    return has_succeeded;
}

static bool stored_read(struct bytes row, struct buffer *result, struct failure *failure)
{
    struct bytes json;
    if (row.size == 0)
        return failure_set(failure, FAILURE_CONFLICT, "the step's row in pawl_steps was deleted");
    if (!value_string(value_map_part(row, BYTES_LITERAL("result")), &json))
        return failure_set(failure, FAILURE_OTHER,
                           "the step's compensation has already run, and bars the step");
    return json_read(json, NULL, result, NULL) == PAWL_OK ||
           failure_set(failure, FAILURE_OTHER, "the step's result in pawl_steps is not JSON");
}

static bool replay(struct transaction *transaction, struct buffer *result)
{
    struct failure *failure = &transaction->failure;
    struct keyed find;
    struct statement *statement =
        keyed_init(&find, sql_of(transaction)->find, bytes_string(transaction->key), NULL);
    struct batch batch = {.statements = &statement, .count = 1, .bytes_max = STORED_BYTES_MAX};
    bool is_found =
        connection_rollback(transaction->connection, failure) &&
        (connection_run(transaction->connection, &batch, failure) || table_fail(failure));
    /* The step has committed, so a transient failure must not be its outcome. */
    transaction->is_in_doubt = !is_found && failure_is_transient(failure);
    is_found = is_found && stored_read(buffer_bytes(&statement->rows), result, failure);
    buffer_done(&statement->rows);
    return is_found;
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
    if (size >= suffix && strcmp(key + size - suffix, undo_suffix) == 0)
        return !transaction->has_barrier || !is_inherited(key, size - suffix) ||
               failure_set(&transaction->failure, FAILURE_INVALID,
                           "this run is a fork, so the barrier cannot tell whether the step "
                           "committed in the original run; if it did, set 'barrier' to false in "
                           "this compensation's input and retry it, and otherwise skip it");
    if (transaction->has_barrier)
        return failure_set(&transaction->failure, FAILURE_INVALID,
                           "'barrier' belongs in the arguments of a compensation");
    /* The engine abbreviates a key that would be too long. If it does so only for the compensation,
     * a barrier cannot derive this key, and would skip the compensation of a committed step. */
    return transaction->is_read_only || size + suffix <= KEY_BYTES_MAX ||
           failure_set(&transaction->failure, FAILURE_INVALID,
                       "an idempotency key of %zu bytes is not supported; make the task's name %zu "
                       "characters shorter or longer",
                       size, suffix);
}

static bool barrier_raise(struct transaction *transaction, bool *is_skipped_out)
{
    const struct bytes key =
        bytes_of(transaction->key, strlen(transaction->key) - strlen(undo_suffix));
    struct keyed bar;
    size_t completed;
    const bool has_succeeded = transaction_execute(
        transaction, keyed_init(&bar, sql_of(transaction)->bar, key, NULL), 1, &completed);
    *is_skipped_out = bar.statement.row_count > 0;
    return has_succeeded;
}

/* ---- one attempt ---- */

static bool result_check(const struct buffer *result, struct failure *failure)
{
    struct pawl_diag diag = {0};
    const enum pawl_error error =
        result->is_failed ? PAWL_E_NO_MEMORY : value_check(buffer_bytes(result), NULL, &diag);
    if (error == PAWL_E_NO_MEMORY)
        return failure_no_memory(failure);
    return error == PAWL_OK ||
           failure_set(failure, error == PAWL_E_LIMIT ? FAILURE_TOO_LARGE : FAILURE_DATA,
                       "pawl cannot accept the result: %s; return fewer rows or columns",
                       diag.text);
}

static bool result_commit(struct transaction *transaction, const struct buffer *stored)
{
    struct connection *connection = transaction->connection;
    struct failure *failure = &transaction->failure;
    struct keyed store;
    struct statement *statement =
        keyed_init(&store, sql_of(transaction)->store, bytes_string(transaction->key), stored);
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
    return batch.completed == 0 ? table_fail(failure) : failure_prefix(failure, "cannot commit");
}

static bool commit(struct transaction *transaction, const struct buffer *result)
{
    struct buffer json = {0}, stored = {0};
    json_write(buffer_bytes(result), JSON_COMPACT, &json);
    pack_string(&stored, buffer_bytes(&json));
    const bool has_committed = json.is_failed || stored.is_failed
                                   ? failure_no_memory(&transaction->failure)
                                   : result_commit(transaction, &stored);
    buffer_done(&json);
    buffer_done(&stored);
    return has_committed;
}

static enum step_outcome attempt_run(struct transaction *transaction, struct buffer *result)
{
    bool is_skipped = false;
    transaction->has_begun = transaction->is_duplicate = false;
    FAILPOINT("sql.before_begin");
    const bool has_result =
        (!transaction->has_barrier || barrier_raise(transaction, &is_skipped)) &&
        (is_skipped || transaction->body(transaction, result));
    if (transaction->is_duplicate) {
        buffer_reset(result);
        return replay(transaction, result) ? OUTCOME_REPLAYED : OUTCOME_FAILED;
    }
    if (is_skipped) {
        pack_map(result, 2);
        pack_text(result, "results");
        pack_array(result, 0);
        pack_text(result, "skipped");
        pack_bool(result, true);
    }
    if (!has_result || !result_check(result, &transaction->failure))
        return OUTCOME_FAILED;
    if (transaction->is_read_only)
        return OUTCOME_READ;
    if (!commit(transaction, result))
        return OUTCOME_FAILED;
    return is_skipped ? OUTCOME_SKIPPED : OUTCOME_COMMITTED;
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
            pool_return(pool, transaction->connection);
        }
        if (outcome != OUTCOME_FAILED)
            return outcome;
        buffer_reset(result);
        if (transaction->failure.kind == FAILURE_CANCELLED)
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
