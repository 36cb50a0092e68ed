/* try: a list of tasks whose faults its catch retries, handles or passes over. */
#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/compensate.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/recovery/fault_summary.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/recovery/retry.h"
#include "workflow/run/repetition/try_guard.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/value.h"

static enum pawl_error catch_conditions(struct compile *compile, struct bytes node,
                                        struct catch_spec *spec)
{
    struct bytes part;
    if (node_get(node, "errors", &part))
        CHECK(compile, compile_error_filter(compile, part, &spec->filter));
    if (node_get(node, "when", &part))
        CHECK(compile, compile_error_condition(compile, part, "catch.when", &spec->when));
    if (node_get(node, "exceptWhen", &part))
        CHECK(compile,
              compile_error_condition(compile, part, "catch.exceptWhen", &spec->except_when));
    if (node_get(node, "retry", &part))
        CHECK(compile, compile_retry(compile, part, &spec->retry));
    if (node_get(node, "then", &part)) {
        spec->has_flow = true;
        return compile_flow(compile, part, &spec->flow);
    }
    return PAWL_OK;
}

static enum pawl_error catch_read(struct compile *compile, struct bytes node, struct task *task)
{
    static const struct key_rule rules[] = {{"errors", NULL},     {"as", NULL},    {"when", NULL},
                                            {"exceptWhen", NULL}, {"retry", NULL}, {"do", NULL},
                                            {"then", NULL},       {NULL, NULL}};
    struct bytes part;
    struct catch_spec *spec = ARENA_NEW(compile->arena, struct catch_spec);
    CHECK(compile, node_want_keys(compile, node, "a catch", rules));
    const uint32_t variable_count = compile->variable_count;
    struct bytes name = {NULL, 0};
    (void)node_get(node, "as", &name);
    TRY(compile_error_variable(compile, name, "catch.as", &spec->error_slot));
    TRY(catch_conditions(compile, node, spec));
    task->catch_spec = spec; /* from now on the tasks that are read stand in the catch */
    spec->has_do = node_get(node, "do", &part);
    if (spec->has_do)
        CHECK(compile, compile_list(compile, part, task->index, "/catch/do", &spec->first));
    compile->variable_count = variable_count;
    return PAWL_OK;
}

static enum pawl_error try_metadata(struct compile *compile, struct bytes node, struct task *task)
{
    static const struct key_rule rules[] = {{"onFault", NULL}, {NULL, NULL}};
    struct bytes part, text;
    CHECK(compile, node_want_keys(compile, node, "metadata.pawl of a try", rules));
    if (!node_get(node, "onFault", &part))
        return PAWL_OK;
    TRY(node_want_string(compile, part, "onFault", &text));
    if (!bytes_equal(text, BYTES_LITERAL("pause")))
        return compile_fail(compile, part, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "onFault")),
                            "onFault of a try can only be 'pause'");
    task->asks_person = true;
    return PAWL_OK;
}

static enum pawl_error try_read(struct compile *compile, struct bytes node, struct task *task)
{
    struct bytes clause;
    task->keeps_input = true;
    CHECK(compile, compile_list(compile, node, task->index, "/try", &task->first));
    TRY(node_want(compile, task->source, "a try", "catch", &clause));
    return catch_read(compile, clause, task);
}

/* Its list begins, for the first time or once more. */
static enum pawl_error attempt_begin(struct decide *decide, struct run *run, struct token *token,
                                     const struct task *task)
{
    struct task_frame *frame = wf_token_top(token);
    TRY(wf_limit_attempt(decide, run, token, frame));
    frame->phase = PHASE_BODY;
    frame->loops = frame->round = 0;
    frame->unrepeatable_count = 0;
    wf_list_begin(token, task->first, frame->input);
    return PAWL_OK;
}

/* It has waited for its next attempt, or one of its lists has ended. */
static enum pawl_error try_resume(struct decide *decide, struct run *run, struct token *token,
                                  uint32_t value)
{
    const struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    if (frame->phase == PHASE_RETRY) {
        bool is_waiting;
        TRY(wf_compensate_overdue(decide, run, token, &is_waiting));
        if (!is_waiting)
            TRY(wf_halt_repetition(decide, run, token, &is_waiting));
        return is_waiting ? PAWL_OK : attempt_begin(decide, run, token, task);
    }
    wf_token_leave(token, value,
                   frame->phase == PHASE_CATCH ? *task_flow_caught(task) : task->flow);
    return PAWL_OK;
}

static bool text_matches(struct bytes wanted, struct bytes text)
{
    return wanted.size == 0 || bytes_equal(wanted, text);
}

static bool filter_matches(const struct error_filter *filter, const struct problem *problem)
{
    return text_matches(filter->type, problem->type) &&
           (!filter->has_status || filter->status == problem->status) &&
           text_matches(filter->instance, problem->instance) &&
           text_matches(filter->title, problem->title) &&
           text_matches(filter->detail, problem->detail);
}

/* Of the tasks that have begun: it would name the error that is retried. */
static bool has_timeout(const struct token *token)
{
    for (uint32_t i = 0; i < token->frame_count; i++)
        if (token->frames[i].timeout_timer != 0)
            return true;
    return false;
}

static enum pawl_error retry_set(struct decide *decide, struct run *run, struct token *token,
                                 struct task_frame *frame, uint64_t delay_us)
{
    delay_us = wf_retry_delay_us(decide, token, delay_us);
    frame->error = 0;
    if (has_timeout(token))
        TRY(wf_value_add(decide, run, decide->fault.value, &frame->error));
    frame->phase = PHASE_RETRY;
    frame->retries++;
    frame->retried_step = decide->fault.step;
    TRY(wf_token_wait_until(decide, run, token, TIMER_RETRY, decide->context->now_us + delay_us));
    struct journal_event event = {.kind = EV_RETRY_SCHEDULED,
                                  .task = wf_run_task(run, frame)->pointer,
                                  .attempt = frame->retries + 1,
                                  .due_us = token->row.due_us};
    return wf_journal_at(decide, run, token, &event);
}

static enum pawl_error catch_run(struct decide *decide, struct run *run, struct token *token,
                                 struct task_frame *frame)
{
    const struct task *task = wf_run_task(run, frame);
    TRY(wf_value_add(decide, run, decide->fault.value, &frame->error));
    frame->phase = PHASE_CATCH;
    frame->loops = 0;
    frame->round = frame->forgiven; /* it may have run before a person had the try run again */
    TRY(wf_journal_task(decide, run, token, EV_FAULT_CAUGHT, task, bytes_of(NULL, 0)));
    wf_list_begin(token, task->catch_spec->first, frame->input);
    return PAWL_OK;
}

/* Finds out whether its catch retries the fault, or takes it. */
static enum pawl_error fault_match(struct decide *decide, struct run *run, struct token *token,
                                   struct retry_choice *choice, bool *is_taken_out)
{
    struct task_frame *frame = wf_token_top(token);
    const struct catch_spec *spec = wf_run_task(run, frame)->catch_spec;
    *is_taken_out = false;
    if (frame->phase != PHASE_BODY || !filter_matches(&spec->filter, &decide->fault.problem))
        return PAWL_OK;
    struct place place;
    bool is_match = true;
    TRY(wf_place_of_input(decide, run, token, frame, &place));
    place.error_slot = spec->error_slot;
    place.error = decide->fault.value;
    TRY(wf_error_matches(decide, run, &place, spec->when, spec->except_when, &is_match));
    if (!is_match)
        return PAWL_OK;
    if (spec->retry != NULL && !decide->fault.is_final && !wf_try_is_unrepeatable(run, frame))
        TRY(wf_retry_choose(decide, run, &place, spec->retry, frame->retries - frame->forgiven,
                            frame->started_us + (uint64_t)frame->held_ms * 1000, choice));
    *is_taken_out = choice->is_retried || spec->has_do || spec->retry == NULL ||
                    run->definition->has_format_4_rules;
    return PAWL_OK;
}

/* Like fault_match. If the catch needs a large member where no doubt can stop the token, as after a
 * timeout, the fault is neither taken nor passed on, and the try stops instead. */
static enum pawl_error fault_judge(struct decide *decide, struct run *run, struct token *token,
                                   struct retry_choice *choice, bool *is_taken_out,
                                   const struct doubt **large_out)
{
    const struct fault offered = decide->fault;
    const enum pawl_error error = fault_match(decide, run, token, choice, is_taken_out);
    *large_out = error == PAWL_E_EXPRESSION ? decide->fault.large : NULL;
    if (*large_out == NULL)
        return error;

    decide->fault = offered;
    *choice = (struct retry_choice){.is_retried = false};
    return PAWL_OK;
}

static enum pawl_error try_would_catch(struct decide *decide, struct run *run, struct token *token,
                                       enum catch_verdict *verdict_out)
{
    struct retry_choice choice = {.is_retried = false};
    bool is_taken;
    const struct doubt *large;
    TRY(fault_judge(decide, run, token, &choice, &is_taken, &large));
    is_taken |= large != NULL || wf_run_task(run, wf_token_top(token))->asks_person;
    *verdict_out = choice.is_retried ? CATCH_RETRIES : is_taken ? CATCH_HANDLES : CATCH_PASSES;
    return PAWL_OK;
}

static enum pawl_error fault_take(struct decide *decide, struct run *run, struct token *token,
                                  struct retry_choice choice)
{
    struct task_frame *frame = wf_token_top(token);
    TRY(wf_timer_clear(decide, run, &frame->attempt_us, &frame->attempt_timer));
    if (choice.is_retried)
        return retry_set(decide, run, token, frame, choice.delay_us);
    return catch_run(decide, run, token, frame);
}

/* A person says what becomes of it: until then the try waits as if for its next attempt. */
static enum pawl_error person_ask(struct decide *decide, struct run *run, struct token *token,
                                  const struct doubt *large)
{
    struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    struct bytes summary, detail;
    TRY(wf_value_add(decide, run, decide->fault.value, &frame->error));
    frame->phase = PHASE_RETRY;
    frame->retried_step = decide->fault.step;
    if (large != NULL)
        return wf_pause_with_doubt(decide, run, token, large, task->name, task->pointer);

    TRY(wf_fault_summary(decide, &summary));
    TRY(wf_fault_describe(decide, task->name, summary, &detail));
    return wf_run_pause(decide, run, token, "fault", task->pointer, detail);
}

static enum pawl_error try_catch(struct decide *decide, struct run *run, struct token *token,
                                 bool *is_caught_out)
{
    struct retry_choice choice = {.is_retried = false};
    const struct doubt *large;
    TRY(fault_judge(decide, run, token, &choice, is_caught_out, &large));
    if (*is_caught_out)
        return fault_take(decide, run, token, choice);

    *is_caught_out = large != NULL || wf_run_task(run, wf_token_top(token))->asks_person;
    return *is_caught_out ? person_ask(decide, run, token, large) : PAWL_OK;
}

/* The error, while the catch runs. */
static enum pawl_error try_variable(struct decide *decide, struct run *run,
                                    const struct task_frame *frame, uint32_t slot,
                                    struct bytes *value_out, bool *is_given_out)
{
    *is_given_out =
        frame->phase == PHASE_CATCH && wf_run_task(run, frame)->catch_spec->error_slot == slot;
    return *is_given_out ? wf_value_get(decide, run, frame->error, value_out) : PAWL_OK;
}

static void try_check(const struct task *task, const struct token_row *token,
                      const struct task_frame *frame)
{
    assert(frame->phase != PHASE_CATCH || (frame->error != 0 && task->catch_spec->first != 0));
    assert(frame->phase == PHASE_BODY || frame->attempt_timer == 0);
    const bool is_top = token_row_top(token) == frame;
    assert(!is_top || branch_place(token) != BRANCH_RETRYING || frame->phase == PHASE_RETRY);
    assert(frame->phase != PHASE_RETRY ||
           (is_top && (branch_place(token) == BRANCH_RETRYING ||
                       branch_place(token) == BRANCH_STOPPED || token->undoing.is_overdue)));
}

static bool try_way(const struct task *task, uint32_t number, struct way_on *way_out)
{
    const struct catch_spec *spec = task->catch_spec;
    *way_out = (struct way_on){.flow = number == 0 ? &task->flow : &spec->flow};
    return number == 0 || (number == 1 && spec->has_flow);
}

const struct task_kind task_try = {
    .effect = KIND_CONTROLS,
    .key = "try",
    .parts = {"catch"},
    .read = try_read,
    .way = try_way,
    .read_metadata = try_metadata,
    .run = attempt_begin,
    .resume = try_resume,
    .catch = try_catch,
    .would_catch = try_would_catch,
    .variable = try_variable,
    .check = try_check,
};
