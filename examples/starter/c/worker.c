/* Serves the steps of workflows/order.yaml. Replace the log lines with calls to your services. */
#include <pawl_client.h>
#include <signal.h>
#include <stdio.h>

static enum pawl_task_state record(struct pawl_task *task, void *user)
{
    struct pawl_diag diag;
    (void)user;
    fprintf(stderr, "%s: %s\n", pawl_task_workflow_id(task), pawl_task_type(task));
    if (pawl_task_complete(task, &diag) != PAWL_OK)
        fprintf(stderr, "the step failed: %s\n", diag.text);
    return PAWL_TASK_DONE;
}

static enum pawl_task_state charge(struct pawl_task *task, void *user)
{
    /* A step can arrive twice with the same key, so the bank charges once. An order that is
     * placed again has another key, and is paid again. */
    const char *key = pawl_task_idempotency_key(task);

    double amount;
    if (pawl_task_get_double(task, &amount, "amount") == PAWL_OK) {
        fprintf(stderr, "bank: charge %g under the key %s\n", amount, key);
        pawl_put_string(pawl_task_output(task), "paymentId", key);
    }
    return record(task, user);
}

static enum pawl_task_state ship(struct pawl_task *task, void *user)
{
    const char *address;
    if (pawl_task_get_string(task, &address, "address") == PAWL_OK) {
        pawl_put_string(pawl_task_output(task), "shippedTo", address);
        return record(task, user);
    }

    const struct pawl_problem problem = {.size = sizeof problem,
                                         .type = "validation",
                                         .detail = "the order has no address",
                                         .is_final = true,
                                         .effect = PAWL_EFFECT_NONE};
    if (pawl_task_fail_as(task, &problem, NULL) != PAWL_OK)
        fputs("cannot report the failure\n", stderr);
    return PAWL_TASK_DONE;
}

static void log_lost_lease(const struct pawl_task *task, const char *detail, void *user)
{
    (void)task, (void)user;
    fprintf(stderr, "%s\n", detail);
}

/* Logs the worker's state until a signal arrives. Returns false if the cluster rejects it. */
static bool serve(struct pawl_worker *worker, const sigset_t *stop)
{
    const struct timespec second = {.tv_sec = 1, .tv_nsec = 0};
    unsigned down_s = 0;
    while (sigtimedwait(stop, NULL, &second) < 0) {
        struct pawl_diag why;
        const enum pawl_worker_state state = pawl_worker_get_state(worker, &why);
        if (state == PAWL_WORKER_FAILED) {
            fprintf(stderr, "the cluster has rejected the worker: %s\n", why.text);
            return false;
        }

        if (state != PAWL_WORKER_SERVING && down_s % 10 == 0)
            fprintf(stderr, "the worker is %s: %s\n", pawl_worker_state_name(state), why.text);
        else if (state == PAWL_WORKER_SERVING && down_s > 0)
            fputs("the worker is serving\n", stderr);
        down_s = state == PAWL_WORKER_SERVING ? 0 : down_s + 1;
    }
    return true;
}

static bool start(struct pawl_worker *worker, struct pawl_diag *diag)
{
    pawl_worker_on_lease_lost(worker, log_lost_lease, NULL);
    return pawl_worker_handle(worker, "reserve", record, NULL, diag) == PAWL_OK &&
           pawl_worker_handle(worker, "release", record, NULL, diag) == PAWL_OK &&
           pawl_worker_handle(worker, "charge", charge, NULL, diag) == PAWL_OK &&
           pawl_worker_handle(worker, "refund", record, NULL, diag) == PAWL_OK &&
           pawl_worker_handle(worker, "ship", ship, NULL, diag) == PAWL_OK &&
           pawl_worker_start(worker, diag) == PAWL_OK;
}

int main(void)
{
    sigset_t stop;
    sigemptyset(&stop);
    sigaddset(&stop, SIGINT);
    sigaddset(&stop, SIGTERM);
    sigprocmask(SIG_BLOCK, &stop, NULL);

    struct pawl *pawl = NULL;
    struct pawl_worker *worker = NULL;
    struct pawl_diag diag;
    int status = 1;
    if (pawl_open(NULL, &pawl, &diag) || pawl_worker_new(pawl, NULL, &worker, &diag) ||
        !start(worker, &diag))
        fprintf(stderr, "cannot start the worker: %s\n", diag.text);
    else if (serve(worker, &stop))
        status = pawl_worker_stop(worker, 25000) != PAWL_OK; /* lets running steps finish */

    pawl_worker_free(worker);
    pawl_close(pawl);
    return status;
}
