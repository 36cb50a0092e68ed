/* Traps: what a definition can say, and its writer has probably not meant.
 *
 * Whoever means it can say so: with a `then` that is written out, a case without `when`, a timeout
 * of many days.
 */
#include "workflow/definition/analysis/trap.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/analysis/dead_code.h"
#include "workflow/definition/analysis/program_check.h"
#include "workflow/definition/read/background.h"
#include "workflow/definition/read/compile.h"

/* ---- Where the flow goes. ---- */

/* The task of the same list that a way leads to; 0: out of it. */
static uint32_t way_target(const struct task *task, const struct way_on *way)
{
    return way->flow->kind == FLOW_TASK       ? way->flow->task
           : way->flow->kind == FLOW_CONTINUE ? task->next
                                              : 0;
}

/* Mark what can follow a task in its list. */
static void reach(const struct compile *compile, uint32_t from, bool *is_reached)
{
    uint32_t waiting[DEFINITION_TASKS_MAX], count = 0;
    waiting[count++] = from;
    while (count > 0) {
        const struct task *task = compile->tasks[waiting[--count]];
        struct way_on way;
        for (uint32_t i = 0; task_way(task, i, &way); i++) {
            const uint32_t target = way_target(task, &way);
            if (target == 0 || is_reached[target])
                continue;
            is_reached[target] = true;
            waiting[count++] = target;
        }
    }
}

static enum pawl_error unreachable_find(struct compile *compile)
{
    bool is_reached[DEFINITION_TASKS_MAX] = {true}, is_behind[DEFINITION_TASKS_MAX] = {false};
    for (uint32_t i = 1; i < compile->task_count; i++)
        is_behind[compile->tasks[i]->next] = true;
    for (uint32_t i = 1; i < compile->task_count; i++)
        if (!is_behind[i]) { /* its list begins with it */
            is_reached[i] = true;
            reach(compile, i, is_reached);
        }
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (is_reached[i])
            continue;
        TRY(compile_warn(compile, task->name,
                         FINDING(compile, UNREACHABLE_TASK, named_text("task", task->name)),
                         "'%.*s' is unreachable: no task leads to it", TEXT_OF(task->name)));
        reach(compile, i, is_reached); /* the rest follows from that */
        i = task->last;
    }
    return PAWL_OK;
}

static bool has_then(const struct task *task)
{
    struct bytes then;
    return node_get(task->source, "then", &then);
}

/* It goes on as its `then` says, which is not written out. */
static bool simply_goes_on(const struct task *task)
{
    struct way_on way;
    for (uint32_t i = 0; !has_then(task) && task_way(task, i, &way); i++)
        if (way.flow == &task->flow)
            return true;
    return false;
}

/* The case that leads to a task; false: none does. */
static bool case_find(const struct task *choice, uint32_t target, struct way_on *way_out)
{
    for (uint32_t i = 0; task_way(choice, i, way_out); i++)
        if (way_out->name.size > 0 && target != 0 && way_target(choice, way_out) == target)
            return true;
    return false;
}

/* One case goes on into what another one leads to. */
static enum pawl_error fall_through_find(struct compile *compile, const struct task *choice)
{
    struct way_on way, other;
    for (uint32_t i = 0; task_way(choice, i, &way); i++) {
        if (way.flow == &choice->flow && simply_goes_on(choice) &&
            case_find(choice, choice->next, &other))
            TRY(compile_warn(compile, choice->name,
                             FINDING(compile, MISSING_DEFAULT_CASE,
                                     named_text("task", choice->name),
                                     named_text("case", other.name)),
                             "if no case of '%.*s' matches, the flow falls through into the case "
                             "'%.*s'; add a case without 'when' as the default",
                             TEXT_OF(choice->name), TEXT_OF(other.name)));
        const struct task *target = compile->tasks[way_target(choice, &way)];
        /* A jump back repeats tasks in the order in which they have already run. */
        if (way.name.size == 0 || target->index < choice->index || !simply_goes_on(target) ||
            !case_find(choice, target->next, &other) || !task_can_continue(compile, target))
            continue;
        TRY(compile_warn(
            compile, target->name,
            FINDING(compile, FALL_THROUGH, named_text("task", target->name),
                    named_text("next", compile->tasks[target->next]->name),
                    named_text("case", other.name)),
            "after '%.*s' the flow falls through to '%.*s', as in the case '%.*s'; add "
            "a 'then', which is 'continue' if that is intended",
            TEXT_OF(target->name), TEXT_OF(compile->tasks[target->next]->name),
            TEXT_OF(other.name)));
        /* The `if` of the next task may keep the cases apart. */
        const bool is_guarded = task_extended(compile->tasks[target->next])->condition != NULL;
        compile_mark_blocking(compile, !compile->definition->is_standard && !is_guarded);
    }
    return PAWL_OK;
}

/* ---- export. ---- */

/* One task may run after the other has ended, in the same branch. */
static bool may_follow(const struct compile *compile, const struct task *before,
                       const struct task *after)
{
    bool is_reached[DEFINITION_TASKS_MAX] = {false};
    uint32_t around = before->owner;
    while (after->index > compile->tasks[around]->last && around != 0)
        around = compile->tasks[around]->owner;
    while (before->owner != around) {
        before = compile->tasks[before->owner];
        if (before->concurrency > 0) /* the $context of an item is discarded */
            return false;
    }
    while (after->owner != around)
        after = compile->tasks[after->owner];
    if (compile->tasks[around]->kind->has_branches || before == after)
        return false;
    reach(compile, before->index, is_reached);
    const struct catch_spec *spec = compile->tasks[around]->catch_spec;
    const bool is_in_catch = spec != NULL && spec->first != 0 && after->index >= spec->first;
    return is_reached[after->index] || (is_in_catch && before->index < spec->first);
}

static enum pawl_error export_check(struct compile *compile, const struct task *task)
{
    struct bytes export = {NULL, 0};
    (void)node_get(task->source, "export", &export);
    const struct bytes key = node_key(task->source, "export");
    if (!compile->reads_context)
        return compile_warn(compile, key, REASON(UNREAD_EXPORT),
                            "'export' changes only $context, which nothing here reads; use "
                            "'output' to change what the next task receives");
    if ((task->export_as->slots & (uint64_t)1 << SLOT_CONTEXT) != 0)
        return PAWL_OK;
    for (uint32_t i = task->index - 1; i > 0; i--) {
        const struct task *before = compile->tasks[i];
        if (before->export_as != NULL && may_follow(compile, before, task))
            return compile_warn(
                compile, key,
                FINDING(compile, REPLACED_CONTEXT, named_text("earlier", before->name)),
                "this replaces all of $context, including what '%.*s' exported; "
                "use '$context + { ... }' to keep it",
                TEXT_OF(before->name));
    }
    return PAWL_OK;
}

/* ---- Waiting. ---- */

/* What a program under `run` gives may not be awaited. */
static bool waits_for_worker(const struct task *task)
{
    struct bytes run, await;
    bool is_awaited = true;
    if (node_get(task->source, "run", &run) && node_get(run, "await", &await))
        (void)value_boolean(await, &is_awaited);
    return task->call_type.size > 0 && is_awaited && workflow_run_by(task).size == 0;
}

/* Leases and alerts cover a worker, but not a person, a callback or a message. */
static bool needs_only_a_worker(const struct task *task)
{
    return !task->is_human && !task->is_part && task->callback_secret.size == 0;
}

/* Returns whether a branch starts with a `wait`, and then finishes without waiting for a person, an
 * event or another round. */
static bool is_deadline_branch(const struct compile *compile, const struct task *branch)
{
    const struct task *first = branch;
    while (first->first != 0 && first->condition == NULL && !first->kind->has_rounds)
        first = compile->tasks[first->first];
    /* A built-in function, such as pawl.compensate, has no key. */
    const char *key = first->kind->key;
    if (key == NULL || strcmp(key, "wait") != 0 || first->condition != NULL)
        return false;

    for (uint32_t i = branch->index; i <= branch->last; i++) {
        const struct task *task = compile->tasks[i];
        struct way_on way;
        if (task->is_human || task->filter_count > 0)
            return false;
        for (uint32_t k = 0; task_way(task, k, &way); k++)
            if (way.flow->kind == FLOW_TASK && way.flow->task <= i)
                return false;
    }
    return true;
}

static bool races_deadline(const struct compile *compile, const struct task *fork,
                           const struct task *branch)
{
    if (!value_map_is_true(value_map_part(fork->source, BYTES_LITERAL("fork")),
                           BYTES_LITERAL("compete")))
        return false;
    for (uint32_t i = fork->index + 1; i <= fork->last; i = compile->tasks[i]->last + 1)
        if (i != branch->index && !branch_is_background(fork, compile->tasks[i]) &&
            is_deadline_branch(compile, compile->tasks[i]))
            return true;
    return false;
}

/* Of its own, or of something around it. */
static bool has_time_limit(const struct compile *compile, const struct task *task)
{
    struct bytes part;
    if (node_get(task->source, "consume", &part) && node_get(part, "for", &part))
        return true; /* the step of a subscription */
    for (const struct task *inner = task;; inner = task, task = compile->tasks[task->owner]) {
        const struct catch_spec *spec = task->catch_spec;
        const bool is_tried = inner != task && spec != NULL && spec->retry != NULL &&
                              (spec->first == 0 || inner->index < spec->first);
        if (task->timeout.is_given || task->attempt_timeout_us != 0 ||
            (is_tried && spec->retry->attempt_limit.is_given) ||
            (task->kind->has_branches && races_deadline(compile, task, inner)))
            return true;
        if (task->index == 0)
            return false;
    }
}

/* ---- Compensations in loops. ---- */

static bool is_committed(const struct compile *compile, uint32_t task, uint32_t first,
                         uint32_t last)
{
    for (uint32_t i = first; i <= last; i++) {
        const struct task *commit = compile->tasks[i];
        if (commit->is_commit && commit->scope <= task &&
            (!commit->has_scope || task <= compile->tasks[commit->scope]->last))
            return true;
    }
    return false;
}

/* Returns whether the task is in a `try` of the loop whose `catch` compensates it. A loop that
 * jumps back after such a `try` repeats what was compensated. */
static bool is_compensated_stage(const struct compile *compile, uint32_t task, uint32_t first)
{
    const struct task *stage = compile->tasks[first];
    const struct catch_spec *spec = stage->catch_spec;
    if (spec == NULL || spec->first == 0 || task >= spec->first)
        return false;
    for (uint32_t i = spec->first; i != 0; i = compile->tasks[i]->next)
        if (compile->tasks[i]->condition == NULL &&
            bytes_equal(value_map_string(compile->tasks[i]->source, BYTES_LITERAL("call")),
                        BYTES_LITERAL("pawl.compensate")))
            return true;
    return false;
}

/* Returns the last task of the loop that starts with this one, or 0 if none does. A `for` over a
 * list that is written out has few iterations, and does not count. */
static uint32_t loop_end(const struct compile *compile, const struct task *start)
{
    const struct bytes items =
        value_map_part(value_map_part(start->source, BYTES_LITERAL("for")), BYTES_LITERAL("in"));
    const bool is_short = items.size > 0 && value_kind_of(items) == VALUE_ARRAY;
    uint32_t last = start->kind->has_rounds && !is_short ? start->last : 0;
    for (const struct task *task = start; task->index != 0; task = compile->tasks[task->next]) {
        struct way_on way;
        for (uint32_t i = 0; task_way(task, i, &way); i++)
            if (way.flow->kind == FLOW_TASK && way.flow->task == start->index)
                last = task->last;
    }
    return last;
}

/* Lint cannot see the definition of a child, and takes it for a saga if its parent is one. */
static bool is_saga(const struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count; i++)
        if (compile->tasks[i]->compensation != NULL ||
            bytes_equal(value_map_string(compile->tasks[i]->source, BYTES_LITERAL("call")),
                        BYTES_LITERAL("pawl.compensate")))
            return true;
    return compile->definition->compensates_on_fault;
}

/* Warns once for each outermost loop. */
static enum pawl_error uncommitted_find(struct compile *compile)
{
    const bool has_saga_children = is_saga(compile);
    for (uint32_t first = 1; first < compile->task_count; first++) {
        const uint32_t last = loop_end(compile, compile->tasks[first]);
        for (uint32_t i = first; i <= last; i++) {
            const struct task *task = compile->tasks[i];
            const bool is_child = task->awaits_child && has_saga_children;
            if ((task->compensation == NULL && !is_child) ||
                is_committed(compile, i, first, last) || is_compensated_stage(compile, i, first))
                continue;
            TRY(compile_warn(
                compile, task->name,
                FINDING(compile, ACCUMULATING_COMPENSATIONS, named_text("task", task->name),
                        named_number("limit", COMPENSATIONS_MAX)),
                "'%.*s' stores a compensation in each iteration%s, and the run pauses "
                "at %d; end the iteration with 'call: pawl.commit'",
                TEXT_OF(task->name), is_child ? " whose child leaves one" : "", COMPENSATIONS_MAX));
            break;
        }
        /* The loops inside a stage are still to be checked. */
        if (!is_compensated_stage(compile, first, first))
            first = last > first ? last : first;
    }
    return PAWL_OK;
}

/* ---- Compensations of functions. ---- */

/* Another task of the call's function, or another iteration, can follow the step. */
static bool is_followed(const struct compile *compile, const struct task *call,
                        const struct task *step)
{
    for (const struct task *task = step; task != call; task = compile->tasks[task->owner])
        if (task->next != 0 || task->kind->has_rounds || task->kind->has_branches)
            return true;
    return false;
}

/* The compensation of a function's call is stored only when the whole function has completed. */
static enum pawl_error partial_find(struct compile *compile, const struct task *call)
{
    for (uint32_t i = call->index + 1; i <= call->last; i++) {
        const struct task *step = compile->tasks[i];
        if (step->call_type.size == 0 || step->compensation != NULL ||
            !is_followed(compile, call, step))
            continue;
        TRY(compile_warn(
            compile, call->name,
            FINDING(compile, UNCOMPENSATED_STEP, named_text("task", step->name),
                    named_text("call", call->name)),
            "'%.*s' is not compensated automatically if the reusable task fails after it, because "
            "the compensation of '%.*s' covers only a completed call; declare one on the step",
            TEXT_OF(step->name), TEXT_OF(call->name)));
        break;
    }
    return PAWL_OK;
}

/* ---- Names. ---- */

static enum pawl_error name_find(struct compile *compile, const struct task *task)
{
    static const char *const directives[] = {"continue", "exit", "end"};
    for (size_t i = 0; i < sizeof directives / sizeof directives[0]; i++)
        if (bytes_equal(task->name, bytes_string(directives[i])))
            return compile_warn(
                compile, task->name,
                FINDING(compile, RESERVED_TASK_NAME, named_text("task", task->name)),
                "'then' cannot lead to a task named '%s', because that name is a flow directive",
                directives[i]);
    return PAWL_OK;
}

/* An extension that no task has around it. */
static enum pawl_error idle_find(struct compile *compile)
{
    struct node_elements elements = node_elements_of(compile->extensions);
    struct bytes element;
    while (node_element_next(&elements, &element)) {
        struct node_pairs pairs = node_pairs_of(element);
        struct node_pair pair = {.key = {NULL, 0}};
        bool is_used = false;
        (void)node_pair_next(&pairs, &pair);
        for (uint32_t i = 1; i < compile->task_count && !is_used; i++)
            is_used = compile->tasks[i]->extension != NULL &&
                      compile->tasks[i]->extension->name.data == pair.key.data;
        if (!is_used)
            TRY(compile_warn(compile, pair.key,
                             FINDING(compile, UNUSED_EXTENSION, named_text("extension", pair.key)),
                             "'%.*s' extends no task of this definition", TEXT_OF(pair.key)));
    }
    return PAWL_OK;
}

/* ---- Options outside metadata.pawl. ---- */

static const char *const document_options[] = {
    "attributes", "defaults", "limits",   "onFault",  "onMigrate", "onSet", "priority", "record",
    "request",    "runBy",    "runLimit", "schedule", "steps",     "tool",  NULL};
static const char *const task_option_names[] = {
    "atMostOnce",  "attemptTimeout", "background",  "callback", "collect",  "commit",
    "compensate",  "compensateOn",   "concurrency", "context",  "failFast", "gather",
    "harmless",    "keep",           "onFault",     "priority", "record",   "since",
    "signalsOnly", "tolerate",       "until",       NULL};

/* A run is unsafe without these, and no author is likely to have own metadata of such a name. */
static bool is_protective(const char *option)
{
    static const char *const names[] = {"atMostOnce", "compensate", "compensateOn",
                                        "runBy",      "runLimit",   "signalsOnly"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (strcmp(option, names[i]) == 0)
            return true;
    return false;
}

static enum pawl_error stray_options_find(struct compile *compile, struct bytes owner,
                                          const char *const *names)
{
    struct bytes metadata, value;
    if (!node_get(owner, "metadata", &metadata))
        return PAWL_OK;
    for (; *names != NULL; names++) {
        if (!node_get(metadata, *names, &value))
            continue;
        TRY(compile_warn(compile, node_key(metadata, *names),
                         FINDING(compile, MISPLACED_OPTION, named_string("key", *names)),
                         "'%s' has no effect directly under 'metadata'; put it under "
                         "metadata.pawl, or rename it if it is your own",
                         *names));
        compile_mark_blocking(compile, is_protective(*names));
    }
    return PAWL_OK;
}

enum pawl_error traps_find(struct compile *compile)
{
    TRY(unreachable_find(compile));
    TRY(idle_find(compile));
    TRY(uncommitted_find(compile));
    TRY(stray_options_find(compile, value_map_part(compile->document, BYTES_LITERAL("document")),
                           document_options));
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        TRY(name_find(compile, task));
        TRY(stray_options_find(compile, task->source, task_option_names));
        TRY(program_check(compile, task));
        if (task->kind->way != NULL)
            TRY(fall_through_find(compile, task));
        if (task->compensation != NULL)
            TRY(partial_find(compile, task));
        if (task->export_as != NULL)
            TRY(export_check(compile, task));
        if (waits_for_worker(task) && !needs_only_a_worker(task) && !has_time_limit(compile, task))
            TRY(compile_warn(
                compile, task->name,
                FINDING(compile, NO_TIMEOUT, named_text("task", task->name),
                        named_string("waitsFor", task->is_human ? "decision" : "worker")),
                "'%.*s' has no timeout: if no %s, it waits forever", TEXT_OF(task->name),
                task->is_human ? "candidate decides" : "worker answers"));
        if (task->filter_count > 0 && !has_time_limit(compile, task))
            TRY(compile_warn(compile, task->name,
                             FINDING(compile, NO_TIMEOUT, named_text("task", task->name),
                                     named_string("waitsFor", "event")),
                             "'%.*s' has no timeout: if no event arrives, it waits forever",
                             TEXT_OF(task->name)));
    }
    return PAWL_OK;
}
