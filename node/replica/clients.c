#include "node/replica/clients.h"

#include <assert.h>

#include "node/replica/admin/acts.h"
#include "node/replica/admin/changes.h"
#include "node/replica/admin/first_credentials.h"
#include "node/replica/admin/scanned_commands.h"
#include "node/replica/admin/status.h"
#include "node/replica/admin/surveys.h"
#include "node/replica/admin/transfer.h"
#include "node/replica/admin/unblock.h"
#include "node/replica/base/partition.h"
#include "node/replica/command_decode.h"
#include "node/replica/consensus/role.h"
#include "node/replica/consensus/stopped.h"
#include "node/replica/disclosure/payloads.h"
#include "node/replica/disclosure/read_log.h"
#include "node/replica/maintenance/backups.h"
#include "node/replica/maintenance/compacting.h"
#include "node/replica/membership/configuration.h"
#include "node/replica/membership/members.h"
#include "node/replica/remote/remote_requests.h"
#include "node/replica/requests/commands.h"
#include "node/replica/requests/leases.h"
#include "node/replica/requests/reads.h"
#include "node/replica/sessions/admission.h"
#include "node/replica/sessions/attaching.h"
#include "node/replica/sessions/callers.h"
#include "node/replica/sessions/connections.h"
#include "node/replica/sessions/heartbeats.h"
#include "node/replica/sessions/passing.h"
#include "node/replica/sessions/registry.h"
#include "node/replica/sessions/remote.h"
#include "node/replica/sessions/sessions.h"
#include "node/replica/welcome.h"
#include "proto/large/protocol.h"
#include "proto/reasons/reasons.h"

static void close_connection(struct replica *replica, struct client_connection *connection)
{
    reads_connection_closed(&replica->partition, connection);
    remote_cancel(&replica->partition, connection, 0);
    client_connection_free(replica, connection);
}

/* The number of another connection that must end with it; 0: none. */
static uint64_t forget(struct replica *replica, uint64_t number)
{
    struct client_connection *connection = connection_find(replica, number);
    if (connection == NULL)
        return 0;
    const uint64_t left = passing_end(replica, connection);
    attaching_connection_closed(&replica->partition, connection);
    close_connection(replica, connection);
    return left;
}

static void end(struct replica *replica, uint64_t number)
{
    while (number != 0) {
        const uint64_t left = forget(replica, number);
        replica->options.links.client_close(replica->options.links.self, number);
        number = left;
    }
}

void clients_closed(struct replica *replica, uint64_t number)
{
    end(replica, forget(replica, number));
}

static void refuse(struct replica *replica, struct client_connection *connection)
{
    end(replica, connection->number);
}

void replica_close_clients(struct replica *replica)
{
    while (replica->connections.all.first != NULL)
        refuse(replica, replica->connections.all.first);
}

/* Returns the next connection that remains if this one ends. Forwarded ones end in pairs. */
static struct client_connection *next_unpaired(const struct client_connection *connection)
{
    struct client_connection *next = connection->link.next;
    return next != NULL && next->number == connection->passed_to ? next->link.next : next;
}

void clients_expel(struct replica *replica)
{
    struct connections *connections = &replica->connections;
    const struct partition *partition = &replica->partition;
    struct client_connection *next;
    /* A new issued credential matters only to a connection whose key was unknown. */
    if (connections->expelled_of == partition->credentials.change_count &&
        (connections->identified_of == partition->credentials.issue_count ||
         replica->shares.anonymous.held[POOL_CONNECTIONS] == 0))
        return;
    connections->identified_of = partition->credentials.issue_count;
    connections->expelled_of = partition->credentials.change_count;
    for (struct client_connection *c = connections->all.first; c != NULL; c = next) {
        const bool is_known = caller_committed(partition, c)->name.size > 0;
        next = next_unpaired(c);
        if (is_known)
            admission_identify(replica, c);
        if (c->is_known && !is_known)
            refuse(replica, c);
        else
            c->is_known = is_known;
    }
}

void clients_shed(struct replica *replica)
{
    if (!admission_is_due(replica))
        return;
    for (struct client_connection *c = replica->connections.all.first, *next; c != NULL; c = next) {
        next = c->link.next;
        if (admission_measure(replica, c))
            continue;
        next = next_unpaired(c);
        refuse(replica, c);
    }
}

void clients_done(struct replica *replica)
{
    while (replica->connections.all.first != NULL)
        close_connection(replica, replica->connections.all.first);
    id_map_done(&replica->connections.map);
}

/* ---- who leads, and who belongs to the cluster ---- */

/* Clients outlive nodes: all that they knew at first may have been replaced. */
static void announce_to(struct replica *replica, const struct client_connection *connection)
{
    const struct partition *partition = &replica->partition;
    struct msg_member members[MEMBERS_MAX];
    const struct replica_members known = replica_members(replica, members);
    const bool are_sure = known.removed_max > 0;
    const struct msg_member *leader = members_find(partition, partition->role.leader);
    const struct msg_leader message = {.partition = partition->number,
                                       .term = partition->role.term,
                                       .node = leader != NULL ? leader->node : 0,
                                       .client_address = leader != NULL ? leader->client_address
                                                                        : (struct bytes){NULL, 0},
                                       .members = {members, are_sure ? known.count : 0},
                                       .members_index = are_sure ? known.index : 0};
    connection_send(replica, connection->number, FRAME_LEADER, &schema_leader, &message);
}

void clients_announce(struct replica *replica)
{
    replica->connections.members_told = replica_member_changes(replica);
    for (const struct client_connection *c = replica->connections.all.first; c != NULL;
         c = c->link.next)
        if (c->is_greeted)
            announce_to(replica, c);
}

void clients_follow_members(struct replica *replica)
{
    if (replica->connections.members_told != replica_member_changes(replica) &&
        replica->partition.role.leader != 0)
        clients_announce(replica);
}

/* ---- frames ---- */

/* Tells a known caller why its connection is about to be closed. */
static enum pawl_error admit(struct replica *replica, struct client_connection *connection,
                             uint32_t count)
{
    const struct msg_welcome welcome = {
        .error = PAWL_E_BUSY,
        .detail = BYTES_LITERAL("the credential has reached its share of this node's connections")};
    if (admission_connect(replica, connection, count))
        return PAWL_OK;
    if (caller_is_known(&replica->partition, &connection->caller))
        connection_send(replica, connection->number, FRAME_WELCOME, &schema_welcome, &welcome);
    return PAWL_E_BUSY;
}

/* What hinders that is told; the client closes. */
static enum pawl_error pass_on(struct replica *replica, struct client_connection *connection,
                               const struct msg_hello *hello)
{
    struct pawl_diag diag = {0};
    TRY(admit(replica, connection, 2));
    const enum pawl_error error = passing_begin(replica, connection, hello, &diag);
    const struct msg_welcome welcome = {.error = (uint32_t)error,
                                        .detail = bytes_string(diag.text)};
    if (error != PAWL_OK)
        connection_send(replica, connection->number, FRAME_WELCOME, &schema_welcome, &welcome);
    return PAWL_OK;
}

static enum pawl_error greet(struct replica *replica, struct client_connection *connection,
                             struct bytes body)
{
    struct msg_hello hello;
    TRY(codec_decode(&schema_hello, body, &replica->turn_arena, &hello, NULL));
    if (connection->is_greeted && !id128_equal(hello.session, connection->drawn))
        return PAWL_E_INVALID; /* else one connection could take every session there is */
    if (hello.node != 0 && hello.node != replica->options.node)
        return pass_on(replica, connection, &hello);
    TRY(passing_caller(replica, &hello, connection));
    connection->caller.login = hello.login;
    connection->credential = NULL;
    const struct replica_options *options = &replica->options;
    connection->takes_handles = hello.version_max >= PROTOCOL_VERSION_HANDLES;
    const uint32_t version =
        connection->takes_handles ? PROTOCOL_VERSION_HANDLES : PROTOCOL_VERSION;
    struct msg_welcome welcome = {.version = version,
                                  .cluster = options->cluster,
                                  .node = options->node,
                                  .name = options->name,
                                  .heartbeat_ms = sessions_heartbeat_ms(&replica->partition),
                                  .backoff_ms_max = RECONNECT_BACKOFF_MS_MAX,
                                  .term = replica->partition.role.term};
    struct msg_member members[MEMBERS_MAX];
    connection->is_known = caller_committed(&replica->partition, connection)->name.size > 0;
    TRY(admit(replica, connection, 1));
    if (connection->is_known)
        welcome.members =
            (struct list){.elements = members, .count = members_list(&replica->partition, members)};
    welcome_decide(replica, connection, &hello, &welcome);
    connection_send(replica, connection->number, FRAME_WELCOME, &schema_welcome, &welcome);
    if (welcome.error != 0)
        return PAWL_OK; /* the client closes */
    connection->is_greeted = true;
    connection->drawn = hello.session;
    connection->session = caller_session(replica, connection, hello.session);
    if (replica->partition.role.leader != 0)
        announce_to(replica, connection);
    return PAWL_OK;
}

static void answer_error(struct replica *replica, struct origin origin, enum pawl_error error)
{
    const struct bytes none = {NULL, 0};
    connection_respond(replica, origin, error, none, none, 0);
}

/* Nothing is acknowledged on one disk by accident. But who may do what can be said, or no node
 * could join. */
static void answer_unformed(struct replica *replica, struct origin origin)
{
    const struct configuration *now = &replica->partition.members.latest.is;
    struct pawl_diag diag;
    const enum pawl_error error =
        diag_fail(&diag, PAWL_E_NOT_BOOTSTRAPPED,
                  "the cluster has %zu of %u voters and rejects work until all have joined; join "
                  "more nodes, or lower the number of voters",
                  configuration_voter_count(now), (unsigned)now->voters_wanted);
    const struct reason reason = REASON_WITH(&replica->turn_arena, CLUSTER_NOT_FORMED,
                                             named_number("voters", configuration_voter_count(now)),
                                             named_number("targetVoters", now->voters_wanted));
    connection_respond_reason(replica, origin, error, reason, bytes_string(diag.text),
                              (struct bytes){NULL, 0}, 0);
}

static bool starts_stored_input(const struct command *command)
{
    if (command->kind == CMD_SCHEDULE)
        return command->schedule.act == SCHEDULE_TRIGGER ||
               command->schedule.act == SCHEDULE_TRIGGER_RESPECT_OVERLAP;
    return command->kind == CMD_CONTROL && command->control.act == CONTROL_FORK;
}

/* Decides whether the answer to a command is redacted. Returns false if it has rejected it. */
static bool disclosure_decide(struct replica *replica, const struct msg_request *request,
                              struct client_connection *connection, const struct command *command,
                              struct origin *origin)
{
    const enum request_kind kind = (enum request_kind)request->kind;
    if (!payloads_need_read(kind))
        return true;

    const struct credential_row *by = caller_credential(&replica->partition, connection);
    if (!payloads_are_hidden(by, kind, request->body, &replica->turn_arena)) {
        read_log_command(replica, (struct logged_request){*origin, kind, request->body});
        return true;
    }

    origin->redacted_kind = request->kind;
    origin->uses_stored_input = starts_stored_input(command);
    if (command->kind != CMD_CONTROL || !payloads_would_be_lost(by, &command->control))
        return true;
    connection_respond(replica, *origin, PAWL_E_FORBIDDEN,
                       BYTES_LITERAL("the run was read without its payloads, so it was not "
                                     "deleted; archiving needs the permission read"),
                       bytes_of(NULL, 0), 0);
    return false;
}

static void take_command(struct replica *replica, const struct msg_request *request,
                         struct client_connection *connection, struct origin origin)
{
    struct command command;
    enum pawl_error error = command_decode(replica, request, connection, &command);
    if (error == PAWL_OK && id128_is_none(request->request) &&
        request_rule(request->kind)->id != ID_NONE)
        error = PAWL_E_INVALID;
    const bool is_work = request_rule(request->kind)->verb != VERB_ADMIN &&
                         request->kind != REQUEST_RECEIPT && request->kind != REQUEST_LOG_OUT;
    if (error == PAWL_OK && is_work && !replica->partition.members.latest.is.is_formed)
        answer_unformed(replica, origin);
    else if (error != PAWL_OK)
        answer_error(replica, origin, error);
    else if (replica->partition.members.latest.is.level < command_level(&command))
        connection_respond(replica, origin, PAWL_E_VERSION,
                           BYTES_LITERAL("not all nodes run this release yet; upgrade them first"),
                           (struct bytes){NULL, 0}, 0);
    else if (!disclosure_decide(replica, request, connection, &command, &origin))
        return;
    else if (scanned_commands_include(&command))
        scanned_commands_take(&replica->partition, request, &command, origin);
    else
        commands_take(&replica->partition, &command, origin);
}

/* Forming clusters is not the replica's: it may have to finish what was cut short. */
static void pass_on_init(struct replica *replica, struct client_connection *connection,
                         const struct msg_request *request)
{
    connection->unanswered--;
    replica->options.init.take(replica->options.init.self, connection->number, request);
}

/* What was decided in this turn becomes entries first: those of Raft itself come behind them, and
 * while leadership is handed over there are none. */
static void take_of_cluster(struct partition *partition, const struct msg_request *request,
                            struct origin origin)
{
    commands_propose(partition);
    if (request->kind == REQUEST_MEMBERS)
        changes_take(partition, request, origin);
    else if (request->kind == REQUEST_UNBLOCK)
        unblock_take(partition, origin);
    else
        transfer_take(partition, request, origin);
}

static void take_drain(struct partition *partition, const struct msg_request *request,
                       struct origin origin)
{
    commands_propose(partition);
    transfer_drain(partition, request, origin);
}

static bool may_only_work(const struct credential_row *by)
{
    const struct right *rights = by->rights.elements;
    for (size_t i = 0; i < by->rights.count; i++)
        if (rights[i].verb != VERB_WORK && rights[i].verb != VERB_REQUEST)
            return false;
    return by->rights.count > 0;
}

/* What a node answers by itself. A command is refused where it is decided, a read where it is
 * answered. */
static bool is_refused(struct replica *replica, struct client_connection *connection,
                       const struct msg_request *request, struct origin origin)
{
    const struct request_rule *rule = request_rule(request->kind);
    if (rule->way != WAY_OF_NODE && rule->way != WAY_OF_CLUSTER)
        return false;

    const struct credential_row *by = caller_credential(&replica->partition, connection);
    const struct bytes none = {NULL, 0};
    struct pawl_diag diag = {.text = ""};
    enum pawl_error error = PAWL_OK;
    if (request->kind == REQUEST_STATUS && may_only_work(by))
        error = diag_fail(
            &diag, PAWL_E_FORBIDDEN,
            "a credential with only 'work' or 'request' has no permission to read the status");
    else if (rule->verb != VERB_LOCAL)
        error = caller_permit(by, (enum verb)rule->verb, none, none, &diag);
    else if (!connection->caller.is_local)
        error = rights_refuse(by->name, VERB_LOCAL, none, none, &diag);
    if (error != PAWL_OK)
        connection_respond(replica, origin, error, bytes_string(diag.text), none, 0);
    return error != PAWL_OK;
}

/* A backup has all that there is: that one was made is on record. PAWL_E_BUSY: it cannot be just
 * now. */
static enum pawl_error backup_note(struct partition *partition,
                                   struct client_connection *connection, struct bytes body,
                                   struct origin origin)
{
    const struct bytes none = {NULL, 0};
    const struct credential_row *by = caller_credential(partition, connection);
    return backups_go_on(body) || !rights_allow(&by->rights, VERB_ADMIN, none, none) ||
                   act_note(partition, origin, "backup-made", none)
               ? PAWL_OK
               : PAWL_E_BUSY;
}

/* The same of workers that are drained. What will be refused is not noted. What means nobody is
 * refused here: by the end of the read round it may mean somebody. */
static enum pawl_error drain_note(struct partition *partition, struct client_connection *connection,
                                  struct bytes body, struct origin origin, struct pawl_diag *diag)
{
    struct arena *arena = &partition->replica->turn_arena;
    struct msg_workers wanted;
    struct bytes meant;
    if (codec_decode(&schema_workers, body, arena, &wanted, NULL) != PAWL_OK ||
        wanted.worker.size == 0 ||
        caller_permit_read(caller_credential(partition, connection), REQUEST_WORKER_DRAIN, body,
                           arena, diag) != PAWL_OK)
        return PAWL_OK;
    if (!role_decides(partition))
        return PAWL_E_BUSY;
    TRY(registry_answer(partition, body, arena, &meant, diag));
    return act_note(partition, origin, wanted.is_over ? "worker-resumed" : "worker-drained",
                    wanted.worker)
               ? PAWL_OK
               : PAWL_E_BUSY;
}

static void take_read(struct partition *partition, struct client_connection *connection,
                      const struct msg_request *request, struct origin origin)
{
    struct pawl_diag diag;
    enum pawl_error error = PAWL_OK;
    diag.text[0] = '\0';
    if (request->kind == REQUEST_BACKUP)
        error = backup_note(partition, connection, request->body, origin);
    else if (request->kind == REQUEST_WORKER_DRAIN)
        error = drain_note(partition, connection, request->body, origin, &diag);
    if (error == PAWL_OK)
        reads_take(partition, request, origin);
    else
        connection_respond(partition->replica, origin, error, bytes_string(diag.text),
                           bytes_of(NULL, 0), 0);
}

/* Earlier releases ask without a body. */
static void take_status(struct replica *replica, const struct msg_request *request,
                        struct origin origin)
{
    struct msg_status wanted = {.is_of_all = false};
    const struct bytes none = {NULL, 0};
    if (request->body.size > 0 &&
        codec_decode(&schema_status, request->body, &replica->turn_arena, &wanted, NULL) != PAWL_OK)
        answer_error(replica, origin, PAWL_E_INVALID);
    else if (wanted.is_of_all)
        surveys_begin(&replica->partition, origin);
    else
        connection_respond(replica, origin, PAWL_OK, none,
                           status_answer(replica, &replica->turn_arena), 0);
}

/* Counts a request against the limits of its connection. Returns false if it does not fit. */
static bool request_admit(struct replica *replica, struct client_connection *connection,
                          struct origin origin)
{
    if (!origin.may_wait)
        return ++connection->unanswered <= CONNECTION_REQUESTS_MAX;
    return ++connection->waits <= CONNECTION_WAITS_MAX ||
           reads_evict_result(&replica->partition, connection);
}

static enum pawl_error take_cancel(struct replica *replica, struct client_connection *connection,
                                   struct bytes body)
{
    struct msg_cancel cancel;
    TRY(codec_decode(&schema_cancel, body, &replica->turn_arena, &cancel, NULL));
    reads_cancel(&replica->partition, connection, cancel.correlation);
    remote_cancel(&replica->partition, connection, cancel.correlation);
    return PAWL_OK;
}

static enum pawl_error take_request(struct replica *replica, struct client_connection *connection,
                                    struct bytes body)
{
    struct msg_request request;
    TRY(codec_decode(&schema_request, body, &replica->turn_arena, &request, NULL));
    const struct origin origin = {.connection = connection->number,
                                  .may_defer = request.kind == REQUEST_REPORT,
                                  .correlation = request.correlation,
                                  .attachment = request.attachment,
                                  .may_wait = request_may_wait((enum request_kind)request.kind)};
    if (!request_admit(replica, connection, origin))
        answer_error(replica, origin, PAWL_E_BUSY);
    else if (is_refused(replica, connection, &request, origin))
        return PAWL_OK;
    else if (request.kind == REQUEST_STATUS)
        take_status(replica, &request, origin);
    else if (request.kind == REQUEST_JOIN && stopped_is(&replica->partition))
        connection_respond(
            replica, origin, PAWL_E_CONFLICT,
            BYTES_LITERAL("this node has stopped and still has its old data. Nothing was changed; "
                          "restart it with an empty directory, then join it"),
            bytes_of(NULL, 0), 0);
    else if ((request.kind == REQUEST_INIT || request.kind == REQUEST_JOIN) &&
             replica->options.init.take != NULL)
        pass_on_init(replica, connection, &request);
    else if (request.partition != replica->partition.number)
        answer_error(replica, origin, PAWL_E_INVALID);
    else if (request.kind == REQUEST_DRAIN)
        take_drain(&replica->partition, &request, origin);
    else if (request.kind == REQUEST_COMPACT)
        compacting_take(&replica->partition, &request, origin);
    else if (replica->partition.role.kind != RAFT_LEADER)
        answer_error(replica, origin, PAWL_E_NOT_LEADER);
    else if (!session_renew(&replica->partition, connection, request.term, request.attachment))
        answer_error(replica, origin, PAWL_E_NOT_ATTACHED);
    else if (request_rule(request.kind)->way == WAY_OF_CLUSTER)
        take_of_cluster(&replica->partition, &request, origin);
    else if (request_rule(request.kind)->way == WAY_READ)
        take_read(&replica->partition, connection, &request, origin);
    else if (request_rule(request.kind)->way == WAY_REMOTE)
        remote_requests_take(&replica->partition, connection, &request, origin);
    else
        take_command(replica, &request, connection, origin);
    return PAWL_OK;
}

static enum pawl_error take_attach(struct replica *replica, struct client_connection *connection,
                                   struct bytes body)
{
    struct msg_attach attach;
    TRY(codec_decode(&schema_attach, body, &replica->turn_arena, &attach, NULL));
    if (attach.partition != replica->partition.number ||
        !id128_equal(attach.session, connection->drawn))
        return PAWL_E_INVALID;
    attach.session = connection->session;
    attaching_take(&replica->partition, &attach, connection);
    return PAWL_OK;
}

/* As for other changes of the cluster: what was decided before becomes entries first. */
static void take_join(struct replica *replica, const struct client_connection *connection,
                      struct bytes body)
{
    commands_propose(&replica->partition);
    changes_join(&replica->partition, body, connection->number);
}

static enum pawl_error take_frame(struct replica *replica, struct client_connection *connection,
                                  uint8_t type, struct bytes body)
{
    struct arena *arena = &replica->turn_arena;
    struct msg_heartbeat heartbeat;
    struct msg_goodbye goodbye;
    if (type == FRAME_HELLO)
        return greet(replica, connection, body);
    if (type == FRAME_PEER_JOIN) {
        take_join(replica, connection, body);
        return PAWL_OK;
    }
    if (!connection->is_greeted)
        return PAWL_E_INVALID;
    switch (type) {
    case FRAME_ATTACH:
        return take_attach(replica, connection, body);
    case FRAME_REQUEST:
        return take_request(replica, connection, body);
    case FRAME_CANCEL:
        return take_cancel(replica, connection, body);
    case FRAME_HEARTBEAT:
        TRY(codec_decode(&schema_heartbeat, body, arena, &heartbeat, NULL));
        heartbeats_take(&replica->partition, &heartbeat, connection);
        return PAWL_OK;
    case FRAME_GOODBYE:
        TRY(codec_decode(&schema_goodbye, body, arena, &goodbye, NULL));
        if (!id128_equal(goodbye.session, connection->drawn))
            return PAWL_E_INVALID;
        goodbye.session = connection->session;
        leases_goodbye(&replica->partition, &goodbye);
        return PAWL_OK;
    default:
        return PAWL_E_INVALID;
    }
}

void clients_met(struct replica *replica, uint64_t number, struct bytes key)
{
    struct caller caller = {.is_local = key.size == 0};
    assert(caller.is_local || key.size == sizeof caller.key);
    if (connection_find(replica, number) != NULL)
        return;
    if (!caller.is_local)
        memcpy(caller.key, key.data, sizeof caller.key);
    /* A client that came before its prepared credential would be rejected, and would give up. */
    const bool is_early = !caller.is_local && first_credentials_are_pending(&replica->partition);
    if (is_early || client_connection_new(replica, number, &caller) == NULL)
        replica->options.links.client_close(replica->options.links.self, number);
}

void clients_frame(struct replica *replica, uint64_t number, uint8_t type, struct bytes body)
{
    struct client_connection *connection = connection_find(replica, number);
    if (connection == NULL) {
        replica->options.links.client_close(replica->options.links.self, number);
        return;
    }
    const bool is_taken = connection->passed_to != 0
                              ? passing_frame(replica, connection, type, body)
                              : take_frame(replica, connection, type, body) == PAWL_OK;
    if (!is_taken)
        refuse(replica, connection);
}
