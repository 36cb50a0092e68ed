#include "workflow/run/warnings/flaws.h"

#include <assert.h>

#include "proto/reasons/argument_notes.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/definition/clauses/uri.h"
#include "workflow/run/warnings/warning.h"

/* For each site, so that a body with many flaws cannot hide that of a header. */
enum { SITE_FLAWS_MAX = 32, NAME_BYTES = 100 };

/* The string whose parts are passing. */
struct string_state {
    enum flaw_site site;
    bool is_in_host; /* of a URL, before its path */
    uint8_t last;    /* the newest character, if a literal has it; otherwise 0 */
    uint32_t part_count;
    bool has_value;      /* a value that is not missing */
    struct flaw empty;   /* a flaw, unless the next part is a value; kind 0: none */
    struct flaw missing; /* the first in a header or a text; kind 0: none */
};

struct flaw_search {
    struct join_observer observer; /* first, so that the callbacks find the rest */
    struct decide *decide;
    struct bytes type;
    struct bytes argument, member; /* the outermost two keys */
    uint32_t depth;
    struct string_state string;
    const struct expression *named; /* whose name is known, because a list can have many flaws */
    struct bytes expression_name;
    struct flaws *found;
    enum pawl_error error;
};

enum pawl_error wf_flaw_add(struct decide *decide, struct flaws *flaws, struct flaw flaw)
{
    const struct flaw *before = flaws->list.elements;
    size_t site_count = 0;
    assert(flaw.kind != 0);
    flaw.name = utf8_cut(flaw.name, NAME_BYTES);

    for (size_t i = 0; i < flaws->list.count; i++) {
        site_count += before[i].site == flaw.site;
        if (before[i].site == flaw.site && before[i].kind == flaw.kind &&
            bytes_equal(before[i].name, flaw.name) &&
            bytes_equal(before[i].expression, flaw.expression))
            return PAWL_OK;
    }
    if (site_count >= SITE_FLAWS_MAX)
        return PAWL_OK;

    struct flaw *all = arena_array(decide->arena, flaws->list.count + 1, sizeof *all);
    if (all == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < flaws->list.count; i++)
        all[i] = before[i];
    all[flaws->list.count] = flaw;
    flaws->list = (struct list){all, flaws->list.count + 1};
    return PAWL_OK;
}

static bool is_among(uint8_t character, const char *characters)
{
    return character != '\0' && strchr(characters, character) != NULL;
}

static struct flaw flaw_of(struct flaw_search *search, enum flaw_kind kind)
{
    const enum flaw_site site = search->string.site;
    const bool is_member = search->depth > 1 && site != SITE_TEXT;
    assert(search->observer.expression != NULL);

    if (search->named != search->observer.expression)
        search->expression_name = wf_expression_name(search->decide, search->observer.expression);
    search->named = search->observer.expression;

    return (struct flaw){.kind = (uint8_t)kind,
                         .site = (uint8_t)site,
                         .name = is_member ? search->member : search->argument,
                         .expression = search->expression_name};
}

static void flaw_keep(struct flaw_search *search, struct flaw flaw)
{
    if (flaw.kind != 0 && search->error == PAWL_OK)
        search->error = wf_flaw_add(search->decide, search->found, flaw);
}

/* ---- paths and queries ---- */

static void url_literal_pass(struct string_state *string, struct bytes text)
{
    for (size_t i = 0; i < text.size && string->site == SITE_PATH; i++)
        if (bytes_have_prefix(bytes_of(text.data + i, text.size - i), BYTES_LITERAL("://")))
            i += strlen("//");
        else if (text.data[i] == '?')
            string->site = SITE_URL_QUERY;
        else if (text.data[i] == '/')
            string->is_in_host = false;
}

/* A value can also be a whole part of a URL, which an escape would break: the address, a suffix as
 * in `/v1${ .path }`, or several parameters as in `?${ .query }`. */
static bool is_component(const struct string_state *string)
{
    if (string->site == SITE_PATH)
        return !string->is_in_host && is_among(string->last, "/-_.:,;=('@");
    return string->site == SITE_URL_QUERY && string->last != 0 && !is_among(string->last, "?&");
}

/* Only these characters change what a server reads. An address, a URN or a phone number can be a
 * segment as it is, and a value with %2F has been escaped before. */
static bool has_reserved(struct bytes text, enum flaw_site site)
{
    static const char digits[] = "0123456789abcdefABCDEF";

    for (size_t i = 0; i < text.size; i++) {
        const bool is_escape = i + 2 < text.size && is_among(text.data[i + 1], digits) &&
                               is_among(text.data[i + 2], digits);
        if (is_among(text.data[i], site == SITE_PATH ? "/?#" : "&+#") ||
            (text.data[i] == '%' && !is_escape))
            return true;
    }
    return false;
}

static bool is_uri_member(const struct expression *expression)
{
    const struct bytes text = expression_text(expression); /* after the space of "${ " */

    return text.size > 0 && uri_is_member(bytes_of(text.data + 1, text.size - 1));
}

/* An empty value in any other place can be an optional suffix. */
static bool needs_value(const struct flaw_search *search, enum part_origin origin)
{
    const struct string_state *string = &search->string;
    if (string->site != SITE_PATH)
        return is_among(string->last, "=.:('");

    /* `{name}` stands for an expression that makes a literal "" of a missing member. */
    return is_component(string) &&
           (origin == PART_VALUE || is_uri_member(search->observer.expression));
}

static void url_part_note(struct flaw_search *search, const struct joined_part *part)
{
    struct string_state *string = &search->string;
    if (part->text.size == 0) {
        if (string->empty.kind == 0 && needs_value(search, part->origin))
            string->empty = flaw_of(search, FLAW_EMPTY);
        return;
    }

    if (part->origin != PART_VALUE)
        flaw_keep(search, string->empty);
    string->empty.kind = 0;

    if (part->origin == PART_VALUE && part->is_null)
        flaw_keep(search, flaw_of(search, FLAW_NULL));
    else if (part->origin == PART_VALUE && !part->is_escaped && is_component(string) &&
             has_reserved(part->text, string->site))
        flaw_keep(search, flaw_of(search, FLAW_RESERVED));
    else if (part->origin != PART_VALUE && !part->is_escaped)
        url_literal_pass(string, part->text);
    string->last = part->origin != PART_VALUE ? part->text.data[part->text.size - 1] : 0;
}

/* ---- headers and other texts ---- */

static enum flaw_kind missing_kind(const struct joined_part *part, enum flaw_site site)
{
    if (part->origin == PART_VALUE && part->is_null)
        return FLAW_NULL;
    if (site == SITE_TEXT || part->origin == PART_LITERAL || part->is_null || part->text.size > 0)
        return 0;
    return part->origin == PART_DEFAULT ? FLAW_DEFAULTED : FLAW_EMPTY;
}

static void text_part_note(struct flaw_search *search, const struct joined_part *part)
{
    struct string_state *string = &search->string;
    const enum flaw_kind kind = missing_kind(part, string->site);

    /* A null that has become "null" is joined, even if it is the only part. */
    string->part_count += part->is_null && part->text.size > 0 ? 2 : 1;
    string->has_value |= kind == 0 && part->origin != PART_LITERAL && part->text.size > 0;
    if (kind != 0 && (string->missing.kind == 0 || kind < string->missing.kind))
        string->missing = flaw_of(search, kind);
}

/* ---- the observer ---- */

static enum flaw_site site_of(const struct flaw_search *search)
{
    const struct bytes argument = search->argument;
    const bool is_named = bytes_have_prefix(search->type, BYTES_LITERAL("api."));

    if (search->depth == 1 && bytes_equal(argument, BYTES_LITERAL(BUSINESS_KEY)))
        return SITE_HEADER;
    if (!step_is_request(search->type))
        return SITE_TEXT;
    if (bytes_equal(argument, is_named ? BYTES_LITERAL("path") : BYTES_LITERAL("endpoint")) &&
        (search->depth == 1 || bytes_equal(search->member, BYTES_LITERAL("uri"))))
        return SITE_PATH;
    if (search->depth > 1 && bytes_equal(argument, BYTES_LITERAL("query")))
        return SITE_QUERY;
    if (search->depth == 2 && bytes_equal(argument, BYTES_LITERAL("headers")))
        return SITE_HEADER;
    if (search->depth == 2 && bytes_equal(argument, BYTES_LITERAL("parameters")))
        return SITE_PARAMETER;
    return SITE_TEXT;
}

static void member_enter(struct join_observer *observer, struct bytes key)
{
    struct flaw_search *search = (struct flaw_search *)observer;

    search->depth++;
    if (search->depth <= 2)
        *(search->depth == 1 ? &search->argument : &search->member) = key;
    search->string = (struct string_state){.site = site_of(search), .is_in_host = true};
}

static void member_leave(struct join_observer *observer)
{
    struct flaw_search *search = (struct flaw_search *)observer;
    struct string_state *string = &search->string;
    assert(search->depth > 0);

    string->missing.is_whole = string->part_count == 1;
    string->missing.has_other_value = string->has_value;
    if (string->site != SITE_TEXT || !string->missing.is_whole) /* a body can have a null */
        flaw_keep(search, string->missing);
    flaw_keep(search, string->empty);

    search->depth--;
    *string = (struct string_state){.site = SITE_TEXT};
}

static void part_note(struct join_observer *observer, const struct joined_part *part)
{
    struct flaw_search *search = (struct flaw_search *)observer;
    const enum flaw_site site = search->string.site;

    if (site == SITE_PATH || site == SITE_URL_QUERY || site == SITE_QUERY)
        url_part_note(search, part);
    else
        text_part_note(search, part);
}

struct join_observer *wf_flaw_search_new(struct decide *decide, struct bytes type,
                                         struct flaws *found)
{
    struct flaw_search *search = ARENA_NEW(decide->arena, struct flaw_search);
    if (search == NULL)
        return NULL;

    *search = (struct flaw_search){
        .observer = {.enter = member_enter, .leave = member_leave, .note = part_note},
        .decide = decide,
        .type = type,
        .string.site = SITE_TEXT,
        .found = found};
    return &search->observer;
}

enum pawl_error wf_flaw_search_error(const struct join_observer *observer)
{
    return ((const struct flaw_search *)observer)->error;
}
