#include "client/event_mentions.h"

#include "client/lib/question.h"

enum pawl_error event_mentions_read(struct pawl *pawl, const char *after,
                                    struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    const struct msg_list message = {.namespace_name = question_namespace(pawl),
                                     .after = bytes_string(after),
                                     .has_details = true};
    const struct question question = {
        .kind = REQUEST_QUOTAS, .message = &message, .timeout_ms = pawl->timeout_ms};

    return question_wait(pawl, &question, answer_out, diag);
}
