/* pawl def stats: asks the statistics reader as a gateway does, and prints its tasks. */
#include <stdio.h>

#include "programs/cli/definition/commands.h"
#include "programs/cli/definition/local_reader.h"
#include "programs/common/shell/channel.h"
#include "programs/common/shell/print.h"
#include "programs/common/shell/session.h"
#include "programs/common/shell/stats_command.h"
#include "workflow/time/timestamp.h"

enum { TIMEOUT_MS_DEFAULT = 30000, OFFSET_BYTES = 6 };

static long long number_at(struct bytes map, const char *key)
{
    return (long long)value_member_integer(map, key);
}

static int duration_write(char *out, size_t size, long long ms)
{
    static const struct {
        double ms;
        const char *name;
    } units[] = {{864e5, "d"}, {36e5, "h"}, {6e4, "m"}, {1e3, "s"}};
    for (size_t i = 0; i < sizeof units / sizeof *units; i++)
        if ((double)ms >= units[i].ms)
            return snprintf(out, size, "%.1f%s", (double)ms / units[i].ms, units[i].name);
    return snprintf(out, size, "%lldms", ms);
}

static void times_pack(struct buffer *out, struct bytes task, const char *key)
{
    const struct bytes times = value_map_part(task, bytes_string(key));
    char median[24], high[24], text[64] = "-";
    (void)duration_write(median, sizeof median, number_at(times, "p50Ms"));
    (void)duration_write(high, sizeof high, number_at(times, "p95Ms"));
    if (value_kind_of(times) == VALUE_MAP)
        snprintf(text, sizeof text, "%s / %s", median, high);
    pack_pair_string(out, key, bytes_string(text));
}

static void tasks_print(struct bytes tasks)
{
    static const struct column columns[] = {{"VERSION", "version"},
                                            {"TASK", "task"},
                                            {"COUNT", "count"},
                                            {"FAILURES", "failures"},
                                            {"QUEUE 50% / 95%", "queueTime"},
                                            {"WORK 50% / 95%", "workTime"},
                                            {"WAIT 50% / 95%", "waitTime"},
                                            {NULL, NULL}};
    struct value_cursor cursor = value_cursor_of(tasks);
    struct value_head head;
    struct buffer rows = {0};
    if (value_next(&cursor, &head) != PAWL_OK || head.count == 0)
        return;
    pack_array(&rows, head.count);
    for (struct bytes task; head.count-- > 0 && value_take(&cursor, &task) == PAWL_OK;) {
        pack_map(&rows, 7);
        for (size_t i = 0; i < 4; i++) {
            pack_text(&rows, columns[i].key);
            pack_value(&rows, value_map_part(task, bytes_string(columns[i].key)));
        }
        for (size_t i = 4; i < 7; i++)
            times_pack(&rows, task, columns[i].key);
    }
    putchar('\n');
    table_print(buffer_bytes(&rows), columns);
    buffer_done(&rows);
}

static void report_print(struct bytes report)
{
    const struct bytes runs = value_map_part(report, BYTES_LITERAL("runs"));
    const struct bytes freshness = value_map_part(report, BYTES_LITERAL("freshness"));
    static const char *const notes[][2] = {{"asOf", "counted up to "},
                                           {"incompleteBefore", "runs may be missing before "},
                                           {"problem", "the reader is stalled: "}};
    printf("%lld runs started from ", number_at(runs, "started"));
    field_print(stdout, report, "from");
    fputs(" until ", stdout);
    field_print(stdout, report, "until");
    printf("\n%lld completed, %lld faulted, %lld cancelled, %lld terminated, %lld open\n",
           number_at(runs, "completed"), number_at(runs, "faulted"), number_at(runs, "cancelled"),
           number_at(runs, "terminated"), number_at(runs, "open"));
    for (size_t i = 0; i < sizeof notes / sizeof *notes; i++) {
        if (value_map_string(freshness, bytes_string(notes[i][0])).size == 0)
            continue;
        fputs(notes[i][1], stdout);
        field_print(stdout, freshness, notes[i][0]);
        putchar('\n');
    }
    tasks_print(value_map_part(report, BYTES_LITERAL("tasks")));
}

/* Days start at midnight by the offset of --from. */
static struct bytes zone_of(struct bytes from)
{
    int32_t seconds;
    if (from.size < OFFSET_BYTES || from.data[from.size - 3] != ':')
        return bytes_of(NULL, 0);
    const struct bytes offset = bytes_of(from.data + from.size - OFFSET_BYTES, OFFSET_BYTES);
    return timestamp_parse_offset(offset, &seconds) ? offset : bytes_of(NULL, 0);
}

struct reader {
    const char *address, *key_path;
    struct bytes cluster_key;
    /* Storage for those. */
    struct local_reader local;
    char connection[CONNECTION_LINE_BYTES];
};

/* A socket has no cluster key, so the node is asked for it. The key is in the session's answer. */
static enum pawl_error reader_find_by_socket(struct session *session, const char *socket,
                                             struct reader *reader)
{
    session_answer_take(session, NULL);
    TRY(pawl_status(session->pawl, &session->answer, &session->diag));
    reader->cluster_key = value_map_string(session_value(session), BYTES_LITERAL("clusterKey"));
    if (reader->key_path != NULL)
        return PAWL_OK;

    TRY(local_reader_find(socket, &reader->local, &session->diag));
    reader->key_path = reader->local.key_path;
    if (session->arguments->values[OPTION_STATS] == NULL)
        reader->address = reader->local.address;
    return PAWL_OK;
}

static enum pawl_error reader_find(struct session *session, struct reader *reader)
{
    const char *const *values = session->arguments->values;
    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    struct access access;
    reader->address = values[OPTION_STATS] != NULL ? values[OPTION_STATS] : STATS_ADDRESS;
    reader->key_path = values[OPTION_STATS_KEY];

    TRY(session_options(session->arguments, path, &options, &session->diag));
    TRY(access_find(options.connection, &access, &session->diag));
    if (access.socket[0] != '\0')
        return reader_find_by_socket(session, access.socket, reader);

    if (reader->key_path == NULL)
        return diag_fail(&session->diag, PAWL_E_INVALID,
                         "missing the key of the statistics reader; pass --stats-key FILE, or "
                         "connect through the socket of pawl serve");
    connection_line_show(&access.line, reader->connection);
    reader->cluster_key = channel_cluster_key(reader->connection);
    return PAWL_OK;
}

static enum pawl_error query_pack(struct session *session, struct reader *reader,
                                  struct buffer *query)
{
    const char *const *values = session->arguments->values;
    const char *name = session->arguments->words[0], *version = values[OPTION_VERSION];
    TRY(pawl_definition_show(session->pawl, name, version, &session->answer, &session->diag));
    TRY(reader_find(session, reader));
    for (const enum option *at = (const enum option[]){OPTION_FROM, OPTION_TO, OPTION_COUNT};
         *at != OPTION_COUNT; at++)
        if (values[*at] != NULL && timestamp_parse(bytes_string(values[*at]), &(int64_t){0}))
            return diag_fail(&session->diag, PAWL_E_INVALID,
                             "--%s must be a timestamp such as 2026-12-01 or "
                             "2026-12-01T00:00+01:00",
                             option_rows[*at].name);
    pack_map(query, 7);
    pack_pair_string(query, "cluster", reader->cluster_key);
    pack_pair_string(query, "namespace", bytes_string(pawl_namespace(session->pawl)));
    pack_pair_string(query, "definition", bytes_string(name));
    pack_pair_string(query, "version", bytes_string(version));
    pack_pair_string(query, "from", bytes_string(values[OPTION_FROM]));
    pack_pair_string(query, "until", bytes_string(values[OPTION_TO]));
    pack_pair_string(query, "timeZone", zone_of(bytes_string(values[OPTION_FROM])));
    return PAWL_OK;
}

static enum pawl_error reader_ask(struct session *session, struct buffer *query,
                                  struct buffer *reply)
{
    struct reader reader = {0};
    int64_t error;
    TRY(query_pack(session, &reader, query));

    struct channel_key key = {.service = &channel_statistics, .path = reader.key_path};
    TRY(channel_key_read(&key, &session->diag));
    TRY(channel_ask(reader.address, &key, query,
                    session->timeout_ms != 0 ? session->timeout_ms : TIMEOUT_MS_DEFAULT, reply,
                    &session->diag));
    if (!value_integer(value_map_part(buffer_bytes(reply), BYTES_LITERAL("error")), &error))
        return PAWL_OK;
    const struct bytes detail = value_map_string(buffer_bytes(reply), BYTES_LITERAL("detail"));
    return diag_fail(&session->diag, (enum pawl_error)error, "%.*s", (int)detail.size,
                     (const char *)detail.data);
}

enum exit_code definition_stats(const struct arguments *arguments)
{
    struct session session;
    struct buffer query = {0}, reply = {0};
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const enum pawl_error error = reader_ask(&session, &query, &reply);
    if (error != PAWL_OK)
        code = error == PAWL_E_NOT_FOUND ? session_missed(&session)
                                         : session_fail(&session, error, NULL);
    else
        (wants_json(arguments) ? json_print : report_print)(
            value_map_part(buffer_bytes(&reply), BYTES_LITERAL("report")));
    code = error == PAWL_E_INVALID ? EXIT_USAGE : code;
    buffer_done(&query);
    buffer_done(&reply);
    session_close(&session);
    return code;
}
