#include "workflow/run/repair/parked.h"

#include "workflow/run/decision/members.h"
#include "workflow/run/decision/timer_rows.h"

enum { RESTORED_MAX = 256 }; /* by one decision */

enum pawl_error wf_timer_park(struct decide *decide, struct run *run)
{
    struct timer_row parked = {.kind = TIMER_PARKED,
                               .row = arena_copy(decide->arena, decide->command->timer_key)};
    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_TIMER, parked.row, &parked.after);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);

    /* An admission serves many runs. When it fires again, it passes over this one. */
    struct timer_row original;
    TRY(codec_decode(&schema_timer_row, parked.after, decide->arena, &original, NULL));
    if (original.kind == TIMER_ADMISSION)
        return PAWL_OK;

    TRY(wf_timer_row_put(decide, TIMER_PARKED_US, run->id, ++run->row.timer_last, &parked));
    return changes_delete(&decide->changes, TABLE_TIMER, parked.row);
}

/* Returns true if the timer asks a child of the run to do work. */
static bool is_work_for_child(const struct run *run, const struct timer_row *timer)
{
    const struct errand *errand = &timer->errand;
    return timer->kind == TIMER_ERRAND && id128_equal(errand->parent.run, run->id) &&
           (errand->kind == ERRAND_START || errand->kind == ERRAND_UNDO ||
            errand->kind == ERRAND_RETRY);
}

static enum pawl_error timer_restore(struct decide *decide, const struct run *run, struct bytes key)
{
    struct timer_row parked, original;
    TRY(changes_get_row(&decide->changes, TABLE_TIMER, key, &schema_timer_row, &parked));
    TRY(codec_decode(&schema_timer_row, parked.after, decide->arena, &original, NULL));
    TRY(changes_delete(&decide->changes, TABLE_TIMER, key));
    if ((run->is_terminated || run->row.status == RUN_TERMINATED) &&
        is_work_for_child(run, &original))
        return wf_members_unpin(decide, errand_payload(&original.errand));
    return changes_put_row(&decide->changes, TABLE_TIMER, arena_copy(decide->arena, parked.row),
                           &schema_timer_row, &original, false);
}

enum pawl_error wf_parked_restore(struct decide *decide, struct run *run)
{
    const struct view *view = decide->changes.view;
    const struct bytes begin = key_timer(decide->arena, TIMER_PARKED_US, run->id, 0);
    const struct bytes end = key_timer(decide->arena, TIMER_PARKED_US, run->id, UINT32_MAX);
    struct row *rows = arena_array(decide->arena, RESTORED_MAX + 1, sizeof *rows);
    size_t count;
    uint32_t number;
    TRY(view->scan(view->self, TABLE_TIMER, begin, end, RESTORED_MAX + 1, rows, &count));
    for (size_t i = 0; i < count; i++) {
        if (i == RESTORED_MAX || decide->changes.bytes >= DECISION_BYTES_MAX / 4)
            return wf_timer_set(decide, run, TIMER_PARKED, decide->context->now_us, &number);
        TRY(timer_restore(decide, run, arena_copy(decide->arena, rows[i].key)));
    }
    return PAWL_OK;
}

enum pawl_error wf_parked_continue(struct decide *decide, struct id128 id)
{
    struct run run = {.id = id, .is_terminated = true}; /* stays so if the run was deleted */
    const enum pawl_error error = wf_run_load(decide, id, &run);
    if (error == PAWL_E_NOT_FOUND)
        return wf_parked_restore(decide, &run);
    TRY(error);
    if (run.row.is_quarantined) /* again: the next lift restores the rest */
        return PAWL_OK;
    TRY(wf_parked_restore(decide, &run));
    return wf_header_put(decide, id, &run.row, false);
}
