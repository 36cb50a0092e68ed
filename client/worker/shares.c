#include "client/worker/shares.h"

#include <assert.h>
#include <stdatomic.h>
#include <string.h>

#include "proto/base/limits.h"

enum {
    STEPS_PER_IDLE_THREAD = 3,
    SLOW_MS = 2000,
    SLOW_SHARES_MAX = 64,
    WAITING_MAX = 1000, /* high, because one silent host then stops all hosts of the type */
    WAITING_EFFECTS_MAX = 32,
    STEPS_PER_FREE_SLOT_MAX = 8, /* beyond this, a share is nearly full */
    THREADS_PER_RESERVED = 16,
    LOAN_MS_MAX = 5 * 60 * 1000,
    TIMEOUT_SLACK_MS = 250, /* the cluster can revoke a step before it is late by this clock */
};

static size_t steps_per_idle_thread(const struct pawl_worker *worker)
{
    return worker->shares.lent_count > 0 ? 1 : STEPS_PER_IDLE_THREAD;
}

static bool has_reached(const struct pawl_worker *worker, uint64_t id, size_t per_idle_thread)
{
    const size_t idle_count = worker->thread_count - worker->shares.busy_count;
    size_t count = 0;

    for (size_t i = 0; i < worker->shares.busy_count; i++)
        count += worker->shares.busy[i] == id;
    return id != 0 && count >= per_idle_thread * idle_count;
}

static bool is_full(const struct pawl_worker *worker, uint64_t id)
{
    return has_reached(worker, id, steps_per_idle_thread(worker));
}

static size_t lendable_count(const struct pawl_worker *worker, size_t idle_count)
{
    const size_t reserved =
        (worker->thread_count + THREADS_PER_RESERVED - 1) / THREADS_PER_RESERVED;
    return idle_count > reserved ? idle_count - reserved : 0;
}

/* Returns the index of the entry, or SILENT_SHARES_MAX. */
static size_t silent_find(const struct pawl_worker *worker, uint64_t id)
{
    size_t i = 0;
    while (i < SILENT_SHARES_MAX && worker->shares.silent[i] != id)
        i++;
    return i;
}

static bool may_borrow(const struct pawl_worker *worker, const struct pawl_task *task)
{
    return task->late_at_ms <= task->arrived_ms + LOAN_MS_MAX &&
           silent_find(worker, task->share) == SILENT_SHARES_MAX;
}

struct pawl_task *shares_next(const struct pawl_worker *worker)
{
    struct pawl_task *task = worker->waiting.first;
    if (worker->shares.share_of == NULL)
        return task;

    const bool can_lend =
        lendable_count(worker, worker->thread_count - worker->shares.busy_count) > 0;
    for (uint64_t full = 0; task != NULL; task = task->waiting_link.next) {
        if ((full == 0 || task->share != full) && !is_full(worker, task->share))
            break;
        if (can_lend && may_borrow(worker, task))
            break;
        full = task->share;
    }
    return task;
}

struct share_use shares_enter(struct pawl_worker *worker, const struct pawl_task *task)
{
    struct share_use use = {.id = task->share, .late_at_ms = task->late_at_ms};
    if (worker->shares.share_of == NULL)
        return use;

    /* Judged by the stricter bound of rule 6, one loan would lead to the next forever. */
    use.is_loan = has_reached(worker, use.id, STEPS_PER_IDLE_THREAD);
    worker->shares.lent_count += use.is_loan;

    assert(worker->shares.busy_count < worker->thread_count);
    worker->shares.busy[worker->shares.busy_count++] = use.id;
    return use;
}

/* Applies rule 7. The newest silent share displaces the oldest entry. */
static void silence_note(struct pawl_worker *worker, struct share_use use, uint64_t now_ms)
{
    uint64_t *silent = worker->shares.silent;
    const size_t at = silent_find(worker, use.id);
    const bool is_in_time = now_ms + TIMEOUT_SLACK_MS < use.late_at_ms;

    if (is_in_time && at < SILENT_SHARES_MAX) {
        silent[at] = 0;
    } else if (!is_in_time && use.is_loan && at == SILENT_SHARES_MAX) {
        memmove(&silent[1], &silent[0], (SILENT_SHARES_MAX - 1) * sizeof *silent);
        silent[0] = use.id;
    }
}

void shares_leave(struct pawl_worker *worker, struct share_use use, uint64_t now_ms)
{
    size_t i = 0;
    while (i < worker->shares.busy_count && worker->shares.busy[i] != use.id)
        i++;
    assert(i < worker->shares.busy_count);
    worker->shares.busy[i] = worker->shares.busy[--worker->shares.busy_count];

    assert(worker->shares.lent_count >= use.is_loan);
    worker->shares.lent_count -= use.is_loan;
    silence_note(worker, use, now_ms);
}

struct slow_shares {
    uint64_t ids[SLOW_SHARES_MAX];
    size_t count;
};

/* The queue is in order of arrival, so the first task of a share decides for the later ones. */
static bool is_slow(const struct pawl_worker *worker, const struct pawl_task *task, uint64_t now_ms,
                    struct slow_shares *slow)
{
    for (size_t i = 0; i < slow->count; i++)
        if (slow->ids[i] == task->share)
            return true;

    if (task->arrived_ms + SLOW_MS > now_ms || slow->count == SLOW_SHARES_MAX ||
        !is_full(worker, task->share))
        return false;
    slow->ids[slow->count++] = task->share;
    return true;
}

/* The unfinished steps of one type. */
struct type_load {
    uint32_t held_count, old_count; /* running or waiting; those that arrived before SLOW_MS */
    uint32_t borrower_count;        /* those of the held ones that may borrow a thread */
    uint32_t slow_count;            /* waiting for a slow share */
    uint32_t slow_effect_count;     /* those of them that declare an effect */
};

static bool declares_effect(const struct pawl_task *task)
{
    return assignment_is_at_most_once(task) || assignment_has_compensation(task);
}

/* Returns the number of threads that no step has, or is about to take. */
static size_t loads_count(const struct pawl_worker *worker, uint64_t now_ms,
                          struct type_load *loads)
{
    struct slow_shares slow = {.count = 0};
    size_t taken_count = 0;

    for (const struct pawl_task *task = worker->open.first; task != NULL;
         task = task->open_link.next) {
        struct type_load *load = &loads[task->handler - worker->handlers];
        if (atomic_load(&task->is_ended))
            continue;
        taken_count++;
        load->held_count++;
        load->borrower_count += may_borrow(worker, task);
        load->old_count += task->arrived_ms + SLOW_MS <= now_ms;
    }

    for (const struct pawl_task *task = worker->waiting.first; task != NULL;
         task = task->waiting_link.next) {
        struct type_load *load = &loads[task->handler - worker->handlers];
        if (task->handler->is_one_share || !is_slow(worker, task, now_ms, &slow))
            continue;
        taken_count--;
        load->slow_count++;
        load->slow_effect_count += declares_effect(task);
    }
    return taken_count < worker->thread_count ? worker->thread_count - taken_count : 0;
}

/* Returns how many more steps a share can begin. Each one also takes an idle thread. */
static uint32_t room_of(const struct pawl_worker *worker, const struct type_load *load,
                        size_t idle_count)
{
    const size_t ratio = steps_per_idle_thread(worker), allowed = ratio * idle_count;
    const size_t own =
        load->held_count < allowed ? (allowed - load->held_count + ratio) / (ratio + 1) : 0;

    /* The steps in the cluster probably have the timeouts of those that have arrived. */
    const bool borrows = load->held_count > 0 && load->borrower_count == load->held_count;
    const size_t lendable = borrows ? lendable_count(worker, idle_count) : 0;
    return (uint32_t)(own > lendable ? own : lendable);
}

static bool is_crowded(const struct pawl_worker *worker, const struct handler *handler,
                       const struct type_load *load, size_t idle_count)
{
    if (!handler->is_one_share)
        return load->slow_count >= WAITING_MAX || load->slow_effect_count >= WAITING_EFFECTS_MAX;

    /* A type that is not offered looks as if it had no worker, so another type must gain by it. */
    const bool can_others_gain =
        worker->handler_count > 1 &&
        (worker->shares.busy_count < worker->thread_count || handler->is_crowded);
    return can_others_gain && 2 * load->old_count > load->held_count &&
           load->held_count > STEPS_PER_FREE_SLOT_MAX * room_of(worker, load, idle_count);
}

bool shares_review(struct pawl_worker *worker, uint64_t now_ms)
{
    struct type_load loads[SESSION_TYPES_MAX] = {{0}};
    uint32_t held_count = 0, slow_count = 0, room = SESSION_CREDIT_MAX;
    bool has_changed = false;
    const size_t idle_count = loads_count(worker, now_ms, loads);

    for (size_t i = 0; i < worker->handler_count; i++) {
        struct handler *handler = &worker->handlers[i];
        const bool is_now_crowded = is_crowded(worker, handler, &loads[i], idle_count);
        has_changed |= handler->is_crowded != is_now_crowded;
        handler->is_crowded = is_now_crowded;

        held_count += loads[i].held_count;
        slow_count += loads[i].slow_count;
        if (handler->is_one_share && !is_now_crowded &&
            room_of(worker, &loads[i], idle_count) < room)
            room = room_of(worker, &loads[i], idle_count);
    }

    /* Without an idle thread, further steps would only wait too. */
    const int32_t before = worker->shares.extra_credit;
    const uint32_t extra_before = before > 0 ? (uint32_t)before : 0;
    if (worker->shares.busy_count == worker->thread_count && slow_count > extra_before)
        slow_count = extra_before;

    uint32_t credit = worker->concurrency + slow_count;
    if (credit > held_count + room)
        credit = held_count + room;
    if (credit > SESSION_CREDIT_MAX)
        credit = SESSION_CREDIT_MAX;
    if (credit == 0) /* a session without credit is no worker */
        credit = 1;

    /* Each new offer costs a request, so credit that is far from used up is not raised. */
    const uint32_t offered = (uint32_t)((int32_t)worker->concurrency + before);
    if (credit < offered || 4 * held_count >= 3 * offered)
        worker->shares.extra_credit = (int32_t)credit - (int32_t)worker->concurrency;
    return has_changed || worker->shares.extra_credit != before;
}

struct pawl_task *shares_surplus(const struct pawl_worker *worker)
{
    struct pawl_task *task = worker->waiting.first;

    while (task != NULL && !(task->handler->is_one_share && task->handler->is_crowded))
        task = task->waiting_link.next;
    return task;
}
