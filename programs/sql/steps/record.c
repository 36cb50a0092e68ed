#include "programs/sql/steps/record.h"

#include <sodium.h>

#include "programs/sql/steps/keys.h"
#include "programs/sql/steps/transaction.h"
#include "proto/base/limits.h"
#include "proto/text/json.h"

enum { LINE_BYTES = 1 + 64, STORED_BYTES_MAX = RECORD_BYTES_MAX + 1024, MSGPACK_BIN_8 = 0xc4 };

struct record_key record_key_of(struct bytes first, struct bytes second)
{
    struct record_key key = {{MSGPACK_BIN_8, crypto_hash_sha256_BYTES}};
    crypto_hash_sha256_state state;
    crypto_hash_sha256_init(&state);
    crypto_hash_sha256_update(&state, first.data, first.size);
    crypto_hash_sha256_update(&state, second.data, second.size);
    crypto_hash_sha256_final(&state, key.value + 2);
    return key;
}

struct statement *keyed_init(struct keyed *keyed, const char *sql, struct record_key key,
                             const struct buffer *text)
{
    *keyed = (struct keyed){.statement = {.sql = sql, .parameters = keyed->parameters}, .key = key};
    size_t *count = &keyed->statement.parameter_count;
    if (text != NULL)
        keyed->parameters[(*count)++] = (struct parameter){buffer_bytes(text), PARAMETER_TEXT};
    keyed->parameters[(*count)++] =
        (struct parameter){bytes_of(keyed->key.value, sizeof key.value), PARAMETER_BYTES};
    return &keyed->statement;
}

bool record_fail(struct failure *failure)
{
    if (failure->kind == FAILURE_MISSING_TABLE)
        return failure_prefix(failure, "the table pawl_steps is missing; create it with the "
                                       "statements that `pawl sql schema` prints");
    return !failure_is_transient(failure) && failure_prefix(failure, "cannot use pawl_steps");
}

bool record_fail_barred(struct failure *failure)
{
    return failure_set(failure, FAILURE_OTHER,
                       "the step's compensation has already run, and bars the step");
}

/* ---- the column `result` ---- */

static void line_append(uint64_t number, struct buffer *text)
{
    char line[LINE_BYTES] = {'\n'};
    for (size_t i = 1; i < LINE_BYTES; i++, number <<= 1)
        line[i] = number >> 63 ? '\t' : ' ';
    buffer_append(text, line, sizeof line);
}

/* Removes the last line of `text` if it is a number. */
static bool line_take(struct bytes *text, uint64_t *number_out)
{
    uint64_t number = 0;
    if (text->size < LINE_BYTES || text->data[text->size - LINE_BYTES] != '\n')
        return false;
    for (size_t i = text->size - LINE_BYTES + 1; i < text->size; i++) {
        if (text->data[i] != ' ' && text->data[i] != '\t')
            return false;
        number = number << 1 | (text->data[i] == '\t');
    }
    text->size -= LINE_BYTES;
    *number_out = number;
    return true;
}

void record_pack(struct bytes result, uint64_t digest, uint64_t work, uint64_t owner,
                 struct buffer *text)
{
    struct buffer json = {0};
    json_write(result, JSON_COMPACT, &json);
    if (owner != 0)
        line_append(owner, &json);
    if (work != 0)
        line_append(work, &json);
    line_append(digest, &json);
    pack_string(text, buffer_bytes(&json));
    text->is_failed |= json.is_failed;
    buffer_done(&json);
}

static bool record_parse(struct transaction *transaction, struct bytes row, struct record *record)
{
    struct bytes text = {0};
    if (row.size > 0 && !value_string(value_member(row, "result"), &text))
        record->state = RECORD_BARRED;
    if (text.size == 0)
        return true;
    record->state = RECORD_STORED;
    record->has_digest = line_take(&text, &record->digest);
    (void)line_take(&text, &record->work);
    (void)line_take(&text, &record->owner);
    record->json = bytes_of(arena_string(&transaction->records, text), text.size);
    return record->json.data != NULL || failure_no_memory(&transaction->failure);
}

bool record_result(const struct record *record, struct buffer *result, struct failure *failure)
{
    static const struct value_limits limits = {BUFFER_BYTES_MAX, VALUE_STACK_MAX, RECORD_BYTES_MAX};

    return json_read(record->json, &limits, result, NULL) == PAWL_OK ||
           failure_set(failure, FAILURE_OTHER, "the step's result in pawl_steps is not JSON");
}

/* ---- statements ---- */

static bool batch_run(struct transaction *transaction, struct batch batch)
{
    batch.bytes_max = STORED_BYTES_MAX;
    return connection_run(transaction->connection, &batch, &transaction->failure) ||
           record_fail(&transaction->failure);
}

/* The last statement of the batch selects the row. */
static bool record_read(struct transaction *transaction, struct batch batch,
                        struct record *record_out)
{
    struct buffer *rows = &batch.statements[batch.count - 1]->rows;
    *record_out = (struct record){.state = RECORD_ABSENT};
    const bool is_read =
        batch_run(transaction, batch) && record_parse(transaction, buffer_bytes(rows), record_out);
    buffer_done(rows);
    return is_read;
}

bool record_find(struct transaction *transaction, struct record_key key, struct record *record_out)
{
    struct keyed find;
    struct statement *statement =
        keyed_init(&find, key_statements[transaction->pool->dialect].find, key, NULL);
    return record_read(transaction, (struct batch){.statements = &statement, .count = 1},
                       record_out);
}

bool record_lock(struct transaction *transaction, struct record_key key, struct record *record_out)
{
    const struct key_statements *sql = &key_statements[transaction->pool->dialect];
    struct keyed lock, find;
    struct statement *const list[] = {keyed_init(&lock, sql->lock, key, NULL),
                                      keyed_init(&find, sql->find_locked, key, NULL)};
    const struct batch batch = {
        .begins = !transaction->connection->is_in_transaction, .statements = list, .count = 2};
    return record_read(transaction, batch, record_out);
}

bool record_mark(struct transaction *transaction, struct record_key key, uint64_t work)
{
    struct buffer text = {0};
    struct keyed store;
    record_pack(value_empty_map, transaction->digest, work, 0, &text);
    struct statement *statement =
        keyed_init(&store, key_statements[transaction->pool->dialect].store, key, &text);
    const bool is_written =
        text.is_failed
            ? failure_no_memory(&transaction->failure)
            : batch_run(transaction, (struct batch){.statements = &statement, .count = 1});
    buffer_done(&statement->rows);
    buffer_done(&text);
    return is_written;
}
