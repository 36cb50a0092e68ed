#include "programs/gateway/http/authenticate.h"

#include <microhttpd.h>
#include <sodium.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/http/bounds.h"
#include "programs/gateway/http/browser.h"
#include "runtime/clock.h"

static const char over_rate[] = "the credential exceeds the gateway's rate limit; retry later";

static void throttle(struct exchange *exchange, uint64_t wait_ms, const char *detail)
{
    request_fail_with(&exchange->request,
                      &(struct problem){.error = PAWL_E_BUSY,
                                        .status = MHD_HTTP_TOO_MANY_REQUESTS,
                                        .detail = detail,
                                        .retry_after_s = (uint32_t)((wait_ms + 999) / 1000)});
}

static void failure_reply(struct exchange *exchange, const char *detail)
{
    struct gateway *gateway = exchange->request.gateway;
    const uint64_t wait_ms = callers_count_failure(&gateway->callers, exchange->client);
    gateway->metrics.authentication_failures++;
    if (wait_ms > 0)
        throttle(exchange, wait_ms,
                 "the token is invalid, and too many authentications from this address failed");
    else
        request_fail_with(&exchange->request,
                          &(struct problem){.error = PAWL_E_UNAUTHENTICATED, .detail = detail});
}

bool authenticate_admit(struct exchange *exchange, const struct caller_use *use)
{
    if (bounds_identify(exchange, use))
        return true;
    if (exchange->phase == PHASE_HANDLING) /* an earlier response closes it anyway */
        request_add_header(&exchange->request, "Connection", "close");
    throttle(exchange, 0,
             "the credential has reached its share of the gateway's connection limit; close some "
             "of its connections, or retry later");
    return false;
}

bool authenticate_admit_part(struct exchange *exchange, struct share_claim *claim)
{
    if (!share_take(claim, exchange->request.holder, RESOURCE_CONNECTIONS, 1)) {
        throttle(exchange, 0,
                 "the credential has reached its share of the gateway's connection limit, "
                 "for which each call counts; retry later");
        return false;
    }
    const uint64_t wait_ms = caller_count_request(&exchange->use);
    if (wait_ms > 0)
        throttle(exchange, wait_ms, over_rate);
    return wait_ms == 0;
}

static struct bytes bearer_of(struct request *request)
{
    return field_bearer(request_header(request, "Authorization"));
}

static void jwt_exchange(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    const char *token = (const char *)request_keep(request, bearer_of(request)).data;
    if (token != NULL)
        jwts_exchange(&request->gateway->jwts, token, exchange->client, &exchange->jwt);
    else
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
}

static void decided(struct caller_use *use, enum pawl_error error, const char *detail)
{
    struct exchange *exchange = use->user;
    const request_handler next = exchange->on_authenticated;
    if (next == NULL || (error == PAWL_OK && !authenticate_admit(exchange, use)))
        return;
    /* The credential of a remembered JWT may have been deleted, and can perhaps be issued again. */
    if (error == PAWL_E_UNAUTHENTICATED && exchange->jwt.decided != NULL &&
        !exchange->jwt.has_waited) {
        caller_release(use);
        jwts_drop(&exchange->request.gateway->jwts, bearer_of(&exchange->request));
        jwt_exchange(exchange);
        return;
    }
    /* The holder of a follow token must not use up the rate of its issuer. */
    const bool is_counted = error == PAWL_OK && !exchange->follower.has_token;
    const uint64_t wait_ms = is_counted ? caller_count_request(use) : 0;
    if (error == PAWL_E_UNAUTHENTICATED)
        failure_reply(exchange, detail);
    else if (error == PAWL_E_BUSY)
        throttle(exchange, 0, detail);
    else if (error != PAWL_OK)
        request_fail_with(&exchange->request, &(struct problem){.error = error, .detail = detail});
    else if (wait_ms > 0)
        throttle(exchange, wait_ms, over_rate);
    else
        next(&exchange->request);
}

/* `use` has the login, and the function that decides. */
static void acquire_as(struct exchange *exchange, struct caller_use use, uint8_t secret[KEY_BYTES],
                       const uint8_t identity[KEY_BYTES], request_handler next)
{
    exchange->on_authenticated = next;
    exchange->use = use;
    exchange->use.user = exchange;
    memcpy(exchange->use.identity, identity, KEY_BYTES);
    callers_acquire(&exchange->request.gateway->callers, secret, exchange->client, &exchange->use);
    sodium_memzero(secret, KEY_BYTES);
}

static void acquire(struct exchange *exchange, uint8_t secret[KEY_BYTES],
                    const uint8_t identity[KEY_BYTES], request_handler next)
{
    acquire_as(exchange, (struct caller_use){.decided = decided}, secret, identity, next);
}

static void jwt_decided(struct jwt_use *use, enum pawl_error error, const char *detail,
                        const uint8_t *secret)
{
    struct exchange *exchange = use->user;
    uint8_t copy[KEY_BYTES];
    if (error == PAWL_OK) {
        memcpy(copy, secret, sizeof copy);
        acquire(exchange, copy, use->identity, exchange->on_authenticated);
    } else if (error == PAWL_E_UNAUTHENTICATED) {
        failure_reply(exchange, detail);
    } else if (error == PAWL_E_BUSY) {
        throttle(exchange, 0, detail);
    } else {
        request_fail_with(&exchange->request, &(struct problem){.error = error, .detail = detail});
    }
}

static void authenticate_jwt(struct exchange *exchange, request_handler next)
{
    if (exchange->request.gateway->config->sso_address == NULL) {
        failure_reply(exchange, "the token is a JWT, but this gateway has no single sign-on; give "
                                "it the settings 'sso' and 'sso-key'");
        return;
    }
    exchange->on_authenticated = next;
    exchange->jwt = (struct jwt_use){.decided = jwt_decided, .user = exchange};
    jwt_exchange(exchange);
}

void authenticate_token(struct exchange *exchange, struct bytes token, request_handler next)
{
    uint8_t secret[KEY_BYTES];
    if (key_parse(token, secret))
        acquire(exchange, secret, secret, next);
    else
        failure_reply(exchange,
                      "the token is malformed; expected the 43 characters of a credential's token");
}

/* Returns false without a cookie, and for one that is forged or expired. */
static bool session_read(struct request *request, struct ticket *ticket_out)
{
    const struct gateway *gateway = request->gateway;
    const struct bytes text = field_cookie(request_header(request, "Cookie"), gateway->cookie_name);
    return ticket_read(text, TICKET_SESSION, gateway->cookie_key, ticket_out) &&
           clock_wall_ms() < ticket_out->issued_ms + gateway->config->session_ms;
}

/* An EventSource cannot send a header. Data is NULL if the request has no such token. */
static struct bytes follow_token_of(const struct exchange *exchange)
{
    const bool is_accepted = strcmp(exchange->request.operation->id, "followWorkflow") == 0;
    return is_accepted ? follow_token_in(exchange->query) : bytes_of(NULL, 0);
}

/* The handler checks the workflow. */
static void authenticate_follower(struct exchange *exchange, struct bytes token,
                                  request_handler next)
{
    uint8_t secret[KEY_BYTES];
    struct follow_grant *grant = &exchange->follower.grant;
    exchange->follower.has_token = true;
    if (!follow_token_read(token, exchange->request.gateway->cookie_key, secret, grant))
        failure_reply(exchange, "the token is malformed, or a gateway with another cookie key has "
                                "issued it");
    else if (clock_wall_ms() >= grant->expires_ms)
        request_fail(&exchange->request, PAWL_E_UNAUTHENTICATED, "the token has expired");
    else if (!bounds_follower_take(exchange))
        throttle(exchange, 0, "the token has reached its limit of connections; close one of them");
    else
        acquire(exchange, secret, secret, next);
    sodium_memzero(secret, sizeof secret);
}

void authenticate(struct exchange *exchange, request_handler next)
{
    struct request *request = &exchange->request;
    const struct bytes token = bearer_of(request);
    const struct bytes follow_token = follow_token_of(exchange);
    struct ticket ticket;
    if (follow_token.data != NULL)
        authenticate_follower(exchange, follow_token, next);
    else if (field_is_jwt(token))
        authenticate_jwt(exchange, next);
    else if (token.size > 0)
        authenticate_token(exchange, token, next);
    else if (!session_read(request, &ticket))
        request_fail(request, PAWL_E_UNAUTHENTICATED,
                     "the request has no token and no valid session; send the header "
                     "'Authorization: Bearer TOKEN' with the token of a credential");
    else if (browser_admit(exchange))
        acquire_as(exchange, (struct caller_use){.login = ticket.id, .decided = decided},
                   ticket.secret, ticket.secret, next);
}

/* A credential that is over its rate can still log out, and a revoked one has nothing to end. */
static void logout_decided(struct caller_use *use, enum pawl_error error, const char *detail)
{
    struct exchange *exchange = use->user;
    if (exchange->on_authenticated == NULL)
        return;
    if (error == PAWL_E_UNAUTHENTICATED)
        request_reply_bytes(&exchange->request, MHD_HTTP_NO_CONTENT, NULL, bytes_of(NULL, 0));
    else if (error != PAWL_OK)
        request_fail_with(&exchange->request, &(struct problem){.error = error, .detail = detail});
    else if (authenticate_admit(exchange, use))
        exchange->on_authenticated(&exchange->request);
}

bool authenticate_logout(struct exchange *exchange, struct id128 *login_out, request_handler next)
{
    struct ticket ticket;
    if (!session_read(&exchange->request, &ticket))
        return false;

    /* The session's own connection would be closed before the answer. */
    *login_out = ticket.id;
    acquire_as(exchange, (struct caller_use){.decided = logout_decided}, ticket.secret,
               ticket.secret, next);
    return true;
}

void authenticate_early(struct exchange *exchange, struct caller_use *use)
{
    struct request *request = &exchange->request;
    const struct bytes token = bearer_of(request);
    struct ticket ticket = {};
    if (field_is_jwt(token) ? jwts_find(&request->gateway->jwts, token, ticket.secret)
        : token.size > 0    ? key_parse(token, ticket.secret)
                            : session_read(request, &ticket)) {
        use->login = ticket.id;
        callers_acquire(&request->gateway->callers, ticket.secret, exchange->client, use);
    }
    sodium_memzero(&ticket, sizeof ticket);
}
