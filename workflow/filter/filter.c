/* Whether a run is wanted. */
#include "workflow/filter/filter.h"

#include "workflow/filter/status.h"
#include "workflow/rows/attribute.h"

static bool is_so(enum filter_order order, int compared)
{
    switch (order) {
    case IS_EQUAL:
        return compared == 0;
    case IS_UNEQUAL:
        return compared != 0;
    case IS_BELOW:
        return compared < 0;
    case IS_AT_MOST:
        return compared <= 0;
    case IS_ABOVE:
        return compared > 0;
    case IS_AT_LEAST:
        return compared >= 0;
    }
    return false;
}

static bool text_is_so(const struct filter *filter, struct bytes text)
{
    if (filter->is_beginning)
        return bytes_have_prefix(text, filter->value.bytes) == (filter->order == IS_EQUAL);
    return is_so(filter->order, bytes_compare(text, filter->value.bytes));
}

/* It holds every integer and every float64 exactly. */
static long double number_of(const struct value_head *value)
{
    if (value->kind == VALUE_INTEGER)
        return (long double)value->integer;
    if (value->kind == VALUE_UNSIGNED)
        return (long double)value->unsigned_integer;
    return (long double)value->real;
}

static bool is_number(const struct value_head *value)
{
    return value->kind == VALUE_INTEGER || value->kind == VALUE_UNSIGNED ||
           value->kind == VALUE_FLOAT;
}

static bool value_is_so(const struct filter *filter, const struct value_head *value)
{
    const struct value_head *wanted = &filter->value;
    if (is_number(wanted) && is_number(value)) {
        const long double a = number_of(value), b = number_of(wanted);
        return is_so(filter->order, a < b ? -1 : a > b);
    }
    if (wanted->kind == VALUE_STRING && value->kind == VALUE_STRING)
        return text_is_so(filter, value->bytes);
    if (wanted->kind == VALUE_BOOL && value->kind == VALUE_BOOL)
        return is_so(filter->order, value->boolean - wanted->boolean);
    return filter->order == IS_UNEQUAL;
}

static bool attribute_is_so(const struct filter *filter, const struct filtered *run)
{
    const struct bytes changes = run->row->changed_attributes;
    const bool is_changed = value_map_part(changes, filter->name).size > 0;
    const struct bytes map = is_changed ? changes : run->attributes;
    struct attributes attributes = {.map = map, .has_nulls = is_changed};
    struct bytes name;
    struct value_head value;
    while (map.size > 0 && attributes_next(&attributes, &name, &value))
        if (bytes_equal(name, filter->name))
            return value_is_so(filter, &value);
    return filter->order == IS_UNEQUAL;
}

static bool moment_is_so(const struct filter *filter, uint64_t us)
{
    const uint64_t wanted = filter->value.unsigned_integer;
    return us != 0 && is_so(filter->order, us < wanted ? -1 : us > wanted);
}

static bool has_incident(const struct run_row *row)
{
    const struct token_row *tokens = row->tokens.elements;
    for (size_t i = 0; i < row->tokens.count; i++)
        if (tokens[i].incident != 0)
            return true;
    return false;
}

static bool comparison_is_so(const struct filter *filter, const struct filtered *run)
{
    const struct run_row *row = run->row;
    switch (filter->subject) {
    case OF_STATUS:
        return text_is_so(filter, bytes_string(query_status(row)));
    case OF_DEFINITION:
        return text_is_so(filter, row->definition);
    case OF_VERSION:
        return text_is_so(filter, row->version);
    case OF_ID:
        return text_is_so(filter, row->workflow_id);
    case OF_STARTED:
        return moment_is_so(filter, row->started_us);
    case OF_ENDED:
        return moment_is_so(filter, row->ended_us);
    case OF_INCIDENT:
        return is_so(filter->order, has_incident(row) - filter->value.boolean);
    case OF_CHANGED:
        return moment_is_so(filter, row->last_index);
    case OF_ATTRIBUTE:
        return attribute_is_so(filter, run);
    }
    return false;
}

bool filter_wants(const struct filter *filter, const struct filtered *run)
{
    switch (filter->kind) {
    case FILTER_ALL:
        return true;
    case FILTER_BOTH:
        return filter_wants(filter->left, run) && filter_wants(filter->right, run);
    case FILTER_EITHER:
        return filter_wants(filter->left, run) || filter_wants(filter->right, run);
    case FILTER_NOT:
        return !filter_wants(filter->left, run);
    case FILTER_COMPARE:
        return comparison_is_so(filter, run);
    }
    return false;
}

bool filter_has_attributes(const struct filter *filter)
{
    if (filter->kind == FILTER_COMPARE)
        return filter->subject == OF_ATTRIBUTE;
    return (filter->left != NULL && filter_has_attributes(filter->left)) ||
           (filter->right != NULL && filter_has_attributes(filter->right));
}
