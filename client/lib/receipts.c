#include "client/lib/receipts.h"

#include "client/lib/question.h"

enum pawl_error receipt_ask(struct pawl *pawl, struct bytes answer, struct pawl_answer **answer_out,
                            struct pawl_diag *diag)
{
    const struct msg_receipt message = {question_namespace(pawl), answer};
    const struct question question = {
        .kind = REQUEST_RECEIPT, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error log_out_ask(struct pawl *pawl, struct id128 login, struct pawl_answer **answer_out,
                            struct pawl_diag *diag)
{
    const struct msg_revoke message = {.name = BYTES_LITERAL(""), .login = login};
    const struct question question = {
        .kind = REQUEST_LOG_OUT, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error successor_ask(struct pawl *pawl, struct pawl_answer **answer_out,
                              struct pawl_diag *diag)
{
    const struct msg_transfer message = {.node = {NULL, 0}};
    const struct question question = {
        .kind = REQUEST_TRANSFER, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error cluster_resume_ask(struct pawl *pawl, struct pawl_answer **answer_out,
                                   struct pawl_diag *diag)
{
    const struct msg_members message = {.resumes = true};
    const struct question question = {
        .kind = REQUEST_MEMBERS, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error maintenance_ask(struct pawl *pawl, uint64_t node, struct pawl_answer **answer_out,
                                struct pawl_diag *diag)
{
    const struct msg_drain message = {.node = node, .is_maintenance = true};
    const struct question question = {
        .kind = REQUEST_DRAIN, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error serve_record_ask(struct pawl *pawl, uint64_t version, struct bytes value,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    const struct msg_serve_record message = {.version = version, .value = value};
    const struct question question = {
        .kind = REQUEST_SERVE_RECORD, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error login_record_ask(struct pawl *pawl, const struct msg_serve_record *record,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    enum { TIMEOUT_MS = 3000 };
    struct msg_serve_record message = *record;
    message.namespace_name = question_namespace(pawl);

    const struct question question = {
        .kind = REQUEST_LOGIN_RECORD, .message = &message, .timeout_ms = TIMEOUT_MS};
    return question_wait(pawl, &question, answer_out, diag);
}
