#include "node/replica/follow/streams.h"

#include <assert.h>
#include <stdlib.h>

#include "node/replica/base/partition.h"
#include "node/replica/follow/wakes.h"
#include "node/replica/io/loads.h"
#include "node/replica/sessions/callers.h"
#include "node/replica/sessions/progress.h"
#include "node/replica/sessions/remote.h"

enum { LINGER_US = 30 * 1000 * 1000, RESEND_US = 30 * 1000 * 1000 };

#define CHUNK_NUMBER_MAX ((uint64_t)1 << 48)

/* Who sends a request, and the rows against which its fences are checked. */
struct sender {
    struct id128 session;
    struct share_holder *holder;
    struct memory_reader reader;
};

static struct id128 map_key(uint64_t index, uint32_t ordinal)
{
    struct id128 key = id_of_number(index);
    be64_put(key.byte, ordinal);
    return key;
}

/* ---- one stream ---- */

static size_t texts_bytes(const struct live_attempt *attempt)
{
    return attempt->name.size + attempt->type.size + attempt->workflow_id.size;
}

static size_t stream_bytes(const struct stream *stream)
{
    return sizeof *stream +
           stream->member_count * (sizeof(struct stream_member) + sizeof(struct stream_set)) +
           texts_bytes(&stream->attempt) + stream->progress.capacity +
           chunks_memory_bytes(&stream->chunks);
}

static struct stream_set *set_get(struct streams *streams, struct id128 key)
{
    struct stream_set *set = id_map_get(&streams->by_workflow, key);
    if (set != NULL)
        return set;

    set = calloc(1, sizeof *set);
    if (set == NULL || !id_map_put(&streams->by_workflow, key, set)) {
        free(set);
        return NULL;
    }
    set->key = key;
    return set;
}

/* Returns false without memory. */
static bool member_add(struct streams *streams, struct stream *stream, struct live_ancestor owner,
                       enum audience audience)
{
    struct stream_set *set = set_get(streams, audience_key(owner.first, audience));
    if (set == NULL)
        return false;

    struct stream_member *member = &stream->members[stream->member_count++];
    *member = (struct stream_member){
        .stream = stream, .set = set, .run = owner.run, .audience = audience};
    LIST_APPEND(&set->running, member, link);
    return true;
}

static void member_remove(struct streams *streams, struct stream_member *member)
{
    struct stream_set *set = member->set;
    if (member->stream->end_order == 0)
        LIST_REMOVE(&set->running, member, link);
    else
        LIST_REMOVE(&set->ended, member, link);

    if (set->running.first == NULL && set->ended.first == NULL) {
        id_map_remove(&streams->by_workflow, set->key);
        free(set);
    }
}

static void stream_free(struct streams *streams, struct stream *stream)
{
    for (size_t i = 0; i < stream->member_count; i++)
        member_remove(streams, &stream->members[i]);

    share_release(&stream->share);
    chunks_done(&stream->chunks);
    buffer_done(&stream->progress);
    free(stream);
}

static void stream_delete(struct streams *streams, struct stream *stream)
{
    if (stream->end_order == 0)
        LIST_REMOVE(&streams->running, stream, link);
    else
        LIST_REMOVE(&streams->ended, stream, link);
    id_map_remove(&streams->by_attempt, map_key(stream->key.index, stream->key.ordinal));
    stream_free(streams, stream);
}

/* Advances `to` past the copy. */
static struct bytes text_copy(uint8_t **to, struct bytes text)
{
    const struct bytes copy = bytes_of(*to, text.size);
    if (text.size > 0)
        memcpy(*to, text.data, text.size);
    *to += text.size;
    return copy;
}

/* Returns NULL without room. */
static struct stream *stream_new(struct streams *streams, const struct sender *sender,
                                 const struct msg_fence *fence, const struct live_attempt *attempt)
{
    const size_t member_count = 2 + attempt->ancestor_count;
    struct stream *stream =
        calloc(1, sizeof *stream + member_count * sizeof *stream->members + texts_bytes(attempt));
    if (stream == NULL)
        return NULL;

    uint8_t *texts = (uint8_t *)&stream->members[member_count];
    stream->key = (struct attempt_key){fence->index, fence->ordinal};
    stream->session = sender->session;
    stream->attempt = *attempt;
    stream->attempt.name = text_copy(&texts, attempt->name);
    stream->attempt.type = text_copy(&texts, attempt->type);
    stream->attempt.workflow_id = text_copy(&texts, attempt->workflow_id);
    stream->attempt.ancestors = NULL;
    stream->attempt.ancestor_count = 0;

    const struct live_ancestor own = {attempt->run, attempt->first};
    bool has_room = member_add(streams, stream, own, AUDIENCE_OWN) &&
                    member_add(streams, stream, own, AUDIENCE_FAMILY);
    for (size_t i = 0; i < attempt->ancestor_count && has_room; i++)
        has_room = member_add(streams, stream, attempt->ancestors[i], AUDIENCE_FAMILY);

    if (!has_room ||
        !share_take(&stream->share, sender->holder, POOL_STREAMS, stream_bytes(stream)) ||
        !id_map_put(&streams->by_attempt, map_key(fence->index, fence->ordinal), stream)) {
        stream_free(streams, stream);
        return NULL;
    }
    LIST_APPEND(&streams->running, stream, link);
    return stream;
}

static void readers_wake(struct partition *partition, const struct stream *stream, uint64_t index)
{
    for (size_t i = 0; i < stream->member_count; i++)
        wakes_add(partition, stream->members[i].run, stream->members[i].audience, index);
}

/* Returns NULL unless the sender holds the attempt and there is room. The reader notes the rows
 * that are not in memory. */
static struct stream *stream_get(struct partition *partition, struct sender *sender,
                                 const struct msg_fence *fence)
{
    struct streams *streams = &partition->streams;
    struct stream *stream = id_map_get(&streams->by_attempt, map_key(fence->index, fence->ordinal));
    if (stream != NULL)
        return stream->end_order == 0 && id128_equal(stream->session, sender->session) ? stream
                                                                                       : NULL;

    const struct view view = memory_view(&sender->reader);
    struct live_attempt attempt;
    if (wf_live_attempt(&view, sender->session, fence, sender->reader.arena, &attempt) != PAWL_OK)
        return NULL;
    return stream_new(streams, sender, fence, &attempt);
}

/* Drops the oldest chunks that the share has no room for, and tells the readers. */
static void stream_changed(struct partition *partition, struct stream *stream)
{
    struct share_holder *holder = stream->share.holder;
    if (!share_take(&stream->share, holder, POOL_STREAMS, stream_bytes(stream))) {
        while (stream->chunks.kept.first != NULL && stream_bytes(stream) > stream->share.amount)
            chunks_drop_oldest(&stream->chunks);
        share_force(&stream->share, holder, POOL_STREAMS, stream_bytes(stream));
    }
    readers_wake(partition, stream, 0);
}

/* ---- from workers ---- */

static struct sender sender_of(struct partition *partition,
                               const struct client_connection *connection,
                               const struct msg_progress *message)
{
    struct arena *scratch = &partition->replica->scratch;
    arena_reset(scratch);
    return (struct sender){
        .session = remote_sender_id(partition->replica, connection, message->worker),
        .holder = connection->share.holder,
        .reader = {.memory = partition->memory, .level = MEMORY_HEAD, .arena = scratch}};
}

/* A value whose rows have to be loaded appears when its worker repeats it. */
void streams_take_progress(struct partition *partition, const struct client_connection *connection,
                           const struct msg_progress *message)
{
    const struct msg_step_progress *steps = message->steps.elements;
    struct sender sender = sender_of(partition, connection, message);
    for (size_t i = 0; i < message->steps.count; i++) {
        const struct msg_fence *fence = &steps[i].fence;
        const struct step_progress *stored = progress_find(partition, fence->index, fence->ordinal);
        if (stored == NULL || stored->progress.size == 0)
            continue;
        struct stream *stream = stream_get(partition, &sender, fence);
        if (stream == NULL || bytes_equal(buffer_bytes(&stream->progress), stored->progress))
            continue;

        buffer_reset(&stream->progress);
        buffer_append(&stream->progress, stored->progress.data, stored->progress.size);
        stream->progress_tick = stream->progress.is_failed ? 0 : ++partition->streams.progress_tick;
        stream_changed(partition, stream);
    }

    if (sender.reader.missing_count > 0)
        loads_own(partition, LOAD_STREAMS, &sender.reader);
}

/* Returns the number after the last chunk of the update. */
static enum pawl_error update_check(const struct msg_stream *update, uint64_t *end_out,
                                    struct pawl_diag *diag)
{
    if (update->oldest > update->first || update->first > CHUNK_NUMBER_MAX)
        return diag_fail(diag, PAWL_E_INVALID,
                         "'first' must be at least 'oldest', and at most 2^48");

    struct value_cursor cursor = value_cursor_of(update->chunks);
    struct value_head head = {.kind = VALUE_ARRAY};
    if (update->chunks.size > 0)
        TRY(value_next(&cursor, &head));
    if (head.kind != VALUE_ARRAY)
        return diag_fail(diag, PAWL_E_INVALID, "the chunks must be an array");

    for (uint32_t i = 0; i < head.count; i++) {
        struct bytes chunk;
        TRY(value_take(&cursor, &chunk));
        TRY(chunk_check(chunk, diag));
    }
    *end_out = update->first + head.count;
    return PAWL_OK;
}

/* Returns the number of the chunk that the worker is to send next. */
static uint64_t update_take(struct partition *partition, struct sender *sender,
                            const struct msg_stream *update, uint64_t end)
{
    struct stream *stream = stream_get(partition, sender, &update->fence);
    if (stream == NULL)
        return end;

    const uint64_t count = stream->chunks.count;
    chunks_receive(&stream->chunks, update->oldest, update->first, update->chunks);
    stream->has_last |= update->is_last && stream->chunks.count == end;
    if (stream->chunks.count != count)
        stream_changed(partition, stream);
    return stream->chunks.count;
}

enum pawl_error streams_take(struct partition *partition,
                             const struct client_connection *connection,
                             const struct msg_progress *message, struct buffer *answer_out,
                             struct pawl_diag *diag)
{
    const struct msg_stream *updates = message->streams.elements;
    uint64_t ends[PROGRESS_STEPS_MAX] = {0};
    assert(message->streams.count <= PROGRESS_STEPS_MAX);
    for (size_t i = 0; i < message->streams.count; i++)
        TRY(update_check(&updates[i], &ends[i], diag));

    struct sender sender = sender_of(partition, connection, message);
    pack_map(answer_out, 1);
    pack_text(answer_out, "next");
    pack_array(answer_out, (uint32_t)message->streams.count);
    for (size_t i = 0; i < message->streams.count; i++)
        pack_unsigned(answer_out, update_take(partition, &sender, &updates[i], ends[i]));

    if (sender.reader.missing_count == 0)
        return answer_out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
    loads_own(partition, LOAD_STREAMS, &sender.reader);
    return PAWL_E_BUSY;
}

/* ---- the end ---- */

static bool is_completed(const struct decision *decision, const struct stream *stream)
{
    for (const struct decision_record *record = decision->records; record != NULL;
         record = record->next) {
        const struct journal_event *events = record->events.elements;
        for (size_t i = 0; i < record->events.count; i++)
            if (events[i].kind == EV_STEP_COMPLETED &&
                attempt_key_equal(stream->key, (struct attempt_key){events[i].fence.index,
                                                                    events[i].fence.ordinal}))
                return true;
    }
    return false;
}

void streams_decided(struct partition *partition, const struct decision *decision, uint64_t index)
{
    struct streams *streams = &partition->streams;
    assert(decision->release_count < END_PLACES);
    for (size_t i = 0; i < decision->release_count; i++) {
        const struct msg_fence *fence = &decision->releases[i].fence;
        struct stream *stream =
            id_map_get(&streams->by_attempt, map_key(fence->index, fence->ordinal));
        if (stream == NULL || stream->end_order != 0)
            continue;

        stream->end_order = end_order_of(index, i);
        stream->has_succeeded = is_completed(decision, stream);
        stream->expires_us = partition->replica->now_us + LINGER_US;
        LIST_REMOVE(&streams->running, stream, link);
        LIST_APPEND(&streams->ended, stream, link);
        for (size_t k = 0; k < stream->member_count; k++) {
            struct stream_member *member = &stream->members[k];
            LIST_REMOVE(&member->set->running, member, link);
            LIST_APPEND(&member->set->ended, member, link);
        }
        readers_wake(partition, stream, index); /* the header of an ancestor need not change */
    }
}

/* Needs no deadline of its own: the heartbeats of the clients cause turns. */
void streams_expire(struct partition *partition)
{
    struct streams *streams = &partition->streams;
    while (streams->ended.first != NULL &&
           streams->ended.first->expires_us <= partition->replica->now_us)
        stream_delete(streams, streams->ended.first);
}

void streams_init(struct partition *partition, uint64_t map_seed)
{
    partition->streams =
        (struct streams){.by_attempt.seed = map_seed, .by_workflow.seed = map_seed};
}

void streams_begin(struct partition *partition)
{
    partition->streams.resent_us = partition->replica->now_us + RESEND_US;
}

void streams_end(struct partition *partition)
{
    struct streams *streams = &partition->streams;
    while (streams->running.first != NULL)
        stream_delete(streams, streams->running.first);
    while (streams->ended.first != NULL)
        stream_delete(streams, streams->ended.first);

    const uint64_t map_seed = streams->by_attempt.seed;
    id_map_done(&streams->by_attempt);
    id_map_done(&streams->by_workflow);
    streams_init(partition, map_seed);
}

/* ---- for readers ---- */

struct stream_set *streams_of(const struct partition *partition, struct id128 first,
                              enum audience audience)
{
    return id_map_get(&partition->streams.by_workflow, audience_key(first, audience));
}

bool streams_note_reader(struct stream_set *set, uint64_t connection)
{
    for (size_t i = 0; i < LOGGED_READERS_MAX; i++)
        if (set->logged[i] == connection)
            return false;
    set->logged[set->logged_count++ % LOGGED_READERS_MAX] = connection;
    return true;
}
