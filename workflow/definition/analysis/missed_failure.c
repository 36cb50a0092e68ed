#include "workflow/definition/analysis/missed_failure.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/analysis/step_source.h"
#include "workflow/definition/read/problem.h"

enum { REQUEST_TIMEOUT = 408, SERVER_ERROR = 500 };

/* Returns the innermost `try` around the task whose catch passes the test, or NULL. */
static const struct task *try_find(const struct compile *compile, const struct task *task,
                                   bool (*test)(const struct catch_spec *spec))
{
    for (uint32_t i = task->owner; i != 0; i = compile->tasks[i]->owner) {
        const struct catch_spec *spec = compile->tasks[i]->catch_spec;
        if (spec != NULL && (spec->first == 0 || task->index < spec->first) && test(spec))
            return compile->tasks[i];
    }
    return NULL;
}

static bool handles(const struct catch_spec *spec)
{
    return spec->has_do || spec->retry == NULL;
}

static bool argument_is(const struct compile *compile, const struct task *task, const char *name,
                        const char *word)
{
    const struct bytes argument = step_argument(compile, task, name);
    struct bytes text;
    return argument.size > 0 && value_string(argument, &text) &&
           bytes_equal(text, bytes_string(word));
}

/* ---- an at-most-once request that gets 408 or 5xx ---- */

static bool handles_server_error(const struct catch_spec *spec)
{
    const struct error_filter *filter = &spec->filter;
    return handles(spec) && problem_is(filter->type, PROBLEM_COMMUNICATION) &&
           (!filter->has_status || filter->status == REQUEST_TIMEOUT ||
            filter->status >= SERVER_ERROR);
}

static bool handles_unknown_outcome(const struct catch_spec *spec)
{
    return handles(spec) && problem_is(spec->filter.type, PROBLEM_OUTCOME_UNKNOWN);
}

static enum pawl_error outcome_check(struct compile *compile, const struct task *task)
{
    const bool is_request = step_has_type(task, "http") || step_has_type(task, "openapi") ||
                            step_has_type(task, "mcp") ||
                            bytes_have_prefix(task->call_type, BYTES_LITERAL("api."));
    const struct task *guard = try_find(compile, task, handles_server_error);
    if (!is_request || !task->is_at_most_once || guard == NULL ||
        try_find(compile, task, handles_unknown_outcome) != NULL)
        return PAWL_OK;

    TRY(compile_warn(
        compile, task->name,
        FINDING(compile, UNCAUGHT_OUTCOME, named_text("task", task->name),
                named_text("try", guard->name)),
        "'%.*s' is at most once, so 408 and 5xx fail it with 'outcome-unknown', which '%.*s' does "
        "not catch; catch that type too, and check there whether the request took effect",
        TEXT_OF(task->name), TEXT_OF(guard->name)));
    compile_mark_code(compile);
    return PAWL_OK;
}

/* ---- an accepted request with an invalid response ---- */

static bool retries_invalid_response(const struct catch_spec *spec)
{
    const struct error_filter *filter = &spec->filter;
    return spec->retry != NULL && (!filter->has_status || filter->status == SERVER_ERROR) &&
           (filter->type.size == 0 || problem_is(filter->type, PROBLEM_COMMUNICATION));
}

/* A POST can be a search, unless its author has described it as a write. */
static bool may_be_search(const struct compile *compile, const struct task *task)
{
    if (task->compensation != NULL || step_states_repetition(task))
        return false;
    if (step_has_type(task, "openapi"))
        return value_map_part(step_argument(compile, task, "parameters"), BYTES_LITERAL("body"))
                   .size > 0;
    return step_has_type(task, "http") &&
           method_can_be(step_argument(compile, task, "method"), "post");
}

static enum pawl_error response_check(struct compile *compile, const struct task *task)
{
    const struct task *guard = try_find(compile, task, retries_invalid_response);
    if (guard == NULL || !may_be_search(compile, task) ||
        argument_is(compile, task, "output", "raw") || argument_is(compile, task, "output", "file"))
        return PAWL_OK;

    TRY(compile_warn(
        compile, task->name,
        FINDING(compile, UNRETRIED_RESPONSE, named_text("task", task->name),
                named_text("try", guard->name)),
        "'%.*s' does not retry '%.*s' after a 2xx with invalid JSON; for a search, set 'output: "
        "raw' and parse it in the next task; for a write, set 'atMostOnce' to true or false",
        TEXT_OF(guard->name), TEXT_OF(task->name)));
    compile_mark_code(compile);
    return PAWL_OK;
}

/* ---- a program that fails in a saga ---- */

static bool handles_exit_code(const struct catch_spec *spec)
{
    const struct bytes type = spec->filter.type;
    return handles(spec) && (type.size == 0 || problem_is(type, PROBLEM_RUNTIME));
}

static bool fails_by_exit_code(const struct task *task)
{
    const struct bytes run = value_map_part(task->source, BYTES_LITERAL("run"));
    const struct bytes result = value_map_string(run, BYTES_LITERAL("return"));
    return step_is_program(task) && !bytes_equal(result, BYTES_LITERAL("code")) &&
           !bytes_equal(result, BYTES_LITERAL("all"));
}

static enum pawl_error compensation_check(struct compile *compile, const struct task *task)
{
    const struct task *call = task; /* or the call of the function around it */
    while (call->compensation == NULL && call->owner != 0)
        call = compile->tasks[call->owner];

    const struct task *guard = try_find(compile, task, handles_exit_code);
    if (call->compensation == NULL || call->compensation->is_explicit || guard == NULL ||
        !fails_by_exit_code(task))
        return PAWL_OK;

    TRY(compile_warn(
        compile, task->name,
        FINDING(compile, UNDECIDED_COMPENSATION, named_text("task", task->name),
                named_text("try", guard->name)),
        "'%.*s' catches a failure of '%.*s', but most exit codes leave its effect unknown, so "
        "compensating opens an incident; set 'compensateOn' to decide without an operator",
        TEXT_OF(guard->name), TEXT_OF(task->name)));
    compile_mark_code(compile);
    return PAWL_OK;
}

enum pawl_error missed_failures_find(struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (task->call_type.size == 0)
            continue;

        TRY(outcome_check(compile, task));
        TRY(response_check(compile, task));
        TRY(compensation_check(compile, task));
    }
    return PAWL_OK;
}
