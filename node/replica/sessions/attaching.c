#include "node/replica/sessions/attaching.h"

#include <stdlib.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/base/rounds.h"
#include "node/replica/base/tally.h"
#include "node/replica/io/loads.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/sessions/callers.h"
#include "node/replica/sessions/connections.h"
#include "node/replica/sessions/handouts.h"
#include "node/replica/sessions/registry.h"
#include "node/replica/sessions/withdrawn.h"

/* What an attach said, until it is answered. */
struct attach_copy {
    struct arena arena;
    struct msg_attach attach;
    uint64_t round; /* the first that began after it came */
};

/* ---- answering ---- */

static void reply(struct partition *partition, uint64_t connection, const struct msg_attach *attach,
                  enum pawl_error error, const struct fences *withdrawn)
{
    const struct msg_attached message = {
        .partition = partition->number,
        .term = partition->role.term,
        .attachment = attach->attachment,
        .error = (uint32_t)error,
        .clock_ms = error == PAWL_OK ? timekeeper_now_us(partition) / 1000 : 0,
        .withdrawn = {.elements = withdrawn->at, .count = withdrawn->count},
        .monotonic_ms = replica_now_ms(partition->replica),
        .confirm_ms = SILENCE_CONFIRM_MS,
        .waits_max = CONNECTION_WAITS_MAX - CONNECTION_REQUESTS_MAX};
    connection_send(partition->replica, connection, FRAME_ATTACHED, &schema_attached, &message);
}

static void refuse(struct partition *partition, uint64_t connection,
                   const struct msg_attach *attach, enum pawl_error error)
{
    reply(partition, connection, attach, error, &(struct fences){NULL, 0});
}

/* For good: it says why. Who asks to attach has no lease, so that what he holds can be taken back
 * at once; else he could keep it by asking again and again. */
static void turn_away(struct partition *partition, const struct client_session *session,
                      const struct msg_attach *attach, enum pawl_error error, const char *why)
{
    const struct msg_attached message = {.partition = partition->number,
                                         .term = partition->role.term,
                                         .attachment = attach->attachment,
                                         .error = (uint32_t)error,
                                         .detail = bytes_string(why)};
    tally_refused(partition, error);
    connection_send(partition->replica, session->connection, FRAME_ATTACHED, &schema_attached,
                    &message);
}

static struct bytes namespace_of(const struct msg_attach *attach)
{
    return attach->namespace_name.size > 0 ? attach->namespace_name : BYTES_LITERAL("default");
}

/* Whoever is known may attach, and work for the step types that are his. */
static enum pawl_error permit(const struct partition *partition,
                              const struct client_session *session, const struct msg_attach *attach,
                              struct pawl_diag *diag)
{
    struct client_connection *connection = connection_find(partition->replica, session->connection);
    const struct credential_row *by = caller_credential(partition, connection);
    const struct bytes *types = attach->types.elements;
    const struct bytes none = {NULL, 0};
    TRY(caller_permit(by, VERB_NONE, none, none, diag));
    for (size_t i = 0; i < attach->types.count && !NODE_MUTANT(SERVE_BY_ANYBODY); i++)
        TRY(caller_permit(by, VERB_SERVE, namespace_of(attach), types[i], diag));
    return PAWL_OK;
}

static void attached(struct partition *partition, struct client_session *session,
                     const struct msg_attach *attach, const struct fences *withdrawn)
{
    const enum pawl_error error = registry_serve(partition, session, attach);
    session_lease_begin(partition, session);
    if (error != PAWL_OK) {
        session_suspend(partition, session);
        refuse(partition, session->connection, attach,
               error == PAWL_E_INVALID ? PAWL_E_INVALID : PAWL_E_BUSY);
        return;
    }
    session_attached(session);
    silence_watch(partition, session, attach->can_confirm);
    reply(partition, session->connection, attach, PAWL_OK, withdrawn);
}

/* False: it has to wait: for this leader, for a round that began after it came, for rows. Who holds
 * nothing is answered without a round; what never arrived waits for one all the same, and so does a
 * refusal, for a new leader may know better. */
static bool complete(struct partition *partition, struct client_session *session,
                     const struct msg_attach *attach, uint64_t round)
{
    struct fences held, recorded, decided = {NULL, 0}, withdrawn;
    struct pawl_diag diag = {.text = ""};
    if (!partition->role.is_active)
        return false;
    const enum pawl_error refusal = permit(partition, session, attach, &diag);
    if ((attach->held.count > 0 || refusal != PAWL_OK) && round > partition->rounds.confirmed)
        return false;
    if (refusal != PAWL_OK) {
        turn_away(partition, session, attach, refusal, diag.text);
        session_suspend(partition, session);
        session_dismiss(partition, session);
        return true;
    }
    arena_reset(&partition->replica->scratch); /* a turn may see thousands of attaches */
    if (!fences_sort(&attach->held, &partition->replica->scratch, &held) ||
        !handouts_recorded(partition, session, MEMORY_COMMITTED, &recorded) ||
        (held.count > 0 && !handouts_recorded(partition, session, MEMORY_HEAD, &decided)))
        return false;
    /* It may have been taken for lost a moment ago. Only this answer would tell it, and gives it a
     * lease: so that has to be committed first. */
    if (held.count > 0 && decided.count == 0 && recorded.count > 0)
        return false;
    withdrawn = withdrawn_settle(partition, session, &held, &recorded, &decided);
    attached(partition, session, attach, &withdrawn);
    for (size_t i = 0; i < recorded.count && session->is_attached; i++)
        if (!fences_have(&held, &recorded.at[i]))
            handouts_missed(partition, session, &recorded.at[i], round);
    return true;
}

/* ---- attaches that wait ---- */

static void attach_free(struct attach_copy *copy)
{
    if (copy != NULL)
        arena_done(&copy->arena);
    free(copy);
}

void attaching_forget(struct partition *partition, struct client_session *session)
{
    partition->attaching.count -= session->attach != NULL;
    attach_free(session->attach);
    session->attach = NULL;
}

static bool copy_text(struct arena *arena, struct bytes *text)
{
    const size_t size = text->size;
    *text = arena_copy(arena, *text);
    return text->size == size;
}

/* False: no memory. */
static bool copy_attach(struct attach_copy *copy, const struct msg_attach *attach)
{
    const struct bytes *from = attach->types.elements;
    const size_t type_count = attach->types.count, held_count = attach->held.count;
    struct bytes *types = arena_array(&copy->arena, type_count, sizeof *types);
    struct msg_fence *held = arena_array(&copy->arena, held_count, sizeof *held);
    if ((types == NULL && type_count > 0) || (held == NULL && held_count > 0))
        return false;
    copy->attach = *attach;
    copy->attach.types.elements = types;
    copy->attach.held.elements = held;
    if (held_count > 0)
        memcpy(held, attach->held.elements, held_count * sizeof *held);
    for (size_t i = 0; i < type_count; i++) {
        types[i] = arena_copy(&copy->arena, from[i]);
        if (types[i].size != from[i].size)
            return false;
    }
    return copy_text(&copy->arena, &copy->attach.namespace_name) &&
           copy_text(&copy->arena, &copy->attach.program) &&
           copy_text(&copy->arena, &copy->attach.version) &&
           copy_text(&copy->arena, &copy->attach.host);
}

static bool keep_attach(struct partition *partition, struct client_session *session,
                        const struct msg_attach *attach, uint64_t round)
{
    struct attach_copy *copy = calloc(1, sizeof *copy);
    if (copy == NULL || !copy_attach(copy, attach)) {
        attach_free(copy);
        return false;
    }
    copy->round = round;
    session->attach = copy;
    partition->attaching.count++;
    return true;
}

void attaching_take(struct partition *partition, const struct msg_attach *attach,
                    const struct client_connection *connection)
{
    if (partition->role.kind != RAFT_LEADER || attach->term != partition->role.term) {
        refuse(partition, connection->number, attach, PAWL_E_NOT_LEADER);
        return;
    }
    struct client_session *session = session_find(partition, attach->session);
    struct share_holder *holder = connection->share.holder;
    if (session == NULL && share_admit(holder, POOL_SESSIONS, 1))
        session = session_new(partition, attach->session);
    if (session == NULL) {
        refuse(partition, connection->number, attach, PAWL_E_BUSY);
        return;
    }
    if (session->is_lost || session->remote != NULL || attach->attachment <= session->attachment) {
        refuse(partition, connection->number, attach, PAWL_E_STALE);
        return;
    }
    share_force(&session->share, holder, POOL_SESSIONS, 1);
    session_attaches(session, connection->number, attach->attachment);
    attaching_forget(partition, session);
    const uint64_t round = rounds_next(partition);
    if (complete(partition, session, attach, round))
        return;
    if (partition->role.is_active)
        session_lease_begin(partition, session);
    session_suspend(partition, session);
    rounds_want(partition);
    if (!keep_attach(partition, session, attach, round))
        refuse(partition, connection->number, attach, PAWL_E_NO_MEMORY);
}

void attaching_go_on(struct partition *partition)
{
    struct client_session *s =
        partition->attaching.count > 0 ? partition->sessions.all.first : NULL;
    for (; s != NULL && partition->loads.own[LOAD_HANDOUTS] == 0; s = s->link.next)
        if (s->attach != NULL && complete(partition, s, &s->attach->attach, s->attach->round))
            attaching_forget(partition, s);
}

void attaching_connection_closed(struct partition *partition,
                                 const struct client_connection *connection)
{
    struct client_session *session = session_find(partition, connection->session);
    if (session == NULL || session->connection != connection->number)
        return;
    attaching_forget(partition, session);
    session_detach(partition, session);
}
