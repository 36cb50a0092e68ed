/* A page is the difference between a reader's cursor and the present.
 *
 * Each event changes the cursor and then carries it as its ID, so a page can end after any event,
 * and so can the connection. The order of the parts gives a reader its guarantee: an attempt that
 * has ended is told completely before the state or the result that follows from it.
 *
 * For example, the cursor has attempt A at chunk 5. Meanwhile A has streamed two more chunks and
 * completed, the function has exposed its answer, and attempt B has begun. The page is: chunk 5,
 * chunk 6, attempt-end A, state, attempt B, chunk 0.
 */
#include "node/replica/follow/page.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "node/store/place_hash.h"
#include "proto/value/counted.h"

struct page {
    const struct page_source *source;
    struct follow_cursor *cursor;
    struct buffer *out;
    size_t size_max; /* of `out` */
    struct counted event;
    struct buffer id;
    struct page_summary summary;
};

/* Never returns 0, which a cursor has before its first event of that kind. */
static uint64_t hash_of(uint64_t seed, struct bytes bytes)
{
    return bytes.size > 0 ? place_hash(seed, 0, bytes) | 1 : seed;
}

/* ---- events ---- */

/* Returns false if the page is full. It then stays full, so that no later event overtakes. */
static bool event_begin(struct page *page, const char *name)
{
    if (page->out->size >= page->size_max || page->out->is_failed)
        return false;
    page->event = counted_map(page->out);
    pack_pair_string(page->out, "event", bytes_string(name));
    return true;
}

static void event_end(struct page *page)
{
    buffer_reset(&page->id);
    follow_cursor_write(page->cursor, &page->id);
    pack_pair_string(page->out, "id", buffer_bytes(&page->id));
    page->out->is_failed |= page->id.is_failed;
    counted_close(page->event);
    page->summary.event_count++;
}

static void key_pack(struct page *page, struct attempt_key key)
{
    char text[32];
    snprintf(text, sizeof text, "%" PRIu64 "-%" PRIu32, key.index, key.ordinal);
    pack_pair_string(page->out, "stream", bytes_string(text));
}

static bool stream_event_begin(struct page *page, const char *name, const struct stream *stream)
{
    if (!event_begin(page, name))
        return false;
    key_pack(page, stream->key);
    pack_pair_string(page->out, "name", stream->attempt.name);
    return true;
}

/* ---- one attempt ---- */

static struct followed_attempt *followed_find(const struct page *page, struct attempt_key key)
{
    for (size_t i = 0; i < page->cursor->attempt_count; i++)
        if (attempt_key_equal(page->cursor->attempts[i].key, key))
            return &page->cursor->attempts[i];
    return NULL;
}

static void followed_remove(struct page *page, struct followed_attempt *followed)
{
    struct follow_cursor *cursor = page->cursor;
    assert(cursor->attempt_count > 0);
    *followed = cursor->attempts[--cursor->attempt_count];
    cursor->is_crowded &= cursor->attempt_count > 0;
}

static bool shows_progress(const struct page *page, const struct stream *stream)
{
    return stream->progress_tick != 0 && (page->source->omissions & FOLLOW_OMIT_PROGRESS) == 0;
}

static bool has_content(const struct page *page, const struct stream *stream)
{
    return stream->chunks.count > 0 || shows_progress(page, stream);
}

static bool has_ended(const struct page *page, const struct stream *stream)
{
    return stream->end_order != 0 && stream->end_order / END_PLACES <= page->source->index;
}

static void crowd_tell(struct page *page)
{
    if (page->cursor->is_crowded || !event_begin(page, "gap"))
        return;
    page->cursor->is_crowded = true;
    event_end(page);
}

/* Returns the reader's position in the attempt, which it announces if necessary, or NULL. */
static struct followed_attempt *attempt_tell(struct page *page, const struct stream *stream)
{
    struct follow_cursor *cursor = page->cursor;
    struct followed_attempt *followed = followed_find(page, stream->key);
    if (followed != NULL || !has_content(page, stream))
        return followed;
    if (cursor->attempt_count >= FOLLOWED_ATTEMPTS_MAX + (size_t)has_ended(page, stream)) {
        crowd_tell(page);
        return NULL;
    }
    if (!stream_event_begin(page, "attempt", stream))
        return NULL;

    pack_pair_string(page->out, "type", stream->attempt.type);
    if (!id128_equal(stream->attempt.first, cursor->first))
        pack_pair_string(page->out, "workflowId", stream->attempt.workflow_id);
    pack_pair_id(page->out, "run", stream->attempt.run);
    pack_pair_unsigned(page->out, "step", stream->attempt.step);
    pack_pair_unsigned(page->out, "attempt", stream->attempt.attempt);
    followed = &cursor->attempts[cursor->attempt_count++];
    *followed = (struct followed_attempt){.key = stream->key};

    /* Its progress may be older than what the reader has of other attempts. */
    if (shows_progress(page, stream) && stream->progress_tick <= cursor->progress_tick)
        cursor->progress_tick = stream->progress_tick - 1;
    event_end(page);
    return followed;
}

/* The reader is ahead of a new leader until the worker has sent its chunks again. */
static void chunks_tell(struct page *page, const struct stream *stream,
                        struct followed_attempt *followed)
{
    if (followed->next < stream->chunks.oldest) {
        if (!stream_event_begin(page, "gap", stream))
            return;
        pack_pair_unsigned(page->out, "missed", stream->chunks.oldest - followed->next);
        followed->next = stream->chunks.oldest;
        event_end(page);
    }

    for (const struct chunk *chunk = chunks_find(&stream->chunks, followed->next); chunk != NULL;
         chunk = chunk->link.next) {
        const struct bytes data = bytes_of(chunk->value, chunk->size);
        const bool is_omitted = bytes_equal(data, chunk_omitted);
        if (!stream_event_begin(page, is_omitted ? "gap" : "chunk", stream))
            return;

        if (is_omitted) {
            pack_pair_unsigned(page->out, "missed", 1);
        } else {
            pack_pair_unsigned(page->out, "index", followed->next);
            pack_optional_value(page->out, "data", data);
        }
        followed->next++;
        event_end(page);
    }
}

static bool has_new_progress(const struct page *page, const struct stream *stream)
{
    return shows_progress(page, stream) && stream->progress_tick > page->cursor->progress_tick;
}

/* ---- the attempts of the workflow ---- */

static const struct stream_member *member_after(const struct page *page,
                                                const struct stream_member *at)
{
    if (at->link.next != NULL || at->stream->end_order == 0)
        return at->link.next;
    return page->source->set->running.first;
}

/* Returns the first attempt whose end the reader has not passed. The running ones follow them. */
static const struct stream_member *member_first(const struct page *page)
{
    const struct stream_set *set = page->source->set;
    if (set == NULL)
        return NULL;

    const struct stream_member *first = set->running.first;
    for (const struct stream_member *at = set->ended.last;
         at != NULL && at->stream->end_order > page->cursor->end_order; at = at->link.previous)
        first = at;
    return first;
}

static bool is_assigned(const struct page *page, struct attempt_key key)
{
    const struct bytes keys = value_map_binary(page->source->live, BYTES_LITERAL("assigned"));
    for (size_t at = 0; at + LIVE_ASSIGNMENT_BYTES <= keys.size; at += LIVE_ASSIGNMENT_BYTES)
        if (be64_get(keys.data + at) == key.index && be32_get(keys.data + at + 8) == key.ordinal)
            return true;
    return false;
}

static bool is_closed(struct bytes outcome)
{
    return value_member(outcome, "output").size > 0 || value_member(outcome, "fault").size > 0;
}

/* Reading the assignments of all descendants for each page would be too expensive. So the attempt
 * of a child counts as lost only once its worker has had the time to send it again. */
static bool is_lost(const struct page *page, struct attempt_key key)
{
    const struct page_source *source = page->source;
    if (is_assigned(page, key) ||
        (source->may_lack_children && !is_closed(value_member(source->live, "outcome"))))
        return false;

    for (const struct stream_member *at = member_first(page); at != NULL;
         at = member_after(page, at))
        if (attempt_key_equal(at->stream->key, key))
            return false;
    return true;
}

/* Ends the attempts that have ended under another leader, or too long ago. */
static void lost_tell(struct page *page)
{
    for (size_t i = page->cursor->attempt_count; i > 0; i--) {
        struct followed_attempt *followed = &page->cursor->attempts[i - 1];
        if (!is_lost(page, followed->key) || !event_begin(page, "attempt-end"))
            continue;
        key_pack(page, followed->key);
        pack_text(page->out, "complete");
        pack_bool(page->out, false);
        followed_remove(page, followed);
        event_end(page);
    }
}

/* Tells the progress values in the order of their changes, as the cursor has only one tick. */
static void progress_tell(struct page *page)
{
    const struct stream *changed[FOLLOWED_ATTEMPTS_MAX + 1];
    size_t count = 0;
    for (const struct stream_member *at = member_first(page); at != NULL;
         at = member_after(page, at)) {
        const struct stream *stream = at->stream;
        if (!has_new_progress(page, stream) || followed_find(page, stream->key) == NULL)
            continue;
        assert(count < page->cursor->attempt_count);
        size_t place = count++;
        for (; place > 0 && changed[place - 1]->progress_tick > stream->progress_tick; place--)
            changed[place] = changed[place - 1];
        changed[place] = stream;
    }

    for (size_t i = 0; i < count && stream_event_begin(page, "progress", changed[i]); i++) {
        pack_optional_value(page->out, "progress", buffer_bytes(&changed[i]->progress));
        page->cursor->progress_tick = changed[i]->progress_tick;
        event_end(page);
    }
}

static void end_tell(struct page *page, const struct stream *stream,
                     struct followed_attempt *followed)
{
    chunks_tell(page, stream, followed);
    if (has_new_progress(page, stream))
        progress_tell(page);
    if (!stream_event_begin(page, "attempt-end", stream))
        return;

    const bool has_no_chunk = stream->chunks.count == 0 && followed->next == 0;
    pack_text(page->out, "complete");
    pack_bool(page->out, stream->has_last || has_no_chunk);
    pack_text(page->out, "succeeded");
    pack_bool(page->out, stream->has_succeeded);
    followed_remove(page, followed);
    page->cursor->end_order = stream->end_order;
    event_end(page);
}

static void ended_tell(struct page *page)
{
    lost_tell(page);
    for (const struct stream_member *at = member_first(page);
         at != NULL && has_ended(page, at->stream) && page->out->size < page->size_max;
         at = member_after(page, at)) {
        struct followed_attempt *followed = attempt_tell(page, at->stream);
        if (followed != NULL)
            end_tell(page, at->stream, followed);
    }
}

static void running_tell(struct page *page)
{
    for (const struct stream_member *at = member_first(page); at != NULL;
         at = member_after(page, at)) {
        const struct stream *stream = at->stream;
        struct followed_attempt *followed =
            has_ended(page, stream) ? NULL : attempt_tell(page, stream);
        if (followed != NULL)
            chunks_tell(page, stream, followed);
    }
    progress_tell(page);
}

/* ---- the workflow ---- */

static void status_pack(struct page *page, struct bytes outcome)
{
    pack_optional_value(page->out, "run", value_member(outcome, "run"));
    pack_optional_value(page->out, "status", value_member(outcome, "status"));
}

static void status_tell(struct page *page, struct bytes outcome)
{
    const uint64_t hash =
        hash_of(hash_of(0, value_member(outcome, "run")), value_member(outcome, "status"));
    if (is_closed(outcome) || hash == page->cursor->status_hash || !event_begin(page, "status"))
        return;
    status_pack(page, outcome);
    page->cursor->status_hash = hash;
    event_end(page);
}

/* A continuation has no state until its first turn, so the reader keeps the last one. */
static void state_tell(struct page *page)
{
    const struct bytes state = value_member(page->source->live, "state");
    const struct bytes oversized = value_member(page->source->live, "oversizedState");
    const uint64_t hash = hash_of(hash_of(0, state), oversized);
    if (hash == 0 || hash == page->cursor->state_hash || !event_begin(page, "state"))
        return;

    pack_optional_value(page->out, "state", state);
    pack_optional_value(page->out, "oversizedState", oversized);
    page->cursor->state_hash = hash;
    page->summary.has_stored_value = true;
    event_end(page);
}

static void result_tell(struct page *page, struct bytes outcome)
{
    const struct page_source *source = page->source;
    if (!is_closed(outcome) || !event_begin(page, "result"))
        return;

    status_pack(page, outcome);
    if (!source->hides_payloads)
        pack_optional_value(page->out, "output", value_member(outcome, "output"));
    if (!source->hides_payloads && (source->omissions & FOLLOW_OMIT_ERROR) == 0)
        pack_optional_value(page->out, "error", value_member(outcome, "fault"));
    page->cursor->has_result = true;
    page->summary.has_stored_value = true;
    event_end(page);
}

static void events_pack(struct page *page)
{
    const struct bytes outcome = value_member(page->source->live, "outcome");
    if (page->source->hides_payloads) {
        status_tell(page, outcome);
    } else {
        ended_tell(page);
        status_tell(page, outcome);
        state_tell(page);
        running_tell(page);
    }
    result_tell(page, outcome);
}

struct id128 page_first_run(struct bytes live)
{
    const struct bytes bytes = value_map_binary(live, BYTES_LITERAL("first"));
    struct id128 first;
    assert(bytes.size == sizeof first.byte);
    memcpy(first.byte, bytes.data, sizeof first.byte);
    return first;
}

/* A new reader gets no attempt that has already ended. A restore can set the log back. */
static void cursor_adapt(const struct page_source *source, struct follow_cursor *cursor)
{
    const uint64_t present = end_order_of(source->index, END_PLACES - 1);
    if (id128_is_none(cursor->first) || cursor->end_order > present)
        cursor->end_order = present;
    if (cursor->term != source->term)
        cursor->progress_tick = 0;
    cursor->term = source->term;
    cursor->first = page_first_run(source->live);
}

struct page_summary page_pack(const struct page_source *source, struct follow_cursor *cursor,
                              struct buffer *out)
{
    struct page page = {
        .source = source, .cursor = cursor, .out = out, .size_max = out->size + PAGE_BYTES};
    cursor_adapt(source, cursor);

    pack_map(out, 3);
    pack_pair_id(out, "first", cursor->first);
    pack_text(out, "events");
    const struct counted events = counted_array(out);
    if (!cursor->has_result)
        events_pack(&page);
    counted_close(events);
    pack_text(out, "finished");
    pack_bool(out, cursor->has_result);

    buffer_done(&page.id);
    page.summary.is_finished = cursor->has_result;
    return page.summary;
}
