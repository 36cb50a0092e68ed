#include "node/replica/remote/leaves.h"

#include <inttypes.h>
#include <stdlib.h>

#include "node/replica/base/partition.h"
#include "node/replica/requests/commands.h"
#include "node/replica/sessions/callers.h"

enum { DEPARTURES_MAX = 4 * REMOTE_WORKERS_MAX };

struct departure {
    LIST_LINK(struct departure) link;
    struct id128 session;
    uint64_t sequence;
};

struct leave_request {
    LIST_LINK(struct leave_request) link;
    struct id128 session;
    struct origin origin;
    struct share_claim share;
};

void leaves_init(struct partition *partition, uint64_t map_seed)
{
    partition->leaves.departure_map.seed = map_seed;
}

static void departure_drop(struct leaves *leaves, struct departure *departure)
{
    LIST_REMOVE(&leaves->departures, departure, link);
    id_map_remove(&leaves->departure_map, departure->session);
    free(departure);
}

static enum pawl_error departure_add(struct leaves *leaves, struct id128 session, uint64_t sequence)
{
    if (id_map_get(&leaves->departure_map, session) != NULL)
        return PAWL_OK;
    struct departure *departure = malloc(sizeof *departure);
    if (departure == NULL || !id_map_put(&leaves->departure_map, session, departure)) {
        free(departure);
        return PAWL_E_NO_MEMORY;
    }
    *departure = (struct departure){.session = session, .sequence = sequence};
    LIST_APPEND(&leaves->departures, departure, link);
    if (leaves->departure_map.count > DEPARTURES_MAX)
        departure_drop(leaves, leaves->departures.first);
    return PAWL_OK;
}

enum pawl_error leaves_check_poll(const struct partition *partition, struct id128 session,
                                  uint64_t sequence, struct pawl_diag *diag)
{
    const struct departure *departure = id_map_get(&partition->leaves.departure_map, session);
    if (departure == NULL)
        return PAWL_OK;
    return diag_fail(diag, sequence <= departure->sequence ? PAWL_E_STALE : PAWL_E_CONFLICT,
                     "this worker has left; generate a new worker ID to poll again");
}

static enum pawl_error session_end(struct partition *partition, struct client_session *session,
                                   const struct msg_leave *leave)
{
    if (session->begun == NULL)
        session->begun = fences_copy(&leave->started);
    if (session->begun == NULL)
        return PAWL_E_NO_MEMORY;
    if (session->remote != NULL)
        remote_poll_fail(partition, session->remote, PAWL_E_STALE, "this worker has left");
    session_lose(partition, session);
    session_expire_at(partition, session, partition->replica->now_us);
    return PAWL_OK;
}

enum pawl_error leaves_take(struct partition *partition, const struct client_connection *connection,
                            const struct msg_leave *leave, struct origin origin,
                            struct pawl_diag *diag)
{
    struct leaves *leaves = &partition->leaves;
    const struct id128 id = remote_session_id(partition->replica, connection, &leave->worker);
    struct client_session *session = session_find(partition, id);
    if (session != NULL && session->remote != NULL && leave->sequence < session->remote->sequence)
        return diag_fail(diag, PAWL_E_STALE,
                         "sequence %" PRIu64 " is older than poll %" PRIu64
                         " of this worker; the worker has not left",
                         leave->sequence, session->remote->sequence);
    if (!share_admit(connection->share.holder, POOL_RESPONSES, sizeof(struct leave_request)))
        return PAWL_E_BUSY;
    TRY(departure_add(leaves, id, leave->sequence));
    if (session != NULL)
        TRY(session_end(partition, session, leave));
    struct leave_request *request = malloc(sizeof *request);
    if (request == NULL)
        return PAWL_E_NO_MEMORY;
    *request = (struct leave_request){.session = id, .origin = origin};
    share_force(&request->share, connection->share.holder, POOL_RESPONSES, sizeof *request);
    LIST_APPEND(&leaves->waiting, request, link);
    return PAWL_OK;
}

static struct origin request_finish(struct leaves *leaves, struct leave_request *request)
{
    const struct origin origin = request->origin;
    LIST_REMOVE(&leaves->waiting, request, link);
    share_release(&request->share);
    free(request);
    return origin;
}

void leaves_due(struct partition *partition)
{
    struct leave_request *next;
    for (struct leave_request *at = partition->leaves.waiting.first; at != NULL; at = next) {
        next = at->link.next;
        if (session_find(partition, at->session) == NULL)
            commands_answer(partition, request_finish(&partition->leaves, at), PAWL_OK, "");
    }
}

void leaves_end(struct partition *partition)
{
    struct leaves *leaves = &partition->leaves;
    const uint64_t map_seed = leaves->departure_map.seed;
    for (struct leave_request *at = leaves->waiting.first, *next; at != NULL; at = next) {
        next = at->link.next;
        connection_respond(partition->replica, request_finish(leaves, at), PAWL_E_UNKNOWN_OUTCOME,
                           bytes_of(NULL, 0), bytes_of(NULL, 0), 0);
    }
    for (struct departure *at = leaves->departures.first, *next; at != NULL; at = next) {
        next = at->link.next;
        departure_drop(leaves, at);
    }
    id_map_done(&leaves->departure_map);
    leaves_init(partition, map_seed);
}
