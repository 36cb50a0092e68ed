/* Request forms, and the caller's requests. */
#include "client/lib/options.h"
#include "client/lib/question.h"
#include "proto/text/json.h"
#include "proto/text/json_quoting.h"

static enum pawl_error page_ask(struct pawl *pawl, enum request_kind kind,
                                const struct pawl_list *list, struct pawl_answer **answer_out,
                                struct pawl_diag *diag)
{
    struct pawl_list page = {.size = sizeof page};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&page, sizeof page, list, diag));
    const struct msg_tasks message = {.namespace_name = question_namespace(pawl),
                                      .limit = page.limit,
                                      .after = bytes_of(page.after, page.after_bytes),
                                      .words = bytes_string(page.query)};
    const struct question question = {
        .kind = kind, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

static enum pawl_error one_ask(struct pawl *pawl, enum request_kind kind, const char *id,
                               struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    const struct msg_tasks message = {.namespace_name = question_namespace(pawl),
                                      .id = bytes_string(id)};
    const struct question question = {
        .kind = kind, .message = &message, .timeout_ms = pawl->timeout_ms};
    if (answer_out != NULL)
        *answer_out = NULL;
    if (message.id.size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "missing %s",
                         kind == REQUEST_FORMS ? "definition" : "ID");
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_request_form_list(struct pawl *pawl, const struct pawl_list *list,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return page_ask(pawl, REQUEST_FORMS, list, answer_out, diag);
}

enum pawl_error pawl_request_form_show(struct pawl *pawl, const char *definition,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return one_ask(pawl, REQUEST_FORMS, definition, answer_out, diag);
}

enum pawl_error pawl_request_list(struct pawl *pawl, const struct pawl_list *list,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return page_ask(pawl, REQUEST_SUBMISSIONS, list, answer_out, diag);
}

enum pawl_error pawl_request_show(struct pawl *pawl, const char *id,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return one_ask(pawl, REQUEST_SUBMISSIONS, id, answer_out, diag);
}

enum pawl_error pawl_request_submit(struct pawl *pawl, const struct pawl_request_submit *submit,
                                    struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_request_submit given = {.size = sizeof given};
    struct buffer input = {0};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&given, sizeof given, submit, diag));
    enum pawl_error error =
        given.input_json != NULL
            ? json_read_input(bytes_string(given.input_json), NULL, &input, diag)
            : PAWL_OK;
    const struct msg_start message = {.namespace_name = question_namespace(pawl),
                                      .definition = bytes_string(given.definition),
                                      .input = buffer_bytes(&input)};
    const struct question question = {.kind = REQUEST_SUBMIT,
                                      .message = &message,
                                      .request_id = given.request_id,
                                      .timeout_ms = pawl->timeout_ms};
    if (error == PAWL_OK)
        error = question_wait(pawl, &question, answer_out, diag);
    buffer_done(&input);
    return error;
}

static enum pawl_error change_ask(struct pawl *pawl, enum task_act act,
                                  const struct pawl_request_change *change,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_request_change given = {.size = sizeof given};
    struct buffer data = {0};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&given, sizeof given, change, diag));

    enum pawl_error error = given.data_json != NULL
                                ? json_read(bytes_string(given.data_json), NULL, &data, diag)
                                : PAWL_OK;
    const struct msg_task_act message = {.namespace_name = question_namespace(pawl),
                                         .id = bytes_string(given.id),
                                         .act = (uint8_t)act,
                                         .revision = bytes_string(given.revision),
                                         .data = buffer_bytes(&data)};
    const struct question question = {.kind = REQUEST_REQUESTER_ACT,
                                      .message = &message,
                                      .request_id = given.request_id,
                                      .timeout_ms = pawl->timeout_ms};
    if (error == PAWL_OK)
        error = question_wait(pawl, &question, answer_out, diag);
    buffer_done(&data);
    return error;
}

enum pawl_error pawl_request_complete(struct pawl *pawl, const struct pawl_request_change *change,
                                      struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return change_ask(pawl, TASK_COMPLETE, change, answer_out, diag);
}

enum pawl_error pawl_request_withdraw(struct pawl *pawl, const struct pawl_request_change *change,
                                      struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return change_ask(pawl, TASK_WITHDRAW, change, answer_out, diag);
}
