#include "workflow/run/storage/unknown.h"

#include <assert.h>

#include "proto/base/array.h"
#include "proto/value/code_step.h"
#include "workflow/definition/definition.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/timer_rows.h"

/* What a run adds to the counts of its parent. */
struct counts {
    uint32_t total, handled;
};

struct unknowns {
    struct unknown_step *steps;
    size_t count, capacity;
    struct counts stored; /* as the parent knows them */
    bool is_changed;
};

static struct counts counts_of(const struct run_row *row)
{
    assert(row->handled_count <= row->unknown_count);
    return (struct counts){row->unknown_count, row->unknown_count - run_unhandled_outcomes(row)};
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
    if (run->unknowns == NULL)
        return PAWL_E_NO_MEMORY;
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

static enum pawl_error list_append(struct decide *decide, struct unknowns *list,
                                   const struct unknown_step *step)
{
    for (size_t i = 0; i < list->count && list->count == UNKNOWN_LISTED_MAX; i++)
        if (list->steps[i].is_handled)
            list_remove(list, i);
    if (list->count == UNKNOWN_LISTED_MAX)
        return PAWL_OK;

    if (!ARENA_RESERVE(decide->arena, &list->steps, &list->capacity, list->count + 1))
        return PAWL_E_NO_MEMORY;
    list->steps[list->count++] = *step;
    list->is_changed = true;
    return PAWL_OK;
}

/* Beyond the list, a parent's counts are estimates. */
static void handled_subtract(struct run *run, uint32_t count)
{
    run->row.handled_count -= count < run->row.handled_count ? count : run->row.handled_count;
}

static void handled_set(struct run *run, struct unknown_step *step, bool is_handled)
{
    if (step->is_handled == is_handled)
        return;

    step->is_handled = is_handled;
    run->unknowns->is_changed = true;
    if (is_handled)
        run->row.handled_count++;
    else
        handled_subtract(run, 1);
}

/* A further attempt has left a listed step in doubt. An entry without a number never gets one. */
static void entry_renew(struct run *run, struct unknown_step *listed, uint32_t step)
{
    handled_set(run, listed, false);
    if (listed->step != 0 && listed->step != step) {
        listed->step = step;
        run->unknowns->is_changed = true;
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
    for (size_t i = 0; i < run->unknowns->count; i++)
        if (bytes_equal(run->unknowns->steps[i].key, step->key)) {
            entry_renew(run, &run->unknowns->steps[i], step->step);
            return PAWL_OK;
        }
    run->row.unknown_count++;
    return list_append(decide, run->unknowns, step);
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
        handled_set(run, step, false);
        if (change == UNKNOWN_STRANDED) {
            step->is_interrupted = list->is_changed = true;
            continue;
        }
        if (change == UNKNOWN_COMPENSATED && !step->is_interrupted) {
            step->is_compensated = list->is_changed = true;
            continue;
        }
        assert(run->row.unknown_count > 0);
        run->row.unknown_count--;
        list_remove(list, i);
    }
    return PAWL_OK;
}

enum pawl_error wf_unknown_handle(struct decide *decide, struct run *run, uint32_t step)
{
    assert(step != 0);
    TRY(list_load(decide, run));
    for (size_t i = 0; i < run->unknowns->count; i++)
        if (run->unknowns->steps[i].step == step)
            handled_set(run, &run->unknowns->steps[i], true);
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
    run->row.unknown_count = run->row.handled_count = 0;
    return PAWL_OK;
}

enum pawl_error wf_unknown_has_own(struct decide *decide, struct run *run, bool *has_out)
{
    TRY(list_load(decide, run));
    *has_out = false;
    for (size_t i = 0; i < run->unknowns->count; i++)
        *has_out |= id128_is_none(run->unknowns->steps[i].child);
    return PAWL_OK;
}

/* Returns whether the run's counts include the previous ones of a child that is not listed. The
 * child has found the list full or was displaced, unless an operator has reset the counts since. */
static bool counts_unlisted(const struct run *run, const struct errand *errand)
{
    const size_t listed = run->unknowns->count;
    const uint32_t unhandled = errand->unknown_before - errand->handled_before;
    return (listed == UNKNOWN_LISTED_MAX || unhandled == 0) &&
           run->row.unknown_count >= listed + errand->unknown_before &&
           run->row.handled_count >= errand->handled_before &&
           run->row.unknown_count - run->row.handled_count >= unhandled;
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
        handled_subtract(run, errand->handled_before);
    }
    if (is_listed)
        list_remove(list, at);

    const struct unknown_step entry = {
        .child = errand->child, .is_handled = errand->handled_count == errand->unknown_count};
    run->row.unknown_count += errand->unknown_count;
    run->row.handled_count += errand->handled_count;
    return errand->unknown_count > 0 ? list_append(decide, list, &entry) : PAWL_OK;
}

static enum pawl_error count_send(struct decide *decide, struct id128 child, struct run_row *row,
                                  struct id128 parent, struct counts before, struct counts after)
{
    const struct timer_row timer = {.kind = TIMER_ERRAND,
                                    .errand = {.kind = ERRAND_OUTCOMES,
                                               .parent.run = parent,
                                               .namespace_name = row->namespace_name,
                                               .child = child,
                                               .unknown_before = before.total,
                                               .unknown_count = after.total,
                                               .handled_before = before.handled,
                                               .handled_count = after.handled}};
    return wf_timer_row_put(decide, decide->context->now_us, child, ++row->timer_last, &timer);
}

enum pawl_error wf_unknowns_transfer(struct decide *decide, struct id128 child, struct run_row *row,
                                     struct id128 heir)
{
    if (row->unknown_count == 0)
        return PAWL_OK;
    TRY(count_send(decide, child, row, row->parent.run, counts_of(row), (struct counts){0, 0}));
    return count_send(decide, child, row, heir, (struct counts){0, 0}, counts_of(row));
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
        (list->stored.total != counts.total || list->stored.handled != counts.handled))
        TRY(count_send(decide, run->id, &run->row, run->row.parent.run, list->stored, counts));
    list->stored = counts;
    list->is_changed = false;
    return PAWL_OK;
}
