#include "workflow/shape/shape.h"

#include "proto/value/handle.h"
#include "workflow/definition/read/node.h"

/* About a quarter of a second. */
enum { WORK_MAX = 20 * 1000 * 1000, MEMO_SLOTS = 4096 };

const struct shape shape_never = {.element = &shape_never, .id = 0};
const struct shape shape_any = {
    .kinds = KIND_ANY, .rest = REST_OPEN, .element = &shape_any, .id = 1};
const struct shape shape_null = {.kinds = KIND_NULL, .element = &shape_never, .id = 2};

/* Shapes share their parts, so without a cache a union or a cut can take exponential time. */
struct shape_memo {
    const struct shape *a, *result;
    uint32_t operand; /* the id of the second shape of a union, or ~depth of a cut */
};

bool shapes_charge(struct shapes *shapes, uint64_t work)
{
    shapes->work += work;
    shapes->is_exhausted |= shapes->work > shapes->work_max;
    return !shapes->is_exhausted;
}

void *shapes_alloc(struct shapes *shapes, size_t count, size_t size)
{
    void *memory = shapes->is_exhausted ? NULL : arena_array(shapes->arena, count + 1, size);
    shapes->is_exhausted |= memory == NULL;
    return memory;
}

/* ---- interning ---- */

static uint32_t mix(uint32_t hash, uint32_t word)
{
    hash = (hash ^ word) * 0x9e3779b1U;
    return hash ^ hash >> 15;
}

static uint32_t hash_of(const struct shape *shape)
{
    uint32_t hash = mix(mix(mix(shape->kinds, shape->origin), shape->element->id), shape->rest);
    for (uint32_t i = 0; i < shape->field_count; i++) {
        const struct shape_field *field = &shape->fields[i];
        hash = mix(hash, field->shape->id * 2 + field->is_optional);
        for (size_t k = 0; k < field->name.size && k < 32; k++)
            hash = hash * 31 + field->name.data[k];
    }
    for (uint32_t i = 0; i < shape->position_count; i++)
        hash = mix(hash, shape->positions[i]->id);
    for (size_t k = 0; k < shape->schema.size && k < 64; k++)
        hash = hash * 31 + shape->schema.data[k];
    return mix(hash, (uint32_t)shape->schema.size);
}

static bool is_same(const struct shape *a, const struct shape *b)
{
    if (a->kinds != b->kinds || a->rest != b->rest || a->origin != b->origin ||
        a->is_step_result != b->is_step_result || a->element != b->element ||
        a->field_count != b->field_count || a->position_count != b->position_count ||
        !bytes_equal(a->schema, b->schema))
        return false;
    for (uint32_t i = 0; i < a->field_count; i++)
        if (a->fields[i].shape != b->fields[i].shape ||
            a->fields[i].is_optional != b->fields[i].is_optional ||
            !bytes_equal(a->fields[i].name, b->fields[i].name))
            return false;
    for (uint32_t i = 0; i < a->position_count; i++)
        if (a->positions[i] != b->positions[i])
            return false;
    return true;
}

static const struct shape **slot_find(struct shapes *shapes, const struct shape *shape)
{
    uint32_t at = hash_of(shape) & (shapes->capacity - 1);
    for (; shapes->table[at] != NULL && !is_same(shapes->table[at], shape); shapes->work++)
        at = (at + 1) & (shapes->capacity - 1);
    return &shapes->table[at];
}

static bool table_grow(struct shapes *shapes)
{
    const struct shape **old = shapes->table;
    const uint32_t old_capacity = shapes->capacity;
    const uint32_t capacity = old_capacity == 0 ? 1024 : old_capacity * 4;
    const struct shape **table = shapes_alloc(shapes, capacity, sizeof *table);
    if (table == NULL)
        return false;
    shapes->table = table;
    shapes->capacity = capacity;
    for (uint32_t i = 0; i < old_capacity; i++)
        if (old[i] != NULL)
            *slot_find(shapes, old[i]) = old[i];
    return true;
}

void shapes_init(struct shapes *shapes, struct arena *arena)
{
    *shapes = (struct shapes){.arena = arena, .count = 3, .work_max = WORK_MAX};
    shapes->memo = shapes_alloc(shapes, MEMO_SLOTS, sizeof *shapes->memo);
    if (!table_grow(shapes))
        return;
    *slot_find(shapes, &shape_any) = &shape_any;
    *slot_find(shapes, &shape_null) = &shape_null;
}

static uint32_t larger(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

static const struct shape *intern(struct shapes *shapes, const struct shape *draft)
{
    if (!shapes_charge(shapes, 4 + draft->field_count + draft->position_count) ||
        (shapes->count * 2 > shapes->capacity && !table_grow(shapes)))
        return &shape_any;
    const struct shape **slot = slot_find(shapes, draft);
    if (*slot != NULL)
        return *slot;
    struct shape *shape = shapes_alloc(shapes, 0, sizeof *shape);
    struct shape_field *fields = shapes_alloc(shapes, draft->field_count, sizeof *fields);
    const struct shape **positions = shapes_alloc(shapes, draft->position_count, sizeof *positions);
    if (shapes->is_exhausted)
        return &shape_any;
    /* After an assignment, the analyzer takes the draft's arrays for part of the result. */
    memcpy(shape, draft, sizeof *shape);
    shape->id = shapes->count++;
    shape->fields = fields;
    shape->positions = positions;
    shape->depth = draft->element->depth + 1;
    for (uint32_t i = 0; i < draft->field_count; i++) {
        fields[i] = draft->fields[i];
        shape->depth = larger(shape->depth, fields[i].shape->depth + 1);
    }
    for (uint32_t i = 0; i < draft->position_count; i++) {
        positions[i] = draft->positions[i];
        shape->depth = larger(shape->depth, positions[i]->depth + 1);
    }
    return *slot = shape;
}

static struct shape_memo *memo_slot(struct shapes *shapes, const struct shape *a, uint32_t operand)
{
    return &shapes->memo[mix(mix(1, a->id), operand) % MEMO_SLOTS];
}

/* Replaces everything below a depth with `shape_any`. */
static const struct shape *cut(struct shapes *shapes, const struct shape *shape, uint32_t depth)
{
    if (shape->depth <= depth)
        return shape;
    if (depth == 0 || shapes->is_exhausted)
        return &shape_any;
    struct shape_memo *memo = memo_slot(shapes, shape, ~depth);
    if (memo->a == shape && memo->operand == ~depth)
        return memo->result;
    struct shape_field fields[SHAPE_FIELDS_MAX];
    const struct shape *positions[SHAPE_POSITIONS_MAX];
    struct shape draft = *shape;
    for (uint32_t i = 0; i < shape->field_count; i++) {
        fields[i] = shape->fields[i];
        fields[i].shape = cut(shapes, fields[i].shape, depth - 1);
    }
    for (uint32_t i = 0; i < shape->position_count; i++)
        positions[i] = cut(shapes, shape->positions[i], depth - 1);
    draft.fields = fields;
    draft.positions = positions;
    draft.element = cut(shapes, shape->element, depth - 1);
    const struct shape *result = intern(shapes, &draft);
    *memo = (struct shape_memo){shape, result, ~depth};
    return result;
}

const struct shape *shape_make(struct shapes *shapes, struct shape draft)
{
    if (draft.kinds == 0)
        return &shape_never;
    if ((draft.kinds & KIND_ARRAY) == 0) {
        draft.element = &shape_never;
        draft.position_count = 0;
    }
    if ((draft.kinds & KIND_OBJECT) == 0) {
        draft.rest = REST_CLOSED;
        draft.field_count = 0;
    }
    if (draft.element == NULL)
        draft.element = &shape_any;
    if (draft.field_count > SHAPE_FIELDS_MAX) {
        draft.field_count = SHAPE_FIELDS_MAX;
        draft.rest = REST_OPEN;
    }
    if (draft.position_count > SHAPE_POSITIONS_MAX)
        draft.position_count = SHAPE_POSITIONS_MAX;
    return cut(shapes, intern(shapes, &draft), SHAPE_DEPTH_MAX);
}

/* ---- constructors ---- */

const struct shape *shape_of_kinds(struct shapes *shapes, unsigned kinds, uint32_t origin)
{
    return shape_make(shapes, (struct shape){.kinds = kinds, .rest = REST_OPEN, .origin = origin});
}

const struct shape *shape_array(struct shapes *shapes, const struct shape *element, uint32_t origin)
{
    return shape_make(shapes,
                      (struct shape){.kinds = KIND_ARRAY, .element = element, .origin = origin});
}

const struct shape *shape_tuple(struct shapes *shapes, const struct shape *const *positions,
                                uint32_t count, uint32_t origin)
{
    struct shape draft = {.kinds = KIND_ARRAY,
                          .origin = origin,
                          .positions = positions,
                          .position_count = count,
                          .element = &shape_never};
    for (uint32_t i = 0; i < count; i++) {
        if (positions[i] == &shape_never)
            return &shape_never;
        draft.element = shape_union(shapes, draft.element, positions[i]);
    }
    return shape_make(shapes, draft);
}

unsigned value_shape_kind(struct bytes value)
{
    static const unsigned kinds[] = {
        [VALUE_NULL] = KIND_NULL,       [VALUE_BOOL] = KIND_BOOLEAN, [VALUE_INTEGER] = KIND_NUMBER,
        [VALUE_UNSIGNED] = KIND_NUMBER, [VALUE_FLOAT] = KIND_NUMBER, [VALUE_STRING] = KIND_STRING,
        [VALUE_BINARY] = KIND_BINARY,   [VALUE_ARRAY] = KIND_ARRAY,  [VALUE_MAP] = KIND_OBJECT};
    struct value_handle handle;
    return kinds[value_handle(value, &handle) ? handle.kind : value_kind_of(value)];
}

const struct shape *shape_of_value(struct shapes *shapes, struct bytes value, uint32_t origin)
{
    struct shape draft = {.kinds = value_shape_kind(value), .origin = origin};
    if (value_kind_of(value) == VALUE_HANDLE) /* it can have any members */
        return shape_of_kinds(shapes, draft.kinds, origin);
    if (draft.kinds == KIND_ARRAY) {
        struct node_elements elements = node_elements_of(value);
        const struct shape **positions = shapes_alloc(shapes, elements.left, sizeof *positions);
        uint32_t count = 0;
        for (struct bytes element; positions != NULL && node_element_next(&elements, &element);)
            positions[count++] = shape_of_value(shapes, element, origin);
        return shape_tuple(shapes, positions, count, origin);
    }
    if (draft.kinds == KIND_OBJECT) {
        struct node_pairs pairs = node_pairs_of(value);
        struct shape_field *fields = shapes_alloc(shapes, pairs.left, sizeof *fields);
        for (struct node_pair pair; fields != NULL && node_pair_next(&pairs, &pair);)
            fields[draft.field_count++] =
                (struct shape_field){pair.key, shape_of_value(shapes, pair.value, origin), false};
        draft.fields = fields;
    }
    return shape_make(shapes, draft);
}

/* ---- fields ---- */

const struct shape_field *shape_field_find(const struct shape *shape, struct bytes name)
{
    for (uint32_t i = 0; i < shape->field_count; i++)
        if (bytes_equal(shape->fields[i].name, name))
            return &shape->fields[i];
    return NULL;
}

/* Returns what the objects of a shape have under a name that it does not list. */
static struct shape_field unlisted(const struct shape *shape, struct bytes name)
{
    return (struct shape_field){name, shape->rest == REST_CLOSED ? &shape_never : &shape_any, true};
}

typedef struct shape_field (*field_combiner)(struct shapes *shapes, struct shape_field a,
                                             struct shape_field b);

/* Interns the draft with the combined fields of two shapes: those of `a`, then the rest. */
static const struct shape *fields_combine(struct shapes *shapes, struct shape draft,
                                          const struct shape *a, const struct shape *b,
                                          field_combiner combine)
{
    struct shape_field fields[2 * SHAPE_FIELDS_MAX];
    bool is_paired[SHAPE_FIELDS_MAX] = {false};
    draft.fields = fields;
    draft.field_count = 0;
    for (uint32_t i = 0; i < a->field_count; i++) {
        const struct bytes name = a->fields[i].name;
        const bool is_aligned = i < b->field_count && bytes_equal(b->fields[i].name, name);
        const struct shape_field *other = is_aligned ? &b->fields[i] : shape_field_find(b, name);
        shapes->work += is_aligned ? 0 : b->field_count / 4;
        if (other != NULL)
            is_paired[other - b->fields] = true;
        fields[draft.field_count] =
            combine(shapes, a->fields[i], other != NULL ? *other : unlisted(b, name));
        draft.field_count += fields[draft.field_count].shape != &shape_never;
    }
    for (uint32_t i = 0; i < b->field_count; i++) {
        if (is_paired[i])
            continue;
        fields[draft.field_count] = combine(shapes, unlisted(a, b->fields[i].name), b->fields[i]);
        draft.field_count += fields[draft.field_count].shape != &shape_never;
    }
    return shape_make(shapes, draft);
}

static struct shape_field field_unite(struct shapes *shapes, struct shape_field a,
                                      struct shape_field b)
{
    return (struct shape_field){a.name, shape_union(shapes, a.shape, b.shape),
                                a.is_optional || b.is_optional};
}

static struct shape_field field_overwrite(struct shapes *shapes, struct shape_field a,
                                          struct shape_field b)
{
    return b.is_optional
               ? (struct shape_field){a.name, shape_union(shapes, a.shape, b.shape), a.is_optional}
               : b;
}

static struct shape_field field_refine(struct shapes *shapes, struct shape_field declared,
                                       struct shape_field field)
{
    return (struct shape_field){field.name, shape_refine(shapes, field.shape, declared.shape),
                                field.is_optional && declared.is_optional};
}

const struct shape *shape_field_read(struct shapes *shapes, const struct shape *shape,
                                     struct bytes name)
{
    const struct shape_field *found = shape_field_find(shape, name);
    const struct shape_field field = found != NULL ? *found : unlisted(shape, name);
    shapes->work += shape->field_count / 4;
    return field.is_optional ? shape_union(shapes, field.shape, &shape_null) : field.shape;
}

const struct shape *shape_merge(struct shapes *shapes, const struct shape *a, const struct shape *b,
                                uint32_t origin)
{
    const struct shape draft = {
        .kinds = KIND_OBJECT, .rest = a->rest > b->rest ? a->rest : b->rest, .origin = origin};
    return fields_combine(shapes, draft, a, b, field_overwrite);
}

const struct shape *shape_field_set(struct shapes *shapes, const struct shape *shape,
                                    struct bytes name, const struct shape *value, uint32_t origin)
{
    const struct shape_field field = {name, value, false};
    const struct shape added = {.kinds = KIND_OBJECT, .fields = &field, .field_count = 1};
    return value == &shape_never ? value : shape_merge(shapes, shape, &added, origin);
}

const struct shape *shape_members(struct shapes *shapes, const struct shape *shape)
{
    const struct shape *members = shape->rest == REST_CLOSED ? shape->element : &shape_any;
    for (uint32_t i = 0; i < shape->field_count; i++)
        members = shape_union(shapes, members, shape->fields[i].shape);
    return members;
}

/* ---- set operations ---- */

static const struct shape *unite(struct shapes *shapes, const struct shape *a,
                                 const struct shape *b)
{
    const struct shape *positions[SHAPE_POSITIONS_MAX];
    const struct shape *arrays = (a->kinds & KIND_ARRAY) != 0 ? a : b;
    struct shape draft = {
        .kinds = a->kinds | b->kinds,
        .rest = a->rest > b->rest ? a->rest : b->rest,
        .origin = larger(a->origin, b->origin),
        .is_step_result = a->is_step_result && b->is_step_result,
        .positions = arrays->positions,
        .position_count = arrays->position_count,
        .element = shape_union(shapes, a->element, b->element),
        .schema = bytes_equal(a->schema, b->schema) ? a->schema : bytes_of(NULL, 0),
    };
    /* A fallback with known fields, as in a `catch`, must not hide that a step replaced data. */
    const struct shape *result = a->is_step_result ? a : b, *other = result == a ? b : a;
    if (result->is_step_result && other->rest != REST_OPEN) {
        draft.is_step_result = true;
        draft.origin = result->origin;
    }
    if ((a->kinds & b->kinds & KIND_ARRAY) != 0) {
        if (b->position_count < a->position_count)
            draft.position_count = b->position_count;
        for (uint32_t i = 0; i < draft.position_count; i++)
            positions[i] = shape_union(shapes, a->positions[i], b->positions[i]);
        draft.positions = positions;
    }
    if ((a->kinds & b->kinds & KIND_OBJECT) != 0)
        return fields_combine(shapes, draft, a, b, field_unite);
    const struct shape *objects = (a->kinds & KIND_OBJECT) != 0 ? a : b;
    draft.fields = objects->fields;
    draft.field_count = objects->field_count;
    return shape_make(shapes, draft);
}

const struct shape *shape_union(struct shapes *shapes, const struct shape *a, const struct shape *b)
{
    if (a == b || b == &shape_never)
        return a;
    if (a == &shape_never)
        return b;
    if (a == &shape_any || b == &shape_any || !shapes_charge(shapes, 1))
        return &shape_any;
    if (a->kinds == KIND_NULL || b->kinds == KIND_NULL) { /* the other keeps origin and schema */
        struct shape draft = b->kinds == KIND_NULL ? *a : *b;
        draft.kinds |= KIND_NULL;
        return shape_make(shapes, draft);
    }
    struct shape_memo *memo = memo_slot(shapes, a, b->id);
    if (memo->a != a || memo->operand != b->id) {
        const struct shape *result = unite(shapes, a, b);
        *memo = (struct shape_memo){a, result, b->id};
    }
    return memo->result;
}

const struct shape *shape_only(struct shapes *shapes, const struct shape *shape, unsigned kinds)
{
    struct shape draft = *shape;
    draft.kinds &= kinds;
    return draft.kinds == shape->kinds ? shape : shape_make(shapes, draft);
}

const struct shape *shape_refine(struct shapes *shapes, const struct shape *shape,
                                 const struct shape *declared)
{
    if (shape == &shape_never || declared == &shape_any)
        return shape;
    if (shape == &shape_any || (shape->kinds & declared->kinds) == 0 || !shapes_charge(shapes, 1))
        return declared;
    struct shape draft = *shape;
    draft.kinds &= declared->kinds;
    draft.rest = shape->rest < declared->rest ? shape->rest : declared->rest;
    draft.origin = shape->rest == REST_OPEN ? declared->origin : shape->origin;
    draft.is_step_result = false;
    draft.schema = declared->schema;
    draft.element = shape_refine(shapes, shape->element, declared->element);
    const struct shape *positions[SHAPE_POSITIONS_MAX];
    for (uint32_t i = 0; i < shape->position_count; i++)
        positions[i] = shape_refine(shapes, shape->positions[i], declared->element);
    draft.positions = positions;
    return fields_combine(shapes, draft, declared, shape, field_refine);
}
