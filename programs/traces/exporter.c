#include "programs/traces/exporter.h"

#include "proto/base/failpoint.h"
#include "proto/value/value.h"
#include "runtime/log.h"
#include "runtime/prometheus.h"

static void gaps_note(struct exporter *exporter, struct bytes page)
{
    int64_t index;
    const bool is_gap = value_integer(value_map_part(page, BYTES_LITERAL("missingUpTo")), &index);
    if (is_gap && !exporter->is_in_gap)
        log_print("warn",
                  "workflows were deleted before their history was read; spans up to log index "
                  "%lld may be missing",
                  (long long)index);
    exporter->is_in_gap = is_gap;
    if (value_integer(value_map_part(page, BYTES_LITERAL("setBackTo")), &index)) {
        log_print("warn", "the cluster was restored from a backup; resuming at log index %lld",
                  (long long)index);
        runs_clear(&exporter->runs);
    }
}

static enum pawl_error page_convert(struct exporter *exporter, struct bytes page,
                                    struct pawl_diag *diag)
{
    struct value_cursor cursor = value_cursor_of(value_map_part(page, BYTES_LITERAL("events")));
    struct value_head head;
    buffer_reset(&exporter->output.batch);
    TRY(value_next(&cursor, &head));
    for (uint32_t i = 0; i < head.count; i++) {
        struct history_event event;
        struct bytes map;
        struct id128 run;
        TRY(value_take(&cursor, &map));
        TRY(history_event_read(map, &event));
        if (id128_parse(event.run, &run) &&
            (exporter->output.continues_callers || sampler_keeps(&exporter->output.sampler, run)))
            TRY(runs_apply(&exporter->runs, run, &event, &exporter->output, diag));
    }
    return exporter->output.batch.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

/* Retries here, because reading the page again would also mean rebuilding its runs. */
static enum pawl_error batch_deliver(struct exporter *exporter, struct pawl_diag *diag)
{
    struct bytes rest = buffer_bytes(&exporter->output.batch);
    for (uint32_t wait_ms = 0;;) {
        const enum pawl_error error = collector_send(&exporter->collector, &rest, diag);
        if (error == PAWL_OK)
            return PAWL_OK;
        feed_health_fail(&exporter->feed.health, diag->text);
        wait_ms = feed_backoff_ms(wait_ms);
        const uint32_t asked_ms = exporter->collector.retry_after_ms;
        if (!feed_pause(&exporter->feed, asked_ms > wait_ms ? asked_ms : wait_ms))
            return error;
    }
}

static enum pawl_error page_export(struct exporter *exporter, struct bytes page, const char *next,
                                   struct pawl_diag *diag)
{
    TRY(page_convert(exporter, page, diag));
    TRY(batch_deliver(exporter, diag));
    if (exporter->output.batch.size > 0)
        FAILPOINT("traces-before-cursor");
    return strcmp(next, exporter->feed.cursor) != 0 ? cursor_store(&exporter->cursor, next, diag)
                                                    : PAWL_OK;
}

enum pawl_error exporter_page_take(void *user, struct bytes page, const char *next,
                                   struct pawl_diag *diag)
{
    struct exporter *exporter = user;
    gaps_note(exporter, page);
    const enum pawl_error error = page_export(exporter, page, next, diag);
    if (error != PAWL_OK)
        runs_clear(&exporter->runs); /* they are ahead of the cursor */
    return error;
}

void exporter_metrics_write(void *user, struct buffer *out)
{
    struct exporter *exporter = user;
    feed_health_write((struct feed_health *[]){&exporter->feed.health}, 1, out);
    prometheus_single(out, "pawl_traces_spans_exported_total", "counter",
                      "Spans that the collector accepted", NULL,
                      (double)exporter->collector.exported_count);
    prometheus_single(out, "pawl_traces_spans_rejected_total", "counter",
                      "Spans that the collector rejected permanently", NULL,
                      (double)exporter->collector.rejected_count);
}

bool exporter_is_ready(void *user, struct pawl_diag *problem_out)
{
    struct exporter *exporter = user;
    return feed_health_is_ready(&exporter->feed.health, problem_out);
}
