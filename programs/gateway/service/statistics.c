/* Serves the statistics. The cluster checks that the caller may read the namespace, and the reader
 * then answers the query. */
#include <stdlib.h>

#include "programs/gateway/base/members.h"
#include "programs/gateway/http/bounds.h"
#include "programs/gateway/routes/route.h"

#include "programs/gateway/service/handlers.def"
#include "proto/value/counted.h"

/* A query keeps its share if the client hangs up, because the reader goes on working. */
struct pending {
    struct request *request; /* NULL after a hang-up */
    struct share_claim share;
};

static void pending_free(struct pending *pending)
{
    if (pending->request != NULL)
        pending->request->state = NULL;
    share_release(&pending->share);
    free(pending);
}

static void report_relay(void *user, enum pawl_error error, const char *detail, struct bytes reply)
{
    struct pending *pending = user;
    if (pending->request != NULL && error == PAWL_OK)
        request_reply(pending->request, 200, value_member(reply, "report"));
    else if (pending->request != NULL)
        request_fail(pending->request, error == PAWL_E_INVALID ? error : PAWL_E_NOT_READY, "%s",
                     detail);
    pending_free(pending);
}

static void request_ended(struct request *request)
{
    struct pending *pending = request->state;
    if (pending != NULL)
        pending->request = NULL;
}

static void content_pack(struct request *request, struct buffer *out)
{
    static const char *const parameters[] = {"version",  "attribute", "from",  "until",
                                             "interval", "timeZone",  "sortBy"};
    enum { PARAMETER_COUNT = sizeof parameters / sizeof parameters[0] };
    const struct counted map = counted_map(out);
    pack_pair_string(out, "cluster", channel_cluster_key(request->gateway->config->cluster));
    pack_pair_string(out, "namespace", bytes_string(request->namespace_name));
    pack_pair_string(out, "definition", bytes_string(request_text(request, "name")));
    for (size_t i = 0; i < PARAMETER_COUNT; i++)
        pack_pair_string(out, parameters[i], bytes_string(request_text(request, parameters[i])));
    counted_close(map);
}

static void report_ask(struct request *request)
{
    struct buffer content = {0};
    if (!share_admit(request->holder, RESOURCE_STATISTICS, 1)) {
        request_fail(request, PAWL_E_BUSY,
                     "too many statistics queries of this credential are running; retry later");
        return;
    }
    struct pending *pending = malloc(sizeof *pending);
    if (pending == NULL) {
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
        return;
    }
    *pending = (struct pending){.request = request};
    share_force(&pending->share, request->holder, RESOURCE_STATISTICS, 1);
    content_pack(request, &content);
    request->state = pending;
    request_on_end(request, request_ended);
    if (query_start(&request->gateway->statistics, &content, report_relay, pending) == NULL) {
        pending_free(pending);
        request_fail(request, PAWL_E_BUSY, "the gateway cannot create a thread; retry later");
    }
}

static void permission_checked(struct request *request, struct pawl_answer *answer)
{
    const char *name = request_text(request, "name");
    if (request_relay_error(request, answer))
        return;
    if (request->gateway->config->stats_address == NULL)
        request_fail(request, PAWL_E_UNSUPPORTED,
                     "this gateway has no statistics reader; start one, and give the gateway the "
                     "settings 'stats' and 'stats-key'");
    else if (name != NULL &&
             members_of(value_member(answer_value(answer), "definitions")).count == 0)
        request_fail(request, PAWL_E_NOT_FOUND, "there is no definition '%s' in the namespace '%s'",
                     name, request->namespace_name);
    else
        report_ask(request);
}

/* Statistics have the values of attributes, so `observe` is not enough. */
static void caller_identified(struct request *request, struct pawl_answer *whoami)
{
    if (!route_permits(request, whoami, "read"))
        return;

    const struct pawl_list list = {
        .size = sizeof list, .definition = request_text(request, "name"), .limit = 1};
    REQUEST_CALL(request, permission_checked, pawl_definition_list, &list);
}

void service_statistics(struct request *request)
{
    REQUEST_CALL(request, caller_identified, pawl_whoami);
}
