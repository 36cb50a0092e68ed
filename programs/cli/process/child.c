#include "programs/cli/process/child.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "programs/cli/process/broker.h"
#include "programs/cli/process/descendants.h"
#include "programs/cli/process/filter.h"
#include "programs/cli/process/fork.h"
#include "programs/cli/process/pawld.h"
#include "programs/cli/process/thread.h"
#include "programs/common/shell/session.h"
#include "programs/common/shell/sibling.h"
#include "runtime/clock.h"
#include "runtime/log.h"

enum {
    DELAY_MS_MIN = 1000,
    DELAY_MS_MAX = 16000,
    RELAY_BYTES = 64 << 10,
    BATCH_MS = 2,
    FLUSH_MS = 2000,
    SETUP_S = 15,
    UNKILLABLE_MS = 10000 /* a process can be stuck in a request to a hung mount */
};

/* ---- the log ---- */

struct relay {
    int fd;
    char name[PART_NAME_BYTES], text[RELAY_BYTES + 1];
};

static atomic_uint relay_count;

static void *relay_run(void *self)
{
    struct relay *relay = self;
    struct log log = {.part = relay->name};
    size_t size = 0;
    for (ssize_t count = 1; count > 0;) {
        assert(size < RELAY_BYTES);
        count = read(relay->fd, relay->text + size, RELAY_BYTES - size);
        size += count > 0 ? (size_t)count : 0;
        if (size > 0 &&
            (count <= 0 || (size == RELAY_BYTES && memchr(relay->text, '\n', size) == NULL)))
            relay->text[size++] = '\n';
        char *line = relay->text;
        for (char *end; (end = memchr(line, '\n', size)) != NULL; line = end + 1) {
            *end = '\0';
            size -= (size_t)(end + 1 - line);
            log_forward(&log, line);
        }
        memmove(relay->text, line, size);
        log_flush(&log);
        if (count < RELAY_BYTES / 2) /* so that a busy gateway does not wake it for each request */
            pause_ms(BATCH_MS);
    }
    log_done(&log);
    close(relay->fd);
    free(relay);
    relay_count--;
    return NULL;
}

/* Returns the descriptor to write to, or -1. */
static int relay_open(const char *name)
{
    int ends[2];
    struct relay *relay = malloc(sizeof *relay);
    if (relay != NULL && pipe2(ends, O_CLOEXEC) == 0) {
        relay->fd = ends[0];
        snprintf(relay->name, sizeof relay->name, "%s", name);
        relay_count++;
        if ((errno = thread_start_detached(relay_run, relay)) == 0)
            return ends[1];
        relay_count--;
        close(ends[0]);
        close(ends[1]);
    }
    free(relay);
    return -1;
}

void child_logs_flush(void)
{
    for (unsigned waited_ms = 0; relay_count > 0 && waited_ms < FLUSH_MS; waited_ms += BATCH_MS)
        pause_ms(BATCH_MS);
}

/* ---- in the new process ---- */

static bool attachment_open(struct bytes content, int target)
{
    const int fd = memfd_create("pawl", MFD_CLOEXEC);
    return fd >= 0 && write(fd, content.data, content.size) == (ssize_t)content.size &&
           fchmod(fd, 0400) == 0 && dup2(fd, target) >= 0 && fcntl(target, F_SETFD, 0) == 0;
}

/* No sandbox applies to a descriptor that is already open. */
static bool descriptors_withhold(void)
{
    DIR *directory = opendir("/proc/self/fd");
    if (directory == NULL)
        return false;
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        const int fd = (int)strtol(entry->d_name, NULL, 10);
        if (fd > STDERR_FILENO)
            (void)fcntl(fd, F_SETFD, FD_CLOEXEC);
    }
    return closedir(directory) == 0;
}

static bool descriptors_arrange(const struct launch *launch, int log)
{
    const int input =
        launch->input_fd > 0 ? launch->input_fd : open("/dev/null", O_RDWR | O_CLOEXEC);
    if (input < 0 || dup2(input, STDIN_FILENO) < 0 || dup2(log, STDERR_FILENO) < 0 ||
        dup2(launch->output_fd > 0 ? launch->output_fd : log, STDOUT_FILENO) < 0 ||
        (launch->sandbox != NULL && !descriptors_withhold()))
        return false;
    for (size_t i = 0; i < launch->attachment_count; i++)
        if (!attachment_open(launch->attachments[i], ATTACHMENT_FD_FIRST + (int)i))
            return false;
    return true;
}

static bool runs_scripts(const struct launch *launch)
{
    return launch->sandbox != NULL && launch->sandbox->runs_scripts;
}

static bool child_confine(const struct launch *launch, const char *program, int broker)
{
    const struct sandbox guarded = {.is_trusted = true, .guard = launch->guard};
    if (launch->sandbox != NULL)
        return sandbox_enter(launch->sandbox, program, broker);
    return launch->guard == NULL ||
           (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && filter_install(&guarded, broker));
}

static _Noreturn void child_become(const struct launch *launch, int log, int broker)
{
    char program[SIBLING_PATH_BYTES];
    sigset_t none;
    sibling_find(launch->words[0], program);
    (void)(runs_scripts(launch) ? setsid() : setpgid(0, 0));

    /* A mount may hang that the supervisor has yet to notice. The next attempt does without it. */
    (void)signal(SIGALRM, SIG_DFL);
    alarm(SETUP_S);
    if (!descriptors_arrange(launch, log) ||
        (launch->directory != NULL && chdir(launch->directory) != 0) ||
        !child_confine(launch, program, broker)) {
        dprintf(STDERR_FILENO, "cannot start %s: %s\n", launch->words[0], strerror(errno));
        _exit(EXIT_FAILED);
    }
    alarm(0);

    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    if (launch->environment != NULL)
        environ = launch->environment;
    sibling_become(launch->words);
    _exit(PAWLD_NOT_INSTALLED);
}

/* ---- in the supervisor ---- */

static int broker_start(const struct launch *launch)
{
    const struct sandbox guarded = {.guard = launch->guard};
    const struct sandbox *sandbox = launch->sandbox != NULL ? launch->sandbox : &guarded;
    if (!sandbox->runs_scripts && sandbox->renewable.count == 0 && sandbox->guard == NULL)
        return -1;
    return broker_open(sandbox->runs_scripts ? launch->directory : NULL, sandbox);
}

enum pawl_error child_start(struct child *child, const struct launch *launch,
                            struct pawl_diag *diag)
{
    const int log = launch->log_path != NULL
                        ? open(launch->log_path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666)
                    : launch->log_name != NULL ? relay_open(launch->log_name)
                                               : fcntl(launch->output_fd, F_DUPFD_CLOEXEC, 0);
    const int broker = broker_start(launch);
    const pid_t pid = log >= 0 ? fork_dependent() : -1;
    if (pid == 0)
        child_become(launch, log, broker);
    const int failure = errno;
    if (broker >= 0)
        close(broker);
    if (log >= 0)
        close(log);
    child->started_ms = clock_monotonic_ms();
    child->due_ms = child->started_ms + DELAY_MS_MIN;
    if (pid < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot start %s: %s", launch->words[0],
                         strerror(failure));
    child->pid = pid;
    child->has_session = runs_scripts(launch);
    child->kill_ms = 0;
    return PAWL_OK;
}

/* Signals the other processes of a session, and returns whether any of them still runs. */
static bool session_signal(pid_t session, int number)
{
    bool has_members = false;
    DIR *processes = opendir("/proc");
    if (processes == NULL)
        return false;

    for (const struct dirent *entry; (entry = readdir(processes)) != NULL;) {
        const pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10), group = getpgid(pid);
        if (group > 1 && pid != session && getsid(pid) == session && !process_is_zombie(pid))
            has_members |= kill(-group, number) == 0;
    }
    closedir(processes);
    return has_members;
}

/* A script that outlived its connector would run beside the next attempt of its step. */
static void child_forget(struct child *child)
{
    if (child->pid != 0 && child->has_session)
        (void)session_signal(child->pid, SIGKILL);
    child->pid = 0;
}

/* The child is not reaped, so that the ID of its session is not reused. */
bool child_has_background_work(struct child *child)
{
    siginfo_t ending = {0};
    if (!child->has_session || child->kill_ms != 0 ||
        waitid(P_PID, (id_t)child->pid, &ending, WEXITED | WNOHANG | WNOWAIT) != 0)
        return false;
    if (ending.si_pid == 0)
        return true;
    if (ending.si_code != CLD_EXITED || ending.si_status != 0)
        return false;

    if (clock_monotonic_ms() < child->due_ms) /* the search reads all of /proc */
        return true;
    child->due_ms = clock_monotonic_ms() + DELAY_MS_MIN;
    return session_signal(child->pid, 0);
}

bool child_has_exited(struct child *child)
{
    const uint64_t now_ms = clock_monotonic_ms();
    if (child->pid == 0)
        return false;
    if (child->kill_ms != 0 && now_ms >= child->kill_ms)
        (void)kill(child->pid, SIGKILL);
    if (waitpid(child->pid, &child->status, WNOHANG) != child->pid &&
        (child->kill_ms == 0 || now_ms < child->kill_ms + UNKILLABLE_MS))
        return false;
    child_forget(child);
    const bool is_failing = child_exit_code(child) > 0 && now_ms - child->started_ms < DELAY_MS_MAX;
    if (child->kill_ms != 0)
        child->delay_ms = 0;
    else if (!is_failing || child->delay_ms == 0)
        child->delay_ms = DELAY_MS_MIN;
    else if (child->delay_ms < DELAY_MS_MAX)
        child->delay_ms *= 2;
    child->due_ms = now_ms + child->delay_ms;
    return child->kill_ms == 0;
}

bool child_is_due(const struct child *child)
{
    return child->pid == 0 && clock_monotonic_ms() >= child->due_ms;
}

int child_exit_code(const struct child *child)
{
    return WIFEXITED(child->status) ? WEXITSTATUS(child->status) : -1;
}

void child_stop(struct child *child, uint64_t grace_ms)
{
    if (child->pid == 0 || child->kill_ms != 0)
        return;
    child->kill_ms = clock_monotonic_ms() + grace_ms;
    (void)kill(child->pid, SIGTERM);
}

void child_wait(struct child *child)
{
    if (child->pid != 0)
        (void)waitpid(child->pid, &child->status, 0);
    child_forget(child);
}

void child_kill(struct child *child)
{
    if (child->pid == 0)
        return;

    (void)kill(child->pid, SIGKILL);
    for (unsigned waited_ms = 0;
         waitpid(child->pid, &child->status, WNOHANG) == 0 && waited_ms < UNKILLABLE_MS;
         waited_ms += BATCH_MS)
        pause_ms(BATCH_MS);
    child_forget(child);
}

static void *abandoned_reap(void *pid)
{
    (void)waitpid(*(pid_t *)pid, NULL, 0);
    free(pid);
    return NULL;
}

void child_abandon(struct child *child)
{
    if (child->pid == 0)
        return;

    (void)kill(child->pid, SIGKILL);
    pid_t *pid = waitpid(child->pid, &child->status, WNOHANG) == 0 ? malloc(sizeof *pid) : NULL;
    if (pid != NULL) {
        *pid = child->pid;
        if (thread_start_detached(abandoned_reap, pid) != 0)
            free(pid);
    }
    child_forget(child);
}
