#include "programs/cli/starter/project_workers.h"

#include <assert.h>
#include <stdio.h>

#include "runtime/clock.h"

enum { TELL_MS = 10 * 1000, PATIENCE_MS = 60 * 1000 };

static_assert((int)PAIRS_MAX <= (int)DEV_WORKERS_MAX, "every --worker has a slot");

void project_workers_load(struct dev_workers *workers, const struct arguments *arguments,
                          struct config *config)
{
    workers_stop(workers);

    for (size_t i = 0; i < arguments->pair_count; i++)
        workers_add(workers, texts_format(&workers->arena, "w%zu", i + 1), arguments->pairs[i]);
    if (arguments->pair_count > 0 || arguments->values[OPTION_NO_WORKERS] != NULL)
        return;

    struct node_pair pair;
    workers->directory = texts_format(&workers->arena, "%s", config->directory);
    EACH_PAIR (pair, value_member(config_get(config, "dev"), "workers"))
        workers_add(workers, config_text(config, pair.key_node), config_text(config, pair.value));
}

static enum pawl_error connected_find(struct dev_workers *workers, struct pawl *pawl,
                                      bool is_connected_out[DEV_WORKERS_MAX],
                                      struct pawl_diag *diag)
{
    struct pawl_answer *answer = NULL;
    struct bytes list, session;
    TRY(pawl_workers(pawl, NULL, &answer, diag));
    list.data = pawl_answer_msgpack(answer, &list.size);

    EACH_ELEMENT (session, value_member(list, "workers")) {
        int64_t pid = 0;
        (void)value_integer(value_member(session, "pid"), &pid);
        const struct worker_life life = workers_find(workers, (pid_t)pid);
        is_connected_out[life.index] |= life.start != 0;
    }
    pawl_answer_free(answer);
    return PAWL_OK;
}

static enum pawl_error worker_await(const struct dev_worker *worker, struct worker_wait *wait,
                                    struct pawl_diag *diag)
{
    const uint64_t waited_ms = clock_monotonic_ms() - worker->started_ms;
    if (waited_ms > PATIENCE_MS) {
        fprintf(stderr, "warning: no process of the worker %s has connected within a minute\n",
                worker->name);
        return PAWL_OK;
    }

    if (waited_ms > TELL_MS && !wait->has_told) {
        fprintf(stderr, "waiting for the worker %s to connect\n", worker->name);
        wait->has_told = true;
    }
    return diag_fail(diag, PAWL_E_NOT_READY, "the worker %s has not connected", worker->name);
}

enum pawl_error project_workers_check(struct dev_workers *workers, struct worker_wait *wait,
                                      struct pawl *pawl, struct pawl_diag *diag)
{
    bool is_connected[DEV_WORKERS_MAX] = {false};
    enum pawl_error error = connected_find(workers, pawl, is_connected, diag);

    pthread_mutex_lock(&workers->mutex);
    for (uint32_t i = 0; i < workers->count && error == PAWL_OK; i++)
        if (workers->at[i].has_exited)
            error = diag_fail(diag, PAWL_E_IO,
                              "the worker %s has exited, so the command was not run; a worker "
                              "must stay in the foreground, and --no-workers starts none",
                              workers->at[i].name);
    for (uint32_t i = 0; i < workers->count && error == PAWL_OK; i++)
        if (!is_connected[i])
            error = worker_await(&workers->at[i], wait, diag);
    pthread_mutex_unlock(&workers->mutex);
    return error;
}
