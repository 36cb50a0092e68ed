#include "programs/cli/chaos/injector.h"

#include <assert.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

#include "programs/cli/chaos/rollbacks.h"
#include "programs/cli/process/texts.h"
#include "programs/cli/process/thread.h"
#include "programs/common/shell/print.h"
#include "proto/base/array.h"
#include "proto/base/random.h"
#include "runtime/clock.h"
#include "runtime/tcp.h"

enum { THAW_CHECK_MS = 25, WARNINGS_MAX = 5, FIRST_CANCEL_STEPS_MAX = 2, CANCEL_STEPS_MAX = 8 };

static void link_close(struct node_link *link)
{
    close(link->fd);
    *link = (struct node_link){0};
}

/* Returns false if the fault finds no process to strike. */
static bool strike(struct injector *injector, struct node_link *leader,
                   const struct process_fault *fault, struct chaos_order *order)
{
    const pid_t pid = leader->pid;
    assert(pid > 0);

    switch (fault->kind) {
    case CHAOS_KILL:
        (void)kill(pid, SIGKILL);
        link_close(leader);
        return true;
    case CHAOS_FREEZE:
        leader->thaw_ms = clock_monotonic_ms() + fault->duration_ms;
        return kill(pid, SIGSTOP) == 0;
    case CHAOS_PARTITION:
        leader->rejoin_ms = clock_monotonic_ms() + fault->duration_ms;
        order->partition_ms = fault->duration_ms;
        return true;
    case CHAOS_GATEWAY:
        if (injector->gateway <= 0 || injector->gateway == injector->killed_gateway)
            return false;
        injector->killed_gateway = injector->gateway;
        return kill(injector->gateway, SIGKILL) == 0;
    case CHAOS_REPEAT:
    case CHAOS_REPLAY:
    case CHAOS_LOST_REPORT:
    case CHAOS_OVERLAP:
    case CHAOS_WORKER_KILL:
    case CHAOS_WORKER_FREEZE:
    case CHAOS_CANCEL:
    case CHAOS_ROLLBACK:
        break;
    }
    return false;
}

/* A test may wait forever for such a run, and then never gets its verdict. */
static void breakage_warn(const struct chaos_note *note, const struct ledger_step *step)
{
    const char *when =
        step->state == LEDGER_STEP_UNTOUCHED ? "after a cancel" : "at its second delivery";
    char text[sizeof *note];
    snprintf(text, sizeof text, "warning: %s %s of workflow %s has failed %s: %s",
             note->is_turn_step ? "function" : "step", note->type, note->workflow_id,
             note->is_turn_step ? "in a replay" : when, note->result);
    text_print(stderr, bytes_of(text, strcspn(text, "\n")));
    fputc('\n', stderr);
}

/* Cancels a run just before one of its steps completes, so that that step's outcome is known. */
static void cancel_consider(struct injector *injector, const struct ledger_step *step,
                            uint64_t now_ms)
{
    if (!injector->ledger.faults.has[CHAOS_CANCEL] || injector->cancel.run != NULL ||
        step->fate == FATE_LOST || step->task->is_turn || step->task->is_compensation ||
        step->run->is_cancelled)
        return;

    injector->cancel.countdown -= injector->cancel.countdown > 0;
    if (injector->cancel.countdown > 0 ||
        !worker_faults_admit_cancel(&injector->worker_faults, step->run, now_ms))
        return;

    injector->cancel.countdown =
        1 + (uint32_t)(random_next(&injector->cancel.random) % CANCEL_STEPS_MAX);
    injector->cancel.run = step->run;
    pthread_cond_signal(&injector->cancel.is_due);
}

static bool must_defer(const struct injector *injector, const struct ledger_step *step,
                       uint64_t now_ms)
{
    return step != NULL && (step->run == injector->cancel.run ||
                            worker_faults_await_kill(&injector->worker_faults, step, now_ms));
}

/* Returns whether the note is the report of an attempt that the fault `rollback` has struck. */
static bool rollback_consider(struct injector *injector, const struct chaos_note *note)
{
    if (!injector->ledger.faults.has[CHAOS_ROLLBACK] || note->kind == NOTE_RUN_DELETED)
        return false;

    rollbacks_offer(injector->rollbacks, note->run); /* a dying leader may not note the start */
    if (note->kind != NOTE_STEP_SUCCEEDED && note->kind != NOTE_STEP_FAILED)
        return false;

    const uint64_t delivery = rollbacks_find(injector->rollbacks, note);
    if (delivery != 0)
        ledger_record_rollback(&injector->ledger, note, delivery);
    return delivery == note->delivery;
}

static struct chaos_order order_choose(struct injector *injector, struct node_link *leader,
                                       const struct chaos_note *note)
{
    /* The workers outlive the command, but the audit must see what the command has left. */
    if (injector->state == INJECTOR_AUDITING &&
        (note->kind == NOTE_STEP_SUCCEEDED || note->kind == NOTE_STEP_FAILED))
        return (struct chaos_order){.fate = FATE_DEFERRED};
    if (injector->state != INJECTOR_STRIKING && note->kind != NOTE_RUN_DELETED)
        return (struct chaos_order){.fate = FATE_ACCEPTED};

    const uint64_t now_ms = clock_monotonic_ms();
    if (rollback_consider(injector, note)) {
        injector->last_work_ms = now_ms;
        return (struct chaos_order){.fate = FATE_LOST};
    }
    if (note->kind == NOTE_STEP_HELD)
        return (struct chaos_order){
            .fate = worker_faults_choose(&injector->worker_faults, note, now_ms)};

    const struct ledger_entry entry = ledger_record(&injector->ledger, note, now_ms);
    if (entry.is_work)
        injector->last_work_ms = now_ms;
    if (entry.is_work && note->kind == NOTE_STEP_SUCCEEDED)
        cancel_consider(injector, entry.step, now_ms);
    if (entry.has_broken && injector->warning_count++ < WARNINGS_MAX)
        breakage_warn(note, entry.step);

    struct chaos_order order = {.fate = must_defer(injector, entry.step, now_ms) ? FATE_DEFERRED
                                                                                 : entry.fate};

    /* A leader that is cut off at a start still dispatches the run's first step, but cannot revoke
     * it. The second attempt would begin after the first has returned, and prove nothing. */
    const bool may_partition =
        note->kind != NOTE_RUN_STARTED || !injector->ledger.faults.has[CHAOS_OVERLAP];
    struct process_fault fault;
    if (entry.is_work && fault_schedule_advance(&injector->schedule, may_partition, &fault) &&
        strike(injector, leader, &fault, &order)) {
        memory_require(ARRAY_RESERVE(&injector->struck, &injector->struck_capacity,
                                     injector->struck_count + 1));
        injector->struck[injector->struck_count++] = fault;
        injector->ledger.fault_counts[fault.kind]++;
    }
    return order;
}

/* A note is small and alone on its socket, so it arrives in one piece. */
static void link_serve(struct injector *injector, struct node_link *link)
{
    struct chaos_note note;
    if (recv(link->fd, &note, sizeof note, MSG_DONTWAIT) != sizeof note) {
        link_close(link);
        return;
    }

    const struct chaos_order order = order_choose(injector, link, &note);
    if (link->pid != 0)
        (void)send(link->fd, &order, sizeof order, MSG_NOSIGNAL);
}

static void link_accept(struct injector *injector)
{
    const int fd = accept4(injector->listener, NULL, NULL, SOCK_CLOEXEC);
    if (fd < 0)
        return;

    const pid_t pid = unix_peer_pid(fd);
    for (size_t i = 0; pid > 0 && i < INJECTOR_LINKS_MAX; i++)
        if (injector->links[i].pid == 0) {
            injector->links[i] = (struct node_link){.pid = pid, .fd = fd};
            return;
        }
    close(fd);
}

static void *injector_run(void *self)
{
    struct injector *injector = self;
    struct pollfd fds[INJECTOR_LINKS_MAX + 1] = {
        [INJECTOR_LINKS_MAX] = {.fd = injector->listener, .events = POLLIN}};

    for (;;) {
        bool has_frozen = false;
        pthread_mutex_lock(&injector->mutex);
        if (fds[INJECTOR_LINKS_MAX].revents != 0)
            link_accept(injector);

        for (size_t i = 0; i < INJECTOR_LINKS_MAX; i++) {
            struct node_link *link = &injector->links[i];
            if (fds[i].revents != 0)
                link_serve(injector, link);
            if (link->thaw_ms != 0 && clock_monotonic_ms() >= link->thaw_ms) {
                (void)kill(link->pid, SIGCONT);
                link->thaw_ms = 0;
            }
            has_frozen |= link->thaw_ms != 0;
            fds[i] = (struct pollfd){.fd = link->pid != 0 ? link->fd : -1, .events = POLLIN};
        }
        pthread_mutex_unlock(&injector->mutex);

        (void)poll(fds, INJECTOR_LINKS_MAX + 1, has_frozen ? THAW_CHECK_MS : -1);
    }
    return NULL;
}

enum pawl_error injector_open(struct injector *injector, const char *path, uint32_t seed,
                              struct dev_workers *workers, struct pawl_diag *diag)
{
    *injector = (struct injector){
        .seed = seed,
        .mutex = PTHREAD_MUTEX_INITIALIZER,
        .ledger.arena.limit = SIZE_MAX / 2,
        .worker_faults = {.ledger = &injector->ledger, .workers = workers, .random = seed},
        .cancel = {.random = seed,
                   .countdown = 1 + seed % FIRST_CANCEL_STEPS_MAX,
                   .is_due = PTHREAD_COND_INITIALIZER}};

    injector->listener = unix_listen(path);
    if (injector->listener < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot listen on %s: %s", path, strerror(errno));
    if (thread_start_detached(injector_run, injector) != 0)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create a thread");
    return PAWL_OK;
}

void injector_set_gateway(struct injector *injector, pid_t gateway)
{
    pthread_mutex_lock(&injector->mutex);
    injector->gateway = gateway;
    pthread_mutex_unlock(&injector->mutex);
}

void injector_start(struct injector *injector, struct fault_set faults, const char *rollbacks)
{
    pthread_mutex_lock(&injector->mutex);
    assert(injector->state == INJECTOR_WAITING);
    injector->state = INJECTOR_STRIKING;
    injector->ledger.faults = faults;
    injector->rollbacks = rollbacks;
    injector->schedule = fault_schedule_of(injector->seed, faults);
    pthread_mutex_unlock(&injector->mutex);
}

void injector_begin_audit(struct injector *injector)
{
    pthread_mutex_lock(&injector->mutex);
    assert(injector->state == INJECTOR_STRIKING);
    injector->state = INJECTOR_AUDITING;
    pthread_mutex_unlock(&injector->mutex);
}

void injector_stop(struct injector *injector)
{
    pthread_mutex_lock(&injector->mutex);
    assert(injector->state == INJECTOR_AUDITING);
    injector->state = INJECTOR_STOPPED;
    pthread_mutex_unlock(&injector->mutex);
}

uint32_t injector_count_healthy(struct injector *injector)
{
    const uint64_t now_ms = clock_monotonic_ms();
    uint32_t count = 0;

    pthread_mutex_lock(&injector->mutex);
    for (size_t i = 0; i < INJECTOR_LINKS_MAX; i++) {
        const struct node_link *link = &injector->links[i];
        count += link->pid != 0 && link->thaw_ms == 0 && link->rejoin_ms <= now_ms;
    }
    pthread_mutex_unlock(&injector->mutex);
    return count;
}

uint64_t injector_last_work_ms(struct injector *injector)
{
    pthread_mutex_lock(&injector->mutex);
    const uint64_t work_ms = injector->last_work_ms;
    pthread_mutex_unlock(&injector->mutex);
    return work_ms;
}

struct id128 injector_await_cancel(struct injector *injector)
{
    pthread_mutex_lock(&injector->mutex);
    while (injector->cancel.run == NULL)
        pthread_cond_wait(&injector->cancel.is_due, &injector->mutex);
    const struct id128 run = injector->cancel.run->id;
    pthread_mutex_unlock(&injector->mutex);
    return run;
}

void injector_mark_cancelled(struct injector *injector, struct id128 run)
{
    pthread_mutex_lock(&injector->mutex);
    struct ledger_run *recorded = ledger_find_run(&injector->ledger, run);
    if (recorded != NULL)
        recorded->is_cancelled = true;
    pthread_mutex_unlock(&injector->mutex);
}

void injector_finish_cancel(struct injector *injector, bool has_struck)
{
    pthread_mutex_lock(&injector->mutex);
    assert(injector->cancel.run != NULL);
    injector->cancel.run = NULL;
    if (has_struck && injector->state == INJECTOR_STRIKING)
        injector->ledger.fault_counts[CHAOS_CANCEL]++;
    pthread_mutex_unlock(&injector->mutex);
}
