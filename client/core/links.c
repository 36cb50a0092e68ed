#include "client/core/links.h"

#include <stdio.h>

#include "client/core/state.h"
#include "proto/base/random.h"
#include "proto/large/protocol.h"

enum {
    LINKS_WANTED = 2,
    DIAL_SLOW_MS = 300, /* a dial that takes longer keeps others no more from being tried */
    DIAL_GIVE_UP_MS = 10000,
    WELCOME_MS = 3000,  /* from the connection to the welcome */
    STRANDED_MS = 1500, /* without a leader for so long, other nodes are tried */
    STABLE_MS = 1000,   /* a link that lived this long was no failure of its address */
    WAY_ROUND_MS = 300, /* so long the leader is sought at its own address alone ... */
    WAY_BACK_MS = 5000, /* ... and so often, once there is a way round */
    HEARTBEAT_MS_MIN = 10,
    HEARTBEAT_MS_MAX = 60000,
    BACKOFF_MS_MAX = 60000,
};

struct link *link_find(struct client_core *core, uint64_t connection)
{
    for (size_t i = 0; i < LINKS_MAX; i++)
        if (core->links[i].state >= LINK_GREETING && core->links[i].connection == connection)
            return &core->links[i];
    return NULL;
}

static bool is_to_leader(const struct client_core *core, const struct link *link)
{
    const struct address *address = &core->addresses.at[link->address];
    if (core->leader.node == 0)
        return false;
    if (link->state == LINK_READY && link->node != 0)
        return link->node == core->leader.node;
    if (link->passed_to != 0)
        return link->passed_to == core->leader.node;
    return address->node == core->leader.node ||
           bytes_equal(address_text(address), core->leader.client_address);
}

static bool is_to_seed(const struct client_core *core, const struct link *link)
{
    return core->addresses.at[link->address].is_seed;
}

struct link *link_leader(struct client_core *core)
{
    for (size_t i = 0; i < LINKS_MAX; i++)
        if (core->links[i].state == LINK_READY && is_to_leader(core, &core->links[i]))
            return &core->links[i];
    return NULL;
}

bool links_reach_leader(const struct client_core *core)
{
    for (size_t i = 0; i < LINKS_MAX; i++)
        if (core->links[i].state == LINK_READY && is_to_leader(core, &core->links[i]))
            return true;
    return false;
}

struct link *link_any(struct client_core *core)
{
    struct link *any = NULL;
    for (size_t i = 0; i < LINKS_MAX; i++)
        if (core->links[i].state == LINK_READY && core->links[i].passed_to == 0 &&
            (any == NULL || !is_to_seed(core, any)))
            any = &core->links[i];
    return any;
}

static struct link *link_of_slot(struct client_core *core, uint32_t slot)
{
    for (size_t i = 0; i < LINKS_MAX; i++)
        if (core->links[i].state == LINK_DIALLING && core->links[i].slot == slot)
            return &core->links[i];
    return NULL;
}

static void trouble_note(struct client_core *core, const struct link *link, struct bytes trouble)
{
    struct bytes address = address_text(&core->addresses.at[link->address]);
    if (trouble.size > 0)
        snprintf(core->trouble, sizeof core->trouble, "%.*s: %.*s", (int)address.size,
                 (const char *)address.data, (int)(trouble.size < 120 ? trouble.size : 120),
                 (const char *)trouble.data);
}

/* Terms rise while a cluster lives, but one that is brought back from copies of its folders begins
 * behind. No connection outlives that, so what was told counts only as long as one of those who
 * told it is there. */
static void leader_doubt(struct client_core *core)
{
    for (size_t i = 0; i < LINKS_MAX; i++)
        if (core->links[i].state == LINK_READY && core->links[i].told_term >= core->leader.term)
            return;
    core->is_leader_doubted = true;
}

static bool has_way_round(const struct client_core *core)
{
    for (size_t i = 0; i < LINKS_MAX; i++)
        if (core->links[i].passed_to != 0 && core->links[i].state == LINK_READY &&
            is_to_leader(core, &core->links[i]))
            return true;
    return false;
}

void link_lost(struct client_core *core, struct link *link, struct bytes trouble)
{
    bool was_stable = link->state == LINK_READY && core->now_ms >= link->since_ms + STABLE_MS;
    bool was_to_leader = is_to_leader(core, link);
    core->is_settled = false;
    trouble_note(core, link, trouble);
    if (was_stable)
        address_worked(core, link->address);
    address_failed(core, link->address);
    if (was_to_leader && link->state == LINK_READY)
        core->leader_sought_ms = core->now_ms;
    link->state = LINK_NONE;
    if (link->connection == core->goodbye_connection)
        core->goodbye_connection = 0;
    if (was_to_leader && has_way_round(core))
        core->addresses.at[link->address].dial_at_ms = core->now_ms + WAY_BACK_MS;
    leader_doubt(core);
    requests_unask(&core->requests, link->connection);
}

void link_close(struct client_core *core, struct link *link, const char *trouble)
{
    outbox_add(&core->outbox, CLIENT_OUT_CLOSE)->connection = link->connection;
    link_lost(core, link, bytes_string(trouble));
}

void dial_failed(struct client_core *core, uint32_t slot, struct bytes trouble)
{
    struct link *link = link_of_slot(core, slot);
    if (link != NULL)
        link_lost(core, link, trouble);
}

void link_dialled(struct client_core *core, uint32_t slot, uint64_t connection)
{
    struct link *link = link_of_slot(core, slot);
    if (link == NULL) {
        outbox_add(&core->outbox, CLIENT_OUT_CLOSE)->connection = connection;
        return;
    }
    link->state = LINK_GREETING;
    link->connection = connection;
    link->since_ms = core->now_ms;
    link->told_term = 0;
    const struct msg_hello hello = {
        .version_min = PROTOCOL_VERSION,
        .version_max = PROTOCOL_VERSION_HANDLES,
        .cluster = core->cluster,
        .session = core->session,
        .name = label_bytes(&core->name),
        .node = link->passed_to != 0 ? link->passed_to : core->addresses.forward_to,
        .ancestor = core->ancestor,
        .term = core->welcome_term,
        .login = core->login,
    };
    if (!outbox_send(&core->outbox, connection, FRAME_HELLO, &schema_hello, &hello))
        link_close(core, link, "out of memory");
}

static uint32_t within(uint32_t given, uint32_t least, uint32_t most)
{
    return given < least ? least : given > most ? most : given;
}

static void addresses_add(struct client_core *core, const struct list *members)
{
    const struct msg_member *member = members->elements;
    for (size_t i = 0; i < members->count; i++)
        address_learn(&core->addresses, member[i].client_address, member[i].node);
}

/* Of a node that lags, or has left, they are those of long ago: nobody is forgotten for them. */
void members_learn(struct client_core *core, const struct msg_leader *news)
{
    if (news->members.count > 0 && news->members_index >= core->members_index) {
        core->members_index = news->members_index;
        addresses_keep(core, &news->members);
    }
    addresses_add(core, &news->members);
}

/* One of two links to the same node, which may have two names: rather a way round, else the newest.
 * NULL: there is no other. */
static struct link *double_of(struct client_core *core, struct link *newest)
{
    for (size_t i = 0; i < LINKS_MAX; i++) {
        struct link *other = &core->links[i];
        if (other != newest && other->state == LINK_READY && newest->node != 0 &&
            other->node == newest->node)
            return other->passed_to != 0 && newest->passed_to == 0 ? other : newest;
    }
    return NULL;
}

static size_t ready_count(const struct client_core *core)
{
    size_t count = 0;
    for (size_t i = 0; i < LINKS_MAX; i++)
        count += core->links[i].state == LINK_READY;
    return count;
}

/* How gladly a link is given up: one to the leader least, one that the options name rather not, a
 * way round to somebody else first. */
static int worthless(const struct client_core *core, const struct link *link)
{
    if (is_to_leader(core, link))
        return 0;
    if (link->passed_to != 0)
        return 3;
    return is_to_seed(core, link) ? 1 : 2;
}

/* More than two are ready: the newest goes, unless there is a better one to give up. */
static void surplus_close(struct client_core *core, struct link *newest)
{
    struct link *victim = newest;
    if (ready_count(core) <= LINKS_WANTED)
        return;
    for (size_t i = 0; i < LINKS_MAX; i++)
        if (core->links[i].state == LINK_READY &&
            worthless(core, &core->links[i]) > worthless(core, victim))
            victim = &core->links[i];
    address_worked(core, victim->address);
    link_close(core, victim, NULL);
}

static void cluster_learn(struct client_core *core, const struct msg_welcome *welcome)
{
    if (!id128_equal(welcome->cluster, core->cluster) && !id128_is_none(welcome->cluster)) {
        core->cluster = welcome->cluster;
        core->members_index = 0;
        core->ancestor = (struct id128){{0}};
        core->welcome_term = 0;
    }
    if (!id128_is_none(welcome->ancestor) && welcome->term > core->welcome_term) {
        core->ancestor = welcome->ancestor;
        core->welcome_term = welcome->term;
    }
}

static void link_ready(struct client_core *core, struct link *link,
                       const struct msg_welcome *welcome)
{
    link->state = LINK_READY;
    link->since_ms = core->now_ms;
    link->node = welcome->node;
    if (link->passed_to == 0)
        core->addresses.at[link->address].node = welcome->node;
    cluster_learn(core, welcome);
    core->is_welcomed = true;
    core->expects_standard_names |= welcome->has_standard_names || welcome->is_new_caller;
    link->heartbeat_ms = welcome->heartbeat_ms == 0
                             ? SESSION_HEARTBEAT_MS
                             : within(welcome->heartbeat_ms, HEARTBEAT_MS_MIN, HEARTBEAT_MS_MAX);
    if (welcome->backoff_ms_max != 0)
        core->addresses.backoff_ms_max =
            within(welcome->backoff_ms_max, HEARTBEAT_MS_MIN, BACKOFF_MS_MAX);
    addresses_add(core, &welcome->members);
    struct link *twin = double_of(core, link);
    if (twin != NULL)
        link_close(core, twin, NULL);
    else
        surplus_close(core, link);
}

void link_welcome(struct client_core *core, struct link *link, struct bytes body)
{
    struct msg_welcome welcome;
    if (link->state != LINK_GREETING ||
        codec_decode(&schema_welcome, body, &core->arena, &welcome, NULL) != PAWL_OK) {
        link_close(core, link, "malformed handshake response");
        return;
    }
    if (welcome.error == 0) {
        link_ready(core, link, &welcome);
        return;
    }
    enum pawl_error error = pawl_error_from_wire(welcome.error);
    outbox_add(&core->outbox, CLIENT_OUT_CLOSE)->connection = link->connection;
    link_lost(core, link,
              welcome.detail.size > 0 ? welcome.detail : bytes_string(pawl_error_text(error)));
}

/* Dialling */

/* Links that count against the two wanted. */
static size_t hopeful_count(const struct client_core *core)
{
    size_t count = 0;
    for (size_t i = 0; i < LINKS_MAX; i++) {
        const struct link *link = &core->links[i];
        count += link->state >= LINK_GREETING ||
                 (link->state == LINK_DIALLING && core->now_ms < link->since_ms + DIAL_SLOW_MS);
    }
    return count;
}

static bool is_linked(const struct client_core *core, size_t address)
{
    uint64_t node = core->addresses.at[address].node;
    for (size_t i = 0; i < LINKS_MAX; i++) {
        const struct link *link = &core->links[i];
        if (link->state != LINK_NONE && link->passed_to == 0 &&
            (link->address == address ||
             (node != 0 && core->addresses.at[link->address].node == node)))
            return true;
    }
    return false;
}

static void dial(struct client_core *core, size_t address, uint64_t passed_to)
{
    for (size_t i = 0; i < LINKS_MAX; i++) {
        struct link *link = &core->links[i];
        if (link->state != LINK_NONE)
            continue;
        *link = (struct link){.state = LINK_DIALLING,
                              .slot = core->slot_next++,
                              .address = address,
                              .passed_to = passed_to,
                              .since_ms = core->now_ms};
        struct client_output *output = outbox_add(&core->outbox, CLIENT_OUT_DIAL);
        output->slot = link->slot;
        output->address = address_text(&core->addresses.at[address]);
        return;
    }
}

static bool has_vacancy(const struct client_core *core)
{
    for (size_t i = 0; i < LINKS_MAX; i++)
        if (core->links[i].state == LINK_NONE)
            return true;
    return false;
}

/* At its own address. */
static bool is_leader_linked(const struct client_core *core)
{
    for (size_t i = 0; i < LINKS_MAX; i++)
        if (core->links[i].state != LINK_NONE && core->links[i].passed_to == 0 &&
            is_to_leader(core, &core->links[i]))
            return true;
    return false;
}

/* The leader's address, not linked; ADDRESSES_MAX: none is needed or known. */
static size_t leader_address(const struct client_core *core)
{
    if (core->leader.node == 0 || is_leader_linked(core))
        return ADDRESSES_MAX;
    for (size_t i = 0; i < ADDRESSES_MAX; i++) {
        const struct address *address = &core->addresses.at[i];
        if (address->size > 0 && !is_linked(core, i) &&
            (address->node == core->leader.node ||
             bytes_equal(address_text(address), core->leader.client_address)))
            return i;
    }
    return ADDRESSES_MAX;
}

/* An address to try: of those that are due, one that failed least, by lot. */
static size_t candidate(struct client_core *core)
{
    size_t best = ADDRESSES_MAX, tied = 0;
    for (size_t i = 0; i < ADDRESSES_MAX; i++) {
        const struct address *address = &core->addresses.at[i];
        if (address->size == 0 || address->dial_at_ms > core->now_ms || is_linked(core, i))
            continue;
        if (best < ADDRESSES_MAX && address->fail_count > core->addresses.at[best].fail_count)
            continue;
        bool is_better =
            best == ADDRESSES_MAX || address->fail_count < core->addresses.at[best].fail_count;
        tied = is_better ? 1 : tied + 1;
        if (is_better || random_next(&core->random) % tied == 0)
            best = i;
    }
    return best;
}

/* Nobody has told an address of the leader that could be dialled from here. */
static bool is_leader_hidden(const struct client_core *core)
{
    for (size_t i = 0; i < ADDRESSES_MAX; i++)
        if (core->addresses.at[i].size > 0 && core->addresses.at[i].node == core->leader.node)
            return false;
    return true;
}

/* From when on the leader is sought by way of another node; UINT64_MAX: it is not. */
static uint64_t way_round_ms(const struct client_core *core)
{
    if (core->leader.node == 0 || core->is_leader_doubted)
        return UINT64_MAX;
    for (size_t i = 0; i < LINKS_MAX; i++) {
        const struct link *link = &core->links[i];
        if (link->state != LINK_NONE && is_to_leader(core, link) &&
            (link->passed_to != 0 || link->state == LINK_READY))
            return UINT64_MAX;
    }
    return is_leader_hidden(core) ? 0 : core->leader_sought_ms + WAY_ROUND_MS;
}

/* Of the nodes that are linked themselves, the one that may be asked first to pass something on;
 * NULL: there is none. */
static const struct link *go_between(const struct client_core *core)
{
    const struct link *best = NULL;
    for (size_t i = 0; i < LINKS_MAX; i++) {
        const struct link *link = &core->links[i];
        if (link->state == LINK_READY && link->passed_to == 0 &&
            (best == NULL || core->addresses.at[link->address].dial_at_ms <
                                 core->addresses.at[best->address].dial_at_ms))
            best = link;
    }
    return best;
}

/* When the next way round is tried. */
static uint64_t way_round_due_ms(const struct client_core *core)
{
    const uint64_t from_ms = way_round_ms(core);
    const struct link *by = from_ms != UINT64_MAX ? go_between(core) : NULL;
    if (by == NULL)
        return UINT64_MAX;
    const uint64_t dial_at_ms = core->addresses.at[by->address].dial_at_ms;
    return dial_at_ms > from_ms ? dial_at_ms : from_ms;
}

static void links_expire(struct client_core *core)
{
    for (size_t i = 0; i < LINKS_MAX; i++) {
        struct link *link = &core->links[i];
        if (link->state == LINK_GREETING && core->now_ms >= link->since_ms + WELCOME_MS)
            link_close(core, link, "no response to the handshake");
        else if (link->state == LINK_DIALLING && core->now_ms >= link->since_ms + DIAL_GIVE_UP_MS)
            link_lost(core, link, BYTES_LITERAL("connection timed out"));
    }
}

/* The link that gives way to another address, since none leads to a leader: they may end at nodes
 * that have left the cluster, or are cut off from it. NULL: none does yet. */
static struct link *stranded(struct client_core *core)
{
    struct link *oldest = NULL;
    if (core->leaderless_ms == 0 || core->now_ms < core->leaderless_ms + STRANDED_MS)
        return NULL;
    for (size_t i = 0; i < LINKS_MAX; i++) {
        struct link *link = &core->links[i];
        if (link->state == LINK_READY && core->now_ms >= link->since_ms + STRANDED_MS &&
            (oldest == NULL || link->since_ms < oldest->since_ms))
            oldest = link;
    }
    return oldest;
}

/* A question to the node itself waits for its answer. */
static void leader_missed(struct client_core *core)
{
    const bool is_asking = core->requests.lists[REQUESTS_ASKED].first != NULL;
    if (links_reach_leader(core))
        core->leaderless_ms = 0;
    else if (core->leaderless_ms == 0)
        core->leaderless_ms = core->now_ms;
    struct link *link = stranded(core);
    if (link != NULL && !is_asking && hopeful_count(core) >= LINKS_WANTED &&
        candidate(core) < ADDRESSES_MAX)
        link_close(core, link, "the node knows of no leader");
}

void links_tick(struct client_core *core)
{
    links_expire(core);
    leader_missed(core);
    size_t leader = leader_address(core);
    if (leader < ADDRESSES_MAX && core->addresses.at[leader].dial_at_ms <= core->now_ms)
        dial(core, leader, 0);
    if (way_round_due_ms(core) <= core->now_ms)
        dial(core, go_between(core)->address, core->leader.node);
    while (hopeful_count(core) < LINKS_WANTED && has_vacancy(core)) {
        size_t next = candidate(core);
        if (next == ADDRESSES_MAX)
            return;
        dial(core, next, 0);
    }
}

static uint64_t link_deadline(const struct client_core *core, const struct link *link)
{
    switch (link->state) {
    case LINK_DIALLING:
        return core->now_ms < link->since_ms + DIAL_SLOW_MS ? link->since_ms + DIAL_SLOW_MS
                                                            : link->since_ms + DIAL_GIVE_UP_MS;
    case LINK_GREETING:
        return link->since_ms + WELCOME_MS;
    case LINK_NONE:
    case LINK_READY:
        break;
    }
    return UINT64_MAX;
}

uint64_t links_deadline(const struct client_core *core)
{
    uint64_t deadline_ms = UINT64_MAX;
    for (size_t i = 0; i < LINKS_MAX; i++)
        deadline_ms = earlier(deadline_ms, link_deadline(core, &core->links[i]));
    if (!has_vacancy(core))
        return deadline_ms;
    size_t leader = leader_address(core);
    if (leader < ADDRESSES_MAX)
        deadline_ms = earlier(deadline_ms, core->addresses.at[leader].dial_at_ms);
    deadline_ms = earlier(deadline_ms, way_round_due_ms(core));
    if (hopeful_count(core) >= LINKS_WANTED)
        return core->leaderless_ms == 0 ? deadline_ms
                                        : earlier(deadline_ms, core->now_ms + STRANDED_MS);
    for (size_t i = 0; i < ADDRESSES_MAX; i++)
        if (core->addresses.at[i].size > 0 && !is_linked(core, i))
            deadline_ms = earlier(deadline_ms, core->addresses.at[i].dial_at_ms);
    return deadline_ms;
}
