/* A task's arguments by path and type, and the output that its handler builds. */
#include <stdatomic.h>
#include <stdlib.h>

#include "client/values/builder.h"
#include "client/worker/task.h"

/* Returns NULL without memory, and pawl_task_complete then fails the step. */
static struct task_values *values_of(struct pawl_task *task)
{
    if (task->values == NULL)
        task->values = calloc(1, sizeof *task->values);
    task->is_out_of_memory |= task->values == NULL;
    return task->values;
}

/* ---- arguments ---- */

static struct path_reader *arguments_of(struct pawl_task *task)
{
    struct task_values *values = values_of(task);
    if (values == NULL)
        return NULL;

    values->arguments.value = task->handout.input;
    values->arguments.noun = "argument";
    return &values->arguments;
}

enum pawl_type pawl_task_get_type(struct pawl_task *task, const char *path, ...)
{
    struct path_part part;
    PATH_PART_FIND(arguments_of(task), path, &part);
    return path_part_type(&part);
}

enum pawl_error pawl_task_get_string(struct pawl_task *task, const char **value_out,
                                     const char *path, ...)
{
    struct path_part part;
    PATH_PART_FIND(arguments_of(task), path, &part);
    return path_part_string(&part, value_out);
}

enum pawl_error pawl_task_get_int(struct pawl_task *task, int64_t *value_out, const char *path, ...)
{
    struct path_part part;
    PATH_PART_FIND(arguments_of(task), path, &part);
    return path_part_int(&part, value_out);
}

enum pawl_error pawl_task_get_double(struct pawl_task *task, double *value_out, const char *path,
                                     ...)
{
    struct path_part part;
    PATH_PART_FIND(arguments_of(task), path, &part);
    return path_part_double(&part, value_out);
}

enum pawl_error pawl_task_get_bool(struct pawl_task *task, bool *value_out, const char *path, ...)
{
    struct path_part part;
    PATH_PART_FIND(arguments_of(task), path, &part);
    return path_part_bool(&part, value_out);
}

enum pawl_error pawl_task_get_length(struct pawl_task *task, size_t *length_out, const char *path,
                                     ...)
{
    struct path_part part;
    PATH_PART_FIND(arguments_of(task), path, &part);
    return path_part_length(&part, length_out);
}

enum pawl_error pawl_task_get_json(struct pawl_task *task, const char **json_out, const char *path,
                                   ...)
{
    struct path_part part;
    PATH_PART_FIND(arguments_of(task), path, &part);
    return path_part_json(&part, json_out);
}

const char *pawl_task_argument_error(const struct pawl_task *task)
{
    return task->values != NULL && task->values->arguments.error != PAWL_OK
               ? task->values->arguments.diag.text
               : NULL;
}

/* ---- the output ---- */

struct pawl_builder *pawl_task_output(struct pawl_task *task)
{
    struct task_values *values = values_of(task);
    if (values == NULL)
        return NULL;

    if (values->output == NULL)
        values->output = pawl_builder_new();
    task->is_out_of_memory |= values->output == NULL;
    return values->output;
}

/* Leaves the task open if it returns anything but PAWL_OK, PAWL_E_CONFLICT or PAWL_E_CLOSED. */
static enum pawl_error output_report(struct pawl_task *task, struct pawl_diag *diag)
{
    const struct task_values *values = task->values;
    if (atomic_load(&task->is_ended))
        return diag_fail(diag, PAWL_E_CONFLICT, "the task is already finished");
    if (task->is_out_of_memory)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the arguments or the output");
    if (values != NULL && values->arguments.error != PAWL_OK)
        return diag_fail(diag, values->arguments.error, "%s", values->arguments.diag.text);

    struct bytes output = value_null;
    if (values != NULL && values->output != NULL)
        TRY(builder_finish(values->output, &output, diag));
    return pawl_task_complete_msgpack(task, output.data, output.size, diag);
}

enum pawl_error pawl_task_complete(struct pawl_task *task, struct pawl_diag *diag)
{
    struct pawl_diag own;
    diag = diag != NULL ? diag : &own;
    const enum pawl_error error = output_report(task, diag);
    if (error == PAWL_OK || error == PAWL_E_CONFLICT || error == PAWL_E_CLOSED)
        return error;

    /* Without memory, it is unknown whether the handler got as far as its work. */
    task_fail_unreported(task, task->is_out_of_memory ? NULL : diag->text, error == PAWL_E_LIMIT);
    return error;
}
