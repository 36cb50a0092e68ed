#include <stdlib.h>

#include "node/cluster/peers_inside.h"
#include "node/host/say.h"

enum {
    DIAL_TIMEOUT_MS = 1000,
    TELL_MS = 500,
    ANSWER_MS = 500,    /* so often whoever speaks is told that it is heard */
    TICK_MS_MAX = 1000, /* a longer gap was a pause of this process, and not of the others */
    DOUBLED_MS = 5000,  /* refused for so long, this process is the second one of its node */
    TOGETHER_MS = 3000, /* whoever else speaks for this node would have been heard, and each
                           voter has reported its log (RAFT_ASK_MS_MAX) */
};

struct peers *peers_new(struct wire *wire, const struct peers_self *self, uint64_t tag)
{
    struct peers *peers = calloc(1, sizeof *peers);
    if (peers != NULL)
        *peers = (struct peers){.wire = wire, .self = *self, .tag = tag, .callers = {.wire = wire}};
    return peers;
}

void peers_free(struct peers *peers)
{
    if (peers == NULL)
        return;
    arena_done(&peers->arena);
    buffer_done(&peers->frame);
    free(peers);
}

/* ---- who there is ---- */

static void peer_remove(struct peers *peers, struct peer *peer)
{
    if (peer->connection != 0)
        wire_close(peers->wire, peer->connection);
    *peer = peers->peer[--peers->peer_count];
}

static bool is_removed(const struct peers *peers, const struct peer *peer)
{
    return !peer->is_member && peer->node != 0 && peer->node <= peers->removed_max;
}

/* Where the configuration has this node, another process may speak for it, or a relay lead here:
 * then it is dialled like another one. */
static void find_self(struct peers *peers, const struct msg_member *members, size_t member_count)
{
    const struct peers_self *self = &peers->self;
    peers->is_elsewhere = peers->is_moved = false;
    for (size_t i = 0; i < member_count; i++) {
        if (members[i].node != self->node || self->peer_address.size == 0)
            continue;
        peers->is_elsewhere = !bytes_equal(members[i].peer_address, self->peer_address);
        peers->is_moved =
            peers->is_elsewhere || !bytes_equal(members[i].client_address, self->client_address);
    }
}

void peers_set(struct peers *peers, const struct msg_member *members, size_t member_count,
               uint64_t index, uint64_t removed_max)
{
    peers->removed_max = removed_max;
    peers->knows = index + 1;
    find_self(peers, members, member_count);
    member_keys_set(&peers->keys, members, member_count, peers->knows);
    peers_close_impostors(peers);
    for (size_t i = 0; i < peers->peer_count; i++)
        peers->peer[i].is_member = false;
    for (size_t i = 0; i < member_count; i++) {
        struct peer *peer = peers_of_node(peers, members[i].node);
        if ((members[i].node == peers->self.node && !peers->is_elsewhere) ||
            (peer == NULL && (peer = peers_add(peers, members[i].node)) == NULL))
            continue;
        peer->is_member = true;
        peer->is_voter = members[i].votes != 0 && members[i].node != peers->self.node;
        peer_place(peer, members[i].peer_address);
    }
    for (size_t i = peers->peer_count; i > 0; i--)
        if (is_removed(peers, &peers->peer[i - 1])) {
            callers_close_node(&peers->callers, peers->peer[i - 1].node);
            peer_remove(peers, &peers->peer[i - 1]);
        }
}

bool peers_is_elsewhere(const struct peers *peers)
{
    return peers->is_elsewhere;
}

bool peers_vouch(struct peers *peers, uint64_t now_us)
{
    bool is_together = peers->doubled_us == 0;
    for (size_t i = 0; i < peers->peer_count; i++)
        is_together = is_together && (!peers->peer[i].is_voter || peers->peer[i].is_up);
    if (!is_together || peers->together_us == 0)
        peers->together_us = is_together ? now_us : 0;
    return peers->has_met_itself ||
           (is_together && now_us - peers->together_us > (uint64_t)TOGETHER_MS * 1000);
}

static void call(struct peers *peers, struct bytes address)
{
    for (size_t i = 0; i < peers->peer_count; i++)
        if (bytes_equal(peer_address(&peers->peer[i]), address))
            return;
    struct peer *peer = peers_add(peers, 0);
    if (peer != NULL)
        peer_place(peer, address);
}

void peers_call(struct peers *peers, struct bytes address)
{
    peers->is_called = true;
    call(peers, address);
}

void peers_call_all(struct peers *peers, struct bytes addresses)
{
    while (addresses.size > 0) {
        const uint8_t *comma = memchr(addresses.data, ',', addresses.size);
        const size_t size = comma != NULL ? (size_t)(comma - addresses.data) : addresses.size;
        const size_t taken = comma != NULL ? size + 1 : size;
        peers_call(peers, bytes_of(addresses.data, size));
        addresses = bytes_of(addresses.data + taken, addresses.size - taken);
    }
}

/* ---- dialling ---- */

static void dial(struct peers *peers, struct peer *peer, uint64_t now_us)
{
    peer->connection =
        wire_dial(peers->wire, peer_address(peer), peers->tag, DIAL_TIMEOUT_MS, &peers->self.keys);
    peer->dialled_us = peer->heard_us = now_us;
    if (peer->connection == 0)
        peer_down(peer, now_us);
}

static void say_alive(struct peers *peers, struct peer *peer)
{
    peers_say_hello(peers, peer->connection, peer->node);
    peer->sent_us = peers->now_us;
}

/* Say hello once more. */
static void tell_all(struct peers *peers)
{
    for (size_t i = 0; i < peers->peer_count; i++)
        peers->peer[i].sent_us = 0;
}

/* Until the configuration says where this node is: a leader may have been busy with another change.
 */
static void tell_move(struct peers *peers, uint64_t now_us)
{
    if (!peers->is_moved || now_us < peers->tell_due_us)
        return;
    peers->tell_due_us = now_us + (uint64_t)TELL_MS * 1000;
    tell_all(peers);
}

static void forget_guests(struct peers *peers, uint64_t now_us)
{
    for (size_t i = peers->peer_count; i > 0; i--)
        if (peer_forget_due_us(&peers->peer[i - 1]) < now_us)
            peer_remove(peers, &peers->peer[i - 1]);
}

void peers_tick(struct peers *peers, uint64_t now_us)
{
    if (now_us - peers->now_us > (uint64_t)TICK_MS_MAX * 1000)
        peers->awake_us = now_us;
    peers->now_us = now_us;
    callers_close_silent(&peers->callers, now_us);
    forget_guests(peers, now_us);
    tell_move(peers, now_us);
    for (size_t i = 0; i < peers->peer_count; i++) {
        struct peer *peer = &peers->peer[i];
        if (peer->connection != 0 && now_us > peer_patience_end_us(peer)) {
            wire_close(peers->wire, peer->connection);
            peer_down(peer, now_us);
        }
        if (peer->connection == 0 && peer->due_us <= now_us)
            dial(peers, peer, now_us);
        if (peer_alive_due_us(peer) <= now_us)
            say_alive(peers, peer);
    }
}

uint64_t peers_deadline_us(const struct peers *peers)
{
    uint64_t deadline_us = UINT64_MAX;
    for (size_t i = 0; i < peers->peer_count; i++) {
        const struct peer *peer = &peers->peer[i];
        const uint64_t due_us =
            peer->connection == 0 ? peer->due_us : peer_patience_end_us(peer) + 1;
        if (due_us < deadline_us)
            deadline_us = due_us;
        if (peer_alive_due_us(peer) < deadline_us)
            deadline_us = peer_alive_due_us(peer);
    }
    const uint64_t silence_us = callers_deadline_us(&peers->callers);
    return silence_us < deadline_us ? silence_us : deadline_us;
}

void peers_send(struct peers *peers, uint64_t node, uint8_t type, const struct bytes *parts,
                size_t part_count)
{
    struct peer *peer = peers_of_node(peers, node);
    if (peer == NULL || !peer->is_up)
        return;
    (void)wire_send_parts(peers->wire, peer->connection, type, parts, part_count);
    peer->sent_us = peers->now_us;
}

/* ---- events ---- */

static struct peer *peer_of_connection(struct peers *peers, uint64_t connection)
{
    for (size_t i = 0; i < peers->peer_count; i++)
        if (peers->peer[i].connection == connection)
            return &peers->peer[i];
    return NULL;
}

/* It takes no connection, and the one over which it was heard has ended. */
static bool is_lost(const struct peers *peers, const struct peer *peer)
{
    return !callers_have(&peers->callers, peer->node) && peer->is_refusing;
}

/* Only a member is believed: who was one knows the cluster's secret still. */
static enum peers_news refused(struct peers *peers, const struct peer *peer, enum pawl_error error,
                               uint64_t now_us)
{
    if (!member_keys_know(&peers->keys, &peer->key))
        return PEERS_NOTHING;
    if (error == PAWL_E_NOT_MEMBER)
        return PEERS_REMOVED;
    if (error != PAWL_E_LOCKED)
        return PEERS_NOTHING;
    if (peers->doubled_us == 0)
        peers->doubled_us = now_us;
    return now_us - peers->doubled_us > (uint64_t)DOUBLED_MS * 1000 ? PEERS_DOUBLED : PEERS_NOTHING;
}

/* An address that was called has answered: now it is known whose it is. */
static bool meet(struct peers *peers, struct peer *peer, const struct msg_peer_hello *hello)
{
    struct peer *known = peers_of_node(peers, hello->from);
    if (!peers_hear(peers, &peer->key, hello->from))
        return false;
    if (peer->node == 0 && known != NULL)
        peer_tells(known, hello->peer_address);
    if (peer->node != 0 || known != NULL)
        return peer->node == hello->from;
    peer->node = hello->from;
    return hello->from != 0 && hello->from != peers->self.node;
}

/* Only who has moved itself needs them: the others are found, and tell the leader. */
static void call_contacts(struct peers *peers, const struct msg_peer_hello *hello)
{
    const struct bytes *contacts = hello->contacts.elements;
    for (size_t i = 0; i < hello->contacts.count && peers->is_elsewhere; i++)
        if (!bytes_equal(contacts[i], peers->self.peer_address))
            call(peers, contacts[i]);
}

static void leave(struct peers *peers, struct peer *peer, uint64_t now_us)
{
    if (!peer->is_unwelcome) /* once, however often it is dialled */
        say(SAY_WARNING, "a peer has an unexpected identity, or rejected this node", "address=%.*s",
            (int)peer_address(peer).size, (const char *)peer_address(peer).data);
    wire_close(peers->wire, peer->connection);
    peer_unwelcome(peer, now_us);
}

static enum peers_news answered(struct peers *peers, struct peer *peer,
                                const struct wire_event *event, uint64_t now_us)
{
    struct msg_peer_hello hello;
    const bool is_hello = peers_read_hello(peers, event, &hello);
    if (is_hello && hello.error == 0 && meet(peers, peer, &hello)) {
        peers->has_met_itself |= hello.from == peers->self.node;
        if (!peer->is_up) /* later ones say that it is heard, not that it is let in */
            peers->doubled_us = 0;
        peer_up(peer, hello.is_answering, now_us);
        peer_tells(peer, hello.peer_address);
        const struct noise_key key = peer->key;
        call_contacts(peers, &hello); /* may move what peer points at */
        peers_introduced(peers, &key, &hello);
        return PEERS_NOTHING;
    }
    const enum peers_news news =
        is_hello ? refused(peers, peer, (enum pawl_error)hello.error, now_us) : PEERS_NOTHING;
    if (peer->node == 0 && is_hello && hello.error == 0) { /* it has a connection of its own */
        peer_remove(peers, peer);
        return PEERS_NOTHING;
    }
    leave(peers, peer, now_us);
    return news;
}

/* To somebody else this node does not even show who it is. */
static void met(struct peers *peers, struct peer *peer, const struct noise_key *key,
                uint64_t now_us)
{
    peer->key = *key;
    if (peer->node == 0 || member_keys_allow(&peers->keys, key, peer->node))
        peers_say_hello(peers, peer->connection, peer->node);
    else
        leave(peers, peer, now_us);
}

static enum peers_news dialled_event(struct peers *peers, struct peer *peer,
                                     const struct wire_event *event, uint64_t now_us)
{
    switch (event->kind) {
    case WIRE_DIALLED:
        peer->is_connected = true;
        peer->is_refusing = false;
        return PEERS_NOTHING;
    case WIRE_MET:
        met(peers, peer, &event->peer, now_us);
        return PEERS_NOTHING;
    case WIRE_FRAME:
        return answered(peers, peer, event, now_us);
    case WIRE_CLOSED:
        peer_closed(peer, now_us);
        return PEERS_NOTHING;
    case WIRE_ACCEPTED:
        return PEERS_NOTHING;
    }
    return PEERS_NOTHING;
}

/* It does not know that its node has moved since: it is a copy from before. */
static bool is_outdated(const struct peers *peers, const struct peer *peer,
                        const struct msg_peer_hello *hello)
{
    return hello->knows != 0 && hello->knows <= peers->knows && !hello->is_elsewhere &&
           peer_is_astray(peer, hello->peer_address);
}

/* The hello of who has dialled. NULL: it is refused, or there is no room for it. */
static struct peer *admit(struct peers *peers, const struct caller *caller,
                          const struct msg_peer_hello *hello, uint64_t now_us)
{
    struct peer *peer = peers_of_node(peers, hello->from);
    if (peer == NULL && hello->from <= peers->removed_max) {
        peers_refuse(peers, caller->connection, hello->from, PAWL_E_NOT_MEMBER);
        return NULL;
    }
    if (!peers_hear(peers, &caller->key, hello->from))
        return NULL;
    if (callers_are_doubled(&peers->callers, hello->from, hello->process, now_us) ||
        (peer != NULL && is_outdated(peers, peer, hello))) {
        peers_refuse(peers, caller->connection, hello->from, PAWL_E_LOCKED);
        return NULL;
    }
    return peer != NULL || hello->peer_address.size == 0 ? peer : peers_add(peers, hello->from);
}

/* This process, by way of a relay, or another one that speaks for this node. */
static void greet_itself(struct peers *peers, struct caller *caller,
                         const struct msg_peer_hello *hello)
{
    if (id128_equal(hello->process, peers->self.process))
        peers_say_hello(peers, caller->connection, hello->from);
    else
        peers_refuse(peers, caller->connection, hello->from, PAWL_E_LOCKED);
    callers_close(&peers->callers, caller);
}

static enum peers_news greeted(struct peers *peers, struct caller *caller,
                               const struct wire_event *event, uint64_t now_us, uint64_t *node_out)
{
    struct msg_peer_hello hello;
    if (!peers_read_hello(peers, event, &hello) || hello.from == 0 ||
        !member_keys_allow(&peers->keys, &caller->key, hello.from)) {
        callers_close(&peers->callers, caller);
        return PEERS_NOTHING;
    }
    if (hello.from == peers->self.node) {
        greet_itself(peers, caller, &hello);
        return PEERS_NOTHING;
    }
    struct peer *peer = admit(peers, caller, &hello, now_us);
    if (peer == NULL) {
        callers_close(&peers->callers, caller); /* what was said leaves first */
        return PEERS_NOTHING;
    }
    callers_close_node(&peers->callers, hello.from); /* may move what caller points at */
    caller = callers_find(&peers->callers, event->connection);
    caller->node = *node_out = hello.from;
    caller->process = hello.process;
    caller->heard_us = caller->answered_us = now_us;
    peers_say_hello(peers, event->connection, hello.from);
    peer_tells(peer, hello.peer_address);
    peer_alive(peer, now_us);
    if (hello.is_elsewhere)
        tell_all(peers); /* who else has moved does not know it yet */
    const struct noise_key key = caller->key;
    call_contacts(peers, &hello);
    peers_introduced(peers, &key, &hello); /* may move what caller points at */
    return PEERS_FRAME;
}

static enum peers_news caller_frame(struct peers *peers, struct caller *caller,
                                    const struct wire_event *event, uint64_t now_us,
                                    uint64_t *node_out)
{
    if (caller->node == 0)
        return greeted(peers, caller, event, now_us, node_out);
    struct peer *peer = peers_of_node(peers, caller->node);
    if (peer == NULL) { /* it was forgotten, or has left */
        callers_close(&peers->callers, caller);
        return PEERS_NOTHING;
    }
    struct msg_peer_hello hello;
    peer->heard_us = caller->heard_us = now_us;
    *node_out = caller->node;
    if (now_us >= caller->answered_us + (uint64_t)ANSWER_MS * 1000) {
        caller->answered_us = now_us;
        peers_say_hello(peers, caller->connection, caller->node);
    }
    if (event->type == FRAME_PEER_HELLO && peers_read_hello(peers, event, &hello)) {
        const struct noise_key key = caller->key;
        call_contacts(peers, &hello);
        peers_introduced(peers, &key, &hello); /* may move what caller points at */
    }
    return PEERS_FRAME;
}

/* The node whose connection this was; NULL: of none that is known. */
static struct peer *caller_closed(struct peers *peers, struct caller *caller)
{
    struct peer *peer = peers_of_node(peers, caller->node);
    callers_forget(&peers->callers, caller);
    return peer;
}

static enum peers_news lost_news(struct peers *peers, const struct peer *peer, uint64_t *node_out)
{
    if (peer == NULL || peer->node == 0 || !is_lost(peers, peer))
        return PEERS_NOTHING;
    *node_out = peer->node;
    return PEERS_LOST;
}

enum peers_news peers_event(struct peers *peers, const struct wire_event *event, uint64_t now_us,
                            uint64_t *node_out)
{
    struct peer *peer = peer_of_connection(peers, event->connection);
    if (peer != NULL) {
        const enum peers_news news = dialled_event(peers, peer, event, now_us);
        return event->kind == WIRE_CLOSED ? lost_news(peers, peer, node_out) : news;
    }
    struct caller *caller = callers_find(&peers->callers, event->connection);
    switch (event->kind) {
    case WIRE_MET:
        (void)callers_add(&peers->callers, event->connection, &event->peer, now_us);
        return PEERS_NOTHING;
    case WIRE_FRAME: /* of nobody: it was closed already */
        return caller != NULL ? caller_frame(peers, caller, event, now_us, node_out)
                              : PEERS_NOTHING;
    case WIRE_CLOSED:
        if (caller == NULL)
            return PEERS_NOTHING;
        return lost_news(peers, caller_closed(peers, caller), node_out);
    case WIRE_ACCEPTED:
    case WIRE_DIALLED:
        return PEERS_NOTHING;
    }
    return PEERS_NOTHING;
}
