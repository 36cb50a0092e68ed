#include "programs/sql/outbox/outbox.h"

#include <poll.h>

#include "client/open.h"
#include "programs/common/shell/session.h"
#include "programs/sql/outbox/delivered.h"
#include "proto/base/failpoint.h"
#include "runtime/clock.h"
#include "runtime/log.h"
#include "runtime/prometheus.h"

enum {
    POLL_MS = 100,
    RETRY_MS = 500,
    COUNT_MS = 1000,
    KEEP_ALIVE_MS = 250, /* below the shortest timeout of a resource */
    SEND_MS = 2000,      /* after which a round sends no further row */
    ANSWER_MS = 3000,
    STOP_MS = ANSWER_MS + 1000,
    WARNING_MS = 30000,
};

struct round {
    struct outbox *outbox;
    struct table table;
    struct watch watch;
    struct row *rows;
    size_t count;
    uint64_t alive_at_ms;
    bool is_lost; /* the transaction has failed */
    bool must_prune;
    uint32_t pause_ms; /* before the next round */
};

static bool should_warn(uint64_t *warned_at_ms)
{
    const uint64_t now_ms = clock_monotonic_ms();
    if (*warned_at_ms != 0 && now_ms - *warned_at_ms < WARNING_MS)
        return false;
    *warned_at_ms = now_ms;
    return true;
}

/* ---- sending ---- */

static void keep_alive(struct round *round)
{
    if (round->is_lost || clock_monotonic_ms() - round->alive_at_ms < KEEP_ALIVE_MS)
        return;
    round->is_lost = !table_keep_alive(&round->table);
    round->alive_at_ms = clock_monotonic_ms();
}

/* Rules can be slow, so this may shorten the window. It also ends at a row whose workflow is
 * undecided, because any later row may belong to that workflow. */
static void rows_prepare(struct round *round)
{
    const uint64_t until_ms = clock_monotonic_ms() + SEND_MS;
    struct arena scratch = {0};
    for (size_t i = 0; i < round->count; i++) {
        row_prepare(&round->rows[i], &round->outbox->rules, &scratch);
        keep_alive(round);
        if (clock_monotonic_ms() >= until_ms || round->rows[i].request.is_undecided)
            round->count = i + 1;
    }
    arena_done(&scratch);
}

static void rows_send(struct round *round)
{
    struct outbox *outbox = round->outbox;
    const uint64_t until_ms = clock_monotonic_ms() + SEND_MS;
    delivery_begin(&outbox->delivery, round->rows, round->count);
    while (delivery_advance(&outbox->delivery, !round->is_lost && outbox->stopped_at_ms == 0 &&
                                                   clock_monotonic_ms() < until_ms)) {
        const int loop_ms = pawl_loop_prepare(outbox->loop);
        (void)poll(&(struct pollfd){pawl_loop_fd(outbox->loop), POLLIN, 0}, 1,
                   loop_ms >= 0 && loop_ms < POLL_MS ? loop_ms : POLL_MS);
        pawl_loop_run(outbox->loop);
        keep_alive(round);
    }
    delivery_end(&outbox->delivery);
}

static void rows_report(struct round *round)
{
    struct outbox *outbox = round->outbox;
    const char *name = outbox->pool->name;
    uint32_t finished = 0, retried = 0;
    for (const struct row *row = round->rows; row < round->rows + round->count; row++) {
        const bool is_retried = row->state == ROW_HELD && row->error[0] != '\0';
        outbox->metrics[OUTBOX_DELIVERED] += row->state == ROW_DELIVERED;
        outbox->metrics[OUTBOX_REJECTED] += row->state == ROW_REJECTED;
        finished += row->state == ROW_DELIVERED || row->state == ROW_REJECTED;
        retried += is_retried;
        if (row->state == ROW_REJECTED) /* the cause can quote the payload */
            log_print("warn",
                      "%s: row %lld of pawl_outbox is rejected: its column 'error' has the cause",
                      name, (long long)row->seq);
        else if (is_retried && should_warn(&outbox->retry_warned_at_ms))
            log_print("warn", "%s: row %lld of pawl_outbox will be sent again: %s", name,
                      (long long)row->seq, row->error);
    }
    outbox->metrics[OUTBOX_RETRIES] += retried;
    /* Under a rate quota, every round finishes a few rows and repeats all the others. */
    if (round->count > 0)
        round->pause_ms = finished > 0 && retried < RETRY_MS ? retried : RETRY_MS;
}

/* ---- restores ---- */

/* After a failure, the rows go on under the last lineage. If they reach a restored cluster, they
 * only count as lost, and are recognised when they are sent again. */
static void lineage_update(struct outbox *outbox)
{
    struct pawl_answer *answer = NULL;
    struct lineage lineage;
    struct bytes status = {NULL, 0};
    if (outbox->lineage_at_ms != 0 && clock_monotonic_ms() - outbox->lineage_at_ms < COUNT_MS)
        return;

    if (pawl_status(outbox->blocking, &answer, NULL) == PAWL_OK)
        status.data = pawl_answer_msgpack(answer, &status.size);
    if (lineage_read(status, &lineage)) {
        if (strcmp(lineage.cluster, outbox->lineage.cluster) != 0 ||
            lineage.former_count != outbox->lineage.former_count)
            outbox->may_lack_rows = lineage.former_count > 0;
        outbox->lineage = lineage;
        outbox->lineage_at_ms = clock_monotonic_ms();
    }
    pawl_answer_free(answer);
}

static bool may_send(const struct outbox *outbox)
{
    return outbox->lineage.cluster[0] != '\0' && !outbox->lineage.is_paused;
}

static bool copies_inspect(struct round *round)
{
    struct outbox *outbox = round->outbox;
    bool exists;
    if (!delivered_exists(&round->table, &exists))
        return false;

    if (!exists && outbox->copies != COPIES_WITHOUT_TABLE) {
        /* Waiting for an administrator instead would turn an upgrade into an outage. */
        const bool has_created = delivered_create(&round->table);
        const struct failure failure = round->table.failure;
        /* The creation also fails if another connector has just made the table. */
        if (round->table.connection->is_broken || !delivered_exists(&round->table, &exists))
            return false;

        if (has_created)
            log_print("info", "%s: created the table pawl_delivered", outbox->pool->name);
        else if (!exists)
            log_print("warn",
                      "%s: cannot create the table pawl_delivered: %s; without it, a restore loses "
                      "the rows after its backup; run the statements that `pawl sql schema` prints",
                      outbox->pool->name, failure.text);
    }
    outbox->copies = exists ? COPIES_KEPT : COPIES_WITHOUT_TABLE;
    return !exists || !may_send(outbox) || delivered_has_expired(&round->table, &round->must_prune);
}

/* Holds the lock, and releases it. */
static bool copies_tend(struct round *round)
{
    struct outbox *outbox = round->outbox;
    uint64_t count = 0;
    if ((outbox->may_lack_rows &&
         !delivered_return_lost(&round->table, &outbox->lineage, &count)) ||
        (round->must_prune && !delivered_prune(&round->table)) ||
        !table_commit(&round->table, NULL, 0, NULL))
        return false;

    if (count > 0)
        log_print("warn", "%s: pawl was restored from a backup; delivering %llu row(s) again",
                  outbox->pool->name, (unsigned long long)count);
    outbox->may_lack_rows = false;
    round->pause_ms = 0;
    return true;
}

/* ---- rounds ---- */

static bool window_deliver(struct round *round)
{
    const bool keeps_copies = round->outbox->copies == COPIES_KEPT;
    const char *copy =
        keeps_copies ? delivered_copy_statement(&round->table, &round->outbox->lineage) : NULL;
    if ((keeps_copies && copy == NULL) || !table_read(&round->table, &round->rows, &round->count))
        return false;
    FAILPOINT("sql.outbox_read");
    round->alive_at_ms = clock_monotonic_ms();
    rows_prepare(round);
    rows_send(round);
    FAILPOINT("sql.outbox_sent");
    const bool has_committed =
        !round->is_lost && table_commit(&round->table, round->rows, round->count, copy);
    if (has_committed)
        rows_report(round);
    for (size_t i = 0; i < round->count; i++)
        buffer_done(&round->rows[i].request.storage);
    return has_committed;
}

static bool table_serve(struct round *round)
{
    struct outbox *outbox = round->outbox;
    int64_t oldest_s, rejected;
    bool is_locked;
    if (!table_age(&round->table, &oldest_s))
        return false;
    outbox->metrics[OUTBOX_OLDEST_SECONDS] = oldest_s > 0 ? (uint64_t)oldest_s : 0;
    if (clock_monotonic_ms() - outbox->counted_at_ms >= COUNT_MS) {
        const char *risk;
        if (!table_count_rejected(&round->table, &rejected) ||
            !table_inspect(&round->table, &risk) || !copies_inspect(round))
            return false;
        if (risk != NULL && risk != outbox->risk)
            log_print("warn", "%s: pawl_outbox %s", outbox->pool->name, risk);
        outbox->risk = risk;
        outbox->metrics[OUTBOX_REJECTED_ROWS] = (uint64_t)rejected;
        outbox->counted_at_ms = clock_monotonic_ms();
    }
    const bool tends =
        outbox->copies == COPIES_KEPT && (outbox->may_lack_rows || round->must_prune);
    if (!may_send(outbox) || (oldest_s < 0 && !tends) ||
        (table_lock(&round->table, &is_locked) &&
         (!is_locked || (tends ? copies_tend(round) : window_deliver(round)))))
        return !round->table.has_stuck_row;
    round->table.connection->is_broken = true;
    return false;
}

static bool is_overdue(void *self)
{
    const uint64_t stopped_at_ms = ((struct outbox *)self)->stopped_at_ms;
    return stopped_at_ms != 0 && clock_monotonic_ms() >= stopped_at_ms + STOP_MS;
}

/* Returns the pause before the next round. */
static uint32_t round_run(struct outbox *outbox, struct arena *arena)
{
    struct pool *pool = outbox->pool;
    struct round round = {.outbox = outbox,
                          .table = {.arena = arena},
                          .watch = {.deadline_ms = clock_monotonic_ms() + SEND_MS + SEND_MS +
                                                   ANSWER_MS + pool->timeout_ms,
                                    .is_cancelled = is_overdue,
                                    .user = outbox,
                                    .is_extra = true},
                          .pause_ms = POLL_MS};
    const struct failure *failure = &round.table.failure;
    round.table.connection = pool_borrow(pool, &round.watch, &round.table.failure);
    const bool is_up = round.table.connection != NULL && table_serve(&round);
    if (round.table.connection != NULL)
        pool_return(pool, round.table.connection);
    if (!is_up && (should_warn(&outbox->table_warned_at_ms) || outbox->metrics[OUTBOX_UP]))
        log_print("warn", "%s: cannot use pawl_outbox: %s%s", pool->name, failure->text,
                  failure->kind == FAILURE_MISSING_TABLE
                      ? "; create it with the statements that `pawl sql schema` prints"
                      : "");
    outbox->metrics[OUTBOX_UP] = is_up;
    return is_up ? round.pause_ms : RETRY_MS;
}

static void *rounds_run(void *self)
{
    struct outbox *outbox = self;
    struct arena arena = {.limit = 8 * LARGE_VALUE_BYTES_MAX}; /* a window, also as base64 */
    while (outbox->stopped_at_ms == 0) {
        lineage_update(outbox);
        const uint32_t wait_ms = round_run(outbox, &arena);
        arena_reset(&arena);
        (void)pawl_loop_prepare(outbox->loop); /* an idle session has timers too */
        pawl_loop_run(outbox->loop);
        for (uint32_t ms = 0; ms < wait_ms && outbox->stopped_at_ms == 0; ms += POLL_MS)
            pause_ms(POLL_MS);
    }
    arena_done(&arena);
    return NULL;
}

/* ---- lifecycle ---- */

enum pawl_error outbox_read(const struct document *document, const struct resource *resource,
                            struct pool *pool, struct outbox **outbox_out)
{
    const struct bytes list = value_member(resource->settings, "outbox");
    *outbox_out = NULL;
    if (list.size == 0)
        return PAWL_OK;
    struct outbox *outbox = ARENA_NEW(document->arena, struct outbox);
    if (outbox == NULL)
        return PAWL_E_NO_MEMORY;
    outbox->pool = pool;
    outbox->rules.resource = resource->type;
    *outbox_out = outbox;
    return topic_rules_read(document, list, &outbox->rules);
}

enum pawl_error outbox_open(struct outbox *outbox, struct pawl_options options,
                            struct pawl_diag *diag)
{
    TRY(pawl_loop_new(&outbox->loop, diag));
    options.timeout_ms = ANSWER_MS;
    TRY(handle_open_raw(&options, &outbox->blocking, diag));
    options.loop = outbox->loop;
    TRY(handle_open_raw(&options, &outbox->delivery.pawl, diag));
    outbox->has_thread = pthread_create(&outbox->thread, NULL, rounds_run, outbox) == 0;
    return outbox->has_thread ? PAWL_OK
                              : diag_fail(diag, PAWL_E_NO_MEMORY, "cannot start a thread");
}

void outbox_stop(struct outbox *outbox)
{
    outbox->stopped_at_ms = clock_monotonic_ms();
}

void outbox_close(struct outbox *outbox)
{
    if (outbox->has_thread)
        pthread_join(outbox->thread, NULL);
    pawl_close(outbox->blocking);
    pawl_close(outbox->delivery.pawl);
    pawl_loop_free(outbox->loop);
}

void outbox_metrics_write(struct outbox *const *outboxes, size_t count, struct buffer *out)
{
    static const char *const families[OUTBOX_METRIC_COUNT][3] = {
        [OUTBOX_UP] = {"pawl_sql_outbox_up", "gauge", "1 while the table can be used"},
        [OUTBOX_OLDEST_SECONDS] = {"pawl_sql_outbox_oldest_seconds", "gauge",
                                   "The age of the first pending row"},
        [OUTBOX_REJECTED_ROWS] = {"pawl_sql_outbox_rejected_rows", "gauge",
                                  "Rows in the table that have an error"},
        [OUTBOX_DELIVERED] = {"pawl_sql_outbox_delivered_total", "counter",
                              "Rows that were deleted after pawl acknowledged them"},
        [OUTBOX_REJECTED] = {"pawl_sql_outbox_rejections_total", "counter",
                             "Rows that were marked with an error"},
        [OUTBOX_RETRIES] = {"pawl_sql_outbox_retries_total", "counter",
                            "Requests whose row stayed in the table to be sent again"}};
    for (size_t metric = 0; metric < OUTBOX_METRIC_COUNT; metric++) {
        const char *const *family = families[metric];
        prometheus_family(out, family[0], family[1], family[2]);
        for (size_t i = 0; i < count; i++)
            prometheus_sample(out, family[0], LABELS("resource", outboxes[i]->pool->name),
                              (double)outboxes[i]->metrics[metric]);
    }
}
