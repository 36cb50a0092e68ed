/* Changing the data of a run: its variables (`$context`), and what the task at hand works on. An
 * object is laid over the one that is there, key by key; anything else takes its place. */
#include "proto/reasons/reasons.h"
#include "workflow/definition/calls/connector.h"
#include "workflow/definition/read/blocks.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/events/listen.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/forms/open_tasks.h"
#include "workflow/run/repair/variables.h"
#include "workflow/run/state/correction.h"
#include "workflow/run/state/item.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/value.h"
#include "workflow/run/throttle/queue.h"

/* ---- where the run is ---- */

/* Of a run that is open its tokens; of one that has failed such as stand where it did. */
static void tokens_find(struct decide *decide, const struct run *run, struct token **first_out)
{
    const struct token_row *failed = run->failed.elements;
    *first_out = run->tokens;
    for (size_t i = run->failed.count; i-- > 0;) {
        struct token *token = ARENA_NEW(decide->arena, struct token);
        *token = (struct token){.frames = failed[i].frames.elements,
                                .frame_count = (uint32_t)failed[i].frames.count,
                                .next = *first_out};
        *first_out = token;
    }
}

/* ---- what the task at hand works on ---- */

/* Where a token's data is. */
struct data {
    struct token *token;
    struct token_row *row;
    uint32_t *number;        /* a value of the run; NULL: */
    struct step_row *step;   /* the arguments of this step; NULL too: */
    struct undo_row undo;    /* those of this compensation, */
    struct step_row *undone; /* and of its step, if that waits for a worker */
    uint32_t undo_number;
};

/* The run has failed on an event or a message, in an expression that may read the task's input. */
static bool rereads_input(const struct run *run, const struct token *token,
                          const struct token_row *row)
{
    return branch_parked_move(row) == MOVE_RESUME &&
           wf_run_task(run, wf_token_top(token))->reads_input_per_event;
}

static enum pawl_error child_reject(struct decide *decide, const struct step_row *step)
{
    char child[37];
    id128_format(step->session, child);
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, INPUT_IN_USE, named_string("child", child)),
                     "the run waits for its child workflow %s, which already has its input; "
                     "nothing was changed; send the command to that workflow",
                     child);
}

static enum pawl_error data_find(struct decide *decide, struct run *run, struct token *token,
                                 struct token_row *row, struct data *data_out)
{
    struct data data = {.token = token, .row = row};
    struct step_row *step = step_is_awaited(&row->awaited) ? &row->awaited : NULL;
    if (step != NULL && step_state_of(step) == STEP_OUT && step->is_child)
        return child_reject(decide, step);
    if (step != NULL && step_state_of(step) == STEP_OUT)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(INPUT_IN_USE),
                         "a worker already has the step with the old input; wait for its report, "
                         "or change only the variables");
    if (step != NULL && step->is_human)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(INPUT_IN_USE),
                         "the arguments of a human task cannot be changed; move the run to the "
                         "task with a new input, or change only the variables");
    if (step != NULL && step_state_of(step) == STEP_DETACHED)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(INPUT_IN_USE),
                         "the step was detached with the old input; complete or fail it, or "
                         "change only the variables");
    data.undo_number =
        token_row_lacks_arguments(row) ? wf_undo_of_call(run, token) : row->undoing.undo;
    if (data.undo_number != 0) {
        TRY(wf_undo_get(decide, run, data.undo_number, &data.undo));
        data.undone = step;
    } else if (step != NULL) {
        data.step = step;
    } else {
        const bool is_waiting =
            branch_place(row) == BRANCH_SLEEPING || branch_place(row) == BRANCH_RETRYING ||
            branch_place(row) == BRANCH_LISTENING || rereads_input(run, token, row) ||
            (branch_place(row) == BRANCH_STOPPED && row->task == 0);
        data.number = is_waiting ? &wf_token_top(token)->input : &row->value;
    }
    *data_out = data;
    return PAWL_OK;
}

static enum pawl_error data_get(struct decide *decide, struct run *run, const struct data *data,
                                struct bytes *value_out)
{
    const struct step_row *step = data->step;
    *value_out = step != NULL ? step->arguments : data->undo.arguments;
    if (data->number != NULL)
        return wf_value_get(decide, run, *data->number, value_out);
    return step != NULL && step->arguments_value != 0
               ? wf_value_get(decide, run, step->arguments_value, value_out)
               : PAWL_OK;
}

/* Without its large value, any worker can take the step again. */
static enum pawl_error arguments_put(struct decide *decide, struct run *run, struct token *token,
                                     struct bytes value, struct step_row *step)
{
    TRY(wf_step_give(decide, run, value, step));
    return step->is_set_aside && !step->has_large_value ? wf_step_bring_back(decide, run, token)
                                                        : PAWL_OK;
}

static enum pawl_error data_put(struct decide *decide, struct run *run, struct data *data,
                                struct bytes value)
{
    if (data->number == &data->row->value)
        return wf_value_add(decide, run, value, data->number);
    if (data->number != NULL)
        return wf_input_put(decide, run, wf_token_top(data->token), value);
    struct step_row *changed = data->step != NULL ? data->step : data->undone;
    if (changed != NULL) /* no expression has computed these arguments */
        step_forget_argument_check(changed);
    if (data->step != NULL)
        return arguments_put(decide, run, data->token, value, data->step);
    undo_arguments_set(&data->undo, value);
    data->undo.error = bytes_of(NULL, 0);
    if (data->undone != NULL)
        TRY(arguments_put(decide, run, data->token, value, data->undone));
    return wf_undo_put(decide, run, data->undo_number, &data->undo);
}

/* Another branch can run the task whose compensation has stopped, and both have the same path. */
static bool has_precedence(const struct decide *decide, const struct run *run,
                           const struct token *token)
{
    return decide->command->control.task.size > 0 && token->row.undoing.is_on &&
           token_row_has_incident(&token->row) &&
           wf_is_meant(decide, run, &token->row, wf_token_top(token));
}

static enum pawl_error data_choose(struct decide *decide, struct run *run, struct token *first,
                                   struct data *data_out)
{
    struct token_row *failed = run->failed.elements;
    size_t count = 0, i = 0;
    bool is_narrowed = false;
    for (const struct token *token = first; token != NULL; token = token->next)
        is_narrowed |= has_precedence(decide, run, token);

    for (struct token *token = first; token != NULL; token = token->next, i++) {
        struct token_row *row = i < run->failed.count ? &failed[i] : &token->row;
        const struct task_frame *top = token->frame_count > 0 ? wf_token_top(token) : NULL;
        if (is_narrowed && !has_precedence(decide, run, token))
            continue;
        if (wf_is_meant(decide, run, row, top) && count++ == 0)
            TRY(data_find(decide, run, token, row, data_out));
    }
    if (count == 1)
        return PAWL_OK;
    if (count > 1 && wf_item_depth(run, data_out->token) != 0)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(ITEM_AMBIGUOUS),
                         "the run is at several tasks or loop items; specify one, as in "
                         "'charge[3]'");
    return wf_reject(
        decide, PAWL_E_CONFLICT, count == 0 ? REASON(NOT_AT_TASK) : REASON(TASK_AMBIGUOUS),
        count == 0 ? "the run is not at that task" : "the run is at several tasks; specify one");
}

/* ---- what else is made of the same data ---- */

/* As far as that can be told before the task has an output. */
static enum pawl_error undo_reads_input(struct decide *decide, struct run *run,
                                        const struct token *token, const struct task_frame *frame,
                                        bool *reads_out)
{
    const uint64_t slots = (uint64_t)1 << SLOT_INPUT | (uint64_t)1 << SLOT_TASK;
    const struct compensation_spec *spec = wf_run_task(run, frame)->compensation;
    struct bytes with_input, without;
    struct place place;
    *reads_out = spec != NULL && spec->with != NULL && spec->with->reads_dot;
    if (!*reads_out || (spec->with->slots & slots) != 0)
        return PAWL_OK;
    /* The comparison below fails for arguments that need $output, even if they ignore the input. */
    if (!template_uses_dot(spec->with)) {
        *reads_out = false;
        return PAWL_OK;
    }
    TRY(wf_place_of_input(decide, run, token, frame, &place));
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    enum pawl_error error = wf_render_data(decide, run, &place, spec->with, &with_input);
    place.dot = value_null;
    if (error == PAWL_OK)
        error = wf_render_data(decide, run, &place, spec->with, &without);
    *reads_out = error != PAWL_OK || !bytes_equal(with_input, without);
    return error == PAWL_E_EXPRESSION ? PAWL_OK : error;
}

/* So many tasks, from the outermost on, keep their input: none must be undone with it. */
static enum pawl_error undos_check(struct decide *decide, struct run *run,
                                   const struct token *token, uint32_t count)
{
    for (uint32_t i = 0; i < count && run->reliving == NULL; i++) {
        const struct bytes name = wf_run_task(run, &token->frames[i])->name;
        bool reads;
        TRY(undo_reads_input(decide, run, token, &token->frames[i], &reads));
        if (reads)
            return wf_reject(decide, PAWL_E_CONFLICT,
                             REASON_WITH(decide->arena, COMPENSATION_HAS_OLD_INPUT,
                                         named_text("task", name),
                                         named_flag("canMove", wf_item_depth(run, token) == 0)),
                             "the compensation of '%.*s' would still use the old input; %s",
                             (int)name.size, (const char *)name.data,
                             wf_item_depth(run, token) != 0
                                 ? "correct the cause and retry, skip the task, or migrate to a "
                                   "version that corrects the item"
                                 : "move the run to that task with the correct input");
    }
    return PAWL_OK;
}

/* Later attempts and compensations have it too. Before the data is put. */
static enum pawl_error data_spread(struct decide *decide, struct run *run, const struct data *data,
                                   struct bytes before, struct bytes given)
{
    const struct token *token = data->token;
    const struct token_row *row = data->row;
    struct task_at at = {token->frames, token->frame_count, row->task};
    enum corrected what = CORRECTED_GIVEN;
    bool is_whole = true;
    if (data->undo_number != 0 || branch_parked_move(row) == MOVE_LEAVE ||
        (branch_parked_move(row) == MOVE_RESUME && !rereads_input(run, token, row)))
        return PAWL_OK;                /* it is no input of a task */
    if (data->number != &row->value) { /* it has begun */
        const struct task *task = wf_run_task(run, wf_token_top(token));
        at = (struct task_at){token->frames, token->frame_count - 1, task->index};
        what = task->input_from != NULL ? CORRECTED_INPUT : CORRECTED_GIVEN;
    }
    if (data->step != NULL) {
        what = CORRECTED_ARGUMENTS;
        TRY(wf_input_follow(decide, run, wf_token_top(token), before, given, &is_whole));
    }
    TRY(undos_check(decide, run, token, at.around_count + !is_whole));
    return is_whole ? wf_correction_note(decide, run, at, what, given)
                    : wf_correction_keep(decide, run, at, given);
}

/* ---- what the run waits for ---- */

/* The key that a step has for the limits of its type is made of its arguments. */
static enum pawl_error queue_follow(struct decide *decide, struct run *run, const struct data *data)
{
    struct queues queues;
    bool is_limited = false;
    if (step_state_of(&data->row->awaited) == STEP_READY)
        TRY(wf_queues_of(decide, run, &data->row->awaited, &queues, &is_limited));
    return is_limited ? wf_step_requeue(decide, run, data->token, &queues) : PAWL_OK;
}

/* A task that listens, and what it would have expected before the change. */
struct expecting {
    const struct token *token;
    uint32_t depth;
    struct bytes *before;
    struct expecting *next;
};

static enum pawl_error expecting_find(struct decide *decide, struct run *run,
                                      const struct token *token, struct expecting **first_out)
{
    *first_out = NULL;
    for (struct expecting **last = first_out; token != NULL; token = token->next)
        for (uint32_t i = 0; i < token->frame_count; i++) {
            if (token->frames[i].listening.size == 0)
                continue;
            *last = ARENA_NEW(decide->arena, struct expecting);
            **last = (struct expecting){.token = token, .depth = i};
            TRY(wf_listen_expected(decide, run, token, &token->frames[i], &(*last)->before));
            last = &(*last)->next;
        }
    return PAWL_OK;
}

static enum pawl_error expecting_follow(struct decide *decide, struct run *run,
                                        const struct expecting *each)
{
    for (; each != NULL; each = each->next) {
        struct task_frame *frame = &each->token->frames[each->depth];
        const struct task_frame *shared =
            run->tokens != NULL ? wf_frame_shared(run, each->token, each->depth) : NULL;
        if (shared != NULL)
            frame->listening = shared->listening;
        else
            TRY(wf_listen_anew(decide, run, each->token, frame, each->before));
    }
    return PAWL_OK;
}

/* ---- changes that do not reach the step ---- */

static void arguments_warn(struct decide *decide, struct run *run, const struct step_row *step,
                           struct bytes given)
{
    if (step->outcome == OUTCOME_DONE) {
        run->warning.reason = "step-accepted";
        run->warning.message =
            BYTES_LITERAL("the change does not reach the step, because the service has accepted "
                          "the old request; settle the step with its result, or cancel the run");
        return;
    }
    if (value_kind_of(given) != VALUE_MAP)
        return;

    struct node_pairs pairs = node_pairs_of(given);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        if (!connector_ignores(step->type, pair.key))
            continue;
        run->warning.reason = "unknown-argument";
        run->warning.message =
            wf_text(decide,
                    "'%.*s' does not reach the step, because %.*s has no such argument; change the "
                    "argument that contains it, as show prints it",
                    TEXT_OF(pair.key), TEXT_OF(step->type));
        return;
    }
}

/* A retry in place sends the arguments that the step already has. */
static void variables_warn(struct decide *decide, struct run *run, const struct token *token)
{
    const struct token_row *failed = run->failed.elements;
    for (size_t i = 0; token != NULL; token = token->next, i++) {
        const struct step_row *step =
            i < run->failed.count ? &failed[i].awaited : &token->row.awaited;
        if (!wf_step_has_outcome(step) ||
            (!step_is_held(step) && step_state_of(step) != STEP_READY))
            continue;
        run->warning.reason = "arguments-computed";
        run->warning.message = wf_text(decide,
                                       "the variables do not reach '%.*s', because its arguments "
                                       "are already computed; to change those, set its input",
                                       TEXT_OF(run->definition->tasks[step->task]->name));
        return;
    }
}

/* ---- the input of a function ---- */

/* The first token of a function runs no task of the user: its data is the offer of a turn step. */
static bool is_of_turn(const struct run *run, const struct data *data)
{
    const struct token *token = data->token;
    return run_code(&run->row) != NULL && data->undo_number == 0 && token->frame_count > 1 &&
           token->frames[1].round == 0;
}

/* The offer of the first turn has a copy of the function's input, in its only element. */
static enum pawl_error offer_correct(struct decide *decide, struct run *run, struct data *data,
                                     struct bytes input)
{
    struct buffer *out = decide->scratch;
    struct bytes offer, start, change;
    TRY(data_get(decide, run, data, &offer));
    struct node_elements inputs = node_elements_of(value_map_part(offer, BYTES_LITERAL("inputs")));
    if (!node_element_next(&inputs, &start))
        return PAWL_OK; /* the token is between two turn steps */

    size_t begin = out->size;
    pack_map(out, 1);
    pack_text(out, "value");
    pack_value(out, input);
    TRY(wf_scratch_take(decide, begin, &change));
    TRY(wf_lay_over(decide, start, change, &start));

    begin = out->size;
    pack_map(out, 1);
    pack_text(out, "inputs");
    pack_array(out, 1);
    pack_value(out, start);
    TRY(wf_scratch_take(decide, begin, &change));
    TRY(data_spread(decide, run, data, offer, change));
    TRY(wf_lay_over(decide, offer, change, &offer));
    return data_put(decide, run, data, offer);
}

/* A turn is recorded before its operations run, so nothing has used the input before the first. */
static enum pawl_error function_input_set(struct decide *decide, struct run *run, struct data *data,
                                          struct bytes given, struct setting *setting)
{
    struct task_frame *function = &data->token->frames[1];
    if (run_code(&run->row)->turn_count > 0) {
        if (run->reliving != NULL) /* earlier releases accepted this, and it had no effect */
            return PAWL_OK;
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(FOLLOWS_FUNCTION),
                         "the function has already run with its input; nothing was changed; "
                         "correct the code and retry, or cancel the run and start a new one");
    }

    TRY(wf_value_get(decide, run, function->input, &setting->before));
    TRY(wf_lay_over(decide, setting->before, given, &setting->after));
    if (data->number != &function->input)
        TRY(offer_correct(decide, run, data, setting->after));
    return wf_input_put(decide, run, function, setting->after);
}

/* ---- both ---- */

static enum pawl_error input_set(struct decide *decide, struct run *run, struct token *first,
                                 struct bytes given, struct setting *setting)
{
    struct data data;
    TRY(data_choose(decide, run, first, &data));
    if (is_of_turn(run, &data))
        return function_input_set(decide, run, &data, given, setting);

    TRY(data_get(decide, run, &data, &setting->before));
    TRY(wf_lay_over(decide, setting->before, given, &setting->after));
    TRY(data_spread(decide, run, &data, setting->before, given));
    TRY(data_put(decide, run, &data, setting->after));
    if (data.step != NULL)
        arguments_warn(decide, run, data.step, given);
    return queue_follow(decide, run, &data);
}

/* Value numbers. Most items have the loop's variables unchanged, and share the new ones too. */
struct replaced {
    uint32_t before, after;
};

static enum pawl_error item_set(struct decide *decide, struct run *run, struct task_frame *frame,
                                struct bytes given, struct replaced *last)
{
    struct bytes before, after;
    if (last->after == 0 || last->before != frame->context) {
        last->before = frame->context;
        /* An idle lane has no variables, and `onSet` must not see only the given ones. */
        const bool borrows = frame->context == 0 && run->definition->on_set != NULL;
        TRY(wf_value_get(decide, run, borrows ? run->row.context : frame->context, &before));
        TRY(wf_variables_merge(decide, run, before, given, &after));
        TRY(wf_value_add(decide, run, after, &last->after));
    }
    frame->context = last->after;
    return PAWL_OK;
}

/* Branches and items that run side by side have variables of their own. */
static enum pawl_error branches_set(struct decide *decide, struct run *run,
                                    struct task_frame *frames, size_t count, struct bytes given,
                                    struct replaced *last)
{
    for (size_t i = 0; i < count; i++) {
        struct bytes before, after;
        if (wf_run_task(run, &frames[i])->concurrency > 0)
            TRY(item_set(decide, run, &frames[i], given, last));
        if (!wf_run_task(run, &frames[i])->kind->has_branches ||
            wf_run_task(run, &frames[i])->shares_context)
            continue;
        TRY(wf_value_get(decide, run, frames[i].context, &before));
        TRY(wf_variables_merge(decide, run, before, given, &after));
        TRY(wf_value_add(decide, run, after, &frames[i].context));
        TRY(wf_value_get(decide, run, frames[i].context_before, &before));
        TRY(wf_variables_merge(decide, run, before, given, &after));
        TRY(wf_value_add(decide, run, after, &frames[i].context_before));
    }
    return PAWL_OK;
}

static enum pawl_error variables_set(struct decide *decide, struct run *run, struct bytes given,
                                     struct setting *setting)
{
    const struct token_row *failed = run->failed.elements;
    struct replaced last = {0, 0};
    TRY(wf_value_get(decide, run, run->row.context, &setting->before));
    TRY(wf_variables_merge(decide, run, setting->before, given, &setting->after));
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        TRY(branches_set(decide, run, token->frames, token->frame_count, given, &last));
    for (size_t i = 0; i < run->failed.count; i++)
        TRY(branches_set(decide, run, failed[i].frames.elements, failed[i].frames.count, given,
                         &last));
    return wf_value_add(decide, run, setting->after, &run->row.context);
}

enum pawl_error wf_set(struct decide *decide, struct run *run)
{
    const struct msg_control *control = &decide->command->control;
    struct expecting *expecting;
    struct token *first;
    if (control->variables.size == 0 && control->input.size == 0)
        return wf_reject(decide, PAWL_E_INVALID, REASON(NOTHING_TO_SET),
                         "nothing to set; specify variables or an input");
    tokens_find(decide, run, &first);
    TRY(expecting_find(decide, run, first, &expecting));
    if (control->variables.size > 0) {
        TRY(wf_variables_check(decide, run, first, control->variables));
        /* Other definitions may compute arguments from an input that the run no longer has. */
        if (control->is_dry_run && definition_is_designed(run->definition))
            TRY(wf_outdated_steps_find(decide, run, control->variables));
        TRY(wf_open_tasks_follow(decide, run, control->variables));
        TRY(variables_set(decide, run, control->variables, &run->variables_set));
    }
    if (control->input.size > 0)
        TRY(input_set(decide, run, first, control->input, &run->input_set));
    else
        variables_warn(decide, run, first);
    return expecting_follow(decide, run, expecting);
}
