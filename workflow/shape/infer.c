#include "workflow/shape/infer.h"

#include <stdio.h>

#include "workflow/definition/read/node.h"
#include "workflow/expression/syntax/compile.h"
#include "workflow/shape/known.h"
#include "workflow/shape/operations.h"
#include "workflow/shape/reads.h"

struct binding {
    const struct shape *shape;
    const struct binding *outer;
};

struct interpreter {
    struct inference with;
    const struct binding *bindings;
    struct ancestry *ancestry;
    uint32_t call_depth;
    uint32_t absence_expected; /* under `//` or a test for null */
    uint32_t failure_expected; /* under `try` or `?` */
    bool tests_kinds;          /* it has called `type`, so a branch may be for another kind */
};

/* Returns the shape of all outputs of a node. The parser limits the depth. */
static const struct shape *infer(struct interpreter *self, const struct node *node,
                                 const struct shape *input);

static bool is_named(struct bytes name, const char *text)
{
    return bytes_equal(name, bytes_string(text));
}

static bool is_string(const struct node *node)
{
    return node->kind == NODE_CONSTANT && node->constant.kind == DATUM_STRING;
}

static bool is_null(const struct node *node)
{
    return node->kind == NODE_CONSTANT && node->constant.kind == DATUM_NULL;
}

static bool calls_builtin(const struct node *node, const char *name)
{
    return node->kind == NODE_CALL && node->hops == HOPS_TO_ROOT &&
           is_named(node->function->name, name);
}

static const struct shape *of_kinds(struct interpreter *self, unsigned kinds)
{
    return shape_of_kinds(self->with.shapes, kinds, self->with.origin);
}

static const struct shape *either(struct interpreter *self, const struct shape *a,
                                  const struct shape *b)
{
    return shape_union(self->with.shapes, a, b);
}

/* Returns true if the node has an output whenever it does not fail. */
static bool always_yields(const struct node *node)
{
    if (node->is_plain || node->kind == NODE_ARRAY || calls_builtin(node, "_modify"))
        return true;
    if (node->kind == NODE_ALTERNATIVE || calls_builtin(node, "_assign") ||
        calls_builtin(node, "_assign_alternative"))
        return always_yields(node->child[1]);
    if (node->kind == NODE_COMMA)
        return always_yields(node->child[node->count - 1]);
    if (node->kind == NODE_LIMIT)
        return node->child[0]->kind == NODE_CONSTANT &&
               node->child[0]->constant.kind == DATUM_INTEGER &&
               node->child[0]->constant.integer > 0 && always_yields(node->child[1]);
    static const bool follows_children[NODE_KINDS] = {
        [NODE_INDEX] = true,  [NODE_SLICE] = true, [NODE_PIPE] = true,   [NODE_OPERATE] = true,
        [NODE_NEGATE] = true, [NODE_AND] = true,   [NODE_OR] = true,     [NODE_IF] = true,
        [NODE_TRY] = true,    [NODE_BIND] = true,  [NODE_OBJECT] = true, [NODE_TEXT] = true,
        [NODE_NATIVE] = true};
    bool yields = follows_children[node->kind] && !node->is_optional;
    for (uint32_t i = 0; i < node->count && yields; i++)
        yields = always_yields(node->child[i]);
    return yields;
}

/* ---- misuses ---- */

void access_path_add_field(char path[ACCESS_PATH_BYTES], struct bytes name)
{
    bool is_identifier = name.size > 0;
    for (size_t i = 0; i < name.size; i++) {
        const uint8_t c = name.data[i], lower = c | 0x20;
        is_identifier &=
            (lower >= 'a' && lower <= 'z') || c == '_' || (i > 0 && c >= '0' && c <= '9');
    }
    const size_t size = strlen(path);
    const char *quote = is_identifier ? "" : "\"";
    if (size + 4 >= ACCESS_PATH_BYTES)
        return;
    name = utf8_cut(name, ACCESS_PATH_BYTES - size - 4);
    snprintf(path + size, ACCESS_PATH_BYTES - size, ".%s%.*s%s", quote, TEXT_OF(name), quote);
}

void access_path_add_position(char path[ACCESS_PATH_BYTES], int64_t position)
{
    const size_t size = strlen(path);
    snprintf(path + size, ACCESS_PATH_BYTES - size, "%s[%lld]", size == 0 ? "." : "",
             (long long)position);
}

bool access_path_write(const struct node *node, char path[ACCESS_PATH_BYTES])
{
    if (node->kind == NODE_SLOT || node->kind == NODE_VARIABLE)
        return snprintf(path, ACCESS_PATH_BYTES, "$%.*s", TEXT_OF(utf8_cut(node->name, 60))) > 0;
    if (node->kind == NODE_ITERATE) {
        const size_t size = strlen(path);
        return snprintf(path + size, ACCESS_PATH_BYTES - size, size == 0 ? ".[]" : "[]") > 0;
    }
    if (node->kind == NODE_PIPE && node->count == 2 && node->child[1]->kind == NODE_ITERATE)
        return access_path_write(node->child[0], path) && access_path_write(node->child[1], path);
    if (node->kind != NODE_INDEX || node->child[0]->kind != NODE_CONSTANT ||
        !access_path_write(node->child[1], path))
        return node->kind == NODE_IDENTITY;
    const struct datum key = node->child[0]->constant;
    if (key.kind == DATUM_STRING)
        access_path_add_field(path, datum_bytes(key));
    else if (key.kind == DATUM_INTEGER)
        access_path_add_position(path, key.integer);
    return key.kind == DATUM_STRING || key.kind == DATUM_INTEGER;
}

/* `source` is the node that yields the misuse's target, or NULL. */
static void report(const struct interpreter *self, struct misuse misuse, const struct node *source)
{
    if (self->with.report == NULL || self->failure_expected > 0 ||
        (self->tests_kinds && misuse.kind != MISUSE_UNLISTED_FIELD))
        return;
    if (source != NULL && !access_path_write(source, misuse.path))
        misuse.path[0] = '\0';
    self->with.report(self->with.user, &misuse);
}

/* Continues after an operation that always fails. An operand that is only null comes from a missing
 * field, which has its own warning. */
static const struct shape *failure(const struct interpreter *self, struct misuse misuse,
                                   const struct node *source)
{
    if (misuse.target->kinds != KIND_NULL &&
        (misuse.other == NULL || misuse.other->kinds != KIND_NULL))
        report(self, misuse, source);
    return self->failure_expected > 0 ? &shape_never : &shape_any;
}

static bool is_guarded(const struct guards *guards, struct bytes name)
{
    for (uint32_t i = 0; i < guards->count; i++)
        if (bytes_equal(guards->name[i], name))
            return true;
    return guards->count == GUARDS_MAX;
}

static void guard_add(struct guards *guards, struct bytes name)
{
    if (!is_guarded(guards, name))
        guards->name[guards->count++] = name;
}

/* ---- paths ---- */

static void read_note(const struct interpreter *self, const struct node *key,
                      const struct node *source, const struct shape *target,
                      const struct shape *value)
{
    if (self->with.read == NULL || !is_string(key))
        return;
    struct field_read read = {.site = key, .field = datum_bytes(key->constant), .value = value};
    if (self->absence_expected > 0 || self->failure_expected > 0)
        read.use = READ_WITH_DEFAULT;
    if (source != NULL && !access_path_write(source, read.path))
        read.path[0] = '\0';
    access_path_add_field(read.path, read.field);
    read_report(&self->with, self->ancestry, target, read);
}

static const struct shape *key_apply(struct interpreter *self, const struct node *key,
                                     const struct shape *input, const struct shape *target,
                                     const struct node *source)
{
    const struct shape *key_shape = infer(self, key, input);
    const struct shape *value = shape_index(self->with.shapes, target, key_shape,
                                            key->kind == NODE_CONSTANT ? &key->constant : NULL);
    struct misuse misuse = {MISUSE_INDEX, input, target, key_shape, .path = ""};
    if (target == &shape_never || key_shape == &shape_never)
        return &shape_never;
    read_note(self, key, source, target, value);
    if (is_string(key))
        misuse.field = datum_bytes(key->constant);
    const unsigned container = key_shape->kinds == KIND_STRING   ? KIND_OBJECT
                               : key_shape->kinds == KIND_NUMBER ? KIND_ARRAY
                                                                 : KIND_ANY;
    if (container != KIND_ANY && (target->kinds & container) == 0 && target->kinds != KIND_NULL)
        return either(self, value, failure(self, misuse, source));
    if (!is_string(key) || shape_field_find(target, misuse.field) != NULL)
        return value;
    misuse.kind = MISUSE_UNLISTED_FIELD;
    if (self->absence_expected > 0)
        guard_add(self->with.guards, misuse.field);
    misuse.is_guarded = is_guarded(self->with.guards, misuse.field);
    report(self, misuse, source);
    return value == &shape_any ? known_member(self->with.shapes, target) : value;
}

static const struct shape *infer_index(struct interpreter *self, const struct node *node,
                                       const struct shape *input)
{
    self->absence_expected += node->is_optional;
    const struct shape *target = infer(self, node->child[1], input);
    self->failure_expected += node->is_optional;
    const struct shape *value = key_apply(self, node->child[0], input, target, node->child[1]);
    self->failure_expected -= node->is_optional;
    self->absence_expected -= node->is_optional;
    return value;
}

static const struct shape *infer_slice(struct interpreter *self, const struct node *node,
                                       const struct shape *input)
{
    (void)infer(self, node->child[0], input);
    (void)infer(self, node->child[1], input);
    const struct shape *part = shape_slice(self->with.shapes, infer(self, node->child[2], input));
    return part == &shape_never ? &shape_any : part;
}

static const struct shape *infer_iterate(struct interpreter *self, const struct node *node,
                                         const struct shape *input)
{
    if ((input->kinds & (KIND_ARRAY | KIND_OBJECT)) != 0 || node->is_optional)
        return shape_members(self->with.shapes, input);
    return failure(self, (struct misuse){MISUSE_ITERATION, input, input, .path = ""}, NULL);
}

/* ---- control ---- */

static const struct shape *infer_expecting(struct interpreter *self, const struct node *node,
                                           const struct shape *input, uint32_t *counter)
{
    ++*counter;
    const struct shape *shape = infer(self, node, input);
    --*counter;
    return shape;
}

static const struct shape *infer_pipe(struct interpreter *self, const struct node *node,
                                      const struct shape *input)
{
    for (uint32_t i = 0; i < node->count; i++) {
        const struct node *next = i + 1 < node->count ? node->child[i + 1] : node;
        const bool is_tested = next->kind == NODE_ITERATE && next->is_optional; /* .a[]? */
        self->absence_expected += is_tested;
        input = infer(self, node->child[i], input);
        self->absence_expected -= is_tested;
    }
    return input;
}

static const struct shape *infer_comma(struct interpreter *self, const struct node *node,
                                       const struct shape *input)
{
    const struct shape *all = &shape_never;
    for (uint32_t i = 0; i < node->count; i++)
        all = either(self, all, infer(self, node->child[i], input));
    return all;
}

static const struct shape *infer_alternative(struct interpreter *self, const struct node *node,
                                             const struct shape *input)
{
    const struct shape *left =
        infer_expecting(self, node->child[0], input, &self->absence_expected);
    const struct shape *right = infer(self, node->child[1], input);
    if (known_is_column(left)) /* it covers any default */
        return left;
    return either(self, shape_only(self->with.shapes, left, ~(unsigned)KIND_NULL), right);
}

static const struct shape *infer_if(struct interpreter *self, const struct node *node,
                                    const struct shape *input)
{
    const struct shape *condition = infer(self, node->child[0], input);
    if (condition->kinds == KIND_NULL && self->with.read != NULL) /* shows what it guards */
        (void)infer_expecting(self, node->child[1], input, &self->absence_expected);
    const struct shape *then =
        condition->kinds == KIND_NULL ? &shape_never : infer(self, node->child[1], input);
    return either(self, then, infer(self, node->child[2], input));
}

static const struct shape *infer_try(struct interpreter *self, const struct node *node,
                                     const struct shape *input)
{
    const struct shape *body =
        infer_expecting(self, node->child[0], input, &self->failure_expected);
    return either(self, body, infer(self, node->child[1], &shape_any));
}

static const struct shape *infer_bound(struct interpreter *self, const struct node *body,
                                       const struct shape *input, const struct shape *value)
{
    const struct binding binding = {value, self->bindings};
    self->bindings = &binding;
    const struct shape *shape = infer(self, body, input);
    self->bindings = binding.outer;
    return shape;
}

static const struct shape *infer_bind(struct interpreter *self, const struct node *node,
                                      const struct shape *input)
{
    return infer_bound(self, node->child[1], input, infer(self, node->child[0], input));
}

/* The state of a fold is unknown, but its parts are still checked. */
static const struct shape *infer_fold(struct interpreter *self, const struct node *node,
                                      const struct shape *input)
{
    (void)infer(self, node->child[1], input);
    (void)infer_bound(self, node->child[2], &shape_any, infer(self, node->child[0], input));
    return &shape_any;
}

static const struct shape *infer_unknown(struct interpreter *self, const struct node *node,
                                         const struct shape *input)
{
    (void)infer_comma(self, node, input);
    return &shape_any;
}

static const struct shape *infer_limit(struct interpreter *self, const struct node *node,
                                       const struct shape *input)
{
    (void)infer(self, node->child[0], input);
    return infer(self, node->child[1], input);
}

/* ---- values ---- */

static const struct shape *infer_leaf(struct interpreter *self, const struct node *node,
                                      const struct shape *input)
{
    if (node->kind == NODE_IDENTITY)
        return input;
    if (node->kind == NODE_SLOT)
        return self->with.slots[node->slot];
    if (node->kind == NODE_VARIABLE) {
        const struct binding *binding = self->bindings;
        for (uint32_t i = 0; i < node->hops && binding != NULL; i++)
            binding = binding->outer;
        return binding != NULL ? binding->shape : &shape_any; /* bound outside the function */
    }
    if (node->kind == NODE_EMPTY)
        return &shape_never;
    const struct datum value = node->constant;
    if (value.kind == DATUM_NULL)
        return &shape_null;
    return of_kinds(self, value.kind <= DATUM_TRUE     ? KIND_BOOLEAN
                          : datum_is_number(value)     ? KIND_NUMBER
                          : value.kind == DATUM_STRING ? KIND_STRING
                                                       : KIND_ANY);
}

/* For the nodes that have one kind of result, whatever their operands are. */
static const struct shape *infer_scalar(struct interpreter *self, const struct node *node,
                                        const struct shape *input)
{
    (void)infer_comma(self, node, input);
    if (node->kind == NODE_AND || node->kind == NODE_OR)
        return of_kinds(self, KIND_BOOLEAN);
    return of_kinds(self, node->kind == NODE_TEXT || node->kind == NODE_FORMAT ? KIND_STRING
                                                                               : KIND_NUMBER);
}

static const struct shape *infer_operate(struct interpreter *self, const struct node *node,
                                         const struct shape *input)
{
    const enum operation operation = (enum operation)node->operation;
    const bool tests_null = (operation == OPERATE_EQUAL || operation == OPERATE_UNEQUAL) &&
                            (is_null(node->child[0]) || is_null(node->child[1]));
    self->absence_expected += tests_null;
    const struct shape *left = infer(self, node->child[1], input);
    const struct shape *right = infer(self, node->child[0], input);
    self->absence_expected -= tests_null;
    if (left == &shape_never || right == &shape_never)
        return &shape_never;
    const struct shape *result =
        shape_operate(self->with.shapes, operation, left, right, self->with.origin);
    struct misuse misuse = {MISUSE_OPERANDS, input, left, right, .path = ""};
    if (result == &shape_never)
        return failure(self, misuse, NULL);
    const unsigned a = left->kinds & ~(unsigned)KIND_NULL, b = right->kinds & ~(unsigned)KIND_NULL;
    misuse.kind = MISUSE_COMPARISON;
    if (operation >= OPERATE_EQUAL &&
        ((a == KIND_STRING && b == KIND_NUMBER) || (a == KIND_NUMBER && b == KIND_STRING)))
        report(self, misuse, NULL);
    misuse.kind = operation >= OPERATE_LESS ? MISUSE_ORDER : MISUSE_EQUALITY;
    for (int side = 0; side < 2 && operation >= OPERATE_EQUAL; side++) {
        const struct node *other = node->child[side];
        misuse.target = side == 0 ? left : right;
        misuse.other = side == 0 ? right : left;
        misuse.literal = other->kind == NODE_CONSTANT ? &other->constant : NULL;
        report(self, misuse, node->child[!side]);
    }
    return result;
}

static const struct shape *infer_array(struct interpreter *self, const struct node *node,
                                       const struct shape *input)
{
    const struct node *body = node->child[0];
    struct node *const *parts = body->kind == NODE_COMMA ? body->child : node->child;
    const uint32_t count = body->kind == NODE_COMMA ? body->count : 1;
    bool is_tuple = true;
    for (uint32_t i = 0; i < count; i++)
        is_tuple &= parts[i]->is_plain;
    if (!is_tuple)
        return shape_array(self->with.shapes, infer(self, body, input), self->with.origin);
    const struct shape **positions = shapes_alloc(self->with.shapes, count, sizeof *positions);
    if (positions == NULL)
        return &shape_any;
    for (uint32_t i = 0; i < count; i++)
        positions[i] = infer(self, parts[i], input);
    return shape_tuple(self->with.shapes, positions, count, self->with.origin);
}

static const struct shape *infer_object(struct interpreter *self, const struct node *node,
                                        const struct shape *input)
{
    struct shape_field *fields = shapes_alloc(self->with.shapes, node->count / 2, sizeof *fields);
    struct shape draft = {.kinds = KIND_OBJECT, .fields = fields, .origin = self->with.origin};
    if (fields == NULL)
        return &shape_any;
    for (uint32_t i = 0; i < node->count; i += 2) {
        const struct node *key = node->child[i], *value = node->child[i + 1];
        const struct shape *shape = value->kind == NODE_SAME
                                        ? key_apply(self, key, input, input, NULL)
                                        : infer(self, value, input);
        if (shape == &shape_never)
            return shape;
        if (!is_string(key)) { /* a computed key can overwrite any field */
            (void)infer(self, key, input);
            draft.rest = REST_OPEN;
            for (uint32_t k = 0; k < draft.field_count; k++)
                fields[k].shape = either(self, fields[k].shape, shape);
            continue;
        }
        const struct shape_field *known = shape_field_find(&draft, datum_bytes(key->constant));
        fields[known != NULL ? (uint32_t)(known - fields) : draft.field_count++] =
            (struct shape_field){datum_bytes(key->constant), shape, false};
    }
    return shape_make(self->with.shapes, draft);
}

static const struct shape *infer_native(struct interpreter *self, const struct node *node,
                                        const struct shape *input)
{
    (void)infer_comma(self, node, input);
    self->tests_kinds |= is_named(node->name, "type");
    if (is_named(node->name, "has") && is_string(node->child[0]))
        guard_add(self->with.guards, datum_bytes(node->child[0]->constant));
    if (is_named(node->name, "has"))
        read_note(self, node->child[0], NULL, input, &shape_any);
    return shape_of_native(self->with.shapes, node->name, input, self->with.origin);
}

/* ---- assignments ---- */

static bool is_field_path(const struct node *node)
{
    return node->kind == NODE_IDENTITY ||
           (node->kind == NODE_INDEX && !node->is_optional && is_string(node->child[0]) &&
            is_field_path(node->child[1]));
}

static const struct shape *path_read(struct interpreter *self, const struct node *path,
                                     const struct shape *input)
{
    self->failure_expected++;
    const struct shape *value = infer(self, path, input);
    self->failure_expected--;
    return value == &shape_never ? &shape_any : value;
}

static const struct shape *path_assign(struct interpreter *self, const struct node *path,
                                       const struct shape *input, const struct shape *value)
{
    struct shapes *shapes = self->with.shapes;
    for (; path->kind == NODE_INDEX; path = path->child[1]) {
        const struct shape *parent = path_read(self, path->child[1], input);
        if ((parent->kinds & KIND_NULL) != 0)
            parent = either(self, parent, shape_make(shapes, (struct shape){.kinds = KIND_OBJECT}));
        value = shape_field_set(shapes, parent, datum_bytes(path->child[0]->constant), value,
                                self->with.origin);
    }
    return value;
}

/* The result of a function is unknown, but its arguments and its body can read fields. */
static const struct shape *infer_function(struct interpreter *self, const struct node *node,
                                          const struct shape *input)
{
    enum { CALL_DEPTH_MAX = 2 };
    if (self->with.read == NULL)
        return &shape_any;
    (void)infer_comma(self, node, &shape_any);
    struct interpreter callee = *self;
    callee.bindings = NULL;
    if (node->hops != HOPS_TO_ROOT && callee.call_depth++ < CALL_DEPTH_MAX)
        (void)infer(&callee, node->function->body, input);
    return &shape_any;
}

static const struct shape *infer_call(struct interpreter *self, const struct node *node,
                                      const struct shape *input)
{
    const bool assigns = calls_builtin(node, "_assign"), modifies = calls_builtin(node, "_modify");
    if (!assigns && !modifies && !calls_builtin(node, "_assign_alternative"))
        return infer_function(self, node, input);
    const struct node *path = node->child[0];
    const struct shape *old = is_field_path(path) ? path_read(self, path, input) : &shape_any;
    const struct shape *value = infer(self, node->child[1], modifies ? old : input);
    if (!is_field_path(path) || (modifies && !always_yields(node->child[1])))
        return &shape_any; /* an update without an output deletes the field */
    if (!assigns && !modifies)
        value = either(self, shape_only(self->with.shapes, old, ~(unsigned)KIND_NULL), value);
    return path_assign(self, path, input, value);
}

/* Kinds without a line give an unknown value, and their children are not checked. */
static const struct shape *infer(struct interpreter *self, const struct node *node,
                                 const struct shape *input)
{
    static const struct shape *(*const rules[NODE_KINDS])(struct interpreter *, const struct node *,
                                                          const struct shape *) = {
        [NODE_IDENTITY] = infer_leaf,   [NODE_CONSTANT] = infer_leaf,
        [NODE_VARIABLE] = infer_leaf,   [NODE_SLOT] = infer_leaf,
        [NODE_EMPTY] = infer_leaf,      [NODE_INDEX] = infer_index,
        [NODE_SLICE] = infer_slice,     [NODE_ITERATE] = infer_iterate,
        [NODE_PIPE] = infer_pipe,       [NODE_COMMA] = infer_comma,
        [NODE_OPERATE] = infer_operate, [NODE_NEGATE] = infer_scalar,
        [NODE_AND] = infer_scalar,      [NODE_OR] = infer_scalar,
        [NODE_TEXT] = infer_scalar,     [NODE_FORMAT] = infer_scalar,
        [NODE_RANGE] = infer_scalar,    [NODE_ALTERNATIVE] = infer_alternative,
        [NODE_IF] = infer_if,           [NODE_TRY] = infer_try,
        [NODE_REDUCE] = infer_fold,     [NODE_FOREACH] = infer_fold,
        [NODE_STEP] = infer_unknown,    [NODE_GETPATH] = infer_unknown,
        [NODE_LAST] = infer_unknown,    [NODE_BIND] = infer_bind,
        [NODE_ARRAY] = infer_array,     [NODE_OBJECT] = infer_object,
        [NODE_CALL] = infer_call,       [NODE_NATIVE] = infer_native,
        [NODE_LIMIT] = infer_limit,
    };
    if (input == &shape_never)
        return input;
    if (rules[node->kind] == NULL || !shapes_charge(self->with.shapes, 4))
        return &shape_any;
    struct ancestry ancestry = {.node = node, .parent = self->ancestry};
    self->ancestry = &ancestry;
    const struct shape *shape = rules[node->kind](self, node, input);
    self->ancestry = ancestry.parent;
    if (self->with.visit != NULL)
        self->with.visit(self->with.user, node, shape);
    return shape;
}

const struct shape *expression_infer(const struct inference *inference,
                                     const struct expression *expression, const struct shape *input)
{
    struct interpreter self = {.with = *inference};
    const struct shape *shape = infer(&self, expression->root, input);
    return always_yields(expression->root) ? shape : either(&self, shape, &shape_null);
}
