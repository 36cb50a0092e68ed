/* pawl-stats: the program that `pawl stats` executes, so that other commands do not load LMDB. */
#include <unistd.h>

#include "programs/common/monitor/skeleton.h"
#include "programs/common/shell/stats_command.h"
#include "programs/stats/reader.h"
#include "runtime/log.h"
#include "runtime/log_writer.h"

#define RETENTION_MS_DEFAULT (90 * DAY_MS)

enum { FEED_TIMEOUT_MS = 10000 };

static const struct command commands[] = {STATS_COMMAND(NULL), {0}};

/* The store is consistent at every moment, so there is nothing to finish. */
static void stop(void)
{
    log_writer_flush();
    _exit(EXIT_OK);
}

static enum pawl_error cluster_open(const struct arguments *arguments, struct reader *reader,
                                    struct pawl_diag *diag)
{
    static struct pawl *handle;
    const struct pawl_scope all = {.size = sizeof all, .namespace_name = ""};
    struct pawl_options options = {.name = "pawl stats", .timeout_ms = FEED_TIMEOUT_MS};
    TRY(skeleton_connect(arguments, &options, &handle, diag));
    TRY(pawl_connection_public(options.connection, reader->cluster, sizeof reader->cluster, diag));
    return pawl_scope(handle, &all, &reader->pawl, diag);
}

static enum pawl_error reader_run(void *unused, const struct arguments *arguments,
                                  struct pawl_diag *diag)
{
    static struct reader reader = {.mutex = PTHREAD_MUTEX_INITIALIZER};
    const char *const *values = arguments->values;
    (void)unused;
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
    TRY(peers_configure(&reader, values[OPTION_LISTEN_PEER], values[OPTION_PEERS], diag));
    TRY(cluster_open(arguments, &reader, diag));
    TRY(store_open(&reader.store, values[OPTION_DATA], diag));
    publisher_init(&reader.publisher, &reader.store);
    TRY(serve_start(&reader, listen, diag));
    TRY(peers_start(&reader, diag));
    log_plain("info", "listening on %s", reader.server.listener.address);
    skeleton_announce(arguments, "address", reader.server.listener.address);
    return follow_feed(&reader, diag);
}

int main(int argc, char **argv)
{
    const struct skeleton skeleton = {.commands = commands,
                                      .prefix = "PAWL_STATS",
                                      .rejects_namespace = true,
                                      .serve = reader_run,
                                      .stop = stop};
    return (int)skeleton_main(&skeleton, argc, argv);
}
