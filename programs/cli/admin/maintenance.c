/* pawl node maintain and pawl node resume.
 *
 * The machine keeps the state (runtime/disk/maintenance.h). A command only sets it and then
 * watches, so it can be interrupted and repeated at any point.
 *
 * Two operators must not both be told to stop a machine if the cluster can spare only one. There is
 * no lock. Instead, a command succeeds only if it finds a majority of undrained nodes after it has
 * drained its own. Of two commands, at least one then sees the other's node, and backs out. */
#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "client/lib/access.h"
#include "client/lib/receipts.h"
#include "programs/cli/admin/cluster.h"
#include "programs/cli/admin/commands.h"
#include "programs/common/admin/members.h"
#include "programs/common/admin/report.h"
#include "programs/common/resources/document.h"
#include "runtime/clock.h"

enum { POLL_MS = 200, ELECTION_MS = 3000, TIMEOUT_MS_DEFAULT = 30000 };

#define NO_MAJORITY                                                                                \
    "the cluster has no majority without %s, because other nodes are down, behind or drained"

struct watch {
    struct session *session;
    const char *name;
    uint64_t deadline_ms;
    const char *obstacle; /* that was printed last */

    /* The latest observation. */
    struct pawl_answer *answer;
    struct bytes status; /* empty if the node has not answered */
    bool can_spare;
    bool is_only_voter;
    bool is_caught_up;
};

static bool has_option(const struct watch *watch, enum option option)
{
    return watch->session->arguments->values[option] != NULL;
}

static bool has_text(struct bytes map, const char *key, const char *text)
{
    return bytes_equal(value_map_string(map, bytes_string(key)), bytes_string(text));
}

static bool is_drained(const struct watch *watch)
{
    return value_map_is_true(watch->status, BYTES_LITERAL("drained"));
}

/* ---- watching ---- */

static enum pawl_error watch_update(struct watch *watch)
{
    struct session *session = watch->session;
    struct statuses all;
    struct bytes value, member;
    int64_t voters = 0;

    pawl_answer_free(watch->answer);
    watch->answer = NULL;
    watch->status = bytes_of(NULL, 0);
    TRY(pawl_cluster_status(session->pawl, &watch->answer, &session->diag));

    value.data = pawl_answer_msgpack(watch->answer, &value.size);
    statuses_split(value, &all);
    if (!member_find(all.at[0], watch->name, &member))
        return diag_fail(&session->diag, PAWL_E_NOT_FOUND,
                         "the cluster has no member %s; pawl cluster status lists the members",
                         watch->name);

    const int64_t node = member_node_id(member);
    (void)value_integer(value_member(all.at[0], "votersWanted"), &voters);
    watch->status = statuses_find(&all, node);
    watch->can_spare = cluster_can_spare(all.at, all.count, (uint64_t)node);
    watch->is_caught_up = cluster_has_caught_up(all.at, all.count, (uint64_t)node);
    watch->is_only_voter = voters == 1 && has_text(member, "role", "voter");
    return PAWL_OK;
}

/* Watches until `obstacle_of` returns NULL. Meanwhile, the node may restart. */
static enum pawl_error watch_until(struct watch *watch,
                                   const char *(*obstacle_of)(const struct watch *watch))
{
    for (;; pause_ms(POLL_MS)) {
        const enum pawl_error error = watch_update(watch);
        if (error != PAWL_OK && !pawl_error_is_retryable(error))
            return error;

        const char *obstacle = watch->status.size > 0 ? obstacle_of(watch) : "does not answer";
        if (obstacle == NULL)
            return PAWL_OK;
        if (clock_monotonic_ms() >= watch->deadline_ms)
            return diag_fail(&watch->session->diag, PAWL_E_TIMEOUT,
                             "the time limit has passed, and %s %s", watch->name, obstacle);

        if (obstacle != watch->obstacle && !wants_json(watch->session->arguments))
            fprintf(stderr, "waiting: %s %s\n", watch->name, obstacle);
        watch->obstacle = obstacle;
    }
}

static enum pawl_error watch_run(struct session *session,
                                 enum pawl_error (*run)(struct watch *watch))
{
    struct watch watch = {.session = session, .name = session->arguments->words[0]};
    if (session->timeout_ms != 0)
        watch.deadline_ms = clock_monotonic_ms() + session->timeout_ms;
    else
        watch.deadline_ms = has_option(&watch, OPTION_WAIT)
                                ? UINT64_MAX
                                : clock_monotonic_ms() + TIMEOUT_MS_DEFAULT;

    const enum pawl_error error = run(&watch);
    pawl_answer_free(watch.answer);
    return error;
}

/* ---- pawl node resume ---- */

static enum pawl_error resume_ask(struct pawl *pawl, uint64_t node, struct pawl_answer **answer_out,
                                  struct pawl_diag *diag)
{
    return pawl_drain(pawl, node, true, answer_out, diag);
}

static const char *lag_obstacle(const struct watch *watch)
{
    return watch->is_caught_up ? NULL : "has not caught up with a leader";
}

static const char *service_obstacle(const struct watch *watch)
{
    struct bytes part;
    if (maintenance_of(watch->status) != MAINTENANCE_OFF)
        return "is still in maintenance";

    EACH_ELEMENT (part, value_member(watch->status, "parts"))
        if (!has_text(part, "state", "ready") && !has_text(part, "name", REPORT_PART_FILE))
            return "has parts that are not ready; pawl cluster status lists them";
    return lag_obstacle(watch);
}

static enum pawl_error resume(struct watch *watch)
{
    if (!has_option(watch, OPTION_WAIT))
        return ask_node(watch->session, resume_ask);

    TRY(watch_until(watch, lag_obstacle));
    TRY(ask_node(watch->session, resume_ask));
    return watch_until(watch, service_obstacle);
}

static enum pawl_error call_resume(struct session *session)
{
    return watch_run(session, resume);
}

/* Returns whether the connection names a node's socket that does not exist. */
static bool is_socket_missing(const struct arguments *arguments)
{
    char context[ACCESS_PATH_BYTES];
    struct pawl_options options;
    struct stat file;
    if (session_options(arguments, context, &options, NULL) != PAWL_OK)
        return false;

    const char *path = options.connection != NULL ? options.connection : getenv("PAWL_CONNECTION");
    if (path == NULL)
        return false;

    const char *slash = strrchr(path, '/');
    return strcmp(slash != NULL ? slash + 1 : path, "pawl.sock") == 0 && stat(path, &file) != 0 &&
           errno == ENOENT;
}

/* A node that has just restarted has no socket yet. The path may also be wrong, so this wait always
 * has a limit, after which opening the session reports the error. */
static void socket_await(const struct arguments *arguments)
{
    const uint32_t timeout_ms = option_number(arguments, OPTION_TIMEOUT);
    const uint64_t deadline_ms =
        clock_monotonic_ms() + (timeout_ms != 0 ? timeout_ms : TIMEOUT_MS_DEFAULT);

    if (is_socket_missing(arguments) && !wants_json(arguments))
        fputs("waiting: the node's socket does not exist yet\n", stderr);
    while (is_socket_missing(arguments) && clock_monotonic_ms() < deadline_ms)
        pause_ms(POLL_MS);
}

enum exit_code node_resume(const struct arguments *arguments)
{
    if (arguments->values[OPTION_WAIT] != NULL)
        socket_await(arguments);
    return cluster_command_run(arguments, call_resume);
}

/* ---- pawl node maintain ---- */

static bool may_stop(const struct watch *watch)
{
    return watch->can_spare || watch->is_only_voter || has_option(watch, OPTION_YES);
}

/* The first observation is not final. While the leadership moves, no node can be spared, and a busy
 * node can miss one request for its status. */
static enum pawl_error majority_observe(struct watch *watch)
{
    const uint64_t deadline_ms = clock_monotonic_ms() + ELECTION_MS;
    TRY(watch_update(watch));
    while ((!may_stop(watch) || watch->status.size == 0) && clock_monotonic_ms() < deadline_ms) {
        pause_ms(POLL_MS);
        TRY(watch_update(watch));
    }
    return PAWL_OK;
}

static enum pawl_error maintenance_check(const struct watch *watch)
{
    struct pawl_diag *diag = &watch->session->diag;
    if (watch->status.size == 0)
        return diag_fail(diag, PAWL_E_NOT_READY, "%s does not answer; nothing was changed",
                         watch->name);

    if (!may_stop(watch))
        return diag_fail(
            diag, PAWL_E_CONFLICT,
            NO_MAJORITY
            "; nothing was changed; see pawl cluster status, or pass --yes to accept an outage",
            watch->name);
    return PAWL_OK;
}

static const char *maintenance_obstacle(const struct watch *watch)
{
    const enum maintenance state = maintenance_of(watch->status);
    assert(watch->status.size > 0);

    if (!is_drained(watch)) /* the caller reports that */
        return NULL;
    if (state == MAINTENANCE_OFF)
        return "is retiring its connectors";
    if (state == MAINTENANCE_DRAINING && has_option(watch, OPTION_WAIT))
        return "is finishing its running steps";
    if (!may_stop(watch))
        return "is needed for a majority; see pawl cluster status";
    return watch->can_spare && has_text(watch->status, "role", "leader") ? "is still the leader"
                                                                         : NULL;
}

static enum pawl_error maintain(struct watch *watch)
{
    struct session *session = watch->session;
    TRY(majority_observe(watch));
    TRY(maintenance_check(watch));

    const bool was_drained = is_drained(watch);
    TRY(ask_node(session, maintenance_ask));
    TRY(majority_observe(watch));
    if (!may_stop(watch) && !was_drained) {
        TRY(ask_node(session, resume_ask));
        return diag_fail(&session->diag, PAWL_E_CONFLICT,
                         NO_MAJORITY "; its maintenance was cancelled; see pawl cluster status",
                         watch->name);
    }

    TRY(watch_until(watch, maintenance_obstacle));
    if (!is_drained(watch))
        return diag_fail(&session->diag, PAWL_E_CONFLICT,
                         "%s was resumed meanwhile, and takes steps again; do not stop it",
                         watch->name);

    FILE *out = warning_stream(session->arguments);
    if (!watch->can_spare)
        fprintf(out, "warning: the cluster is unavailable while %s is stopped\n", watch->name);
    if (maintenance_of(watch->status) != MAINTENANCE_IDLE)
        fprintf(
            out,
            "warning: %s may still run steps; repeat the command with --wait before you stop it\n",
            watch->name);
    else if (!wants_json(session->arguments))
        printf("%s is idle, and stays in maintenance until pawl node resume\n", watch->name);
    return PAWL_OK;
}

static enum pawl_error call_maintain(struct session *session)
{
    return watch_run(session, maintain);
}

enum exit_code node_maintain(const struct arguments *arguments)
{
    return cluster_command_run(arguments, call_maintain);
}
