#include "workflow/shape/behaviour/check.h"

#include "proto/reasons/reasons.h"
#include "workflow/shape/behaviour/absences.h"
#include "workflow/shape/behaviour/cases.h"
#include "workflow/shape/behaviour/decisions.h"
#include "workflow/shape/behaviour/exits.h"
#include "workflow/shape/behaviour/texts.h"
#include "workflow/shape/walk.h"
#include "workflow/tasks/specs.h"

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
