#include "workflow/expression/joins.h"

#include <assert.h>

#include "proto/memory/arena_try.h"
#include "workflow/expression/builtins/builtin.h"
#include "workflow/expression/explain.h"
#include "workflow/expression/machine.h"

struct splitter {
    struct work *work;
    const struct expression_context *context;
    struct join_observer *observer;
    const struct expression *expression;
};

/* A node that has been evaluated, and what the nodes around it do with its output. */
struct operand_use {
    const struct node *node;
    const struct environment *environment;
    struct datum input, output;
    struct bytes converted; /* the text that a later filter has made of it; data NULL: none has */
    const struct node *defaulted; /* the left side of the `//` that it is the default of, or NULL */
    bool is_in_text, is_escaped, is_marked, is_in_json;
};

struct part_source {
    const struct splitter *splitter;
    const struct operand_use *use;
};

static void operand_split(struct splitter *splitter, struct operand_use use);

/* ---- evaluating again ---- */

/* Sets the first output. Returns false if there is none, or if the fuel is spent. */
static bool output_find(struct splitter *splitter, struct operand_use *use)
{
    struct machine machine = {
        .work = splitter->work, .context = splitter->context, .environment = use->environment};
    splitter->work->failure = PAWL_OK;
    if (use->node->is_plain)
        return plain_evaluate(&machine, use->node, use->environment, use->input, &use->output);

    if (!machine_run(&machine, use->node, use->input) || !machine.has_output)
        return false;
    use->output = machine.item.value;
    return true;
}

static struct operand_use child_of(struct operand_use parent, uint32_t index)
{
    assert(index < parent.node->count);

    parent.node = parent.node->child[index];
    return parent;
}

/* Returns whether the node's first output is the one that `use` already has. */
static bool is_origin(struct splitter *splitter, struct operand_use use)
{
    const struct datum wanted = use.output;
    bool is_equal;

    return output_find(splitter, &use) &&
           datum_equal(splitter->work, use.output, wanted, &is_equal) && is_equal;
}

/* ---- parts ---- */

/* Only a null carries its mark, so that of an empty string is found in the program. */
static bool has_mark(const struct node *node)
{
    if (node->kind == NODE_TRY)
        return node->child[1]->kind == NODE_EMPTY;
    if (node->kind == NODE_PIPE)
        return has_mark(node->child[0]) || has_mark(node->child[node->count - 1]);
    return node->kind == NODE_INDEX && node->is_optional;
}

static void part_note(struct splitter *splitter, struct operand_use use, enum part_origin origin)
{
    const struct part_source source = {splitter, &use};
    const bool is_marked = use.is_marked || datum_is_marked(splitter->work, use.output) ||
                           (use.node != NULL && has_mark(use.node));
    struct joined_part part = {.origin = origin,
                               .is_null = use.output.kind == DATUM_NULL,
                               .is_absent =
                                   !is_marked && datum_is_absent(splitter->work, use.output),
                               .is_marked = is_marked,
                               .is_joined = use.is_in_text,
                               .is_escaped = use.is_escaped,
                               .is_in_json = use.is_in_json,
                               .text = PART_OPAQUE,
                               .source = &source};
    if (use.converted.data != NULL)
        part.text = use.converted;
    else if (use.output.kind == DATUM_STRING)
        part.text = datum_bytes(use.output);
    else if (part.is_null)
        part.text = BYTES_LITERAL("");

    splitter->observer->note(splitter->observer, &part);
}

/* Returns the node that a doubt about the part blames, or NULL. */
static const struct node *part_node(const struct joined_part *part)
{
    if (part->source == NULL)
        return NULL;

    const struct operand_use *use = part->source->use;
    if (part->is_absent)
        return use->output.path;
    if (part->origin == PART_VALUE)
        return use->node;
    return use->defaulted != NULL && use->defaulted->kind == NODE_INDEX ? use->defaulted : NULL;
}

struct bytes part_subject(const struct joined_part *part)
{
    const struct node *node = part_node(part);
    if (node == NULL)
        return bytes_of(NULL, 0);

    return node_quote(part->source->splitter->work, part->source->splitter->expression, node);
}

void part_explain_missing(const struct joined_part *part, bool keeps_result, struct doubt *doubt)
{
    const struct node *path = part_node(part);
    if (path == NULL || (!part->is_absent && path->kind != NODE_INDEX))
        return;

    const struct splitter *splitter = part->source->splitter;
    const struct operand_use *use = part->source->use;
    const struct absence *found = part->is_absent ? absence_find(splitter->work, path) : NULL;

    /* A default for the beginning of a longer path would be indexed. */
    const bool needs_default =
        !keeps_result && use->is_in_text && path == use->node && part->is_null;
    absence_explain(splitter->work, splitter->expression,
                    found != NULL ? found : &(struct absence){.node = path}, needs_default, doubt);
}

void part_explain_unescaped(const struct joined_part *part, struct doubt *doubt)
{
    const struct part_source *source = part->source;

    if (source != NULL && source->use->node != NULL)
        filter_explain(source->splitter->work, source->splitter->expression, source->use->node,
                       "@uri", doubt);
}

/* Notes the absent values in one that is written as JSON. */
static void json_note(struct splitter *splitter, struct datum value)
{
    if (datum_is_absent(splitter->work, value))
        part_note(splitter, (struct operand_use){.output = value, .is_in_json = true}, PART_VALUE);
    if (value.kind < DATUM_ARRAY || value.is_encoded)
        return;

    for (uint32_t i = 0; i < value.size && work_charge_elements(splitter->work, 1); i++)
        json_note(splitter,
                  value.kind == DATUM_ARRAY ? value.items->at[i] : value.entries->at[i].value);
}

static void leaf_note(struct splitter *splitter, struct operand_use use)
{
    if (use.is_in_text && use.output.kind >= DATUM_ARRAY)
        json_note(splitter, use.output);

    if (use.node->kind != NODE_CONSTANT)
        part_note(splitter, use, PART_VALUE);
    else
        part_note(splitter, use, use.defaulted != NULL ? PART_DEFAULT : PART_LITERAL);
}

static void opaque_note(struct splitter *splitter)
{
    part_note(splitter, (struct operand_use){.converted = PART_OPAQUE, .output.kind = DATUM_TRUE},
              PART_VALUE);
}

/* Returns the use of the operands that a node joins into a string. */
static struct operand_use joined_by(struct operand_use use)
{
    use.converted = bytes_of(NULL, 0);
    use.is_in_text = true;
    use.defaulted = NULL;
    return use;
}

static void operand_evaluate(struct splitter *splitter, struct operand_use use)
{
    if (output_find(splitter, &use))
        operand_split(splitter, use);
    else
        opaque_note(splitter);
}

/* ---- strings ---- */

static bool is_sum(const struct node *node)
{
    return node->kind == NODE_OPERATE && node->operation == OPERATE_ADD;
}

/* A sum inside a sum of strings is not evaluated, so that a long chain takes linear time. */
static void summands_split(struct splitter *splitter, struct operand_use use)
{
    if (!is_sum(use.node)) {
        operand_evaluate(splitter, use);
        return;
    }

    summands_split(splitter, child_of(use, 1)); /* the left side */
    summands_split(splitter, child_of(use, 0));
}

static void sum_split(struct splitter *splitter, struct operand_use use)
{
    struct operand_use right = child_of(use, 0);

    if (is_sum(use.node) && use.output.kind == DATUM_STRING)
        summands_split(splitter, joined_by(use));
    else if (is_sum(use.node) && use.output.kind == DATUM_OBJECT && output_find(splitter, &right))
        operand_split(splitter, right); /* which may have replaced members of the left side */
    else
        leaf_note(splitter, use);
}

/* The children are in reverse order, and literals and values take turns. */
static void interpolation_split(struct splitter *splitter, struct operand_use use)
{
    const enum format format = (enum format)use.node->operation;

    for (uint32_t i = use.node->count; i-- > 0;) {
        struct operand_use part = child_of(joined_by(use), i);
        const bool is_literal = (use.node->count - 1 - i) % 2 == 0;
        if (is_literal && part.node->kind == NODE_CONSTANT && part.node->constant.size == 0)
            continue;

        part.is_escaped |= !is_literal && format == FORMAT_URI;
        if (!output_find(splitter, &part) || (!is_literal && format == FORMAT_JSON)) {
            opaque_note(splitter);
            continue;
        }
        if (part.output.kind == DATUM_NULL)
            part.converted = BYTES_LITERAL("null");
        operand_split(splitter, part);
    }
}

/* Returns whether the node has at most one output. A `?` keeps it from being plain. */
static bool is_single(const struct node *node)
{
    static const bool combines[NODE_KINDS] = {
        [NODE_INDEX] = true, [NODE_SLICE] = true,  [NODE_PIPE] = true,       [NODE_TRY] = true,
        [NODE_IF] = true,    [NODE_TEXT] = true,   [NODE_OPERATE] = true,    [NODE_NATIVE] = true,
        [NODE_EMPTY] = true, [NODE_OBJECT] = true, [NODE_ALTERNATIVE] = true};
    if (node->is_plain)
        return true;

    for (uint32_t i = 0; combines[node->kind] && i < node->count; i++)
        if (!is_single(node->child[i]))
            return false;
    return combines[node->kind];
}

/* Returns the node whose children have made the `count` elements of `[a, b]`, one each, or NULL. */
static const struct node *elements_of(const struct node *array, uint32_t count)
{
    if (array->kind != NODE_ARRAY)
        return NULL;

    const struct node *list = array->child[0]->kind == NODE_COMMA ? array->child[0] : array;
    for (uint32_t i = 0; i < list->count; i++)
        if (!is_single(list->child[i]))
            return NULL;
    return list->count == count ? list : NULL;
}

/* Splits `list | join(separator)`. The separator is null for `add`. */
static void list_split(struct splitter *splitter, struct operand_use list, struct datum separator)
{
    struct datum elements;
    if (list.output.kind != DATUM_ARRAY || !datum_open(splitter->work, list.output, &elements)) {
        opaque_note(splitter);
        return;
    }
    const struct node *written = elements_of(list.node, elements.size);

    if (elements.size == 0)
        part_note(splitter, (struct operand_use){.output = datum_text(BYTES_LITERAL(""))},
                  PART_VALUE);
    for (uint32_t i = 0; i < elements.size; i++) {
        if (i > 0 && separator.kind == DATUM_STRING && separator.size > 0)
            part_note(splitter, (struct operand_use){.output = separator}, PART_LITERAL);

        list.output = elements.items->at[i];
        list.node = written != NULL ? written->child[i] : NULL;
        if (written != NULL)
            operand_split(splitter, list);
        else
            part_note(splitter, list, PART_VALUE);
    }
}

/* ---- pipes ---- */

/* Returns whether the node only changes how its input is written. JSON has a form for null, so
 * `tojson` makes a value of it. */
static bool is_conversion(const struct node *node)
{
    if (node->kind == NODE_FORMAT)
        return node->operation != FORMAT_JSON;

    const native_function native = node->kind == NODE_NATIVE ? node->native : NULL;
    return native == value_tostring || native == string_ascii_downcase ||
           native == string_ascii_upcase || native == string_trim || native == string_ltrimstr ||
           native == string_rtrimstr;
}

static bool has_uri_stage(const struct node *pipe)
{
    for (uint32_t i = 0; i < pipe->count; i++)
        if (pipe->child[i]->kind == NODE_FORMAT && pipe->child[i]->operation == FORMAT_URI)
            return true;
    return false;
}

/* `stages` is the pipe without its last stage, and has been evaluated. */
static void last_stage_split(struct splitter *splitter, struct operand_use stages,
                             struct operand_use last)
{
    const native_function native = last.node->kind == NODE_NATIVE ? last.node->native : NULL;
    const bool is_string = last.output.kind == DATUM_STRING;
    if (native == value_tojson ||
        (last.node->kind == NODE_FORMAT && last.node->operation == FORMAT_JSON))
        json_note(splitter, stages.output);

    if (is_string && is_conversion(last.node)) {
        if (stages.converted.data == NULL && last.output.size > 0)
            stages.converted = datum_bytes(last.output);
        stages.is_in_text = true;
        operand_split(splitter, stages);
    } else if (is_string && native == array_add) {
        list_split(splitter, joined_by(stages), datum_null());
    } else if (is_string && native == string_join) {
        struct operand_use separator = child_of(last, 0);
        list_split(splitter, joined_by(stages),
                   output_find(splitter, &separator) ? separator.output : datum_null());
    } else if (last.node->is_plain || is_origin(splitter, last)) {
        operand_split(splitter, last);
    } else { /* the result comes from a later output of the first stages */
        part_note(splitter, last, PART_VALUE);
    }
}

static void pipe_split(struct splitter *splitter, struct operand_use use)
{
    assert(use.node->count > 1);
    use.is_escaped |= has_uri_stage(use.node);

    struct node shorter = *use.node;
    struct operand_use stages = use, last = child_of(use, --shorter.count);
    stages.node = shorter.count > 1 ? &shorter : shorter.child[0];
    if (!output_find(splitter, &stages)) {
        leaf_note(splitter, use);
        return;
    }

    last.input = stages.output;
    last_stage_split(splitter, stages, last);
}

/* ---- choices ---- */

static void if_split(struct splitter *splitter, struct operand_use use)
{
    struct operand_use condition = child_of(use, 0);

    if (!output_find(splitter, &condition)) {
        leaf_note(splitter, use);
        return;
    }

    const struct operand_use branch = child_of(use, datum_is_truthy(condition.output) ? 1 : 2);
    if (condition.node->is_plain || is_origin(splitter, branch))
        operand_split(splitter, branch);
    else
        leaf_note(splitter, use);
}

/* In `.x? // ""`, the mark covers the default. It does not cover `.y` in `.x? // .y`. */
static void default_split(struct splitter *splitter, struct operand_use left,
                          struct operand_use right)
{
    if (right.node->kind == NODE_CONSTANT)
        right.is_marked = has_mark(left.node) || (output_find(splitter, &left) &&
                                                  datum_is_marked(splitter->work, left.output));
    operand_split(splitter, right);
}

static void alternative_split(struct splitter *splitter, struct operand_use use)
{
    struct operand_use left = child_of(use, 0), right = child_of(use, 1);
    right.defaulted = left.node;

    if (datum_is_truthy(use.output) && is_origin(splitter, left))
        operand_split(splitter, left);
    else if (is_origin(splitter, right))
        default_split(splitter, left, right);
    else
        leaf_note(splitter, use);
}

static void binding_split(struct splitter *splitter, struct operand_use use)
{
    struct operand_use source = child_of(use, 0), body = child_of(use, 1);
    const bool has_source = output_find(splitter, &source);
    const struct environment binding = {.next = use.environment, .value = source.output};
    body.environment = &binding;

    if (has_source && (body.node->is_plain || is_origin(splitter, body)))
        operand_split(splitter, body);
    else
        leaf_note(splitter, use);
}

/* ---- objects and arrays ---- */

static void member_split(struct splitter *splitter, struct bytes key, struct operand_use member)
{
    splitter->observer->enter(splitter->observer, key);
    operand_split(splitter, member);
    splitter->observer->leave(splitter->observer);
}

static void object_split(struct splitter *splitter, struct operand_use use)
{
    assert(use.output.kind == DATUM_OBJECT);
    if (use.is_in_text) {
        leaf_note(splitter, use);
        return;
    }

    for (uint32_t i = 0; i < use.node->count; i += 2) {
        struct operand_use key = child_of(use, i), member = child_of(use, i + 1);
        bool is_found;
        if (!output_find(splitter, &key) || key.output.kind != DATUM_STRING ||
            !datum_object_get(splitter->work, use.output, datum_bytes(key.output), &member.output,
                              &is_found) ||
            !is_found)
            continue;

        if (member.node->kind == NODE_SAME || is_origin(splitter, member)) /* a key can recur */
            member_split(splitter, datum_bytes(key.output), member);
    }
}

static void array_split(struct splitter *splitter, struct operand_use use)
{
    assert(use.output.kind == DATUM_ARRAY);
    const struct node *written = elements_of(use.node, datum_count(use.output));
    struct datum elements;
    if (use.is_in_text || written == NULL || !datum_open(splitter->work, use.output, &elements)) {
        leaf_note(splitter, use);
        return;
    }

    for (uint32_t i = 0; i < elements.size; i++) {
        use.node = written->child[i];
        use.output = elements.items->at[i];
        member_split(splitter, bytes_of(NULL, 0), use);
    }
}

static void operand_split(struct splitter *splitter, struct operand_use use)
{
    static void (*const rules[NODE_KINDS])(struct splitter *, struct operand_use) = {
        [NODE_OPERATE] = sum_split,   [NODE_TEXT] = interpolation_split,
        [NODE_PIPE] = pipe_split,     [NODE_ALTERNATIVE] = alternative_split,
        [NODE_IF] = if_split,         [NODE_BIND] = binding_split,
        [NODE_OBJECT] = object_split, [NODE_ARRAY] = array_split,
    };

    if (rules[use.node->kind] != NULL)
        rules[use.node->kind](splitter, use);
    else
        leaf_note(splitter, use);
}

/* Finds the traced nulls that no rule reaches, such as those that `map` has put into objects. Only
 * a container that the evaluation has built can have one. */
static void nulls_note(struct splitter *splitter, struct datum container)
{
    struct join_observer *observer = splitter->observer;
    const bool is_array = container.kind == DATUM_ARRAY;

    for (uint32_t i = 0; i < container.size && work_charge_elements(splitter->work, 1); i++) {
        const struct datum value =
            is_array ? container.items->at[i] : container.entries->at[i].value;
        const bool is_built = value.kind >= DATUM_ARRAY && !value.is_encoded;
        if (!is_built && !datum_is_absent(splitter->work, value) &&
            !datum_is_marked(splitter->work, value))
            continue;

        observer->enter(observer,
                        is_array ? bytes_of(NULL, 0) : datum_bytes(container.entries->at[i].key));
        if (is_built)
            nulls_note(splitter, value);
        else
            part_note(splitter, (struct operand_use){.output = value}, PART_VALUE);
        observer->leave(observer);
    }
}

static struct datum datum_of(struct series_value value)
{
    return value.deferred != NULL ? *value.deferred : datum_of_value(value.bytes);
}

void expression_observe_joins(const struct evaluated *evaluated,
                              const struct expression_context *context,
                              struct join_observer *observer)
{
    ARENA_CHECKED; /* observing changes no outcome */
    struct work own = {.arena = context->arena, .checked = 1};
    struct work *work = evaluated->series != NULL ? series_work(evaluated->series) : &own;
    work->fuel = *context->fuel;
    work->now_us = context->now_us;
    work->zones = context->zones;
    work->deferred = NULL;

    struct splitter splitter = {work, context, observer, evaluated->expression};
    struct operand_use root = {.node = evaluated->expression->root,
                               .input = datum_of(evaluated->input),
                               .output = datum_of(evaluated->result),
                               .is_in_text = observer->is_in_text};
    struct operand_use traced = root; /* an encoded result does not show how its nulls arose */
    const bool is_traced = evaluated->has_traced_null && output_find(&splitter, &traced);
    if (is_traced)
        root.output = traced.output;
    if (root.is_in_text && root.output.kind == DATUM_NULL)
        root.converted = BYTES_LITERAL("null");

    observer->expression = evaluated->expression;
    /* An expression without any output has the result null, which none of its nodes has made. */
    if (root.output.kind == DATUM_NULL && !root.node->is_plain && !is_origin(&splitter, root))
        leaf_note(&splitter, root);
    else
        operand_split(&splitter, root);
    if (is_traced && !root.is_in_text && root.output.kind >= DATUM_ARRAY && !root.output.is_encoded)
        nulls_note(&splitter, root.output);
    observer->expression = NULL;
    observer->is_in_text = false;
}
