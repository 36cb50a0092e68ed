/* A new version can compute its variables differently, and a run has those of the old one.
 *
 * The updates of `onMigrate` are filters through which each $context of the run passes in order.
 * The results are planned first, because the migration must know which open steps they affect.
 *
 * An update whose condition `approved` holds changes nothing without the operator's choice. If the
 * operator keeps the value, the later updates see the kept one.
 *
 * For example, an allowance is corrected from `nights * 300` to `nights * 30`. A request that waits
 * for its approval gets the new amount, and its task opens again. An approved one is rejected.
 */
#include "workflow/run/repair/migrate_variables.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/blocks.h"
#include "workflow/definition/read/node.h"
#include "workflow/definition/read/on_migrate.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/repair/consequences.h"
#include "workflow/run/repair/migrate_data.h"
#include "workflow/run/repair/outdated_values.h"
#include "workflow/run/repair/variables.h"
#include "workflow/run/state/correction.h"
#include "workflow/run/state/fault.h"

/* Branches and items with the same value number share one of these. */
struct planned_context {
    uint32_t number, new_number; /* the latter is 0 until the value is stored */
    struct bytes before, after;
    struct planned_context *next;
};

static struct planned_context *planned_find(const struct variables_plan *plan, uint32_t number)
{
    struct planned_context *each = plan->contexts;
    while (each != NULL && each->number != number)
        each = each->next;
    return each;
}

/* ---- the updates ---- */

/* Decides about an update that would change the variables at `place`, and reports it. */
static enum pawl_error change_decide(const struct variables_plan *plan,
                                     const struct variable_update *update,
                                     const struct place *place, bool *is_kept_out)
{
    struct decide *decide = plan->decide;
    const struct msg_control *control = &decide->command->control;
    bool is_approved = false;
    if (update->is_approved != NULL)
        TRY(wf_evaluate_truth(decide, plan->run, place, update->is_approved, &is_approved));
    if (is_approved && !control->keeps_approved && !control->changes_approved)
        return wf_reject(decide, PAWL_E_CONFLICT,
                         REASON_WITH(decide->arena, MIGRATION_CHANGES_APPROVED,
                                     named_text("version", plan->to->version),
                                     named_text("title", utf8_cut(update->title, 120))),
                         "version %.*s gives '%.*s' another value than was approved; nothing was "
                         "changed; migrate with the choice to keep or to change approved values",
                         TEXT_OF(plan->to->version), TEXT_OF(update->title));

    *is_kept_out = is_approved && control->keeps_approved;
    const char *words = is_approved ? "changes after its approval" : "changes";
    const struct consequence consequence = {
        .kind = *is_kept_out ? CONSEQUENCE_VALUE_KEPT : CONSEQUENCE_VALUE_CHANGED,
        .title = utf8_cut(update->title, 120),
        .message = wf_text(decide, "'%.*s' %s", TEXT_OF(update->title),
                           *is_kept_out ? "keeps its approved value" : words)};
    wf_consequence_add(decide, plan->run, consequence);
    return PAWL_OK;
}

/* Makes $tasks. Each name occurs once, however many items are at that task. */
static enum pawl_error task_names_make(struct decide *decide, const struct run *run,
                                       struct bytes *names_out)
{
    const struct token *token;
    const size_t count = run->definition->task_count;
    bool *is_current = arena_array(decide->arena, count, sizeof *is_current);
    memset(is_current, 0, count * sizeof *is_current);

    wf_migration_tokens(decide, run, &token);
    for (; token != NULL; token = token->next)
        for (uint32_t i = 0; i < token->frame_count; i++)
            is_current[token->frames[i].task] = true;

    const struct counted names = counted_array(decide->scratch);
    for (size_t i = 1; i < count; i++)
        if (is_current[i])
            pack_string(decide->scratch, run->definition->tasks[i]->name);
    counted_close(names);
    return wf_scratch_take(decide, names.head, names_out);
}

enum update_selection { UPDATES_ALL, UPDATES_UNTITLED };

static enum pawl_error updates_run(const struct variables_plan *plan,
                                   enum update_selection selection, struct bytes before,
                                   struct bytes *variables)
{
    struct decide *decide = plan->decide;
    const struct on_migrate *spec = plan->to->on_migrate;
    const struct bytes metadata =
        value_map_part(value_map_part(plan->run->definition->value, BYTES_LITERAL("document")),
                       BYTES_LITERAL("metadata"));
    struct bytes kept[EXPRESSION_SLOTS_MAX] = {[SLOT_CONTEXT] = before};
    kept[spec->previous_slot] = metadata.size > 0 ? metadata : value_null;
    kept[spec->tasks_slot] = plan->task_names;

    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    for (size_t i = 0; i < spec->update_count; i++) {
        const struct variable_update *update = &spec->updates[i];
        const struct place place = {.dot = *variables, .kept = kept};
        const bool is_titled = update->title.size > 0 || update->is_approved != NULL;
        if (is_titled && selection == UPDATES_UNTITLED)
            continue;

        struct bytes changed;
        bool is_kept = false;
        enum pawl_error error = wf_render_data(decide, plan->run, &place, update->filter, &changed);
        if (error == PAWL_OK && is_titled && !value_equal(changed, *variables))
            error = change_decide(plan, update, &place, &is_kept);
        if (error == PAWL_E_EXPRESSION)
            return wf_refuse_fault(decide, "cannot migrate the data, so nothing was changed");
        TRY(error);

        if (!is_kept)
            *variables = changed;
    }
    return PAWL_OK;
}

/* ---- every $context of the run ---- */

typedef enum pawl_error context_visitor(struct variables_plan *plan, uint32_t *number);

static enum pawl_error contexts_visit(struct variables_plan *plan, context_visitor *visit)
{
    struct run *run = plan->run;
    const struct token *token;
    const bool has_variables = run->row.context != 0;
    TRY(visit(plan, &run->row.context));

    wf_migration_tokens(plan->decide, run, &token);
    for (; token != NULL; token = token->next)
        for (uint32_t i = 0; i < token->frame_count; i++) {
            struct task_frame *frame = &token->frames[i];
            const struct task *task = wf_run_task(run, frame);
            const bool is_idle_lane = task->concurrency > 0 && frame->context == 0 && has_variables;
            if (!task_copies_context(task) || is_idle_lane)
                continue;

            TRY(visit(plan, &frame->context));
            if (task->kind->has_branches)
                TRY(visit(plan, &frame->context_before));
        }
    return PAWL_OK;
}

static enum pawl_error context_plan(struct variables_plan *plan, uint32_t *number)
{
    struct decide *decide = plan->decide;
    const struct bytes given = decide->command->control.variables;
    if (planned_find(plan, *number) != NULL)
        return PAWL_OK;

    struct planned_context *context = ARENA_NEW(decide->arena, struct planned_context);
    *context = (struct planned_context){
        .number = *number, .before = value_empty_map, .next = plan->contexts};
    plan->contexts = context;
    if (*number != 0)
        TRY(wf_value_get(decide, plan->run, *number, &context->before));

    context->after = context->before;
    if (given.size > 0)
        TRY(wf_lay_over(decide, context->before, given, &context->after));
    return updates_run(plan, UPDATES_ALL, context->before, &context->after);
}

static enum pawl_error context_store(struct variables_plan *plan, uint32_t *number)
{
    struct planned_context *context = planned_find(plan, *number);
    assert(context != NULL);
    if (value_equal(context->before, context->after))
        return PAWL_OK;

    if (number == &plan->run->row.context)
        plan->run->variables_set = (struct setting){context->before, context->after};
    if (context->new_number == 0)
        TRY(wf_value_add(plan->decide, plan->run, context->after, &context->new_number));
    *number = context->new_number;
    return PAWL_OK;
}

enum pawl_error wf_variables_plan(struct decide *decide, struct run *run,
                                  const struct definition *to, struct variables_plan *plan_out)
{
    *plan_out = (struct variables_plan){.decide = decide, .run = run, .to = to};
    if (bytes_equal(to->version, run->row.version))
        return PAWL_OK;

    TRY(wf_outdated_values_report(decide, run, to));
    if (to->on_migrate != NULL && !run_is_unbegun(&run->row)) {
        TRY(task_names_make(decide, run, &plan_out->task_names));
        return contexts_visit(plan_out, context_plan);
    }

    if (decide->command->control.variables.size == 0)
        return PAWL_OK;

    /* Released programs pass variables, which a migration has always ignored. */
    const struct consequence ignored = {
        .kind = CONSEQUENCE_VALUE_KEPT,
        .message = BYTES_LITERAL("the given variables are ignored, because the version has no "
                                 "'onMigrate' or the run is queued; set them separately")};
    wf_consequence_add(decide, run, ignored);
    return PAWL_OK;
}

enum pawl_error wf_plan_apply(struct variables_plan *plan)
{
    return plan->contexts != NULL ? contexts_visit(plan, context_store) : PAWL_OK;
}

/* ---- work that has started with the old variables ---- */

/* Returns NULL if the $context at the place stays as it is. */
static const struct planned_context *change_at(const struct variables_plan *plan,
                                               struct place place)
{
    const struct planned_context *context =
        planned_find(plan, *wf_token_context(plan->run, place.token, place.frame));
    return context != NULL && !value_equal(context->before, context->after) ? context : NULL;
}

enum pawl_error wf_plan_affects_step(const struct variables_plan *plan, const struct token *token,
                                     const struct step_row *step, bool *affects_out)
{
    const struct place place = {.token = token, .frame = wf_token_top(token)};
    const struct planned_context *context = change_at(plan, place);
    const struct template *with =
        context != NULL ? wf_variables_reader(plan->run, token, step) : NULL;

    struct bytes arguments = {NULL, 0};
    if (with != NULL)
        TRY(wf_variables_compare(plan->decide, plan->run, place, with,
                                 (struct setting){context->before, context->after}, &arguments));
    *affects_out = arguments.size > 0;
    return PAWL_OK;
}

enum pawl_error wf_plan_affects_loop(const struct variables_plan *plan, const struct token *token,
                                     uint32_t depth, bool *affects_out)
{
    const struct place place = {.token = token, .frame = &token->frames[depth]};
    const struct task *task = wf_run_task(plan->run, place.frame);
    const struct planned_context *context =
        task->items != NULL && task_has_design(task) ? change_at(plan, place) : NULL;
    *affects_out = false;
    if (context == NULL)
        return PAWL_OK;

    /* Untitled updates only add empty columns, which the items can do without. */
    struct setting change = {context->before, context->after};
    struct bytes items;
    TRY(updates_run(plan, UPDATES_UNTITLED, context->before, &change.before));
    TRY(wf_variables_compare(plan->decide, plan->run, place, task->items, change, &items));
    *affects_out = items.size > 0;
    return PAWL_OK;
}
