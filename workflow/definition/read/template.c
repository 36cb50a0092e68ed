/* Expressions and templates of a document.
 *
 * 1. Inside `${ }` braces pair, except in jq's strings and comments.
 * 2. Which variables an expression may name depends on where it stands (the language's table of
 * runtime expression arguments); a name that is not allowed there is an error of the text.
 */
#include "workflow/definition/read/template.h"

#include "proto/base/array.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/definition/read/read_headers.h"
#include "workflow/definition/read/secret.h"
#include "workflow/expression/patterns.h"
#include "workflow/expression/reads.h"

#define BIT(slot) ((uint64_t)1 << (slot))

bool text_is_foreign(struct bytes inside)
{
    if (inside.size == 0 || memchr(inside.data, '(', inside.size) != NULL)
        return false;
    const uint8_t first = inside.data[0];
    return (first >= '0' && first <= '9') || ((first | 0x20) >= 'a' && (first | 0x20) <= 'z') ||
           first == '_' || (inside.size == 1 && first != '.');
}

static uint64_t place_slots(enum expression_place place)
{
    const uint64_t always = BIT(SLOT_WORKFLOW) | BIT(SLOT_RUNTIME);
    switch (place) {
    case PLACE_WORKFLOW_INPUT:
        return always;
    case PLACE_WORKFLOW_OUTPUT:
        return always | BIT(SLOT_CONTEXT);
    case PLACE_TASK_BEGIN:
        return always | BIT(SLOT_CONTEXT) | BIT(SLOT_TASK);
    case PLACE_TASK:
    case PLACE_OUTPUT:
        return always | BIT(SLOT_CONTEXT) | BIT(SLOT_TASK) | BIT(SLOT_INPUT);
    case PLACE_EXPORT:
    case PLACE_UNDO:
        return always | BIT(SLOT_CONTEXT) | BIT(SLOT_TASK) | BIT(SLOT_INPUT) | BIT(SLOT_OUTPUT);
    }
    return always;
}

static const char *expression_hint(struct bytes node, struct bytes text)
{
    if (memmem(text.data, text.size, "$secret.", 8) != NULL)
        return "; did you mean $secrets?";
    if (memmem(text.data, text.size, "$authorization", 14) != NULL)
        return "; pawl does not provide $authorization, because credentials stay in the connector";
    const bool is_braced = text.size > 0 && text.data >= node.data + 2 &&
                           text.data < node.data + node.size && text.data[-1] == '{' &&
                           text.data[-2] == '$';
    return is_braced && text_is_foreign(text) ? "; " TEMPLATE_ESCAPE_HINT : "";
}

static void reads_note(struct task *task, const struct expression *expression,
                       enum expression_place place)
{
    const uint64_t slots = expression_slots_used(expression);
    const bool reads_dot =
        place != PLACE_OUTPUT && place != PLACE_EXPORT && expression_reads_input(expression);
    task->reads_raw_input |=
        (slots & BIT(SLOT_TASK)) != 0 || (reads_dot && place == PLACE_TASK_BEGIN);
    task->reads_input |= (slots & BIT(SLOT_INPUT)) != 0 || reads_dot;
}

static enum pawl_error patterns_check(struct compile *compile, struct bytes node,
                                      const struct expression *expression)
{
    struct pawl_diag diag = {.line = 0};
    if (compile->findings == NULL || !expression_has_invalid_pattern(expression, &diag))
        return PAWL_OK;
    TRY(compile_warn(compile, node,
                     FINDING(compile, INVALID_PATTERN, named_string("cause", diag.text)),
                     "a regular expression here always fails: %s", diag.text));
    return PAWL_OK;
}

static enum pawl_error site_note(struct compile *compile, struct bytes node,
                                 const struct expression *expression)
{
    if (compile->findings == NULL)
        return PAWL_OK;
    if (!ARENA_RESERVE(compile->findings->arena, &compile->sites, &compile->site_capacity,
                       compile->site_count + 1))
        return PAWL_E_NO_MEMORY;
    compile->sites[compile->site_count++] =
        (struct expression_site){expression, node, compile->task};
    return PAWL_OK;
}

static void starter_note(struct compile *compile, const struct expression *expression)
{
    const struct bytes name = BYTES_LITERAL("startedBy");
    expression_note_member(expression, SLOT_WORKFLOW, name, &compile->uses_whole_workflow,
                           &compile->names_starter);
    if ((compile->uses_whole_workflow && compile->names_starter) ||
        expression_reads_member(expression, SLOT_WORKFLOW, name))
        compile->definition->reads_starter = true;
}

static enum pawl_error expression_read(struct compile *compile, struct bytes node,
                                       struct bytes text, enum expression_place place,
                                       const struct expression **expression_out)
{
    static const char *const fixed[] = {"context", "input",    "output",
                                        "task",    "workflow", "runtime"};
    const char *names[SLOT_TASKS_FIRST + VARIABLES_MAX];
    uint64_t allowed = place_slots(place);
    for (size_t slot = 0; slot < SLOT_TASKS_FIRST; slot++)
        names[slot] = (allowed & BIT(slot)) != 0 ? fixed[slot] : "";
    for (uint32_t i = 0; i < compile->variable_count; i++) {
        names[SLOT_TASKS_FIRST + i] = compile->variables[i];
        for (uint32_t k = 0; k < i; k++)
            if (strcmp(compile->variables[k], compile->variables[i]) == 0)
                names[SLOT_TASKS_FIRST + k] = ""; /* the inner variable hides the outer one */
    }
    struct expression_names known = {names, SLOT_TASKS_FIRST + compile->variable_count};
    struct pawl_diag diag = {.line = 0};
    struct bytes zone;
    enum pawl_error error = expression_compile(text, &known, compile->arena, expression_out, &diag);
    if (error == PAWL_OK) {
        compile->reads_context |= place != PLACE_EXPORT &&
                                  (expression_slots_used(*expression_out) & BIT(SLOT_CONTEXT)) != 0;
        if (compile->definition != NULL)
            starter_note(compile, *expression_out);
        if (compile->task != NULL)
            reads_note(compile->task, *expression_out, place);
        if (compile->zone_exists != NULL &&
            expression_find_unknown_zone(*expression_out, compile->zone_exists, &zone))
            return compile_fail(compile, node, PAWL_E_INVALID,
                                FINDING(compile, UNKNOWN_TIME_ZONE, named_text("timeZone", zone)),
                                "there is no time zone '%.*s'; write an IANA name such as "
                                "Europe/Berlin, or an offset such as +02:00",
                                TEXT_OF(zone));
        read_headers_note(compile, node, *expression_out);
        TRY(site_note(compile, node, *expression_out));
        return patterns_check(compile, node, *expression_out);
    }
    if (error == PAWL_E_NO_MEMORY)
        return error;
    if (memmem(text.data, text.size, "$secrets", 8) != NULL)
        return compile_secret_misplaced(compile, node);
    return compile_fail(compile, node, error,
                        FINDING(compile, INVALID_EXPRESSION, named_text("expression", text),
                                named_string("problem", diag.text),
                                named_number("line", (uint64_t)diag.line),
                                named_number("column", (uint64_t)diag.column)),
                        "the expression '%.*s': %s (line %d, column %d of it)%s", TEXT_OF(text),
                        diag.text, diag.line, diag.column, expression_hint(node, text));
}

/* One level of what may be open inside an expression. */
struct nesting {
    uint8_t open[128]; /* '{', '(' of an interpolation, '"' */
    size_t depth;
};

static bool nesting_push(struct nesting *nesting, uint8_t kind)
{
    if (nesting->depth == sizeof nesting->open)
        return false;
    nesting->open[nesting->depth++] = kind;
    return true;
}

/* Take the character at `at` inside a string; returns the place after it, or 0 past the depth. */
static size_t string_step(struct nesting *nesting, struct bytes text, size_t at)
{
    uint8_t c = text.data[at];
    if (c == '"')
        nesting->depth--;
    if (c != '\\' || at + 1 >= text.size)
        return at + 1;
    if (text.data[at + 1] == '(' && !nesting_push(nesting, '('))
        return 0;
    return at + 2;
}

static size_t code_step(struct nesting *nesting, struct bytes text, size_t at)
{
    uint8_t c = text.data[at];
    if (c == '#') {
        while (at < text.size && text.data[at] != '\n')
            at++;
        return at;
    }
    if ((c == '"' || c == '{' || c == '(') && !nesting_push(nesting, c))
        return 0;
    uint8_t inner = nesting->open[nesting->depth - 1];
    if ((c == '}' && inner == '{') || (c == ')' && inner == '('))
        nesting->depth--;
    return at + 1;
}

/* The place after the `}` that ends the `${` at begin; 0: none does. */
static size_t expression_end(struct bytes text, size_t begin)
{
    struct nesting nesting = {.open = {'{'}, .depth = 1};
    size_t at = begin + 2;
    while (at != 0 && at < text.size) {
        bool is_string = nesting.open[nesting.depth - 1] == '"';
        at = is_string ? string_step(&nesting, text, at) : code_step(&nesting, text, at);
        if (nesting.depth == 0)
            return at;
    }
    return 0;
}

static size_t expression_begin(struct bytes text, size_t from)
{
    for (size_t at = from; at + 1 < text.size; at++)
        if (text.data[at] == '$' && text.data[at + 1] == '{')
            return at;
    return text.size;
}

bool text_expression_find(struct bytes text, size_t from, size_t *begin_out, size_t *end_out)
{
    *begin_out = expression_begin(text, from);
    const size_t end = *begin_out < text.size ? expression_end(text, *begin_out) : 0;
    *end_out = end != 0 ? end : text.size; /* one that is not closed is refused with the text */
    return *begin_out < text.size;
}

static struct bytes trimmed(struct bytes text)
{
    while (text.size > 0 && (text.data[0] == ' ' || text.data[0] == '\n' || text.data[0] == '\t' ||
                             text.data[0] == '\r'))
        text = bytes_of(text.data + 1, text.size - 1);
    while (text.size > 0) {
        uint8_t last = text.data[text.size - 1];
        if (last != ' ' && last != '\n' && last != '\t' && last != '\r')
            break;
        text.size--;
    }
    return text;
}

/* What is inside when the whole text is one `${ }`. */
static bool whole_expression(struct bytes text, struct bytes *inside_out)
{
    struct bytes bare = trimmed(text);
    if (bare.size < 3 || bare.data[0] != '$' || bare.data[1] != '{' ||
        expression_end(bare, 0) != bare.size)
        return false;
    *inside_out = bytes_of(bare.data + 2, bare.size - 3);
    return true;
}

bool text_is_expression(struct bytes text)
{
    struct bytes inside;
    return whole_expression(text, &inside);
}

struct bytes text_expression(struct bytes text)
{
    (void)whole_expression(text, &text);
    return text;
}

enum pawl_error compile_expression(struct compile *compile, struct bytes node,
                                   enum expression_place place, const char *what,
                                   const struct expression **expression_out)
{
    struct bytes text;
    if (value_kind_of(node) == VALUE_BOOL && !compile_is_new(compile)) { /* `if: true` was taken */
        struct value_head head;
        struct value_cursor cursor = value_cursor_of(node);
        TRY(value_next(&cursor, &head));
        text = head.boolean ? BYTES_LITERAL("true") : BYTES_LITERAL("false");
    } else {
        TRY(node_want_string(compile, node, what, &text));
    }
    TRY(expression_read(compile, node, text_expression(text), place, expression_out));
    compile->last_header_site->is_consumed = true;
    return PAWL_OK;
}

enum pawl_error compile_error_condition(struct compile *compile, struct bytes node,
                                        const char *what, const struct expression **expression_out)
{
    TRY(compile_expression(compile, node, PLACE_TASK, what, expression_out));
    compile->last_header_site->input = HEADER_INPUT_ERROR;
    return PAWL_OK;
}

/* Returns NULL unless the template, which has just been compiled, is one expression. */
static struct header_site *header_site_of(struct compile *compile, const struct template *template)
{
    struct header_site *last = compile->last_header_site;
    return template->kind == TEMPLATE_EXPRESSION && last != NULL &&
                   last->expression == template->expression
               ? last
               : NULL;
}

static enum pawl_error template_of_expression(struct compile *compile, struct bytes node,
                                              struct bytes text, enum expression_place place,
                                              struct template *out)
{
    if (compile->takes_secrets && secret_is_named(trimmed(text)))
        return compile_secret(compile, node, trimmed(text), out);
    out->kind = TEMPLATE_EXPRESSION;
    TRY(expression_read(compile, node, text, place, &out->expression));
    out->slots = expression_slots_used(out->expression);
    out->reads_dot = true;
    return PAWL_OK;
}

enum pawl_error compile_outputs(struct compile *compile, struct bytes node,
                                enum expression_place place, const char *what, struct template *out)
{
    struct bytes text;
    TRY(node_want_string(compile, node, what, &text));
    text = text_expression(text);
    TRY(template_of_expression(compile, node, text, place, out)); /* errors quote the user's text */
    uint8_t *array = arena_alloc(compile->arena, text.size + 4);
    array[0] = '[';
    memcpy(array + 1, text.data, text.size);
    array[text.size + 1] = array[text.size + 2] = '\n'; /* ends a comment, also a continued one */
    array[text.size + 3] = ']';
    return template_of_expression(compile, node, bytes_of(array, text.size + 4), place, out);
}

static void template_add(struct template *whole, const struct template *part)
{
    whole->slots |= part->slots;
    whole->reads_dot = whole->reads_dot || part->reads_dot;
}

static size_t text_part_count(struct bytes text)
{
    size_t count = 0;
    for (size_t at = 0; at < text.size;) {
        size_t begin = expression_begin(text, at);
        size_t end = begin < text.size ? expression_end(text, begin) : text.size;
        count += (begin > at) + (begin < text.size);
        if (end == 0)
            return count + 1;
        at = end;
    }
    return count;
}

/* What has secrets is put together where they are: there each part is a value of its own. */
static enum pawl_error text_of_secrets(struct compile *compile, struct template *out)
{
    struct template *parts = arena_array(compile->arena, out->count, sizeof *parts);
    for (size_t i = 0; i < out->count; i++) {
        const struct template *part = &out->parts[i];
        parts[i] = part->has_secret ? part->parts[0]
                                    : (struct template){.kind = TEMPLATE_TEXT,
                                                        .parts = part,
                                                        .count = 1,
                                                        .slots = part->slots,
                                                        .reads_dot = part->reads_dot};
    }
    out->kind = TEMPLATE_ARRAY;
    out->parts = parts;
    return PAWL_OK;
}

/* A text with `${ }` inside it: literal parts and expressions by turns. */
static enum pawl_error template_of_text(struct compile *compile, struct bytes node,
                                        struct bytes text, enum expression_place place,
                                        struct template *out)
{
    size_t count = text_part_count(text);
    struct template *parts = arena_array(compile->arena, count, sizeof *parts);
    *out = (struct template){.kind = TEMPLATE_TEXT, .parts = parts};
    for (size_t at = 0; at < text.size;) {
        size_t begin = expression_begin(text, at);
        if (begin > at)
            parts[out->count++].value = bytes_of(text.data + at, begin - at);
        if (begin == text.size)
            break;
        size_t end = expression_end(text, begin);
        if (end == 0)
            return compile_fail(compile, node, PAWL_E_INVALID, REASON(UNCLOSED_EXPRESSION),
                                "'${' is not closed by a '}'; '#' starts a comment in jq, and in "
                                "YAML unless the whole value is in quotes; " TEMPLATE_ESCAPE_HINT);
        struct template *part = &parts[out->count++];
        struct bytes inside = bytes_of(text.data + begin + 2, end - begin - 3);
        CHECK(compile, template_of_expression(compile, node, inside, place, part));
        struct header_site *site = header_site_of(compile, part);
        if (site != NULL)
            site->is_consumed = true;
        template_add(out, part);
        out->has_secret = out->has_secret || part->has_secret;
        at = end;
    }
    return out->has_secret ? text_of_secrets(compile, out) : PAWL_OK;
}

static enum pawl_error template_of_array(struct compile *compile, struct bytes node,
                                         enum expression_place place, struct template *out)
{
    struct node_elements elements = node_elements_of(node);
    struct template *parts = arena_array(compile->arena, elements.left, sizeof *parts);
    *out = (struct template){.kind = TEMPLATE_ARRAY, .value = node, .parts = parts};
    struct bytes element;
    while (node_element_next(&elements, &element)) {
        CHECK(compile, compile_part(compile, element, place, &parts[out->count]));
        template_add(out, &parts[out->count++]);
    }
    return PAWL_OK;
}

static enum pawl_error template_of_map(struct compile *compile, struct bytes node,
                                       enum expression_place place, struct template *out)
{
    struct node_pairs pairs = node_pairs_of(node);
    struct template *parts = arena_array(compile->arena, pairs.left, sizeof *parts);
    struct bytes *keys = arena_array(compile->arena, pairs.left, sizeof *keys);
    *out = (struct template){.kind = TEMPLATE_MAP, .value = node, .parts = parts, .keys = keys};
    struct node_pair pair;
    while (node_pair_next(&pairs, &pair)) {
        keys[out->count] = pair.key;
        struct header_site *before = compile->last_header_site;
        CHECK(compile, compile_part(compile, pair.value, place, &parts[out->count]));
        read_headers_enclose(compile, before, pair.key);
        template_add(out, &parts[out->count++]);
    }
    return PAWL_OK;
}

/* ".name", "$name" and the like: taken as it is, and probably not meant so. */
static enum pawl_error text_check(struct compile *compile, struct bytes node, struct bytes text)
{
    if (compile->findings == NULL || text.size < 2 || (text.data[0] != '.' && text.data[0] != '$'))
        return PAWL_OK;
    const uint8_t c = text.data[1];
    const bool is_name = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
    if ((!is_name && (text.data[0] != '.' || c != '[')) || node.data == compile->result_path.data)
        return PAWL_OK;
    return compile_warn(compile, node,
                        FINDING(compile, LITERAL_EXPRESSION, named_text("text", text)),
                        "'%.*s' is a literal string; write an expression in ${ }", TEXT_OF(text));
}

enum pawl_error compile_text(struct compile *compile, struct bytes node, struct bytes text,
                             enum expression_place place, struct template *out)
{
    struct bytes inside;
    if (whole_expression(text, &inside))
        return template_of_expression(compile, node, inside, place, out);
    if (expression_begin(text, 0) < text.size)
        return template_of_text(compile, node, text, place, out);
    *out = (struct template){.kind = TEMPLATE_VALUE, .value = node};
    return text_check(compile, node, text);
}

enum pawl_error compile_part(struct compile *compile, struct bytes node,
                             enum expression_place place, struct template *out)
{
    enum value_kind kind = value_kind_of(node);
    struct bytes text;
    if (value_string(node, &text))
        TRY(compile_text(compile, node, text, place, out));
    else if (kind == VALUE_ARRAY)
        TRY(template_of_array(compile, node, place, out));
    else if (kind == VALUE_MAP)
        TRY(template_of_map(compile, node, place, out));
    else
        *out = (struct template){.kind = TEMPLATE_VALUE, .value = node};
    if (!out->reads_dot) /* nothing inside is an expression: copied whole */
        *out = (struct template){.kind = TEMPLATE_VALUE, .value = node};
    return PAWL_OK;
}

enum pawl_error compile_template(struct compile *compile, struct bytes node,
                                 enum expression_place place, const struct template **template_out)
{
    struct template *template = ARENA_NEW(compile->arena, struct template);
    TRY(compile_part(compile, node, place, template));
    *template_out = template;
    return PAWL_OK;
}

void compile_within(struct compile *compile, const struct template *dot,
                    const struct template *body, const struct template **template_out)
{
    struct template *template = ARENA_NEW(compile->arena, struct template);
    struct template *parts = arena_array(compile->arena, 2, sizeof *parts);
    parts[0] = *dot;
    parts[1] = *body;
    *template = (struct template){.kind = TEMPLATE_WITHIN,
                                  .parts = parts,
                                  .count = 2,
                                  .slots = dot->slots | body->slots,
                                  .reads_dot = dot->reads_dot};
    *template_out = template;
}

static enum pawl_error filter_compile(struct compile *compile, struct bytes node,
                                      enum expression_place place, const char *what,
                                      const struct template **template_out)
{
    if (value_kind_of(node) == VALUE_MAP)
        return compile_template(compile, node, place, template_out);
    if (value_kind_of(node) != VALUE_STRING)
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(EXPRESSION_REQUIRED),
                            "%s must be an expression or an object of expressions", what);
    struct template *template = ARENA_NEW(compile->arena, struct template);
    struct bytes text;
    if (!value_string(node, &text))
        return PAWL_E_INTERNAL;
    TRY(template_of_expression(compile, node, text_expression(text), place, template));
    *template_out = template;
    return PAWL_OK;
}

enum pawl_error compile_filter(struct compile *compile, struct bytes node,
                               enum expression_place place, const char *what,
                               const struct template **template_out)
{
    struct header_site *before = compile->last_header_site;
    TRY(filter_compile(compile, node, place, what, template_out));
    read_headers_keep(compile, before);
    return PAWL_OK;
}

bool template_uses_dot(const struct template *template)
{
    if (template == NULL)
        return false;
    if (template->kind == TEMPLATE_EXPRESSION)
        return expression_uses_dot(template->expression);

    const size_t count = template->kind == TEMPLATE_WITHIN ? 1 : template->count;
    for (size_t i = 0; i < count; i++)
        if (template_uses_dot(&template->parts[i]))
            return true;
    return false;
}

const struct template *template_member(const struct template *map, struct bytes key)
{
    while (map != NULL && map->kind == TEMPLATE_WITHIN)
        map = &map->parts[1];

    for (size_t i = 0; map != NULL && map->kind == TEMPLATE_MAP && i < map->count; i++)
        if (bytes_equal(map->keys[i], key))
            return &map->parts[i];
    return map != NULL && map->kind == TEMPLATE_VALUE ? map : NULL;
}
