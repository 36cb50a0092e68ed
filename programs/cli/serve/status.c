#include "programs/cli/serve/status.h"

#include <poll.h>
#include <stdio.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "programs/cli/process/systemd.h"
#include "programs/cli/process/thread.h"
#include "programs/common/admin/report.h"
#include "programs/common/shell/session.h"
#include "runtime/clock.h"
#include "runtime/log.h"
#include "runtime/parts.h"
#include "runtime/tcp.h"

enum {
    TIMEOUT_MS = 3000,
    ROUND_MS = 200,
    ROUNDS_WHILE_READY = 5,
    STARTING_MS = 5000,
    HUNG_MS = 60000,
    HUNG_PROBES = 5,
    REPLY_BYTES_MAX = 32 << 20
};

const char *part_state_name(enum part_state state)
{
    static const char *const names[] = {"starting", "ready", "unready", "failed", "stopping"};
    return names[state];
}

/* Time alone is not enough, because the whole machine may have been suspended. */
bool part_is_hung(const struct part_status *part)
{
    return part->alive_ms != 0 && part->silent_probes >= HUNG_PROBES &&
           clock_monotonic_ms() - part->alive_ms > HUNG_MS;
}

bool socket_read(int fd, const char *end, uint32_t timeout_ms, struct buffer *out)
{
    const uint64_t deadline_ms = clock_monotonic_ms() + timeout_ms;
    char chunk[4096];
    for (uint64_t now_ms; (now_ms = clock_monotonic_ms()) < deadline_ms;) {
        if (poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, (int)(deadline_ms - now_ms)) <= 0)
            continue;
        const ssize_t count = read(fd, chunk, sizeof chunk);
        if (count <= 0)
            return count == 0 && out->size > 0;
        buffer_append(out, chunk, (size_t)count);
        if (out->is_failed ||
            (end != NULL && memmem(out->data, out->size, end, strlen(end)) != NULL))
            return !out->is_failed;
    }
    return false;
}

bool part_get(const struct part_status *part, const char *path, struct buffer *body)
{
    struct buffer reply = {.limit = REPLY_BYTES_MAX};
    struct addrinfo *addresses;
    const uint8_t *gap = NULL;
    int fd = -1;
    if (part->pid == 0 || tcp_lookup(part->address, &addresses) != 0 ||
        tcp_connect(addresses, TIMEOUT_MS, &fd) != 0)
        return false;
    if (dprintf(fd, "GET %s HTTP/1.0\r\nHost: %s\r\n\r\n", path, part->address) > 0 &&
        socket_read(fd, NULL, TIMEOUT_MS, &reply))
        gap = memmem(reply.data, reply.size, "\r\n\r\n", 4);
    close(fd);
    if (gap != NULL)
        buffer_append(body, gap + 4, reply.size - (size_t)(gap + 4 - reply.data));
    const bool is_ok = gap != NULL && reply.size > 12 && memcmp(reply.data + 8, " 200", 4) == 0;
    buffer_done(&reply);
    return is_ok;
}

static bool is_probed(const struct part_status *part)
{
    return part->pid != 0 && part->address[0] != '\0' && part->state != PART_STOPPING;
}

/* Call this with the mutex held. */
static struct part_status *process_find(struct status *status, pid_t pid)
{
    for (size_t i = 0; i < status->count; i++)
        if (status->parts[i].pid == pid && is_probed(&status->parts[i]))
            return &status->parts[i];
    return NULL;
}

static void part_probe(const struct status *status, struct part_status *part)
{
    struct buffer body = {0};
    const enum part_state before = part->state;
    const bool is_node = strcmp(part->name, "node") == 0;
    /* In maintenance the drain is no failure of the node, for which a reload would wait. */
    const char *node_path = status->maintenance == MAINTENANCE_OFF
                                ? "/readyz?include=caught_up"
                                : "/readyz?include=caught_up&exclude=drain";
    const bool is_ready = part_get(part, is_node ? node_path : "/readyz", &body);
    const bool has_answered = body.size > 0;
    const struct bytes text =
        utf8_cut(has_answered ? bytes_of(body.data, body.size - 1) : BYTES_LITERAL("no answer"),
                 sizeof part->problem - 1);
    snprintf(part->problem, sizeof part->problem, "%.*s",
             is_ready || !utf8_is_valid(text) ? 0 : (int)text.size, (const char *)text.data);
    for (char *at = part->problem; (at = strchr(at, '\n')) != NULL;)
        *at = ' ';
    part->silent_probes++;
    if (is_ready || (has_answered && part_get(part, "/livez", &body))) {
        part->alive_ms = clock_monotonic_ms();
        part->silent_probes = 0;
        /* The supervisor may be blocked by a part's hung mount, which must not cost the node. */
        if (is_node)
            systemd_report("WATCHDOG=1");
    }
    buffer_done(&body);
    if (status->is_stopping) /* the supervisor may have stopped the part during this probe */
        return;
    if (is_ready || before != PART_STARTING ||
        clock_monotonic_ms() > part->started_ms + STARTING_MS)
        part->state = is_ready ? PART_READY : PART_UNREADY;
    if (part->state == PART_UNREADY && before != PART_UNREADY)
        log_print("warn", "%s is not ready: %s", part->name, part->problem);
    else if (part->state != before && !(status->is_quiet && before == PART_STARTING))
        log_print("info", "%s is ready", part->name);
}

static void *probes_run(void *self)
{
    struct status *status = self;
    struct part_status parts[STATUSES_MAX];
    for (uint64_t round = 0; !status->is_stopping; round++, pause_ms(ROUND_MS)) {
        const size_t count = status_copy(status, parts);
        for (struct part_status *part = parts; part < parts + count; part++) {
            if (!is_probed(part) ||
                (part->state != PART_STARTING && round % ROUNDS_WHILE_READY != 0))
                continue;
            part_probe(status, part);
            pthread_mutex_lock(&status->mutex);
            struct part_status *current = process_find(status, part->pid);
            if (current != NULL && current->state != part->state)
                (void)eventfd_write(status->change_fd, 1);
            if (current != NULL)
                *current = *part;
            pthread_mutex_unlock(&status->mutex);
        }
    }
    return NULL;
}

enum pawl_error status_open(struct status *status, struct pawl_diag *diag)
{
    status->health_fd = parts_open();
    status->change_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (status->health_fd < 0 || status->change_fd < 0 ||
        pthread_mutex_init(&status->mutex, NULL) != 0 ||
        thread_start_detached(probes_run, status) != 0)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create a thread or a file in memory");
    return PAWL_OK;
}

void status_update(struct status *status, struct part_status *parts, size_t count)
{
    struct part_health health[STATUSES_MAX + 2];
    size_t published = 0;
    pthread_mutex_lock(&status->mutex);
    for (struct part_status *part = parts; part < parts + count; part++) {
        const struct part_status *known = is_probed(part) ? process_find(status, part->pid) : NULL;
        if (known != NULL)
            *part = *known;
        if (strcmp(part->name, "node") != 0)
            health[published++] =
                (struct part_health){.name = part->name,
                                     .restart_count = part->restarts,
                                     .state = part->state == PART_READY    ? HEALTH_READY
                                              : part->state == PART_FAILED ? HEALTH_DOWN
                                                                           : HEALTH_NOT_READY};
    }
    if (status->is_file_outdated) /* a problem of the cluster, but no reason to fail /readyz */
        health[published++] = (struct part_health){REPORT_PART_FILE, HEALTH_NOT_READY, 0};
    if (status->maintenance != MAINTENANCE_OFF)
        health[published++] = (struct part_health){
            REPORT_PART_MAINTENANCE,
            status->maintenance == MAINTENANCE_IDLE ? HEALTH_READY : HEALTH_NOT_READY, 0};
    memcpy(status->parts, parts, count * sizeof *parts);
    status->count = count;
    parts_publish(status->health_fd, health, published);
    pthread_mutex_unlock(&status->mutex);
}

size_t status_copy(struct status *status, struct part_status out[STATUSES_MAX])
{
    pthread_mutex_lock(&status->mutex);
    const size_t count = status->count;
    memcpy(out, status->parts, count * sizeof *out);
    pthread_mutex_unlock(&status->mutex);
    return count;
}
