/* pawl event publish, and pawl wf signal: an event, for all who listen or for one workflow. */
#include <stdio.h>
#include <string.h>

#include "client/reuse_names.h"
#include "programs/cli/workflow/commands.h"
#include "programs/cli/workflow/event_argument.h"
#include "programs/cli/workflow/wait.h"
#include "programs/common/shell/json_given.h"
#include "programs/common/shell/session.h"
#include "programs/common/shell/target.h"
#include "proto/messages/traceparent.h"
#include "proto/text/json.h"
#include "proto/value/value.h"

static void told(struct bytes answer)
{
    const struct bytes id = value_map_string(answer, BYTES_LITERAL("id"));
    const struct bytes workflow = value_map_string(answer, BYTES_LITERAL("workflowId"));
    if (value_map_is_true(answer, BYTES_LITERAL("known"))) {
        fputs("the event is a duplicate and was ignored", stdout);
    } else {
        if (value_map_is_true(answer, BYTES_LITERAL("started")))
            fputs("started the workflow and ", stdout);
        fputs(workflow.size > 0 ? "delivered the event to " : "published the event", stdout);
        text_print(stdout, workflow);
    }
    fputs(" (event ID ", stdout);
    text_print(stdout, id);
    puts(")");
    replaced_run_print(answer);
}

/* The signal has been delivered, so no error may report that nothing changed. */
static enum exit_code reply_await(struct session *session, const char *request_id)
{
    enum { WAIT_MS_MAX = 7 * 24 * 3600 * 1000 };
    const struct pawl_reply signal = {.size = sizeof signal,
                                      .run = pawl_answer_text(session->answer, "run"),
                                      .id = pawl_answer_text(session->answer, "id"),
                                      .source = pawl_answer_text(session->answer, "source"),
                                      .wait_ms = session->timeout_ms > 0 &&
                                                         session->timeout_ms < WAIT_MS_MAX
                                                     ? session->timeout_ms
                                                     : WAIT_MS_MAX};
    struct pawl_answer *answer = NULL;
    struct buffer text = {0};
    struct bytes reply = {0};
    char hint[128];
    size_t size;
    enum pawl_error error = pawl_reply(session->pawl, &signal, &answer, &session->diag);
    if (error == PAWL_OK) {
        const void *data = pawl_answer_msgpack(answer, &size);
        if (value_map_get(bytes_of(data, size), BYTES_LITERAL("reply"), &reply))
            json_write(reply, JSON_COMPACT, &text);
        else
            error = diag_fail(&session->diag, PAWL_E_TIMEOUT,
                              "the signal was delivered, but the workflow has not replied in time");
    }
    if (error == PAWL_OK) {
        json_text_print(stdout, buffer_bytes(&text));
        putchar('\n');
    }
    buffer_done(&text);
    snprintf(hint, sizeof hint, "to keep waiting, repeat the command with --request %s",
             request_id != NULL ? request_id : "UUID");
    session_answer_take(session, answer);
    return error == PAWL_OK
               ? EXIT_OK
               : error_print_outcome(session->arguments, error, session_reason(session, error),
                                     session->diag.text,
                                     pawl_error_is_retryable(error) ? hint : NULL, "accepted");
}

static enum exit_code publish(struct session *session, struct pawl_publish *event)
{
    const struct arguments *arguments = session->arguments;
    char request[37], by[NAME_BYTES_MAX], hint[128];
    event->id = arguments->values[OPTION_ID];
    event->source = arguments->values[OPTION_SOURCE];
    event->subject = arguments->values[OPTION_SUBJECT];
    event->keep_ms = option_duration_ms(arguments, OPTION_TTL);
    event->by = asker_name(by);
    event->request_id = arguments->values[OPTION_REQUEST];
    if (event->request_id == NULL) {
        request_draw(request);
        event->request_id = request[0] != '\0' ? request : NULL;
    }
    const enum pawl_error error =
        pawl_publish(session->pawl, event, &session->answer, &session->diag);
    if (error == PAWL_OK && event->reply)
        return reply_await(session, event->request_id);
    if (error == PAWL_E_NOT_FOUND && event->definition == NULL)
        return session_missed_or(session, "the workflow ID comes first: pawl wf signal ID TYPE");
    if (error == PAWL_OK || pawl_error_outcome(error) != PAWL_OUTCOME_UNKNOWN)
        return session_answered(session, error, told);
    snprintf(hint, sizeof hint, "to retry safely, repeat the command with --request %s",
             event->request_id != NULL ? event->request_id : "UUID");
    return session_fail(session, error, hint);
}

/* The event that a word names, as its type or as a whole (@FILE, -), with what --data says. */
static enum exit_code event_send(struct session *session, const char *word,
                                 struct pawl_publish *event)
{
    const char *given = session->arguments->values[OPTION_DATA];
    struct buffer whole = {0}, data = {0};
    enum pawl_error error = event_argument_read(word, &whole, &session->diag);
    const bool is_event_read = error == PAWL_OK;
    if (error == PAWL_OK)
        error = json_given_text("--data", given, &data, &session->diag);
    event->type = whole.size > 0 ? NULL : word;
    event->event_json = (const char *)whole.data;
    event->data_json = (const char *)data.data;
    const enum exit_code code =
        error == PAWL_OK
            ? publish(session, event)
            : session_fail(session, error, is_event_read ? json_given_advice(given) : NULL);
    buffer_done(&whole);
    buffer_done(&data);
    return code;
}

enum exit_code event_publish(const struct arguments *arguments)
{
    struct session session;
    struct pawl_publish event = {.size = sizeof event};
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    code = event_send(&session, arguments->words[0], &event);
    session_close(&session);
    return code;
}

static enum exit_code signal_send(struct session *session, const struct pawl_target *target)
{
    struct pawl_publish event = {.size = sizeof event,
                                 .workflow_id = target->workflow_id,
                                 .run = target->run,
                                 .reply = session->arguments->values[OPTION_REPLY] != NULL};
    const enum exit_code code = event_send(session, session->arguments->words[1], &event);
    if (code == EXIT_OK && !event.reply && !wants_json(session->arguments))
        pending_events_print(session, target, stderr);
    return code;
}

/* The ID is a workflow ID, which need not exist yet. */
static enum exit_code signal_with_start(const struct arguments *arguments)
{
    const char *given = arguments->values[OPTION_INPUT];
    struct session session;
    struct buffer input = {0};
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const enum pawl_error error =
        arguments->values[OPTION_BY] != NULL
            ? diag_fail(&session.diag, PAWL_E_INVALID,
                        "--by cannot be used with --start, which takes a workflow ID")
            : json_given_text("--input", given, &input, &session.diag);
    struct baggage_text baggage;
    struct pawl_publish event = {
        .size = sizeof event,
        .workflow_id = arguments->words[0],
        .definition = arguments->values[OPTION_START],
        .version = arguments->values[OPTION_VERSION],
        .input_json = (const char *)input.data,
        .on_reuse = reuse_policy_named(bytes_string(arguments->values[OPTION_ON_REUSE])),
        .baggage = baggage_escape(arguments->values[OPTION_BAGGAGE], &baggage),
        .reply = arguments->values[OPTION_REPLY] != NULL};
    code = error == PAWL_OK ? event_send(&session, arguments->words[1], &event)
                            : session_fail(&session, error, NULL);
    buffer_done(&input);
    session_close(&session);
    return code;
}

enum exit_code workflow_signal(const struct arguments *arguments)
{
    if (arguments->values[OPTION_START] != NULL)
        return signal_with_start(arguments);
    if (arguments->values[OPTION_INPUT] != NULL || arguments->values[OPTION_VERSION] != NULL)
        return error_print_outcome(arguments, PAWL_E_INVALID, NO_REASON,
                                   "--input and --version need --start",
                                   "pass the event's data with --data", "none");
    if (arguments->values[OPTION_ON_REUSE] != NULL)
        return error_print_outcome(arguments, PAWL_E_INVALID, NO_REASON, "--on-reuse needs --start",
                                   NULL, "none");
    if (arguments->values[OPTION_BAGGAGE] != NULL)
        return error_print_outcome(arguments, PAWL_E_INVALID, NO_REASON, "--baggage needs --start",
                                   NULL, "none");
    return with_target(arguments, signal_send);
}
