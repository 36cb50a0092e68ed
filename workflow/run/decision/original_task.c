#include "workflow/run/decision/original_task.h"

#include <assert.h>

#include "workflow/definition/clauses/task.h"
#include "workflow/rows/values/patch.h"
#include "workflow/run/decision/decision.h"

enum pawl_error wf_name_find(struct bytes names, uint32_t task, struct task_name *name_out)
{
    struct value_cursor cursor = value_cursor_of(names);
    struct value_head array;
    *name_out = (struct task_name){.task = 0};
    TRY(value_next(&cursor, &array));

    for (uint32_t i = 0; i < array.count / 3; i++) {
        struct value_head index, original_index, original_pointer;
        TRY(value_next(&cursor, &index));
        TRY(value_next(&cursor, &original_index));
        TRY(value_next(&cursor, &original_pointer));
        if (index.integer == task) {
            *name_out =
                (struct task_name){(uint32_t)original_index.integer, original_pointer.bytes};
            break;
        }
    }
    return PAWL_OK;
}

enum pawl_error wf_original_task_find(struct decide *decide, struct run *run, struct bytes pointer,
                                      struct bytes *original_out)
{
    assert(run->row.names != 0);
    const struct definition *definition = run->definition; /* NULL: the run is quarantined */
    struct task_name name = {.task = 0};

    for (uint32_t i = 1; definition != NULL && i < definition->task_count; i++) {
        const struct task *task = definition->tasks[i];
        if (task->call_type.size == 0 || !bytes_equal(task->pointer, pointer))
            continue;

        if (run->names.size == 0)
            TRY(stored_value_find(&decide->changes, run->id, &run->row.values, run->row.names,
                                  VALUE_COPIED, &run->names));
        TRY(wf_name_find(run->names, i, &name));
        break;
    }
    *original_out = name.pointer;
    return PAWL_OK;
}
