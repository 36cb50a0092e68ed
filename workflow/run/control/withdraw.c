/* A requester ends their own request, if its definition offers that: by a cancel, or by an exit. */
#include <assert.h>

#include "workflow/run/control/control.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/forms/submission.h"
#include "workflow/run/state/value.h"

static enum pawl_error own_run_load(struct decide *decide, struct bytes space, struct run *run)
{
    assert(decide->context->by != NULL);
    const struct task_viewer viewer = task_viewer_of(decide->context->by);
    struct id128 id;
    const enum pawl_error error = id128_parse(decide->command->task.id, &id)
                                      ? wf_run_load(decide, id, run)
                                      : PAWL_E_NOT_FOUND;
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);

    if (error == PAWL_OK && bytes_equal(run->row.namespace_name, space) &&
        wf_submission_is_of(&run->row, requester_of(&viewer)))
        return PAWL_OK;
    return diag_fail(&decide->decision->diag, PAWL_E_NOT_FOUND,
                     "you have no request with this ID in namespace \"%.*s\"", TEXT_OF(space));
}

static enum pawl_error run_cancel(struct decide *decide, struct run *run)
{
    static const char needs_operator[] = "an operator is attending to it";
    const struct command *asked = decide->command;
    struct command cancel = {.kind = CMD_CONTROL,
                             .verb = asked->verb,
                             .request = asked->request,
                             .session = asked->session,
                             .control = {.namespace_name = run->row.namespace_name,
                                         .run = run->id,
                                         .act = CONTROL_CANCEL,
                                         .reason = BYTES_LITERAL("withdrawn by its requester")}};
    struct request_form form;
    if (!run_status_is_open(run->row.status))
        return wf_withdrawal_reject(decide, "it has finished");
    /* Cancelling would end an operator's pause. */
    if (run->row.is_held || run->row.is_quarantined)
        return wf_withdrawal_reject(decide, needs_operator);

    TRY(wf_run_define(decide, run));
    if (!request_form_read(run->definition->value, &form) || !form.offers_withdrawal)
        return wf_withdrawal_reject(decide, "its definition does not offer that");

    struct bytes context;
    TRY(wf_value_get(decide, run, run->row.context, &context));
    if (run_is_irrevocable(&run->row) || request_is_binding(&form, context))
        return wf_withdrawal_reject(decide, "it has progressed too far");

    if (form.withdraws_by_exit)
        cancel.control.act = CONTROL_WITHDRAW;
    decide->command = &cancel;
    const enum pawl_error error = wf_control_carry_out(decide, run);
    decide->command = asked;
    return error == PAWL_E_CONFLICT && !form.withdraws_by_exit
               ? wf_withdrawal_reject(decide, needs_operator)
               : error;
}

enum pawl_error wf_request_withdraw(struct decide *decide)
{
    const struct bytes given = decide->command->task.namespace_name;
    const struct bytes space = given.size > 0 ? given : BYTES_LITERAL("default");
    struct run run = {.is_new = false};
    bool is_answered;
    TRY(wf_permit(decide, space));
    TRY(own_run_load(decide, space, &run));
    TRY(wf_request_answered(decide, &is_answered));
    if (is_answered)
        return PAWL_OK;

    if (run.row.status != RUN_CANCELLED)
        TRY(run_cancel(decide, &run));

    const size_t begin = decide->scratch->size;
    pack_map(decide->scratch, 2);
    pack_pair_id(decide->scratch, "id", run.id);
    pack_pair_string(decide->scratch, "namespace", space);
    TRY(wf_scratch_take(decide, begin, &decide->decision->answer));
    return wf_request_answer_keep(decide);
}
