#include "client/large/transfer.h"

#include <errno.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

#include "client/lib/scope.h"
#include "client/threads/signals.h"

enum {
    TRY_MS = 30000, /* of a transfer without a timeout, which then looks whether it is wanted */
    RETRY_PAUSE_MS = 1000,
};

/* ---- on the handle's thread ---- */

static void transfer_release(struct transfer *transfer)
{
    if (atomic_fetch_sub(&transfer->reference_count, 1) != 1)
        return;

    struct pawl *pawl = transfer->pawl;
    answer_done(&transfer->outcome);
    transfer->kind->free(transfer);
    scope_release(pawl);
}

static void transfer_end(struct transfer *transfer, struct pawl_answer *outcome)
{
    atomic_store(&transfer->is_ended, true);
    LIST_REMOVE(&transfer->pawl->transfers.running, transfer, link);
    transfer->kind->done(transfer, outcome);
    transfer_release(transfer);
}

void transfer_cancel(struct transfer *transfer)
{
    const struct bytes none = {NULL, 0};
    struct pawl_answer cancelled = {0};
    answer_set(&cancelled, PAWL_E_CANCELLED, none, none, 0);
    transfer_end(transfer, &cancelled);
    answer_done(&cancelled);
}

void transfers_cancel(struct pawl *pawl)
{
    while (pawl->transfers.running.first != NULL)
        transfer_cancel(pawl->transfers.running.first);
}

static void finish_run(struct pawl *pawl, struct submission *submission)
{
    struct transfer *transfer = (struct transfer *)submission;
    (void)pawl;
    if (!atomic_load(&transfer->is_ended))
        transfer_end(transfer, &transfer->outcome);
    /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): the thread's reference is held until here */
    transfer_release(transfer);
}

/* A handle that is closing cancels the transfer instead. */
static void finish_submit(struct transfer *transfer)
{
    struct pawl *pawl = transfer->pawl;
    scope_hold(pawl); /* the submission can free the transfer before it returns */
    if (!handle_submit_foreign(pawl, &transfer->finish))
        transfer_release(transfer);
    scope_release(pawl);
}

static void *thread_run(void *self)
{
    struct transfer *transfer = self;
    transfer->kind->work(transfer);
    finish_submit(transfer);
    return NULL;
}

void transfer_start(struct pawl *pawl, struct transfer *transfer)
{
    transfer->pawl = pawl;
    transfer->finish.run = finish_run;
    atomic_init(&transfer->reference_count, 2); /* the list, and the thread */
    scope_hold(pawl);
    LIST_APPEND(&pawl->transfers.running, transfer, link);

    pthread_t thread;
    sigset_t before;
    signals_block(&before);
    const bool is_started = pthread_create(&thread, NULL, thread_run, transfer) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (is_started) {
        (void)pthread_detach(thread);
        return;
    }
    transfer_fail(transfer, PAWL_E_NO_MEMORY, "cannot create a thread for a large value");
    finish_submit(transfer);
}

/* ---- on the transfer's thread ---- */

void transfer_fail(struct transfer *transfer, enum pawl_error error, const char *detail)
{
    struct pawl_answer *outcome = &transfer->outcome;
    answer_set(outcome, error, bytes_string(detail), bytes_of(NULL, 0), 0);
    outcome->detail = bytes_string(outcome->words);
}

bool transfer_is_wanted(const struct transfer *transfer)
{
    return !atomic_load(&transfer->is_ended) &&
           (transfer->is_unwanted == NULL || !atomic_load(transfer->is_unwanted));
}

struct chunk_call {
    struct call call;
    sem_t is_answered;
    enum pawl_error error;
    struct pawl_answer *answer; /* NULL without memory */
};

static void chunk_answered(struct pawl *pawl, struct call *call, struct pawl_answer *answer)
{
    struct chunk_call *chunk = (struct chunk_call *)call;
    if (answer->error == PAWL_OK)
        atomic_store(&pawl->transfers.answered_ms, pawl->now_ms);
    chunk->answer = answer_keep(answer);
    chunk->error = chunk->answer != NULL ? answer->error : PAWL_E_NO_MEMORY;
    sem_post(&chunk->is_answered);
}

/* The wait for other transfers counts only while those get no answer either. */
static uint32_t timeout_left_ms(const struct transfer *transfer, uint64_t began_ms)
{
    const uint64_t answered_ms = atomic_load(&transfer->pawl->transfers.answered_ms);
    const uint64_t silent_ms = handle_now_ms() - (answered_ms > began_ms ? answered_ms : began_ms);
    const uint32_t timeout_ms = transfer->timeout_ms != 0 ? transfer->timeout_ms : TRY_MS;
    return silent_ms < timeout_ms ? (uint32_t)(timeout_ms - silent_ms) : 1;
}

static void chunk_send(struct transfer *transfer, struct chunk_call *chunk)
{
    struct pawl *pawl = transfer->pawl;
    pthread_mutex_t *gate = chunk->call.request.kind == REQUEST_CHUNK_PUT
                                ? &pawl->transfers.upload_gate
                                : &pawl->transfers.download_gate;
    const uint64_t began_ms = handle_now_ms();
    sem_init(&chunk->is_answered, 0, 0);
    chunk->error = PAWL_E_CANCELLED;

    pthread_mutex_lock(gate);
    chunk->call.timeout_ms = timeout_left_ms(transfer, began_ms);
    if (transfer_is_wanted(transfer) && handle_submit_foreign(pawl, &chunk->call.submission))
        while (sem_wait(&chunk->is_answered) != 0 && errno == EINTR)
            continue;
    pthread_mutex_unlock(gate);
    sem_destroy(&chunk->is_answered);
}

static void failure_keep(struct transfer *transfer, const struct chunk_call *chunk)
{
    if (chunk->error != PAWL_E_CANCELLED &&
        pawl_error_outcome(chunk->error) == PAWL_OUTCOME_UNKNOWN) {
        transfer_fail(transfer, PAWL_E_NOT_READY,
                      "the cluster did not answer in time for a part of a large value; retry");
        return;
    }

    transfer_fail(transfer, chunk->error, chunk->answer != NULL ? chunk->answer->words : NULL);
    if (chunk->answer == NULL)
        return;
    answer_set_reason(&transfer->outcome, chunk->answer->reason);
    const struct bytes value = arena_copy(&transfer->outcome.texts, chunk->answer->value);
    if (value.data != NULL)
        transfer->outcome.value = value; /* such as the quota that is exceeded */
}

struct pawl_answer *transfer_ask(struct transfer *transfer, enum request_kind kind,
                                 const void *message)
{
    for (;; usleep(RETRY_PAUSE_MS * 1000)) {
        struct chunk_call chunk = {
            .call = {.submission.run = call_run, .answered = chunk_answered, .request.kind = kind},
            .error = PAWL_E_NO_MEMORY};
        codec_encode(request_rule((uint8_t)kind)->schema, message, &chunk.call.body);
        if (!chunk.call.body.is_failed)
            chunk_send(transfer, &chunk);
        buffer_done(&chunk.call.body);
        if (chunk.error == PAWL_OK)
            return chunk.answer;

        const bool is_final = transfer->timeout_ms != 0 || chunk.error == PAWL_E_CANCELLED ||
                              !pawl_error_is_retryable(chunk.error);
        if (is_final)
            failure_keep(transfer, &chunk);
        pawl_answer_free(chunk.answer);
        if (is_final)
            return NULL;
    }
}
