#include "workflow/shape/migration/version_check.h"

#include <stdio.h>

#include "proto/base/limits.h"
#include "proto/memory/arena_try.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/repair/consequences.h"
#include "workflow/shape/migration/changed_inputs.h"
#include "workflow/shape/migration/missing.h"

/* Adds the other branches of the forks around the task. They may have finished. */
static size_t branches_add(const struct definition *to, const struct task *task,
                           struct position positions[BRANCHES_MAX], size_t count)
{
    for (; task->index != 0; task = to->tasks[task->owner]) {
        const struct task *fork = to->tasks[task->owner];
        for (uint32_t i = fork->first;
             fork->kind->has_branches && i <= fork->last && count < BRANCHES_MAX;
             i = to->tasks[i]->last + 1)
            if (i != task->index)
                positions[count++] = (struct position){i, STAGE_LIST_END};
    }
    return count;
}

static void task_check(void *user, uint32_t index, struct pawl_diag *reason_out)
{
    struct data_check *check = user;
    const struct task *task = check->tasks->to->tasks[check->tasks->there[index]];
    struct position positions[BRANCHES_MAX] = {{task->index, STAGE_ENTER}};
    struct pawl_diag missing;
    if (check->shapes.is_exhausted)
        return;
    data_check_describe(check, positions, branches_add(check->tasks->to, task, positions, 1), false,
                        &missing);
    if (check->shapes.is_exhausted)
        (void)diag_fail(reason_out, PAWL_E_LIMIT,
                        "from this task on, the flow of data is too complex to compare; the dry "
                        "run of a migration checks one run");
    else if (missing.text[0] != '\0')
        (void)diag_fail(reason_out, PAWL_E_CONFLICT,
                        "%s, which the old version does not provide by then", missing.text);
}

static enum pawl_error consequences_pack(const struct counterparts *tasks, struct arena *arena,
                                         struct buffer *out)
{
    struct consequence *all =
        arena_array(arena, (size_t)tasks->from->task_count + tasks->to->task_count, sizeof *all);
    struct changed_input *change;
    size_t count = 0;
    if (all == NULL)
        return PAWL_E_NO_MEMORY;

    TRY(changed_inputs_find(tasks, arena, &change));
    for (; change != NULL; change = change->next)
        all[count++] = (struct consequence){CONSEQUENCE_INPUT_CHANGED, change->reader,
                                            .message = change->message};

    for (uint32_t i = 0; i < tasks->from->task_count && !tasks->to->is_code; i++) {
        const struct task *old = tasks->from->tasks[i], *task = tasks->to->tasks[tasks->there[i]];
        if ((i != 0 && task->index == 0) ||
            (!timeout_differs(tasks, old) && !wait_differs(tasks, old)))
            continue;

        const char *words = "has another deadline, but a run that has started it keeps the old one";
        all[count] = (struct consequence){
            CONSEQUENCE_DEADLINE_KEPT, task, .message = wf_consequence_message(arena, task, words),
            .is_renewable = task->call_type.size == 0 || task->is_human || task->awaits_child};
        if (all[count++].message.data == NULL)
            return PAWL_E_NO_MEMORY;
    }

    for (size_t i = 1; i < count; i++)
        all[i - 1].next = &all[i];
    wf_consequences_pack(out, count > 0 ? all : NULL);
    return PAWL_OK;
}

enum pawl_error versions_compare(const struct definition *from, const struct definition *to,
                                 struct arena *arena, struct buffer *out)
{
    struct arena shapes = {.limit = 0};
    ARENA_SCOPED_CHECKED(&shapes);
    struct counterparts tasks;
    struct data_check check;
    TRY(counterparts_find_by_block(from, to, bytes_of(NULL, 0), arena, &tasks, NULL));
    const struct counted answer = counted_map(out);
    enum pawl_error error = data_check_init(&check, &tasks, &shapes);
    if (error == PAWL_OK)
        error = difference_pack(&tasks, task_check, &check, arena, out);
    if (error == PAWL_OK)
        error = consequences_pack(&tasks, arena, out);
    counted_close(answer);
    return error;
}
