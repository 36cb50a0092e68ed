/* A schema as a whole: whether it is one, and the way through it and the value together. */
#include "workflow/schema/schema.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "proto/base/limits.h"
#include "proto/memory/arena_try.h"
#include "proto/reasons/reasons.h"
#include "workflow/expression/builtins/builtin.h"
#include "workflow/expression/data/large.h"
#include "workflow/expression/data/number.h"
#include "workflow/expression/large_path.h"
#include "workflow/schema/dialect.h"
#include "workflow/schema/hold.h"
#include "workflow/schema/pattern.h"

enum {
    NESTING_MAX = 256, /* schemas that are asked inside of each other: `$ref` may lead in a ring */
    WAY_BYTES_MAX = 160,
};

static const struct keyword *keyword_find(struct bytes name)
{
    size_t begin = 0, end = schema_keyword_count;
    while (begin < end) {
        const size_t middle = begin + (end - begin) / 2;
        const int order = bytes_compare(name, bytes_string(schema_keywords[middle].name));
        if (order == 0)
            return &schema_keywords[middle];
        if (order < 0)
            end = middle;
        else
            begin = middle + 1;
    }
    return NULL;
}

/* ---- what is told ---- */

/* "/items/0/sku"; of a way that is too long its end. */
static size_t way_write(const struct way *way, char text[WAY_BYTES_MAX])
{
    char part[WAY_BYTES_MAX];
    size_t begin = WAY_BYTES_MAX;
    for (; way != NULL && way->from != NULL; way = way->from) {
        const int size = way->key.data != NULL
                             ? snprintf(part, sizeof part, "/%.*s", (int)way->key.size,
                                        (const char *)way->key.data)
                             : snprintf(part, sizeof part, "/%u", way->index);
        if (size < 0 || (size_t)size > begin)
            break;
        begin -= (size_t)size;
        memcpy(text + begin, part, (size_t)size);
    }
    memmove(text, text + begin, WAY_BYTES_MAX - begin);
    return WAY_BYTES_MAX - begin;
}

bool hold_deny(struct hold *hold, const struct way *way, bool *fits_out, const char *format, ...)
{
    char what[256], place[WAY_BYTES_MAX];
    va_list arguments;
    struct pawl_diag found = {.line = 0};
    struct pawl_diag *diag = hold->each != NULL ? &found : hold->diag;
    *fits_out = hold->each != NULL; /* then the rest is looked at, too */
    if (diag == NULL)
        return true;
    va_start(arguments, format);
    (void)vsnprintf(what, sizeof what, format, arguments);
    va_end(arguments);
    const size_t size = way_write(way, place);
    (void)diag_fail(diag, PAWL_E_EXPRESSION, "%.*s%s%s", (int)size, place, size > 0 ? " " : "it ",
                    what);
    if (hold->each != NULL)
        hold->each(hold->user, &found);
    else
        hold->mismatch =
            REASON_WITH(hold->work->arena, SCHEMA_MISMATCH,
                        named_text("path", bytes_of(place, size)), named_string("problem", what));
    return true;
}

/* ---- one value against one schema ---- */

static bool keywords_hold(struct hold *hold, const struct question *question, bool *fits_out)
{
    for (uint32_t i = 0; i < question->schema.size && *fits_out; i++) {
        const struct datum_entry *entry = &question->schema.entries->at[i];
        const struct keyword *keyword = keyword_find(datum_bytes(entry->key));
        if (!work_charge_elements(hold->work, 4))
            return false;
        if (keyword != NULL && keyword->holds != NULL &&
            !keyword->holds(hold, question, entry->value, fits_out))
            return false;
    }
    return true;
}

bool hold_schema(struct hold *hold, struct datum schema, struct datum value, const struct way *way,
                 bool *fits_out)
{
    struct question question = {.value = value, .way = way};
    *fits_out = true;
    if (schema.kind == DATUM_TRUE)
        return true;
    if (schema.kind == DATUM_FALSE)
        return hold_deny(hold, way, fits_out, "must not be there");
    if (hold->depth == NESTING_MAX)
        return work_limit_of(hold->work, "its schemas lead to each other without end", NESTING_MAX,
                             "nested schemas");
    if (!datum_open(hold->work, schema, &question.schema))
        return false;
    if (value.kind == DATUM_NULL && schema_argument(question.schema, "nullable").kind == DATUM_TRUE)
        return true;
    const struct question *base = hold->base;
    if (schema_argument(question.schema, "discriminator").kind != DATUM_NULL) {
        /* A subtype includes its base, which is already being applied to this value. */
        if (base != NULL && base->way == way &&
            base->schema.entries->at[0].key.text == question.schema.entries->at[0].key.text)
            return true;
        hold->base = &question;
    }
    hold->depth++;
    const bool is_done = keywords_hold(hold, &question, fits_out);
    hold->depth--;
    hold->base = base;
    return is_done;
}

bool hold_quietly(struct hold *hold, struct datum schema, struct datum value, const struct way *way,
                  bool *fits_out)
{
    struct pawl_diag *const diag = hold->diag;
    hold->diag = NULL;
    const bool is_done = hold_schema(hold, schema, value, way, fits_out);
    hold->diag = diag;
    return is_done;
}

/* ---- places in the schema ---- */

static bool inside_of(enum argument wanted, struct datum argument, enum argument *inside_out);

static int hex_of(uint8_t digit)
{
    const char *found = digit != '\0' ? strchr("0123456789abcdef", digit | 0x20) : NULL;
    return found != NULL ? (int)(found - "0123456789abcdef") : -1;
}

/* "%25" is '%', as in any address. */
static size_t address_read(struct bytes text, char *out)
{
    size_t size = 0;
    for (size_t i = 0; i < text.size; i++) {
        const bool is_coded = text.data[i] == '%' && i + 2 < text.size &&
                              hex_of(text.data[i + 1]) >= 0 && hex_of(text.data[i + 2]) >= 0;
        out[size++] = is_coded ? (char)(hex_of(text.data[i + 1]) * 16 + hex_of(text.data[i + 2]))
                               : (char)text.data[i];
        i += is_coded ? 2 : 0;
    }
    return size;
}

/* "~1" is '/', and "~0" is '~'. */
static size_t pointer_read(char *text, size_t size)
{
    size_t length = 0;
    for (size_t i = 0; i < size; i++) {
        const bool is_coded = text[i] == '~' && i + 1 < size;
        text[length++] = !is_coded ? text[i] : text[++i] == '1' ? '/' : '~';
    }
    return length;
}

/* The part of a place up to the next '/'. */
static bool part_take(struct hold *hold, struct bytes *place, struct bytes *part_out)
{
    const struct bytes rest = bytes_of(place->data + 1, place->size - 1);
    const uint8_t *slash = rest.size > 0 ? memchr(rest.data, '/', rest.size) : NULL;
    const size_t size = slash != NULL ? (size_t)(slash - rest.data) : rest.size;
    char *text = work_alloc_charged(hold->work, size + 1);
    if (text == NULL)
        return false;
    *place = bytes_of(rest.data + size, rest.size - size);
    *part_out = bytes_of(text, pointer_read(text, address_read(bytes_of(rest.data, size), text)));
    return true;
}

/* An element by its number, or what stands under a key. */
static bool part_get(struct hold *hold, struct datum from, struct bytes part, struct datum *out,
                     bool *is_found_out)
{
    uint32_t index = 0;
    *is_found_out = false;
    if (from.kind == DATUM_OBJECT)
        return datum_object_get(hold->work, from, part, out, is_found_out);
    if (from.kind != DATUM_ARRAY || part.size == 0 || part.size > 6)
        return true;
    for (size_t i = 0; i < part.size; i++) {
        if (part.data[i] < '0' || part.data[i] > '9')
            return true;
        index = index * 10 + (uint32_t)(part.data[i] - '0');
    }
    *is_found_out = index < datum_count(from);
    return datum_array_get(hold->work, from, index, out);
}

/* Returns nothing if no schema has the anchor, or at a limit. */
static struct bytes anchor_follow(struct hold *hold, struct bytes name)
{
    size_t scanned_bytes = 0;
    if (hold->work->limit != NULL)
        return bytes_of(NULL, 0);
    const struct bytes found = schema_anchor_find(hold->source, name, &scanned_bytes);
    return work_charge_elements(hold->work, 1 + scanned_bytes / 16) ? found : bytes_of(NULL, 0);
}

bool hold_follow(struct hold *hold, struct bytes place, struct datum *schema_out)
{
    struct datum at = hold->root;
    enum argument is = ARGUMENT_SCHEMA; /* what stands there: only schemas were looked at as such */
    if (place.size == 0 || place.data[0] != '#')
        return false;
    if (schema_anchor_of(place).size > 0) {
        const struct bytes found = anchor_follow(hold, schema_anchor_of(place));
        if (found.size > 0)
            *schema_out = datum_of_value(found);
        return found.size > 0;
    }
    place = bytes_of(place.data + 1, place.size - 1);
    while (place.size > 0) {
        struct bytes part;
        bool is_found;
        const bool is_schema = is == ARGUMENT_SCHEMA;
        if (!part_take(hold, &place, &part))
            return false;
        const struct keyword *keyword = is_schema ? keyword_find(part) : NULL;
        if ((is_schema ? keyword == NULL : !inside_of(is, at, &is)) ||
            !part_get(hold, at, part, &at, &is_found) || !is_found)
            return false;
        is = is_schema ? keyword->argument : is;
    }
    *schema_out = at;
    return is == ARGUMENT_SCHEMA &&
           (at.kind == DATUM_OBJECT || at.kind == DATUM_TRUE || at.kind == DATUM_FALSE);
}

/* ---- whether it is a schema ---- */

static bool is_count(struct datum datum)
{
    return datum_is_number(datum) && number_real(datum) >= 0 &&
           number_real(datum) == (double)number_clamp(datum);
}

static const char *const argument_names[] = {
    [ARGUMENT_ANY] = "anything",
    [ARGUMENT_NUMBER] = "a number",
    [ARGUMENT_BOUND] = "a number",
    [ARGUMENT_ANCHOR] = "a name that no other '$anchor' has",
    [ARGUMENT_POSITIVE] = "a number above 0",
    [ARGUMENT_COUNT] = "a whole number from 0",
    [ARGUMENT_BOOL] = "true or false",
    [ARGUMENT_TEXT] = "a string",
    [ARGUMENT_PATTERN] = "a regular expression",
    [ARGUMENT_TEXTS] = "an array of strings",
    [ARGUMENT_TYPE] = "one of null, boolean, integer, number, string, array and object",
    [ARGUMENT_TYPES] =
        "one of null, boolean, integer, number, string, array and object, or an array of them",
    [ARGUMENT_VALUES] = "an array",
    [ARGUMENT_TEXTS_BY_KEY] = "an object of arrays of strings",
    [ARGUMENT_SCHEMA] = "a schema: an object, true or false",
    [ARGUMENT_SCHEMAS] = "an array of schemas",
    [ARGUMENT_SCHEMAS_BY_KEY] = "an object of schemas",
    [ARGUMENT_SCHEMAS_BY_PATTERN] = "an object of schemas, by regular expressions",
    [ARGUMENT_PLACE] = "a place in this schema, such as '#/$defs/item': pawl fetches none",
};

static bool schema_test(struct hold *hold, struct datum schema, const struct way *way,
                        bool *fits_out);

static bool is_type(struct datum datum)
{
    static const char *const names[] = {"null",   "boolean", "integer", "number",
                                        "string", "array",   "object"};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        if (datum.kind == DATUM_STRING && bytes_equal(datum_bytes(datum), bytes_string(names[i])))
            return true;
    return false;
}

static bool pattern_test(struct work *work, struct datum pattern, struct datum text,
                         bool *is_met_out)
{
    struct datum is_met;
    if (!regex_test(work, text, &pattern, &is_met))
        return false;
    *is_met_out = is_met.kind == DATUM_TRUE;
    return true;
}

/* A pattern that is not valid in ECMA-262 has the meaning that it has in jq. */
bool hold_meets(struct hold *hold, struct datum pattern, struct datum text, bool *is_met_out)
{
    if (hold->has_jq_patterns)
        return pattern_test(hold->work, pattern, text, is_met_out);
    if (hold->pattern.data != pattern.text || hold->pattern.size != pattern.size) {
        if (!pattern_translate(hold->work, datum_bytes(pattern), &hold->translated))
            return false;
        hold->pattern = datum_bytes(pattern);
    }
    if (pattern_test(hold->work, hold->translated, text, is_met_out))
        return true;
    if (hold->work->failure != PAWL_E_EXPRESSION)
        return false;
    hold->work->failure = PAWL_OK;
    hold->translated = pattern;
    return pattern_test(hold->work, pattern, text, is_met_out);
}

static bool is_pattern(struct hold *hold, struct datum datum)
{
    const struct datum empty = datum_text(BYTES_LITERAL(""));
    bool is_met;
    if (datum.kind != DATUM_STRING)
        return false;
    if (pattern_test(hold->work, datum, empty, &is_met))
        return true;
    if (hold->work->failure != PAWL_E_EXPRESSION)
        return false;
    hold->work->failure = PAWL_OK;
    return hold_meets(hold, datum, empty, &is_met);
}

/* One that has nothing inside. */
static bool is_simple(struct hold *hold, enum argument wanted, struct datum datum)
{
    struct datum schema;
    switch (wanted) {
    case ARGUMENT_ANCHOR:
        return datum.kind == DATUM_STRING && datum.size > 0 &&
               value_map_string(anchor_follow(hold, datum_bytes(datum)), BYTES_LITERAL("$anchor"))
                       .data == datum_bytes(datum).data;
    case ARGUMENT_BOUND:
    case ARGUMENT_NUMBER:
        return datum_is_number(datum);
    case ARGUMENT_POSITIVE:
        return datum_is_number(datum) && number_compare(datum, datum_integer(0)) > 0;
    case ARGUMENT_COUNT:
        return is_count(datum);
    case ARGUMENT_BOOL:
        return datum.kind == DATUM_TRUE || datum.kind == DATUM_FALSE;
    case ARGUMENT_TEXT:
        return datum.kind == DATUM_STRING;
    case ARGUMENT_PATTERN:
        return is_pattern(hold, datum);
    case ARGUMENT_TYPE:
    case ARGUMENT_TYPES:
        return is_type(datum);
    case ARGUMENT_PLACE:
        return datum.kind == DATUM_STRING && hold_follow(hold, datum_bytes(datum), &schema);
    case ARGUMENT_ANY:
    case ARGUMENT_TEXTS:
    case ARGUMENT_VALUES:
    case ARGUMENT_TEXTS_BY_KEY:
    case ARGUMENT_SCHEMA:
    case ARGUMENT_SCHEMAS:
    case ARGUMENT_SCHEMAS_BY_KEY:
    case ARGUMENT_SCHEMAS_BY_PATTERN:
        break;
    }
    return wanted == ARGUMENT_ANY;
}

/* What an argument of that kind has inside: a kind for each element, or for what is under a key. */
static bool inside_of(enum argument wanted, struct datum argument, enum argument *inside_out)
{
    const bool is_array = argument.kind == DATUM_ARRAY, is_object = argument.kind == DATUM_OBJECT;
    static const struct {
        enum argument of, inside;
        bool by_key;
    } rows[] = {{ARGUMENT_TEXTS, ARGUMENT_TEXT, false},
                {ARGUMENT_TYPES, ARGUMENT_TYPE, false},
                {ARGUMENT_VALUES, ARGUMENT_ANY, false},
                {ARGUMENT_SCHEMAS, ARGUMENT_SCHEMA, false},
                {ARGUMENT_TEXTS_BY_KEY, ARGUMENT_TEXTS, true},
                {ARGUMENT_SCHEMAS_BY_KEY, ARGUMENT_SCHEMA, true},
                {ARGUMENT_SCHEMAS_BY_PATTERN, ARGUMENT_SCHEMA, true}};
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        if (rows[i].of == wanted && (rows[i].by_key ? is_object : is_array)) {
            *inside_out = rows[i].inside;
            return true;
        }
    return false;
}

static bool argument_test(struct hold *hold, enum argument wanted, struct datum argument,
                          const struct way *way, bool *fits_out)
{
    enum argument inside;
    if (!work_charge_elements(hold->work, 1))
        return false;
    if (wanted == ARGUMENT_SCHEMA)
        return schema_test(hold, argument, way, fits_out);
    if (is_simple(hold, wanted, argument))
        return true;
    if (!inside_of(wanted, argument, &inside))
        return hold_deny(hold, way, fits_out, "must be %s", argument_names[wanted]);
    if (!datum_open(hold->work, argument, &argument))
        return false;
    for (uint32_t i = 0; i < argument.size && *fits_out; i++) {
        const bool is_array = argument.kind == DATUM_ARRAY;
        const struct way next = {
            way, is_array ? bytes_of(NULL, 0) : datum_bytes(argument.entries->at[i].key), i};
        if (wanted == ARGUMENT_SCHEMAS_BY_PATTERN && !is_pattern(hold, argument.entries->at[i].key))
            (void)hold_deny(hold, &next, fits_out, "is no regular expression");
        if (*fits_out &&
            !argument_test(hold, inside,
                           is_array ? argument.items->at[i] : argument.entries->at[i].value, &next,
                           fits_out))
            return false;
    }
    return true;
}

/* Returns true for the form of OpenAPI 3.0: `minimum: 0, exclusiveMinimum: true`. */
static bool is_bound_flag(struct datum schema, const struct datum_entry *entry)
{
    const char *bound = schema_bound_of(datum_bytes(entry->key));
    return bound != NULL &&
           (entry->value.kind == DATUM_FALSE ||
            (entry->value.kind == DATUM_TRUE && datum_is_number(schema_argument(schema, bound))));
}

/* `components` is a keyword only at the root, and contains only `schemas`. */
static bool is_misplaced(struct bytes name, const struct way *way)
{
    const bool is_in_components = way->from != NULL && way->from->from == NULL &&
                                  bytes_equal(way->key, BYTES_LITERAL("components"));
    return bytes_equal(name, BYTES_LITERAL("schemas")) != is_in_components ||
           (bytes_equal(name, BYTES_LITERAL("components")) && way->from != NULL);
}

/* It and all inside of it. */
static bool schema_test(struct hold *hold, struct datum schema, const struct way *way,
                        bool *fits_out)
{
    if (schema.kind == DATUM_TRUE || schema.kind == DATUM_FALSE)
        return true;
    if (schema.kind != DATUM_OBJECT)
        return hold_deny(hold, way, fits_out, "must be %s", argument_names[ARGUMENT_SCHEMA]);
    if (!datum_open(hold->work, schema, &schema))
        return false;
    for (uint32_t i = 0; i < schema.size && *fits_out; i++) {
        const struct datum_entry *entry = &schema.entries->at[i];
        const struct bytes name = datum_bytes(entry->key);
        const struct keyword *keyword = keyword_find(name);
        const struct way next = {way, name, 0};
        if (bytes_have_prefix(name, BYTES_LITERAL("x-mcp-"))) {
            (void)hold_deny(hold, way, fits_out,
                            "has '%.*s', which MCP clients would obey; remove it", (int)name.size,
                            (const char *)name.data);
            continue;
        }
        if (bytes_have_prefix(name, BYTES_LITERAL("x-")) || is_bound_flag(schema, entry))
            continue;
        if (keyword == NULL || is_misplaced(name, way))
            (void)hold_deny(hold, way, fits_out,
                            "has '%.*s', which pawl does not know; correct it, or prefix it with "
                            "'x-' to ignore it",
                            (int)(name.size < 64 ? name.size : 64), (const char *)name.data);
        else if (!argument_test(hold, keyword->argument, entry->value, &next, fits_out))
            return false;
    }
    return true;
}

/* ---- from outside ---- */

static enum pawl_error outcome(struct work *work, const struct schema_means *means, bool is_done,
                               bool fits, struct pawl_diag *diag)
{
    const uint64_t fuel_max = *means->fuel;
    *means->fuel = work->fuel;
    if (is_done)
        return fits ? PAWL_OK : PAWL_E_EXPRESSION;
    const size_t bytes_max = means->arena->limit != 0 ? means->arena->limit : ARENA_BYTES_MAX;
    return work_limit_report(work, "schema", fuel_max, bytes_max, diag);
}

enum pawl_error schema_check(struct bytes schema, const struct schema_means *means,
                             struct pawl_diag *diag)
{
    ARENA_CHECKED;
    struct work work = {.arena = means->arena, .fuel = *means->fuel};
    struct hold hold = {
        .work = &work, .root = datum_of_value(schema), .source = schema, .diag = diag};
    const struct way whole = {.from = NULL};
    bool fits = true;
    const bool is_done = schema_test(&hold, hold.root, &whole, &fits) && work.limit == NULL;
    const enum pawl_error error = outcome(&work, means, is_done, fits, diag);
    return error == PAWL_E_EXPRESSION ? PAWL_E_INVALID : error;
}

enum pawl_error schema_lint(struct bytes schema, const struct schema_means *means, schema_each each,
                            void *user)
{
    struct work work = {.arena = means->arena, .fuel = *means->fuel};
    struct hold hold = {.work = &work,
                        .root = datum_of_value(schema),
                        .source = schema,
                        .each = each,
                        .user = user};
    const struct way whole = {.from = NULL};
    bool fits = true;
    const bool is_done = schema_test(&hold, hold.root, &whole, &fits) && work.limit == NULL;
    return outcome(&work, means, is_done, true, NULL);
}

enum pawl_error schema_hold(struct bytes schema, struct bytes value,
                            const struct schema_means *means, struct pawl_diag *diag)
{
    ARENA_CHECKED;
    struct work work = {.arena = means->arena, .fuel = *means->fuel};
    struct hold hold = {.work = &work,
                        .root = datum_of_value(schema),
                        .source = schema,
                        .diag = diag,
                        .has_jq_patterns = means->has_jq_patterns};
    const struct way whole = {.from = NULL};
    bool fits = true;
    const bool is_done = hold_schema(&hold, hold.root, datum_of_value(value), &whole, &fits);
    if (!is_done && work.looked_at != NULL) {
        const struct bytes path =
            large_path(work.arena, (struct bytes){}, datum_of_value(value), work.looked_at);
        *means->fuel = work.fuel;
        if (means->large_path != NULL)
            *means->large_path = path;
        return diag_fail(diag, PAWL_E_LARGE, "the schema would look inside the large member '%.*s'",
                         (int)path.size, (const char *)path.data);
    }
    if (!fits && means->mismatch != NULL)
        *means->mismatch = hold.mismatch.values;
    return outcome(&work, means, is_done, fits, diag);
}
