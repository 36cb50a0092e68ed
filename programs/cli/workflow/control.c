/* pawl wf cancel, terminate, pause, resume, retry, skip, set, move, migrate, fork, delete */
#include <stdio.h>
#include <string.h>

#include "programs/cli/batch/deleted_files.h"
#include "programs/cli/erasure/of_cluster.h"
#include "programs/cli/repair/consequence_view.h"
#include "programs/cli/repair/outcomes.h"
#include "programs/cli/repair/repair_flags.h"
#include "programs/cli/workflow/children.h"
#include "programs/cli/workflow/commands.h"
#include "programs/cli/workflow/history.h"
#include "programs/cli/workflow/loops.h"
#include "programs/common/shell/target.h"
#include "proto/base/limits.h"
#include "proto/messages/client_messages.h"
#include "proto/text/json.h"
#include "proto/value/value.h"
#include "proto/value/value_merge.h"

#define RETRY_HINT "pawl wf retry continues it"
#define WHY_HINT   "pawl wf why names the next repair"

static int64_t number_of(struct bytes answer, const char *key)
{
    struct bytes value;
    int64_t number = 0;
    if (value_map_get(answer, bytes_string(key), &value))
        (void)value_integer(value, &number);
    return number;
}

/* "order-17b goes on from /do/2/charge, as run 018..." */
static void told_fork(struct bytes answer)
{
    const struct bytes run = value_map_string(answer, BYTES_LITERAL("run"));
    const struct bytes undoer = value_map_string(answer, BYTES_LITERAL("undoneBy"));
    text_print(stdout, value_map_string(answer, BYTES_LITERAL("workflowId")));
    fputs(" continues from ", stdout);
    text_print(stdout, value_map_string(answer, BYTES_LITERAL("task")));
    printf(", as run %.*s\n", (int)run.size, (const char *)run.data);
    if (undoer.size > 0 && !bytes_equal(undoer, run))
        printf("cancelling this run does not compensate the earlier steps; run %.*s remains "
               "responsible for them\n",
               (int)undoer.size, (const char *)undoer.data);

    const long long restarted = number_of(answer, "restartedCount");
    if (restarted > 0)
        printf("warning: this run also repeats %lld %s that had not finished at that step, with "
               "new idempotency keys; work that the original run has done since is done twice\n",
               restarted,
               restarted == 1 ? "concurrent step or child workflow"
                              : "concurrent steps or child workflows");
}

/* A pause does not reach the children that the workflow waits for. */
static void children_print(struct bytes answer)
{
    enum { CHILDREN_SHOWN = 3 };
    struct bytes children, child;
    struct value_head head;
    if (!value_map_get(answer, BYTES_LITERAL("awaitedChildren"), &children))
        return;
    struct value_cursor cursor = value_cursor_of(children);
    if (value_next(&cursor, &head) != PAWL_OK)
        return;
    const uint32_t shown = head.count > CHILDREN_SHOWN + 1 ? CHILDREN_SHOWN : head.count;
    for (uint32_t i = 0; i < shown && value_take(&cursor, &child) == PAWL_OK; i++) {
        const struct bytes id = value_map_string(child, BYTES_LITERAL("workflowId"));
        printf("its child workflow is not paused; to pause it: pawl wf pause %.*s -n ",
               (int)id.size, (const char *)id.data);
        text_print(stdout, value_map_string(child, BYTES_LITERAL("namespace")));
        putchar('\n');
    }
    if (shown < head.count)
        printf("%u more child workflows are not paused; repeat the command with -o json to list "
               "them\n",
               head.count - shown);
}

static void discarded_print(struct bytes answer, const char *key, const char *noun)
{
    const long long count = number_of(answer, key);
    if (count > 0)
        printf("%lld %s%s discarded\n", count, noun, count == 1 ? " is" : "s are");
}

static void version_effects_print(struct bytes answer)
{
    if (value_map_is_true(answer, BYTES_LITERAL("dataUnchecked")))
        puts("its data was not checked against that version, because the check is too complex");
    const struct bytes batch = value_map_string(answer, BYTES_LITERAL("batch"));
    if (batch.size > 0)
        printf("the batch %.*s continues the other runs of its version that have stopped there\n",
               (int)batch.size, (const char *)batch.data);
    if (number_of(answer, "renewedCompensations") > 0)
        printf("%lld pending compensation(s) get the arguments of that version\n",
               (long long)number_of(answer, "renewedCompensations"));
    if (number_of(answer, "outdatedCompensations") > 0)
        printf("%lld pending compensation(s) keep their old arguments; to change them, repeat the "
               "command with --renew-compensations\n",
               (long long)number_of(answer, "outdatedCompensations"));
}

/* What has become of it, in a sentence. */
static void result_print(struct bytes answer, bool is_cancel, const char *hint)
{
    const struct bytes status = value_map_string(answer, BYTES_LITERAL("status"));
    const struct bytes limit = value_map_string(answer, BYTES_LITERAL("limitAt"));
    const struct bytes version = value_map_string(answer, BYTES_LITERAL("version"));
    const int64_t to_undo = number_of(answer, "toUndo"), draining = number_of(answer, "draining");
    const struct bytes warning = value_map_part(answer, BYTES_LITERAL("warning"));
    const bool is_deferred = bytes_equal(value_map_string(warning, BYTES_LITERAL("reason")),
                                         BYTES_LITERAL("cancel-deferred"));
    const bool is_kept = value_map_is_true(answer, BYTES_LITERAL("kept"));
    if (value_map_string(answer, BYTES_LITERAL("from")).size > 0) {
        told_fork(answer);
        return;
    }
    text_print(stdout, value_map_string(answer, BYTES_LITERAL("workflowId")));
    printf(" is %.*s", (int)status.size, (const char *)status.data);
    if (version.size > 0)
        printf(", on version %.*s", (int)version.size, (const char *)version.data);
    if (is_deferred)
        printf(", and waits for the outcome of its committing step");
    else if (is_kept)
        printf(", and goes forward, because it has passed its point of no return");
    else if (draining > 0)
        printf(is_cancel ? ", and finishes after %lld running %s"
                         : ", and waits for %lld running %s",
               (long long)draining,
               !is_cancel      ? (draining == 1 ? "step" : "steps")
               : draining == 1 ? "step and its compensation or commit"
                               : "steps and their compensations or commits");
    else if (limit.size > 0 && (is_cancel || to_undo > 0)) /* a clean-up has a time limit */
        printf("; %sit cleans up, and then compensates any work that it has not committed",
               is_cancel ? "the cancel is accepted: " : "");
    else if (to_undo > 0)
        printf(", and finishes after compensation: %lld %s remaining", (long long)to_undo,
               to_undo == 1 ? "step" : "steps");
    else if (bytes_equal(status, BYTES_LITERAL("paused")) && limit.size > 0)
        printf("; its timeouts keep running, and the first expires at %.*s", (int)limit.size,
               (const char *)limit.data);
    else if (version.size > 0 && bytes_equal(status, BYTES_LITERAL("faulted")))
        printf("; %s", hint);
    putchar('\n');
    if (is_kept)
        puts("the cancel is kept, so the workflow does not continue as a new run");
    else if (value_map_is_true(answer, BYTES_LITERAL("committed")))
        puts(
            "the cancel is too late for the work that it has committed, but compensates any other");
    version_effects_print(answer);
    consequences_print(answer);
    children_print(answer);
    discarded_print(answer, "discardedSignals", "unconsumed signal");
    discarded_print(answer, "discardedCompensations", "pending compensation");
    if (bytes_equal(status, BYTES_LITERAL("deleted")))
        discarded_print(answer, "unknownOutcomes", "unknown outcome");
    else
        unknown_outcomes_print(answer);
    deleted_children_print(answer);
    const long long children = number_of(answer, "children");
    if (children > 0)
        printf("%lld child %s afterwards; pawl wf why then reports any unknown outcomes\n",
               children, children == 1 ? "workflow stops" : "workflows stop");
}

static void told(struct bytes answer)
{
    result_print(answer, false, RETRY_HINT);
}

static void cancel_print(struct bytes answer)
{
    result_print(answer, true, RETRY_HINT);
}

static void migrate_unrepeatable_print(struct bytes answer)
{
    result_print(answer, false, WHY_HINT);
}

static void warning_write(FILE *file, struct bytes answer)
{
    const struct bytes message = value_map_string(value_map_part(answer, BYTES_LITERAL("warning")),
                                                  BYTES_LITERAL("message"));
    if (message.size == 0)
        return;
    fputs("warning: ", file);
    text_print(file, message);
    fputc('\n', file);
}

static void warning_print(struct bytes answer)
{
    warning_write(stdout, answer);
}

static void continuation_print(struct bytes answer)
{
    told(answer);
    warning_write(stderr, answer);
}

static void settle_print(struct bytes answer)
{
    const struct bytes status = value_map_string(answer, BYTES_LITERAL("status"));
    fputs("settled; ", stdout);
    told(answer);
    if (bytes_equal(status, BYTES_LITERAL("paused")) ||
        bytes_equal(status, BYTES_LITERAL("faulted")))
        puts(WHY_HINT);
    warning_print(answer);
}

static void settle_continuing_print(struct bytes answer)
{
    fputs("settled; ", stdout);
    text_print(stdout, value_map_string(answer, BYTES_LITERAL("workflowId")));
    puts(" continues by itself");
    consequences_print(answer);
    unknown_outcomes_print(answer);
    warning_print(answer);
}

static void set_hint_print(struct bytes answer, const char *hint)
{
    fputs("changed the data of ", stdout);
    text_print(stdout, value_map_string(answer, BYTES_LITERAL("workflowId")));
    printf("; %s\n", hint);
    warning_print(answer);
}

static void set_stopped_print(struct bytes answer)
{
    set_hint_print(answer, RETRY_HINT);
}

static void set_unrepeatable_print(struct bytes answer)
{
    set_hint_print(answer, WHY_HINT);
}

/* A change of data leaves the status as it is. */
static void set_print(struct bytes answer)
{
    const struct bytes status = value_map_string(answer, BYTES_LITERAL("status"));
    fputs("changed the data of ", stdout);
    text_print(stdout, value_map_string(answer, BYTES_LITERAL("workflowId")));
    printf(", which is %.*s\n", (int)status.size, (const char *)status.data);
    warning_print(answer);
}

static void told_change(struct bytes answer, const char *key)
{
    struct bytes change, value;
    if (!value_map_get(answer, bytes_string(key), &change))
        return;
    for (int i = 0; i < 2; i++) {
        const char *when = i == 0 ? "before" : "after";
        struct buffer text = {0};
        if (value_map_get(change, bytes_string(when), &value))
            json_write(value, JSON_COMPACT, &text);
        printf("%s %-6s ", key, when);
        text_print(stdout, buffer_bytes(&text));
        putchar('\n');
        buffer_done(&text);
    }
}

/* "/do/1/pay continues as /do/2/pay" */
static void told_tasks(struct bytes answer)
{
    struct bytes tasks, task;
    struct value_head head;
    if (!value_map_get(answer, BYTES_LITERAL("tasks"), &tasks))
        return;
    struct value_cursor cursor = value_cursor_of(tasks);
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &task) == PAWL_OK; i++) {
        const struct bytes how = value_map_string(task, BYTES_LITERAL("how"));
        const struct bytes before = value_map_string(task, BYTES_LITERAL("before"));
        const char *verb = bytes_equal(how, BYTES_LITERAL("compensable")) ? "is " : "";
        if (before.size == 0) { /* the document itself, which has no name and no other place */
            printf("the workflow itself %s%.*s\n", verb, (int)how.size, (const char *)how.data);
            continue;
        }
        text_print(stdout, before);
        printf(" %s%.*s as ", verb, (int)how.size, (const char *)how.data);
        text_print(stdout, value_map_string(task, BYTES_LITERAL("after")));
        putchar('\n');
    }
}

static void told_dry(struct bytes answer)
{
    fputs("dry run, nothing was changed: ", stdout);
    told(answer);
    told_change(answer, "variables");
    told_change(answer, "input");
    warning_print(answer);
    told_tasks(answer);
    collected_print(answer);
}

typedef void printer(struct bytes answer);

static printer *printer_of(struct session *session, const struct pawl_control *control)
{
    static printer *const set_printers[] = {[NEXT_NOTHING] = set_print,
                                            [NEXT_RETRY] = set_stopped_print,
                                            [NEXT_ASK_WHY] = set_unrepeatable_print};
    if (session->arguments->values[OPTION_DRY_RUN] != NULL)
        return told_dry;
    if (control->act == PAWL_ACT_SET && !wants_json(session->arguments))
        return set_printers[next_repair_find(session)];
    if (control->act == PAWL_ACT_MIGRATE && !wants_json(session->arguments))
        return next_repair_find(session) == NEXT_ASK_WHY ? migrate_unrepeatable_print : told;
    if (control->act == PAWL_ACT_SETTLE)
        return !wants_json(session->arguments) && pause_ends_by_itself(session)
                   ? settle_continuing_print
                   : settle_print;
    if (control->act == PAWL_ACT_RETRY || control->act == PAWL_ACT_SKIP ||
        control->act == PAWL_ACT_MOVE)
        return continuation_print;
    return control->act == PAWL_ACT_CANCEL ? cancel_print : told;
}

/* ---- where it goes on ---- */

static bool is_event(struct bytes event, const char *key, const char *value)
{
    return bytes_equal(value_map_string(event, bytes_string(key)), bytes_string(value));
}

/* What followed from the newest request for that: the event that tells of a skip, and the first
 * task to which anything has happened since. No bytes: none. */
static void places_find(struct bytes events, const char *act, struct bytes *skipped_out,
                        struct bytes *next_out)
{
    struct bytes event;
    struct value_head head;
    struct value_cursor cursor = value_cursor_of(events);
    *skipped_out = *next_out = bytes_of(NULL, 0);
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return;
    bool was_asked = false;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &event) == PAWL_OK; i++) {
        const struct bytes task = value_map_string(event, BYTES_LITERAL("task"));
        if (is_event(event, "event", "asked-for") && is_event(event, "type", act)) {
            *skipped_out = *next_out = bytes_of(NULL, 0);
            was_asked = true;
        } else if (was_asked && is_event(event, "event", "step-skipped")) {
            *skipped_out = event;
        } else if (was_asked && next_out->size == 0 &&
                   !is_event(event, "event", "step-abandoned") &&
                   !(skipped_out->size > 0 && is_event(event, "event", "incident-resolved"))) {
            *next_out = task;
        }
    }
}

static void told_skipped(struct bytes event)
{
    const struct bytes child = value_map_string(event, BYTES_LITERAL("session"));
    text_print(stdout, value_map_string(event, BYTES_LITERAL("task")));
    puts(" is skipped");
    if (child.size == 0)
        return;
    fputs("the child workflow ", stdout);
    text_print(stdout, child);
    puts(" is terminated without compensation");
}

/* The history has it, in the entry of the request: nothing is said where it cannot be had. */
static void places_tell(struct session *session, const char *act)
{
    const struct pawl_target run = {.size = sizeof run,
                                    .run = pawl_answer_text(session->answer, "run"),
                                    .timeout_ms = session->timeout_ms};
    const char *status = pawl_answer_text(session->answer, "status");
    struct pawl_answer *history;
    struct bytes skipped, next;
    if (run.run == NULL || pawl_history(session->pawl, &run, &history, NULL) != PAWL_OK)
        return;
    places_find(history_events(history), act, &skipped, &next);
    if (skipped.size > 0)
        told_skipped(skipped);
    const bool is_ending = number_of(session_value(session), "toUndo") > 0 ||
                           number_of(session_value(session), "draining") > 0;
    if (next.size > 0 && !is_ending && status != NULL && strcmp(status, "running") == 0) {
        fputs("it continues at ", stdout);
        text_print(stdout, next);
        putchar('\n');
    } else if (strcmp(act, "move") == 0 && status != NULL && strcmp(status, "paused") == 0) {
        fputs("it continues at ", stdout);
        text_print(stdout, bytes_string(session->arguments->values[OPTION_TO]));
        puts(" when it is resumed");
    }
    pawl_answer_free(history);
}

/* As the history calls it; NULL: what it does is said by the status. */
static const char *act_that_moves(enum pawl_act act)
{
    if (act == PAWL_ACT_MOVE)
        return "move";
    if (act == PAWL_ACT_RETRY)
        return "retry";
    return act == PAWL_ACT_SKIP ? "skip" : NULL;
}

/* Prints the dry run of a deletion, with the files that its runs refer to. */
static enum exit_code deletion_preview(struct session *session)
{
    struct buffer added = {0}, answer = {0};
    pack_map(&added, 1);
    pack_text(&added, "files");
    const bool is_listed =
        deleted_files_of_run(session, pawl_answer_text(session->answer, "run"), &added);

    if (is_listed && wants_json(session->arguments)) {
        (void)value_map_merge(session_value(session), buffer_bytes(&added), true, &answer);
        answer_json_print(session->arguments, session->schema, buffer_bytes(&answer));
    } else {
        (void)session_answered(session, PAWL_OK, told_dry);
        if (is_listed)
            deleted_files_print(value_map_part(buffer_bytes(&added), BYTES_LITERAL("files")));
    }

    buffer_done(&answer);
    buffer_done(&added);
    return EXIT_OK;
}

static enum exit_code ask(struct session *session, const struct pawl_target *target,
                          enum pawl_act act, const char *options_json)
{
    const struct arguments *arguments = session->arguments;
    const bool has_version = act == PAWL_ACT_MIGRATE || arguments->values[OPTION_VERSION] != NULL;
    char request[37], by[NAME_BYTES_MAX], hint[128];
    struct pawl_control control = {.size = sizeof control,
                                   .act = act,
                                   .workflow_id = target->workflow_id,
                                   .run = target->run,
                                   .by = asker_name(by),
                                   .request_id = arguments->values[OPTION_REQUEST],
                                   .options_json = options_json};
    if (control.request_id == NULL) {
        request_draw(request);
        control.request_id = request[0] != '\0' ? request : NULL;
    }
    const enum pawl_error error =
        pawl_control(session->pawl, &control, &session->answer, &session->diag);
    if (error == PAWL_OK && act == delete_operation(arguments) &&
        arguments->values[OPTION_DRY_RUN] != NULL)
        return deletion_preview(session);
    if (error == PAWL_E_NOT_FOUND)
        return session_missed_or(session,
                                 has_version ? "pawl def ls lists the deployed versions" : NULL);
    if (error == PAWL_E_CONFLICT && act == PAWL_ACT_SKIP)
        return session_fail(session, error,
                            "pawl wf why explains what the workflow is waiting for");
    if (error == PAWL_OK || pawl_error_outcome(error) != PAWL_OUTCOME_UNKNOWN) {
        const enum exit_code code = session_answered(
            session, error, error == PAWL_OK ? printer_of(session, &control) : told);
        if (error == PAWL_OK && act_that_moves(act) != NULL &&
            arguments->values[OPTION_DRY_RUN] == NULL &&
            arguments->values[OPTION_SIGNALS] == NULL && !wants_json(arguments))
            places_tell(session, act_that_moves(act));
        return code;
    }
    snprintf(hint, sizeof hint, "to retry safely, repeat the command with --request %s",
             control.request_id != NULL ? control.request_id : "UUID");
    return session_fail(session, error, hint);
}

static enum exit_code operation_send(struct session *session, const struct pawl_target *target,
                                     bool has_searched_archive)
{
    struct buffer options = {0};
    enum pawl_act act = repair_operation_named(session->arguments->command->verb);
    if (act == PAWL_ACT_DELETE)
        act = delete_operation(session->arguments);

    enum exit_code code = repair_flags_read(session, REPAIR_OF_RUN, bytes_of(NULL, 0),
                                            has_searched_archive, &options);
    if (code == EXIT_OK)
        code = ask(session, target, act, (const char *)options.data);
    buffer_done(&options);
    return code;
}

static enum exit_code operate(struct session *session, const struct pawl_target *target)
{
    return operation_send(session, target, false);
}

/* Any error of the dry run is left to the deletion itself. */
static enum exit_code deletion_check(const struct session *session,
                                     const struct pawl_target *target, bool *has_searched_out)
{
    const struct pawl_control control = {.size = sizeof control,
                                         .act = delete_operation(session->arguments),
                                         .workflow_id = target->workflow_id,
                                         .run = target->run,
                                         .is_dry_run = true};
    struct pawl_answer *answer = NULL;
    struct bytes preview;
    enum exit_code code = EXIT_OK;
    if (pawl_control(session->pawl, &control, &answer, NULL) == PAWL_OK) {
        preview.data = pawl_answer_msgpack(answer, &preview.size);
        code = erasure_check_before_run(session, preview, has_searched_out);
    }
    pawl_answer_free(answer);
    return code;
}

static enum exit_code delete_it(struct session *session, const struct pawl_target *target)
{
    const bool is_dry = session->arguments->values[OPTION_DRY_RUN] != NULL;
    const bool checks = !is_dry && session->arguments->values[OPTION_ONLY_THESE] == NULL;
    bool has_searched_archive = false;
    enum exit_code code = checks ? deletion_check(session, target, &has_searched_archive) : EXIT_OK;
    if (code == EXIT_OK)
        code = operation_send(session, target, has_searched_archive);

    if (code == EXIT_NOT_FOUND || (code == EXIT_OK && is_dry))
        erasure_warn(session, NULL);
    if (code != EXIT_OK || !checks)
        return code;
    return erasure_check_after_run(session, target->workflow_id,
                                   value_map_string(session_value(session), BYTES_LITERAL("run")));
}

enum exit_code workflow_control(const struct arguments *arguments)
{
    return with_target(arguments, operate);
}

enum exit_code workflow_delete(const struct arguments *arguments)
{
    return with_target(arguments, delete_it);
}

/* Without --to there is nothing to ask a cluster for. */
static enum exit_code with_goal(const struct arguments *arguments, const char *missing)
{
    if (arguments->values[OPTION_TO] != NULL)
        return with_target(arguments, operate);
    (void)error_print(arguments, PAWL_E_INVALID, missing, NULL);
    return EXIT_USAGE;
}

enum exit_code workflow_move(const struct arguments *arguments)
{
    return with_goal(arguments, "missing target task; pass --to TASK");
}

enum exit_code workflow_migrate(const struct arguments *arguments)
{
    return with_goal(arguments, "missing target version; pass --to VERSION");
}

enum exit_code workflow_settle(const struct arguments *arguments)
{
    const enum step_effect effect =
        step_effect_parse(bytes_string(arguments->values[OPTION_EFFECT]));
    if (effect == EFFECT_DONE || effect == EFFECT_NONE)
        return with_target(arguments, operate);
    (void)error_print(arguments, PAWL_E_INVALID,
                      "pass --effect done if the step happened, or --effect none if it did not",
                      NULL);
    return EXIT_USAGE;
}
