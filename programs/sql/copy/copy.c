#include "programs/sql/copy/copy.h"

#include "programs/sql/copy/plan.h"
#include "programs/sql/database/load.h"
#include "programs/sql/database/rows.h"
#include "proto/base/failpoint.h"

/* Both servers must print and read values in the same way. The driver sets the other formats. */
static const char formats_sql[] =
    "select set_config('intervalstyle', 'postgres', true) as intervalstyle, "
    "set_config('lc_monetary', 'C', true) as lc_monetary";

struct copy {
    struct plan plan;
    struct pool *source;
    struct arena *arena;
};

/* One attempt. */
struct stream {
    const struct copy *copy;
    struct load load;
    struct writes writes;
    size_t key_columns[KEY_COLUMNS_MAX];
    uint32_t rows;
    struct buffer last; /* the key of the last row that was loaded */
    bool is_loading, has_target_failed;
};

/* ---- the target ---- */

static bool columns_find(const char *const *columns, size_t count, const struct names *names,
                         const char *what, size_t *indexes_out, struct failure *failure)
{
    for (size_t i = 0; i < names->count; i++)
        if ((indexes_out[i] = name_find(columns, count, names->at[i])) == count)
            return failure_set(failure, FAILURE_INVALID,
                               "the query has no column '%s', which '%s' names", names->at[i],
                               what);
    return true;
}

static bool stage_open(struct stream *stream, const struct cell *cells, size_t count,
                       struct failure *failure)
{
    const struct plan *plan = &stream->copy->plan;
    const char **columns = (const char **)arena_array(stream->copy->arena, count, sizeof *columns);
    size_t upserted[KEY_COLUMNS_MAX];
    if (columns == NULL)
        return failure_no_memory(failure);
    for (size_t i = 0; i < count; i++)
        columns[i] = cells[i].name;
    if (!columns_find(columns, count, &plan->key, "key", stream->key_columns, failure) ||
        !columns_find(columns, count, &plan->upsert, "upsert", upserted, failure) ||
        !plan_writes(plan, columns, count, stream->copy->arena, &stream->writes, failure))
        return false;
    struct statement formats = {.sql = formats_sql}, stage = {.sql = stream->writes.stage};
    struct batch batch = {
        .begins = true, .statements = (struct statement *const[]){&formats, &stage}, .count = 2};
    stream->is_loading = connection_run(stream->load.connection, &batch, failure) &&
                         load_begin(&stream->load, stream->writes.load, failure);
    stream->has_target_failed = !stream->is_loading;
    buffer_done(&formats.rows);
    return stream->is_loading;
}

/* ---- the source ---- */

static bool null_fail(struct failure *failure)
{
    return failure_set(failure, FAILURE_DATA,
                       "a row has a null in its key, so batches would skip it; choose another "
                       "'key', or exclude such rows in the query");
}

static uint64_t number_of(struct bytes digits)
{
    uint64_t number = 0;
    for (size_t i = 0; i < digits.size; i++)
        number = 10 * number + (uint64_t)(digits.data[i] - '0');
    return number;
}

static bool hidden_take(void *user, const struct cell *cells, size_t count, struct failure *failure)
{
    (void)user, (void)count;
    return number_of(cells[0].text) == 0 || null_fail(failure);
}

static bool row_take(void *self, const struct cell *cells, size_t count, struct failure *failure)
{
    struct stream *stream = self;
    const struct plan *plan = &stream->copy->plan;
    const uint64_t rank = number_of(cells[--count].text);
    if (!stream->is_loading && !stage_open(stream, cells, count, failure))
        return false;
    for (size_t i = 0; i < plan->key.count; i++)
        if (cells[stream->key_columns[i]].text.data == NULL)
            return null_fail(failure);
    if (rank != stream->rows + 1)
        return failure_set(failure, FAILURE_DATA,
                           "the key is not unique, so batches could skip rows: two rows have the "
                           "same key, with %s = '%.*s'; add a unique column to 'key'",
                           plan->key.at[0], TEXT_OF(cells[stream->key_columns[0]].text));
    if (stream->rows == plan->rows_max) /* it belongs to the next batch */
        return true;
    stream->rows++;
    buffer_reset(&stream->last);
    pack_array(&stream->last, (uint32_t)plan->key.count);
    for (size_t i = 0; i < plan->key.count; i++)
        pack_string(&stream->last, cells[stream->key_columns[i]].text);
    stream->has_target_failed = !load_row(&stream->load, cells, count, failure);
    return !stream->has_target_failed;
}

static bool source_stream(struct stream *stream, struct watch watch, struct failure *failure)
{
    const struct copy *copy = stream->copy;
    struct statement formats = {.sql = formats_sql};
    struct statement hidden = copy->plan.hidden, read = copy->plan.read;
    struct statement *list[3] = {&formats};
    struct batch batch = {
        .begins = true, .is_read_only = true, .commits = true, .statements = list, .count = 1};
    hidden.row_take = hidden_take;
    read.row_take = row_take;
    read.user = stream;
    if (hidden.sql != NULL)
        list[batch.count++] = &hidden;
    list[batch.count++] = &read;
    watch.is_extra = true; /* copies in opposite directions would wait for each other's pool */
    struct connection *connection = pool_borrow(copy->source, &watch, failure);
    if (connection == NULL)
        return false;
    const bool has_succeeded = connection_run(connection, &batch, failure);
    pool_return(copy->source, connection);
    buffer_done(&formats.rows);
    return has_succeeded;
}

/* ---- the step ---- */

static bool target_fail(const struct copy *copy, struct failure *failure)
{
    return failure_prefix(failure, "cannot write to '%.64s'", copy->plan.table);
}

static bool stage_fill(struct stream *stream, struct transaction *transaction)
{
    struct failure *failure = &transaction->failure, ignored;
    if (source_stream(stream, transaction->watch, failure)) {
        FAILPOINT("sql.copy_loading");
        return !stream->is_loading || load_end(&stream->load, failure) ||
               target_fail(stream->copy, failure);
    }
    if (stream->is_loading)
        (void)load_end(&stream->load, &ignored); /* the transaction is rolled back */
    return stream->has_target_failed
               ? target_fail(stream->copy, failure)
               : failure_prefix(failure, "cannot read from %s", stream->copy->source->name);
}

static bool stage_merge(const struct stream *stream, struct transaction *transaction)
{
    struct statement merge = {.sql = stream->writes.merge};
    size_t completed;
    return transaction_execute(transaction, &merge, stream->rows > 0, &completed) ||
           (completed == 0 && target_fail(stream->copy, &transaction->failure));
}

static bool copy_run(struct transaction *transaction, struct buffer *result)
{
    const struct copy *copy = transaction->user;
    struct stream stream = {.copy = copy, .load = {.connection = transaction->connection}};
    size_t completed;
    /* A step that has committed returns its result, whatever has happened to the source since. */
    if (!transaction_execute(transaction, NULL, 0, &completed) ||
        !connection_rollback(transaction->connection, &transaction->failure))
        return false;
    transaction->has_begun = false;
    const bool has_succeeded =
        stage_fill(&stream, transaction) && stage_merge(&stream, transaction);
    if (has_succeeded) {
        pack_map(result, 2);
        pack_pair_unsigned(result, "rows", stream.rows);
        pack_text(result, "after");
        pack_value(result, stream.rows > 0 ? buffer_bytes(&stream.last) : copy->plan.after);
        result->is_failed |= stream.last.is_failed;
    }
    buffer_done(&stream.last);
    return has_succeeded;
}

bool copy_is_requested(struct bytes arguments)
{
    return member_of(arguments, "copy").size > 0 || member_of(arguments, "into").size > 0;
}

bool copy_read(struct bytes arguments, pool_finder find, void *user, struct arena *arena,
               struct transaction *transaction)
{
    struct failure *failure = &transaction->failure;
    struct copy *copy = ARENA_NEW(arena, struct copy);
    if (copy == NULL)
        return failure_no_memory(failure);
    if (!plan_read(arguments, arena, &copy->plan, failure))
        return false;
    copy->arena = arena;
    copy->source = find(user, copy->plan.source);
    if (copy->source == NULL)
        return failure_set(failure, FAILURE_INVALID,
                           "'from' names %s, which this connector does not serve",
                           copy->plan.source);
    const struct pool *const pools[] = {copy->source, transaction->pool};
    for (size_t i = 0; i < 2; i++)
        if (pools[i]->dialect != DIALECT_POSTGRESQL)
            return failure_set(failure, FAILURE_INVALID,
                               "a copy needs PostgreSQL on both sides, but %s is MariaDB or MySQL",
                               pools[i]->name);
    transaction->body = copy_run;
    transaction->user = copy;
    return true;
}
