/* for: a list of tasks for each item of an array, one after the other.
 *
 * 1. The array is one value of the run, however many rounds there are; the frame knows the place of
 * the round's item in it.
 * 2. What a round hands on is the input of the next. The last one's is the output of the task; if
 * there is none, the input of the task is.
 * 3. `while` is asked before each round, with its item, and what is not true ends the task.
 */
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/tasks/for_items.h"
#include "workflow/tasks/kinds.h"

/* An expression, or a list that may have expressions in it. */
static enum pawl_error in_read(struct compile *compile, struct bytes node, struct task *task)
{
    struct bytes in, text;
    TRY(node_want(compile, node, "'for'", "in", &in));
    if (value_kind_of(in) == VALUE_ARRAY) /* every version can load this */
        return compile_template(compile, in, PLACE_TASK, &task->items);
    TRY(node_want_string(compile, in, "for.in", &text));
    return compile_filter(compile, in, PLACE_TASK, "for.in", &task->items);
}

static enum pawl_error variables_read(struct compile *compile, struct bytes node,
                                      struct for_spec *spec)
{
    struct bytes each = {NULL, 0}, at = {NULL, 0};
    (void)node_get(node, "each", &each);
    (void)node_get(node, "at", &at);
    TRY(compile_variable(compile, each, "for.each", "item", &spec->item_slot));
    TRY(compile_variable(compile, at, "for.at", "index", &spec->round_slot));
    const char *const *names = &compile->variables[compile->variable_count - 2];
    if (strcmp(names[0], names[1]) == 0)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, DUPLICATE_NAME, named_string("name", names[0])),
                            "the item and the index of a 'for' are both named '%s'", names[0]);
    return PAWL_OK;
}

static enum pawl_error for_read(struct compile *compile, struct bytes node, struct task *task)
{
    static const struct key_rule rules[] = {
        {"each", NULL}, {"in", NULL}, {"at", NULL}, {NULL, NULL}};
    const uint32_t variable_count = compile->variable_count;
    struct bytes part;
    struct for_spec *spec = ARENA_NEW(compile->arena, struct for_spec);
    CHECK(compile, node_want_keys(compile, node, "'for'", rules));
    CHECK(compile, in_read(compile, node, task));
    CHECK(compile, batch_until_read(compile, task));
    CHECK(compile, variables_read(compile, node, spec));
    CHECK(compile, batch_read(compile, task, spec));
    if (node_get(task->source, "while", &part))
        CHECK(compile, compile_expression(compile, part, PLACE_TASK, "'while'", &spec->condition));
    TRY(node_want(compile, task->source, "a 'for'", "do", &part));
    TRY(compile_list(compile, part, task->index, "/do", &task->first));
    compile->variable_count = variable_count;
    task->spec = spec;
    return PAWL_OK;
}

/* The round that the frame names, or the end. */
static enum pawl_error round_begin(struct decide *decide, struct run *run, struct token *token,
                                   uint32_t value)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    bool goes_on;
    TRY(for_continues(decide, run, token, value, &goes_on));
    if (goes_on)
        wf_token_enter(token, task->first, value);
    else
        wf_token_leave(token, value, task->flow);
    return PAWL_OK;
}

static enum pawl_error for_run(struct decide *decide, struct run *run, struct token *token,
                               const struct task *task)
{
    (void)task;
    TRY(for_items_open(decide, run, token));
    return round_begin(decide, run, token, wf_token_top(token)->input);
}

/* A round has ended. */
static enum pawl_error for_resume(struct decide *decide, struct run *run, struct token *token,
                                  uint32_t value)
{
    struct task_frame *frame = wf_token_top(token);
    const struct task_frame before = *frame;
    TRY(for_item_next(decide, run, frame, frame));
    const enum pawl_error error = round_begin(decide, run, token, value);
    if (error != PAWL_OK) /* who has it tried again, has this round begin */
        *frame = before;
    return error;
}

static enum pawl_error for_is_finishing(struct decide *decide, struct run *run,
                                        const struct token *token, bool *is_last_out)
{
    return for_item_is_last(decide, run, wf_token_top(token), is_last_out);
}

const struct task_kind task_for = {
    .effect = KIND_CONTROLS,
    .key = "for",
    .parts = {"while", "do"},
    .has_rounds = true,
    .read = for_read,
    .read_metadata = batch_body_check,
    .run = for_run,
    .resume = for_resume,
    .is_finishing = for_is_finishing,
    .variable = for_variable,
};
