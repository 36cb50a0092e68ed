/* The journal: what happened, in records that nobody changes afterwards. A run's records are a
 * chain from its header backwards.
 *
 * 1. What a decision tells of a run is one record, written when the decision is done with the run.
 * 2. An event says nothing that the event before it has said (is_same).
 * 3. A value that lives as long as the run is named, any other is in the event.
 * 4. A step that is handed out as soon as it is scheduled has one event for both, with the fence
 * and the session of the hand-out. Whoever reads the record sees two.
 */
#include "workflow/run/decision/journal.h"

#include "proto/base/array.h"
#include "proto/messages/peer_messages.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/loop.h"
#include "workflow/run/decision/members.h"
#include "workflow/run/decision/original_task.h"
#include "workflow/run/decision/used_zones.h"

/* What an event takes beside its texts. */
enum { EVENT_BYTES = 64 };

static enum pawl_error record_put(struct decide *decide, const struct journal_record *record)
{
    struct bytes key = key_journal(decide->arena, decide->context->index, decide->record_count++);
    return changes_put_row(&decide->changes, TABLE_JOURNAL, key, &schema_journal_record, record,
                           true);
}

static bool is_same(const struct journal_event *before, const struct journal_event *event)
{
    return event->step != 0 && event->step == before->step && event->attempt == before->attempt &&
           bytes_equal(event->task, before->task) && bytes_equal(event->type, before->type);
}

/* The input never changes, nor does the result of a run that has ended, unless it can go on; and
 * what lasts. */
static bool is_lasting(const struct run *run, const struct journal_event *event)
{
    const uint32_t number = event->value_number;
    const bool is_over = !run_status_is_open(run->row.status) && run->failed.count == 0;
    return number != 0 &&
           (number == run->row.input || event->value.size > VALUE_REPEATED_BYTES_MAX ||
            (number == run->row.result && is_over));
}

/* From the last to the first, since each is compared with the one before it. */
static void events_shorten(const struct run *run)
{
    for (size_t i = run->event_count; i-- > 0;) {
        struct journal_event *event = &run->events[i];
        if (is_lasting(run, event))
            event->value = bytes_of(NULL, 0);
        else
            event->value_number = 0;
        if (i == 0 || !is_same(event - 1, event))
            continue;
        event->is_same = true;
        event->task = event->type = bytes_of(NULL, 0);
        event->step = event->attempt = 0;
    }
}

/* Passes the events to the replica, for its metrics and its feed readers. */
static enum pawl_error record_announce(struct decide *decide, const struct run *run,
                                       struct list events)
{
    struct decision_record *record = arena_room(decide->arena, sizeof *record);
    *record = (struct decision_record){.next = decide->decision->records,
                                       .namespace_name = run->row.namespace_name,
                                       .definition = run->row.definition,
                                       .events = events,
                                       .time_us = decide->context->now_us,
                                       .started_us = run_due_us(&run->row, run->row.started_us),
                                       .queued_us = run->queued_us};
    decide->decision->records = record;
    return PAWL_OK;
}

enum pawl_error wf_journal_write(struct decide *decide, struct run *run)
{
    if (run->event_count == 0)
        return PAWL_OK;
    struct journal_record record = {.run = run->id,
                                    .time_us = decide->context->now_us,
                                    .previous_index = run->row.last_index,
                                    .previous_ordinal = run->row.last_ordinal,
                                    .events = {run->events, run->event_count},
                                    .is_past = run->reliving != NULL,
                                    .has_discarded = run->has_discarded,
                                    .changed_fields = run->changed_fields,
                                    .computed_us = decide->context->now_us - decide->begun_us};
    if (decide->zones.has_any)
        TRY(wf_used_zones_pack(decide, &record.zones));
    run->row.last_index = decide->context->index;
    run->row.last_ordinal = decide->record_count;
    events_shorten(run);
    const size_t written_bytes = decide->changes.bytes;
    TRY(record_put(decide, &record));
    run->row.stored_bytes += decide->changes.bytes - written_bytes;
    run->event_count = run->event_bytes = 0;
    run->has_discarded = false;
    return record.is_past ? PAWL_OK /* it was told when it happened */
                          : record_announce(decide, run, record.events);
}

/* Handed out as soon as it was scheduled. */
static bool is_at_once(const struct run *run, const struct journal_event *event)
{
    if (event->kind != EV_STEP_HANDED_OUT || run->event_count == 0)
        return false;
    const struct journal_event *before = &run->events[run->event_count - 1];
    return before->kind == EV_STEP_SCHEDULED && before->step == event->step &&
           before->fence.index == 0;
}

/* Gives the newest event an original task, unless that would only repeat its task. */
static void original_set(struct run *run, struct bytes original)
{
    struct journal_event *event = &run->events[run->event_count - 1];
    const bool is_recorded = !bytes_equal(original, event->task);
    event->original_task = is_recorded ? original : bytes_of(NULL, 0);
    run->event_bytes += event->original_task.size;
}

enum pawl_error wf_journal(struct decide *decide, struct run *run,
                           const struct journal_event *event)
{
    if (is_at_once(run, event)) {
        struct journal_event *scheduled = &run->events[run->event_count - 1];
        scheduled->fence = event->fence;
        scheduled->session = event->session;
        return PAWL_OK;
    }
    if (event->value.size >= HANDLE_BYTES &&
        !(WF_MUTANT(CHILD_UNHELD) && run->row.parent.depth > 0))
        TRY(wf_members_hold(decide, run, event->value));
    ARENA_RESERVE(decide->arena, &run->events, &run->event_capacity, run->event_count + 1);
    struct journal_event *added = &run->events[run->event_count++];
    *added = *event;
    if (added->original_task.size > 0 && bytes_equal(added->original_task, added->task))
        added->original_task = bytes_of(NULL, 0);
    run->event_bytes += EVENT_BYTES + journal_event_bytes(added);
    if (decide->context->level < LEVEL_WHOLE_EVENTS)
        run->event_bytes -= added->by.size + added->items.size;
    return PAWL_OK;
}

enum pawl_error wf_journal_cluster(struct decide *decide, struct journal_event *event)
{
    struct journal_record record = {.time_us = decide->context->now_us, .events = {event, 1}};
    return record_put(decide, &record);
}

/* Completes the newest event. `undo` is the compensation that it is about, or NULL. */
static enum pawl_error original_add(struct decide *decide, struct run *run,
                                    const struct journal_event *event, const struct undo_row *undo)
{
    struct bytes original = {NULL, 0};
    if (run->row.past_versions.count == 0 || event->original_task.size > 0)
        return PAWL_OK;

    if (undo != NULL)
        original = undo->name.pointer.size > 0 ? undo->name.pointer : undo->pointer;
    else if (run->row.names != 0)
        TRY(wf_original_task_find(decide, run, event->task, &original));
    original_set(run, original);
    return PAWL_OK;
}

enum pawl_error wf_journal_at(struct decide *decide, struct run *run, const struct token *token,
                              const struct journal_event *event)
{
    struct undo_row undo;
    enum pawl_error error = PAWL_E_NOT_FOUND;
    TRY(wf_journal(decide, run, event));
    if (token->row.undoing.undo != 0)
        error = changes_get_row(&decide->changes, TABLE_COMPENSATION,
                                key_run_number(decide->arena, run->id, token->row.undoing.undo),
                                &schema_undo_row, &undo);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);

    /* A compensation keeps the path of its capture, but its skip has the current path. */
    const bool is_at_undo = error == PAWL_OK && bytes_equal(undo.pointer, event->task);
    const bool skips_undo = error == PAWL_OK && event->kind == EV_STEP_SKIPPED;
    TRY(original_add(decide, run, event, is_at_undo || skips_undo ? &undo : NULL));

    struct bytes *items = &run->events[run->event_count - 1].items;
    const size_t counted_bytes = items->size;
    if (is_at_undo)
        *items = undo.items;
    else
        TRY(wf_loop_indices(decide, run, token, items));
    if (decide->context->level >= LEVEL_WHOLE_EVENTS)
        run->event_bytes = run->event_bytes - counted_bytes + items->size;
    return PAWL_OK;
}

enum pawl_error wf_journal_task(struct decide *decide, struct run *run, const struct token *token,
                                enum event_kind kind, const struct task *task, struct bytes detail)
{
    struct journal_event event = {.kind = (uint8_t)kind, .task = task->pointer, .detail = detail};
    return wf_journal_at(decide, run, token, &event);
}
