#include "node/replica/sessions/connections.h"

#include <stdlib.h>

#include "node/replica/base/partition.h"
#include "node/replica/base/tally.h"
#include "node/replica/membership/cluster_version.h"
#include "proto/base/utf8.h"
#include "proto/value/handle.h"
#include "workflow/privacy/redact.h"

struct client_connection *connection_find(const struct replica *replica, uint64_t number)
{
    return id_map_get(&replica->connections.map, id_of_number(number));
}

struct share_holder *connection_holder(struct replica *replica, uint64_t number)
{
    const struct client_connection *connection = connection_find(replica, number);
    return connection != NULL && connection->share.holder != NULL ? connection->share.holder
                                                                  : &replica->shares.anonymous;
}

struct client_connection *client_connection_new(struct replica *replica, uint64_t number,
                                                const struct caller *caller)
{
    struct client_connection *connection = calloc(1, sizeof *connection);
    if (connection == NULL ||
        !id_map_put(&replica->connections.map, id_of_number(number), connection)) {
        free(connection);
        return NULL;
    }
    connection->number = number;
    connection->caller = *caller;
    LIST_PREPEND(&replica->connections.all, connection, link);
    return connection;
}

void client_connection_free(struct replica *replica, struct client_connection *connection)
{
    LIST_REMOVE(&replica->connections.all, connection, link);
    id_map_remove(&replica->connections.map, id_of_number(connection->number));
    share_release(&connection->share);
    share_release(&connection->buffer_share);
    free(connection);
}

/* ---- frames ---- */

size_t connection_encode(const struct schema *schema, const void *message, struct buffer *out)
{
    const size_t before = out->size;
    codec_encode(schema, message, out);
    if (out->is_failed) {
        out->is_failed = false;
        out->size = before;
    }
    return out->size - before;
}

void connection_send(struct replica *replica, uint64_t connection, uint8_t type,
                     const struct schema *schema, const void *message)
{
    if (connection == 0)
        return;
    buffer_reset(&replica->frame);
    if (connection_encode(schema, message, &replica->frame) > 0)
        (void)replica->options.links.client_send(replica->options.links.self, connection, type,
                                                 buffer_bytes(&replica->frame));
}

/* ---- responses ---- */

static size_t encode_response(struct origin origin, enum pawl_error error, struct reason reason,
                              struct bytes detail, struct bytes answer, uint64_t index,
                              struct buffer *out)
{
    if (error != PAWL_OK && (detail.size == 0 || !utf8_is_valid(detail)))
        detail = bytes_string(pawl_error_text(error));
    struct msg_response response = {.correlation = origin.correlation,
                                    .error = (uint32_t)error,
                                    .detail = error == PAWL_OK ? (struct bytes){NULL, 0} : detail,
                                    .answer = answer,
                                    .index = index};
    if (origin.run != NULL)
        response.run = *origin.run;
    if (error != PAWL_OK) {
        response.reason = reason.name;
        response.values = reason.values;
        response.states_reasons = true;
    }
    if (origin.redacted_kind == 0)
        return connection_encode(&schema_response, &response, out);

    struct buffer space = {0};
    const bool is_redacted = redact_response((enum request_kind)origin.redacted_kind,
                                             origin.uses_stored_input, &response, &space);
    const size_t bytes = is_redacted ? connection_encode(&schema_response, &response, out) : 0;
    buffer_done(&space);
    return bytes;
}

size_t connection_encode_response(struct origin origin, enum pawl_error error, struct reason reason,
                                  struct bytes detail, struct bytes answer, uint64_t index,
                                  enum pawl_error otherwise, struct buffer *out)
{
    const struct bytes none = {NULL, 0};
    const size_t bytes = encode_response(origin, error, reason, detail, answer, index, out);
    if (bytes > 0)
        return bytes;
    if (error != PAWL_OK)
        return encode_response(origin, error, (struct reason){.name = reason.name}, none, none,
                               index, out);
    struct pawl_diag diag;
    (void)diag_fail(&diag, otherwise, "cannot send a response of %zu bytes; the limit is %zu MiB",
                    answer.size, FRAME_BYTES_MAX >> 20);
    return encode_response(origin, otherwise, NO_REASON, bytes_string(diag.text), none, index, out);
}

static void part_store(struct reply_part *part, struct bytes frame)
{
    struct msg_response response = {.error = PAWL_E_UNKNOWN_OUTCOME};
    if (codec_decode(&schema_response, frame, &part->group->arena, &response, NULL) == PAWL_OK)
        part->detail = arena_copy(&part->group->arena, response.detail);
    if (response.answer.size > 1) /* most reports are answered with {} */
        part->turn = arena_copy(&part->group->arena,
                                value_map_string(response.answer, BYTES_LITERAL("turn")));
    part->error = pawl_error_from_wire(response.error);
    part->group->pending_count--;
}

void connection_respond_with(struct replica *replica, struct origin origin, struct bytes frame)
{
    if (origin.part != NULL) {
        part_store(origin.part, frame);
        return;
    }
    struct client_connection *connection = connection_find(replica, origin.connection);
    if (connection == NULL)
        return; /* the client is gone */
    if (origin.may_wait)
        connection->waits--;
    else
        connection->unanswered--;
    if (frame.size == 0)
        return; /* there was no memory for it */
    const struct links_port *links = &replica->options.links;
    if (origin.may_defer && links->client_defer != NULL)
        (void)links->client_defer(links->self, origin.connection, FRAME_RESPONSE, frame);
    else
        (void)links->client_send(links->self, origin.connection, FRAME_RESPONSE, frame);
}

void connection_respond(struct replica *replica, struct origin origin, enum pawl_error error,
                        struct bytes detail, struct bytes answer, uint64_t index)
{
    connection_respond_reason(replica, origin, error, NO_REASON, detail, answer, index);
}

static bool is_undecodable(const struct replica *replica, struct origin origin, struct bytes answer)
{
    const struct client_connection *connection = connection_find(replica, origin.connection);

    return connection != NULL && !connection->takes_handles && origin.redacted_kind == 0 &&
           value_has_handle(answer);
}

void connection_respond_reason(struct replica *replica, struct origin origin, enum pawl_error error,
                               struct reason reason, struct bytes detail, struct bytes answer,
                               uint64_t index)
{
    if (origin.connection == 0)
        return; /* an internal command */
    tally_refused(&replica->partition, error);
    struct pawl_diag space;
    if (error != PAWL_OK)
        detail = cluster_version_explain(&replica->partition, error, &reason, detail, &space);
    if (error == PAWL_OK && is_undecodable(replica, origin, answer)) {
        error = PAWL_E_VERSION;
        detail = BYTES_LITERAL("the answer has a value of more than 1 MiB, which this client "
                               "cannot read; nothing was changed; upgrade it to release 0.9.0");
        answer = bytes_of(NULL, 0);
    }
    buffer_reset(&replica->frame);
    (void)connection_encode_response(origin, error, reason, detail, answer, index, PAWL_E_LIMIT,
                                     &replica->frame);
    connection_respond_with(replica, origin, buffer_bytes(&replica->frame));
}

void connections_init(struct replica *replica, uint64_t map_seed)
{
    replica->connections.map.seed = map_seed;
}
