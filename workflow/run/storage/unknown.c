#include "workflow/run/storage/unknown.h"

#include <assert.h>

#include "proto/base/array.h"
#include "proto/messages/peer_messages.h"
#include "proto/value/code_step.h"
#include "workflow/definition/definition.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/derived/note.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/timer_rows.h"

enum { NUMBERS_KEPT_MAX = 8 };

/* What a run adds to the counts of its parent. */
struct counts {
    uint32_t total, handled, notes;
};

struct unknowns {
    struct unknown_step *steps;
    size_t count, capacity;
    struct counts stored; /* as the parent knows them */
    bool is_changed;
};

static struct counts counts_of(const struct run_row *row)
{
    assert(row->handled_count + row->note_count <= row->unknown_count);

    const uint32_t notes = run_note_count(row);
    return (struct counts){.total = row->unknown_count,
                           .handled = row->unknown_count - run_unhandled_outcomes(row) - notes,
                           .notes = notes};
}

static enum pawl_error list_load(struct decide *decide, struct run *run)
{
    struct unknown_row row = {{NULL, 0}};
    if (run->unknowns != NULL)
        return PAWL_OK;
    if (run->row.unknown_count > 0)
        TRY(changes_get_row(&decide->changes, TABLE_ATTEMPT,
                            key_run_number(decide->arena, run->id, 0), &schema_unknown_row, &row));
    run->unknowns = ARENA_NEW(decide->arena, struct unknowns);
    *run->unknowns = (struct unknowns){.steps = row.steps.elements,
                                       .count = row.steps.count,
                                       .capacity = row.steps.count,
                                       .stored = counts_of(&run->row)};
    return PAWL_OK;
}

static void list_remove(struct unknowns *list, size_t at)
{
    memmove(&list->steps[at], &list->steps[at + 1], (--list->count - at) * sizeof *list->steps);
    list->is_changed = true;
}

/* Returns the header's total that includes a step of the run itself, or NULL if it is unsettled. */
static uint32_t *total_of(struct run_row *row, const struct unknown_step *step)
{
    const enum note note = note_of(step);
    if (row->keeps_notes && note != NOTE_NONE && note != NOTE_HANDLED)
        return &row->note_count;
    return step->is_handled ? &row->handled_count : NULL;
}

static enum pawl_error list_append(struct decide *decide, struct run *run,
                                   const struct unknown_step *step)
{
    struct unknowns *list = run->unknowns;
    for (size_t i = 0; i < list->count && list->count == UNKNOWN_LISTED_MAX; i++) {
        const struct unknown_step *each = &list->steps[i];
        if (each->is_handled || (id128_is_none(each->child) && each->covered_by.size == 0 &&
                                 total_of(&run->row, each) != NULL))
            list_remove(list, i);
    }
    if (list->count == UNKNOWN_LISTED_MAX)
        return PAWL_OK;

    ARENA_RESERVE(decide->arena, &list->steps, &list->capacity, list->count + 1);
    list->steps[list->count++] = *step;
    list->is_changed = true;
    return PAWL_OK;
}

/* Beyond the list, a parent's counts are estimates. */
static void total_subtract(uint32_t *total, uint32_t count)
{
    *total -= count < *total ? count : *total;
}

/* Every change of a fact that the rule reads lies between this function and the next. */
static void entry_uncount(struct run *run, const struct unknown_step *step)
{
    uint32_t *total = total_of(&run->row, step);
    if (total != NULL)
        total_subtract(total, 1);
    run->unknowns->is_changed = true;
}

static void entry_count(struct run *run, const struct unknown_step *step)
{
    uint32_t *total = total_of(&run->row, step);
    if (total != NULL)
        ++*total;
}

static void handled_set(struct run *run, struct unknown_step *step, bool is_handled)
{
    if (step->is_handled == is_handled)
        return;

    entry_uncount(run, step);
    step->is_handled = is_handled;
    entry_count(run, step);
}

static void sole_attempt_forget(struct unknown_step *step)
{
    step->sole_attempt = (struct msg_fence){.index = 0};
    step->sole_effect = EFFECT_UNSTATED;
}

/* A further attempt has left a listed step in doubt. An entry without a number never gets one. */
static void entry_renew(struct run *run, struct unknown_step *listed,
                        const struct unknown_step *again)
{
    handled_set(run, listed, false);
    if (listed->step != 0 && listed->step != again->step) {
        listed->step = again->step;
        run->unknowns->is_changed = true;
    }

    /* One attempt that was a write makes the step a write. */
    if (again->nature == NATURE_WRITE &&
        (listed->nature != NATURE_WRITE || listed->is_undeclared != again->is_undeclared)) {
        entry_uncount(run, listed);
        listed->nature = NATURE_WRITE;
        listed->is_undeclared = again->is_undeclared;
        entry_count(run, listed);
    }

    if (listed->sole_attempt.index != 0 &&
        !fence_equal(&listed->sole_attempt, &again->sole_attempt)) {
        entry_uncount(run, listed);
        sole_attempt_forget(listed);
        entry_count(run, listed);
    }
}

enum pawl_error wf_unknown_add(struct decide *decide, struct run *run,
                               const struct unknown_step *step)
{
    /* A code step only chooses the next operation, and has no effect. */
    if (code_is_scaffolding(step->task) && run->definition != NULL &&
        code_is_generated(definition_value(run->definition)))
        return PAWL_OK;
    TRY(list_load(decide, run));
    if (decide->context->level >= LEVEL_DOUBTS)
        run->row.doubted_us = decide->context->now_us;
    for (size_t i = 0; i < run->unknowns->count; i++)
        if (bytes_equal(run->unknowns->steps[i].key, step->key)) {
            entry_renew(run, &run->unknowns->steps[i], step);
            return PAWL_OK;
        }
    run->row.unknown_count++;
    entry_count(run, step);
    return list_append(decide, run, step);
}

enum pawl_error wf_unknown_change(struct decide *decide, struct run *run, struct bytes key,
                                  enum unknown_change change)
{
    TRY(list_load(decide, run));
    struct unknowns *list = run->unknowns;
    for (size_t i = list->count; i-- > 0;) {
        struct unknown_step *step = &list->steps[i];
        const bool is_of_step = change == UNKNOWN_COMPLETED || change == UNKNOWN_STRANDED;
        if (!bytes_equal(is_of_step ? step->key : step->covered_by, key))
            continue;
        entry_uncount(run, step);
        step->is_handled = false;
        if (change == UNKNOWN_STRANDED) {
            step->is_interrupted = true;
            step->nature = NATURE_WRITE;
            sole_attempt_forget(step);
            entry_count(run, step);
            continue;
        }
        if (change == UNKNOWN_COMPENSATED && !step->is_interrupted) {
            step->is_compensated = true;
            entry_count(run, step);
            continue;
        }
        assert(run->row.unknown_count > 0);
        run->row.unknown_count--;
        list_remove(list, i);
    }
    return PAWL_OK;
}

enum pawl_error wf_unknown_handle(struct decide *decide, struct run *run, uint32_t step,
                                  bool is_handled)
{
    assert(step != 0);
    TRY(list_load(decide, run));
    for (size_t i = 0; i < run->unknowns->count; i++)
        if (run->unknowns->steps[i].step == step)
            handled_set(run, &run->unknowns->steps[i], is_handled);
    return PAWL_OK;
}

enum pawl_error wf_unknown_unhandle(struct decide *decide, struct run *run)
{
    TRY(list_load(decide, run));
    for (size_t i = 0; i < run->unknowns->count; i++)
        if (id128_is_none(run->unknowns->steps[i].child))
            handled_set(run, &run->unknowns->steps[i], false);

    run->row.handled_count = 0; /* also of those that were displaced */
    return PAWL_OK;
}

enum pawl_error wf_unknown_find(struct decide *decide, struct run *run, struct bytes key,
                                struct unknown_step **entry_out)
{
    TRY(list_load(decide, run));
    struct unknowns *list = run->unknowns;

    *entry_out = NULL;
    for (size_t i = 0; i < list->count && *entry_out == NULL; i++)
        if (bytes_equal(list->steps[i].key, key))
            *entry_out = &list->steps[i];
    return PAWL_OK;
}

enum pawl_error wf_unknown_doubt_find(struct decide *decide, struct run *run, uint32_t number,
                                      struct unknown_step **entry_out)
{
    *entry_out = NULL;
    if (run->row.unknown_count == 0)
        return PAWL_OK;
    TRY(list_load(decide, run));

    struct unknowns *list = run->unknowns;
    for (size_t i = 0; i < list->count && *entry_out == NULL; i++)
        if (!list->steps[i].is_interrupted && wf_unknown_has_number(&list->steps[i], number))
            *entry_out = &list->steps[i];
    return PAWL_OK;
}

/* A report names its step only by number, and a retry can give the key to another number. */
void wf_unknown_attempt_note(struct decide *decide, struct run *run, struct unknown_step *entry,
                             uint32_t number)
{
    /* A late report of no effect says nothing about this further attempt. */
    if (entry->late.effect == EFFECT_NONE) {
        entry->late.effect = EFFECT_UNKNOWN;
        run->unknowns->is_changed = true;
    }
    if (number == 0 || wf_unknown_has_number(entry, number))
        return;

    const uint32_t *earlier = entry->numbers.elements;
    uint32_t *numbers = arena_array(decide->arena, NUMBERS_KEPT_MAX, sizeof *numbers);

    size_t count = 0;
    numbers[count++] = number;
    for (size_t i = 0; i < entry->numbers.count && count < NUMBERS_KEPT_MAX; i++)
        numbers[count++] = earlier[i];
    entry->numbers = (struct list){numbers, count};
    run->unknowns->is_changed = true;
}

void wf_unknown_report_set(struct run *run, struct unknown_step *entry, struct late_report late)
{
    entry_uncount(run, entry);
    entry->late = late;
    entry_count(run, entry);
}

void wf_unknown_settle(struct run *run, struct unknown_step *entry, enum step_effect effect)
{
    assert(effect == EFFECT_NONE || effect == EFFECT_UNKNOWN);

    entry_uncount(run, entry);
    entry->settled_effect = (uint8_t)effect;
    entry->is_handled = false;
    if (effect == EFFECT_NONE) /* its compensation is discarded */
        entry->covered_by = bytes_of(NULL, 0);
    entry_count(run, entry);
}

void wf_unknown_effect_set(struct run *run, struct unknown_step *entry, enum step_effect effect)
{
    assert(entry->sole_attempt.index != 0 && !entry->is_interrupted);

    entry_uncount(run, entry);
    entry->sole_effect = (uint8_t)effect;
    entry_count(run, entry);
}

void wf_unknown_write_set(struct run *run, struct unknown_step *entry)
{
    entry_uncount(run, entry);
    entry->nature = NATURE_WRITE;
    entry_count(run, entry);
}

bool wf_unknown_has_number(const struct unknown_step *entry, uint32_t number)
{
    const uint32_t *numbers = entry->numbers.elements;
    for (size_t i = 0; i < entry->numbers.count; i++)
        if (numbers[i] == number)
            return true;
    return false;
}

enum pawl_error wf_unknown_uncount(struct decide *decide, struct run *run)
{
    TRY(list_load(decide, run));

    /* An operator may have reset the count since. */
    if (run->row.unknown_count > run->unknowns->count &&
        run->row.unknown_count > run->row.handled_count + run->row.note_count)
        run->row.unknown_count--;
    return PAWL_OK;
}

enum pawl_error wf_unknown_list(struct decide *decide, struct run *run, struct list *steps_out)
{
    TRY(list_load(decide, run));
    *steps_out = (struct list){run->unknowns->steps, run->unknowns->count};
    return PAWL_OK;
}

enum pawl_error wf_unknown_clear_unlisted(struct decide *decide, struct run *run)
{
    TRY(list_load(decide, run));
    struct unknowns *list = run->unknowns;
    for (size_t i = 0; i < list->count; i++) {
        struct run_row child;
        if (id128_is_none(list->steps[i].child))
            return PAWL_OK;
        const enum pawl_error error = find_run(&decide->changes, list->steps[i].child, &child);
        if (error != PAWL_E_NOT_FOUND)
            return error;
    }

    list->count = 0;
    run->row.unknown_count = run->row.handled_count = run->row.note_count = 0;
    return PAWL_OK;
}

enum pawl_error wf_unknown_has_own(struct decide *decide, struct run *run, bool *has_out)
{
    TRY(list_load(decide, run));
    *has_out = false;
    for (size_t i = 0; i < run->unknowns->count; i++) {
        const struct unknown_step *step = &run->unknowns->steps[i];
        *has_out |= id128_is_none(step->child) && run_note_of(&run->row, step) == NOTE_NONE;
    }
    return PAWL_OK;
}

/* Returns whether the run's counts include the previous ones of a child that is not listed. The
 * child has found the list full or was displaced, unless an operator has reset the counts since. */
static bool counts_unlisted(const struct run *run, const struct errand *errand)
{
    const size_t listed = run->unknowns->count;
    const uint32_t unhandled =
        errand->unknown_before - errand->handled_before - errand->notes_before;
    return (listed == UNKNOWN_LISTED_MAX || unhandled == 0) &&
           run->row.unknown_count >= listed + errand->unknown_before &&
           run->row.handled_count >= errand->handled_before &&
           run->row.note_count >= errand->notes_before &&
           run->row.unknown_count - run->row.handled_count - run->row.note_count >= unhandled;
}

enum pawl_error wf_unknown_of_child(struct decide *decide, struct run *run,
                                    const struct errand *errand)
{
    TRY(list_load(decide, run));
    struct unknowns *list = run->unknowns;
    size_t at = 0;
    while (at < list->count && !id128_equal(list->steps[at].child, errand->child))
        at++;
    const bool is_listed = at < list->count;
    if (is_listed || counts_unlisted(run, errand)) {
        run->row.unknown_count -= errand->unknown_before;
        total_subtract(&run->row.handled_count, errand->handled_before);
        total_subtract(&run->row.note_count, errand->notes_before);
    }
    if (is_listed)
        list_remove(list, at);

    const struct unknown_step entry = {.child = errand->child,
                                       .is_handled = errand->handled_count + errand->note_count ==
                                                     errand->unknown_count};
    run->row.unknown_count += errand->unknown_count;
    run->row.handled_count += errand->handled_count;
    run->row.note_count += errand->note_count;
    return errand->unknown_count > 0 ? list_append(decide, run, &entry) : PAWL_OK;
}

static enum pawl_error count_send(struct decide *decide, struct id128 child, struct run_row *row,
                                  struct id128 parent, struct counts before, struct counts after)
{
    /* An operator can confirm a step after the child has reported that it leaves no work. */
    const bool tells_work = (row->work & WORK_LASTING) != 0;
    const struct timer_row timer = {.kind = TIMER_ERRAND,
                                    .errand = {.kind = ERRAND_OUTCOMES,
                                               .parent.run = parent,
                                               .namespace_name = row->namespace_name,
                                               .child = child,
                                               .leaves_work = tells_work,
                                               .unknown_before = before.total,
                                               .unknown_count = after.total,
                                               .handled_before = before.handled,
                                               .handled_count = after.handled,
                                               .notes_before = before.notes,
                                               .note_count = after.notes}};
    return wf_timer_row_put(decide, decide->context->now_us, child, ++row->timer_last, &timer);
}

enum pawl_error wf_unknowns_transfer(struct decide *decide, struct id128 child, struct run_row *row,
                                     struct id128 heir)
{
    if (row->unknown_count == 0)
        return PAWL_OK;
    TRY(count_send(decide, child, row, row->parent.run, counts_of(row), (struct counts){0}));
    return count_send(decide, child, row, heir, (struct counts){0}, counts_of(row));
}

static enum pawl_error review_send(struct decide *decide, struct run *run, struct id128 stopped)
{
    const struct timer_row timer = {.kind = TIMER_ERRAND,
                                    .errand = {.kind = ERRAND_ANSWER,
                                               .parent.run = stopped,
                                               .namespace_name = run->row.namespace_name}};
    return wf_timer_row_put(decide, decide->context->now_us, run->id, ++run->row.timer_last,
                            &timer);
}

enum pawl_error wf_unknowns_review(struct decide *decide, struct run *run)
{
    return review_send(decide, run, run->id);
}

/* The workflow's newest run may have stopped for a failure that this run has caught. */
static enum pawl_error continuation_review(struct decide *decide, struct run *run)
{
    struct id128 newest;
    const enum pawl_error error =
        find_workflow(&decide->changes, run->row.namespace_name, run->row.workflow_id, &newest);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    return id128_equal(newest, run->id) ? PAWL_OK : review_send(decide, run, newest);
}

/* So may its forks. */
static enum pawl_error forks_review(struct decide *decide, struct run *run)
{
    const struct run_fork *forks = run->row.forks.elements;
    for (size_t i = 0; i < run->row.forks.count; i++)
        if (!id128_is_none(forks[i].run))
            TRY(review_send(decide, run, forks[i].run));
    return PAWL_OK;
}

enum pawl_error wf_unknowns_store(struct decide *decide, struct run *run)
{
    struct unknowns *list = run->unknowns;
    const struct bytes key = key_run_number(decide->arena, run->id, 0);
    const struct unknown_row row = {{list->steps, list->count}};
    if (run->row.unknown_count == 0 && list->stored.total > 0)
        TRY(changes_delete(&decide->changes, TABLE_ATTEMPT, key));
    else if (run->row.unknown_count > 0 && list->is_changed)
        TRY(changes_put_row(&decide->changes, TABLE_ATTEMPT, key, &schema_unknown_row, &row,
                            false));

    const struct counts counts = counts_of(&run->row);
    if (run->row.parent.depth > 0 &&
        (list->stored.total != counts.total || list->stored.handled != counts.handled ||
         list->stored.notes != counts.notes))
        TRY(count_send(decide, run->id, &run->row, run->row.parent.run, list->stored, counts));
    if (list->is_changed && run->row.caught_count > 0 && run->row.status == RUN_PAUSED)
        TRY(wf_unknowns_review(decide, run));
    if (list->is_changed && run->row.caught_count > 0 && run_has_continued(&run->row))
        TRY(continuation_review(decide, run));
    if (list->is_changed && run->row.caught_count > 0)
        TRY(forks_review(decide, run));
    list->stored = counts;
    list->is_changed = false;
    return PAWL_OK;
}
