/* Runs a user's command under a process that leaves none of the command's descendants behind.
 *
 * The warden adopts every orphan below it, also one in another session. It ends them all when the
 * command exits, and when this process dies, even by SIGKILL. A foreground command stays in the
 * process group of this process, so it can use the terminal. */
#ifndef PAWL_CLI_PROCESS_WARDEN_H
#define PAWL_CLI_PROCESS_WARDEN_H

#include <stdbool.h>
#include <sys/types.h>

enum { EXIT_SIGNAL_BASE = 128 };

struct warden_launch {
    char *const *words;
    char **environment;
    const char *directory; /* NULL: that of this process */
    int output_fd;
    bool is_background; /* it has no terminal and no input, and its errors go to output_fd too */
};

/* Call this from the main thread. Returns the warden's ID, or -1 with errno. */
pid_t warden_start(const struct warden_launch *launch);
/* Passes the signal to the command, unless it is 0, and kills the command after ten seconds. */
void warden_interrupt(pid_t warden, int number);
/* Returns true once nothing runs any more, with the command's exit code as a shell reports it. */
bool warden_has_exited(pid_t warden, int *code_out);
/* Sends SIGTERM to every descendant, also a stopped one, and kills them after five seconds. */
void warden_stop(pid_t warden);
/* Kills everything immediately. */
void warden_abort(pid_t warden);
void warden_wait(pid_t warden);

#endif
