/* Request forms, and the caller's requests. */
#include "programs/gateway/routes/route.h"

void route_list_request_forms(struct request *request)
{
    const struct pawl_list page = route_page(request);
    REQUEST_CALL(request, request_relay, pawl_request_form_list, &page);
}

void route_get_request_form(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_request_form_show, request_text(request, "name"));
}

void route_submit_request(struct request *request)
{
    const struct pawl_request_submit submit = {.size = sizeof submit,
                                               .definition = body_text(request, "definition"),
                                               .input_json = body_json(request, "input")};
    REQUEST_CALL(request, request_relay, pawl_request_submit, &submit);
}

void route_list_requests(struct request *request)
{
    struct pawl_list page = route_page(request);
    page.query = request_text(request, "q");
    REQUEST_CALL(request, request_relay, pawl_request_list, &page);
}

void route_get_request(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_request_show, request_text(request, "id"));
}

void route_complete_request_task(struct request *request)
{
    const struct pawl_request_change change = {.size = sizeof change,
                                               .id = request_text(request, "taskId"),
                                               .data_json = body_json(request, "data"),
                                               .revision = body_text(request, "revision")};
    REQUEST_CALL(request, request_relay, pawl_request_complete, &change);
}

void route_withdraw_request(struct request *request)
{
    const struct pawl_request_change change = {.size = sizeof change,
                                               .id = request_text(request, "id")};
    REQUEST_CALL(request, request_relay, pawl_request_withdraw, &change);
}
