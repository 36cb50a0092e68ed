#include "programs/gateway/routes/route.h"

void route_list_definitions(struct request *request)
{
    struct pawl_list list = route_page(request);
    list.definition = request_text(request, "name");
    REQUEST_CALL(request, request_relay, pawl_definition_list, &list);
}

void route_get_definition(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_definition_show, request_text(request, "name"),
                 request_text(request, "version"));
}

void route_delete_definition(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_definition_delete, request_text(request, "name"),
                 request_text(request, "version"), NULL);
}

void route_restore_definition(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_definition_restore, request_text(request, "name"),
                 request_text(request, "version"), NULL);
}

void route_withdraw_definition(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_definition_withdraw, request_text(request, "name"),
                 request_text(request, "version"), NULL);
}
