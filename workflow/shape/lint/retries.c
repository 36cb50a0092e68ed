#include "workflow/shape/lint/retries.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/analysis/repeated_write.h"
#include "workflow/definition/analysis/step_source.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/definition/calls/repetition.h"
#include "workflow/expression/syntax/compile.h"
#include "workflow/shape/lint/failures.h"
#include "workflow/shape/lint/field_use.h"
#include "workflow/shape/lint/routing.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

static bool is_raise(const struct task *task)
{
    return task->kind == &task_raise;
}

/* Returns a `try`, this one or one inside it, that keeps all failures from its pause, or NULL.
 * `handler_fails` selects the tasks that count as failures in the catch of `pausing`. */
static const struct task *catch_all_find(const struct compile *compile, const struct task *pausing,
                                         bool (*handler_fails)(const struct task *task))
{
    const struct task *found = NULL;
    for (uint32_t i = pausing->index; i <= pausing->last; i++) {
        const struct task *task = compile->tasks[i];
        const struct catch_spec *spec = task->catch_spec;
        if (task != pausing &&
            (task_is_tried_by(task, pausing) ? task_can_fail(task) : handler_fails(task)))
            return NULL;
        if (spec != NULL && catch_takes_every_error(spec)) {
            found = found != NULL ? found : task;
            i = spec->first != 0 ? spec->first - 1 : task->last;
        } else if (spec != NULL && spec->retry != NULL && spec->retry->attempt_limit.is_given) {
            return NULL;
        }
    }
    return found;
}

static enum pawl_error pause_check(struct compile *compile, const struct task *task)
{
    const struct task *catching = catch_all_find(compile, task, is_raise);
    if (catching == NULL)
        return PAWL_OK;
    const char *remedy = compile->definition->is_standard
                             ? "remove 'defaults: standard' and the 'try', or give that catch only "
                               "a 'retry', such as '{ limit: { attempt: { count: 0 } } }', or end "
                               "its 'do' with a 'raise'"
                             : "remove 'onFault', and catch only the errors that need no incident";
    TRY(compile_warn(compile, node_key(task_options(task), "onFault"),
                     FINDING(compile, UNREACHABLE_PAUSE, named_text("task", task->name),
                             named_text("try", catching->name)),
                     "'%.*s' never pauses for a failed step under its 'try', because the catch of "
                     "'%.*s' takes every error; %s",
                     TEXT_OF(task->name), TEXT_OF(catching->name), remedy));
    compile_mark_code(compile);
    /* The pause may be meant for a step of the catch. */
    compile_mark_blocking(compile, catch_all_find(compile, task, task_can_fail) != NULL);
    return PAWL_OK;
}

/* ---- what a second attempt repeats ---- */

/* Follows, in document order, the fields that can differ between two attempts of a `try`. */
struct attempt {
    struct compile *compile;
    const struct task *repeating;
    struct field_set context;
    struct field_set tested;    /* the fields of $context that the conditions so far have read */
    struct field_set *exported; /* by task: what it and the later tasks of the `try` export */
    bool has_new_list[DEFINITION_TASKS_MAX];
};

static bool template_varies(const struct attempt *attempt, const struct template *template,
                            const struct field_set *dot, const struct field_set *input)
{
    const struct {
        uint32_t root;
        const struct field_set *varying;
    } roots[] = {{ROOT_DOT, dot},
                 {SLOT_OUTPUT, dot},
                 {SLOT_INPUT, input},
                 {SLOT_CONTEXT, &attempt->context}};
    for (size_t i = 0; i < sizeof roots / sizeof roots[0]; i++) {
        const struct field_use use = roots[i].root == SLOT_CONTEXT
                                         ? template_updates(template, SLOT_CONTEXT)
                                         : template_reads(template, roots[i].root);
        if (use.reads_clock || field_sets_overlap(&use.read, roots[i].varying))
            return true;
    }
    return false;
}

/* Collects the varying fields of a template's result, which may build on the value of `root`. */
struct variation {
    const struct attempt *attempt;
    const struct field_set *dot, *input;
    uint32_t root;
    struct field_set *result;
};

static void member_follow(const struct variation *variation, struct bytes key,
                          const struct template *value)
{
    if (template_varies(variation->attempt, value, variation->dot, variation->input))
        field_set_add(variation->result, &(struct field_set){.name = {key}, .count = 1});
}

static bool has_literal_keys(const struct node *object)
{
    for (uint32_t i = 0; i < object->count; i += 2)
        if (object->child[i]->kind != NODE_CONSTANT ||
            object->child[i]->constant.kind != DATUM_STRING)
            return false;
    return true;
}

/* The parser limits the depth. */
static void fields_follow(const struct variation *variation, const struct template *template)
{
    const struct node *node =
        template->kind == TEMPLATE_EXPRESSION ? template->expression->root : NULL;
    struct expression child = {0};
    const struct template part = {.kind = TEMPLATE_EXPRESSION, .expression = &child};
    if (template->kind == TEMPLATE_MAP) {
        for (size_t i = 0; i < template->count; i++)
            member_follow(variation, template->keys[i], &template->parts[i]);
    } else if (node != NULL && node->kind == NODE_OBJECT && has_literal_keys(node)) {
        for (uint32_t i = 0; i < node->count; i += 2) {
            child.root = node->child[i + 1];
            member_follow(variation, datum_bytes(node->child[i]->constant), &part);
        }
    } else if (node != NULL && node->kind == NODE_OPERATE &&
               (node->operation == OPERATE_ADD || node->operation == OPERATE_MULTIPLY)) {
        for (uint32_t i = 0; i < node->count; i++) {
            child.root = node->child[i];
            fields_follow(variation, &part);
        }
    } else if (template_varies(variation->attempt, template, variation->dot, variation->input)) {
        const struct field_use use = template_updates(template, variation->root);
        field_set_add(variation->result, &use.written);
        if (variation->root != SLOT_CONTEXT)
            field_set_add(variation->result, variation->input);
    }
}

/* Replaces `data` with the varying fields of a template's result. `root` stands for `input`. */
static void template_follow(const struct attempt *attempt, const struct template *template,
                            uint32_t root, const struct field_set *input, struct field_set *data)
{
    struct field_set result = {0};
    if (template == NULL)
        return;
    fields_follow(&(struct variation){attempt, data, input, root, &result}, template);
    if (template->kind == TEMPLATE_EXPRESSION &&
        template_reads(template, SLOT_CONTEXT).read.has_unknown)
        field_set_add(&result, &attempt->context);
    *data = result;
}

static bool list_varies(const struct attempt *attempt, const struct task *loop,
                        const struct field_set *input)
{
    const struct field_use use = template_reads(loop->items, SLOT_CONTEXT);
    return template_varies(attempt, loop->items, input, input) ||
           field_sets_overlap(&use.read, &attempt->context) ||
           field_sets_overlap(&use.read, &attempt->exported[loop->index]);
}

static void list_follow(struct attempt *attempt, uint32_t first, struct field_set *data);

static void body_follow(struct attempt *attempt, const struct task *task,
                        const struct field_set *input, struct field_set *data)
{
    if (task->kind == &task_for || task->is_batch)
        attempt->has_new_list[task->index] = list_varies(attempt, task, input);
    if (task->kind == &task_set || task->kind == &task_function)
        template_follow(attempt, task->spec, ROOT_DOT, input, data);
    data->has_unknown |= task->kind == &task_call || task->awaits_child ||
                         task->kind == &task_listen || task->kind == &task_subscription;
    list_follow(attempt, task->first, data);
    for (uint32_t i = task->index + 1; i <= task->last; i = attempt->compile->tasks[i]->last + 1) {
        if (task->kind->has_branches ? i == task->first
                                     : task->catch_spec == NULL || i != task->catch_spec->first)
            continue;
        struct field_set other = *input;
        list_follow(attempt, i, &other);
        field_set_add(data, &other);
    }
}

static void list_follow(struct attempt *attempt, uint32_t first, struct field_set *data)
{
    for (uint32_t i = first; i != 0; i = attempt->compile->tasks[i]->next) {
        const struct task *task = task_extended(attempt->compile->tasks[i]);
        const struct field_set entry = *data;
        template_follow(attempt, task->input_from, ROOT_DOT, &entry, data);
        const struct field_set input = *data;
        body_follow(attempt, task, &input, data);
        template_follow(attempt, task->output_as, SLOT_INPUT, &input, data);
        struct field_set exported = {0};
        if (task->export_as != NULL)
            fields_follow(&(struct variation){attempt, data, &input, SLOT_CONTEXT, &exported},
                          task->export_as);
        field_set_add(&attempt->context, &exported);
        if (task->condition != NULL)
            field_set_add(data, &entry);
    }
}

/* A retry does not restore $context, so an export after the start of a loop changes its list. */
static void exports_collect(struct attempt *attempt)
{
    struct field_set later = {0};
    for (uint32_t i = attempt->repeating->last; i > attempt->repeating->index; i--) {
        const struct task *task = attempt->compile->tasks[i];
        if (task->export_as != NULL && task_is_tried_by(task, attempt->repeating) &&
            compile_concurrent_loop(attempt->compile, task) ==
                compile_concurrent_loop(attempt->compile, attempt->repeating)) {
            const struct field_use use = template_updates(task->export_as, SLOT_CONTEXT);
            field_set_add(&later, &use.written);
            later.has_unknown = false;
        }
        attempt->exported[i] = later;
    }
}

/* Returns whether a worker could skip the step because it has seen its idempotency key. */
static bool relies_on_key(const struct compile *compile, const struct task *task)
{
    const struct bytes with = value_map_part(task->source, BYTES_LITERAL("with"));
    const struct bytes method = step_argument(compile, task, "method");
    if (bytes_have_prefix(task->call_type, BYTES_LITERAL("sql.")) &&
        step_argument(compile, task, "businessKey").size > 0)
        return false;

    const bool is_read = step_is_read(task->call_type, with) ||
                         value_map_is_true(with, BYTES_LITERAL("readOnly")) ||
                         (method_can_be(method, "get") && !argument_is_computed(method));
    return task->call_type.size > 0 && !task->is_human && !task->is_harmless && !is_read &&
           !headers_have_key(step_argument(compile, task, "headers"));
}

static bool has_keyed_step(const struct compile *compile, const struct task *loop)
{
    for (uint32_t i = loop->index + 1; i <= loop->last; i++)
        if (relies_on_key(compile, compile->tasks[i]))
            return true;
    return false;
}

static enum pawl_error loop_check(const struct attempt *attempt, const struct task *task)
{
    struct compile *compile = attempt->compile;
    const struct task *repeating = attempt->repeating;
    if (attempt->has_new_list[task->index] && has_keyed_step(compile, task)) {
        TRY(compile_warn(compile, task->name,
                         FINDING(compile, RECOMPUTED_LIST, named_text("task", task->name),
                                 named_text("try", repeating->name)),
                         "a retry of '%.*s' computes the list of '%.*s' again; if the list has "
                         "changed, items get the idempotency keys of other items, and a worker "
                         "can skip them as done; compute the list before the 'try', or remove "
                         "the 'try' and rely on each step's default retry",
                         TEXT_OF(repeating->name), TEXT_OF(task->name)));
        compile_mark_code(compile);
        compile_mark_blocking(compile, true);
    }
    return PAWL_OK;
}

/* Returns true for a `try` that a policy or an operator can retry. */
static bool can_retry(const struct compile *compile, const struct task *task)
{
    const struct retry_policy *retry = task->catch_spec != NULL ? task->catch_spec->retry : NULL;
    return (retry != NULL && (!retry->has_count || retry->count > 0)) ||
           (task->asks_person && catch_all_find(compile, task, task_can_fail) == NULL);
}

/* Adds the fields of $context by which the task can skip itself or later tasks. */
static void guards_note(struct attempt *attempt, const struct task *task)
{
    const struct switch_spec *spec = task->kind == &task_switch ? task->spec : NULL;
    const size_t case_count = spec != NULL ? spec->count : 0;
    for (size_t i = 0; i <= case_count; i++) {
        const struct template test = {.kind = TEMPLATE_EXPRESSION,
                                      .expression =
                                          i < case_count ? spec->cases[i].when : task->condition};
        if (test.expression == NULL)
            continue;
        const struct field_use use = template_reads(&test, SLOT_CONTEXT);
        field_set_add(&attempt->tested, &use.read);
    }
}

/* A retry does not restore $context, so the task can export a flag by which it is then skipped. */
static bool may_be_skipped(const struct attempt *attempt, const struct task *task)
{
    return field_sets_overlap(&attempt->tested, &attempt->exported[task->index]);
}

static enum pawl_error at_most_once_check(const struct attempt *attempt, const struct task *task)
{
    struct compile *compile = attempt->compile;
    const struct task *repeating = attempt->repeating;
    if (!task->is_at_most_once || !try_can_fail_after(compile, repeating, task))
        return PAWL_OK;

    TRY(compile_warn(compile, task->name,
                     FINDING(compile, REPEATED_AT_MOST_ONCE, named_text("task", task->name),
                             named_text("try", repeating->name)),
                     "a retry of '%.*s' runs '%.*s' again after it has completed, although it is "
                     "at most once; give it a 'try' of its own, or remove the 'try' and rely on "
                     "each step's default retry",
                     TEXT_OF(repeating->name), TEXT_OF(task->name)));
    compile_mark_code(compile);
    compile_mark_blocking(compile, !may_be_skipped(attempt, task));
    return PAWL_OK;
}

static enum pawl_error request_check(const struct attempt *attempt, const struct task *task)
{
    struct compile *compile = attempt->compile;
    const struct task *repeating = attempt->repeating;
    if (task->is_at_most_once || !repeated_write_is_of_service(compile, task) ||
        !try_can_fail_after(compile, repeating, task))
        return PAWL_OK;

    TRY(compile_warn(compile, task->name,
                     FINDING(compile, REPEATED_REQUEST, named_text("task", task->name),
                             named_text("try", repeating->name)),
                     "a retry of '%.*s' sends the request of '%.*s' again after it has succeeded; "
                     "give it a 'try' of its own, or set 'repeatable: true' if it only reads or "
                     "%.*s has an 'idempotency' header",
                     TEXT_OF(repeating->name), TEXT_OF(task->name), TEXT_OF(task->call_type)));
    compile_mark_code(compile);
    compile_mark_blocking(compile, repeated_write_is_certain(compile, task) &&
                                       !may_be_skipped(attempt, task));
    return PAWL_OK;
}

static enum pawl_error child_check(const struct attempt *attempt, const struct task *repeating,
                                   const struct task *task)
{
    struct compile *compile = attempt->compile;
    if (task->kind != &task_subflow)
        return PAWL_OK;
    if (task->awaits_child || try_can_fail_after(compile, repeating, task)) {
        TRY(compile_warn(compile, task->name,
                         FINDING(compile, REPEATED_CHILD, named_text("task", task->name),
                                 named_text("try", repeating->name)),
                         "a retry of '%.*s' starts '%.*s' as a new child, which repeats completed "
                         "steps under new idempotency keys; move the child out of this 'try', and "
                         "let the child retry its own steps",
                         TEXT_OF(repeating->name), TEXT_OF(task->name)));
        compile_mark_code(compile);

        /* A jump back can be a loop that needs a new child. */
        compile_mark_blocking(compile, !compile->definition->is_standard &&
                                           attempt->repeating != NULL &&
                                           task_is_tried_by(task, attempt->repeating) &&
                                           try_can_fail_after(compile, attempt->repeating, task) &&
                                           !may_be_skipped(attempt, task));
    }
    return PAWL_OK;
}

enum pawl_error retries_check(struct compile *compile, struct arena *arena)
{
    const struct task *restarting = NULL;
    struct attempt attempt = {
        .compile = compile,
        .exported = arena_array(arena, compile->task_count, sizeof *attempt.exported)};
    if (attempt.exported == NULL)
        return PAWL_E_NO_MEMORY;
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (task->asks_person)
            TRY(pause_check(compile, task));
        /* A jump gives the steps new keys, so it cannot confuse the items of a loop. */
        if (attempt.repeating != NULL && task_is_tried_by(task, attempt.repeating)) {
            guards_note(&attempt, task);
            TRY(loop_check(&attempt, task));
            TRY(at_most_once_check(&attempt, task));
            TRY(request_check(&attempt, task));
        } else if (can_retry(compile, task)) {
            struct field_set data = {0};
            attempt.repeating = task;
            attempt.context = attempt.tested = data;
            exports_collect(&attempt);
            list_follow(&attempt, task->first, &data);
        }
        /* The outermost `try` that repeats covers those inside it. */
        if (restarting != NULL && task_is_tried_by(task, restarting))
            TRY(child_check(&attempt, restarting, task));
        else if (can_retry(compile, task) || catch_jumps_back(compile, task))
            restarting = task;
    }
    return PAWL_OK;
}
