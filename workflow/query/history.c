/* The history of a run: its chain of records, walked back and told forwards, in pages from the
 * newest to the oldest. A page names the place before its first event, where the page before it
 * ends, and the one behind its last event, where what happens later begins. So a page costs what it
 * holds, however long the history is.
 */
#include <stdio.h>

#include "workflow/query/scan/answer.h"

#include "proto/base/array.h"
#include "workflow/query/query.h"
#include "workflow/rows/find.h"

/* Of one page. */
enum { EVENTS_MAX = 10000 };
#define HISTORY_BYTES_MAX (FRAME_BYTES_MAX / 2)

/* In the chain, behind the first event_count events of a record; index 0: before all of it. */
struct place {
    uint64_t index;
    uint32_t ordinal;
    uint32_t event_count;
};

struct told {
    uint64_t time_us;
    struct journal_event event;
};

struct chain {
    struct told *events; /* newest first */
    size_t count, capacity;
    size_t bytes;
    struct place begin; /* where it begins */
    struct place end;   /* and ends; index 0: nothing has happened */
    struct place after; /* it is not to begin before; index 0: anywhere */
    bool is_full;
    bool is_truncated; /* what came before is no longer kept */
};

static enum pawl_error chain_add(struct query *query, const struct query_run *run,
                                 struct chain *chain, struct told told)
{
    TRY(query_event_shown(query, run, &told.event));
    TRY(query_event_turn(query, run, &told.event));
    if (!ARENA_RESERVE(query->arena, &chain->events, &chain->capacity, chain->count + 1))
        return PAWL_E_NO_MEMORY;
    chain->events[chain->count++] = told;
    chain->bytes += 256 + journal_event_bytes(&told.event);
    return PAWL_OK;
}

/* How many events of the record at the chain's beginning are not wanted. */
static uint32_t unwanted_count(const struct chain *chain)
{
    const struct place *begin = &chain->begin, *after = &chain->after;
    if (begin->index != after->index || begin->ordinal != after->ordinal)
        return 0;
    return after->event_count < begin->event_count ? after->event_count : begin->event_count;
}

/* The events of a record before chain->begin, the newest first, until there is no room. */
static enum pawl_error record_add(struct query *query, const struct query_run *run,
                                  struct chain *chain, const struct journal_record *record)
{
    const struct journal_event *events = record->events.elements;
    const uint32_t unwanted = unwanted_count(chain);
    while (chain->begin.event_count > unwanted) {
        chain->is_full = chain->count == EVENTS_MAX || chain->bytes > HISTORY_BYTES_MAX;
        if (chain->is_full)
            return PAWL_OK;
        const struct journal_event *event = &events[--chain->begin.event_count];
        TRY(chain_add(query, run, chain,
                      (struct told){.time_us = record->time_us, .event = *event}));
    }
    return PAWL_OK;
}

/* PAWL_E_INVALID: the place is none of this run. */
static enum pawl_error record_at(struct query *query, const struct query_run *run,
                                 const struct place *place, struct journal_record *record_out)
{
    struct bytes value;
    TRY(changes_get(&query->rows, TABLE_JOURNAL,
                    key_journal(query->arena, place->index, place->ordinal), &value));
    TRY(journal_record_read(value, query->arena, record_out));
    return id128_equal(record_out->run, run->id) ? PAWL_OK : PAWL_E_INVALID;
}

/* Records stand in the order of their places. */
static bool is_behind_after(const struct chain *chain)
{
    const struct place *begin = &chain->begin, *after = &chain->after;
    return begin->index > after->index ||
           (begin->index == after->index && begin->ordinal >= after->ordinal);
}

static enum pawl_error chain_walk(struct query *query, const struct query_run *run,
                                  struct chain *chain)
{
    while (chain->begin.index != 0 && !chain->is_full) {
        struct journal_record record;
        enum pawl_error error = record_at(query, run, &chain->begin, &record);
        if (error == PAWL_E_NOT_FOUND) { /* retention has cut it off */
            chain->is_truncated = true;
            chain->begin = (struct place){0};
            return PAWL_OK;
        }
        TRY(error);
        if (chain->begin.event_count > record.events.count)
            chain->begin.event_count = (uint32_t)record.events.count;
        if (chain->end.index == 0)
            chain->end = chain->begin;
        TRY(record_add(query, run, chain, &record));
        if (chain->is_full)
            return PAWL_OK;
        chain->begin = (struct place){.index = record.previous_index,
                                      .ordinal = record.previous_ordinal,
                                      .event_count = UINT32_MAX};
        if (!is_behind_after(chain))
            chain->begin = (struct place){0};
    }
    return PAWL_OK;
}

/* A place as text: index-ordinal-count. Ids of events may have a cluster behind it (events.c). */

static void place_pack(struct buffer *out, const char *key, const struct place *place)
{
    char text[64];
    pack_text(out, key);
    if (place->index == 0) {
        pack_null(out);
        return;
    }
    snprintf(text, sizeof text, "%llu-%u-%u", (unsigned long long)place->index, place->ordinal,
             place->event_count);
    pack_text(out, text);
}

static bool place_read(struct bytes text, struct place *place_out)
{
    uint64_t index, ordinal, count;
    struct id128 cluster;
    if (!query_number_take(&text, UINT64_MAX, &index) ||
        !query_number_take(&text, UINT32_MAX, &ordinal) ||
        !query_number_take(&text, UINT32_MAX, &count) ||
        (text.size > 0 && !id128_parse(text, &cluster)))
        return false;
    *place_out = (struct place){index, (uint32_t)ordinal, (uint32_t)count};
    return true;
}

static enum pawl_error event_pack(struct query *query, const struct told *told)
{
    struct bytes pairs;
    uint32_t pair_count;
    TRY(query_event_pairs(query, &told->event, &pairs, &pair_count));
    pack_map(query->scratch, pair_count + 2);
    query_event_begin(query->scratch, &told->event, told->time_us);
    buffer_append(query->scratch, pairs.data, pairs.size);
    return PAWL_OK;
}

static enum pawl_error history_pack(struct query *query, const struct query_run *run,
                                    const struct chain *chain)
{
    struct buffer *out = query->scratch;
    pack_map(out, 7);
    pack_pair_string(out, "workflowId", run->row.workflow_id);
    pack_pair_id(out, "run", run->id);
    pack_text(out, "status");
    pack_text(out, query_status(&run->row));
    pack_text(out, "truncated");
    pack_bool(out, chain->is_truncated);
    place_pack(out, "previous", &chain->begin);
    place_pack(out, "next", &chain->end);
    pack_text(out, "events");
    pack_array(out, (uint32_t)chain->count);
    for (size_t i = chain->count; i-- > 0;)
        TRY(event_pack(query, &chain->events[i]));
    return PAWL_OK;
}

enum pawl_error query_history(struct query *query, const struct query_run *run,
                              const struct msg_target *target, struct bytes *answer_out)
{
    struct chain chain = {.begin = {run->row.last_index, run->row.last_ordinal, UINT32_MAX}};
    struct journal_record record;
    if (target->before.size > 0 && !place_read(target->before, &chain.begin))
        return diag_fail(query->diag, PAWL_E_INVALID, "'before' must be the `previous` of a page");
    if (target->after.size > 0 && !place_read(target->after, &chain.after))
        return diag_fail(query->diag, PAWL_E_INVALID, "'after' must be the `next` of a page");
    if (chain.after.index != 0 && record_at(query, run, &chain.after, &record) != PAWL_OK)
        return diag_fail(query->diag, PAWL_E_INVALID, "'after' belongs to another run");
    enum pawl_error error = chain_walk(query, run, &chain);
    if (error == PAWL_E_INVALID)
        return diag_fail(query->diag, error, "'before' belongs to another run");
    TRY(error);
    const size_t begin = query->scratch->size;
    TRY(history_pack(query, run, &chain));
    return query_answer_take(query, begin, answer_out);
}

/* Reads the page that ends at `place`, and sets `place` to the end of the page before it. */
static enum pawl_error page_verify(struct query *query, const struct query_run *run,
                                   struct place *place, size_t *lost_count)
{
    struct chain chain = {.begin = *place};
    const enum pawl_error error = chain_walk(query, run, &chain);
    TRY(error == PAWL_E_INVALID ? PAWL_E_CORRUPT : error);
    for (size_t i = 0; i < chain.count; i++)
        *lost_count +=
            chain.events[i].event.value_number != 0 && chain.events[i].event.value.size == 0;
    *place = chain.begin;
    return PAWL_OK;
}

enum pawl_error wf_history_verify(const struct view *view, struct id128 id, size_t *lost_count_out)
{
    struct arena header = {0}, page = {0};
    struct query query = {.rows = {.view = view, .arena = &page}, .arena = &page};
    struct query_run run = {.id = id};
    const struct changes rows = {.view = view, .arena = &header};
    enum pawl_error error = find_run(&rows, id, &run.row);
    struct place place = {run.row.last_index, run.row.last_ordinal, UINT32_MAX};
    *lost_count_out = 0;
    if (error == PAWL_E_NOT_FOUND)
        error = PAWL_OK;
    while (error == PAWL_OK && place.index != 0) {
        arena_reset(&page);
        error = page_verify(&query, &run, &place, lost_count_out);
    }
    arena_done(&page);
    arena_done(&header);
    return error;
}
