#include "workflow/definition/defaults.h"

#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"

static const char *const key_path[] = {"document", "metadata", "pawl", "defaults", NULL};

enum defaults defaults_stated(struct bytes definition)
{
    struct bytes node = definition, word;
    for (const char *const *key = key_path; *key != NULL; key++)
        node = value_map_part(node, bytes_string(*key));

    if (node.size == 0 || !value_string(node, &word))
        return DEFAULTS_UNSTATED;
    return bytes_equal(word, BYTES_LITERAL("standard")) ? DEFAULTS_STANDARD : DEFAULTS_SAFE;
}

/* Returns whether the node has anything besides the key to which `path` leads. */
static bool has_more(struct bytes node, const char *const *path)
{
    if (*path == NULL || node.size == 0)
        return false;

    const struct bytes inner = value_map_part(node, bytes_string(*path));
    return node_pairs_of(node).left > (inner.size > 0 ? 1 : 0) || has_more(inner, path + 1);
}

static void node_pack(struct bytes node, const char *const *path, enum defaults defaults,
                      struct buffer *out)
{
    if (*path == NULL) {
        pack_text(out, defaults == DEFAULTS_STANDARD ? "standard" : "safe");
        return;
    }

    const struct bytes key = bytes_string(*path), inner = value_map_part(node, key);
    const bool is_kept = defaults != DEFAULTS_UNSTATED || has_more(inner, path + 1);
    const struct counted map = counted_map(out);
    struct node_pairs pairs = node_pairs_of(node.size > 0 ? node : value_empty_map);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        if (!bytes_equal(pair.key, key)) {
            pack_value(out, pair.key_node);
            pack_value(out, pair.value);
        } else if (is_kept) {
            pack_string(out, key);
            node_pack(inner, path + 1, defaults, out);
        }
    }

    if (inner.size == 0 && is_kept) {
        pack_string(out, key);
        node_pack(inner, path + 1, defaults, out);
    }
    counted_close(map);
}

void defaults_restate(struct bytes definition, enum defaults defaults, struct buffer *out)
{
    node_pack(definition, key_path, defaults, out);
}
