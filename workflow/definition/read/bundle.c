#include "workflow/definition/read/bundle.h"

#include "workflow/definition/read/node.h"

/* A document that is written anew, from the first node to the last. */
struct copy {
    struct bytes from;
    struct buffer to;
    struct yaml_places *places;
    size_t place; /* the next one to be moved */
    struct bytes functions;
    size_t begin, end; /* of them, in what is written */
};

/* What has been written so far stands for the nodes before `offset` of the old document. */
static void places_move(struct copy *copy, size_t offset, size_t end)
{
    struct yaml_place *place = copy->places->place;
    for (; copy->place < copy->places->count && place[copy->place].offset < end; copy->place++)
        place[copy->place].offset = (uint32_t)(place[copy->place].offset - offset + copy->to.size);
}

static void part_put(struct copy *copy, struct bytes part)
{
    const size_t offset = (size_t)(part.data - copy->from.data);
    places_move(copy, offset, offset + part.size);
    pack_value(&copy->to, part);
}

/* The head of a map, which gets more pairs. */
static void head_put(struct copy *copy, struct bytes map, uint32_t more)
{
    const size_t offset = (size_t)(map.data - copy->from.data);
    if (map.size > 0)
        places_move(copy, offset, offset + 1);
    pack_map(&copy->to, node_pairs_of(map).left + more);
}

/* The functions come into the map that the path leads to from this one; empty: it is not there. */
static void map_put(struct copy *copy, struct bytes map, const char *const *path)
{
    struct node_pairs pairs = node_pairs_of(map);
    struct node_pair pair;
    struct bytes inner = {NULL, 0};
    const bool is_there = *path == NULL || node_get(map, *path, &inner);
    head_put(copy, map, *path == NULL ? node_pairs_of(copy->functions).left : !is_there);
    while (node_pair_next(&pairs, &pair)) {
        part_put(copy, pair.key_node);
        if (*path != NULL && pair.value.data == inner.data && value_kind_of(inner) == VALUE_MAP)
            map_put(copy, inner, path + 1);
        else
            part_put(copy, pair.value);
    }
    if (!is_there) {
        pack_text(&copy->to, *path);
        map_put(copy, inner, path + 1);
    }
    if (*path != NULL)
        return;
    pairs = node_pairs_of(copy->functions);
    copy->begin = copy->to.size;
    pack_value(&copy->to, bytes_of(pairs.cursor.at, (size_t)(pairs.cursor.end - pairs.cursor.at)));
    copy->end = copy->to.size;
}

enum pawl_error bundle(struct bytes functions, struct buffer *value, struct yaml_places *places,
                       size_t *begin_out, size_t *end_out)
{
    static const char *const path[] = {"use", "functions", NULL};
    struct copy copy = {
        .from = buffer_bytes(value), .places = places, .functions = functions, .to = {.limit = 0}};
    if (value_kind_of(copy.from) != VALUE_MAP)
        return PAWL_OK; /* it is no definition, and will be told so */
    map_put(&copy, copy.from, path);
    if (copy.to.is_failed) {
        buffer_done(&copy.to);
        return PAWL_E_NO_MEMORY;
    }
    buffer_done(value);
    *value = copy.to;
    *begin_out = copy.begin;
    *end_out = copy.end;
    return PAWL_OK;
}
