#include "workflow/rows/state.h"

static const char *const event_names[EV_COUNT] = {
    [EV_WORKFLOW_STARTED] = "workflow-started",
    [EV_WORKFLOW_COMPLETED] = "workflow-completed",
    [EV_WORKFLOW_FAULTED] = "workflow-faulted",
    [EV_WORKFLOW_TERMINATED] = "workflow-terminated",
    [EV_WORKFLOW_PAUSED] = "workflow-paused",
    [EV_WORKFLOW_QUEUED] = "workflow-queued",
    [EV_WORKFLOW_DEQUEUED] = "workflow-dequeued",
    [EV_TASK_COMPLETED] = "task-completed",
    [EV_TASK_SKIPPED] = "task-skipped",
    [EV_TASK_FAULTED] = "task-faulted",
    [EV_FAULT_CAUGHT] = "fault-caught",
    [EV_STEP_SCHEDULED] = "step-scheduled",
    [EV_STEP_HANDED_OUT] = "step-handed-out",
    [EV_STEP_COMPLETED] = "step-completed",
    [EV_STEP_FAILED] = "step-failed",
    [EV_STEP_ABANDONED] = "step-abandoned",
    [EV_LEASE_LOST] = "lease-lost",
    [EV_REPORT_REJECTED] = "report-rejected",
    [EV_WAIT_STARTED] = "wait-started",
    [EV_TIMER_FIRED] = "timer-fired",
    [EV_RETRY_SCHEDULED] = "retry-scheduled",
    [EV_DECISION_CONTINUED] = "decision-continued",
    [EV_COMPENSATION_CAPTURED] = "compensation-captured",
    [EV_COMPENSATION_STARTED] = "compensation-started",
    [EV_COMPENSATION_COMPLETED] = "compensation-completed",
    [EV_UNDO_COMPLETED] = "undo-completed",
    [EV_UNDO_FAILED] = "undo-failed",
    [EV_INCIDENT_RAISED] = "incident-raised",
    [EV_DEFINITION_DEPLOYED] = "definition-deployed",
    [EV_CLOCK_JUMPED] = "clock-jumped",
    [EV_STEP_RETURNED] = "step-returned",
    [EV_STEP_HANDED_OVER] = "step-handed-over",
    [EV_STEP_DETACHED] = "step-detached",
    [EV_HUMAN_TASK_OPENED] = "human-task-opened",
    [EV_HUMAN_TASK_CLAIMED] = "human-task-claimed",
    [EV_HUMAN_TASK_RELEASED] = "human-task-released",
    [EV_HUMAN_TASK_REASSIGNED] = "human-task-reassigned",
    [EV_CONTROLLED] = "asked-for",
    [EV_WORKFLOW_CANCELLED] = "workflow-cancelled",
    [EV_WORKFLOW_RESUMED] = "workflow-resumed",
    [EV_STEP_SKIPPED] = "step-skipped",
    [EV_INCIDENT_RESOLVED] = "incident-resolved",
    [EV_LISTEN_STARTED] = "listen-started",
    [EV_EVENT_RECEIVED] = "event-received",
    [EV_EVENT_TAKEN] = "event-taken",
    [EV_EVENT_DROPPED] = "event-dropped",
    [EV_EVENT_EMITTED] = "event-emitted",
    [EV_START_REFUSED] = "start-refused",
    [EV_REPLY_SENT] = "reply-sent",
    [EV_EVENT_FORWARDED] = "event-forwarded",
    [EV_DRAIN_STARTED] = "drain-started",
    [EV_TURN_ACCEPTED] = "turn-accepted",
    [EV_SIGNAL_REJECTED] = "signal-rejected",
    [EV_CHILD_STOPPED] = "child-stopped",
    [EV_CONTINUATION_DROPPED] = "continuation-dropped",
};

const char *event_name(uint8_t kind)
{
    const char *name = kind < EV_COUNT ? event_names[kind] : NULL;
    return name != NULL ? name : "unknown";
}

/* What the events share is filled in, and the hand-out of a step that was handed out as soon as it
 * was scheduled is an event again. */
static enum pawl_error events_unfold(struct arena *arena, struct list *list)
{
    const struct journal_event *folded = list->elements;
    struct journal_event *events = arena_array(arena, list->count * 2, sizeof *events);
    size_t count = 0;
    if (events == NULL && list->count > 0)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < list->count; i++) {
        struct journal_event event = folded[i];
        if (event.is_same && count > 0) {
            event.task = events[count - 1].task;
            event.type = events[count - 1].type;
            event.step = events[count - 1].step;
            event.attempt = events[count - 1].attempt;
        }
        events[count++] = event;
        if (event.kind != EV_STEP_SCHEDULED || event.fence.index == 0)
            continue;
        events[count - 1].fence = (struct msg_fence){.index = 0};
        events[count - 1].session = (struct id128){.byte = {0}};
        event.kind = EV_STEP_HANDED_OUT;
        event.detail = event.value = event.warning = bytes_of(NULL, 0);
        event.value_number = 0;
        events[count++] = event;
    }
    *list = (struct list){events, count};
    return PAWL_OK;
}

/* `bytes` may be NULL. */
static enum pawl_error bytes_own(struct bytes *bytes, struct arena *arena)
{
    if (bytes == NULL || bytes->size == 0)
        return PAWL_OK;
    *bytes = arena_copy(arena, *bytes);
    return bytes->size > 0 ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error journal_event_own(struct journal_event *event, struct arena *arena)
{
#define EVENT_FIELD(member, ...)                                                                   \
    TRY(bytes_own(_Generic(event->member, struct bytes: &event->member, default: NULL), arena));
#include "workflow/rows/event_fields.def"
    return PAWL_OK;
}

enum pawl_error journal_record_read(struct bytes value, struct arena *arena,
                                    struct journal_record *record_out)
{
    struct journal_record record;
    enum pawl_error error = codec_decode(&schema_journal_record, value, arena, &record, NULL);
    if (error != PAWL_OK)
        return error == PAWL_E_NO_MEMORY ? error : PAWL_E_CORRUPT;
    TRY(events_unfold(arena, &record.events));
    *record_out = record;
    return PAWL_OK;
}
