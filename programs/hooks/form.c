#include "programs/hooks/form.h"

#include <ctype.h>
#include <sodium.h>
#include <stdlib.h>

#include "programs/common/formats/charset.h"
#include "proto/base/arena_take.h"
#include "proto/base/limits.h"
#include "proto/value/counted.h"
#include "proto/value/value.h"

enum { FIELDS_MAX = 1000 };

struct form_field {
    struct bytes name, value;
    size_t position;
};

struct form {
    struct arena arena;
    struct form_field fields[FIELDS_MAX];
    size_t count;
};

bool form_is_posted(const struct post *post)
{
    static const char expected[] = "application/x-www-form-urlencoded";
    const struct bytes type = post_header(post, "content-type"), body = post->body;
    size_t size = 0;
    if (type.size == 0 || strncasecmp((const char *)type.data, expected, strlen(expected)) != 0)
        return false;
    while (size < body.size && body.data[size] > ' ' && strchr("=\"{<", body.data[size]) == NULL)
        size++;
    return size > 0 && size < body.size && body.data[size] == '=';
}

struct bytes form_unescape(struct bytes text, struct arena *arena)
{
    uint8_t *out = arena_alloc(arena, text.size + 1);
    size_t size = 0;
    for (size_t i = 0; i < text.size && out != NULL; i++, size++) {
        const uint8_t *at = text.data + i;
        out[size] = *at == '+' ? ' ' : *at;
        if (*at == '%' && i + 2 < text.size && isxdigit(at[1]) && isxdigit(at[2]) &&
            sodium_hex2bin(out + size, 1, (const char *)at + 1, 2, NULL, NULL, NULL) == 0)
            i += 2;
    }
    return bytes_of(out, size);
}

/* Returns what precedes the first separator, and leaves what follows it in `rest`. */
static struct bytes part_take(struct bytes *rest, char separator)
{
    const uint8_t *end = memchr(rest->data, separator, rest->size);
    const struct bytes part = {rest->data, end != NULL ? (size_t)(end - rest->data) : rest->size};
    const size_t taken = part.size + (end != NULL);
    *rest = bytes_of(rest->data + taken, rest->size - taken);
    return part;
}

struct bytes form_find(struct bytes form, struct bytes name)
{
    while (form.size > 0) {
        struct bytes pair = part_take(&form, '&');
        if (bytes_equal(part_take(&pair, '='), name))
            return pair;
    }
    return bytes_of(NULL, 0);
}

static enum pawl_error fields_read(struct bytes body, struct form *form, struct pawl_diag *diag)
{
    while (body.size > 0) {
        struct bytes pair = part_take(&body, '&');
        if (pair.size == 0)
            continue;
        if (form->count == FIELDS_MAX)
            return diag_fail(diag, PAWL_E_LIMIT, "the form has more than %d fields", FIELDS_MAX);
        const struct bytes name = form_unescape(part_take(&pair, '='), &form->arena);
        const struct bytes value = form_unescape(pair, &form->arena);
        if (name.data == NULL || value.data == NULL)
            return PAWL_E_NO_MEMORY;
        form->fields[form->count] = (struct form_field){name, value, form->count};
        form->count++;
    }
    return PAWL_OK;
}

/* Browsers fill in a field named _charset_, and PayPal sends one named charset. */
static struct bytes charset_find(const struct form *form, struct bytes media_type)
{
    for (const struct form_field *at = form->fields; at < form->fields + form->count; at++)
        if (bytes_equal(at->name, BYTES_LITERAL("_charset_")) ||
            bytes_equal(at->name, BYTES_LITERAL("charset")))
            return at->value;
    return charset_of_type(media_type);
}

static enum pawl_error text_decode(struct form *form, struct bytes charset, struct bytes *text)
{
    struct buffer decoded = {0};
    const bool is_decoded = charset_decode_field(*text, charset, &decoded);
    if (!is_decoded || bytes_equal(buffer_bytes(&decoded), *text)) {
        buffer_done(&decoded);
        return is_decoded ? PAWL_OK : PAWL_E_INVALID;
    }

    const struct bytes copy = arena_take(&form->arena, &decoded);
    if (copy.data == NULL)
        return PAWL_E_NO_MEMORY;
    *text = copy;
    return PAWL_OK;
}

static enum pawl_error fields_decode(struct form *form, struct bytes charset,
                                     struct pawl_diag *diag)
{
    for (size_t i = 0; i < form->count; i++) {
        enum pawl_error error = text_decode(form, charset, &form->fields[i].name);
        if (error == PAWL_OK)
            error = text_decode(form, charset, &form->fields[i].value);
        if (error == PAWL_E_INVALID)
            return diag_fail(diag, error,
                             "field %zu of the form is not UTF-8; name its charset in the "
                             "Content-Type, or in a field _charset_",
                             i + 1);
        TRY(error);
    }
    return PAWL_OK;
}

static int by_name_and_position(const void *left, const void *right)
{
    const struct form_field *a = left, *b = right;
    const int order = bytes_compare(a->name, b->name);
    return order != 0 ? order : (int)a->position - (int)b->position;
}

static int by_name_and_value(const void *left, const void *right)
{
    const struct form_field *a = left, *b = right;
    const int order = bytes_compare(a->name, b->name);
    return order != 0 ? order : bytes_compare(a->value, b->value);
}

/* Returns how many consecutive fields have the name of the one at `first`. */
static uint32_t repeat_count(const struct form *form, size_t first)
{
    size_t end = first + 1;
    while (end < form->count && bytes_equal(form->fields[end].name, form->fields[first].name))
        end++;
    return (uint32_t)(end - first);
}

enum pawl_error form_read(struct bytes body, struct bytes media_type, struct buffer *value_out,
                          struct pawl_diag *diag)
{
    struct form form = {.arena = {.limit = HEAVY_ARENA_MAX}};
    enum pawl_error error = fields_read(body, &form, diag);
    if (error == PAWL_OK)
        error = fields_decode(&form, charset_find(&form, media_type), diag);

    qsort(form.fields, form.count, sizeof *form.fields, by_name_and_position);
    const struct counted map = counted_map(value_out);
    for (size_t i = 0; i < form.count;) {
        uint32_t count = repeat_count(&form, i);
        pack_string(value_out, form.fields[i].name);
        if (count > 1)
            pack_array(value_out, count);
        for (; count > 0; count--)
            pack_string(value_out, form.fields[i++].value);
    }
    counted_close(map);

    arena_done(&form.arena);
    return value_out->is_failed ? PAWL_E_NO_MEMORY : error;
}

enum pawl_error form_concatenate(struct bytes body, struct buffer *text_out)
{
    struct form form = {.arena = {.limit = HEAVY_ARENA_MAX}};
    const enum pawl_error error = fields_read(body, &form, NULL);
    qsort(form.fields, form.count, sizeof *form.fields, by_name_and_value);
    for (const struct form_field *at = form.fields; at < form.fields + form.count; at++) {
        if (at > form.fields && by_name_and_value(at - 1, at) == 0)
            continue;
        buffer_append(text_out, at->name.data, at->name.size);
        buffer_append(text_out, at->value.data, at->value.size);
    }
    arena_done(&form.arena);
    return text_out->is_failed ? PAWL_E_NO_MEMORY : error;
}
