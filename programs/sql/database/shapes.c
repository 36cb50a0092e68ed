#include "programs/sql/database/shapes.h"

bool shape_contains(struct bytes value, enum value_kind kind)
{
    struct value_head head;

    for (struct value_cursor rest = value_cursor_of(value); value_next(&rest, &head) == PAWL_OK;)
        if (head.kind == kind)
            return true;
    return false;
}

static bool mistake_report(const struct statement *statement, size_t index, bool is_certain,
                           const char *text, struct failure *failure)
{
    const size_t number = parameter_number(statement, index);
    if (is_certain)
        return failure_set(failure, FAILURE_DATA, "parameter %zu %s", number, text);

    if (statement->doubt != NULL)
        *statement->doubt = (struct parameter_doubt){number, text};
    return true;
}

bool shape_check(const struct statement *statement, size_t index, enum placeholder_use use,
                 enum shape_target target, struct failure *failure)
{
    const struct parameter *parameter = &statement->parameters[index];
    const bool is_compared = use != USE_OTHER;
    if (parameter->type != PARAMETER_AUTO || target == TARGET_OTHER)
        return true;

    /* A text column can hold JSON, so only the place of a list makes a map a certain mistake. */
    if (value_kind_of(parameter->value) == VALUE_MAP)
        return !is_compared ||
               mistake_report(statement, index, target != TARGET_TEXT || use == USE_ONLY_MEMBER,
                              "is a map, which is compared as one text; pass only the values to "
                              "compare, or give it the type json",
                              failure);

    /* The statement may parse the texts again. */
    if (shape_contains(parameter->value, VALUE_MAP))
        return target != TARGET_TEXT_ARRAY ||
               mistake_report(statement, index, is_compared && !statement_casts_to_json(statement),
                              "is a list of maps, but is read as a list of strings; pass only the "
                              "values, as in map(.id), or write map(tojson)",
                              failure);

    return !is_compared || !shape_contains(parameter->value, VALUE_NULL) ||
           mistake_report(statement, index, false,
                          "is a list with a null, so `<> all` and `not in` match no row; check the "
                          "name of the field, or write map(values)",
                          failure);
}

void shape_warn_of_maps(const struct statement *statement, size_t index)
{
    const struct bytes value = statement->parameters[index].value;
    if (statement->doubt == NULL || value_kind_of(value) != VALUE_ARRAY ||
        !shape_contains(value, VALUE_MAP))
        return;

    *statement->doubt = (struct parameter_doubt){
        parameter_number(statement, index),
        "is a list of maps, but is read as a list of strings; pass only the values, as in "
        "map(.id), or read it with jsonb_array_elements"};
}
