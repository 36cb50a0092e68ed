#include "programs/connect/http/authenticate.h"

#include "programs/connect/call/values.h"
#include "programs/connect/http/kept.h"
#include "programs/connect/http/oauth.h"

/* Drops the access token that a service has rejected. Returns true if a new one may succeed. */
static bool authenticate_anew(struct call *call, const struct request *request)
{
    if (request->token.size > 0)
        kept_drop(call->connector, request->token);
    return request->is_token_cached;
}

/* `proof` is sent to the service, which may repeat it. */
static enum pawl_error proof_carry(struct call *call, struct bytes proof)
{
    return proof.size < CARRIED_BYTES_MIN ? PAWL_OK
                                          : masks_add(&call->carried, &call->arena, proof);
}

static enum pawl_error bearer_set(struct call *call, struct request *request, struct bytes token)
{
    struct buffer text = {.limit = 0};
    if (token.size == 0)
        return call_refuse(call, "configuration", "the authentication has no token");
    /* A token from the workflow's data is in its history, and a later step may need it again. */
    if (request->token.size > 0 || call_has_secret_in(call, token))
        TRY(proof_carry(call, token));
    TRY(masks_add(&call->masks, &call->arena, token));
    buffer_append(&text, "Bearer ", 7);
    buffer_append(&text, token.data, token.size);
    const enum pawl_error error =
        request_header(call, request, KEY("Authorization"), buffer_bytes(&text), true);
    buffer_done(&text);
    return error;
}

static enum pawl_error password_set(struct call *call, struct request *request, struct bytes from,
                                    bool is_digest)
{
    struct bytes user, password;
    if (!value_string(value_map_part(from, KEY("username")), &user) ||
        !value_string(value_map_part(from, KEY("password")), &password))
        return call_refuse(call, "configuration",
                           "the authentication has no username and password; a secret for it is "
                           "{\"username\": ..., \"password\": ...}");
    TRY(masks_add(&call->masks, &call->arena, password));
    if (!is_digest && memchr(user.data, ':', user.size) != NULL) /* RFC 7617, 2 */
        return call_refuse(call, "configuration",
                           "the username of basic authentication cannot contain a colon");
    TRY(request_password(call, request, user, password, is_digest));

    /* With an empty password, the user is the key, as at Stripe. */
    if (call_has_secret_in(call, user) || call_has_secret_in(call, password))
        TRY(proof_carry(call, request->encoded_password));
    const struct bytes proof = password.size > 0 ? password : user;
    return call_has_secret_in(call, proof) ? proof_carry(call, proof) : PAWL_OK;
}

static enum pawl_error authenticate(struct call *call, struct bytes policy, struct request *request)
{
    struct bytes part, token;
    if (request->service != NULL)
        return request->service->credentials_add(call, request, request->service->user);
    if (policy.size == 0 || value_kind_of(policy) == VALUE_NULL)
        return PAWL_OK;
    if (value_map_get(policy, KEY("basic"), &part))
        return password_set(call, request, part, false);
    if (value_map_get(policy, KEY("digest"), &part))
        return password_set(call, request, part, true);
    if (value_map_get(policy, KEY("bearer"), &part)) /* a secret may be the token itself */
        return bearer_set(call, request,
                          value_string(part, &token) ? token
                                                     : value_map_string(part, KEY("token")));
    const bool is_open_id = value_map_get(policy, KEY("oidc"), &part);
    if (!is_open_id && !value_map_get(policy, KEY("oauth2"), &part))
        return call_refuse(call, "configuration", "an authentication of no kind that is known");
    struct access_token access = {0};
    TRY(oauth_token_get(call, part, is_open_id, &access));
    request->token = access.text;
    request->is_token_cached = access.is_cached;
    request->is_token_adopted = access.is_adopted;
    return bearer_set(call, request, access.text);
}

static enum pawl_error send_once(struct call *call, struct bytes policy, struct request *request,
                                 bool keeps_redirects, struct answer *answer_out)
{
    *answer_out = (struct answer){.status = 0};
    request->header_capacity =
        request->header_count; /* so that the caller's array is not written */
    TRY(authenticate(call, policy, request));
    return exchange_run(call, request, keeps_redirects, answer_out);
}

enum pawl_error authenticate_and_send(struct call *call, struct bytes policy,
                                      const struct request *request, bool keeps_redirects,
                                      struct answer *answer_out)
{
    enum { UNAUTHORIZED = 401 };

    /* The replacement of a rejected token can be that of another connector, and as outdated. */
    for (unsigned count = 1;; count++) {
        struct request sent = *request;
        const enum pawl_error error = send_once(call, policy, &sent, keeps_redirects, answer_out);
        if (count >= (sent.is_token_adopted ? 3 : 2))
            return error;

        /* A service with sessions can answer an expired one with a redirect to its login page. */
        const bool is_sent_to_login = request->service != NULL && answer_out->is_redirected &&
                                      (error != PAWL_OK || answer_is_login_page(answer_out));
        const bool is_rejected =
            is_sent_to_login || (error == PAWL_OK && answer_out->status == UNAUTHORIZED);
        if (!is_rejected || !authenticate_anew(call, &sent) || error != PAWL_OK ||
            !call_can_repeat(call))
            return error;
    }
}
