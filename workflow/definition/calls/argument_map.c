#include "workflow/definition/calls/argument_map.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"

#define VARIABLE "PAWL_ARGUMENTS"

static bool dsl_has_argument_maps(const struct compile *compile)
{
    const struct bytes dsl = value_map_string(
        value_map_part(compile->document, BYTES_LITERAL("document")), BYTES_LITERAL("dsl"));
    return dsl.size >= 5 && dsl.data[4] <= '2' &&
           (dsl.size == 5 || dsl.data[5] == '-' || dsl.data[5] == '+');
}

/* Returns a writable copy of the part at `key` of a map, which is added as an empty map if it is
 * missing. */
static struct template *part_edit(struct compile *compile, struct template *map, struct bytes key)
{
    struct template *parts = arena_array(compile->arena, map->count + 1, sizeof *parts);
    struct bytes *keys = arena_array(compile->arena, map->count + 1, sizeof *keys);
    size_t found = map->count;
    for (size_t i = 0; i < map->count; i++) {
        parts[i] = map->parts[i];
        keys[i] = map->keys[i];
        found = bytes_equal(keys[i], key) ? i : found;
    }
    if (found == map->count) {
        parts[map->count] = (struct template){.kind = TEMPLATE_MAP};
        keys[map->count++] = key;
    }
    map->parts = parts;
    map->keys = keys;
    return &parts[found];
}

static enum pawl_error shell_translate(struct compile *compile, struct bytes map,
                                       struct template *arguments)
{
    struct template *words = arena_array(compile->arena, 2 * arguments->count + 1, sizeof *words);
    struct node_pairs pairs = node_pairs_of(map);
    struct node_pair pair;
    size_t count = 0;
    for (size_t i = 0; node_pair_next(&pairs, &pair); i++) {
        words[count++] = (struct template){.kind = TEMPLATE_VALUE, .value = pair.key_node};
        if (value_kind_of(pair.value) != VALUE_NULL)
            words[count++] = arguments->parts[i];
    }
    arguments->kind = TEMPLATE_ARRAY;
    arguments->parts = words;
    arguments->count = count;
    return PAWL_OK;
}

static const char *prelude_of(struct bytes language)
{
    if (bytes_equal(language, BYTES_LITERAL("python")))
        return "globals().update(__import__('json').loads(__import__('os').environ['" VARIABLE
               "']))\n";
    if (bytes_equal(language, BYTES_LITERAL("js")) ||
        bytes_equal(language, BYTES_LITERAL("javascript")))
        return "Object.assign(globalThis, JSON.parse(process.env." VARIABLE "));\n";
    return NULL;
}

/* Puts literal text before the text that `code` produces. */
static enum pawl_error text_prepend(struct compile *compile, const char *prefix,
                                    struct template *code)
{
    const size_t count = code->kind == TEMPLATE_TEXT ? code->count : 1;
    struct template *parts = arena_array(compile->arena, count + 1, sizeof *parts);
    parts[0] = (struct template){.kind = TEMPLATE_VALUE, .value = bytes_string(prefix)};
    memcpy(&parts[1], code->kind == TEMPLATE_TEXT ? code->parts : code, count * sizeof *parts);
    if (code->kind == TEMPLATE_VALUE && !value_string(code->value, &parts[1].value))
        return PAWL_E_INTERNAL;
    code->kind = TEMPLATE_TEXT;
    code->parts = parts;
    code->count = count + 1;
    return PAWL_OK;
}

static enum pawl_error script_translate(struct compile *compile, struct bytes node,
                                        struct template *script, struct template *arguments)
{
    const char *prelude = prelude_of(value_map_string(node, BYTES_LITERAL("language")));
    const struct template map = *arguments;
    struct bytes text;
    *arguments = (struct template){.kind = TEMPLATE_ARRAY};
    struct template *code = part_edit(compile, script, BYTES_LITERAL("code"));
    if (prelude == NULL || !node_get(node, "code", &text) || code->has_secret)
        return compile_fail(compile, node_key(node, "arguments"), PAWL_E_UNSUPPORTED,
                            FINDING(compile, UNSUPPORTED, named_string("key", "arguments")),
                            "a map of arguments needs inline 'code' in js or python, without "
                            "secrets in the code; otherwise write the arguments as a list");
    TRY(text_prepend(compile, prelude, code));
    struct template *environment = part_edit(compile, script, BYTES_LITERAL("environment"));
    *part_edit(compile, environment, BYTES_LITERAL(VARIABLE)) = map;
    return PAWL_OK;
}

enum pawl_error argument_map_translate(struct compile *compile, struct bytes type, struct bytes run,
                                       struct template *compiled)
{
    const struct bytes node = value_map_part(run, type);
    struct bytes map;
    if (!node_get(node, "arguments", &map) || value_kind_of(map) != VALUE_MAP)
        return PAWL_OK;
    if (!dsl_has_argument_maps(compile))
        return compile_fail(compile, map, PAWL_E_INVALID,
                            FINDING(compile, WRONG_TYPE, named_string("key", "arguments"),
                                    named_string("expected", "list"),
                                    named_string("actual", "map")),
                            "'arguments' must be a list; a map needs dsl 1.0.0 to 1.0.2");
    if (compile->findings != NULL && compile->findings->error_count > 0)
        return PAWL_OK; /* the template is incomplete */
    struct template *program = part_edit(compile, compiled, type);
    struct template *arguments = part_edit(compile, program, BYTES_LITERAL("arguments"));
    return bytes_equal(type, BYTES_LITERAL("shell"))
               ? shell_translate(compile, map, arguments)
               : script_translate(compile, node, program, arguments);
}
