#include "programs/sql/outbox/table.h"

#include <sodium.h>

#include "proto/base/limits.h"

enum {
    WINDOW_BYTES = 8 << 20, /* of payloads */
};

#define PENDING    " from pawl_outbox where error is null"
#define LOCK_NAME  "concat('pawl_outbox.', left(sha2(database(), 256), 40))"
#define SIZE_IN_PG "octet_length(payload::text)"

/* Text is read as bytes, and row.c parses the JSON, so a bad value fails only its own row. */
static const struct table_statements {
    const char *schema, *age, *lock;
    const char *inspect; /* gives 1 if `risk` applies, and 0 if no row can be seen */
    const char *risk;
    const char *find;      /* (seq) */
    const char *sizes;     /* (count) */
    const char *read;      /* (the size of the largest payload, the last seq, count) */
    const char *remove;    /* (seq) */
    const char *mark;      /* (error, seq) */
    const char *unlock[2]; /* in a transaction, whose timeout covers a frozen process */
} dialects[DIALECT_COUNT] = {
    [DIALECT_POSTGRESQL] =
        {
            .schema = "create table if not exists pawl_outbox (\n"
                      "    seq bigint generated always as identity primary key,\n"
                      "    id uuid not null default gen_random_uuid(), -- the request ID\n"
                      "    topic varchar(255) not null,\n"
                      "    payload jsonb not null,\n"
                      "    created_at timestamptz not null default now() check "
                      "(isfinite(created_at)),\n"
                      "    error varchar(500) -- null: pending\n"
                      ");\n"
                      "create index if not exists pawl_outbox_pending on pawl_outbox (seq) "
                      "where error is null;\n"
                      "create index if not exists pawl_outbox_rejected on pawl_outbox (seq) "
                      "where error is not null;\n",
            .age = "select greatest(extract(epoch from now() - created_at)::bigint, 0) as n" PENDING
                   " order by seq limit 1",
            .lock = "select pg_try_advisory_xact_lock(x'7061776c'::int, "
                    "'pawl_outbox'::regclass::oid::int)::int as n",
            .inspect =
                "select exists(select from pg_policy, unnest(polroles) as role where "
                "polrelid = 'pawl_outbox'::regclass and polpermissive and polcmd in ('r', '*') and "
                "case role when 0 then true else pg_has_role(role, 'usage') end)::int as n "
                "where row_security_active('pawl_outbox')",
            .risk = "has row-level security, so the rows that its policies hide are not delivered",
            .find = "select seq" PENDING " and seq = $1",
            .sizes = "select seq, " SIZE_IN_PG " as size" PENDING " order by seq limit $1",
            .read = "select seq, (extract(epoch from created_at) * 1e6)::bigint as created, "
                    "convert_to(id::text, 'UTF8') as id, convert_to(topic, 'UTF8') as topic, "
                    "case when " SIZE_IN_PG " <= $1 then convert_to(payload::text, 'UTF8') end "
                    "as payload" PENDING " and seq <= $2 order by seq limit $3",
            .remove = "delete from pawl_outbox where seq = $1",
            .mark = "update pawl_outbox set error = $1 where seq = $2",
        },
    [DIALECT_MARIADB] =
        {
            .schema = "create table if not exists pawl_outbox (\n"
                      "    seq bigint auto_increment primary key,\n"
                      "    id char(36) not null default (uuid()), -- the request ID\n"
                      "    topic varchar(255) not null,\n"
                      "    payload longtext not null check (json_valid(payload)),\n"
                      "    created_at datetime(6) not null default (utc_timestamp(6)),\n"
                      "    error varchar(500), -- null: pending\n"
                      "    index pawl_outbox_error (error, seq)\n"
                      ") engine = InnoDB, character set = utf8mb4;\n",
            .age = "select greatest(coalesce(timestampdiff(second, created_at, utc_timestamp()), "
                   "0), 0) as n" PENDING " order by seq limit 1",
            .lock = "select get_lock(" LOCK_NAME ", 0) as n",
            .inspect =
                "select 1 as n from information_schema.columns where table_schema = database() "
                "and table_name = 'pawl_outbox' and column_name = 'payload' and data_type = 'json'",
            .risk = "has a json column, in which MySQL rounds long numbers; run: alter table "
                    "pawl_outbox modify payload longtext not null check (json_valid(payload))",
            .find = "select seq" PENDING " and seq = ?",
            .sizes = "select seq, octet_length(payload) as size" PENDING " order by seq limit ?",
            .read = "select seq, timestampdiff(microsecond, '1970-01-01', created_at) as created, "
                    "cast(id as binary) as id, cast(topic as binary) as topic, "
                    "case when octet_length(payload) <= ? then cast(payload as binary) end "
                    "as payload" PENDING " and seq <= ? order by seq limit ?",
            .remove = "delete from pawl_outbox where seq = ?",
            .mark = "update pawl_outbox set error = ? where seq = ?",
            .unlock = {"commit and chain", "do release_lock(" LOCK_NAME ")"},
        },
};

const char *table_schema(enum dialect dialect)
{
    return dialects[dialect].schema;
}

static const struct table_statements *sql_of(const struct table *table)
{
    return &dialects[table->connection->driver->dialect];
}

/* ---- statements ---- */

/* Moves a packed value to the arena. */
static bool parameter_take(struct table *table, struct buffer *value, enum parameter_type type,
                           struct parameter *parameter_out)
{
    *parameter_out = (struct parameter){arena_copy(table->arena, buffer_bytes(value)), type};
    const bool is_copied = !value->is_failed && parameter_out->value.data != NULL;
    buffer_done(value);
    return is_copied || failure_no_memory(&table->failure);
}

/* The parameters are `text`, unless it is NULL, and the numbers. Returns NULL on a failure. */
static struct statement *statement_new(struct table *table, const char *sql, const char *text,
                                       const int64_t *numbers, size_t count)
{
    struct statement *statement = ARENA_NEW(table->arena, struct statement);
    struct parameter *next = arena_array(table->arena, count + 1, sizeof *next);
    struct buffer value = {0};
    if (statement == NULL || next == NULL) {
        (void)failure_no_memory(&table->failure);
        return NULL;
    }
    *statement = (struct statement){
        .sql = sql, .parameters = next, .parameter_count = count + (text != NULL)};
    if (text != NULL) {
        pack_text(&value, text);
        if (!parameter_take(table, &value, PARAMETER_TEXT, next++))
            return NULL;
    }
    for (size_t i = 0; i < count; i++) {
        pack_integer(&value, numbers[i]);
        if (!parameter_take(table, &value, PARAMETER_AUTO, next++))
            return NULL;
    }
    return statement;
}

/* `statement` may be NULL after a failure. Its rows end up in the arena. */
static bool query_run(struct table *table, struct statement *statement, bool begins,
                      struct value_cursor *rows_out)
{
    /* A late commit can make a window larger than it was measured. */
    struct batch batch = {.begins = begins,
                          .statements = &statement,
                          .count = 1,
                          .bytes_max = 3 * (WINDOW_BYTES + LARGE_VALUE_BYTES_MAX)};
    *rows_out = (struct value_cursor){0};
    if (statement == NULL)
        return false;
    bool has_succeeded = connection_run(table->connection, &batch, &table->failure);
    const struct bytes rows = arena_copy(table->arena, buffer_bytes(&statement->rows));
    if (has_succeeded && statement->rows.size > 0 && rows.data == NULL)
        has_succeeded = failure_no_memory(&table->failure);
    buffer_done(&statement->rows);
    if (has_succeeded && rows.data != NULL)
        *rows_out = value_cursor_of(rows);
    return has_succeeded;
}

static bool row_next(struct value_cursor *rows, struct bytes *row_out)
{
    return rows->at != rows->end && value_take(rows, row_out) == PAWL_OK;
}

static int64_t number_of(struct bytes row, const char *column)
{
    int64_t number;
    return value_integer(value_member(row, column), &number) ? number : 0;
}

/* Gives the column `n` of the first row, or -1 if there is no row. */
static bool number_query(struct table *table, const char *sql, bool begins, int64_t *number_out)
{
    struct statement statement = {.sql = sql};
    struct value_cursor rows;
    struct bytes row;
    const bool has_succeeded = query_run(table, &statement, begins, &rows);
    *number_out = row_next(&rows, &row) ? number_of(row, "n") : -1;
    return has_succeeded;
}

bool table_number(struct table *table, const char *sql, int64_t *number_out)
{
    return number_query(table, sql, false, number_out);
}

bool table_execute(struct table *table, const char *sql, uint64_t *row_count_out)
{
    struct statement statement = {.sql = sql};
    const bool has_succeeded = query_run(table, &statement, false, &(struct value_cursor){0});
    *row_count_out = statement.row_count;
    return has_succeeded;
}

bool table_age(struct table *table, int64_t *oldest_s_out)
{
    return number_query(table, sql_of(table)->age, false, oldest_s_out);
}

bool table_count_rejected(struct table *table, int64_t *count_out)
{
    return number_query(table, "select count(*) as n from pawl_outbox where error is not null",
                        false, count_out);
}

bool table_inspect(struct table *table, const char **risk_out)
{
    int64_t answer;
    if (!number_query(table, sql_of(table)->inspect, false, &answer))
        return false;
    *risk_out = answer > 0 ? sql_of(table)->risk : NULL;
    return answer != 0 || failure_set(&table->failure, FAILURE_AUTHORIZATION,
                                      "row-level security hides every row; create a policy for the "
                                      "connector's user");
}

bool table_lock(struct table *table, bool *is_locked_out)
{
    int64_t answer;
    const bool has_succeeded = number_query(table, sql_of(table)->lock, true, &answer);
    *is_locked_out = answer == 1;
    return has_succeeded;
}

bool table_keep_alive(struct table *table)
{
    return number_query(table, "select 1 as n", false, &(int64_t){0});
}

/* ---- reading ---- */

/* Leaves *bytes_out unchanged for NULL. */
static bool bytes_decode(struct table *table, struct bytes row, const char *column,
                         struct bytes *bytes_out)
{
    struct bytes text;
    if (!value_string(value_member(row, column), &text))
        return true;
    uint8_t *data = arena_room(table->arena, text.size + 1);
    if (data == NULL)
        return failure_no_memory(&table->failure);
    bytes_out->data = data;
    return sodium_base642bin(data, text.size + 1, (const char *)text.data, text.size, NULL,
                             &bytes_out->size, NULL, sodium_base64_VARIANT_ORIGINAL) == 0 ||
           failure_set(&table->failure, FAILURE_OTHER, "cannot decode the column '%s'", column);
}

static bool window_measure(struct table *table, int64_t *last_out, int64_t *count_out)
{
    struct value_cursor rows;
    struct bytes row;
    if (!query_run(table,
                   statement_new(table, sql_of(table)->sizes, NULL, &(int64_t){WINDOW_ROWS}, 1),
                   false, &rows))
        return false;
    for (int64_t bytes = 0; bytes < WINDOW_BYTES && row_next(&rows, &row); ++*count_out) {
        const int64_t size = number_of(row, "size");
        bytes += size <= (int64_t)LARGE_VALUE_BYTES_MAX ? size : 0;
        *last_out = number_of(row, "seq");
    }
    return true;
}

bool table_read(struct table *table, struct row **rows_out, size_t *count_out)
{
    int64_t bounds[] = {LARGE_VALUE_BYTES_MAX, 0, 0};
    struct value_cursor rows;
    *count_out = 0;
    if (!window_measure(table, &bounds[1], &bounds[2]) ||
        !query_run(table, statement_new(table, sql_of(table)->read, NULL, bounds, 3), false, &rows))
        return false;
    if ((*rows_out = arena_array(table->arena, (size_t)bounds[2] + 1, sizeof **rows_out)) == NULL)
        return failure_no_memory(&table->failure);
    for (struct bytes columns; row_next(&rows, &columns);) {
        struct row *row = &(*rows_out)[(*count_out)++];
        row->seq = number_of(columns, "seq");
        row->created_us = number_of(columns, "created");
        if (!bytes_decode(table, columns, "id", &row->id) ||
            !bytes_decode(table, columns, "topic", &row->topic) ||
            !bytes_decode(table, columns, "payload", &row->payload))
            return false;
    }
    return true;
}

/* ---- writing ---- */

/* For a row that its statement did not match, perhaps because an operator had deleted it. */
static bool absence_check(struct table *table, struct row *row)
{
    struct value_cursor found;
    if (!query_run(table, statement_new(table, sql_of(table)->find, NULL, &row->seq, 1), false,
                   &found))
        return false;
    if (found.at == found.end)
        return true;
    (void)failure_set(
        &table->failure, FAILURE_AUTHORIZATION,
        "row %lld cannot be %s; check the table's policies and triggers", (long long)row->seq,
        row->state == ROW_DELIVERED ? "deleted after its delivery" : "marked as rejected");
    table->has_stuck_row = true;
    row->state = ROW_HELD;
    return true;
}

bool table_commit(struct table *table, struct row *rows, size_t count, const char *copy)
{
    const struct table_statements *sql = sql_of(table);
    struct statement *list[2 * WINDOW_ROWS + 2];
    struct row *subjects[2 * WINDOW_ROWS]; /* NULL for a copy */
    struct statement unlock[] = {{.sql = sql->unlock[0]}, {.sql = sql->unlock[1]}};
    struct batch batch = {.statements = list, .commits = true};
    for (struct row *row = rows; row < rows + count; row++) {
        const bool is_rejected = row->state == ROW_REJECTED;
        if (!is_rejected && row->state != ROW_DELIVERED)
            continue;
        if (!is_rejected && copy != NULL) {
            const int64_t numbers[] = {row->log_index, row->seq};
            subjects[batch.count] = NULL;
            if ((list[batch.count++] = statement_new(table, copy, NULL, numbers, 2)) == NULL)
                return false;
        }

        subjects[batch.count] = row;
        list[batch.count] = statement_new(table, is_rejected ? sql->mark : sql->remove,
                                          is_rejected ? row->error : NULL, &row->seq, 1);
        if (list[batch.count++] == NULL)
            return false;
    }
    const size_t changed = batch.count;
    for (size_t i = 0; i < 2 && unlock[i].sql != NULL; i++)
        list[batch.count++] = &unlock[i];
    bool has_succeeded = connection_run(table->connection, &batch, &table->failure);
    for (size_t i = 0; has_succeeded && i < changed; i++)
        has_succeeded =
            subjects[i] == NULL || list[i]->row_count > 0 || absence_check(table, subjects[i]);
    return has_succeeded;
}
