#include "workflow/rows/past.h"

static const struct field past_fields[] = {
    FIELD(struct past, run, 1, FIELD_ID),
    FIELD(struct past, task, 2, FIELD_STRING),
    FIELD(struct past, records, 3, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_journal_record),
    FIELD(struct past, attributes, 4, FIELD_BINARY),
    FIELD(struct past, undone, 5, FIELD_STRING, .is_list = true),
    FIELD(struct past, last_index, 6, FIELD_U64),
    FIELD(struct past, last_ordinal, 7, FIELD_U32),
    FIELD(struct past, signals, 8, FIELD_MESSAGE, .schema = &schema_journal_record),
    FIELD(struct past, keeper, 9, FIELD_ID),
    FIELD(struct past, origin, 10, FIELD_BINARY),
};
const struct schema schema_past = SCHEMA("past", struct past, past_fields);

bool event_is_from_outside(const struct journal_event *event)
{
    return event->kind == EV_WORKFLOW_STARTED || event->kind == EV_STEP_HANDED_OUT ||
           event->kind == EV_WORKFLOW_DEQUEUED || event->kind == EV_STEP_COMPLETED ||
           event->kind == EV_STEP_FAILED || event->kind == EV_STEP_RETURNED ||
           event->kind == EV_STEP_HANDED_OVER || event->kind == EV_STEP_DETACHED ||
           event->kind == EV_LEASE_LOST || event->kind == EV_TIMER_FIRED ||
           event->kind == EV_CONTROLLED || event->kind == EV_EVENT_RECEIVED ||
           event->kind == EV_EVENT_TAKEN || event->kind == EV_CHILD_STOPPED;
}
