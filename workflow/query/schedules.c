/* Which definitions begin by themselves, and when next. */
#include <stdio.h>

#include "proto/value/counted.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/query/scan/answer.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/events/schedule_rows.h"

enum { SCHEDULES_MAX = 1000, PAGE_BYTES_MAX = 768 << 10 };

struct page {
    struct bytes begin, end; /* the keys that have not been read */
    struct bytes wanted;     /* DEFINITION or DEFINITION:KEY; empty: all */
};

/* Also brings the version of a schedule with a key up to date. */
static enum pawl_error schedule_get(struct query *query, const struct schedule_place *place,
                                    struct schedule_row *row, const struct schedule **schedule_out)
{
    const struct run_row run = {.namespace_name = place->namespace_name,
                                .definition = schedule_definition(place),
                                .version = row->version};
    if (schedule_has_key(place)) {
        TRY(changes_get(&query->rows, TABLE_LATEST,
                        key_name(query->arena, run.namespace_name, run.definition), &row->version));
        return schedule_settings_read(row->settings, query->arena, schedule_out, query->diag);
    }

    const struct definition *definition;
    TRY(wf_definition_get(query->engine, &query->rows, &run, &definition, query->diag));
    *schedule_out = definition->schedule;
    return definition->schedule != NULL ? PAWL_OK : PAWL_E_CORRUPT;
}

static enum pawl_error schedule_pack(struct query *query, const struct row *stored)
{
    const struct schedule_place place = key_schedule_place(stored->key);
    const struct schedule *schedule;
    struct schedule_row row;
    TRY(codec_decode(&schema_schedule_row, stored->value, query->arena, &row, query->diag));
    TRY(schedule_get(query, &place, &row, &schedule));
    wf_schedule_pack(query->scratch, &place, &row, schedule, 0);
    return PAWL_OK;
}

/* Returns the first key after an unwanted row at which a wanted one can be. */
static struct bytes candidate_after(struct arena *arena, struct bytes key, struct bytes wanted)
{
    const struct bytes space = key_namespace(key);
    const struct bytes own = key_schedule(arena, &(struct schedule_place){space, wanted});
    const struct bytes keyed = key_schedules_of(arena, space, wanted);
    if (own.data == NULL || bytes_compare(own, key) > 0)
        return own;
    if (keyed.data == NULL || bytes_compare(keyed, key) > 0)
        return keyed;
    return key_end(arena, key_name(arena, space, bytes_of("", 0)));
}

/* Leaves the key of `row_out` empty at the end of the list. */
static enum pawl_error row_next(struct query *query, struct page *page, struct row *row_out)
{
    const struct view *view = query->rows.view;
    bool is_wanted = false;
    while (!is_wanted) {
        size_t count = 0;
        if (page->end.size == 0 || bytes_compare(page->begin, page->end) < 0)
            TRY(view->scan(view->self, TABLE_SCHEDULE, page->begin, page->end, 1, row_out, &count));
        if (count == 0) {
            row_out->key = bytes_of(NULL, 0);
            return PAWL_OK;
        }

        const struct schedule_place place = key_schedule_place(row_out->key);
        is_wanted = page->wanted.size == 0 || bytes_equal(page->wanted, place.name) ||
                    bytes_equal(page->wanted, schedule_definition(&place));
        page->begin = is_wanted ? arena_next(query->arena, row_out->key)
                                : candidate_after(query->arena, row_out->key, page->wanted);
    }
    return PAWL_OK;
}

/* A cursor is NAMESPACE/NAME of the first schedule of its page. */
static enum pawl_error page_open(struct query *query, const struct msg_list *list,
                                 struct page *page)
{
    *page = (struct page){.wanted = list->definition};
    if (list->namespace_name.size > 0) {
        page->begin = key_name(query->arena, list->namespace_name, bytes_of("", 0));
        page->end = key_end(query->arena, page->begin);
    }
    if (list->after.size == 0)
        return PAWL_OK;

    const uint8_t *slash = memchr(list->after.data, '/', list->after.size);
    if (slash == NULL || list->after.size > 2 * NAME_BYTES_MAX)
        return diag_fail(query->diag, PAWL_E_INVALID,
                         "invalid cursor; pass 'next' of the previous page");
    const size_t size = (size_t)(slash - list->after.data);
    const struct schedule_place place = {bytes_of(list->after.data, size),
                                         bytes_of(slash + 1, list->after.size - size - 1)};
    const struct bytes first = key_schedule(query->arena, &place);
    if (bytes_compare(first, page->begin) > 0) /* a cursor never leads out of the namespace */
        page->begin = first;
    return PAWL_OK;
}

static void cursor_pack(struct buffer *out, struct bytes key)
{
    const struct schedule_place place = key_schedule_place(key);
    char cursor[2 * NAME_BYTES_MAX + 2];
    (void)snprintf(cursor, sizeof cursor, "%.*s/%.*s", (int)place.namespace_name.size,
                   (const char *)place.namespace_name.data, (int)place.name.size,
                   (const char *)place.name.data);
    pack_pair_string(out, "next", bytes_string(cursor));
}

enum pawl_error query_schedules(struct query *query, const struct msg_list *list,
                                struct bytes *answer_out)
{
    struct buffer *out = query->scratch;
    uint32_t left = list->limit > 0 && list->limit < SCHEDULES_MAX ? list->limit : SCHEDULES_MAX;
    struct page page;
    struct row row;
    TRY(page_open(query, list, &page));
    TRY(row_next(query, &page, &row));

    const struct counted answer = counted_map(out);
    pack_text(out, "schedules");
    const struct counted schedules = counted_array(out);
    for (; row.key.size > 0 && left > 0 && out->size - answer.head < PAGE_BYTES_MAX; left--) {
        TRY(schedule_pack(query, &row));
        TRY(row_next(query, &page, &row));
    }
    counted_close(schedules);

    pack_text(out, "areMore");
    pack_bool(out, row.key.size > 0);
    if (row.key.size > 0)
        cursor_pack(out, row.key);
    counted_close(answer);
    return query_answer_take(query, answer.head, answer_out);
}
