#include "tests/node/replica/single.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "node/replica/io/guarded_jobs.h"
#include "node/replica/membership/configuration.h"
#include "proto/large/protocol.h"
#include "raft/raft.h"

static struct id128 id_of(uint8_t number)
{
    struct id128 id = {0};
    id.byte[15] = number;
    return id;
}

/* ---- ports ---- */

static uint64_t monotonic_us(void *self)
{
    struct single *single = self;
    single->now_us += single->look_us;
    single->wall_us += single->look_us;
    return single->now_us;
}

static uint64_t wall_us(void *self)
{
    const struct single *single = self;
    return single->wall_us;
}

static void fill(void *self, void *out, size_t size)
{
    struct single *single = self;
    uint8_t *bytes = out;
    for (size_t i = 0; i < size; i++) {
        single->random = single->random * 6364136223846793005u + 1442695040888963407u;
        bytes[i] = (uint8_t)(single->random >> 33);
    }
}

/* A follower that holds what its leader sends, and votes for it. */
static struct msg_raft answer_to(const struct single *single, const struct msg_raft *message)
{
    const bool is_append = message->kind == RAFT_MSG_APPEND;
    return (struct msg_raft){
        .from = message->to,
        .to = message->from,
        .kind = is_append                            ? RAFT_MSG_APPEND_REPLY
                : message->kind == RAFT_MSG_PRE_VOTE ? RAFT_MSG_PRE_VOTE_REPLY
                                                     : RAFT_MSG_VOTE_REPLY,
        .term = message->term,
        .round = message->round,
        .match_index = is_append ? message->previous_index + message->entries.count : 0,
        .hint_index = is_append ? message->previous_index + message->entries.count : 0,
        .wall_us = message->wall_us,
        .free_bytes = UINT64_MAX,
        .level = single->followers_level,
        .level_max = single->followers_level_max,
        .is_withheld = is_append && message->to == single->emptied,
    };
}

static void peer_send(void *self, uint64_t node, uint8_t type, const struct bytes *parts,
                      size_t part_count)
{
    struct single *single = self;
    struct buffer body = {0};
    struct arena arena = {0};
    struct msg_raft message;
    (void)node;
    if (type == FRAME_PEER_CRASHES) {
        single->crash_bytes_sent = parts[0].size;
        return;
    }
    if (type == FRAME_PEER_SUMS || type == FRAME_PEER_PIECE || type == FRAME_PEER_SURVEY)
        return; /* they have none of their own, take no pages, and say nothing of themselves */
    assert(type == FRAME_PEER_RAFT);
    for (size_t i = 0; i < part_count; i++)
        buffer_append(&body, parts[i].data, parts[i].size);
    enum pawl_error error = raft_message_decode(buffer_bytes(&body), &arena, &message);
    assert(error == PAWL_OK);
    struct msg_raft answer = answer_to(single, &message);
    answer.is_unfit = single->are_followers_unfit;
    if (message.to == single->slow)
        answer.match_index = 0;
    if (!single->are_followers_silent)
        buffer_append(&single->answers_of_followers, &answer, sizeof answer);
    arena_done(&arena);
    buffer_done(&body);
}

static bool client_send(void *self, uint64_t connection, uint8_t type, struct bytes body)
{
    struct single *single = self;
    struct arena arena = {0};
    struct msg_response response;
    struct msg_joined joined;
    struct msg_handouts handouts;
    if (type == FRAME_HANDOUTS &&
        codec_decode(&schema_handouts, body, &arena, &handouts, NULL) == PAWL_OK) {
        single->handouts.connection = connection;
        single->handouts.attachment = handouts.attachment;
        single->handouts.clock_ms = handouts.clock_ms;
        single->handouts.monotonic_ms = handouts.monotonic_ms;
        const struct msg_handout *handout = handouts.handouts.elements;
        single->handouts.run = handout[handouts.handouts.count - 1].run;
        single->handouts.step = handout[handouts.handouts.count - 1].step;
        single->handouts.append_count = single->append_count;
        for (size_t i = 0; i < handouts.handouts.count; i++, single->handouts.count++) {
            single->handouts.attempt = handout[i].attempt;
            if (single->handouts.count < SINGLE_HANDOUTS_MAX)
                single->handouts.fences[single->handouts.count] = handout[i].fence;
        }
    }
    single->heartbeat_count += type == FRAME_HEARTBEAT;
    single->sent.connection = connection;
    single->sent.type = type;
    single->sent.size = body.size;
    memcpy(single->sent.body, body.data,
           body.size < sizeof single->sent.body ? body.size : sizeof single->sent.body);
    struct list withdrawn = {NULL, 0};
    struct msg_attached attached;
    struct msg_withdrawn told;
    if (type == FRAME_ATTACHED &&
        codec_decode(&schema_attached, body, &arena, &attached, NULL) == PAWL_OK) {
        single->attached = pawl_error_from_wire(attached.error);
        withdrawn = attached.withdrawn;
    } else if (type == FRAME_WITHDRAWN &&
               codec_decode(&schema_withdrawn, body, &arena, &told, NULL) == PAWL_OK)
        withdrawn = told.fences;
    if (type == FRAME_PEER_JOINED &&
        codec_decode(&schema_joined, body, &arena, &joined, NULL) == PAWL_OK) {
        single->joined.error = pawl_error_from_wire(joined.error);
        single->joined.node = joined.node;
    }
    const struct msg_fence *fences = withdrawn.elements;
    for (size_t i = 0; i < withdrawn.count && single->withdrawn_count < SINGLE_HANDOUTS_MAX; i++)
        single->withdrawn[single->withdrawn_count++] = fences[i];
    if (type == FRAME_RESPONSE &&
        codec_decode(&schema_response, body, &arena, &response, NULL) == PAWL_OK) {
        assert(response.correlation < SINGLE_ANSWERS_MAX);
        struct single_answer *answer = &single->answers[response.correlation];
        answer->is_here = true;
        answer->error = pawl_error_from_wire(response.error);
        answer->count++;
        if (response.detail.size > 0)
            snprintf(single->detail, sizeof single->detail, "%.*s", (int)response.detail.size,
                     (const char *)response.detail.data);
        answer->at_us = single->now_us;
        single->value_size =
            response.answer.size <= sizeof single->value ? response.answer.size : 0;
        if (single->value_size > 0)
            memcpy(single->value, response.answer.data, single->value_size);
    }
    arena_done(&arena);
    return true;
}

static void client_close(void *self, uint64_t connection)
{
    ((struct single *)self)->closed = connection;
}

static uint64_t client_dial(void *self, struct bytes address)
{
    struct single *single = self;
    (void)address;
    single->dialled = single->dialled == 0 ? 1000 : single->dialled + 1;
    return single->dialled;
}

static void submit(void *self, struct job *job_take)
{
    struct single *single = self;
    if (single->jobs == NULL)
        single->jobs_last_next = &single->jobs;
    job_take->next = NULL;
    *single->jobs_last_next = job_take;
    single->jobs_last_next = &job_take->next;
}

/* ---- work ---- */

static void run(struct single *single, struct job *job)
{
    const struct rows_port rows = rows_map_port(single->rows);
    switch (job->kind) {
    case JOB_LOG_APPEND:
        single->append_count++;
        return;
    case JOB_LOG_READ:
    case JOB_LOG_CUT:
        return; /* its log is perfect */
    case JOB_FLUSH:
        job->flush.free_bytes = single->free_bytes;
        job->flush.size = single->store_size;
        (void)job_run_flush(&rows, job);
        return;
    case JOB_SCRUB:
        single->compaction_count += job->scrub.is_first && job->scrub.is_compacting;
        (void)job_run_scrub(&rows, job);
        return;
    case JOB_STAGE: /* nothing was staged */
    case JOB_BOUNDS:
        return;
    case JOB_LOAD:
    case JOB_QUERY:
    case JOB_PAGE:
    case JOB_ENDED:
    case JOB_BACKLOG:
    case JOB_KEYS:
    case JOB_BATCHES:
        job_run_read(&rows, single->engine, job);
        return;
    case JOB_COMPUTE:
        job_run_compute(job);
        return;
    }
}

static void turn(struct single *single, const struct replica_input *inputs, size_t count)
{
    single->now_us += 1000;
    single->wall_us += 1000;
    replica_turn(single->replica, inputs, count);
    /* The full check reads every row, so it runs less often as the rows grow in number. */
    enum { ROWS_PER_TURN = 500 };
    const size_t period = 1 + replica_status(single->replica).memory.row_count / ROWS_PER_TURN;
    if (++single->turn_count % period == 0)
        replica_check(single->replica);
    else
        replica_check_turn(single->replica);
}

/* What followers have said is taken in a turn of its own; false: they have said nothing. */
static bool hear_followers(struct single *single)
{
    struct buffer said = single->answers_of_followers;
    const size_t count = said.size / sizeof(struct msg_raft);
    single->answers_of_followers = (struct buffer){0};
    for (size_t i = 0; i < count; i++) {
        struct msg_raft message;
        struct buffer fields = {0};
        struct arena arena = {0};
        struct bytes *parts;
        size_t part_count;
        memcpy(&message, said.data + i * sizeof message, sizeof message);
        enum pawl_error error = raft_message_encode(&message, &arena, &fields, &parts, &part_count);
        assert(error == PAWL_OK && part_count == 1);
        const struct replica_input input = {.kind = REPLICA_PEER_FRAME,
                                            .source = message.from,
                                            .type = FRAME_PEER_RAFT,
                                            .body = parts[0]};
        turn(single, &input, 1);
        arena_done(&arena);
        buffer_done(&fields);
    }
    buffer_done(&said);
    return count > 0;
}

static bool holds(const struct single *single, const struct job *job)
{
    const bool is_scan = job->kind == JOB_QUERY || job->kind == JOB_ENDED ||
                         job->kind == JOB_BATCHES || job->kind == JOB_BACKLOG;
    return (is_scan && single->holds_query_thread) ||
           (job->kind == JOB_LOAD && single->holds_loads) ||
           (job->kind == JOB_LOG_APPEND && single->holds_appends) ||
           (job->kind == JOB_FLUSH && single->holds_flushes) ||
           (job->kind == JOB_COMPUTE && single->holds_computations) ||
           (job->kind == JOB_QUERY && single->holds_queries);
}

/* Do one job; false: none is left but those that are held. */
static bool work(struct single *single)
{
    for (struct job **at = &single->jobs; *at != NULL; at = &(*at)->next) {
        struct job *job = *at;
        if (holds(single, job))
            continue;
        *at = job->next;
        if (single->jobs_last_next == &job->next)
            single->jobs_last_next = at;
        run(single, job);
        const struct replica_input input = {.kind = REPLICA_JOB_DONE, .job = job};
        turn(single, &input, 1);
        return true;
    }
    return false;
}

void single_settle(struct single *single)
{
    enum { TURNS_MAX = 10000 };
    for (int i = 0; i < TURNS_MAX; i++) {
        if (work(single) || hear_followers(single))
            continue;
        const struct replica_status status = replica_status(single->replica);
        if (status.flushed_index == status.last_index && status.is_active)
            return;
        if (status.quarantined.size > 0)
            return;
        if ((single->holds_loads || single->holds_appends || single->holds_flushes) &&
            status.is_active)
            return;
        turn(single, NULL, 0);
    }
    assert(false && "it does not come to rest");
}

void single_run(struct single *single, unsigned turns_max)
{
    turn(single, NULL, 0);
    while (--turns_max > 0 && (work(single) || hear_followers(single)))
        continue;
}

void single_sleep(struct single *single, uint64_t us)
{
    single->now_us += us;
    single->wall_us += us;
    turn(single, NULL, 0);
    single_settle(single);
}

/* ---- life ---- */

static void boot(struct single *single, const struct replica_restored *restored,
                 size_t member_count)
{
    struct replica_options options = {
        .node = 1,
        .name = BYTES_LITERAL("n1"),
        .level = RELEASE_LEVEL,
        .member_count = member_count,
        .clock = {single, monotonic_us, wall_us},
        .entropy = {single, fill},
        .links = {.self = single,
                  .peer_send = peer_send,
                  .client_send = client_send,
                  .client_close = client_close,
                  .client_dial = client_dial},
        .jobs = {single, submit},
        .clean_bytes_max = single->clean_bytes_max,
        .session_lease_ms = single->lease_ms,
    };
    for (size_t i = 0; i < member_count; i++)
        options.members[i] = (struct msg_member){.node = i + 1, .name = BYTES_LITERAL("n")};
    enum pawl_error error = replica_new(&options, restored, &single->replica);
    assert(error == PAWL_OK);
    single_settle(single);
}

static void begin_with(struct single *single, size_t member_count)
{
    const struct replica_restored restored = {.is_vote_withheld = false};
    *single = (struct single){.now_us = 1000000,
                              .wall_us = 1700000000000000,
                              .free_bytes = (uint64_t)1 << 40,
                              .random = 1,
                              .followers_level = OLDEST_LEVEL,
                              .rows = rows_map_new(&(struct rows_map_options){1, {{0}}}),
                              .engine = engine_new()};
    assert(single->rows != NULL && single->engine != NULL);
    boot(single, &restored, member_count);
}

void single_begin(struct single *single)
{
    begin_with(single, 1);
}

void single_begin_with_followers(struct single *single)
{
    begin_with(single, 3);
}

static void stop(struct single *single)
{
    while (single->jobs != NULL) {
        struct job *job = single->jobs;
        single->jobs = job->next;
        replica_abandon(single->replica, job);
    }
    replica_free(single->replica);
    memset(single->answers, 0, sizeof single->answers);
}

void single_end(struct single *single)
{
    stop(single);
    rows_map_free(single->rows);
    buffer_done(&single->answers_of_followers);
    engine_free(single->engine);
}

static void stop_and_boot(struct single *single)
{
    const struct rows_port rows = rows_map_port(single->rows);
    struct rows_snapshot *snapshot;
    stop(single);
    enum pawl_error error = rows.snapshot_open(rows.self, 0, &snapshot);
    assert(error == PAWL_OK);
    const struct rows_mark mark = rows.snapshot_mark(rows.self, snapshot);
    const struct bytes all = {NULL, 0};
    struct row credentials[64];
    size_t credential_count;
    error = rows.scan(rows.self, snapshot, TABLE_CREDENTIAL, all, all, false, 64, credentials,
                      &credential_count);
    assert(error == PAWL_OK && credential_count < 64);
    struct bytes configuration = {NULL, 0};
    if (single->keeps_configuration)
        error = rows.get(rows.self, snapshot, TABLE_META, configuration_key, &configuration);
    assert(error == PAWL_OK);
    const struct replica_restored restored = {.configuration = configuration,
                                              .credentials = credentials,
                                              .credential_count = credential_count,
                                              .log = {.term = mark.term,
                                                      .base_index = mark.index,
                                                      .base_term = mark.term,
                                                      .last_index = mark.index},
                                              .mark = mark};
    boot(single, &restored, 1);
    rows.snapshot_close(rows.self, snapshot);
}

void single_restart(struct single *single)
{
    single_settle(single);
    stop_and_boot(single);
}

void single_kill(struct single *single)
{
    single->holds_loads = single->holds_appends = single->holds_flushes = false;
    single->holds_query_thread = false;
    stop_and_boot(single);
}

/* ---- clients ---- */

void single_frame(struct single *single, uint64_t connection, uint8_t type,
                  const struct schema *schema, const void *message)
{
    struct buffer body = {0};
    codec_encode(schema, message, &body);
    assert(!body.is_failed);
    const struct replica_input input = {.kind = REPLICA_CLIENT_FRAME,
                                        .source = connection,
                                        .type = type,
                                        .body = buffer_bytes(&body)};
    turn(single, &input, 1);
    buffer_done(&body);
}

void single_close(struct single *single, uint64_t connection)
{
    const struct replica_input input = {.kind = REPLICA_CLIENT_CLOSED, .source = connection};
    turn(single, &input, 1);
}

void single_meet(struct single *single, uint64_t connection, struct bytes key)
{
    turn(single,
         &(struct replica_input){.kind = REPLICA_CLIENT_MET, .source = connection, .body = key}, 1);
}

static void attach_with(struct single *single, uint64_t connection, uint8_t session,
                        uint64_t attachment, struct list types, uint32_t credit, struct list held)
{
    const struct msg_hello hello = {.version_min = PROTOCOL_VERSION,
                                    .version_max = PROTOCOL_VERSION_HANDLES,
                                    .session = id_of(session)};
    const struct msg_attach attach = {.term = replica_status(single->replica).term,
                                      .attachment = attachment,
                                      .session = id_of(session),
                                      .types = types,
                                      .credit = credit,
                                      .can_confirm = single->workers_confirm,
                                      .held = held};
    single_meet(single, connection, (struct bytes){NULL, 0}); /* if nobody was met before */
    single_frame(single, connection, FRAME_HELLO, &schema_hello, &hello);
    single_frame(single, connection, FRAME_ATTACH, &schema_attach, &attach);
    single_settle(single);
}

void single_attach(struct single *single, uint64_t connection, uint8_t session, uint64_t attachment)
{
    const struct list none = {NULL, 0};
    attach_with(single, connection, session, attachment, none, 0, none);
}

void single_attach_holder(struct single *single, uint64_t connection, uint8_t session,
                          uint64_t attachment, const char *type, uint32_t credit,
                          const struct msg_fence *held, size_t held_count)
{
    struct bytes types = bytes_string(type);
    struct msg_fence fences[SINGLE_HANDOUTS_MAX];
    assert(held_count <= SINGLE_HANDOUTS_MAX);
    for (size_t i = 0; i < held_count; i++)
        fences[i] = held[i];
    attach_with(single, connection, session, attachment, (struct list){&types, 1}, credit,
                (struct list){fences, held_count});
}

void single_attach_worker(struct single *single, uint64_t connection, uint8_t session,
                          uint64_t attachment, const char *type)
{
    single_attach_holder(single, connection, session, attachment, type, 1, NULL, 0);
}

void single_request(struct single *single, uint64_t connection, uint64_t attachment,
                    uint64_t correlation, uint8_t request, enum request_kind kind,
                    const struct schema *schema, const void *body)
{
    struct buffer encoded = {0};
    if (schema != NULL)
        codec_encode(schema, body, &encoded);
    assert(!encoded.is_failed);
    const struct msg_request message = {.correlation = correlation,
                                        .term = replica_status(single->replica).term,
                                        .attachment = attachment,
                                        .request = id_of(request),
                                        .kind = (uint8_t)kind,
                                        .wait_ms = single->wait_ms,
                                        .body = buffer_bytes(&encoded)};
    single_frame(single, connection, FRAME_REQUEST, &schema_request, &message);
    buffer_done(&encoded);
    single_settle(single);
}

void single_deploy(struct single *single, uint8_t number, const char *text)
{
    enum { SESSION = 99, CORRELATION = SINGLE_ANSWERS_MAX - 1 };
    const uint64_t connection = 1000 + number;
    const struct msg_deploy deploy = {.source = bytes_string(text)};
    single_attach(single, connection, SESSION, number);
    single_request(single, connection, number, CORRELATION, (uint8_t)(200 + number), REQUEST_DEPLOY,
                   &schema_deploy, &deploy);
    assert(single->answers[CORRELATION].is_here && single->answers[CORRELATION].error == PAWL_OK);
}

size_t single_held(const struct single *single, enum job_kind kind)
{
    size_t count = 0;
    for (const struct job *job = single->jobs; job != NULL; job = job->next)
        count += job->kind == kind;
    return count;
}

struct job *single_read_held(struct single *single)
{
    struct job **at = &single->jobs;
    while (*at != NULL && (*at)->kind != JOB_QUERY)
        at = &(*at)->next;
    struct job *job = *at;
    assert(job != NULL);
    *at = job->next;
    if (single->jobs_last_next == &job->next)
        single->jobs_last_next = at;
    run(single, job);
    return job;
}

void single_deliver(struct single *single, struct job *job_take)
{
    turn(single, &(struct replica_input){.kind = REPLICA_JOB_DONE, .job = job_take}, 1);
}
