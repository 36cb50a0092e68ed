#include "programs/gateway/http/bounds.h"

void bounds_init(struct gateway *gateway)
{
    const struct share_pool pools[RESOURCE_COUNT] = {
        [RESOURCE_CONNECTIONS] = {.name = "connections", .limit = gateway->config->connections_max},
        [RESOURCE_BODIES] = {.name = "body_bytes", .limit = 512 << 20},
        [RESOURCE_RESPONSES] = {.name = "response_bytes", .limit = 128 << 20},
        [RESOURCE_AUTHORING] = {.name = "authoring_requests", .limit = AUTHORING_REQUESTS_MAX},
        [RESOURCE_STATISTICS] = {.name = "statistics_queries", .limit = SHARE_LIMIT_FOR(32)}};
    shares_init(&gateway->shares, pools, RESOURCE_COUNT);
}

void bounds_connection_add(struct connection *connection)
{
    LIST_APPEND(&connection->gateway->anonymous, connection, anonymous_link);
    connection->gateway->anonymous_count++;
    connection->is_anonymous = true;
}

static void anonymous_remove(struct connection *connection)
{
    if (!connection->is_anonymous)
        return;
    LIST_REMOVE(&connection->gateway->anonymous, connection, anonymous_link);
    connection->gateway->anonymous_count--;
    connection->is_anonymous = false;
}

void bounds_connection_remove(struct connection *connection)
{
    anonymous_remove(connection);
    share_release(&connection->share);
}

void bounds_connection_renew(struct connection *connection)
{
    if (!connection->is_anonymous)
        return;
    anonymous_remove(connection);
    bounds_connection_add(connection);
}

/* The other half of the surplus is for connections that are being closed. A file that is being sent
 * needs a descriptor too. */
struct connection *bounds_connection_evict(struct gateway *gateway)
{
    struct share_pool *pool = &gateway->shares.pools[RESOURCE_CONNECTIONS];
    struct connection *oldest = gateway->anonymous.first;
    if (oldest == NULL || pool->used + gateway->anonymous_count + gateway->file_count <=
                              pool->limit + SURPLUS_CONNECTIONS / 2)
        return NULL;
    pool->rejection_count += !oldest->is_dead;
    anonymous_remove(oldest);
    if (oldest->exchange != NULL) {
        gateway->file_count -= oldest->exchange->has_file;
        oldest->exchange->has_file = false;
    }
    return oldest;
}

bool bounds_identify(struct exchange *exchange, const struct caller_use *use)
{
    struct connection *connection = exchange->connection;
    const char *name = caller_name(use);
    if (name == NULL)
        return true;
    struct share_holder *holder = connection->share.holder;
    if (holder != NULL && bytes_equal(holder->name, bytes_string(name))) {
        exchange->request.holder = holder;
        return true;
    }
    holder = share_holder_get(&connection->gateway->shares, bytes_string(name));
    const bool fits = share_take(&connection->share, holder, RESOURCE_CONNECTIONS, 1);
    if (fits) {
        anonymous_remove(connection);
        exchange->request.holder = holder;
    }
    share_holder_release(holder);
    return fits;
}

/* The arena may hold the value from which the response was written. */
static size_t response_bytes(const struct exchange *exchange)
{
    return exchange->out.size > SMALL_BYTES ? exchange->out.size + exchange->request.arena.used : 0;
}

bool bounds_response_take(struct exchange *exchange)
{
    return exchange->out.size <= SMALL_BYTES ||
           share_take(&exchange->response_share, exchange->request.holder, RESOURCE_RESPONSES,
                      response_bytes(exchange));
}

void bounds_response_force(struct exchange *exchange)
{
    share_force(&exchange->response_share, exchange->request.holder, RESOURCE_RESPONSES,
                response_bytes(exchange));
}

/* ---- read slots ---- */

enum { HOLD_MS_MAX = 2000 };

/* Returns the holder's slot, or else a free one, or else NULL. */
static struct read_slot *slot_find(struct read_slots *slots, const struct share_holder *holder)
{
    struct read_slot *vacant = NULL;
    for (struct read_slot *slot = slots->at; slot < slots->at + READ_SLOTS; slot++) {
        if (slot->read_count == 0)
            vacant = slot;
        else if (slot->holder == holder)
            return slot;
    }
    return vacant;
}

static void time_is_up(struct timer *timer)
{
    struct exchange *exchange = timer->user;
    if (exchange->read.run != NULL)
        exchange->read.on_timeout(&exchange->request);
    read_slot_release(exchange);
}

static void slot_enter(struct exchange *exchange, struct read_slot *slot)
{
    slot->holder = exchange->request.holder;
    slot->read_count++;
    exchange->read.slot = slot;
    loop_timer_start(exchange->request.loop, &exchange->read.timer, HOLD_MS_MAX);
}

/* A credential that gets a slot takes all its waiting reads along. A handler can end only its own
 * exchange, so `next` stays in the list. */
static void waiting_admit(struct timer *timer)
{
    struct read_slots *slots = timer->user;
    struct read_slot *slot;
    while (slots->waiting.first != NULL &&
           (slot = slot_find(slots, slots->waiting.first->request.holder)) != NULL) {
        const struct share_holder *holder = slots->waiting.first->request.holder;
        for (struct exchange *at = slots->waiting.first, *next; at != NULL; at = next) {
            const request_handler run = at->read.run;
            next = at->read.link.next;
            if (at->request.holder != holder)
                continue;
            LIST_REMOVE(&slots->waiting, at, read.link);
            at->read.run = NULL;
            slot_enter(at, slot);
            run(&at->request);
        }
    }
}

void read_slot_acquire(struct exchange *exchange, request_handler run, request_handler on_timeout)
{
    struct gateway *gateway = exchange->request.gateway;
    struct read_slots *slots = &gateway->read_slots;
    struct read_slot *slot =
        slots->waiting.first == NULL ? slot_find(slots, exchange->request.holder) : NULL;
    exchange->read.timer = (struct timer){.fired = time_is_up, .user = exchange};
    if (slot != NULL) {
        slot_enter(exchange, slot);
        run(&exchange->request);
        return;
    }
    exchange->read.run = run;
    exchange->read.on_timeout = on_timeout;
    LIST_APPEND(&slots->waiting, exchange, read.link);
    loop_timer_start(&gateway->loop, &exchange->read.timer, gateway->config->request_timeout_ms);
}

void read_slot_release(struct exchange *exchange)
{
    struct gateway *gateway = exchange->request.gateway;
    struct read_slots *slots = &gateway->read_slots;
    if (exchange->read.run != NULL)
        LIST_REMOVE(&slots->waiting, exchange, read.link);
    else if (exchange->read.slot != NULL)
        exchange->read.slot->read_count--;
    else
        return;
    exchange->read.run = NULL;
    exchange->read.slot = NULL;
    loop_timer_stop(&gateway->loop, &exchange->read.timer);
    if (slots->waiting.first == NULL || slots->admission.is_active)
        return;
    slots->admission = (struct timer){.fired = waiting_admit, .user = slots};
    loop_timer_start(&gateway->loop, &slots->admission, 0);
}
