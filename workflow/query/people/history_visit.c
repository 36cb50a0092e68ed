#include "workflow/query/people/history_visit.h"

#include "proto/memory/arena_try.h"

enum { RECORDS_MAX = 5000 };

static enum pawl_error records_visit(struct query *query, const struct query_run *run,
                                     struct arena *scratch, struct history_visit *visit)
{
    const struct changes rows = {.view = query->rows.view, .arena = scratch};
    uint64_t index = run->row.last_index;
    uint32_t ordinal = run->row.last_ordinal;
    for (int i = 0; index != 0 && i < RECORDS_MAX && query->arena->used < ARENA_BYTES_MAX / 2;
         i++) {
        struct journal_record record;
        struct bytes row;
        arena_reset(scratch);
        const enum pawl_error error =
            changes_get(&rows, TABLE_JOURNAL, key_journal(scratch, index, ordinal), &row);
        if (error == PAWL_E_NOT_FOUND) /* retention has deleted the rest */
            break;
        TRY(error);
        TRY(journal_record_read(row, scratch, &record));

        visit->bytes += row.size;
        TRY(visit->visit(query, &record, visit));
        if (visit->is_done)
            return PAWL_OK;
        index = record.previous_index;
        ordinal = record.previous_ordinal;
    }

    visit->is_truncated = index != 0;
    return PAWL_OK;
}

enum pawl_error history_visit_run(struct query *query, const struct query_run *run,
                                  struct history_visit *visit)
{
    struct arena scratch = {.limit = 0};
    ARENA_SCOPED(&scratch);
    return records_visit(query, run, &scratch, visit);
}
