#include "programs/traces/runs.h"

#include <search.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/value/value.h"

/* A page of a history has up to 10,000 events. What precedes all these pages is unknown: the start
 * of an open step or wait, and the caller. */
enum { RUNS_MAX = 200000, HISTORY_PAGES_MAX = 16, PLACE_BYTES = 96 };

static int run_compare(const void *a, const void *b)
{
    const struct traced_run *first = a, *second = b;
    return memcmp(first->id.byte, second->id.byte, sizeof first->id.byte);
}

static void run_free(void *run)
{
    traced_run_done(run);
    free(run);
}

void runs_clear(struct runs *runs)
{
    tdestroy(runs->tree, run_free);
    runs->tree = NULL;
    runs->count = 0;
}

static struct bytes member_of(const struct pawl_answer *answer, const char *key)
{
    size_t size;
    const void *data = pawl_answer_msgpack(answer, &size);
    return value_map_part(bytes_of(data, size), bytes_string(key));
}

/* An event's id, INDEX-ORDINAL-NUMBER, is the place behind the event. */
static void place_before(struct bytes id, char place_out[PLACE_BYTES])
{
    char text[PLACE_BYTES], *at = text;
    unsigned long long parts[3];
    snprintf(text, sizeof text, "%.*s", (int)id.size, (const char *)id.data);
    for (size_t i = 0; i < 3; i++)
        parts[i] = strtoull(at + (*at == '-'), &at, 10);
    snprintf(place_out, PLACE_BYTES, "%llu-%llu-%llu", parts[0], parts[1], parts[2] - 1);
}

static enum pawl_error page_replay(struct traced_run *run, const struct pawl_answer *page)
{
    struct value_cursor cursor = value_cursor_of(member_of(page, "events"));
    struct value_head head;
    TRY(value_next(&cursor, &head));
    for (uint32_t i = 0; i < head.count; i++) {
        struct history_event event;
        struct bytes map;
        TRY(value_take(&cursor, &map));
        TRY(history_event_read(map, &event));
        TRY(traced_run_apply(run, &event, NULL));
    }
    return PAWL_OK;
}

/* Applies the history that precedes `next`. Pages arrive newest first. */
static enum pawl_error history_replay(struct pawl *pawl, struct traced_run *run,
                                      const struct history_event *next, struct pawl_diag *diag)
{
    struct pawl_answer *pages[HISTORY_PAGES_MAX] = {0};
    char id[37], place[PLACE_BYTES];
    const struct pawl_target target = {.size = sizeof target, .run = id, .before = place};
    enum pawl_error error = PAWL_OK;
    size_t count = 0;
    id128_format(run->id, id);
    place_before(next->id, place);
    while (count < HISTORY_PAGES_MAX) {
        struct bytes previous;
        error = pawl_history(pawl, &target, &pages[count], diag);
        if (error != PAWL_OK)
            pawl_answer_free(pages[count]); /* a rejection can have one */
        if (error != PAWL_OK || !value_string(member_of(pages[count++], "previous"), &previous))
            break;
        snprintf(place, sizeof place, "%.*s", (int)previous.size, (const char *)previous.data);
    }
    if (error == PAWL_E_NOT_FOUND) /* deleted since the feed was read */
        error = PAWL_OK;
    while (count-- > 0) {
        if (error == PAWL_OK)
            error = page_replay(run, pages[count]);
        pawl_answer_free(pages[count]);
    }
    return error;
}

static struct traced_run *run_add(struct runs *runs, struct id128 id)
{
    struct traced_run *run = malloc(sizeof *run);
    if (run == NULL)
        return NULL;
    *run = (struct traced_run){.id = id};
    if (runs->count == RUNS_MAX)
        runs_clear(runs);
    if (tsearch(run, &runs->tree, run_compare) == NULL) {
        free(run);
        return NULL;
    }
    runs->count++;
    return run;
}

enum pawl_error runs_apply(struct runs *runs, struct id128 id, const struct history_event *event,
                           struct span_output *output, struct pawl_diag *diag)
{
    struct traced_run **found = tfind(&(struct traced_run){.id = id}, &runs->tree, run_compare);
    struct traced_run *run = found != NULL ? *found : run_add(runs, id);
    if (run == NULL)
        return PAWL_E_NO_MEMORY;
    if (found == NULL && !history_event_is_first(event))
        TRY(history_replay(runs->pawl, run, event, diag));
    TRY(traced_run_apply(run, event, output));
    if (run->is_closed) {
        (void)tdelete(run, &runs->tree, run_compare);
        runs->count--;
        run_free(run);
    }
    return PAWL_OK;
}
