#include "workflow/shape/migration/version_check.h"

#include "proto/base/limits.h"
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

enum pawl_error versions_compare(const struct definition *from, const struct definition *to,
                                 struct arena *arena, struct buffer *out)
{
    struct arena shapes = {.limit = 0};
    struct counterparts tasks;
    struct data_check check;
    TRY(counterparts_find_by_block(from, to, bytes_of(NULL, 0), arena, &tasks, NULL));
    enum pawl_error error = data_check_init(&check, &tasks, &shapes);
    if (error == PAWL_OK)
        error = difference_pack(&tasks, task_check, &check, arena, out);
    arena_done(&shapes);
    return error;
}
