/* pawl incident ... */
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "programs/cli/workflow/commands.h"
#include "programs/common/exec/ending.h"
#include "programs/common/shell/json_given.h"
#include "programs/common/shell/session.h"
#include "proto/base/array.h"
#include "proto/base/limits.h"
#include "proto/value/value.h"
#include "workflow/definition/read/node.h"

/* Packs a row with the first line of its detail. `pawl incident show` prints the other lines.
 * `kind` is for a row that has none, and may be NULL. */
static void line_pack(struct bytes row, const char *kind, struct buffer *out)
{
    struct node_pairs pairs = node_pairs_of(row);
    pack_map(out, pairs.left + (kind != NULL));
    if (kind != NULL)
        pack_pair_string(out, "kind", bytes_string(kind));
    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        struct bytes text;
        pack_string(out, pair.key);
        if (!bytes_equal(pair.key, BYTES_LITERAL("detail")) || !value_string(pair.value, &text)) {
            pack_value(out, pair.value);
            continue;
        }

        size_t size = 0;
        while (size < text.size && text.data[size] != '\n')
            size++;
        pack_string(out, bytes_of(text.data, size));
    }
}

/* Two groups can have the same message, so the line has what else tells them apart. */
static void error_line_pack(struct bytes error, struct buffer *out)
{
    const struct bytes effect = value_map_string(error, BYTES_LITERAL("effect"));
    char status[24] = "", kind[64];
    if (value_member_integer(error, "status") != 0)
        snprintf(status, sizeof status, "%lld ", (long long)value_member_integer(error, "status"));
    snprintf(kind, sizeof kind, "%s%s%.*s", status, effect.size > 0 ? "effect " : "",
             TEXT_OF(effect));
    line_pack(error, kind, out);
}

/* Packs a line for what a list leaves out, if anything, and returns the number of lines. */
static uint32_t rest_pack(int64_t count, const char *detail, struct buffer *out)
{
    if (count <= 0)
        return 0;
    pack_map(out, 2);
    pack_pair_unsigned(out, "count", (uint64_t)count);
    pack_pair_string(out, "detail", bytes_string(detail));
    return 1;
}

/* Packs a line for each message of a group that has several, and returns their number. */
static uint32_t message_lines_pack(struct bytes error, struct buffer *out)
{
    struct node_elements messages =
        node_elements_of(value_map_part(error, BYTES_LITERAL("messages")));
    const uint32_t line_count = messages.left;
    int64_t rest = value_member_integer(error, "count");
    if (line_count <= 1)
        return 0;

    for (struct bytes message; node_element_next(&messages, &message);) {
        line_pack(message, NULL, out);
        rest -= value_member_integer(message, "count");
    }
    return line_count + rest_pack(rest, "with other IDs or numbers", out);
}

/* Packs the lines of a cause, and returns their number. A cause with several errors has no example
 * of its own, which would seem to stand for all of them. */
static uint32_t cause_lines_pack(struct bytes cause, struct buffer *out)
{
    static const char *const shared[] = {"namespace",  "cause", "count",   "kind",
                                         "definition", "task",  "raisedAt"};
    enum { SHARED_COUNT = sizeof shared / sizeof shared[0] };
    struct node_elements errors = node_elements_of(value_map_part(cause, BYTES_LITERAL("errors")));
    const uint32_t error_count = errors.left;
    struct bytes error;
    if (error_count <= 1) {
        line_pack(cause, NULL, out);
        return 1 + (node_element_next(&errors, &error) ? message_lines_pack(error, out) : 0);
    }

    pack_map(out, SHARED_COUNT + 1);
    for (size_t i = 0; i < SHARED_COUNT; i++) {
        const struct bytes value = value_map_part(cause, bytes_string(shared[i]));
        pack_text(out, shared[i]);
        pack_value(out, value.size > 0 ? value : value_null);
    }
    pack_pair_string(out, "detail", BYTES_LITERAL("several errors, the most frequent first:"));

    uint32_t line_count = 1 + error_count;
    int64_t rest = value_member_integer(cause, "count");
    while (node_element_next(&errors, &error)) {
        error_line_pack(error, out);
        line_count += message_lines_pack(error, out);
        rest -= value_member_integer(error, "count");
    }
    return line_count + rest_pack(rest, "with other errors", out);
}

static void causes_print(struct bytes answer)
{
    static const struct column columns[] = {
        {"NAMESPACE", "namespace"},   {"CAUSE", "cause"},
        {"COUNT", "count"},           {"KIND", "kind"},
        {"DEFINITION", "definition"}, {"TASK", "task"},
        {"SINCE", "raisedAt"},        {"EXAMPLE", "workflowId"},
        {"DETAIL", "detail"},         {0},
    };
    struct node_elements causes =
        node_elements_of(value_map_part(answer, BYTES_LITERAL("incidents")));
    struct buffer lines = {0}, table = {0};
    uint32_t count = 0;
    for (struct bytes cause; node_element_next(&causes, &cause);)
        count += cause_lines_pack(cause, &lines);

    pack_array(&table, count);
    buffer_append(&table, lines.data, lines.size);
    table_print(buffer_bytes(&table), columns);
    buffer_done(&table);
    buffer_done(&lines);
}

static void incidents_print(struct bytes answer)
{
    static const struct column columns[] = {
        {"NAMESPACE", "namespace"}, {"WORKFLOW", "workflowId"}, {"INCIDENT", "incident"},
        {"SINCE", "raisedAt"},      {"DETAIL", "detail"},       {0},
    };
    struct bytes incidents;
    if (value_map_get(answer, BYTES_LITERAL("incidents"), &incidents))
        table_print(incidents, columns);
}

static enum exit_code list(const struct arguments *arguments, const char *cause,
                           void (*print)(struct bytes answer))
{
    struct session session;
    const struct pawl_incidents wanted = {.size = sizeof wanted,
                                          .cause = cause,
                                          .limit = option_number(arguments, OPTION_LIMIT),
                                          .after = arguments->values[OPTION_AFTER]};
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const enum pawl_error error =
        pawl_incidents(session.pawl, &wanted, &session.answer, &session.diag);
    code = session_answered(&session, error, print);
    const char *next = code == EXIT_OK ? pawl_answer_text(session.answer, "next") : NULL;
    if (next != NULL && !wants_json(arguments))
        fprintf(stderr, "more results: add --after %s\n", next);
    session_close(&session);
    return code;
}

enum exit_code incident_ls(const struct arguments *arguments)
{
    return list(arguments, NULL, causes_print);
}

enum exit_code incident_show(const struct arguments *arguments)
{
    return list(arguments, arguments->words[0], incidents_print);
}

/* ---- resolve ---- */

enum { ASKED_AT_ONCE = 64, LOOK_MS = 100 };

enum progress { NOT_ASKED, ASKED, ANSWERED };

struct incident {
    struct crowd *crowd;
    char workflow_id[WORKFLOW_ID_BYTES_MAX + 1];
    char run[37];
    uint32_t number;
    enum progress progress;
    enum pawl_error error; /* once it is answered */
    bool is_left_open;     /* it was raised after the first use of the request ID */
    char *detail;
};

/* All of a cause, as they were found; each is asked for by itself. */
struct crowd {
    struct incident *at;
    size_t count, capacity;
    pthread_mutex_t mutex;
    pthread_cond_t changed;
    size_t asked_now;
    bool is_unheard;                    /* no answer came in time: nobody else is asked */
    uint64_t end_ms;                    /* monotonic, by --timeout; 0: there is none */
    char elsewhere[NAME_BYTES_MAX + 1]; /* another namespace that has the cause too; "": none */
};

/* A person or the system has had enough. */
static volatile sig_atomic_t is_interrupted;

static void interrupted(int number)
{
    (void)number;
    is_interrupted = 1;
}

/* The first signal has the outcome told, the second one ends the command at once. */
static void signals_take(void)
{
    const struct sigaction action = {.sa_handler = interrupted, .sa_flags = (int)SA_RESETHAND};
    (void)sigaction(SIGINT, &action, NULL);
    (void)sigaction(SIGTERM, &action, NULL);
}

/* How long a request may take; 0: as long as any. False: the time of the command is over. */
static bool time_is_left(const struct crowd *crowd, uint32_t *ms_out)
{
    const uint64_t now_ms = ending_now_ms();
    *ms_out = crowd->end_ms > now_ms ? (uint32_t)(crowd->end_ms - now_ms) : 0;
    return crowd->end_ms == 0 || *ms_out > 0;
}

static void text_copy(struct bytes map, const char *key, char *out, size_t size)
{
    const struct bytes text = value_map_string(map, bytes_string(key));
    snprintf(out, size, "%.*s", (int)text.size, text.size > 0 ? (const char *)text.data : "");
}

/* Of the namespace that is meant, and of one workflow if it is named. */
static bool is_meant(const struct session *session, struct crowd *crowd, struct bytes incident)
{
    const char *workflow_id = session->arguments->values[OPTION_ID];
    const struct bytes space = value_map_string(incident, BYTES_LITERAL("namespace"));
    if (space.size > 0 && !bytes_equal(space, bytes_string(pawl_namespace(session->pawl)))) {
        text_copy(incident, "namespace", crowd->elsewhere, sizeof crowd->elsewhere);
        return false;
    }
    return workflow_id == NULL ||
           bytes_equal(bytes_string(workflow_id),
                       value_map_string(incident, BYTES_LITERAL("workflowId")));
}

static bool page_add(const struct session *session, struct crowd *crowd)
{
    const struct bytes answer = session_value(session);
    struct bytes incidents, incident, number;
    struct value_head head;
    if (!value_map_get(answer, BYTES_LITERAL("incidents"), &incidents))
        return true;
    struct value_cursor cursor = value_cursor_of(incidents);
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return true;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &incident) == PAWL_OK; i++) {
        int64_t integer = 0;
        if (!is_meant(session, crowd, incident))
            continue;
        if (!ARRAY_RESERVE(&crowd->at, &crowd->capacity, crowd->count + 1))
            return false;
        struct incident *added = &crowd->at[crowd->count];
        *added = (struct incident){.crowd = crowd};
        text_copy(incident, "workflowId", added->workflow_id, sizeof added->workflow_id);
        text_copy(incident, "run", added->run, sizeof added->run);
        if (value_map_get(incident, BYTES_LITERAL("incident"), &number))
            (void)value_integer(number, &integer);
        added->number = (uint32_t)integer;
        crowd->count++;
    }
    return true;
}

/* Before the first is resolved: one that stops again is not met twice. */
static enum pawl_error crowd_find(struct session *session, struct crowd *crowd)
{
    char after[3 * NAME_BYTES_MAX] = "";
    do {
        uint32_t left_ms;
        const bool is_time_left = time_is_left(crowd, &left_ms);
        const struct pawl_incidents wanted = {.size = sizeof wanted,
                                              .cause = session->arguments->words[0],
                                              .limit = 1000,
                                              .after = after[0] != '\0' ? after : NULL,
                                              .timeout_ms = left_ms};
        if (!is_time_left || is_interrupted)
            return diag_fail(&session->diag, PAWL_E_TIMEOUT,
                             "timed out while listing the incidents; nothing was resolved");
        TRY(pawl_incidents(session->pawl, &wanted, &session->answer, &session->diag));
        if (!page_add(session, crowd))
            return diag_fail(&session->diag, PAWL_E_NO_MEMORY, "no memory for the incidents");
        const char *next = pawl_answer_text(session->answer, "next");
        snprintf(after, sizeof after, "%s", next != NULL ? next : "");
        pawl_answer_free(session->answer);
        session->answer = NULL;
    } while (after[0] != '\0');
    return PAWL_OK;
}

static void resolved(struct pawl_answer *answer, void *user)
{
    struct incident *incident = user;
    struct crowd *crowd = incident->crowd;
    size_t size;
    const void *data = pawl_answer_msgpack(answer, &size);
    pthread_mutex_lock(&crowd->mutex);
    incident->progress = ANSWERED;
    incident->error = pawl_answer_error(answer);
    incident->is_left_open =
        value_map_is_true(bytes_of(data, size), BYTES_LITERAL("incidentLeftOpen"));
    if (incident->error != PAWL_OK)
        incident->detail = strdup(pawl_answer_detail(answer));
    crowd->is_unheard |= pawl_error_is_retryable(incident->error);
    crowd->asked_now--;
    pthread_cond_signal(&crowd->changed);
    pthread_mutex_unlock(&crowd->mutex);
}

/* Until that few are asked; false: nobody else is to be. Each request ends by itself, so only a
 * signal cuts this short. */
static bool wait_below(struct crowd *crowd, size_t most)
{
    pthread_mutex_lock(&crowd->mutex);
    while (crowd->asked_now > most && !is_interrupted) {
        struct timespec until;
        clock_gettime(CLOCK_MONOTONIC, &until);
        until.tv_nsec += LOOK_MS * 1000000L;
        until.tv_sec += until.tv_nsec / 1000000000L;
        until.tv_nsec %= 1000000000L;
        (void)pthread_cond_clockwait(&crowd->changed, &crowd->mutex, CLOCK_MONOTONIC, &until);
    }
    const bool goes_on = !crowd->is_unheard && !is_interrupted;
    pthread_mutex_unlock(&crowd->mutex);
    return goes_on;
}

/* Of one run: it follows from that of the command, so that all can be asked for again. The number
 * of the incident has no part in it: a run that has stopped again since has another one. */
static void request_of(const struct incident *incident, const char *cause, const char *request,
                       char text_out[37])
{
    struct id128 id = {{0}}, run = {{0}};
    (void)id128_parse(bytes_string(request), &id);
    (void)id128_parse(bytes_string(incident->run), &run);
    const uint64_t mixed = le64_get(run.byte) * UINT64_C(0x9e3779b97f4a7c15) ^
                           le64_get(run.byte + 8) ^ strtoull(cause, NULL, 16);
    le64_put(id.byte + 8, le64_get(id.byte + 8) ^ mixed);
    id128_format(id, text_out);
}

/* The callback may come before the call returns: what it has noted stays. */
static void incident_ask(struct session *session, struct incident *incident,
                         const struct pawl_control *control)
{
    struct crowd *crowd = incident->crowd;
    struct pawl_diag diag = {.text = ""};
    pthread_mutex_lock(&crowd->mutex);
    incident->progress = ASKED;
    crowd->asked_now++;
    pthread_mutex_unlock(&crowd->mutex);
    const enum pawl_error error =
        pawl_control_async(session->pawl, control, resolved, incident, &diag);
    if (error == PAWL_OK)
        return;
    pthread_mutex_lock(&crowd->mutex);
    incident->progress = ANSWERED;
    incident->error = error;
    incident->detail = strdup(diag.text);
    crowd->asked_now--;
    pthread_mutex_unlock(&crowd->mutex);
}

static void crowd_ask(struct session *session, struct crowd *crowd, struct pawl_control control,
                      const char *request)
{
    for (size_t i = 0; i < crowd->count && wait_below(crowd, ASKED_AT_ONCE - 1); i++) {
        struct incident *incident = &crowd->at[i];
        char own[37];
        if (!time_is_left(crowd, &control.timeout_ms))
            break;
        request_of(incident, session->arguments->words[0], request, own);
        control.run = incident->run;
        control.incident = incident->number;
        control.request_id = own;
        incident_ask(session, incident, &control);
    }
    (void)wait_below(crowd, 0);
}

/* ---- what became of them ---- */

enum fate { RESOLVED, NEWER, REFUSED, UNKNOWN, LEFT, FATES };

static enum fate fate_of(const struct incident *incident)
{
    if (incident->progress == NOT_ASKED)
        return LEFT;
    if (incident->progress == ASKED || pawl_error_outcome(incident->error) == PAWL_OUTCOME_UNKNOWN)
        return UNKNOWN;
    if (incident->error == PAWL_OK)
        return incident->is_left_open ? NEWER : RESOLVED;
    return pawl_error_is_retryable(incident->error) ? LEFT : REFUSED;
}

static void refusal_tell(const struct session *session, const struct incident *incident,
                         struct buffer *out)
{
    const struct bytes detail = bytes_string(incident->detail != NULL ? incident->detail : "");
    pack_map(out, 4);
    pack_pair_string(out, "workflowId", bytes_string(incident->workflow_id));
    pack_pair_unsigned(out, "incident", incident->number);
    pack_text(out, "error");
    pack_text(out, pawl_error_name(incident->error));
    pack_pair_string(out, "detail", detail);
    if (wants_json(session->arguments))
        return;
    text_print(stderr, bytes_string(incident->workflow_id));
    fputs(": ", stderr);
    text_print(stderr, detail);
    fputc('\n', stderr);
}

/* Those that are not settled: why, once for all of them, and how to go on. */
static void rest_tell(const struct crowd *crowd, const char *request)
{
    const char *why = is_interrupted ? "interrupted" : "timed out";
    for (size_t i = 0; i < crowd->count && !is_interrupted; i++)
        if (crowd->at[i].detail != NULL && fate_of(&crowd->at[i]) != REFUSED)
            why = crowd->at[i].detail;
    text_print(stderr, bytes_string(why));
    fprintf(stderr, "\nhint: to retry safely, repeat the command with --request %s\n", request);
}

/* Answers may still come meanwhile, and wait. */
static enum exit_code crowd_tell(const struct session *session, struct crowd *crowd,
                                 const char *request)
{
    enum exit_code code = EXIT_OK;
    struct buffer out = {0};
    uint32_t counts[FATES] = {0};
    pthread_mutex_lock(&crowd->mutex);
    for (size_t i = 0; i < crowd->count; i++)
        counts[fate_of(&crowd->at[i])]++;
    const bool is_settled = counts[UNKNOWN] + counts[LEFT] == 0;
    if (!wants_json(session->arguments)) {
        printf("%u resolved, %u rejected", counts[RESOLVED], counts[REFUSED]);
        if (counts[NEWER] > 0)
            printf(", %u left open (newer than this --request)", counts[NEWER]);
        if (!is_settled)
            printf(", %u with unknown outcome, %u not attempted", counts[UNKNOWN], counts[LEFT]);
        putchar('\n');
        (void)fflush(stdout);
    }
    pack_map(&out, 5u + (counts[NEWER] > 0));
    pack_pair_unsigned(&out, "resolved", counts[RESOLVED]);
    if (counts[NEWER] > 0)
        pack_pair_unsigned(&out, "leftOpen", counts[NEWER]);
    pack_pair_unsigned(&out, "unknown", counts[UNKNOWN]);
    pack_pair_unsigned(&out, "notResolved", counts[LEFT]);
    pack_text(&out, "request");
    pack_text(&out, request);
    pack_text(&out, "refused");
    pack_array(&out, counts[REFUSED]);
    for (size_t i = 0; i < crowd->count; i++)
        if (fate_of(&crowd->at[i]) == REFUSED) {
            code = exit_code_of(crowd->at[i].error);
            refusal_tell(session, &crowd->at[i], &out);
        }
    if (wants_json(session->arguments))
        answer_json_print(session->arguments, API_ResolveResult, buffer_bytes(&out));
    if (!is_settled)
        rest_tell(crowd, request);
    pthread_mutex_unlock(&crowd->mutex);
    buffer_done(&out);
    return is_settled ? code : EXIT_UNAVAILABLE;
}

static enum pawl_error act_read(const char *word, enum pawl_act *act_out, struct pawl_diag *diag)
{
    static const struct {
        const char *word;
        enum pawl_act act;
    } acts[] = {{"retry", PAWL_ACT_RETRY}, {"skip", PAWL_ACT_SKIP}, {"give-up", PAWL_ACT_GIVE_UP}};
    for (size_t i = 0; i < sizeof acts / sizeof acts[0]; i++)
        if (strcmp(word, acts[i].word) == 0) {
            *act_out = acts[i].act;
            return PAWL_OK;
        }
    return diag_fail(diag, PAWL_E_INVALID, "unknown resolution \"%s\"; use retry, skip or give-up",
                     word);
}

static enum exit_code nobody_tell(struct session *session, const struct crowd *crowd)
{
    char hint[NAME_BYTES_MAX + 64] =
        "pawl incident ls lists the open incidents; select another namespace with -n";
    if (crowd->elsewhere[0] != '\0')
        snprintf(hint, sizeof hint, "this cause has incidents in another namespace; add -n %s",
                 crowd->elsewhere);
    return session_fail(session,
                        diag_fail(&session->diag, PAWL_E_NOT_FOUND,
                                  "no open incident has this cause in namespace \"%s\"",
                                  pawl_namespace(session->pawl)),
                        hint);
}

static enum exit_code resolve(struct session *session, struct crowd *crowd,
                              struct pawl_control control)
{
    const char *given = session->arguments->values[OPTION_REQUEST];
    char request[37];
    request_draw(request);
    if (given != NULL)
        snprintf(request, sizeof request, "%s", given);
    crowd->end_ms = session->timeout_ms != 0 ? ending_now_ms() + session->timeout_ms : 0;
    signals_take();
    const enum pawl_error error = crowd_find(session, crowd);
    if (error != PAWL_OK)
        return session_fail(session, error, NULL);
    if (crowd->count == 0)
        return nobody_tell(session, crowd);
    crowd_ask(session, crowd, control, request);
    return crowd_tell(session, crowd, request);
}

/* Once no answer can come any more. */
static void crowd_done(struct crowd *crowd)
{
    for (size_t i = 0; i < crowd->count; i++)
        free(crowd->at[i].detail);
    free(crowd->at);
}

enum exit_code incident_resolve(const struct arguments *arguments)
{
    struct session session;
    struct crowd crowd = {.mutex = PTHREAD_MUTEX_INITIALIZER, .changed = PTHREAD_COND_INITIALIZER};
    char by[NAME_BYTES_MAX];
    struct buffer output = {0};
    struct pawl_control control = {
        .size = sizeof control, .reason = arguments->values[OPTION_REASON], .by = asker_name(by)};
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    enum pawl_error error = act_read(arguments->words[1], &control.act, &session.diag);
    if (error == PAWL_OK)
        error =
            json_given_text("--result", arguments->values[OPTION_RESULT], &output, &session.diag);
    control.repeat = arguments->values[OPTION_REPEAT] != NULL;
    control.output_json = (const char *)output.data;
    code =
        error == PAWL_OK ? resolve(&session, &crowd, control) : session_fail(&session, error, NULL);
    buffer_done(&output);
    session_close(&session);
    crowd_done(&crowd);
    return code;
}
