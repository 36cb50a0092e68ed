#include "workflow/run/repair/variables.h"

#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/blocks.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/arguments/argument_check.h"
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

    const enum pawl_error error = wf_render_data(decide, run, &place, template, value_out);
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

/* ---- what was computed from the old variables ---- */

enum pawl_error wf_variables_compare(struct decide *decide, struct run *run, struct place place,
                                     const struct template *template, struct setting context,
                                     struct bytes *value_out)
{
    struct bytes kept[EXPRESSION_SLOTS_MAX] = {{0}}, results[2];
    const bool needs_input =
        template_uses_dot(template) || (template->slots & (uint64_t)1 << SLOT_INPUT) != 0;
    if (needs_input && place.frame->input == 0) {
        *value_out = value_null;
        return PAWL_OK;
    }

    place.kept = kept;
    place.dot = value_null;
    if (place.frame->input != 0)
        TRY(wf_value_get(decide, run, place.frame->input, &place.dot));
    kept[SLOT_INPUT] = place.dot;

    const struct fault fault = decide->fault;
    for (size_t i = 0; i < 2; i++) {
        kept[SLOT_CONTEXT] = i == 0 ? context.before : context.after;
        decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
        const enum pawl_error error = wf_render_data(decide, run, &place, template, &results[i]);
        if (error == PAWL_E_EXPRESSION)
            results[i] = value_null;
        else
            TRY(error);
    }
    decide->fault = fault;

    *value_out = value_equal(results[0], results[1]) ? bytes_of(NULL, 0) : results[1];
    return PAWL_OK;
}

const struct template *wf_variables_reader(const struct run *run, const struct token *token,
                                           const struct step_row *step)
{
    if (step_state_of(step) == STEP_NONE || step->is_undo || step->is_child)
        return NULL;

    const struct template *with = wf_run_task(run, wf_token_top(token))->spec;
    return with != NULL && (with->slots & (uint64_t)1 << SLOT_CONTEXT) != 0 ? with : NULL;
}

struct outdated_step {
    const struct token *token;
    struct bytes arguments; /* null: they cannot be used */
    struct outdated_step *next;
};

enum pawl_error wf_arguments_after_set(struct decide *decide, struct run *run,
                                       const struct token *token, struct bytes given,
                                       struct setting *context, struct bytes *arguments_out)
{
    struct step_row step = token->row.awaited;
    const struct template *with = wf_variables_reader(run, token, &step);
    *arguments_out = bytes_of(NULL, 0);
    if (with == NULL)
        return PAWL_OK;

    const struct place place = {.token = token, .frame = wf_token_top(token)};
    struct bytes before;
    TRY(wf_variable_get(decide, run, &place, SLOT_CONTEXT, &before));
    if (!bytes_equal(before, context->before))
        TRY(wf_variables_merge(decide, run, before, given, &context->after));
    context->before = before;
    TRY(wf_variables_compare(decide, run, place, with, *context, arguments_out));

    /* A path that an operator sets is not checked for a missing value, so none is offered. */
    const struct computed_arguments computed = {
        .task = wf_run_task(run, place.frame), .with = with, .value = *arguments_out};
    bool is_lacking = false;
    if (arguments_out->size > 0 && value_kind_of(*arguments_out) == VALUE_MAP)
        TRY(wf_arguments_lack_value(decide, run, computed, step.type, &is_lacking));
    if (is_lacking)
        *arguments_out = value_null;
    return PAWL_OK;
}

static enum pawl_error outdated_pack(struct decide *decide, struct run *run,
                                     const struct outdated_step *each)
{
    enum { ARGUMENTS_BYTES_MAX = 256 * 1024 }; /* of all steps together */
    struct buffer *out = decide->scratch;
    const struct counted list = counted_array(out);
    for (; each != NULL; each = each->next) {
        const struct token_row *row = &each->token->row;
        const bool fits = out->size - list.head + each->arguments.size <= ARGUMENTS_BYTES_MAX;

        const struct counted map = counted_map(out);
        pack_pair_string(out, "task", row->awaited.pointer);
        pack_optional_unsigned(out, "incident", row->incident);
        if (row->incident != 0 && fits && value_kind_of(each->arguments) == VALUE_MAP)
            pack_optional_value(out, "arguments", each->arguments);
        counted_close(map);
    }
    counted_close(list);
    return wf_scratch_take(decide, list.head, &run->outdated_steps);
}

/* A human task follows the variables (forms/open_tasks.h), but keeps its candidates. Empties
  * `arguments` if they have the same ones. */
static enum pawl_error candidates_compare(struct decide *decide, struct run *run,
                                          const struct step_row *step, struct bytes *arguments)
{
    const struct bytes keys[] = {BYTES_LITERAL("users"), BYTES_LITERAL("groups")};
    struct bytes old = step->arguments;
    if (step->arguments_value != 0)
        TRY(wf_value_get(decide, run, step->arguments_value, &old));

    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
        if (!bytes_equal(value_map_part(old, keys[i]), value_map_part(*arguments, keys[i])))
            return PAWL_OK;
    *arguments = bytes_of(NULL, 0);
    return PAWL_OK;
}

enum pawl_error wf_outdated_steps_find(struct decide *decide, struct run *run, struct bytes given)
{
    struct outdated_step *first = NULL, **link = &first;
    struct setting context = {.before = {NULL, 0}};
    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        struct bytes arguments;
        TRY(wf_arguments_after_set(decide, run, token, given, &context, &arguments));
        if (token->row.awaited.is_human)
            TRY(candidates_compare(decide, run, &token->row.awaited, &arguments));
        if (arguments.size == 0)
            continue;

        *link = ARENA_NEW(decide->arena, struct outdated_step);
        **link = (struct outdated_step){token, arguments, NULL};
        link = &(*link)->next;
    }
    return first != NULL ? outdated_pack(decide, run, first) : PAWL_OK;
}
