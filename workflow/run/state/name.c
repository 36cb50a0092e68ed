/* Names: what idempotency keys call the tasks of a run.
 *
 * 1. A task is called by its place in the definition, which is another one in another version. A
 * task that the run comes to under such a version keeps the name that it had before: what is done
 * again is the same piece of work.
 * 2. One that the version before did not have gets a name that no other task of the run has had.
 * 3. The names of calls that are not called by their place are a value of the run: an array with
 * the index of the call, and the index and the pointer that are its name, for one after the other.
 */
#include "workflow/run/state/name.h"

#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/original_task.h"
#include "workflow/run/state/value.h"

struct names {
    struct value_cursor cursor;
    uint32_t left; /* elements */
};

struct named {
    uint32_t task;
    struct task_name name;
};

static enum pawl_error names_open(struct decide *decide, struct run *run, struct names *names_out)
{
    struct value_head head = {.count = 0};
    struct bytes value;
    *names_out = (struct names){.left = 0};
    if (run->row.names == 0)
        return PAWL_OK;
    TRY(wf_value_get(decide, run, run->row.names, &value));
    names_out->cursor = value_cursor_of(value);
    TRY(value_next(&names_out->cursor, &head));
    names_out->left = head.count;
    return PAWL_OK;
}

/* There is one left. */
static enum pawl_error names_next(struct names *names, struct named *named_out)
{
    struct value_head task, place, pointer;
    TRY(value_next(&names->cursor, &task));
    TRY(value_next(&names->cursor, &place));
    TRY(value_next(&names->cursor, &pointer));
    *named_out = (struct named){(uint32_t)task.integer, {(uint32_t)place.integer, pointer.bytes}};
    names->left -= 3;
    return PAWL_OK;
}

enum pawl_error wf_name_get(struct decide *decide, struct run *run, const struct task *task,
                            struct task_name *name_out)
{
    struct bytes names;
    *name_out = (struct task_name){.task = 0};
    if (run->row.names == 0)
        return PAWL_OK;
    TRY(wf_value_get(decide, run, run->row.names, &names));
    return wf_name_find(names, task->index, name_out);
}

/* Of every task of the version that the run comes from. */
static enum pawl_error names_read(struct decide *decide, struct run *run,
                                  const struct definition *from, struct task_name *before)
{
    struct names names;
    struct named named;
    for (uint32_t i = 0; i < from->task_count; i++)
        before[i] = (struct task_name){i, from->tasks[i]->pointer};
    TRY(names_open(decide, run, &names));
    while (names.left > 0) {
        TRY(names_next(&names, &named));
        if (named.task >= from->task_count)
            return PAWL_E_CORRUPT;
        before[named.task] = named.name;
    }
    return PAWL_OK;
}

/* How many versions the run had been under when it first came to this one. */
static uint32_t version_number(const struct run *run, struct bytes version)
{
    const struct past_version *past = run->row.past_versions.elements;
    uint32_t number = 0;
    while (number < run->row.past_versions.count && !bytes_equal(past[number].version, version))
        number++;
    return number;
}

/* No task's own name has a '~'. */
static enum pawl_error name_make(struct decide *decide, const struct task *task, uint32_t version,
                                 struct task_name *name_out)
{
    const struct bytes parts[] = {task->pointer, wf_text(decide, "~%u", version)};
    name_out->task = version * DEFINITION_TASKS_MAX + task->index;
    return wf_text_join(decide, parts, version == 0 ? 1 : 2, &name_out->pointer);
}

static bool is_taken(const struct task_name *names, uint32_t count, const struct task_name *name)
{
    for (uint32_t i = 1; i < count; i++)
        if (names[i].pointer.size > 0 && names[i].task == name->task)
            return true;
    return false;
}

/* Of a task that the version before did not have: the one that it had when the run was under this
 * version before, unless that has gone over to another. */
static enum pawl_error name_new(struct decide *decide, const struct run *run,
                                const struct definition *to, struct task_name *names, uint32_t task)
{
    struct task_name name;
    TRY(name_make(decide, to->tasks[task], version_number(run, to->version), &name));
    if (is_taken(names, to->task_count, &name))
        TRY(name_make(decide, to->tasks[task], (uint32_t)run->row.past_versions.count, &name));
    names[task] = name;
    return PAWL_OK;
}

static bool is_own(const struct task *task, const struct task_name *name)
{
    return name->task == task->index && bytes_equal(name->pointer, task->pointer);
}

static enum pawl_error names_pack(struct decide *decide, const struct definition *to,
                                  const struct task_name *names, struct bytes *value_out)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    uint32_t count = 0;
    for (uint32_t i = 1; i < to->task_count; i++)
        count += names[i].pointer.size > 0 && !is_own(to->tasks[i], &names[i]);
    *value_out = bytes_of(NULL, 0);
    if (count == 0)
        return PAWL_OK;
    pack_array(out, 3 * count);
    for (uint32_t i = 1; i < to->task_count; i++) {
        if (names[i].pointer.size == 0 || is_own(to->tasks[i], &names[i]))
            continue;
        pack_unsigned(out, i);
        pack_unsigned(out, names[i].task);
        pack_string(out, names[i].pointer);
    }
    return wf_scratch_take(decide, begin, value_out);
}

enum pawl_error wf_names_carry(struct decide *decide, struct run *run,
                               const struct counterparts *counterparts)
{
    const struct definition *from = counterparts->from, *to = counterparts->to;
    const uint32_t *back = counterparts->back;
    struct task_name *before = arena_array(decide->arena, from->task_count, sizeof *before);
    struct task_name *names = arena_array(decide->arena, to->task_count, sizeof *names);
    struct bytes value;
    TRY(names_read(decide, run, from, before));
    for (uint32_t i = 1; i < to->task_count; i++)
        if (to->tasks[i]->call_type.size > 0 && back[i] != 0 && !WF_MUTANT(NAMES_LOST))
            names[i] = before[back[i]];
    for (uint32_t i = 1; i < to->task_count; i++)
        if (to->tasks[i]->call_type.size > 0 && names[i].pointer.size == 0)
            TRY(name_new(decide, run, to, names, i));
    TRY(names_pack(decide, to, names, &value));
    run->row.names = 0;
    run->names = value;
    if (value.size > VALUE_BYTES_MAX)
        return diag_fail(&decide->decision->diag, PAWL_E_LIMIT,
                         "the task paths are too long to store; the limit is %zu bytes in total; "
                         "use shorter task names",
                         VALUE_BYTES_MAX);
    return value.size > 0 ? wf_value_add(decide, run, value, &run->row.names) : PAWL_OK;
}
