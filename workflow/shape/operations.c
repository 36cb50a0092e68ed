#include "workflow/shape/operations.h"

static const struct shape *add(struct shapes *shapes, const struct shape *left,
                               const struct shape *right, uint32_t origin)
{
    const unsigned both = left->kinds & right->kinds;
    const struct shape *sum = shape_of_kinds(shapes, both & (KIND_NUMBER | KIND_STRING), origin);
    if ((both & KIND_ARRAY) != 0) {
        const struct shape *element = shape_union(shapes, left->element, right->element);
        sum = shape_union(shapes, sum, shape_array(shapes, element, origin));
    }
    if ((both & KIND_OBJECT) != 0)
        sum = shape_union(shapes, sum, shape_merge(shapes, left, right, origin));
    if ((left->kinds & KIND_NULL) != 0)
        sum = shape_union(shapes, sum, right);
    if ((right->kinds & KIND_NULL) != 0)
        sum = shape_union(shapes, sum, shape_only(shapes, left, ~(unsigned)KIND_NULL));
    return sum;
}

static const struct shape *multiply(struct shapes *shapes, const struct shape *left,
                                    const struct shape *right, uint32_t origin)
{
    const unsigned both = left->kinds & right->kinds;
    const bool repeats = ((left->kinds & KIND_STRING) != 0 && (right->kinds & KIND_NUMBER) != 0) ||
                         ((left->kinds & KIND_NUMBER) != 0 && (right->kinds & KIND_STRING) != 0);
    const struct shape *product = shape_of_kinds(
        shapes, (both & KIND_NUMBER) | (repeats ? KIND_STRING | KIND_NULL : 0), origin);
    if ((both & KIND_OBJECT) == 0)
        return product;
    /* The fields of a shape vary independently, so a union contains every deep merge. */
    struct shape merged = *shape_union(shapes, left, right);
    merged.kinds = KIND_OBJECT;
    merged.schema = bytes_of(NULL, 0);
    return shape_union(shapes, product, shape_make(shapes, merged));
}

const struct shape *shape_operate(struct shapes *shapes, enum operation operation,
                                  const struct shape *left, const struct shape *right,
                                  uint32_t origin)
{
    const unsigned both = left->kinds & right->kinds;
    const struct shape *number = shape_of_kinds(shapes, both & KIND_NUMBER, origin);
    if (operation == OPERATE_ADD)
        return add(shapes, left, right, origin);
    if (operation == OPERATE_MULTIPLY)
        return multiply(shapes, left, right, origin);
    if (operation == OPERATE_SUBTRACT && (both & KIND_ARRAY) != 0)
        return shape_union(shapes, number, shape_array(shapes, left->element, origin));
    if (operation == OPERATE_DIVIDE && (both & KIND_STRING) != 0)
        return shape_union(
            shapes, number,
            shape_array(shapes, shape_of_kinds(shapes, KIND_STRING, origin), origin));
    return operation < OPERATE_EQUAL ? number : shape_of_kinds(shapes, KIND_BOOLEAN, origin);
}

const struct shape *shape_index(struct shapes *shapes, const struct shape *target,
                                const struct shape *key, const struct datum *constant)
{
    if ((key->kinds & (KIND_ARRAY | KIND_OBJECT)) != 0)
        return &shape_any; /* a slice, or the positions of a subarray */
    const struct shape *value = (target->kinds & KIND_NULL) != 0 ? &shape_null : &shape_never;
    const bool reads_field = (target->kinds & KIND_OBJECT) != 0 && (key->kinds & KIND_STRING) != 0;
    const bool reads_element = (target->kinds & KIND_ARRAY) != 0 && (key->kinds & KIND_NUMBER) != 0;
    if (reads_field && constant != NULL)
        return shape_union(shapes, value, shape_field_read(shapes, target, datum_bytes(*constant)));
    if (reads_element && constant != NULL && constant->kind == DATUM_INTEGER &&
        constant->integer >= 0 && constant->integer < target->position_count)
        return shape_union(shapes, value, target->positions[constant->integer]);
    if (reads_field)
        return shape_union(shapes, shape_members(shapes, target), &shape_null);
    return reads_element ? shape_union(shapes, target->element, &shape_null) : value;
}

const struct shape *shape_slice(struct shapes *shapes, const struct shape *target)
{
    return shape_make(
        shapes, (struct shape){.kinds = target->kinds & (KIND_NULL | KIND_STRING | KIND_ARRAY),
                               .element = target->element,
                               .origin = target->origin});
}

bool name_is_among(struct bytes name, const char *names)
{
    for (const char *at = names; at[1] != '\0'; at = strchr(at + 1, ' '))
        if (strncmp(at + 1, (const char *)name.data, name.size) == 0 && at[name.size + 1] == ' ')
            return true;
    return false;
}

static const struct shape *entries_of(struct shapes *shapes, const struct shape *input,
                                      uint32_t origin)
{
    const unsigned key = KIND_STRING | ((input->kinds & KIND_ARRAY) != 0 ? KIND_NUMBER : 0);
    const struct shape_field fields[] = {
        {BYTES_LITERAL("key"), shape_of_kinds(shapes, key, origin), false},
        {BYTES_LITERAL("value"), shape_members(shapes, input), false}};
    const struct shape entry = {
        .kinds = KIND_OBJECT, .fields = fields, .field_count = 2, .origin = origin};
    return shape_array(shapes, shape_make(shapes, entry), origin);
}

const struct shape *shape_of_native(struct shapes *shapes, struct bytes name,
                                    const struct shape *input, uint32_t origin)
{
    static const struct {
        unsigned kinds;
        const char *names;
    } fixed[] = {
        {0, " error "},
        {KIND_BOOLEAN, " all any contains endswith has isinfinite isnan isnormal not startswith "
                       "test toboolean "},
        {KIND_NUMBER, " ceil fabs floor fromdateiso8601 length mktime now round tonumber trunc "
                      "utf8bytelength "},
        {KIND_STRING, " ascii_downcase ascii_upcase implode join ltrim rtrim strftime tojson "
                      "tostring trim type add_days add_months add_workdays at_time casefold "},
        {KIND_ARRAY, " explode flatten gmtime keys keys_unsorted localtime strptime "},
        {KIND_OBJECT, " from_entries "},
    };
    for (size_t i = 0; i < sizeof fixed / sizeof fixed[0]; i++)
        if (name_is_among(name, fixed[i].names))
            return shape_of_kinds(shapes, fixed[i].kinds, origin);
    if (name_is_among(name, " split "))
        return shape_array(shapes, shape_of_kinds(shapes, KIND_STRING, origin), origin);
    if (name_is_among(name, " to_entries "))
        return entries_of(shapes, input, origin);
    const struct shape *members = shape_members(shapes, input);
    if (name_is_among(name, " sort _sort_by unique _unique_by ") ||
        (name_is_among(name, " reverse ") && (input->kinds & KIND_STRING) == 0))
        return shape_array(shapes, members, origin);
    if (name_is_among(name, " _group_by "))
        return shape_array(shapes, shape_array(shapes, members, origin), origin);
    if (name_is_among(name, " max _max_by min _min_by "))
        return shape_union(shapes, members, &shape_null);
    if (!name_is_among(name, " add "))
        return &shape_any;
    struct shape sum = *members;
    sum.kinds |= KIND_NULL;
    sum.schema = bytes_of(NULL, 0);
    return shape_make(shapes, sum);
}
