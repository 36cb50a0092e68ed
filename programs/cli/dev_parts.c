#include "programs/cli/dev_parts.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/cli/lifecycle/load.h"
#include "programs/cli/process/pawld.h"
#include "proto/text/json.h"
#include "runtime/file.h"
#include "runtime/log.h"

enum { PATH_BYTES = DEV_PATH_BYTES + 96, LINE_BYTES = 2048, RELAY_BYTES = 16 << 10 };

static const char *path_of(const struct dev_parts *parts, const char *name, const char *suffix,
                           char out[PATH_BYTES])
{
    snprintf(out, PATH_BYTES, "%s/%s%s", parts->profile->place->directory, name, suffix);
    return out;
}

static bool is_own(const struct part *part)
{
    return part->spec != NULL && part->spec->own_log != NULL;
}

static void last_line_read(const struct part *part, char line_out[LINE_BYTES])
{
    FILE *log = fopen(part->spec->own_log, "re");
    snprintf(line_out, LINE_BYTES, "nothing");
    while (log != NULL && fgets(line_out, LINE_BYTES, log) != NULL)
        continue;
    if (log != NULL)
        fclose(log);
    *strchrnul(line_out, '\n') = '\0';
}

/* Copies a string member of a line of JSON. Leaves `out` unchanged if there is none. */
static void member_read(const char *line, const char *key, char *out, size_t size)
{
    struct buffer value = {0};
    struct bytes text;
    if (json_read(bytes_string(line), NULL, &value, NULL) == PAWL_OK &&
        value_string(value_member(buffer_bytes(&value), key), &text))
        snprintf(out, size, "%.*s", (int)text.size, (const char *)text.data);
    buffer_done(&value);
}

/* ---- exits ---- */

enum pawl_error dev_node_explain(const struct part *node, const char *trouble,
                                 struct pawl_diag *diag)
{
    char line[LINE_BYTES];
    last_line_read(node, line);
    return diag_fail(diag, PAWL_E_INTERNAL, "node %s %s; its last log line: %s", node->name,
                     trouble, line);
}

/* A node is killed on purpose, to see what happens, but an error has a reason. */
static enum pawl_error node_judge(const struct part *node, struct pawl_diag *diag)
{
    const int code = child_exit_code(&node->child);
    if (code == PAWLD_NOT_INSTALLED)
        return diag_fail(diag, PAWL_E_NOT_FOUND, "%s", pawld_missing);
    return code > 0 ? dev_node_explain(node, "exited", diag) : PAWL_OK;
}

static const char *title_of(const struct part *part)
{
    if (part->spec->role == ROLE_NODE)
        return part->name;
    return part->spec->role == ROLE_GATEWAY ? "the gateway" : "the statistics reader";
}

/* A server that cannot start prints a problem object as its last line. */
static enum pawl_error server_explain(const struct part *server, struct pawl_diag *diag)
{
    char line[LINE_BYTES];
    if (child_exit_code(&server->child) == PAWLD_NOT_INSTALLED)
        return diag_fail(diag, PAWL_E_NOT_FOUND, "%s was not found", server->spec->words.at[0]);

    last_line_read(server, line);
    member_read(line, "detail", line, sizeof line);
    return diag_fail(diag, PAWL_E_IO, "%s did not start: %s", title_of(server), line);
}

static void part_abandon(struct dev_parts *parts, struct part *part)
{
    part->child.due_ms = UINT64_MAX;
    parts->seen[part - parts->machine->parts].is_settled = true;
}

/* For a server that has exited without ever listening. */
static enum pawl_error server_judge(struct dev_parts *parts, struct part *server,
                                    struct pawl_diag *diag)
{
    const bool is_gateway = server->spec->role == ROLE_GATEWAY;
    const enum pawl_error error = server_explain(server, diag);

    /* Two commands that start together can both reserve the usual port. */
    if (is_gateway && error == PAWL_E_IO && parts->profile->is_port_usual) {
        server->child.due_ms = 0;
        return dev_profile_move_gateway(parts->profile, parts->machine->plan, diag);
    }
    if (is_gateway && (error != PAWL_E_NOT_FOUND || parts->profile->listen != NULL))
        return error;

    fprintf(stderr, "warning: %s, so there %s\n", diag->text,
            is_gateway ? "is no HTTP API and no console" : "are no statistics");
    part_abandon(parts, server);
    return PAWL_OK;
}

static enum pawl_error exit_judge(struct dev_parts *parts, struct part *part,
                                  struct pawl_diag *diag)
{
    if (part->spec->role == ROLE_NODE)
        return node_judge(part, diag);
    if (part->spec->role == ROLE_CONNECT) {
        if (child_exit_code(&part->child) == PAWLD_NOT_INSTALLED)
            part_abandon(parts, part);
        return PAWL_OK;
    }

    if (!parts->seen[part - parts->machine->parts].is_settled)
        return server_judge(parts, part, diag);
    if (child_exit_code(&part->child) <= 0)
        return PAWL_OK;
    const enum pawl_error error = server_explain(part, diag);
    if (part->spec->role == ROLE_GATEWAY)
        return error;
    fprintf(stderr, "warning: %s, so there are no statistics\n", diag->text);
    return PAWL_OK;
}

/* ---- starts ---- */

/* nK.pid lets a user kill a node to see what happens. The cluster works without it. */
static void pid_write(const struct dev_parts *parts, const struct part *node)
{
    char path[PATH_BYTES];
    FILE *file = fopen(path_of(parts, node->name, ".pid", path), "we");
    if (file != NULL) {
        fprintf(file, "%ld\n", (long)node->child.pid);
        fclose(file);
    }
}

/* Returns whether the server has printed that it listens. */
static bool line_take(struct dev_parts *parts, const struct part *server)
{
    const bool is_gateway = server->spec->role == ROLE_GATEWAY;
    const int *ends = is_gateway ? parts->profile->gateway_output : parts->profile->stats_output;
    char line[LINE_BYTES] = "";
    if (read(ends[0], line, sizeof line - 1) <= 0)
        return false;

    if (is_gateway && parts->profile->is_published)
        snprintf(parts->url, sizeof parts->url, "http://%.128s", parts->profile->port.address);
    else if (is_gateway)
        member_read(line, "url", parts->url, sizeof parts->url);
    return true;
}

static enum pawl_error part_follow(struct dev_parts *parts, struct part *part,
                                   struct pawl_diag *diag)
{
    const size_t at = (size_t)(part - parts->machine->parts);
    const bool is_node = part->spec->role == ROLE_NODE;
    const bool is_new = part->child.pid != 0 && part->child.pid != parts->seen[at].pid;
    if (is_new && is_node)
        pid_write(parts, part);
    const bool is_quiet =
        parts->profile->chaos_socket[0] != '\0' && WTERMSIG(part->child.status) == SIGKILL;
    if (is_new && !is_quiet && part->restarts > 0 && (is_node || parts->seen[at].is_settled))
        fprintf(stderr, "%s exited and is being restarted\n", title_of(part));
    parts->seen[at].pid = part->child.pid;
    if (part->spec->output_fd > 0 && line_take(parts, part))
        parts->seen[at].is_settled = true;

    /* It could not even be forked, or its log cannot be written. */
    if (part->child.pid == 0 && part->restarts == 0 && part->failure.text[0] != '\0')
        return diag_fail(diag, PAWL_E_IO, "%s", part->failure.text);
    if (part->restarts == parts->seen[at].exit_count)
        return PAWL_OK;
    parts->seen[at].exit_count = part->restarts;
    return exit_judge(parts, part, diag);
}

enum pawl_error dev_parts_open(struct dev_parts *parts, struct machine *machine,
                               struct dev_profile *profile, struct pawl_diag *diag)
{
    char path[PATH_BYTES];
    struct file_version log = {0};
    parts->machine = machine;
    parts->profile = profile;
    (void)file_has_changed(path_of(parts, "parts", ".log", path), &log);
    parts->relayed_bytes = log.size;

    machine->data = profile->place->directory;
    machine->dev_line = &profile->place->line;
    machine->dev_plan_make = dev_plan_make;
    machine->dev = profile;
    machine->is_dev_cluster_down = true;
    TRY(machine_open(machine, diag));

    /* The gateway waits with the others, so that no worker's token is rejected as unknown. */
    for (struct part *part = machine->parts; part < machine->parts + 2 * PARTS_MAX; part++)
        part->has_access = part->spec != NULL && part->spec->role == ROLE_NODE;
    return PAWL_OK;
}

enum pawl_error dev_parts_tick(struct dev_parts *parts, struct pawl_diag *diag)
{
    struct machine *machine = parts->machine;
    bool is_node_down = false, are_servers_settled = true;
    const enum pawl_error error = machine_tick(machine, diag);

    for (size_t i = 0; i < 2 * PARTS_MAX; i++) {
        struct part *part = &machine->parts[i];
        if (!is_own(part))
            continue;
        TRY(part_follow(parts, part, diag));
        is_node_down |= part->spec->role == ROLE_NODE && part->child.pid == 0;
        are_servers_settled &= part->spec->output_fd == 0 || parts->seen[i].is_settled;
    }

    /* Waiting for the cluster would delay the restart of its node. */
    machine->is_dev_cluster_down = parts->stage == DEV_FORMING || is_node_down;
    if (parts->stage == DEV_STARTING && are_servers_settled)
        parts->stage = DEV_SERVING;
    return error;
}

const struct part *dev_parts_find(const struct dev_parts *parts, enum role role)
{
    for (size_t i = 0; i < 2 * PARTS_MAX; i++) {
        const struct part *part = &parts->machine->parts[i];
        if (part->spec != NULL && part->spec->role == role)
            return part;
    }
    return NULL;
}

void dev_parts_kill(struct dev_parts *parts)
{
    char path[PATH_BYTES];
    if (parts->machine == NULL)
        return;

    for (uint32_t i = 0; i < parts->profile->place->node_count; i++)
        (void)unlink(path_of(parts, parts->profile->names[i], ".pid", path));
    machine_kill(parts->machine);
}

/* ---- the log ---- */

/* Returns the level of a record in either format, if that is a warning or an error. */
static const char *problem_read(const char *line, char message_out[LINE_BYTES])
{
    char level[8] = "";
    int start = 0;
    message_out[0] = '\0';
    if (sscanf(line, "time=%*s level=%7s msg=%n", level, &start) == 1 && start > 0) {
        const char *at = line + start;
        bool is_quoted = *at == '"';
        size_t size = 0;
        for (at += is_quoted; *at != '\0' && size + 1 < LINE_BYTES; at++)
            if (is_quoted && *at == '"')
                is_quoted = false;
            else if (is_quoted && *at == '\\' && (at[1] == '"' || at[1] == '\\'))
                message_out[size++] = *++at;
            else
                message_out[size++] = *at;
        message_out[size] = '\0';
    } else {
        member_read(line, "level", level, sizeof level);
        member_read(line, "msg", message_out, LINE_BYTES);
    }

    if (strcmp(level, "warn") == 0)
        return "warn";
    return strcmp(level, "error") == 0 ? "error" : NULL;
}

void dev_parts_relay_log(struct dev_parts *parts)
{
    char path[PATH_BYTES], text[RELAY_BYTES + 1], message[LINE_BYTES];
    uint64_t size = 0;
    const int fd = file_open_regular(path_of(parts, "parts", ".log", path), &size, NULL);
    if (fd < 0)
        return;
    if (size < parts->relayed_bytes) /* the user has emptied it */
        parts->relayed_bytes = 0;
    const ssize_t count = pread(fd, text, RELAY_BYTES, (off_t)parts->relayed_bytes);
    close(fd);
    if (count <= 0)
        return;

    char *line = text;
    for (char *end; (end = memchr(line, '\n', (size_t)(text + count - line))) != NULL;
         line = end + 1) {
        *end = '\0';
        const char *level = problem_read(line, message);
        if (level != NULL)
            log_print(level, "%s", message);
    }
    /* An incomplete line is read again, unless it can never fit. */
    parts->relayed_bytes +=
        line == text && count == RELAY_BYTES ? RELAY_BYTES : (size_t)(line - text);
}
