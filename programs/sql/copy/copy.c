#include "programs/sql/copy/copy.h"

#include <sodium.h>
#include <stdio.h>

#include "programs/sql/copy/columns.h"
#include "programs/sql/copy/insert.h"
#include "programs/sql/copy/plan.h"
#include "programs/sql/database/driver.h"
#include "programs/sql/database/load.h"
#include "programs/sql/database/rows.h"
#include "programs/sql/database/times.h"
#include "proto/base/failpoint.h"
#include "proto/text/base64.h"
#include "proto/value/counted.h"
#include "proto/value/value_sum.h"

enum { KEY_CHARACTERS_MAX = 255 };

/* Both servers must print and read values in the same way. The driver sets the other formats. */
static const char formats_sql[] =
    "select set_config('intervalstyle', 'postgres', true) as intervalstyle, "
    "set_config('lc_monetary', 'C', true) as lc_monetary, "
    "set_config('bytea_output', 'hex', true) as bytea_output";

struct copy {
    struct plan plan;
    struct pool *source;
    struct arena *arena;
};

/* One attempt. */
struct stream {
    const struct copy *copy;
    enum dialect from, to;
    struct load load; /* into PostgreSQL */
    struct writes writes;
    struct insert insert; /* into MariaDB */
    struct columns columns;
    struct watch watch;           /* of the source */
    struct connection *converter; /* a second one to the source, for its local times */
    struct arena row;             /* the current row, converted for the other dialect */
    size_t key_columns[KEY_COLUMNS_MAX];
    uint32_t rows;
    struct buffer last;      /* the key of the last row that was loaded */
    struct buffer sequences; /* string values: the names of those that the copy does not advance */
    uint32_t sequence_count;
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

static bool sequence_take(void *self, const struct cell *cells, size_t, struct failure *failure)
{
    struct stream *stream = self;
    pack_string(&stream->sequences, cells[0].text);
    stream->sequence_count++;
    return !stream->sequences.is_failed || failure_no_memory(failure);
}

static bool target_open(struct stream *stream, struct failure *failure)
{
    const struct plan *plan = &stream->copy->plan;
    struct connection *target = stream->load.connection;
    struct arena *arena = stream->copy->arena;
    if (stream->to == DIALECT_MARIADB) {
        stream->insert.writes = stream->writes;
        return columns_read(&stream->columns, plan, target, failure) &&
               insert_begin(&stream->insert, arena);
    }
    struct statement formats = {.sql = formats_sql}, stage = {.sql = stream->writes.stage};
    struct statement sequences;
    struct batch batch = {.begins = true,
                          .statements = (struct statement *const[]){&formats, &stage, &sequences},
                          .count = 3};
    if (!plan_sequences(plan, arena, &sequences, failure))
        return false;

    sequences.row_take = sequence_take;
    sequences.user = stream;
    stream->is_loading = connection_run(target, &batch, failure) &&
                         columns_read(&stream->columns, plan, target, failure) &&
                         load_begin(&stream->load, stream->writes.load, failure);
    buffer_done(&formats.rows);
    return stream->is_loading;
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
        !plan_writes(plan, stream->to, columns, count, stream->copy->arena, &stream->writes,
                     failure))
        return false;
    stream->columns.names = columns;
    stream->columns.count = count;
    stream->has_target_failed = !target_open(stream, failure);
    return !stream->has_target_failed;
}

/* Converts between raw bytes and the text of bytea. `data` is NULL if there is no memory. */
static struct bytes bytes_convert(struct bytes from, enum dialect to, struct arena *arena)
{
    size_t size = to == DIALECT_POSTGRESQL ? 2 + 2 * from.size : from.size / 2;
    char *out = arena_alloc(arena, size + 1);
    if (out != NULL && to == DIALECT_POSTGRESQL) {
        out[0] = '\\', out[1] = 'x';
        sodium_bin2hex(out + 2, size - 1, from.data, from.size);
    } else if (out != NULL && sodium_hex2bin((uint8_t *)out, size, (const char *)from.data + 2,
                                             from.size - 2, NULL, &size, NULL) != 0) {
        out = NULL;
    }
    return bytes_of(out, size);
}

static uint64_t number_of(struct bytes digits, unsigned base)
{
    uint64_t number = 0;
    for (size_t i = 0; i < digits.size; i++)
        number = base * number + (uint64_t)(digits.data[i] - '0');
    return number;
}

/* Converts between the digits of PostgreSQL and the integer of MariaDB. */
static void bits_convert(struct cell *cell, enum dialect to, char room[TIME_BYTES])
{
    const uint64_t number = number_of(cell->text, to == DIALECT_MARIADB ? 2 : 10);
    if (to == DIALECT_MARIADB)
        snprintf(room, TIME_BYTES, "%llu", (unsigned long long)number);
    for (unsigned i = 0; to == DIALECT_POSTGRESQL && i < cell->bit_count; i++)
        room[i] = (char)('0' + (number >> (cell->bit_count - 1 - i) & 1));
    cell->kind = CELL_INTEGER;
    cell->text = bytes_string(room);
}

/* Gives a point in time the offset +00. */
static bool instant_convert(struct stream *stream, struct cell *cell, char room[TIME_BYTES],
                            struct failure *failure)
{
    struct pool *source = stream->copy->source;
    if (stream->from == DIALECT_POSTGRESQL) {
        cell->text = time_in_utc(cell->text, room);
        return true;
    }
    if (time_form_of(cell->text) == TIME_NONE) /* the zero date */
        return true;
    snprintf(room, TIME_BYTES, "%.*s+00", TEXT_OF(cell->text));
    cell->text = bytes_string(room);
    if (source->zone == NULL)
        return true;
    if (stream->converter == NULL)
        stream->converter = pool_borrow(source, &stream->watch, failure);
    return stream->converter != NULL &&
           (times_convert(stream->converter, &room, 1, true, failure) ||
            connection_explain(stream->converter, failure));
}

static bool cell_convert(struct stream *stream, enum column_kind column, struct cell *cell,
                         struct failure *failure)
{
    const bool is_foreign = stream->from != stream->to;
    const bool is_bits = is_foreign && cell->variant == VARIANT_BITS && column == COLUMN_BITS;
    const bool is_zoned =
        cell->kind == CELL_TIMESTAMP_UTC &&
        (stream->columns.source->zone != NULL || stream->columns.target->zone != NULL);
    if (is_foreign && cell->kind == CELL_BYTES) {
        cell->text = bytes_convert(cell->text, stream->to, &stream->row);
        return cell->text.data != NULL || failure_no_memory(failure);
    }
    /* A number would select a member by its position, and a date would move to another day. */
    if (column == COLUMN_ENUM || column == COLUMN_SET || (is_zoned && column == COLUMN_DATE)) {
        cell->text.size = is_zoned && cell->text.size > DATE_BYTES ? DATE_BYTES : cell->text.size;
        cell->kind = CELL_TEXT;
        return true;
    }
    if (!is_bits && !is_zoned)
        return true;
    char *room = arena_alloc(&stream->row, TIME_BYTES);
    if (room == NULL)
        return failure_no_memory(failure);
    if (is_bits)
        bits_convert(cell, stream->to, room);
    return is_bits || instant_convert(stream, cell, room, failure);
}

static bool row_write(struct stream *stream, const struct cell *cells, size_t count,
                      struct failure *failure)
{
    if (!columns_check(&stream->columns, cells, failure))
        return false;
    arena_reset(&stream->row);
    struct cell *converted = arena_array(&stream->row, count, sizeof *converted);
    if (converted == NULL)
        return failure_no_memory(failure);
    for (size_t i = 0; i < count; i++) {
        converted[i] = cells[i];
        if (cells[i].text.data != NULL &&
            !cell_convert(stream, stream->columns.at[i].kind, &converted[i], failure))
            return false;
    }
    return stream->to == DIALECT_MARIADB ? insert_row(&stream->insert, converted, count)
                                         : load_row(&stream->load, converted, count, failure);
}

/* ---- the source ---- */

static bool null_fail(struct failure *failure)
{
    return failure_set(failure, FAILURE_DATA,
                       "a row has a null in its key, so batches would skip it; choose another "
                       "'key', or exclude such rows in the query");
}

static bool hidden_take(void *user, const struct cell *cells, size_t count, struct failure *failure)
{
    (void)user, (void)count;
    return number_of(cells[0].text, 10) == 0 || null_fail(failure);
}

/* MariaDB may compare a number with a string as two floats. */
static bool probe_take(void *self, const struct cell *cells, size_t count, struct failure *failure)
{
    const struct stream *stream = self;
    for (size_t i = 0; i < count; i++) {
        if (cells[i].is_unordered)
            return failure_set(failure, FAILURE_INVALID,
                               "column '%s' cannot be in the key, because batches could skip rows "
                               "of a float, bit, enum, set, JSON or geometry column; cast it in "
                               "the query",
                               cells[i].name);
        if (cells[i].kind == CELL_INTEGER || cells[i].is_decimal)
            plan_bound_type_set(&stream->copy->plan, i, PARAMETER_DECIMAL);
        else if (cells[i].kind == CELL_BYTES)
            plan_bound_type_set(&stream->copy->plan, i, PARAMETER_BYTES);
    }
    return true;
}

/* MariaDB sorts by the first 1,024 bytes of a value, with up to 4 for a character. */
static bool key_check(const struct stream *stream, const struct cell *cell, struct failure *failure)
{
    size_t characters = 0;
    if (cell->text.data == NULL)
        return null_fail(failure);
    for (size_t i = 0; stream->from == DIALECT_MARIADB && i < cell->text.size; i++)
        characters += cell->kind == CELL_BYTES || (cell->text.data[i] & 0xc0) != 0x80;
    return characters <= KEY_CHARACTERS_MAX ||
           failure_set(failure, FAILURE_DATA,
                       "a value of '%s' is longer than %d characters, so the server may not sort "
                       "it completely; choose another 'key'",
                       cell->name, KEY_CHARACTERS_MAX);
}

static void key_pack(struct stream *stream, const struct cell *cells)
{
    const size_t count = stream->copy->plan.key.count;
    buffer_reset(&stream->last);
    pack_array(&stream->last, (uint32_t)count);
    for (size_t i = 0; i < count; i++) {
        const struct cell *cell = &cells[stream->key_columns[i]];
        if (stream->from == DIALECT_MARIADB && cell->kind == CELL_BYTES)
            base64_pack(cell->text, &stream->last);
        else
            pack_string(&stream->last, cell->text);
    }
}

static bool row_take(void *self, const struct cell *cells, size_t count, struct failure *failure)
{
    struct stream *stream = self;
    const struct plan *plan = &stream->copy->plan;
    const uint64_t rank = number_of(cells[--count].text, 10);
    if (stream->rows == 0 && !stage_open(stream, cells, count, failure))
        return false;
    for (size_t i = 0; i < plan->key.count; i++)
        if (!key_check(stream, &cells[stream->key_columns[i]], failure))
            return false;
    if (rank != stream->rows + 1)
        return failure_set(failure, FAILURE_DATA,
                           "the key is not unique, so batches could skip rows: two rows have the "
                           "same key, with %s = '%.*s'; add a unique column to 'key'",
                           plan->key.at[0], TEXT_OF(cells[stream->key_columns[0]].text));
    if (stream->rows == plan->rows_max) /* it belongs to the next batch */
        return true;
    stream->rows++;
    key_pack(stream, cells);
    stream->has_target_failed = !row_write(stream, cells, count, failure);
    return !stream->has_target_failed;
}

/* There is no commit, because the server may end the idle transaction while the target is busy. */
static bool mariadb_read(struct stream *stream, struct connection *connection,
                         struct failure *failure)
{
    struct statement probe = stream->copy->plan.probe, read = stream->copy->plan.read;
    struct statement *const list[] = {&probe, &read};
    struct batch first = {.begins = true, .is_read_only = true, .statements = list, .count = 1};
    struct batch second = {.is_read_only = true, .statements = list + 1, .count = 1};
    probe.row_take = probe_take;
    read.row_take = row_take;
    probe.user = read.user = stream;
    return connection_run(connection, &first, failure) &&
           (probe.returned == 0 || connection_run(connection, &second, failure));
}

static bool postgresql_read(struct stream *stream, struct connection *connection,
                            struct failure *failure)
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
    const bool has_succeeded = connection_run(connection, &batch, failure);
    buffer_done(&formats.rows);
    return has_succeeded;
}

static bool source_stream(struct stream *stream, struct watch watch, struct failure *failure)
{
    const struct copy *copy = stream->copy;
    stream->watch = watch;
    stream->watch.is_extra = true; /* opposite copies would wait for each other's pool */
    struct connection *connection = pool_borrow(copy->source, &stream->watch, failure);
    if (connection == NULL) {
        if (!failure_is_transient(failure)) /* another connector may have the new password */
            failure->kind = FAILURE_CONNECTION;
        return false;
    }
    const bool has_succeeded = stream->from == DIALECT_MARIADB
                                   ? mariadb_read(stream, connection, failure)
                                   : postgresql_read(stream, connection, failure);
    pool_return(copy->source, connection);
    if (stream->converter != NULL)
        pool_return(copy->source, stream->converter);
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

static bool stage_merge(struct stream *stream, struct transaction *transaction)
{
    if (stream->to == DIALECT_MARIADB)
        return insert_flush(&stream->insert) || target_fail(stream->copy, &transaction->failure);
    struct statement merge = {.sql = stream->writes.merge};
    size_t completed;
    return transaction_execute(transaction, &merge, stream->rows > 0, &completed) ||
           (completed == 0 && target_fail(stream->copy, &transaction->failure));
}

static void result_pack(const struct stream *stream, struct buffer *out)
{
    const struct counted result = counted_map(out);
    pack_pair_unsigned(out, "rows", stream->rows);
    pack_text(out, "after");
    pack_value(out, stream->rows > 0 ? buffer_bytes(&stream->last) : stream->copy->plan.after);
    out->is_failed |= stream->last.is_failed;

    if (stream->sequence_count > 0) {
        pack_text(out, "sequences");
        pack_array(out, stream->sequence_count);
        buffer_append(out, stream->sequences.data, stream->sequences.size);
    }
    counted_close(result);
}

static bool copy_run(struct transaction *transaction, struct buffer *result)
{
    const struct copy *copy = transaction->user;
    struct stream stream = {
        .copy = copy,
        .from = copy->source->dialect,
        .to = transaction->pool->dialect,
        .columns = {.source = copy->source, .target = transaction->pool, .arena = copy->arena},
        .load = {.connection = transaction->connection},
        .insert = {.transaction = transaction, .plan = &copy->plan}};
    size_t completed;
    /* A step that has committed returns its result, whatever has happened to the source since. */
    if (!transaction_execute(transaction, NULL, 0, &completed) ||
        !connection_rollback(transaction->connection, &transaction->failure))
        return false;
    transaction->has_begun = false;
    /* The target is idle until the source has found its first row. */
    if (stream.to == DIALECT_MARIADB &&
        !connection_run(transaction->connection, &(struct batch){.pauses = true},
                        &transaction->failure))
        return false;
    const bool has_succeeded =
        stage_fill(&stream, transaction) && stage_merge(&stream, transaction);
    if (has_succeeded)
        result_pack(&stream, result);
    buffer_done(&stream.sequences);
    buffer_done(&stream.last);
    buffer_done(&stream.insert.values);
    arena_done(&stream.row);
    return has_succeeded;
}

/* Omits `rows`: a stored checkpoint is right for any batch size, which an operator may lower. */
static uint64_t digest_of(struct bytes arguments, const struct plan *plan)
{
    const struct bytes copy = value_member(arguments, "copy");
    const struct bytes parts[] = {value_member(copy, "from"),
                                  value_member(copy, "query"),
                                  value_member(copy, "parameters"),
                                  value_member(copy, "types"),
                                  value_member(copy, "key"),
                                  value_member(arguments, "into"),
                                  plan->after};
    uint64_t digest = 0;
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++)
        digest = 31 * digest + value_sum(parts[i]);
    return digest;
}

bool copy_is_requested(struct bytes arguments)
{
    return value_member(arguments, "copy").size > 0 || value_member(arguments, "into").size > 0;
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
    if (!plan_reads(&copy->plan, copy->source->dialect, arena, failure))
        return false;
    transaction->digest = digest_of(arguments, &copy->plan);
    transaction->body = copy_run;
    transaction->user = copy;
    return true;
}
