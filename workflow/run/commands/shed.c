#include "workflow/run/commands/shed.h"

#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/fire.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/throttle/queue.h"

enum pawl_error wf_shed(struct decide *decide, const struct timer_row *timer)
{
    struct row rows[2];
    struct ready_place place;
    struct run run;
    enum queue_hold hold;
    size_t count;
    TRY(wf_queue_failing_fast(decide, timer->row, 2, rows, &count));
    if (count == 0)
        return PAWL_OK;
    if (!key_ready_parse(rows[0].key, &place))
        return PAWL_E_CORRUPT;
    TRY(wf_run_load_header(decide, place.run, &run));
    struct token *token = wf_step_token(&run, place.step);
    if (token == NULL)
        return PAWL_E_CORRUPT;
    TRY(wf_queue_hold(decide, &run, &token->row.awaited, &hold));
    if (hold != QUEUE_BROKEN) /* it is time for a probe already, or the limits are others */
        return PAWL_OK;
    if (count > 1 && !WF_MUTANT(SHED_ONCE))
        TRY(wf_queue_shed(decide, timer->row));
    TRY(wf_run_define(decide, &run));
    TRY(wf_breaker_fire(decide, &run, token));
    TRY(wf_advance(decide, &run));
    return wf_run_finish(decide, &run);
}
