#include "node/daemon/links.h"

#include <stdio.h>

#include "node/daemon/daemon.h"
#include "node/daemon/plaintext_client.h"
#include "node/daemon/wrong_port.h"
#include "node/host/records_openssl.h"

enum {
    UNMET_PEERS_MAX = 128
}; /* past it who has waited longest gives way: a peer waits for nobody */

/* ---- opening ---- */

/* By way of its descriptor the path is short, wherever the directory is. */
static enum pawl_error open_local_socket(const struct links *links, struct pawl_diag *diag)
{
    char path[64];
    snprintf(path, sizeof path, "/proc/self/fd/%d/%s", links->options.dir->fd, SOCKET_NAME);
    return wire_listen(links->wire, path, LINK_LOCAL_SOCKET, NULL, diag);
}

/* Clients past their share are closed in the next turn, which may take a while. Until then no more
 * come in than leave descriptors to the log. */
static uint32_t connections_max(size_t client_count_max)
{
    const size_t most = client_count_max + client_count_max / 2;
    return most < CONNECTIONS_MAX ? (uint32_t)most : CONNECTIONS_MAX;
}

enum pawl_error links_open(struct links *links, const struct links_options *options,
                           struct pawl_diag *diag)
{
    links->options = *options;
    links->records = records_openssl_new();
    if (links->records == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY,
                         "cannot allocate the encryption buffer: out of memory");
    const struct wire_options wire = {.first_tag_max = LINK_PEER_DIAL,
                                      .connections_max = connections_max(options->client_count_max),
                                      .records = links->records,
                                      .plaintext = &plaintext_client};
    TRY(wire_new(&wire, &links->wire, diag));
    TRY(open_local_socket(links, diag)); /* first, so that an open port implies the socket */
    TRY(wire_listen(links->wire, options->peer_listen, LINK_PEER_PORT, NULL, diag));
    return wire_listen(links->wire, options->client_listen, LINK_CLIENT_PORT, NULL, diag);
}

void links_close(struct links *links)
{
    wire_free(links->wire);
    records_openssl_free(links->records);
    links->wire = NULL;
    links->records = NULL;
}

enum pawl_error links_meet(struct links *links, const struct identity *identity,
                           struct pawl_diag *diag)
{
    links->passing = (struct wire_keys){.plane = PLANE_CLIENT, .self = identity->key};
    links->cluster = identity->cluster_key.open;
    for (enum wire_plane plane = PLANE_PEER; plane < WIRE_PLANES; plane++) {
        const struct wire_keys keys = identity_keys(identity, plane);
        if (!wire_meet(links->wire, &keys))
            return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot start the handshake thread");
    }
    return PAWL_OK;
}

/* ---- the doors ---- */

bool links_is_client(const struct wire_event *event)
{
    return event->tag == LINK_CLIENT_PORT || event->tag == LINK_LOCAL_SOCKET ||
           event->tag == LINK_PASSING_DIAL;
}

/* Events of one connection stand together. */
uint64_t links_count_senders(const struct wire_event *events, size_t count)
{
    uint64_t clients = 0, last = 0;
    for (size_t i = 0; i < count; i++)
        if (events[i].kind == WIRE_FRAME && links_is_client(&events[i])) {
            clients += events[i].connection != last;
            last = events[i].connection;
        }
    return clients;
}

static void peer_arrives(struct links *links, uint64_t connection, uint64_t now_us)
{
    if (links->peers.count == UNMET_PEERS_MAX)
        wire_close(links->wire, arrivals_take_first(&links->peers));
    (void)arrivals_add(&links->peers, connection, now_us);
}

static bool take_at_peer_port(struct links *links, const struct wire_event *event, uint64_t now_us)
{
    if (event->kind == WIRE_ACCEPTED)
        peer_arrives(links, event->connection, now_us);
    if (event->kind == WIRE_MET && event->plane != PLANE_PEER)
        return false; /* it will say hello, and be told */
    if (event->kind == WIRE_MET || event->kind == WIRE_CLOSED)
        arrivals_remove(&links->peers, event->connection);
    return !wrong_port_client(links->wire, event, links->options.client_address);
}

/* The wire is shared with the peers, so clients must not take all of it. */
static bool take_at_client_port(struct links *links, const struct wire_event *event,
                                uint64_t now_us)
{
    if (event->kind == WIRE_ACCEPTED) {
        links->client_count++;
        if (!arrivals_add(&links->clients, event->connection, now_us))
            wire_close(links->wire, event->connection);
        else if (links->client_count > links->options.client_count_max)
            wire_close(links->wire, arrivals_take_first(&links->clients)); /* silent the longest */
        return true;
    }
    if (event->kind == WIRE_MET) {
        if (event->plane != PLANE_CLIENT)
            wire_close(links->wire, event->connection);
        return event->plane == PLANE_CLIENT;
    }
    arrivals_remove(&links->clients, event->connection);
    links->client_count -= event->kind == WIRE_CLOSED;
    return true;
}

/* Nothing has left before; to somebody else nothing does. */
static bool take_of_passing(struct links *links, const struct wire_event *event)
{
    links->client_count -= event->kind == WIRE_CLOSED;
    if (event->kind != WIRE_MET)
        return true;
    if (memcmp(&event->peer, &links->cluster, sizeof links->cluster) != 0)
        wire_close(links->wire, event->connection);
    return false; /* the replica has begun this connection itself */
}

uint64_t links_dial_for_client(struct links *links, struct bytes address)
{
    enum { DIAL_MS = 2000 };
    if (links->client_count >= links->options.client_count_max)
        return 0;
    const uint64_t connection =
        wire_dial(links->wire, address, LINK_PASSING_DIAL, DIAL_MS, &links->passing);
    links->client_count += connection != 0;
    return connection;
}

bool links_take(struct links *links, const struct wire_event *event, uint64_t now_us)
{
    if (event->tag == LINK_PASSING_DIAL)
        return take_of_passing(links, event);
    if (event->tag == LINK_PEER_PORT)
        return take_at_peer_port(links, event, now_us);
    return event->tag != LINK_CLIENT_PORT || take_at_client_port(links, event, now_us);
}

/* ---- who is silent ---- */

static void close_late(struct wire *wire, struct arrivals *arrivals, uint64_t now_us)
{
    while (arrivals_deadline_us(arrivals) <= now_us)
        wire_close(wire, arrivals_take_first(arrivals));
}

void links_tick(struct links *links, uint64_t now_us)
{
    close_late(links->wire, &links->clients, now_us);
    close_late(links->wire, &links->peers, now_us);
}

uint64_t links_deadline_us(const struct links *links)
{
    const uint64_t clients_us = arrivals_deadline_us(&links->clients);
    const uint64_t peers_us = arrivals_deadline_us(&links->peers);
    return clients_us < peers_us ? clients_us : peers_us;
}

void links_default_listen(struct daemon_options *options)
{
    if (options->peer_listen[0] == '\0')
        options->peer_listen = options->peer_address;
    if (options->client_listen[0] == '\0')
        options->client_listen = options->client_address;
}
