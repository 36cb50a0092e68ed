#include "programs/common/export/feed.h"

#include <stdio.h>

#include "programs/common/shell/session.h"
#include "runtime/clock.h"

/* Polling, unlike a waiting read, makes batches under load, and each answer proves the lag. */
enum { POLL_MS = 100, RETRY_MS_MAX = 5000 };

static enum pawl_error page_deliver(struct feed *feed, struct bytes page, struct pawl_diag *diag)
{
    const struct bytes text = value_map_string(page, BYTES_LITERAL("next"));
    char next[FEED_CURSOR_BYTES];
    snprintf(next, sizeof next, "%.*s", (int)text.size, (const char *)text.data);
    TRY(feed->page_take(feed->user, page, next, diag));
    memcpy(feed->cursor, next, sizeof next);
    return PAWL_OK;
}

static enum pawl_error page_follow(struct feed *feed, bool *has_more_out, struct pawl_diag *diag)
{
    const struct pawl_events events = {.size = sizeof events,
                                       .after = feed->cursor[0] != '\0' ? feed->cursor : NULL,
                                       .types = feed->types,
                                       .definition = feed->definition};
    const uint64_t asked_ms = clock_wall_ms();
    struct pawl_answer *answer = NULL;
    size_t size;
    diag->text[0] = '\0';
    enum pawl_error error = pawl_events(feed->pawl, &events, &answer, diag);
    if (error != PAWL_OK) {
        pawl_answer_free(answer); /* a rejection can have one */
        return error;
    }
    const void *data = pawl_answer_msgpack(answer, &size);
    const struct bytes page = bytes_of(data, size);
    error = page_deliver(feed, page, diag);
    if (error == PAWL_OK) {
        struct feed_progress progress = {0};
        feed_progress_add(&progress, page, asked_ms);
        feed_health_advance(&feed->health, &progress);
    }
    *has_more_out = value_map_is_true(page, BYTES_LITERAL("areMore"));
    pawl_answer_free(answer);
    return error;
}

static bool is_permanent(enum pawl_error error)
{
    return error == PAWL_E_UNAUTHENTICATED || error == PAWL_E_FORBIDDEN ||
           error == PAWL_E_WRONG_CLUSTER || error == PAWL_E_CORRUPT || error == PAWL_E_INVALID;
}

uint32_t feed_backoff_ms(uint32_t last_ms)
{
    return 2 * last_ms + POLL_MS < RETRY_MS_MAX ? 2 * last_ms + POLL_MS : RETRY_MS_MAX;
}

bool feed_pause(const struct feed *feed, uint32_t ms)
{
    for (uint32_t waited_ms = 0; waited_ms < ms && !feed->is_stopping; waited_ms += POLL_MS)
        pause_ms(POLL_MS);
    return !feed->is_stopping;
}

enum pawl_error feed_follow(struct feed *feed, struct pawl_diag *diag)
{
    uint32_t wait_ms = POLL_MS;
    while (!feed->is_stopping) {
        bool has_more = false;
        const enum pawl_error error = page_follow(feed, &has_more, diag);
        if (is_permanent(error))
            return error;
        if (error == PAWL_OK) {
            wait_ms = has_more ? 0 : POLL_MS;
        } else if (!feed->is_stopping) {
            feed_health_fail(&feed->health, diag->text[0] ? diag->text : pawl_error_text(error));
            wait_ms = feed_backoff_ms(wait_ms);
        }
        (void)feed_pause(feed, wait_ms);
    }
    return PAWL_OK;
}
