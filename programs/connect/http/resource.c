#include "programs/connect/http/resource.h"

#include "programs/connect/call/values.h"
#include "programs/connect/http/authenticate.h"

enum { DOCUMENT_BYTES_MAX = 10 << 20 };

enum pawl_error resource_read(struct call *call, struct bytes resource, struct request *request_out,
                              struct bytes *authentication_out)
{
    struct buffer value = {.limit = 0};
    pack_map(&value, 2);
    pack_pair_string(&value, "method", KEY("get"));
    pack_text(&value, "endpoint");
    pack_value(&value, value_map_part(resource, KEY("endpoint")));
    const struct bytes arguments = arena_take(&call->arena, &value);
    if (arguments.data == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(request_read(call, arguments, request_out, authentication_out));
    return request_path_check(call, request_out);
}

enum pawl_error resource_fetch(struct call *call, const struct request *request,
                               struct bytes authentication, struct answer *answer_out)
{
    struct request bounded = *request;
    bounded.response_bytes_max = DOCUMENT_BYTES_MAX;
    TRY(authenticate_and_send(call, authentication, &bounded, false, answer_out));
    if (answer_out->status < 200 || answer_out->status > 299)
        return exchange_refused(call, request, answer_out);
    return PAWL_OK;
}
