/* A task's checkpoints: the one that it received, and those that its handler saves. */
#include <semaphore.h>
#include <stdatomic.h>

#include "client/worker/task.h"
#include "proto/messages/remote_messages.h"
#include "proto/text/json.h"

struct save {
    struct call call;
    sem_t answered;
    enum pawl_error error;
    struct pawl_diag *diag;
};

static void save_answered(struct pawl *pawl, struct call *call, struct pawl_answer *answer)
{
    struct save *save = (struct save *)call;
    (void)pawl;
    save->error = pawl_answer_error(answer);
    if (save->error != PAWL_OK)
        (void)diag_fail(save->diag, save->error, "%s", pawl_answer_detail(answer));
    sem_post(&save->answered);
}

/* The worker's mutex is held. */
static enum pawl_error save_submit(struct pawl *pawl, struct save *save)
{
    if (pawl == NULL || handle_enter(pawl) != PAWL_OK)
        return diag_fail(save->diag, PAWL_E_CLOSED, "the handle is closed");
    if (pawl->loop != NULL)
        return diag_fail(save->diag, PAWL_E_INVALID,
                         "saving a checkpoint blocks, which is not allowed for a worker in a "
                         "loop; serve this step type on a handle without a loop");
    if (handle_is_own_thread(pawl))
        return diag_fail(save->diag, PAWL_E_INVALID,
                         "saving a checkpoint blocks, which is not allowed in a callback or an "
                         "inline handler; save from another thread");
    save->call.timeout_ms = pawl->timeout_ms;
    if (!handle_submit(pawl, &save->call.submission))
        return diag_fail(save->diag, PAWL_E_CLOSED, "the handle is closing");
    return PAWL_OK;
}

static enum pawl_error save_run(struct pawl_task *task, struct bytes value, struct save *save)
{
    const struct msg_save message = {.run = task->handout.run,
                                     .step = task->handout.step,
                                     .fence = task->handout.fence,
                                     .sequence = atomic_fetch_add(&task->save_count, 1) + 1,
                                     .value = value};
    TRY(wire_fork_check(save->diag));
    TRY(checkpoint_value_check(value, save->diag));
    codec_encode(&schema_save, &message, &save->call.body);
    if (save->call.body.is_failed)
        return codec_explain(&schema_save, &message, save->diag);
    pthread_mutex_lock(&task->worker->mutex);
    const enum pawl_error error = save_submit(task->worker->pawl, save);
    pthread_mutex_unlock(&task->worker->mutex);
    TRY(error);
    while (sem_wait(&save->answered) != 0) /* a signal has interrupted it */
        continue;
    if (save->error == PAWL_E_STALE)
        atomic_store(&task->is_stop_seen, true);
    return save->error;
}

enum pawl_error pawl_task_save_json(struct pawl_task *task, const char *value,
                                    struct pawl_diag *diag)
{
    struct buffer packed = {0};
    struct save save = {.call = {.submission.run = call_run,
                                 .request.kind = REQUEST_SAVE,
                                 .answered = save_answered},
                        .diag = diag};
    sem_init(&save.answered, 0, 0);
    enum pawl_error error =
        json_read(bytes_string(value != NULL ? value : "null"), NULL, &packed, diag);
    if (error == PAWL_OK)
        error = save_run(task, buffer_bytes(&packed), &save);
    sem_destroy(&save.answered);
    buffer_done(&save.call.body);
    buffer_done(&packed);
    return error;
}

const char *pawl_task_checkpoint_json(const struct pawl_task *task)
{
    return task->checkpoint_json.size > 0 ? (const char *)task->checkpoint_json.data : NULL;
}
