#include "workflow/run/throttle/delay.h"

#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/throttle/id_queue.h"

/* An earlier time comes from a zero value or a wrong unit, and would start the run immediately. */
static constexpr uint64_t YEAR_2000_US = 946'684'800'000'000;
static constexpr uint64_t YEAR_10000_US = 253'402'300'800'000'000;

enum pawl_error wf_delay_check(struct decide *decide, uint64_t start_at_us)
{
    if (start_at_us == 0)
        return PAWL_OK;

    if (start_at_us < YEAR_2000_US || start_at_us >= YEAR_10000_US)
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID,
                         "the start time must be in the years 2000 to 9999; nothing was started; "
                         "check its unit, or omit it to start now");

    if (decide->context->level < LEVEL_DELAYED_STARTS)
        return wf_reject(decide, PAWL_E_VERSION,
                         REASON_WITH(decide->arena, CLUSTER_VERSION_TOO_LOW,
                                     named_number("requiredVersion", LEVEL_DELAYED_STARTS)),
                         "a delayed start needs cluster version %d; nothing was started; upgrade "
                         "all nodes first",
                         LEVEL_DELAYED_STARTS);
    return PAWL_OK;
}

static enum pawl_error timer_put(struct decide *decide, const struct run *run)
{
    static const struct timer_row timer = {.kind = TIMER_CONTINUE};

    assert(run->row.is_delayed && run->reliving == nullptr);
    return wf_timer_row_put(decide, run->row.start_at_us, run->id, DELAY_TIMER_NUMBER, &timer);
}

enum pawl_error wf_delay_begin(struct decide *decide, struct run *run, uint64_t start_at_us)
{
    if (start_at_us <= decide->context->now_us)
        return PAWL_OK;

    run->row.start_at_us = start_at_us;
    run->row.is_delayed = true;
    return timer_put(decide, run);
}

enum pawl_error wf_delay_fire(struct decide *decide, struct run *run)
{
    if (!run->row.is_delayed || run->row.is_held)
        return PAWL_OK;

    assert(branch_place(&run->tokens->row) == BRANCH_QUEUED);
    run->row.is_delayed = false;
    return run_is_queued(&run->row) ? PAWL_OK : wf_id_queue_release(decide, run);
}

enum pawl_error wf_delay_resume(struct decide *decide, const struct run *run)
{
    return run->row.is_delayed ? timer_put(decide, run) : PAWL_OK;
}

enum pawl_error wf_delay_drop(struct decide *decide, struct run *run)
{
    if (!run->row.is_delayed)
        return PAWL_OK;

    run->row.is_delayed = false;
    return changes_delete(
        &decide->changes, TABLE_TIMER,
        key_timer(decide->arena, run->row.start_at_us, run->id, DELAY_TIMER_NUMBER));
}
