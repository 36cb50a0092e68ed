/* pawl-traces: the program that `pawl traces` executes, so that other commands do not load libcurl.
 */
#include <signal.h>
#include <stdio.h>

#include "programs/common/exec/traces_command.h"
#include "programs/common/monitor/monitor.h"
#include "programs/common/shell/environment.h"
#include "programs/common/shell/session.h"
#include "programs/traces/exporter.h"
#include "runtime/log.h"

enum { FEED_TIMEOUT_MS = 10000 };

static const struct command commands[] = {TRACES_COMMAND(NULL), {0}};

static struct pawl *handle;
static struct exporter exporter = {
    .feed = {.types = span_event_types, .page_take = exporter_page_take, .user = &exporter}};
static struct monitor monitor = {
    .user = &exporter, .metrics_write = exporter_metrics_write, .is_ready = exporter_is_ready};

/* The current request finishes, so that a restart repeats no spans. */
static void stop(int number)
{
    (void)number;
    exporter.feed.is_stopping = true;
}

static enum pawl_error cluster_open(const struct arguments *arguments, struct pawl_diag *diag)
{
    const char *only = arguments->values[OPTION_NAMESPACE];
    const uint32_t timeout_ms = option_number(arguments, OPTION_TIMEOUT);
    const struct pawl_scope scope = {.size = sizeof scope,
                                     .namespace_name = only != NULL ? only : ""};
    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    TRY(session_options(arguments, path, &options, diag));
    options.name = "pawl traces";
    options.timeout_ms = timeout_ms != 0 ? timeout_ms : FEED_TIMEOUT_MS;
    TRY(pawl_open(&options, &handle, diag));
    TRY(pawl_scope(handle, &scope, &exporter.feed.pawl, diag));
    exporter.runs.pawl = exporter.feed.pawl;
    return PAWL_OK;
}

static enum pawl_error exporter_run(struct arguments *arguments, struct pawl_diag *diag)
{
    const char *const *values = arguments->values;
    const struct otel_settings *settings = &exporter.settings;
    struct feed *feed = &exporter.feed;
    TRY(service_begin(arguments, "PAWL_TRACES", diag));
    (void)signal(SIGTERM, stop);
    (void)signal(SIGINT, stop);
    (void)signal(SIGPIPE, SIG_IGN);
    if (values[OPTION_DATA] == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "pawl traces needs --data DIR");
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
        return diag_fail(diag, PAWL_E_INTERNAL, "cannot initialize libcurl");
    TRY(otel_settings_read(&exporter.settings, diag));
    TRY(collector_open(&exporter.collector, &exporter.settings));
    TRY(cluster_open(arguments, diag));
    TRY(cursor_open(&exporter.cursor, values[OPTION_DATA], feed->cursor, diag));
    const bool is_resuming = feed->cursor[0] != '\0';
    if (!is_resuming && values[OPTION_AFTER] != NULL)
        snprintf(feed->cursor, sizeof feed->cursor, "%s", values[OPTION_AFTER]);
    exporter.output =
        (struct span_output){.sampler = settings->sampler,
                             .value_length_max = settings->value_length_max,
                             .has_payloads = values[OPTION_PAYLOADS] != NULL,
                             .continues_callers = values[OPTION_CONTINUE_CALLER] != NULL &&
                                                  settings->disabled_by == NULL};
    feed_health_init(&feed->health, "traces");
    TRY(monitor_open(&monitor,
                     values[OPTION_LISTEN] != NULL ? values[OPTION_LISTEN] : TRACES_ADDRESS, diag));
    if (settings->disabled_by != NULL)
        log_print("warn", "listening on %s, and discarding all spans because of %s",
                  monitor.listener.address, settings->disabled_by);
    else
        log_print("info", "listening on %s, and exporting to %s", monitor.listener.address,
                  settings->public_url);
    const enum pawl_error error = feed_follow(feed, diag);
    if (error == PAWL_E_WRONG_CLUSTER && is_resuming)
        return diag_fail(diag, error,
                         "%s holds the cursor of another cluster; choose another directory",
                         values[OPTION_DATA]);
    return error;
}

static void exporter_close(void)
{
    monitor_close(&monitor);
    pawl_close(exporter.feed.pawl);
    pawl_close(handle);
    runs_clear(&exporter.runs);
    span_output_done(&exporter.output);
    collector_close(&exporter.collector);
    otel_settings_done(&exporter.settings);
}

int main(int argc, char **argv)
{
    struct arguments arguments;
    struct pawl_diag diag = {0};
    if (arguments_parse(commands, argc - 1, argv + 1, &arguments, &diag) != PAWL_OK ||
        arguments.command == NULL || arguments.values[OPTION_HELP] != NULL) {
        fprintf(stderr, "pawl-traces is started by pawl; see pawl traces --help\n");
        return EXIT_USAGE;
    }
    const enum pawl_error error = exporter_run(&arguments, &diag);
    exporter_close();
    if (error == PAWL_OK)
        return EXIT_OK;
    const enum exit_code code = error_print(&arguments, error, diag.text, "see pawl traces --help");
    return error == PAWL_E_INVALID || error == PAWL_E_NOT_FOUND ? EXIT_USAGE : code;
}
