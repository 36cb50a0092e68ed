/* Runs that a filter wants, newest first: a page of them, or how many there are. A page ends with
 * the run behind which the next one goes on; whatever it finds, it looks at so many only.
 */
#include "proto/memory/arena_try.h"
#include "workflow/query/scan/answer.h"

#include "proto/value/counted.h"
#include "workflow/query/scan/candidates.h"
#include "workflow/query/scan/details.h"
#include "workflow/query/scan/names.h"
#include "workflow/rows/code/pages.h"
#include "workflow/rows/find.h"

enum {
    PAGE_DEFAULT = 50,
    PAGE_MAX = 1000,
    LOOKED_AT_USUAL = 3000,      /* for one page: some milliseconds, for which other readers wait */
    LOOKED_AT_MAX = 20000,       /* for a count that asks for more */
    DETAILS_BYTES_MAX = 2 << 20, /* a page with details ends once it is this large */
};

struct page {
    struct search search;
    const struct filter *filter;
    struct source *source;
    struct bytes namespace_name; /* empty: all */
    uint32_t limit, looked_max;
    uint32_t count;
    struct id128 last; /* the next candidate is at most this one */
    bool is_done;      /* there are no more */
    bool has_attributes, has_details;
    struct task_counts task_counts;
    struct arena row;  /* of the run that is looked at */
    struct bytes note; /* for who has asked; or nothing */
};

static enum pawl_error attributes_get(struct query *query, struct page *page,
                                      const struct query_run *run, struct bytes *attributes_out)
{
    const struct view *view = query->rows.view;
    *attributes_out = bytes_of(NULL, 0);
    if (!page->has_attributes || !run->row.has_attributes)
        return PAWL_OK;
    return view->get(view->self, TABLE_ATTRIBUTES, id128_bytes(&run->id), attributes_out);
}

static enum pawl_error run_look(struct query *query, struct page *page, struct id128 id)
{
    const struct view *view = query->rows.view;
    struct query_run run = {.id = id};
    struct filtered filtered = {.id = id, .row = &run.row};
    struct bytes header;
    bool is_wanted;
    arena_reset(&page->row);
    TRY(view->get(view->self, TABLE_INSTANCE, id128_bytes(&id), &header));
    TRY(run_row_read(header, &page->row, &run.row));
    if (run.row.status == RUN_FORGOTTEN ||
        (page->namespace_name.size > 0 &&
         !bytes_equal(page->namespace_name, run.row.namespace_name)))
        return PAWL_OK;
    TRY(pages_merge_all(&(struct changes){.view = view, .arena = &page->row}, id, &run.row));
    TRY(attributes_get(query, page, &run, &filtered.attributes));
    TRY(candidate_check(&page->search, page->filter, filtered, &page->row, &is_wanted));
    if (!is_wanted)
        return PAWL_OK;
    page->count++;
    if (page->limit == UINT32_MAX)
        return page->has_details ? task_counts_add(&page->task_counts, query, &run, &page->row)
                                 : PAWL_OK;

    const bool is_request = page->has_details && run.row.submission.size > 0;
    const bool has_outcome = is_request && run.row.request_outcome.size > 0;
    const struct counted map = counted_map(query->scratch);
    query_head_pack(query->scratch, &run);
    if (!id128_is_none(run.row.parent.run)) /* an erasure follows it into the archive */
        pack_pair_id(query->scratch, "parent", run.row.parent.run);
    if (page->has_details)
        TRY(details_pack(query, &run, &page->row));
    if (is_request) {
        pack_pair_string(query->scratch, "requestTitle", run_request_title(&run.row));
        pack_pair_string(query->scratch, "requestedBy", run.row.started_by);
    }
    if (has_outcome)
        pack_pair_string(query->scratch, "requestOutcome", run.row.request_outcome);
    TRY(query_attributes_pack(query, &run));
    counted_close(map);
    return PAWL_OK;
}

static enum pawl_error page_fill(struct query *query, struct page *page)
{
    page->search.looked_at = 0; /* however many conditions there are, it gets on */
    while (!page->is_done && page->count < page->limit &&
           page->search.looked_at < page->looked_max) {
        struct id128 run;
        bool is_found;
        TRY(source_find(&page->search, page->source, page->last, &run, &is_found));
        page->is_done = !is_found;
        if (!is_found)
            return PAWL_OK;
        TRY(run_look(query, page, run));
        page->last = run;
        page->is_done = !id_step_back(&page->last);
        if (page->has_details &&
            query->scratch->size + page->task_counts.packed_bytes > DETAILS_BYTES_MAX)
            break;
    }
    return PAWL_OK;
}

/* `next`: the last run that was looked at. */
static void next_pack(struct buffer *out, const struct page *page)
{
    char text[37];
    struct id128 next = page->last;
    pack_text(out, "next");
    if (page->is_done) {
        pack_null(out);
        return;
    }
    for (size_t i = sizeof next.byte; i-- > 0 && ++next.byte[i] == 0;)
        continue;
    id128_format(next, text);
    pack_text(out, text);
}

static enum pawl_error page_answer(struct query *query, const struct page *page, size_t begin,
                                   struct bytes *answer_out)
{
    struct buffer *out = query->scratch;
    struct bytes runs = {NULL, 0};
    if (out->size > begin)
        TRY(query_answer_take(query, begin, &runs));
    const bool has_task_counts = page->has_details && page->limit == UINT32_MAX;
    pack_map(out, 3u + (page->note.size > 0) + has_task_counts);
    if (has_task_counts)
        task_counts_pack(&page->task_counts, out);
    if (page->limit == UINT32_MAX) {
        pack_pair_unsigned(out, "count", page->count);
    } else {
        pack_text(out, "instances");
        pack_array(out, page->count);
        buffer_append(out, runs.data, runs.size);
    }
    next_pack(out, page);
    pack_text(out, "scans");
    pack_bool(out, page->source->is_scan);
    if (page->note.size > 0)
        pack_pair_string(out, "note", page->note);
    return query_answer_take(query, begin, answer_out);
}

/* Clients of earlier releases name a definition and a status in the place of a query. */
static enum pawl_error filter_of(struct query *query, const struct msg_list *list,
                                 const struct filter **filter_out)
{
    struct filter *parts = arena_array(query->arena, 4, sizeof *parts);
    TRY(filter_read_new(list->query, list->asked_us, query->level, query->arena, filter_out,
                        query->diag));
    if (list->definition.size > 0) {
        parts[0] = (struct filter){.kind = FILTER_COMPARE, .subject = OF_DEFINITION};
        parts[0].value = (struct value_head){.kind = VALUE_STRING, .bytes = list->definition};
        parts[1] = (struct filter){.kind = FILTER_BOTH, .left = &parts[0], .right = *filter_out};
        *filter_out = &parts[1];
    }
    if (list->status.size > 0) {
        parts[2] = (struct filter){.kind = FILTER_COMPARE, .subject = OF_STATUS};
        parts[2].value = (struct value_head){.kind = VALUE_STRING};
        TRY(query_status_read(list->status, &parts[2].value.bytes, query->diag));
        parts[3] = (struct filter){.kind = FILTER_BOTH, .left = &parts[2], .right = *filter_out};
        *filter_out = &parts[3];
    }
    return PAWL_OK;
}

static enum pawl_error page_open(struct query *query, const struct msg_list *list,
                                 struct page *page)
{
    page->limit = list->limit == 0 ? PAGE_DEFAULT : list->limit;
    if (page->limit > PAGE_MAX)
        page->limit = PAGE_MAX;
    if (list->is_count)
        page->limit = UINT32_MAX;
    page->looked_max = LOOKED_AT_USUAL;
    if (list->is_count && list->limit > LOOKED_AT_USUAL)
        page->looked_max = list->limit < LOOKED_AT_MAX ? list->limit : LOOKED_AT_MAX;
    page->last = newest_of_all;
    if (list->after.size > 0 && !id128_parse(list->after, &page->last))
        return diag_fail(query->diag, PAWL_E_INVALID,
                         "'after' must be the `next` of an earlier page");
    page->is_done = list->after.size > 0 && !id_step_back(&page->last);
    TRY(filter_of(query, list, &page->filter));
    page->has_attributes = filter_has_attributes(page->filter);
    TRY(candidates_of(&page->search, page->filter, list->namespace_name, &page->source));
    return names_note(&page->search, page->filter, &page->note);
}

enum pawl_error query_find(struct query *query, const struct msg_list *list,
                           struct bytes *answer_out)
{
    struct page page = {
        .search = {.engine = query->engine, .view = query->rows.view, .arena = query->arena},
        .namespace_name = list->namespace_name,
        .has_details = list->has_details};
    ARENA_SCOPED(&page.row);
    const size_t begin = query->scratch->size;
    if (query->rows.view->scan_back == NULL)
        return diag_fail(query->diag, PAWL_E_UNSUPPORTED, "lists need the view of a snapshot");
    TRY(page_open(query, list, &page));
    TRY(page_fill(query, &page));
    return page_answer(query, &page, begin, answer_out);
}
