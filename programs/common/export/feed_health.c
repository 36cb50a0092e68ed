#include "programs/common/export/feed_health.h"

#include <stdio.h>

#include "runtime/log.h"

#include "proto/value/value.h"
#include "runtime/clock.h"
#include "runtime/prometheus.h"
#include "workflow/time/timestamp.h"

void feed_health_init(struct feed_health *health, const char *name)
{
    *health = (struct feed_health){.name = name,
                                   .mutex = PTHREAD_MUTEX_INITIALIZER,
                                   .total.position_ms = clock_wall_ms(),
                                   .problem = {.text = "the event feed has not been read yet"}};
}

/* Returns the number of events, and the time of the last one if there is one. */
static uint32_t events_scan(struct bytes page, uint64_t *last_ms_out)
{
    struct value_cursor cursor = value_cursor_of(value_map_part(page, BYTES_LITERAL("events")));
    struct value_head head;
    struct bytes event = {0};
    int64_t us;
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return 0;
    for (uint32_t i = 0; i < head.count; i++)
        if (value_take(&cursor, &event) != PAWL_OK)
            return 0;
    if (head.count > 0 &&
        timestamp_parse(value_map_string(event, BYTES_LITERAL("time")), &us) == NULL)
        *last_ms_out = (uint64_t)us / 1000;
    return head.count;
}

static bool has_member(struct bytes page, const char *key)
{
    return value_kind_of(value_map_part(page, bytes_string(key))) != VALUE_NULL;
}

void feed_progress_add(struct feed_progress *progress, struct bytes page, uint64_t asked_ms)
{
    progress->event_count += events_scan(page, &progress->position_ms);
    progress->gap_count += has_member(page, "missingUpTo") || has_member(page, "setBackTo");
    if (!value_map_is_true(page, BYTES_LITERAL("areMore")))
        progress->position_ms = asked_ms;
}

void feed_health_advance(struct feed_health *health, const struct feed_progress *progress)
{
    pthread_mutex_lock(&health->mutex);
    const bool has_resumed = health->problem.text[0] != '\0' && health->error_count > 0;
    if (progress->position_ms != 0)
        health->total.position_ms = progress->position_ms;
    health->total.event_count += progress->event_count;
    health->total.gap_count += progress->gap_count;
    health->problem.text[0] = '\0';
    pthread_mutex_unlock(&health->mutex);
    if (has_resumed)
        log_print("info", "%s: resumed", health->name);
}

void feed_health_fail(struct feed_health *health, const char *problem)
{
    pthread_mutex_lock(&health->mutex);
    const bool is_new = strcmp(health->problem.text, problem) != 0;
    (void)diag_fail(&health->problem, PAWL_OK, "%s", problem);
    health->error_count++;
    pthread_mutex_unlock(&health->mutex);
    if (is_new)
        log_print("warn", "%s: %s", health->name, problem);
}

bool feed_health_is_ready(struct feed_health *health, struct pawl_diag *problem_out)
{
    pthread_mutex_lock(&health->mutex);
    *problem_out = health->problem;
    pthread_mutex_unlock(&health->mutex);
    return problem_out->text[0] == '\0';
}

static void families_write(struct feed_health *const *healths, size_t count, bool has_lag,
                           struct buffer *out)
{
    static const struct {
        const char *name, *type, *help;
    } families[] = {
        {"pawl_feed_lag_seconds", "gauge",
         "Time since the point up to which the feed is processed"},
        {"pawl_feed_events_total", "counter", "History events processed"},
        {"pawl_feed_gaps_total", "counter", "Pages that reported deleted history or a restore"},
        {"pawl_feed_errors_total", "counter", "Failed attempts to read or process a page"},
    };
    const uint64_t now_ms = clock_wall_ms();
    for (size_t f = has_lag ? 0 : 1; f < sizeof families / sizeof *families; f++) {
        prometheus_family(out, families[f].name, families[f].type, families[f].help);
        for (size_t i = 0; i < count; i++) {
            struct feed_health *health = healths[i];
            pthread_mutex_lock(&health->mutex);
            const struct feed_progress *total = &health->total;
            const uint64_t lag_ms = now_ms > total->position_ms ? now_ms - total->position_ms : 0;
            const double values[] = {(double)lag_ms / 1000, (double)total->event_count,
                                     (double)total->gap_count, (double)health->error_count};
            pthread_mutex_unlock(&health->mutex);
            prometheus_sample(out, families[f].name, LABELS("reader", health->name), values[f]);
        }
    }
}

void feed_health_write(struct feed_health *const *healths, size_t count, struct buffer *out)
{
    families_write(healths, count, true, out);
}

void feed_health_write_counters(struct feed_health *health, struct buffer *out)
{
    families_write(&health, 1, false, out);
}
