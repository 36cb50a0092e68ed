#include "programs/gateway/http/bounds.h"

#include <stdio.h>

#include "proto/base/limits.h"

void bounds_init(struct gateway *gateway)
{
    const struct share_pool pools[RESOURCE_COUNT] = {
        [RESOURCE_CONNECTIONS] = {.name = "connections", .limit = gateway->config->connections_max},
        [RESOURCE_BODIES] = {.name = "body_bytes", .limit = 512 << 20},
        [RESOURCE_RESPONSES] = {.name = "response_bytes", .limit = 128 << 20},
        [RESOURCE_AUTHORING] = {.name = "authoring_requests", .limit = AUTHORING_REQUESTS_MAX},
        [RESOURCE_STATISTICS] = {.name = "statistics_queries", .limit = SHARE_LIMIT_FOR(32)},
        [RESOURCE_FILES] = {.name = "file_transfers", .limit = SHARE_LIMIT_FOR(64)},
        [RESOURCE_FOLLOW_TOKENS] = {.name = "token_connections",
                                    .limit = gateway->config->connections_max},
        [RESOURCE_LARGE_VALUES] = {.name = "large_value_bytes",
                                   .limit =
                                       SHARE_LIMIT_FOR(LARGE_MEMORY_FACTOR * RESTORED_BYTES_MAX)}};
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

    /* The holders of its tokens must not use up a service's own share. No name has a space. */
    char tokens_name[NAME_BYTES_MAX + sizeof " tokens"];
    if (exchange->follower.has_token) {
        snprintf(tokens_name, sizeof tokens_name, "%s tokens", name);
        name = tokens_name;
    }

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

bool bounds_follower_take(struct exchange *exchange)
{
    struct shares *shares = &exchange->request.gateway->shares;
    struct share_holder *holder =
        share_holder_get(shares, id128_bytes(&exchange->follower.grant.id));
    const bool fits = holder->held[RESOURCE_FOLLOW_TOKENS] < FOLLOW_TOKEN_CONNECTIONS_MAX;
    if (fits)
        share_force(&exchange->follower.share, holder, RESOURCE_FOLLOW_TOKENS, 1);
    else
        shares->pools[RESOURCE_FOLLOW_TOKENS].rejection_count++;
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
    share_force(&exchange->response_share, exchange->request.holder,
                exchange->large.is_response ? RESOURCE_LARGE_VALUES : RESOURCE_RESPONSES,
                response_bytes(exchange));
}
