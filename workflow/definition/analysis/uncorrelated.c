#include "workflow/definition/analysis/uncorrelated.h"

#include "proto/reasons/reasons.h"

/* `correlate: {}` states that the filter is meant for broadcasts. */
static bool matches_in_every_run(const struct event_filter *filter, struct bytes node)
{
    struct bytes correlate;
    if (filter->of_run != NULL ||
        (node_get(node, "correlate", &correlate) && node_pairs_of(correlate).left == 0))
        return false;
    for (size_t i = 0; i < filter->key_count; i++)
        if (filter->keys[i].expected != NULL && filter->keys[i].expected->kind != TEMPLATE_VALUE)
            return false;
    return true;
}

/* Returns the filter of `one`, `any` or `all` by which every run continues, or an empty view.
 * Advances `filters` past those of the strategy. */
static struct bytes shared_filter_find(struct bytes strategy, const struct event_filter **filters)
{
    struct bytes node, list = {NULL, 0}, found = {NULL, 0};
    if (node_get(strategy, "one", &node))
        return matches_in_every_run((*filters)++, node) ? node : found;
    const bool needs_all = !node_get(strategy, "any", &list) && node_get(strategy, "all", &list);
    bool has_specific = false;
    for (struct node_elements at = node_elements_of(list); node_element_next(&at, &node);) {
        if (!matches_in_every_run((*filters)++, node))
            has_specific = true;
        else if (found.size == 0)
            found = node;
    }
    return needs_all && has_specific ? bytes_of(NULL, 0) : found;
}

enum pawl_error uncorrelated_listens_find(struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        const struct event_filter *filters = task->filters;
        struct bytes to, until;
        if (task->filter_count == 0 || task->takes_only_signals ||
            !node_get(value_map_part(task->source, BYTES_LITERAL("listen")), "to", &to))
            continue;
        struct bytes shared = shared_filter_find(to, &filters);
        if (node_get(to, "until", &until))
            shared = shared_filter_find(until, &filters);
        if (shared.size == 0)
            continue;
        TRY(compile_warn(
            compile, shared, FINDING(compile, UNCORRELATED_LISTEN, named_text("task", task->name)),
            "one published event can complete '%.*s' in every waiting run; add "
            "\"correlate: { id: { from: .data.id, expect: '${ $workflow.workflowId }' "
            "} }\", 'signalsOnly: true' under metadata.pawl, or \"correlate: {}\" for a broadcast",
            TEXT_OF(task->name)));
        compile_mark_code(compile);
        compile_mark_blocking(compile, !compile->definition->is_standard);
    }
    return PAWL_OK;
}

static bool may_take(const struct task *task, struct bytes type)
{
    for (uint32_t i = 0; i < task->filter_count; i++)
        if (task->filters[i].type.size == 0 || bytes_equal(task->filters[i].type, type))
            return true;
    return false;
}

static enum pawl_error rivals_reject(struct compile *compile, const struct task *task,
                                     struct bytes type)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *other = compile->tasks[i];
        if (!other->takes_only_signals && may_take(other, type))
            return compile_fail(
                compile, other->name, PAWL_E_INVALID,
                FINDING(compile, CONFLICTING_KEYS, named_string("key", "signalsOnly")),
                "'%.*s' can take published events of the type '%.*s', which '%.*s' accepts only as "
                "a signal; give both 'signalsOnly', or different types",
                TEXT_OF(other->name), TEXT_OF(type), TEXT_OF(task->name));
    }
    return PAWL_OK;
}

enum pawl_error mixed_signal_types_reject(struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        for (uint32_t k = 0; task->takes_only_signals && k < task->filter_count; k++)
            TRY(rivals_reject(compile, task, task->filters[k].type));
    }
    return PAWL_OK;
}
