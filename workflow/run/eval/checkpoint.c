#include "workflow/run/eval/checkpoint.h"

#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/state/value.h"
#include "workflow/run/state/visit.h"

/* Marks the number of a checkpoint's row. Saving does not change the numbers of other values. */
#define NUMBER_MARK ((uint32_t)1 << 31)

struct checkpoint *wf_checkpoint_of(const struct run_row *row, uint32_t step)
{
    struct checkpoint *all = row->checkpoints.elements;
    for (size_t i = 0; i < row->checkpoints.count; i++)
        if (all[i].step == step)
            return &all[i];
    return NULL;
}

static struct bytes row_key(struct decide *decide, const struct run *run,
                            const struct checkpoint *checkpoint)
{
    return key_run_number(decide->arena, run->id, checkpoint->number);
}

static uint64_t work_sum(struct bytes idempotency_key, struct bytes arguments)
{
    return wf_sum(wf_sum(0, idempotency_key), arguments);
}

static void size_set(struct run *run, struct checkpoint *checkpoint, uint32_t size)
{
    run->row.stored_bytes = run->row.stored_bytes + size - checkpoint->size;
    checkpoint->size = size;
}

static enum pawl_error drop(struct decide *decide, struct run *run, struct checkpoint *checkpoint)
{
    const struct checkpoint *all = run->row.checkpoints.elements;
    const size_t after = --run->row.checkpoints.count - (size_t)(checkpoint - all);
    const struct bytes key = row_key(decide, run, checkpoint);
    size_set(run, checkpoint, 0);
    memmove(checkpoint, checkpoint + 1, after * sizeof *checkpoint);
    return changes_delete(&decide->changes, TABLE_VALUE, key);
}

enum pawl_error wf_checkpoint_delete(struct decide *decide, struct run *run, uint32_t step)
{
    struct checkpoint *checkpoint = wf_checkpoint_of(&run->row, step);
    return checkpoint != NULL ? drop(decide, run, checkpoint) : PAWL_OK;
}

/* ---- lifetime ---- */

static const struct token_row *holder_find(const struct run *run, uint32_t step)
{
    const struct token_row *tokens = run->row.tokens.elements;
    for (size_t i = 0; i < run->row.tokens.count; i++)
        if (tokens[i].step == step)
            return &tokens[i];
    return NULL;
}

/* Distinguishes the iterations and items in which the task of frames[depth] runs. */
static uint64_t counters_sum(const struct task_frame *frames, size_t depth)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < depth; i++) {
        uint8_t counters[8];
        be64_put(counters, (uint64_t)frames[i].loops << 32 | frames[i].round);
        if (frames[i].loops != 0 || frames[i].round != 0)
            sum = wf_sum(sum, bytes_of(counters, sizeof counters));
    }
    return sum;
}

static void try_note(const struct run *run, const struct token_row *token,
                     struct checkpoint *checkpoint)
{
    const struct task_frame *frames = token->frames.elements;
    checkpoint->try_task = 0;
    for (size_t i = 0; i < token->frames.count && !token->undoing.is_on; i++) {
        const struct task *task = wf_run_task(run, &frames[i]);
        if (task->catch_spec == NULL || frames[i].phase == PHASE_CATCH ||
            (task->catch_spec->retry == NULL && !task->asks_person))
            continue;
        checkpoint->try_task = frames[i].task;
        checkpoint->try_sum = counters_sum(frames, i);
        return;
    }
}

static bool can_be_retried(const struct run *run, const struct checkpoint *checkpoint)
{
    const struct token_row *tokens = run->row.tokens.elements;
    for (size_t i = 0; i < run->row.tokens.count && checkpoint->try_task != 0; i++) {
        const struct task_frame *frames = tokens[i].frames.elements;
        for (size_t k = 0; k < tokens[i].frames.count; k++)
            if (frames[k].task == checkpoint->try_task && frames[k].phase != PHASE_CATCH &&
                counters_sum(frames, k) == checkpoint->try_sum)
                return true;
    }
    return false;
}

enum pawl_error wf_checkpoints_sweep(struct decide *decide, struct run *run)
{
    struct checkpoint *all = run->row.checkpoints.elements;
    for (size_t i = run->row.checkpoints.count; i-- > 0 && !WF_MUTANT(CHECKPOINT_LEFT);) {
        const struct token_row *holder = holder_find(run, all[i].step);
        if (holder != NULL && run->definition != NULL)
            try_note(run, holder, &all[i]);
        else if (holder == NULL && !can_be_retried(run, &all[i]))
            TRY(drop(decide, run, &all[i]));
    }
    return PAWL_OK;
}

void wf_checkpoints_carry(struct run *run, const uint32_t *there)
{
    struct checkpoint *all = run->row.checkpoints.elements;
    for (size_t i = 0; i < run->row.checkpoints.count; i++)
        all[i].try_task = there[all[i].try_task];
}

/* ---- saving and assigning ---- */

/* At the limit, deletes the oldest checkpoint whose step is not open. */
static enum pawl_error room_make(struct decide *decide, struct run *run)
{
    struct checkpoint *all = run->row.checkpoints.elements;
    for (size_t i = 0; run->row.checkpoints.count >= CHECKPOINTS_MAX && i < CHECKPOINTS_MAX; i++)
        if (holder_find(run, all[i].step) == NULL)
            return drop(decide, run, &all[i]);
    return PAWL_OK;
}

static enum pawl_error append(struct decide *decide, struct run *run, const struct token *token)
{
    const struct step_row *step = &token->row.awaited;
    struct bytes key, arguments = step->arguments;
    if (step->arguments_value != 0)
        TRY(wf_value_get(decide, run, step->arguments_value, &arguments));
    TRY(wf_idempotency_key(decide->arena, run->id, step, &key));
    TRY(room_make(decide, run));
    const size_t count = run->row.checkpoints.count;
    struct checkpoint *all = arena_array(decide->arena, count + 1, sizeof *all);
    if (count > 0)
        memcpy(all, run->row.checkpoints.elements, count * sizeof *all);
    all[count] = (struct checkpoint){.number = NUMBER_MARK | token->row.step,
                                     .step = token->row.step,
                                     .work_sum = work_sum(key, arguments)};
    run->row.checkpoints = (struct list){all, count + 1};
    return PAWL_OK;
}

enum pawl_error wf_checkpoint_put(struct decide *decide, struct run *run, const struct token *token,
                                  const struct msg_save *save)
{
    if (wf_checkpoint_of(&run->row, save->step) == NULL)
        TRY(append(decide, run, token));
    struct checkpoint *checkpoint = wf_checkpoint_of(&run->row, save->step);
    const struct bytes copy = arena_copy(decide->arena, save->value);
    checkpoint->sequence = save->sequence;
    size_set(run, checkpoint, (uint32_t)copy.size);
    return changes_put(&decide->changes, TABLE_VALUE, row_key(decide, run, checkpoint), copy);
}

/* A `try` that runs several steps again gives some of them new numbers. */
enum pawl_error wf_checkpoint_assign(struct decide *decide, struct run *run,
                                     struct msg_handout *handout)
{
    const uint64_t sum = work_sum(handout->idempotency_key, handout->input);
    struct checkpoint *all = run->row.checkpoints.elements;
    for (size_t i = run->row.checkpoints.count; i-- > 0;) {
        struct bytes value;
        if (all[i].work_sum != sum) {
            if (all[i].step == handout->step || all[i].number == (NUMBER_MARK | handout->step))
                TRY(drop(decide, run, &all[i])); /* the arguments have changed */
            continue;
        }
        all[i].step = handout->step;
        all[i].sequence = 0;
        TRY(changes_get(&decide->changes, TABLE_VALUE, row_key(decide, run, &all[i]), &value));
        handout->checkpoint = arena_copy(decide->arena, value);
    }
    return PAWL_OK;
}
