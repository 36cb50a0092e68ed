#include "programs/stats/publisher.h"

#include <assert.h>

#include "programs/stats/rows/changes.h"
#include "proto/value/counted.h"
#include "runtime/clock.h"

/* The changes and a chunk must fit into one reply of the channel. */
enum { CHANGE_BYTES_MAX = 24 << 20, CHUNK_BYTES = 1 << 20, BATCH_WAIT_MS = 1000 };

void publisher_init(struct publisher *publisher, const struct store *store)
{
    pthread_condattr_t monotonic;
    *publisher = (struct publisher){.store = store, .mutex = PTHREAD_MUTEX_INITIALIZER};
    pthread_condattr_init(&monotonic);
    pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC);
    pthread_cond_init(&publisher->changed, &monotonic);
    pthread_condattr_destroy(&monotonic);
}

/* Returns false at the deadline. */
static bool change_wait(struct publisher *publisher, uint64_t deadline_ms)
{
    const struct timespec deadline = clock_timespec(deadline_ms);
    return pthread_cond_timedwait(&publisher->changed, &publisher->mutex, &deadline) == 0;
}

/* Counting */

static struct buffer *changes_of(struct publisher *publisher, uint64_t batch)
{
    return &publisher->changes[batch % PUBLISHED_BATCHES_MAX];
}

static void oldest_drop(struct publisher *publisher)
{
    assert(publisher->dropped_batch < publisher->last_batch);
    struct buffer *oldest = changes_of(publisher, ++publisher->dropped_batch);
    publisher->change_bytes -= oldest->size;
    buffer_done(oldest);
}

static void batch_add(struct publisher *publisher, struct buffer *changes_take)
{
    if (publisher->last_batch - publisher->dropped_batch == PUBLISHED_BATCHES_MAX)
        oldest_drop(publisher);
    *changes_of(publisher, ++publisher->last_batch) = *changes_take;
    publisher->change_bytes += changes_take->size;
    *changes_take = (struct buffer){0};

    while (publisher->change_bytes > CHANGE_BYTES_MAX)
        oldest_drop(publisher);
}

static void session_end(struct publisher *publisher)
{
    while (publisher->dropped_batch < publisher->last_batch)
        oldest_drop(publisher);
    publisher->coverage.session = 0;
    publisher->confirmed_ms = 0;
}

enum pawl_error publisher_commit(struct publisher *publisher, struct transaction *transaction,
                                 struct buffer *changes_take, const struct coverage *coverage,
                                 uint64_t caught_up_ms, struct pawl_diag *diag)
{
    pthread_mutex_lock(&publisher->mutex);
    publisher->is_committing = true;
    pthread_mutex_unlock(&publisher->mutex);

    const enum pawl_error error = transaction_end(transaction, PAWL_OK, diag);

    pthread_mutex_lock(&publisher->mutex);
    publisher->is_committing = false;
    if (error == PAWL_OK) {
        batch_add(publisher, changes_take);
        publisher->coverage = *coverage;
        publisher->caught_up_ms = caught_up_ms;
        publisher->active_ms = clock_monotonic_ms();
    } else {
        session_end(publisher);
    }
    pthread_cond_broadcast(&publisher->changed);
    pthread_mutex_unlock(&publisher->mutex);
    return error;
}

void publisher_keep_alive(struct publisher *publisher)
{
    pthread_mutex_lock(&publisher->mutex);
    publisher->active_ms = clock_monotonic_ms();
    pthread_mutex_unlock(&publisher->mutex);
}

void publisher_stop(struct publisher *publisher)
{
    pthread_mutex_lock(&publisher->mutex);
    session_end(publisher);
    pthread_cond_broadcast(&publisher->changed);
    pthread_mutex_unlock(&publisher->mutex);
}

struct coverage publisher_coverage(struct publisher *publisher)
{
    pthread_mutex_lock(&publisher->mutex);
    const struct coverage coverage = publisher->coverage;
    pthread_mutex_unlock(&publisher->mutex);
    return coverage;
}

void publisher_wait_copied(struct publisher *publisher)
{
    pthread_mutex_lock(&publisher->mutex);
    const uint64_t batch = publisher->last_batch + publisher->is_committing;
    const uint64_t deadline_ms = publisher->confirmed_ms + PEER_SILENCE_MS;
    while (publisher->confirmed_ms != 0 && publisher->confirmed_batch < batch)
        if (!change_wait(publisher, deadline_ms))
            break;
    pthread_mutex_unlock(&publisher->mutex);
}

/* Answering */

struct peer_query {
    struct coverage coverage;
    uint64_t session, batch;
    struct bytes after;
    bool wants_chunk;
};

static bool is_counting(const struct publisher *publisher)
{
    return publisher->coverage.session != 0 &&
           clock_monotonic_ms() < publisher->active_ms + PEER_SILENCE_MS;
}

static bool can_continue(const struct publisher *publisher, const struct peer_query *query)
{
    return query->session == publisher->coverage.session &&
           query->batch >= publisher->dropped_batch && query->batch <= publisher->last_batch;
}

static void batch_confirm(struct publisher *publisher, uint64_t batch)
{
    if (batch > publisher->confirmed_batch)
        publisher->confirmed_batch = batch;
    publisher->confirmed_ms = clock_monotonic_ms();
    pthread_cond_broadcast(&publisher->changed);
}

/* Waits until there is something to send, and decides whether the reader may have it. */
static bool query_admit(struct publisher *publisher, struct peer_query *query)
{
    const uint64_t now_ms = clock_monotonic_ms();
    if (query->wants_chunk) {
        /* During a commit, nobody knows to which batch the rows of a chunk belong. */
        while (publisher->is_committing)
            if (!change_wait(publisher, now_ms + PEER_SILENCE_MS))
                return false;
    } else if (can_continue(publisher, query)) {
        batch_confirm(publisher, query->batch);
        while (can_continue(publisher, query) && query->batch == publisher->last_batch)
            if (!change_wait(publisher, now_ms + BATCH_WAIT_MS))
                break;
    }

    if (!is_counting(publisher))
        return false;
    if (query->session != 0)
        return can_continue(publisher, query);
    query->batch = publisher->last_batch;
    return coverage_yields_to(&query->coverage, &publisher->coverage);
}

static void changes_pack(struct publisher *publisher, uint64_t after_batch, struct buffer *reply)
{
    pack_pair_unsigned(reply, "session", publisher->coverage.session);
    pack_pair_unsigned(reply, "batch", publisher->last_batch);
    pack_pair_unsigned(reply, "caughtUpMs", publisher->caught_up_ms);
    pack_text(reply, "changes");
    pack_array(reply, (uint32_t)(publisher->last_batch - after_batch));
    for (uint64_t batch = after_batch + 1; batch <= publisher->last_batch; batch++)
        pack_binary(reply, buffer_bytes(changes_of(publisher, batch)));
}

static enum pawl_error rows_answer(struct publisher *publisher, struct peer_query *query,
                                   struct buffer *reply, struct pawl_diag *diag)
{
    struct transaction transaction;
    struct buffer chunk = {0};
    enum pawl_error error = PAWL_OK;
    struct counted map = {0};
    pthread_mutex_lock(&publisher->mutex);
    const bool is_admitted = query_admit(publisher, query);
    if (is_admitted) {
        map = counted_map(reply);
        changes_pack(publisher, query->batch, reply);
    }
    if (is_admitted && query->wants_chunk)
        error = transaction_begin(&transaction, publisher->store, false);
    pthread_mutex_unlock(&publisher->mutex);
    if (!is_admitted)
        return diag_fail(diag, PAWL_E_NOT_READY, "it has no current rows to continue with");
    if (!query->wants_chunk) {
        counted_close(map);
        return PAWL_OK;
    }

    if (error == PAWL_OK)
        error = chunk_pack(&transaction.rows, query->after, CHUNK_BYTES, &chunk);
    pack_text(reply, "chunk");
    pack_binary(reply, buffer_bytes(&chunk));
    counted_close(map);
    buffer_done(&chunk);
    return transaction_end(&transaction, error, diag);
}

enum pawl_error publisher_answer(struct publisher *publisher, struct bytes query,
                                 struct buffer *reply, struct pawl_diag *diag)
{
    struct peer_query asked = {
        .coverage = coverage_read(value_map_part(query, BYTES_LITERAL("coverage"))),
        .session = member_number(query, "session"),
        .batch = member_number(query, "batch"),
        .after = value_map_binary(query, BYTES_LITERAL("after")),
        .wants_chunk = value_map_part(query, BYTES_LITERAL("after")).size > 0};
    if (asked.session != 0 || asked.wants_chunk)
        return rows_answer(publisher, &asked, reply, diag);

    pthread_mutex_lock(&publisher->mutex);
    const bool is_counting_now = is_counting(publisher);
    pthread_mutex_unlock(&publisher->mutex);
    pack_map(reply, 1);
    pack_text(reply, "isCounting");
    pack_bool(reply, is_counting_now);
    return PAWL_OK;
}
