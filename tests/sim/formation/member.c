#include <assert.h>

#include "node/replica/io/log_queue.h"
#include "proto/base/array.h"
#include "tests/sim/formation/world.h"
#include "tests/sim/must.h"

static uint64_t now_us(const struct member *member)
{
    return member->world->events.now_us;
}

static const struct formation_member *self_of(const struct member *member)
{
    return &member->world->changed.formation.members[member->index];
}

/* The network */

static uint64_t delay_us(struct world *world)
{
    const bool is_slow =
        world->events.now_us < world->faults_until_us && random_chance(&world->random, 20000);
    return random_below(&world->random, is_slow ? 3000000 : 10000);
}

static void deliver(struct member *to, enum message_kind kind, uint64_t source, uint8_t type,
                    struct bytes body)
{
    if (!to->is_up)
        return;
    const bool has_room = ARRAY_RESERVE(&to->inbox, &to->inbox_capacity, to->inbox_count + 1);
    assert(has_room);
    to->inbox[to->inbox_count++] = (struct message){.kind = kind,
                                                    .due_us = now_us(to) + delay_us(to->world),
                                                    .source = source,
                                                    .frame = packet_new(type, body)};
}

static bool are_connected(const struct member *a, const struct member *b)
{
    return now_us(a) >= a->isolated_until_us && now_us(a) >= b->isolated_until_us;
}

static struct member *asker_of(struct world *world, uint64_t connection)
{
    return &world->members[connection % WORLD_MEMBERS_MAX];
}

/* The ports of a replica */

static void peer_send(void *self, uint64_t node, uint8_t type, const struct bytes *parts,
                      size_t part_count)
{
    struct member *from = self;
    struct buffer body = {0};
    for (size_t i = 0; i < part_count; i++)
        buffer_append(&body, parts[i].data, parts[i].size);
    for (size_t i = 0; i < from->world->member_count; i++) {
        struct member *to = &from->world->members[i];
        if (to->replica != NULL && id128_equal(to->volume.cluster, from->volume.cluster) &&
            to->volume.node == node && to->name_leads_to == i && are_connected(from, to))
            deliver(to, MESSAGE_PEER, from->volume.node, type, buffer_bytes(&body));
    }
    buffer_done(&body);
}

static bool client_send(void *self, uint64_t connection, uint8_t type, struct bytes body)
{
    struct member *from = self, *to = asker_of(from->world, connection);
    if (are_connected(from, to))
        deliver(to, MESSAGE_JOINED, connection, type, body);
    return true;
}

static void client_close(void *self, uint64_t connection)
{
    struct member *from = self;
    deliver(asker_of(from->world, connection), MESSAGE_CLOSED, connection, 0, bytes_of(NULL, 0));
}

static void fill(void *self, void *out, size_t size)
{
    random_fill(self, out, size);
}

static void submit(void *self, struct job *job_take)
{
    struct member *member = self;
    if (member->jobs.first == NULL)
        member->jobs_due_us = now_us(member) + random_below(&member->world->random, 20000);
    job_list_put(&member->jobs, job_take);
}

/* A member with a cluster */

static void open_replica(struct member *member)
{
    struct world *world = member->world;
    struct volume *volume = &member->volume;
    const struct formation_member *self = self_of(member);
    const struct rows_port rows = rows_map_port(volume->rows);
    const struct wal_options log = {.disk = sim_disk_port(volume->log),
                                    .cluster = volume->cluster,
                                    .node = volume->node,
                                    .salt = random_u64(&world->random),
                                    .segment_bytes = 64 << 10,
                                    .spare_segments = 1,
                                    .has_begun = volume->has_begun};
    struct replica_options options = {.cluster = volume->cluster,
                                      .node = volume->node,
                                      .name = self->name,
                                      .level = RELEASE_LEVEL,
                                      .clock = host_clock_port(&world->clock),
                                      .entropy = {&world->random, fill},
                                      .links = {member, peer_send, client_send, client_close, NULL},
                                      .jobs = {member, submit}};
    if (!member->has_only_token) {
        options.first_credentials = member->file->credentials;
        options.formation = world->is_growing ? &member->file->formation : NULL;
    }
    if (volume->node == 1) {
        options.members[0] = (struct msg_member){.node = 1,
                                                 .name = self->name,
                                                 .peer_address = self->client_address,
                                                 .client_address = self->client_address,
                                                 .data = volume->data};
        options.member_count = 1;
        options.voters_wanted = (uint32_t)world->initial.formation.member_count;
    }
    struct wal_recovery recovery;
    struct replica_restored restored;
    struct pawl_diag diag = {.text = ""};
    if (wal_open(&log, &member->arena, &recovery, &member->wal, &diag) != PAWL_OK ||
        replica_restore(member->wal, &recovery, &rows, &member->arena, &restored, &diag) !=
            PAWL_OK ||
        replica_new(&options, &restored, &member->replica) != PAWL_OK)
        world_fail(world, "P13: n%zu does not start: %s", member->index + 1, diag.text);
    volume->has_begun = true;
}

static void run_jobs(struct member *member)
{
    const struct rows_port rows = rows_map_port(member->volume.rows);
    struct log_queue queue = {0};
    for (struct job *job; (job = job_list_take(&member->jobs)) != NULL;) {
        if (job->kind == JOB_LOG_APPEND || job->kind == JOB_LOG_READ || job->kind == JOB_LOG_CUT) {
            log_queue_put(&queue, job);
            continue;
        }
        if (job->kind == JOB_FLUSH) {
            job->flush.free_bytes = 1 << 30;
            (void)job_run_flush(&rows, job);
        } else if (job->kind == JOB_SCRUB) {
            (void)job_run_scrub(&rows, job);
        } else if (job->kind != JOB_STAGE && job->kind != JOB_BOUNDS) {
            /* The log is too short to need a snapshot, and no node is rolled back. */
            job_run_read(&rows, member->world->engine, job);
        }
        job_list_put(&member->finished_jobs, job);
    }
    while (!log_queue_is_empty(&queue)) {
        const enum pawl_error error = log_queue_run(&queue, member->wal, &member->finished_jobs);
        assert(error == PAWL_OK);
    }
}

static void turn(struct member *member, const struct replica_input *inputs, size_t count)
{
    replica_turn(member->replica, inputs, count);
    check_log(member);
}

static void receive_with_cluster(struct member *member, const struct message *message)
{
    const struct list *credentials = &member->world->initial.credentials;
    const struct msg_credential *all = credentials->elements;
    const struct replica_input inputs[] = {
        {.kind = REPLICA_CLIENT_MET,
         .source = message->source,
         .body = all[credentials->count - 1].key},
        {.kind = message->kind == MESSAGE_PEER ? REPLICA_PEER_FRAME : REPLICA_CLIENT_FRAME,
         .source = message->source,
         .type = message->frame->type,
         .body = packet_body(message->frame)}};
    if (message->kind == MESSAGE_PEER)
        turn(member, &inputs[1], 1);
    else if (message->kind == MESSAGE_JOIN)
        turn(member, inputs, 2);
}

void member_request_change(struct member *member, const struct msg_members *change)
{
    struct world *world = member->world;
    const uint64_t connection = ++world->connection_count * WORLD_MEMBERS_MAX + member->index;
    const struct msg_hello hello = {.version_min = PROTOCOL_VERSION,
                                    .version_max = PROTOCOL_VERSION,
                                    .session = random_id(&world->random)};
    struct buffer greeting = {0}, attachment = {0}, body = {0}, frame = {0};
    const struct msg_attach attach = {
        .term = replica_status(member->replica).term, .attachment = 1, .session = hello.session};
    codec_encode(&schema_hello, &hello, &greeting);
    codec_encode(&schema_attach, &attach, &attachment);
    codec_encode(&schema_members, change, &body);
    const struct msg_request request = {.correlation = 1,
                                        .attachment = 1,
                                        .term = replica_status(member->replica).term,
                                        .request = random_id(&world->random),
                                        .kind = REQUEST_MEMBERS,
                                        .body = buffer_bytes(&body)};
    codec_encode(&schema_request, &request, &frame);
    const struct replica_input inputs[] = {{.kind = REPLICA_CLIENT_MET, .source = connection},
                                           {.kind = REPLICA_CLIENT_FRAME,
                                            .source = connection,
                                            .type = FRAME_HELLO,
                                            .body = buffer_bytes(&greeting)},
                                           {.kind = REPLICA_CLIENT_FRAME,
                                            .source = connection,
                                            .type = FRAME_ATTACH,
                                            .body = buffer_bytes(&attachment)},
                                           {.kind = REPLICA_CLIENT_FRAME,
                                            .source = connection,
                                            .type = FRAME_REQUEST,
                                            .body = buffer_bytes(&frame)}};
    turn(member, inputs, sizeof inputs / sizeof inputs[0]);
    buffer_done(&greeting);
    buffer_done(&attachment);
    buffer_done(&body);
    buffer_done(&frame);
}

/* Finished jobs are reported one step later, so that a crash can come in between. */
static void step_with_cluster(struct member *member)
{
    for (struct job *job; (job = job_list_take(&member->finished_jobs)) != NULL;)
        turn(member, &(struct replica_input){.kind = REPLICA_JOB_DONE, .job = job}, 1);
    if (replica_deadline_us(member->replica) <= now_us(member))
        turn(member, NULL, 0);
    if (member->jobs_due_us <= now_us(member))
        run_jobs(member);
}

/* A member without a cluster */

static void become(struct member *member, struct id128 cluster, uint64_t node)
{
    world_trace(member->world, "n%zu: is node %llu of cluster %02x", member->index + 1,
                (unsigned long long)node, cluster.byte[0]);
    member->volume.cluster = cluster;
    member->volume.node = node;
    member->connection = 0;
    open_replica(member);
    world_hasten_fault(member->world);
}

static void abandon_request(struct member *member)
{
    member->connection = 0;
    (void)joining_unanswered(&member->joining, BYTES_LITERAL("no answer"), now_us(member));
}

static void unanswered(struct member *member)
{
    founding_record(&member->founding, joining_asked(&member->joining), NULL);
    abandon_request(member);
}

static void ask(struct member *member, struct bytes address)
{
    struct world *world = member->world;
    const struct formation_member *self = self_of(member);
    const struct founding all = {.formation = &world->changed.formation};
    const size_t to = world->members[founding_member_at(&all, address)].name_leads_to;
    const struct msg_join join = {.name = self->name,
                                  .peer_address = self->client_address,
                                  .client_address = self->client_address,
                                  .data = member->volume.data,
                                  .level = RELEASE_LEVEL,
                                  .key = id128_bytes(&member->volume.data)};
    struct buffer body = {0};
    member->connection = ++world->connection_count * WORLD_MEMBERS_MAX + member->index;
    codec_encode(&schema_join, &join, &body);
    if (to == NOWHERE || !world->members[to].is_up)
        client_close(member, member->connection);
    else if (are_connected(member, &world->members[to]))
        deliver(&world->members[to], MESSAGE_JOIN, member->connection, FRAME_PEER_JOIN,
                buffer_bytes(&body));
    buffer_done(&body);
}

static void answer(struct member *member, uint64_t connection)
{
    const struct bytes asker = self_of(asker_of(member->world, connection))->name;
    const struct msg_joined joined =
        founding_answer(&member->founding, asker, member->volume.is_claimed);
    struct buffer body = {0};
    codec_encode(&schema_joined, &joined, &body);
    (void)client_send(member, connection, FRAME_PEER_JOINED, buffer_bytes(&body));
    buffer_done(&body);
    if (!id128_is_none(joined.process) && member->connection != 0)
        abandon_request(member);
}

static void answered(struct member *member, struct bytes body)
{
    struct arena arena = {0};
    struct msg_joined joined;
    const enum pawl_error error = codec_decode(&schema_joined, body, &arena, &joined, NULL);
    assert(error == PAWL_OK);
    member->connection = 0;
    if (joining_answered(&member->joining, &joined, now_us(member)) == JOINING_IS_IN) {
        check_admission(member, joined.cluster);
        member->world->result->replacement_count += member->world->cluster.was_complete;
        become(member, joined.cluster, joined.node);
    } else {
        founding_record(&member->founding, joining_asked(&member->joining), &joined);
    }
    arena_done(&arena);
}

static void receive_without_cluster(struct member *member, const struct message *message)
{
    if (message->kind == MESSAGE_JOIN)
        answer(member, message->source);
    else if (message->kind == MESSAGE_JOINED && message->source == member->connection)
        answered(member, packet_body(message->frame));
    else if (message->kind == MESSAGE_CLOSED && message->source == member->connection)
        unanswered(member);
}

static void step_without_cluster(struct member *member)
{
    if (now_us(member) >= member->listen_until_us &&
        founding_is_allowed(&member->founding, member->volume.is_claimed)) {
        const struct id128 cluster = random_id(&member->world->random);
        check_founding(member, cluster);
        become(member, cluster, 1);
        return;
    }
    if (member->file->formation.member_count == 1 ||
        now_us(member) < joining_deadline_us(&member->joining))
        return;
    if (member->connection != 0)
        unanswered(member);
    const struct bytes address = joining_next(&member->joining, now_us(member));
    if (address.size > 0)
        ask(member, address);
}

/* Processes and disks */

static void start(struct member *member)
{
    struct world *world = member->world;
    struct buffer addresses = {0};
    world_trace(world, "n%zu: starts", member->index + 1);
    member->is_up = true;
    if (world->is_growing)
        member->listen_until_us = now_us(member) + (uint64_t)FOUNDING_LISTEN_MS * 1000;
    member->founding = (struct founding){.formation = &member->file->formation,
                                         .self = member->index,
                                         .process = random_id(&world->random)};
    founding_addresses(&member->founding, &addresses);
    const enum pawl_error error =
        joining_begin(&member->joining, buffer_bytes(&addresses), true, now_us(member), NULL);
    assert(error == PAWL_OK || member->file->formation.member_count == 1);
    buffer_done(&addresses);
    if (!id128_is_none(member->volume.cluster))
        open_replica(member);
}

void member_step(struct member *member)
{
    if (now_us(member) < member->down_until_us || now_us(member) < member->paused_until_us)
        return;
    if (!member->is_up)
        start(member);
    for (size_t i = 0; i < member->inbox_count;) {
        const struct message message = member->inbox[i];
        if (message.due_us > now_us(member)) {
            i++;
            continue;
        }
        memmove(&member->inbox[i], &member->inbox[i + 1],
                (--member->inbox_count - i) * sizeof message);
        events_stir(&member->world->events, now_us(member) ^ message.frame->size);
        if (member->replica != NULL)
            receive_with_cluster(member, &message);
        else
            receive_without_cluster(member, &message);
        free(message.frame);
    }
    if (member->replica != NULL)
        step_with_cluster(member);
    else
        step_without_cluster(member);
}

void member_kill(struct member *member, uint64_t down_us)
{
    job_list_join(&member->finished_jobs, &member->jobs);
    for (struct job *job; (job = job_list_take(&member->finished_jobs)) != NULL;)
        replica_abandon(member->replica, job);
    if (member->replica != NULL)
        replica_free(member->replica);
    if (member->wal != NULL)
        wal_close(member->wal);
    while (member->inbox_count > 0)
        free(member->inbox[--member->inbox_count].frame);
    arena_done(&member->arena);
    member->arena = (struct arena){0};
    member->replica = NULL;
    member->wal = NULL;
    member->is_up = false;
    member->connection = member->checked_index = member->paused_until_us = 0;
    member->down_until_us = now_us(member) + down_us;
}

void member_cut_power(struct member *member, uint64_t down_us)
{
    member_kill(member, down_us);
    sim_disk_crash(member->volume.log);
}

static struct volume volume_new(struct random *random)
{
    struct volume volume = {.data = random_id(random)};
    volume.log = sim_disk_new(random_u64(random));
    volume.rows = rows_map_new(&(struct rows_map_options){.partition_count = 1});
    assert(volume.log != NULL && volume.rows != NULL);
    return volume;
}

void member_wipe(struct member *member, uint64_t down_us)
{
    member_kill(member, down_us);
    sim_disk_free(member->volume.log);
    rows_map_free(member->volume.rows);
    member->volume = volume_new(&member->world->random);
    member->world->cluster.wiped |= 1u << member->index;
}

void member_init(struct world *world, size_t index)
{
    world->members[index] = (struct member){.world = world,
                                            .index = index,
                                            .volume = volume_new(&world->random),
                                            .name_leads_to = index,
                                            .file = &world->initial};
}

void member_done(struct member *member)
{
    member_kill(member, 0);
    sim_disk_free(member->volume.log);
    rows_map_free(member->volume.rows);
    free(member->inbox);
}
