/* The keywords of JSON Schema 2020-12 that pawl knows. To add one, write what it asks for, and a
 * line in the table. */
#include <float.h>
#include <math.h>

#include "proto/reasons/reasons.h"
#include "workflow/expression/data/large.h"
#include "workflow/expression/data/number.h"
#include "workflow/schema/discriminator.h"
#include "workflow/schema/hold.h"

#define KEYWORD(name)                                                                              \
    static bool name(struct hold *hold, const struct question *question, struct datum argument,    \
                     bool *fits_out)
#define DENY(...)   hold_deny(hold, question->way, fits_out, __VA_ARGS__)
#define BRIEF(text) (int)((text).size < 64 ? (text).size : 64), (const char *)(text).data

/* What stands beside a keyword; is_there_out false: nothing. */
static bool beside(struct hold *hold, const struct question *question, const char *name,
                   struct datum *argument_out, bool *is_there_out)
{
    return datum_object_get(hold->work, question->schema, bytes_string(name), argument_out,
                            is_there_out);
}

/* The rule reads the content of values of this kind, and the value has another one. Returns true,
 * unless the value is a large member of this kind. */
static bool rule_skip(struct hold *hold, const struct question *question, enum datum_kind kind)
{
    return datum_apparent_kind(question->value) != kind ||
           work_stop_at(hold->work, question->value);
}

/* Returns true for `true` and `{}`, which need not be applied to each part of a large member. */
static bool accepts_all(struct datum schema)
{
    return schema.kind == DATUM_TRUE || (schema.kind == DATUM_OBJECT && datum_count(schema) == 0);
}

/* ---- any value ---- */

static bool is_whole(struct datum number)
{
    return number.kind != DATUM_FLOAT ||
           (isfinite(number.real) && number.real == trunc(number.real));
}

static bool has_type(struct datum value, struct bytes type)
{
    if (bytes_equal(type, BYTES_LITERAL("integer")))
        return datum_is_number(value) && is_whole(value);
    return bytes_equal(type, bytes_string(datum_type(value)));
}

KEYWORD(type)
{
    const char *is = datum_type(question->value);
    if (argument.kind == DATUM_STRING)
        return has_type(question->value, datum_bytes(argument)) ||
               DENY("must be of type %.*s, and is %s", BRIEF(datum_bytes(argument)), is);
    if (!datum_open(hold->work, argument, &argument))
        return false;
    for (uint32_t i = 0; i < argument.size; i++)
        if (has_type(question->value, datum_bytes(argument.items->at[i])))
            return true;
    return DENY("is %s, which is none of the types that its schema lists", is);
}

KEYWORD(constant)
{
    bool is_equal;
    if (!datum_equal(hold->work, question->value, argument, &is_equal))
        return false;
    return is_equal || DENY("must be the one value that its schema names");
}

KEYWORD(one_of_values)
{
    bool is_equal = false;
    if (!datum_open(hold->work, argument, &argument))
        return false;
    for (uint32_t i = 0; i < argument.size && !is_equal; i++)
        if (!datum_equal(hold->work, question->value, argument.items->at[i], &is_equal))
            return false;
    return is_equal || DENY("must be one of the values that its schema lists");
}

/* ---- numbers ---- */

/* Told with the limit itself. */
static bool compare(struct hold *hold, const struct question *question, struct datum limit,
                    int wanted, bool may_equal, const char *what, bool *fits_out)
{
    if (!datum_is_number(question->value) || !datum_is_number(limit))
        return true;
    const int order = number_compare(question->value, limit);
    if (order == 0 ? may_equal : (order < 0) == (wanted < 0))
        return true;
    return DENY("must be %s %.15g", what, number_real(limit));
}

KEYWORD(minimum)
{
    return compare(hold, question, argument, 1, true, "at least", fits_out);
}

KEYWORD(maximum)
{
    return compare(hold, question, argument, -1, true, "at most", fits_out);
}

KEYWORD(above)
{
    if (argument.kind == DATUM_TRUE)
        argument = schema_argument(question->schema, "minimum");
    return compare(hold, question, argument, 1, false, "more than", fits_out);
}

KEYWORD(below)
{
    if (argument.kind == DATUM_TRUE)
        argument = schema_argument(question->schema, "maximum");
    return compare(hold, question, argument, -1, false, "less than", fits_out);
}

/* 19.99 is a multiple of 0.01 for people, and nearly so in binary. */
static bool is_multiple(struct datum value, struct datum of)
{
    struct datum rest;
    if (value.kind != DATUM_FLOAT && of.kind != DATUM_FLOAT)
        return number_remainder(value, of, &rest) && rest.integer == 0;
    const double times = number_real(value) / number_real(of);
    return fabs(times - nearbyint(times)) <= fabs(times) * 4 * DBL_EPSILON;
}

KEYWORD(multiple)
{
    if (!datum_is_number(question->value) || is_multiple(question->value, argument))
        return true;
    return DENY("must be a multiple of %.15g", number_real(argument));
}

/* ---- how much there is ---- */

/* kind: of the values that have such a count. */
static bool count_compare(struct hold *hold, const struct question *question, struct datum limit,
                          enum datum_kind kind, bool is_least, bool *fits_out)
{
    static const char *const names[] = {
        [DATUM_STRING] = "character", [DATUM_ARRAY] = "element", [DATUM_OBJECT] = "member"};
    uint32_t count;
    if (datum_apparent_kind(question->value) != kind)
        return true;
    if (!datum_length(hold->work, question->value, &count))
        return false;
    const uint64_t wanted = (uint64_t)number_clamp(limit);
    if (is_least ? count >= wanted : count <= wanted)
        return true;
    return DENY("must have at %s %llu %s%s", is_least ? "least" : "most",
                (unsigned long long)wanted, names[kind], wanted == 1 ? "" : "s");
}

KEYWORD(text_least)
{
    return count_compare(hold, question, argument, DATUM_STRING, true, fits_out);
}

KEYWORD(text_most)
{
    return count_compare(hold, question, argument, DATUM_STRING, false, fits_out);
}

KEYWORD(array_least)
{
    return count_compare(hold, question, argument, DATUM_ARRAY, true, fits_out);
}

KEYWORD(array_most)
{
    return count_compare(hold, question, argument, DATUM_ARRAY, false, fits_out);
}

KEYWORD(object_least)
{
    return count_compare(hold, question, argument, DATUM_OBJECT, true, fits_out);
}

KEYWORD(object_most)
{
    return count_compare(hold, question, argument, DATUM_OBJECT, false, fits_out);
}

KEYWORD(pattern)
{
    bool is_met;
    if (question->value.kind != DATUM_STRING)
        return rule_skip(hold, question, DATUM_STRING);
    return hold_meets(hold, argument, question->value, &is_met) &&
           (is_met || DENY("must match '%.*s'", BRIEF(datum_bytes(argument))));
}

/* ---- arrays ---- */

static bool element_hold(struct hold *hold, const struct question *question, uint32_t index,
                         struct datum schema, bool *fits_out)
{
    const struct way next = {question->way, bytes_of(NULL, 0), index};
    struct datum element;
    return datum_array_get(hold->work, question->value, index, &element) &&
           hold_schema(hold, schema, element, &next, fits_out);
}

KEYWORD(first_items)
{
    if (question->value.kind != DATUM_ARRAY)
        return rule_skip(hold, question, DATUM_ARRAY);
    if (!datum_open(hold->work, argument, &argument))
        return false;
    const uint32_t count = datum_count(question->value);
    for (uint32_t i = 0; i < argument.size && i < count && *fits_out; i++)
        if (!element_hold(hold, question, i, argument.items->at[i], fits_out))
            return false;
    return true;
}

/* Those behind prefixItems. */
KEYWORD(items)
{
    struct datum first;
    bool has_first;
    if (question->value.kind != DATUM_ARRAY)
        return accepts_all(argument) || rule_skip(hold, question, DATUM_ARRAY);
    if (!beside(hold, question, "prefixItems", &first, &has_first))
        return false;
    const uint32_t count = datum_count(question->value);
    for (uint32_t i = has_first ? datum_count(first) : 0; i < count && *fits_out; i++)
        if (!element_hold(hold, question, i, argument, fits_out))
            return false;
    return true;
}

static bool limit_get(struct hold *hold, const struct question *question, const char *name,
                      uint64_t otherwise, uint64_t *limit_out)
{
    struct datum limit;
    bool is_there;
    if (!beside(hold, question, name, &limit, &is_there))
        return false;
    *limit_out = is_there ? (uint64_t)number_clamp(limit) : otherwise;
    return true;
}

KEYWORD(contains)
{
    uint64_t least, most, found = 0;
    if (question->value.kind != DATUM_ARRAY)
        return rule_skip(hold, question, DATUM_ARRAY);
    if (!limit_get(hold, question, "minContains", 1, &least) ||
        !limit_get(hold, question, "maxContains", UINT64_MAX, &most))
        return false;
    const uint32_t count = datum_count(question->value);
    for (uint32_t i = 0; i < count; i++) {
        struct datum element;
        bool fits;
        if (!datum_array_get(hold->work, question->value, i, &element) ||
            !hold_quietly(hold, argument, element, question->way, &fits))
            return false;
        found += fits;
    }
    if (found >= least && found <= most)
        return true;
    return DENY("has %llu elements that fit 'contains', %s", (unsigned long long)found,
                found < least ? "too few" : "too many");
}

KEYWORD(unique)
{
    struct datum array;
    if (argument.kind == DATUM_FALSE)
        return true;
    if (question->value.kind != DATUM_ARRAY)
        return rule_skip(hold, question, DATUM_ARRAY);
    if (!datum_open(hold->work, question->value, &array))
        return false;
    const struct datum **sorted =
        work_alloc_charged(hold->work, (array.size + 1u) * sizeof *sorted);
    if (sorted == NULL)
        return false;
    for (uint32_t i = 0; i < array.size; i++)
        sorted[i] = &array.items->at[i];
    if (!datum_sort(hold->work, sorted, array.size))
        return false;
    for (uint32_t i = 1; i < array.size; i++) {
        bool is_equal;
        if (!datum_equal(hold->work, *sorted[i - 1], *sorted[i], &is_equal))
            return false;
        if (is_equal)
            return DENY("must not have two equal elements");
    }
    return true;
}

/* ---- objects ---- */

static bool member_hold(struct hold *hold, const struct question *question, struct datum key,
                        struct datum schema, bool *fits_out)
{
    const struct way next = {question->way, datum_bytes(key), 0};
    struct datum member;
    bool is_there;
    if (!datum_object_get(hold->work, question->value, datum_bytes(key), &member, &is_there))
        return false;
    return !is_there || hold_schema(hold, schema, member, &next, fits_out);
}

KEYWORD(properties)
{
    if (question->value.kind != DATUM_OBJECT)
        return rule_skip(hold, question, DATUM_OBJECT);
    if (!datum_open(hold->work, argument, &argument))
        return false;
    for (uint32_t i = 0; i < argument.size && *fits_out; i++) {
        const struct datum_entry *entry = &argument.entries->at[i];
        if (!member_hold(hold, question, entry->key, entry->value, fits_out))
            return false;
    }
    return true;
}

/* A member against the schemas of all patterns that its name meets; schemas: opened. */
static bool patterned_hold(struct hold *hold, const struct question *question,
                           const struct datum_entry *member, struct datum schemas, bool *fits_out)
{
    const struct way next = {question->way, datum_bytes(member->key), 0};
    for (uint32_t i = 0; i < schemas.size && *fits_out; i++) {
        const struct datum_entry *entry = &schemas.entries->at[i];
        bool is_met;
        if (!hold_meets(hold, entry->key, member->key, &is_met))
            return false;
        if (is_met && !hold_schema(hold, entry->value, member->value, &next, fits_out))
            return false;
    }
    return true;
}

KEYWORD(patterned_properties)
{
    struct datum object;
    if (question->value.kind != DATUM_OBJECT)
        return rule_skip(hold, question, DATUM_OBJECT);
    if (!datum_open(hold->work, argument, &argument) ||
        !datum_open(hold->work, question->value, &object))
        return false;
    for (uint32_t i = 0; i < object.size && *fits_out; i++)
        if (!patterned_hold(hold, question, &object.entries->at[i], argument, fits_out))
            return false;
    return true;
}

/* Named by `properties`, or by a pattern; both as they stand beside, {} for none. */
static bool is_known(struct hold *hold, const struct datum beside_it[2], struct datum name,
                     bool *is_known_out)
{
    struct datum schema;
    if (!datum_object_get(hold->work, beside_it[0], datum_bytes(name), &schema, is_known_out))
        return false;
    for (uint32_t i = 0; i < beside_it[1].size && !*is_known_out; i++)
        if (!hold_meets(hold, beside_it[1].entries->at[i].key, name, is_known_out))
            return false;
    return true;
}

/* Those that the other two do not speak of. */
KEYWORD(other_properties)
{
    static const char *const names[] = {"properties", "patternProperties"};
    struct datum known[2], object;
    if (question->value.kind != DATUM_OBJECT)
        return accepts_all(argument) || rule_skip(hold, question, DATUM_OBJECT);
    for (size_t i = 0; i < 2; i++) {
        bool is_there;
        if (!beside(hold, question, names[i], &known[i], &is_there) ||
            !(is_there ? datum_open(hold->work, known[i], &known[i])
                       : datum_object_new(hold->work, 0, &known[i])))
            return false;
    }
    if (!datum_open(hold->work, question->value, &object))
        return false;
    for (uint32_t i = 0; i < object.size && *fits_out; i++) {
        const struct datum_entry *entry = &object.entries->at[i];
        const struct way next = {question->way, datum_bytes(entry->key), 0};
        bool is_named;
        if (!is_known(hold, known, entry->key, &is_named) ||
            (!is_named && !hold_schema(hold, argument, entry->value, &next, fits_out)))
            return false;
    }
    return true;
}

KEYWORD(names)
{
    struct datum object;
    if (question->value.kind != DATUM_OBJECT)
        return accepts_all(argument) || rule_skip(hold, question, DATUM_OBJECT);
    if (!datum_open(hold->work, question->value, &object))
        return false;
    for (uint32_t i = 0; i < object.size && *fits_out; i++) {
        const struct datum name = object.entries->at[i].key;
        const struct way next = {question->way, datum_bytes(name), 0};
        if (!hold_schema(hold, argument, name, &next, fits_out))
            return false;
    }
    return true;
}

KEYWORD(required)
{
    if (question->value.kind != DATUM_OBJECT)
        return rule_skip(hold, question, DATUM_OBJECT);
    if (!datum_open(hold->work, argument, &argument))
        return false;
    for (uint32_t i = 0; i < argument.size; i++) {
        const struct bytes name = datum_bytes(argument.items->at[i]);
        struct datum member;
        bool is_there;
        if (!datum_object_get(hold->work, question->value, name, &member, &is_there))
            return false;
        if (is_there)
            continue;

        const bool is_done = DENY("must have '%.*s'", BRIEF(name));
        if (hold->diag != NULL)
            hold->mismatch =
                REASON_ADD(hold->work->arena, hold->mismatch, named_text("missing", name));
        return is_done;
    }
    return true;
}

/* What a member calls for: others beside it, or a schema for the whole object. */
static bool dependents(struct hold *hold, const struct question *question, struct datum argument,
                       bool are_schemas, bool *fits_out)
{
    if (question->value.kind != DATUM_OBJECT)
        return rule_skip(hold, question, DATUM_OBJECT);
    if (!datum_open(hold->work, argument, &argument))
        return false;
    for (uint32_t i = 0; i < argument.size && *fits_out; i++) {
        const struct datum_entry *entry = &argument.entries->at[i];
        struct datum member;
        bool is_there;
        if (!datum_object_get(hold->work, question->value, datum_bytes(entry->key), &member,
                              &is_there))
            return false;
        if (is_there && !(are_schemas ? hold_schema(hold, entry->value, question->value,
                                                    question->way, fits_out)
                                      : required(hold, question, entry->value, fits_out)))
            return false;
    }
    return true;
}

KEYWORD(dependent_required)
{
    return dependents(hold, question, argument, false, fits_out);
}

KEYWORD(dependent_schemas)
{
    return dependents(hold, question, argument, true, fits_out);
}

/* ---- schemas of schemas ---- */

KEYWORD(all_of)
{
    if (!datum_open(hold->work, argument, &argument))
        return false;
    for (uint32_t i = 0; i < argument.size && *fits_out; i++)
        if (!hold_schema(hold, argument.items->at[i], question->value, question->way, fits_out))
            return false;
    return true;
}

static bool fitting_count(struct hold *hold, const struct question *question, struct datum schemas,
                          uint32_t enough, uint32_t *count_out)
{
    *count_out = 0;
    if (!datum_open(hold->work, schemas, &schemas))
        return false;
    for (uint32_t i = 0; i < schemas.size && *count_out < enough; i++) {
        bool fits;
        if (!hold_quietly(hold, schemas.items->at[i], question->value, question->way, &fits))
            return false;
        *count_out += fits;
    }
    return true;
}

KEYWORD(any_of)
{
    uint32_t count;
    struct datum branch;
    if (!discriminator_select(hold, question, argument, &branch))
        return false;
    if (branch.kind != DATUM_NULL)
        return hold_schema(hold, branch, question->value, question->way, fits_out);
    return fitting_count(hold, question, argument, 1, &count) &&
           (count > 0 || DENY("must fit one of the schemas of 'anyOf'"));
}

KEYWORD(one_of)
{
    uint32_t count;
    struct datum branch;
    if (!discriminator_select(hold, question, argument, &branch))
        return false;
    if (branch.kind != DATUM_NULL)
        return hold_schema(hold, branch, question->value, question->way, fits_out);
    return fitting_count(hold, question, argument, 2, &count) &&
           (count == 1 || DENY("must fit one of the schemas of 'oneOf' alone, and fits %s",
                               count == 0 ? "none" : "several"));
}

KEYWORD(not_that)
{
    bool fits;
    return hold_quietly(hold, argument, question->value, question->way, &fits) &&
           (!fits || DENY("must not fit the schema of 'not'"));
}

KEYWORD(condition)
{
    struct datum schema;
    bool fits, is_there;
    return hold_quietly(hold, argument, question->value, question->way, &fits) &&
           beside(hold, question, fits ? "then" : "else", &schema, &is_there) &&
           (!is_there || hold_schema(hold, schema, question->value, question->way, fits_out));
}

KEYWORD(elsewhere)
{
    struct datum schema;
    return hold_follow(hold, datum_bytes(argument), &schema) &&
           hold_schema(hold, schema, question->value, question->way, fits_out);
}

/* Sorted by name. NULL: it says nothing about values by itself; others look at it, or people. */
const struct keyword schema_keywords[] = {
    {"$anchor", ARGUMENT_ANCHOR, NULL},
    {"$comment", ARGUMENT_TEXT, NULL},
    {"$defs", ARGUMENT_SCHEMAS_BY_KEY, NULL},
    {"$id", ARGUMENT_TEXT, NULL},
    {"$ref", ARGUMENT_PLACE, elsewhere},
    {"$schema", ARGUMENT_TEXT, NULL},
    {"additionalProperties", ARGUMENT_SCHEMA, other_properties},
    {"allOf", ARGUMENT_SCHEMAS, all_of},
    {"anyOf", ARGUMENT_SCHEMAS, any_of},
    {"components", ARGUMENT_SCHEMA, NULL},
    {"const", ARGUMENT_ANY, constant},
    {"contains", ARGUMENT_SCHEMA, contains},
    {"contentEncoding", ARGUMENT_TEXT, NULL},
    {"contentMediaType", ARGUMENT_TEXT, NULL},
    {"contentSchema", ARGUMENT_SCHEMA, NULL},
    {"default", ARGUMENT_ANY, NULL},
    {"definitions", ARGUMENT_SCHEMAS_BY_KEY, NULL},
    {"dependentRequired", ARGUMENT_TEXTS_BY_KEY, dependent_required},
    {"dependentSchemas", ARGUMENT_SCHEMAS_BY_KEY, dependent_schemas},
    {"deprecated", ARGUMENT_BOOL, NULL},
    {"description", ARGUMENT_TEXT, NULL},
    {"discriminator", ARGUMENT_ANY, NULL},
    {"else", ARGUMENT_SCHEMA, NULL},
    {"enum", ARGUMENT_VALUES, one_of_values},
    {"example", ARGUMENT_ANY, NULL},
    {"examples", ARGUMENT_VALUES, NULL},
    {"exclusiveMaximum", ARGUMENT_BOUND, below},
    {"exclusiveMinimum", ARGUMENT_BOUND, above},
    {"externalDocs", ARGUMENT_ANY, NULL},
    {"format", ARGUMENT_TEXT, NULL},
    {"ge", ARGUMENT_NUMBER, minimum},
    {"gt", ARGUMENT_NUMBER, above},
    {"if", ARGUMENT_SCHEMA, condition},
    {"items", ARGUMENT_SCHEMA, items},
    {"le", ARGUMENT_NUMBER, maximum},
    {"lt", ARGUMENT_NUMBER, below},
    {"maxContains", ARGUMENT_COUNT, NULL},
    {"maxItems", ARGUMENT_COUNT, array_most},
    {"maxLength", ARGUMENT_COUNT, text_most},
    {"maxProperties", ARGUMENT_COUNT, object_most},
    {"maximum", ARGUMENT_NUMBER, maximum},
    {"minContains", ARGUMENT_COUNT, NULL},
    {"minItems", ARGUMENT_COUNT, array_least},
    {"minLength", ARGUMENT_COUNT, text_least},
    {"minProperties", ARGUMENT_COUNT, object_least},
    {"minimum", ARGUMENT_NUMBER, minimum},
    {"multipleOf", ARGUMENT_POSITIVE, multiple},
    {"multiple_of", ARGUMENT_POSITIVE, multiple},
    {"not", ARGUMENT_SCHEMA, not_that},
    {"nullable", ARGUMENT_BOOL, NULL},
    {"oneOf", ARGUMENT_SCHEMAS, one_of},
    {"pattern", ARGUMENT_PATTERN, pattern},
    {"patternProperties", ARGUMENT_SCHEMAS_BY_PATTERN, patterned_properties},
    {"prefixItems", ARGUMENT_SCHEMAS, first_items},
    {"properties", ARGUMENT_SCHEMAS_BY_KEY, properties},
    {"propertyNames", ARGUMENT_SCHEMA, names},
    {"readOnly", ARGUMENT_BOOL, NULL},
    {"required", ARGUMENT_TEXTS, required},
    {"schemas", ARGUMENT_SCHEMAS_BY_KEY, NULL},
    {"then", ARGUMENT_SCHEMA, NULL},
    {"title", ARGUMENT_TEXT, NULL},
    {"type", ARGUMENT_TYPES, type},
    {"uniqueItems", ARGUMENT_BOOL, unique},
    {"writeOnly", ARGUMENT_BOOL, NULL},
    {"xml", ARGUMENT_ANY, NULL},
};
const size_t schema_keyword_count = sizeof schema_keywords / sizeof schema_keywords[0];
