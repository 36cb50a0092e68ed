#include "workflow/run/eval/observer.h"

#include <assert.h>

#include "workflow/run/decision/sum.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/state/correction.h"
#include "workflow/run/state/value.h"

uint64_t wf_position(const struct run *run, const struct token *token)
{
    assert(token->frame_count > 1);
    uint64_t sum = 0;
    for (uint32_t i = 0; i + 1 < token->frame_count; i++) {
        const struct task_frame *frame = &token->frames[i];
        uint8_t counters[24];
        be64_put(counters, frame->loops);
        be64_put(counters + 8, frame->round);
        be64_put(counters + 16, i > 0 ? frame->retries : 0); /* a reopened run enters nothing */
        sum = wf_sum(sum, bytes_of(counters, sizeof counters));
        sum = wf_sum(sum, wf_run_task(run, frame + 1)->name);
    }
    return sum;
}

/* ---- inputs ---- */

static enum pawl_error arguments_get(struct decide *decide, struct run *run,
                                     const struct step_row *step, struct bytes *arguments_out)
{
    *arguments_out = step->arguments;
    return step->arguments_value != 0
               ? wf_value_get(decide, run, step->arguments_value, arguments_out)
               : PAWL_OK;
}

static struct observed_input *input_find(const struct observer *observer, uint64_t position)
{
    struct observed_input *input = observer->input_buckets[position % OBSERVER_BUCKETS];
    while (input != NULL && input->position != position)
        input = input->next_in_bucket;
    return input;
}

static void input_add(struct decide *decide, struct observer *observer, uint64_t position)
{
    struct observed_input *added = ARENA_NEW(decide->arena, struct observed_input);

    struct observed_input **bucket = &observer->input_buckets[position % OBSERVER_BUCKETS];
    *added = (struct observed_input){
        .next = observer->inputs, .next_in_bucket = *bucket, .position = position};
    observer->inputs = *bucket = added;
}

enum pawl_error wf_observer_want_input(struct decide *decide, struct run *run,
                                       struct observer *observer, const struct token *token,
                                       const struct step_row *step)
{
    const uint64_t position = wf_position(run, token);
    struct observed_input *twin = input_find(observer, position);
    if (twin != NULL) { /* branches of one name cannot be told apart, so neither gets an input */
        twin->is_wanted = false;
        return PAWL_OK;
    }

    input_add(decide, observer, position);
    observer->inputs->is_wanted = true;
    if (step_state_of(step) == STEP_NONE || step->is_undo)
        return PAWL_OK;
    return arguments_get(decide, run, step, &observer->inputs->arguments);
}

enum pawl_error wf_observe_step(struct decide *decide, struct run *run, const struct token *token,
                                const struct step_row *step)
{
    struct observer *observer = run->observer;
    const struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    const uint64_t position = wf_position(run, token);
    const bool is_for_renewal =
        observer->compensations != NULL && task->compensation != NULL && !task->keeps_input;
    if (is_for_renewal && input_find(observer, position) == NULL)
        input_add(decide, observer, position);
    struct observed_input *found = input_find(observer, position);
    if (found == NULL)
        return PAWL_OK;

    /* The original input would silently reverse what an operator has corrected. */
    struct bytes arguments;
    TRY(arguments_get(decide, run, step, &arguments));
    const bool is_current = found->arguments.size > 0 ? bytes_equal(found->arguments, arguments)
                                                      : !observer->has_set_input;
    found->raw = found->input = bytes_of(NULL, 0);
    if (!is_current)
        return PAWL_OK;

    TRY(wf_value_get(decide, run, frame->raw_input, &found->raw));
    return wf_value_get(decide, run, frame->input, &found->input);
}

/* ---- compensations ---- */

static enum pawl_error renewal_fail(struct observed_compensation *wanted, struct bytes failure)
{
    wanted->state = RENEWAL_FAILED;
    wanted->failure = failure;
    return PAWL_OK;
}

/* Gives the frames the tasks around `target`. Returns false if those are of other kinds. */
static bool frames_translate(const struct run *run, struct token *token, const struct task *target)
{
    for (uint32_t i = token->frame_count; i-- > 1;) {
        const struct task *old = wf_run_task(run, &token->frames[i]);
        if (target->index == 0 || target->kind != old->kind ||
            (target->concurrency > 0) != (old->concurrency > 0))
            return false;
        token->frames[i].task = target->index;
        target = run->observer->target->tasks[target->owner];
    }
    return target->index == 0;
}

/* Ensures that the innermost frame has the input from which the step's arguments were made. */
static enum pawl_error input_restore(struct decide *decide, struct run *run, struct token *token,
                                     bool *is_known_out)
{
    struct task_frame *frame = wf_token_top(token);
    if (frame->input != 0 || wf_run_task(run, frame)->keeps_input) {
        bool is_set, is_stale;
        TRY(wf_correction_check(decide, run, token, &is_set, &is_stale));
        *is_known_out = !is_stale;
        return PAWL_OK;
    }

    const struct observed_input *found = input_find(run->observer, wf_position(run, token));
    *is_known_out = found != NULL && found->raw.size > 0;
    if (!*is_known_out)
        return PAWL_OK;
    TRY(wf_value_add(decide, run, found->raw, &frame->raw_input));
    return wf_value_add(decide, run, found->input, &frame->input);
}

/* `run` and `token` are copies, which this function moves to the target version. */
static enum pawl_error renewal_compute(struct decide *decide, struct run *run, struct token *token,
                                       struct bytes output, struct observed_compensation *wanted)
{
    const struct compensation_spec *spec = wanted->target->compensation;
    bool has_input;
    if (spec == NULL)
        return renewal_fail(wanted, BYTES_LITERAL("that version has no compensation for it"));
    if (output.size == 0 && wf_undo_reads_output(spec)) {
        wanted->state = RENEWAL_NEEDLESS; /* if it still waits for an operator's data */
        return wanted->stored.error.size > 0
                   ? PAWL_OK
                   : renewal_fail(wanted, BYTES_LITERAL("the result of the step is unknown"));
    }

    TRY(input_restore(decide, run, token, &has_input));
    if (!has_input && spec->with != NULL && spec->with->reads_dot)
        return renewal_fail(wanted, BYTES_LITERAL("an operator has changed the data of the run"));
    if (!frames_translate(run, token, wanted->target))
        return renewal_fail(wanted, BYTES_LITERAL("that version nests the task differently"));
    run->definition = run->observer->target;
    run->workflow_variable = bytes_of(NULL, 0);

    struct undo_row renewed;
    TRY(wf_undo_compute(decide, run, token, output, &renewed));
    if (renewed.error.size > 0)
        return renewal_fail(wanted, renewed.error);
    wanted->state = RENEWAL_COMPUTED;
    wanted->arguments = renewed.arguments;
    return PAWL_OK;
}

static bool is_same_call(const struct observed_compensation *wanted, const struct undo_row *undo)
{
    return undo->error.size == 0 && bytes_equal(undo->arguments, wanted->arguments) &&
           bytes_equal(undo->type, wanted->target->compensation->type);
}

static enum pawl_error capture_observe(struct decide *decide, struct run *run,
                                       const struct token *token, struct bytes output,
                                       const struct undo_row *captured)
{
    struct observed_compensation *wanted =
        run->observer->compensation_buckets[run->row.undo_last % OBSERVER_BUCKETS];
    while (wanted != NULL && wanted->number != run->row.undo_last)
        wanted = wanted->next_in_bucket;
    if (wanted == NULL || !bytes_equal(wanted->stored.pointer, captured->pointer) ||
        (wanted->stored.items.size > 0 && !bytes_equal(wanted->stored.items, captured->items)))
        return PAWL_OK;

    struct task_frame frames[FRAMES_MAX];
    struct token token_copy = *token;
    struct run run_copy = *run;
    assert(token->frame_count <= FRAMES_MAX);
    token_copy.frames = memcpy(frames, token->frames, token->frame_count * sizeof *frames);

    if (wanted->stored.supplied_output.size > 0)
        output = wanted->stored.supplied_output;

    const struct fault fault = decide->fault;
    const uint64_t fuel_spent = decide->fuel_spent;
    TRY(renewal_compute(decide, &run_copy, &token_copy, output, wanted));
    decide->fault = fault;
    decide->fuel_end += decide->fuel_spent - fuel_spent;
    if (wanted->state != RENEWAL_COMPUTED)
        return PAWL_OK;

    /* If the two versions agree, arguments that an operator has set since then stay. */
    if (is_same_call(wanted, &wanted->stored) ||
        (is_same_call(wanted, captured) && !wanted->stored.is_renewed))
        wanted->state = RENEWAL_NEEDLESS;
    return PAWL_OK;
}

enum pawl_error wf_observer_want_compensation(struct decide *decide, const struct run *run,
                                              struct observer *observer, uint32_t number,
                                              const struct task *target)
{
    struct observed_compensation *added = ARENA_NEW(decide->arena, struct observed_compensation);

    struct observed_compensation **bucket =
        &observer->compensation_buckets[number % OBSERVER_BUCKETS];
    *added = (struct observed_compensation){.next = observer->compensations,
                                            .next_in_bucket = *bucket,
                                            .number = number,
                                            .target = target};
    TRY(wf_undo_get(decide, run, number, &added->stored));
    if (id128_is_none(added->stored.child)) /* a child has its own definition */
        observer->compensations = *bucket = added;
    observer->on_capture = capture_observe;
    return PAWL_OK;
}
