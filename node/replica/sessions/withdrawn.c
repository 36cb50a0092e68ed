#include "node/replica/sessions/withdrawn.h"

#include <stdlib.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/sessions/connections.h"
#include "node/replica/sessions/remote.h"
#include "proto/base/array.h"

/* False: no memory. */
static bool withdrawn_add(struct partition *partition, struct client_session *session,
                          const struct msg_fence *fence)
{
    if (!ARRAY_RESERVE(&session->withdrawn.at, &session->withdrawn.capacity,
                       session->withdrawn.count + 1))
        return false;
    session->withdrawn.at[session->withdrawn.count++] = *fence;
    partition->withdrawn.count++;
    return true;
}

static void places_review(struct partition *partition, struct client_session *session)
{
    if (!session->withdrawn.keep_places)
        return;
    session->withdrawn.have_ended = true;
    sessions_check_by(&partition->sessions, partition->replica->now_us);
}

static void withdrawn_remove(struct partition *partition, struct client_session *session, size_t at)
{
    places_review(partition, session);
    session->withdrawn.at[at] = session->withdrawn.at[--session->withdrawn.count];
    partition->withdrawn.count--;
}

void withdrawn_forget(struct partition *partition, struct client_session *session)
{
    partition->withdrawn.count -= session->withdrawn.count;
    free(session->withdrawn.at);
    session->withdrawn.at = NULL;
    session->withdrawn.count = session->withdrawn.capacity = 0;
}

void withdrawn_keep(struct partition *partition, const struct decision_release *release)
{
    struct client_session *session = session_find(partition, release->session);
    if (session != NULL)
        session->withdrawn.keep_places |= release->keeps_places;
    if (session == NULL || session->is_lost)
        return;
    dispatch_withdraw(partition->dispatch, session->id);
    if (NODE_MUTANT(WITHDRAWN_SLOT_FREED) || !withdrawn_add(partition, session, &release->fence)) {
        dispatch_let_go(partition->dispatch, session->id); /* without memory nobody would later */
        places_review(partition, session);
    }
}

void withdrawn_recall(struct partition *partition, struct client_session *session,
                      const struct msg_fence *fence)
{
    session->withdrawn.keep_places = true;
    if (!withdrawn_add(partition, session, fence))
        dispatch_let_go(partition->dispatch, session->id);
}

/* While a poll is open, it lists everything that the worker can be running. */
static void tell_remote(struct partition *partition, struct remote_worker *worker,
                        const struct msg_fence *fence)
{
    if (worker->poll.state == POLL_NONE)
        return;
    if (remote_is_running(worker, fence))
        remote_wake(partition, worker);
    else
        withdrawn_reported(partition, worker->session->id, fence);
}

void withdrawn_tell(struct partition *partition, const struct decision_release *release)
{
    const struct client_session *session = session_find(partition, release->session);
    struct msg_fence fence = release->fence;
    if (session == NULL || !session->is_attached)
        return; /* it is told when it attaches */
    if (session->remote != NULL) {
        tell_remote(partition, session->remote, &fence);
        return;
    }
    const struct msg_withdrawn message = {.partition = partition->number,
                                          .term = partition->role.term,
                                          .attachment = session->attachment,
                                          .fences = {.elements = &fence, .count = 1}};
    connection_send(partition->replica, session->connection, FRAME_WITHDRAWN, &schema_withdrawn,
                    &message);
}

void withdrawn_reported(struct partition *partition, struct id128 id, const struct msg_fence *fence)
{
    struct client_session *session =
        partition->withdrawn.count > 0 ? session_find(partition, id) : NULL;
    for (size_t i = 0; session != NULL && i < session->withdrawn.count; i++) {
        const struct msg_fence *at = &session->withdrawn.at[i];
        if (at->term != fence->term || at->index != fence->index || at->ordinal != fence->ordinal)
            continue;
        withdrawn_remove(partition, session, i);
        dispatch_let_go(partition->dispatch, id);
        return;
    }
}

/* Those that the session does not hold never arrived, and will not, unless they are still to leave.
 * What it holds and was taken back takes a slot, whether that is committed or not: it is told now,
 * or when it is. */
struct fences withdrawn_settle(struct partition *partition, struct client_session *session,
                               const struct fences *held, const struct fences *recorded,
                               const struct fences *decided)
{
    struct msg_fence *ended = arena_array(&partition->replica->scratch, held->count, sizeof *ended);
    struct fences withdrawn = {ended, 0};
    places_review(partition, session);
    for (size_t i = session->withdrawn.count; i-- > 0;) {
        if (session->withdrawn.at[i].index > partition->window.applied_index)
            continue;
        withdrawn_remove(partition, session, i);
        dispatch_let_go(partition->dispatch, session->id);
    }
    for (size_t i = 0; i < held->count && ended != NULL; i++) {
        if (fences_have(decided, &held->at[i]))
            continue;
        if (!fences_have(recorded, &held->at[i]))
            ended[withdrawn.count++] = held->at[i];
        if (withdrawn_add(partition, session, &held->at[i]))
            dispatch_take(partition->dispatch, session->id);
    }
    return withdrawn;
}
