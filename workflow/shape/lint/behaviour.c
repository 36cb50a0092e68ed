#include "workflow/shape/lint/behaviour.h"

#include "proto/reasons/reasons.h"
#include "workflow/shape/walk.h"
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

static void read_log(void *user, const struct scope *scope, const struct field_read *read)
{
    struct review *review = user;
    const struct node *key = read->site;
    struct logged_read *logged = shapes_alloc(review->flow->shapes, 0, sizeof *logged);
    if (logged == NULL)
        return;

    *logged = (struct logged_read){.read = *read,
                                   .name = datum_bytes(key->constant),
                                   .task = scope->task,
                                   .context = scope->context,
                                   .is_condition = scope->is_condition,
                                   .is_export = scope->output != NULL,
                                   .next = review->reads};
    review->reads = logged;
}

/* The log costs another pass, so only the definitions that deal with people have one. */
static bool involves_people(const struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count; i++)
        if (compile->tasks[i]->is_human || task_is_mail(compile->tasks[i]))
            return true;
    return false;
}

/* `* 8 * * 1` is a common way to mistype `0 8 * * 1`. */
static enum pawl_error schedule_check(const struct review *review)
{
    struct compile *compile = review->compile;
    const struct schedule *schedule = compile->definition->schedule;
    if (schedule == NULL || schedule->kind != SCHEDULE_CRON ||
        !bytes_have_prefix(schedule->text, BYTES_LITERAL("* ")))
        return PAWL_OK;

    const struct bytes text = schedule->text;
    size_t end = 2, field_count = 1;
    while (end < text.size && text.data[end] >= '0' && text.data[end] <= '9')
        end++;
    for (size_t i = 1; i < text.size; i++)
        field_count += text.data[i - 1] == ' ' && text.data[i] != ' ';
    if (field_count != 5 || end == 2 || text.data[end] != ' ')
        return PAWL_OK;

    return REVIEW_WARN(review, member_of(member_of(compile->document, "schedule"), "cron"),
                       FINDING(compile, FREQUENT_SCHEDULE, named_text("expression", text)),
                       "'%.*s' starts a run in every minute of that hour; for one run, replace the "
                       "first '*' with 0, or write 0-59 if this is intended",
                       TEXT_OF(text));
}

enum pawl_error behaviour_check(struct compile *compile, struct data_flow *flow)
{
    struct review review = {.compile = compile, .flow = flow};
    if (involves_people(compile)) {
        flow->observe_read = read_log;
        data_flow_observe(flow, NULL, &review);
        flow->observe_read = NULL;
    }
    if (flow->shapes->is_exhausted)
        return PAWL_OK;

    TRY(schedule_check(&review));
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (flow->tasks[i].input == NULL || task->extension != NULL) /* no run gets there */
            continue;
        if (task->kind == &task_switch)
            TRY(covered_cases_check(&review, task));
        TRY(absences_check(&review, task));
        TRY(texts_check(&review, task));
        if (!task->is_human)
            continue;
        TRY(decision_check(&review, task));
        TRY(exits_check(&review, task));
    }
    return PAWL_OK;
}
