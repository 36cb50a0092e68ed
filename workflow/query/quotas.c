/* What namespaces may use, and what they do. */
#include "workflow/query/scan/answer.h"
#include "workflow/query/scan/census.h"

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
    if (rows == NULL || (is_one && end.data == NULL))
        return PAWL_E_NO_MEMORY;
    TRY(view->scan(view->self, TABLE_QUOTA, namespace_name, end, QUOTAS_NAMED_MAX + 1, rows,
                   &count));
    const bool are_more = count > QUOTAS_NAMED_MAX;
    count -= are_more;
    pack_map(out, 2);
    pack_text(out, "quotas");
    pack_array(out, (uint32_t)count);
    for (size_t i = 0; i < count; i++) {
        struct quota_row row;
        TRY(codec_decode(&schema_quota_row, rows[i].value, query->arena, &row, query->diag));
        quota_pack(out, rows[i].key, &row);
    }
    pack_text(out, "areMore");
    pack_bool(out, are_more);
    return query_answer_take(query, begin, answer_out);
}
