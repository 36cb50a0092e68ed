#include "programs/cli/erasure/variants.h"

#include <inttypes.h>
#include <stdio.h>

#include "programs/cli/archive/survey.h"
#include "runtime/clock.h"
#include "workflow/definition/read/node.h"
#include "workflow/filter/filter.h"
#include "workflow/filter/literal.h"

enum { LITERAL_BYTES_MAX = 32 };

struct rewriting {
    struct bytes attribute;
    const char *rest; /* of the query; what precedes it is in `text` */
    struct buffer text;
};

/* Writes a number or a boolean with quotes, and a string that spells one without them. */
static bool other_literal(const struct value_head *value, char out[LITERAL_BYTES_MAX])
{
    switch (value->kind) {
    case VALUE_INTEGER:
        return snprintf(out, LITERAL_BYTES_MAX, "\"%" PRId64 "\"", value->integer) > 0;
    case VALUE_UNSIGNED:
        return snprintf(out, LITERAL_BYTES_MAX, "\"%" PRIu64 "\"", value->unsigned_integer) > 0;
    case VALUE_FLOAT:
        return snprintf(out, LITERAL_BYTES_MAX, "\"%.15g\"", value->real) > 0;
    case VALUE_BOOL:
        return snprintf(out, LITERAL_BYTES_MAX, "\"%s\"", value->boolean ? "true" : "false") > 0;
    case VALUE_STRING:
        if (value->bytes.size == 0 || value->bytes.size >= LITERAL_BYTES_MAX)
            return false;
        snprintf(out, LITERAL_BYTES_MAX, "%.*s", TEXT_OF(value->bytes));
        return literal_classify(value->bytes, &(struct value_head){}) == LITERAL_NUMBER ||
               strcmp(out, "true") == 0 || strcmp(out, "false") == 0;
    case VALUE_NULL:
    case VALUE_BINARY:
    case VALUE_ARRAY:
    case VALUE_MAP:
    case VALUE_HANDLE:
        break;
    }
    return false;
}

static bool is_junction(const struct filter *filter)
{
    return filter->kind == FILTER_BOTH || filter->kind == FILTER_EITHER;
}

/* `not` and `!=` hold for a run without the attribute, so they cannot miss one. */
static bool needs_attribute(const struct filter *filter)
{
    return filter->kind == FILTER_COMPARE && filter->subject == OF_ATTRIBUTE &&
           filter->order != IS_UNEQUAL;
}

static void attributes_collect(const struct filter *filter, struct arena *arena,
                               struct texts *names)
{
    if (is_junction(filter)) {
        attributes_collect(filter->left, arena, names);
        attributes_collect(filter->right, arena, names);
    } else if (needs_attribute(filter)) {
        char *name = texts_format(arena, "%.*s", TEXT_OF(filter->name));
        if (!texts_contain(names, name))
            texts_append(arena, names, name);
    }
}

/* Visits the values in the order of the text. One with two readings is there twice. */
static void values_rewrite(const struct filter *filter, struct rewriting *rewriting)
{
    const char *written = (const char *)filter->literal.data;
    char literal[LITERAL_BYTES_MAX];
    if (is_junction(filter)) {
        values_rewrite(filter->left, rewriting);
        values_rewrite(filter->right, rewriting);
    } else if (needs_attribute(filter) && filter->order == IS_EQUAL && !filter->is_beginning &&
               bytes_equal(filter->name, rewriting->attribute) && written >= rewriting->rest &&
               other_literal(&filter->value, literal)) {
        buffer_append(&rewriting->text, rewriting->rest, (size_t)(written - rewriting->rest));
        buffer_append(&rewriting->text, literal, strlen(literal));
        rewriting->rest = written + filter->literal.size;
    }
}

static const struct filter *filter_of(const char *query, struct arena *arena)
{
    static const struct filter all = {.kind = FILTER_ALL};
    const struct filter *filter;
    struct pawl_diag ignored;
    return filter_read(bytes_string(query), clock_wall_us(), arena, &filter, &ignored) == PAWL_OK
               ? filter
               : &all;
}

struct texts variants_attributes(const char *query, struct arena *arena)
{
    struct texts names = {0};
    attributes_collect(filter_of(query, arena), arena, &names);
    return names;
}

struct texts variants_of(const char *query, struct arena *arena)
{
    const struct filter *filter = filter_of(query, arena);
    struct texts names = {0}, variants = {0};
    attributes_collect(filter, arena, &names);

    for (size_t i = 0; i < names.count && variants.count < VARIANTS_MAX; i++) {
        struct rewriting rewriting = {.attribute = bytes_string(names.at[i]), .rest = query};
        values_rewrite(filter, &rewriting);
        memory_require(!rewriting.text.is_failed);
        if (rewriting.rest != query)
            TEXTS_ADD(arena, &variants, "%.*s%s", TEXT_OF(buffer_bytes(&rewriting.text)),
                      rewriting.rest);
        buffer_done(&rewriting.text);
    }
    return variants;
}
