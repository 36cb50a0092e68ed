#include "node/cluster/founder_call.h"

#include <stdio.h>

#include "node/cluster/founding.h"

/* A running node keeps the connection open, so it is called less often than an empty address. */
enum { DIAL_MS = 1000, OPEN_MS = 3000 };

void founder_call_set(struct founder_call *call, struct bytes address,
                      const struct noise_keys *cluster_key)
{
    call->address[0] = '\0';
    if (address.size > 0)
        snprintf(call->address, sizeof call->address, "%.*s", (int)address.size,
                 (const char *)address.data);
    call->keys = (struct wire_keys){.plane = PLANE_CLIENT, .self = *cluster_key};
}

void founder_call_event(struct founder_call *call, const struct wire_event *event, uint64_t now_us)
{
    if (event->connection == call->connection && event->kind == WIRE_CLOSED)
        call->due_us = now_us + (uint64_t)FOUNDING_CALL_MS * 1000;
}

void founder_call_tick(struct founder_call *call, struct wire *wire, uint64_t tag, uint64_t now_us)
{
    if (now_us < founder_call_deadline_us(call))
        return;
    if (call->connection != 0)
        wire_close(wire, call->connection);
    call->connection = 0;
    call->due_us = now_us + (uint64_t)OPEN_MS * 1000;
    if (call->address[0] != '\0')
        call->connection = wire_dial(wire, bytes_string(call->address), tag, DIAL_MS, &call->keys);
}

uint64_t founder_call_deadline_us(const struct founder_call *call)
{
    return call->address[0] != '\0' || call->connection != 0 ? call->due_us : UINT64_MAX;
}
