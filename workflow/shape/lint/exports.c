#include "workflow/shape/lint/exports.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/background.h"
#include "workflow/shape/lint/field_use.h"
#include "workflow/shape/lint/remedy.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

/* What one task does with $context. */
struct context_use {
    struct field_use export;
    struct field_set read, read_after; /* before or during its body, and after it */
    uint32_t jump_target;              /* the first task to which it can jump, or itself */
};

struct check {
    struct compile *compile;
    const struct data_flow *flow;
    struct context_use *uses; /* by task */
};

/* An export into a copy of $context. */
struct copy {
    const struct task *task;
    const struct task *owner; /* the fork or the concurrent loop */
    const struct task *scope; /* the branch, or the loop again */
};

static bool is_within(struct bytes node, struct bytes part)
{
    return part.size > 0 && node.data >= part.data && node.data < part.data + part.size;
}

static bool contains(const struct task *task, uint32_t index)
{
    return index >= task->index && index <= task->last;
}

static const struct foreach_spec *foreach_of(const struct task *task)
{
    return task->kind == &task_listen || task->kind == &task_subscription ? task->spec : NULL;
}

static const struct template *export_of(const struct task *task)
{
    const struct foreach_spec *each = foreach_of(task);
    return task->export_as == NULL && each != NULL && each->round != NULL ? each->round->export_as
                                                                          : task->export_as;
}

static void site_note(const struct check *check, const struct expression_site *site)
{
    const struct compile *compile = check->compile;
    const struct task *task = site->task != NULL ? site->task : compile->tasks[0];
    if (task->index >= compile->task_count || compile->tasks[task->index] != task)
        return; /* of a function that was only validated */
    const struct template template = {.kind = TEMPLATE_EXPRESSION, .expression = site->expression};
    const bool is_export =
        export_of(task) != NULL && export_of(task)->expression == site->expression;
    struct context_use *use = &check->uses[task->index];
    const struct field_use found =
        is_export ? use->export : template_reads(&template, SLOT_CONTEXT);
    const bool is_after = task->index == 0 ||
                          is_within(site->node, value_member(task->source, "output")) ||
                          is_within(site->node, value_member(task->source, "export")) ||
                          is_within(site->node, value_member(task->source, "catch"));
    field_set_add(is_after ? &use->read_after : &use->read, &found.read);
}

static void uses_collect(const struct check *check)
{
    for (uint32_t i = 0; i < check->compile->task_count; i++) {
        const struct task *task = check->compile->tasks[i];
        struct context_use *use = &check->uses[i];
        struct way_on way;
        if (export_of(task) != NULL)
            use->export = template_updates(export_of(task), SLOT_CONTEXT);
        use->jump_target = i;
        for (uint32_t number = 0; task_way(task, number, &way); number++)
            if (way.flow->kind == FLOW_TASK && way.flow->task < use->jump_target)
                use->jump_target = way.flow->task;
    }
    for (size_t i = 0; i < check->compile->site_count; i++) {
        const struct expression_site *site = &check->compile->sites[i];
        if ((expression_slots_used(site->expression) & UINT64_C(1) << SLOT_CONTEXT) != 0 &&
            shapes_charge(check->flow->shapes,
                          site->task != NULL ? site->task->source.size / 16 : 1))
            site_note(check, site);
    }
}

/* ---- readers ---- */

/* An empty `field` is one whose name is unknown. */
static bool is_read(const struct field_set *read, struct bytes field, bool must_be_named)
{
    return field_set_lists(read, field) ||
           (!must_be_named && (read->has_unknown || (field.size == 0 && read->count > 0)));
}

/* Returns the first task that can run during or after the owner, through loops and jumps. */
static uint32_t first_successor(const struct check *check, const struct task *owner)
{
    uint32_t first = owner->index + 1;
    for (uint32_t i = check->compile->task_count - 1; i > 0; i--) {
        const struct task *task = check->compile->tasks[i];
        const uint32_t target = check->uses[i].jump_target;
        const bool repeats = task != owner && task->kind->has_rounds && task->concurrency == 0;
        if (task->last >= owner->index && target < first && (target < i || repeats))
            first = target;
    }
    return first;
}

/* Returns a task outside the scope that reads the field before another export sets it, or NULL. */
static const struct task *reader_find(const struct check *check, const struct copy *copy,
                                      struct bytes field, bool must_be_named)
{
    const uint32_t count = check->compile->task_count;
    if (!shapes_charge(check->flow->shapes, 4 * (uint64_t)count))
        return NULL;
    const uint32_t first = first_successor(check, copy->owner);
    bool is_set = false;
    for (uint32_t step = 1; step <= count; step++) {
        const uint32_t i = (copy->scope->last + step) % count;
        const struct task *task = check->compile->tasks[i];
        const struct context_use *use = &check->uses[i];
        const bool is_around = contains(task, copy->owner->index);
        const bool follows = i >= first && !contains(copy->scope, i);
        is_set &= i != 0 && i != copy->owner->last + 1 && task->owner != copy->owner->index;
        if (!is_set &&
            ((follows && is_read(&use->read, field, must_be_named)) ||
             ((follows || is_around) && is_read(&use->read_after, field, must_be_named))))
            return task;
        is_set |= follows && !is_around && task->condition == NULL &&
                  field_set_lists(&use->export.written, field);
    }
    return NULL;
}

/* A field that the scope reads may be its local variable, unless a task outside names it. */
static bool is_read_inside(const struct check *check, const struct copy *copy, struct bytes field)
{
    for (uint32_t i = copy->scope->index; i <= copy->scope->last; i++)
        if (is_read(&check->uses[i].read, field, false) ||
            (i > copy->task->index && is_read(&check->uses[i].read_after, field, false)))
            return true;
    return false;
}

/* ---- discarded exports ---- */

static bool always_runs(const struct check *check, const struct task *task, const struct task *fork)
{
    for (; task != fork; task = check->compile->tasks[task->owner]) {
        const struct task *owner = check->compile->tasks[task->owner];
        if (task->condition != NULL || (owner != fork && owner->kind != &task_do))
            return false;
        for (uint32_t i = owner->first; owner != fork && i != task->index;
             i = check->compile->tasks[i]->next)
            if (check->compile->tasks[i]->kind->way != NULL ||
                check->compile->tasks[i]->flow.kind != FLOW_CONTINUE ||
                !shapes_charge(check->flow->shapes, 1))
                return false;
    }
    return true;
}

/* Returns the duration of a constant `wait`, or 0. */
static uint64_t wait_us(const struct task *task)
{
    const struct duration *duration = task->spec;
    return task->kind == &task_wait && duration->text == NULL ? duration->us : 0;
}

/* Returns false if the branch cannot reach its end, or a competing timer always precedes it. */
static bool branch_can_finish(const struct check *check, const struct copy *copy)
{
    struct task *const *tasks = check->compile->tasks;
    const struct fork_spec *spec = copy->owner->spec;
    if (branch_is_background(copy->owner, copy->scope))
        return false;

    uint64_t limit_us = UINT64_MAX;
    for (uint32_t i = copy->owner->first; spec->is_competing && i <= copy->owner->last;
         i = tasks[i]->last + 1)
        if (wait_us(tasks[i]) > 0 && wait_us(tasks[i]) < limit_us &&
            !branch_is_background(copy->owner, tasks[i]))
            limit_us = wait_us(tasks[i]);
    for (uint32_t i = copy->scope->index; i <= copy->scope->last; i++) {
        const struct foreach_spec *each = foreach_of(tasks[i]);
        if (((each != NULL && each->is_endless) || wait_us(tasks[i]) > limit_us) &&
            always_runs(check, tasks[i], copy->owner))
            return false;
    }
    return check->flow->tasks[copy->scope->index].branch_end.data != &shape_never;
}

/* Returns a task of a later branch that always replaces the field, or NULL. Branches may share
 * an object or a flag. */
static const struct task *overwriter_find(const struct check *check, const struct copy *copy,
                                          struct bytes field)
{
    for (uint32_t i = copy->scope->last + 1; i <= copy->owner->last; i++) {
        const struct shape *exported = check->flow->tasks[i].exported;
        if (exported == NULL || !field_set_lists(&check->uses[i].export.written, field))
            continue;
        const struct shape *value = shape_field_read(check->flow->shapes, exported, field);
        if (((value->kinds & (KIND_OBJECT | KIND_BOOLEAN)) == 0 || value->is_step_result) &&
            value->origin > copy->scope->last + 1 && value->origin <= copy->owner->last + 1 &&
            always_runs(check, check->compile->tasks[i], copy->owner))
            return check->compile->tasks[i];
    }
    return NULL;
}

/* Returns why the field never leaves the copy, and the remedy; or an empty phrase. */
static struct phrase loss_explain(const struct check *check, const struct copy *copy,
                                  struct bytes field)
{
    const struct bytes owner = utf8_cut(copy->owner->name, 40);
    if (copy->owner->concurrency > 0)
        return phrase_of("each item of '%.*s' has a copy of $context, which is discarded; return "
                         "the value with 'collect', and export it on the loop",
                         TEXT_OF(owner));
    const struct fork_spec *spec = copy->owner->spec;
    const struct state end = check->flow->tasks[copy->scope->index].branch_end;
    if (!branch_can_finish(check, copy) ||
        check->flow->tasks[copy->owner->index].result.data == &shape_never ||
        (field.size > 0 && end.context->rest == REST_CLOSED &&
         shape_field_find(end.context, field) == NULL))
        return phrase_of("its branch has a copy of $context, and '%.*s' never completes with that "
                         "value; let the branch finish, and repeat or fail after the fork",
                         TEXT_OF(owner));
    const struct task *later = spec->is_competing ? NULL : overwriter_find(check, copy, field);
    if (later == NULL)
        return (struct phrase){""};
    return phrase_of("'%.*s' in a later branch of '%.*s' writes over it; export a different field "
                     "in each branch",
                     TEXT_OF(utf8_cut(later->name, 40)), TEXT_OF(owner));
}

/* ---- merged objects ---- */

/* Extends `path` to a member of `old` that its replacement can be without. `end` is the same value
 * at the end of the branch. */
static bool kept_member_find(struct shapes *shapes, const struct shape *old,
                             const struct shape *replacement, const struct shape *end,
                             char path[ACCESS_PATH_BYTES])
{
    const size_t size = strlen(path);
    if (old == replacement || (replacement->kinds & end->kinds & KIND_OBJECT) == 0)
        return false;
    for (uint32_t i = 0; i < old->field_count && shapes_charge(shapes, 4 + end->field_count); i++) {
        const struct shape_field *member = &old->fields[i];
        const struct shape_field *given = shape_field_find(replacement, member->name);
        const struct shape_field *last = shape_field_find(end, member->name);
        const bool can_lack = given == NULL
                                  ? replacement->rest != REST_OPEN || replacement->is_step_result
                                  : given->is_optional && replacement->schema.size > 0 &&
                                        replacement->origin != old->origin;
        /* Without a schema, an optional member may come from another branch in a loop. */
        const bool is_old = !member->is_optional || old->schema.size > 0;
        access_path_add_field(path, member->name);
        if ((can_lack && is_old && (last == NULL || last->is_optional)) ||
            (given != NULL && last != NULL &&
             kept_member_find(shapes, member->shape, given->shape, last->shape, path)))
            return true;
        path[size] = '\0';
    }
    return false;
}

/* Returns the field at the end of the branch. After `$context + .` with an undeclared result, every
 * field is unknown, although it rarely changes, so the last known value counts. */
static const struct shape *final_value(const struct check *check, const struct copy *copy,
                                       struct bytes field)
{
    const struct task_shapes *tasks = check->flow->tasks;
    struct shapes *shapes = check->flow->shapes;
    const struct shape *value =
        shape_field_read(shapes, tasks[copy->scope->index].branch_end.context, field);
    for (uint32_t i = copy->scope->last; value == &shape_any && i > copy->task->index; i--)
        if (tasks[i].exported != NULL && always_runs(check, check->compile->tasks[i], copy->owner))
            value = shape_field_read(shapes, tasks[i].exported, field);
    return value;
}

static struct phrase merge_explain(const struct check *check, const struct copy *copy,
                                   struct bytes field, char path[ACCESS_PATH_BYTES])
{
    const struct task_shapes *tasks = check->flow->tasks;
    struct shapes *shapes = check->flow->shapes;
    const struct shape *old =
        shape_field_read(shapes, tasks[copy->owner->index].entry.context, field);
    const struct field_use *use = &check->uses[copy->task->index].export;
    const struct shape *value = shape_field_read(shapes, tasks[copy->task->index].exported, field);
    const struct shape *end = final_value(check, copy, field);
    if (old->kinds != KIND_NULL && field_set_lists(&use->deleted, field))
        return phrase_of("this export's 'del' in '%s' has no effect", path);
    /* An unknown value that does not come from the old one can be without any of its members. */
    if (value == &shape_any && shape_field_find(tasks[copy->task->index].exported, field) != NULL &&
        !use->merges && !is_read(&use->read, field, false))
        value = shape_of_value(shapes, value_empty_map, 0);
    if (kept_member_find(shapes, old, value, end, path))
        return phrase_of("'%s' keeps its old value when this export omits it", path);
    return (struct phrase){""};
}

static enum pawl_error field_check(const struct check *check, const struct copy *copy,
                                   struct bytes field)
{
    struct compile *compile = check->compile;
    char path[ACCESS_PATH_BYTES] = "$context";
    if (!shapes_charge(check->flow->shapes, copy->owner->last - copy->owner->index))
        return PAWL_OK;
    if (field.size > 0)
        access_path_add_field(path, field);
    const struct phrase loss = loss_explain(check, copy, field);
    const bool is_lost = loss.text[0] != '\0';
    const struct phrase cause = is_lost ? loss : merge_explain(check, copy, field, path);
    if (cause.text[0] == '\0')
        return PAWL_OK;
    struct copy whole = *copy; /* a branch that finishes matters only after the fork */
    if (copy->scope != copy->owner && branch_can_finish(check, copy))
        whole.scope = copy->owner;
    const struct task *reader =
        reader_find(check, &whole, field, is_lost && is_read_inside(check, copy, field));
    if (reader == NULL)
        return PAWL_OK;
    const struct bytes node = node_key(copy->task->source, "export");
    const struct phrase name = reader->index == 0 ? phrase_of("the workflow's output")
                                                  : phrase_of("'%.*s'", TEXT_OF(reader->name));
    TRY(is_lost ? compile_warn(compile, node,
                               FINDING(compile, DISCARDED_EXPORT, named_string("path", path)),
                               "this export of '%s' is lost before %s reads it: %s", path,
                               name.text, cause.text)
                : compile_warn(compile, node,
                               FINDING(compile, MERGED_EXPORT, named_string("path", path),
                                       named_text("fork", copy->owner->name)),
                               "%s, because '%.*s' merges $context at every depth; set the member "
                               "to null, or export after the fork",
                               cause.text, TEXT_OF(copy->owner->name)));
    compile_mark_code(compile);
    compile_mark_blocking(compile, is_lost);
    return PAWL_OK;
}

/* Warns at most once, for the innermost copy that does not pass the export on. */
static enum pawl_error export_check(const struct check *check, const struct task *task)
{
    const struct findings *findings = check->compile->findings;
    const struct shape *exported = check->flow->tasks[task->index].exported;
    struct field_set written = check->uses[task->index].export.written;
    const size_t before = findings->count;
    /* `$context + .` writes the fields that the task itself has made. */
    for (uint32_t i = 0; written.has_unknown && i < exported->field_count; i++)
        if (exported->fields[i].shape->origin == task_origin(task))
            field_set_add(&written,
                          &(struct field_set){.name = {exported->fields[i].name}, .count = 1});
    for (const struct task *at = task; at->owner != 0; at = check->compile->tasks[at->owner]) {
        const struct task *owner = check->compile->tasks[at->owner];
        const struct copy copy = {task, owner, owner->concurrency > 0 ? owner : at};
        if (!task_copies_context(owner))
            continue;
        for (uint32_t i = 0; i < written.count + written.has_unknown && findings->count == before;
             i++)
            TRY(field_check(check, &copy, i < written.count ? written.name[i] : BYTES_LITERAL("")));
        if (owner->concurrency > 0)
            break;
    }
    return PAWL_OK;
}

enum pawl_error exports_check(struct compile *compile, const struct data_flow *flow)
{
    bool has_copies = false;
    for (uint32_t i = 1; i < compile->task_count; i++)
        has_copies |= task_copies_context(compile->tasks[i]);
    if (!has_copies)
        return PAWL_OK;
    const struct check check = {
        compile, flow, shapes_alloc(flow->shapes, compile->task_count, sizeof *check.uses)};
    if (check.uses == NULL)
        return PAWL_OK;
    uses_collect(&check);
    for (uint32_t i = 1; i < compile->task_count; i++)
        if (flow->tasks[i].exported != NULL)
            TRY(export_check(&check, compile->tasks[i]));
    return PAWL_OK;
}
