#include "programs/gateway/http/call.h"

#include <sodium.h>

#include "programs/gateway/base/fields.h"

void request_next_call(struct request *request, const struct call_options *options)
{
    exchange_of(request)->next_call = *options;
}

static void answered(struct pawl_answer *answer, void *user)
{
    struct exchange *exchange = user;
    const request_continuation continuation = exchange->continuation;
    exchange->continuation = NULL;
    exchange->on_drain = NULL;
    /* A single node may not know a new credential yet. */
    if (pawl_answer_error(answer) == PAWL_E_UNAUTHENTICATED && exchange->node_handle == NULL)
        caller_reject(&exchange->use);
    if (continuation != NULL)
        continuation(&exchange->request, answer);
}

/* The cluster has one table of request ids for all callers, so the id also covers the credential,
 * the namespace and the operation. The cluster rejects a known id with other content only for
 * starts and events, and otherwise replays the first answer, so there the id covers the content
 * too. */
static void request_id_derive(struct exchange *exchange, const char *key,
                              const struct call_options *call, char text_out[37])
{
    const struct request *request = &exchange->request;
    const char *const parts[] = {
        "pawl request id", request->namespace_name != NULL ? request->namespace_name : "",
        request->operation->id, call->id_salt != NULL ? call->id_salt : "", key};
    crypto_generichash_state state;
    struct id128 id;
    (void)crypto_generichash_init(&state, caller_secret(&exchange->use), KEY_BYTES, sizeof id);
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++)
        (void)crypto_generichash_update(&state, (const uint8_t *)parts[i], strlen(parts[i]) + 1);
    if (!list_has("workflows,events", request->operation->tag)) {
        const struct bytes content[] = {exchange->path, exchange->query, request->raw_body};
        for (size_t i = 0; i < sizeof content / sizeof content[0]; i++) {
            (void)crypto_generichash_update(&state, content[i].data, content[i].size);
            (void)crypto_generichash_update(&state, (const uint8_t *)"", 1);
        }
    }
    (void)crypto_generichash_final(&state, id.byte, sizeof id);
    /* Random IDs cost a lookup in the store and a page write each. This leaves 80 bits of hash. */
    if (call->id_time_ms != 0)
        be64_put(id.byte, call->id_time_ms << 16 | (be64_get(id.byte) & UINT16_MAX));
    id128_format(id, text_out);
}

static enum pawl_error scope_open(struct exchange *exchange, const struct call_options *call,
                                  struct pawl **scope_out)
{
    struct request *request = &exchange->request;
    const char *key = request_text(request, "Idempotency-Key");
    struct pawl *parent = caller_handle(&exchange->use);
    char id[37];
    const struct pawl_scope options = {
        .size = sizeof options,
        .namespace_name = call->namespace_name != NULL      ? call->namespace_name
                          : request->namespace_name != NULL ? request->namespace_name
                                                            : "",
        .request_id = key != NULL ? id : NULL,
        .timeout_ms = call->timeout_ms,
        .answered = answered,
        .user = exchange};
    if (exchange->has_no_memory)
        return diag_fail(&request->diag, PAWL_E_NO_MEMORY, "the gateway is out of memory");
    if (parent == NULL)
        return diag_fail(&request->diag, PAWL_E_INTERNAL, "the request has no credential");
    if (key != NULL)
        request_id_derive(exchange, key, call, id);
    if (call->node != NULL) {
        pawl_close(exchange->node_handle);
        exchange->node_handle = NULL;
        TRY(callers_open(&request->gateway->callers, caller_secret(&exchange->use), call->node,
                         &exchange->node_handle, &request->diag));
        parent = exchange->node_handle;
    }
    return pawl_scope(parent, &options, scope_out, &request->diag);
}

struct pawl *request_call_begin(struct request *request, request_continuation continuation)
{
    struct exchange *exchange = exchange_of(request);
    const struct call_options call = exchange->next_call;
    struct pawl *scope = NULL;
    exchange->next_call = (struct call_options){0};
    if (exchange->phase == PHASE_DONE)
        return NULL;
    if (call.on_drain != NULL && request->gateway->is_draining) {
        call.on_drain(request);
        return NULL;
    }
    const enum pawl_error error = scope_open(exchange, &call, &scope);
    if (error != PAWL_OK) {
        request_fail(request, error, "%s", request->diag.text);
        return NULL;
    }
    /* The arguments of this call may point into the answer of the previous one. */
    exchange->previous_scope = exchange->scope;
    exchange->scope = scope;
    exchange->continuation = continuation;
    exchange->on_drain = call.on_drain;
    return scope;
}

void request_call_end(struct request *request, enum pawl_error error)
{
    struct exchange *exchange = exchange_of(request);
    pawl_close(exchange->previous_scope);
    exchange->previous_scope = NULL;
    if (error != PAWL_OK)
        request_fail(request, error, "%s", request->diag.text);
}

void call_cancel(struct exchange *exchange)
{
    pawl_close(exchange->scope);
    pawl_close(exchange->node_handle);
    exchange->scope = exchange->node_handle = NULL;
    exchange->continuation = NULL;
    exchange->on_drain = NULL;
}

void call_drain(struct exchange *exchange)
{
    const request_handler on_drain = exchange->on_drain;
    if (on_drain == NULL)
        return;
    call_cancel(exchange);
    on_drain(&exchange->request);
}
