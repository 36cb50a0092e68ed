#include "node/cluster/claim_calls.h"

#include <stdio.h>

#include "node/cluster/founding.h"

/* A running node keeps the connection open, so it is called less often than an empty address. */
enum { DIAL_MS = 1000, OPEN_MS = 3000, CALLS_MAX = MEMBERS_MAX + 1 };

void claim_calls_set(struct claim_calls *calls, const struct msg_member *members, size_t count,
                     struct bytes founder, const struct identity *identity)
{
    for (size_t i = 0; i < CALLS_MAX; i++) {
        struct claim_call *call = &calls->at[i];
        const struct bytes address = i < count ? members[i].client_address : founder;
        call->node = i < count ? members[i].node : 0;
        call->address[0] = '\0';
        if (i <= count && address.size > 0)
            snprintf(call->address, sizeof call->address, "%.*s", (int)address.size,
                     (const char *)address.data);
    }
    calls->keys = (struct wire_keys){.plane = PLANE_CLIENT, .self = identity->cluster_key};
}

void claim_calls_event(struct claim_calls *calls, const struct wire_event *event, uint64_t now_us)
{
    for (size_t i = 0; i < CALLS_MAX && event->kind == WIRE_CLOSED; i++)
        if (event->connection == calls->at[i].connection)
            calls->at[i].due_us = now_us + (uint64_t)FOUNDING_CALL_MS * 1000;
}

void claim_calls_tick(struct claim_calls *calls, struct peers *peers, struct wire *wire,
                      uint64_t tag, uint64_t now_us)
{
    for (size_t i = 0; i < CALLS_MAX && peers != NULL; i++) {
        struct claim_call *call = &calls->at[i];
        const bool is_wanted = call->address[0] != '\0' && !peers_reach(peers, call->node);
        if (is_wanted && call->due_us == 0) /* most members connect before that */
            call->due_us = now_us + (uint64_t)FOUNDING_CALL_MS * 1000;
        if (is_wanted && now_us < call->due_us)
            continue;
        if (call->connection != 0)
            wire_close(wire, call->connection);
        call->connection =
            is_wanted ? wire_dial(wire, bytes_string(call->address), tag, DIAL_MS, &calls->keys)
                      : 0;
        call->due_us = is_wanted ? now_us + (uint64_t)OPEN_MS * 1000 : 0;
    }
}

uint64_t claim_calls_deadline_us(const struct claim_calls *calls)
{
    uint64_t deadline_us = UINT64_MAX;
    for (size_t i = 0; i < CALLS_MAX; i++)
        if (calls->at[i].due_us != 0 && calls->at[i].due_us < deadline_us)
            deadline_us = calls->at[i].due_us;
    return deadline_us;
}
