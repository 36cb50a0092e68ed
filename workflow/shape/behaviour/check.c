#include "workflow/shape/behaviour/check.h"

#include "proto/reasons/reasons.h"
#include "workflow/expression/syntax/walk.h"
#include "workflow/shape/behaviour/abandoned.h"
#include "workflow/shape/behaviour/absences.h"
#include "workflow/shape/behaviour/answers.h"
#include "workflow/shape/behaviour/cases.h"
#include "workflow/shape/behaviour/compensations.h"
#include "workflow/shape/behaviour/decisions.h"
#include "workflow/shape/behaviour/exits.h"
#include "workflow/shape/behaviour/races.h"
#include "workflow/shape/behaviour/records.h"
#include "workflow/shape/behaviour/restarts.h"
#include "workflow/shape/behaviour/rounds.h"
#include "workflow/shape/behaviour/texts.h"
#include "workflow/shape/behaviour/unfilled.h"
#include "workflow/shape/walk.h"
#include "workflow/tasks/kinds.h"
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

static bool is_ordering(const struct node *node, void *unused)
{
    (void)unused;
    return node->kind == NODE_OPERATE && node->operation >= OPERATE_LESS;
}

static bool is_timed_listen(const struct task *task)
{
    return task->kind == &task_listen && task->timeout.is_given;
}

/* The log costs another pass, so a definition has one only if a check can use it. */
static bool needs_log(const struct compile *compile)
{
    bool has_schema = false;
    for (uint32_t i = 0; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (task->is_human || task_is_mail(task) || is_timed_listen(task))
            return true;
        has_schema |= task->input_schema.size > 0 || task->output_schema.size > 0;
    }

    /* A condition may compare an optional number. */
    for (size_t i = 0; has_schema && i < compile->site_count; i++)
        if (expression_has_node(compile->sites[i].expression, is_ordering, NULL))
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

    return REVIEW_WARN(review, value_member(value_member(compile->document, "schedule"), "cron"),
                       FINDING(compile, FREQUENT_SCHEDULE, named_text("expression", text)),
                       "'%.*s' starts a run in every minute of that hour; for one run, replace the "
                       "first '*' with 0, or write 0-59 if this is intended",
                       TEXT_OF(text));
}

enum pawl_error behaviour_check(struct compile *compile, struct data_flow *flow)
{
    struct review review = {.compile = compile, .flow = flow};
    review_blocks_find(&review);
    if (needs_log(compile)) {
        flow->observe_read = read_log;
        data_flow_observe(flow, NULL, &review);
        flow->observe_read = NULL;
    }
    if (flow->shapes->is_exhausted)
        return PAWL_OK;

    TRY(schedule_check(&review));
    TRY(scheduled_input_check(&review));
    TRY(covered_branches_check(&review));
    TRY(abandoned_work_check(&review, compile->tasks[0]));
    if (review.has_blocks) {
        TRY(unreachable_blocks_check(&review));
        TRY(unfilled_fields_check(&review));
    }

    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (flow->tasks[i].input == NULL || task->extension != NULL) /* no run gets there */
            continue;
        if (task->kind == &task_switch)
            TRY(covered_cases_check(&review, task));
        TRY(absences_check(&review, task));
        TRY(texts_check(&review, task));
        TRY(abandoned_work_check(&review, task));
        TRY(rounds_check(&review, task));
        if (task->compensation != NULL) {
            TRY(pending_compensation_check(&review, task));
            TRY(committed_compensation_check(&review, task));
        }
        if (review.has_blocks)
            TRY(item_results_check(&review, task));
        if (task->kind == &task_compensate)
            TRY(caught_failure_check(&review, task));
        if (task->shares_context)
            TRY(races_check(&review, task));
        if (task->kind == &task_listen)
            TRY(restarts_check(&review, task));
        if (is_timed_listen(task))
            TRY(event_deadline_check(&review, task));
        if (!task->is_human)
            continue;

        if (review_block(&review, task).size > 0)
            TRY(stored_answers_check(&review, task));
        TRY(decision_check(&review, task));
        TRY(exits_check(&review, task));
    }
    return PAWL_OK;
}
