/* Downloads one large member of a run. */
#include "programs/gateway/large/large_reply.h"

#include "programs/gateway/large/handlers.def"

static void member_found(struct request *request, struct pawl_answer *answer)
{
    if (request_relay_error(request, answer))
        return;

    struct restoration source = {.value = answer_value(answer),
                                 .namespace_name = bytes_string(request->namespace_name)};
    (void)id128_parse(bytes_string(request_text(request, "run")), &source.run);
    large_reply(request, &source, "\n");
}

void route_get_large_value(struct request *request)
{
    request_next_call(request, &(struct call_options){.keeps_handles = true});
    REQUEST_CALL(request, member_found, pawl_large_value, request_text(request, "run"),
                 request_text(request, "valueId"));
}
