#include "workflow/run/undo_pages/undo_pages.h"

#include <string.h>

#include "proto/base/array.h"
#include "proto/messages/peer_messages.h"
#include "workflow/run/decision/timer_rows.h"

enum {
    /* A decision deletes rows only while it has fewer writes than this. However often it discards,
     * it then keeps the rest of its log entry for ending the run (tasks/code/admission.c). */
    DELETIONS_MAX = UNDOS_PENDING_MAX,
    NUMBER_BYTES = 4,
};

enum pawl_error wf_undos_merge(struct decide *decide, struct run *run, struct undo_filter filter)
{
    if (run->row.undo_pages.count == 0 || undo_page_find(&run->row, &filter) == nullptr)
        return PAWL_OK;

    run->row.undos = (struct list){run->undos, run->undo_count};
    TRY(undo_pages_merge(&decide->changes, run->id, &run->row, &filter));
    run->undos = run->row.undos.elements;
    run->undo_count = run->undo_capacity = run->row.undos.count;
    return PAWL_OK;
}

enum pawl_error wf_undos_merge_visit(struct decide *decide, struct run *run, uint32_t task,
                                     struct bytes visit)
{
    return wf_undos_merge(decide, run,
                          (struct undo_filter){.tasks = {task, task}, .visit = &visit});
}

enum pawl_error wf_undos_merge_child(struct decide *decide, struct run *run, struct id128 child)
{
    char text[37];
    id128_format(child, text);
    const struct bytes visit = bytes_of(text, 36);
    return wf_undos_merge(decide, run, (struct undo_filter){.visit = &visit});
}

size_t wf_undo_total(const struct run *run)
{
    return run->undo_count + undo_pages_count(&run->row, nullptr);
}

uint32_t wf_undo_limit(const struct decide *decide)
{
    return decide->context->level >= LEVEL_HIGHER_LIMITS ? COMPENSATIONS_MAX : UNDOS_PENDING_MAX;
}

/* ---- discarding ---- */

enum pawl_error wf_discard(struct decide *decide, struct run *run, uint32_t number,
                           struct discards *discards)
{
    ARENA_RESERVE(decide->arena, &discards->numbers, &discards->capacity, discards->count + 1);
    discards->numbers[discards->count++] = number;

    size_t after = run->undo_count;
    while (after > 0 && run->undos[after - 1].number > number)
        after--;
    if (after == 0 || run->undos[after - 1].number != number)
        return PAWL_OK;

    memmove(&run->undos[after - 1], &run->undos[after],
            (run->undo_count - after) * sizeof *run->undos);
    run->undo_count--;
    return PAWL_OK;
}

static enum pawl_error row_delete(struct decide *decide, struct id128 run, uint32_t number)
{
    return changes_delete(&decide->changes, TABLE_COMPENSATION,
                          key_run_number(decide->arena, run, number));
}

static enum pawl_error deletion_postpone(struct decide *decide, struct run *run,
                                         const uint32_t *numbers, size_t count)
{
    uint8_t *packed = arena_room(decide->arena, count * NUMBER_BYTES);
    for (size_t i = 0; i < count; i++)
        be32_put(packed + i * NUMBER_BYTES, numbers[i]);

    const struct timer_row timer = {.kind = TIMER_DISCARD,
                                    .row = bytes_of(packed, count * NUMBER_BYTES)};
    return wf_timer_row_put(decide, decide->context->now_us, run->id, ++run->row.timer_last,
                            &timer);
}

/* Returns the lowest number of a compensation that this decision has stored, or UINT32_MAX. */
static uint32_t first_new_number(const struct decide *decide, const struct run *run)
{
    const struct bytes prefix = bytes_of(run->id.byte, sizeof run->id);
    for (size_t i = 0; i < decide->changes.count; i++) {
        const struct change *change = &decide->changes.rows[i];
        if (change->is_new && change->write.table == TABLE_COMPENSATION &&
            bytes_have_prefix(change->write.key, prefix))
            return be32_get(change->write.key.data + prefix.size);
    }
    return UINT32_MAX;
}

enum pawl_error wf_discards_finish(struct decide *decide, struct run *run,
                                   const struct discards *discards)
{
    const bool may_postpone = decide->context->level >= LEVEL_HIGHER_LIMITS &&
                              discards->count > 1 && /* a timer is a write too */
                              decide->changes.count + discards->count > DELETIONS_MAX;

    /* Deleting a row of this very decision saves its write. */
    const uint32_t first_new = may_postpone ? first_new_number(decide, run) : 0;
    size_t postponed = 0;
    for (size_t i = 0; i < discards->count; i++) {
        const uint32_t number = discards->numbers[i];
        if (number >= first_new || decide->changes.count < DELETIONS_MAX)
            TRY(row_delete(decide, run->id, number));
        else
            discards->numbers[postponed++] = number;
    }

    for (size_t at = 0; at < postponed; at += DELETIONS_MAX) {
        const size_t left = postponed - at;
        TRY(deletion_postpone(decide, run, &discards->numbers[at],
                              left < DELETIONS_MAX ? left : DELETIONS_MAX));
    }

    /* The list is empty only if the pages are too. */
    return run->undo_count == 0
               ? wf_undos_merge(decide, run, (struct undo_filter){.is_newest = true})
               : PAWL_OK;
}

/* The run may have been deleted meanwhile, with those rows. */
enum pawl_error wf_discards_delete(struct decide *decide, struct id128 run,
                                   const struct timer_row *timer)
{
    for (size_t at = 0; at + NUMBER_BYTES <= timer->row.size && !WF_MUTANT(UNDO_ROW_LEFT);
         at += NUMBER_BYTES)
        TRY(row_delete(decide, run, be32_get(timer->row.data + at)));
    return PAWL_OK;
}
