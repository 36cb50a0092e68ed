/* A worker that serves until a signal: then it takes nothing new, and ends when the steps at hand
 * are done. */
#ifndef PAWL_CLI_SERVING_H
#define PAWL_CLI_SERVING_H

#include <signal.h>

#include "client/worker/assignment.h"
#include "programs/common/exec/running.h"
#include "programs/common/shell/session.h"

enum { SERVING_POLL_MS = 100 };
/* Like SIGTERM, but the grace period starts only with a later signal. */
#define SERVING_RETIRE_SIGNAL SIGUSR1

struct serving {
    const char *const *types; /* NULL at the end */
    pawl_handler handler;     /* of all of them */
    /* Optional, and polled: the worker takes no steps of a type while this returns false. */
    bool (*can_serve)(void *user, const char *type);
    /* With `can_serve`, and polled: while this returns false for a type, the worker leaves its
     * steps to the workers that reach their resource, if there are any. */
    bool (*can_reach)(void *user, const char *type);
    /* Optional, with `can_serve`: bounds the slots of each share, and counts waiting steps. */
    assignment_sharing share_of;
    bool (*is_one_share)(const char *type);
    _Atomic uint32_t *waiting_count;
    /* Optional: gets the session before the first step, and NULL before the session closes. */
    void (*session_change)(void *user, struct pawl *pawl);
    void *user;
    struct running_list *running; /* what the handler runs */
    uint32_t concurrency;
    /* If not NULL, is kept at the result of a periodic request to the leader, and is PAWL_E_CLOSED
     * during shutdown. */
    _Atomic enum pawl_error *cluster_error;
};

/* A whole command, with the options of `pawl run`. */
enum exit_code serving_run(const struct arguments *arguments, const struct serving *serving);
/* `can_serve` and `can_reach` are polled while steps run, and while either returns false. At other
 * times, call this after a change of their results. Any thread can call it. */
void serving_wake(void);
/* For pawl_worker_on_lease_lost. */
void serving_log_lost_lease(const struct pawl_task *task, const char *detail, void *user);

#endif
