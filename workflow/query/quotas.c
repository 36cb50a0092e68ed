/* What namespaces may use, and what they do. */
#include "workflow/query/scan/answer.h"
#include "workflow/query/usage/census.h"
#include "workflow/rows/find.h"

/* Every namespace has an event budget, with or without a quota. */
static enum pawl_error event_usages_pack(struct query *query, struct bytes namespace_name,
                                         bool *are_more)
{
    struct buffer *out = query->scratch;
    struct list found;
    TRY(wf_event_usages_find(query->rows.view, query->arena, namespace_name, QUOTAS_NAMED_MAX + 1,
                             &found));
    const struct event_usage *usages = found.elements;
    *are_more |= found.count > QUOTAS_NAMED_MAX;
    found.count -= found.count > QUOTAS_NAMED_MAX;
    pack_text(out, "events");
    pack_array(out, (uint32_t)found.count);
    for (size_t i = 0; i < found.count; i++) {
        pack_map(out, 4);
        pack_pair_string(out, "namespace", usages[i].namespace_name);
        pack_pair_unsigned(out, "count", usages[i].count);
        pack_pair_unsigned(out, "usedBytes", usages[i].used_bytes);
        pack_pair_unsigned(out, "budgetBytes", usages[i].budget_bytes);
    }
    return PAWL_OK;
}

enum pawl_error query_quotas(struct query *query, struct bytes namespace_name,
                             struct bytes *answer_out)
{
    const struct view *view = query->rows.view;
    const bool is_one = namespace_name.size > 0;
    const struct bytes end = is_one ? arena_next(query->arena, namespace_name) : namespace_name;
    struct row *rows = arena_array(query->arena, QUOTAS_NAMED_MAX + 1, sizeof *rows);
    struct buffer *out = query->scratch;
    const size_t begin = out->size;
    size_t count;
    TRY(view->scan(view->self, TABLE_QUOTA, namespace_name, end, QUOTAS_NAMED_MAX + 1, rows,
                   &count));
    bool are_more = count > QUOTAS_NAMED_MAX;
    count -= are_more;
    pack_map(out, 3);
    pack_text(out, "quotas");
    pack_array(out, (uint32_t)count);
    for (size_t i = 0; i < count; i++) {
        struct quota_row row;
        struct events_row kept;
        TRY(codec_decode(&schema_quota_row, rows[i].value, query->arena, &row, query->diag));
        TRY(find_kept_events(&query->rows, rows[i].key, &kept));
        quota_pack(out, rows[i].key, &row, &kept);
    }
    TRY(event_usages_pack(query, namespace_name, &are_more));
    pack_text(out, "areMore");
    pack_bool(out, are_more);
    return query_answer_take(query, begin, answer_out);
}
