#include "workflow/run/recovery/http_step.h"

#include "proto/messages/peer_messages.h"
#include "workflow/definition/analysis/acceptance.h"
#include "workflow/definition/read/node.h"
#include "workflow/expression/outline.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/state/visit.h"

/* ---- an empty value in a path ---- */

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

static struct bytes without_query(struct bytes uri)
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

static enum empty_segment empty_segment_of(struct bytes outline, struct bytes path)
{
    const enum empty_segment found = segments_compare(outline, path);

    if (found == EMPTY_SEGMENT_LAST && ends_with_item(path))
        return EMPTY_SEGMENT_INNER; /* which is sent, with a warning */
    if (found == EMPTY_SEGMENT_NONE && ends_with(path, '/') && !ends_with(outline, '/'))
        return EMPTY_SEGMENT_POSSIBLE;
    return found;
}

/* ---- a null in a path, and a missing value in a query ---- */

/* These bound the work for one step. */
enum { COMPARED_BYTES_MAX = 2048, COMPARED_PARAMETERS_MAX = 64 };

struct rendering {
    struct bytes outline, text;
};

static enum pawl_error rendering_make(struct decide *decide, const struct template *template,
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

/* Returns true if `text` has `before` and `word`, and then the start of the outline `after`. */
static bool has_between(struct bytes text, struct bytes before, struct bytes word,
                        struct bytes after)
{
    const size_t size = before.size + word.size;

    for (size_t end = size; end <= text.size; end++) {
        const bool is_followed =
            after.size == 0 ? end == text.size : end < text.size && text.data[end] == after.data[0];
        if (is_followed && bytes_equal(bytes_of(text.data + end - word.size, word.size), word) &&
            bytes_equal(bytes_of(text.data + end - size, before.size), before))
            return true;
    }
    return false;
}

/* Returns true if a value that follows a literal has become `word`. The literal must end with one
 * of `leads`, unless that is NULL. This tells "id=eq.null" with a computed ID from the literal
 * "deleted=is.null", and from a value such as "fix-null-pointer". */
static bool has_value(struct rendering rendering, const char *word, const char *leads)
{
    const struct bytes outline = rendering.outline;
    if (outline.size > COMPARED_BYTES_MAX || rendering.text.size > COMPARED_BYTES_MAX)
        return false;

    for (size_t start = 0, at = 0; at < outline.size; at++) {
        if (outline.data[at] != OUTLINE_COMPUTED)
            continue;
        if (at > start && (leads == NULL || strchr(leads, outline.data[at - 1]) != NULL) &&
            has_between(rendering.text, bytes_of(outline.data + start, at - start),
                        bytes_string(word), bytes_of(outline.data + at + 1, outline.size - at - 1)))
            return true;
        start = at + 1;
    }
    return false;
}

static bool has_null_segment(struct bytes path)
{
    for (struct bytes segment; segment_take(&path, &segment);)
        if (bytes_equal(segment, BYTES_LITERAL("null")))
            return true;
    return false;
}

/* The segments also show a null in a path that an earlier task has joined. */
static bool path_has_null(struct rendering path)
{
    return has_value(path, "null", NULL) ||
           (has_null_segment(path.text) && !has_null_segment(path.outline));
}

/* An empty value after any other character can be an optional suffix. */
static bool query_lacks_value(struct rendering query)
{
    return has_value(query, "null", NULL) || has_value(query, "", "=.:('");
}

static struct bytes query_of(struct bytes uri)
{
    const size_t size = without_query(uri).size;

    return bytes_of(uri.data + size, uri.size - size);
}

/* The connector sees a parameter that is null, but not whether a string is computed. */
static enum pawl_error parameters_check(struct decide *decide, const struct template *with,
                                        struct bytes arguments, enum empty_segment *found)
{
    const struct template *query = template_member(with, BYTES_LITERAL("query"));
    struct node_pairs pairs = node_pairs_of(value_map_part(arguments, BYTES_LITERAL("query")));
    struct node_pair pair;

    for (size_t i = 0; i < COMPARED_PARAMETERS_MAX && node_pair_next(&pairs, &pair); i++) {
        const struct template *template = template_member(query, pair.key);
        struct rendering value;
        if (template != NULL && template->kind == TEMPLATE_VALUE)
            continue;

        TRY(rendering_make(decide, template, pair.value, &value));
        if (value.text.size == 0 || query_lacks_value(value))
            *found = EMPTY_SEGMENT_QUERY;
    }
    return PAWL_OK;
}

/* ---- all missing values ---- */

static bool is_certain(enum empty_segment found)
{
    return found != EMPTY_SEGMENT_NONE && found != EMPTY_SEGMENT_POSSIBLE;
}

static enum pawl_error uri_check(struct decide *decide, const struct template *with,
                                 struct bytes arguments, struct bytes type,
                                 enum empty_segment *found)
{
    const bool is_named = !bytes_equal(type, BYTES_LITERAL("http"));
    const struct bytes key = is_named ? BYTES_LITERAL("path") : BYTES_LITERAL("endpoint");
    const struct template *template = template_member(with, key);
    struct bytes value = value_map_part(arguments, key);
    if (value_kind_of(value) == VALUE_MAP) {
        template = template_member(template, BYTES_LITERAL("uri"));
        value = value_map_part(value, BYTES_LITERAL("uri"));
    }
    if (template != NULL && template->kind == TEMPLATE_VALUE)
        return PAWL_OK;

    struct rendering uri;
    TRY(rendering_make(decide, template, value, &uri));
    const struct rendering path = {without_query(uri.outline), without_query(uri.text)};
    *found = empty_segment_of(path.outline, path.text);
    if (is_certain(*found) || decide->context->level < LEVEL_MISSING_VALUES)
        return PAWL_OK;

    if (path_has_null(path))
        *found = EMPTY_SEGMENT_NULL;
    else if (query_lacks_value((struct rendering){query_of(uri.outline), query_of(uri.text)}))
        *found = EMPTY_SEGMENT_QUERY;
    return PAWL_OK;
}

enum pawl_error wf_empty_segment_find(struct decide *decide, const struct task *task,
                                      const struct template *with, struct bytes arguments,
                                      struct step_row *step)
{
    enum empty_segment found = EMPTY_SEGMENT_NONE;
    if (decide->context->level >= LEVEL_CONNECTOR_FACTS)
        TRY(uri_check(decide, with, arguments, step->type, &found));

    if (decide->context->level >= LEVEL_MISSING_VALUES) {
        const struct bytes method = value_map_string(arguments, BYTES_LITERAL("method"));
        const bool is_error = found == EMPTY_SEGMENT_LAST && word_is(method, "delete");
        if (!is_error && task_accepts_missing_values(task))
            found = EMPTY_SEGMENT_ACCEPTED;
        else if (!is_certain(found) && !step_is_read(step->type, arguments))
            TRY(parameters_check(decide, with, arguments, &found));
    }

    step->empty_segment = (uint8_t)found;
    return PAWL_OK;
}

/* ---- a request that a `try` repeats ---- */

static bool is_in_try(const struct run *run, const struct token *token, uint32_t retries_min)
{
    for (uint32_t i = 1; i + 1 < token->frame_count; i++)
        if (wf_run_task(run, &token->frames[i])->catch_spec != NULL &&
            token->frames[i].retries >= retries_min)
            return true;
    return false;
}

/* The row is in TABLE_TAKEN, which is deleted with its run. All attempts of a `try` visit a task
 * under the same name, unless a compensation has reversed its work. */
static struct bytes keyless_key(struct decide *decide, const struct run *run, struct bytes pointer,
                                struct bytes visit)
{
    const uint64_t sum[2] = {0x73656e74 /* "sent" */, wf_sum(wf_sum(0, pointer), visit)};

    return key_taken(decide->arena, run->id, sum);
}

enum pawl_error wf_keyless_remember(struct decide *decide, const struct run *run,
                                    const struct token *token, const struct step_row *step)
{
    if (step->is_undo || decide->context->level < LEVEL_CONNECTOR_FACTS ||
        !is_in_try(run, token, 0))
        return PAWL_OK;

    return changes_put(&decide->changes, TABLE_TAKEN,
                       keyless_key(decide, run, step->pointer, step->visit), bytes_of(NULL, 0));
}

enum pawl_error wf_keyless_recall(struct decide *decide, const struct run *run,
                                  const struct token *token, struct step_row *step)
{
    struct bytes visit, row;
    if (run->reliving != NULL || !bytes_have_prefix(step->type, BYTES_LITERAL("api.")) ||
        !is_in_try(run, token, 1))
        return PAWL_OK;

    TRY(wf_visit(decide, run, token, &visit));
    const struct bytes pointer = wf_run_task(run, wf_token_top(token))->pointer;
    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_TAKEN, keyless_key(decide, run, pointer, visit), &row);

    step->has_completed_before = error == PAWL_OK;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}
