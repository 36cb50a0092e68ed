/* call: a step that a worker carries out, or the task of a function; and how to undo it. */
#include <assert.h>

#include "proto/reasons/reasons.h"
#include "proto/value/handle.h"
#include "workflow/definition/calls/function.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/definition/clauses/callback.h"
#include "workflow/definition/clauses/priority.h"
#include "workflow/definition/clauses/record.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/arguments/argument_check.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/eval/output_filter.h"
#include "workflow/run/eval/priority.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/capture.h"
#include "workflow/run/repetition/writes.h"
#include "workflow/run/state/name.h"
#include "workflow/run/state/value.h"
#include "workflow/run/state/visit.h"
#include "workflow/run/warnings/fallback.h"
#include "workflow/run/warnings/large_member.h"
#include "workflow/tasks/code/code.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/people/people.h"

static enum pawl_error call_read(struct compile *compile, struct bytes node, struct task *task)
{
    struct bytes name;
    TRY(node_want_string(compile, node, "'call'", &name));
    if (bytes_equal(name, BYTES_LITERAL("pawl.reply"))) {
        task->kind = &task_reply;
        return task->kind->read(compile, node, task);
    }
    if (bytes_equal(name, BYTES_LITERAL("pawl.compensate"))) {
        task->kind = &task_compensate;
        return task->kind->read(compile, node, task);
    }
    if (bytes_equal(name, BYTES_LITERAL("pawl.commit"))) {
        task->kind = &task_commit;
        return task->kind->read(compile, node, task);
    }
    if (bytes_equal(name, BYTES_LITERAL("pawl.attributes"))) {
        task->kind = &task_attributes;
        return task->kind->read(compile, node, task);
    }
    if (bytes_equal(name, BYTES_LITERAL("pawl.people"))) {
        task->kind = &task_people;
        return task->kind->read(compile, node, task);
    }
    if (bytes_equal(name, BYTES_LITERAL("pawl.code"))) {
        task->kind = &task_code;
        return task->kind->read(compile, node, task);
    }
    if (bytes_equal(name, BYTES_LITERAL("pawl.human")))
        return human_read(compile, task);
    struct function_call call = {.with = NULL};
    CHECK(compile, compile_function_call(compile, task->source, PLACE_TASK, &call));
    task->call_type = call.type;
    task->spec = call.with; /* NULL: the task's input */
    if (call.subscription.size > 0) {
        task->kind = &task_subscription;
        return task->kind->read(compile, call.subscription, task);
    }
    if (call.body.size == 0)
        return PAWL_OK;
    task->kind = &task_function;
    return compile_function_body(compile, &call, task, &task->first);
}

static enum pawl_error compensate_on_read(struct compile *compile, struct bytes node,
                                          struct compensation_spec *spec)
{
    TRY(node_want_array(compile, node, "compensateOn"));
    spec->on_completed = false;
    spec->is_explicit = true;
    struct node_elements elements = node_elements_of(node);
    struct bytes element;
    while (node_element_next(&elements, &element)) {
        struct bytes text = BYTES_LITERAL("completed"); /* lint continues after a wrong kind */
        CHECK(compile, node_want_string(compile, element, "an element of compensateOn", &text));
        if (bytes_equal(text, BYTES_LITERAL("completed")))
            spec->on_completed = true;
        else if (bytes_equal(text, BYTES_LITERAL("unknown")))
            spec->on_unknown = true;
        else
            CHECK(compile,
                  compile_fail(compile, element, PAWL_E_INVALID,
                               FINDING(compile, INVALID_VALUE, named_string("key", "compensateOn")),
                               "compensateOn can contain only 'completed' and 'unknown'"));
    }
    return PAWL_OK;
}

static enum pawl_error compensation_read(struct compile *compile, struct bytes node,
                                         struct compensation_spec *spec)
{
    static const struct key_rule rules[] = {
        {"call", NULL}, {"with", NULL}, {"retry", NULL}, {NULL, NULL}};
    struct bytes part;
    CHECK(compile, node_want_keys(compile, node, "a compensation", rules));
    TRY(node_want(compile, node, "a compensation", "call", &part));
    struct function_call call = {.with = NULL};
    CHECK(compile, compile_function_call(compile, node, PLACE_UNDO, &call));
    if (call.body.size > 0)
        CHECK(compile, compile_fail(compile, part, PAWL_E_UNSUPPORTED,
                                    FINDING(compile, UNSUPPORTED, named_string("key", "compensate"),
                                            named_text("value", call.name)),
                                    "a compensation must be a single step, but '%.*s' is a task",
                                    TEXT_OF(call.name)));
    if (call.subscription.size > 0)
        CHECK(compile,
              compile_fail(compile, call.subscription, PAWL_E_UNSUPPORTED,
                           FINDING(compile, UNSUPPORTED, named_string("key", "subscription")),
                           "a compensation must be a single step, not a subscription"));
    spec->type = call.type;
    spec->with = call.with;
    if (node_get(node, "retry", &part))
        return compile_retry(compile, part, &spec->retry);
    return PAWL_OK;
}

static enum pawl_error options_read(struct compile *compile, struct bytes node, struct task *task)
{
    static const struct key_rule rules[] = {
        {"compensate", NULL}, {"compensateOn", NULL},   {"atMostOnce", NULL}, {"failFast", NULL},
        {"priority", NULL},   {"record", NULL},         {"callback", NULL},   {"harmless", NULL},
        {"commit", NULL},     {"attemptTimeout", NULL}, {NULL, NULL}};
    struct bytes part;
    CHECK(compile, node_want_keys(compile, node, "metadata.pawl of a task", rules));
    CHECK(compile, compile_record(compile, node, &task->records_arguments));
    if (node_get(node, "atMostOnce", &part))
        CHECK(compile, node_want_bool(compile, part, "atMostOnce", &task->is_at_most_once));
    if (node_get(node, "failFast", &part))
        CHECK(compile, node_want_bool(compile, part, "failFast", &task->fails_fast));
    if (node_get(node, "priority", &part))
        CHECK(compile, compile_priority(compile, part, PLACE_TASK, &task->priority));
    if (!node_get(node, "compensate", &part)) {
        if (!node_get(node, "compensateOn", &part) ||
            !node_lacks(compile, node, BYTES_LITERAL("compensate")))
            return PAWL_OK;
        return compile_fail(compile, part, PAWL_E_INVALID,
                            FINDING(compile, MISPLACED_KEY, named_string("key", "compensateOn"),
                                    named_string("requiredKey", "compensate")),
                            "compensateOn without compensate");
    }
    struct compensation_spec *spec = ARENA_NEW(compile->arena, struct compensation_spec);
    spec->on_completed = true;
    CHECK(compile, compensation_read(compile, part, spec));
    if (node_get(node, "compensateOn", &part))
        TRY(compensate_on_read(compile, part, spec));
    task->compensation = spec;
    task->keeps_input = task->keeps_input || (spec->with != NULL && spec->with->reads_dot);
    return PAWL_OK;
}

static enum pawl_error harmless_read(struct compile *compile, struct bytes node, struct task *task)
{
    TRY(node_want_bool(compile, node, "harmless", &task->is_harmless));
    if (!task->is_harmless)
        return PAWL_OK;

    if (task->kind == &task_function || task->is_human)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, MISPLACED_KEY, named_string("key", "harmless")),
                            "'harmless' applies to the step of a worker or a connector; %s",
                            task->is_human ? "remove it" : "set it inside the reusable task");
    if (task->compensation == NULL && !task->is_at_most_once)
        return PAWL_OK;

    const char *other = task->is_at_most_once ? "atMostOnce" : "compensate";
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, CONFLICTING_KEYS, named_string("key", "harmless"),
                                named_string("otherKey", other)),
                        "a step with '%s' has an effect that matters, so it cannot be 'harmless'; "
                        "remove one of the two",
                        other);
}

static enum pawl_error attempt_timeout_read(struct compile *compile, struct bytes node,
                                            struct task *task)
{
    struct duration limit = {.us = 0};
    if (task->kind == &task_function || task->is_human)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, MISPLACED_KEY, named_string("key", "attemptTimeout")),
                            "'attemptTimeout' applies to the step of a worker or a connector; %s",
                            task->is_human ? "use 'timeout'" : "set it inside the reusable task");

    TRY(compile_duration(compile, node, "'attemptTimeout'", &limit));
    if (limit.text != NULL || limit.us == 0)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "attemptTimeout")),
                            "'attemptTimeout' must be a fixed duration above zero, such as PT30S");
    task->attempt_timeout_us = limit.us;
    return PAWL_OK;
}

static enum pawl_error metadata_read(struct compile *compile, struct bytes node, struct task *task)
{
    struct bytes callback, harmless, limit;
    TRY(options_read(compile, node, task));
    if (node_get(node, "harmless", &harmless))
        CHECK(compile, harmless_read(compile, harmless, task));
    if (node_get(node, "attemptTimeout", &limit))
        CHECK(compile, attempt_timeout_read(compile, limit, task));

    const bool is_step = task->kind == &task_call && !task->is_human;
    CHECK(compile, commit_option_read(compile, node, is_step, task));
    return node_get(node, "callback", &callback) ? compile_callback(compile, callback, task)
                                                 : PAWL_OK;
}

/* Without `with`, the request is the task's input, so its `input.from` is observed instead. */
static enum pawl_error input_flaws_find(struct decide *decide, struct run *run, struct token *token,
                                        const struct task *task, struct bytes input,
                                        struct flaws *flaws_out)
{
    struct place place = {.token = token, .frame = wf_token_top(token)};
    struct bytes computed;
    struct flaws flaws;
    TRY(wf_place_dot(decide, run, place.frame->raw_input, &place));
    TRY(wf_arguments_render(decide, run, &place, task->call_type, task->input_from, &computed,
                            &flaws));

    if (value_equal(computed, input)) /* or an operator has corrected it */
        flaws_out->list = flaws.list;
    return PAWL_OK;
}

static enum pawl_error arguments_make(struct decide *decide, struct run *run, struct token *token,
                                      const struct task *task, struct bytes *arguments_out,
                                      struct flaws *flaws_out)
{
    struct place place;
    if (task->spec == NULL) {
        TRY(wf_value_get(decide, run, wf_token_top(token)->input, arguments_out));
        return task->input_from != NULL && step_is_connector(task->call_type)
                   ? input_flaws_find(decide, run, token, task, *arguments_out, flaws_out)
                   : PAWL_OK;
    }
    TRY(wf_place_of_input(decide, run, token, wf_token_top(token), &place));
    return wf_arguments_render(decide, run, &place, task->call_type, task->spec, arguments_out,
                               flaws_out);
}

static enum pawl_error connector_step_check(struct decide *decide, struct run *run,
                                            const struct token *token,
                                            struct computed_arguments computed,
                                            struct step_row *step)
{
    step->task = computed.task->index;
    step->pointer = computed.task->pointer;
    TRY(wf_visit(decide, run, token, &step->visit));
    TRY(wf_name_get(decide, run, computed.task, &step->name));

    TRY(wf_arguments_check(decide, run, computed, step));
    return wf_write_guard(decide, run, token, computed.value, step);
}

static enum pawl_error large_members_check(struct decide *decide, struct run *run,
                                           const struct token *token, const struct task *task,
                                           const struct step_row *step, struct bytes arguments)
{
    if (task->is_human)
        return wf_small_check(decide, run, token, task->spec, arguments);

    return wf_large_arguments_check(decide, run, token, step->type, task->spec, arguments);
}

static enum pawl_error call_run(struct decide *decide, struct run *run, struct token *token,
                                const struct task *task)
{
    struct step_row step = {.type = task->call_type, .is_at_most_once = task->is_at_most_once};
    struct bytes arguments;
    struct flaws flaws = {.is_observed = false};
    TRY(arguments_make(decide, run, token, task, &arguments, &flaws));
    if (value_has_handle(arguments))
        TRY(large_members_check(decide, run, token, task, &step, arguments));
    if (task->is_human) {
        step.is_human = true;
        TRY(human_arguments_check(decide, run, token, task, arguments));
    }
    if (task->compensation != NULL || task->is_committing_step) {
        bool is_stopped;
        TRY(wf_capture_prepare(decide, run, token, &is_stopped));
        if (is_stopped)
            return PAWL_OK;
        step.has_compensation = true;
    }
    if (task->output_as != NULL)
        TRY(wf_output_filter_offer(decide, task, &step, &arguments));
    if (task->priority != NULL)
        TRY(wf_priority_of_step(decide, run, token, &step.priority));
    if (step_is_connector(step.type))
        TRY(connector_step_check(decide, run, token,
                                 (struct computed_arguments){task, task->spec, arguments, flaws},
                                 &step));
    step.commits_workflow = task->is_operation && task->commits_workflow;
    step.attempt_timeout_us = task->attempt_timeout_us;
    step.has_callback = task->callback_secret.size > 0;
    if (task->is_harmless)
        step.nature = NATURE_HARMLESS;
    else if (run->row.keeps_notes && !step.has_callback && step_is_read(step.type, arguments))
        step.nature = NATURE_READ;
    else if (task->may_fail)
        step.nature = NATURE_MAY_FAIL;
    step.fails_fast = task->fails_fast;

    /* A write that would itself be repeated has its own incident, which can take its result. */
    if (!step.is_human && step.nature != NATURE_HARMLESS && step.nature != NATURE_READ &&
        (step.write != WRITE_SENT || run->reliving != NULL))
        TRY(wf_fallback_check(decide, run, token));
    return wf_step_schedule(decide, run, token, arguments, &step);
}

static void call_check(const struct task *task, const struct token_row *token,
                       const struct task_frame *frame)
{
    assert(token_row_top(token) == frame);
    if (token_row_lacks_arguments(token))
        return;
    assert(branch_place(token) == BRANCH_CALLING);
    assert(token->awaited.task == task->index && !token->awaited.is_undo);
}

/* The step only begins what it is for; the task's output is its input. */
static enum pawl_error unawaited_resume(struct decide *decide, struct run *run, struct token *token,
                                        uint32_t value)
{
    (void)decide;
    (void)value;
    const struct task_frame *frame = wf_token_top(token);
    const bool is_settled = token->move.is_settled;
    wf_token_leave(token, frame->input, wf_run_task(run, frame)->flow);
    token->move.is_settled = is_settled;
    return PAWL_OK;
}

static enum pawl_error function_run(struct decide *decide, struct run *run, struct token *token,
                                    const struct task *task)
{
    uint32_t input = wf_token_top(token)->input;
    struct bytes arguments;
    struct flaws flaws;
    TRY(arguments_make(decide, run, token, task, &arguments, &flaws));
    bool is_stopped = false;
    if (task->compensation != NULL)
        TRY(wf_capture_prepare(decide, run, token, &is_stopped));
    if (is_stopped)
        return PAWL_OK;
    if (task->spec != NULL)
        TRY(wf_value_add(decide, run, arguments, &input));
    wf_token_enter(token, task->first, input);
    return PAWL_OK;
}

/* Catches nothing. If the function has done its work and only its result has failed, the call still
 * stores its compensation. */
static enum pawl_error function_catch(struct decide *decide, struct run *run, struct token *token,
                                      bool *is_caught_out)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    *is_caught_out = false;
    if (decide->fault.completed_task != task->index)
        return PAWL_OK;
    if (task->compensation == NULL || !task->compensation->on_completed ||
        !wf_undo_rule_applies(run, task, EV_COMPENSATION_CAPTURED))
        return PAWL_OK;
    return wf_undo_capture(decide, run, token, bytes_of(NULL, 0));
}

/* What holds for one step is said where that is. */
static enum pawl_error function_metadata(struct compile *compile, struct bytes node,
                                         struct task *task)
{
    struct bytes record;
    TRY(metadata_read(compile, node, task));
    if (node_get(node, "record", &record))
        return compile_fail(
            compile, record, PAWL_E_INVALID,
            FINDING(compile, MISPLACED_KEY, named_string("key", "record")),
            "'record' applies to a step; set it inside the reusable task, or on the "
            "document");
    if (task->is_at_most_once || task->fails_fast || task->priority != NULL ||
        (task->compensation != NULL && task->compensation->on_unknown))
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(MISPLACED_KEY),
                            "'atMostOnce', 'failFast', 'priority' and 'unknown' in compensateOn "
                            "apply to a step; set them inside the reusable task");
    return PAWL_OK;
}

const struct task_kind task_function = {
    .effect = KIND_CONTROLS,
    .key = "call",
    .read_metadata = function_metadata,
    .run = function_run,
    .catch = function_catch,
};

const struct task_kind task_call = {
    .effect = KIND_ACTS,
    .key = "call",
    .parts = {"with"},
    .read = call_read,
    .read_use = compile_functions_check,
    .read_metadata = metadata_read,
    .run = call_run,
    .check = call_check,
};

const struct task_kind task_unawaited = {
    .effect = KIND_ACTS,
    .read_metadata = metadata_read,
    .run = call_run,
    .resume = unawaited_resume,
    .check = call_check,
};
