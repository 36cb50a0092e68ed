#include "workflow/definition/read/secret.h"

#include "proto/base/arena_take.h"
#include "proto/memory/arena_try.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"

#define VARIABLE "$secrets"

bool secret_is_named(struct bytes expression)
{
    return bytes_have_prefix(expression, BYTES_LITERAL(VARIABLE));
}

enum pawl_error compile_secret_misplaced(const struct compile *compile, struct bytes node)
{
    if (!compile->takes_secrets)
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(MISPLACED_SECRET),
                            "only connectors have secrets: $secrets is allowed in the arguments of "
                            "'call: http' and similar calls, and in 'run'");
    return compile_fail(compile, node, PAWL_E_INVALID, REASON(MISPLACED_SECRET),
                        "a secret can only be inserted into a string, because expressions never "
                        "see it; write 'Bearer ${ $secrets.token }'");
}

/* ---- naming one ---- */

static bool is_letter(uint8_t c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           c == '-';
}

static struct bytes behind(struct bytes text, size_t size)
{
    return bytes_of(text.data + size, text.size - size);
}

/* `.name`, `."name"` or `["name"]` at the beginning of a text, which goes on behind it. */
static bool member_take(struct bytes *text, struct bytes *name_out)
{
    size_t size = 0;
    struct bytes rest = *text;
    const bool has_dot = rest.size > 0 && rest.data[0] == '.';
    rest = behind(rest, has_dot);
    const bool has_bracket = rest.size > 0 && rest.data[0] == '[';
    rest = behind(rest, has_bracket);
    const bool has_quote = rest.size > 0 && rest.data[0] == '"';
    rest = behind(rest, has_quote);
    while (size < rest.size && (has_quote ? rest.data[size] != '"' && rest.data[size] != '\\'
                                          : is_letter(rest.data[size])))
        size++;
    *name_out = bytes_of(rest.data, size);
    rest = behind(rest, size);
    if (size == 0 || !(has_dot || has_bracket) || (has_bracket && !has_quote) ||
        rest.size < (size_t)has_quote + has_bracket || (has_quote && rest.data[0] != '"') ||
        (has_bracket && rest.data[1] != ']'))
        return false;
    *text = behind(rest, (size_t)has_quote + has_bracket);
    return true;
}

/* use.secrets has it. */
static enum pawl_error name_check(const struct compile *compile, struct bytes node,
                                  struct bytes name)
{
    struct suggestion suggestion;
    struct bytes element, text;
    suggestion_begin(&suggestion);
    struct node_elements elements = node_elements_of(compile->secrets);
    while (node_element_next(&elements, &element))
        if (value_string(element, &text)) {
            if (bytes_equal(text, name))
                return PAWL_OK;
            suggestion_offer(&suggestion, name, text);
        }
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, UNDEFINED_NAME, named_string("section", "secrets"),
                                named_text("name", name),
                                named_string("suggestion", suggestion.word)),
                        "use.secrets has no '%.*s'%s", TEXT_OF(name), suggestion.text);
}

/* An array of one part, the secret. */
static void secret_make(struct compile *compile, const struct bytes *names, size_t count,
                        struct template *out)
{
    struct buffer value = {.limit = 0};
    BUFFER_SCOPED(&value);
    struct template *part = ARENA_NEW(compile->arena, struct template);
    pack_map(&value, 1);
    pack_text(&value, "secret");
    pack_array(&value, (uint32_t)count);
    for (size_t i = 0; i < count; i++)
        pack_string(&value, names[i]);
    const struct bytes copy = arena_copy(compile->arena, buffer_bytes(&value));
    *part = (struct template){.kind = TEMPLATE_VALUE, .value = copy};
    *out = (struct template){
        .kind = TEMPLATE_ARRAY, .parts = part, .count = 1, .reads_dot = true, .has_secret = true};
}

enum pawl_error compile_secret(struct compile *compile, struct bytes node, struct bytes expression,
                               struct template *out)
{
    enum { NAMES_MAX = 8 };
    struct bytes names[NAMES_MAX], rest = behind(expression, sizeof VARIABLE - 1);
    size_t count = 0;
    while (rest.size > 0) {
        if (count == NAMES_MAX || !member_take(&rest, &names[count]))
            return compile_secret_misplaced(compile, node);
        count++;
    }
    if (count == 0)
        return compile_secret_misplaced(compile, node);
    TRY(name_check(compile, node, names[0]));
    secret_make(compile, names, count, out);
    return PAWL_OK;
}

enum pawl_error compile_secret_use(struct compile *compile, struct bytes node, struct template *out)
{
    struct bytes name;
    TRY(node_want_string(compile, node, "the name of a secret", &name));
    TRY(name_check(compile, node, name));
    secret_make(compile, &name, 1, out);
    return PAWL_OK;
}

/* ---- where they are ---- */

/* From the arguments down to a part of them. */
struct way {
    const struct way *before;
    struct bytes key; /* data NULL: an element of an array */
    uint32_t element, length;
};

static void way_pack(const struct way *way, struct buffer *out)
{
    if (way->before == NULL)
        return;
    way_pack(way->before, out);
    if (way->key.data != NULL)
        pack_string(out, way->key);
    else
        pack_unsigned(out, way->element);
}

static uint32_t places_add(const struct template *template, const struct way *way,
                           struct buffer *out)
{
    uint32_t count = 0;
    if (template->has_secret) {
        pack_array(out, way->length);
        way_pack(way, out);
        return 1;
    }
    if (template->kind != TEMPLATE_MAP && template->kind != TEMPLATE_ARRAY)
        return 0;
    for (size_t i = 0; i < template->count; i++) {
        const struct way next = {.before = way,
                                 .key = template->kind == TEMPLATE_MAP ? template->keys[i]
                                                                       : bytes_of(NULL, 0),
                                 .element = (uint32_t)i,
                                 .length = way->length + 1};
        count += places_add(&template->parts[i], &next, out);
    }
    return count;
}

enum pawl_error compile_argument_add(struct compile *compile, const char *key, struct bytes value,
                                     struct template *map)
{
    struct template *parts = arena_array(compile->arena, map->count + 1, sizeof *parts);
    struct bytes *keys = arena_array(compile->arena, map->count + 1, sizeof *keys);
    memcpy(parts, map->parts, map->count * sizeof *parts);
    memcpy(keys, map->keys, map->count * sizeof *keys);
    parts[map->count] = (struct template){.kind = TEMPLATE_VALUE, .value = value};
    keys[map->count] = bytes_string(key);
    map->parts = parts;
    map->keys = keys;
    map->count++;
    return PAWL_OK;
}

enum pawl_error compile_files_guard(struct compile *compile, struct bytes name,
                                    struct template *arguments)
{
    struct template guard;
    secret_make(compile, &name, 1, &guard);
    TRY(compile_argument_add(compile, "requires", value_null, arguments));

    /* The parts are a copy that was just made. */
    ((struct template *)(uintptr_t)arguments->parts)[arguments->count - 1] = guard;
    arguments->reads_dot = true;
    return PAWL_OK;
}

enum pawl_error compile_secret_places(struct compile *compile, struct template *arguments)
{
    struct buffer places = {.limit = 0}, value = {.limit = 0};
    BUFFER_SCOPED(&places);
    BUFFER_SCOPED(&value);
    const uint32_t count = places_add(arguments, &(struct way){.before = NULL}, &places);
    pack_array(&value, count);
    buffer_append(&value, places.data, places.size);
    value.is_failed |= places.is_failed;
    const struct bytes copy = arena_take(compile->arena, &value);
    return count > 0 ? compile_argument_add(compile, "secrets", copy, arguments) : PAWL_OK;
}

static void uses_add(const struct template *template, bool is_in_place, struct bytes name,
                     struct secret_uses *uses)
{
    struct bytes first, text;
    if (is_in_place && template->kind == TEMPLATE_VALUE) {
        struct node_elements way =
            node_elements_of(value_map_part(template->value, BYTES_LITERAL("secret")));
        if (node_element_next(&way, &first) && value_string(first, &text) &&
            bytes_equal(text, name))
            *uses = (struct secret_uses){true, uses->is_divided || way.left > 0};
    }
    if (template->kind == TEMPLATE_WITHIN)
        uses_add(&template->parts[1], false, name, uses);
    if (template->kind == TEMPLATE_MAP || template->kind == TEMPLATE_ARRAY)
        for (size_t i = 0; i < template->count; i++)
            uses_add(&template->parts[i], template->has_secret, name, uses);
}

struct secret_uses secret_uses(const struct template *arguments, struct bytes name)
{
    struct secret_uses uses = {false, false};
    if (arguments != NULL)
        uses_add(arguments, false, name, &uses);
    return uses;
}
