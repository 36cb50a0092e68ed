/* Describes each read of a field: whether the field exists, and how the expression uses it.
 *
 * A missing field is a mistake in `.price * 2`, but is expected in `.price == null`. Lint and the
 * data check of a migration need to distinguish the two. The shape of the object gives the field's
 * *presence*, and the enclosing nodes of the syntax tree give its *use*.
 *
 * A path is a chain of NODE_INDEX nodes, each with its key in child 0 and its target in child 1.
 * Inference reaches the first field first, and each node passes its result to its parent. The path
 * is thus reported once, at its last field, with the highest `enum presence` of all its fields.
 *
 * For example, if only `coupon` is optional, `.order.coupon.code == null` gives one report. Its
 * `field` is `coupon`, its use is READ_FOR_PRESENCE, and `uncertain` is 2, for `coupon` and `code`.
 */
#include "workflow/shape/reads.h"

static bool is_native(const struct node *node, const char *name)
{
    return node->kind == NODE_NATIVE && bytes_equal(node->name, bytes_string(name));
}

static bool is_constant(const struct node *node, unsigned kind)
{
    return node->kind == NODE_CONSTANT && node->constant.kind == kind;
}

static bool is_equality(const struct node *node)
{
    return node->kind == NODE_OPERATE &&
           (node->operation == OPERATE_EQUAL || node->operation == OPERATE_UNEQUAL);
}

static bool compares_with_null(const struct node *node)
{
    return is_equality(node) &&
           (is_constant(node->child[0], DATUM_NULL) || is_constant(node->child[1], DATUM_NULL));
}

/* Returns whether the node, or its leftmost operand, is a path with a default. `root` selects the
 * form: NODE_IDENTITY for `.a.b // default`, or NODE_VARIABLE for `$x.a // default`, where $x is
 * the innermost variable. */
static bool gives_default(const struct node *node, enum node_kind root)
{
    if (node->kind == NODE_OPERATE)
        return gives_default(node->child[1], root);
    if (node->kind != NODE_ALTERNATIVE)
        return false;
    for (node = node->child[0]; node->kind == NODE_INDEX;)
        node = node->child[1];
    return node->kind == root && (root != NODE_VARIABLE || node->hops == 0);
}

/* Returns true if the node starts by testing its input, as `values` and `numbers` do. */
static bool tests_input(const struct node *node)
{
    if (node->kind == NODE_IF)
        return node->child[0]->kind == NODE_IDENTITY || tests_input(node->child[0]);
    if (node->kind == NODE_PIPE)
        return tests_input(node->child[0]);
    if (is_equality(node))
        return compares_with_null(node) || tests_input(node->child[1]);
    return is_native(node, "type");
}

/* Returns the stage of a pipe that receives the outputs of `child`, or NULL. */
static const struct node *stage_after(const struct node *pipe, const struct node *child)
{
    for (uint32_t i = 0; i + 1 < pipe->count; i++)
        if (pipe->child[i] == child)
            return pipe->child[i + 1];
    return NULL;
}

/* Returns what the expression does with the outputs of `at->node`. */
static enum read_use use_find(const struct inference *with, const struct ancestry *at)
{
    if (at->parent == NULL)
        return with->is_condition ? READ_FOR_TRUTH : READ_FOR_VALUE;
    const struct node *parent = at->parent->node;
    const struct node *next = parent->kind == NODE_PIPE ? stage_after(parent, at->node) : NULL;
    if (compares_with_null(parent) || (next != NULL && tests_input(next)))
        return READ_FOR_PRESENCE;
    if ((next != NULL && gives_default(next, NODE_IDENTITY)) ||
        (parent->kind == NODE_BIND && parent->child[0] == at->node &&
         gives_default(parent->child[1], NODE_VARIABLE)))
        return READ_WITH_DEFAULT;
    if (next != NULL)
        return is_native(next, "not") ? READ_FOR_TRUTH : READ_FOR_VALUE;
    if (parent->kind == NODE_AND || parent->kind == NODE_OR ||
        (parent->kind == NODE_IF && parent->child[0] == at->node))
        return READ_FOR_TRUTH;
    if (parent->kind == NODE_PIPE || parent->kind == NODE_ALTERNATIVE)
        return use_find(with, at->parent);
    return READ_FOR_VALUE;
}

static enum presence presence_of(const struct shape *target, struct bytes name)
{
    const struct shape_field *field = shape_field_find(target, name);
    if (field != NULL && !field->is_optional)
        return PRESENCE_CERTAIN;
    if (target->rest == REST_CLOSED)
        return field != NULL ? PRESENCE_PARTIAL : PRESENCE_ABSENT;
    if (field != NULL)
        return PRESENCE_OPTIONAL;
    return target->rest == REST_DECLARED ? PRESENCE_UNDECLARED : PRESENCE_UNKNOWN;
}

/* Returns whether the parent reads a further named field of the same path. */
static bool is_continued(const struct ancestry *at)
{
    const struct node *parent = at->parent != NULL ? at->parent->node : NULL;
    return at->node->kind == NODE_INDEX && parent != NULL && parent->kind == NODE_INDEX &&
           is_constant(parent->child[0], DATUM_STRING);
}

void read_report(const struct inference *with, struct ancestry *at, const struct shape *target,
                 struct field_read read)
{
    const struct field_read *earlier = at->read;
    const bool is_index = at->node->kind == NODE_INDEX;
    read.presence = presence_of(target, read.field);
    read.origin = target->origin;
    if (earlier != NULL && earlier->presence >= read.presence) {
        read.presence = earlier->presence;
        read.field = earlier->field;
        read.origin = earlier->origin;
    }
    read.uncertain =
        (earlier != NULL ? earlier->uncertain : 0) + (read.presence != PRESENCE_CERTAIN);
    if ((earlier != NULL && earlier->use == READ_WITH_DEFAULT) ||
        (is_index && at->node->child[1]->kind == NODE_ALTERNATIVE))
        read.use = READ_WITH_DEFAULT;
    if (is_continued(at)) {
        at->parent->read = shapes_alloc(with->shapes, 0, sizeof read);
        if (at->parent->read != NULL)
            *at->parent->read = read;
        return;
    }
    const enum read_use use = is_native(at->node, "has") ? READ_FOR_PRESENCE
                              : is_index                 ? use_find(with, at)
                                                         : READ_FOR_VALUE;
    if (use == READ_FOR_TRUTH && read.use == READ_WITH_DEFAULT) /* as in `if: .a // false` */
        read.use = READ_FOR_PRESENCE;
    else if (use > read.use)
        read.use = use;
    with->read(with->user, &read);
}
