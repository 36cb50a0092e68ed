#include "programs/gateway/http/call.h"

#include "client/large/relay.h"
#include "programs/gateway/http/request_id.h"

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

static enum pawl_error scope_open(struct exchange *exchange, const struct call_options *call,
                                  struct pawl **scope_out)
{
    struct request *request = &exchange->request;
    struct pawl *parent = caller_handle(&exchange->use);
    struct request_ids ids;
    struct pawl_scope options = {.size = sizeof options,
                                 .namespace_name =
                                     call->namespace_name != NULL      ? call->namespace_name
                                     : request->namespace_name != NULL ? request->namespace_name
                                                                       : "",
                                 .timeout_ms = call->timeout_ms,
                                 .answered = answered,
                                 .user = exchange};
    if (parent == NULL)
        return diag_fail(&request->diag, PAWL_E_INTERNAL, "the request has no credential");
    request_ids_derive(exchange, call, &ids);
    if (exchange->has_no_memory)
        return diag_fail(&request->diag, PAWL_E_NO_MEMORY, "the gateway is out of memory");
    options.request_id = call->request_id != NULL ? call->request_id
                         : ids.id[0] != '\0'      ? ids.id
                                                  : NULL;
    options.request_alias = ids.alias[0] != '\0' ? ids.alias : NULL;
    if (call->node != NULL) {
        pawl_close(exchange->node_handle);
        exchange->node_handle = NULL;
        TRY(callers_open(&request->gateway->callers, caller_secret(&exchange->use),
                         exchange->use.login, call->node, &exchange->node_handle, &request->diag));
        parent = exchange->node_handle;
    }
    TRY(pawl_scope(parent, &options, scope_out, &request->diag));
    relay_set(*scope_out,
              &(struct relay){.handles = call->keeps_handles ? HANDLES_KEPT : HANDLES_SUMMARISED,
                              .takes_large_values = call->takes_large_values,
                              .parcel = &exchange->large.parcel});
    return PAWL_OK;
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
