/* What the answers to reads are made of. */
#include "workflow/query/scan/answer.h"

#include "proto/value/value_merge.h"
#include "workflow/rows/values/patch.h"
#include "workflow/time/time.h"

void query_head_pack(struct buffer *out, const struct query_run *run)
{
    pack_pair_string(out, "namespace", run->row.namespace_name);
    pack_pair_string(out, "workflowId", run->row.workflow_id);
    pack_pair_id(out, "run", run->id);
    pack_pair_string(out, "definition", run->row.definition);
    pack_pair_string(out, "version", run->row.version);
    pack_text(out, "status");
    pack_text(out, query_status(&run->row));
    pack_text(out, "startedAt");
    time_pack(run->row.started_us, out);
    pack_text(out, "endedAt");
    if (run->row.ended_us != 0)
        time_pack(run->row.ended_us, out);
    else
        pack_null(out);
}

enum pawl_error query_attributes_pack(struct query *query, const struct query_run *run)
{
    struct bytes start = {NULL, 0};
    if (!query_has_attributes(run))
        return PAWL_OK;
    if (run->row.has_attributes)
        TRY(changes_get(&query->rows, TABLE_ATTRIBUTES, key_run(query->arena, run->id), &start));
    pack_text(query->scratch, "attributes");
    (void)value_map_merge(start, run->row.changed_attributes, false, query->scratch);
    return PAWL_OK;
}

enum pawl_error query_answer_take(struct query *query, size_t begin, struct bytes *answer_out)
{
    if (query->scratch->is_failed)
        return PAWL_E_NO_MEMORY;
    struct bytes packed = bytes_of(query->scratch->data + begin, query->scratch->size - begin);
    struct bytes answer = arena_copy(query->arena, packed);
    query->scratch->size = begin;
    if (answer.data == NULL)
        return PAWL_E_NO_MEMORY;
    *answer_out = answer;
    return PAWL_OK;
}

enum pawl_error query_count(struct query *query, enum row_table table, struct bytes prefix,
                            uint32_t max, uint32_t *count_out)
{
    enum { SCAN_ROWS = 128 };
    const struct view *view = query->rows.view;
    const struct bytes end = key_end(query->arena, prefix);
    struct bytes begin = prefix;
    struct row rows[SCAN_ROWS];
    size_t count = SCAN_ROWS;
    *count_out = 0;
    while (end.data != NULL && begin.data != NULL && count == SCAN_ROWS && *count_out < max) {
        TRY(view->scan(view->self, table, begin, end, SCAN_ROWS, rows, &count));
        *count_out += (uint32_t)count;
        if (count > 0)
            begin = arena_next(query->arena, rows[count - 1].key);
    }
    return end.data != NULL && begin.data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error query_value(struct query *query, struct id128 run, const struct list *values,
                            uint32_t number, struct bytes *value_out)
{
    if (number == 0) {
        *value_out = value_null;
        return PAWL_OK;
    }
    return stored_value_find(&query->rows, run, values, number, VALUE_COPIED, value_out);
}

bool query_number_take(struct bytes *text, uint64_t most, uint64_t *number_out)
{
    uint64_t number = 0;
    size_t digits = 0;
    while (digits < text->size && text->data[digits] >= '0' && text->data[digits] <= '9') {
        const uint64_t digit = text->data[digits++] - (uint64_t)'0';
        if (number > (most - digit) / 10)
            return false;
        number = number * 10 + digit;
    }
    const size_t taken = digits < text->size && text->data[digits] == '-' ? digits + 1 : digits;
    *text = bytes_of(text->data + taken, text->size - taken);
    *number_out = number;
    return digits > 0;
}

enum pawl_error query_namespace_next(const struct view *view, struct arena *arena,
                                     enum row_table table, struct bytes *name)
{
    const struct bytes none = {NULL, 0};
    struct bytes begin = none;
    struct row row;
    size_t count;
    if (name->size > 0) {
        begin = key_end(arena, key_name(arena, *name, none));
        if (begin.data == NULL)
            return PAWL_E_NO_MEMORY;
    }
    TRY(view->scan(view->self, table, begin, none, 1, &row, &count));
    *name = count > 0 ? arena_copy(arena, key_namespace(row.key)) : none;
    return count > 0 && name->data == NULL ? PAWL_E_NO_MEMORY : PAWL_OK;
}
