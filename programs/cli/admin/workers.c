/* pawl worker ...; pawl wf why */
#include <stdio.h>

#include "programs/cli/admin/commands.h"
#include "programs/cli/repair/incident_view.h"
#include "programs/cli/repair/outcomes.h"
#include "programs/cli/workflow/loops.h"
#include "programs/cli/workflow/wait.h"
#include "programs/common/shell/target.h"
#include "programs/common/vocabulary/hints.h"
#include "proto/text/json.h"
#include "proto/value/value.h"
#include "workflow/definition/read/node.h"

static void workers_print(struct bytes answer)
{
    static const struct column columns[] = {
        {"PROGRAM", "program"}, {"VERSION", "version"},     {"HOST", "host"},
        {"PID", "pid"},         {"STATE", "state"},         {"BUSY SLOTS", "taken"},
        {"FREE SLOTS", "free"}, {"NAMESPACE", "namespace"}, {"TYPES", "types"},
        {"CONNECTED", "since"}, {"SESSION", "worker"},      {0},
    };
    struct bytes workers;
    if (value_map_get(answer, BYTES_LITERAL("workers"), &workers))
        table_print(workers, columns);
}

/* One below the other, with all that is known. */
static void workers_show(struct bytes answer)
{
    struct bytes workers, worker;
    struct value_head head;
    if (!value_map_get(answer, BYTES_LITERAL("workers"), &workers))
        return;
    struct value_cursor cursor = value_cursor_of(workers);
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &worker) == PAWL_OK; i++) {
        if (i > 0)
            putchar('\n');
        answer_map_print(API_Worker, worker);
    }
}

/* What the list of limits says that holds the steps of a queue; null: nothing. */
static struct bytes held_by(struct bytes queue, struct bytes limits)
{
    const struct bytes space = BYTES_LITERAL("namespace"), type = BYTES_LITERAL("type");
    struct node_elements elements = node_elements_of(limits);
    struct bytes limit;
    while (node_element_next(&elements, &limit))
        if (bytes_equal(value_map_string(limit, space), value_map_string(queue, space)) &&
            bytes_equal(value_map_string(limit, type), value_map_string(queue, type)))
            return value_map_part(limit, BYTES_LITERAL("heldBy"));
    return value_null;
}

static void queues_print(struct bytes queues, struct bytes limits)
{
    static const struct column columns[] = {{"NAMESPACE", "namespace"}, {"TYPE", "type"},
                                            {"WAITING", "count"},       {"OLDEST (S)", "seconds"},
                                            {"BLOCKED BY", "heldBy"},   {0}};
    struct node_elements elements = node_elements_of(queues);
    struct buffer lines = {0};
    struct bytes queue;
    if (elements.left == 0)
        return;
    pack_array(&lines, elements.left);
    while (node_element_next(&elements, &queue)) {
        const struct node_pairs pairs = node_pairs_of(queue);
        int64_t waiting = 0;
        char count[32];
        (void)value_integer(value_map_part(queue, BYTES_LITERAL("waiting")), &waiting);
        snprintf(count, sizeof count, "%lld%s", (long long)waiting,
                 value_map_is_true(queue, BYTES_LITERAL("areMore")) ? "+" : "");
        pack_map(&lines, pairs.left + 2);
        buffer_append(&lines, pairs.cursor.at, (size_t)(pairs.cursor.end - pairs.cursor.at));
        pack_pair_string(&lines, "count", bytes_string(count));
        pack_text(&lines, "heldBy");
        names_convert_values(API_LimitBlocker, held_by(queue, limits), &lines);
    }
    putchar('\n');
    table_print(buffer_bytes(&lines), columns);
    buffer_done(&lines);
}

static struct bytes part_of(struct pawl_answer *answer, const char *key)
{
    size_t size;
    const void *data = pawl_answer_msgpack(answer, &size);
    return value_map_part(bytes_of(data, size), bytes_string(key));
}

/* Below the workers stands what waits for them. */
static enum exit_code queues_tell(struct session *session)
{
    struct pawl_answer *steps = NULL, *limits = NULL;
    enum pawl_error error = pawl_steps(session->pawl, &steps, &session->diag);
    if (error == PAWL_OK)
        error = pawl_limits(session->pawl, NULL, NULL, &limits, &session->diag);
    if (error == PAWL_OK)
        queues_print(part_of(steps, "steps"), part_of(limits, "limits"));
    pawl_answer_free(limits);
    pawl_answer_free(steps);
    return error == PAWL_OK ? EXIT_OK : session_fail(session, error, NULL);
}

static enum exit_code ask(const struct arguments *arguments, void (*print)(struct bytes answer))
{
    struct session session;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const char *worker = arguments->word_count > 0 ? arguments->words[0] : NULL;
    code = session_answered(
        &session, pawl_workers(session.pawl, worker, &session.answer, &session.diag), print);
    if (code == EXIT_OK && worker == NULL && !wants_json(arguments))
        code = queues_tell(&session);
    session_close(&session);
    return code;
}

enum exit_code worker_ls(const struct arguments *arguments)
{
    return ask(arguments, workers_print);
}

enum exit_code worker_show(const struct arguments *arguments)
{
    return ask(arguments, workers_show);
}

enum exit_code worker_drain(const struct arguments *arguments)
{
    struct session session;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const bool is_over = strcmp(arguments->command->verb, "resume") == 0;
    const enum pawl_error error = pawl_worker_drain(session.pawl, arguments->words[0], is_over,
                                                    &session.answer, &session.diag);
    code = error == PAWL_E_NOT_FOUND ? session_missed(&session)
                                     : session_answered(&session, error, workers_print);
    session_close(&session);
    return code;
}

/* ---- why ---- */

enum { ITEMS_SHOWN = 3 };

/* Whether two items of a batch loop wait at one task for the same reason. */
static bool is_alike(struct bytes a, struct bytes b)
{
    static const char *const keys[] = {"task", "because", "detail", "incident"};
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
        if (!bytes_equal(value_map_part(a, bytes_string(keys[i])),
                         value_map_part(b, bytes_string(keys[i]))))
            return false;
    struct bytes items;
    return value_map_get(a, BYTES_LITERAL("items"), &items);
}

/* Counts the waits that are like `wait`: all of them, and those before it. */
static uint32_t alike_count(struct bytes waits, struct bytes wait, uint32_t *earlier_out)
{
    struct value_cursor cursor = value_cursor_of(waits);
    struct value_head head;
    struct bytes other;
    uint32_t count = 0;
    *earlier_out = 0;
    if (value_next(&cursor, &head) != PAWL_OK)
        return 0;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &other) == PAWL_OK; i++)
        if (is_alike(wait, other)) {
            count++;
            *earlier_out += other.data < wait.data;
        }
    return count;
}

/* The indentation keeps a handler's text apart from the lines of this command. */
static void progress_print(struct bytes wait)
{
    struct bytes progress, log = value_map_string(wait, BYTES_LITERAL("log"));
    if (value_map_get(wait, BYTES_LITERAL("progress"), &progress)) {
        struct buffer json = {0};
        json_write(progress, JSON_COMPACT, &json);
        fputs("  progress: ", stdout);
        text_print(stdout, buffer_bytes(&json));
        putchar('\n');
        buffer_done(&json);
    }
    while (log.size > 0) {
        const uint8_t *end = memchr(log.data, '\n', log.size);
        const size_t size = end != NULL ? (size_t)(end - log.data) : log.size;
        const size_t taken = end != NULL ? size + 1 : size;
        fputs("  | ", stdout);
        text_print(stdout, bytes_of(log.data, size));
        putchar('\n');
        log = bytes_of(log.data + taken, log.size - taken);
    }
}

static void why_print(struct bytes answer)
{
    const struct bytes status = value_map_string(answer, BYTES_LITERAL("status"));
    struct bytes waits, wait;
    struct value_head head;
    if (!value_map_get(answer, BYTES_LITERAL("waits"), &waits))
        return;
    struct value_cursor cursor = value_cursor_of(waits);
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return;
    struct value_cursor first = cursor;
    if (head.count == 0 || (value_take(&first, &wait) == PAWL_OK &&
                            bytes_equal(value_map_string(wait, BYTES_LITERAL("because")),
                                        BYTES_LITERAL("unknown-outcomes")))) {
        text_print(stdout, value_map_string(answer, BYTES_LITERAL("workflowId")));
        if (bytes_equal(status, BYTES_LITERAL("waiting")))
            puts(" waits for no step, timer or message, so only a cancel can resume it; if its "
                 "function awaits unrecorded work, the worker's log names the line");
        else
            printf(" is not waiting: it is %.*s\n", (int)status.size, (const char *)status.data);
    }

    struct buffer shown_keys = {0};
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &wait) == PAWL_OK; i++) {
        const struct bytes task = value_map_string(wait, BYTES_LITERAL("task"));
        uint32_t earlier;
        const uint32_t alike = alike_count(waits, wait, &earlier);
        if (earlier > ITEMS_SHOWN)
            continue;
        if (task.size > 0) {
            text_print(stdout, task);
            fputs(": ", stdout);
        }
        if (earlier == ITEMS_SHOWN && alike > ITEMS_SHOWN + 1) {
            printf("%u more items wait for the same reason; -o json lists them\n",
                   alike - ITEMS_SHOWN);
            continue;
        }
        wait_print(answer, wait, &shown_keys);
        progress_print(wait);
        hint_print(wait_hint(wait));
    }
    loops_print(answer);
    listed_work_print(answer, buffer_bytes(&shown_keys));
    undeclared_tasks_print(answer);
    buffer_done(&shown_keys);
}

/* The answer of `why` does not say whether a cancelled run has committed. */
static void commit_print(const struct session *session)
{
    const struct bytes status = value_map_string(session_value(session), BYTES_LITERAL("status"));
    const struct pawl_target run = {.size = sizeof run,
                                    .run = pawl_answer_text(session->answer, "run"),
                                    .timeout_ms = session->timeout_ms};
    struct pawl_answer *shown;
    struct bytes value;
    if (!bytes_equal(status, BYTES_LITERAL("cancelled")) ||
        pawl_show(session->pawl, &run, &shown, NULL) != PAWL_OK)
        return;

    value.data = pawl_answer_msgpack(shown, &value.size);
    if (value_map_is_true(value, BYTES_LITERAL("committed")))
        puts("the cancel was too late for the work that it has committed; its history shows what "
             "was compensated or dropped");
    pawl_answer_free(shown);
}

static enum exit_code why(struct session *session, const struct pawl_target *target)
{
    const enum pawl_error error = pawl_why(session->pawl, target, &session->answer, &session->diag);
    if (error == PAWL_E_NOT_FOUND)
        return session_missed(session);
    const enum exit_code code = session_answered(session, error, why_print);
    if (code == EXIT_OK && !wants_json(session->arguments)) {
        commit_print(session);
        pending_events_print(session, target, stderr);
    }
    return code;
}

enum exit_code workflow_why(const struct arguments *arguments)
{
    return with_target(arguments, why);
}
