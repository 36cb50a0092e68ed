#include "workflow/run/reports/own_settlement.h"

#include <assert.h>

#include "proto/reasons/details.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/run/control/settle.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/repetition/caught.h"
#include "workflow/run/storage/unknown.h"

struct statement {
    uint32_t operation;
    enum step_effect effect;
};

/* ---- the selection ---- */

static bool is_selected(const struct unknown_step *entry, struct statement statement)
{
    const uint32_t *items = entry->items.elements;
    if (entry->items.count != 1 || items[0] != statement.operation ||
        entry->settled_effect == EFFECT_NONE)
        return false;

    const bool is_accepted = entry->cause == LISTED_ACCEPTED;
    if (statement.effect == EFFECT_NONE && (is_accepted || entry->late.effect == EFFECT_DONE))
        return false;
    return is_accepted || (entry->cause == LISTED_OTHERWISE && !entry->is_interrupted);
}

/* Finds whether the step's compensation has started, or an incident asks about it. */
static enum pawl_error is_being_reversed(struct decide *decide, struct run *run, struct bytes key,
                                         bool *is_so_out)
{
    struct pending_undo *pending;
    TRY(wf_settle_undo_find(decide, run, key, &pending));

    *is_so_out = pending != NULL && pending->number == run->row.question_undo;
    for (const struct token *token = run->tokens; token != NULL && pending != NULL;
         token = token->next)
        *is_so_out |= token->row.undoing.undo == pending->number;
    return PAWL_OK;
}

/* Returns the value of the history event, in the form of an operator's settlement. */
static enum pawl_error selection_make(struct decide *decide, struct run *run,
                                      struct statement statement, struct bytes *selection_out)
{
    struct list listed = {};
    if (run->row.unknown_count > 0)
        TRY(wf_unknown_list(decide, run, &listed));

    struct buffer *out = decide->scratch;
    const struct counted selection = counted_map(out);
    pack_pair_unsigned(out, "operation", statement.operation);
    pack_pair_string(out, "effect", bytes_string(step_effect_name(statement.effect)));
    pack_text(out, "steps");

    const struct counted steps = counted_array(out);
    const struct unknown_step *entries = listed.elements;
    for (size_t i = 0; i < listed.count; i++) {
        bool is_too_late = true;
        if (is_selected(&entries[i], statement))
            TRY(is_being_reversed(decide, run, entries[i].covered_by, &is_too_late));
        if (is_too_late)
            continue;

        const struct counted step = counted_map(out);
        pack_pair_string(out, "key", entries[i].key);
        pack_pair_string(out, "task", entries[i].task);
        pack_optional_string(out, "compensationOf", entries[i].covered_by);
        counted_close(step);
    }
    counted_close(steps);
    counted_close(selection);
    return wf_scratch_take(decide, selection.head, selection_out);
}

static bool is_settlement(const struct journal_event *event)
{
    return event->kind == EV_TASK_COMPLETED &&
           bytes_equal(event->detail, BYTES_LITERAL(DETAIL_SETTLE));
}

/* A statement that one turn repeats selects the same steps again, which changes nothing. */
static struct bytes selection_recall(const struct journal_record *record,
                                     struct statement statement)
{
    const struct journal_event *events = record->events.elements;
    for (size_t i = 0; i < record->events.count; i++) {
        const struct bytes value = events[i].value;
        int64_t operation;
        if (is_settlement(&events[i]) &&
            value_integer(value_map_part(value, BYTES_LITERAL("operation")), &operation) &&
            operation == statement.operation &&
            step_effect_parse(value_map_string(value, BYTES_LITERAL("effect"))) == statement.effect)
            return value;
    }
    return value_empty_map;
}

/* ---- one step ---- */

static enum pawl_error listing_update(struct decide *decide, struct run *run, struct bytes key,
                                      enum step_effect effect)
{
    TRY(wf_caught_delete(decide, run, key));
    if (effect == EFFECT_DONE || !run->row.keeps_notes)
        return wf_unknown_change(decide, run, key, UNKNOWN_COMPLETED);

    struct unknown_step *entry;
    TRY(wf_unknown_find(decide, run, key, &entry));
    assert(entry != NULL);
    wf_unknown_settle(run, entry, effect);
    return PAWL_OK;
}

static enum pawl_error compensation_decide(struct decide *decide, struct run *run, struct bytes key,
                                           enum step_effect effect)
{
    struct pending_undo *pending;
    TRY(wf_settle_undo_find(decide, run, key, &pending));
    if (effect == EFFECT_NONE)
        return pending != NULL ? wf_undo_drop(decide, run, pending->number) : PAWL_OK;

    /* A parent must not take such work for absent, and retry the run. */
    if (pending == NULL || pending->is_commit)
        wf_work_lasts(run);
    if (pending == NULL || effect == EFFECT_UNKNOWN)
        return PAWL_OK;

    pending->is_unknown = false;
    return wf_commits_confirm(decide, run);
}

enum pawl_error wf_operation_settle(struct decide *decide, struct run *run, uint32_t operation,
                                    enum step_effect effect)
{
    assert(run->definition->is_code && effect != EFFECT_UNSTATED);

    const struct statement statement = {operation, effect};
    struct journal_event event = {.kind = EV_TASK_COMPLETED,
                                  .task = run->definition->tasks[CODE_FUNCTION]->pointer,
                                  .detail = BYTES_LITERAL(DETAIL_SETTLE)};
    if (run->reliving != NULL)
        event.value = selection_recall(run->reliving->record, statement);
    else
        TRY(selection_make(decide, run, statement, &event.value));
    TRY(wf_journal(decide, run, &event));

    /* Another operation may have stopped for this failure. */
    if (run->reliving == NULL && run->row.status == RUN_PAUSED && run->row.caught_count > 0)
        TRY(wf_unknowns_review(decide, run));

    struct node_elements steps =
        node_elements_of(value_map_part(event.value, BYTES_LITERAL("steps")));
    for (struct bytes step; node_element_next(&steps, &step);) {
        if (run->reliving == NULL)
            TRY(listing_update(decide, run, value_map_string(step, BYTES_LITERAL("key")), effect));
        TRY(compensation_decide(decide, run,
                                value_map_string(step, BYTES_LITERAL("compensationOf")), effect));
    }
    return PAWL_OK;
}
