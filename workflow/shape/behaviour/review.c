#include "workflow/shape/behaviour/review.h"

#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

enum pawl_error review_mark(const struct review *review, enum pawl_error error)
{
    if (error == PAWL_OK)
        compile_mark_code(review->compile);
    return error;
}

const struct task *review_origin(const struct review *review, const struct shape *shape)
{
    const bool is_task = shape->origin > 0 && shape->origin <= review->compile->task_count;
    return review->compile->tasks[is_task ? shape->origin - 1 : 0];
}

bool review_has_effect(const struct review *review, uint32_t first, uint32_t last)
{
    for (uint32_t i = first; i <= last && i < review->compile->task_count; i++) {
        const struct task *task = review->compile->tasks[i];
        if ((task->call_type.size > 0 && !task->is_human) || task->kind == &task_emit ||
            task->kind == &task_subflow)
            return true;
    }
    return false;
}

bool task_is_mail(const struct task *task)
{
    return bytes_have_prefix(task->call_type, BYTES_LITERAL("mail.")) &&
           member_of(member_of(task->source, "with"), "subject").size > 0;
}

bool read_is_node(const struct logged_read *read, const struct node *node)
{
    return node->kind == NODE_INDEX && node->child[0] == read->read.site;
}

const struct template *task_argument(const struct task *task, const char *name)
{
    const struct template *arguments = task->kind == &task_call ? task->spec : NULL;
    if (arguments == NULL || arguments->kind != TEMPLATE_MAP)
        return NULL;
    for (size_t i = 0; i < arguments->count; i++)
        if (bytes_equal(arguments->keys[i], bytes_string(name)))
            return arguments->parts[i].kind != TEMPLATE_VALUE ? &arguments->parts[i] : NULL;
    return NULL;
}
