#include "programs/cli/workflow/wait.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "client/lib/answer.h"
#include "programs/cli/code/turns.h"
#include "programs/common/vocabulary/hints.h"
#include "proto/reasons/reasons.h"
#include "proto/value/value.h"
#include "workflow/definition/read/node.h"

/* A look at a run that has not ended: the first one soon, since most end at once or wait long. */
enum { FIRST_LOOK_MS = 2000, LOOK_MS = 10000, LOOK_TIMEOUT_MS = 5000 };

/* What the library's thread hands over. */
struct ending {
    pthread_mutex_t mutex;
    pthread_cond_t changed;
    bool has_come;
    enum pawl_error error;
    char *json; /* the output, or the error of the workflow; NULL: none */
    struct pawl_diag diag;
    struct pawl_answer *failure; /* kept for its reason */
};

static void ending_take(struct pawl_answer *answer, void *user)
{
    struct ending *ending = user;
    size_t size;
    pthread_mutex_lock(&ending->mutex);
    ending->error = pawl_answer_error(answer);
    (void)diag_fail(&ending->diag, ending->error, "%s", pawl_answer_detail(answer));
    (void)pawl_answer_msgpack(answer, &size);
    const char *json = ending->error == PAWL_OK || size > 0 ? pawl_answer_json(answer) : NULL;
    ending->json = json != NULL ? strdup(json) : NULL;
    ending->failure = ending->error != PAWL_OK ? answer_keep(answer) : NULL;
    ending->has_come = true;
    pthread_cond_signal(&ending->changed);
    pthread_mutex_unlock(&ending->mutex);
}

/* False: it has not come within that time. */
static bool ending_wait(struct ending *ending, uint32_t ms)
{
    struct timespec until;
    clock_gettime(CLOCK_MONOTONIC, &until);
    until.tv_sec += ms / 1000;
    pthread_mutex_lock(&ending->mutex);
    int timed_out = 0;
    while (!ending->has_come && timed_out == 0)
        timed_out =
            pthread_cond_clockwait(&ending->changed, &ending->mutex, CLOCK_MONOTONIC, &until);
    const bool has_come = ending->has_come;
    pthread_mutex_unlock(&ending->mutex);
    return has_come;
}

/* What holds a run up */

struct hindrance {
    char because[32]; /* "": nothing unusual does */
    struct pawl_diag says;
    const char *hint;
};

/* What whoever waits for an end would not expect. */
static bool is_unusual(struct bytes because)
{
    static const char *const all[] = {"nobody-serves", "places-taken",    "workers-drained",
                                      "workers-away",  "workers-too-old", "paused",
                                      "queued",        "run-limit",       "delayed"};
    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++)
        if (bytes_equal(because, bytes_string(all[i])))
            return true;
    return false;
}

#define TEXT(bytes) (int)(bytes).size, (const char *)(bytes).data

/* The first, in the words of `pawl wf why`. */
static void hindrance_find(struct bytes why, struct hindrance *hindrance)
{
    struct bytes waits, wait;
    struct value_head head;
    *hindrance = (struct hindrance){.because = ""};
    if (!value_map_get(why, BYTES_LITERAL("waits"), &waits))
        return;
    struct value_cursor cursor = value_cursor_of(waits);
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &wait) == PAWL_OK; i++) {
        const struct bytes because = value_map_string(wait, BYTES_LITERAL("because"));
        const struct bytes says = value_map_string(wait, BYTES_LITERAL("says"));
        if (!is_unusual(because))
            continue;
        snprintf(hindrance->because, sizeof hindrance->because, "%.*s", TEXT(because));
        (void)diag_fail(&hindrance->says, PAWL_OK, "%.*s", TEXT(says));
        hindrance->hint = hint_for_wait(wait);

        int64_t incident;
        const struct bytes summary = value_map_string(wait, BYTES_LITERAL("summary"));
        if (summary.size > 0 &&
            value_integer(value_map_part(wait, BYTES_LITERAL("incident")), &incident)) {
            (void)diag_fail(&hindrance->says, PAWL_OK,
                            "an operator must resolve incident %lld: %.*s", (long long)incident,
                            TEXT(summary));
            hindrance->hint = hint_for_code(PAWL_E_INCIDENT_OPEN);
        }
        return;
    }
}

/* False: nobody answers. */
static bool hindrance_ask(struct session *session, const struct pawl_target *target,
                          struct hindrance *hindrance)
{
    struct pawl_answer *answer;
    struct pawl_target run = *target;
    size_t size;
    run.timeout_ms = LOOK_TIMEOUT_MS;
    enum pawl_error error = pawl_why(session->pawl, &run, &answer, NULL);
    if (error == PAWL_OK) {
        const void *data = pawl_answer_msgpack(answer, &size);
        hindrance_find(bytes_of(data, size), hindrance);
    }
    pawl_answer_free(answer);
    return error == PAWL_OK;
}

/* Each is told once, though its sentence may say for how long by now. */
static void look(struct session *session, const struct pawl_target *target, struct hindrance *told)
{
    struct hindrance now = {.because = ""};
    if (!hindrance_ask(session, target, &now) || strcmp(now.because, told->because) == 0)
        return;
    *told = now;
    if (now.because[0] == '\0' || wants_json(session->arguments))
        return;
    fputs("waiting: ", stderr);
    text_lines_print(stderr, bytes_string(now.says.text));
    fputc('\n', stderr);
    hint_print(now.hint);
}

static bool wait_has_type(struct bytes wait, struct bytes type)
{
    const struct bytes events = value_map_part(reason_unpack(wait).values, BYTES_LITERAL("events"));
    struct node_elements filters = node_elements_of(events);
    for (struct bytes filter; node_element_next(&filters, &filter);)
        if (bytes_equal(value_map_string(filter, BYTES_LITERAL("type")), type))
            return true;
    return false;
}

/* An event of a type that the run listens for can still be buffered: a later decision consumes it,
 * which a new leader makes only after loading its rows. */
static const char *buffered_reason(const struct pawl_answer *why, struct bytes type,
                                   bool is_function)
{
    const char *reason = is_function ? "until the function takes it"
                                     : "until the workflow reaches a listen task that matches it";
    size_t size = 0;
    const void *data = why != NULL ? pawl_answer_msgpack(why, &size) : NULL;
    struct node_elements waits =
        node_elements_of(value_map_part(bytes_of(data, size), BYTES_LITERAL("waits")));
    for (struct bytes wait; node_element_next(&waits, &wait);) {
        if (!bytes_equal(value_map_string(wait, BYTES_LITERAL("because")), BYTES_LITERAL("event")))
            continue;
        if (wait_has_type(wait, type))
            return "for the listening task, which takes it if its filter matches";
        reason =
            "although the workflow is listening; if it stays buffered, check its type and data";
    }
    return reason;
}

/* `event` must be an element of `list`. */
static bool is_first_of_type(struct bytes list, struct bytes event)
{
    const struct bytes type = value_map_string(event, BYTES_LITERAL("type"));
    struct node_elements events = node_elements_of(list);
    for (struct bytes other; node_element_next(&events, &other) && other.data != event.data;)
        if (bytes_equal(value_map_string(other, BYTES_LITERAL("type")), type))
            return false;
    return true;
}

void pending_events_print(struct session *session, const struct pawl_target *target, FILE *file)
{
    struct pawl_answer *answer;
    struct pawl_target run = *target;
    struct bytes event;
    size_t size;
    run.timeout_ms = LOOK_TIMEOUT_MS;
    struct pawl_answer *why = NULL;
    const bool has_waits = pawl_why(session->pawl, &run, &why, NULL) == PAWL_OK;
    if (pawl_show(session->pawl, &run, &answer, NULL) == PAWL_OK) {
        const void *data = pawl_answer_msgpack(answer, &size);
        const struct bytes list =
            value_map_part(bytes_of(data, size), BYTES_LITERAL("pendingEvents"));
        const bool is_function = turns_are_listed(bytes_of(data, size));
        struct node_elements events = node_elements_of(list);
        while (node_element_next(&events, &event)) {
            if (!is_first_of_type(list, event))
                continue;
            fputs("note: the event \"", file);
            const struct bytes type = value_map_string(event, BYTES_LITERAL("type"));
            text_print(file, type);
            fprintf(file, "\" is buffered %s\n",
                    buffered_reason(has_waits ? why : NULL, type, is_function));
        }
    }
    pawl_answer_free(why);
    pawl_answer_free(answer);
}

void replaced_run_print(struct bytes answer)
{
    const struct bytes run = value_map_string(answer, BYTES_LITERAL("replacedRun"));
    if (run.size == 0)
        return;
    (void)fflush(stdout);
    fputs("note: this replaces a failed run, which can no longer be retried; see pawl wf why ",
          stderr);
    text_print(stderr, run);
    fputc('\n', stderr);
}

/* The end */

static const char *overdue_tell(struct session *session, const struct pawl_target *target,
                                bool has_started)
{
    struct hindrance hindrance = {.because = ""};
    const char *within = session->arguments->values[OPTION_TIMEOUT];
    (void)hindrance_ask(session, target, &hindrance);
    (void)diag_fail(&session->diag, PAWL_E_TIMEOUT, "%s and has not finished within %s%s%s",
                    has_started ? "the workflow has started" : "the workflow is running",
                    within != NULL ? within : "the time limit",
                    hindrance.because[0] != '\0' ? ": " : "; it continues", hindrance.says.text);
    return hindrance.hint;
}

/* After a start, no error of the wait may report that nothing changed. */
static enum exit_code failure_print(struct session *session, enum pawl_error error,
                                    const char *hint, bool has_started)
{
    return error_print_outcome(session->arguments, error, session_reason(session, error),
                               session->diag.text, hint, has_started ? "accepted" : "none");
}

/* No end was heard of. The run goes on all the same. */
static enum exit_code unheard_print(struct session *session, const struct pawl_target *target,
                                    enum pawl_error error, bool has_started)
{
    char hint[512];
    const char *id = target->run != NULL ? target->run : target->workflow_id;
    const char *advice =
        error == PAWL_E_TIMEOUT ? overdue_tell(session, target, has_started) : NULL;
    snprintf(hint, sizeof hint,
             "%s%spawl wf result %s keeps waiting; pawl wf show prints its state",
             advice != NULL ? advice : "", advice != NULL ? "; " : "", id);
    return failure_print(session, error, has_started || error == PAWL_E_TIMEOUT ? hint : NULL,
                         has_started);
}

static enum exit_code ending_print(struct session *session, const struct pawl_target *target,
                                   const struct ending *ending, bool has_started)
{
    enum exit_code code = EXIT_OK;
    session->diag = ending->diag;
    if (ending->error == PAWL_E_WORKFLOW_FAILED)
        code = failure_print(session, ending->error,
                             "pawl wf show and pawl wf history print the details", has_started);
    else if (ending->error == PAWL_E_INCIDENT_OPEN)
        code = failure_print(session, ending->error, NULL, has_started);
    else if (ending->error != PAWL_OK)
        return unheard_print(session, target, ending->error, has_started);
    if (ending->json != NULL) {
        json_text_print(stdout, bytes_string(ending->json));
        putchar('\n');
    }
    return code;
}

enum exit_code result_await(struct session *session, const struct pawl_target *target,
                            bool has_started)
{
    struct ending ending = {.mutex = PTHREAD_MUTEX_INITIALIZER,
                            .changed = PTHREAD_COND_INITIALIZER};
    struct hindrance told = {.because = ""};
    enum pawl_error error =
        pawl_result_async(session->pawl, target, ending_take, &ending, &session->diag);
    if (error != PAWL_OK)
        return failure_print(session, error, NULL, has_started);
    for (uint32_t ms = FIRST_LOOK_MS; !ending_wait(&ending, ms); ms = LOOK_MS)
        look(session, target, &told);

    /* The target can borrow from the answer of the start. */
    struct pawl_answer *started = session->answer;
    session->answer = ending.failure;
    enum exit_code code = ending_print(session, target, &ending, has_started);
    session_answer_take(session, started);
    free(ending.json);
    return code;
}
