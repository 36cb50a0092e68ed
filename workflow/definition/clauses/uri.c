#include "workflow/definition/clauses/uri.h"

#include "proto/base/arena_take.h"
#include "proto/memory/arena_try.h"
#include "proto/reasons/reasons.h"
#include "proto/text/json.h"
#include "workflow/definition/read/compile.h"

bool uri_has_scheme(struct bytes uri)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    const uint8_t *end = memmem(uri.data, uri.size, "://", 3);
    if (end == NULL || memchr(letters, uri.data[0], sizeof letters - 1) == NULL)
        return false;
    for (const uint8_t *at = uri.data; at < end; at++)
        if (memchr(letters, *at, sizeof letters - 1) == NULL &&
            memchr("0123456789+-.", *at, 13) == NULL)
            return false;
    return true;
}

static void text_add(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

/* As jq writes a text. */
static void quoted_add(struct buffer *out, const char *before, struct bytes text, const char *after)
{
    struct buffer value = {.limit = 0};
    pack_string_head(&value, (uint32_t)(strlen(before) + text.size + strlen(after)));
    text_add(&value, before);
    buffer_append(&value, text.data, text.size);
    text_add(&value, after);
    json_write(buffer_bytes(&value), JSON_COMPACT, out);
    buffer_done(&value);
}

#define MEMBER_START "(if type == \"object\" then .["

bool uri_is_member(struct bytes expression)
{
    return expression.size > strlen(MEMBER_START) &&
           memcmp(expression.data, MEMBER_START, strlen(MEMBER_START)) == 0;
}

struct bytes uri_member_name(struct bytes expression)
{
    const size_t begin = strlen(MEMBER_START "\"");
    size_t end = begin;
    if (!uri_is_member(expression))
        return bytes_of(NULL, 0);

    while (end < expression.size && expression.data[end] != '"')
        end++;
    return bytes_of(expression.data + begin, end - begin);
}

/* The member as an expression, in the place of `{name}`. */
static void member_add(struct buffer *out, struct bytes name)
{
    text_add(out, "${ " MEMBER_START);
    quoted_add(out, "", name, "");
    text_add(out, "] else null end) | if type == \"null\" then \"\" elif type == \"object\" or "
                  "type == \"array\" then error(");
    quoted_add(out, "{", name, "} in a URI must be a text, a number or a boolean");
    text_add(out, ") else @uri end }");
}

/* What stands outside of expressions. */
static enum pawl_error literal_add(struct compile *compile, struct bytes node, struct bytes text,
                                   struct buffer *out)
{
    while (text.size > 0) {
        const uint8_t *begin = memchr(text.data, '{', text.size);
        const size_t before = begin == NULL ? text.size : (size_t)(begin - text.data);
        buffer_append(out, text.data, before);
        text = bytes_of(text.data + before, text.size - before);
        if (begin == NULL)
            break;
        const uint8_t *end = memchr(text.data, '}', text.size);
        if (end == NULL || end == begin + 1)
            return compile_fail(
                compile, node, PAWL_E_INVALID, REASON(INVALID_URI),
                "'{' in a URI starts the name of an input member, and needs a closing '}'");
        member_add(out, bytes_of(begin + 1, (size_t)(end - begin - 1)));
        text = bytes_of(end + 1, text.size - (size_t)(end + 1 - text.data));
    }
    return PAWL_OK;
}

static enum pawl_error members_replace(struct compile *compile, struct bytes node,
                                       struct bytes text, struct buffer *out)
{
    for (size_t at = 0, begin, end; at < text.size; at = end) {
        const bool is_found = text_expression_find(text, at, &begin, &end);
        TRY(literal_add(compile, node, bytes_of(text.data + at, begin - at), out));
        if (is_found)
            buffer_append(out, text.data + begin, end - begin);
    }
    return PAWL_OK;
}

/* Resolves the "." and ".." segments that the definition spells out (RFC 3986, 5.2.4), up to its
 * first expression. The connector rejects any that remain, because those come from data. */
static void dot_segments_remove(struct bytes text, struct buffer *out)
{
    size_t end, unused,
        at = (size_t)((const uint8_t *)memmem(text.data, text.size, "://", 3) - text.data) + 3;
    (void)text_expression_find(text, 0, &end, &unused);
    for (size_t i = end; i-- > at;)
        if (text.data[i] == '?' || text.data[i] == '#')
            end = i;
    while (at < end && text.data[at] != '/')
        at++;
    const size_t root = at;
    buffer_append(out, text.data, root);
    for (size_t next; at < end; at = next) {
        for (next = at + 1; next < end && text.data[next] != '/';)
            next++;
        const struct bytes segment = bytes_of(text.data + at, next - at);
        const bool is_parent = bytes_equal(segment, BYTES_LITERAL("/.."));
        if ((!is_parent && !bytes_equal(segment, BYTES_LITERAL("/."))) ||
            (next < text.size && text.data[next] == '$')) {
            buffer_append(out, segment.data, segment.size);
            continue;
        }
        while (is_parent && out->size > root && out->data[--out->size] != '/')
            continue;
        buffer_append(out, "/", next == end);
    }
    buffer_append(out, text.data + at, text.size - at);
}

enum pawl_error compile_uri(struct compile *compile, struct bytes node, enum expression_place place,
                            struct template *out)
{
    struct bytes text, whole;
    struct buffer resolved = {.limit = 0}, written = {.limit = 0};
    BUFFER_SCOPED(&resolved);
    BUFFER_SCOPED(&written);
    TRY(node_want_string(compile, node, "a URI", &text));
    if (uri_has_scheme(text))
        dot_segments_remove(text, &resolved);
    else
        buffer_append(&resolved, text.data, text.size);
    TRY(members_replace(compile, node, buffer_bytes(&resolved), &written));
    written.is_failed |= resolved.is_failed;
    whole = arena_take(compile->arena, &written);
    return compile_text(compile, node, whole, place, out);
}
