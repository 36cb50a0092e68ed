/* pawl top: the cluster at a glance, until q or Ctrl-C. */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "programs/cli/admin/cluster.h"
#include "programs/cli/admin/commands.h"
#include "programs/cli/admin/glance.h"
#include "programs/common/exec/ending.h"
#include "programs/common/shell/screen.h"
#include "proto/value/value.h"

enum { EVERY_MS = 1000 };

struct look { /* of one moment */
    struct buffer report;
    uint64_t at_ms;
};

struct top {
    struct session session;
    struct look now, before;
    struct buffer glance;
    char namespace_name[NAME_BYTES_MAX + 1];
};

/* ---- asking ---- */

static enum pawl_error ask_open(struct pawl *pawl, struct pawl_answer **answer_out,
                                struct pawl_diag *diag)
{
    const struct pawl_list open = {
        .size = sizeof open, .limit = UINT32_MAX, .query = "status in (running, waiting, paused)"};
    return pawl_count(pawl, &open, answer_out, diag);
}

static enum pawl_error ask_workers(struct pawl *pawl, struct pawl_answer **answer_out,
                                   struct pawl_diag *diag)
{
    return pawl_workers(pawl, NULL, answer_out, diag);
}

static enum pawl_error ask_incidents(struct pawl *pawl, struct pawl_answer **answer_out,
                                     struct pawl_diag *diag)
{
    return pawl_incidents(pawl, NULL, answer_out, diag);
}

static enum pawl_error ask_limits(struct pawl *pawl, struct pawl_answer **answer_out,
                                  struct pawl_diag *diag)
{
    return pawl_limits(pawl, NULL, NULL, answer_out, diag);
}

static struct bytes value_of(const struct pawl_answer *answer)
{
    size_t size = 0;
    const void *data = answer != NULL ? pawl_answer_msgpack(answer, &size) : NULL;
    return bytes_of(data, size);
}

/* What all nodes say. Without an answer nothing is known of them. */
static enum pawl_error look(struct top *top)
{
    const struct look earlier = top->before;
    top->before = top->now;
    top->now = earlier;
    buffer_reset(&top->now.report);
    const enum pawl_error error = cluster_look(&top->session, &top->now.report);
    top->now.at_ms = ending_now_ms();
    pawl_answer_free(top->session.answer);
    top->session.answer = NULL;
    if (error == PAWL_OK && top->now.report.size == 0)
        return diag_fail(&top->session.diag, PAWL_E_NOT_BOOTSTRAPPED,
                         "the node is not part of a cluster; see pawl node status");
    return error;
}

/* What only the leader knows; without one nobody is asked any further. */
static enum pawl_error glance(struct top *top, enum pawl_error error)
{
    static enum pawl_error (*const asks[])(struct pawl *, struct pawl_answer **,
                                           struct pawl_diag *) = {
        pawl_steps, ask_workers, ask_incidents, ask_open, ask_limits};
    enum { ASKS = sizeof asks / sizeof asks[0] };
    struct pawl_answer *answers[ASKS] = {NULL};
    const char *what = error == PAWL_OK ? "cannot read the queues" : "no node responds";
    char trouble[sizeof top->session.diag.text + 32] = "";
    for (size_t i = 0; i < ASKS && error == PAWL_OK; i++)
        error = asks[i](top->session.pawl, &answers[i], &top->session.diag);
    if (error != PAWL_OK)
        snprintf(trouble, sizeof trouble, "%s: %s", what, top->session.diag.text);
    const struct glance_sources sources = {.report = buffer_bytes(&top->now.report),
                                           .before = buffer_bytes(&top->before.report),
                                           .between_ms = top->now.at_ms - top->before.at_ms,
                                           .steps = value_of(answers[0]),
                                           .workers = value_of(answers[1]),
                                           .incidents = value_of(answers[2]),
                                           .open = value_of(answers[3]),
                                           .limits = value_of(answers[4]),
                                           .now_s = (uint64_t)time(NULL),
                                           .namespace_name = pawl_namespace(top->session.pawl),
                                           .trouble = trouble};
    buffer_reset(&top->glance);
    glance_make(&sources, &top->glance);
    for (size_t i = 0; i < ASKS; i++)
        pawl_answer_free(answers[i]);
    return error;
}

/* ---- for people ---- */

/* "{key}" stands for what is there. */
static void line_write(FILE *file, struct bytes glance, const char *text)
{
    char key[32];
    int size;
    for (; *text != '\0'; text++)
        if (sscanf(text, "{%31[^}]}%n", key, &size) == 1) {
            field_print(file, glance, key);
            text += size - 1;
        } else {
            fputc(*text, file);
        }
}

static void age_pack(uint64_t seconds, struct buffer *out)
{
    char text[32];
    if (seconds < 120)
        snprintf(text, sizeof text, "%us", (unsigned)seconds);
    else if (seconds < 7200)
        snprintf(text, sizeof text, "%um", (unsigned)(seconds / 60));
    else
        snprintf(text, sizeof text, "%lluh", (unsigned long long)seconds / 3600);
    pack_text(out, text);
}

/* The array, with times as people say them. */
static void rows_tell(struct bytes array, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(array);
    struct value_head rows, row, key;
    struct bytes value;
    int64_t number;
    if (value_next(&cursor, &rows) != PAWL_OK || rows.kind != VALUE_ARRAY)
        return;
    pack_array(out, rows.count);
    for (uint32_t i = 0; i < rows.count && value_next(&cursor, &row) == PAWL_OK; i++) {
        pack_map(out, row.count);
        for (uint32_t k = 0; k < row.count && value_next(&cursor, &key) == PAWL_OK &&
                             value_take(&cursor, &value) == PAWL_OK;
             k++) {
            const bool is_number = value_integer(value, &number) && number >= 0;
            pack_string(out, key.bytes);
            if (is_number && bytes_equal(key.bytes, BYTES_LITERAL("waitingSeconds")))
                age_pack((uint64_t)number, out);
            else
                pack_value(out, value);
        }
    }
}

/* An empty table says nothing. */
static void table_tell(FILE *file, struct bytes glance, const char *key, enum api_schema schema,
                       const struct column *columns)
{
    struct bytes array;
    struct buffer converted = {0}, rows = {0};
    if (value_map_get(glance, bytes_string(key), &array))
        names_convert_values(schema, array, &converted);
    rows_tell(buffer_bytes(&converted), &rows);
    buffer_done(&converted);
    if (rows.size > 1) {
        fputc('\n', file);
        table_write(file, buffer_bytes(&rows), columns);
    }
    buffer_done(&rows);
}

static void glance_tell(FILE *file, struct bytes glance)
{
    static const struct column nodes[] = {
        {"NODE", "name"},           {"ROLE", "role"},       {"UP", "up"}, {"LAG", "behind"},
        {"DISK FREE", "freeBytes"}, {"VERSION", "version"}, {0}};
    static const struct column steps[] = {{"STEPS", "type"},
                                          {"WAITING", "waiting"},
                                          {"LONGEST", "waitingSeconds"},
                                          {"BUSY SLOTS", "taken"},
                                          {"FREE SLOTS", "free"},
                                          {"WORKERS", "workers"},
                                          {"BLOCKED BY", "heldBy"},
                                          {0}};
    static const struct column incidents[] = {{"INCIDENTS", "count"}, {"DEFINITION", "definition"},
                                              {"TASK", "task"},       {"CAUSE", "cause"},
                                              {"DETAIL", "detail"},   {0}};
    static const struct column workers[] = {{"WORKER", "program"},
                                            {"HOST", "host"},
                                            {"PID", "pid"},
                                            {"STATE", "state"},
                                            {"BUSY SLOTS", "taken"},
                                            {"FREE SLOTS", "free"},
                                            {0}};
    const bool are_more = value_map_is_true(glance, BYTES_LITERAL("areMoreOpen"));
    const bool is_led = value_map_string(glance, BYTES_LITERAL("leader")).size > 0;
    line_write(file, glance,
               is_led ? "cluster {cluster}: leader {leader}, {survives} more may fail\n"
                      : "cluster {cluster}: no leader\n");
    line_write(file, glance,
               "workflows: {startedPerSecond} started and {endedPerSecond} finished per second, ");
    line_write(file, glance, are_more ? "at least " : "");
    line_write(file, glance, "{workflowsOpen} open in namespace {namespace}\n");
    line_write(file, glance,
               "steps: {stepsPerSecond} per second, {stepsOut} running, {stepsWaiting} waiting; "
               "incidents: {incidentsWaiting}\n");
    problems_print(file, glance);
    table_tell(file, glance, "nodes", API_ClusterNode, nodes);
    table_tell(file, glance, "steps", API_LimitStatus, steps);
    table_tell(file, glance, "incidents", API_IncidentCause, incidents);
    table_tell(file, glance, "workers", API_Worker, workers);
}

/* ---- the command ---- */

static void convert_in_place(enum api_schema schema, struct buffer *value)
{
    struct buffer converted = {0};
    names_convert(schema, buffer_bytes(value), &converted);
    buffer_done(value);
    *value = converted;
}

/* The API has no such answer, but each field comes from one that it has. */
static void glance_json_print(const struct arguments *arguments, struct bytes glance)
{
    static const char *const apart[] = {"steps", NULL};
    struct buffer rest = {0}, steps = {0}, whole = {0};
    struct value_head head;
    map_without(glance, apart, &rest);
    convert_in_place(API_WorkerList, &rest);
    convert_in_place(API_IncidentCauseList, &rest);
    names_convert(API_LimitStatus, value_map_part(glance, BYTES_LITERAL("steps")), &steps);
    convert_in_place(API_Worker, &steps);
    struct value_cursor pairs = value_cursor_of(buffer_bytes(&rest));
    if (value_next(&pairs, &head) == PAWL_OK) {
        pack_map(&whole, head.count + 1);
        buffer_append(&whole, pairs.at, (size_t)(pairs.end - pairs.at));
        pack_text(&whole, "steps");
        pack_value(&whole, buffer_bytes(&steps));
    }
    answer_json_print(arguments, API_Cluster, buffer_bytes(&whole));
    buffer_done(&whole);
    buffer_done(&steps);
    buffer_done(&rest);
}

static uint32_t every_ms(const struct top *top)
{
    const uint32_t ms = option_number(top->session.arguments, OPTION_EVERY);
    return ms > 0 ? ms : EVERY_MS;
}

/* What is done a second takes two looks. */
static enum exit_code once(struct top *top)
{
    enum pawl_error error = look(top);
    if (error == PAWL_OK) {
        pause_ms(every_ms(top));
        error = look(top);
    }
    error = glance(top, error);
    if (error != PAWL_OK)
        return session_fail(&top->session, error, NULL);
    if (wants_json(top->session.arguments))
        glance_json_print(top->session.arguments, buffer_bytes(&top->glance));
    else
        glance_tell(stdout, buffer_bytes(&top->glance));
    return EXIT_OK;
}

/* Until a signal ends the program. */
static enum exit_code watch(struct top *top)
{
    screen_open();
    for (;;) {
        char *text = NULL;
        size_t size = 0;
        (void)glance(top, look(top)); /* it says what is wrong */
        FILE *file = open_memstream(&text, &size);
        if (file == NULL)
            return EXIT_FAILED;
        glance_tell(file, buffer_bytes(&top->glance));
        if (fclose(file) == 0)
            screen_show(bytes_of(text, size), every_ms(top));
        free(text);
    }
}

/* What is open is counted in all namespaces unless one is named; the rest is told of one. */
static enum exit_code open_in_one(struct top *top, struct arguments *given)
{
    const enum exit_code code = session_open(&top->session, given);
    if (code != EXIT_OK || given->values[OPTION_NAMESPACE] != NULL)
        return code;
    snprintf(top->namespace_name, sizeof top->namespace_name, "%s",
             pawl_namespace(top->session.pawl));
    given->values[OPTION_NAMESPACE] = top->namespace_name;
    session_close(&top->session);
    return session_open(&top->session, given);
}

enum exit_code top_run(const struct arguments *arguments)
{
    const bool is_watched =
        screen_is_there() && !wants_json(arguments) && arguments->values[OPTION_ONCE] == NULL;
    struct arguments given = *arguments;
    struct top top = {.now = {.at_ms = 0}};
    if (is_watched && given.values[OPTION_TIMEOUT] == NULL)
        given.values[OPTION_TIMEOUT] = "2s"; /* what is wrong is told soon */
    enum exit_code code = open_in_one(&top, &given);
    if (code != EXIT_OK)
        return code;
    code = is_watched ? watch(&top) : once(&top);
    buffer_done(&top.now.report);
    buffer_done(&top.before.report);
    buffer_done(&top.glance);
    session_close(&top.session);
    return code;
}
