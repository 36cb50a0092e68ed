/* pawl cluster ..., pawl node ... */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

#include "client/lib/receipts.h"
#include "client/open.h"
#include "programs/cli/admin/cluster.h"
#include "programs/cli/admin/commands.h"
#include "programs/cli/admin/credential.h"
#include "programs/cli/admin/pause_review.h"
#include "programs/common/admin/members.h"
#include "programs/common/admin/report.h"
#include "programs/common/shell/session.h"
#include "proto/base/limits.h"
#include "proto/value/value.h"

/* ---- one node ---- */

static void members_print(struct bytes answer)
{
    static const struct column columns[] = {
        {"NODE", "node"},
        {"NAME", "name"},
        {"ROLE", "role"},
        {"PEER", "peerAddress"},
        {"CLIENT", "clientAddress"},
        {"MATCH", "matchIndex"},
        {"LAST CONTACT (MS)", "lastHeardMs"},
        {0},
    };
    struct bytes members;
    if (value_map_get(answer, BYTES_LITERAL("members"), &members))
        table_print(members, columns);
}

/* Appends a row for each part of a status, or of a node in the report. Returns their number. */
static uint32_t part_rows_append(struct buffer *rows, struct bytes node)
{
    struct value_cursor cursor = value_cursor_of(value_map_part(node, BYTES_LITERAL("parts")));
    struct value_head head;
    struct bytes part;
    uint32_t count = 0;
    if (value_next(&cursor, &head) != PAWL_OK)
        return 0;
    while (value_take(&cursor, &part) == PAWL_OK) {
        struct value_cursor pairs = value_cursor_of(part);
        if (value_next(&pairs, &head) != PAWL_OK || head.kind != VALUE_MAP)
            continue;
        pack_map(rows, head.count + 1);
        pack_pair_string(rows, "node", value_map_string(node, BYTES_LITERAL("name")));
        buffer_append(rows, pairs.at, (size_t)(pairs.end - pairs.at));
        count++;
    }
    return count;
}

static void parts_print(struct value_cursor nodes)
{
    static const struct column columns[] = {
        {"NODE", "node"}, {"PART", "name"}, {"STATE", "state"}, {"RESTARTS", "restarts"}, {0},
    };
    struct buffer rows = {0}, table = {0};
    struct bytes node;
    uint32_t count = 0;
    while (value_take(&nodes, &node) == PAWL_OK)
        count += part_rows_append(&rows, node);
    if (count > 0 && !rows.is_failed) {
        pack_array(&table, count);
        pack_value(&table, buffer_bytes(&rows));
        putchar('\n');
        table_print(buffer_bytes(&table), columns);
    }
    buffer_done(&table);
    buffer_done(&rows);
}

/* Everything but the members and the parts, which get tables. */
static void status_print(struct bytes answer)
{
    static const char *const apart[] = {"members", "parts", NULL};
    struct buffer map = {0};
    map_without(answer, apart, &map);
    answer_map_print(API_NodeStatus, buffer_bytes(&map));
    buffer_done(&map);
    members_print(answer);
    parts_print(value_cursor_of(answer));
}

static void leadership_print(struct bytes answer)
{
    answer_map_print(API_Leadership, answer);
}

static enum pawl_error status_ask(struct pawl *pawl, uint64_t node, struct pawl_answer **answer_out,
                                  struct pawl_diag *diag)
{
    (void)node;
    return pawl_status(pawl, answer_out, diag);
}

enum exit_code node_status(const struct arguments *arguments)
{
    struct session session;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const enum pawl_error error = arguments->word_count > 0
                                      ? ask_node(&session, status_ask)
                                      : pawl_status(session.pawl, &session.answer, &session.diag);
    code = session_answered(&session, error, status_print);
    session_close(&session);
    return code;
}

/* ---- all of them ---- */

/* Who did not answer the node that was asked: another one may still reach it, or be of an earlier
 * release, which does not pass the question on. By a thread of its own: who is gone costs no other
 * one any time. */
struct look {
    pthread_t thread;
    bool is_started;
    const struct arguments *arguments;
    char address[NAME_BYTES_MAX + 1];
    int64_t node;
    struct pawl_answer *answer; /* its own; NULL: it did not answer */
};

static struct bytes value_of(const struct pawl_answer *answer)
{
    size_t size;
    const void *data = pawl_answer_msgpack(answer, &size);
    return bytes_of(data, size);
}

/* A handle like that of the session, to one node. */
static enum pawl_error open_at(const struct arguments *arguments, const char *address,
                               uint32_t timeout_ms, struct pawl **pawl_out, struct pawl_diag *diag)
{
    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    TRY(session_options(arguments, path, &options, diag));
    options.nodes = address;
    options.timeout_ms = timeout_ms;
    return handle_open_raw(&options, pawl_out, diag);
}

static void *look_at(void *user)
{
    enum { ASK_MS = 1500 };
    struct look *look = user;
    struct pawl *pawl = NULL;
    if (open_at(look->arguments, look->address, ASK_MS, &pawl, NULL) == PAWL_OK)
        (void)pawl_status(pawl, &look->answer, NULL);
    pawl_close(pawl);
    if (look->answer != NULL && member_node_id(value_of(look->answer)) != look->node) {
        pawl_answer_free(look->answer); /* another node answered for it */
        look->answer = NULL;
    }
    return NULL;
}

/* Ask every member that the first status names and none is of; their number. */
static size_t look_at_others(const struct arguments *arguments, const struct statuses *statuses,
                             struct look looks[MEMBERS_MAX])
{
    struct bytes members, member;
    struct value_head head;
    size_t count = 0;
    if (!value_map_get(statuses->at[0], BYTES_LITERAL("members"), &members))
        return 0;
    struct value_cursor cursor = value_cursor_of(members);
    if (value_next(&cursor, &head) != PAWL_OK)
        return 0;
    for (uint32_t i = 0; i < head.count && count < MEMBERS_MAX; i++) {
        if (value_take(&cursor, &member) != PAWL_OK)
            break;
        const struct bytes address = value_map_string(member, BYTES_LITERAL("clientAddress"));
        struct look *look = &looks[count];
        *look = (struct look){.arguments = arguments, .node = member_node_id(member)};
        if (statuses_find(statuses, look->node).size > 0 || address.size >= sizeof look->address)
            continue;
        memcpy(look->address, address.data, address.size);
        look->is_started = pthread_create(&look->thread, NULL, look_at, look) == 0;
        count++;
    }
    return count;
}

static void nodes_print(struct bytes report)
{
    static const struct column columns[] = {
        {"NAME", "name"},
        {"ROLE", "role"},
        {"UP", "up"},
        {"LAG", "behind"},
        {"VERSION", "version"},
        {"DISK FREE", "freeBytes"},
        {"PEER", "peerAddress"},
        {"CLIENT", "clientAddress"},
        {"DAYS LEFT", "daysUntilFull"},
        {0},
    };
    const struct bytes nodes = value_map_part(report, BYTES_LITERAL("nodes"));
    struct value_cursor cursor = value_cursor_of(nodes);
    struct value_head head;
    if (value_next(&cursor, &head) != PAWL_OK)
        return;
    table_print(nodes, columns);
    parts_print(cursor);
}

static void holders_print(struct bytes report)
{
    struct value_cursor cursor =
        value_cursor_of(value_map_part(report, BYTES_LITERAL("versionHeldBy")));
    struct value_head head;
    struct bytes holder;
    if (value_next(&cursor, &head) != PAWL_OK)
        return;
    while (value_take(&cursor, &holder) == PAWL_OK) {
        fputs("versionHeldBy: ", stdout);
        text_print(stdout, value_map_string(holder, BYTES_LITERAL("name")));
        fputs(" (", stdout);
        text_print(stdout, value_map_string(holder, BYTES_LITERAL("reason")));
        fputs(")\n", stdout);
    }
}

static void report_print(struct bytes report)
{
    static const char *const apart[] = {"versionHeldBy", "problems", "problemReasons", "nodes",
                                        NULL};
    struct buffer map = {0}, converted = {0};
    map_without(report, apart, &map);
    answer_map_print(API_Cluster, buffer_bytes(&map));
    holders_print(report);
    problems_print(stdout, report);
    names_convert_values(API_Cluster, report, &converted);
    nodes_print(buffer_bytes(&converted));
    buffer_done(&converted);
    buffer_done(&map);
}

static void report_make(const struct arguments *arguments, struct statuses *statuses,
                        struct buffer *report)
{
    struct look looks[MEMBERS_MAX];
    const size_t count = look_at_others(arguments, statuses, looks);
    for (size_t i = 0; i < count; i++) {
        if (looks[i].is_started)
            pthread_join(looks[i].thread, NULL);
        if (looks[i].answer != NULL)
            statuses->at[statuses->count++] = value_of(looks[i].answer);
    }
    cluster_report(statuses->at, statuses->count, report);
    for (size_t i = 0; i < count; i++)
        pawl_answer_free(looks[i].answer);
}

enum pawl_error cluster_look(struct session *session, struct buffer *report)
{
    struct statuses statuses;
    struct bytes members;
    TRY(pawl_cluster_status(session->pawl, &session->answer, &session->diag));
    statuses_split(session_value(session), &statuses);
    if (value_map_get(statuses.at[0], BYTES_LITERAL("members"), &members))
        report_make(session->arguments, &statuses, report);
    return PAWL_OK;
}

enum exit_code cluster_status(const struct arguments *arguments)
{
    struct session session;
    struct buffer report = {0};
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const enum pawl_error error = cluster_look(&session, &report);
    if (report.size == 0)
        code = session_answered(&session, error, status_print);
    else if (wants_json(arguments))
        answer_json_print(arguments, API_Cluster, buffer_bytes(&report));
    else
        report_print(buffer_bytes(&report));
    buffer_done(&report);
    session_close(&session);
    return code;
}

/* ---- who belongs to it ---- */

enum exit_code cluster_command_run(const struct arguments *arguments,
                                   enum pawl_error (*call)(struct session *session))
{
    struct session session;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const enum pawl_error error = call(&session);
    if (error == PAWL_E_NOT_BOOTSTRAPPED)
        code = session_fail(
            &session, error,
            "create the cluster with pawl cluster init on one node, then repeat this command");
    else if (pawl_error_is_retryable(error))
        code = session_fail(&session, error, "repeat the command; it continues where it stopped");
    else
        code = session_answered(&session, error,
                                session.schema == API_Leadership ? leadership_print : status_print);
    session_close(&session);
    return code;
}

static enum pawl_error call_init(struct session *session)
{
    TRY(pawl_init(session->pawl, option_number(session->arguments, OPTION_VOTERS), &session->answer,
                  &session->diag));
    administrator_begin(session);
    return PAWL_OK;
}

enum exit_code cluster_init(const struct arguments *arguments)
{
    return cluster_command_run(arguments, call_init);
}

/* The cluster has as many members as it wants, and will take work in a moment. A node that has not
 * heard yet who they are does not know. */
static bool is_about_to_form(struct bytes status)
{
    struct bytes members, value;
    struct value_head head;
    bool is_formed = false;
    int64_t wanted = 0;
    if (!value_map_get(status, BYTES_LITERAL("members"), &members))
        return true;
    if (value_map_get(status, BYTES_LITERAL("formed"), &value))
        (void)value_boolean(value, &is_formed);
    if (value_map_get(status, BYTES_LITERAL("votersWanted"), &value))
        (void)value_integer(value, &wanted);
    struct value_cursor cursor = value_cursor_of(members);
    return !is_formed && value_next(&cursor, &head) == PAWL_OK &&
           (head.count == 0 || head.count >= wanted);
}

/* So that whoever lets the last node join can go on with the next command. */
static void forming_await(struct session *session)
{
    enum { LOOK_MS = 20, PATIENCE_MS = 5000 };
    bool does_wait = true;
    for (uint32_t waited_ms = 0; does_wait && waited_ms < PATIENCE_MS; waited_ms += LOOK_MS) {
        struct pawl_answer *answer = NULL;
        does_wait = pawl_status(session->pawl, &answer, NULL) == PAWL_OK &&
                    is_about_to_form(value_of(answer));
        pawl_answer_free(answer);
        if (does_wait)
            pause_ms(LOOK_MS);
    }
}

static enum pawl_error call_join(struct session *session)
{
    TRY(pawl_join(session->pawl, session->arguments->words[0], &session->answer, &session->diag));
    forming_await(session);
    return PAWL_OK;
}

enum exit_code cluster_join(const struct arguments *arguments)
{
    return cluster_command_run(arguments, call_join);
}

static enum pawl_error call_remove(struct session *session)
{
    const struct arguments *arguments = session->arguments;
    const struct pawl_members members = {.size = sizeof members,
                                         .remove = (const char *const *)arguments->words,
                                         .remove_count = arguments->word_count,
                                         .voters = option_number(arguments, OPTION_VOTERS)};
    return pawl_change_members(session->pawl, &members, &session->answer, &session->diag);
}

enum exit_code cluster_remove(const struct arguments *arguments)
{
    return cluster_command_run(arguments, call_remove);
}

static enum pawl_error call_voters(struct session *session)
{
    struct pawl_members members = {.size = sizeof members};
    TRY(cli_number(session->arguments->words[0], MEMBERS_MAX, &members.voters, &session->diag));
    return pawl_change_members(session->pawl, &members, &session->answer, &session->diag);
}

enum exit_code cluster_voters(const struct arguments *arguments)
{
    return cluster_command_run(arguments, call_voters);
}

static enum pawl_error call_standby(struct session *session)
{
    struct pawl_members members = {.size = sizeof members};
    if (session->arguments->values[OPTION_OFF] != NULL)
        members.end_standby = session->arguments->words[0];
    else
        members.standby = session->arguments->words[0];
    return pawl_change_members(session->pawl, &members, &session->answer, &session->diag);
}

enum exit_code cluster_standby(const struct arguments *arguments)
{
    return cluster_command_run(arguments, call_standby);
}

static enum pawl_error call_cluster_resume(struct session *session)
{
    return cluster_resume_ask(session->pawl, &session->answer, &session->diag);
}

enum exit_code cluster_resume(const struct arguments *arguments)
{
    enum exit_code code = arguments->values[OPTION_YES] == NULL ? pause_review(arguments) : EXIT_OK;
    if (code == EXIT_OK)
        code = cluster_command_run(arguments, call_cluster_resume);

    /* The answer does not show whether the cluster was paused before. */
    if (code == EXIT_OK && !wants_json(arguments))
        puts("\nthe cluster is now running: it dispatches steps, fires timers and exports events");
    return code;
}

/* ---- who leads it ---- */

static enum pawl_error call_transfer(struct session *session)
{
    const struct arguments *arguments = session->arguments;
    return pawl_transfer(session->pawl, arguments->word_count > 0 ? arguments->words[0] : NULL,
                         &session->answer, &session->diag);
}

enum exit_code cluster_transfer(const struct arguments *arguments)
{
    return cluster_command_run(arguments, call_transfer);
}

static enum pawl_error call_unblock(struct session *session)
{
    return pawl_unblock(session->pawl, &session->answer, &session->diag);
}

enum exit_code cluster_unblock(const struct arguments *arguments)
{
    return cluster_command_run(arguments, call_unblock);
}

/* It is not the leader that is asked: there need not be one. */
static enum pawl_error ask_at(struct session *session, const char *address, uint64_t node,
                              node_request request)
{
    enum { ASK_MS = 5000 };
    struct pawl *pawl = NULL;
    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    TRY(session_options(session->arguments, path, &options, &session->diag));
    options.timeout_ms = session->timeout_ms > 0 ? session->timeout_ms : ASK_MS;
    TRY(handle_open_member(&options, node, address, &pawl, &session->diag));

    enum pawl_error error = request(pawl, node, &session->answer, &session->diag);
    if (error == PAWL_E_NO_LEADER) /* nobody was asked */
        error =
            diag_fail(&session->diag, PAWL_E_NOT_READY, "%s does not answer at %s; nothing changed",
                      session->arguments->words[0], address);
    pawl_close(pawl);
    return error;
}

enum pawl_error ask_node(struct session *session, node_request request)
{
    const char *name = session->arguments->words[0];
    struct bytes member;
    char address[NAME_BYTES_MAX + 1];
    session_answer_take(session, NULL);
    TRY(pawl_status(session->pawl, &session->answer, &session->diag));
    if (!member_find(session_value(session), name, &member))
        return diag_fail(&session->diag, PAWL_E_NOT_FOUND,
                         "the cluster has no member %s; pawl cluster status lists the members",
                         name);
    const uint64_t node = (uint64_t)member_node_id(member);
    const struct bytes told = value_map_string(member, BYTES_LITERAL("clientAddress"));
    snprintf(address, sizeof address, "%.*s", (int)told.size, (const char *)told.data);
    pawl_answer_free(session->answer);
    session->answer = NULL;
    return ask_at(session, address, node, request);
}

static enum pawl_error drain(struct pawl *pawl, uint64_t node, struct pawl_answer **answer_out,
                             struct pawl_diag *diag)
{
    return pawl_drain(pawl, node, false, answer_out, diag);
}

static enum pawl_error call_drain(struct session *session)
{
    return ask_node(session, drain);
}

enum exit_code node_drain(const struct arguments *arguments)
{
    return cluster_command_run(arguments, call_drain);
}

static enum pawl_error call_compact(struct session *session)
{
    return ask_node(session, pawl_compact);
}

enum exit_code node_compact(const struct arguments *arguments)
{
    return cluster_command_run(arguments, call_compact);
}
