#include "workflow/query/usage/census.h"

#include "proto/base/array.h"
#include "workflow/rows/find.h"

enum { PAGE = 64 };

/* Rows of a table, a page at a time. */
struct pages {
    const struct view *view;
    struct arena *arena;
    enum row_table table;
    struct bytes begin, end;
    struct row rows[PAGE];
    size_t count; /* fewer than a page: these are the last */
};

static enum pawl_error page_turn(struct pages *pages)
{
    TRY(pages->view->scan(pages->view->self, pages->table, pages->begin, pages->end, PAGE,
                          pages->rows, &pages->count));
    if (pages->count < PAGE)
        return PAWL_OK;
    pages->begin = arena_next(pages->arena, pages->rows[PAGE - 1].key);
    return pages->begin.data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* A header that cannot be read uses nothing: no decision will change it either. */
static enum pawl_error range_count(struct pages *runs, struct census_range *range)
{
    runs->begin = id128_bytes(&range->census.begin);
    runs->end = id128_bytes(&range->census.end);
    do {
        TRY(page_turn(runs));
        for (size_t i = 0; i < runs->count; i++) {
            struct quota_use use = {0, 0};
            if (quota_use_read(runs->rows[i].value, range->namespace_name, runs->arena, &use) ==
                PAWL_E_NO_MEMORY)
                return PAWL_E_NO_MEMORY;
            quota_use_add(&range->used, use, (struct quota_use){0, 0});
        }
    } while (runs->count == PAGE);
    return PAWL_OK;
}

static enum pawl_error next_find(struct pages *runs, struct census_range *range)
{
    runs->begin = id128_bytes(&range->census.end);
    runs->end = id128_bytes(&range->census.younger);
    range->next_end = range->census.younger;
    for (size_t count = 0; count < CENSUS_RUNS; count += PAGE) {
        TRY(page_turn(runs));
        if (runs->count < PAGE)
            return PAWL_OK;
    }
    const struct bytes last = runs->rows[PAGE - 1].key;
    if (last.size != sizeof range->next_end.byte)
        return PAWL_E_CORRUPT;
    memcpy(range->next_end.byte, last.data, last.size);
    return PAWL_OK;
}

static enum pawl_error quota_add(struct arena *arena, const struct row *stored,
                                 struct quotas_found *found, size_t *capacity)
{
    struct named_quota quota = {.namespace_name = arena_copy(arena, stored->key)};
    struct named_quota *named = found->named.elements;
    const uint64_t first_index = found->range.census.index;
    if (codec_decode(&schema_quota_row, stored->value, arena, &quota.row, NULL) != PAWL_OK)
        return PAWL_E_CORRUPT;
    if (quota.namespace_name.data == NULL)
        return PAWL_E_NO_MEMORY;
    if (!quota_is_counted(&quota.row) && (first_index == 0 || quota.row.census.index < first_index))
        found->range = (struct census_range){.namespace_name = quota.namespace_name,
                                             .census = quota.row.census};
    if (found->named.count == QUOTAS_NAMED_MAX)
        return PAWL_OK;
    if (!ARENA_RESERVE(arena, &named, capacity, found->named.count + 1))
        return PAWL_E_NO_MEMORY;
    named[found->named.count++] = quota;
    found->named.elements = named;
    return PAWL_OK;
}

static enum pawl_error usage_read(const struct changes *rows, struct bytes namespace_name,
                                  struct event_usage *usage_out)
{
    struct quota_row quota = {.missed_count = 0};
    struct events_row kept;
    const struct bytes name = arena_copy(rows->arena, namespace_name);
    TRY(find_kept_events(rows, namespace_name, &kept));
    const enum pawl_error error =
        changes_get_row(rows, TABLE_QUOTA, name, &schema_quota_row, &quota);
    *usage_out = (struct event_usage){name, kept.count, quota_event_use(&kept),
                                      quota_event_budget(&quota.rule)};
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

enum pawl_error wf_event_usages_find(const struct view *view, struct arena *arena,
                                     struct bytes namespace_name, size_t count_max,
                                     struct list *usages_out)
{
    const struct changes rows = {.view = view, .arena = arena};
    const struct bytes none = {NULL, 0};
    struct event_usage *usages = NULL;
    size_t count = 0, capacity = 0;
    for (struct bytes begin = none; count < (namespace_name.size > 0 ? 1 : count_max); count++) {
        struct row first;
        size_t found = 1;
        if (namespace_name.size == 0)
            TRY(view->scan(view->self, TABLE_EVENT, begin, none, 1, &first, &found));
        if (found == 0)
            break;
        if (!ARENA_RESERVE(arena, &usages, &capacity, count + 1))
            return PAWL_E_NO_MEMORY;
        TRY(usage_read(&rows, namespace_name.size > 0 ? namespace_name : key_namespace(first.key),
                       &usages[count]));
        begin = key_event(arena, usages[count].namespace_name,
                          (struct event_number){UINT64_MAX, UINT32_MAX});
        if (begin.data == NULL)
            return PAWL_E_NO_MEMORY;
    }
    *usages_out = (struct list){usages, count};
    return PAWL_OK;
}

enum pawl_error wf_quotas_find(const struct view *view, struct arena *arena,
                               struct quotas_found *found_out)
{
    struct pages pages = {.view = view, .arena = arena, .table = TABLE_QUOTA};
    struct quotas_found found = {.named = {NULL, 0}};
    size_t capacity = 0;
    do {
        TRY(page_turn(&pages));
        for (size_t i = 0; i < pages.count; i++)
            TRY(quota_add(arena, &pages.rows[i], &found, &capacity));
    } while (pages.count == PAGE);
    if (found.range.namespace_name.size > 0) {
        pages.table = TABLE_INSTANCE;
        TRY(range_count(&pages, &found.range));
        TRY(next_find(&pages, &found.range));
    }
    TRY(wf_event_usages_find(view, arena, bytes_of(NULL, 0), QUOTAS_NAMED_MAX,
                             &found.event_usages));
    *found_out = found;
    return PAWL_OK;
}
