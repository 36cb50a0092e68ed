#include "programs/sql/copy/plan.h"

#include <ctype.h>
#include <stdio.h>

#include "programs/sql/steps/statements.h"

enum { ROWS_DEFAULT = 10000, ROWS_LIMIT = 1000000, TYPE_BYTES = 128 };

#define STAGE_NAME "pawl_copy_batch"
#define STAGE      "pg_temp." STAGE_NAME
#define COLUMNS(more)                                                                              \
    "select column_name, data_type, coalesce(numeric_scale, datetime_precision, case data_type "   \
    "when 'money' then 2 end), character_maximum_length, " more                                    \
    " from information_schema.columns "                                                            \
    "where "

size_t name_find(const char *const *names, size_t count, const char *name)
{
    size_t i = 0;
    while (i < count && strcmp(names[i], name) != 0)
        i++;
    return i;
}

/* ---- SQL text ---- */

struct sql {
    enum dialect dialect;
    struct buffer text;
};

static void sql_append(struct sql *sql, const char *text)
{
    buffer_append(&sql->text, text, strlen(text));
}

static void number_append(struct sql *sql, const char *prefix, size_t number)
{
    char digits[24];
    snprintf(digits, sizeof digits, "%zu", number);
    sql_append(sql, prefix);
    sql_append(sql, digits);
}

static void name_append(struct sql *sql, const char *prefix, const char *name)
{
    const char *quotes = sql->dialect == DIALECT_MARIADB ? "``" : "\"\"";
    sql_append(sql, prefix);
    buffer_append(&sql->text, quotes, 1);
    for (; *name != '\0'; name++)
        buffer_append(&sql->text, *name == *quotes ? quotes : name, *name == *quotes ? 2 : 1);
    buffer_append(&sql->text, quotes, 1);
}

static void names_append(struct sql *sql, const char *prefix, const char *const *names,
                         size_t count)
{
    for (size_t i = 0; i < count; i++)
        name_append(sql, i == 0 ? prefix : ", ", names[i]);
}

/* Moves the text to the arena. */
static bool sql_take(struct sql *sql, struct arena *arena, const char **text_out,
                     struct failure *failure)
{
    *text_out = sql->text.is_failed ? NULL : arena_string(arena, buffer_bytes(&sql->text));
    buffer_done(&sql->text);
    sql->text = (struct buffer){0};
    return *text_out != NULL || failure_no_memory(failure);
}

/* ---- the source ---- */

static void query_append(struct sql *sql, const char *query)
{
    size_t size = strlen(query);
    while (size > 0 && (isspace((unsigned char)query[size - 1]) || query[size - 1] == ';'))
        size--;
    sql_append(sql, " from (");
    buffer_append(&sql->text, query, size);
    sql_append(sql, "\n) as query"); /* the query may end in a comment */
}

/* A comparison of rows is null if a column is null and all columns before it are equal. An index
 * on the key finds those rows. `first` is the number of the placeholder for the first column. */
static void hidden_write(const struct plan *plan, const char *query, size_t first, struct sql *sql)
{
    sql_append(sql, "select count(*) as n");
    query_append(sql, query);
    for (size_t i = 0; i < plan->key.count; i++) {
        name_append(sql, i == 0 ? " where " : " or ", plan->key.at[i]);
        sql_append(sql, " is null");
        for (size_t j = 0; j < i; j++) {
            name_append(sql, " and ", plan->key.at[j]);
            number_append(sql, " = $", first + j);
        }
    }
}

/* MariaDB uses no index for a comparison of rows. Term i has the parameters for columns 0 to i. */
static void terms_append(struct sql *sql, const struct names *key)
{
    for (size_t i = 0; i < key->count; i++)
        for (size_t j = 0; j <= i; j++) {
            name_append(sql, i == 0 ? " where " : j == 0 ? " or " : " and ", key->at[j]);
            sql_append(sql, j < i ? " = ?" : " > ?");
        }
}

static size_t term_start(size_t term)
{
    return term * (term + 1) / 2;
}

void plan_bound_type_set(const struct plan *plan, size_t column, enum parameter_type type)
{
    for (size_t i = column; plan->bounds != NULL && i < plan->key.count; i++)
        plan->bounds[term_start(i) + column].type = type;
}

/* The source compares the keys, because values with different text can be equal: 1.0 and 1.00. */
static void read_write(const struct plan *plan, const char *query, size_t first, struct sql *sql)
{
    const struct names *key = &plan->key;
    /* MySQL sorts whole JSON documents, in 256 kB by default. It allocates only what it needs. */
    sql_append(sql, sql->dialect == DIALECT_MARIADB
                        ? "select /*+ set_var(sort_buffer_size = 256M) */"
                        : "select");
    names_append(sql, " *, rank() over (order by ", key->at, key->count);
    sql_append(sql, ") as pawl_rank from (select *");
    query_append(sql, query);
    if (value_kind_of(plan->after) != VALUE_NULL && sql->dialect == DIALECT_MARIADB) {
        terms_append(sql, key);
    } else if (value_kind_of(plan->after) != VALUE_NULL) {
        names_append(sql, " where (", key->at, key->count);
        for (size_t i = 0; i < key->count; i++)
            number_append(sql, i == 0 ? ") > ($" : ", $", first + i);
        sql_append(sql, ")");
    }
    names_append(sql, " order by ", key->at, key->count);
    number_append(sql, " limit ", plan->rows_max + 1);
    names_append(sql, ") as batch order by ", key->at, key->count);
}

/* Appends the values of `after` to the parameters of the query. */
static bool after_bind(struct plan *plan, enum dialect dialect, struct arena *arena,
                       struct failure *failure)
{
    struct statement *read = &plan->read;
    struct parameter *all =
        arena_array(arena, read->parameter_count + term_start(plan->key.count), sizeof *all);
    if (all == NULL)
        return failure_no_memory(failure);
    memcpy(all, read->parameters, read->parameter_count * sizeof *all);
    read->parameters = all;
    plan->bounds = all + read->parameter_count;
    struct node_elements values = {0};
    if (value_kind_of(plan->after) == VALUE_ARRAY)
        values = node_elements_of(plan->after);
    bool is_valid = values.left == plan->key.count;
    struct bytes value;
    for (size_t i = 0; is_valid && node_element_next(&values, &value); i++) {
        is_valid = value_kind_of(value) != VALUE_NULL;
        for (size_t j = 0; dialect == DIALECT_MARIADB && j < i; j++)
            all[read->parameter_count++] = plan->bounds[term_start(i - 1) + j];
        all[read->parameter_count++] = (struct parameter){value, PARAMETER_TEXT};
    }
    return is_valid || failure_set(failure, FAILURE_INVALID,
                                   "'after' must be null, or a list with one value that is not "
                                   "null for each column of 'key'");
}

bool plan_reads(struct plan *plan, enum dialect dialect, struct arena *arena,
                struct failure *failure)
{
    const char *query = plan->query;
    const size_t first = plan->read.parameter_count + 1;
    struct sql sql = {.dialect = dialect};
    if (dialect == DIALECT_MARIADB) {
        plan->probe = plan->read;
        names_append(&sql, "select ", plan->key.at, plan->key.count);
        query_append(&sql, query);
        sql_append(&sql, " limit 1");
        if (!sql_take(&sql, arena, &plan->probe.sql, failure))
            return false;
    }
    read_write(plan, query, first, &sql);
    if (!sql_take(&sql, arena, &plan->read.sql, failure))
        return false;
    if (value_kind_of(plan->after) == VALUE_NULL)
        return true;
    if (!after_bind(plan, dialect, arena, failure))
        return false;
    if (dialect == DIALECT_MARIADB)
        return true;
    plan->hidden.parameters = plan->read.parameters;
    plan->hidden.parameter_count = plan->read.parameter_count - 1;
    hidden_write(plan, query, first, &sql);
    return sql_take(&sql, arena, &plan->hidden.sql, failure);
}

/* ---- the target ---- */

static void table_append(struct sql *sql, const char *prefix, const struct plan *plan)
{
    if (plan->schema != NULL)
        name_append(sql, prefix, plan->schema);
    name_append(sql, plan->schema != NULL ? "." : prefix, plan->table);
}

static void conflict_append(struct sql *sql, const struct names *upsert, const char *const *columns,
                            size_t count)
{
    size_t updated = 0;
    names_append(sql, " on conflict (", upsert->at, upsert->count);
    for (size_t i = 0; i < count; i++) {
        if (name_find(upsert->at, upsert->count, columns[i]) < upsert->count)
            continue;
        name_append(sql, updated++ == 0 ? ") do update set " : ", ", columns[i]);
        name_append(sql, " = excluded.", columns[i]);
    }
    sql_append(sql, updated == 0 ? ") do nothing" : "");
}

/* The clause applies to a conflict in any unique index, under that index's collation. If the row
 * that it finds has other bytes in a column of `upsert`, a subquery with two rows fails it. */
static void update_append(struct sql *sql, const struct names *upsert, const char *const *columns,
                          size_t count)
{
    for (size_t i = 0; i < count && upsert->count > 0; i++) {
        name_append(sql, i == 0 ? " on duplicate key update " : ", ", columns[i]);
        if (name_find(upsert->at, upsert->count, columns[i]) == upsert->count) {
            name_append(sql, " = values(", columns[i]);
            sql_append(sql, ")");
            continue;
        }
        name_append(sql, " = if(cast(", columns[i]);
        name_append(sql, " as binary) <=> cast(values(", columns[i]);
        name_append(sql, ") as binary), ", columns[i]);
        sql_append(sql, ", (select null union all select null))");
    }
}

static bool inserts_write(const struct plan *plan, const char *const *columns, size_t count,
                          struct arena *arena, struct writes *writes_out, struct failure *failure)
{
    struct sql sql = {.dialect = DIALECT_MARIADB};
    table_append(&sql, "insert into ", plan);
    names_append(&sql, " (", columns, count);
    sql_append(&sql, ") values ");
    if (!sql_take(&sql, arena, &writes_out->insert, failure))
        return false;
    for (size_t i = 0; i < count; i++)
        sql_append(&sql, i == 0 ? "(?" : ", ?");
    sql_append(&sql, ")");
    if (!sql_take(&sql, arena, &writes_out->row, failure))
        return false;
    sql_append(&sql, " ");
    update_append(&sql, &plan->upsert, columns, count);
    return sql_take(&sql, arena, &writes_out->update, failure);
}

static bool name_bind(const char *name, struct arena *arena, struct parameter *parameter_out)
{
    struct buffer packed = {0};
    if (name != NULL)
        pack_text(&packed, name);
    else
        pack_null(&packed);
    if (!packed.is_failed)
        parameter_out->value = arena_copy(arena, buffer_bytes(&packed));
    buffer_done(&packed);
    return parameter_out->value.data != NULL;
}

bool plan_columns(const struct plan *plan, enum dialect dialect, struct arena *arena,
                  struct statement *statement_out, struct failure *failure)
{
    if (dialect == DIALECT_POSTGRESQL) {
        *statement_out = (struct statement){
            .sql = COLUMNS("data_type, 0") "table_schema = pg_my_temp_schema()::regnamespace::text "
                                           "and table_name = '" STAGE_NAME "'"};
        return true;
    }
    struct parameter *all = arena_array(arena, 2, sizeof *all);
    *statement_out = (struct statement){
        .sql = COLUMNS(
            "column_type, extra like '%auto_increment%' or "
            "(data_type = 'timestamp' and is_nullable = 'NO')") "table_schema = coalesce(?, "
                                                                "database()) and table_name = ?",
        .parameters = all,
        .parameter_count = 2};
    return (all != NULL && name_bind(plan->schema, arena, &all[0]) &&
            name_bind(plan->table, arena, &all[1])) ||
           failure_no_memory(failure);
}

bool plan_sequences(const struct plan *plan, struct arena *arena, struct statement *statement_out,
                    struct failure *failure)
{
    /* The sequence of an identity depends on its column, and a default depends on its sequence. */
    static const char sql[] =
        "select distinct s.oid::regclass::text as name from pg_attribute a "
        "join pg_attribute staged on staged.attrelid = '" STAGE "'::regclass "
        "and staged.attname = a.attname "
        "left join pg_attrdef f on f.adrelid = a.attrelid and f.adnum = a.attnum "
        "join pg_class s on s.relkind = 'S' and s.oid in ("
        "select objid from pg_depend where classid = 'pg_class'::regclass "
        "and refclassid = 'pg_class'::regclass and refobjid = a.attrelid "
        "and refobjsubid = a.attnum union all "
        "select refobjid from pg_depend where classid = 'pg_attrdef'::regclass and objid = f.oid) "
        "where a.attnum > 0 and a.attrelid = "
        "concat_ws('.', quote_ident($1::text), quote_ident($2::text))::regclass order by 1";
    struct parameter *all = arena_array(arena, 2, sizeof *all);

    *statement_out = (struct statement){.sql = sql, .parameters = all, .parameter_count = 2};
    return (all != NULL && name_bind(plan->schema, arena, &all[0]) &&
            name_bind(plan->table, arena, &all[1])) ||
           failure_no_memory(failure);
}

bool plan_index(const struct plan *plan, struct arena *arena, struct statement *statement_out,
                struct failure *failure)
{
    const size_t count = plan->upsert.count;
    struct parameter *all = arena_array(arena, 2 + count, sizeof *all);
    struct sql sql = {.dialect = DIALECT_MARIADB};
    *statement_out = (struct statement){.parameters = all, .parameter_count = 2 + count};
    bool is_bound = all != NULL && name_bind(plan->schema, arena, &all[0]) &&
                    name_bind(plan->table, arena, &all[1]);
    sql_append(&sql, "select index_name from information_schema.statistics where table_schema = "
                     "coalesce(?, database()) and table_name = ? and non_unique = 0 "
                     "group by index_name having sum(column_name in ");
    for (size_t i = 0; i < count; i++) {
        is_bound = is_bound && name_bind(plan->upsert.at[i], arena, &all[2 + i]);
        sql_append(&sql, i == 0 ? "(?" : ", ?");
    }
    number_append(&sql, ")) = count(*) and count(*) = ", count);
    return sql_take(&sql, arena, &statement_out->sql, failure) &&
           (is_bound || failure_no_memory(failure));
}

bool plan_writes(const struct plan *plan, enum dialect dialect, const char *const *columns,
                 size_t count, struct arena *arena, struct writes *writes_out,
                 struct failure *failure)
{
    struct sql sql = {.dialect = dialect};
    if (dialect == DIALECT_MARIADB)
        return inserts_write(plan, columns, count, arena, writes_out, failure);
    writes_out->load = "copy " STAGE " from stdin";
    names_append(&sql, "create temporary table " STAGE " on commit drop as select ", columns,
                 count);
    table_append(&sql, " from ", plan);
    sql_append(&sql, " with no data");
    if (!sql_take(&sql, arena, &writes_out->stage, failure))
        return false;
    table_append(&sql, "insert into ", plan);
    names_append(&sql, " as target (", columns, count);
    sql_append(&sql, ") overriding system value select * from " STAGE);
    if (plan->upsert.count > 0)
        conflict_append(&sql, &plan->upsert, columns, count);
    return sql_take(&sql, arena, &writes_out->merge, failure);
}

/* ---- arguments ---- */

static bool text_read(struct bytes node, const char *what, struct arena *arena,
                      const char **text_out, struct failure *failure)
{
    struct bytes text;
    if (!value_string(node, &text) || text.size == 0 || memchr(text.data, 0, text.size) != NULL)
        return failure_set(failure, FAILURE_INVALID, "%s must be a string that is not empty", what);
    return (*text_out = arena_string(arena, text)) != NULL || failure_no_memory(failure);
}

static bool names_read(struct bytes map, const char *key, struct arena *arena,
                       struct names *names_out, struct failure *failure)
{
    struct node_elements all = {0};
    if (value_kind_of(value_member(map, key)) == VALUE_ARRAY)
        all = node_elements_of(value_member(map, key));
    if (all.left == 0 || all.left > KEY_COLUMNS_MAX)
        return failure_set(failure, FAILURE_INVALID,
                           "'%s' must be a list of 1 to %d columns, such as [id]", key,
                           KEY_COLUMNS_MAX);
    for (struct bytes name; node_element_next(&all, &name);)
        if (!text_read(name, "a column", arena, &names_out->at[names_out->count++], failure))
            return false;
    return true;
}

static bool source_read(struct bytes copy, struct arena *arena, struct plan *plan,
                        struct failure *failure)
{
    const struct bytes rows = value_member(copy, "rows");
    const char *from = "";
    int64_t count = ROWS_DEFAULT;
    if (!keys_check(copy, NAMES("from", "query", "parameters", "types", "key", "rows"),
                    "from, query, parameters, types, key and rows", failure) ||
        !text_read(value_member(copy, "from"), "'from'", arena, &from, failure) ||
        !text_read(value_member(copy, "query"), "'query'", arena, &plan->query, failure) ||
        !parameters_read(copy, arena, &plan->read, failure) ||
        !names_read(copy, "key", arena, &plan->key, failure))
        return failure_prefix(failure, "copy");
    if (rows.size > 0 && (!value_integer(rows, &count) || count < 1 || count > ROWS_LIMIT))
        return failure_set(failure, FAILURE_INVALID, "copy: 'rows' must be a number from 1 to %d",
                           ROWS_LIMIT);
    plan->rows_max = (uint32_t)count;
    char *type = arena_alloc(arena, TYPE_BYTES);
    if (type == NULL)
        return failure_no_memory(failure);
    snprintf(type, TYPE_BYTES, "sql.%s", from);
    plan->source = type;
    return true;
}

static bool target_read(struct bytes into, struct arena *arena, struct plan *plan,
                        struct failure *failure)
{
    const struct bytes schema = value_member(into, "schema");
    return (keys_check(into, NAMES("table", "schema", "upsert"), "table, schema and upsert",
                       failure) &&
            text_read(value_member(into, "table"), "'table'", arena, &plan->table, failure) &&
            (schema.size == 0 || text_read(schema, "'schema'", arena, &plan->schema, failure)) &&
            (value_member(into, "upsert").size == 0 ||
             names_read(into, "upsert", arena, &plan->upsert, failure))) ||
           failure_prefix(failure, "into");
}

bool plan_read(struct bytes arguments, struct arena *arena, struct plan *plan_out,
               struct failure *failure)
{
    const struct bytes after = value_member(arguments, "after");
    *plan_out = (struct plan){.after = after.size > 0 ? after : value_null};
    return keys_check(arguments, NAMES("copy", "into", "after"), "copy, into and after", failure) &&
           source_read(value_member(arguments, "copy"), arena, plan_out, failure) &&
           target_read(value_member(arguments, "into"), arena, plan_out, failure);
}
