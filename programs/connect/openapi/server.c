#include "programs/connect/openapi/server.h"

#include "programs/common/transfer/url.h"
#include "programs/connect/call/values.h"
#include "proto/base/utf8.h"

/* Resolves the URL in `text` against the document's (RFC 3986, 5), and frees `text`. */
static enum pawl_error absolute_append(const struct resolver *resolver, const char *base,
                                       struct buffer *text, struct buffer *out)
{
    struct url url;
    if (text->size == 0 || text->data[text->size - 1] != '/') /* "v1", "." and ".." are folders */
        buffer_append(text, "/", 1);
    const struct bytes reference = arena_take(resolver->arena, text);
    base = arena_string(resolver->arena, url_without_query(base));
    if (reference.data == NULL || base == NULL)
        return PAWL_E_NO_MEMORY;
    if (!url_parse(resolver->arena, base, (const char *)reference.data, &url) ||
        strpbrk(url.text, "?#") != NULL)
        return diag_fail(resolver->diag, PAWL_E_INVALID,
                         "the server '%.*s' is not an HTTP URL without a query",
                         (int)utf8_cut(reference, 200).size, (const char *)reference.data);
    struct bytes absolute = bytes_string(url.text);
    while (absolute.data[absolute.size - 1] == '/')
        absolute.size--;
    buffer_append(out, absolute.data, absolute.size);
    return PAWL_OK;
}

enum pawl_error server_append(const struct resolver *resolver, struct api_node server,
                              struct buffer *out)
{
    const struct bytes url = value_map_string(server.value, KEY("url"));
    const struct bytes variables = value_map_part(server.value, KEY("variables"));
    struct buffer text = {0};
    for (size_t at = 0; at < url.size; at++) {
        const uint8_t *end = url.data[at] == '{' ? memchr(url.data + at, '}', url.size - at) : NULL;
        if (end == NULL) {
            buffer_append(&text, url.data + at, 1);
            continue;
        }
        const struct bytes name = bytes_of(url.data + at + 1, (size_t)(end - url.data) - at - 1);
        const struct bytes value = value_map_part(value_map_part(variables, name), KEY("default"));
        if (value_kind_of(value) == VALUE_NULL) {
            buffer_done(&text);
            return diag_fail(resolver->diag, PAWL_E_INVALID,
                             "the server variable '%.*s' has no default",
                             (int)utf8_cut(name, 200).size, (const char *)name.data);
        }
        value_text_append(value, &text);
        at = (size_t)(end - url.data);
    }
    return absolute_append(resolver, server.document.uri, &text, out);
}

static bool is_listed(struct bytes list, struct bytes word)
{
    struct value_cursor elements = elements_of(list);
    struct bytes element, text;
    while (element_next(&elements, &element))
        if (value_string(element, &text) && bytes_equal(text, word))
            return true;
    return false;
}

enum pawl_error swagger_server_append(const struct resolver *resolver, struct api_document document,
                                      struct bytes operation, struct buffer *out)
{
    const struct bytes host = value_map_string(document.root, KEY("host"));
    const struct bytes path = value_map_string(document.root, KEY("basePath"));
    struct bytes schemes = value_map_part(operation, KEY("schemes")), first;
    struct buffer text = {0};
    if (schemes.size == 0)
        schemes = value_map_part(document.root, KEY("schemes"));
    struct value_cursor elements = elements_of(schemes);
    const struct bytes scheme = is_listed(schemes, KEY("https"))  ? KEY("https:")
                                : is_listed(schemes, KEY("http")) ? KEY("http:")
                                                                  : KEY("");
    if (scheme.size == 0 && element_next(&elements, &first))
        return diag_fail(resolver->diag, PAWL_E_INVALID, "'schemes' has neither https nor http");
    if (host.size > 0) {
        buffer_append(&text, scheme.data, scheme.size);
        buffer_append(&text, "//", 2);
        buffer_append(&text, host.data, host.size);
    }
    buffer_append(&text, "/", !bytes_have_prefix(path, KEY("/")));
    buffer_append(&text, path.data, path.size);
    return absolute_append(resolver, document.uri, &text, out);
}
