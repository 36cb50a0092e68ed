/* A migrated run continues where it is, so it never asks an approver whom the new version has put
 * before that place.
 *
 * For example, version 2 asks a director about totals above 500, ahead of the payment. A request
 * for 800 that waits for its payment would be paid without the director. One for 80 loses nothing,
 * so the cases of a Choice are evaluated. Inside a finished loop they cannot be, and count as met.
 */
#include "workflow/shape/migration/skipped_approvals.h"

#include "proto/base/utf8.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/repair/consequences.h"
#include "workflow/run/repair/outdated_values.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/value.h"
#include "workflow/tasks/specs.h"

struct approval_check {
    struct decide *decide;
    struct run *run;
    const struct counterparts *tasks;
    struct branch_progress branch;
    struct bytes variables;
};

static bool has_text(struct bytes map, const char *key, const char *text)
{
    return bytes_equal(value_map_string(map, bytes_string(key)), bytes_string(text));
}

/* As `isApproval` in the designer: a person other than the requester can refuse. */
static bool is_approval(const struct task *block)
{
    const struct bytes settings = block_settings(block);
    if (!has_text(settings, "kind", "ask") ||
        value_map_is_true(settings, BYTES_LITERAL("requester")))
        return false;

    struct node_elements branches = block_branches(block);
    for (struct bytes branch; node_element_next(&branches, &branch);)
        if (has_text(branch, "on", "answer") &&
            (value_map_is_true(branch, BYTES_LITERAL("refuses")) ||
             has_text(value_map_part(branch, BYTES_LITERAL("exit")), "kind", "stop")))
            return true;
    return false;
}

static bool contains(const struct task *task, uint32_t index)
{
    return task->index <= index && index <= task->last;
}

/* Returns the `switch` of which the task is a case, or NULL. The cases follow it in its list. */
static const struct task *switch_before(const struct definition *definition,
                                        const struct task *task)
{
    const struct task *block = definition->tasks[task->owner];
    for (uint32_t i = block->first; task_has_design(block) && i != 0 && i < task->index;
         i = definition->tasks[i]->next)
        if (definition->tasks[i]->kind == &task_switch)
            return definition->tasks[i];
    return NULL;
}

/* ---- is it new? ---- */

static bool has_other_cases(const struct counterparts *tasks, const struct task *approval)
{
    for (const struct task *at = approval; at->index != 0; at = tasks->to->tasks[at->owner]) {
        const struct task *choice = switch_before(tasks->to, at);
        if (choice != NULL &&
            !value_equal(choice->source, tasks->from->tasks[tasks->back[choice->index]]->source))
            return true;
    }
    return false;
}

static bool is_in_loop(const struct definition *definition, const struct task *task, uint32_t first)
{
    for (; task->index != 0 && task->index >= first; task = definition->tasks[task->owner])
        if (task->items != NULL)
            return true;
    return false;
}

/* An old approval is new to a run that only a changed condition, such as a lower limit, sends
 * there. The answers of a loop's items are not in the request's record. */
static bool is_new(const struct approval_check *check, const struct task *approval)
{
    const struct counterparts *tasks = check->tasks;
    const uint32_t old = tasks->back[approval->index];
    if (old == 0 || !is_approval(tasks->from->tasks[old]))
        return true;

    const struct bytes record = value_map_part(check->variables, BYTES_LITERAL("request"));
    const struct bytes id = value_map_string(block_settings(approval), BYTES_LITERAL("id"));
    return !is_in_loop(tasks->to, approval, 0) && value_map_part(record, id).size == 0 &&
           has_other_cases(tasks, approval);
}

/* ---- has the run passed it? ---- */

/* A condition that fails may hold for the run, and leaves no trace in the decision. */
static enum pawl_error case_is_possible(const struct approval_check *check,
                                        const struct task *choice, const struct task *task,
                                        bool *is_possible_out)
{
    struct decide *decide = check->decide;
    const struct switch_spec *spec = choice->spec;
    const struct bytes kept[EXPRESSION_SLOTS_MAX] = {[SLOT_CONTEXT] = check->variables};
    const struct place place = {.dot = value_null, .kept = kept};
    const struct fault fault = decide->fault;
    const struct doubt *doubt = decide->doubt;

    *is_possible_out = false;
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    for (size_t i = 0; i < spec->count; i++) { /* the designer puts the default last */
        const struct switch_case *each = &spec->cases[i];
        bool is_met = true;
        const enum pawl_error error =
            each->when != NULL ? wf_evaluate_truth(decide, check->run, &place, each->when, &is_met)
                               : PAWL_OK;
        if (error != PAWL_OK && error != PAWL_E_EXPRESSION && error != PAWL_E_DOUBT)
            return error;
        decide->fault = fault;
        decide->doubt = doubt;

        if (error != PAWL_OK || is_met) {
            *is_possible_out = error != PAWL_OK ||
                               (each->flow.kind == FLOW_TASK && each->flow.task == task->index);
            break;
        }
    }
    return PAWL_OK;
}

static bool is_in_finished_item(const struct approval_check *check, const struct task *approval)
{
    const struct token *token = check->branch.token;
    for (uint32_t depth = 0; depth < token->frame_count; depth++) {
        const struct task *loop = wf_run_task(check->run, &token->frames[depth]);
        if (loop->items != NULL && contains(loop, approval->index) &&
            wf_loop_has_finished_item(token, depth, loop))
            return true;
    }
    return false;
}

static enum pawl_error is_passed(const struct approval_check *check, const struct task *approval,
                                 bool *is_passed_out)
{
    const struct definition *to = check->tasks->to;
    const struct branch_progress *branch = &check->branch;
    *is_passed_out = is_in_finished_item(check, approval);
    if (*is_passed_out || approval->last >= branch->ahead)
        return PAWL_OK;

    /* Finds the outermost task around the approval that the branch has left behind. */
    const struct task *left = approval;
    while (left->owner != 0 && to->tasks[left->owner]->last < branch->ahead)
        left = to->tasks[left->owner];

    /* Another parallel branch has its own token, and another case was not chosen. */
    const struct task *around = to->tasks[left->owner];
    if (contains(around, branch->task) && !contains(left, branch->task) &&
        (around->kind->has_branches || switch_before(to, left) != NULL))
        return PAWL_OK;

    *is_passed_out = true;
    for (const struct task *at = approval; at != left && *is_passed_out;
         at = to->tasks[at->owner]) {
        const struct task *choice = switch_before(to, at);
        if (choice != NULL && !contains(at, branch->task) && !is_in_loop(to, choice, left->index))
            TRY(case_is_possible(check, choice, at, is_passed_out));
    }
    return PAWL_OK;
}

enum pawl_error skipped_approvals_report(struct decide *decide, struct run *run,
                                         const struct counterparts *tasks,
                                         struct branch_progress branch)
{
    struct approval_check check = {decide, run, tasks, branch, value_empty_map};
    const uint32_t context = *wf_token_context(run, branch.token, NULL);
    if (!tasks->is_by_block || context == 0)
        return PAWL_OK;
    TRY(wf_value_get(decide, run, context, &check.variables));

    for (uint32_t i = 1; i < tasks->to->task_count; i++) {
        const struct task *block = tasks->to->tasks[i];
        bool is_skipped = is_approval(block) && is_new(&check, block);
        if (is_skipped)
            TRY(is_passed(&check, block, &is_skipped));
        if (!is_skipped)
            continue;

        const struct bytes title =
            utf8_cut(value_map_string(block_settings(block), BYTES_LITERAL("title")), 120);
        const struct consequence skipped = {
            .kind = CONSEQUENCE_APPROVAL_SKIPPED,
            .task = block,
            .title = title,
            .message = wf_text(decide, "'%.*s' is a new approval, but the run has passed its place",
                               TEXT_OF(title))};
        wf_consequence_add(decide, run, skipped);
    }
    return PAWL_OK;
}
