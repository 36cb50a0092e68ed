#include "programs/cli/types/variants.h"

#include "programs/cli/types/text.h"
#include "proto/base/array.h"
#include "workflow/definition/read/node.h"

/* A queue of the schemas that can apply to the values of a type. */
struct pass {
    struct reader *reader;
    struct visit {
        struct type type;
        struct bytes schema;
        bool is_condition; /* under `if`, which names members but does not constrain them */
    } *visits;
    size_t count, capacity;
};

static bool allows_values(struct bytes schema)
{
    bool truth;
    return schema.size > 0 && (!value_boolean(schema, &truth) || truth);
}

static void enqueue(struct pass *pass, struct type type, struct bytes schema, bool is_condition)
{
    struct model *model = pass->reader->model;
    if (value_kind_of(schema) != VALUE_MAP || (type.kind != TYPE_RECORD && type.element == NULL))
        return;
    for (size_t i = 0; i < pass->count; i++) {
        const struct visit *other = &pass->visits[i];
        if (other->schema.data == schema.data && other->type.record == type.record &&
            other->type.element == type.element && other->is_condition == is_condition)
            return;
    }
    if (model_allocated(
            model, ARENA_RESERVE(&model->arena, &pass->visits, &pass->capacity, pass->count + 1)))
        pass->visits[pass->count++] = (struct visit){type, schema, is_condition};
}

/* `schema` is empty if the member is only named. */
static void member_add(struct pass *pass, const struct visit *at, struct bytes name,
                       struct bytes schema)
{
    struct model *model = pass->reader->model;
    struct record *record = record_find(model, at->type.record);
    if (record == NULL)
        return; /* after a failure */
    const size_t count = record->field_count;
    struct record_field *field = record_field_get(model, record, name, schema);
    if (field == NULL)
        return;
    field->is_variant |= record->field_count > count;
    const bool declares_type = field->is_variant && schema.size > 0 && !at->is_condition;
    if (declares_type && field->schema.size == 0) {
        const char *suffix = identifier_of(model, name, CASE_PASCAL);
        field->schema = schema;
        field->type =
            schema_type(pass->reader, schema, model_format(model, "%s%s", record->name, suffix));
    } else if (declares_type && !value_equal(field->schema, schema)) {
        field->type = types_unite(model, field->type, schema_type(pass->reader, schema, NULL));
    }
    enqueue(pass, field->type, schema, at->is_condition);
}

static void names_add(struct pass *pass, const struct visit *at, struct bytes list)
{
    struct node_elements names = node_elements_of(list);
    for (struct bytes name; node_element_next(&names, &name) && value_string(name, &name);)
        member_add(pass, at, name, bytes_of(NULL, 0));
}

/* Returns true for the record of an OpenAPI base schema, which does not list its subtypes. */
static bool has_subtypes(const struct reader *reader, const struct visit *at)
{
    if (value_member(at->schema, "discriminator").size == 0 ||
        value_member(at->schema, "oneOf").size > 0 || value_member(at->schema, "anyOf").size > 0)
        return false;
    for (size_t i = 0; i < reader->seen_count; i++)
        if (reader->seen[i].schema == at->schema.data)
            return strcmp(reader->seen[i].name, at->type.record) == 0;
    return false;
}

static void record_visit(struct pass *pass, const struct visit *at)
{
    static const char *const open[] = {"additionalProperties", "patternProperties"};
    static const char *const dependent[] = {"dependentRequired", "dependentSchemas"};
    struct record *record = record_find(pass->reader->model, at->type.record);
    struct node_pairs pairs = node_pairs_of(value_member(at->schema, "properties"));
    struct node_pair pair;
    for (size_t i = 0; i < sizeof open / sizeof open[0] && record != NULL; i++)
        if (allows_values(value_member(at->schema, open[i])))
            record->omitted = open[i];
    if (record != NULL && has_subtypes(pass->reader, at))
        record->omitted = "discriminator";
    while (node_pair_next(&pairs, &pair))
        if (allows_values(pair.value))
            member_add(pass, at, pair.key, pair.value);
    names_add(pass, at, value_member(at->schema, "required"));
    for (size_t i = 0; i < sizeof dependent / sizeof dependent[0]; i++)
        for (pairs = node_pairs_of(value_member(at->schema, dependent[i]));
             node_pair_next(&pairs, &pair);) {
            member_add(pass, at, pair.key, bytes_of(NULL, 0));
            names_add(pass, at, pair.value);
        }
}

/* Enqueues each schema of a list or a map under one of the keywords. */
static void groups_enqueue(struct pass *pass, const struct visit *at, struct type type,
                           const char *keywords)
{
    struct node_pairs all = node_pairs_of(at->schema);
    for (struct node_pair group; node_pair_next(&all, &group);) {
        if (!is_among(group.key, keywords))
            continue;
        struct node_elements list = node_elements_of(group.value);
        struct node_pairs map = node_pairs_of(group.value);
        for (struct node_pair pair;
             node_element_next(&list, &pair.value) || node_pair_next(&map, &pair);)
            enqueue(pass, type, pair.value, at->is_condition);
    }
}

static void schema_visit(struct pass *pass, struct visit at)
{
    if (at.type.kind == TYPE_RECORD) {
        record_visit(pass, &at);
    } else {
        enqueue(pass, *at.type.element, value_member(at.schema, "items"), at.is_condition);
        enqueue(pass, *at.type.element, value_member(at.schema, "additionalProperties"),
                at.is_condition);
        enqueue(pass, *at.type.element, value_member(at.schema, "contains"), true);
        groups_enqueue(pass, &at, *at.type.element, "prefixItems properties patternProperties");
    }
    enqueue(pass, at.type, reference_target(pass->reader, at.schema), at.is_condition);
    groups_enqueue(pass, &at, at.type, "allOf anyOf oneOf dependentSchemas");
    enqueue(pass, at.type, value_member(at.schema, "if"), true);
    enqueue(pass, at.type, value_member(at.schema, "then"), at.is_condition);
    enqueue(pass, at.type, value_member(at.schema, "else"), at.is_condition);
}

void variants_add(struct reader *reader, struct type type)
{
    struct pass pass = {.reader = reader};
    reader->reads_variants = true;
    enqueue(&pass, type, reader->source.schema, false);
    for (size_t i = 0; i < pass.count && reader_visit(reader); i++)
        schema_visit(&pass, pass.visits[i]);
}
