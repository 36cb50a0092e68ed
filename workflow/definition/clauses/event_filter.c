#include "workflow/definition/clauses/event_filter.h"

#include "proto/memory/arena_try.h"
#include "proto/reasons/reasons.h"
#include "proto/text/json.h"
#include "workflow/definition/read/compile.h"
#include "workflow/time/timestamp.h"

struct filter_reader {
    struct compile *compile;
    struct event_filter *filter;
    struct event_key *keys;
    struct buffer *text; /* what is true of an event, with `and` between */
};

bool is_attribute_name(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        if ((text.data[i] < 'a' || text.data[i] > 'z') &&
            (text.data[i] < '0' || text.data[i] > '9'))
            return false;
    return text.size > 0 && text.size <= NAME_BYTES_MAX;
}

bool is_text_attribute(struct bytes name)
{
    static const char *const texts[] = {"specversion", "id",      "source",          "type",
                                        "time",        "subject", "datacontenttype", "dataschema"};
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
        if (bytes_equal(name, bytes_string(texts[i])))
            return true;
    return false;
}

enum pawl_error compile_event_attributes(const struct compile *compile, struct bytes with)
{
    struct node_pairs pairs = node_pairs_of(with);
    struct node_pair pair;
    struct bytes text;
    while (node_pair_next(&pairs, &pair)) {
        if (!is_attribute_name(pair.key))
            return compile_fail(
                compile, pair.key_node, PAWL_E_INVALID,
                FINDING(compile, INVALID_EVENT_ATTRIBUTE, named_text("attribute", pair.key)),
                "'%.*s' is not a valid event attribute name: use lower-case "
                "letters and digits, and put other values into the event's data",
                TEXT_OF(pair.key));
        if (is_text_attribute(pair.key))
            CHECK(compile,
                  node_want_string(compile, pair.value, "this attribute of an event", &text));
    }
    return PAWL_OK;
}

static bool is_base64(struct bytes text)
{
    for (int padding = 0; padding < 2 && text.size > 0 && text.data[text.size - 1] == '=';
         padding++)
        text.size--;
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t c = text.data[i], lower = c | 0x20;
        if ((lower < 'a' || lower > 'z') && (c < '0' || c > '9') &&
            memchr("+/-_\r\n", c, 6) == NULL)
            return false;
    }
    return true;
}

static const char *text_attribute_problem(struct bytes name, struct bytes text)
{
    int64_t us;
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] < ' ' || text.data[i] == 0x7f)
            return "it has a control character, such as a line break";
    if (bytes_equal(name, BYTES_LITERAL("time")))
        return timestamp_parse(text, &us);
    if (!bytes_equal(name, BYTES_LITERAL("type")) || text.size == 0)
        return NULL;
    if (text.data[0] == ' ' || text.data[text.size - 1] == ' ')
        return "it starts or ends with a space";
    return text.data[0] == '{' ? "it looks like JSON, not like a name such as order.paid" : NULL;
}

const char *event_attribute_problem(struct bytes event, const struct node_pair *attribute)
{
    struct bytes text, data;
    const bool is_text = value_string(attribute->value, &text);
    if (!bytes_equal(attribute->key, BYTES_LITERAL("data_base64")))
        return is_text && is_text_attribute(attribute->key)
                   ? text_attribute_problem(attribute->key, text)
                   : NULL;
    if (value_kind_of(attribute->value) == VALUE_NULL)
        return NULL;
    if (node_get(event, "data", &data) && value_kind_of(data) != VALUE_NULL)
        return "an event has either data or data_base64, not both";
    return is_text && is_base64(text) ? NULL : "it is not base64";
}

static void add(struct buffer *text, const char *part)
{
    buffer_append(text, part, strlen(part));
}

static void add_json(struct buffer *text, struct bytes value)
{
    json_write(value, JSON_COMPACT, text);
}

/* `.["source"]` */
static void add_attribute(struct buffer *text, struct bytes name)
{
    add(text, ".[\"");
    buffer_append(text, name.data, name.size);
    add(text, "\"]");
}

/* An expression that sees the event alone. */
static enum pawl_error expression_read(struct compile *compile, struct bytes node,
                                       struct bytes text, const struct expression **out)
{
    static const struct expression_names nothing = {NULL, 0};
    struct pawl_diag diag = {.line = 0};
    const enum pawl_error error = expression_compile(text, &nothing, compile->arena, out, &diag);
    if (error == PAWL_OK || error == PAWL_E_NO_MEMORY)
        return error;
    return compile_fail(compile, node, error,
                        FINDING(compile, INVALID_EXPRESSION, named_text("expression", text),
                                named_string("problem", diag.text)),
                        "an expression over events, '%.*s': %s", TEXT_OF(text), diag.text);
}

static enum pawl_error text_keep(struct compile *compile, const struct buffer *text,
                                 struct bytes *out)
{
    if (text->is_failed)
        return PAWL_E_NO_MEMORY;
    *out = arena_copy(compile->arena, buffer_bytes(text));
    return PAWL_OK;
}

/* ---- keys ---- */

static enum pawl_error key_add(struct filter_reader *reader, struct bytes node,
                               const struct event_key *key)
{
    struct event_key *added = &reader->keys[reader->filter->key_count++];
    *added = *key;
    return expression_read(reader->compile, node, key->text, &added->from);
}

static enum pawl_error attribute_key_add(struct filter_reader *reader,
                                         const struct node_pair *attribute)
{
    struct buffer text = {.limit = 0};
    BUFFER_SCOPED(&text);
    struct event_key key = {.name = {NULL, 0}};
    add_attribute(&text, attribute->key);
    TRY(text_keep(reader->compile, &text, &key.text));
    TRY(compile_template(reader->compile, attribute->value, PLACE_TASK, &key.expected));
    return key_add(reader, attribute->value, &key);
}

static enum pawl_error correlation_read(struct filter_reader *reader, const struct node_pair *pair)
{
    static const struct key_rule rules[] = {{"from", NULL}, {"expect", NULL}, {NULL, NULL}};
    struct compile *compile = reader->compile;
    struct event_key key = {.name = pair->key};
    struct bytes part, text;
    CHECK(compile, node_want_keys(compile, pair->value, "a correlation", rules));
    TRY(node_want(compile, pair->value, "a correlation", "from", &part));
    TRY(node_want_string(compile, part, "the 'from' of a correlation", &text));
    key.text = text_expression(text);
    if (node_get(pair->value, "expect", &part)) {
        TRY(node_want_string(compile, part, "the 'expect' of a correlation", &text));
        TRY(compile_template(compile, part, PLACE_TASK, &key.expected));
    }
    return key_add(reader, pair->value, &key);
}

/* ---- what is true of the event alone ---- */

/* A text that says more than itself: `order\..*`. */
static bool is_pattern(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        if (strchr("\\^$|?*+()[]{}", text.data[i]) != NULL && text.data[i] != 0)
            return true;
    return false;
}

/* `(.["type"] | . == "a.*" or (type == "string" and test("^(?:a.*)$")))` */
static enum pawl_error literal_add(struct filter_reader *reader, struct bytes name,
                                   struct bytes value)
{
    struct buffer *text = reader->text;
    struct buffer pattern = {.limit = 0}, packed = {.limit = 0};
    struct bytes string;
    add(text, text->size > 0 ? " and (" : "(");
    add_attribute(text, name);
    add(text, " | . == ");
    add_json(text, value);
    if (value_string(value, &string) && is_pattern(string)) {
        add(&pattern, "^(?:");
        buffer_append(&pattern, string.data, string.size);
        add(&pattern, ")$");
        pack_string(&packed, buffer_bytes(&pattern));
        add(text, " or (type == \"string\" and test(");
        add_json(text, buffer_bytes(&packed));
        add(text, "))");
    }
    add(text, ")");
    text->is_failed |= pattern.is_failed || packed.is_failed;
    buffer_done(&pattern);
    buffer_done(&packed);
    return text->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

/* An expression over the data; what names no variable of the run is true of the event alone. */
static enum pawl_error data_add(struct filter_reader *reader, struct bytes node)
{
    struct compile *compile = reader->compile;
    struct buffer *text = reader->text;
    const struct template *template;
    struct bytes string;
    TRY(compile_template(compile, node, PLACE_TASK, &template));
    if (template->kind == TEMPLATE_VALUE)
        return literal_add(reader, BYTES_LITERAL("data"), node);
    if (template->kind != TEMPLATE_EXPRESSION)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, EXPRESSION_NOT_ALLOWED, named_string("key", "data")),
                            "a filter on the event's data must be one expression, in which '.' is "
                            "the data, or a value without expressions");
    if (template->slots != 0) {
        reader->filter->of_run = template->expression;
        return PAWL_OK;
    }
    (void)value_string(node, &string);
    string = text_expression(string);
    add(text, text->size > 0 ? " and (.data | (" : "(.data | (");
    buffer_append(text, string.data, string.size);
    add(text, "\n))"); /* it may end with a comment */
    return text->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static enum pawl_error attribute_read(struct filter_reader *reader, const struct node_pair *pair)
{
    const struct template *template;
    struct bytes text;
    if (bytes_equal(pair->key, BYTES_LITERAL("data")))
        return data_add(reader, pair->value);
    TRY(compile_template(reader->compile, pair->value, PLACE_TASK, &template));
    if (template->kind != TEMPLATE_VALUE)
        return attribute_key_add(reader, pair);
    if (!bytes_equal(pair->key, BYTES_LITERAL("type")) || !value_string(pair->value, &text) ||
        is_pattern(text))
        return literal_add(reader, pair->key, pair->value);
    if (text.size == 0 || text.size > EVENT_TYPE_BYTES_MAX)
        return compile_fail(
            reader->compile, pair->value, PAWL_E_INVALID,
            FINDING(reader->compile, INVALID_EVENT_ATTRIBUTE, named_string("attribute", "type")),
            "the type of an event must have 1 to %d bytes", EVENT_TYPE_BYTES_MAX);
    reader->filter->type = text;
    return PAWL_OK;
}

static enum pawl_error parts_read(struct filter_reader *reader, struct bytes with,
                                  struct bytes correlate)
{
    struct compile *compile = reader->compile;
    struct event_filter *filter = reader->filter;
    struct node_pairs pairs = node_pairs_of(with);
    struct node_pair pair;
    while (node_pair_next(&pairs, &pair))
        CHECK(reader->compile, attribute_read(reader, &pair));
    pairs = node_pairs_of(correlate);
    while (node_pair_next(&pairs, &pair))
        CHECK(reader->compile, correlation_read(reader, &pair));
    filter->keys = reader->keys;
    if (reader->text->size == 0)
        return PAWL_OK;
    TRY(text_keep(compile, reader->text, &filter->text));
    return expression_read(compile, with, filter->text, &filter->condition);
}

enum pawl_error compile_event_filter(struct compile *compile, struct bytes node,
                                     struct event_filter *filter_out)
{
    static const struct key_rule rules[] = {{"with", NULL}, {"correlate", NULL}, {NULL, NULL}};
    struct buffer text = {.limit = 0};
    BUFFER_SCOPED(&text);
    struct filter_reader reader = {.compile = compile, .filter = filter_out, .text = &text};
    struct bytes with, correlate = value_empty_map;
    *filter_out = (struct event_filter){.key_count = 0};
    CHECK(compile, node_want_keys(compile, node, "an event filter", rules));
    TRY(node_want(compile, node, "an event filter", "with", &with));
    TRY(node_want_map(compile, with, "the 'with' of an event filter"));
    if (node_pairs_of(with).left == 0)
        return compile_fail(compile, with, PAWL_E_INVALID,
                            FINDING(compile, EMPTY_VALUE, named_string("key", "with")),
                            "the 'with' of an event filter names no attribute");
    if (node_get(node, "correlate", &correlate))
        TRY(node_want_map(compile, correlate, "'correlate'"));
    CHECK(compile, compile_event_attributes(compile, with));
    reader.keys =
        arena_array(compile->arena, node_pairs_of(with).left + node_pairs_of(correlate).left + 1,
                    sizeof *reader.keys);
    return parts_read(&reader, with, correlate);
}
