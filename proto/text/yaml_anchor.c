#include "proto/text/yaml_anchor.h"

#include "proto/base/array.h"

void yaml_anchors_done(struct yaml_anchors *anchors)
{
    arena_done(&anchors->arena);
}

/* Whether there was memory; notes when that was for the limit. */
static bool has_room(struct yaml_anchors *anchors, const void *room)
{
    anchors->is_past_limit = room == NULL && anchors->arena.is_past_limit;
    return room != NULL;
}

bool yaml_anchor_name(struct yaml_anchors *anchors, const char *name, struct bytes *name_out)
{
    anchors->arena.limit = TEXT_ANCHORED_MAX;
    const char *copy = arena_string(&anchors->arena, bytes_string(name));
    *name_out = bytes_string(copy);
    return has_room(anchors, copy);
}

static bool add(struct yaml_anchors *anchors, const struct yaml_anchor *anchor)
{
    if (anchors->count == TEXT_ANCHORS_MAX) {
        anchors->is_past_limit = true;
        return false;
    }
    if (!ARENA_RESERVE(&anchors->arena, &anchors->at, &anchors->capacity, anchors->count + 1))
        return has_room(anchors, NULL);
    anchors->at[anchors->count++] = *anchor;
    return true;
}

bool yaml_anchor_scalar(struct yaml_anchors *anchors, const char *name,
                        const struct yaml_scalar *scalar)
{
    struct yaml_anchor anchor = {.scalar = *scalar};
    if (!yaml_anchor_name(anchors, name, &anchor.name))
        return false;
    const char *text = arena_string(&anchors->arena, scalar->text);
    anchor.scalar.text.data = (const uint8_t *)text;
    return has_room(anchors, text) && add(anchors, &anchor);
}

static const struct value_node *nodes_of(const struct value_builder *builder)
{
    return (const struct value_node *)(const void *)builder->nodes->data;
}

bool yaml_anchor_value(struct yaml_anchors *anchors, struct bytes name,
                       const struct value_builder *builder, uint32_t node)
{
    const struct value_node *nodes = nodes_of(builder) + node;
    const uint32_t count = builder->node_count - node;
    const struct bytes value =
        bytes_of(builder->out->data + nodes->offset, builder->out->size - nodes->offset);
    uint32_t *marks = arena_array(&anchors->arena, count, sizeof *marks);
    const struct yaml_anchor anchor = {
        .name = name, .value = arena_copy(&anchors->arena, value), .marks = marks};
    if (!has_room(anchors, marks) || !has_room(anchors, anchor.value.data))
        return false;
    for (uint32_t i = 0; i < count; i++)
        marks[i] = nodes[i].mark;
    return add(anchors, &anchor);
}

const struct yaml_anchor *yaml_anchor_find(const struct yaml_anchors *anchors, struct bytes name)
{
    for (size_t i = anchors->count; i > 0; i--)
        if (bytes_equal(anchors->at[i - 1].name, name))
            return &anchors->at[i - 1];
    return NULL;
}

/* One scalar, key or head; expected[depth]: how many nodes an open list or map will have. */
static enum pawl_error node_replay(struct value_builder *builder, struct value_cursor *cursor,
                                   uint32_t mark, uint32_t *expected)
{
    const uint8_t *begin = cursor->at;
    const bool is_key = value_builder_is_at_key(builder);
    struct value_head head;
    TRY(value_next(cursor, &head));
    if (head.kind == VALUE_ARRAY || head.kind == VALUE_MAP) {
        TRY(value_builder_open(builder, head.kind == VALUE_MAP, mark));
        expected[builder->depth] = head.kind == VALUE_MAP ? 2 * head.count : head.count;
        return PAWL_OK;
    }
    TRY(value_builder_node(builder, mark));
    buffer_append(builder->out, begin, (size_t)(cursor->at - begin));
    return is_key ? value_builder_key(builder, head.bytes.size, mark) : PAWL_OK;
}

enum pawl_error yaml_anchor_replay(struct yaml_anchors *anchors, const struct yaml_anchor *anchor,
                                   struct value_builder *builder, uint32_t mark)
{
    uint32_t expected[VALUE_STACK_MAX + 1];
    const uint32_t depth = builder->depth;
    struct value_cursor cursor = value_cursor_of(anchor->value);
    anchors->replayed_bytes += anchor->value.size;
    if (anchors->replayed_bytes > builder->limits.bytes_max) {
        builder->problem = "the aliases up to here stand for more than a value can have";
        return PAWL_E_LIMIT;
    }
    for (uint32_t i = 0; cursor.at < cursor.end; i++) {
        TRY(node_replay(builder, &cursor, i == 0 ? mark : anchor->marks[i], expected));
        while (builder->depth > depth &&
               builder->frames[builder->depth].node_count == expected[builder->depth])
            TRY(value_builder_close(builder));
    }
    return PAWL_OK;
}
