/* CMD_STEP_SAVE: stores a checkpoint under the fence of its step. It adds no history event. */
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/eval/checkpoint.h"
#include "workflow/run/execute/step.h"

static bool is_held_by_sender(const struct command *command, const struct step_row *step)
{
    if (WF_MUTANT(CHECKPOINT_UNFENCED))
        return step_is_awaited(step);
    return step_is_out_under(step, &command->save.fence) &&
           id128_equal(step->session, command->session);
}

enum pawl_error wf_save(struct decide *decide)
{
    const struct msg_save *save = &decide->command->save;
    struct pawl_diag *diag = &decide->decision->diag;
    struct run run;
    if (save->sequence == 0)
        return diag_fail(diag, PAWL_E_INVALID, "the sequence of a checkpoint starts at 1");
    TRY(checkpoint_value_check(save->value, diag));
    if (!id128_is_none(save->worker.id)) /* a remote worker names its namespace */
        TRY(wf_permit(decide, save->worker.namespace_name));
    TRY(wf_run_load_header(decide, save->run, &run));
    TRY(wf_permit(decide, run.row.namespace_name));
    const struct token *token = wf_step_token(&run, save->step);
    if (token == NULL || !is_held_by_sender(decide->command, &token->row.awaited))
        return diag_fail(diag, PAWL_E_STALE,
                         "this worker no longer holds the step; the checkpoint was not saved");
    TRY(wf_quota_payload(decide, run.row.namespace_name, "the checkpoint", save->value));
    const struct checkpoint *stored = wf_checkpoint_of(&run.row, save->step);
    decide->decision->answer = value_empty_map;
    if (stored != NULL && stored->sequence >= save->sequence)
        return PAWL_OK; /* a repeated or overtaken request */
    TRY(wf_run_define(decide, &run));
    TRY(wf_checkpoint_put(decide, &run, token, save));
    return wf_run_finish(decide, &run);
}
