#include "workflow/definition/calls/flaws.h"

#include <assert.h>

#include "proto/base/utf8.h"
#include "proto/reasons/argument_notes.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/definition/clauses/uri.h"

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
    struct flaw missing; /* the worst in a header or a text; kind 0: none */
    struct list others;  /* of struct flaw: its other missing parts that are not marked */
};

struct flaw_search {
    struct join_observer observer; /* first, so that the callbacks find the rest */
    struct arena *arena;
    struct bytes type;
    struct bytes argument, member; /* the outermost two keys */
    uint32_t depth;
    uint32_t sent_depth; /* of the key under which no value may be absent; 0: none is open */
    bool rejects_null;   /* even with a mark, as the text of a rule does */
    struct string_state string;
    const struct expression *named; /* whose name is known, because a list can have many flaws */
    struct bytes expression_name;
    struct list *found;
    enum pawl_error error;
};

static bool is_same(const struct flaw *a, const struct flaw *b)
{
    return a->site == b->site && a->kind == b->kind && a->is_absent == b->is_absent &&
           a->is_marked == b->is_marked && a->is_syntax == b->is_syntax &&
           bytes_equal(a->name, b->name) && bytes_equal(a->expression, b->expression) &&
           bytes_equal(a->subject, b->subject);
}

static bool has_room_for(const struct list *flaws, const struct flaw *flaw)
{
    const struct flaw *before = flaws->elements;
    size_t site_count = 0;

    for (size_t i = 0; i < flaws->count; i++) {
        site_count += before[i].site == flaw->site && before[i].is_marked == flaw->is_marked;
        if (is_same(&before[i], flaw))
            return false;
    }
    return site_count < SITE_FLAWS_MAX;
}

enum pawl_error flaw_add(struct arena *arena, struct list *flaws, struct flaw flaw)
{
    assert(flaw.kind != 0);
    flaw.name = utf8_cut(flaw.name, NAME_BYTES);
    if (!has_room_for(flaws, &flaw))
        return PAWL_OK;

    const struct flaw *before = flaws->elements;
    struct flaw *all = arena_array(arena, flaws->count + 1, sizeof *all);
    if (all == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < flaws->count; i++)
        all[i] = before[i];
    all[flaws->count] = flaw;
    *flaws = (struct list){all, flaws->count + 1};
    return PAWL_OK;
}

struct bytes flaw_expression_name(const struct expression *expression, struct arena *arena)
{
    const struct bytes text = expression_quote(expression, arena);
    const struct bytes member = uri_member_name(text);
    uint8_t *name = member.size > 0 ? arena_alloc(arena, member.size + 2) : NULL;
    if (name == NULL)
        return text;

    name[0] = '{';
    memcpy(name + 1, member.data, member.size);
    name[member.size + 1] = '}';
    return bytes_of(name, member.size + 2);
}

static bool is_among(uint8_t character, const char *characters)
{
    return character != '\0' && strchr(characters, character) != NULL;
}

static struct flaw flaw_of(struct flaw_search *search, enum flaw_kind kind,
                           const struct joined_part *part)
{
    const enum flaw_site site = search->string.site;
    const bool is_member = search->depth > 1 && site != SITE_TEXT;
    assert(search->observer.expression != NULL);

    if (search->named != search->observer.expression)
        search->expression_name = flaw_expression_name(search->observer.expression, search->arena);
    search->named = search->observer.expression;

    return (struct flaw){
        .kind = (uint8_t)kind,
        .site = (uint8_t)site,
        .name = utf8_cut(is_member ? search->member : search->argument, NAME_BYTES),
        .expression = search->expression_name,
        .is_absent = part->is_absent && (site != SITE_TEXT || search->sent_depth != 0),
        .is_marked = part->is_marked && kind != FLAW_RESERVED};
}

/* Adds the facts for a message, unless nobody will read them. */
static struct flaw explained(const struct flaw_search *search, struct flaw flaw,
                             const struct joined_part *part)
{
    struct doubt facts = {.check = DOUBT_NONE};
    if (flaw.is_marked)
        return flaw;

    flaw.subject = part_subject(part);
    if (!has_room_for(search->found, &flaw) || !has_room_for(&search->string.others, &flaw))
        return flaw;

    /* A service may already know the key "17-null", and would pay again for "17-". */
    const bool keeps_result = flaw_is_of_key(&flaw) && !search->rejects_null;
    if (flaw.kind == FLAW_RESERVED)
        part_explain_unescaped(part, &facts);
    else
        part_explain_missing(part, keeps_result, &facts);
    flaw.members = facts.members;
    flaw.fix = facts.fix;
    return flaw;
}

static void flaw_keep(struct flaw_search *search, struct flaw flaw)
{
    if (flaw.kind != 0 && search->error == PAWL_OK)
        search->error = flaw_add(search->arena, search->found, flaw);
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

static bool has_parent_segment(struct bytes text)
{
    for (size_t i = 0; i + 2 <= text.size; i++)
        if (text.data[i] == '.' && text.data[i + 1] == '.' && (i == 0 || text.data[i - 1] == '/') &&
            (i + 2 == text.size || text.data[i + 2] == '/'))
            return true;
    return false;
}

/* These do not only change a value, but also where the request goes. */
static bool has_syntax(struct bytes text, const struct string_state *string)
{
    const bool is_segment = string->last == '/' || text.size > strlen("..");
    if (memchr(text.data, '#', text.size) != NULL)
        return true;
    return string->site == SITE_PATH &&
           (memchr(text.data, '?', text.size) != NULL || (is_segment && has_parent_segment(text)));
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

/* An empty segment changes the resource, so there only a `?` counts as a mark. */
static void empty_part_note(struct flaw_search *search, const struct joined_part *part)
{
    struct string_state *string = &search->string;
    if (part->is_absent) {
        flaw_keep(search, explained(search, flaw_of(search, FLAW_NULL, part), part));
        return;
    }
    if ((string->empty.kind != 0 && !string->empty.is_marked) ||
        !needs_value(search, part->is_marked ? PART_VALUE : part->origin))
        return;

    struct flaw empty = flaw_of(search, FLAW_EMPTY, part);
    empty.is_marked |= string->site != SITE_PATH && part->origin != PART_VALUE &&
                       !is_uri_member(search->observer.expression);
    string->empty = explained(search, empty, part);
}

static void unescaped_note(struct flaw_search *search, const struct joined_part *part)
{
    const bool is_syntax = has_syntax(part->text, &search->string);
    if (!is_syntax && !has_reserved(part->text, search->string.site))
        return;

    struct flaw flaw = flaw_of(search, FLAW_RESERVED, part);
    flaw.is_syntax = is_syntax;
    flaw_keep(search, explained(search, flaw, part));
}

/* The result shows only that a member of a query is empty, so a marked flaw records the reason. */
static void choice_note(struct flaw_search *search, const struct joined_part *part)
{
    struct string_state *string = &search->string;
    const bool is_list = part->is_marked && bytes_equal(part->text, PART_OPAQUE);
    const bool is_expected = part->is_marked || part->origin != PART_VALUE;

    string->missing.kind = 0;
    if (++string->part_count > 1 || !is_expected || (part->text.size > 0 && !is_list) ||
        search->observer.expression == NULL)
        return;
    string->missing = flaw_of(search, FLAW_EMPTY, part);
    string->missing.is_marked = true;
}

static void url_part_note(struct flaw_search *search, const struct joined_part *part)
{
    struct string_state *string = &search->string;
    if (string->site == SITE_QUERY)
        choice_note(search, part);
    if (part->text.size == 0) {
        empty_part_note(search, part);
        return;
    }

    if (part->origin != PART_VALUE)
        flaw_keep(search, string->empty);
    string->empty.kind = 0;

    if (part->origin == PART_VALUE && part->is_null)
        flaw_keep(search, explained(search, flaw_of(search, FLAW_NULL, part), part));
    else if (part->origin == PART_VALUE && !part->is_escaped && is_component(string))
        unescaped_note(search, part);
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

static bool is_worse(const struct flaw *flaw, const struct flaw *other)
{
    if (other->kind == 0 || flaw->is_marked != other->is_marked)
        return other->kind == 0 || other->is_marked;
    return flaw->is_absent != other->is_absent ? flaw->is_absent : flaw->kind < other->kind;
}

static void text_part_note(struct flaw_search *search, const struct joined_part *part)
{
    struct string_state *string = &search->string;
    const enum flaw_kind kind = missing_kind(part, string->site);

    /* A null that has become "null" is joined, even if it is the only part. */
    string->part_count += part->is_null && part->text.size > 0 ? 2 : 1;
    string->has_value |= kind == 0 && part->origin != PART_LITERAL && part->text.size > 0;

    const bool may_be_null = !part->is_joined && !(part->is_absent && search->sent_depth != 0);
    if (kind == 0 || (string->site == SITE_TEXT && (part->is_marked || may_be_null)))
        return;

    const struct flaw flaw = explained(search, flaw_of(search, kind, part), part);
    struct flaw other = flaw;
    if (is_worse(&flaw, &string->missing)) {
        other = string->missing;
        string->missing = flaw;
    }

    /* An operator who accepts the worst part has not seen the others. */
    if (other.kind != 0 && !other.is_marked && search->error == PAWL_OK)
        search->error = flaw_add(search->arena, &string->others, other);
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

/* A SQL step has the parameters of each statement. */
static bool is_sent(const struct flaw_search *search, struct bytes key)
{
    static const char *const arguments[] = {"body", "form", "headers", "parameters", "query"};
    if (bytes_have_prefix(search->type, BYTES_LITERAL("sql.")))
        return bytes_equal(key, BYTES_LITERAL("parameters"));

    for (size_t i = 0; search->depth == 1 && i < sizeof arguments / sizeof *arguments; i++)
        if (bytes_equal(key, bytes_string(arguments[i])))
            return true;
    return false;
}

static void member_enter(struct join_observer *observer, struct bytes key)
{
    struct flaw_search *search = (struct flaw_search *)observer;

    search->depth++;
    if (search->depth <= 2)
        *(search->depth == 1 ? &search->argument : &search->member) = key;
    if (search->sent_depth == 0 && is_sent(search, key))
        search->sent_depth = search->depth;
    search->string = (struct string_state){.site = site_of(search), .is_in_host = true};
}

static void member_leave(struct join_observer *observer)
{
    struct flaw_search *search = (struct flaw_search *)observer;
    struct string_state *string = &search->string;
    assert(search->depth > 0);

    string->missing.is_whole = string->part_count == 1;
    string->missing.has_other_value = string->has_value;
    if (string->site != SITE_TEXT || !string->missing.is_whole || string->missing.is_absent)
        flaw_keep(search, string->missing); /* a body can have a null */
    flaw_keep(search, string->empty);

    struct flaw *others = string->others.elements;
    for (size_t i = 0; i < string->others.count; i++) {
        others[i].has_other_value = string->has_value;
        flaw_keep(search, others[i]);
    }

    if (search->sent_depth == search->depth)
        search->sent_depth = 0;
    search->depth--;
    *string = (struct string_state){.site = SITE_TEXT};
}

static void part_note(struct join_observer *observer, const struct joined_part *part)
{
    struct flaw_search *search = (struct flaw_search *)observer;
    const enum flaw_site site = search->string.site;

    /* JSON has a form for null, but in a key, that is the same for every request. */
    if (part->is_in_json) {
        const struct flaw flaw = flaw_of(search, FLAW_NULL, part);
        if (!flaw_is_of_key(&flaw))
            return;
    }

    if (site == SITE_PATH || site == SITE_URL_QUERY || site == SITE_QUERY)
        url_part_note(search, part);
    else
        text_part_note(search, part);
}

struct join_observer *flaw_search_new(struct arena *arena, struct bytes type, struct list *found)
{
    struct flaw_search *search = ARENA_NEW(arena, struct flaw_search);
    if (search == NULL)
        return NULL;

    search->observer =
        (struct join_observer){.enter = member_enter, .leave = member_leave, .note = part_note};
    search->arena = arena;
    search->type = type;
    search->found = found;
    return &search->observer;
}

enum pawl_error flaw_search_error(const struct join_observer *observer)
{
    return ((const struct flaw_search *)observer)->error;
}

/* ---- doubts ---- */

bool flaw_is_of_key(const struct flaw *flaw)
{
    return (flaw->site == SITE_HEADER || flaw->site == SITE_PARAMETER) &&
           (header_is_idempotency_key(flaw->name) ||
            bytes_equal(flaw->name, BYTES_LITERAL(BUSINESS_KEY)));
}

static enum doubt_check check_of(const struct flaw *flaw, bool is_write)
{
    if (flaw->is_marked)
        return DOUBT_NONE;
    if (flaw->kind == FLAW_RESERVED)
        return flaw->is_syntax ? DOUBT_URL_SYNTAX : DOUBT_RESERVED_CHARACTER;
    if (is_write && flaw_is_of_key(flaw))
        return DOUBT_MISSING_KEY_PART;

    const bool is_missing = flaw->kind == FLAW_NULL || flaw->kind == FLAW_EMPTY;
    return flaw->is_absent || (is_write && is_missing) ? DOUBT_MISSING_VALUE : DOUBT_NONE;
}

struct doubt flaw_doubt(const struct flaw *flaw, bool is_write)
{
    return (struct doubt){.check = check_of(flaw, is_write),
                          .expression = flaw->expression,
                          .subject = flaw->subject,
                          .argument = flaw->name,
                          .members = flaw->members,
                          .fix = flaw->fix};
}

static enum pawl_error result_check(const struct expression *expression,
                                    const struct expression_context *context, struct bytes result,
                                    enum result_use use, bool is_in_text, bool *is_bare_out)
{
    static const char *const arguments[] = {
        [RESULT_DATA] = "body", [RESULT_KEY] = BUSINESS_KEY, [RESULT_URL] = "endpoint"};
    const struct evaluated evaluated = {.expression = expression,
                                        .input.bytes = context->input,
                                        .result.bytes = result,
                                        .has_traced_null = true};
    struct list found = {NULL, 0};
    struct join_observer *search = flaw_search_new(context->arena, BYTES_LITERAL("http"), &found);
    if (search == NULL)
        return PAWL_E_NO_MEMORY;

    search->enter(search, bytes_string(arguments[use]));
    search->is_in_text = ((struct flaw_search *)search)->rejects_null = is_in_text;
    expression_observe_joins(&evaluated, context, search);
    search->leave(search);
    TRY(flaw_search_error(search));

    const struct flaw *flaw = found.elements;
    for (size_t i = 0; i < found.count; i++) {
        struct doubt doubt = flaw_doubt(&flaw[i], true);
        doubt.argument = bytes_of(NULL, 0);
        if (doubt.check != DOUBT_NONE)
            TRY(doubts_add(context->doubts, &doubt, context->arena));
        if (is_bare_out != NULL && flaw_is_of_key(&flaw[i]) && !flaw[i].has_other_value)
            *is_bare_out = true;
    }
    return PAWL_OK;
}

enum pawl_error flaws_check_result(const struct expression *expression,
                                   const struct expression_context *context, struct bytes result,
                                   enum result_use use, bool *is_bare_out)
{
    return result_check(expression, context, result, use, false, is_bare_out);
}

enum pawl_error flaws_check_text_part(const struct expression *expression,
                                      const struct expression_context *context, struct bytes result,
                                      enum result_use use, bool *is_bare_out)
{
    return result_check(expression, context, result, use, true, is_bare_out);
}
