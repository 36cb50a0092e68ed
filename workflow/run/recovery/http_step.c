#include "workflow/run/recovery/http_step.h"

#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/state/visit.h"

static bool is_in_try(const struct run *run, const struct token *token, uint32_t retries_min)
{
    for (uint32_t i = 1; i + 1 < token->frame_count; i++)
        if (wf_run_task(run, &token->frames[i])->catch_spec != NULL &&
            token->frames[i].retries >= retries_min)
            return true;
    return false;
}

/* The row is in TABLE_TAKEN, which is deleted with its run. All attempts of a `try` visit a task
 * under the same name, unless a compensation has reversed its work. */
static struct bytes keyless_key(struct decide *decide, const struct run *run, struct bytes pointer,
                                struct bytes visit)
{
    const uint64_t sum[2] = {0x73656e74 /* "sent" */, wf_sum(wf_sum(0, pointer), visit)};

    return key_taken(decide->arena, run->id, sum);
}

enum pawl_error wf_keyless_remember(struct decide *decide, const struct run *run,
                                    const struct token *token, const struct step_row *step)
{
    if (step->is_undo || !is_in_try(run, token, 0))
        return PAWL_OK;

    return changes_put(&decide->changes, TABLE_TAKEN,
                       keyless_key(decide, run, step->pointer, step->visit), bytes_of(NULL, 0));
}

enum pawl_error wf_keyless_recall(struct decide *decide, const struct run *run,
                                  const struct token *token, struct step_row *step)
{
    struct bytes visit, row;
    if (run->reliving != NULL || !bytes_have_prefix(step->type, BYTES_LITERAL("api.")) ||
        !is_in_try(run, token, 1))
        return PAWL_OK;

    TRY(wf_visit(decide, run, token, &visit));
    const struct bytes pointer = wf_run_task(run, wf_token_top(token))->pointer;
    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_TAKEN, keyless_key(decide, run, pointer, visit), &row);

    step->has_completed_before = error == PAWL_OK;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}
