/* One other node, as this one dials it: where it is, and when to try again. Pure: it only says what
 * is due. */
#ifndef PAWL_NODE_CLUSTER_PEER_H
#define PAWL_NODE_CLUSTER_PEER_H

#include "proto/base/bytes.h"
#include "proto/base/limits.h"
#include "wire/wire.h"

struct place {
    size_t size;
    char text[NAME_BYTES_MAX];
};

struct peer {
    uint64_t node;            /* 0: an address to call, where nobody has answered yet */
    bool is_member;           /* of this node's configuration; else it came by itself */
    bool is_voter;            /* there */
    struct place place, told; /* where the configuration has it; where it says it is, or nowhere */
    bool is_told_next;        /* dial there next */
    uint64_t connection;      /* dialled; 0: none */
    bool is_connected;        /* the dial succeeded */
    struct noise_key key;     /* that who answered there has proved */
    bool is_up;               /* its hello has answered ours */
    bool is_refusing;         /* the last dial failed, and nothing was heard since */
    bool is_unwelcome;        /* who answered last was another one, or refused this node */
    uint64_t due_us;          /* of the next dial */
    uint64_t at_once_us;      /* none is made at once before */
    uint32_t backoff_ms;
    uint64_t dialled_us;
    uint64_t heard_us;    /* over any connection */
    bool is_answering;    /* it says over ours, now and then, that it hears us ... */
    uint64_t answered_us; /* ... and did so last */
    uint64_t sent_us;     /* the turn in which a frame left last */
};

struct peer peer_begin(uint64_t node, uint64_t now_us);

/* The address to dial now. */
struct bytes peer_address(const struct peer *peer);
/* The configuration has it there. */
void peer_place(struct peer *peer, struct bytes address);
/* Its hello says that it is elsewhere, and does not say that it has moved. */
bool peer_is_astray(const struct peer *peer, struct bytes address);
/* It says itself where it is. */
void peer_tells(struct peer *peer, struct bytes address);

/* The dial has failed, or its connection was given up; unwelcome: it will not be another one soon.
 */
void peer_down(struct peer *peer, uint64_t now_us);
void peer_unwelcome(struct peer *peer, uint64_t now_us);
/* Its end: it was refused, or it broke. */
void peer_closed(struct peer *peer, uint64_t now_us);
/* Its hello has answered ours, the first time or once more. */
void peer_up(struct peer *peer, bool is_answering, uint64_t now_us);
/* A hello of its own has come: it is dialled at once, not after what is left of the back-off. */
void peer_alive(struct peer *peer, uint64_t now_us);

/* When the connection is given up. What is heard over the other direction proves nothing: a network
 * may lose all that goes one way, and TCP then tries again ever more seldom, also once it is well.
 * (An earlier release says nothing more over ours when its hello has come.) */
uint64_t peer_patience_end_us(const struct peer *peer);
/* When something must be said to it; UINT64_MAX: nothing. */
uint64_t peer_alive_due_us(const struct peer *peer);
/* Who is no member, and was silent for so long, is forgotten then; UINT64_MAX: never. */
uint64_t peer_forget_due_us(const struct peer *peer);

#endif
