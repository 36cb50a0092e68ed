#include "programs/cli/types/insert.h"

#include <ctype.h>
#include <stdlib.h>

#include "programs/cli/types/text.h"
#include "proto/base/text_place.h"
#include "proto/text/yaml.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"

/* ---- writing ---- */

/* Whether YAML 1.1 and 1.2 both read the text as a string without quotes. */
static bool is_plain(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] == 0 || text.data[i] >= 0x80 ||
            (!isalnum(text.data[i]) && strchr("._-", text.data[i]) == NULL))
            return false;
    return text.size > 0 && isalpha(text.data[0]) &&
           !is_among(text, "null Null NULL true True TRUE false False FALSE y Y yes Yes YES n N no "
                           "No NO on On ON off Off OFF");
}

static void string_write(FILE *out, struct bytes text, bool is_json)
{
    if (!is_json && is_plain(text))
        fwrite(text.data, 1, text.size, out);
    else
        literal_write(out, text, QUOTE_UTF8);
}

static void flow_write(FILE *out, struct bytes value, bool is_json);

static void flow_pairs_write(FILE *out, struct bytes map, bool is_json)
{
    struct node_pairs pairs = node_pairs_of(map);
    struct node_pair pair;
    while (node_pair_next(&pairs, &pair)) {
        string_write(out, pair.key, is_json);
        fputs(": ", out);
        flow_write(out, pair.value, is_json);
        fputs(pairs.left > 0 ? ", " : "", out);
    }
}

static void flow_write(FILE *out, struct bytes value, bool is_json)
{
    struct node_elements elements = node_elements_of(value);
    struct bytes text, element;
    if (value_string(value, &text)) {
        string_write(out, text, is_json);
    } else if (value_kind_of(value) == VALUE_ARRAY) {
        fputc('[', out);
        while (node_element_next(&elements, &element)) {
            flow_write(out, element, is_json);
            fputs(elements.left > 0 ? ", " : "", out);
        }
        fputc(']', out);
    } else {
        const char *space = node_pairs_of(value).left > 0 ? " " : "";
        fprintf(out, "{%s", space);
        flow_pairs_write(out, value, is_json);
        fprintf(out, "%s}", space);
    }
}

static bool contains_map(struct bytes map)
{
    struct node_pairs pairs = node_pairs_of(map);
    struct node_pair pair;
    while (node_pair_next(&pairs, &pair))
        if (value_kind_of(pair.value) == VALUE_MAP)
            return true;
    return false;
}

/* Starts each line with a line break, because the text may not end with one. */
static void block_write(FILE *out, struct bytes map, int indent, const char *line_break)
{
    struct node_pairs pairs = node_pairs_of(map);
    struct node_pair pair;
    while (node_pair_next(&pairs, &pair)) {
        fprintf(out, "%s%*s", line_break, indent, "");
        string_write(out, pair.key, false);
        fputc(':', out);
        if (contains_map(pair.value)) {
            block_write(out, pair.value, indent + 2, line_break);
        } else {
            fputc(' ', out);
            flow_write(out, pair.value, false);
        }
    }
}

/* ---- positions ---- */

static size_t offset_of(struct bytes text, const struct yaml_place *place)
{
    struct text_place at = TEXT_PLACE_BEGIN;
    for (size_t offset = 1; offset <= text.size; offset++) {
        if (at.line > place->line || (at.line == place->line && at.column >= place->column))
            break;
        if (offset == text.size || (text.data[offset] & 0xc0) != 0x80)
            text_place_advance(&at, text, offset);
    }
    return at.offset;
}

/* Skips the anchor and the tag of a node. */
static size_t content_start(struct bytes text, size_t at)
{
    while (at < text.size && (text.data[at] == '&' || text.data[at] == '!')) {
        while (at < text.size && !isspace(text.data[at]))
            at++;
        while (at < text.size && isspace(text.data[at]))
            at++;
    }
    return at;
}

/* Returns the end of the last line of a block map, before its line break. */
static size_t block_end(struct bytes text, size_t at, size_t indent)
{
    size_t end = at;
    for (bool is_first = true; at < text.size; is_first = false, at++) {
        const size_t start = at;
        while (at < text.size && text.data[at] == ' ')
            at++;
        const size_t content = at;
        while (at < text.size && text.data[at] != '\n')
            at++;
        const size_t stop = at > content && text.data[at - 1] == '\r' ? at - 1 : at;
        if (stop == content)
            continue;
        if (is_first || content - start >= indent)
            end = stop;
        else if (text.data[content] != '#')
            break;
    }
    return end;
}

/* ---- inserting ---- */

struct insertion {
    const struct bytes *keys;
    size_t key_count;
    struct bytes value;
    struct arena arena;
    struct buffer before, expected, addition, after;
    struct yaml_places places;
};

/* Appends `map` with the insertion's value at its keys from `depth` on. */
static void merged_pack(const struct insertion *insertion, struct bytes map, size_t depth,
                        struct buffer *out)
{
    if (depth == insertion->key_count) {
        pack_value(out, insertion->value);
        return;
    }
    const struct bytes key = insertion->keys[depth], child = value_map_part(map, key);
    struct node_pairs pairs = node_pairs_of(map);
    struct node_pair pair;
    const struct counted copy = counted_map(out);
    while (node_pair_next(&pairs, &pair))
        if (!bytes_equal(pair.key, key)) {
            pack_value(out, pair.key_node);
            pack_value(out, pair.value);
        }
    pack_string(out, key);
    merged_pack(insertion, child, depth + 1, out);
    counted_close(copy);
}

static const struct yaml_place *place_of(const struct insertion *insertion, struct bytes node)
{
    return yaml_place_at(&insertion->places, (size_t)(node.data - insertion->before.data));
}

static void edited_write(FILE *out, struct insertion *insertion, struct bytes whole)
{
    const struct bytes text = text_unmarked(whole);
    struct bytes map = buffer_bytes(&insertion->before);
    const bool is_json = text.data[offset_of(text, place_of(insertion, map))] == '{';
    size_t depth = 0;
    while (depth + 1 < insertion->key_count && value_map_get(map, insertion->keys[depth], &map))
        depth++;
    merged_pack(insertion, value_empty_map, depth, &insertion->addition);
    const struct bytes addition = buffer_bytes(&insertion->addition);
    struct node_pairs pairs = node_pairs_of(map);
    struct node_pair first;
    const bool has_pairs = node_pair_next(&pairs, &first);
    size_t at = content_start(text, offset_of(text, place_of(insertion, map)));
    const bool is_flow = !has_pairs || (at < text.size && text.data[at] == '{');
    const uint32_t indent = is_flow ? 0 : place_of(insertion, first.key_node)->column - 1;
    at = is_flow ? at + (at < text.size) : block_end(text, at, indent);
    fwrite(whole.data, 1, whole.size - text.size + at, out);
    if (is_flow) {
        fputc(' ', out);
        flow_pairs_write(out, addition, is_json);
        fputc(has_pairs ? ',' : ' ', out);
    } else {
        const bool has_crlf = memmem(text.data, text.size, "\r\n", 2) != NULL;
        block_write(out, addition, (int)indent, has_crlf ? "\r\n" : "\n");
    }
    fwrite(text.data + at, 1, text.size - at, out);
}

static enum pawl_error insertion_apply(struct insertion *insertion, struct buffer *text,
                                       struct pawl_diag *diag)
{
    char *edited = NULL;
    size_t size = 0;
    TRY(yaml_read(buffer_bytes(text), NULL, &insertion->arena, &insertion->before,
                  &insertion->places, diag));
    merged_pack(insertion, buffer_bytes(&insertion->before), 0, &insertion->expected);
    FILE *out = open_memstream(&edited, &size);
    if (out == NULL)
        return PAWL_E_NO_MEMORY;
    edited_write(out, insertion, buffer_bytes(text));
    enum pawl_error error = fclose(out) == 0 ? PAWL_OK : PAWL_E_NO_MEMORY;
    if (error == PAWL_OK)
        error = yaml_read(bytes_of(edited, size), NULL, &insertion->arena, &insertion->after, NULL,
                          diag);
    if (error == PAWL_E_INVALID ||
        (error == PAWL_OK &&
         !value_equal(buffer_bytes(&insertion->after), buffer_bytes(&insertion->expected))))
        error = diag_fail(diag, PAWL_E_UNSUPPORTED,
                          "the insertion would change other values; write 'document.metadata' as "
                          "a plain map, without anchors or aliases");
    if (error == PAWL_OK) {
        buffer_reset(text);
        buffer_append(text, edited, size);
    }
    free(edited);
    return text->is_failed ? PAWL_E_NO_MEMORY : error;
}

enum pawl_error text_insert(struct buffer *text, const struct bytes *keys, size_t key_count,
                            struct bytes value, struct pawl_diag *diag)
{
    struct insertion insertion = {.keys = keys, .key_count = key_count, .value = value};
    const enum pawl_error error = insertion_apply(&insertion, text, diag);
    buffer_done(&insertion.before);
    buffer_done(&insertion.expected);
    buffer_done(&insertion.addition);
    buffer_done(&insertion.after);
    arena_done(&insertion.arena);
    return error;
}
