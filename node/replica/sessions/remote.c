#include "node/replica/sessions/remote.h"

#include <stdlib.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/sessions/callers.h"
#include "proto/base/array.h"

enum {
    LINGER_US = 1000000, /* after a response, for which the worker is still offered steps */
    TICK_US = 50000,
};

/* ---- the lease ---- */

uint32_t remote_lease_ms(const struct partition *partition)
{
    const uint32_t lease_ms = partition->replica->options.session_lease_ms;
    return lease_ms < SESSION_LEASE_MS ? lease_ms : SESSION_LEASE_MS;
}

/* Allows for a leader whose clock runs faster than the worker's. */
static uint64_t with_margin_us(uint64_t lease_ms)
{
    return lease_ms * 1000 + lease_ms * 1000 / 8;
}

void remote_lease_renew(struct partition *partition, struct client_session *session)
{
    const struct replica *replica = partition->replica;
    session_expire_at(partition, session,
                      replica->now_us + with_margin_us(replica->options.session_lease_ms));
}

/* The previous leader may have had a longer lease setting than this one. */
uint64_t remote_grace_us(const struct partition *partition)
{
    const uint32_t lease_ms = partition->replica->options.session_lease_ms;
    if (NODE_MUTANT(REMOTE_GRACE_SHORT))
        return (uint64_t)lease_ms * 1000 / 6;
    return with_margin_us(lease_ms > SESSION_LEASE_MS ? lease_ms : SESSION_LEASE_MS);
}

/* ---- waking ---- */

uint64_t remote_timer_us(const struct partition *partition, uint64_t after_us)
{
    const uint64_t at_us = partition->replica->now_us + after_us;
    return after_us < 10 * (uint64_t)TICK_US ? at_us : at_us - at_us % TICK_US;
}

void remote_wake(struct partition *partition, struct remote_worker *worker)
{
    if (worker->is_awake || worker->poll.state == POLL_NONE)
        return;
    LIST_APPEND(&partition->remote.awake, worker, awake);
    worker->is_awake = true;
    worker->due_us = UINT64_MAX;
}

void remote_sleep(struct partition *partition, struct remote_worker *worker, uint64_t until_us)
{
    if (worker->is_awake)
        LIST_REMOVE(&partition->remote.awake, worker, awake);
    worker->is_awake = false;
    worker->due_us = until_us;
    if (until_us < partition->remote.due_us)
        partition->remote.due_us = until_us;
}

static void suspend(struct partition *partition, struct remote_worker *worker)
{
    remote_sleep(partition, worker, UINT64_MAX);
    if (worker->session->is_attached)
        session_suspend(partition, worker->session);
}

void remote_due(struct partition *partition)
{
    struct remote *remote = &partition->remote;
    const uint64_t now_us = partition->replica->now_us;
    if (remote->due_us > now_us)
        return;
    remote->due_us = UINT64_MAX;
    for (struct remote_worker *w = remote->all.first; w != NULL; w = w->link.next) {
        if (w->due_us > now_us)
            remote->due_us = w->due_us < remote->due_us ? w->due_us : remote->due_us;
        else if (w->poll.state != POLL_NONE)
            remote_wake(partition, w);
        else
            suspend(partition, w);
    }
}

/* ---- polls ---- */

static void poll_reject(struct partition *partition, struct remote_worker *worker,
                        enum pawl_error error, const char *detail)
{
    if (worker->poll.state == POLL_NONE)
        return;
    worker->poll.state = POLL_NONE;
    connection_respond(partition->replica, worker->poll.origin, error, bytes_string(detail),
                       bytes_of(NULL, 0), 0);
}

bool remote_poll_open(struct partition *partition, struct remote_worker *worker,
                      const struct list *held_list, const struct remote_poll *poll)
{
    struct fences *held = fences_copy(held_list);
    size_t kept_count = 0;
    if (held == NULL)
        return false;
    free(worker->held);
    worker->held = held;
    for (size_t i = 0; i < worker->reported.count; i++)
        if (fences_have(held, &worker->reported.at[i]))
            worker->reported.at[kept_count++] = worker->reported.at[i];
    worker->reported.count = kept_count;
    poll_reject(partition, worker, PAWL_E_STALE, "a newer poll of this worker replaced this one");
    worker->poll = *poll;
    remote_wake(partition, worker);
    return true;
}

void remote_poll_close(struct partition *partition, struct remote_worker *worker)
{
    worker->poll.state = POLL_NONE;
    remote_sleep(partition, worker, remote_timer_us(partition, LINGER_US));
}

void remote_poll_fail(struct partition *partition, struct remote_worker *worker,
                      enum pawl_error error, const char *detail)
{
    poll_reject(partition, worker, error, detail);
    suspend(partition, worker);
}

void remote_cancel(struct partition *partition, const struct client_connection *connection,
                   uint64_t correlation)
{
    for (struct remote_worker *w = partition->remote.all.first; w != NULL; w = w->link.next)
        if (w->poll.state != POLL_NONE && w->poll.origin.connection == connection->number &&
            (correlation == 0 || w->poll.origin.correlation == correlation))
            remote_poll_fail(partition, w, PAWL_E_CANCELLED, NULL);
}

/* ---- lifetime ---- */

struct remote_worker *remote_new(struct partition *partition, struct client_session *session,
                                 const struct caller *caller)
{
    struct remote_worker *worker = malloc(sizeof *worker);
    if (worker == NULL)
        return NULL;
    *worker = (struct remote_worker){.session = session,
                                     .caller = *caller,
                                     .since_us = partition->replica->now_us,
                                     .due_us = UINT64_MAX};
    LIST_APPEND(&partition->remote.all, worker, link);
    partition->remote.count++;
    session->remote = worker;
    session_suspend(partition, session); /* so that dispatch counts its slots */
    return worker;
}

void remote_forget(struct partition *partition, struct client_session *session)
{
    struct remote_worker *worker = session->remote;
    if (worker == NULL)
        return;
    /* After either error, the gateway sends the poll again. */
    poll_reject(partition, worker, session->is_lost ? PAWL_E_BUSY : PAWL_E_NOT_LEADER, NULL);
    remote_sleep(partition, worker, UINT64_MAX);
    LIST_REMOVE(&partition->remote.all, worker, link);
    partition->remote.count--;
    session->remote = NULL;
    buffer_done(&worker->offer);
    free(worker->held);
    free(worker->told);
    free(worker->reported.at);
    free(worker);
}

/* ---- what the worker holds ---- */

/* A fence that is not noted is at worst listed as revoked, which a worker ignores. */
void remote_note_report(struct remote_worker *worker, const struct msg_fence *fence)
{
    if (worker->reported.count < SESSION_HELD_MAX &&
        ARRAY_RESERVE(&worker->reported.at, &worker->reported.capacity, worker->reported.count + 1))
        worker->reported.at[worker->reported.count++] = *fence;
}

bool remote_is_running(const struct remote_worker *worker, const struct msg_fence *fence)
{
    for (size_t i = 0; i < worker->reported.count; i++)
        if (fence_equal(&worker->reported.at[i], fence))
            return false;
    return fences_have(worker->held, fence);
}

bool remote_running(const struct remote_worker *worker, struct arena *arena,
                    struct fences *running_out)
{
    const struct list reported_list = {worker->reported.at, worker->reported.count};
    const struct fences *held = worker->held;
    struct fences reported, running = {arena_array(arena, held->count, sizeof *held->at), 0};
    if ((running.at == NULL && held->count > 0) || !fences_sort(&reported_list, arena, &reported))
        return false;
    for (size_t i = 0; i < held->count; i++)
        if (!fences_have(&reported, &held->at[i]))
            running.at[running.count++] = held->at[i];
    *running_out = running;
    return true;
}

/* The first poll that this leader sees may be a delayed one, which the worker has given up. */
bool remote_may_omit(const struct partition *partition, const struct client_session *session,
                     const struct msg_fence *fence)
{
    return session->remote != NULL && session->remote->admitted_count < 2 &&
           fence->term != partition->role.term;
}

/* An earlier leader may have sent any fence of its own term. */
bool remote_was_never_sent(const struct partition *partition, const struct client_session *session,
                           const struct msg_fence *fence)
{
    return session->remote != NULL && fence->index > session->remote->sent_index &&
           (fence->term == partition->role.term || NODE_MUTANT(REMOTE_INHERITED_UNSENT));
}
