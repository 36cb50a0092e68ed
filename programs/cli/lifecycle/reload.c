#include "programs/cli/lifecycle/reload.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "programs/cli/lifecycle/load.h"
#include "runtime/clock.h"
#include "runtime/log.h"

#define SOCKET_NAME "reload.sock"

enum { PATIENCE_MS = 120000, SOCKET_NAME_BYTES = 64 };
enum result { RESULT_PENDING, RESULT_DONE = 'D', RESULT_REJECTED = 'R', RESULT_INCOMPLETE = 'I' };

/* Returns the socket's directory, or -1. The name goes through that descriptor, because the whole
 * path may be too long for an address. */
static int socket_locate(const char *data, char name_out[SOCKET_NAME_BYTES])
{
    char parts[PATH_MAX];
    snprintf(parts, sizeof parts, "%s/parts", data);
    const int directory = open(parts, O_PATH | O_DIRECTORY | O_CLOEXEC);
    snprintf(name_out, SOCKET_NAME_BYTES, "/proc/self/fd/%d/" SOCKET_NAME, directory);
    return directory;
}

/* ---- the result ---- */

static const char *problem_of(struct machine *machine, const struct part *part, struct arena *arena)
{
    struct part_status statuses[STATUSES_MAX];
    const size_t count = status_copy(&machine->status, statuses);
    for (size_t i = 0; i < count; i++)
        if (strcmp(statuses[i].name, part->name) == 0 && statuses[i].problem[0] != '\0')
            return texts_format(arena, "%s", statuses[i].problem);
    return "see the log";
}

/* `why` is what has failed, or what the result waits for. */
static enum result result_find(struct machine *machine, uint64_t started_ms, struct arena *arena,
                               const char **why_out)
{
    *why_out = machine_expects_node_restart(machine) ? NODE_RESTART_DEFERRED : NULL;
    for (const struct part *part = machine->parts; part < machine->parts + 2 * (size_t)PARTS_MAX;
         part++) {
        if (part->spec == NULL && part->child.pid != 0)
            *why_out = texts_format(arena, "%s has not stopped", part->name);
        if (part->spec == NULL || !part->is_changing)
            continue;

        if (part->failed_ms > started_ms && part->child.pid == 0) {
            *why_out = texts_format(arena, "%s failed: %s", part->name, part->failure.text);
            return RESULT_INCOMPLETE;
        }
        *why_out = texts_format(arena, "%s is not ready with its new settings: %s", part->name,
                                problem_of(machine, part, arena));
    }
    if (machine->turn.state == TURN_BLOCKED)
        *why_out = texts_format(arena,
                                "no part was restarted, because the change has failed on %s; "
                                "correct it there first",
                                machine->turn.blocker);
    if (!machine->are_rules_stored)
        *why_out = texts_format(arena, "its rules are not stored yet: %s", machine->obstacle.text);
    if (*why_out != NULL)
        return RESULT_PENDING;

    if (machine->rejection.text[0] != '\0')
        *why_out = texts_format(arena, "the cluster rejected a rule: %s", machine->rejection.text);
    else if (machine->status.is_file_outdated)
        *why_out = "it is not the revision that is in force, so its rules do not apply; give every "
                   "machine the same file, and reload";
    return *why_out != NULL ? RESULT_INCOMPLETE : RESULT_DONE;
}

/* ---- the supervisor ---- */

enum pawl_error reloads_open(struct reloads *reloads, const char *data, struct pawl_diag *diag)
{
    char name[SOCKET_NAME_BYTES];
    reloads->directory = socket_locate(data, name);
    (void)unlink(name);
    reloads->listener = unix_listen(name);
    if (reloads->listener < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot create %s/parts/" SOCKET_NAME ": %s", data,
                         strerror(errno));
    reloads->is_open = true;
    return PAWL_OK;
}

static void client_answer(int client, enum result result, const char *message)
{
    dprintf(client, "%c%s", (char)result, message);
    close(client);
}

static void clients_answer(struct reloads *reloads, enum result result, const char *message)
{
    while (reloads->client_count > 0)
        client_answer(reloads->clients[--reloads->client_count], result, message);
}

static void request_take(struct reloads *reloads, struct machine *machine)
{
    struct pawl_diag diag = {0};
    const int client = reloads->client_count < RELOAD_CLIENTS_MAX
                           ? accept4(reloads->listener, NULL, NULL, SOCK_CLOEXEC)
                           : -1;
    if (client < 0)
        return;

    machine_reload(machine, &diag);
    if (machine->status.is_reload_rejected) {
        client_answer(client, RESULT_REJECTED, diag.text);
        return;
    }
    reloads->clients[reloads->client_count++] = client;
    reloads->started_ms = clock_monotonic_ms();
    reloads->deadline_ms = reloads->started_ms + PATIENCE_MS;
}

void reloads_tick(struct reloads *reloads, struct machine *machine)
{
    struct arena arena = {0};
    const char *why;
    if (machine->turn.state == TURN_WANTED)
        reloads->deadline_ms = clock_monotonic_ms() + PATIENCE_MS;

    /* Only an inspection shows which parts a new plan or key changes. */
    if (reloads->client_count > 0 && machine->inspection_ms != 0) {
        const enum result result = result_find(machine, reloads->started_ms, &arena, &why);
        if (result == RESULT_DONE)
            clients_answer(reloads, result,
                           machine->node_restart == RESTART_DEFERRED ? NODE_RESTART_DEFERRED : "");
        else if (result != RESULT_PENDING || clock_monotonic_ms() >= reloads->deadline_ms)
            clients_answer(reloads, RESULT_INCOMPLETE,
                           texts_format(&arena, "%s was loaded, but %s", machine->file, why));
    }
    arena_done(&arena);
    request_take(reloads, machine);
}

void reloads_close(struct reloads *reloads)
{
    if (!reloads->is_open)
        return;
    clients_answer(reloads, RESULT_INCOMPLETE, "pawl serve stopped during the reload");
    (void)unlinkat(reloads->directory, SOCKET_NAME, 0);
    close(reloads->listener);
    close(reloads->directory);
    reloads->is_open = false;
}

/* ---- the command ---- */

static bool has_node(const char *data)
{
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/pawl.sock", data);
    const int fd = unix_connect(path);
    return fd >= 0 && close(fd) == 0;
}

enum pawl_error reload_request(const char *data, struct pawl_diag *diag)
{
    char name[SOCKET_NAME_BYTES], answer[sizeof diag->text] = "";
    const int directory = socket_locate(data, name);
    const int fd = directory >= 0 ? unix_connect(name) : -1;
    const int failure = errno;
    if (directory >= 0)
        close(directory);
    if (fd < 0 && directory >= 0 && failure != EACCES && has_node(data))
        return diag_fail(diag, PAWL_E_IO,
                         "the pawl serve in %s is stopping, or still runs a release without "
                         "--reload; nothing was reloaded; restart it to load the installed release "
                         "and the file",
                         data);
    if (fd < 0)
        return diag_fail(diag, PAWL_E_IO,
                         "cannot reach a pawl serve in %s: %s; nothing was reloaded; pass its "
                         "directory with --data, and run as its user",
                         data, strerror(failure));

    const ssize_t size = recv(fd, answer, sizeof answer - 1, MSG_WAITALL);
    close(fd);
    if (size <= 0)
        return diag_fail(diag, PAWL_E_IO, "pawl serve stopped during the reload");
    if (answer[0] == RESULT_DONE && answer[1] != '\0')
        log_plain("warn", "warning: %s", answer + 1);
    if (answer[0] == RESULT_DONE)
        return PAWL_OK;
    return diag_fail(diag, answer[0] == RESULT_REJECTED ? PAWL_E_INVALID : PAWL_E_IO, "%s",
                     answer + 1);
}
