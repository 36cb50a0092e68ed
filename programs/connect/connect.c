#include "programs/connect/connect.h"

#include <stdio.h>

#include "client/worker/assignment.h"
#include "programs/common/exec/serving.h"
#include "programs/connect/api/step.h"
#include "programs/connect/api/token.h"
#include "programs/connect/call/callback.h"
#include "programs/connect/call/outage.h"
#include "programs/connect/call/result.h"
#include "programs/connect/failure.h"
#include "programs/connect/file/step.h"
#include "programs/connect/http/exchange.h"
#include "programs/connect/http/http.h"
#include "programs/connect/http/kept.h"
#include "programs/connect/mail/mail.h"
#include "programs/connect/mcp/mcp.h"
#include "programs/connect/metrics.h"
#include "programs/connect/model/model.h"
#include "programs/connect/openapi/openapi.h"
#include "programs/connect/process.h"
#include "programs/connect/route/settings.h"
#include "programs/connect/share.h"
#include "programs/connect/sql.h"
#include "programs/connect/stream/stream.h"
#include "programs/connect/workspace.h"
#include "proto/large/lift.h"
#include "runtime/clock.h"
#include "runtime/mistake.h"

struct connection {
    const char *type;
    enum pawl_error (*run)(struct call *call, struct buffer *output);
};
static const struct connection connections[] = {
    {"http", http_run},
    {"openapi", openapi_run},
    {"shell", process_run},
    {"script", process_run},
    {"container", process_run},
    {"mcp", mcp_run},
    {"pawl.file.rows", file_rows_run},
    {"pawl.file.read", file_read_run},
    {"pawl.file.write", file_write_run},
};
enum { CONNECTIONS = sizeof connections / sizeof connections[0], CONCURRENCY = 64 };

static const struct connection *connection_find(const char *type)
{
    for (size_t i = 0; i < CONNECTIONS; i++)
        if (strcmp(connections[i].type, type) == 0)
            return &connections[i];
    return NULL;
}

/* What this process serves. */
struct service {
    struct connector connector;
    struct arena arena; /* of the resources */
    struct resources resources;
    struct http_settings http;
    struct metrics metrics;
    struct mail_account accounts[RESOURCES_MAX]; /* in the order of the resources */
    struct api apis[RESOURCES_MAX];              /* likewise */
    struct login logins[RESOURCES_MAX];          /* likewise */
    struct outages outages;                      /* likewise */
    struct provider providers[RESOURCES_MAX];    /* the selected ones */
    size_t provider_count;
    bool needs_http; /* for a named service, or the tokens of a mail account */
    const char *types[CONNECTIONS + RESOURCES_MAX + 1];
};

static const struct resource *resource_find(const struct service *service, const char *type)
{
    for (size_t i = 0; i < service->resources.count; i++)
        if (strcmp(service->resources.at[i].type, type) == 0)
            return &service->resources.at[i];
    return NULL;
}

static struct provider *provider_find(struct service *service, const char *type)
{
    for (size_t i = 0; i < service->provider_count; i++)
        if (strcmp(service->providers[i].type, type) == 0)
            return &service->providers[i];
    return NULL;
}

/* ---- a step ---- */

/* Large arguments with their secrets, their JSON, and a response. */
#define CALL_BYTES_MAX (LARGE_TEXT_BYTES_MAX + 3 * LARGE_VALUE_BYTES_MAX)

static enum pawl_error call_run(struct service *service, struct call *call, struct buffer *output)
{
    struct pawl_diag diag = {.line = 0};
    size_t size;
    const void *input = pawl_task_input_msgpack(call->task, &size);
    const struct resource *resource = resource_find(service, pawl_task_type(call->task));
    struct provider *provider = provider_find(service, pawl_task_type(call->task));
    if (resource != NULL) { /* its arguments are workflow data, which must not name secrets */
        const struct api *api = &service->apis[resource - service->resources.at];
        call->arguments = bytes_of(input, size);
        call->outage = &service->outages.at[resource - service->resources.at];
        if (api->type == NULL && provider == NULL)
            return mail_run(call, &service->accounts[resource - service->resources.at], output);

        TRY(result_privacy_read(call));
        return provider != NULL ? model_run(call, provider, output) : api_run(call, api, output);
    }
    const char *url;
    TRY(callback_url_make(call, &url));
    const enum pawl_error error =
        secrets_fill(call->connector->secrets, url, bytes_of(input, size), &call->arena,
                     &call->arguments, &call->masks, &call->carried, &diag);
    call->secret_count = call->masks.count;
    if (error == PAWL_E_FORBIDDEN)
        return call_refuse(call, "authorization", "%s", diag.text);
    if (error == PAWL_E_NOT_READY)
        return call_fail(call, "configuration", "%s", diag.text);
    if (error == PAWL_E_INVALID)
        return call_refuse(call, "configuration", "%s", diag.text);
    TRY(error);
    TRY(result_privacy_read(call));
    return connection_find(pawl_task_type(call->task))->run(call, output);
}

static enum step_outcome outcome_tell(struct call *call, enum pawl_error error,
                                      struct buffer *output)
{
    struct pawl_diag diag = {.line = 0};
    if (call->is_ended)
        return STEP_FAILED;
    if (call->is_returned) {
        const struct timespec pause = clock_timespec(SERVING_POLL_MS);
        (void)nanosleep(&pause, NULL); /* until the type is paused, the step would come back */
        (void)assignment_return(call->task);
        return STEP_INTERRUPTED;
    }
    call->has_succeeded |= error == PAWL_OK;
    if (call->has_succeeded && assignment_callback_token(call->task) != NULL) {
        (void)pawl_task_detach(call->task);
        return STEP_COMPLETED;
    }
    if (error == PAWL_OK)
        error = result_fit(call, output);
    if (error == PAWL_OK && output->is_failed)
        error = PAWL_E_LIMIT;
    if (error == PAWL_OK)
        error = pawl_task_complete_msgpack(call->task, output->data, output->size, &diag);
    if (error == PAWL_OK || error == PAWL_E_CONFLICT || error == PAWL_E_CLOSED)
        return error == PAWL_OK ? STEP_COMPLETED : STEP_INTERRUPTED;
    /* Another worker would repeat the call. */
    if (error == PAWL_E_CANCELLED && effect_total(&call->effect) == PAWL_EFFECT_DONE)
        error =
            call_refuse(call, "communication", "the step was stopped before its result arrived");
    /* After a handover, the step would be in doubt even if nothing had been sent. */
    if (error == PAWL_E_CANCELLED && call->is_unrepeatable) {
        if (effect_total(&call->effect) == PAWL_EFFECT_NONE) {
            (void)assignment_return(call->task);
            return STEP_INTERRUPTED;
        }
        error = call_refuse(call, "outcome-unknown",
                            "the step was stopped after its request was sent, so check with the "
                            "service whether it took effect");
    }
    if (error == PAWL_E_CANCELLED) {
        (void)pawl_task_hand_over(call->task);
        return STEP_INTERRUPTED;
    }
    if (error != PAWL_E_EXPRESSION) {
        (void)call_fail(call, "runtime", "there is no result: %s",
                        diag.text[0] != '\0' ? diag.text : pawl_error_text(error));
        call->problem.is_final = error == PAWL_E_INVALID || error == PAWL_E_LIMIT;
    }
    failure_report(call);
    return STEP_FAILED;
}

static enum pawl_task_state task_execute(struct pawl_task *task, void *user)
{
    struct service *service = user;
    struct connector *connector = &service->connector;
    struct call call = {.connector = connector, .task = task, .arena = {.limit = CALL_BYTES_MAX}};
    struct buffer output = {.limit = LARGE_BUFFER_BYTES_MAX};
    if (!running_begin(&connector->running, &call.running, task)) {
        metrics_count_step(&service->metrics, pawl_task_type(task), STEP_FAILED, 0);
        (void)call_fail(&call, "runtime", "no file descriptor is left");
        failure_report(&call);
        return PAWL_TASK_DONE;
    }
    const uint64_t began_us = clock_monotonic_us();
    service->metrics.running_count++;
    const enum pawl_error error = call_run(service, &call, &output);
    streams_close(&call);
    service->metrics.running_count--;
    running_end(&connector->running, &call.running);
    const enum step_outcome outcome = outcome_tell(&call, error, &output);
    metrics_count_step(&service->metrics, pawl_task_type(task), outcome,
                       clock_monotonic_us() - began_us);
    buffer_done(&output);
    arena_done(&call.arena);
    return PAWL_TASK_DONE;
}

/* ---- the command ---- */

static bool can_serve(void *user, const char *type)
{
    const struct service *service = user;
    const struct resource *resource = resource_find(service, type);
    return resource == NULL || login_is_ready(&service->logins[resource - service->resources.at],
                                              &(struct pawl_diag){0});
}

static bool can_reach(void *user, const char *type)
{
    const struct service *service = user;
    const struct resource *resource = resource_find(service, type);
    return resource == NULL || !service->outages.at[resource - service->resources.at].is_on;
}

static enum pawl_error watches_start(struct service *service, struct pawl_diag *diag)
{
    service->metrics.outages = &service->outages;
    service->outages.connector = &service->connector;
    service->outages.can_connect = exchange_can_connect;
    for (size_t i = 0; i < service->resources.count; i++) {
        service->logins[i].outage = &service->outages.at[i];
        TRY(login_start(&service->logins[i], &service->connector, diag));
    }
    return service->resources.count > 0 ? outages_start(&service->outages, diag) : PAWL_OK;
}

static void session_change(void *user, struct pawl *pawl)
{
    struct service *service = user;

    if (pawl == NULL) /* their threads use the session */
        logins_stop(service->logins, service->resources.count, &service->connector);
    service->connector.pawl = pawl;
}

static enum exit_code types_check(const struct service *service, const struct arguments *arguments)
{
    char known[200] = "";
    for (size_t i = 0; i < CONNECTIONS; i++) {
        const size_t size = strlen(known);
        snprintf(known + size, sizeof known - size, "%s%s", i > 0 ? ", " : "", connections[i].type);
    }
    for (size_t i = 0; i < arguments->word_count; i++) {
        char text[sizeof known + 200];
        if (connection_find(arguments->words[i]) != NULL ||
            resource_find(service, arguments->words[i]) != NULL ||
            sql_has_type(&service->resources, arguments->words[i]))
            continue;
        snprintf(text, sizeof text, "there is no connector for '%.100s'; there are %s%s",
                 arguments->words[i], known,
                 strncmp(arguments->words[i], "mail", 4) == 0
                     ? ", and each mail.NAME in the file of --resources"
                 : strncmp(arguments->words[i], "model", 5) == 0
                     ? ", and each model.NAME in the file of --resources"
                 : strncmp(arguments->words[i], "api", 3) == 0
                     ? ", and each api.NAME in the file of --resources"
                 : strncmp(arguments->words[i], "sql", 3) == 0
                     ? ", and each sql.NAME in the file of --resources"
                     : "");
        mistake_in_element("types", bytes_string(arguments->words[i]));
        (void)error_print(arguments, PAWL_E_INVALID, text, NULL);
        return EXIT_USAGE;
    }
    return EXIT_OK;
}

static bool is_listed(const struct arguments *arguments, const char *type)
{
    for (size_t i = 0; i < arguments->word_count; i++)
        if (strcmp(arguments->words[i], type) == 0)
            return true;
    return false;
}

/* Selects the listed types, and every resource unless some are listed. */
static enum pawl_error types_select(struct service *service, const struct arguments *arguments,
                                    struct pawl_diag *diag)
{
    const struct resources *resources = &service->resources;
    const char **next = service->types;
    bool has_selection = false;
    for (size_t i = 0; i < arguments->word_count; i++)
        if (connection_find(arguments->words[i]) == NULL)
            has_selection = true;
        else if (next < service->types + CONNECTIONS)
            *next++ = arguments->words[i];
    if (service->connector.serves_mcp_stdio && !is_listed(arguments, "mcp"))
        return mistake_in_option(
            "mcp-stdio", diag_fail(diag, PAWL_E_INVALID,
                                   "--mcp-stdio needs the type mcp: pawl connect mcp --mcp-stdio"));
    for (size_t i = 0; i < resources->count; i++) {
        if (has_selection && !is_listed(arguments, resources->at[i].type))
            continue;
        *next++ = service->outages.at[i].type = resources->at[i].type;
        if (strncmp(resources->at[i].type, "api.", strlen("api.")) == 0) {
            TRY(api_read(&resources->document, &resources->at[i], &service->apis[i]));
            api_login_init(&service->apis[i], &service->logins[i]);
            service->needs_http = true;
            continue;
        }
        if (strncmp(resources->at[i].type, "model.", strlen("model.")) == 0)
            TRY(provider_read(&resources->document, &resources->at[i],
                              &service->providers[service->provider_count++]));
        else
            TRY(mail_account_read(&resources->document, &resources->at[i], &service->accounts[i]));
        mail_login_init(&service->accounts[i], resources->at[i].type, &service->logins[i]);
        struct provider *provider = provider_find(service, resources->at[i].type);
        if (provider != NULL)
            provider_login_init(provider, &service->logins[i]);
        service->needs_http |= service->accounts[i].oauth.url != NULL;
    }
    if (next > service->types || sql_is_selected(arguments, resources))
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID, "nothing to serve: %s has no resource%s",
                     arguments->values[OPTION_RESOURCES],
                     value_member(resources->document.root, "http").size > 0
                         ? "; to serve HTTP, name the type: pawl connect http"
                         : "");
}

/* A connector that serves only mail does not need the secrets of the section `http`. */
static enum pawl_error http_configure(struct service *service)
{
    if (service->resources.document.root.size == 0 || service->types[0] == NULL ||
        (connection_find(service->types[0]) == NULL && service->provider_count == 0 &&
         !service->needs_http))
        return PAWL_OK;
    service->connector.http = &service->http;
    return http_settings_read(&service->resources.document, &service->http);
}

static enum exit_code check_finish(struct service *service, const struct arguments *arguments)
{
    struct pawl_diag diag = {0};
    const enum pawl_error error =
        reach_read(arguments->values[OPTION_ALLOW], &service->connector.reach, &diag);
    reach_done(&service->connector.reach);
    return error == PAWL_OK ? sql_start(arguments, &service->resources, false)
                            : error_print(arguments, error, diag.text, NULL);
}

static uint32_t concurrency_of(const struct arguments *arguments)
{
    const uint32_t given = option_number(arguments, OPTION_CONCURRENCY);

    return given > 0 ? given : CONCURRENCY;
}

static enum exit_code service_run(struct service *service, const struct arguments *arguments)
{
    struct connector *connector = &service->connector;
    const char *path = arguments->values[OPTION_RESOURCES];
    const char *address = arguments->values[OPTION_LISTEN];
    struct metrics *metrics = &service->metrics;
    const struct serving serving = {.types = service->types,
                                    .handler = task_execute,
                                    .user = service,
                                    .can_serve = can_serve,
                                    .can_reach = can_reach,
                                    .session_change = session_change,
                                    .share_of = share_of,
                                    .is_one_share = share_is_whole_type,
                                    .waiting_count = &metrics->waiting_count,
                                    .running = &connector->running,
                                    .cluster_error =
                                        address != NULL ? &metrics->cluster_error : NULL,
                                    .concurrency = concurrency_of(arguments)};
    struct pawl_diag diag = {.line = 0};
    enum pawl_error error =
        path != NULL ? resources_read(path, "mail", &service->arena, &service->resources, &diag)
                     : PAWL_OK;
    if (error == PAWL_OK)
        error = resources_add(&service->resources, "model");
    if (error == PAWL_OK)
        error = resources_add(&service->resources, "api");
    if (error == PAWL_OK && types_check(service, arguments) != EXIT_OK)
        return EXIT_USAGE;
    if (error == PAWL_OK)
        error = callback_base_check(connector->callback_url, &diag);
    if (error == PAWL_OK)
        error = types_select(service, arguments, &diag);
    if (error == PAWL_OK)
        error = http_configure(service);
    if (error != PAWL_OK) {
        (void)error_print(arguments, error, diag.text, NULL);
        return EXIT_USAGE;
    }
    if (arguments->values[OPTION_CHECK] != NULL)
        return check_finish(service, arguments);
    const enum exit_code delegated =
        sql_start(arguments, &service->resources, service->types[0] != NULL);
    if (delegated != EXIT_OK)
        return delegated;
    if ((error = file_store_open(&connector->store, &diag)) != PAWL_OK)
        return error_print(arguments, error, diag.text, NULL);
    error = reach_read(arguments->values[OPTION_ALLOW], &connector->reach, &diag);
    if (error == PAWL_OK && !exchange_begin())
        error = PAWL_E_NO_MEMORY;
    if (error != PAWL_OK)
        return error_print(arguments, error, diag.text, NULL);
    metrics->serving = &serving;
    metrics->connector = connector;
    metrics->logins = service->logins;
    metrics->providers = service->providers;
    metrics->provider_count = service->provider_count;
    error = watches_start(service, &diag);
    if (error == PAWL_OK && address != NULL)
        error = metrics_listen(metrics, address, &diag);
    const enum exit_code code = error == PAWL_OK ? serving_run(arguments, &serving)
                                                 : error_print(arguments, error, diag.text, NULL);
    monitor_close(&metrics->monitor);
    logins_stop(service->logins, service->resources.count, connector);
    outages_stop(&service->outages);
    exchange_end(connector);
    kept_free(connector);
    reach_done(&connector->reach);
    return code;
}

enum exit_code connect_run(const struct arguments *arguments)
{
    struct service service = {.connector = CONNECTOR_EMPTY};
    service.connector.secrets = arguments->values[OPTION_SECRETS];
    service.connector.callback_url = arguments->values[OPTION_CALLBACK_URL];
    service.connector.serves_mcp_stdio = arguments->values[OPTION_MCP_STDIO] != NULL;
    workspaces_clean();
    const enum exit_code code = service_run(&service, arguments);
    file_store_close(service.connector.store);
    arena_done(&service.arena);
    return code;
}
