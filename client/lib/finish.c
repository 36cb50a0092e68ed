/* Finishing detached steps: by their idempotency key or callback token, or as human tasks. */
#include "client/lib/options.h"
#include "client/lib/question.h"
#include "client/lib/report.h"
#include "proto/text/callback_token.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"

static enum pawl_error finish_ask(struct pawl *pawl, const struct pawl_step_finish *given,
                                  struct lifting *lifting, struct buffer *output,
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
        TRY(report_fault_read(finish.problem, &lifting->arena, &message.fault, diag));
    /* A member belongs to a namespace, and a callback token names none. */
    if (finish.output_json != NULL)
        TRY(json_read_large(bytes_string(finish.output_json),
                            finish.callback_token != NULL ? NULL : &value_limits_large, false,
                            output, diag));
    if (finish.callback_token != NULL) {
        if (finish.idempotency_key != NULL)
            return diag_fail(diag, PAWL_E_INVALID, "specify a key or a callback token, not both");
        message.namespace_name = bytes_of(NULL, 0);
        message.key = bytes_string(finish.callback_token);
    }
    callback_tokens_mask(output);
    message.output = buffer_bytes(output);
    if (message.output.size > 0)
        TRY(lifting_take(lifting, &message.output, diag));
    const struct question question = {.kind = finish.callback_token != NULL ? REQUEST_CALLBACK
                                                                            : REQUEST_FINISH,
                                      .message = &message,
                                      .request_id = finish.request_id,
                                      .parcel = &lifting->parcel,
                                      .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_step_finish(struct pawl *pawl, const struct pawl_step_finish *finish,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct lifting lifting = question_lifting(pawl);
    struct buffer output = {0};
    if (answer_out != NULL)
        *answer_out = NULL;
    const enum pawl_error error = finish_ask(pawl, finish, &lifting, &output, answer_out, diag);
    buffer_done(&output);
    lifting_done(&lifting);
    return error;
}

enum pawl_error pawl_human_task_list(struct pawl *pawl, const struct pawl_human_task_list *list,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_human_task_list page = {.size = sizeof page};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&page, sizeof page, list, diag));
    const struct msg_tasks message = {.namespace_name = question_namespace(pawl),
                                      .limit = page.limit,
                                      .workflow_id = bytes_string(page.workflow_id),
                                      .after = bytes_string(page.after),
                                      .words = bytes_string(page.words),
                                      .is_decided = page.is_decided};

    /* A node of an earlier release rejects this kind, whereas it would ignore the two fields. */
    const bool is_search = message.words.size > 0 || message.is_decided;
    const struct question question = {.kind = is_search ? REQUEST_TASK_SEARCH : REQUEST_TASKS,
                                      .message = &message,
                                      .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

static enum pawl_error task_show(struct pawl *pawl, const char *id, bool is_decided,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    const struct msg_tasks message = {.namespace_name = question_namespace(pawl),
                                      .id = bytes_string(id),
                                      .is_decided = is_decided};
    const struct question question = {
        .kind = REQUEST_TASKS, .message = &message, .timeout_ms = pawl->timeout_ms};
    if (answer_out != NULL)
        *answer_out = NULL;
    if (message.id.size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "missing task ID");
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_human_task_show(struct pawl *pawl, const char *id,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return task_show(pawl, id, false, answer_out, diag);
}

enum pawl_error pawl_human_task_show_decided(struct pawl *pawl, const char *id,
                                             struct pawl_answer **answer_out,
                                             struct pawl_diag *diag)
{
    return task_show(pawl, id, true, answer_out, diag);
}

enum pawl_error pawl_human_task_change(struct pawl *pawl,
                                       const struct pawl_human_task_change *change,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_human_task_change given = {.size = sizeof given};
    struct buffer data = {0};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&given, sizeof given, change, diag));
    enum pawl_error error = given.data_json != NULL
                                ? json_read(bytes_string(given.data_json), NULL, &data, diag)
                                : PAWL_OK;
    const struct msg_task_act message = {.namespace_name = question_namespace(pawl),
                                         .id = bytes_string(given.id),
                                         .act = (uint8_t)given.action,
                                         .revision = bytes_string(given.revision),
                                         .data = buffer_bytes(&data)};
    const struct question question = {.kind = REQUEST_TASK,
                                      .message = &message,
                                      .request_id = given.request_id,
                                      .timeout_ms = pawl->timeout_ms};
    if (error == PAWL_OK)
        error = question_wait(pawl, &question, answer_out, diag);
    buffer_done(&data);
    return error;
}
