/* pawl wf ... */
#include <stdio.h>

#include "client/reuse_names.h"
#include "programs/cli/archive/target.h"
#include "programs/cli/code/turns.h"
#include "programs/cli/repair/outcomes.h"
#include "programs/cli/workflow/commands.h"
#include "programs/cli/workflow/loops.h"
#include "programs/cli/workflow/wait.h"
#include "programs/common/shell/json_given.h"
#include "programs/common/shell/target.h"
#include "proto/base/limits.h"
#include "proto/messages/traceparent.h"
#include "proto/text/json.h"
#include "proto/value/value.h"
#include "workflow/time/timestamp.h"

static void started_print(struct session *session, FILE *file)
{
    bool is_existing = value_map_is_true(session_value(session), BYTES_LITERAL("existing"));
    const char *id = pawl_answer_text(session->answer, "workflowId");
    const char *run = pawl_answer_text(session->answer, "run");
    bool is_queued = value_map_is_true(session_value(session), BYTES_LITERAL("queued"));
    const char *start_at = pawl_answer_text(session->answer, "startAt");
    const char *verb = is_queued ? "queued " : start_at != NULL ? "delayed " : "started ";
    fputs(is_existing ? "existing " : verb, file);
    text_print(file, bytes_string(id != NULL ? id : "-"));
    fprintf(file, "  run %s", run != NULL ? run : "-");
    if (start_at != NULL)
        fprintf(file, "  until %s", start_at);
    fputc('\n', file);
    replaced_run_print(session_value(session));
}

/* The start was accepted, so the exit code is 0, but the run has already failed. */
static void fault_warn(struct bytes answer)
{
    struct bytes fault;
    if (!value_map_get(answer, BYTES_LITERAL("fault"), &fault))
        return;
    const struct bytes detail = value_map_string(fault, BYTES_LITERAL("detail"));
    const struct bytes title = value_map_string(fault, BYTES_LITERAL("title"));
    const struct bytes cause = detail.size > 0 ? detail : title;
    fputs("warning: the workflow failed immediately", stderr);
    fputs(cause.size > 0 ? ": " : "", stderr);
    text_lines_print(stderr, cause);
    fputs("\nhint: pawl wf show prints the error; with --wait, a failure exits with code 7\n",
          stderr);
}

static enum exit_code started(struct session *session)
{
    const char *run = pawl_answer_text(session->answer, "run");
    const struct pawl_target target = {.size = sizeof target,
                                       .workflow_id =
                                           pawl_answer_text(session->answer, "workflowId"),
                                       .run = run,
                                       .timeout_ms = session->timeout_ms};
    bool waits = session->arguments->values[OPTION_WAIT] != NULL;
    if (!waits && wants_json(session->arguments))
        answer_json_print(session->arguments, session->schema, session_value(session));
    else if (!wants_json(session->arguments))
        started_print(session, waits ? stderr : stdout);
    if (!waits && !wants_json(session->arguments))
        fault_warn(session_value(session));
    return waits ? result_await(session, &target, true) : EXIT_OK;
}

static enum exit_code start_run(struct session *session, struct pawl_start *start)
{
    char request[37], hint[128];
    if (start->request_id == NULL) {
        request_draw(request);
        start->request_id = request[0] != '\0' ? request : NULL;
    }
    enum pawl_error error = pawl_start(session->pawl, start, &session->answer, &session->diag);
    if (error == PAWL_OK)
        return started(session);
    if (error == PAWL_E_NOT_FOUND)
        return session_fail(
            session, error,
            "pawl def ls lists the deployed definitions; select another namespace with -n");
    if (error == PAWL_E_EXISTS &&
        (start->on_reuse == PAWL_REUSE_UNSTATED || start->on_reuse == PAWL_REUSE_ALLOW))
        return session_fail(session, error,
                            "pass --on-conflict use-existing to reuse the open run, "
                            "--on-conflict queue to run after it, or "
                            "--on-conflict terminate to replace it");
    snprintf(hint, sizeof hint, "to retry safely, repeat the command with --request %s",
             start->request_id != NULL ? start->request_id : "UUID");
    bool is_unknown = pawl_error_outcome(error) == PAWL_OUTCOME_UNKNOWN;
    return session_fail(session, error, is_unknown ? hint : NULL);
}

/* The value of an option; absent: none. EXIT_OK, or what was printed. */
static enum exit_code json_option(const struct arguments *arguments, enum option option,
                                  struct buffer *value)
{
    char name[32];
    struct pawl_diag diag = {0};
    const char *given = arguments->values[option];
    snprintf(name, sizeof name, "--%s", option_rows[option].name);
    const enum pawl_error error =
        given != NULL ? json_given_read(name, given, value, &diag) : PAWL_OK;
    if (error == PAWL_OK)
        return EXIT_OK;
    const enum exit_code code = error_print(arguments, error, diag.text, json_given_advice(given));
    return error == PAWL_E_INVALID ? code : EXIT_USAGE;
}

static enum exit_code start_time_read(const struct arguments *arguments, uint64_t *us_out)
{
    const char *text = arguments->values[OPTION_START_AT];
    const char *problem = text != NULL ? timestamp_parse_instant(bytes_string(text), us_out) : NULL;
    if (problem == NULL)
        return EXIT_OK;

    struct pawl_diag diag = {};
    (void)diag_fail(&diag, PAWL_E_INVALID, "--start-at \"%.64s\": %s", text, problem);
    (void)error_print(arguments, PAWL_E_INVALID, diag.text,
                      "date -Iseconds -d 'tomorrow 9:00' prints a local time with its offset");
    return EXIT_USAGE;
}

static enum exit_code start_given(const struct arguments *arguments, struct bytes input,
                                  const char *attributes)
{
    struct session session;
    struct baggage_text baggage;
    struct pawl_start start = {
        .size = sizeof start,
        .definition = arguments->words[0],
        .version = arguments->values[OPTION_VERSION],
        .workflow_id = arguments->values[OPTION_ID],
        .request_id = arguments->values[OPTION_REQUEST],
        .input_msgpack = input.data,
        .input_msgpack_bytes = input.size,
        .priority = option_number(arguments, OPTION_PRIORITY),
        .attributes_json = attributes,
        .baggage = baggage_escape(arguments->values[OPTION_BAGGAGE], &baggage),
        .on_conflict = (enum pawl_on_conflict)option_choice(arguments, OPTION_ON_CONFLICT),
        .on_reuse = reuse_policy_named(bytes_string(arguments->values[OPTION_ON_REUSE]))};
    if (start_time_read(arguments, &start.start_at_us) != EXIT_OK)
        return EXIT_USAGE;
    if (arguments->values[OPTION_FROM] != NULL)
        return workflow_start_file(arguments, &start);
    enum exit_code code = session_open(&session, arguments);
    if (code == EXIT_OK) {
        code = start_run(&session, &start);
        session_close(&session);
    }
    return code;
}

enum exit_code workflow_start(const struct arguments *arguments)
{
    struct buffer input = {0}, attributes = {0}, text = {0};
    enum exit_code code = json_option(arguments, OPTION_INPUT, &input);
    if (code == EXIT_OK)
        code = json_option(arguments, OPTION_ATTRIBUTES, &attributes);
    if (attributes.size > 0) {
        json_write(buffer_bytes(&attributes), JSON_COMPACT, &text);
        buffer_append(&text, "", 1);
    }
    if (code == EXIT_OK)
        code = start_given(arguments, buffer_bytes(&input), (const char *)text.data);
    buffer_done(&text);
    buffer_done(&attributes);
    buffer_done(&input);
    return code;
}

static enum exit_code result_show(struct session *session, const struct pawl_target *target)
{
    return result_await(session, target, false);
}

enum exit_code workflow_result(const struct arguments *arguments)
{
    return with_target(arguments, result_show);
}

static void show_print(struct bytes answer)
{
    static const struct column columns[] = {{"STEP", "step"},   {"TYPE", "type"},
                                            {"STATE", "state"}, {"ATTEMPT", "attempt"},
                                            {"DETAILS", NULL},  {0}};
    static const char *const apart[] = {"steps",        "loops",     "unknownOutcomes",
                                        "unknownSteps", "noteCount", NULL};
    struct bytes steps, omitted;
    struct buffer converted = {0}, rest = {0};
    names_convert(API_Workflow, answer, &converted);
    map_without(buffer_bytes(&converted), apart, &rest);
    map_print(buffer_bytes(&rest));
    buffer_done(&rest);
    loops_print(answer);
    if (value_map_get(buffer_bytes(&converted), BYTES_LITERAL("steps"), &steps) && steps.size > 1)
        table_print(steps, columns);
    buffer_done(&converted);
    unknown_outcomes_print(answer);
    if (value_map_get(answer, BYTES_LITERAL("omitted"), &omitted))
        fprintf(stderr, "only the newest entries are shown; pawl wf history lists all of them\n");
    download_hint_print(answer);
}

/* `answer` still has the cluster's names. */
static void workflow_print(struct bytes answer)
{
    struct buffer shortened = {0}, converted = {0};
    const bool is_shortened = turns_show_pack(answer, &shortened) && !shortened.is_failed;
    names_convert_values(API_Workflow, is_shortened ? buffer_bytes(&shortened) : answer,
                         &converted);
    show_print(buffer_bytes(&converted));
    buffer_done(&converted);
    buffer_done(&shortened);
}

static enum exit_code instance_show(struct session *session, const struct pawl_target *target)
{
    const enum pawl_error error =
        pawl_show(session->pawl, target, &session->answer, &session->diag);
    if (error == PAWL_E_NOT_FOUND)
        return session_missed(session);
    if (error != PAWL_OK || wants_json(session->arguments))
        return session_answered(session, error, show_print);

    workflow_print(session_value(session));
    return EXIT_OK;
}

static enum exit_code archived_print(const struct arguments *arguments,
                                     const struct archived_run *run)
{
    if (wants_json(arguments))
        json_print(run->workflow);
    else
        workflow_print(run->workflow);
    return EXIT_OK;
}

enum exit_code workflow_show(const struct arguments *arguments)
{
    if (arguments->values[OPTION_ARCHIVE] != NULL)
        return with_archived_run(arguments, archived_print);
    return with_target(arguments, instance_show);
}
