/* pawl step complete and pawl step fail: the outcome of a detached step. */
#include <stdio.h>

#include "programs/cli/workflow/commands.h"
#include "programs/common/shell/json_given.h"
#include "programs/common/shell/session.h"
#include "programs/common/shell/target.h"
#include "proto/messages/client_messages.h"
#include "proto/value/value.h"

static void outcome_print(struct bytes answer)
{
    fputs(value_map_is_true(answer, BYTES_LITERAL("repeated"))
              ? "the step was already completed with this result, in "
              : "recorded the outcome of the step in ",
          stdout);
    text_print(stdout, value_map_string(answer, BYTES_LITERAL("workflowId")));
    putchar('\n');
}

static enum exit_code finish_send(struct session *session, struct pawl_step_finish finish)
{
    char request[37], hint[128];
    finish.idempotency_key = session->arguments->words[0];
    finish.request_id = session->arguments->values[OPTION_REQUEST];
    if (finish.request_id == NULL) {
        request_draw(request);
        finish.request_id = request[0] != '\0' ? request : NULL;
    }
    const enum pawl_error error =
        pawl_step_finish(session->pawl, &finish, &session->answer, &session->diag);
    if (error == PAWL_OK || pawl_error_outcome(error) != PAWL_OUTCOME_UNKNOWN)
        return session_answered(session, error, outcome_print);
    snprintf(hint, sizeof hint, "to retry safely, repeat the command with --request %s",
             finish.request_id != NULL ? finish.request_id : "UUID");
    return session_fail(session, error, hint);
}

enum exit_code step_complete(const struct arguments *arguments)
{
    const char *given = arguments->values[OPTION_RESULT];
    struct session session;
    struct buffer output = {0};
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const enum pawl_error error = json_given_text("--result", given, &output, &session.diag);
    const struct pawl_step_finish finish = {.size = sizeof finish,
                                            .output_json = (const char *)output.data};
    code = error == PAWL_OK ? finish_send(&session, finish)
                            : session_fail(&session, error, json_given_advice(given));
    buffer_done(&output);
    session_close(&session);
    return code;
}

enum exit_code step_fail(const struct arguments *arguments)
{
    const enum step_effect effect =
        step_effect_parse(bytes_string(arguments->values[OPTION_EFFECT]));
    const struct pawl_problem problem = {.size = sizeof problem,
                                         .type = arguments->values[OPTION_TYPE],
                                         .detail = arguments->values[OPTION_REASON],
                                         .is_final = arguments->values[OPTION_FINAL] != NULL,
                                         .effect = (enum pawl_effect)effect,
                                         .is_retryable =
                                             arguments->values[OPTION_RETRYABLE] != NULL};
    const struct pawl_step_finish finish = {.size = sizeof finish, .problem = &problem};
    struct session session;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;

    if (problem.is_retryable && (problem.is_final || effect == EFFECT_DONE)) {
        const enum pawl_error error =
            diag_fail(&session.diag, PAWL_E_INVALID, "--retryable contradicts %s",
                      problem.is_final ? "--final" : "--effect done");
        code = session_fail(&session, error, "omit one of them");
    } else {
        code = finish_send(&session, finish);
    }
    session_close(&session);
    return code;
}
