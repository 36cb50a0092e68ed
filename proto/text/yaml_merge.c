/* What remains is some of the pairs that were built, in their order. So they only move together:
 * over the merge key, over the heads of the maps under it, and over pairs that do not count. */
#include "proto/text/yaml_merge.h"

#include <stdlib.h>

#include "proto/base/arena.h"

struct pair {
    struct bytes key;
    size_t begin, end; /* in the builder's bytes */
    uint32_t node_begin, node_end;
    bool is_own; /* of the map itself */
    bool is_dropped;
};

struct merge {
    struct value_builder *builder;
    struct value_cursor cursor;
    uint32_t node; /* the one at the cursor */
    struct pair *pairs;
    size_t count;
};

static struct value_node *nodes_of(const struct merge *merge)
{
    return (struct value_node *)(void *)merge->builder->nodes->data;
}

static size_t offset_of(const struct merge *merge)
{
    return (size_t)(merge->cursor.at - merge->builder->out->data);
}

static enum pawl_error pair_take(struct merge *merge, bool is_own)
{
    struct pair *pair = &merge->pairs[merge->count++];
    struct bytes key, value;
    *pair = (struct pair){.begin = offset_of(merge), .node_begin = merge->node, .is_own = is_own};
    TRY(value_take(&merge->cursor, &key));
    TRY(value_take(&merge->cursor, &value));
    (void)value_string(key, &pair->key);
    pair->end = offset_of(merge);
    while (merge->node < merge->builder->node_count &&
           nodes_of(merge)[merge->node].offset < pair->end)
        merge->node++;
    pair->node_end = merge->node;
    return PAWL_OK;
}

static enum pawl_error refuse(const struct merge *merge)
{
    merge->builder->problem = "'<<' takes a map, or a list of maps, whose pairs are merged here";
    merge->builder->problem_mark = nodes_of(merge)[merge->node].mark;
    return PAWL_E_INVALID;
}

static enum pawl_error map_take(struct merge *merge)
{
    struct value_cursor cursor = merge->cursor;
    struct value_head head;
    TRY(value_next(&cursor, &head));
    if (head.kind != VALUE_MAP)
        return refuse(merge);
    merge->cursor = cursor;
    merge->node++;
    for (uint32_t i = 0; i < head.count; i++)
        TRY(pair_take(merge, false));
    return PAWL_OK;
}

/* The merge key, and the map or the list of maps under it. */
static enum pawl_error merge_take(struct merge *merge)
{
    struct value_head head;
    TRY(value_skip(&merge->cursor));
    merge->node++;
    struct value_cursor cursor = merge->cursor;
    TRY(value_next(&cursor, &head));
    if (head.kind != VALUE_ARRAY)
        return map_take(merge);
    merge->cursor = cursor;
    merge->node++;
    for (uint32_t i = 0; i < head.count; i++)
        TRY(map_take(merge));
    return PAWL_OK;
}

static int key_compare(const void *left, const void *right)
{
    const struct pair *a = left, *b = right;
    const int order = bytes_compare(a->key, b->key);
    if (order != 0)
        return order;
    if (a->is_own != b->is_own)
        return a->is_own ? -1 : 1;
    return (a->begin > b->begin) - (a->begin < b->begin);
}

static int place_compare(const void *left, const void *right)
{
    const struct pair *a = left, *b = right;
    return (a->begin > b->begin) - (a->begin < b->begin);
}

static void equal_keys_drop(struct merge *merge)
{
    qsort(merge->pairs, merge->count, sizeof *merge->pairs, key_compare);
    for (size_t i = 1; i < merge->count; i++)
        merge->pairs[i].is_dropped = bytes_equal(merge->pairs[i].key, merge->pairs[i - 1].key);
    qsort(merge->pairs, merge->count, sizeof *merge->pairs, place_compare);
}

static void pairs_move(struct merge *merge, struct value_builder_frame *frame)
{
    struct buffer *out = merge->builder->out;
    struct value_node *nodes = nodes_of(merge);
    uint32_t node = frame->node_index + 1;
    out->size = frame->head + 1;
    frame->node_count = 0;
    for (size_t i = 0; i < merge->count; i++) {
        const struct pair *pair = &merge->pairs[i];
        if (pair->is_dropped)
            continue;
        const size_t size = pair->end - pair->begin;
        memmove(out->data + out->size, out->data + pair->begin, size);
        for (uint32_t from = pair->node_begin; from < pair->node_end; from++, node++)
            nodes[node] = (struct value_node){
                (uint32_t)(nodes[from].offset - (pair->begin - out->size)), nodes[from].mark};
        out->size += size;
        frame->node_count += 2;
    }
    merge->builder->node_count = node;
    merge->builder->nodes->size = node * sizeof *nodes;
}

static enum pawl_error pairs_take(struct merge *merge, uint32_t merge_node)
{
    while (merge->cursor.at < merge->cursor.end)
        if (merge->node == merge_node)
            TRY(merge_take(merge));
        else
            TRY(pair_take(merge, true));
    return PAWL_OK;
}

enum pawl_error yaml_merge(struct value_builder *builder, uint32_t merge_node)
{
    struct value_builder_frame *frame = &builder->frames[builder->depth];
    struct arena arena = {0};
    struct value_key duplicate;
    TRY(value_builder_check(builder, builder->problem_mark));
    if (!value_keys_close(&builder->keys, frame->key_first, builder->out->data, &duplicate)) {
        builder->problem = "duplicate key";
        builder->problem_mark = duplicate.mark;
        return PAWL_E_INVALID;
    }
    struct merge merge = {
        .builder = builder,
        .cursor = {builder->out->data + frame->head + 1, builder->out->data + builder->out->size},
        .node = frame->node_index + 1,
        .pairs = arena_array(&arena, (builder->node_count - frame->node_index) / 2 + 1,
                             sizeof *merge.pairs),
    };
    if (merge.pairs == NULL) {
        builder->problem = "no memory to merge maps";
        return PAWL_E_NO_MEMORY;
    }
    const enum pawl_error error = pairs_take(&merge, merge_node);
    if (error == PAWL_OK) {
        equal_keys_drop(&merge);
        pairs_move(&merge, frame);
    }
    arena_done(&arena);
    return error;
}
