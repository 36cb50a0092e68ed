#include "programs/sql/database/mariadb_lists.h"

#include "programs/sql/database/placeholders.h"
#include "programs/sql/database/shapes.h"
#include "workflow/definition/read/node.h"

enum { PLACEHOLDERS_MAX = 65535 }; /* of the protocol */

/* `in ()` is a syntax error, and `not in (null)` would match no row. */
static const char no_items[] = "select null from (select 1) as pawl_none where false";

struct expansion {
    struct buffer sql;
    struct parameter *parameters;
    size_t *numbers;
    size_t count;
};

/* With the type json, a list is one value, which list_check rejects in this position. */
static bool is_expanded(const struct parameter *parameter, const struct placeholder *placeholder)
{
    return value_kind_of(parameter->value) == VALUE_ARRAY && placeholder->is_bare_member &&
           parameter->type != PARAMETER_JSON;
}

static void parameter_add(struct expansion *expansion, struct parameter parameter, size_t number)
{
    expansion->parameters[expansion->count] = parameter;
    expansion->numbers[expansion->count++] = number;
}

static bool items_add(struct expansion *expansion, struct parameter list, size_t number,
                      struct failure *failure)
{
    struct node_elements items = node_elements_of(list.value);
    if (items.left == 0)
        buffer_append(&expansion->sql, no_items, strlen(no_items));

    for (struct bytes item; node_element_next(&items, &item);) {
        if (value_kind_of(item) == VALUE_ARRAY || value_kind_of(item) == VALUE_MAP)
            return failure_set(failure, FAILURE_DATA,
                               "parameter %zu is a list that contains a list or a map; pass only "
                               "the values to compare, as in map(.id)",
                               number);
        buffer_append(&expansion->sql, "?,", items.left > 0 ? 2 : 1);
        parameter_add(expansion, (struct parameter){item, list.type}, number);
    }
    return true;
}

static bool expansion_fill(struct expansion *expansion, const struct statement *statement,
                           const struct placeholder *found, struct failure *failure)
{
    size_t copied = 0;
    for (size_t i = 0; i < statement->parameter_count; i++) {
        if (!is_expanded(&statement->parameters[i], &found[i])) {
            parameter_add(expansion, statement->parameters[i], i + 1);
            continue;
        }
        buffer_append(&expansion->sql, statement->sql + copied, found[i].offset - copied);
        copied = found[i].offset + 1;
        if (!items_add(expansion, statement->parameters[i], i + 1, failure))
            return false;
    }
    buffer_append(&expansion->sql, statement->sql + copied, strlen(statement->sql + copied));
    return !expansion->sql.is_failed || failure_no_memory(failure);
}

static bool has_list_or_map(const struct statement *statement)
{
    for (size_t i = 0; i < statement->parameter_count; i++)
        if (value_kind_of(statement->parameters[i].value) == VALUE_ARRAY ||
            value_kind_of(statement->parameters[i].value) == VALUE_MAP)
            return true;
    return false;
}

bool lists_expand(struct statement *statement, struct arena *arena, struct failure *failure)
{
    if (!has_list_or_map(statement))
        return true;
    const struct placeholder *found = placeholders_find(DIALECT_MARIADB, statement, arena);
    if (found == NULL)
        return failure_no_memory(failure);

    size_t count = 0;
    for (size_t i = 0; i < statement->parameter_count; i++) {
        const struct parameter *parameter = &statement->parameters[i];
        if ((is_expanded(parameter, &found[i]) || value_kind_of(parameter->value) == VALUE_MAP) &&
            !shape_check(statement, i, found[i].use, TARGET_TEXT, failure))
            return false;
        count += is_expanded(parameter, &found[i]) ? node_elements_of(parameter->value).left : 1;
    }
    if (count > PLACEHOLDERS_MAX)
        return failure_set(failure, FAILURE_DATA,
                           "it has %zu parameters and items of lists, but the server takes at most "
                           "%d; insert the items into a table, and compare with that",
                           count, PLACEHOLDERS_MAX);

    struct expansion expansion = {
        .parameters = arena_array(arena, count + 1, sizeof *expansion.parameters),
        .numbers = arena_array(arena, count + 1, sizeof *expansion.numbers)};
    if (expansion.parameters == NULL || expansion.numbers == NULL)
        return failure_no_memory(failure);
    const bool is_filled = expansion_fill(&expansion, statement, found, failure);
    const char *sql = is_filled ? arena_string(arena, buffer_bytes(&expansion.sql)) : NULL;
    buffer_done(&expansion.sql);
    if (sql == NULL)
        return is_filled ? failure_no_memory(failure) : false;

    statement->sql = sql;
    statement->parameters = expansion.parameters;
    statement->written = (struct written_parameters){expansion.numbers, statement->parameter_count};
    statement->parameter_count = count;
    return true;
}
