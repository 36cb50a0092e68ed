#include "programs/sql/outbox/delivered.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#define COLUMNS       "id, topic, payload, created_at"
#define EXPIRED_IN_PG " from pawl_delivered where delivered_at < now() - interval '7 days'"
#define EXPIRED       " from pawl_delivered where delivered_at < utc_timestamp() - interval 7 day"

enum { STATEMENT_BYTES = 8192 }; /* enough for LINEAGE_FORMERS_MAX */

static const struct delivered_statements {
    const char *schema, *exists, *has_expired, *prune;
    const char *placeholders[2];
    const char *override; /* lets an insert state `seq` */
} dialects[DIALECT_COUNT] = {
    [DIALECT_POSTGRESQL] =
        {
            .schema = "create table if not exists pawl_delivered (\n"
                      "    number bigint generated always as identity primary key,\n"
                      "    id uuid not null,\n"
                      "    topic varchar(255) not null,\n"
                      "    payload jsonb not null,\n"
                      "    created_at timestamptz not null,\n"
                      "    delivered_at timestamptz not null default now(),\n"
                      "    cluster_id char(36) not null,\n"
                      "    origin_id char(36) not null,\n"
                      "    log_index bigint not null,\n"
                      "    returned_for char(36) not null default ''\n"
                      ");\n"
                      "create index if not exists pawl_delivered_id on pawl_delivered (id);\n"
                      "create index if not exists pawl_delivered_at on pawl_delivered "
                      "(delivered_at);\n",
            .exists = "select 1 as n where to_regclass('pawl_delivered') is not null",
            .has_expired = "select 1 as n" EXPIRED_IN_PG " order by delivered_at limit 1",
            .prune = "delete from pawl_delivered where number in (select number" EXPIRED_IN_PG
                     " order by delivered_at limit 10000)",
            .placeholders = {"$1", "$2"},
            .override = "overriding system value",
        },
    [DIALECT_MARIADB] =
        {
            .schema = "create table if not exists pawl_delivered (\n"
                      "    number bigint auto_increment primary key,\n"
                      "    id char(36) not null,\n"
                      "    topic varchar(255) not null,\n"
                      "    payload longtext not null,\n"
                      "    created_at datetime(6) not null,\n"
                      "    delivered_at datetime(6) not null default (utc_timestamp(6)),\n"
                      "    cluster_id char(36) not null,\n"
                      "    origin_id char(36) not null,\n"
                      "    log_index bigint not null,\n"
                      "    returned_for char(36) not null default '',\n"
                      "    index pawl_delivered_id (id),\n"
                      "    index pawl_delivered_at (delivered_at)\n"
                      ") engine = InnoDB, character set = utf8mb4;\n",
            .exists = "select 1 as n from information_schema.tables where table_schema = "
                      "database() and table_name = 'pawl_delivered'",
            .has_expired = "select 1 as n" EXPIRED " limit 1",
            .prune = "delete" EXPIRED " order by delivered_at limit 10000",
            .placeholders = {"?", "?"},
            .override = "",
        },
};

const char *delivered_schema(enum dialect dialect)
{
    return dialects[dialect].schema;
}

static const struct delivered_statements *sql_of(const struct table *table)
{
    return &dialects[table->connection->driver->dialect];
}

/* Appends to a statement of STATEMENT_BYTES. */
__attribute__((format(printf, 2, 3))) static void append(char *sql, const char *format, ...)
{
    const size_t size = strlen(sql);
    va_list values;
    va_start(values, format);
    (void)vsnprintf(sql + size, STATEMENT_BYTES - size, format, values);
    va_end(values);
}

bool delivered_exists(struct table *table, bool *exists_out)
{
    int64_t answer;
    if (!table_number(table, sql_of(table)->exists, &answer))
        return false;
    *exists_out = answer == 1;
    return true;
}

bool delivered_create(struct table *table)
{
    /* In PostgreSQL, only the owner of pawl_outbox may do that, because any other would be the
     * only one with access to the new table. The block makes the indexes part of one statement. */
    const bool is_postgresql = table->connection->driver->dialect == DIALECT_POSTGRESQL;
    char sql[STATEMENT_BYTES] = "";
    if (is_postgresql)
        append(sql, "do $$ begin if (select pg_get_userbyid(relowner) from pg_class where oid = "
                    "'pawl_outbox'::regclass) = current_user then ");
    append(sql, "%s", sql_of(table)->schema);
    if (is_postgresql)
        append(sql, "else raise insufficient_privilege using message = 'the user ' || current_user "
                    "|| ' does not own pawl_outbox'; end if; end $$");
    return table_execute(table, sql, &(uint64_t){0});
}

const char *delivered_copy_statement(struct table *table, const struct lineage *lineage)
{
    const char *const *placeholders = sql_of(table)->placeholders;
    char sql[STATEMENT_BYTES] = "";
    append(sql,
           "insert into pawl_delivered (" COLUMNS ", cluster_id, origin_id, log_index) "
           "select " COLUMNS ", '%s', '%s', %s from pawl_outbox where seq = %s",
           lineage->cluster, lineage_origin(lineage), placeholders[0], placeholders[1]);

    const char *kept = arena_string(table->arena, bytes_string(sql));
    if (kept == NULL)
        (void)failure_no_memory(&table->failure);
    return kept;
}

/* ---- after a restore ---- */

/* Holds for the deliveries that the cluster has. */
static void kept_append(char *sql, const struct lineage *lineage, const char *table)
{
    append(sql, "(%s.cluster_id = '%s'", table, lineage->cluster);
    for (size_t i = 0; i < lineage->former_count; i++)
        append(sql, " or (%s.cluster_id = '%s' and %s.log_index <= %" PRId64 ")", table,
               lineage->formers[i].id, table, lineage->formers[i].last_index);
    append(sql, ")");
}

/* The rows that went to an unrelated cluster are none of this one's business. */
static void unreturned_append(char *sql, const struct lineage *lineage)
{
    append(sql, " where returned_for <> '%s' and (false", lineage->cluster);
    for (size_t i = 0; i < lineage->former_count; i++)
        append(sql, " or '%s' in (cluster_id, origin_id)", lineage->formers[i].id);
    append(sql, ") and not ");
    kept_append(sql, lineage, "pawl_delivered");
}

bool delivered_return_lost(struct table *table, const struct lineage *lineage, uint64_t *count_out)
{
    char insert[STATEMENT_BYTES] = "", update[STATEMENT_BYTES] = "";
    int64_t offset;
    uint64_t ignored;

    /* The rows get negative numbers, which no insert of the service can have taken. */
    if (!table_number(table,
                      "select (select coalesce(min(seq), 0) from pawl_outbox where seq < 0) - "
                      "(select coalesce(max(number), 0) from pawl_delivered) - 1 as n",
                      &offset))
        return false;

    append(insert,
           "insert into pawl_outbox (seq, " COLUMNS ") %s "
           "select number + (%" PRId64 "), " COLUMNS " from pawl_delivered",
           sql_of(table)->override, offset);
    unreturned_append(insert, lineage);
    append(insert, " and not exists (select 1 from pawl_delivered other where other.id = "
                   "pawl_delivered.id and ");
    kept_append(insert, lineage, "other");
    append(insert, ")");

    append(update, "update pawl_delivered set returned_for = '%s'", lineage->cluster);
    unreturned_append(update, lineage);
    return table_execute(table, insert, count_out) && table_execute(table, update, &ignored);
}

/* ---- expiry ---- */

bool delivered_has_expired(struct table *table, bool *has_expired_out)
{
    int64_t answer;
    const bool has_succeeded = table_number(table, sql_of(table)->has_expired, &answer);
    *has_expired_out = answer == 1;
    return has_succeeded;
}

bool delivered_prune(struct table *table)
{
    return table_execute(table, sql_of(table)->prune, &(uint64_t){0});
}
