#include "runtime/init_process.h"

#include <signal.h>
#include <stdbool.h>
#include <sys/wait.h>
#include <unistd.h>

static _Noreturn void supervise(pid_t child, const sigset_t *awaited)
{
    for (;;) {
        siginfo_t info;
        int status;
        const int number = sigwaitinfo(awaited, &info);
        /* The child gets Ctrl-C from the terminal too; a second one would cut its stop short. */
        const bool is_from_terminal =
            (number == SIGINT || number == SIGQUIT) && info.si_code == SI_KERNEL;
        if (number > 0 && number != SIGCHLD && !is_from_terminal)
            kill(child, number);
        for (pid_t exited; (exited = waitpid(-1, &status, WNOHANG)) > 0;)
            if (exited == child)
                _exit(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
    }
}

void init_process_split(void)
{
    static const int numbers[] = {SIGCHLD, SIGHUP, SIGINT, SIGQUIT, SIGTERM};
    sigset_t awaited, before;
    if (getpid() != 1)
        return;
    sigemptyset(&awaited);
    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++)
        sigaddset(&awaited, numbers[i]);
    sigprocmask(SIG_BLOCK, &awaited, &before);
    const pid_t child = fork();
    if (child > 0)
        supervise(child, &awaited);
    sigprocmask(SIG_SETMASK, &before, NULL);
}
