#include "workflow/rows/listings/listings.h"

static const struct field undo_page_fields[] = {
    FIELD(struct undo_page, numbers.min, 1, FIELD_U32),
    FIELD(struct undo_page, numbers.max, 2, FIELD_U32),
    FIELD(struct undo_page, count, 3, FIELD_U32),
    FIELD(struct undo_page, inherited_count, 4, FIELD_U32),
    FIELD(struct undo_page, tasks.min, 5, FIELD_U32),
    FIELD(struct undo_page, tasks.max, 6, FIELD_U32),
    FIELD(struct undo_page, unmarked_tasks.min, 7, FIELD_U32),
    FIELD(struct undo_page, unmarked_tasks.max, 8, FIELD_U32),
    FIELD(struct undo_page, items.min, 9, FIELD_BINARY),
    FIELD(struct undo_page, items.max, 10, FIELD_BINARY),
    FIELD(struct undo_page, visits.min, 11, FIELD_STRING),
    FIELD(struct undo_page, visits.max, 12, FIELD_STRING),
    FIELD(struct undo_page, children.min, 13, FIELD_STRING),
    FIELD(struct undo_page, children.max, 14, FIELD_STRING),
};
const struct schema schema_undo_page = SCHEMA("undo-page", struct undo_page, undo_page_fields);

static const struct field queue_fields[] = {
    FIELD(struct backlog_queue, type, 1, FIELD_STRING),
    FIELD(struct backlog_queue, is_starting, 2, FIELD_BOOL),
    FIELD(struct backlog_queue, count, 3, FIELD_U32),
    FIELD(struct backlog_queue, bytes, 4, FIELD_U64),
    FIELD(struct backlog_queue, head, 5, FIELD_U32),
    FIELD(struct backlog_queue, head_index, 6, FIELD_U64),
    FIELD(struct backlog_queue, id, 7, FIELD_ID),
};
static const struct schema schema_queue =
    SCHEMA("backlog-queue", struct backlog_queue, queue_fields);

static const struct field backlog_fields[] = {
    FIELD(struct backlog, queues, 1, FIELD_MESSAGE, .is_list = true, .schema = &schema_queue),
    FIELD(struct backlog, last, 2, FIELD_U32),
    FIELD(struct backlog, inherited_index, 3, FIELD_U64),
    FIELD(struct backlog, is_initial, 4, FIELD_BOOL),
    FIELD(struct backlog, listeners_sum, 5, FIELD_U64),
    FIELD(struct backlog, declined, 6, FIELD_U32),
};
const struct schema schema_backlog = SCHEMA("backlog", struct backlog, backlog_fields);
