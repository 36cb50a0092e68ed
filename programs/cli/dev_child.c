#include "programs/cli/dev_child.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "programs/common/shell/command.h"

enum pawl_error dev_child_fork(pid_t *child_out, struct pawl_diag *diag)
{
    const pid_t parent = getpid();
    const pid_t child = fork();
    if (child < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot start a program: %s", strerror(errno));
    if (child == 0) {
        sigset_t none;
        sigemptyset(&none);
        sigprocmask(SIG_SETMASK, &none, NULL);
        (void)setpgid(0, 0);
        if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != parent)
            _exit(EXIT_FAILED);
    }
    *child_out = child;
    return PAWL_OK;
}

void dev_child_log(const char *path)
{
    if (freopen(path, "a", stderr) == NULL || dup2(STDERR_FILENO, STDOUT_FILENO) < 0)
        _exit(EXIT_FAILED);
}
