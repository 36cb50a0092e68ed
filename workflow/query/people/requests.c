/* All that the permission `request` can read: the offered forms, and the caller's own requests. */
#include <stdio.h>

#include "proto/value/counted.h"
#include "workflow/query/people/directory.h"
#include "workflow/query/people/request_view.h"
#include "workflow/query/people/word_search.h"
#include "workflow/rows/find.h"
#include "workflow/run/forms/submission.h"

enum { PAGE_DEFAULT = 50, PAGE_MAX = 1000, PAGE_BYTES_MAX = 256 << 10, EXCLUDED_MAX = 1000 };

/* Its items are in the scratch buffer, from `begin` on. */
struct page {
    const struct msg_tasks *asked;
    size_t begin;
    uint32_t count, excluded_count;
    struct word_search search;
};

static bool page_is_full(const struct query *query, const struct page *page)
{
    const uint32_t limit = page->asked->limit != 0 ? page->asked->limit : PAGE_DEFAULT;
    return page->count == limit || page->count == PAGE_MAX ||
           query->scratch->size - page->begin > PAGE_BYTES_MAX ||
           page->excluded_count == EXCLUDED_MAX || word_search_is_spent(&page->search) ||
           (page->count + page->excluded_count > 0 && query->arena->used > ARENA_BYTES_MAX / 2);
}

/* `next` is empty on the last page. */
static enum pawl_error page_pack(struct query *query, const struct page *page, const char *name,
                                 struct bytes next)
{
    struct buffer *out = query->scratch;
    struct bytes items = {NULL, 0};
    if (page->count > 0)
        TRY(query_answer_take(query, page->begin, &items));
    pack_map(out, 2);
    pack_text(out, name);
    pack_array(out, page->count);
    buffer_append(out, items.data, items.size);
    pack_text(out, "next");
    if (next.size > 0)
        pack_string(out, next);
    else
        pack_null(out);
    return PAWL_OK;
}

static enum pawl_error cursor_fail(struct query *query)
{
    return diag_fail(query->diag, PAWL_E_INVALID, "'after' must be the `next` of an earlier page");
}

/* Advances to the next namespace that the query covers. It is empty at the start and at the end. */
static enum pawl_error space_next(struct query *query, const struct msg_tasks *asked,
                                  enum row_table table, struct bytes *space)
{
    const struct bytes none = {NULL, 0};
    if (asked->namespace_name.size > 0) {
        *space = space->size == 0 ? asked->namespace_name : none;
        return PAWL_OK;
    }
    do
        TRY(query_namespace_next(query->rows.view, query->arena, table, space));
    while (space->size > 0 && !rights_allow(&asked->viewer.rights, VERB_REQUEST, *space, none));
    return PAWL_OK;
}

/* Advances `key` to the next one that has the prefix, or empties it. */
static enum pawl_error key_next(struct query *query, enum row_table table, struct bytes prefix,
                                struct bytes *key)
{
    const struct view *view = query->rows.view;
    const struct bytes begin = arena_next(query->arena, *key), end = key_end(query->arena, prefix);
    struct row row;
    size_t count;
    TRY(view->scan(view->self, table, begin, end, 1, &row, &count));
    *key = count > 0 ? arena_copy(query->arena, row.key) : bytes_of(NULL, 0);
    return PAWL_OK;
}

/* ---- forms ---- */

static enum pawl_error form_pack(struct query *query, struct bytes space, struct bytes name,
                                 const struct msg_tasks *asked)
{
    const bool is_whole = asked->id.size > 0;
    struct buffer *out = query->scratch;
    struct request_form form;
    TRY(wf_request_form_find(&query->rows, space, name, &form, is_whole ? query->diag : NULL));
    const bool has_schema = is_whole && form.schema.size > 0;
    const struct counted map = counted_map(out);
    pack_pair_string(out, "namespace", space);
    pack_pair_string(out, "definition", name);
    pack_pair_string(out, "title", form.title);
    if (form.summary.size > 0)
        pack_pair_string(out, "summary", form.summary);
    if (has_schema) {
        pack_text(out, "form");
        TRY(directory_form_pack(query, space, form.schema, asked->viewer.email));
    }
    counted_close(map);
    return PAWL_OK;
}

/* Adds the forms after `name`. If that fills the page, `name` is the last one, and else empty. A
 * page never ends at a definition without a form, because its cursor would reveal the name. */
static enum pawl_error forms_add(struct query *query, struct page *page, struct bytes space,
                                 struct bytes *name)
{
    const struct bytes prefix = key_name(query->arena, space, bytes_of(NULL, 0));
    struct bytes key = key_name(query->arena, space, *name);
    for (;;) {
        TRY(key_next(query, TABLE_LATEST, prefix, &key));
        *name = key.size > 0 ? bytes_of(key.data + prefix.size, key.size - prefix.size) : key;
        if (key.size == 0)
            return PAWL_OK;
        const enum pawl_error error = form_pack(query, space, *name, page->asked);
        if (error == PAWL_E_NOT_FOUND)
            continue;
        page->count++;
        if (error != PAWL_OK || page_is_full(query, page))
            return error;
    }
}

/* The cursor is NAMESPACE/DEFINITION. */
static enum pawl_error forms_list(struct query *query, struct page *page)
{
    const struct bytes after = page->asked->after;
    const uint8_t *slash = after.size > 0 ? memchr(after.data, '/', after.size) : NULL;
    struct bytes space = {NULL, 0}, name = {NULL, 0};
    char next[2 * NAME_BYTES_MAX + 2] = "";
    if (after.size > 0 && slash == NULL)
        return cursor_fail(query);
    const struct bytes first =
        bytes_of(after.data, slash != NULL ? (size_t)(slash - after.data) : 0);
    do {
        TRY(space_next(query, page->asked, TABLE_LATEST, &space));
        if (space.size == 0 || bytes_compare(space, first) < 0)
            continue;
        if (slash != NULL && bytes_equal(space, first))
            name = bytes_of(slash + 1, after.size - first.size - 1);
        TRY(forms_add(query, page, space, &name));
    } while (space.size > 0 && name.size == 0);
    if (name.size > 0)
        (void)snprintf(next, sizeof next, "%.*s/%.*s", TEXT_OF(space), TEXT_OF(name));
    return page_pack(query, page, "forms", bytes_string(next));
}

/* ---- requests ---- */

static enum pawl_error request_match(struct query *query, struct word_search *search,
                                     const struct query_run *run, bool *is_match_out)
{
    struct request_brief brief;
    *is_match_out = true;
    if (search->words.size == 0)
        return PAWL_OK;

    TRY(request_brief_of_requester(query, run, &brief));
    brief.requester = bytes_of(NULL, 0); /* it would match every request */
    return word_search_match(query, search, query->scratch->size, run->id, &brief, is_match_out);
}

static enum pawl_error request_add(struct query *query, struct page *page, struct bytes space,
                                   struct id128 id)
{
    const struct msg_tasks *asked = page->asked;
    const enum audience audience = asked->id.size > 0 ? AUDIENCE_REQUESTER : AUDIENCE_LIST;
    struct query_run run = {.id = id};
    struct bytes view;
    TRY(find_run(&query->rows, id, &run.row));
    if (!wf_submission_is_of(&run.row, requester_of(&asked->viewer)) ||
        !bytes_equal(run.row.namespace_name, space))
        return PAWL_E_NOT_FOUND;

    bool is_match;
    TRY(request_match(query, &page->search, &run, &is_match));
    page->count += is_match;
    page->excluded_count += !is_match;
    if (!is_match)
        return PAWL_OK;

    TRY(request_view_make(query, &run, audience, &asked->viewer, &view));
    pack_value(query->scratch, view);
    return PAWL_OK;
}

static enum pawl_error request_show(struct query *query, struct page *page)
{
    const struct msg_tasks *asked = page->asked;
    struct id128 run;
    const enum pawl_error error = id128_parse(asked->id, &run)
                                      ? request_add(query, page, asked->namespace_name, run)
                                      : PAWL_E_NOT_FOUND;
    if (error != PAWL_E_NOT_FOUND)
        return error;
    return diag_fail(query->diag, error, "you have no request with this ID in namespace \"%.*s\"",
                     TEXT_OF(asked->namespace_name));
}

/* The requester's rows in one namespace. */
struct stream {
    struct stream *next;
    struct bytes prefix, key; /* the key is empty after the last row */
};

static enum pawl_error streams_open(struct query *query, const struct msg_tasks *asked,
                                    struct id128 requester, struct stream **first)
{
    struct bytes space = {NULL, 0};
    struct id128 after;
    if (asked->after.size > 0 && !id128_parse(asked->after, &after))
        return cursor_fail(query);
    for (;;) {
        TRY(space_next(query, asked, TABLE_SEARCH, &space));
        if (space.size == 0)
            return PAWL_OK;
        struct stream *stream = ARENA_NEW(query->arena, struct stream);
        stream->next = *first;
        stream->prefix = wf_submission_key(query->arena, space, requester, NULL);
        stream->key = wf_submission_key(query->arena, space, requester,
                                        asked->after.size > 0 ? &after : NULL);
        TRY(key_next(query, TABLE_SEARCH, stream->prefix, &stream->key));
        if (stream->key.size > 0)
            *first = stream;
    }
}

static struct stream *stream_newest(struct stream *streams, struct id128 *run_out)
{
    struct stream *newest = NULL;
    for (struct stream *at = streams; at != NULL; at = at->next) {
        if (at->key.size == 0)
            continue;
        const struct id128 run = wf_submission_key_run(at->key);
        if (newest == NULL || memcmp(run.byte, run_out->byte, sizeof run.byte) > 0) {
            newest = at;
            *run_out = run;
        }
    }
    return newest;
}

static enum pawl_error requests_list(struct query *query, struct page *page)
{
    const struct id128 requester = requester_of(&page->asked->viewer);
    struct stream *streams = NULL;
    struct id128 run = {{0}};
    char last[37] = "";
    TRY(word_search_init(query, page->asked->words, &page->search));
    TRY(streams_open(query, page->asked, requester, &streams));
    for (;;) {
        struct stream *newest = stream_newest(streams, &run);
        if (newest == NULL || page_is_full(query, page))
            return page_pack(query, page, "requests", bytes_string(newest != NULL ? last : ""));
        TRY(request_add(query, page, key_namespace(newest->prefix), run));
        TRY(key_next(query, TABLE_SEARCH, newest->prefix, &newest->key));
        id128_format(run, last);
    }
}

enum pawl_error query_requests(struct query *query, enum request_kind kind, struct bytes body,
                               struct bytes *answer_out)
{
    struct msg_tasks asked;
    struct page page = {.asked = &asked, .begin = query->scratch->size};
    TRY(codec_decode(&schema_tasks, body, query->arena, &asked, query->diag));
    const bool is_one = asked.id.size > 0;
    if (is_one && asked.namespace_name.size == 0)
        asked.namespace_name = BYTES_LITERAL("default");
    if (kind == REQUEST_FORMS)
        TRY(is_one ? form_pack(query, asked.namespace_name, asked.id, &asked)
                   : forms_list(query, &page));
    else
        TRY(is_one ? request_show(query, &page) : requests_list(query, &page));
    return query_answer_take(query, page.begin, answer_out);
}
