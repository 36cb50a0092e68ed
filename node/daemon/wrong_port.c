#include "node/daemon/wrong_port.h"

#include "proto/messages/client_messages.h"
#include "proto/messages/peer_messages.h"

static void answer(struct wire *wire, const struct wire_event *event, uint8_t type,
                   const struct schema *schema, const void *message)
{
    struct buffer frame = {0};
    codec_encode(schema, message, &frame);
    if (!frame.is_failed)
        (void)wire_send(wire, event->connection, type, buffer_bytes(&frame));
    buffer_done(&frame);
}

bool wrong_port_client(struct wire *wire, const struct wire_event *event,
                       const char *client_address)
{
    struct pawl_diag diag;
    if (event->kind != WIRE_FRAME || event->type != FRAME_HELLO)
        return false;
    const enum pawl_error error = diag_fail(
        &diag, PAWL_E_INVALID, "this is the peer port; clients must connect to %s", client_address);
    const struct msg_welcome welcome = {.error = (uint32_t)error,
                                        .detail = bytes_string(diag.text)};
    answer(wire, event, FRAME_WELCOME, &schema_welcome, &welcome);
    return true;
}
