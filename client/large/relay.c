/* The calls that only fetch large members. */
#include "client/large/relay.h"

#include "client/lib/question.h"
#include "proto/large/summary.h"
#include "proto/messages/remote_messages.h"

void relay_set(struct pawl *scope, const struct relay *relay)
{
    scope->scope.relay = *relay;
}

enum pawl_error relay_restore(struct pawl *pawl, const struct restoration *given,
                              struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct restoration restoration = *given;
    if (restoration.namespace_name.size == 0)
        restoration.namespace_name = question_namespace(pawl);

    const struct question question = {
        .kind = REQUEST_CHUNK_GET, .restoration = &restoration, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

/* The answer about the first chunk names the member, which is then restored like a result. */
static bool handle_select(struct user_call *call, struct pawl_answer *answer)
{
    (void)call;
    if (answer->error == PAWL_OK)
        answer->value = value_map_part(answer->value, BYTES_LITERAL("handle"));
    return false;
}

enum pawl_error pawl_large_value(struct pawl *pawl, const char *run, const char *id,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    uint8_t member_id[MEMBER_ID_BYTES];
    struct msg_chunk_get message = {.namespace_name = question_namespace(pawl),
                                    .id = bytes_of(member_id, sizeof member_id)};
    if (answer_out != NULL)
        *answer_out = NULL;
    if (!id128_parse(bytes_string(run), &message.run))
        return diag_fail(diag, PAWL_E_INVALID, "invalid run ID \"%s\"; expected a UUID",
                         run != NULL ? run : "");
    if (!member_id_parse(bytes_string(id), member_id))
        return diag_fail(diag, PAWL_E_INVALID,
                         "invalid ID of a large value \"%s\"; expected 64 hexadecimal digits",
                         id != NULL ? id : "");

    const struct question question = {.kind = REQUEST_CHUNK_GET,
                                      .message = &message,
                                      .timeout_ms = pawl->timeout_ms,
                                      .follow_up = handle_select};
    return question_wait(pawl, &question, answer_out, diag);
}
