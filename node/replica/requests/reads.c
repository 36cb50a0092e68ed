#include "node/replica/requests/reads.h"

#include <assert.h>
#include <stdlib.h>

#include "node/replica/base/entry_cache.h"
#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/base/rounds.h"
#include "node/replica/consensus/window.h"
#include "node/replica/disclosure/payloads.h"
#include "node/replica/disclosure/read_log.h"
#include "node/replica/follow/page.h"
#include "node/replica/follow/streams.h"
#include "node/replica/follow/wakes.h"
#include "node/replica/io/loads.h"
#include "node/replica/maintenance/backups.h"
#include "node/replica/maintenance/flush.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/requests/defects.h"
#include "node/replica/requests/loop_query.h"
#include "node/replica/requests/result_waits.h"
#include "node/replica/sessions/admission.h"
#include "node/replica/sessions/callers.h"
#include "node/replica/sessions/connections.h"
#include "node/replica/sessions/registry.h"
#include "proto/reasons/reasons.h"
#include "proto/value/handle.h"
#include "workflow/privacy/redact.h"

/* Answers of one turn; the rest waits for the next, so that heartbeats leave in time. */
enum { ANSWER_BYTES_PER_TURN = 256 << 10, ANSWER_BYTES_MIN = 512 };

enum { READ_WEIGHT_BYTES = 8 << 10, RESUME_US = 10 * 1000 }; /* a larger read counts as several */

static const struct bytes none = {NULL, 0};

enum pawl_error reads_init(struct partition *partition, uint64_t map_seed)
{
    partition->reads.cancellable.seed = map_seed;
    return result_waits_init(partition, map_seed);
}

void reads_done(struct partition *partition)
{
    id_map_done(&partition->reads.cancellable);
    result_waits_done(partition);
}

static struct id128 cancel_key(uint64_t connection, uint64_t correlation)
{
    struct id128 key;
    memcpy(key.byte, &connection, sizeof connection);
    memcpy(key.byte + sizeof connection, &correlation, sizeof correlation);
    return key;
}

static void reading_free(struct partition *partition, struct reading *reading)
{
    const struct origin *origin = &reading->origin;
    partition->reads.count--;
    if (origin->may_wait)
        id_map_remove(&partition->reads.cancellable,
                      cancel_key(origin->connection, origin->correlation));
    if (reading->kind == REQUEST_EVENTS)
        feeds_end(partition, reading);
    if (reading->kind == REQUEST_FOLLOW)
        wakes_reader_remove(partition);
    share_release(&reading->share);
    job_free(reading->found);
    free(reading);
}

static struct bytes body_of(const struct reading *reading)
{
    return bytes_of(reading->body, reading->body_bytes);
}

static void respond(struct partition *partition, struct reading *reading, enum pawl_error error,
                    struct reason reason, struct bytes detail, struct bytes answer, uint64_t index)
{
    connection_respond_reason(partition->replica, reading->origin, error, reason, detail, answer,
                              index);
    reading_free(partition, reading);
}

/* Call this before responding with the result of a query. */
static void answer_log(struct partition *partition, const struct reading *reading, struct id128 run,
                       struct bytes answer)
{
    read_log_answer(partition->replica,
                    (struct logged_request){reading->origin, reading->kind, body_of(reading)}, run,
                    answer);
}

/* The answer to RESULT is the bare output, but a client needs the run to fetch its members. */
static void holder_name(struct reading *reading, const struct id128 *run, struct bytes answer)
{
    if (reading->kind == REQUEST_RESULT && value_has_handle(answer))
        reading->origin.run = run;
}

static void refuse(struct partition *partition, struct reading *reading, enum pawl_error error)
{
    respond(partition, reading, error, NO_REASON, none, none, 0);
}

/* A waiting read is evaluated repeatedly, so its body keeps the time of its arrival. */
static struct bytes arrival_stamp(struct partition *partition, struct bytes body)
{
    struct arena *arena = &partition->replica->turn_arena;
    struct msg_target target;
    if (codec_decode(&schema_target, body, arena, &target, NULL) != PAWL_OK)
        return body; /* the query reports that */

    target.asked_us = timekeeper_now_us(partition);
    const struct bytes stamped = codec_encode_in(arena, &schema_target, &target);
    return stamped.data != NULL ? stamped : body;
}

void reads_take(struct partition *partition, const struct msg_request *request,
                struct origin origin)
{
    const enum request_kind kind = (enum request_kind)request->kind;
    const struct bytes body =
        kind == REQUEST_STATE ? arrival_stamp(partition, request->body) : request->body;
    const struct reads *reads = &partition->reads;
    struct share_holder *holder = connection_holder(partition->replica, origin.connection);
    const enum pool pool = kind == REQUEST_EVENTS ? POOL_FEEDS : POOL_READS;
    const size_t weight = 1 + body.size / READ_WEIGHT_BYTES;
    const bool is_full = !share_admit(holder, pool, weight);
    struct reading *reading = is_full ? NULL : malloc(sizeof *reading + body.size);
    if (reading == NULL) {
        connection_respond(partition->replica, origin, is_full ? PAWL_E_BUSY : PAWL_E_NO_MEMORY,
                           none, none, 0);
        return;
    }
    *reading = (struct reading){.origin = origin,
                                .kind = kind,
                                .round = rounds_next(partition),
                                .audit_index = reads->audit_index,
                                .request = request->request,
                                .alias = request->alias,
                                .expires_us = request->wait_ms == 0
                                                  ? UINT64_MAX
                                                  : partition->replica->now_us +
                                                        (uint64_t)request->wait_ms * 1000,
                                .body_bytes = body.size};
    if (body.size > 0)
        memcpy(reading->body, body.data, body.size);
    reading->is_settled = kind == REQUEST_BACKUP && backups_go_on(body);
    share_force(&reading->share, holder, pool, weight);
    partition->reads.count++;
    if (kind == REQUEST_EVENTS)
        feeds_begin(partition);
    if (kind == REQUEST_FOLLOW)
        wakes_reader_add(partition);
    if (origin.may_wait &&
        !id_map_put(&partition->reads.cancellable,
                    cancel_key(origin.connection, origin.correlation), reading)) {
        refuse(partition, reading, PAWL_E_NO_MEMORY);
        return;
    }
    if (NODE_MUTANT(READ_WITHOUT_ROUND))
        reading->round = 0;
    LIST_APPEND(&partition->reads.readings, reading, link);
    rounds_want(partition);
}

void reads_await_audit(struct partition *partition)
{
    partition->reads.audit_index = raft_last_index(partition->raft);
}

/* ---- from a snapshot ---- */

static bool is_near_store(const struct partition *partition, const struct reading *reading)
{
    const bool can_lie_over = reading->kind != REQUEST_BACKUP && !window_is_large(partition);
    return reading->is_settled || partition->window.flushed_index >= reading->index ||
           can_lie_over || NODE_MUTANT(QUERY_BEFORE_FLUSH);
}

/* A read waits for a congested connection, unless it is one of events: all feeds would wait too. */
static bool can_query(struct partition *partition, const struct reading *reading)
{
    if (partition->reads.query_count >= QUERIES_AT_ONCE || !is_near_store(partition, reading))
        return false;
    if (reading->kind == REQUEST_EVENTS ||
        !admission_is_congested(partition->replica, reading->origin.connection))
        return true;
    partition->reads.resume_us = partition->replica->now_us + RESUME_US;
    return false;
}

/* The entries that the store does not have, as far as the query sees: they stay in the cache until
 * the job is back. False: no memory. */
static bool lend_window(const struct partition *partition, struct job *job,
                        const struct reading *reading)
{
    const uint64_t flushed = partition->window.flushed_index;
    const bool is_enough = reading->is_settled || reading->index <= flushed ||
                           (NODE_MUTANT(QUERY_BEFORE_FLUSH) && window_is_large(partition));
    const size_t count = is_enough ? 0 : (size_t)(reading->index - flushed);
    job->query.index = reading->index;
    job->query.hash_seed = partition->replica->seed[1];
    job->query.payloads = arena_array(&job->arena, count, sizeof *job->query.payloads);
    if (job->query.payloads == NULL && count > 0)
        return false;
    for (size_t i = 0; i < count; i++)
        job->query.payloads[i] = entry_cache_get(&partition->cache, flushed + 1 + i)->payload;
    job->query.payload_count = count;
    return true;
}

/* Entries that a query reads stay in the cache. */
static void note_window(struct partition *partition)
{
    const struct reads *reads = &partition->reads;
    uint64_t index = UINT64_MAX;
    for (size_t i = 0; i < reads->query_count; i++)
        if (reads->queries[i].window_index < index)
            index = reads->queries[i].window_index;
    window_lend(partition, index);
}

static enum pawl_error prepare_query(struct partition *partition, struct job *job,
                                     const struct reading *reading)
{
    const struct bytes body =
        reading->found != NULL ? reading->found->query.answer : body_of(reading);
    job->query.kind = reading->kind;
    job->query.cluster = partition->replica->options.cluster;
    job->query.newest_index = NODE_MUTANT(FEED_HIDES_MORE) ? 0 : reading->following.newest_index;
    job->query.level = partition->members.latest.is.level;
    if (reading->kind == REQUEST_CONTROL || reading->kind == REQUEST_EVALUATE)
        job->zones = partition->replica->options.zones;
    job->query.token = loads_new_token(partition);
    TRY(caller_query_body(partition, reading->origin.connection, body, job));
    job->work = (struct engine_work){
        .request = reading->kind, .body = job->query.body, .at_us = timekeeper_now_us(partition)};
    if (!lend_window(partition, job, reading))
        return PAWL_E_NO_MEMORY;
    return reading->kind == REQUEST_BACKUP ? backups_prepare(partition, job) : PAWL_OK;
}

/* The reading goes with it, or is refused. */
static void submit_query(struct partition *partition, struct reading *reading)
{
    struct job *job = job_new(JOB_QUERY, partition->number);
    const enum pawl_error error =
        job != NULL ? prepare_query(partition, job, reading) : PAWL_E_NO_MEMORY;
    if (error != PAWL_OK) {
        job_free(job);
        refuse(partition, reading, error);
        return;
    }
    partition->reads.queries[partition->reads.query_count++] = (struct query_out){
        .token = job->query.token,
        .reading = reading,
        .window_index =
            job->query.payload_count > 0 ? partition->window.flushed_index : UINT64_MAX};
    note_window(partition);
    if (reading->kind == REQUEST_BACKUP)
        backups_submit(partition, job);
    else
        partition_submit(partition, job);
}

static void go_to_snapshot(struct partition *partition, struct reading *reading, uint64_t index)
{
    reading->index = index;
    if (can_query(partition, reading)) {
        submit_query(partition, reading);
        return;
    }
    const struct reading *last = partition->reads.snapshots.last;
    if (last != NULL && admission_overtakes(reading->share.holder, last->share.holder))
        LIST_PREPEND(&partition->reads.snapshots, reading, link);
    else
        LIST_APPEND(&partition->reads.snapshots, reading, link);
    if (!is_near_store(partition, reading))
        flush_want(partition, index);
}

void reads_go_on(struct partition *partition)
{
    struct reading_queue *snapshots = &partition->reads.snapshots;
    struct reading *next;
    partition->reads.resume_us = 0;
    for (struct reading *reading = snapshots->first;
         reading != NULL && partition->reads.query_count < QUERIES_AT_ONCE; reading = next) {
        next = reading->link.next;
        if (!can_query(partition, reading))
            continue;
        LIST_REMOVE(snapshots, reading, link);
        submit_query(partition, reading);
    }
}

/* The reader has done it. NULL: the role went meanwhile. */
static struct reading *take_query(struct partition *partition, uint64_t token)
{
    struct reads *reads = &partition->reads;
    size_t i = 0;
    while (i < reads->query_count && reads->queries[i].token != token)
        i++;
    assert(i < reads->query_count);
    struct reading *reading = reads->queries[i].reading;
    reads->queries[i] = reads->queries[--reads->query_count];
    note_window(partition);
    return reading;
}

/* ---- RESULT of a run that still runs waits for its end ---- */

static void watch(struct partition *partition, struct reading *reading, struct id128 run)
{
    struct client_connection *connection =
        connection_find(partition->replica, reading->origin.connection);
    if (connection == NULL) { /* gone meanwhile */
        reading_free(partition, reading);
        return;
    }
    const enum pawl_error error = reading->is_cancelled
                                      ? PAWL_E_CANCELLED
                                      : result_waits_add(partition, connection, reading, run);
    if (error != PAWL_OK)
        refuse(partition, reading, error);
}

void reads_cancel(struct partition *partition, struct client_connection *connection,
                  uint64_t correlation)
{
    struct reading *reading =
        id_map_get(&partition->reads.cancellable, cancel_key(connection->number, correlation));
    if (reading == NULL)
        return;
    reading->is_cancelled = true;
    if (!reading->is_parked)
        return;
    if (reading->kind == REQUEST_EVENTS)
        feeds_cancel(partition, reading);
    else
        result_waits_remove(partition, connection, reading);
    refuse(partition, reading, PAWL_E_CANCELLED);
}

void reads_connection_closed(struct partition *partition, struct client_connection *connection)
{
    while (connection->watching.first != NULL)
        reading_free(partition,
                     result_waits_remove(partition, connection, connection->watching.first));
}

/* A client sends fewer requests than its connection allows, so the excess consists of requests that
 * it has given up. Older clients send no wait time. A client that still waits asks again. */
bool reads_evict_result(struct partition *partition, struct client_connection *connection)
{
    struct reading *first = connection->watching.first; /* to expire; the oldest among equals */
    if (first == NULL)
        return false;
    for (struct reading *at = first; at != NULL; at = at->watch.next)
        if (at->expires_us <= first->expires_us)
            first = at;
    const bool is_expired = first->expires_us <= partition->replica->now_us;
    refuse(partition, result_waits_remove(partition, connection, first),
           is_expired ? PAWL_E_TIMEOUT : PAWL_E_BUSY);
    return true;
}

/* Needs no deadline of its own: the heartbeats of the clients cause turns. */
static void expire_results(struct partition *partition)
{
    enum { SWEEP_US = 500 * 1000 };
    const uint64_t now_us = partition->replica->now_us;
    struct reading *next;
    partition->reads.sweep_us = now_us + SWEEP_US;
    for (struct client_connection *c = partition->replica->connections.all.first; c != NULL;
         c = c->link.next)
        for (struct reading *at = c->watching.first; at != NULL; at = next) {
            next = at->watch.next;
            if (at->expires_us <= now_us)
                refuse(partition, result_waits_remove(partition, c, at), PAWL_E_TIMEOUT);
        }
}

/* ---- answering ---- */

static bool wants_snapshot(enum request_kind kind)
{
    return kind == REQUEST_LIST || kind == REQUEST_FIND || kind == REQUEST_HISTORY ||
           kind == REQUEST_DEFINITION_LIST || kind == REQUEST_WHY || kind == REQUEST_INCIDENTS ||
           kind == REQUEST_STEPS || kind == REQUEST_SCHEDULE_LIST || kind == REQUEST_LIMIT_LIST ||
           kind == REQUEST_BATCHES || kind == REQUEST_CREDENTIAL_LIST || kind == REQUEST_AUDIT ||
           kind == REQUEST_BACKUP || kind == REQUEST_CONTROL || kind == REQUEST_QUOTAS ||
           kind == REQUEST_UNDEPLOY || kind == REQUEST_EVALUATE || kind == REQUEST_ORPHANS ||
           request_rule((uint8_t)kind)->schema == &schema_tasks ||
           request_rule((uint8_t)kind)->schema == &schema_chunk_get;
}

static bool waits_for_end(const struct reading *reading)
{
    return reading->kind == REQUEST_RESULT ||
           (request_awaits(reading->kind) && reading->expires_us != UINT64_MAX);
}

/* An AWAIT that does not wait succeeds with the status of the open run. */
static enum pawl_error error_of_query(const struct reading *reading, enum pawl_error error)
{
    return error == PAWL_E_NOT_READY && request_awaits(reading->kind) ? PAWL_OK : error;
}

/* Joins what the rows have said as of `index` with the streams. Returns the bytes of the answer. */
static size_t answer_follow(struct partition *partition, struct reading *reading, struct id128 run,
                            struct bytes live, uint64_t index)
{
    struct msg_target target;
    struct follow_cursor cursor;
    if (codec_decode(&schema_target, body_of(reading), &partition->replica->turn_arena, &target,
                     NULL) != PAWL_OK ||
        follow_cursor_parse(target.after, &cursor, NULL) != PAWL_OK) {
        refuse(partition, reading, PAWL_E_NO_MEMORY); /* the query has read both */
        return 0;
    }

    const enum audience audience = target.includes_children ? AUDIENCE_FAMILY : AUDIENCE_OWN;
    const bool is_new_leader = partition->replica->now_us < partition->streams.resent_us;
    struct stream_set *set = streams_of(partition, page_first_run(live), audience);
    const struct page_source source = {.live = live,
                                       .index = index,
                                       .term = partition->role.term,
                                       .set = set,
                                       .may_lack_children =
                                           is_new_leader && audience == AUDIENCE_FAMILY,
                                       .omissions = target.omissions,
                                       .hides_payloads = reading->origin.redacted_kind != 0};
    struct buffer page = {0};
    const struct page_summary summary = page_pack(&source, &cursor, &page);
    const size_t bytes = page.size;

    if (page.is_failed) {
        refuse(partition, reading, PAWL_E_NO_MEMORY);
    } else if (summary.event_count == 0 && !summary.is_finished && waits_for_end(reading)) {
        watch(partition, reading, wake_key(run, audience));
        wakes_catch_up(partition, run, audience, set, index);
    } else {
        /* A record for each chunk would flood the log of reads. */
        const bool is_new = set != NULL && streams_note_reader(set, reading->origin.connection);
        if (is_new || summary.has_stored_value || target.after.size == 0)
            answer_log(partition, reading, run, buffer_bytes(&page));
        respond(partition, reading, PAWL_OK, NO_REASON, none, buffer_bytes(&page), index);
    }
    buffer_done(&page);
    return bytes;
}

/* The bytes of the answer, as far as there was one at once. */
static size_t answer_from_memory(struct partition *partition, struct reading *reading,
                                 uint64_t index)
{
    struct loop_query query = {
        .partition = partition, .kind = reading->kind, .body = body_of(reading)};
    const enum pawl_error error = loop_query_memory(&query);
    reading->is_settled =
        error == PAWL_E_NOT_LOADED && loop_query_is_settled(partition, &query.reader);

    /* That reader asks for the same rows again after each chunk. */
    const bool is_follow = reading->kind == REQUEST_FOLLOW;
    if (is_follow && error == PAWL_E_NOT_LOADED)
        loads_own(partition, LOAD_FOLLOWED, &query.reader);

    if (error == PAWL_E_NOT_LOADED ||
        ((is_follow || query.answer.size > READ_WEIGHT_BYTES) &&
         admission_is_congested(partition->replica, reading->origin.connection))) {
        go_to_snapshot(partition, reading, index);
    } else if (is_follow && error == PAWL_OK) {
        return answer_follow(partition, reading, query.run, query.answer, index);
    } else if (error == PAWL_E_NOT_READY && waits_for_end(reading)) {
        watch(partition, reading, query.run);
    } else {
        answer_log(partition, reading, query.run, query.answer);
        holder_name(reading, &query.run, query.answer);
        respond(partition, reading, error_of_query(reading, error), query.reason,
                bytes_string(query.diag.text), query.answer, index);
    }
    return query.answer.size;
}

/* Rows have said what the run waits for; who could do it is known here. */
static void answer_why(struct partition *partition, struct reading *reading, struct job *job)
{
    struct loop_query query = {
        .partition = partition, .kind = reading->kind, .body = body_of(reading)};
    struct bytes found = job->query.answer;
    enum pawl_error error =
        reading->origin.redacted_kind != 0 ? redact_why(&found, &job->arena) : PAWL_OK;
    if (error == PAWL_OK)
        error = loop_query_why(&query, found);
    answer_log(partition, reading, job->query.run, query.answer);
    respond(partition, reading, error, query.reason, bytes_string(query.diag.text), query.answer,
            job->query.index);
}

static void answer_orphans(struct partition *partition, struct reading *reading, struct job *job)
{
    struct workers_seen workers = {.since_us = 0};
    struct bytes answer = {NULL, 0};
    enum pawl_error error = registry_list(partition, &job->arena, &workers);
    if (error == PAWL_OK)
        error = orphans_tell(job->query.answer, &workers.now, &job->arena, &answer);
    respond(partition, reading, error, NO_REASON, bytes_of(NULL, 0), answer, job->query.index);
}

/* Who follows what happens waits for it, if he has everything else. */
static void answer_events(struct partition *partition, struct reading *reading,
                          const struct job *job)
{
    feeds_answered(partition, job);
    const bool is_idle = job->error == PAWL_OK && job->query.is_idle;
    answer_log(partition, reading, job->query.run, job->query.answer);
    if (!is_idle || !feeds_wait(partition, reading, job->query.index))
        respond(partition, reading, job->error, job->reason, bytes_string(job->diag.text),
                job->query.answer, job->query.index);
}

struct reading *reads_found(struct partition *partition)
{
    struct reading_queue *found = &partition->reads.found;
    struct reading *reading = found->first;
    if (reading != NULL)
        LIST_REMOVE(found, reading, link);
    return reading;
}

void reads_repeat(struct partition *partition, struct reading *reading)
{
    go_to_snapshot(partition, reading, reading->index);
}

void reads_end(struct partition *partition, struct reading *reading)
{
    reading_free(partition, reading);
}

void reads_queried(struct partition *partition, struct job *job)
{
    struct reading *reading = take_query(partition, job->query.token);
    const bool is_open = job->error == PAWL_E_NOT_READY;
    if (reading != NULL && request_rule((uint8_t)reading->kind)->way == WAY_DECIDED) {
        job_free(reading->found);
        reading->found = job;
        LIST_APPEND(&partition->reads.found, reading, link);
        reads_go_on(partition);
        return;
    }
    if (reading != NULL && (is_open ? waits_for_end(reading) : loop_query_is_stale(reading, job))) {
        reading->is_settled = false;
        if (!is_open || result_waits_may_have_closed(partition, job->query.run, job->query.index))
            go_to_snapshot(partition, reading, partition->window.applied_index);
        else
            watch(partition, reading, job->query.run);
    } else if (reading != NULL && reading->kind == REQUEST_EVENTS) {
        answer_events(partition, reading, job);
    } else if (reading != NULL && job->error == PAWL_OK && reading->kind == REQUEST_WHY) {
        answer_why(partition, reading, job);
    } else if (reading != NULL && job->error == PAWL_OK && reading->kind == REQUEST_FOLLOW) {
        /* For a settled read, the snapshot can be older than the rows that it stands for. */
        const uint64_t index =
            job->query.index > reading->index ? job->query.index : reading->index;
        (void)answer_follow(partition, reading, job->query.run, job->query.answer, index);
    } else if (reading != NULL && job->error == PAWL_OK && reading->kind == REQUEST_ORPHANS) {
        answer_orphans(partition, reading, job);
    } else if (reading != NULL) {
        answer_log(partition, reading, job->query.run, job->query.answer);
        holder_name(reading, &job->query.run, job->query.answer);
        respond(partition, reading, error_of_query(reading, job->error), job->reason,
                bytes_string(job->diag.text), job->query.answer, job->query.index);
    }
    job_free(job);
    reads_go_on(partition);
}

bool reads_are_due(const struct partition *partition)
{
    const struct reading *first = partition->reads.readings.first;
    return first != NULL && first->round <= partition->rounds.confirmed &&
           partition->window.applied_index >= partition->rounds.index &&
           partition->window.applied_index >= first->audit_index &&
           !window_is_remembering(partition);
}

/* As of now, when the answer is made: a credential may be gone since the question came. */
static bool is_refused(struct partition *partition, struct reading *reading,
                       const struct client_connection *connection)
{
    struct pawl_diag diag = {.text = ""};
    struct arena *scratch = &partition->replica->scratch;
    arena_reset(scratch);
    const struct credential_row *by = caller_committed(partition, connection);
    enum pawl_error error =
        caller_permit_read(by, (uint8_t)reading->kind, body_of(reading), scratch, &diag);
    if (error == PAWL_OK && payloads_are_hidden(by, reading->kind, body_of(reading), scratch)) {
        reading->origin.redacted_kind = (uint8_t)reading->kind;
        error = redact_check_read(reading->kind, body_of(reading), scratch, &diag);
    }
    const bool is_permitted = error == PAWL_OK;
    if (is_permitted && partition->defects.count > 0)
        error = defects_screen_query(partition, reading->kind, body_of(reading), &diag);
    if (error != PAWL_OK)
        respond(partition, reading, error, is_permitted ? REASON(REQUEST_BLOCKED) : NO_REASON,
                bytes_string(diag.text), none, 0);
    return error != PAWL_OK;
}

static void answer_whoami(struct partition *partition, struct reading *reading,
                          const struct client_connection *connection)
{
    struct arena *scratch = &partition->replica->scratch;
    struct bytes answer = none;
    const enum pawl_error error =
        wf_whoami(partition->engine, caller_committed(partition, connection),
                  caller_key(connection), scratch, &answer);
    respond(partition, reading, error, NO_REASON, none, answer, partition->window.applied_index);
}

static void answer_workers(struct partition *partition, struct reading *reading)
{
    struct arena *scratch = &partition->replica->scratch;
    const struct bytes body = body_of(reading);
    struct pawl_diag diag = {.text = ""};
    struct bytes answer = none;
    const enum pawl_error error = reading->kind == REQUEST_WORKER_DRAIN
                                      ? registry_drain(partition, body, scratch, &answer, &diag)
                                      : registry_answer(partition, body, scratch, &answer, &diag);
    respond(partition, reading, error, NO_REASON, bytes_string(diag.text), answer,
            partition->window.applied_index);
}

static void take_events(struct partition *partition, struct reading *reading)
{
    struct pawl_diag diag = {.text = ""};
    const enum pawl_error error = feeds_take(partition, reading, body_of(reading), &diag);
    if (error != PAWL_OK)
        respond(partition, reading, error, NO_REASON, bytes_string(diag.text), none, 0);
}

void reads_follow(struct partition *partition)
{
    struct reading *reading;
    if (partition->result_waits.count > 0 &&
        partition->replica->now_us >= partition->reads.sweep_us)
        expire_results(partition);
    if (partition->reads.resume_us != 0 && partition->replica->now_us >= partition->reads.resume_us)
        reads_go_on(partition);
    while ((reading = feeds_wake(partition)) != NULL) {
        reading->round = 0; /* what has happened is committed, and may be read as of now */
        LIST_PREPEND(&partition->reads.readings, reading, link);
    }

    uint64_t index;
    if ((reading = feeds_ask(partition, &index)) != NULL)
        go_to_snapshot(partition, reading, index);
}

static void readings_resume(struct partition *partition, struct reading *first)
{
    while (first != NULL) {
        struct reading *reading = first;
        first = reading->link.next;
        reading->round = 0; /* what has woken it is committed: any round is good enough */
        LIST_PREPEND(&partition->reads.readings, reading, link);
    }
}

static void followers_wake(struct partition *partition, struct id128 key)
{
    readings_resume(partition, result_waits_take(partition, key));
}

void reads_answer(struct partition *partition)
{
    struct reading_queue *readings = &partition->reads.readings;
    if (partition->wakes.pending.size > 0)
        wakes_take(partition, followers_wake);
    for (size_t bytes = 0; bytes < ANSWER_BYTES_PER_TURN && reads_are_due(partition);
         bytes += ANSWER_BYTES_MIN) {
        struct reading *reading = readings->first;
        LIST_REMOVE(readings, reading, link);
        const struct client_connection *connection =
            connection_find(partition->replica, reading->origin.connection);
        if (connection == NULL)
            reading_free(partition, reading); /* gone: nobody reads the answer */
        else if (is_refused(partition, reading, connection))
            continue;
        else if (reading->kind == REQUEST_WHOAMI)
            answer_whoami(partition, reading, connection);
        else if (reading->kind == REQUEST_WORKERS || reading->kind == REQUEST_WORKER_DRAIN)
            answer_workers(partition, reading);
        else if (reading->kind == REQUEST_EVENTS)
            take_events(partition, reading);
        else if (wants_snapshot(reading->kind))
            go_to_snapshot(partition, reading, partition->window.applied_index);
        else
            bytes += answer_from_memory(partition, reading, partition->window.applied_index);
    }
}

void reads_run_closed(struct partition *partition, struct id128 run, uint64_t index)
{
    readings_resume(partition, result_waits_close(partition, run, index));
}

static void fail_queue(struct partition *partition, struct reading_queue *queue,
                       enum pawl_error error)
{
    while (queue->first != NULL) {
        struct reading *reading = queue->first;
        LIST_REMOVE(queue, reading, link);
        refuse(partition, reading, error);
    }
}

void reads_fail_all(struct partition *partition, enum pawl_error error)
{
    struct reads *reads = &partition->reads;
    reads->audit_index = 0; /* the next leader may truncate that entry */
    fail_queue(partition, &reads->readings, error);
    fail_queue(partition, &reads->snapshots, error);
    fail_queue(partition, &reads->found, error);
    for (struct reading *reading; (reading = feeds_drop(partition)) != NULL;)
        refuse(partition, reading, error);
    for (size_t i = 0; i < reads->query_count; i++) {
        if (reads->queries[i].reading != NULL)
            refuse(partition, reads->queries[i].reading, error);
        reads->queries[i].reading = NULL;
    }
    for (struct client_connection *c = partition->replica->connections.all.first; c != NULL;
         c = c->link.next)
        while (c->watching.first != NULL)
            refuse(partition, result_waits_remove(partition, c, c->watching.first), error);
}
