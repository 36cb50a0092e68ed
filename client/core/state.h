/* The state of a client core, put together from that of its parts. Private to them. */
#ifndef PAWL_CLIENT_STATE_H
#define PAWL_CLIENT_STATE_H

#include "client/core/addresses.h"
#include "client/core/attachment.h"
#include "client/core/held.h"
#include "client/core/links.h"
#include "client/core/outbox.h"
#include "client/core/requests.h"

/* Who this is, for people. */
struct label {
    uint8_t text[NAME_BYTES_MAX];
    size_t size;
};

struct client_core {
    struct id128 session;
    uint64_t goodbye_connection; /* carried the last session's goodbye, and is open; 0: none */
    struct id128 cluster;        /* learnt; none: any */
    struct id128 login;          /* as in struct msg_hello */
    struct id128 ancestor; /* of a restored cluster, as in struct msg_welcome; none: unknown */
    uint64_t welcome_term; /* the highest of the welcomes of this cluster */
    bool is_welcomed;
    bool expects_standard_names; /* by any welcome, because a follower may not know the caller */
    struct label name, version, host;
    uint32_t pid;
    bool takes_large_values;
    uint64_t random; /* the state of proto/base/random.h */
    uint64_t now_ms;
    uint32_t heartbeat_ms;
    /* Links and attachment are as they should be, and need no look before settled_until_ms. */
    bool is_settled;
    uint64_t settled_until_ms;

    struct addresses addresses;
    uint64_t members_index; /* of the newest log entry heard of that says who belongs there */
    struct link links[LINKS_MAX];
    uint64_t leaderless_ms; /* since when none leads to the leader; 0: one does */
    uint32_t slot_next;

    struct msg_leader leader;  /* its address is in leader_address */
    bool is_leader_doubted;    /* none of those who told it is there any more */
    uint64_t leader_sought_ms; /* since then there is no link to it */
    uint8_t leader_address[NAME_BYTES_MAX];
    struct attachment attachment;
    struct offer offer;
    struct held held;

    struct requests requests;
    struct outbox outbox;
    struct arena arena; /* of one step */

    char trouble[256]; /* the last failed connection, for people */
};

static inline struct bytes label_bytes(const struct label *label)
{
    return bytes_of(label->text, label->size);
}

static inline uint64_t earlier(uint64_t a_ms, uint64_t b_ms)
{
    return a_ms < b_ms ? a_ms : b_ms;
}

#endif
