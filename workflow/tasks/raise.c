/* raise: fails with an error of the definition's own. */
#include "workflow/definition/read/compile.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/state/fault.h"

static enum pawl_error raise_read(struct compile *compile, struct bytes node, struct task *task)
{
    static const struct key_rule rules[] = {{"error", NULL}, {NULL, NULL}};
    struct bytes part;
    CHECK(compile, node_want_keys(compile, node, "a raise", rules));
    TRY(node_want(compile, node, "a raise", "error", &part));
    const struct error_spec *error;
    TRY(compile_error(compile, part, &error));
    task->spec = error;
    return PAWL_OK;
}

/* A field of an error that is a text; not given, or null, as when an error that lacks it is raised
 * again: as it was. */
static enum pawl_error error_text(struct decide *decide, struct run *run, const struct place *place,
                                  const struct template *template, struct bytes *text)
{
    struct bytes value;
    if (template == NULL)
        return PAWL_OK;
    TRY(wf_render(decide, run, place, template, &value));
    if (value_kind_of(value) == VALUE_NULL)
        return PAWL_OK;
    if (!value_string(value, text))
        return wf_fault(decide, PROBLEM_EXPRESSION, "a text of the raised error is no string");
    if (text->size > FAULT_TEXT_BYTES_MAX)
        return wf_fault(decide, PROBLEM_EXPRESSION,
                        "a text of the raised error has more than %d bytes", FAULT_TEXT_BYTES_MAX);
    return PAWL_OK;
}

static enum pawl_error raise_run(struct decide *decide, struct run *run, struct token *token,
                                 const struct task *task)
{
    const struct error_spec *spec = task->spec;
    struct problem problem = {.status = 0};
    struct place place;
    struct bytes value;
    TRY(wf_place_of_input(decide, run, token, wf_token_top(token), &place));
    TRY(error_text(decide, run, &place, spec->type, &problem.type));
    if (problem.type.size == 0)
        return wf_fault(decide, PROBLEM_EXPRESSION, "the raised error has no type");
    TRY(error_text(decide, run, &place, spec->title, &problem.title));
    TRY(error_text(decide, run, &place, spec->detail, &problem.detail));
    TRY(error_text(decide, run, &place, spec->instance, &problem.instance));
    TRY(wf_render(decide, run, &place, spec->status, &value));
    if (!value_integer(value, &problem.status))
        return wf_fault(decide, PROBLEM_EXPRESSION, "the status of the raised error is no integer");
    if (spec->data != NULL) {
        TRY(wf_render(decide, run, &place, spec->data, &value));
        problem.data = error_data_of(value, false);
    }
    problem.type = problem_type_canonical(problem.type);
    decide->fault = (struct fault){.problem = problem, .is_deliberate = true};
    return PAWL_E_EXPRESSION;
}

/* None leads on from here. */
static bool raise_way(const struct task *task, uint32_t number, struct way_on *way_out)
{
    (void)task;
    (void)number;
    (void)way_out;
    return false;
}

const struct task_kind task_raise = {
    .effect = KIND_CONTROLS,
    .key = "raise",
    .read = raise_read,
    .way = raise_way,
    .run = raise_run,
};
