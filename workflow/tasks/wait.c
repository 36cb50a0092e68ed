/* wait: for a duration, or until a timestamp. */
#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/state/fault.h"
#include "workflow/time/duration.h"
#include "workflow/time/timestamp.h"

/* Returns true for a string that starts like 2026-12 or 20261231T, which no duration does. */
static bool is_timestamp(struct bytes value, struct bytes *text_out)
{
    size_t digits = 0;
    if (!value_string(value, text_out))
        return false;
    const struct bytes text = *text_out;
    while (digits < text.size && text.data[digits] >= '0' && text.data[digits] <= '9')
        digits++;
    return digits < text.size &&
           ((digits == 4 && text.data[digits] == '-') || (digits == 8 && text.data[digits] == 'T'));
}

static enum pawl_error wait_read(struct compile *compile, struct bytes node, struct task *task)
{
    struct bytes text;
    size_t begin, end;
    int64_t us;
    task->keeps_input = true;
    struct duration *wait = ARENA_NEW(compile->arena, struct duration);
    task->spec = wait;
    if (!is_timestamp(node, &text) || text_expression_find(text, 0, &begin, &end))
        return compile_duration(compile, node, "'wait'", wait);
    const char *problem = timestamp_parse(text, &us);
    if (problem != NULL)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_TIMESTAMP, named_string("problem", problem)),
                            "'wait' is not a valid timestamp: %s", problem);
    return compile_template(compile, node, PLACE_TASK, &wait->text);
}

/* Returns 0 for a timestamp that has passed. */
static enum pawl_error time_until(struct decide *decide, struct bytes text, uint64_t *us_out)
{
    int64_t us;
    const char *problem = timestamp_parse(text, &us);
    if (problem != NULL)
        return wf_fault(decide, PROBLEM_EXPRESSION, "the expression gave an invalid timestamp: %s",
                        problem);
    const int64_t left_us = us - (int64_t)decide->context->now_us;
    if (left_us > (int64_t)DURATION_US_MAX)
        return wf_fault(decide, PROBLEM_EXPRESSION,
                        "the timestamp '%.*s' is more than 100 years from now", TEXT_OF(text));
    *us_out = left_us > 0 ? (uint64_t)left_us : 0;
    if (WF_MUTANT(TIMESTAMP_ROUNDED))
        *us_out -= *us_out % 1000000;
    return PAWL_OK;
}

static enum pawl_error wait_length(struct decide *decide, struct run *run,
                                   const struct token *token, uint64_t *us_out)
{
    const struct duration *wait = wf_run_task(run, wf_token_top(token))->spec;
    struct place place;
    struct bytes value, text;
    *us_out = wait->us;
    TRY(wf_place_of_input(decide, run, token, wf_token_top(token), &place));
    if (wait->text != NULL) {
        TRY(wf_render(decide, run, &place, wait->text, &value));
        if (value_kind_of(value) == VALUE_INTEGER || value_kind_of(value) == VALUE_FLOAT)
            return wf_fault(decide, PROBLEM_EXPRESSION,
                            "the expression gave a number; 'wait' needs a duration such as PT10S, "
                            "or a timestamp, which 'todate' makes from seconds since 1970");
        TRY(is_timestamp(value, &text) ? time_until(decide, text, us_out)
                                       : wf_duration_read(decide, value, us_out));
    }
    return PAWL_OK;
}

static enum pawl_error wait_run(struct decide *decide, struct run *run, struct token *token,
                                const struct task *task)
{
    uint64_t wait_us;
    TRY(wait_length(decide, run, token, &wait_us));
    TRY(wf_token_wait_until(decide, run, token, TIMER_WAIT, decide->context->now_us + wait_us));
    struct journal_event event = {
        .kind = EV_WAIT_STARTED, .task = task->pointer, .due_us = token->row.due_us};
    return wf_journal_at(decide, run, token, &event);
}

static void wait_check(const struct task *task, const struct token_row *token,
                       const struct task_frame *frame)
{
    (void)task;
    assert(token_row_top(token) == frame);
    assert(branch_place(token) == BRANCH_SLEEPING);
}

const struct task_kind task_wait = {
    .effect = KIND_CONTROLS,
    .key = "wait",
    .read = wait_read,
    .run = wait_run,
    .wait_length = wait_length,
    .check = wait_check,
};
