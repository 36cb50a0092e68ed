#include "node/replica/remote/reports.h"

#include <assert.h>
#include <stdlib.h>

#include "node/replica/base/partition.h"
#include "node/replica/requests/commands.h"
#include "node/replica/sessions/callers.h"
#include "proto/messages/fence_text.h"
#include "proto/value/counted.h"

struct report_result {
    struct msg_fence fence;
    struct reply_part report;
    struct reply_part release; /* of the assignment, if the report was rejected */
};

struct report_batch {
    LIST_LINK(struct report_batch) link;
    struct origin origin;
    struct id128 session;
    struct reply_group replies;
    bool has_released;
    size_t count;
    struct report_result results[];
};

/* Returns an origin whose response is stored in the part. */
static struct origin part_origin(struct report_batch *batch, struct reply_part *part)
{
    struct origin origin = batch->origin;
    origin.part = part;
    part->group = &batch->replies;
    batch->replies.pending_count++;
    return origin;
}

enum pawl_error reports_take(struct partition *partition,
                             const struct client_connection *connection,
                             const struct msg_reports *message, struct origin origin)
{
    const struct msg_report *reports = message->reports.elements;
    const size_t count = message->reports.count;
    struct report_batch *batch = calloc(1, sizeof *batch + count * sizeof *batch->results);
    if (batch == NULL)
        return PAWL_E_NO_MEMORY;
    batch->origin = origin;
    batch->session = remote_session_id(partition->replica, connection, &message->worker);
    batch->count = count;
    LIST_APPEND(&partition->reports.open, batch, link);
    struct client_session *session = session_find(partition, batch->session);
    if (session != NULL && !session->is_lost && session->remote != NULL)
        remote_lease_renew(partition, session);
    for (size_t i = 0; i < count; i++) {
        const struct command command = {.kind = CMD_STEP_REPORT,
                                        .verb = VERB_SERVE,
                                        .session = batch->session,
                                        .report = reports[i]};
        batch->results[i].fence = reports[i].fence;
        if (session != NULL && session->remote != NULL)
            remote_note_report(session->remote, &reports[i].fence);
        commands_take(partition, &command, part_origin(batch, &batch->results[i].report));
    }
    return PAWL_OK;
}

/* ---- rejected reports ---- */

/* A command whose connection has closed is rejected as unauthenticated. The worker never sees that
 * result, and repeats the report. */
static bool is_rejected(const struct report_result *result)
{
    const enum pawl_error error = result->report.error;
    return error != PAWL_OK && error != PAWL_E_UNAUTHENTICATED && !pawl_error_is_retryable(error);
}

static bool needs_release(const struct report_batch *batch)
{
    for (size_t i = 0; i < batch->count && !batch->has_released; i++)
        if (is_rejected(&batch->results[i]))
            return true;
    return false;
}

/* Usually the assignment has ended before, and the command changes nothing. A session that is not
 * known has none, but the command that took them back may not be committed yet. */
static void release(struct partition *partition, struct report_batch *batch)
{
    batch->has_released = true;
    for (size_t i = 0; i < batch->count; i++) {
        struct report_result *result = &batch->results[i];
        const struct command command = {
            .kind = CMD_LEASE_LOST,
            .verb = VERB_SERVE,
            .lease = {.session = batch->session, .fence = result->fence}};
        if (!is_rejected(result))
            continue;
        if (session_find(partition, batch->session) != NULL)
            commands_take(partition, &command, part_origin(batch, &result->release));
        else
            commands_answer(partition, part_origin(batch, &result->release), PAWL_OK, "");
    }
}

void reports_due(struct partition *partition)
{
    if (!partition->reports.is_due)
        return;
    partition->reports.is_due = false;
    for (struct report_batch *b = partition->reports.open.first; b != NULL; b = b->link.next)
        if (b->replies.pending_count == 0 && needs_release(b))
            release(partition, b);
}

/* ---- responses ---- */

static void result_pack(const struct report_result *result, struct buffer *out)
{
    const bool is_unreleased =
        result->release.error != PAWL_OK && pawl_error_is_retryable(result->release.error);
    const struct reply_part *part = is_unreleased ? &result->release : &result->report;
    char fence[FENCE_TEXT_BYTES];
    fence_format(&result->fence, fence);
    const struct counted map = counted_map(out);
    if (part->turn.size > 0)
        pack_pair_string(out, "turn", part->turn);
    pack_pair_string(out, "fence", bytes_string(fence));
    pack_text(out, "code");
    pack_text(out, part->error == PAWL_OK ? "OK" : pawl_error_name(part->error));
    pack_pair_string(out, "detail", part->detail);
    pack_text(out, "retryable");
    pack_bool(out, part->error != PAWL_OK && pawl_error_is_retryable(part->error));
    counted_close(map);
}

static void batch_finish(struct partition *partition, struct report_batch *batch,
                         enum pawl_error error, struct bytes answer)
{
    assert(batch->replies.pending_count == 0);
    connection_respond(partition->replica, batch->origin, error, bytes_of(NULL, 0), answer,
                       partition->window.applied_index);
    LIST_REMOVE(&partition->reports.open, batch, link);
    arena_done(&batch->replies.arena);
    free(batch);
}

/* After the credential was revoked, a single result could not end its assignment. */
static enum pawl_error batch_error(const struct report_batch *batch)
{
    for (size_t i = 0; i < batch->count; i++)
        if (batch->results[i].report.error == PAWL_E_UNAUTHENTICATED ||
            batch->results[i].release.error == PAWL_E_UNAUTHENTICATED)
            return PAWL_E_UNKNOWN_OUTCOME;
    return PAWL_OK;
}

static void batch_answer(struct partition *partition, struct report_batch *batch)
{
    struct buffer value = {0};
    pack_map(&value, 1);
    pack_text(&value, "results");
    pack_array(&value, (uint32_t)batch->count);
    for (size_t i = 0; i < batch->count; i++)
        result_pack(&batch->results[i], &value);
    const enum pawl_error error = value.is_failed ? PAWL_E_UNKNOWN_OUTCOME : batch_error(batch);
    batch_finish(partition, batch, error,
                 error == PAWL_OK ? buffer_bytes(&value) : bytes_of(NULL, 0));
    buffer_done(&value);
}

void reports_answer(struct partition *partition)
{
    struct report_batch *next;
    for (struct report_batch *b = partition->reports.open.first; b != NULL; b = next) {
        next = b->link.next;
        if (b->replies.pending_count > 0)
            continue;
        if (needs_release(b))
            partition->reports.is_due = true;
        else
            batch_answer(partition, b);
    }
}

void reports_end(struct partition *partition)
{
    partition->reports.is_due = false;
    for (struct report_batch *b = partition->reports.open.first, *next; b != NULL; b = next) {
        next = b->link.next;
        batch_finish(partition, b, PAWL_E_UNKNOWN_OUTCOME, bytes_of(NULL, 0));
    }
}
