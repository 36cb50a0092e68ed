#include "workflow/run/throttle/revoked.h"

#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/run.h"
#include "workflow/run/slots/kept.h"
#include "workflow/run/state/retention.h"
#include "workflow/run/state/visit.h"
#include "workflow/run/storage/unknown.h"
#include "workflow/run/throttle/id_queue.h"
#include "workflow/run/throttle/verdict.h"

static const struct field revoked_fields[] = {
    FIELD(struct revoked_row, run, 1, FIELD_ID),
    FIELD(struct revoked_row, due_us, 2, FIELD_U64),
    FIELD(struct revoked_row, timer, 3, FIELD_U32),
    FIELD(struct revoked_row, gate_type, 4, FIELD_BINARY),
    FIELD(struct revoked_row, gate_key, 5, FIELD_STRING),
    FIELD(struct revoked_row, task, 6, FIELD_STRING),
    FIELD(struct revoked_row, type, 7, FIELD_STRING),
    FIELD(struct revoked_row, key, 8, FIELD_STRING),
};
const struct schema schema_revoked_row = SCHEMA("revoked-row", struct revoked_row, revoked_fields);

enum pawl_error wf_revoked_keep(struct decide *decide, struct run *run, struct step_row *step,
                                bool is_write)
{
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    struct revoked_row row = {.run = run->id,
                              .due_us = decide->context->now_us + REVOKED_US_MAX,
                              .timer = ++run->row.timer_last};
    if (step->queued.size > 0) {
        struct queued queued;
        TRY(wf_queued_read(decide, step, &queued));
        row.gate_type = step_type_name(run->row.namespace_name, step->type, room);
        row.gate_key = queued.key;
    }
    if (is_write) {
        row.task = step->pointer;
        row.type = step->type;
        TRY(wf_idempotency_key(decide->arena, run->id, step, &row.key));
    }

    const struct timer_row timer = {.kind = TIMER_REVOKED,
                                    .row = key_handout(decide->arena, step->session, &step->fence)};
    TRY(wf_timer_row_put(decide, row.due_us, run->id, row.timer, &timer));
    TRY(changes_put_row(&decide->changes, TABLE_TURN,
                        kept_key(decide->arena, KEPT_BY_STEP, timer.row), &schema_revoked_row, &row,
                        true));

    TRY(wf_verdict_revoke(decide, run, step));
    return wf_places_keep(decide, run);
}

enum pawl_error wf_places_release(struct decide *decide, struct id128 run)
{
    while (!id128_is_none(run)) {
        struct id128 waiter;
        TRY(wf_kept_run_release(decide, run, &run, &waiter));
        if (!id128_is_none(waiter))
            TRY(wf_id_queue_wake(decide, waiter));
    }
    return PAWL_OK;
}

/* ---- a handler that does not stop ---- */

/* Finds whether the run or an ancestor has had a slot, or a queued start has waited for one. */
static enum pawl_error place_find(struct decide *decide, struct id128 run, bool *has_place)
{
    while (!*has_place && !id128_is_none(run)) {
        struct kept_run kept;
        struct kept_id id;
        TRY(wf_kept_run_get(&decide->changes, run, &kept));
        TRY(wf_kept_id_get(&decide->changes, kept.namespace_name, kept.workflow_id, &id));
        *has_place = kept.is_limited || !id128_is_none(id.waiter);
        run = kept.parent;
    }
    return PAWL_OK;
}

/* The revocation has usually listed the step already, but perhaps as a note. */
static enum pawl_error write_list(struct decide *decide, const struct revoked_row *row,
                                  bool has_place)
{
    struct run run;
    const enum pawl_error error = wf_run_load_header(decide, row->run, &run);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    TRY(place_find(decide, row->run, &has_place));
    if (!has_place && id128_is_none(run.row.behind))
        return PAWL_OK;

    struct unknown_step entry = {.task = row->task, .type = row->type, .key = row->key};
    struct unknown_step *listed;
    TRY(wf_unknown_find(decide, &run, row->key, &listed));
    if (listed != nullptr) { /* a late report can still answer it */
        entry.sole_attempt = listed->sole_attempt;
        entry.is_undeclared = listed->is_undeclared;
    }
    TRY(wf_unknown_add(decide, &run, &entry));
    TRY(wf_unknowns_store(decide, &run));
    TRY(wf_expiry_renew(decide, run.id, &run.row));
    return wf_header_put(decide, run.id, &run.row, false);
}

static enum pawl_error revoked_end(struct decide *decide, struct bytes assignment, bool is_overdue)
{
    const struct bytes key = kept_key(decide->arena, KEPT_BY_STEP, assignment);
    struct revoked_row row;
    const enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_TURN, key, &schema_revoked_row, &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    TRY(changes_delete(&decide->changes, TABLE_TURN, key));
    if (!is_overdue)
        TRY(changes_delete(&decide->changes, TABLE_TIMER,
                           key_timer(decide->arena, row.due_us, row.run, row.timer)));

    bool has_place = false;
    if (row.gate_type.size > 0)
        TRY(wf_verdict_release(decide, row.gate_type, row.gate_key, &has_place));
    if (is_overdue && row.key.size > 0)
        TRY(write_list(decide, &row, has_place));
    return wf_places_release(decide, row.run);
}

enum pawl_error wf_revoked_release(struct decide *decide, struct bytes assignment)
{
    return revoked_end(decide, assignment, false);
}

enum pawl_error wf_revoked_expire(struct decide *decide, struct bytes assignment)
{
    return revoked_end(decide, assignment, true);
}
