/* Completing or failing a step by its idempotency key. */
#include "client/lib/options.h"
#include "client/lib/question.h"
#include "client/lib/report.h"
#include "proto/text/json.h"

static enum pawl_error finish_ask(struct pawl *pawl, const struct pawl_step_finish *given,
                                  struct arena *texts, struct buffer *output,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_step_finish finish = {.size = sizeof finish};
    TRY(options_take(&finish, sizeof finish, given, diag));
    struct msg_finish message = {.namespace_name = question_namespace(pawl),
                                 .key = bytes_string(finish.idempotency_key),
                                 .outcome =
                                     finish.problem != NULL ? REPORT_FAILED : REPORT_COMPLETED};
    if (finish.problem != NULL && finish.output_json != NULL)
        return diag_fail(diag, PAWL_E_INVALID, "specify an output or a problem, not both");
    if (finish.problem != NULL)
        TRY(report_fault_read(finish.problem, texts, &message.fault, diag));
    if (finish.output_json != NULL)
        TRY(json_read(bytes_string(finish.output_json), NULL, output, diag));
    message.output = buffer_bytes(output);
    const struct question question = {.kind = REQUEST_FINISH,
                                      .message = &message,
                                      .request_id = finish.request_id,
                                      .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_step_finish(struct pawl *pawl, const struct pawl_step_finish *finish,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct arena texts = {0};
    struct buffer output = {0};
    if (answer_out != NULL)
        *answer_out = NULL;
    const enum pawl_error error = finish_ask(pawl, finish, &texts, &output, answer_out, diag);
    buffer_done(&output);
    arena_done(&texts);
    return error;
}
