/* A child process of pawl dev or pawl serve: starting it, noticing its exit, delaying its restart
 * and stopping it.
 *
 * A child gets no signals from the terminal, and the kernel kills it when the thread that started
 * it exits. So start children only from the main thread. */
#ifndef PAWL_CLI_PROCESS_CHILD_H
#define PAWL_CLI_PROCESS_CHILD_H

#include <sys/types.h>

#include "programs/cli/process/sandbox.h"
#include "proto/base/error.h"

enum { ATTACHMENTS_MAX = 4, ATTACHMENT_FD_FIRST = 3, PART_NAME_BYTES = 80 };

struct launch {
    char *const *words;    /* the first one names a program that is installed with this one */
    char **environment;    /* NULL: that of this process */
    const char *directory; /* NULL: that of this process */
    const char *log_path;  /* standard output and error are appended to this file, */
    const char *log_name;  /* or copied to this process's log under this name, */
    int output_fd;         /* or written here; with log_path, only standard output. 0: none */
    int input_fd;          /* 0: /dev/null */
    const struct sandbox *sandbox;     /* may be NULL */
    const struct connect_guard *guard; /* for a child without a sandbox; may be NULL */
    /* Files in memory that only this child has, as descriptors from ATTACHMENT_FD_FIRST. */
    const struct bytes *attachments;
    size_t attachment_count;
};

/* Starts zeroed. */
struct child {
    pid_t pid;  /* 0: it is not running */
    int status; /* of its last exit, as from waitpid */
    uint64_t started_ms, due_ms, delay_ms;
    uint64_t kill_ms; /* not 0: it was asked to stop */
    bool has_session; /* whose other processes are killed when it exits */
};

/* A program that is not installed exits with PAWLD_NOT_INSTALLED. */
MUST_USE enum pawl_error child_start(struct child *child, const struct launch *launch,
                                     struct pawl_diag *diag);
/* Returns true once after an exit that child_stop did not ask for. Call it regularly. */
bool child_has_exited(struct child *child);
/* Returns whether it is running, or has exited cleanly and left processes in its session, which
 * child_has_exited would kill. False for a child without a session, and after child_stop. */
bool child_has_background_work(struct child *child);
/* Returns whether it is not running and its restart delay is over. */
bool child_is_due(const struct child *child);
/* Returns the last exit code, or -1 after a signal. */
int child_exit_code(const struct child *child);
/* Sends SIGTERM once. child_has_exited sends SIGKILL after grace_ms. */
void child_stop(struct child *child, uint64_t grace_ms);
/* Kills it, if it is running, and waits for a few seconds at most. */
void child_kill(struct child *child);
/* Kills it, if it is running, and never waits. */
void child_abandon(struct child *child);
void child_wait(struct child *child);
/* Waits briefly for the last log lines of children that have exited. */
void child_logs_flush(void);

#endif
