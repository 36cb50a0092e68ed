#include "programs/cli/process/fork.h"

#include <dirent.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <unistd.h>

pid_t fork_dependent(void)
{
    const pid_t parent = getpid();
    const pid_t child = fork();

    /* No signal comes if the parent has died before the request. */
    if (child == 0 && (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != parent))
        _exit(EXIT_FAILURE);
    return child;
}

void fork_close_descriptors(int first)
{
    DIR *directory = opendir("/proc/self/fd");
    if (directory == NULL)
        return;

    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        const int fd = (int)strtol(entry->d_name, NULL, 10);
        if (fd >= first && fd != dirfd(directory))
            close(fd);
    }
    closedir(directory);
}

pid_t fork_survivor(const char *name, int input_fd)
{
    const pid_t parent = getpid();
    const pid_t child = fork();
    if (child != 0)
        return child;

    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, NULL);
    if (setsid() < 0 || prctl(PR_SET_PDEATHSIG, SIGHUP) != 0 || dup2(input_fd, STDIN_FILENO) < 0)
        _exit(EXIT_FAILURE);
    fork_close_descriptors(STDIN_FILENO + 1);
    (void)prctl(PR_SET_NAME, name);

    while (getppid() == parent)
        (void)sigwaitinfo(&all, NULL);
    return 0;
}
