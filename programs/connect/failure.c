#include "programs/connect/failure.h"

#include <assert.h>
#include <stdio.h>

#include "programs/common/exec/outcome.h"
#include "programs/connect/http/exchange.h"
#include "programs/connect/response_data.h"
#include "proto/base/utf8.h"
#include "proto/messages/remote_messages.h"

enum { CAUSE_BYTES_MAX = 2000 };

/* An operator needs the service's answer to supply the step's result. */
static void acceptance_append(struct call *call)
{
    const struct answer *answer = call->acceptance;
    const size_t size = utf8_cut(bytes_string(call->detail), CAUSE_BYTES_MAX).size;
    char *end = call->detail + size;

    if (answer == NULL) {
        snprintf(end, sizeof call->detail - size, "; the step has taken effect");
        return;
    }

    const char *location = answer_header(answer, "Location");
    const char *excerpt = answer_excerpt(call, answer);
    snprintf(end, sizeof call->detail - size,
             "; the service accepted the call with status %ld%s%s%s%s", answer->status,
             location != NULL ? " and the location " : "",
             location != NULL ? request_place(call, &(struct request){.uri = location}) : "",
             excerpt[0] != '\0' ? ", and answered: " : "", excerpt);
}

/* The effect `done` would allow a refund of work that never happened, or complete a compensation,
 * and a retry could repeat the work. */
static void doubt_report(struct call *call)
{
    struct pawl_problem *problem = &call->problem;
    const size_t size = utf8_cut(bytes_string(call->detail), CAUSE_BYTES_MAX).size;
    const char *location =
        call->acceptance != NULL ? answer_header(call->acceptance, "Location") : NULL;

    snprintf(call->detail + size, sizeof call->detail - size,
             "; the service redirected the request%s%s, and has not confirmed it",
             location != NULL ? " to " : "",
             location != NULL ? request_place(call, &(struct request){.uri = location}) : "");
    problem->type = "outcome-unknown";
    problem->effect = PAWL_EFFECT_UNKNOWN;
    problem->is_final = true;
    problem->is_retryable = false;
    (void)pawl_task_fail_as(call->task, problem, NULL);
}

/* The errors of parsers and expressions quote their input too, so the whole message is replaced. */
static void response_withhold(struct call *call)
{
    char status[60] = "";
    if (call->response.answer.status != 0)
        snprintf(status, sizeof status, " after a response with status %ld",
                 call->response.answer.status);

    snprintf(call->detail, sizeof call->detail, "%s has failed%s; " OUTCOME_WITHHELD,
             pawl_task_type(call->task), status);
    call->acceptance = NULL;
    call->response = (struct step_response){0};
}

void failure_report(struct call *call)
{
    struct pawl_problem *problem = &call->problem;
    assert(problem->type != NULL && problem->detail == call->detail);
    if (call->privacy == PRIVACY_ANSWERED || call->privacy == PRIVACY_REDUCED)
        response_withhold(call);
    if (call->is_unconfirmed) {
        doubt_report(call);
        return;
    }

    problem->effect = effect_total(&call->effect);
    if (problem->effect == PAWL_EFFECT_DONE)
        acceptance_append(call);

    /* A cluster below version 13 ignores the effect, and goes by the type, title and finality. */
    const bool is_unanswered =
        strcmp(problem->type, "communication") == 0 || strcmp(problem->type, "timeout") == 0;
    if (problem->effect == PAWL_EFFECT_UNKNOWN && is_unanswered && !problem->is_final &&
        call_is_at_most_once(call))
        problem->type = "outcome-unknown";
    if (call->has_succeeded || problem->effect == PAWL_EFFECT_DONE)
        problem->title = REPORT_UNDELIVERABLE;
    problem->is_final |= !call_can_repeat(call);

    problem->is_retryable &= !problem->is_final;
    response_data_attach(call);
    (void)pawl_task_fail_as(call->task, problem, NULL);
}
