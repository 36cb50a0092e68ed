/* CMD_RECEIPT: remembers the answer to an operation that is no command, such as a transfer of
 * leadership, so that every gateway can replay it. */
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/request.h"

enum pawl_error wf_receipt(struct decide *decide)
{
    const struct msg_receipt *receipt = &decide->command->receipt;
    bool is_answered;
    TRY(wf_permit(decide, receipt->namespace_name));
    TRY(wf_request_answered(decide, &is_answered));
    if (is_answered)
        return PAWL_OK;
    if (receipt->answer.size == 0) {
        decide->decision->answer = value_null;
        return PAWL_OK;
    }
    decide->decision->answer = arena_copy(decide->arena, receipt->answer);
    return decide->decision->answer.data != NULL ? wf_request_answer_keep(decide)
                                                 : PAWL_E_NO_MEMORY;
}
