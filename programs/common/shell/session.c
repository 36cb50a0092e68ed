#include "programs/common/shell/session.h"

#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include "client/lib/answer.h"
#include "client/open.h"
#include "programs/common/shell/context_files.h"
#include "programs/common/shell/sdk/token.h"
#include "proto/reasons/reasons.h"
#include "runtime/log.h"

enum pawl_error session_options(const struct arguments *arguments, char path[ACCESS_PATH_BYTES],
                                struct pawl_options *options_out, struct pawl_diag *diag)
{
    const char *context = arguments->values[OPTION_CONTEXT];
    const char *connection = arguments->values[OPTION_CONNECTION];
    if (context != NULL && connection != NULL)
        return diag_fail(diag, PAWL_E_INVALID, "pass either --context or --connection, not both");
    const char *nodes = arguments->values[OPTION_NODES], *from_environment = getenv("PAWL_NODES");
    if (nodes == NULL && context == NULL && connection == NULL &&
        bytes_string(from_environment).size > 0)
        nodes = from_environment;
    if (context != NULL)
        TRY(context_path(context, path, diag));
    *options_out = (struct pawl_options){.size = sizeof *options_out,
                                         .connection = context != NULL ? path : connection,
                                         .nodes = nodes,
                                         .namespace_name = arguments->values[OPTION_NAMESPACE],
                                         .name = "pawl",
                                         .version = PAWL_VERSION};
    return PAWL_OK;
}

static enum pawl_error handle_open(const struct arguments *arguments, uint32_t timeout_ms,
                                   struct pawl **pawl_out, struct pawl_diag *diag)
{
    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    TRY(session_options(arguments, path, &options, diag));
    options.timeout_ms = timeout_ms;
    return handle_open_raw(&options, pawl_out, diag);
}

static void probe_answered(struct pawl_answer *answer, void *user)
{
    const enum pawl_error error = pawl_answer_error(answer);
    (void)user;
    if (error != PAWL_E_NO_LEADER && error != PAWL_E_TIMEOUT)
        return;
    fputs("waiting for the cluster: ", stderr);
    text_print(stderr, bytes_string(pawl_answer_detail(answer)));
    fputc('\n', stderr);
}

/* Requests are retried for 30 seconds. On a terminal, a second request with a short time limit
 * reports the reason for the silence. */
static void probe_start(const struct session *session)
{
    enum { PROBE_MS = 2000 };
    if (session->timeout_ms != 0 || wants_json(session->arguments) || log_is_json() ||
        !isatty(STDERR_FILENO))
        return;
    const enum pawl_error ignored =
        pawl_whoami_async(session->pawl, PROBE_MS, probe_answered, NULL, NULL);
    (void)ignored;
}

static struct {
    FILE *stream;
    char *text;
    size_t size;
} held;

FILE *warning_stream(const struct arguments *arguments)
{
    if (held.stream == NULL && wants_json(arguments))
        held.stream = open_memstream(&held.text, &held.size);
    return held.stream != NULL ? held.stream : stderr;
}

void warnings_flush(enum exit_code code)
{
    if (held.stream == NULL)
        return;

    if (fclose(held.stream) == 0 && code == EXIT_OK)
        fputs(held.text, stderr);
    free(held.text);
    held.stream = NULL;
}

static void namespace_print(const struct session *session)
{
    static bool is_printed; /* a command can open several sessions */
    const struct arguments *arguments = session->arguments;
    const bool is_named =
        arguments->values[OPTION_NAMESPACE] != NULL && !arguments->has_namespace_from_variable;
    if (!arguments->command->is_destructive || is_named || is_printed)
        return;
    is_printed = true;

    FILE *out = warning_stream(arguments);
    fputs("namespace: ", out);
    text_print(out, bytes_string(pawl_namespace(session->pawl)));
    fputs(arguments->has_namespace_from_variable ? " (from PAWL_NAMESPACE)\n" : "\n", out);
}

/* The SDKs in this shell follow PAWL_URL, so the user may expect the same of a command. */
static void other_cluster_warn(const struct session *session)
{
    static bool is_checked; /* a command can open several sessions */
    if (bytes_string(getenv("PAWL_URL")).size == 0 || is_checked || log_is_json())
        return;
    is_checked = true;

    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    struct access access;
    if (session_options(session->arguments, path, &options, NULL) != PAWL_OK ||
        options.connection != NULL || access_find(NULL, &access, NULL) != PAWL_OK ||
        sdk_token_is_accepted(session->pawl, &access, options.nodes))
        return;

    FILE *out = warning_stream(session->arguments);
    fputs("warning: PAWL_URL may name another cluster; this command ignores it, and uses ", out);
    if (bytes_string(getenv("PAWL_CONNECTION")).size > 0)
        fputs("PAWL_CONNECTION", out);
    else if (access.context[0] != '\0')
        fprintf(out, "the context %s", access.context);
    else
        fputs("the local node", out);
    fprintf(out, " (%s)\n", access.socket[0] != '\0' ? access.socket : access.line.nodes);
    fputs("hint: select the cluster with -c or --connection, or unset PAWL_URL\n", out);
}

enum exit_code session_open(struct session *session, const struct arguments *arguments)
{
    *session = (struct session){.arguments = arguments,
                                .schema = arguments->command->answer,
                                .timeout_ms = option_number(arguments, OPTION_TIMEOUT)};
    enum pawl_error error =
        handle_open(arguments, session->timeout_ms, &session->pawl, &session->diag);
    if (error == PAWL_OK) {
        names_follow(session->pawl);
        other_cluster_warn(session);
        namespace_print(session);
        probe_start(session);
        return EXIT_OK;
    }
    (void)session_fail(session, error,
                       "select a context (pawl context ls), pass --connection or set "
                       "PAWL_CONNECTION; pawl dev starts a local cluster");
    return error == PAWL_E_INVALID || error == PAWL_E_NOT_FOUND ? EXIT_USAGE : exit_code_of(error);
}

void session_close(struct session *session)
{
    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    struct buffer members = {0};
    pawl_answer_free(session->answer);
    names_unfollow(session->pawl);
    handle_close(session->pawl, &members);
    if (members.size > 0 && !members.is_failed &&
        session_options(session->arguments, path, &options, NULL) == PAWL_OK)
        context_members_update(options.connection, buffer_bytes(&members));
    buffer_done(&members);
}

/* Without a leader a node that still answers knows more than the last one that did not. */
static struct reason leader_lack_explain(const struct arguments *arguments, struct arena *arena,
                                         struct pawl_diag *diag)
{
    enum { ASK_MS = 1000 };
    struct reason found = NO_REASON;
    struct pawl *pawl = NULL;
    struct pawl_answer *answer = NULL;
    if (handle_open(arguments, ASK_MS, &pawl, NULL) == PAWL_OK &&
        pawl_status(pawl, &answer, NULL) == PAWL_OK) {
        const char *name = pawl_answer_text(answer, "name");
        const char *reason = pawl_answer_text(answer, "waitingFor");
        if (reason != NULL) {
            found = REASON_WITH(
                arena, NODE_WAITING, named_string("node", name),
                named_flag("isNonVoting",
                           value_map_is_true(answer->value, BYTES_LITERAL("voteWithheld"))));
            (void)diag_fail(diag, PAWL_E_NO_LEADER, "node %s waits for %s",
                            name != NULL ? name : "-", reason);
        }
    }
    pawl_answer_free(answer);
    pawl_close(pawl);
    return found;
}

struct reason session_reason(const struct session *session, enum pawl_error error)
{
    const bool is_from_answer =
        session->answer != NULL && pawl_answer_error(session->answer) == error;
    return is_from_answer ? answer_reason(session->answer) : NO_REASON;
}

void session_answer_take(struct session *session, struct pawl_answer *answer)
{
    pawl_answer_free(session->answer);
    session->answer = answer;
}

enum exit_code session_fail(struct session *session, enum pawl_error error, const char *hint)
{
    struct arena arena = {0};
    const struct reason reason =
        error == PAWL_E_NO_LEADER ? leader_lack_explain(session->arguments, &arena, &session->diag)
                                  : session_reason(session, error);
    /* This hint is not the reason's own, because the status lists that reason too. */
    if (hint == NULL && reason_is(reason, REASON_NODE_WAITING))
        hint = "run pawl cluster status, which names the nodes that are down or cannot vote";
    const enum exit_code code =
        error_print_reason(session->arguments, error, reason, session->diag.text, hint);
    arena_done(&arena);
    return code;
}

enum exit_code session_missed_or(struct session *session, const char *advice)
{
    char hint[NAME_BYTES_MAX + 256];
    snprintf(hint, sizeof hint, "%s%ssearched in namespace \"%s\"; -n selects another one",
             advice != NULL ? advice : "", advice != NULL ? "; " : "",
             pawl_namespace(session->pawl));
    return session_fail(session, PAWL_E_NOT_FOUND, hint);
}

enum exit_code session_missed(struct session *session)
{
    return session_missed_or(session, NULL);
}

uint32_t session_cluster_version(const struct session *session)
{
    struct pawl_answer *answer = NULL;
    struct bytes status;
    int64_t version = 0;
    if (pawl_status(session->pawl, &answer, NULL) == PAWL_OK) {
        status.data = pawl_answer_msgpack(answer, &status.size);
        (void)value_integer(value_map_part(status, BYTES_LITERAL("clusterVersion")), &version);
    }
    pawl_answer_free(answer);
    return (uint32_t)version;
}

struct bytes session_value(const struct session *session)
{
    size_t size;
    const void *data = pawl_answer_msgpack(session->answer, &size);
    return bytes_of(data, size);
}

enum exit_code session_answered(struct session *session, enum pawl_error error,
                                void (*print)(struct bytes answer))
{
    if (error != PAWL_OK)
        return session_fail(session, error, NULL);
    if (wants_json(session->arguments)) {
        answer_json_print(session->arguments, session->schema, session_value(session));
        return EXIT_OK;
    }
    struct buffer converted = {0};
    names_convert_values(session->schema, session_value(session), &converted);
    print(buffer_bytes(&converted));
    buffer_done(&converted);
    return EXIT_OK;
}

enum exit_code session_page(struct session *session, enum pawl_error error,
                            void (*print)(struct bytes answer))
{
    enum exit_code code = session_answered(session, error, print);
    const char *next = code == EXIT_OK ? pawl_answer_text(session->answer, "next") : NULL;
    if (next != NULL && !wants_json(session->arguments))
        fprintf(stderr, "more results: add --after %s\n", next);
    return code;
}

enum exit_code session_list(const struct arguments *arguments, ask_list ask,
                            void (*print)(struct bytes answer))
{
    struct session session;
    const char *after = arguments->values[OPTION_AFTER];
    const struct pawl_list list = {.size = sizeof list,
                                   .definition = arguments->values[OPTION_DEFINITION],
                                   .status = arguments->values[OPTION_STATUS],
                                   .limit = option_number(arguments, OPTION_LIMIT),
                                   .after = after,
                                   .after_bytes = after != NULL ? strlen(after) : 0};
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    code = session_page(&session, ask(session.pawl, &list, &session.answer, &session.diag), print);
    session_close(&session);
    return code;
}

/* Who types it, by the system's word. */
const char *asker_name(char text_out[NAME_BYTES_MAX])
{
    char host[64] = "";
    const struct passwd *user = getpwuid(getuid());
    (void)gethostname(host, sizeof host - 1);
    snprintf(text_out, NAME_BYTES_MAX, "%.60s@%.60s", user != NULL ? user->pw_name : "?", host);
    return text_out;
}

/* A request id of our own, so that an unknown outcome can be told how to be tried again. */
void request_draw(char text_out[37])
{
    struct id128 id;
    if (getrandom(&id, sizeof id, 0) != sizeof id)
        text_out[0] = '\0';
    else
        id128_format(id, text_out);
}

void pause_ms(uint32_t ms)
{
    const struct timespec pause = {.tv_sec = ms / 1000, .tv_nsec = (long)(ms % 1000) * 1000000};
    (void)nanosleep(&pause, NULL);
}

bool session_waits(const struct session *session, enum pawl_error error)
{
    enum { TRY_MS = 500 };
    if (!pawl_error_is_retryable(error) || session->timeout_ms != 0)
        return false;
    fprintf(stderr, "waiting: the cluster is unavailable (%s)\n", pawl_error_name(error));
    pause_ms(TRY_MS);
    return true;
}
