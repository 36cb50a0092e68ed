#include "node/replica/sessions/sessions.h"

#include <assert.h>
#include <stdlib.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"

/* How long a session with nothing to lose outlives its connection, so that its last requests are
 * still decided. Every command of the CLI leaves one behind: a whole lease would fill the table. */
enum { IDLE_SESSION_US = 1500 * 1000 };

struct client_session *session_find(const struct partition *partition, struct id128 id)
{
    return id_map_get(&partition->sessions.map, id);
}

void session_expire_at(struct partition *partition, struct client_session *session,
                       uint64_t expires_us)
{
    session->expires_us = expires_us;
    sessions_check_by(&partition->sessions, expires_us);
}

/* libpawl of every release gives up a connection when its fourth heartbeat in a row is due without
 * a response. The lease must then leave time to reach the leader through another node. */
uint32_t sessions_heartbeat_ms(const struct partition *partition)
{
    enum { INTERVALS = 4, DETOUR_MS = 2000 };
    const uint32_t given_ms = partition->replica->options.session_lease_ms;
    const uint32_t lease_ms = given_ms > SESSION_LEASE_MS_MIN ? given_ms : SESSION_LEASE_MS_MIN;

    const uint32_t interval_ms = (lease_ms - DETOUR_MS) / INTERVALS;
    return interval_ms < SESSION_HEARTBEAT_MS ? interval_ms : SESSION_HEARTBEAT_MS;
}

void session_lease_begin(struct partition *partition, struct client_session *session)
{
    const struct replica *replica = partition->replica;
    session_expire_at(partition, session,
                      replica->now_us + (uint64_t)replica->options.session_lease_ms * 1000);
}

struct client_session *session_new(struct partition *partition, struct id128 id)
{
    struct client_session *session = calloc(1, sizeof *session);
    if (session == NULL || !id_map_put(&partition->sessions.map, id, session)) {
        free(session);
        return NULL;
    }
    session->id = id;
    session_lease_begin(partition, session);
    LIST_APPEND(&partition->sessions.all, session, link);
    partition->sessions.count++;
    return session;
}

void session_free(struct partition *partition, struct client_session *session)
{
    LIST_REMOVE(&partition->sessions.all, session, link);
    partition->sessions.count--;
    partition->sessions.lost_count -= session->is_lost;
    id_map_remove(&partition->sessions.map, session->id);
    dispatch_session_remove(partition->dispatch, session->id);
    assert(session->attach == NULL && session->withdrawn.at == NULL);
    share_release(&session->share);
    free(session->begun);
    free(session);
}

bool session_is_newest(const struct partition *partition, struct id128 id, uint64_t attachment)
{
    const struct client_session *session = session_find(partition, id);
    return session != NULL && session->attachment == attachment;
}

bool session_renew(struct partition *partition, const struct client_connection *connection,
                   uint64_t term, uint64_t attachment)
{
    struct client_session *session = session_find(partition, connection->session);
    const bool is_attached = partition->role.is_active && term == partition->role.term &&
                             session != NULL && session->is_attached &&
                             session->connection == connection->number &&
                             session->attachment == attachment;
    if (is_attached) {
        session_lease_begin(partition, session);
        silence_heard(partition, session);
    }
    return is_attached || (NODE_MUTANT(ATTACHMENT_UNCHECKED) && session != NULL);
}

void session_attaches(struct client_session *session, uint64_t connection, uint64_t attachment)
{
    session->connection = connection;
    session->attachment = attachment;
    session->is_attached = false;
}

void session_attached(struct client_session *session)
{
    session->is_attached = true;
    session->is_dismissed = false;
}

void session_suspend(struct partition *partition, struct client_session *session)
{
    session->is_attached = false;
    if (dispatch_session_put(partition->dispatch, session->id, NULL, 0, 0) != PAWL_OK)
        dispatch_session_remove(partition->dispatch, session->id);
}

void session_detach(struct partition *partition, struct client_session *session)
{
    const uint64_t expires_us = partition->replica->now_us + IDLE_SESSION_US;
    const bool is_idle = (dispatch_session_taken(partition->dispatch, session->id) == 0 &&
                          !session->worker.is_drained) ||
                         NODE_MUTANT(LEASE_ENDS_WITH_CONNECTION);

    session->connection = 0;
    if (is_idle && expires_us < session->expires_us)
        session_expire_at(partition, session, expires_us);
    session_suspend(partition, session);
}

void session_dismiss(struct partition *partition, struct client_session *session)
{
    session->is_dismissed = true;
    session_expire_at(partition, session, partition->replica->now_us);
}

void session_lose(struct partition *partition, struct client_session *session)
{
    if (!session->is_lost) {
        dispatch_session_remove(partition->dispatch, session->id);
        partition->sessions.lost_count++;
    }
    session->is_lost = true;
    session->is_attached = false;
}

void session_loss_waits(struct partition *partition, struct id128 id, bool is_waiting)
{
    struct client_session *session = session_find(partition, id);
    assert(session != NULL); /* it stays until everything is taken back */
    session->losses_waiting += is_waiting ? 1 : -1;
}

void session_delivery_failed(struct partition *partition, struct client_session *session,
                             struct undelivered undelivered)
{
    enum { DELAY_US = 10000 }; /* keeps the loop from spinning if the quarantine fails too */
    const uint64_t due_us = partition->replica->now_us + DELAY_US;
    session->undelivered = undelivered;
    sessions_check_by(&partition->sessions, due_us);
}

struct undelivered session_take_undelivered(struct client_session *session)
{
    const struct undelivered undelivered = session->undelivered;
    session->undelivered.error = PAWL_OK;
    return undelivered;
}

bool sessions_are_due(struct partition *partition)
{
    struct sessions *sessions = &partition->sessions;
    if (sessions->lost_count == 0 && sessions->due_us > partition->replica->now_us)
        return false;
    sessions->due_us = UINT64_MAX;
    return true;
}

void sessions_extend(struct partition *partition, uint64_t gap_us)
{
    for (struct client_session *s = partition->sessions.all.first; s != NULL; s = s->link.next) {
        s->expires_us += gap_us;
        if (s->silence.state == SILENCE_EXPECTING)
            s->silence.expected_us += gap_us;
    }
}

void sessions_init(struct partition *partition, uint64_t map_seed)
{
    partition->sessions.map.seed = map_seed;
}

void sessions_done(struct partition *partition)
{
    id_map_done(&partition->sessions.map);
}
