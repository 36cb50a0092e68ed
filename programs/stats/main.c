/* pawl-stats: the program that `pawl stats` executes, so that other commands do not load LMDB. */
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include "programs/common/shell/environment.h"
#include "programs/common/shell/session.h"
#include "programs/common/shell/stats_command.h"
#include "programs/stats/reader.h"
#include "runtime/log.h"

#define RETENTION_MS_DEFAULT (90 * DAY_MS)

enum { FEED_TIMEOUT_MS = 10000 };

static const struct command commands[] = {STATS_COMMAND(NULL), {0}};

/* The store is consistent at every moment, so there is nothing to finish. */
static void stop(int number)
{
    (void)number;
    _exit(EXIT_OK);
}

static enum pawl_error cluster_open(const struct arguments *arguments, struct reader *reader,
                                    struct pawl_diag *diag)
{
    static struct pawl *handle;
    const uint32_t timeout_ms = option_number(arguments, OPTION_TIMEOUT);
    const struct pawl_scope all = {.size = sizeof all, .namespace_name = ""};
    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    TRY(session_options(arguments, path, &options, diag));
    TRY(pawl_connection_public(options.connection, reader->cluster, sizeof reader->cluster, diag));
    options.name = "pawl stats";
    options.timeout_ms = timeout_ms != 0 ? timeout_ms : FEED_TIMEOUT_MS;
    TRY(pawl_open(&options, &handle, diag));
    return pawl_scope(handle, &all, &reader->pawl, diag);
}

static void address_print(const struct arguments *arguments, const char *address)
{
    struct buffer value = {0};
    log_plain("info", "listening on %s", address);
    pack_map(&value, 1);
    pack_pair_string(&value, "address", bytes_string(address));
    if (wants_json(arguments))
        json_print(buffer_bytes(&value));
    buffer_done(&value);
    (void)fflush(stdout);
}

static enum pawl_error reader_run(struct arguments *arguments, struct pawl_diag *diag)
{
    static struct reader reader = {.mutex = PTHREAD_MUTEX_INITIALIZER};
    const char *const *values = arguments->values;
    TRY(service_begin(arguments, "PAWL_STATS", diag));
    TRY(options_refuse(arguments, (const enum option[]){OPTION_NAMESPACE, OPTION_COUNT}, "stats",
                       diag));
    if (values[OPTION_DATA] == NULL || values[OPTION_KEY] == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "pawl stats needs --data DIR and --key FILE");
    const char *listen = values[OPTION_LISTEN] != NULL ? values[OPTION_LISTEN] : STATS_ADDRESS;
    const uint64_t retention_ms = option_duration_ms(arguments, OPTION_RETENTION);
    reader.retention_ms = retention_ms != 0 ? retention_ms : RETENTION_MS_DEFAULT;
    if (reader.retention_ms < DAY_MS)
        return diag_fail(diag, PAWL_E_INVALID, "--retention must be at least a day, such as 30d");
    reader.server.key =
        (struct channel_key){.service = &channel_statistics, .path = values[OPTION_KEY]};
    TRY(channel_key_read(&reader.server.key, diag));
    TRY(cluster_open(arguments, &reader, diag));
    TRY(store_open(&reader.store, values[OPTION_DATA], diag));
    TRY(serve_start(&reader, listen, diag));
    address_print(arguments, reader.server.listener.address);
    return follow_feed(&reader, diag);
}

int main(int argc, char **argv)
{
    struct arguments arguments;
    struct pawl_diag diag = {0};
    if (arguments_parse(commands, argc - 1, argv + 1, &arguments, &diag) != PAWL_OK ||
        arguments.command == NULL || arguments.values[OPTION_HELP] != NULL) {
        fprintf(stderr, "pawl-stats is started by pawl; see pawl stats --help\n");
        return EXIT_USAGE;
    }
    (void)signal(SIGTERM, stop);
    (void)signal(SIGINT, stop);
    (void)signal(SIGPIPE, SIG_IGN);
    const enum pawl_error error = reader_run(&arguments, &diag);
    const enum exit_code code = error_print(&arguments, error, diag.text, "see pawl stats --help");
    return error == PAWL_E_INVALID || error == PAWL_E_NOT_FOUND ? EXIT_USAGE : code;
}
