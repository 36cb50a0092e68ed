#include "node/replica/io/guarded_jobs.h"

#include "node/replica/base/guard.h"
#include "proto/memory/arena_try.h"

struct read_call {
    engine_read *read;
    struct engine *engine;
    const struct view *store;
    struct job *job;
    enum pawl_error error;
};

/* No jump may cross the store, which copies rows into the job's arena while a cursor is open. */
static enum pawl_error store_get(void *self, enum row_table table, struct bytes key,
                                 struct bytes *value_out)
{
    const struct view *store = ((const struct read_call *)self)->store;
    ARENA_CHECKED;
    struct guard *guard = guard_suspend();
    const enum pawl_error error = store->get(store->self, table, key, value_out);
    guard_resume(guard);
    return error;
}

static enum pawl_error store_scan(void *self, enum row_table table, struct bytes begin,
                                  struct bytes end, size_t row_max, struct row *rows_out,
                                  size_t *count_out)
{
    const struct view *store = ((const struct read_call *)self)->store;
    ARENA_CHECKED;
    struct guard *guard = guard_suspend();
    const enum pawl_error error =
        store->scan(store->self, table, begin, end, row_max, rows_out, count_out);
    guard_resume(guard);
    return error;
}

static enum pawl_error store_scan_back(void *self, enum row_table table, struct bytes begin,
                                       struct bytes end, size_t row_max, struct row *rows_out,
                                       size_t *count_out)
{
    const struct view *store = ((const struct read_call *)self)->store;
    ARENA_CHECKED;
    struct guard *guard = guard_suspend();
    const enum pawl_error error =
        store->scan_back(store->self, table, begin, end, row_max, rows_out, count_out);
    guard_resume(guard);
    return error;
}

static void read_call(void *user)
{
    struct read_call *call = user;
    const struct view view = {
        .self = call, .get = store_get, .scan = store_scan, .scan_back = store_scan_back};
    call->error = call->read(call->engine, &view, call->job);
}

enum pawl_error job_read_guarded(engine_read *read, struct engine *engine, const struct view *view,
                                 struct job *job)
{
    struct read_call call = {.read = read, .engine = engine, .store = view, .job = job};
    if (guard_call(&job->work, read_call, &call, &job->diag))
        return call.error;
    engine_discard_cache(engine);
    job->has_failed_assertion = true;
    return PAWL_E_INTERNAL;
}

static void compute_call(void *user)
{
    computations_run(user);
}

/* The command becomes a suspect, so it is not evaluated with this result. If it is all the same,
 * PAWL_E_NO_MEMORY is the one error that abandons a decision instead of failing the workflow. */
void job_run_compute(struct job *job)
{
    job->has_failed_assertion =
        !guard_call(&job->work, compute_call, &job->computations, &job->diag);
    if (job->has_failed_assertion)
        job->computations.last->error = PAWL_E_NO_MEMORY;
}
