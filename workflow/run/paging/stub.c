/* Decides which operations only wait, and summarises each in a stub (rows/code/pages.h).
 *
 * An operation *only waits* if nothing can move it until a timer, an event, a report or a turn
 * arrives. Those are a sleep, a listen, a running child, a detached step, a lane that is parked
 * before its first task, and an operation without a lane. A step that is queued or at a worker
 * stays in the header, and so does a compensation.
 *
 * A decision pages in only what a stub lets it find. The stub therefore has every number and name
 * by which a command can refer to the operation, and a new way to wake a lane needs a place here.
 *
 * For example, a detached step waits for a callback, and has a timeout. Its stub has the step's
 * number for a report, the hashes of its key and of the callback's name, and the timer's number.
 */
#include "workflow/run/paging/stub.h"

#include <assert.h>

#include "proto/text/callback_token.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/run/state/human.h"
#include "workflow/run/state/visit.h"

/* Every decision deletes the checkpoints whose steps are not in the header. */
static bool has_checkpoint(const struct run_row *row, uint32_t step)
{
    const struct checkpoint *checkpoints = row->checkpoints.elements;
    for (size_t i = 0; i < row->checkpoints.count; i++)
        if (checkpoints[i].step == step)
            return true;
    return false;
}

bool wf_operation_is_waiting(const struct run_row *row, const struct code_operation *operation,
                             const struct token_row *lane)
{
    if (operation->state == OPERATION_CANCELLED || operation->stopping_step != 0 ||
        operation->has_stopped)
        return false;
    if (lane == NULL)
        return !operation_has_lane(operation);
    if (lane->undoing.is_on)
        return false;

    const enum branch_tag tag = branch_state_of(lane).tag;
    if (tag != BRANCH_CALLING)
        return tag == BRANCH_SLEEPING || tag == BRANCH_LISTENING ||
               (tag == BRANCH_PARKED && lane->frames.count == 2 &&
                row->stopping.children.count == 0); /* their stop continues it */
    if (lane->awaited.is_child)
        return step_state_of(&lane->awaited) == STEP_OUT;
    return step_state_of(&lane->awaited) == STEP_DETACHED && !has_checkpoint(row, lane->step);
}

static void timer_add(struct stub *stub, uint32_t number)
{
    if (number == 0)
        return;

    size_t at = 0;
    while (at < STUB_TIMERS_MAX && le32_get(stub->timers[at]) != 0)
        at++;
    assert(at < STUB_TIMERS_MAX);
    le32_put(stub->timers[at], number);
}

static enum pawl_error step_describe(struct arena *arena, struct id128 run,
                                     const struct token_row *lane, struct stub *stub)
{
    const struct step_row *step = &lane->awaited;
    struct bytes key;
    TRY(wf_idempotency_key(arena, run, step, &key));
    le32_put(stub->step, lane->step);
    le64_put(stub->call.key, wf_stub_hash(key));
    timer_add(stub, step->attempt_timer);

    if (step->has_callback) {
        char name[CALLBACK_NAME_BYTES];
        callback_name(run, key, name);
        le64_put(stub->call.name, wf_stub_hash(bytes_string(name)));
    }
    if (step->human.size > 0) {
        struct human_task task;
        TRY(codec_decode(&schema_human_task, step->human, arena, &task, NULL));
        timer_add(stub, task.number);
    }
    return PAWL_OK;
}

static enum pawl_error listen_describe(struct arena *arena, struct bytes type,
                                       const struct token_row *lane, struct stub *stub)
{
    struct listening listening;
    TRY(codec_decode(&schema_listening, token_row_top(lane)->listening, arena, &listening, NULL));
    if (listening.is_behind)
        return PAWL_E_BUSY;

    const struct listening_filter *filter = listening.filters.elements;
    assert(listening.filters.count == 1);
    stub->is_listening = true;
    le64_put(stub->listen.question, filter->topic.question);
    le64_put(stub->listen.answer, filter->topic.answer);
    le64_put(stub->listen.seen_index, listening.seen.index);
    le32_put(stub->listen.seen_ordinal, listening.seen.ordinal);
    le32_put(stub->listen.type, (uint32_t)wf_stub_hash(type));
    return PAWL_OK;
}

enum pawl_error wf_stub_make(struct arena *arena, struct id128 run,
                             const struct code_operation *operation, const struct token_row *lane,
                             struct stub *stub_out)
{
    memset(stub_out, 0, sizeof *stub_out);
    stub_out->task = (uint8_t)(operation->task < CODE_STEP ? operation->task : CODE_STEP);
    stub_out->stage = operation->state;
    stub_out->extra_writes = operation_extra_writes(operation);
    stub_out->frees_slot = operation->frees_slot;
    le32_put(stub_out->id, operation->id);
    if (operation->task == CODE_SLEEP)
        le64_put(stub_out->until_us, operation->until_us);
    if (operation->child_id.size > 0)
        le64_put(stub_out->call.name, wf_stub_hash(operation->child_id));
    if (lane == NULL)
        return PAWL_OK;

    const struct task_frame *frames = lane->frames.elements;
    timer_add(stub_out, lane->timer);
    for (size_t i = 2; i < lane->frames.count; i++) {
        timer_add(stub_out, frames[i].timeout_timer);
        timer_add(stub_out, frames[i].attempt_timer);
    }

    if (branch_place(lane) == BRANCH_LISTENING)
        return listen_describe(arena, operation->type, lane, stub_out);
    return branch_place(lane) == BRANCH_CALLING ? step_describe(arena, run, lane, stub_out)
                                                : PAWL_OK;
}
