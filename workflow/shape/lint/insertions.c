#include "workflow/shape/lint/insertions.h"

#include <assert.h>

#include "workflow/definition/read/node.h"
#include "workflow/expression/syntax/compile.h"
#include "workflow/shape/operations.h"
#include "workflow/shape/walk.h"
#include "workflow/tasks/specs.h"

enum { BUCKET_COUNT = 4093, DEPTH_MAX = 64, STAGES_MAX = 16, VISITS_MAX = 20000 };

/* Sets of the syntaxes for which a value is escaped. */
enum {
    SAFE_NOWHERE = 0,
    SAFE_IN_MARKUP = 1 << SYNTAX_MARKUP,
    SAFE_IN_JSON = 1 << SYNTAX_JSON,
    SAFE_EVERYWHERE = SAFE_IN_MARKUP | SAFE_IN_JSON | 1 << SYNTAX_URL | 1 << SYNTAX_FORM,
};

/* ---- shapes ---- */

struct node_shape {
    const struct node *node;
    const struct shape *shape;
    struct node_shape *next;
};

struct node_shapes {
    const struct data_flow *flow;
    struct node_shape *buckets[BUCKET_COUNT]; /* by address, which affects no result */
};

static struct node_shape *entry_find(const struct node_shapes *shapes, const struct node *node)
{
    struct node_shape *entry = shapes->buckets[(uintptr_t)node % BUCKET_COUNT];

    while (entry != NULL && entry->node != node)
        entry = entry->next;
    return entry;
}

static void shape_note(void *user, const struct node *node, const struct shape *shape)
{
    struct node_shapes *shapes = user;
    struct node_shape *entry = entry_find(shapes, node);
    if (entry != NULL) {
        entry->shape = shape_union(shapes->flow->shapes, entry->shape, shape);
        return;
    }

    struct node_shape **bucket = &shapes->buckets[(uintptr_t)node % BUCKET_COUNT];
    entry = shapes_alloc(shapes->flow->shapes, 1, sizeof *entry);
    if (entry == NULL)
        return;
    *entry = (struct node_shape){node, shape, *bucket};
    *bucket = entry;
}

const struct node_shapes *node_shapes_record(struct data_flow *flow)
{
    struct node_shapes *shapes = shapes_alloc(flow->shapes, 1, sizeof *shapes);
    if (shapes == NULL)
        return NULL;

    shapes->flow = flow;
    flow->observe_node = shape_note;
    data_flow_observe(flow, NULL, shapes);
    flow->observe_node = NULL;
    return flow->shapes->is_exhausted ? NULL : shapes;
}

const struct shape *node_shapes_find(const struct node_shapes *shapes,
                                     const struct expression *expression)
{
    const struct node_shape *entry = entry_find(shapes, expression->root);
    return entry != NULL ? entry->shape : NULL;
}

static bool is_word_or(struct bytes text, const char *others)
{
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t c = text.data[i], lower = c | 0x20;
        const bool is_class =
            c == '\\' && i + 1 < text.size && (text.data[i + 1] == 'd' || text.data[i + 1] == 'w');
        if (!(lower >= 'a' && lower <= 'z') && !(c >= '0' && c <= '9') && !is_class &&
            strchr(others, c) == NULL)
            return false;
    }
    return true;
}

/* Returns true if a schema allows only strings that no syntax gives a meaning. */
static bool is_identifier_schema(struct bytes schema)
{
    const struct bytes pattern = value_map_string(schema, BYTES_LITERAL("pattern"));
    const struct bytes format = value_map_string(schema, BYTES_LITERAL("format"));
    if (word_is(format, "uuid") || word_is(format, "date"))
        return true;
    if (pattern.size > 2 && pattern.data[0] == '^' && pattern.data[pattern.size - 1] == '$')
        return is_word_or(bytes_of(pattern.data + 1, pattern.size - 2), "-_[]{},+*?()|");

    struct node_elements choices = node_elements_of(value_map_part(schema, BYTES_LITERAL("enum")));
    bool is_identifier = choices.left > 0;
    for (struct bytes choice, text; node_element_next(&choices, &choice);)
        is_identifier &= !value_string(choice, &text) || is_word_or(text, "-_.");
    return is_identifier;
}

bool shape_needs_no_escape(const struct shape *shape)
{
    if ((shape->kinds & ~(unsigned)KIND_NULL) == KIND_ARRAY)
        shape = shape->element;

    return (shape->kinds & ~(unsigned)(KIND_NULL | KIND_BOOLEAN | KIND_NUMBER)) == 0 ||
           is_identifier_schema(shape->schema);
}

/* ---- the text so far ---- */

struct progress {
    struct syntax_position position;
    /* A value without any literal around it is the whole document, so it waits for a literal. */
    struct insertion pending;
};

struct search {
    const struct node_shapes *shapes;
    const struct expression *expression;
    struct progress progress;
    struct insertions *found;
    uint32_t depth, visit_count;
    uint32_t setter_depth;
};

static void pending_report(struct search *search)
{
    struct progress *progress = &search->progress;
    if (progress->pending.value == NULL || !progress->position.has_literal)
        return;

    if (search->found->count < INSERTIONS_MAX)
        search->found->at[search->found->count++] = progress->pending;
    progress->pending.value = NULL;
}

static void literal_pass(struct search *search, struct bytes text)
{
    syntax_pass_literal(&search->progress.position, text);
    pending_report(search);
}

static void value_pass(struct search *search, const struct node *value, unsigned safety)
{
    const bool is_in_path = search->progress.position.region == REGION_PATH;
    const enum syntax needed = syntax_pass_value(&search->progress.position);
    if (needed == SYNTAX_NONE || (safety & 1U << needed) != 0)
        return;
    /* Nearly all values in a path are IDs, so the run checks those that the call itself joins. */
    if (is_in_path && search->setter_depth == 0)
        return;

    assert(value != NULL && search->expression != NULL);
    search->progress.pending = (struct insertion){search->expression, value, needed};
    pending_report(search);
}

/* ---- expressions ---- */

/* A part of an expression, with the parts that give it `.` and its innermost variable. */
struct source {
    const struct node *node;
    const struct source *input, *variable; /* NULL: the value comes from outside */
    bool is_joined;                        /* the items of a list become text */
    unsigned safety;                       /* that later filters give its output */
};

static void source_follow(struct search *search, struct source source);
static void template_follow(struct search *search, const struct template *text);

static void child_follow(struct search *search, struct source parent, uint32_t index)
{
    assert(index < parent.node->count);

    parent.node = parent.node->child[index];
    source_follow(search, parent);
}

/* Continues at the part whose output `user` passes on. */
static void origin_follow(struct search *search, struct source user, const struct source *origin)
{
    if (origin == NULL) {
        value_pass(search, user.node, user.safety);
        return;
    }

    source_follow(search, (struct source){origin->node, origin->input, origin->variable,
                                          user.is_joined, user.safety});
}

static unsigned format_safety(enum format format)
{
    if (format == FORMAT_URI)
        return SAFE_EVERYWHERE;
    if (format == FORMAT_BASE64 || format == FORMAT_BASE32)
        return SAFE_IN_MARKUP | SAFE_IN_JSON;
    if (format == FORMAT_HTML)
        return SAFE_IN_MARKUP;
    return format == FORMAT_JSON ? SAFE_IN_JSON : SAFE_NOWHERE;
}

static void format_follow(struct search *search, struct source source)
{
    source.safety |= format_safety((enum format)source.node->operation);
    origin_follow(search, source, source.input);
}

static void constant_follow(struct search *search, struct source source)
{
    if (source.node->constant.kind == DATUM_STRING && source.safety == SAFE_NOWHERE)
        literal_pass(search, datum_bytes(source.node->constant));
    else
        value_pass(search, NULL, SAFE_EVERYWHERE);
}

/* The parts are in reverse order. Those of an interpolation are literals and values by turns. */
static void parts_follow(struct search *search, struct source source)
{
    for (uint32_t i = source.node->count; i-- > 0;) {
        struct source part = source;
        if (source.node->kind == NODE_TEXT && i % 2 == 1)
            part.safety |= format_safety((enum format)source.node->operation);
        child_follow(search, part, i);
    }
}

static void pipe_follow(struct search *search, struct source source)
{
    const struct node *pipe = source.node;
    struct source stages[STAGES_MAX];
    if (pipe->count > STAGES_MAX) {
        value_pass(search, NULL, SAFE_EVERYWHERE);
        return;
    }

    for (uint32_t i = 0; i < pipe->count; i++) {
        stages[i] = source;
        stages[i].node = pipe->child[i];
        source.input = &stages[i];
    }
    origin_follow(search, source, source.input);
}

/* The last two children are alternatives. The text continues after the first. */
static void branches_follow(struct search *search, struct source source)
{
    const struct progress before = search->progress;
    child_follow(search, source, source.node->count - 1);
    const struct insertion other = search->progress.pending;

    search->progress = before;
    child_follow(search, source, source.node->count - 2);
    if (search->progress.pending.value == NULL)
        search->progress.pending = other;
}

/* Each member of an object or an array is a text of its own. */
static void members_follow(struct search *search, struct source source)
{
    const struct progress outer = search->progress;
    const uint32_t stride = source.node->kind == NODE_OBJECT ? 2 : 1; /* keys come in between */
    source.is_joined = false;

    for (uint32_t i = stride - 1; i < source.node->count; i += stride) {
        search->progress = (struct progress){.position.syntax = SYNTAX_UNDECIDED};
        child_follow(search, source, i);
    }

    search->progress = outer;
    value_pass(search, NULL, SAFE_EVERYWHERE);
}

static void list_follow(struct search *search, struct source source)
{
    if (!source.is_joined)
        members_follow(search, source);

    for (uint32_t i = 0; source.is_joined && i < source.node->count; i++)
        child_follow(search, source, i);
}

static void binding_follow(struct search *search, struct source source)
{
    struct source bound = source;
    bound.node = source.node->child[0];

    source.variable = &bound;
    child_follow(search, source, 1);
}

static void variable_follow(struct search *search, struct source source)
{
    const struct source *bound = source.variable;

    for (uint32_t i = 0; i < source.node->hops && bound != NULL; i++)
        bound = bound->variable;
    origin_follow(search, source, bound);
}

static void native_follow(struct search *search, struct source source)
{
    const struct bytes name = source.node->name;
    if (name_is_among(name, " strftime strflocaltime add_days add_months add_workdays at_time "))
        source.safety = SAFE_EVERYWHERE;
    if (name_is_among(name, " tojson "))
        source.safety |= SAFE_IN_JSON;
    source.is_joined |= name_is_among(name, " join add ");

    origin_follow(search, source, source.input);
    if (name_is_among(name, " join ") && search->progress.position.syntax == SYNTAX_MARKUP)
        child_follow(search, source, 0); /* a separator such as <br> makes the items text */
}

static void slice_follow(struct search *search, struct source source)
{
    child_follow(search, source, source.node->count - 1);
}

static bool is_set_by_engine(const struct node *node)
{
    static const char *const prefixes[] = {"$workflow.id",         "$workflow.startedAt",
                                           "$workflow.definition", "$task.name",
                                           "$task.startedAt",      "$runtime."};
    char path[ACCESS_PATH_BYTES] = "";
    if (!access_path_write(node, path))
        return false;

    for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++)
        if (bytes_have_prefix(bytes_string(path), bytes_string(prefixes[i])))
            return true;
    return false;
}

/* Returns the template with which a `set` has made the field that `node` reads, or NULL. */
static const struct template *setter_find(const struct search *search, const struct node *node,
                                          const struct shape *shape)
{
    const struct task *task = search->shapes->flow->definition->tasks[shape->origin - 1];
    if (task->kind != &task_set || node->kind != NODE_INDEX)
        return NULL;

    const struct node *key = node->child[0];
    if (key->kind != NODE_CONSTANT || key->constant.kind != DATUM_STRING)
        return NULL;
    return template_member(task->spec, datum_bytes(key->constant));
}

/* A string without a schema was made by the definition, perhaps with escapes. */
static void data_follow(struct search *search, struct source source)
{
    const struct shape *shape = entry_find(search->shapes, source.node)->shape;
    if ((shape->kinds & ~(unsigned)KIND_NULL) == KIND_ARRAY)
        shape = shape->element;
    const bool is_made = (shape->kinds & ~(unsigned)KIND_NULL) == KIND_STRING &&
                         shape->schema.size == 0 && shape->origin != 0;

    const struct template *setter = is_made ? setter_find(search, source.node, shape) : NULL;
    if (setter != NULL && source.safety == SAFE_NOWHERE) {
        /* The run sees a value after a literal, but cannot look into a path that is set whole. */
        const bool is_hidden = search->progress.position.region != REGION_PATH;
        search->setter_depth += is_hidden;
        template_follow(search, setter);
        search->setter_depth -= is_hidden;
    } else if (is_made || is_set_by_engine(source.node)) {
        value_pass(search, NULL, SAFE_EVERYWHERE);
    } else {
        value_pass(search, source.node, source.safety);
    }
}

/* A lookup such as { eu: "/v2" }[.region] gives the author's own text. */
static void index_follow(struct search *search, struct source source)
{
    const struct node *root = source.node;
    while (root->kind == NODE_INDEX)
        root = root->child[1];

    if (root->kind != NODE_OBJECT && root->kind != NODE_ARRAY && root->kind != NODE_CONSTANT)
        data_follow(search, source);
    else
        value_pass(search, NULL, SAFE_EVERYWHERE);
}

static void input_follow(struct search *search, struct source source)
{
    source.is_joined |= source.node->kind == NODE_ITERATE;

    if (source.input != NULL)
        origin_follow(search, source, source.input);
    else
        data_follow(search, source);
}

static void source_follow(struct search *search, struct source source)
{
    static void (*const rules[NODE_KINDS])(struct search *, struct source) = {
        [NODE_CONSTANT] = constant_follow, [NODE_IDENTITY] = input_follow,
        [NODE_ITERATE] = input_follow,     [NODE_INDEX] = index_follow,
        [NODE_SLOT] = data_follow,         [NODE_SLICE] = slice_follow,
        [NODE_TEXT] = parts_follow,        [NODE_OPERATE] = parts_follow,
        [NODE_PIPE] = pipe_follow,         [NODE_IF] = branches_follow,
        [NODE_TRY] = branches_follow,      [NODE_ALTERNATIVE] = branches_follow,
        [NODE_ARRAY] = list_follow,        [NODE_COMMA] = list_follow,
        [NODE_BIND] = binding_follow,      [NODE_VARIABLE] = variable_follow,
        [NODE_FORMAT] = format_follow,     [NODE_NATIVE] = native_follow,
        [NODE_OBJECT] = members_follow,
    };
    const struct node *node = source.node;
    const struct node_shape *entry = entry_find(search->shapes, node);
    const bool is_arithmetic = node->kind == NODE_OPERATE && node->operation != OPERATE_ADD;
    const bool can_follow = rules[node->kind] != NULL && search->depth < DEPTH_MAX &&
                            search->visit_count++ < VISITS_MAX;

    /* No run evaluates a node that has no entry. */
    if (!can_follow || entry == NULL || is_arithmetic || shape_needs_no_escape(entry->shape)) {
        value_pass(search, NULL, SAFE_EVERYWHERE);
        return;
    }

    search->depth++;
    rules[node->kind](search, source);
    search->depth--;
}

/* ---- templates ---- */

static void template_follow(struct search *search, const struct template *text)
{
    if (text->kind == TEMPLATE_EXPRESSION) {
        const struct expression *outer = search->expression;
        search->expression = text->expression;
        source_follow(search, (struct source){.node = text->expression->root});
        search->expression = outer;
        return;
    }
    if (text->kind != TEMPLATE_TEXT && !text->has_secret) { /* a secret, or a literal value */
        value_pass(search, NULL, SAFE_EVERYWHERE);
        return;
    }

    for (size_t i = 0; i < text->count && search->visit_count++ < VISITS_MAX; i++)
        if (text->kind == TEMPLATE_TEXT && text->parts[i].kind == TEMPLATE_VALUE)
            literal_pass(search, text->parts[i].value);
        else
            template_follow(search, &text->parts[i]);
}

void insertions_find(const struct node_shapes *shapes, const struct template *text,
                     enum syntax syntax, struct insertions *found_out)
{
    struct search search = {
        .shapes = shapes, .progress.position.syntax = syntax, .found = found_out};

    found_out->count = 0;
    template_follow(&search, text);
    assert(search.depth == 0);
}
