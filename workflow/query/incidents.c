/* What waits for a person, in a namespace or in all: a line for each cause in each of them, or the
 * incidents of one cause. */
#include <stdio.h>
#include <string.h>

#include "proto/memory/arena_try.h"
#include "proto/reasons/reasons.h"
#include "workflow/query/scan/answer.h"
#include "workflow/query/scan/cause_errors.h"
#include "workflow/rows/find.h"
#include "workflow/rows/mutant.h"
#include "workflow/time/time.h"

enum {
    PAGE_DEFAULT = 50,
    PAGE_MAX = 1000,
    SCAN_ROWS = 128,
    COUNTED_MAX = 10000, /* of one cause; then it has "more than" that */
    LOOKED_AT_MAX = 100000,
    CAUSES_BYTES_MAX = 2 << 20,
};

struct page {
    struct bytes namespace_name; /* empty: all */
    struct bytes cause;          /* as keys have it; empty: all, a line for each */
    uint32_t limit, count, looked_at;
    struct bytes begin, end; /* keys that are still to be looked at */
    struct bytes others;     /* where those of the next namespace begin */
    bool is_done;
    struct incident_reader reader;
};

/* The place behind a page: a key of the table, without its namespace where one is named, as digits.
 */
enum { TAIL_BYTES = 28, PLACE_BYTES_MAX = NAME_BYTES_MAX + 1 + TAIL_BYTES + 1 };

static void next_pack(struct buffer *out, const struct page *page)
{
    char text[2 * PLACE_BYTES_MAX + 1] = "";
    const size_t skipped = page->namespace_name.size > 0 ? page->namespace_name.size + 1 : 0;
    pack_text(out, "next");
    if (page->is_done) {
        pack_null(out);
        return;
    }
    for (size_t i = skipped; i < page->begin.size && i < skipped + PLACE_BYTES_MAX; i++)
        snprintf(text + 2 * (i - skipped), 3, "%02x", page->begin.data[i]);
    pack_text(out, text);
}

/* How many bytes the digits say; 0: they are none, or say more than size. */
static size_t digits_read(struct bytes text, uint8_t *out, size_t size)
{
    if (text.size % 2 != 0 || text.size > 2 * size)
        return 0;
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t c = text.data[i];
        const bool is_digit = c >= '0' && c <= '9', is_letter = c >= 'a' && c <= 'f';
        if (!is_digit && !is_letter)
            return 0;
        const uint8_t digit = (uint8_t)(is_digit ? c - '0' : c - 'a' + 10);
        out[i / 2] = (uint8_t)(i % 2 == 0 ? digit << 4 : out[i / 2] | digit);
    }
    return text.size / 2;
}

/* What one namespace has of what is wanted. name: as keys begin, with the NUL behind it. */
static enum pawl_error part_open(struct query *query, struct page *page, struct bytes name)
{
    const size_t begin = query->scratch->size;
    buffer_append(query->scratch, name.data, name.size);
    buffer_append(query->scratch, page->cause.data, page->cause.size > 0 ? CAUSE_PREFIX_BYTES : 0);
    TRY(query_answer_take(query, begin, &page->begin));
    page->end = key_end(query->arena, page->begin);
    page->others = key_end(query->arena, bytes_of(page->begin.data, name.size));
    return PAWL_OK;
}

/* Nothing is left there: on to the next namespace in which anything waits, if all are wanted. */
static enum pawl_error part_next(struct query *query, struct page *page)
{
    const struct view *view = query->rows.view;
    const struct bytes none = {NULL, 0};
    struct row row;
    size_t found = 0;
    if (page->namespace_name.size == 0)
        TRY(view->scan(view->self, TABLE_STOPPED, page->others, none, 1, &row, &found));
    page->looked_at++;
    page->is_done = found == 0;
    if (page->is_done)
        return PAWL_OK;
    if (row.key.size <= TAIL_BYTES)
        return PAWL_E_CORRUPT;
    return part_open(query, page, bytes_of(row.key.data, row.key.size - TAIL_BYTES));
}

/* Go on at a place: a key, of which a named namespace is left out. */
static enum pawl_error place_take(struct query *query, struct page *page, struct bytes name,
                                  struct bytes after)
{
    uint8_t place[PLACE_BYTES_MAX];
    const size_t size = digits_read(after, place, sizeof place), begin = query->scratch->size;
    const uint8_t *end = name.size == 0 && size > 0 ? memchr(place, '\0', size) : NULL;
    if (size == 0 || (name.size == 0 && end == NULL))
        return diag_fail(query->diag, PAWL_E_INVALID,
                         "'after' must be the `next` of an earlier page");
    if (name.size == 0 && page->cause.size > 0)
        TRY(part_open(query, page, bytes_of(place, (size_t)(end - place) + 1)));
    buffer_append(query->scratch, name.data, name.size);
    buffer_append(query->scratch, place, size);
    return query_answer_take(query, begin, &page->begin);
}

static enum pawl_error page_open(struct query *query, const struct msg_incidents *wanted,
                                 struct page *page)
{
    uint8_t cause[8];
    struct bytes name = {NULL, 0};
    const size_t begin = query->scratch->size;
    *page = (struct page){.namespace_name = wanted->namespace_name,
                          .reader.query = query,
                          .limit = wanted->limit == 0 ? PAGE_DEFAULT : wanted->limit};
    page->limit = page->limit > PAGE_MAX ? PAGE_MAX : page->limit;
    if (wanted->cause.size > 0 && digits_read(wanted->cause, cause, sizeof cause) != 8)
        return query_fail(
            query, PAWL_E_INVALID,
            REASON_WITH(query->arena, INVALID_CAUSE, named_text("cause", wanted->cause)),
            "\"%.*s\" is not an incident cause; use one from the list of incidents",
            (int)wanted->cause.size, (const char *)wanted->cause.data);
    if (wanted->cause.size > 0)
        page->cause = arena_copy(query->arena, bytes_of(cause, sizeof cause));
    if (page->namespace_name.size > 0) {
        buffer_append(query->scratch, page->namespace_name.data, page->namespace_name.size);
        buffer_append(query->scratch, "", 1);
        TRY(query_answer_take(query, begin, &name));
        TRY(part_open(query, page, name));
    }
    if (wanted->after.size > 0)
        return place_take(query, page, name, wanted->after);
    return name.size == 0 && page->cause.size > 0 ? part_next(query, page) : PAWL_OK;
}

/* An incident, its run and what else a line says of it: 10 pairs. */
static enum pawl_error incident_pack(struct query *query, const struct incident_place *stopped)
{
    struct buffer *out = query->scratch;
    struct run_row run;
    struct incident_row incident;
    char cause[17];
    TRY(find_header(&query->rows, stopped->run, &run));
    TRY(changes_get_row(&query->rows, TABLE_INCIDENT,
                        key_run_number(query->arena, stopped->run, stopped->incident),
                        &schema_incident_row, &incident));
    snprintf(cause, sizeof cause, "%016llx", (unsigned long long)stopped->cause);
    pack_text(out, "cause");
    pack_text(out, cause);
    pack_pair_string(out, "namespace", run.namespace_name);
    pack_pair_string(out, "kind", incident.kind);
    pack_pair_string(out, "definition", run.definition);
    pack_pair_string(out, "task", incident.pointer);
    pack_pair_string(out, "detail", incident.detail);
    pack_text(out, "raisedAt");
    time_pack(incident.raised_us, out);
    pack_pair_string(out, "workflowId", run.workflow_id);
    pack_pair_id(out, "run", stopped->run);
    pack_pair_unsigned(out, "incident", stopped->incident);
    return PAWL_OK;
}

static enum pawl_error rows_read(struct query *query, struct page *page, struct row *rows,
                                 size_t *count_out)
{
    const struct view *view = query->rows.view;
    TRY(view->scan(view->self, TABLE_STOPPED, page->begin, page->end, SCAN_ROWS, rows, count_out));
    page->looked_at += (uint32_t)*count_out;
    return PAWL_OK;
}

/* ---- one by one ---- */

static enum pawl_error incidents_add(struct query *query, struct page *page)
{
    struct row rows[SCAN_ROWS];
    struct incident_place stopped;
    size_t count;
    TRY(rows_read(query, page, rows, &count));
    for (size_t i = 0; i < count && page->count < page->limit; i++) {
        if (!key_stopped_parse(rows[i].key, &stopped))
            return PAWL_E_CORRUPT;
        bool is_selected;
        TRY(cause_selects(&page->reader, be64_get(page->cause.data), &stopped, &is_selected));
        if (is_selected) {
            pack_map(query->scratch, 10);
            TRY(incident_pack(query, &stopped));
            page->count++;
        }
        page->begin = arena_next(query->arena, rows[i].key);
    }
    return count < SCAN_ROWS && page->count < page->limit ? part_next(query, page) : PAWL_OK;
}

/* ---- by cause ---- */

/* How many there are of the cause whose first incident has this key, up to COUNTED_MAX. What comes
 * next is behind all of them. Also packs their errors. */
static enum pawl_error cause_count(struct query *query, struct page *page, struct bytes first,
                                   uint32_t *count_out)
{
    const struct bytes prefix = bytes_of(first.data, first.size - (TAIL_BYTES - 8));
    TRY(cause_errors_pack(query, prefix, COUNTED_MAX, count_out));
    page->looked_at += *count_out;
    page->begin = key_end(query->arena, prefix);
    return PAWL_OK;
}

static enum pawl_error cause_add(struct query *query, struct page *page)
{
    const struct view *view = query->rows.view;
    struct row row;
    struct incident_place stopped;
    size_t found;
    uint32_t count;
    TRY(view->scan(view->self, TABLE_STOPPED, page->begin, page->end, 1, &row, &found));
    page->is_done = found == 0;
    if (page->is_done)
        return PAWL_OK;
    const struct bytes first = arena_copy(query->arena, row.key);
    if (!key_stopped_parse(first, &stopped))
        return PAWL_E_CORRUPT;
    pack_map(query->scratch, 13);
    TRY(incident_pack(query, &stopped));
    TRY(cause_count(query, page, first, &count));
    pack_pair_unsigned(query->scratch, "count", count);
    pack_text(query->scratch, "areMore");
    pack_bool(query->scratch, count >= COUNTED_MAX);
    page->count++;
    page->is_done = WF_MUTANT(ONE_CAUSE_LISTED);
    return PAWL_OK;
}

/* The incidents are packed first, since their number comes before them. */
enum pawl_error query_incidents(struct query *query, struct bytes body, struct bytes *answer_out)
{
    struct msg_incidents wanted;
    struct bytes elements = {NULL, 0};
    struct buffer *out = query->scratch;
    TRY(codec_decode(&schema_incidents, body, query->arena, &wanted, query->diag));
    struct page page;
    TRY(page_open(query, &wanted, &page));
    ARENA_SCOPED(&page.reader.arena);
    const size_t begin = out->size;
    while (!page.is_done && page.count < page.limit && page.looked_at < LOOKED_AT_MAX &&
           (wanted.cause.size > 0 || out->size - begin < CAUSES_BYTES_MAX))
        TRY(wanted.cause.size > 0 ? incidents_add(query, &page) : cause_add(query, &page));
    if (out->size > begin)
        TRY(query_answer_take(query, begin, &elements));
    pack_map(out, 2);
    pack_text(out, "incidents");
    pack_array(out, page.count);
    buffer_append(out, elements.data, elements.size);
    next_pack(out, &page);
    return query_answer_take(query, begin, answer_out);
}
