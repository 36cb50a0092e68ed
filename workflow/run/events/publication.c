#include "workflow/run/events/publication.h"

#include "workflow/rows/find.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/starter.h"
#include "workflow/run/events/event.h"
#include "workflow/run/events/event_ids.h"
#include "workflow/run/events/expiry_timers.h"
#include "workflow/run/events/topics.h"

/* A client's event is indexed at its topics immediately, unless an earlier event still waits for
 * that. A task's event is indexed by a timer: scans do not see what its decision has written. */
static enum pawl_error event_store(struct decide *decide, const struct publication *publication,
                                   struct pawl_diag *diag)
{
    const struct bytes namespace_name = publication->namespace_name;
    const struct bytes id_key = wf_event_id_key(decide, namespace_name, publication->event);
    const uint64_t now_us = decide->context->now_us;
    const struct event_row row = {publication->event,
                                  wf_starter_to_keep(decide, publication->starter)};
    struct event_id_row id = {.bytes = (uint32_t)row.event.size,
                              .request = publication->request,
                              .until_us =
                                  now_us + (publication->ttl_us > 0 ? publication->ttl_us : 1)};
    struct event_number waiting = {0, 0};
    struct events_row kept;
    TRY(find_kept_events(&decide->changes, namespace_name, &kept));
    TRY(wf_event_budget_charge(decide, namespace_name, publication->publisher, row.event.size,
                               &kept, diag));
    if (publication->publisher == PUBLISHER_CLIENT)
        TRY(wf_event_next(decide, namespace_name, &waiting));
    id.number = wf_event_number(decide);
    if (waiting.index == UINT64_MAX) {
        kept.next = (struct event_number){id.number.index, id.number.ordinal + 1};
        TRY(wf_event_index(decide, id_key, row.event, &id));
    } else {
        TRY(wf_timer_row_put(decide, now_us, wf_event_owner(id.number, 0), REQUEST_TIMER_NUMBER,
                             &(struct timer_row){.kind = TIMER_EVENT, .row = id_key}));
    }
    TRY(wf_expiry_timer_set(decide, id_key, &id, row.event, &kept));
    TRY(changes_put_row(&decide->changes, TABLE_EVENT, key_events(decide->arena, namespace_name),
                        &schema_events_row, &kept, false));
    TRY(changes_put_row(&decide->changes, TABLE_EVENT,
                        key_event(decide->arena, namespace_name, id.number), &schema_event_row,
                        &row, true));
    return changes_put_row(&decide->changes, TABLE_EVENT_ID, id_key, &schema_event_id_row, &id,
                           true);
}

enum pawl_error wf_event_publish(struct decide *decide, const struct publication *publication,
                                 bool *is_known_out, struct pawl_diag *diag)
{
    struct event_id_row id;
    struct bytes key;
    const enum pawl_error error = wf_event_id_find(&decide->changes, publication->namespace_name,
                                                   publication->event, &key, &id);
    *is_known_out = error == PAWL_OK;
    if (error == PAWL_E_NOT_FOUND)
        return event_store(decide, publication, diag);
    if (error == PAWL_E_NOT_LOADED) { /* the event is probably new: load its topics with its ID */
        const struct heavy heavy = decide->heavy;
        const enum pawl_error ignored = event_store(decide, publication, diag);
        (void)ignored;
        decide->heavy = heavy;
    }
    return error;
}
