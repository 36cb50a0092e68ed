#include "node/daemon/plaintext_client.h"

#include "proto/messages/client_messages.h"

enum { PLACEHOLDER_NODE = 1, PLACEHOLDER_TERM = 1 };

/* The client keeps at most 120 bytes of the text of a welcome. */
static const struct bytes cause = BYTES_INITIAL(
    "this client is too old: the cluster requires encryption and a credential; upgrade libpawl and "
    "the pawl command");

struct exchange {
    struct wire *wire;
    uint64_t connection;
    struct bytes body;
    struct arena arena;
};

static bool receive(struct exchange *exchange, const struct schema *schema, void *message_out)
{
    return codec_decode(schema, exchange->body, &exchange->arena, message_out, NULL) == PAWL_OK;
}

static bool reply(const struct exchange *exchange, uint8_t type, const struct schema *schema,
                  const void *message)
{
    struct buffer body = {0};
    codec_encode(schema, message, &body);
    const bool is_sent = !body.is_failed &&
                         wire_send(exchange->wire, exchange->connection, type, buffer_bytes(&body));
    buffer_done(&body);
    return is_sent;
}

static bool hello_answer(struct exchange *exchange)
{
    struct msg_hello hello;
    if (!receive(exchange, &schema_hello, &hello))
        return false;
    /* A client that has already talked to a cluster may be retrying a request that took effect
     * there. It must keep that outcome open, so it is rejected without a response. */
    if (!id128_is_none(hello.cluster)) {
        const struct msg_welcome rejection = {.error = PAWL_E_VERSION, .detail = cause};
        (void)reply(exchange, FRAME_WELCOME, &schema_welcome, &rejection);
        return false;
    }
    const struct msg_welcome welcome = {.version = PROTOCOL_VERSION, .node = PLACEHOLDER_NODE};
    const struct msg_leader leader = {.term = PLACEHOLDER_TERM, .node = PLACEHOLDER_NODE};
    return reply(exchange, FRAME_WELCOME, &schema_welcome, &welcome) &&
           reply(exchange, FRAME_LEADER, &schema_leader, &leader);
}

static bool attach_answer(struct exchange *exchange)
{
    struct msg_attach attach;
    if (!receive(exchange, &schema_attach, &attach))
        return false;
    const struct msg_attached attached = {.term = attach.term, .attachment = attach.attachment};
    return reply(exchange, FRAME_ATTACHED, &schema_attached, &attached);
}

static bool request_answer(struct exchange *exchange)
{
    struct msg_request request;
    if (!receive(exchange, &schema_request, &request))
        return false;
    const struct msg_response response = {
        .correlation = request.correlation, .error = PAWL_E_VERSION, .detail = cause};
    return reply(exchange, FRAME_RESPONSE, &schema_response, &response);
}

static bool answer(struct wire *wire, uint64_t connection, uint8_t type, struct bytes body)
{
    struct exchange exchange = {.wire = wire, .connection = connection, .body = body};
    const bool stays_open = (type == FRAME_HELLO && hello_answer(&exchange)) ||
                            (type == FRAME_ATTACH && attach_answer(&exchange)) ||
                            (type == FRAME_REQUEST && request_answer(&exchange)) ||
                            type == FRAME_HEARTBEAT;
    arena_done(&exchange.arena);
    return stays_open;
}

const struct wire_plaintext plaintext_client = {.first_type = FRAME_HELLO, .answer = answer};
