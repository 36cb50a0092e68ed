#include "programs/common/resources/excerpt.h"

struct copy {
    const struct document *document;
    const struct buffer *omitted;
    struct buffer value, places;
};

static bool is_omitted(const struct copy *copy, struct bytes node)
{
    const struct bytes *omitted = (const void *)copy->omitted->data;
    for (size_t i = 0; i < copy->omitted->size / sizeof *omitted; i++)
        if (omitted[i].data == node.data)
            return true;
    return false;
}

static void node_copy(struct copy *copy, struct bytes node)
{
    const struct document *document = copy->document;
    struct yaml_place place =
        *yaml_place_at(&document->places, (size_t)(node.data - document->root.data));
    struct node_pair pair;
    struct bytes element;
    uint32_t count = 0;
    place.offset = (uint32_t)copy->value.size;
    buffer_append(&copy->places, &place, sizeof place);
    if (value_kind_of(node) == VALUE_MAP) {
        EACH_PAIR (pair, node)
            count += !is_omitted(copy, pair.value);
        pack_map(&copy->value, count);
        EACH_PAIR (pair, node)
            if (!is_omitted(copy, pair.value)) {
                node_copy(copy, pair.key_node);
                node_copy(copy, pair.value);
            }
    } else if (value_kind_of(node) == VALUE_ARRAY) {
        EACH_ELEMENT (element, node)
            count += !is_omitted(copy, element);
        pack_array(&copy->value, count);
        EACH_ELEMENT (element, node)
            if (!is_omitted(copy, element))
                node_copy(copy, element);
    } else {
        pack_value(&copy->value, node);
    }
}

void excerpt_write(const struct document *document, struct bytes section,
                   const struct buffer *omitted, struct buffer *out)
{
    struct copy copy = {.document = document, .omitted = omitted};
    node_copy(&copy, section);
    pack_map(out, 3);
    pack_pair_string(out, "path", bytes_string(document->path));
    pack_text(out, "places");
    pack_binary(out, buffer_bytes(&copy.places));
    pack_text(out, "value");
    pack_value(out, buffer_bytes(&copy.value));
    out->is_failed |= copy.value.is_failed || copy.places.is_failed || omitted->is_failed;
    buffer_done(&copy.value);
    buffer_done(&copy.places);
}

struct bytes excerpt_value(struct bytes excerpt)
{
    return value_member(excerpt, "value");
}
