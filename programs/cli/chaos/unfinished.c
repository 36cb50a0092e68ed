#include "programs/cli/chaos/unfinished.h"

#include "programs/cli/chaos/runs.h"
#include "programs/common/resources/document.h"
#include "proto/value/counted.h"

struct finder {
    struct injector *injector;
    struct unfinished *found;
};

static bool has_reason(struct bytes wait, const char *const *reasons)
{
    const struct bytes reason = value_map_string(wait, BYTES_LITERAL("because"));
    while (*reasons != NULL && !bytes_equal(reason, bytes_string(*reasons)))
        reasons++;
    return *reasons != NULL;
}

static void step_pack(struct buffer *out, struct bytes run, struct bytes type, const char *error)
{
    const struct counted map = counted_map(out);
    for (const char *const *key = NAMES("namespace", "workflowId", "run"); *key != NULL; key++)
        pack_optional_value(out, *key, value_member(run, *key));
    pack_pair_string(out, "type", type);
    pack_optional_string(out, "error", bytes_string(error));
    counted_close(map);
}

/* Returns NULL for a step that the ledger does not know. */
static const struct ledger_step *step_of(const struct ledger_run *run, struct bytes wait)
{
    int64_t number = 0;
    if (run == NULL)
        return NULL;
    if (!value_integer(value_member(wait, "step"), &number)) /* a `try` retries as a whole */
        return run->last_failure;

    const struct ledger_step *step = run->steps;
    while (step != NULL && step->number != number)
        step = step->next;
    return step;
}

static bool is_failing(const struct ledger_step *step)
{
    return step != NULL && step->is_broken && step->error != NULL;
}

/* Returns NULL unless the step fails since a fault has struck it. A handler that trips over its own
 * interrupted attempt never succeeds, whereas the error of a declined card is not retried. */
static const char *retried_error(const struct ledger_step *step)
{
    if (is_failing(step))
        return step->error;
    return step != NULL && step->fate == FATE_EXCUSED ? step->excused_error : NULL;
}

static void wait_judge(struct unfinished *found, struct bytes run,
                       const struct ledger_run *recorded, struct bytes wait)
{
    const bool is_running = has_reason(wait, NAMES("worker-has-it"));
    const bool is_queued = has_reason(wait, NAMES("free", "places-taken", "workers-away",
                                                  "workers-drained", "nobody-serves", "limit"));
    if (!is_running && !is_queued && !has_reason(wait, NAMES("retry")))
        return;

    const struct ledger_step *step = step_of(recorded, wait);
    const char *error = retried_error(step);
    found->queued_count += is_queued;
    if (error != NULL) {
        step_pack(&found->failing, run, bytes_string(step->type), error);
        found->retrying_count++;
    } else if (is_running || (is_queued && step != NULL && ledger_step_owes_report(step))) {
        step_pack(&found->unawaited, run, value_map_string(wait, BYTES_LITERAL("type")), "");
    }
}

static void open_run_judge(void *self, struct bytes run, struct bytes why)
{
    const struct finder *finder = self;
    struct bytes wait;

    pthread_mutex_lock(&finder->injector->mutex);
    const struct ledger_run *recorded = ledger_find_run(&finder->injector->ledger, run_id_of(run));
    EACH_ELEMENT (wait, value_member(why, "waits"))
        wait_judge(finder->found, run, recorded, wait);
    pthread_mutex_unlock(&finder->injector->mutex);
}

/* Under `defaults: standard`, a failed repetition fails its run instead of being retried. */
static void failed_run_judge(void *self, struct bytes run, struct bytes why)
{
    const struct finder *finder = self;
    (void)why;

    pthread_mutex_lock(&finder->injector->mutex);
    const struct ledger_run *recorded = ledger_find_run(&finder->injector->ledger, run_id_of(run));
    const struct ledger_step *step = recorded != NULL ? recorded->last_failure : NULL;
    if (is_failing(step) && !recorded->has_succeeded_since)
        step_pack(&finder->found->failing, run, bytes_string(step->type), step->error);
    pthread_mutex_unlock(&finder->injector->mutex);
}

enum pawl_error unfinished_find(struct injector *injector, struct pawl *pawl,
                                struct unfinished *unfinished_out, struct pawl_diag *diag)
{
    struct finder finder = {injector, unfinished_out};
    const struct run_search open = {OPEN_RUNS, 0, true, open_run_judge, &finder};
    const struct run_search failed = {"status = faulted", 0, false, failed_run_judge, &finder};
    *unfinished_out = (struct unfinished){.unawaited.limit = SIZE_MAX, .failing.limit = SIZE_MAX};

    const struct counted unawaited = counted_array(&unfinished_out->unawaited);
    const struct counted failing = counted_array(&unfinished_out->failing);
    TRY(runs_visit(pawl, &open, diag));
    TRY(runs_visit(pawl, &failed, diag));
    unfinished_out->unawaited_count = counted_close(unawaited);
    unfinished_out->failing_count = counted_close(failing);

    memory_require(!unfinished_out->unawaited.is_failed && !unfinished_out->failing.is_failed);
    return PAWL_OK;
}

void unfinished_done(struct unfinished *unfinished)
{
    buffer_done(&unfinished->unawaited);
    buffer_done(&unfinished->failing);
}
