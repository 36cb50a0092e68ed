#include "programs/cli/process/warden.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "programs/cli/process/descendants.h"
#include "programs/cli/process/fork.h"
#include "programs/common/shell/session.h"

enum { INTERRUPT_GRACE_S = 10, LEFTOVER_GRACE_MS = 2000, UNKILLABLE_MS = 10000, LOOK_MS = 10 };
enum { STOP_GRACE_MS = 5000 };
enum { EXIT_NOT_EXECUTABLE = 126, EXIT_NO_PROGRAM = 127 };
enum { INTERRUPT_SIGNAL = SIGUSR1, STOP_SIGNAL = SIGUSR2, KILL_SIGNAL = SIGALRM };

static int code_of(int status)
{
    return WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_SIGNAL_BASE + WTERMSIG(status);
}

/* ---- in the new processes ---- */

static _Noreturn void start_fail(const char *program)
{
    const int failure = errno;
    dprintf(STDERR_FILENO, "error: cannot run %s: %s\n", program, strerror(failure));
    _exit(failure == ENOENT ? EXIT_NO_PROGRAM : EXIT_NOT_EXECUTABLE);
}

static bool terminal_leave(int output_fd)
{
    const int input = open("/dev/null", O_RDWR | O_CLOEXEC);
    return input >= 0 && dup2(input, STDIN_FILENO) >= 0 && dup2(output_fd, STDERR_FILENO) >= 0 &&
           setsid() >= 0;
}

static _Noreturn void command_become(const struct warden_launch *launch)
{
    sigset_t none;
    sigemptyset(&none);
    (void)signal(SIGPIPE, SIG_DFL);
    sigprocmask(SIG_SETMASK, &none, NULL);

    if (dup2(launch->output_fd, STDOUT_FILENO) >= 0 &&
        (!launch->is_background || terminal_leave(launch->output_fd)) &&
        (launch->directory == NULL || chdir(launch->directory) == 0))
        execvpe(launch->words[0], launch->words, launch->environment);
    start_fail(launch->words[0]);
}

static void children_signal(int number)
{
    DIR *processes = opendir("/proc");
    if (processes == NULL)
        return;

    /* waitid accepts only a child, whose ID is not reused until it is reaped. */
    for (const struct dirent *entry; (entry = readdir(processes)) != NULL;) {
        const pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);
        if (pid > 0 && waitid(P_PID, (id_t)pid, &(siginfo_t){0}, WEXITED | WNOHANG | WNOWAIT) == 0)
            (void)kill(pid, number);
    }
    closedir(processes);
}

/* Returns whether any child is left. */
static bool children_reap(void)
{
    pid_t pid;
    while ((pid = waitpid(-1, NULL, WNOHANG)) > 0)
        continue;
    return pid == 0;
}

/* The children of a process that dies become the warden's, so each pass ends one generation. */
static _Noreturn void warden_exit(int code, uint32_t grace_ms)
{
    for (uint32_t waited_ms = 0; children_reap() && waited_ms < UNKILLABLE_MS;
         waited_ms += LOOK_MS) {
        if (waited_ms >= grace_ms)
            children_signal(SIGKILL);
        pause_ms(LOOK_MS);
    }
    _exit(code);
}

static _Noreturn void command_watch(pid_t command, const sigset_t *signals)
{
    for (;;) {
        siginfo_t info;
        const int number = sigwaitinfo(signals, &info);
        if (number == KILL_SIGNAL) {
            descendants_signal(getpid(), SIGKILL);
            warden_exit(EXIT_SIGNAL_BASE + SIGKILL, 0);
        }
        if (number == STOP_SIGNAL) { /* a shell or a build tool would not pass the signal on */
            descendants_signal(getpid(), SIGTERM);
            descendants_signal(getpid(), SIGCONT);
            warden_exit(EXIT_SIGNAL_BASE + SIGTERM, STOP_GRACE_MS);
        }
        if (number == INTERRUPT_SIGNAL && info.si_code == SI_QUEUE) {
            (void)kill(command, info.si_value.sival_int);
            alarm(INTERRUPT_GRACE_S);
        }

        int status;
        for (pid_t pid; (pid = waitpid(-1, &status, WNOHANG)) > 0;)
            if (pid == command) {
                children_signal(SIGTERM);
                warden_exit(code_of(status), LEFTOVER_GRACE_MS);
            }
    }
}

/* ---- in the supervisor ---- */

pid_t warden_start(const struct warden_launch *launch)
{
    sigset_t all, before;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, &before);
    const pid_t warden = fork_dependent();
    if (warden != 0) {
        sigprocmask(SIG_SETMASK, &before, NULL);
        return warden;
    }

    if (prctl(PR_SET_PDEATHSIG, KILL_SIGNAL) != 0 || prctl(PR_SET_CHILD_SUBREAPER, 1) != 0)
        start_fail(launch->words[0]);
    const pid_t command = fork_dependent();
    if (command < 0)
        start_fail(launch->words[0]);
    if (command == 0)
        command_become(launch);

    /* A CI runner kills a whole process group, and the warden has to outlive that. */
    (void)setpgid(0, 0);
    fork_close_descriptors(STDERR_FILENO + 1);
    command_watch(command, &all);
}

void warden_interrupt(pid_t warden, int number)
{
    assert(warden > 0);
    (void)sigqueue(warden, INTERRUPT_SIGNAL, (union sigval){.sival_int = number});
}

bool warden_has_exited(pid_t warden, int *code_out)
{
    int status;
    assert(warden > 0);
    if (waitpid(warden, &status, WNOHANG) != warden)
        return false;

    *code_out = code_of(status);
    return true;
}

void warden_stop(pid_t warden)
{
    assert(warden > 0);
    (void)kill(warden, STOP_SIGNAL);
}

void warden_abort(pid_t warden)
{
    assert(warden > 0);
    (void)kill(warden, KILL_SIGNAL);
}

void warden_wait(pid_t warden)
{
    assert(warden > 0);
    (void)waitpid(warden, NULL, 0);
}
