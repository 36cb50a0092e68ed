#include "programs/cli/types/schema.h"

#include <assert.h>
#include <ctype.h>
#include <stdlib.h>

#include "programs/cli/types/text.h"
#include "proto/base/array.h"
#include "workflow/definition/read/node.h"
#include "workflow/schema/dialect.h"

enum { DEPTH_MAX = 256, VISITS_MAX = 1000000, PARTS_MAX = 64 };

/* Names that the generated code of some language uses. A record with one gets a suffix. */
static const char reserved[] =
    "Any Boolean Definition Double False JsonCreator JsonFormat JsonIgnoreProperties "
    "JsonInclude JsonProperty JsonShape List "
    "Literal Long Map None NotRequired Nullable Object Record StepType String True TypedDict Void";

/* The schemas since the enclosing record. A cycle among them has no named type. */
struct trail {
    const uint8_t *schema;
    const struct trail *outer;
};

/* A schema and those that it includes with `$ref` and `allOf`. A value fits all of them. */
struct parts {
    struct bytes part[PARTS_MAX];
    size_t count;
};

static struct type type_read(struct reader *reader, struct bytes schema, const char *name,
                             const struct trail *outer);

static bool is_text(struct bytes value, struct bytes wanted)
{
    struct bytes text;
    return value_string(value, &text) && bytes_equal(text, wanted);
}

/* Whether `value` is the string, or an array that contains it. */
static bool has_text(struct bytes value, struct bytes wanted)
{
    struct node_elements elements = node_elements_of(value);
    struct bytes element;
    while (node_element_next(&elements, &element))
        if (is_text(element, wanted))
            return true;
    return is_text(value, wanted);
}

/* ---- references ---- */

/* Decodes a segment of a JSON pointer in a URI fragment, in place. */
static struct bytes segment_decode(char *text, size_t size)
{
    size_t decoded = 0, unescaped = 0;
    for (size_t i = 0; i < size; i++) {
        const bool is_encoded = text[i] == '%' && i + 2 < size && isxdigit((uint8_t)text[i + 1]) &&
                                isxdigit((uint8_t)text[i + 2]);
        if (is_encoded) {
            const char digits[] = {text[i + 1], text[i + 2], '\0'};
            i += 2;
            text[i] = (char)strtoul(digits, NULL, 16);
        }
        text[decoded++] = text[i];
    }
    for (size_t i = 0; i < decoded; i++) {
        if (text[i] == '~' && i + 1 < decoded && (text[i + 1] == '0' || text[i + 1] == '1')) {
            i++;
            text[i] = text[i] == '0' ? '~' : '/';
        }
        text[unescaped++] = text[i];
    }
    return bytes_of(text, unescaped);
}

static struct bytes child_at(struct bytes parent, struct bytes key)
{
    struct node_elements elements = node_elements_of(parent);
    struct bytes element;
    size_t index = 0;
    if (value_kind_of(parent) != VALUE_ARRAY)
        return value_map_part(parent, key);
    for (size_t i = 0; i < key.size; i++)
        index = index * 10 + (size_t)(key.data[i] - '0');
    while (node_element_next(&elements, &element))
        if (index-- == 0)
            return element;
    return bytes_of(NULL, 0);
}

/* Returns the target of the schema's `$ref`, or nothing. `key_out` is its last segment. */
static struct bytes reference_follow(struct reader *reader, struct bytes schema,
                                     struct bytes *key_out)
{
    const struct bytes pointer = value_map_string(schema, BYTES_LITERAL("$ref"));
    char *text = pointer.size > 0 ? arena_string(&reader->model->arena, pointer) : NULL;
    struct bytes target = reader->source.schema;
    if (pointer.size == 0 || !model_allocated(reader->model, text != NULL))
        return bytes_of(NULL, 0);
    assert(text != NULL);
    *key_out = schema_anchor_of(pointer);
    if (key_out->size > 0)
        return schema_anchor_find(target, *key_out, &(size_t){0});
    for (size_t start = 2, end = 2; end <= pointer.size; end++)
        if (end == pointer.size || pointer.data[end] == '/') {
            *key_out = segment_decode(text + start, end - start);
            target = child_at(target, *key_out);
            start = end + 1;
        }
    return target;
}

struct bytes reference_target(struct reader *reader, struct bytes schema)
{
    struct bytes key;
    return reference_follow(reader, schema, &key);
}

/* Follows schemas that only stand for another one. A definition under `$defs` has its own name. */
static struct bytes alias_follow(struct reader *reader, struct bytes schema, const char **name)
{
    for (size_t i = 0; i < PARTS_MAX && value_member(schema, "properties").size == 0; i++) {
        struct node_elements included = node_elements_of(value_member(schema, "allOf"));
        struct bytes key = {NULL, 0};
        struct bytes target = reference_follow(reader, schema, &key);
        if (included.left + (target.size > 0) != 1 || value_member(schema, "required").size > 0)
            break;
        (void)node_element_next(&included, &target);
        if (key.size > 0 && utf8_is_valid(key) && *name != NULL)
            *name = model_format(reader->model, "%s%s", reader->source.name,
                                 identifier_of(reader->model, key, CASE_PASCAL));
        schema = target;
    }
    return schema;
}

static void parts_collect(struct reader *reader, struct bytes schema, struct parts *parts)
{
    struct node_elements included = node_elements_of(value_member(schema, "allOf"));
    struct bytes part, key;
    for (size_t i = 0; i < parts->count; i++)
        if (parts->part[i].data == schema.data)
            return;
    if (parts->count == PARTS_MAX)
        model_fail(reader->model, PAWL_E_LIMIT, "%s combines more than %d schemas with allOf",
                   reader->source.origin, PARTS_MAX);
    if (schema.size == 0 || parts->count == PARTS_MAX)
        return;
    parts->part[parts->count++] = schema;
    parts_collect(reader, reference_follow(reader, schema, &key), parts);
    while (node_element_next(&included, &part))
        parts_collect(reader, part, parts);
}

static struct bytes keyword(const struct parts *parts, const char *key)
{
    struct bytes value = {NULL, 0};
    for (size_t i = 0; i < parts->count && value.size == 0; i++)
        value = value_member(parts->part[i], key);
    return value;
}

/* ---- null ---- */

/* Among schemas that all apply, the greatest decides. */
enum nullness { NULL_POSSIBLE, NULL_BY_NULLABLE, NULL_REJECTED };

/* Reads at most `*budget` schemas, because references can form cycles. */
static enum nullness nullness_of(struct reader *reader, struct bytes schema, size_t *budget)
{
    const struct bytes types = value_member(schema, "type"), any_of = value_member(schema, "anyOf");
    struct node_elements included = node_elements_of(value_member(schema, "allOf"));
    struct node_elements branches =
        node_elements_of(any_of.size > 0 ? any_of : value_member(schema, "oneOf"));
    if (schema.size == 0 || *budget == 0)
        return NULL_POSSIBLE;
    --*budget;
    if (value_map_is_true(schema, BYTES_LITERAL("nullable")))
        return NULL_BY_NULLABLE;
    if (types.size > 0 && !has_text(types, BYTES_LITERAL("null")))
        return NULL_REJECTED;
    enum nullness all = nullness_of(reader, reference_target(reader, schema), budget);
    for (struct bytes part; node_element_next(&included, &part);) {
        const enum nullness next = nullness_of(reader, part, budget);
        all = next > all ? next : all;
    }
    bool has_branch = branches.left == 0;
    for (struct bytes branch; !has_branch && node_element_next(&branches, &branch);)
        has_branch = nullness_of(reader, branch, budget) != NULL_REJECTED;
    return has_branch ? all : NULL_REJECTED;
}

/* ---- records ---- */

static struct bytes description_of(struct bytes schema, bool may_use_title)
{
    struct bytes text = value_map_string(schema, BYTES_LITERAL("description"));
    if (comment_is_blank(text) && may_use_title)
        text = value_map_string(schema, BYTES_LITERAL("title"));
    return comment_is_blank(text) ? bytes_of(NULL, 0) : text;
}

static bool types_equal(const struct type *a, const struct type *b)
{
    if (a->kind != b->kind || a->is_nullable != b->is_nullable ||
        a->choice_count != b->choice_count)
        return false;
    for (size_t i = 0; i < a->choice_count; i++)
        if (!bytes_equal(a->choices[i], b->choices[i]))
            return false;
    if (a->kind == TYPE_RECORD)
        return strcmp(a->record, b->record) == 0;
    return a->element == NULL || types_equal(a->element, b->element);
}

static struct record_field *field_find(const struct record *record, struct bytes name)
{
    for (size_t i = 0; i < record->field_count; i++)
        if (bytes_equal(record->fields[i].name, name))
            return &record->fields[i];
    return NULL;
}

static bool records_equal(const struct record *a, const struct record *b)
{
    for (size_t i = 0; i < a->field_count; i++) {
        const struct record_field *field = &a->fields[i], *other = field_find(b, field->name);
        if (other == NULL || other->is_required != field->is_required ||
            !types_equal(&field->type, &other->type))
            return false;
    }
    return a->field_count == b->field_count;
}

struct record *record_find(const struct model *model, const char *name)
{
    for (size_t i = 0; i < model->record_count; i++)
        if (strcmp(model->records[i].name, name) == 0)
            return &model->records[i];
    return NULL;
}

/* Returns the name under which the record is declared: `wanted` if an equal record has that. */
static const char *record_add(struct model *model, const struct record *record, const char *wanted)
{
    const struct record *other = record_find(model, wanted);
    if (other != NULL && records_equal(other, record)) {
        for (size_t i = 0; i < other->field_count; i++)
            other->fields[i].rejects_null &=
                field_find(record, other->fields[i].name)->rejects_null;
        return wanted;
    }
    other = record_find(model, record->name);
    if (other != NULL)
        model_fail(model, PAWL_E_INVALID,
                   "two different objects would be named %s, in %s and in %s; give them "
                   "different titles",
                   record->name, other->origin, record->origin);
    else if (model_allocated(model,
                             ARENA_RESERVE(&model->arena, &model->records, &model->record_capacity,
                                           model->record_count + 1)))
        model->records[model->record_count++] = *record;
    return record->name;
}

struct record_field *record_field_get(struct model *model, struct record *record, struct bytes name,
                                      struct bytes schema)
{
    struct record_field *field = field_find(record, name);
    if (field == NULL &&
        model_allocated(model, ARENA_RESERVE(&model->arena, &record->fields,
                                             &record->field_capacity, record->field_count + 1))) {
        field = &record->fields[record->field_count++];
        *field = (struct record_field){.name = name, .description = description_of(schema, true)};
    }
    return field;
}

/* Returns NULL after a failure. The first schema that gives the field a type decides. */
static struct record_field *field_add(struct reader *reader, struct record *record,
                                      struct bytes name, struct bytes schema)
{
    struct model *model = reader->model;
    struct record_field *field = record_field_get(model, record, name, schema);
    if (field == NULL)
        return NULL;
    field->rejects_null |= nullness_of(reader, schema, &(size_t){DEPTH_MAX}) == NULL_REJECTED;
    if (field->type.kind == TYPE_ANY) {
        const char *suffix = identifier_of(model, name, CASE_PASCAL);
        field->type =
            type_read(reader, schema, model_format(model, "%s%s", record->name, suffix), NULL);
    }
    return field;
}

static void fields_read(struct reader *reader, const struct parts *parts, struct record *record)
{
    for (size_t i = 0; i < parts->count; i++) {
        struct node_pairs pairs = node_pairs_of(value_member(parts->part[i], "properties"));
        struct node_pair pair;
        while (node_pair_next(&pairs, &pair))
            (void)field_add(reader, record, pair.key, pair.value);
    }
    for (size_t i = 0; i < parts->count; i++) {
        struct node_elements required = node_elements_of(value_member(parts->part[i], "required"));
        struct bytes element, name;
        while (node_element_next(&required, &element) && value_string(element, &name)) {
            struct record_field *field = field_add(reader, record, name, bytes_of(NULL, 0));
            if (field != NULL)
                field->is_required = true;
        }
    }
}

static struct type record_read(struct reader *reader, const struct parts *parts, const char *name)
{
    struct model *model = reader->model;
    const struct bytes schema = parts->part[0];
    const struct bytes title = value_map_string(schema, BYTES_LITERAL("title"));
    const size_t index = reader->seen_count;
    const bool is_forward = reader->reads_variants && reader->open_records == 0;
    for (size_t i = 0; i < index; i++)
        if (reader->seen[i].schema == schema.data)
            return (struct type){.kind = TYPE_RECORD,
                                 .record = reader->seen[i].name,
                                 .is_forward = is_forward || !reader->seen[i].is_complete};
    if (reader->source.uses_titles && !comment_is_blank(title))
        name = identifier_of(model, title, CASE_PASCAL);
    if (is_among(bytes_string(name), reserved))
        name = model_format(model, "%sValue", name);
    const char *wanted = name;
    for (size_t rank = 2;
         reader->reads_variants && record_find(model, name) != NULL && model->error == PAWL_OK;
         rank++)
        name = model_format(model, "%s%zu", wanted, rank);
    if (!model_allocated(
            model, ARENA_RESERVE(&model->arena, &reader->seen, &reader->seen_capacity, index + 1)))
        return (struct type){.kind = TYPE_ANY};
    reader->seen[reader->seen_count++] = (struct seen){schema.data, name, false};
    struct record record = {.name = name,
                            .origin = reader->source.origin,
                            .description = description_of(schema, false)};
    reader->open_records++;
    fields_read(reader, parts, &record);
    reader->open_records--;
    name = record_add(model, &record, wanted);
    reader->seen[index] = (struct seen){schema.data, name, true};
    return (struct type){.kind = TYPE_RECORD, .record = name, .is_forward = is_forward};
}

/* ---- unions ---- */

static void choice_add(struct model *model, struct type *type, struct bytes choice)
{
    for (size_t i = 0; i < type->choice_count; i++)
        if (bytes_equal(type->choices[i], choice))
            return;
    if (model_allocated(model, ARENA_RESERVE(&model->arena, &type->choices, &type->choice_capacity,
                                             type->choice_count + 1)))
        type->choices[type->choice_count++] = choice;
}

static bool is_numeric(enum type_kind kind)
{
    return kind == TYPE_INTEGER || kind == TYPE_NUMBER;
}

/* Widens `all` by a member. A union starts as TYPE_NULL, and is_nullable once it has seen null. */
static void union_add(struct model *model, struct type *all, struct type next)
{
    const bool is_nullable = all->is_nullable || next.is_nullable || next.kind == TYPE_NULL;
    if (all->kind == TYPE_NULL)
        *all = next;
    else if (is_numeric(all->kind) && is_numeric(next.kind))
        all->kind = all->kind == next.kind ? next.kind : TYPE_NUMBER;
    else if (all->kind == TYPE_STRING && next.kind == TYPE_STRING) {
        if (next.choice_count == 0)
            all->choice_count = 0;
        for (size_t i = 0; i < next.choice_count && all->choice_count > 0; i++)
            choice_add(model, all, next.choices[i]);
    } else if (next.kind != TYPE_NULL && (all->kind != TYPE_BOOLEAN || next.kind != TYPE_BOOLEAN))
        *all = (struct type){.kind = TYPE_ANY};
    all->is_nullable = is_nullable;
}

struct type types_unite(struct model *model, struct type a, struct type b)
{
    a.is_nullable |= a.kind == TYPE_NULL;
    union_add(model, &a, b);
    a.is_nullable &= a.kind != TYPE_ANY && a.kind != TYPE_NULL;
    return a;
}

static struct type constant_type(struct model *model, struct bytes value)
{
    static const enum type_kind kinds[VALUE_MAP + 1] = {[VALUE_NULL] = TYPE_NULL,
                                                        [VALUE_BOOL] = TYPE_BOOLEAN,
                                                        [VALUE_INTEGER] = TYPE_INTEGER,
                                                        [VALUE_FLOAT] = TYPE_NUMBER,
                                                        [VALUE_STRING] = TYPE_STRING};
    struct type type = {.kind = kinds[value_kind_of(value)]};
    struct bytes text;
    if (value_string(value, &text))
        choice_add(model, &type, text);
    return type;
}

static struct type enum_read(struct model *model, struct bytes values)
{
    struct node_elements elements = node_elements_of(values);
    struct type all = {.kind = TYPE_NULL};
    struct bytes value;
    while (node_element_next(&elements, &value))
        union_add(model, &all, constant_type(model, value));
    return all;
}

/* Only a union with one member besides null can be a record. */
static struct type branches_read(struct reader *reader, struct bytes branches, const char *name,
                                 const struct trail *trail)
{
    struct node_elements elements = node_elements_of(branches);
    struct type all = {.kind = TYPE_NULL};
    struct bytes branch, last = {NULL, 0};
    size_t count = 0;
    while (node_element_next(&elements, &branch)) {
        const struct type type = type_read(reader, branch, NULL, trail);
        union_add(reader->model, &all, type);
        if (type.kind != TYPE_NULL) {
            last = branch;
            count++;
        }
    }
    if (count != 1 || name == NULL)
        return all;
    struct type only = type_read(reader, last, name, trail);
    only.is_nullable = only.is_nullable || all.is_nullable;
    return only;
}

/* ---- types ---- */

static struct type container_read(struct reader *reader, enum type_kind kind, struct bytes schema,
                                  const char *name, const struct trail *trail)
{
    struct model *model = reader->model;
    struct type *element = ARENA_NEW(&model->arena, struct type);
    if (!model_allocated(model, element != NULL))
        return (struct type){.kind = TYPE_ANY};
    *element = type_read(reader, schema, model_format(model, "%sItem", name), trail);
    return (struct type){.kind = kind, .element = element};
}

/* The kinds that `type` allows, as one kind. */
static struct type kinds_read(struct model *model, struct bytes types)
{
    static const char *const names[] = {[TYPE_NULL] = "null",       [TYPE_BOOLEAN] = "boolean",
                                        [TYPE_INTEGER] = "integer", [TYPE_NUMBER] = "number",
                                        [TYPE_STRING] = "string",   [TYPE_ARRAY] = "array",
                                        [TYPE_MAP] = "object"};
    struct type all = {.kind = TYPE_NULL};
    for (enum type_kind kind = TYPE_NULL; kind <= TYPE_MAP; kind++)
        if (has_text(types, bytes_string(names[kind])))
            union_add(model, &all, (struct type){.kind = kind});
    return all;
}

static struct type parts_read(struct reader *reader, const struct parts *parts, const char *name,
                              const struct trail *trail)
{
    const struct bytes none = {NULL, 0}, types = keyword(parts, "type");
    const bool has_fields = node_pairs_of(keyword(parts, "properties")).left > 0;
    if (keyword(parts, "const").size > 0)
        return constant_type(reader->model, keyword(parts, "const"));
    if (keyword(parts, "enum").size > 0)
        return enum_read(reader->model, keyword(parts, "enum"));
    if (types.size == 0 && !has_fields) {
        const struct bytes any_of = keyword(parts, "anyOf");
        const struct bytes branches = any_of.size > 0 ? any_of : keyword(parts, "oneOf");
        return branches.size > 0 ? branches_read(reader, branches, name, trail)
                                 : (struct type){.kind = TYPE_ANY};
    }
    const struct type kinds =
        types.size > 0 ? kinds_read(reader->model, types) : (struct type){.kind = TYPE_MAP};
    struct type type;
    if (kinds.kind != TYPE_ARRAY && kinds.kind != TYPE_MAP)
        return kinds;
    if (name == NULL)
        return (struct type){.kind = TYPE_ANY};
    if (kinds.kind == TYPE_ARRAY) {
        const bool is_tuple = keyword(parts, "prefixItems").size > 0;
        type = container_read(reader, TYPE_ARRAY, is_tuple ? none : keyword(parts, "items"), name,
                              trail);
    } else if (has_fields) {
        type = record_read(reader, parts, name);
    } else {
        const bool is_mixed = keyword(parts, "patternProperties").size > 0;
        type =
            container_read(reader, TYPE_MAP,
                           is_mixed ? none : keyword(parts, "additionalProperties"), name, trail);
    }
    type.is_nullable = kinds.is_nullable;
    return type;
}

bool reader_visit(struct reader *reader)
{
    if (reader->depth == DEPTH_MAX || ++reader->visits > VISITS_MAX)
        model_fail(reader->model, PAWL_E_LIMIT, "%s is too deeply nested or too large for types",
                   reader->source.origin);
    return reader->model->error == PAWL_OK;
}

/* Without a `name`, an array or an object is TYPE_ANY, and no record is added. */
static struct type type_read(struct reader *reader, struct bytes schema, const char *name,
                             const struct trail *outer)
{
    struct type type = {.kind = TYPE_ANY};
    struct parts parts = {.count = 0};
    if (!reader_visit(reader))
        return type;
    const bool is_nullable = nullness_of(reader, schema, &(size_t){DEPTH_MAX}) == NULL_BY_NULLABLE;
    schema = alias_follow(reader, schema, &name);
    const struct trail trail = {schema.data, outer};
    for (; outer != NULL; outer = outer->outer)
        if (outer->schema == schema.data)
            return type;
    parts_collect(reader, schema, &parts);
    reader->depth++;
    type = parts_read(reader, &parts, name, &trail);
    reader->depth--;
    type.is_nullable =
        (type.is_nullable || is_nullable) && type.kind != TYPE_ANY && type.kind != TYPE_NULL;
    return type;
}

struct type schema_type(struct reader *reader, struct bytes schema, const char *name)
{
    return type_read(reader, schema, name, NULL);
}
