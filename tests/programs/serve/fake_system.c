#include <assert.h>
#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "programs/cli/process/pawld.h"
#include "programs/cli/serve/endpoint.h"
#include "runtime/bounded.h"
#include "runtime/clock.h"
#include "tests/programs/serve/fakes.h"

struct fakes fakes;
struct machine machine;

WRAP(int, clock_gettime, clockid_t clock, struct timespec *now)
{
    const uint64_t start_s = clock == CLOCK_REALTIME ? FAKE_START_S : 1000;
    *now = clock_timespec(start_s * 1000 + fakes.elapsed_ms);
    return 0;
}

WRAP(uint32_t, randombytes_random, void)
{
    return ++fakes.name_count;
}

WRAP(void, randombytes_buf, void *bytes, size_t size)
{
    memset(bytes, (int)++fakes.random_count, size);
}

WRAP(uid_t, geteuid, void)
{
    return 0;
}

WRAP(bool, sandbox_confines_signals, void)
{
    return true;
}

WRAP(bool, sandbox_can_renew, void)
{
    return !fakes.cannot_renew;
}

WRAP(const char *, sandbox_problem, void)
{
    return fakes.sandbox_problem;
}

WRAP(__attribute__((format(printf, 2, 3))) void, log_print, const char *level, const char *format,
     ...)
{
    char text[1000];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    RECORD("%s: %s", level, text);
}

WRAP(__attribute__((format(printf, 2, 3))) void, log_plain, const char *level, const char *format,
     ...)
{
    char text[1000];
    va_list arguments;
    (void)level;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    RECORD("%s", text);
}

/* ---- threads ---- */

/* The log's writer can start only once, but this process runs the command several times. */
WRAP(void, log_stop_waiting, void)
{
}

static jmp_buf round_end;
static bool is_in_round;

WRAP(int, thread_start_detached, void *(*run)(void *), void *self)
{
    if (!fakes.holds_threads)
        return __real_thread_start_detached(run, self);

    assert(fakes.thread_count <= THREAD_PROBES);
    fakes.threads[fakes.thread_count].run = run;
    fakes.threads[fakes.thread_count++].self = self;
    return 0;
}

/* A background thread pauses after each round, and holds no lock then. */
WRAP(void, pause_ms, uint32_t ms)
{
    if (is_in_round)
        longjmp(round_end, 1);
    __real_pause_ms(ms);
}

void fake_thread_round(enum fake_thread thread)
{
    is_in_round = true;
    if (setjmp(round_end) == 0)
        (void)fakes.threads[thread].run(fakes.threads[thread].self);
    is_in_round = false;
}

WRAP(bool, bounded_call, const struct bounded *call)
{
    call->run(call->argument);
    return true;
}

/* ---- paths ---- */

WRAP(struct path_facts, path_inspect, const char *path)
{
    size_t at = 0;
    while (at < fakes.paths.count && strcmp(fakes.paths.at[at], path) != 0)
        at++;
    assert(at < FAKE_PATHS_MAX);
    if (at == fakes.paths.count) {
        TEXTS_ADD(&fakes.arena, &fakes.paths, "%s", path);
        fakes.facts[at] = ARENA_NEW(&fakes.arena, struct path_facts);
    }

    struct path_facts *facts = fakes.facts[at];
    const char *mount = fakes.hung_mount;
    if (mount != NULL && (strcmp(path, mount) == 0 || path_is_below(path, mount))) {
        facts->state = PATH_HUNG;
        snprintf(facts->hung_at, sizeof facts->hung_at, "%s", mount);
    } else {
        *facts = path_examine(path, NULL, NULL);
    }
    return *facts;
}

WRAP(struct path_facts, path_inspect_folder, const char *path)
{
    if (__wrap_path_inspect(path).state == PATH_KNOWN)
        (void)mkdir(path, 0700);
    return __wrap_path_inspect(path);
}

WRAP(void, paths_settle, void)
{
}

/* ---- processes ---- */

static void check_answer(const struct launch *launch, struct fake_process *process)
{
    const struct bytes section =
        launch->attachment_count > 0 ? launch->attachments[0] : BYTES_LITERAL("");
    if (fakes.stalled != NULL && strstr(process->launch, fakes.stalled) != NULL) {
        process->output_fd = dup(launch->output_fd);
        if (fakes.failing_mount != NULL)
            fakes.hung_mount = fakes.failing_mount;
        RECORD("a check stalls");
        return;
    }
    process->has_exited = true;

    for (size_t i = 0; i < fakes.objections.count && process->status == 0; i++) {
        char *output = FORMAT("%s", fakes.objections.at[i]);
        const char *word = strsep(&output, " ");
        if (strstr(process->launch, word) != NULL ||
            memmem(section.data, section.size, word, strlen(word)) != NULL) {
            dprintf(launch->output_fd, "first line\nsecond line\n%s\n", output);
            process->status =
                W_EXITCODE(strcmp(output, "absent") == 0 ? PAWLD_NOT_INSTALLED : 2, 0);
        }
    }
}

WRAP(enum pawl_error, child_start, struct child *child, const struct launch *launch,
     struct pawl_diag *diag)
{
    (void)diag;
    assert(fakes.process_count < FAKE_PROCESSES_MAX);
    struct fake_process *process = &fakes.processes[fakes.process_count];
    child->pid = FAKE_PID_FIRST + (pid_t)fakes.process_count++;
    child->started_ms = clock_monotonic_ms();
    child->kill_ms = 0;

    process->launch = FORMAT("in %s%s%s:", launch->directory != NULL ? launch->directory : ".",
                             launch->sandbox != NULL ? ", confined" : "",
                             launch->input_fd > 0 ? ", with input" : "");
    for (char *const *word = launch->environment; *word != NULL; word++)
        process->launch = FORMAT("%s %s", process->launch, *word);
    for (char *const *word = launch->words; *word != NULL; word++)
        process->launch = FORMAT("%s %s", process->launch, *word);

    process->name = FORMAT("%s", launch->log_name != NULL ? launch->log_name : "check");
    if (launch->log_name == NULL)
        check_answer(launch, process);
    else
        RECORD("start %s", process->name);
    return PAWL_OK;
}

WRAP(int, kill, pid_t pid, int number)
{
    assert(pid >= FAKE_PID_FIRST);
    struct fake_process *process = &fakes.processes[pid - FAKE_PID_FIRST];
    RECORD("%s %s",
           number == SIGKILL   ? "kill"
           : number == SIGTERM ? "stop"
                               : "retire",
           process->name);
    if (number == SIGKILL) {
        process->has_exited = true;
        process->status = SIGKILL;
        if (process->output_fd != 0)
            close(process->output_fd);
        process->output_fd = 0;
    }
    return 0;
}

WRAP(pid_t, waitpid, pid_t pid, int *status, int options)
{
    (void)options;
    assert(pid >= FAKE_PID_FIRST);
    if (!fakes.processes[pid - FAKE_PID_FIRST].has_exited)
        return 0;

    *status = fakes.processes[pid - FAKE_PID_FIRST].status;
    return pid;
}

WRAP(int, sigtimedwait, const sigset_t *awaited, siginfo_t *info, const struct timespec *timeout)
{
    const char letter = *fakes.signals++;
    (void)info, (void)timeout;
    assert(letter != '\0');
    RECORD("signal %c", letter);

    const int number = letter == 'H' ? SIGHUP : letter == 'I' ? SIGINT : SIGTERM;
    return letter != '.' && sigismember(awaited, number) ? number : -1;
}

/* ---- the network ---- */

WRAP(enum pawl_error, tcp_reserve, const char *address, struct tcp_listener *port,
     struct pawl_diag *diag)
{
    (void)diag;
    port->fd = -1;
    snprintf(port->address, sizeof port->address, "127.0.0.1:%u", 9000 + fakes.port_count++);
    return strncmp(address, "127.", 4) == 0 ? PAWL_OK : PAWL_E_IO;
}

/* The caller waits for the end of the stream, so the two threads never use `fakes` together. */
static void *part_answer(void *self)
{
    const int fd = *(int *)self;
    struct buffer request = {0};
    char path[100] = "", host[100] = "";
    (void)socket_read(fd, "\r\n\r\n", 1000, &request);
    buffer_append(&request, "", 1);
    (void)sscanf((char *)request.data, "GET %99s HTTP/1.0 Host: %99s", path, host);
    buffer_done(&request);

    const char *prefix = "", *answer = strcmp(path, "/metrics") == 0
                                           ? "200 # HELP calls Calls\n# TYPE calls gauge\ncalls 1"
                                           : "200 ok";
    for (size_t i = 0; i < machine.status.count; i++)
        if (strcmp(machine.status.parts[i].address, host) == 0)
            prefix = FORMAT("%s %s ", machine.status.parts[i].name, path);
    for (size_t i = 0; i < fakes.answers.count; i++)
        if (strncmp(fakes.answers.at[i], prefix, strlen(prefix)) == 0)
            answer = fakes.answers.at[i] + strlen(prefix);

    if (strcmp(answer, "silence") != 0)
        dprintf(fd, "HTTP/1.1 %.3s Status\r\n\r\n%s\n", answer, answer + 4);
    close(fd);
    return NULL;
}

/* Connects to a thread, and never to the address. */
WRAP(int, tcp_connect, struct addrinfo *addresses, uint32_t timeout_ms, int *fd_out)
{
    static int ends[2];
    pthread_t thread;
    (void)timeout_ms;
    freeaddrinfo(addresses);
    if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0 ||
        pthread_create(&thread, NULL, part_answer, &ends[1]) != 0)
        abort();

    *fd_out = ends[0];
    return pthread_detach(thread);
}

static const struct tcp_listener *endpoint;

WRAP(enum pawl_error, tcp_listen, const char *address, struct tcp_listener *listener,
     struct pawl_diag *diag)
{
    endpoint = listener;
    return __real_tcp_listen(address, listener, diag);
}

WRAP(enum pawl_error, endpoint_open, struct status *status, const char *address,
     struct pawl_diag *diag)
{
    (void)status, (void)diag;
    RECORD("listen on %s", address);
    return PAWL_OK;
}

void endpoint_request(const char *line)
{
    struct addrinfo *addresses;
    struct buffer response = {0};
    int fd;
    if ((endpoint == NULL &&
         __real_endpoint_open(&machine.status, "127.0.0.1:0", NULL) != PAWL_OK) ||
        endpoint == NULL || tcp_lookup(endpoint->address, &addresses) != 0 ||
        __real_tcp_connect(addresses, 0, &fd) != 0)
        abort();

    dprintf(fd, "%s HTTP/1.1\r\n\r\n", line);
    (void)socket_read(fd, NULL, 1000, &response);
    close(fd);

    char *rest = arena_string(&fakes.arena, buffer_bytes(&response));
    const char *body = strstr(rest, "\r\n\r\n");
    if (strncmp(line, "GET", 3) == 0) { /* the headers are shown for the other methods */
        assert(body != NULL && strstr(rest, FORMAT("Length: %zu\r", strlen(body + 4))) != NULL);
        rest = FORMAT("%.3s %s", rest + strlen("HTTP/1.1 "), body + 4);
    }
    for (const char *text; (text = strsep(&rest, "\r\n")) != NULL;)
        if (text[0] != '\0' && strncmp(text, "# HELP", 6) != 0)
            RECORD("%s", text);
    buffer_done(&response);
}
