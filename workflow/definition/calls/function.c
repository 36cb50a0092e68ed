/* Functions: what a call names, and its arguments.
 *
 * 1. A name that stands under use.functions is that task; `name:version@default` and any other name
 * is a step type that workers serve.
 * 2. A worker gets the arguments of the function with those of the call over them. What connectors
 * do has arguments of the language's own: those of the function, in which `.` is what the call
 * gives.
 * 3. A function that is more than a call with its arguments is compiled into each task that calls
 * it. What that task gives is its input.
 * 4. Inside a function its own name is the step type of that name.
 */
#include "workflow/definition/calls/function.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/calls/connector.h"
#include "workflow/definition/calls/elsewhere.h"
#include "workflow/definition/read/compile.h"

/* A function by name as written: the step type, and what each of use.functions on the way there
 * calls the next one with, the outermost first; empty: nothing. */
enum { INDIRECTION_MAX = 8 };
struct function_use {
    struct bytes type; /* empty: it ends at a task: */
    struct bytes name, body;
    struct bytes with[INDIRECTION_MAX + 1];
    uint32_t with_count;
};

bool step_type_is_valid(struct bytes text)
{
    if (text.size == 0 || text.size > NAME_BYTES_MAX)
        return false;
    for (size_t i = 0; i < text.size; i++) {
        uint8_t c = text.data[i];
        bool is_plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
        if (!is_plain && (i == 0 || memchr("._:/-", c, 5) == NULL))
            return false;
    }
    return true;
}

/* It is nothing but a call, of one step. */
static bool is_call(struct bytes entry)
{
    struct bytes part;
    const uint32_t known = node_get(entry, "call", &part) + node_get(entry, "with", &part);
    return node_get(entry, "call", &part) && node_pairs_of(entry).left == known &&
           connector_subscription(entry).size == 0;
}

static enum pawl_error function_entry(struct compile *compile, struct bytes entry,
                                      struct function_use *use, struct bytes *name_out,
                                      struct bytes *node_out)
{
    struct bytes part;
    (void)node_get(entry, "call", &part);
    *node_out = part;
    TRY(node_want_string(compile, part, "the call of a reusable task", name_out));
    struct bytes *with = &use->with[use->with_count++];
    if (!node_get(entry, "with", &part))
        return PAWL_OK;
    TRY(node_want_map(compile, part, "the arguments of a reusable task"));
    if (node_pairs_of(part).left > FUNCTION_ARGUMENTS_MAX)
        return compile_fail(
            compile, part, PAWL_E_LIMIT,
            FINDING(compile, TOO_MANY, named_number("limit", FUNCTION_ARGUMENTS_MAX)),
            "a reusable task under 'use' can have at most %d arguments of its own",
            FUNCTION_ARGUMENTS_MAX);
    *with = part;
    return PAWL_OK;
}

/* A function whose task is being read, and those around it. */
struct open_function {
    struct bytes name;
    const struct open_function *around;
};

/* It is the innermost one: the name is the step type, not the function. */
static bool is_innermost(const struct compile *compile, struct bytes name)
{
    return compile->open != NULL && bytes_equal(compile->open->name, name);
}

static enum pawl_error circle_tell(const struct compile *compile, struct bytes node)
{
    return compile_fail(compile, node, PAWL_E_INVALID, REASON(RECURSIVE_FUNCTION),
                        "the reusable tasks under 'use' call each other in a cycle");
}

/* A task that calls a built-in function does not get here. */
static enum pawl_error built_in_reject(struct compile *compile, struct bytes node,
                                       struct bytes name)
{
    static const char *const names[] = {"pawl.attributes", "pawl.code",  "pawl.compensate",
                                        "pawl.commit",     "pawl.human", "pawl.people",
                                        "pawl.reply"};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        if (bytes_equal(name, bytes_string(names[i])))
            return compile_fail(
                compile, node, PAWL_E_INVALID,
                FINDING(compile, MISPLACED_FUNCTION, named_string("name", names[i])),
                "'%s' is a built-in call, so it cannot be a compensation or "
                "have another name under 'use'; call it directly from a task",
                names[i]);
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, UNKNOWN_FUNCTION, named_text("name", name)),
                        "'%.*s' is not a built-in call; those are pawl.attributes, "
                        "pawl.code, pawl.compensate, pawl.commit, pawl.file.read, "
                        "pawl.file.rows, pawl.file.write, pawl.human, pawl.people and pawl.reply",
                        TEXT_OF(name));
}

static enum pawl_error function_find(struct compile *compile, struct bytes node,
                                     struct function_use *use_out)
{
    struct bytes name, entry, at = node;
    struct function_use use = {.type = {NULL, 0}};
    TRY(node_want_string(compile, node, "'call'", &name));
    for (int i = 0; !is_innermost(compile, name) && value_map_get(compile->functions, name, &entry);
         i++) {
        struct bytes before = name;
        TRY(node_want_map(compile, entry, "a reusable task"));
        if (!is_call(entry)) {
            use.name = name;
            use.body = entry;
            *use_out = use;
            for (const struct open_function *open = compile->open; open != NULL;
                 open = open->around)
                if (bytes_equal(open->name, name))
                    return circle_tell(compile, at);
            return PAWL_OK;
        }
        TRY(function_entry(compile, entry, &use, &name, &at));
        if (bytes_equal(before, name))
            break; /* a function that names itself binds the step type of that name */
        if (i == INDIRECTION_MAX)
            return circle_tell(compile, at);
    }
    TRY(compile_elsewhere(compile, at, &name));
    if (!step_type_is_valid(name))
        return compile_fail(
            compile, at, PAWL_E_INVALID, FINDING(compile, INVALID_NAME, named_text("name", name)),
            "'%.*s' is not a valid name for a call: use up to %d letters, digits and "
            ". _ : / -, starting with a letter or digit",
            TEXT_OF(name), NAME_BYTES_MAX);
    if (bytes_have_prefix(name, BYTES_LITERAL("pawl.")) && !connector_is_called(name))
        return built_in_reject(compile, at, name);
    use.type = name;
    *use_out = use;
    return PAWL_OK;
}

/* Those of a map that `but` does not have. */
static enum pawl_error arguments_add(struct compile *compile, struct bytes map, struct bytes but,
                                     enum expression_place place, struct template *out,
                                     struct template *parts, struct bytes *keys)
{
    struct node_pairs pairs = node_pairs_of(map);
    struct node_pair pair;
    struct bytes other;
    while (node_pair_next(&pairs, &pair)) {
        if (value_map_get(but, pair.key, &other))
            continue;
        const struct template *part = NULL;
        CHECK(compile, compile_template(compile, pair.value, place, &part));
        if (part == NULL)
            continue;
        keys[out->count] = pair.key;
        parts[out->count++] = *part;
        out->slots |= part->slots;
        out->reads_dot = out->reads_dot || part->reads_dot;
    }
    return PAWL_OK;
}

/* Returns the arguments that set `key`: those of the call, or else those of the function. */
static struct bytes setter_of(const char *key, struct bytes own, struct bytes with)
{
    return value_map_part(with, bytes_string(key)).size > 0 ? with : own;
}

/* A worker can serve a type such as `model.train`, which has no `messages`. The connector checks
 * the arguments that are computed. */
static enum pawl_error stream_check(const struct compile *compile, struct bytes type,
                                    struct bytes own, struct bytes with)
{
    const struct bytes streaming = setter_of("stream", own, with);
    if (!compile_is_new(compile) || !bytes_have_prefix(type, BYTES_LITERAL("model.")) ||
        value_map_part(setter_of("messages", own, with), BYTES_LITERAL("messages")).size == 0 ||
        !value_map_is_true(streaming, BYTES_LITERAL("stream")) ||
        !value_map_is_true(setter_of("sensitive", own, with), BYTES_LITERAL("sensitive")))
        return PAWL_OK;

    return compile_fail(compile, node_key(streaming, "stream"), PAWL_E_INVALID,
                        FINDING(compile, CONFLICTING_KEYS, named_string("key", "stream"),
                                named_string("otherKey", "sensitive")),
                        "a 'sensitive' step cannot 'stream' its answer; remove one of the two");
}

/* Those of the function with those of the call over them. NULL: neither has any. */
static enum pawl_error worker_arguments(struct compile *compile, const struct function_use *use,
                                        struct bytes with, enum expression_place place,
                                        const struct template **template_out)
{
    struct bytes own = {NULL, 0};
    for (uint32_t i = 0; i < use->with_count && own.size == 0; i++)
        own = use->with[i];
    if (bytes_have_prefix(use->type, BYTES_LITERAL("api."))) {
        const struct bytes path = value_map_part(with, BYTES_LITERAL("store"));
        compile->result_path = path.size > 0 ? path : value_map_part(own, BYTES_LITERAL("store"));
    }
    TRY(stream_check(compile, use->type, own, with));
    *template_out = NULL;
    if (own.size == 0 && with.size == 0)
        return PAWL_OK;
    if (own.size == 0 || with.size == 0)
        return compile_template(compile, with.size == 0 ? own : with, place, template_out);
    size_t capacity = (size_t)node_pairs_of(with).left + node_pairs_of(own).left;
    struct template *merged = ARENA_NEW(compile->arena, struct template);
    struct template *parts = arena_array(compile->arena, capacity, sizeof *parts);
    struct bytes *keys = arena_array(compile->arena, capacity, sizeof *keys);
    *merged = (struct template){.kind = TEMPLATE_MAP, .parts = parts, .keys = keys};
    TRY(arguments_add(compile, with, value_empty_map, place, merged, parts, keys));
    TRY(arguments_add(compile, own, with, place, merged, parts, keys));
    *template_out = merged;
    return PAWL_OK;
}

/* The body, in which `.` is what it is called with. */
static enum pawl_error call_around(struct compile *compile, struct bytes with,
                                   enum expression_place place, const struct template **body)
{
    const struct template *dot;
    if (with.size == 0)
        return PAWL_OK;
    TRY(compile_template(compile, with, place, &dot));
    compile_within(compile, dot, *body, body);
    return PAWL_OK;
}

static enum pawl_error connector_arguments(struct compile *compile, const struct function_use *use,
                                           struct bytes call, struct bytes with,
                                           enum expression_place place,
                                           const struct template **template_out)
{
    const bool is_function = use->with_count > 0;
    uint32_t left = is_function ? use->with_count - 1 : 0;
    const struct bytes own = is_function ? use->with[left] : with;
    if (own.size == 0)
        return compile_fail(compile, call, PAWL_E_INVALID,
                            FINDING(compile, MISSING_KEY, named_string("key", "with")),
                            "'call: %.*s' is missing 'with'", TEXT_OF(use->type));
    TRY(compile_connector(compile, use->type, own, place, template_out));
    while (left > 0)
        TRY(call_around(compile, use->with[--left], place, template_out));
    return is_function ? call_around(compile, with, place, template_out) : PAWL_OK;
}

/* The input of a task: what each function on the way there gives the next one. NULL: what the
 * caller has. */
static enum pawl_error body_input(struct compile *compile, const struct function_use *use,
                                  struct bytes with, enum expression_place place,
                                  const struct template **input_out)
{
    const struct template *input = NULL, *outer;
    for (uint32_t i = use->with_count + 1; i-- > 0;) {
        const struct bytes layer = i == 0 ? with : use->with[i - 1];
        if (layer.size == 0)
            continue;
        TRY(compile_template(compile, layer, place, &outer));
        if (input != NULL)
            compile_within(compile, outer, input, &input);
        else
            input = outer;
    }
    *input_out = input;
    return PAWL_OK;
}

static enum pawl_error with_check(struct compile *compile, struct bytes with, struct bytes type,
                                  enum expression_place place)
{
    struct bytes text;
    if (!value_string(with, &text) || !text_is_expression(text))
        return node_want_map(compile, with, "'with'");

    const struct reason reason = type_mismatch(compile, with, VALUE_MAP);
    if (connector_is_called(type) || place == PLACE_UNDO)
        return compile_fail(compile, with, PAWL_E_INVALID, reason,
                            "'with' is a string; it must be a map; give each argument an "
                            "expression of its own");
    return compile_fail(compile, with, PAWL_E_INVALID, reason,
                        "'with' is a string; it must be a map; a call without 'with' gets the "
                        "task's input, so replace it with input: { from: '%.*s' }",
                        TEXT_OF(text));
}

enum pawl_error compile_function_call(struct compile *compile, struct bytes node,
                                      enum expression_place place, struct function_call *call_out)
{
    struct bytes call = {NULL, 0}, with = {NULL, 0};
    struct function_use use = {.type = {NULL, 0}};
    (void)node_get(node, "call", &call);
    CHECK(compile, function_find(compile, call, &use));
    if (node_get(node, "with", &with))
        CHECK(compile, with_check(compile, with, use.type, place));
    *call_out = (struct function_call){.type = use.type, .name = use.name, .body = use.body};
    if (use.body.size > 0)
        return body_input(compile, &use, with, place, &call_out->with);
    if (use.with_count == 0)
        call_out->subscription = connector_subscription(node);
    return connector_is_called(use.type)
               ? connector_arguments(compile, &use, call, with, place, &call_out->with)
               : worker_arguments(compile, &use, with, place, &call_out->with);
}

/* Those of addresses have none that a task could have. */
static struct bytes body_name(struct bytes name)
{
    return memchr(name.data, '/', name.size) == NULL ? name : BYTES_LITERAL("function");
}

enum pawl_error compile_function_body(struct compile *compile, const struct function_call *call,
                                      const struct task *owner, uint32_t *first_out)
{
    const struct open_function open = {.name = call->name, .around = compile->open};
    const char *around[VARIABLES_MAX];
    struct task_place place = {
        .name = body_name(call->name), .source = call->body, .owner = owner->index};
    struct task *task = NULL;
    compile_pointer(compile, owner->pointer, "/call", 0, place.name, &place.pointer);
    compile_variables_hide(compile, around);
    compile->open = &open;
    const enum pawl_error error = compile_alone(compile, &place, &task);
    compile->open = open.around;
    compile_variables_show(compile, around);
    *first_out = task != NULL ? task->index : 0;
    return error;
}

enum pawl_error compile_functions_check(struct compile *compile)
{
    struct node_pairs pairs = node_pairs_of(compile->functions);
    const uint32_t task_count = compile->task_count;
    struct node_pair pair;
    uint32_t first;
    while (node_pair_next(&pairs, &pair)) {
        const struct function_call call = {.name = pair.key, .body = pair.value};
        if (is_call(pair.value))
            continue;
        CHECK(compile, compile_function_body(compile, &call, compile->tasks[0], &first));
        compile->task_count = task_count; /* nothing runs them */
    }
    return PAWL_OK;
}

enum pawl_error compile_function_check(struct compile *compile, struct bytes name_node)
{
    struct function_use use;
    const struct template *unused;
    TRY(function_find(compile, name_node, &use));
    if (use.body.size > 0 || !connector_is_called(use.type))
        return PAWL_OK;
    return connector_arguments(compile, &use, name_node, bytes_of(NULL, 0), PLACE_TASK, &unused);
}
