#include "workflow/run/eval/undo_result.h"

#include <assert.h>

#include "proto/value/counted.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/eval/output_filter.h"
#include "workflow/run/state/fault.h"

#define SLOT(slot) ((uint64_t)1 << (slot))
/* These need no task, and are therefore always available. */
#define LASTING_SLOTS (SLOT(SLOT_OUTPUT) | SLOT(SLOT_WORKFLOW) | SLOT(SLOT_RUNTIME))

static bool reads_dot(const struct template *template)
{
    if (template->kind == TEMPLATE_EXPRESSION)
        return expression_reads_input(template->expression);
    for (size_t i = 0; i < template->count && template->kind != TEMPLATE_VALUE; i++)
        if (reads_dot(&template->parts[i]))
            return true;
    return false;
}

/* In the arguments of a compensation, `.` is $input. */
static uint64_t slots_of(const struct task *task)
{
    const struct template *with = task->compensation->with;
    uint64_t slots = task->output_as != NULL ? task->output_as->slots : 0;
    if (with != NULL)
        slots |= with->slots | (reads_dot(with) ? SLOT(SLOT_INPUT) : 0);
    return slots;
}

enum pawl_error wf_undo_variables_keep(struct decide *decide, struct run *run,
                                       const struct token *token, struct undo_row *undo)
{
    const struct place place = {.token = token, .frame = wf_token_top(token)};
    undo->lacks_result = true;

    /* For the work that a fork inherits, $workflow remains the original run. */
    const uint64_t inherited = run->reliving != NULL ? SLOT(SLOT_WORKFLOW) : 0;
    uint64_t slots = slots_of(wf_run_task(run, place.frame)) & (~LASTING_SLOTS | inherited);
    struct bytes *values = arena_array(decide->arena, EXPRESSION_SLOTS_MAX, sizeof *values);

    size_t bytes = decide->changes.bytes;
    uint32_t count = 0;
    for (; slots != 0; count++, slots >>= 1) {
        if ((slots & 1) != 0)
            TRY(wf_variable_get(decide, run, &place, count, &values[count]));
        bytes += values[count].size;

        /* One cancel can interrupt many steps, and must still fit into a log entry. */
        if (bytes > DECISION_BYTES_MAX / 4)
            return PAWL_OK;
    }
    undo->variables = (struct list){values, count};
    return PAWL_OK;
}

static size_t digits_skip(struct bytes text, size_t at)
{
    while (at < text.size && text.data[at] >= '0' && text.data[at] <= '9')
        at++;
    return at;
}

/* The variables of loops and catches are numbered by their nesting. Returns whether two paths have
 * the same nesting, which a migration can change. */
static bool is_nested_alike(struct bytes a, struct bytes b)
{
    size_t i = 0, k = 0;
    while (i < a.size && k < b.size && a.data[i] == b.data[k]) {
        const bool is_before_index = a.data[i] == '/';
        i = is_before_index ? digits_skip(a, i + 1) : i + 1;
        k = is_before_index ? digits_skip(b, k + 1) : k + 1;
    }
    return i == a.size && k == b.size;
}

static enum pawl_error variables_check(struct decide *decide, const struct run *run,
                                       const struct task *task, const struct undo_row *undo)
{
    const struct bytes *kept = undo->variables.elements;
    const bool has_moved =
        run->row.past_versions.count > 0 && !is_nested_alike(undo->pointer, task->pointer);
    uint64_t missing = slots_of(task) & ~LASTING_SLOTS;
    if (undo->variables.count > EXPRESSION_SLOTS_MAX)
        return PAWL_E_CORRUPT;

    for (size_t slot = 0; slot < undo->variables.count; slot++)
        if (kept[slot].size > 0 && (slot < SLOT_TASKS_FIRST || !has_moved))
            missing &= ~SLOT(slot);
    return missing == 0
               ? PAWL_OK
               : wf_fault(decide, PROBLEM_RUNTIME, "it reads data that is no longer stored");
}

/* Renders a template at `place`, with the kept variables. */
static enum pawl_error render(struct decide *decide, struct run *run, struct list variables,
                              struct place place, const struct template *template,
                              struct bytes *value_out)
{
    struct bytes kept[EXPRESSION_SLOTS_MAX] = {{NULL, 0}};
    assert(variables.count <= EXPRESSION_SLOTS_MAX);
    if (variables.count > 0)
        memcpy(kept, variables.elements, variables.count * sizeof *kept);

    if (kept[SLOT_TASK].size > 0) { /* it was kept without its member `output` */
        struct value_cursor members = value_cursor_of(kept[SLOT_TASK]);
        struct value_head head;
        const size_t begin = decide->scratch->size;
        TRY(value_next(&members, &head));
        const struct counted map = counted_map(decide->scratch);
        buffer_append(decide->scratch, members.at, (size_t)(members.end - members.at));
        pack_text(decide->scratch, "output");
        pack_value(decide->scratch, place.output);
        counted_close(map);

        TRY(wf_scratch_take(decide, begin, &kept[SLOT_TASK]));
    }

    place.kept = kept;
    if (place.dot.size == 0)
        place.dot = kept[SLOT_INPUT].size > 0 ? kept[SLOT_INPUT] : value_null;
    return wf_render_data(decide, run, &place, template, value_out);
}

/* Applies `output.as`, unless a connector has done that before its late report. */
static enum pawl_error output_transform(struct decide *decide, struct run *run,
                                        const struct task *task, struct list variables,
                                        struct bytes *value)
{
    struct bytes filtered;
    TRY(wf_output_filter_result(decide, task, *value, &filtered));
    if (filtered.size > 0)
        *value = filtered;
    if (filtered.size > 0 || task->output_as == NULL)
        return PAWL_OK;

    const struct place place = {.dot = *value, .output = *value};
    return render(decide, run, variables, place, task->output_as, value);
}

/* The result of a step determines that of its function only if the function does nothing else. */
static enum pawl_error function_result(struct decide *decide, struct run *run,
                                       const struct task *call, struct bytes *value)
{
    const struct task *step = run->definition->tasks[call->last];
    if (call->first != call->last || step->export_as != NULL ||
        (step->output_as != NULL && (step->output_as->slots & ~SLOT(SLOT_OUTPUT)) != 0))
        return wf_fault(decide, PROBLEM_RUNTIME, "it reads the result of the whole reusable task");
    return output_transform(decide, run, step, (struct list){NULL, 0}, value);
}

enum pawl_error wf_undo_result_apply(struct decide *decide, struct run *run,
                                     const struct task *task, struct bytes result,
                                     bool is_of_inner_step, struct undo_row *undo)
{
    const struct compensation_spec *spec = task->compensation;
    assert(spec != NULL && result.size > 0);
    TRY(variables_check(decide, run, task, undo));

    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    if (is_of_inner_step)
        TRY(function_result(decide, run, task, &result));
    TRY(output_transform(decide, run, task, undo->variables, &result));

    undo_arguments_set(undo, value_empty_map);
    if (spec->with != NULL)
        TRY(render(decide, run, undo->variables, (struct place){.output = result}, spec->with,
                   &undo->arguments));

    if (!task->is_operation) /* in code, only the operation knew the type */
        undo->type = spec->type;
    undo->supplied_output = result;
    undo->lacks_result = false;
    undo->variables = (struct list){NULL, 0};
    undo->error = bytes_of(NULL, 0);
    return PAWL_OK;
}
