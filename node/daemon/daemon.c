#include "node/daemon/daemon.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "node/chaos/chaos_link.h"
#include "node/cluster/newcomer.h"
#include "node/cluster/peers.h"
#include "node/daemon/crash_notes.h"
#include "node/daemon/gather.h"
#include "node/daemon/health.h"
#include "node/daemon/links.h"
#include "node/daemon/member_addresses.h"
#include "node/daemon/notices.h"
#include "node/daemon/running.h"
#include "node/daemon/stopping.h"
#include "node/host/descriptors.h"
#include "node/host/disk_posix.h"
#include "node/host/heap.h"
#include "node/host/say.h"
#include "node/http/http.h"
#include "node/replica/maintenance/flush.h"
#include "node/replica/replica.h"
#include "node/rivals/rivals.h"
#include "node/storage/system.h"
#include "node/storage/verdicts.h"
#include "proto/base/array.h"
#include "proto/base/failpoint.h"
#include "runtime/zones.h"

struct daemon {
    struct daemon_options options;
    struct data_dir dir;
    struct arena arena; /* of the identity */
    struct identity identity;
    struct links links;
    struct forming *forming; /* NULL: no formation file */
    struct rivals rivals;
    struct newcomer *newcomer;
    struct http *http; /* NULL: off */
    uint64_t begun_us;
    uint64_t members_told; /* how often they had changed when peers were told */
    struct id128 process;  /* drawn when it starts */
    struct running run;
    enum pawl_error failure; /* to begin when the cluster was formed: the process ends */
    struct pawl_diag failure_diag;
    struct notices notices;
    struct notify notify;
    bool is_quarantine_said;
    struct bytes stopped; /* why this node takes no part any more, as its data directory says */
    struct heap heap;
    size_t client_count_max;
    uint64_t log_bytes_max;
    struct gather gather;
    uint64_t next_turn_us; /* not before */
    struct stopping stopping;
    struct chaos_link chaos;
    struct buffer_of_inputs {
        struct replica_input *input;
        size_t count, capacity;
    } inputs;
};

/* ---- ports ---- */

static void peer_send(void *self, uint64_t node, uint8_t type, const struct bytes *parts,
                      size_t part_count)
{
    const struct daemon *daemon = self;
    if (!chaos_link_is_partitioned(&daemon->chaos))
        peers_send(daemon->run.peers, node, type, parts, part_count);
}

static bool client_send(void *self, uint64_t connection, uint8_t type, struct bytes body)
{
    const struct daemon *daemon = self;
    return wire_send(daemon->links.wire, connection, type, body);
}

static bool client_defer(void *self, uint64_t connection, uint8_t type, struct bytes body)
{
    const struct daemon *daemon = self;
    return wire_defer(daemon->links.wire, connection, type, body, daemon->gather.defer_until_us);
}

static size_t client_buffered(void *self, uint64_t connection)
{
    const struct daemon *daemon = self;
    return wire_buffered(daemon->links.wire, connection);
}

static void client_close(void *self, uint64_t connection)
{
    const struct daemon *daemon = self;
    wire_close(daemon->links.wire, connection);
}

static uint64_t client_dial(void *self, struct bytes address)
{
    struct daemon *daemon = self;
    return links_dial_for_client(&daemon->links, address);
}

static void init_take(void *self, uint64_t connection, const struct msg_request *request)
{
    const struct daemon *daemon = self;
    newcomer_request(daemon->newcomer, connection, request, system_now_us());
}

/* ---- beginning to run ---- */

static enum pawl_error open_replica(struct daemon *daemon, const struct replica_restored *restored)
{
    struct replica_options options = {.zones = zones_installed(),
                                      .links = {.self = daemon,
                                                .peer_send = peer_send,
                                                .client_send = client_send,
                                                .client_defer = client_defer,
                                                .client_buffered = client_buffered,
                                                .client_close = client_close,
                                                .client_dial = client_dial},
                                      .init = {.self = daemon, .take = init_take},
                                      .defects = crash_notes_log,
                                      .chaos = chaos_link_open(&daemon->chaos),
                                      .lease_expired = notices_lease_expired,
                                      .queue_unserved = notices_queue_unserved,
                                      .serves_metrics = daemon->options.http_address[0] != '\0',
                                      .client_count_max = daemon->client_count_max,
                                      .log_bytes_max = daemon->log_bytes_max,
                                      .stopped = daemon->stopped};
    running_configure(&daemon->run, &daemon->options, &options);
    forming_configure(daemon->forming, &daemon->identity, &options);
    TRY(replica_new(&options, restored, &daemon->run.replica));
    crash_notes_open(&daemon->dir, daemon->run.replica);

    const struct disk_port disk = disk_posix_port(daemon->run.storage.log_disk);
    uint64_t free_bytes;
    if (disk.free_bytes(disk.self, &free_bytes) == 0)
        flush_note_free_bytes(daemon->run.replica, free_bytes);
    return PAWL_OK;
}

static enum pawl_error open_peers(struct daemon *daemon, struct pawl_diag *diag)
{
    struct running *run = &daemon->run;
    const struct peers_self self = {.cluster = daemon->identity.cluster,
                                    .node = daemon->identity.node,
                                    .name = bytes_string(daemon->options.name),
                                    .peer_address = bytes_string(daemon->options.peer_address),
                                    .client_address = bytes_string(daemon->options.client_address),
                                    .process = daemon->process,
                                    .keys = identity_keys(&daemon->identity, PLANE_PEER)};
    daemon->rivals =
        (struct rivals){.identity = &daemon->identity,
                        .formation = daemon->forming != NULL ? &daemon->forming->formation : NULL,
                        .client_address = self.client_address,
                        .calls = {.wire = daemon->links.wire, .tag = LINK_CLAIM_DIAL}};
    TRY(rivals_open(&daemon->rivals, &daemon->dir, &daemon->arena, diag));
    run->peers = peers_new(daemon->links.wire, &self, LINK_PEER_DIAL);
    if (run->peers == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < daemon->identity.contact_count; i++)
        peers_call(run->peers, daemon->identity.contacts[i]);
    return PAWL_OK;
}

static enum pawl_error open_parts(struct daemon *daemon, struct arena *arena,
                                  struct pawl_diag *diag)
{
    struct running *run = &daemon->run;
    struct replica_restored restored;
    run->storage = (struct storage){
        .path = daemon->options.data_path, .dir = &daemon->dir, .identity = &daemon->identity};
    TRY(running_open(run, arena, &restored, diag));
    if (run->peers == NULL) /* else this node was filled, and goes on */
        TRY(open_peers(daemon, diag));
    return open_replica(daemon, &restored);
}

/* Peers are those of the configuration in force. */
static enum pawl_error follow_members(struct daemon *daemon, struct pawl_diag *diag)
{
    struct msg_member members[MEMBERS_MAX];
    if (replica_member_changes(daemon->run.replica) == daemon->members_told)
        return PAWL_OK;
    const struct replica_members now = replica_members(daemon->run.replica, members);
    daemon->members_told = replica_member_changes(daemon->run.replica);
    TRY(identity_meet(&daemon->dir, &daemon->identity, members, now.count, &daemon->arena, diag));
    member_addresses_publish(&daemon->dir, members, now.count);
    peers_set(daemon->run.peers, members, now.count, now.index, now.removed_max);
    rivals_follow(&daemon->rivals, daemon->run.replica);
    return identity_rise(&daemon->dir, &daemon->identity, now.level, diag);
}

static enum pawl_error begin_to_run(struct daemon *daemon, struct pawl_diag *diag)
{
    struct arena arena = {.limit = (size_t)8 << 30};
    const uint64_t begin_us = system_now_us();
    char cluster[37];
    enum pawl_error error = open_parts(daemon, &arena, diag);
    arena_done(&arena);
    if (running_waits(&daemon->run, error, diag))
        return PAWL_OK;
    TRY(error);
    TRY(follow_members(daemon, diag));
    TRY(links_meet(&daemon->links, &daemon->identity, diag));
    running_find_members(&daemon->run, &daemon->options, daemon->forming);
    running_check_name(&daemon->run, daemon->options.name);
    id128_format(daemon->identity.cluster, cluster);
    const struct replica_status status = replica_status(daemon->run.replica);
    say(SAY_INFO, "running", "cluster=%s node=%llu term=%llu last_index=%llu took_ms=%llu", cluster,
        (unsigned long long)daemon->identity.node, (unsigned long long)status.term,
        (unsigned long long)status.last_index,
        (unsigned long long)(system_now_us() - begin_us) / 1000);
    return PAWL_OK;
}

/* Whoever asked is told of a failure before the process ends. */
static enum pawl_error begin(void *user, struct pawl_diag *diag)
{
    struct daemon *daemon = user;
    daemon->failure = begin_to_run(daemon, diag);
    daemon->failure_diag = *diag;
    return daemon->failure;
}

/* By its peers: it is closed, and opened again with what they have sent (filled.h). */
static void begin_filled(struct daemon *daemon)
{
    running_leave(&daemon->run);
    daemon->members_told = 0;
    daemon->is_quarantine_said = false;
    daemon->failure = begin_to_run(daemon, &daemon->failure_diag);
}

/* ---- events ---- */

static void add_input(struct daemon *daemon, struct replica_input input)
{
    struct buffer_of_inputs *inputs = &daemon->inputs;
    if (!ARRAY_RESERVE(&inputs->input, &inputs->capacity, inputs->count + 1)) {
        say(SAY_ERROR, "out of memory", "what=inputs");
        say_end();
        _exit(EXIT_FAILED);
    }
    inputs->input[inputs->count++] = input;
}

/* Who has no cluster speaks for itself. */
static void client_event(struct daemon *daemon, const struct wire_event *event, uint64_t now_us)
{
    static const enum replica_input_kind kinds[] = {[WIRE_MET] = REPLICA_CLIENT_MET,
                                                    [WIRE_FRAME] = REPLICA_CLIENT_FRAME,
                                                    [WIRE_CLOSED] = REPLICA_CLIENT_CLOSED};
    const bool is_sealed = event->kind == WIRE_MET && event->plane != PLANE_LOCAL;
    if (daemon->run.replica == NULL)
        newcomer_client_event(daemon->newcomer, event, now_us);
    else if (event->kind >= WIRE_MET && !rivals_serve(&daemon->rivals, daemon->run.replica, event))
        add_input(daemon,
                  (struct replica_input){
                      .kind = kinds[event->kind],
                      .source = event->connection,
                      .type = event->type,
                      .body = is_sealed ? bytes_of(event->peer.byte, sizeof event->peer.byte)
                                        : event->body});
}

static void peer_event(struct daemon *daemon, const struct wire_event *event, uint64_t now_us)
{
    uint64_t node;
    if (event->tag == LINK_CLAIM_DIAL) {
        rivals_event(&daemon->rivals, daemon->run.replica, event, now_us);
        return;
    }
    if (event->tag == LINK_JOIN_DIAL || daemon->run.peers == NULL) {
        newcomer_peer_event(daemon->newcomer, event, now_us);
        return;
    }
    switch (peers_event(daemon->run.peers, event, now_us, &node)) {
    case PEERS_NOTHING:
        return;
    case PEERS_FRAME:
        if (chaos_link_is_partitioned(&daemon->chaos))
            break;
        add_input(daemon, (struct replica_input){.kind = REPLICA_PEER_FRAME,
                                                 .source = node,
                                                 .type = event->type,
                                                 .body = event->body});
        return;
    case PEERS_LOST:
        add_input(daemon, (struct replica_input){.kind = REPLICA_PEER_LOST, .source = node});
        return;
    case PEERS_REMOVED:
        add_input(daemon, (struct replica_input){.kind = REPLICA_REMOVED});
        return;
    case PEERS_DOUBLED:
        daemon->failure = diag_fail(
            &daemon->failure_diag, PAWL_E_LOCKED,
            "another running process has the identity of this node: one data directory is a copy "
            "of the other. Stop one of the two processes and give it an empty directory");
        return;
    }
}

static void take_jobs(struct daemon *daemon)
{
    if (daemon->run.runner == NULL)
        return;
    for (struct job *job = runner_take(daemon->run.runner); job != NULL;) {
        struct job *next = job->next;
        add_input(daemon, (struct replica_input){.kind = REPLICA_JOB_DONE, .job = job});
        job = next;
    }
}

/* Peers and disks first: however many clients there are, the cluster's business does not wait. */
static void take_events(struct daemon *daemon, uint64_t now_us)
{
    const struct wire_event *events;
    const size_t count = wire_take(daemon->links.wire, &events);
    daemon->next_turn_us = gather_turn(&daemon->gather, now_us, links_count_senders(events, count));
    daemon->inputs.count = 0;
    for (size_t i = 0; i < count; i++)
        if (!links_is_client(&events[i]) && links_take(&daemon->links, &events[i], now_us))
            peer_event(daemon, &events[i], now_us);
    take_jobs(daemon);
    for (size_t i = 0; i < count; i++)
        if (links_is_client(&events[i]) && links_take(&daemon->links, &events[i], now_us))
            client_event(daemon, &events[i], now_us);
}

/* A pile of inputs is taken in several turns, so that heartbeats and answers leave in between. */
static void take_turns(struct daemon *daemon)
{
    const struct buffer_of_inputs *inputs = &daemon->inputs;
    size_t begin = 0;
    do {
        const struct replica_status status = replica_status(daemon->run.replica);
        const struct replica_input *first = inputs->count > 0 ? &inputs->input[begin] : NULL;
        const size_t count = gather_count(first, inputs->count - begin,
                                          begin == 0 && status.commit_index == status.last_index);
        if (begin > 0)
            wire_flush(daemon->links.wire);
        replica_turn(daemon->run.replica, first, count);
        runner_start_loads(daemon->run.runner);
        begin += count;
    } while (begin < inputs->count);
}

static void note_verdicts(struct daemon *daemon, const struct replica_status *status)
{
    if (status->stopped.size > 0 && daemon->stopped.size == 0) {
        daemon->stopped = status->stopped;
        verdict_stopped(&daemon->dir, status->stopped);
    }
    if (status->quarantined.size > 0 && !daemon->is_quarantine_said) {
        daemon->is_quarantine_said = true;
        verdict_damaged(&daemon->run.storage, status->quarantined);
    }
}

static void say_changes(struct daemon *daemon)
{
    const struct replica_status status = replica_status(daemon->run.replica);
    if (status.is_failed) {
        say(SAY_ERROR,
            "cannot read a committed entry; exiting to avoid diverging from the other nodes",
            "index=%llu", (unsigned long long)status.commit_index);
        say_end();
        _exit(EXIT_FAILED);
    }
    note_verdicts(daemon, &status);
    notices_say(&daemon->notices, &daemon->notify, daemon->run.replica, &status);
}

/* A node that was started elsewhere is filled by a leader before it votes. Where there is none
 * without it, those that are there must be all. */
static void vouch(struct daemon *daemon, uint64_t now_us)
{
    const struct replica_status status = replica_status(daemon->run.replica);
    if (status.is_vote_withheld && peers_vouch(daemon->run.peers, now_us) && status.leader == 0)
        add_input(daemon, (struct replica_input){.kind = REPLICA_VOUCHED});
}

static void turn_of_replica(struct daemon *daemon, uint64_t now_us)
{
    const uint64_t last_index = replica_status(daemon->run.replica).last_index;
    vouch(daemon, now_us);
    if (FAILPOINT_IS_REQUESTED("flush"))
        add_input(daemon, (struct replica_input){.kind = REPLICA_FLUSH_NOW});
    if (FAILPOINT_IS_REQUESTED("compact-log"))
        add_input(daemon, (struct replica_input){.kind = REPLICA_COMPACT_LOG_NOW});
    take_turns(daemon);
    if (daemon->failure == PAWL_OK)
        daemon->failure = follow_members(daemon, &daemon->failure_diag);
    peers_tick(daemon->run.peers, now_us);
    say_changes(daemon);
    heap_rest(&daemon->heap, now_us, last_index != replica_status(daemon->run.replica).last_index);
}

static uint64_t turn(struct daemon *daemon)
{
    const uint64_t now_us = system_now_us();
    const struct running *run = &daemon->run;
    notify_turn(&daemon->notify, now_us);
    take_events(daemon, now_us);
    const enum pawl_error error = newcomer_tick(daemon->newcomer, now_us, &daemon->failure_diag);
    if (error != PAWL_OK)
        daemon->failure = error;
    links_tick(&daemon->links, now_us);
    rivals_tick(&daemon->rivals, run->peers, run->replica, now_us);
    if (run->replica != NULL) {
        newcomer_dismiss(daemon->newcomer);
        turn_of_replica(daemon, now_us);
    }
    if (run->replica != NULL && replica_status(run->replica).is_filled)
        begin_filled(daemon);
    if (now_us >= run->begin_us)
        daemon->failure = begin_to_run(daemon, &daemon->failure_diag);
    const uint64_t due_us[] = {notify_deadline_us(&daemon->notify),
                               newcomer_deadline_us(daemon->newcomer),
                               links_deadline_us(&daemon->links),
                               claim_calls_deadline_us(&daemon->rivals.calls),
                               wire_release(daemon->links.wire, now_us),
                               run->begin_us,
                               run->replica != NULL ? replica_deadline_us(run->replica)
                                                    : UINT64_MAX,
                               run->replica != NULL ? peers_deadline_us(run->peers) : UINT64_MAX};
    uint64_t deadline_us = UINT64_MAX;
    for (size_t i = 0; i < sizeof due_us / sizeof due_us[0]; i++)
        if (due_us[i] < deadline_us)
            deadline_us = due_us[i];
    return deadline_us;
}

static void answer_watchers(struct daemon *daemon)
{
    if (http_is_asked(daemon->http))
        http_report(daemon->http, health_report(&(struct health_source){
                                      .replica = daemon->run.replica,
                                      .connections = daemon->links.client_count,
                                      .connections_max = daemon->client_count_max,
                                      .uptime_us = system_now_us() - daemon->begun_us}));
}

/* True: this process was told to stop meanwhile. */
static bool sleep_until(const struct daemon *daemon, uint64_t deadline_us, int stop_fd)
{
    struct pollfd fds[] = {
        {.fd = stop_fd, .events = POLLIN},
        {.events = POLLIN},
        {.fd = daemon->run.runner != NULL ? runner_fd(daemon->run.runner) : -1, .events = POLLIN},
        {.fd = http_fd(daemon->http), .events = POLLIN}};
    if (daemon->next_turn_us > system_now_us())
        system_poll(fds, 1, daemon->next_turn_us);
    fds[1].fd = wire_fd(daemon->links.wire); /* reads what came meanwhile */
    system_poll(fds, sizeof fds / sizeof fds[0], deadline_us);
    return (fds[0].revents & POLLIN) != 0;
}

/* ---- beginning and end ---- */

static void written(void *user, const struct identity *identity)
{
    struct daemon *daemon = user;
    daemon->identity = identity_copy(identity, &daemon->arena);
}

static bool is_forming(const struct daemon *daemon)
{
    return daemon->forming != NULL && daemon->options.join[0] == '\0' &&
           id128_is_none(daemon->identity.cluster);
}

static enum pawl_error open_newcomer(struct daemon *daemon, struct pawl_diag *diag)
{
    struct newcomer_options options = {.wire = daemon->links.wire,
                                       .dir = &daemon->dir,
                                       .identity = &daemon->identity,
                                       .name = bytes_string(daemon->options.name),
                                       .peer_address = bytes_string(daemon->options.peer_address),
                                       .client_address =
                                           bytes_string(daemon->options.client_address),
                                       .join = bytes_string(daemon->options.join),
                                       .entropy = system_entropy,
                                       .tag = LINK_JOIN_DIAL,
                                       .client_tag = LINK_CLIENT_PORT,
                                       .written = written,
                                       .begin = begin,
                                       .user = daemon};
    if (is_forming(daemon)) {
        TRY(forming_start(daemon->forming, options.name, daemon->process, options.wire,
                          &daemon->dir, &daemon->arena, diag));
        options.forming = daemon->forming;
        options.join = daemon->forming->token;
    }
    return newcomer_new(&options, system_now_us(), &daemon->newcomer, diag);
}

static enum pawl_error open_links(struct daemon *daemon, struct pawl_diag *diag)
{
    const struct daemon_options *options = &daemon->options;
    const struct links_options links = {.dir = &daemon->dir,
                                        .peer_listen = options->peer_listen,
                                        .client_listen = options->client_listen,
                                        .client_address = options->client_address,
                                        .client_count_max = daemon->client_count_max};
    TRY(links_open(&daemon->links, &links, diag));
    if (options->http_address[0] != '\0')
        TRY(http_new(options->http_address, &daemon->http, diag));
    return open_newcomer(daemon, diag);
}

static enum pawl_error open_identity(struct daemon *daemon, struct pawl_diag *diag)
{
    enum pawl_error error = identity_read(&daemon->dir, &daemon->arena, &daemon->identity, diag);
    if (error != PAWL_E_NOT_FOUND)
        return error;
    TRY(storage_check_unused(&daemon->dir, daemon->options.data_path, diag));
    system_random(&daemon->identity.data, sizeof daemon->identity.data);
    daemon->identity.key = system_keys();
    return PAWL_OK;
}

static enum pawl_error open_all(struct daemon *daemon, struct pawl_diag *diag)
{
    system_random(&daemon->process, sizeof daemon->process);
    TRY(open_identity(daemon, diag));
    TRY(forming_load(daemon->options.formation, &daemon->identity, &daemon->arena, &daemon->forming,
                     diag));
    TRY(data_dir_stopped(&daemon->dir, &daemon->arena, &daemon->stopped, diag));
    TRY(open_links(daemon, diag));
    say(SAY_INFO, "listening", "name=%s peers=%s clients=%s clients_max=%zu", daemon->options.name,
        daemon->options.peer_listen, daemon->options.client_listen, daemon->client_count_max);
    if (daemon->stopped.size > 0)
        say(SAY_ERROR, "this node is still stopped; its data is preserved", "why=\"%.*s\"",
            (int)daemon->stopped.size, (const char *)daemon->stopped.data);
    if (!id128_is_none(daemon->identity.cluster))
        return begin_to_run(daemon, diag);
    notify_status(&daemon->notify, is_forming(daemon)
                                       ? "waiting for the other initial members"
                                       : "waiting for pawl cluster init or pawl cluster join");
    say(SAY_INFO, "this node has no cluster yet; run pawl node status for the next step", "data=%s",
        daemon->options.data_path);
    return PAWL_OK;
}

static enum pawl_error serve(struct daemon *daemon, int stop_fd, struct pawl_diag *diag)
{
    for (;;) {
        const uint64_t deadline_us = turn(daemon);
        if (daemon->failure != PAWL_OK) {
            *diag = daemon->failure_diag;
            return daemon->failure;
        }
        answer_watchers(daemon);
        const bool is_over = stopping_is_over(&daemon->stopping, daemon->run.replica);
        wire_flush(daemon->links.wire);
        if (is_over || (sleep_until(daemon, deadline_us, stop_fd) &&
                        !stopping_begin(&daemon->stopping, stop_fd, &daemon->notify)))
            return PAWL_OK;
    }
}

/* Sockets first, so that nothing more arrives. */
static void close_all(struct daemon *daemon)
{
    struct running *run = &daemon->run;
    http_free(daemon->http);
    links_close(&daemon->links);
    running_close(run);
    peers_free(run->peers);
    newcomer_free(daemon->newcomer);
    forming_done(daemon->forming);
    arena_done(&daemon->arena);
    free(daemon->inputs.input);
    notify_end(&daemon->notify);
    data_dir_close(&daemon->dir);
}

enum pawl_error daemon_run(const struct daemon_options *options, int stop_fd,
                           struct pawl_diag *diag)
{
    const size_t descriptor_count = descriptors_raise();
    struct daemon daemon = {.options = *options,
                            .run.begin_us = UINT64_MAX,
                            .stopping.handover_us = timing_handover_us(&options->timing),
                            .begun_us = system_now_us(),
                            .client_count_max = descriptors_clients_max(descriptor_count),
                            .log_bytes_max = descriptors_log_bytes_max(descriptor_count)};
    links_default_listen(&daemon.options);
    heap_tune();
    notify_begin(&daemon.notify);
    TRY(system_begin(diag));
    TRY(data_dir_open(options->data_path, &daemon.dir, diag));
    enum pawl_error error = open_all(&daemon, diag);
    if (error == PAWL_OK) {
        notify_say(&daemon.notify,
                   "READY=1"); /* a node may have to wait for others, or for a person */
        error = serve(&daemon, stop_fd, diag);
    }
    say(SAY_INFO, "stopping", "name=%s", options->name);
    close_all(&daemon);
    return error;
}
