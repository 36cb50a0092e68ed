#include "node/replica/sessions/callers.h"

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/sessions/credentials.h"
#include "node/replica/sessions/registry.h"
#include "node/replica/sessions/remote.h"
#include "node/replica/sessions/sessions.h"
#include "workflow/privacy/allowed.h"

static struct right everything[] = {{.verb = VERB_ADMIN}}; /* nobody changes it */
static const struct credential_row somebody_here = {.name = BYTES_INITIAL("local"),
                                                    .rights = {.elements = everything, .count = 1}};
static const struct credential_row nobody = {0};

/* Returns NULL if the key is not known, or the caller's browser session has ended. */
static const struct credential_row *credential_of(const struct partition *partition,
                                                  const struct caller *caller, bool is_committed)
{
    const struct credential_row *found = credentials_find(partition, caller->key, is_committed);
    return found != NULL && !credential_login_has_ended(found, caller->login) ? found : NULL;
}

const struct credential_row *caller_credential(const struct partition *partition,
                                               struct client_connection *connection)
{
    const uint64_t change_count = partition->credentials.change_count;
    if (connection->caller.is_local)
        return &somebody_here;
    if (connection->credential == NULL || connection->credential_of != change_count) {
        const struct credential_row *found = credential_of(partition, &connection->caller, false);
        const bool is_cached = found != NULL && found->issuer.size == 0;
        connection->credential = is_cached ? found : NULL;
        connection->credential_of = change_count;
        return found != NULL ? found : &nobody;
    }
    return connection->credential;
}

const struct credential_row *caller_committed(const struct partition *partition,
                                              const struct client_connection *connection)
{
    if (connection->caller.is_local)
        return &somebody_here;
    const struct credential_row *found = credential_of(partition, &connection->caller, true);
    return found != NULL ? found : &nobody;
}

bool caller_is_known(const struct partition *partition, const struct caller *caller)
{
    return caller->is_local || credential_of(partition, caller, false) != NULL;
}

struct bytes caller_key(const struct client_connection *connection)
{
    return bytes_of(connection->caller.key,
                    connection->caller.is_local ? 0 : sizeof connection->caller.key);
}

/* Sessions end with their cluster: origin.h. */
static struct id128 session_here(const struct replica *replica, struct id128 session)
{
    const bool has_origin = !id128_is_none(replica->former_clusters[0]);
    return has_origin && !NODE_MUTANT(SESSION_OUTLIVES)
               ? cluster_session(replica->options.cluster, session)
               : session;
}

struct id128 caller_session(const struct replica *replica,
                            const struct client_connection *connection, struct id128 drawn)
{
    if (connection->caller.is_local || NODE_MUTANT(SESSION_OF_ANYBODY))
        return session_here(replica, drawn);
    return session_here(replica, credential_session(connection->caller.key, drawn));
}

/* An HTTP worker keeps its session with every credential of its subject. */
static struct id128 caller_worker_session(const struct replica *replica,
                                          const struct client_connection *connection,
                                          struct id128 drawn)
{
    const struct credential_row *by = caller_committed(&replica->partition, connection);
    return by->primary_key.size == KEY_BYTES
               ? session_here(replica, credential_session(by->primary_key.data, drawn))
               : caller_session(replica, connection, drawn);
}

enum pawl_error caller_permit(const struct credential_row *by, enum verb verb,
                              struct bytes namespace_name, struct bytes type,
                              struct pawl_diag *diag)
{
    if (by->name.size == 0)
        return diag_fail(diag, PAWL_E_UNAUTHENTICATED, "%s",
                         pawl_error_text(PAWL_E_UNAUTHENTICATED));
    if (rights_allow(&by->rights, verb, namespace_name, type))
        return PAWL_OK;
    return rights_refuse(by->name, verb, namespace_name, type, diag);
}

/* A gateway of 0.6.0 serves statistics, with the values of attributes, to any caller who may list
 * the definitions. Later clients draw no such conclusion, and say so in their request. */
static bool is_taken_for_read(uint8_t request, struct bytes body, struct arena *arena)
{
    struct msg_list list;
    return request == REQUEST_DEFINITION_LIST &&
           (codec_decode(&schema_list, body, arena, &list, NULL) != PAWL_OK || !list.has_details);
}

/* `read` includes `observe`. A caller that has neither is told that it needs `read`. */
static enum verb verb_needed(const struct credential_row *by, uint8_t request)
{
    const enum verb verb = (enum verb)request_rule(request)->verb;
    const bool is_observable =
        verb == VERB_READ && allowed_answer((enum request_kind)request) != NULL;
    return is_observable && rights_have(&by->rights, VERB_OBSERVE) ? VERB_OBSERVE : verb;
}

enum pawl_error caller_permit_read(const struct credential_row *by, uint8_t request,
                                   struct bytes body, struct arena *arena, struct pawl_diag *diag)
{
    const enum verb verb =
        is_taken_for_read(request, body, arena) ? VERB_READ : verb_needed(by, request);
    const struct bytes none = {NULL, 0};
    struct bytes namespace_name = none;
    if (NODE_MUTANT(READ_BY_ANYBODY))
        return PAWL_OK;
    if (verb_rule((uint8_t)verb)->scope == IN_NAMESPACE || verb == VERB_SERVE)
        TRY(wf_query_scope((enum request_kind)request, body, arena, &namespace_name));
    /* These queries leave out the namespaces in which their viewer has no permission. */
    if (namespace_name.size == 0 && request_rule(request)->schema == &schema_tasks &&
        rights_have(&by->rights, verb))
        return PAWL_OK;
    if (namespace_name.size == 0 && !rights_allow(&by->rights, verb, none, none) &&
        rights_have(&by->rights, verb))
        return diag_fail(diag, PAWL_E_FORBIDDEN,
                         "the credential \"%.*s\" has no permission to %s in all namespaces; "
                         "specify a namespace",
                         (int)by->name.size, (const char *)by->name.data,
                         verb_rule((uint8_t)verb)->text);
    return caller_permit(by, verb, namespace_name, none, diag);
}

/* The end of every remote session's ID. Another session that happens to end so only gets more
 * time from a new leader. */
static const uint8_t id_mark[] = {'h', 't', 't', 'p'};

struct id128 remote_session_id(const struct replica *replica,
                               const struct client_connection *connection,
                               const struct msg_remote_worker *worker)
{
    struct id128 id = caller_worker_session(replica, connection,
                                            namespace_session(worker->namespace_name, worker->id));
    memcpy(id.byte + sizeof id.byte - sizeof id_mark, id_mark, sizeof id_mark);
    return id;
}

struct id128 remote_sender_id(const struct replica *replica,
                              const struct client_connection *connection,
                              struct msg_remote_worker sender)
{
    if (id128_is_none(sender.id))
        return connection->session;
    if (sender.namespace_name.size == 0)
        sender.namespace_name = BYTES_LITERAL("default");
    return remote_session_id(replica, connection, &sender);
}

bool remote_is_session_id(struct id128 id)
{
    return memcmp(id.byte + sizeof id.byte - sizeof id_mark, id_mark, sizeof id_mark) == 0;
}

/* A fence counts only with the session to which it was assigned. */
static enum pawl_error session_stamp(struct partition *partition, uint64_t connection,
                                     struct bytes body, struct job *job)
{
    struct msg_chunk_get get;
    TRY(codec_decode(&schema_chunk_get, body, &job->arena, &get, NULL));

    const struct client_connection *found = connection_find(partition->replica, connection);
    const struct msg_remote_worker worker = {get.namespace_name, get.worker};
    get.session =
        found != NULL ? remote_sender_id(partition->replica, found, worker) : (struct id128){};
    job->query.body = codec_encode_in(&job->arena, &schema_chunk_get, &get);
    return job->query.body.data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error caller_query_body(struct partition *partition, uint64_t connection,
                                  struct bytes body, struct job *job)
{
    struct arena *arena = &job->arena;
    struct bytes *body_out = &job->query.body;
    struct msg_tasks tasks;
    if (request_rule((uint8_t)job->query.kind)->schema == &schema_chunk_get)
        return session_stamp(partition, connection, body, job);
    if (request_rule((uint8_t)job->query.kind)->schema != &schema_tasks) {
        *body_out = arena_copy(arena, body);
        return body_out->size == body.size ? PAWL_OK : PAWL_E_NO_MEMORY;
    }
    const struct client_connection *found = connection_find(partition->replica, connection);
    TRY(codec_decode(&schema_tasks, body, arena, &tasks, NULL));
    tasks.viewer = task_viewer_of(found != NULL ? caller_committed(partition, found) : &nobody);
    *body_out = codec_encode_in(arena, &schema_tasks, &tasks);
    return body_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* `by` is NULL if the key is not known. An issued credential can also lose permissions. */
static bool may_continue(const struct credential_row *by, const struct client_session *session)
{
    return by != NULL && by->name.size > 0 &&
           (by->issuer.size == 0 || registry_is_permitted(session, &by->rights));
}

void callers_suspend(struct partition *partition)
{
    for (struct client_connection *c = partition->replica->connections.all.first; c != NULL;
         c = c->link.next) {
        struct client_session *session = session_find(partition, c->session);
        if (session != NULL && session->connection == c->number &&
            !may_continue(caller_credential(partition, c), session) &&
            !NODE_MUTANT(REVOKED_WORKS_ON))
            session_suspend(partition, session);
    }
    for (struct remote_worker *w = partition->remote.all.first; w != NULL; w = w->link.next)
        if (w->session->is_attached && !w->caller.is_local &&
            !may_continue(credential_of(partition, &w->caller, false), w->session) &&
            !NODE_MUTANT(REVOKED_WORKS_ON))
            session_suspend(partition, w->session);
}
