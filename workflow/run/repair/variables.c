#include "workflow/run/repair/variables.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/blocks.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/state/correction.h"
#include "workflow/run/state/fault.h"

static enum pawl_error render_with(struct decide *decide, struct run *run, struct place place,
                                   struct bytes context, const struct template *template,
                                   struct bytes *value_out)
{
    const struct bytes kept[EXPRESSION_SLOTS_MAX] = {[SLOT_CONTEXT] = context};
    place.kept = kept;

    const enum pawl_error error = wf_render(decide, run, &place, template, value_out);
    if (error == PAWL_E_EXPRESSION)
        return wf_refuse_fault(decide, "cannot set these variables, so nothing was changed");
    return error;
}

enum pawl_error wf_variables_merge(struct decide *decide, struct run *run, struct bytes before,
                                   struct bytes given, struct bytes *after_out)
{
    TRY(wf_lay_over(decide, before, given, after_out));
    if (run->definition->on_set == NULL)
        return PAWL_OK;

    /* The expressions belong to no task, so their place needs no token. */
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    for (const struct template **filter = run->definition->on_set; *filter != NULL; filter++)
        TRY(render_with(decide, run, (struct place){.dot = *after_out}, before, *filter,
                        after_out));
    return PAWL_OK;
}

/* When a For each finishes, it replaces its list with the items that it has started with. */
static enum pawl_error loop_check(struct decide *decide, struct run *run, const struct token *token,
                                  const struct task_frame *frame, struct bytes given)
{
    const struct task *task = wf_run_task(run, frame);
    if (task->items == NULL || !task_has_design(task))
        return PAWL_OK;

    struct place place;
    struct bytes before, after, old_items, new_items;
    TRY(wf_place_of_input(decide, run, token, frame, &place));
    TRY(wf_variable_get(decide, run, &place, SLOT_CONTEXT, &before));
    TRY(wf_variables_merge(decide, run, before, given, &after));

    TRY(render_with(decide, run, place, before, task->items, &old_items));
    TRY(render_with(decide, run, place, after, task->items, &new_items));
    if (value_equal(old_items, new_items))
        return PAWL_OK;
    return wf_reject(decide, PAWL_E_CONFLICT, REASON(INPUT_IN_USE),
                     "'%.*s' is running with the old list, and would overwrite the new one; "
                     "nothing was changed; let it finish, or first pause the run and move it to "
                     "the start of that block",
                     TEXT_OF(task->name));
}

enum pawl_error wf_variables_check(struct decide *decide, struct run *run,
                                   const struct token *first, struct bytes given)
{
    if (run->definition->on_set == NULL) {
        if (!design_has_computed_fields(run->definition))
            return PAWL_OK;
        run->warning.reason = "fields-not-computed";
        run->warning.message = BYTES_LITERAL(
            "the computed fields of this version do not follow the change; set them too, or first "
            "edit the process in the designer and migrate the run to that version");
        return PAWL_OK;
    }

    const struct token *previous = NULL;
    for (const struct token *token = first; token != NULL; previous = token, token = token->next) {
        const uint32_t checked = previous != NULL ? wf_frames_shared(previous, token) : 0;
        for (uint32_t i = checked; i < token->frame_count; i++)
            TRY(loop_check(decide, run, token, &token->frames[i], given));
    }
    return PAWL_OK;
}
