/* Which definitions begin by themselves, and when next. */
#include "workflow/definition/clauses/task.h"
#include "workflow/query/scan/answer.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/events/schedule_rows.h"

enum { SCHEDULES_MAX = 1000 };

static enum pawl_error schedule_pack(struct query *query, const struct row *stored)
{
    const uint8_t *end = memchr(stored->key.data, 0, stored->key.size);
    const struct definition *definition;
    struct schedule_row row;
    if (end == NULL)
        return PAWL_E_CORRUPT;
    const size_t size = (size_t)(end - stored->key.data);
    const struct schedule_place place = {bytes_of(stored->key.data, size),
                                         bytes_of(end + 1, stored->key.size - size - 1)};
    TRY(codec_decode(&schema_schedule_row, stored->value, query->arena, &row, query->diag));
    const struct run_row run = {
        .namespace_name = place.namespace_name, .definition = place.name, .version = row.version};
    TRY(wf_definition_get(query->engine, &query->rows, &run, &definition, query->diag));
    if (definition->schedule == NULL)
        return PAWL_E_CORRUPT;
    wf_schedule_pack(query->scratch, &place, &row, definition->schedule, 0);
    return PAWL_OK;
}

enum pawl_error query_schedules(struct query *query, struct bytes namespace_name,
                                struct bytes *answer_out)
{
    const struct view *view = query->rows.view;
    struct row *rows = arena_array(query->arena, SCHEDULES_MAX, sizeof *rows);
    struct bytes begin = {NULL, 0}, end = {NULL, 0};
    size_t count;
    if (namespace_name.size > 0) {
        begin = key_name(query->arena, namespace_name, bytes_of("", 0));
        end = key_end(query->arena, begin);
    }
    if (rows == NULL || (namespace_name.size > 0 && (begin.data == NULL || end.data == NULL)))
        return PAWL_E_NO_MEMORY;
    TRY(view->scan(view->self, TABLE_SCHEDULE, begin, end, SCHEDULES_MAX, rows, &count));
    const size_t place = query->scratch->size;
    pack_map(query->scratch, 2);
    pack_text(query->scratch, "schedules");
    pack_array(query->scratch, (uint32_t)count);
    for (size_t i = 0; i < count; i++)
        TRY(schedule_pack(query, &rows[i]));
    pack_text(query->scratch, "areMore");
    pack_bool(query->scratch, count == SCHEDULES_MAX);
    return query_answer_take(query, place, answer_out);
}
