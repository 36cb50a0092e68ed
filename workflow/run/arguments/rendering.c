#include "workflow/run/arguments/rendering.h"

#include "proto/reasons/argument_notes.h"
#include "workflow/definition/read/node.h"
#include "workflow/expression/outline.h"
#include "workflow/run/decision/decision.h"

static void template_outline(const struct template *template, struct buffer *out)
{
    struct bytes text;
    if (template->kind == TEMPLATE_VALUE && value_string(template->value, &text)) {
        buffer_append(out, text.data, text.size);
        return;
    }
    if (template->kind == TEMPLATE_EXPRESSION) {
        expression_outline(template->expression, out);
        return;
    }
    if (template->kind != TEMPLATE_TEXT && template->kind != TEMPLATE_ARRAY) {
        buffer_append(out, &(char){OUTLINE_COMPUTED}, 1);
        return;
    }

    for (const struct template *part = template->parts; part < template->parts + template->count;
         part++)
        if (template->kind == TEMPLATE_TEXT && part->kind == TEMPLATE_VALUE)
            buffer_append(out, part->value.data, part->value.size);
        else
            template_outline(part, out);
}

/* A string with secrets is a list of parts, and no secret is empty. */
static void rendered_append(struct bytes value, struct buffer *out)
{
    struct bytes part, text;

    if (value_string(value, &text))
        buffer_append(out, text.data, text.size);
    else if (value_kind_of(value) != VALUE_ARRAY)
        buffer_append(out, "*", 1);
    for (struct node_elements parts = node_elements_of(value); node_element_next(&parts, &part);)
        rendered_append(part, out);
}

enum pawl_error wf_rendering_make(struct decide *decide, const struct template *template,
                                  struct bytes value, struct rendering *rendering_out)
{
    const size_t begin = decide->scratch->size;
    struct bytes both;
    if (template != NULL)
        template_outline(template, decide->scratch);
    const size_t size = decide->scratch->size - begin;

    rendered_append(value, decide->scratch);
    buffer_append(decide->scratch, "?", 1); /* so that there is always something to take */
    TRY(wf_scratch_take(decide, begin, &both));

    *rendering_out = (struct rendering){bytes_of(both.data, size),
                                        bytes_of(both.data + size, both.size - size - 1)};
    return PAWL_OK;
}

static bool is_word_character(uint8_t character)
{
    return (character >= '0' && character <= '9') || character >= 0x80 ||
           ((character | 0x20) >= 'a' && (character | 0x20) <= 'z');
}

static bool has_null(struct bytes text, bool is_segment)
{
    for (size_t begin = 0, end = 0; end <= text.size; end++) {
        if (end < text.size &&
            (is_segment ? text.data[end] != '/' : is_word_character(text.data[end])))
            continue;
        if (end - begin == strlen("null") && memcmp(text.data + begin, "null", end - begin) == 0)
            return true;
        begin = end + 1;
    }
    return false;
}

bool rendering_has_null_word(struct rendering rendering)
{
    return has_null(rendering.text, false) && !has_null(rendering.outline, false);
}

bool rendering_has_null_segment(struct rendering rendering)
{
    return has_null(rendering.text, true) && !has_null(rendering.outline, true);
}

/* A connector omits a header that is null, and sends pawl's own key if the service takes one. */
struct bytes wf_key_value(struct bytes arguments, const struct flaw *flaw)
{
    const struct bytes none = {NULL, 0};
    if (flaw->site != SITE_HEADER && flaw->site != SITE_PARAMETER)
        return none;
    if (bytes_equal(flaw->name, BYTES_LITERAL(BUSINESS_KEY)))
        return value_map_part(arguments, flaw->name);

    const struct bytes members =
        value_map_part(arguments, flaw->site == SITE_HEADER ? BYTES_LITERAL("headers")
                                                            : BYTES_LITERAL("parameters"));
    const struct bytes value = value_map_part(members, flaw->name);
    return value_kind_of(value) != VALUE_NULL ? value : none;
}

/* ---- the segments of a path ---- */

struct bytes uri_without_query(struct bytes uri)
{
    size_t size = 0;

    while (size < uri.size && uri.data[size] != '?' && uri.data[size] != '#')
        size++;
    return bytes_of(uri.data, size);
}

/* Removes the last segment and its slash. Returns false if the path has no slash. */
static bool segment_take(struct bytes *path, struct bytes *segment_out)
{
    size_t at = path->size;
    while (at > 0 && path->data[at - 1] != '/')
        at--;
    if (at == 0)
        return false;

    *segment_out = bytes_of(path->data + at, path->size - at);
    path->size = at - 1;
    return true;
}

/* Pairs the segments from the right. A value such as "7/" shifts the pairs, so an empty segment
 * counts only once an equal literal, or the start of both paths, confirms their alignment. */
static enum empty_segment segments_compare(struct bytes outline, struct bytes path)
{
    enum empty_segment found = EMPTY_SEGMENT_NONE;
    struct bytes written, actual;

    for (bool is_last = true; segment_take(&outline, &written) && segment_take(&path, &actual);
         is_last &= actual.size == 0) {
        const bool is_literal = memchr(written.data, OUTLINE_COMPUTED, written.size) == NULL;
        if (is_literal && !bytes_equal(written, actual))
            return EMPTY_SEGMENT_NONE;
        if (is_literal && written.size > 0 && found != EMPTY_SEGMENT_NONE)
            return found;
        if (!is_literal && actual.size == 0 && found == EMPTY_SEGMENT_NONE)
            found = is_last ? EMPTY_SEGMENT_LAST : EMPTY_SEGMENT_INNER;
    }
    return bytes_equal(outline, path) ? found : EMPTY_SEGMENT_NONE;
}

/* Returns whether the path ends as "/items/7/" does. A collection is not named by a number or a
 * UUID, so such a path addresses one item, and its empty value can be an optional suffix. */
static bool ends_with_item(struct bytes path)
{
    struct bytes suffix, item, collection;
    if (!segment_take(&path, &suffix) || !segment_take(&path, &item) ||
        !segment_take(&path, &collection) || item.size == 0 || collection.size == 0)
        return false;

    size_t digit_count = 0;
    for (size_t i = 0; i < item.size; i++)
        digit_count += item.data[i] >= '0' && item.data[i] <= '9';
    struct id128 uuid;
    return digit_count == item.size || id128_parse(item, &uuid);
}

static bool ends_with(struct bytes text, char last)
{
    return text.size > 0 && text.data[text.size - 1] == (uint8_t)last;
}

enum empty_segment empty_segment_of(struct rendering uri)
{
    const struct bytes outline = uri_without_query(uri.outline), path = uri_without_query(uri.text);
    const enum empty_segment found = segments_compare(outline, path);

    if (found == EMPTY_SEGMENT_LAST && ends_with_item(path))
        return EMPTY_SEGMENT_INNER; /* which an operator can accept */
    if (found == EMPTY_SEGMENT_NONE && ends_with(path, '/') && !ends_with(outline, '/'))
        return EMPTY_SEGMENT_POSSIBLE;
    return found;
}
