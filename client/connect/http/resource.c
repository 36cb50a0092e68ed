#include "client/connect/http/resource.h"

#include "client/connect/http/authenticate.h"
#include "client/connect/http/exchange.h"
#include "proto/value/value.h"

enum pawl_error resource_fetch(struct call *call, struct bytes resource, struct bytes *content_out,
                               const char **uri_out)
{
    struct buffer value = {.limit = 0};
    struct request request;
    struct answer answer = {.status = 0};
    struct bytes authentication;
    pack_map(&value, 2);
    pack_pair_string(&value, "method", BYTES_LITERAL("get"));
    pack_text(&value, "endpoint");
    pack_value(&value, value_map_part(resource, BYTES_LITERAL("endpoint")));
    const struct bytes arguments = arena_copy(&call->arena, buffer_bytes(&value));
    buffer_done(&value);
    if (arguments.data == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(request_read(call, arguments, &request, &authentication));
    request.answer_bytes_max = RESOURCE_BYTES_MAX;
    TRY(authenticate(call, authentication, &request));
    TRY(exchange_run(call, &request, false, &answer));
    if (answer.status < 200 || answer.status > 299)
        return exchange_refused(call, &request, &answer);
    *content_out = answer.body;
    *uri_out = request.uri;
    return PAWL_OK;
}
