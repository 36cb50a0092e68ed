#include "programs/connect/openapi/reference.h"

#include "programs/common/transfer/url.h"
#include "programs/connect/call/values.h"
#include "proto/base/utf8.h"

enum { CHAIN_MAX = 32 };

struct api_node api_member(struct api_node node, const char *name)
{
    node.value = value_map_part(node.value, bytes_string(name));
    return node;
}

bool reference_is_external(struct bytes value)
{
    const struct bytes reference = value_map_string(value, KEY("$ref"));
    return reference.size > 0 && reference.data[0] != '#';
}

static struct bytes element_at(struct bytes array, struct bytes digits)
{
    struct value_cursor elements = elements_of(array);
    struct bytes element;
    uint64_t index = 0;
    for (size_t i = 0; i < digits.size; i++) {
        if (digits.data[i] < '0' || digits.data[i] > '9' || index > UINT32_MAX)
            return bytes_of(NULL, 0);
        index = index * 10 + (uint64_t)(digits.data[i] - '0');
    }
    while (digits.size > 0 && element_next(&elements, &element))
        if (index-- == 0)
            return element;
    return bytes_of(NULL, 0);
}

/* RFC 6901. Returns an empty value if the pointer has no target. */
static struct bytes pointer_follow(struct bytes value, struct bytes fragment)
{
    struct buffer pointer = {0};
    url_unescape(fragment, &pointer);
    if (pointer.is_failed || (pointer.size > 0 && pointer.data[0] != '/')) /* a schema's anchor */
        value = bytes_of(NULL, 0);
    for (size_t at = 0; at < pointer.size && value.size > 0;) {
        size_t size = 0; /* of the token, which overwrites what has been read */
        for (at++; at < pointer.size && pointer.data[at] != '/'; at++) {
            uint8_t c = pointer.data[at];
            if (c == '~' && at + 1 < pointer.size)
                c = pointer.data[++at] == '1' ? '/' : '~';
            pointer.data[size++] = c;
        }
        const struct bytes token = bytes_of(pointer.data, size);
        value = value_kind_of(value) == VALUE_ARRAY ? element_at(value, token)
                                                    : value_map_part(value, token);
    }
    buffer_done(&pointer);
    return value;
}

static enum pawl_error reference_fail(const struct resolver *resolver, struct bytes reference,
                                      const char *reason)
{
    return diag_fail(resolver->diag, PAWL_E_INVALID, "cannot resolve the $ref '%.*s': %s",
                     (int)utf8_cut(reference, 200).size, (const char *)reference.data, reason);
}

static enum pawl_error reference_follow(const struct resolver *resolver, struct bytes reference,
                                        struct api_node *node)
{
    const uint8_t *hash = memchr(reference.data, '#', reference.size);
    const size_t size = hash != NULL ? (size_t)(hash - reference.data) : reference.size;
    if (size > 0) {
        const char *location = arena_string(resolver->arena, bytes_of(reference.data, size));
        struct url url;
        if (location == NULL || !url_parse(resolver->arena, node->document.uri, location, &url))
            return reference_fail(resolver, reference, "it is not an HTTP URL");
        TRY(resolver->load(resolver->user, url.text, &node->document));
    }
    node->value = node->document.root;
    if (hash != NULL)
        node->value = pointer_follow(node->value, bytes_of(hash + 1, reference.size - size - 1));
    return node->value.size > 0 ? PAWL_OK
                                : reference_fail(resolver, reference, "its target does not exist");
}

enum pawl_error reference_resolve(const struct resolver *resolver, struct api_node *node)
{
    for (int count = 0;; count++) {
        const struct bytes reference = value_map_string(node->value, KEY("$ref"));
        if (reference.size == 0)
            return PAWL_OK;
        if (count == CHAIN_MAX)
            return reference_fail(resolver, reference, "the references form a cycle");
        TRY(reference_follow(resolver, reference, node));
    }
}
