/* Serves the statistics. The cluster checks that the caller may read the namespace, and the reader
 * then answers the query. Name resolution blocks, so each query runs on a short-lived thread. */
#include <pthread.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "programs/gateway/base/members.h"
#include "programs/gateway/http/bounds.h"

#include "programs/gateway/service/handlers.def"

/* A query outlives its request if the client hangs up, and the gateway if that exits. */
struct query {
    struct request *request; /* NULL after a hang-up */
    struct loop *loop;
    struct share_claim share;
    struct watch finished;
    pthread_t thread;
    const char *address, *key_path;
    uint8_t key[STATS_KEY_BYTES];
    uint32_t timeout_ms;
    struct buffer content, reply;
    enum pawl_error error;
    struct pawl_diag diag;
};

static void query_free(struct query *query)
{
    if (query->request != NULL)
        query->request->state = NULL;
    loop_unwatch(query->loop, &query->finished);
    if (query->finished.fd >= 0)
        close(query->finished.fd);
    buffer_done(&query->content);
    buffer_done(&query->reply);
    share_release(&query->share);
    free(query);
}

static void *query_run(void *user)
{
    struct query *query = user;
    stats_key_refresh(query->key_path, query->key);
    query->error = stats_ask(query->address, query->key, &query->content, query->timeout_ms,
                             &query->reply, &query->diag);
    (void)eventfd_write(query->finished.fd, 1);
    return NULL;
}

static void query_relay(struct request *request, const struct query *query)
{
    const struct bytes reply = buffer_bytes(&query->reply);
    if (query->error != PAWL_OK) {
        request_fail(request, query->error, "%s", query->diag.text);
    } else if (member_of(reply, "report").size > 0) {
        request_reply(request, 200, member_of(reply, "report"));
    } else {
        const bool is_invalid = request_member_integer(reply, "error", 0) == PAWL_E_INVALID;
        const struct bytes detail = value_map_string(reply, BYTES_LITERAL("detail"));
        request_fail(request, is_invalid ? PAWL_E_INVALID : PAWL_E_NOT_READY, "%.*s",
                     (int)detail.size, (const char *)detail.data);
    }
}

static void query_finished(struct watch *watch, uint32_t events)
{
    struct query *query = watch->user;
    (void)events;
    pthread_join(query->thread, NULL);
    if (query->request != NULL)
        query_relay(query->request, query);
    query_free(query);
}

static void request_ended(struct request *request)
{
    struct query *query = request->state;
    if (query != NULL)
        query->request = NULL;
}

static void content_pack(struct request *request, struct buffer *out)
{
    static const char *const parameters[] = {"version", "attribute", "from", "until", "interval"};
    enum { PARAMETER_COUNT = sizeof parameters / sizeof parameters[0] };
    pack_map(out, 3 + PARAMETER_COUNT);
    pack_pair_string(out, "cluster", stats_cluster_key(request->gateway->config->cluster));
    pack_pair_string(out, "namespace", bytes_string(request->namespace_name));
    pack_pair_string(out, "definition", bytes_string(request_text(request, "name")));
    for (size_t i = 0; i < PARAMETER_COUNT; i++)
        pack_pair_string(out, parameters[i], bytes_string(request_text(request, parameters[i])));
}

static void query_start(struct request *request)
{
    const struct config *config = request->gateway->config;
    if (!share_admit(request->holder, RESOURCE_STATISTICS, 1)) {
        request_fail(request, PAWL_E_BUSY,
                     "too many statistics queries of this credential are running; retry later");
        return;
    }
    struct query *query = malloc(sizeof *query);
    if (query == NULL) {
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
        return;
    }
    *query = (struct query){
        .request = request,
        .loop = request->loop,
        .finished = {.fd = eventfd(0, EFD_CLOEXEC), .ready = query_finished, .user = query},
        .address = config->stats_address,
        .key_path = config->stats_key_path,
        .timeout_ms = config->request_timeout_ms};
    share_force(&query->share, request->holder, RESOURCE_STATISTICS, 1);
    memcpy(query->key, config->stats_key, sizeof query->key);
    content_pack(request, &query->content);
    request->state = query;
    request_on_end(request, request_ended);
    if (query->finished.fd < 0 || loop_watch(query->loop, &query->finished, EPOLLIN) != PAWL_OK ||
        pthread_create(&query->thread, NULL, query_run, query) != 0) {
        query_free(query);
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
    else if (name != NULL && members_of(member_of(answer_value(answer), "definitions")).count == 0)
        request_fail(request, PAWL_E_NOT_FOUND, "there is no definition '%s' in the namespace '%s'",
                     name, request->namespace_name);
    else
        query_start(request);
}

void service_statistics(struct request *request)
{
    const struct pawl_list list = {
        .size = sizeof list, .definition = request_text(request, "name"), .limit = 1};
    REQUEST_CALL(request, permission_checked, pawl_definition_list, &list);
}
