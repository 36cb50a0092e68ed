#include "workflow/rows/overflow/backlog.h"

static const struct field waiting_signal_fields[] = {
    FIELD(struct waiting_signal, position, 1, FIELD_U32),
    FIELD(struct waiting_signal, index, 2, FIELD_U64),
    FIELD(struct waiting_signal, at_us, 3, FIELD_U64),
    FIELD(struct waiting_signal, event, 4, FIELD_BINARY),
    FIELD(struct waiting_signal, by, 5, FIELD_STRING),
    FIELD(struct waiting_signal, session, 6, FIELD_ID),
    FIELD(struct waiting_signal, digest, 7, FIELD_ID),
    FIELD(struct waiting_signal, sender.name, 8, FIELD_STRING),
    FIELD(struct waiting_signal, sender.subject, 9, FIELD_BINARY),
};
const struct schema schema_waiting_signal =
    SCHEMA("waiting-signal", struct waiting_signal, waiting_signal_fields);

uint32_t run_signal_count(const struct run_row *row)
{
    const struct backlog *backlog = run_backlog(row);
    uint32_t count = (uint32_t)row->arrivals.count;
    for (size_t i = 0; backlog != nullptr && i < backlog->queues.count; i++)
        count += ((const struct backlog_queue *)backlog->queues.elements)[i].count;
    return count;
}

enum pawl_error backlog_scan(const struct changes *rows, const struct backlog_queue *queue,
                             uint32_t from, size_t count_max, struct row *rows_out,
                             size_t *count_out)
{
    const struct bytes begin = key_waiting_signal(rows->arena, queue, from);
    const struct bytes end = key_waiting_signal(rows->arena, queue, UINT32_MAX);
    if (begin.data == nullptr || end.data == nullptr)
        return PAWL_E_NO_MEMORY;
    return rows->view->scan(rows->view->self, TABLE_TAKEN, begin, end, count_max, rows_out,
                            count_out);
}
