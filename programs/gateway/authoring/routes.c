/* Serves the authoring routes: verifies the credential, queues the request, and relays the result
 * of its child process. Input and output are files in memory, so the loop only waits for the exit.
 */
#include "programs/gateway/authoring/routes.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "programs/gateway/authoring/child.h"
#include "programs/gateway/base/loop.h"
#include "programs/gateway/http/bounds.h"
#include "programs/gateway/openapi/operation.h"
#include "proto/base/limits.h"

#include "programs/gateway/authoring/handlers.def"
#include "proto/reasons/reasons.h"

enum { CHILDREN_MAX = 4 };

/* A child outlives its request if the client hangs up; it keeps the slot until it is reaped. */
struct child {
    pid_t pid; /* 0: the slot is free */
    int output_fd;
    struct watch exit;
    struct loop *loop;
    struct request *request; /* NULL after a hang-up */
};

struct submission {
    struct share_claim claim;
    const char *operation_id;
    struct bytes body;
    authoring_continuation continuation;
};

static struct child children[CHILDREN_MAX];
static struct request *waiting[AUTHORING_REQUESTS_MAX];
static size_t waiting_count;

static void waiting_remove(size_t index)
{
    for (waiting_count--; index < waiting_count; index++)
        waiting[index] = waiting[index + 1];
}

static void close_if_open(int fd)
{
    if (fd >= 0)
        close(fd);
}

static int wait_status(pid_t pid)
{
    int status = 0;
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
        continue;
    return status;
}

/* Returns 0 or an errno value. */
static int spawn(const char *operation_id, int input_fd, int output_fd, pid_t *pid_out)
{
    char program[] = "pawl-gateway", flag[] = AUTHORING_CHILD_FLAG, id[64];
    snprintf(id, sizeof id, "%s", operation_id);
    char *const arguments[] = {program, flag, id, NULL};
    char *const environment[] = {NULL};
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    sigset_t none, all;
    sigemptyset(&none);
    sigfillset(&all);
    posix_spawn_file_actions_init(&actions);
    posix_spawnattr_init(&attributes);
    /* With its own process group, the child survives the Ctrl-C that drains the gateway. */
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF |
                                              POSIX_SPAWN_SETPGROUP);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setsigdefault(&attributes, &all);
    int error = posix_spawn_file_actions_adddup2(&actions, input_fd, STDIN_FILENO);
    if (error == 0)
        error = posix_spawn_file_actions_adddup2(&actions, output_fd, STDOUT_FILENO);
    if (error == 0)
        error = posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
    if (error == 0)
        error = posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
    if (error == 0)
        error =
            posix_spawn(pid_out, "/proc/self/exe", &actions, &attributes, arguments, environment);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    return error;
}

static void finish(struct request *request, const struct problem *problem, struct bytes result)
{
    struct submission *submission = request->state;
    share_release(&submission->claim);
    request_on_end(request, NULL);
    submission->continuation(request, problem, result);
}

__attribute__((format(printf, 3, 4))) static void
fail(struct request *request, enum pawl_error error, const char *format, ...)
{
    char detail[2 * sizeof request->diag.text];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(detail, sizeof detail, format, arguments);
    va_end(arguments);
    finish(request, &(struct problem){.error = error, .detail = detail}, bytes_of(NULL, 0));
}

static void failure_relay(struct request *request, enum pawl_error error, struct bytes payload)
{
    const size_t size = strnlen((const char *)payload.data, payload.size);
    struct problem problem = {
        .error = error, .detail = arena_string(&request->arena, bytes_of(payload.data, size))};
    if (size < payload.size)
        problem.reason = reason_unpack(bytes_of(payload.data + size + 1, payload.size - size - 1));
    finish(request, &problem, bytes_of(NULL, 0));
}

static void output_relay(struct request *request, int output_fd)
{
    struct stat file;
    const size_t size = fstat(output_fd, &file) == 0 ? (size_t)file.st_size : 0;
    uint8_t *output = size > 0 ? arena_alloc(&request->arena, size) : NULL;
    if (output == NULL || pread(output_fd, output, size, 0) != (ssize_t)size) {
        fail(request, PAWL_E_NO_MEMORY, "cannot read the authoring process's result");
        return;
    }
    const struct bytes payload = bytes_of(output + 1, size - 1);
    const struct value_limits limits = {(size_t)CHILD_RESPONSE_MIB_MAX << 20, VALUE_STACK_MAX,
                                        UINT32_MAX};
    const enum pawl_error error = (enum pawl_error)output[0];
    if (error != PAWL_OK) {
        failure_relay(request, error, payload);
    } else if (value_check(payload, &limits, &request->diag) != PAWL_OK) {
        fail(request, PAWL_E_LIMIT, "cannot return the result: %s", request->diag.text);
    } else {
        finish(request, NULL, payload);
    }
}

static void result_relay(struct request *request, int status, int output_fd)
{
    const int signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
    if (signal == SIGXCPU) {
        fail(request, PAWL_E_LIMIT,
             "the request needs more than %d seconds of CPU time; use the command line, "
             "which has no such limit",
             CHILD_CPU_S_MAX);
    } else if (signal == SIGALRM) {
        fail(request, PAWL_E_BUSY, "the request did not finish within %d seconds",
             CHILD_WALL_S_MAX);
    } else if (status != 0) {
        fail(request, PAWL_E_INTERNAL, "the authoring process ended with %s %d",
             signal != 0 ? "signal" : "exit code", signal != 0 ? signal : WEXITSTATUS(status));
    } else {
        output_relay(request, output_fd);
    }
}

static void waiting_start(void);

static void child_exited(struct watch *watch, uint32_t events)
{
    struct child *slot = watch->user;
    (void)events;
    loop_unwatch(slot->loop, watch);
    const struct child child = *slot;
    *slot = (struct child){.pid = 0};
    const int status = wait_status(child.pid);
    if (child.request != NULL)
        result_relay(child.request, status, child.output_fd);
    close(child.exit.fd);
    close(child.output_fd);
    waiting_start();
}

/* Returns 0 or an errno value. */
static int child_start(struct child *child, struct request *request)
{
    const struct submission *submission = request->state;
    const struct bytes body = submission->body;
    const int input_fd = memfd_create("request", MFD_CLOEXEC);
    *child = (struct child){.output_fd = memfd_create("response", MFD_CLOEXEC),
                            .exit = {.fd = -1, .ready = child_exited, .user = child},
                            .loop = request->loop,
                            .request = request};
    int error = input_fd < 0 || child->output_fd < 0 ? EMFILE : 0;
    if (error == 0 && write(input_fd, body.data, body.size) != (ssize_t)body.size)
        error = ENOMEM;
    if (error == 0)
        error = spawn(submission->operation_id, input_fd, child->output_fd, &child->pid);
    close_if_open(input_fd);
    if (error == 0) {
        child->exit.fd = (int)syscall(SYS_pidfd_open, child->pid, 0);
        if (child->exit.fd >= 0 && loop_watch(child->loop, &child->exit, EPOLLIN) == PAWL_OK)
            return 0;
        error = child->exit.fd < 0 ? errno : ENOMEM;
        kill(child->pid, SIGKILL);
        (void)wait_status(child->pid);
    }
    close_if_open(child->exit.fd);
    close_if_open(child->output_fd);
    *child = (struct child){.pid = 0};
    return error;
}

/* Returns the oldest request of the credential that has the fewest. */
static size_t waiting_next(void)
{
    size_t next = 0;
    for (size_t i = 1; i < waiting_count; i++)
        if (waiting[i]->holder->held[RESOURCE_AUTHORING] <
            waiting[next]->holder->held[RESOURCE_AUTHORING])
            next = i;
    return next;
}

static void waiting_start(void)
{
    for (size_t i = 0; i < CHILDREN_MAX; i++) {
        while (children[i].pid == 0 && waiting_count > 0) {
            const size_t next = waiting_next();
            struct request *request = waiting[next];
            waiting_remove(next);
            const int error = child_start(&children[i], request);
            if (error != 0)
                fail(request, PAWL_E_BUSY, "cannot start the authoring process: %s",
                     strerror(error));
        }
    }
}

static void request_ended(struct request *request)
{
    struct submission *submission = request->state;
    share_release(&submission->claim);
    for (size_t i = 0; i < waiting_count; i++)
        if (waiting[i] == request)
            waiting_remove(i);
    for (size_t i = 0; i < CHILDREN_MAX; i++) {
        if (children[i].request == request) {
            children[i].request = NULL;
            kill(children[i].pid, SIGKILL);
        }
    }
}

void authoring_submit(struct request *request, const char *operation_id, struct bytes body,
                      authoring_continuation continuation)
{
    struct submission *submission = request->state = request_alloc(request, sizeof *submission);
    if (submission == NULL) {
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
        return;
    }

    *submission = (struct submission){
        .operation_id = operation_id, .body = body, .continuation = continuation};
    if (!share_take(&submission->claim, request->holder, RESOURCE_AUTHORING, 1)) {
        fail(request, PAWL_E_BUSY,
             "too many authoring requests of this credential are already waiting; retry "
             "later");
        return;
    }
    request_on_end(request, request_ended);
    waiting[waiting_count++] = request;
    waiting_start();
}

static void reply(struct request *request, const struct problem *problem, struct bytes result)
{
    if (problem != NULL)
        request_fail_with(request, problem);
    else
        request_reply(request, 200, result);
}

static void authenticated(struct request *request, struct pawl_answer *answer)
{
    if (!request_relay_error(request, answer))
        authoring_submit(request, request->operation->id, request->body, reply);
}

void route_authoring(struct request *request)
{
    REQUEST_CALL(request, authenticated, pawl_whoami);
}
