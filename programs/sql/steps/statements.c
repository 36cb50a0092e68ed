#include "programs/sql/steps/statements.h"

#include "programs/common/results/reduction.h"
#include "programs/sql/steps/business.h"
#include "programs/sql/steps/export.h"
#include "programs/sql/steps/keyword.h"
#include "proto/value/value_sum.h"

enum { PARAMETERS_MAX = 65535, ANY_ROW_COUNT = -1 };

struct statements {
    struct statement *at;
    int64_t *expected;                           /* row counts */
    struct file_export *exports[STATEMENTS_MAX]; /* NULL: the statement returns its rows */
    size_t count;
};

/* ---- running ---- */

/* A file is durable before the transaction commits, so a stored result never lacks its file. */
static bool result_pack(const struct statements *statements, struct buffer *result,
                        struct failure *failure)
{
    pack_map(result, 1);
    pack_text(result, "results");
    pack_array(result, (uint32_t)statements->count);
    for (size_t i = 0; i < statements->count; i++) {
        const struct statement *statement = &statements->at[i];
        pack_map(result, 2);
        pack_pair_unsigned(result, "rowCount", statement->row_count);
        if (statements->exports[i] != NULL) {
            pack_text(result, "file");
            if (!export_commit(statements->exports[i], result, failure))
                return failure_prefix(failure, "statement %zu", i + 1);
            continue;
        }

        pack_text(result, "rows");
        pack_array(result, statement->returned);
        buffer_append(result, statement->rows.data, statement->rows.size);
    }
    return true;
}

/* The transaction is idle while its files are uploaded. The last request also finds a connection
 * that has ended meanwhile, on which a failed commit would leave the step in doubt. */
static bool result_make(const struct statements *statements, struct transaction *transaction,
                        struct buffer *result)
{
    struct failure *failure = &transaction->failure, ignored = {0};
    bool has_export = false;
    for (size_t i = 0; i < statements->count; i++)
        has_export |= statements->exports[i] != NULL;
    if (!has_export || transaction->is_read_only)
        return result_pack(statements, result, failure);

    if (!connection_allow_idling(transaction->connection, true, failure))
        return false;
    if (result_pack(statements, result, failure))
        return connection_allow_idling(transaction->connection, false, failure) ||
               failure_prefix(failure, "while its files were stored");

    (void)connection_allow_idling(transaction->connection, false, &ignored);
    return false;
}

static bool exports_open(const struct statements *statements, struct transaction *transaction)
{
    for (size_t i = 0; i < statements->count; i++)
        if (statements->exports[i] != NULL &&
            !export_open(statements->exports[i], transaction, &statements->at[i]))
            return failure_prefix(&transaction->failure, "statement %zu", i + 1);
    return true;
}

/* Later statements have run by now. An unmet expectation takes precedence over their errors. */
static size_t expectations_check(const struct statements *statements, size_t completed,
                                 struct failure *failure)
{
    for (size_t i = 0; i < completed; i++) {
        const int64_t expected = statements->expected[i];
        const uint64_t found = statements->at[i].row_count;
        if (expected == ANY_ROW_COUNT || (uint64_t)expected == found)
            continue;
        (void)failure_set(failure, FAILURE_ROW_COUNT, "expected %lld row%s, but found %llu",
                          (long long)expected, expected == 1 ? "" : "s", (unsigned long long)found);
        return i;
    }
    return completed;
}

static bool statements_run(struct transaction *transaction, struct buffer *result)
{
    const struct statements *statements = transaction->user;
    size_t completed = SIZE_MAX;
    bool has_succeeded =
        exports_open(statements, transaction) &&
        transaction_execute(transaction, statements->at, statements->count, &completed);
    if (completed != SIZE_MAX)
        completed = expectations_check(statements, completed, &transaction->failure);
    if (completed < statements->count)
        has_succeeded = failure_prefix(&transaction->failure, "statement %zu", completed + 1);
    if (has_succeeded)
        has_succeeded = result_make(statements, transaction, result);
    for (size_t i = 0; i < statements->count; i++) {
        export_close(statements->exports[i]);
        buffer_done(&statements->at[i].rows);
        statements->at[i].returned = 0;
    }
    return has_succeeded;
}

/* ---- arguments ---- */

/* Returns the index of a word in `words`, or that of the final NULL. */
static size_t word_find(struct bytes word, const char *const *words)
{
    size_t i = 0;
    while (words[i] != NULL && !bytes_equal(word, bytes_string(words[i])))
        i++;
    return i;
}

bool keys_check(struct bytes map, const char *const *keys, const char *expected,
                struct failure *failure)
{
    struct node_pair pair;
    if (value_kind_of(map) != VALUE_MAP)
        return failure_set(failure, FAILURE_INVALID, "expected a map with %s", expected);
    for (struct node_pairs pairs = node_pairs_of(map); node_pair_next(&pairs, &pair);)
        if (keys[word_find(pair.key, keys)] == NULL)
            return failure_set(failure, FAILURE_INVALID, "unknown key '%.*s'; expected %s",
                               TEXT_OF(pair.key), expected);
    return true;
}

static bool list_read(struct bytes map, const char *key, size_t count_max,
                      struct node_elements *elements_out, struct failure *failure)
{
    const struct bytes list = value_member(map, key);
    *elements_out = (struct node_elements){0};
    if (list.size == 0)
        return true;
    if (value_kind_of(list) == VALUE_ARRAY)
        *elements_out = node_elements_of(list);
    return (value_kind_of(list) == VALUE_ARRAY && elements_out->left <= count_max) ||
           failure_set(failure, FAILURE_INVALID, "'%s' must be a list of at most %zu items", key,
                       count_max);
}

bool parameters_read(struct bytes node, struct arena *arena, struct statement *statement,
                     struct failure *failure)
{
    /* In the order of enum parameter_type. */
    const char *const *names = NAMES("auto", "text", "bytes", "decimal", "json", "timestamp");
    struct node_elements values, types;
    if (!list_read(node, "parameters", PARAMETERS_MAX, &values, failure) ||
        !list_read(node, "types", PARAMETERS_MAX, &types, failure))
        return false;
    if (types.left > 0 && types.left != values.left)
        return failure_set(failure, FAILURE_INVALID,
                           "'types' has %u items, but 'parameters' has %u", types.left,
                           values.left);
    struct parameter *parameter = arena_array(arena, values.left + 1, sizeof *parameter);
    if (parameter == NULL)
        return failure_no_memory(failure);
    statement->parameters = parameter;
    statement->parameter_count = values.left;
    statement->is_checked = values.left > 0;
    for (struct bytes type, name; node_element_next(&values, &parameter->value); parameter++) {
        if (!node_element_next(&types, &type))
            continue;
        if (!value_string(type, &name) || names[word_find(name, names)] == NULL)
            return failure_set(failure, FAILURE_INVALID,
                               "a type must be auto, text, bytes, decimal, json or timestamp");
        parameter->type = (enum parameter_type)word_find(name, names);
    }
    return true;
}

static bool expect_read(struct bytes expect, int64_t *rows_out, struct failure *failure)
{
    *rows_out = ANY_ROW_COUNT;
    if (expect.size == 0)
        return true;
    return (value_integer(value_member(expect, "rows"), rows_out) && *rows_out >= 0 &&
            node_pairs_of(expect).left == 1) ||
           failure_set(failure, FAILURE_INVALID, "'expect' must be { rows: NUMBER }");
}

static bool file_option_read(struct bytes file, struct arena *arena,
                             struct file_export **export_out, struct failure *failure)
{
    if (file.size == 0)
        return true;
    return keys_check(file, NAMES("name", "type", "delimiter", "exact"),
                      "name, type, delimiter and exact in 'file'", failure) &&
           (*export_out = export_read(file, arena, failure)) != NULL;
}

static bool statement_read(struct bytes node, enum dialect dialect, struct arena *arena,
                           struct statement *statement, struct failure *failure)
{
    struct bytes sql;
    if (!keys_check(node, NAMES("sql", "parameters", "types", "expect", "file"),
                    "sql, parameters, types, expect and file", failure))
        return false;
    if (!value_string(value_member(node, "sql"), &sql) || sql.size == 0 ||
        memchr(sql.data, 0, sql.size))
        return failure_set(failure, FAILURE_INVALID, "'sql' must be a string with one statement");
    if ((statement->sql = arena_string(arena, sql)) == NULL)
        return failure_no_memory(failure);
    if (!keyword_check(dialect, statement->sql, failure) ||
        !parameters_read(node, arena, statement, failure))
        return false;
    const bool is_mariadb = dialect == DIALECT_MARIADB;
    return statement->parameter_count == 0 || strchr(statement->sql, is_mariadb ? '?' : '$') ||
           failure_set(failure, FAILURE_INVALID,
                       "it has parameters but no placeholder; this database uses %s",
                       is_mariadb ? "?" : "$1, $2 and so on");
}

static bool flag_read(struct bytes map, const char *key, bool *flag_out, struct failure *failure)
{
    const struct bytes node = value_member(map, key);
    return node.size == 0 || value_boolean(node, flag_out) ||
           failure_set(failure, FAILURE_INVALID, "'%s' must be true or false", key);
}

static bool sensitive_read(struct bytes arguments, struct transaction *transaction)
{
    const char *obstacle =
        reduction_read_sensitive(arguments, transaction->output_filter,
                                 transaction->is_compensation, &transaction->is_sensitive);
    return obstacle == NULL || failure_set(&transaction->failure, FAILURE_INVALID, "%s", obstacle);
}

bool statements_read(struct bytes arguments, struct arena *arena, struct transaction *transaction)
{
    struct failure *failure = &transaction->failure;
    struct node_elements elements;
    if (!keys_check(
            arguments,
            NAMES("statements", "readOnly", "barrier", "businessKey", "reverseShared", "sensitive"),
            "statements, readOnly, barrier, businessKey, reverseShared and sensitive", failure) ||
        !sensitive_read(arguments, transaction) ||
        !flag_read(arguments, "readOnly", &transaction->is_read_only, failure) ||
        !flag_read(arguments, "barrier", &transaction->has_barrier, failure) ||
        !flag_read(arguments, "reverseShared", &transaction->reverses_shared, failure) ||
        !business_key_read(value_member(arguments, "businessKey"), arena, transaction) ||
        !list_read(arguments, "statements", STATEMENTS_MAX, &elements, failure))
        return false;
    if (elements.left == 0)
        return failure_set(failure, FAILURE_INVALID, "'statements' needs at least one statement");
    if (transaction->is_read_only && transaction->has_barrier)
        return failure_set(failure, FAILURE_INVALID, "'barrier' and 'readOnly' exclude each other");
    struct statements *statements = ARENA_NEW(arena, struct statements);
    struct statement *at = arena_array(arena, elements.left, sizeof *at);
    int64_t *expected = arena_array(arena, elements.left, sizeof *expected);
    if (statements == NULL || at == NULL || expected == NULL)
        return failure_no_memory(failure);
    *statements = (struct statements){.at = at, .expected = expected, .count = elements.left};
    struct bytes node;
    for (size_t i = 0; node_element_next(&elements, &node); i++) {
        at[i].doubt = &transaction->doubts[i];
        if (!statement_read(node, transaction->pool->dialect, arena, &at[i], failure) ||
            !expect_read(value_member(node, "expect"), &expected[i], failure) ||
            !file_option_read(value_member(node, "file"), arena, &statements->exports[i], failure))
            return failure_prefix(failure, "statement %zu", i + 1);
    }
    transaction->digest = value_sum(value_member(arguments, "statements"));
    transaction->body = statements_run;
    transaction->user = statements;
    return true;
}
