#include "workflow/shape/lint/field_use.h"

#include "workflow/definition/read/node.h"
#include "workflow/expression/syntax/compile.h"

bool field_set_lists(const struct field_set *set, struct bytes name)
{
    for (uint32_t i = 0; i < set->count; i++)
        if (bytes_equal(set->name[i], name))
            return true;
    return false;
}

static void name_add(struct field_set *set, struct bytes name)
{
    if (field_set_lists(set, name))
        return;
    if (set->count == FIELD_SET_MAX)
        set->has_unknown = true;
    else
        set->name[set->count++] = name;
}

void field_set_add(struct field_set *set, const struct field_set *other)
{
    set->has_unknown |= other->has_unknown;
    for (uint32_t i = 0; i < other->count; i++)
        name_add(set, other->name[i]);
}

bool field_sets_overlap(const struct field_set *a, const struct field_set *b)
{
    for (uint32_t i = 0; i < a->count; i++)
        if (b->has_unknown || field_set_lists(b, a->name[i]))
            return true;
    return a->has_unknown && (b->has_unknown || b->count > 0);
}

static void key_add(struct field_set *set, const struct node *key)
{
    if (key->kind == NODE_CONSTANT && key->constant.kind == DATUM_STRING)
        name_add(set, datum_bytes(key->constant));
    else
        set->has_unknown = true;
}

static bool is_root(const struct node *node, uint32_t root)
{
    return root == ROOT_DOT ? node->kind == NODE_IDENTITY
                            : node->kind == NODE_SLOT && node->slot == root;
}

static bool calls(const struct node *node, const char *name)
{
    return (node->kind == NODE_NATIVE || node->kind == NODE_CALL) &&
           bytes_equal(node->name, bytes_string(name));
}

/* The parser limits the depth. */
static void reads_find(const struct node *node, uint32_t root, struct field_use *use)
{
    static const bool reads_dot[NODE_KINDS] = {[NODE_ITERATE] = true, [NODE_NATIVE] = true,
                                               [NODE_CALL] = true,    [NODE_FORMAT] = true,
                                               [NODE_SAME] = true,    [NODE_GETPATH] = true};
    uint32_t count = node->count;
    use->reads_clock |= calls(node, "now");
    use->read.has_unknown |= is_root(node, root) || (root == ROOT_DOT && reads_dot[node->kind]);
    if (node->kind == NODE_INDEX && is_root(node->child[1], root)) {
        key_add(&use->read, node->child[0]);
        count = 1;
    }
    if (node->kind == NODE_PIPE && root == ROOT_DOT)
        count = 1; /* the later stages have another `.` */
    for (uint32_t i = 0; i < count; i++)
        reads_find(node->child[i], root, use);
}

/* Adds the field with which each path starts. */
static void paths_add(struct field_set *set, const struct node *path)
{
    if (path->kind == NODE_INDEX && path->child[1]->kind == NODE_IDENTITY)
        key_add(set, path->child[0]);
    else if (path->kind == NODE_INDEX)
        paths_add(set, path->child[1]);
    else if (path->kind == NODE_COMMA || path->kind == NODE_ARRAY || path->kind == NODE_PATH)
        for (uint32_t i = 0; i < path->count; i++)
            paths_add(set, path->child[i]);
    else
        set->has_unknown = true;
}

/* Returns true for the argument of `del(.a.b, .c)`, which deletes no element of an array. */
static bool names_members(const struct node *path)
{
    if (path->kind == NODE_CONSTANT)
        return path->constant.kind == DATUM_STRING;
    for (uint32_t i = 0; i < path->count; i++)
        if (!names_members(path->child[i]))
            return false;
    return path->kind != NODE_ITERATE;
}

static bool deletes_members(const struct node *node)
{
    while (node->kind == NODE_PIPE)
        node = node->child[node->count - 1];
    return calls(node, "delpaths") && names_members(node->child[0]);
}

/* `is_piped` means that `.` is the object so far, as after `$context |`. */
static void update_find(const struct node *node, uint32_t root, bool is_piped,
                        struct field_use *use)
{
    if (is_root(node, root) || (is_piped && node->kind == NODE_IDENTITY))
        return;
    use->merges |= calls(node, "_modify") ||
                   (node->kind == NODE_OPERATE && node->operation == OPERATE_MULTIPLY);
    if (node->kind == NODE_PIPE ||
        (node->kind == NODE_OPERATE &&
         (node->operation == OPERATE_ADD || node->operation == OPERATE_MULTIPLY))) {
        for (uint32_t i = 0; i < node->count; i++)
            update_find(node->child[i], root, is_piped || (node->kind == NODE_PIPE && i > 0), use);
        return;
    }
    if (node->kind == NODE_BIND || node->kind == NODE_IF) { /* `+=` binds its operand */
        reads_find(node->child[0], root, use);
        for (uint32_t i = 1; i < node->count; i++)
            update_find(node->child[i], root, is_piped, use);
        return;
    }
    reads_find(node, root, use);
    if (node->kind == NODE_OBJECT) {
        for (uint32_t i = 0; i < node->count; i += 2) {
            key_add(&use->written, node->child[i]);
            if (deletes_members(node->child[i + 1]))
                key_add(&use->deleted, node->child[i]);
        }
    } else if (is_piped && (calls(node, "_assign") || calls(node, "_modify") ||
                            calls(node, "_assign_alternative") || calls(node, "delpaths"))) {
        paths_add(&use->written, node->child[0]);
        if (deletes_members(node->count == 1 ? node : node->child[1]))
            paths_add(&use->deleted, node->child[0]);
    } else {
        use->written.has_unknown = true;
    }
}

static void template_reads_find(const struct template *template, uint32_t root,
                                struct field_use *use)
{
    if (template->kind == TEMPLATE_EXPRESSION)
        reads_find(template->expression->root, root, use);
    for (size_t i = 0; template->parts != NULL && i < template->count; i++)
        template_reads_find(&template->parts[i], root, use);
}

struct field_use template_reads(const struct template *template, uint32_t root)
{
    struct field_use use = {0};
    template_reads_find(template, root, &use);
    return use;
}

struct field_use template_updates(const struct template *template, uint32_t root)
{
    struct field_use use = {0};
    if (template->kind == TEMPLATE_EXPRESSION) {
        update_find(template->expression->root, root, root == ROOT_DOT, &use);
        return use;
    }
    template_reads_find(template, root, &use);
    for (size_t i = 0; template->kind == TEMPLATE_MAP && i < template->count; i++)
        name_add(&use.written, template->keys[i]);
    struct node_pairs pairs = node_pairs_of(template->value);
    for (struct node_pair pair; template->kind == TEMPLATE_VALUE && node_pair_next(&pairs, &pair);)
        name_add(&use.written, pair.key);
    use.written.has_unknown |= use.written.count == 0;
    return use;
}
