/* Reads the event feed. The sums, the state of the runs and the cursor change in one transaction,
 * so each event counts exactly once wherever the process dies. */
#include <assert.h>
#include <sodium.h>
#include <stdlib.h>

#include "programs/common/shell/session.h"
#include "programs/stats/fold.h"
#include "programs/stats/reader.h"
#include "programs/stats/rows/changes.h"
#include "programs/stats/rows/row_cache.h"
#include "proto/base/failpoint.h"
#include "runtime/clock.h"
#include "runtime/log.h"

/* Polling, unlike a waiting read, bounds the commit rate, and each answer proves the lag. */
enum { POLL_MS = 250, RETRY_MS = 1000, PAGES_PER_COMMIT = 32 };
/* Each batch rewrites the same rows on every machine, so a busy feed is read less often. */
enum { BUSY_POLL_MS = 1000, BUSY_EVENT_COUNT = 500 };
static_assert(2 * BUSY_POLL_MS < PEER_SILENCE_MS, "a pause must not look like a failure");
/* After that many batches without an event, a waiting read extends the pause. */
enum { IDLE_BATCH_COUNT = 8, IDLE_TIMEOUT_MS = 900 };
static_assert(2 * (POLL_MS + IDLE_TIMEOUT_MS) < PEER_SILENCE_MS, "nor must that wait");
/* A batch ends with the page that exceeds this, so that the publisher can keep several. */
enum { BATCH_CHANGE_BYTES = 2 << 20 };

struct batch {
    struct reader *reader;
    struct transaction transaction;
    struct change_recorder recorder; /* over the transaction, if there are peers */
    struct row_cache cache;          /* over the recorder or the transaction */
    int64_t started_count;           /* of runs */
    struct pawl_answer *run;         /* the last description of a fork */
    char types[FOLD_TYPES_BYTES];
    char cursor[sizeof(struct progress){}.cursor]; /* from which the last page was read */
    uint64_t caught_up_ms;                         /* 0: the feed has more */
    uint64_t empty_count;                          /* of the latest batches that had no event */
    struct feed_progress progress;
    struct pawl_diag *diag;
};

static struct bytes value_of(const struct pawl_answer *answer)
{
    size_t size;
    const void *data = pawl_answer_msgpack(answer, &size);
    return bytes_of(data, size);
}

static enum pawl_error run_describe(void *user, struct id128 run, struct bytes *run_out)
{
    struct batch *batch = user;
    char id[37];
    id128_format(run, id);
    const struct pawl_target target = {.size = sizeof target, .run = id};
    pawl_answer_free(batch->run);
    batch->run = NULL;
    TRY(pawl_show(batch->reader->pawl, &target, &batch->run, batch->diag));
    *run_out = value_of(batch->run);
    return PAWL_OK;
}

/* Sums cannot be taken back to a log index, so a restore starts them again. */
static enum pawl_error rebuild_begin(struct batch *batch, uint64_t now_ms)
{
    log_plain("warn", "the cluster was restored from a backup; rebuilding the statistics");
    reader_set_freshness(batch->reader, &(uint64_t){0}, "");
    publisher_stop(&batch->reader->publisher);
    row_cache_discard(&batch->cache);
    TRY(transaction_clear(&batch->transaction));
    return progress_write(&batch->cache.rows, &(struct progress){.rebuilt_ms = now_ms});
}

static enum pawl_error page_count(struct batch *batch, struct bytes page, uint64_t asked_ms)
{
    const struct fold_options options = {&batch->cache.rows, batch->reader->retention_ms,
                                         run_describe, batch, &batch->started_count};
    feed_progress_add(&batch->progress, page, asked_ms);
    if (value_kind_of(value_map_part(page, BYTES_LITERAL("setBackTo"))) != VALUE_NULL)
        return rebuild_begin(batch, asked_ms);
    const enum pawl_error error = fold_page(&options, page, clock_wall_ms());
    if (!value_map_is_true(page, BYTES_LITERAL("areMore")))
        batch->caught_up_ms = asked_ms;
    return error;
}

static enum pawl_error page_read(struct batch *batch)
{
    struct progress progress;
    struct pawl_answer *answer = NULL;
    TRY(progress_read(&batch->cache.rows, &progress));
    memcpy(batch->cursor, progress.cursor, sizeof batch->cursor);
    const struct pawl_events events = {.size = sizeof events,
                                       .after = progress.cursor[0] ? progress.cursor : NULL,
                                       .types = batch->types,
                                       .omit_payloads = true};
    const uint64_t asked_ms = clock_wall_ms();
    enum pawl_error error = pawl_events(batch->reader->pawl, &events, &answer, batch->diag);
    if (error == PAWL_OK)
        error = page_count(batch, value_of(answer), asked_ms);
    pawl_answer_free(answer);
    if (error == PAWL_E_WRONG_CLUSTER && progress.cursor[0] != '\0')
        return diag_fail(batch->diag, error,
                         "%s holds the statistics of another cluster; choose another directory",
                         batch->reader->store.directory);
    return error == PAWL_OK ? row_cache_trim(&batch->cache) : error;
}

/* A later session has a larger number, and the random part separates those of one millisecond. */
static uint64_t session_generate(void)
{
    enum { RANDOM_BITS = 20 };
    return clock_wall_ms() << RANDOM_BITS | randombytes_uniform(1U << RANDOM_BITS);
}

/* Adds the batch to the coverage of the previous one. */
static enum pawl_error coverage_update(struct batch *batch, struct coverage *coverage)
{
    const struct rows *rows = &batch->transaction.rows;
    struct progress progress;
    TRY(progress_read(rows, &progress));
    coverage->gap_ms = progress.gap_ms;
    coverage->index = strtoull(progress.cursor, NULL, 10);
    coverage->run_count += (uint64_t)batch->started_count;
    if (coverage->session != 0 && coverage->from_ms == progress.hours_from_ms)
        return PAWL_OK;

    /* The number of runs is not stored, because an earlier release would not keep it current. */
    if (coverage->session == 0)
        coverage->session = session_generate();
    coverage->from_ms = progress.hours_from_ms;
    coverage->run_count = 0;
    for (uint64_t day_ms = coverage->from_ms; day_ms <= progress.newest_ms; day_ms += DAY_MS) {
        TRY(coverage_count_day(coverage, rows, day_ms));
        publisher_keep_alive(&batch->reader->publisher);
    }
    return PAWL_OK;
}

/* Has the contract of transaction_end. */
static enum pawl_error batch_end(struct batch *batch, enum pawl_error error)
{
    struct publisher *publisher = &batch->reader->publisher;
    struct coverage coverage = publisher_coverage(publisher);
    if (batch->reader->peers.count == 0)
        return transaction_end(&batch->transaction, error, batch->diag);

    if (error == PAWL_OK)
        error = coverage_update(batch, &coverage);
    if (error == PAWL_OK)
        return publisher_commit(publisher, &batch->transaction, &batch->recorder.changes, &coverage,
                                batch->caught_up_ms, batch->diag);
    publisher_stop(publisher);
    return transaction_end(&batch->transaction, error, batch->diag);
}

/* After an outage or with a new disk, a reader finds a gap, and then copies the rows of a peer that
 * has none. A gap is therefore reported only if this reader keeps its own rows. */
static void gaps_defer(struct reader *reader, struct feed_progress *progress)
{
    enum { COPY_PATIENCE_MS = 20 * 1000 };
    const uint64_t now_ms = clock_monotonic_ms();
    if (reader->peers.count == 0)
        return;

    if (reader->pending_gap_count == 0)
        reader->gaps_due_ms = now_ms + COPY_PATIENCE_MS;
    reader->pending_gap_count += progress->gap_count;
    progress->gap_count = now_ms >= reader->gaps_due_ms ? reader->pending_gap_count : 0;
    reader->pending_gap_count -= progress->gap_count;
}

static bool is_complete(const struct batch *batch, int pages)
{
    return batch->caught_up_ms != 0 || pages == PAGES_PER_COMMIT ||
           batch->recorder.changes.size > BATCH_CHANGE_BYTES;
}

static enum pawl_error batch_run(struct batch *batch)
{
    enum pawl_error error = transaction_begin(&batch->transaction, &batch->reader->store, true);
    batch->caught_up_ms = 0;
    batch->progress = (struct feed_progress){0};
    batch->diag->text[0] = '\0';
    batch->started_count = 0;
    buffer_reset(&batch->recorder.changes);
    for (int i = 0; error == PAWL_OK && !is_complete(batch, i); i++) {
        error = page_read(batch);
        publisher_keep_alive(&batch->reader->publisher);
    }
    if (error == PAWL_OK)
        error = row_cache_flush(&batch->cache);
    else
        row_cache_discard(&batch->cache);
    pawl_answer_free(batch->run);
    batch->run = NULL;
    FAILPOINT("stats-before-commit");
    TRY(batch_end(batch, error));
    FAILPOINT("stats-after-commit");
    gaps_defer(batch->reader, &batch->progress);
    feed_health_advance(&batch->reader->health, &batch->progress);
    return PAWL_OK;
}

static bool is_permanent(enum pawl_error error)
{
    return error == PAWL_E_UNAUTHENTICATED || error == PAWL_E_FORBIDDEN ||
           error == PAWL_E_WRONG_CLUSTER || error == PAWL_E_CORRUPT;
}

/* Returns as soon as there is an event. The next batch reads it again, and reports any error. */
static void event_await(struct batch *batch)
{
    const struct pawl_events events = {.size = sizeof events,
                                       .after = batch->cursor,
                                       .types = batch->types,
                                       .waits = true,
                                       .timeout_ms = IDLE_TIMEOUT_MS,
                                       .omit_payloads = true};
    struct pawl_answer *answer = NULL;
    (void)pawl_events(batch->reader->pawl, &events, &answer, NULL);
    pawl_answer_free(answer);
}

/* Before the pause, this reader is usually further in the feed than a peer, and after it the peer
 * is. coverage_yields_to may need either case to decide. */
static void batch_await(struct batch *batch)
{
    const uint64_t event_count = batch->progress.event_count;
    batch->empty_count = event_count == 0 ? batch->empty_count + 1 : 0;
    if (peers_copy(batch->reader))
        return;

    pause_ms(event_count >= BUSY_EVENT_COUNT ? BUSY_POLL_MS : POLL_MS);
    if (batch->empty_count >= IDLE_BATCH_COUNT)
        event_await(batch);
    (void)peers_copy(batch->reader);
}

enum pawl_error follow_feed(struct reader *reader, struct pawl_diag *diag)
{
    struct batch batch = {.reader = reader, .diag = diag};
    uint64_t seed;
    randombytes_buf(&seed, sizeof seed);
    change_recorder_init(&batch.recorder, &batch.transaction.rows);
    row_cache_init(&batch.cache,
                   reader->peers.count > 0 ? &batch.recorder.rows : &batch.transaction.rows, seed);
    fold_types(batch.types);
    for (;;) {
        const enum pawl_error error = batch_run(&batch);
        if (is_permanent(error)) {
            buffer_done(&batch.recorder.changes);
            return error;
        }
        if (error != PAWL_OK) {
            const char *problem = diag->text[0] ? diag->text : pawl_error_text(error);
            reader_set_freshness(reader, NULL, problem);
            feed_health_fail(&reader->health, problem);
            pause_ms(RETRY_MS);
        } else if (batch.caught_up_ms == 0) {
            reader_set_freshness(reader, NULL, "");
            (void)peers_copy(reader);
        } else {
            reader_set_freshness(reader, &batch.caught_up_ms, "");
            batch_await(&batch);
        }
    }
}
