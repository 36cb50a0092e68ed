#include "programs/connect/http/style.h"

#include <ctype.h>
#include <stdio.h>

#include "programs/common/transfer/url.h"
#include "programs/connect/call/values.h"

#define AT(location) (1U << (location))

struct style {
    const char *name;
    unsigned locations;
    const char *prefix;    /* before the parameter, and between its exploded items */
    const char *delimiter; /* between items that are not exploded */
};

static const struct style styles[] = {
    {"simple", AT(IN_PATH) | AT(IN_HEADER), "", ","},
    {"label", AT(IN_PATH), ".", ","},
    {"matrix", AT(IN_PATH), ";", ","},
    {"form", AT(IN_QUERY) | AT(IN_COOKIE), "", ","},
    {"spaceDelimited", AT(IN_PATH) | AT(IN_QUERY) | AT(IN_HEADER), "", " "},
    {"pipeDelimited", AT(IN_PATH) | AT(IN_QUERY) | AT(IN_HEADER), "", "|"},
    {"tabDelimited", AT(IN_PATH) | AT(IN_QUERY) | AT(IN_HEADER), "", "\t"},
    {"deepObject", AT(IN_QUERY), "", ""},
};

struct writer {
    const struct style *style;
    enum location in;
    bool allows_reserved;
    bool is_named; /* the parameter's name precedes its value */
    size_t item_count;
    struct buffer *out;
};

static void literal_append(const struct writer *writer, const char *text)
{
    buffer_append(writer->out, text, strlen(text));
}

/* RFC 6570, 3.2.3, without "#", which would end the query. */
static bool is_reserved(struct bytes text, size_t at)
{
    static const char reserved[] = ":/?[]@!$&'()*+,;=";
    if (text.data[at] == '%')
        return at + 2 < text.size && isxdigit(text.data[at + 1]) && isxdigit(text.data[at + 2]);
    return memchr(reserved, text.data[at], sizeof reserved - 1) != NULL;
}

static void text_append(const struct writer *writer, struct bytes text)
{
    size_t begin = 0;
    if (writer->in == IN_HEADER) {
        buffer_append(writer->out, text.data, text.size);
        return;
    }
    for (size_t at = 0; writer->allows_reserved && at < text.size; at++) {
        if (!is_reserved(text, at))
            continue;
        url_escape(bytes_of(text.data + begin, at - begin), writer->out);
        buffer_append(writer->out, text.data + at, 1);
        begin = at + 1;
    }
    if (begin < text.size)
        url_escape(bytes_of(text.data + begin, text.size - begin), writer->out);
}

static bool scalar_append(const struct writer *writer, struct bytes value)
{
    struct buffer text = {0};
    if (is_structured(value))
        return false;
    value_text_append(value, &text);
    text_append(writer, buffer_bytes(&text));
    writer->out->is_failed |= text.is_failed;
    buffer_done(&text);
    return true;
}

/* Appends what precedes the parameter, or one of its exploded items. */
static void item_begin(struct writer *writer)
{
    if (writer->in == IN_QUERY || writer->in == IN_COOKIE) {
        if (writer->out->size > 0)
            literal_append(writer, writer->in == IN_QUERY ? "&" : "; ");
    } else if (writer->style->prefix[0] != '\0') {
        literal_append(writer, writer->style->prefix);
    } else if (writer->item_count > 0) {
        literal_append(writer, ",");
    }
    writer->item_count++;
}

static void name_append(const struct writer *writer, struct bytes name, struct bytes value)
{
    struct bytes text;
    if (writer->in == IN_HEADER || writer->in == IN_COOKIE)
        text_append(writer, name);
    else
        url_escape(name, writer->out);
    const bool is_empty = value_string(value, &text) && text.size == 0;
    if (!is_empty || writer->style->prefix[0] != ';')
        literal_append(writer, "=");
}

static void delimiter_append(const struct writer *writer)
{
    if (writer->style->delimiter[0] == ',')
        literal_append(writer, ",");
    else
        text_append(writer, bytes_string(writer->style->delimiter));
}

/* Returns the next element or member that is not null. An element has no key. */
static bool item_next(struct value_cursor *items, bool is_map, struct bytes *key_out,
                      struct bytes *value_out)
{
    while (is_map ? member_next(items, key_out, value_out) : element_next(items, value_out))
        if (value_kind_of(*value_out) != VALUE_NULL)
            return true;
    return false;
}

static bool joined_append(struct writer *writer, struct bytes name, struct bytes value)
{
    const bool is_map = value_kind_of(value) == VALUE_MAP;
    struct value_cursor items = is_map ? members_of(value) : elements_of(value);
    struct bytes key = {0}, item;
    item_begin(writer);
    if (writer->is_named)
        name_append(writer, name, value);
    if (!is_structured(value))
        return scalar_append(writer, value);
    for (bool is_first = true; item_next(&items, is_map, &key, &item); is_first = false) {
        if (!is_first)
            delimiter_append(writer);
        if (is_map) {
            text_append(writer, key);
            delimiter_append(writer);
        }
        if (!scalar_append(writer, item))
            return false;
    }
    return true;
}

static bool exploded_append(struct writer *writer, struct bytes name, struct bytes value)
{
    const bool is_map = value_kind_of(value) == VALUE_MAP;
    struct value_cursor items = is_map ? members_of(value) : elements_of(value);
    struct bytes key = name, item;
    while (item_next(&items, is_map, &key, &item)) {
        item_begin(writer);
        if (is_map || writer->is_named)
            name_append(writer, key, item);
        if (!scalar_append(writer, item))
            return false;
    }
    return true;
}

/* OpenAPI defines one level of a map. Stripe, Rails and PHP read a[b][0][c] for deeper values.
 * `name` is percent-encoded, and is restored on return. */
static void deep_object_append(struct writer *writer, struct buffer *name, struct bytes value)
{
    const bool is_map = value_kind_of(value) == VALUE_MAP;
    struct value_cursor items = is_map ? members_of(value) : elements_of(value);
    const size_t size = name->size;
    struct bytes key = {0}, item;
    /* Stripe clears a list that is sent as an empty string, and would keep one that is omitted. */
    if (!is_structured(value) || (!is_map && element_count(value) == 0)) {
        item_begin(writer);
        buffer_append(writer->out, name->data, name->size);
        literal_append(writer, "=");
        (void)scalar_append(writer, value);
        return;
    }

    for (size_t index = 0; item_next(&items, is_map, &key, &item); index++) {
        char digits[24];
        snprintf(digits, sizeof digits, "%zu", index);
        buffer_append(name, "%5B", 3);
        url_escape(is_map ? key : bytes_string(digits), name);
        buffer_append(name, "%5D", 3);
        deep_object_append(writer, name, item);
        name->size = size;
    }
}

bool style_append(enum location in, struct bytes options, struct bytes name, struct bytes value,
                  struct buffer *out)
{
    const bool is_pair = in == IN_QUERY || in == IN_COOKIE;
    struct writer writer = {.in = in, .out = out};
    struct bytes style = value_map_string(options, KEY("style"));
    if (style.size == 0)
        style = is_pair ? KEY("form") : KEY("simple");
    for (size_t i = 0; i < sizeof styles / sizeof styles[0]; i++)
        if (bytes_equal(style, bytes_string(styles[i].name)) && (styles[i].locations & AT(in)) != 0)
            writer.style = &styles[i];
    if (writer.style == NULL)
        return false;
    writer.is_named = is_pair || bytes_equal(style, KEY("matrix"));
    writer.allows_reserved = in == IN_QUERY && value_map_is_true(options, KEY("allowReserved"));
    bool explodes = bytes_equal(style, KEY("form"));
    struct bytes explode;
    if (value_map_get(options, KEY("explode"), &explode) && value_kind_of(explode) == VALUE_BOOL)
        (void)value_boolean(explode, &explodes);
    if (!is_structured(value))
        return joined_append(&writer, name, value);
    if (bytes_equal(style, KEY("deepObject"))) {
        struct buffer path = {0};
        url_escape(name, &path);
        deep_object_append(&writer, &path, value);
        out->is_failed |= path.is_failed;
        buffer_done(&path);
        return true;
    }
    return explodes ? exploded_append(&writer, name, value) : joined_append(&writer, name, value);
}
