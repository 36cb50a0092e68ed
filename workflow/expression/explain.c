#include "workflow/expression/explain.h"

#include <stdio.h>

#include "proto/base/suggestion.h"
#include "proto/base/utf8.h"
#include "proto/memory/arena_try.h"
#include "proto/value/counted.h"
#include "workflow/expression/data/numeric_string.h"

/* QUOTE_BYTES is part of the stored ID of a doubt. */
enum { QUOTE_BYTES = 100, FIX_BYTES = 200, LISTED_MAX = 20, MEMBER_BYTES = 40 };

/* ---- the text of a program ---- */

/* Returns the text with single spaces for its white space, and cut to at most `size_max` bytes. */
static struct bytes line_of(struct bytes text, size_t size_max, struct arena *arena)
{
    uint8_t *line = arena_alloc(arena, size_max + 1);
    size_t size = 0;
    if (line == NULL)
        return bytes_of(NULL, 0);

    for (size_t i = 0; i < text.size && size <= size_max; i++)
        if (text.data[i] > ' ')
            line[size++] = text.data[i];
        else if (size > 0 && line[size - 1] != ' ')
            line[size++] = ' ';
    size = utf8_cut(bytes_of(line, size), size_max).size;
    return bytes_of(line, size - (size > 0 && line[size - 1] == ' '));
}

struct bytes expression_quote(const struct expression *expression, struct arena *arena)
{
    return line_of(expression->text, QUOTE_BYTES, arena);
}

static struct bytes text_at(const struct expression *expression, struct span span)
{
    return bytes_of(expression->text.data + span.begin, (size_t)(span.end - span.begin));
}

/* Replaces the text of a span by `before`, its first `kept` bytes, and `after`. */
struct edit {
    struct span span;
    const char *before, *after;
    size_t kept;
};

static struct edit wrapping(struct span span, const char *before, const char *after)
{
    return (struct edit){span, before, after, (size_t)(span.end - span.begin)};
}

static void range_append(struct buffer *out, const struct expression *expression, size_t begin,
                         size_t end)
{
    buffer_append(out, expression->text.data + begin, end - begin);
}

/* Applies edits, which are in the order of the text. Of a long expression, only the part that they
 * change is returned. */
static struct bytes fix_make(struct arena *arena, const struct expression *expression,
                             const struct edit *edits, size_t count)
{
    const bool is_whole = expression->text.size <= QUOTE_BYTES;
    struct buffer text = {0};
    BUFFER_SCOPED(&text);
    size_t at = is_whole ? 0 : edits[0].span.begin;

    for (const struct edit *edit = edits; edit < edits + count; edit++) {
        range_append(&text, expression, at, edit->span.begin);
        buffer_append(&text, edit->before, strlen(edit->before));
        range_append(&text, expression, edit->span.begin, edit->span.begin + edit->kept);
        buffer_append(&text, edit->after, strlen(edit->after));
        at = edit->span.end;
    }
    if (is_whole)
        range_append(&text, expression, at, expression->text.size);

    const bool is_usable = !text.is_failed && text.size <= FIX_BYTES;
    const struct bytes fix =
        is_usable ? line_of(buffer_bytes(&text), FIX_BYTES, arena) : bytes_of(NULL, 0);
    return fix;
}

struct bytes node_quote(struct work *work, const struct expression *expression,
                        const struct node *node)
{
    if (node == NULL || node->span.end == 0)
        return bytes_of(NULL, 0);

    /* Each element of a long list can ask for the same path, so a path is not copied. */
    const struct bytes text = text_at(expression, node->span);
    bool is_word = text.size <= QUOTE_BYTES;
    for (size_t i = 0; is_word && i < text.size; i++)
        is_word = text.data[i] > ' ';
    return is_word ? text : line_of(text, QUOTE_BYTES, work->arena);
}

static void subject_set(struct work *work, const struct expression *expression,
                        const struct node *node, struct doubt *doubt)
{
    doubt->subject = node_quote(work, expression, node);
}

void filter_explain(struct work *work, const struct expression *expression, const struct node *node,
                    const char *filter, struct doubt *doubt)
{
    const bool is_root = node == expression->root;
    char after[32];
    if (node->span.end == 0 || bytes_equal(text_at(expression, node->span), bytes_string(filter)))
        return;

    snprintf(after, sizeof after, is_root ? " | %s" : " | %s)", filter);
    const struct edit edit = wrapping(node->span, is_root ? "" : "(", after);
    subject_set(work, expression, node, doubt);
    doubt->fix = fix_make(work->arena, expression, &edit, 1);
}

/* ---- missing members ---- */

/* Two changed letters make another word of a short name, unless they have only changed places. */
static bool is_likely_typo(struct bytes typed, struct bytes name)
{
    enum { SHORT_BYTES_MAX = 5 };
    if (typed.size > SHORT_BYTES_MAX || word_distance(typed, name) < 2)
        return true;

    size_t at = 0;
    while (typed.size == name.size && at < typed.size && typed.data[at] == name.data[at])
        at++;
    return typed.size == name.size && at + 1 < typed.size && typed.data[at] == name.data[at + 1] &&
           typed.data[at + 1] == name.data[at];
}

/* Lists the first members of the object, and finds the one that is nearest to the key. */
static struct bytes members_list(struct work *work, const struct absence *absence,
                                 struct suggestion *nearest)
{
    enum { OFFERED_MAX = 1000 };
    struct work own = {.arena = work->arena, .fuel = EXPRESSION_FUEL};
    struct datum object;
    if (absence->target.kind != DATUM_OBJECT || datum_count(absence->target) > OFFERED_MAX ||
        !datum_open(&own, absence->target, &object))
        return bytes_of(NULL, 0);

    struct buffer names = {0};
    BUFFER_SCOPED(&names);
    const struct counted list = counted_array(&names);
    for (uint32_t i = 0; i < object.size; i++) {
        const struct bytes name = datum_bytes(object.entries->at[i].key);
        if (is_likely_typo(datum_bytes(absence->key), name))
            suggestion_offer(nearest, datum_bytes(absence->key), name);
        if (i < LISTED_MAX)
            pack_string(&names, utf8_cut(name, MEMBER_BYTES));
    }
    counted_close(list);

    const struct bytes members =
        names.is_failed ? bytes_of(NULL, 0) : arena_copy(work->arena, buffer_bytes(&names));
    return members;
}

static bool is_identifier(const char *name)
{
    static const char characters[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789";

    return name[0] > '9' && name[strspn(name, characters)] == '\0';
}

static bool ends_with(struct bytes text, struct bytes end)
{
    return text.size >= end.size &&
           bytes_equal(bytes_of(text.data + text.size - end.size, end.size), end);
}

void absence_explain(struct work *work, const struct expression *expression,
                     const struct absence *absence, bool is_in_text, struct doubt *doubt)
{
    const struct node *node = absence->node;
    struct suggestion nearest;
    suggestion_begin(&nearest);
    doubt->members = members_list(work, absence, &nearest);
    subject_set(work, expression, node, doubt);
    if (node->span.end == 0)
        return;

    const struct bytes path = text_at(expression, node->span);
    const bool has_nearest = is_identifier(nearest.word);
    char after[QUOTE_BYTES];
    struct edit edit = wrapping(node->span, "", "?");
    if (node->kind == NODE_SAME) { /* `{name}` */
        if (has_nearest)
            snprintf(after, sizeof after, ": .%s", nearest.word);
        else
            snprintf(after, sizeof after, ": .%.*s?", (int)path.size, (const char *)path.data);
        edit.after = after;
    } else if (has_nearest && ends_with(path, datum_bytes(absence->key))) {
        edit.kept -= absence->key.size;
        edit.after = nearest.word;
    } else if (is_in_text) {
        const bool is_root = node == expression->root;
        edit = wrapping(node->span, is_root ? "" : "(", is_root ? "? // \"\"" : "? // \"\")");
    }
    doubt->fix = fix_make(work->arena, expression, &edit, 1);
}

/* ---- numeric strings, and outputs ---- */

/* The fix converts the operands that are strings. */
static void operands_explain(struct work *work, const struct expression *expression,
                             const struct suspicion *suspicion, struct doubt *doubt)
{
    const struct datum values[] = {suspicion->left, suspicion->right};
    struct edit edits[2];
    size_t count = 0;

    for (size_t i = 0; i < 2; i++) {
        const struct span span = suspicion->node->child[1 - i]->span;
        if (datum_is_number(values[i]))
            continue;
        if (!is_numeric_string(&values[i]) || span.end == 0)
            return;

        /* In a sum, `.` is usually the total of a `reduce`, which can start as null. */
        const bool is_total = suspicion->node->operation == OPERATE_ADD &&
                              suspicion->node->child[1 - i]->kind == NODE_IDENTITY;
        edits[count++] = wrapping(span, "(", is_total ? " // 0 | tonumber)" : " | tonumber)");
    }
    if (count > 0 && suspicion->node->span.end != 0)
        doubt->fix = fix_make(work->arena, expression, edits, count);
}

static void suspicion_explain(struct work *work, const struct expression *expression,
                              const struct suspicion *suspicion, struct doubt *doubt)
{
    const struct node *node = suspicion->node;

    if (doubt->check == DOUBT_MISSING_OPERAND) {
        absence_explain(work, expression, &suspicion->operand, false, doubt);
    } else if (doubt->check == DOUBT_SECOND_OUTPUT) {
        const struct expression trimmed = {.text = doubt->expression};
        const struct edit edit =
            wrapping((struct span){0, (uint16_t)trimmed.text.size}, "first(", ")");
        const bool can_have_comment = memchr(trimmed.text.data, '#', trimmed.text.size) != NULL;
        if (expression->text.size <= QUOTE_BYTES && !can_have_comment)
            doubt->fix = fix_make(work->arena, &trimmed, &edit, 1);
    } else if (doubt->check == DOUBT_TEXT_CONDITION || doubt->check == DOUBT_TIME_ORDER) {
        subject_set(work, expression, node, doubt);
    } else if (node->kind == NODE_OPERATE) {
        subject_set(work, expression, node, doubt);
        operands_explain(work, expression, suspicion, doubt);
    } else if (node->span.end != 0) {
        const struct edit edit = wrapping(node->span, "(map(tonumber) | ", ")");
        subject_set(work, expression, node, doubt);
        if (node->count == 0) /* such as `add`, but not `max_by(f)` */
            doubt->fix = fix_make(work->arena, expression, &edit, 1);
    }
}

enum pawl_error suspicions_explain(struct work *work, const struct expression *expression,
                                   struct doubts *doubts)
{
    for (const struct suspicion *each = work->suspicions->first; each != NULL; each = each->next) {
        /* A path is the same value wherever it stands, but each `add` has another input. */
        struct doubt doubt = {.check = each->check,
                              .id = each->check != DOUBT_MISSING_OPERAND ? each->node->span.end : 0,
                              .expression = expression_quote(expression, work->arena)};
        if (doubt.expression.data == NULL)
            return PAWL_E_NO_MEMORY;
        suspicion_explain(work, expression, each, &doubt);
        TRY(doubts_add(doubts, &doubt, work->arena));
    }
    return PAWL_OK;
}
