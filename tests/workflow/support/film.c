#include "tests/workflow/support/film.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "proto/text/json.h"
#include "tests/workflow/support/film_show.h"
#include "tests/workflow/support/old_rows.h"
#include "workflow/query/why.h"

enum { WORDS_MAX = 24 };

struct line {
    char *words[WORDS_MAX];
    size_t count;
};

static struct session *session_of(struct film *film, const char *name)
{
    for (size_t i = 0; i < film->session_count; i++)
        if (strcmp(film->sessions[i].name, name) == 0)
            return &film->sessions[i];
    assert(film->session_count < SESSIONS_MAX);
    struct session *session = &film->sessions[film->session_count];
    (void)snprintf(session->name, sizeof session->name, "%s", name);
    session->id = world_id(0x5e55000 + film->session_count++);
    return session;
}

/* The value of NAME=VALUE among the words; NULL: not there. */
static const char *option(const struct line *line, const char *name)
{
    size_t size = strlen(name);
    for (size_t i = 1; i < line->count; i++)
        if (strncmp(line->words[i], name, size) == 0 && line->words[i][size] == '=')
            return line->words[i] + size + 1;
    return NULL;
}

static bool has_word(const struct line *line, const char *word)
{
    for (size_t i = 1; i < line->count; i++)
        if (strcmp(line->words[i], word) == 0)
            return true;
    return false;
}

/* The JSON among the words from `first` on as a value in the lasting arena; no bytes: none. */
static struct bytes json_of(struct film *film, const struct line *line, size_t first)
{
    for (size_t i = first; i < line->count; i++) {
        const char *word = line->words[i];
        if (strchr("{[\"-0123456789tfn", word[0]) == NULL || strchr(word, '=') != NULL ||
            strcmp(word, "final") == 0)
            continue;
        struct buffer buffer = {.limit = 0};
        struct pawl_diag diag = {.line = 0};
        enum pawl_error error = json_read(bytes_string(word), NULL, &buffer, &diag);
        if (error != PAWL_OK)
            fprintf(film->out, "  (bad JSON: %s)\n", diag.text);
        struct bytes value = arena_copy(&film->lasting, buffer_bytes(&buffer));
        buffer_done(&buffer);
        return value;
    }
    return bytes_of(NULL, 0);
}

/* ---- Types: T is one of the namespace "test", SPACE/T of another. ---- */

static struct bytes type_named(struct film *film, const char *word)
{
    char space[NAME_BYTES_MAX];
    const char *slash = strchr(word, '/');
    (void)snprintf(space, sizeof space, "%.*s", slash != NULL ? (int)(slash - word) : 4,
                   slash != NULL ? word : "test");
    return world_type(&film->lasting, space, slash != NULL ? slash + 1 : word);
}

static void decide(struct film *film, const struct command *command)
{
    const struct decision *decision = world_decide(&film->world, command);
    if (!film->is_quiet)
        show_decision(film, decision);
}

/* ---- Commands. False: the words are none. ---- */

static bool do_worker(struct film *film, const struct line *line)
{
    struct bytes types[WORDS_MAX];
    if (line->count < 4)
        return false;
    for (size_t i = 3; i < line->count; i++)
        types[i - 3] = type_named(film, line->words[i]);
    return dispatch_session_put(film->world.dispatch, session_of(film, line->words[1])->id, types,
                                line->count - 3,
                                (uint32_t)strtoul(line->words[2], NULL, 10)) == PAWL_OK;
}

static bool do_gone(struct film *film, const struct line *line)
{
    if (line->count != 2)
        return false;
    struct world *world = &film->world;
    struct session *session = session_of(film, line->words[1]);
    dispatch_session_remove(world->dispatch, session->id);
    for (size_t i = 0, count = world->handout_count; i < count; i++) {
        struct world_handout *handout = &world->handouts[i];
        struct arena arena = {.limit = 0};
        struct bytes value;
        bool is_out = id128_equal(handout->session, session->id) &&
                      world_get(world, TABLE_HANDOUT,
                                key_handout(&arena, session->id, &handout->handout.fence), &value);
        arena_done(&arena);
        if (!is_out)
            continue;
        struct command command = {.kind = CMD_LEASE_LOST,
                                  .lease = {session->id, handout->handout.fence}};
        decide(film, &command);
    }
    return true;
}

static struct id128 request_of(struct film *film, const struct line *line)
{
    const char *given = option(line, "request");
    return world_id(given != NULL ? strtoul(given, NULL, 10) : 100 + ++film->request_last);
}

/* NULL: it cannot be read. */
static char *file_read(const char *path)
{
    FILE *file = fopen(path, "r");
    char *text = NULL;
    size_t capacity = 0;
    if (file == NULL)
        return NULL;
    if (getdelim(&text, &capacity, '\0', file) < 0) {
        free(text);
        text = NULL;
    }
    (void)fclose(file);
    return text;
}

static bool do_deploy(struct film *film, const struct line *line)
{
    struct command command = {
        .kind = CMD_DEPLOY, .request = request_of(film, line), .deploy = {.source = film->body}};
    const char *path = option(line, "file");
    char *text = path != NULL ? file_read(path) : NULL;
    if (text != NULL)
        command.deploy.source = bytes_string(text);
    decide(film, &command);
    free(text);
    return path == NULL || text != NULL;
}

static bool do_start(struct film *film, const struct line *line)
{
    if (line->count < 3)
        return false;
    const char *conflict = option(line, "conflict"), *reuse = option(line, "reuse");
    const char *version = option(line, "version"), *namespace_name = option(line, "namespace");
    struct msg_start start = {
        .namespace_name = arena_copy(
            &film->lasting, bytes_string(namespace_name != NULL ? namespace_name : "test")),
        .definition = arena_copy(&film->lasting, bytes_string(line->words[1])),
        .workflow_id = strcmp(line->words[2], "-") == 0
                           ? bytes_of(NULL, 0)
                           : arena_copy(&film->lasting, bytes_string(line->words[2])),
        .version = arena_copy(&film->lasting, bytes_string(version)),
        .input = json_of(film, line, 3),
    };
    if (option(line, "priority") != NULL)
        start.priority = (uint8_t)atoi(option(line, "priority"));
    if (conflict != NULL)
        start.on_conflict = strcmp(conflict, "use") == 0     ? ON_CONFLICT_USE_EXISTING
                            : strcmp(conflict, "queue") == 0 ? ON_CONFLICT_QUEUE
                                                             : ON_CONFLICT_TERMINATE;
    if (reuse != NULL)
        start.on_reuse = strcmp(reuse, "failed") == 0 ? ON_REUSE_ALLOW_IF_FAILED : ON_REUSE_REJECT;
    film->last =
        (struct command){.kind = CMD_START, .request = request_of(film, line), .start = start};
    decide(film, &film->last);
    return true;
}

/* The newest hand-out of a step of a workflow, or of any (*); or its K-th from 1. */
static const struct world_handout *handout_of(struct film *film, const struct line *line)
{
    const struct world_handout *found = NULL;
    const char *which = option(line, "handout");
    unsigned long wanted = which != NULL ? strtoul(which, NULL, 10) : 0, count = 0;
    unsigned long step = strtoul(line->words[2], NULL, 10);
    for (size_t i = 0; i < film->world.handout_count; i++) {
        const struct world_handout *handout = &film->world.handouts[i];
        if ((strcmp(line->words[1], "*") != 0 &&
             !bytes_equal(handout->handout.workflow_id, bytes_string(line->words[1]))) ||
            handout->handout.step != step)
            continue;
        if (++count == wanted || wanted == 0)
            found = handout;
    }
    return found;
}

static bool report(struct film *film, const struct line *line, const struct msg_report *report)
{
    const struct world_handout *handout = handout_of(film, line);
    if (handout == NULL)
        return false;
    film->last = (struct command){.kind = CMD_STEP_REPORT,
                                  .request = request_of(film, line),
                                  .session = handout->session,
                                  .report = *report};
    film->last.report.run = handout->handout.run;
    film->last.report.step = handout->handout.step;
    film->last.report.fence = handout->handout.fence;
    decide(film, &film->last);
    return true;
}

static bool do_complete(struct film *film, const struct line *line)
{
    if (line->count < 3)
        return false;
    return report(
        film, line,
        &(struct msg_report){.outcome = REPORT_COMPLETED, .output = json_of(film, line, 3)});
}

static bool do_fail(struct film *film, const struct line *line)
{
    if (line->count < 4)
        return false;
    const char *after = option(line, "after");
    struct msg_report failed = {.outcome = REPORT_FAILED};
    failed.fault.type = arena_copy(&film->lasting, bytes_string(line->words[3]));
    failed.fault.is_final = has_word(line, "final");
    if (strcmp(line->words[3], "runtime") == 0) /* the transcripts mean a plain rejection */
        failed.fault.effect = EFFECT_NONE;
    failed.fault.retry_after_ms = after != NULL ? strtoul(after, NULL, 10) : 0;
    (void)value_string(json_of(film, line, 4), &failed.fault.detail);
    return report(film, line, &failed);
}

static bool do_return(struct film *film, const struct line *line)
{
    return line->count == 3 && report(film, line, &(struct msg_report){.outcome = REPORT_RETURNED});
}

static bool do_hand_over(struct film *film, const struct line *line)
{
    return line->count == 3 &&
           report(film, line, &(struct msg_report){.outcome = REPORT_HANDED_OVER});
}

/* The K-th from 1 of all that are kept, by their ids; none: not that many are, or K is NULL. */
static struct id128 run_at(const struct film *film, const char *k)
{
    struct id128 run = {{0}};
    size_t left = k != NULL ? strtoul(k, NULL, 10) : 0;
    for (size_t i = 0; i < film->world.shelf.count && left > 0; i++)
        if (film->world.shelf.row[i].table == TABLE_INSTANCE && --left == 0)
            memcpy(run.byte, film->world.shelf.row[i].key.data, sizeof run.byte);
    return run;
}

/* With the option `run`, the ID is only a placeholder. */
static struct bytes workflow_id_of(const struct line *line)
{
    return bytes_string(option(line, "run") != NULL ? "" : line->words[1]);
}

/* ACT ID [JSON of the output, or {"variables":, "input":, "map":}] [task=T] [version=V] [id=NEW]
 * [incident=N] [run=K, in the place of ID] [reason=R] [dry] [no-history: nothing is recovered]
 * [renew-deadline] */
static bool do_control(struct film *film, const struct line *line)
{
    static const char *const acts[] = {"cancel", "terminate", "pause", "resume",  "retry", "skip",
                                       "delete", "set",       "move",  "migrate", "fork"};
    uint8_t act = CONTROL_CANCEL;
    if (line->count < 2)
        return false;
    while (act <= CONTROL_FORK && strcmp(line->words[0], acts[act - CONTROL_CANCEL]) != 0)
        act++;
    if (act > CONTROL_FORK)
        act = CONTROL_GIVE_UP;
    film->last = (struct command){
        .kind = CMD_CONTROL,
        .request = request_of(film, line),
        .control = {.namespace_name = BYTES_LITERAL("test"),
                    .workflow_id = arena_copy(&film->lasting, workflow_id_of(line)),
                    .run = run_at(film, option(line, "run")),
                    .act = act,
                    .task = arena_copy(&film->lasting, bytes_string(option(line, "task"))),
                    .output = line->count > 2 && line->words[2][0] == '{' ? json_of(film, line, 2)
                                                                          : bytes_of(NULL, 0),
                    .reason = arena_copy(&film->lasting, bytes_string(option(line, "reason"))),
                    .by = arena_copy(&film->lasting, bytes_string(option(line, "by"))),
                    .version = arena_copy(&film->lasting, bytes_string(option(line, "version"))),
                    .new_id = arena_copy(&film->lasting, bytes_string(option(line, "id"))),
                    .accepts_doubt = has_word(line, "accept"),
                    .continues_overdue = has_word(line, "renew-deadline"),
                    .is_dry_run = has_word(line, "dry")}};
    if (option(line, "incident") != NULL)
        film->last.control.incident = (uint32_t)strtoul(option(line, "incident"), NULL, 10);
    if (act == CONTROL_SET || act == CONTROL_MOVE || act == CONTROL_MIGRATE ||
        act == CONTROL_FORK) {
        struct msg_control *set = &film->last.control;
        (void)value_map_get(set->output, BYTES_LITERAL("map"), &set->map);
        (void)value_map_get(set->output, BYTES_LITERAL("variables"), &set->variables);
        (void)value_map_get(set->output, BYTES_LITERAL("input"), &set->input);
        set->output = bytes_of(NULL, 0);
    }
    if (act == CONTROL_FORK || (act == CONTROL_MIGRATE && !has_word(line, "no-history")))
        world_past(&film->world, &film->last);
    decide(film, &film->last);
    return true;
}

/* `publish {...}` to all who listen, `signal ID {...}` to one run. */
static bool do_publish(struct film *film, const struct line *line)
{
    const bool is_signal = line->words[0][0] == 's';
    const char *keep = option(line, "keep");
    if (line->count < (is_signal ? 3u : 2u))
        return false;
    film->last = (struct command){
        .kind = CMD_PUBLISH,
        .request = request_of(film, line),
        .publish = {.namespace_name = BYTES_LITERAL("test"),
                    .event = json_of(film, line, is_signal ? 2 : 1),
                    .keep_ms = keep != NULL ? strtoull(keep, NULL, 10) : 0,
                    .by = arena_copy(&film->lasting, bytes_string(option(line, "by"))),
                    .is_for_run = is_signal}};
    if (is_signal)
        film->last.publish.workflow_id = arena_copy(&film->lasting, bytes_string(line->words[1]));
    decide(film, &film->last);
    return true;
}

/* schedule ACT NAME [FROM UNTIL, in milliseconds] */
static bool do_schedule(struct film *film, const struct line *line)
{
    static const char *const acts[] = {"pause", "resume", "trigger", "backfill",
                                       "trigger-respecting-overlap"};
    uint8_t act = SCHEDULE_PAUSE;
    if (line->count < 3)
        return false;
    while (act < SCHEDULE_TRIGGER_RESPECT_OVERLAP &&
           strcmp(line->words[1], acts[act - SCHEDULE_PAUSE]) != 0)
        act++;
    film->last = (struct command){
        .kind = CMD_SCHEDULE,
        .request = request_of(film, line),
        .schedule = {.namespace_name = BYTES_LITERAL("test"),
                     .definition = arena_copy(&film->lasting, bytes_string(line->words[2])),
                     .act = act}};
    if (line->count == 5) {
        const uint64_t begin_us = film->world.now_us - millis(film, film->world.now_us) * 1000;
        film->last.schedule.from_us = begin_us + strtoull(line->words[3], NULL, 10) * 1000;
        film->last.schedule.until_us = begin_us + strtoull(line->words[4], NULL, 10) * 1000;
    }
    decide(film, &film->last);
    return true;
}

/* limit set TYPE JSON, limit remove TYPE, limit pause TYPE [KEY], limit resume TYPE [KEY] */
static bool do_limit(struct film *film, const struct line *line)
{
    static const char *const acts[] = {"set", "remove", "pause", "resume"};
    uint8_t act = LIMIT_SET;
    if (line->count < 3)
        return false;
    while (act < LIMIT_RESUME && strcmp(line->words[1], acts[act - LIMIT_SET]) != 0)
        act++;
    film->last =
        (struct command){.kind = CMD_LIMIT,
                         .request = request_of(film, line),
                         .limit = {.namespace_name = BYTES_LITERAL("test"),
                                   .type = arena_copy(&film->lasting, bytes_string(line->words[2])),
                                   .act = act}};
    if (act == LIMIT_SET)
        film->last.limit.document = json_of(film, line, 3);
    else if (line->count > 3)
        film->last.limit.key = arena_copy(&film->lasting, bytes_string(line->words[3]));
    decide(film, &film->last);
    return true;
}

static bool do_again(struct film *film, const struct line *line)
{
    (void)line;
    decide(film, &film->last);
    return true;
}

static bool do_dispatch(struct film *film, const struct line *line)
{
    if (line->count != 2)
        return false;
    struct command command = {.kind = CMD_DISPATCH, .type = type_named(film, line->words[1])};
    decide(film, &command);
    return true;
}

/* Another node leads, which knows no time zones; or one that does. */
static bool do_zones(struct film *film, const struct line *line)
{
    world_know_zones(&film->world, !has_word(line, "none"));
    return true;
}

static bool do_level(struct film *film, const struct line *line)
{
    if (line->count != 2)
        return false;
    film->world.level = (uint32_t)strtoul(line->words[1], NULL, 10);
    return true;
}

static bool do_old_rows(struct film *film, const struct line *line)
{
    enum { RECORDED_REQUESTS_MAX = 1000 };
    if (line->count != 2)
        return false;

    old_rows_load(&film->world, line->words[1]);
    film->request_last += RECORDED_REQUESTS_MAX;
    return true;
}

static bool do_wait(struct film *film, const struct line *line)
{
    if (line->count != 2)
        return false;
    film->world.now_us += strtoull(line->words[1], NULL, 10) * 1000;
    return true;
}

static bool do_fire(struct film *film, const struct line *line)
{
    const struct shelf_row *row = world_first(&film->world, TABLE_TIMER);
    if (row == NULL) {
        fprintf(film->out, "  no timer\n");
        return true;
    }
    uint64_t due_us = timer_key_due_us(row->key);
    struct command command = {.kind = CMD_TIMER_FIRE,
                              .timer_key = arena_copy(&film->lasting, row->key)};
    if (!has_word(line, "early") && due_us > film->world.now_us)
        film->world.now_us = due_us;
    fprintf(film->out, "  at %" PRIu64 "\n", millis(film, film->world.now_us));
    decide(film, &command);
    return true;
}

/* Timers that are due now fire until there are none, or one is refused, which stays. `settle`: too
 * much to show. */
static bool do_settle(struct film *film, const struct line *line)
{
    const bool is_shown = strcmp(line->words[0], "turn") == 0;
    unsigned count = 0;
    for (;; count++) {
        const struct shelf_row *row = world_first(&film->world, TABLE_TIMER);
        if (row == NULL || timer_key_due_us(row->key) > film->world.now_us)
            break;
        struct command command = {.kind = CMD_TIMER_FIRE,
                                  .timer_key = arena_copy(&film->lasting, row->key)};
        const struct decision *decision = world_decide(&film->world, &command);
        if (is_shown || decision->rejection != PAWL_OK)
            show_decision(film, decision);
        if (decision->rejection != PAWL_OK)
            return true;
    }
    if (!is_shown || count == 0)
        fprintf(film->out, "  %s\n", count == 0 ? "nothing is due" : "went on");
    return true;
}

static void query(struct film *film, enum request_kind kind, struct bytes body)
{
    struct view view = world_view(&film->world);
    struct bytes answer = {NULL, 0};
    struct pawl_diag diag = {.line = 0};
    struct id128 run;
    enum pawl_error error =
        wf_query(film->world.engine, &view, kind, body, &film->lasting, &answer, &run, &diag);
    if (error == PAWL_OK && kind == REQUEST_WHY) /* as a leader tells it that has seen no worker */
        error = wf_why_tell(answer, &(struct workers_seen){.since_us = 0}, film->world.now_us,
                            &film->lasting, &answer);
    if (error != PAWL_OK)
        fprintf(film->out, "  %s: %s\n", pawl_error_name(error), diag.text);
    if (answer.size == 0)
        return;
    struct buffer text = {.limit = 0};
    json_write(answer, JSON_INDENTED, &text);
    buffer_append(&text, "", 1);
    for (char *at = strtok((char *)text.data, "\n"); at != NULL; at = strtok(NULL, "\n"))
        if (kind != REQUEST_WHY || strstr(at, "\"visit\": ") == NULL) /* an opaque sum */
            fprintf(film->out, "  %s\n", at);
    buffer_done(&text);
}

static bool do_query(struct film *film, const struct line *line)
{
    struct buffer body = {.limit = 0};
    const char *word = line->words[0];
    if (line->count == 1 || strcmp(word, "list") == 0 || strcmp(word, "definitions") == 0 ||
        strcmp(word, "limits") == 0) {
        struct msg_list list = {.namespace_name = BYTES_LITERAL("test"),
                                .asked_us = film->world.now_us};
        const char *limit = option(line, "limit");
        const char *after = option(line, "after");
        list.limit = limit != NULL ? (uint32_t)strtoul(limit, NULL, 10) : 0;
        list.after = bytes_string(after);
        list.status = bytes_string(option(line, "status"));
        list.definition = bytes_string(option(line, "definition"));
        codec_encode(&schema_list, &list, &body);
        query(film,
              strcmp(word, "limits") == 0 ? REQUEST_LIMIT_LIST
              : word[0] == 'l'            ? REQUEST_LIST
                                          : REQUEST_DEFINITION_LIST,
              buffer_bytes(&body));
        buffer_done(&body);
        return true;
    }
    if (line->count < 2)
        return false;
    struct msg_target target = {.namespace_name = BYTES_LITERAL("test"),
                                .workflow_id = workflow_id_of(line)};
    (void)id128_parse(bytes_string(option(line, "run")), &target.run);
    codec_encode(&schema_target, &target, &body);
    query(film,
          word[0] == 's'   ? REQUEST_SHOW
          : word[0] == 'h' ? REQUEST_HISTORY
          : word[0] == 'w' ? REQUEST_WHY
                           : REQUEST_RESULT,
          buffer_bytes(&body));
    buffer_done(&body);
    return true;
}

/* batch cancel|terminate|pause|resume|retry|delete [rate=N] [by=B] [reason=R] where QUERY
 * batch migrate version=V [..] where QUERY, batch signal {EVENT} [..] where QUERY */
static bool do_batch(struct film *film, const struct line *line)
{
    static const char *const acts[] = {"cancel", "terminate", "pause", "resume", "retry",
                                       "skip",   "delete",    "set",   "move",   "migrate"};
    struct buffer query = {.limit = 0};
    struct msg_batch batch = {.namespace_name = BYTES_LITERAL("test"), .act = BATCH_BEGIN};
    const char *rate = option(line, "rate");
    size_t at = 2;
    if (line->count < 3)
        return false;
    for (uint8_t i = 0; i < sizeof acts / sizeof acts[0]; i++)
        if (strcmp(line->words[1], acts[i]) == 0)
            batch.control.act = i + CONTROL_CANCEL;
    while (at < line->count && strcmp(line->words[at], "where") != 0)
        at++;
    while (++at < line->count) {
        buffer_append(&query, " ", query.size > 0);
        buffer_append(&query, line->words[at], strlen(line->words[at]));
    }
    batch.query = arena_copy(&film->lasting, buffer_bytes(&query));
    batch.event = line->words[2][0] == '{' ? json_of(film, line, 2) : bytes_of(NULL, 0);
    batch.rate = rate != NULL ? (uint32_t)strtoul(rate, NULL, 10) : 0;
    batch.control.by = arena_copy(&film->lasting, bytes_string(option(line, "by")));
    batch.control.reason = arena_copy(&film->lasting, bytes_string(option(line, "reason")));
    batch.control.version = arena_copy(&film->lasting, bytes_string(option(line, "version")));
    film->last =
        (struct command){.kind = CMD_BATCH, .request = request_of(film, line), .batch = batch};
    decide(film, &film->last);
    (void)id128_parse(value_map_string(film->world.decision.answer, BYTES_LITERAL("batch")),
                      &film->batch);
    buffer_done(&query);
    return true;
}

/* The newest batch waits (hold), goes on (unhold) or stops for good (drop). */
static bool do_hold(struct film *film, const struct line *line)
{
    const char first = line->words[0][0];
    const enum batch_act act = first == 'h'   ? BATCH_PAUSE
                               : first == 'u' ? BATCH_RESUME
                                              : BATCH_STOP;
    film->last = (struct command){
        .kind = CMD_BATCH,
        .request = request_of(film, line),
        .batch = {.namespace_name = BYTES_LITERAL("test"), .act = act, .batch = film->batch}};
    decide(film, &film->last);
    return true;
}

/* What a reader finds for batches now is decided, each step at its time. `twice`: as if the reader
 * had not seen it yet. */
static bool do_sweep(struct film *film, const struct line *line)
{
    struct view view = world_view(&film->world);
    struct list found;
    if (wf_batch_plan(film->world.engine, &view, film->world.now_us, (struct list){NULL, 0},
                      &(struct id128){{0}}, &film->lasting, &found) != PAWL_OK)
        return false;
    const struct batch_step *steps = found.elements;
    for (size_t i = 0; i < found.count * (has_word(line, "twice") ? 2 : 1); i++) {
        const struct command command = {.kind = CMD_BATCH_STEP,
                                        .batch_step = steps[i % found.count]};
        if (command.batch_step.at_us > film->world.now_us)
            film->world.now_us = command.batch_step.at_us;
        fprintf(film->out, "  at %" PRIu64 "\n", millis(film, film->world.now_us));
        decide(film, &command);
    }
    if (found.count == 0)
        fprintf(film->out, "  no batch goes on\n");
    return true;
}

static bool do_batches(struct film *film, const struct line *line)
{
    struct buffer body = {.limit = 0};
    const struct msg_batch wanted = {.namespace_name = BYTES_LITERAL("test"),
                                     .batch = has_word(line, "newest") ? film->batch
                                                                       : (struct id128){{0}}};
    codec_encode(&schema_batch, &wanted, &body);
    query(film, REQUEST_BATCHES, buffer_bytes(&body));
    buffer_done(&body);
    return true;
}

static bool do_quota(struct film *film, const struct line *line)
{
    film->last = (struct command){
        .kind = CMD_QUOTA,
        .request = request_of(film, line),
        .quota = {.namespace_name = BYTES_LITERAL("test"), .document = json_of(film, line, 1)}};
    decide(film, &film->last);
    return true;
}

static bool do_used(struct film *film, const struct line *line)
{
    const struct view view = world_view(&film->world);
    struct quotas_found found;
    (void)line;
    for (;;) {
        if (wf_quotas_find(&view, &film->lasting, &found) != PAWL_OK || found.named.count == 0)
            return false;
        if (found.range.namespace_name.size == 0)
            break;
        (void)world_decide(&film->world,
                           &(struct command){.kind = CMD_CENSUS, .census = found.range});
    }
    const struct named_quota *quota = found.named.elements;
    fprintf(film->out, "  %" PRId64 " open, %" PRId64 " bytes, %" PRIu64 " missed\n",
            quota->row.used.open_count, quota->row.used.stored_bytes, quota->row.missed_count);
    return true;
}

static bool do_rows(struct film *film, const struct line *line)
{
    (void)line;
    show_tables(film);
    return true;
}

static const struct {
    const char *name;
    bool (*run)(struct film *film, const struct line *line);
} commands[] = {
    {"worker", do_worker},     {"gone", do_gone},           {"deploy", do_deploy},
    {"start", do_start},       {"complete", do_complete},   {"fail", do_fail},
    {"return", do_return},     {"hand-over", do_hand_over}, {"again", do_again},
    {"dispatch", do_dispatch}, {"zones", do_zones},         {"wait", do_wait},
    {"fire", do_fire},         {"show", do_query},          {"history", do_query},
    {"result", do_query},      {"list", do_query},          {"definitions", do_query},
    {"rows", do_rows},         {"settle", do_settle},       {"cancel", do_control},
    {"terminate", do_control}, {"pause", do_control},       {"resume", do_control},
    {"retry", do_control},     {"skip", do_control},        {"set", do_control},
    {"move", do_control},      {"give-up", do_control},     {"migrate", do_control},
    {"fork", do_control},      {"publish", do_publish},     {"signal", do_publish},
    {"turn", do_settle},       {"schedule", do_schedule},   {"limit", do_limit},
    {"limits", do_query},      {"batch", do_batch},         {"batches", do_batches},
    {"sweep", do_sweep},       {"hold", do_hold},           {"unhold", do_hold},
    {"drop", do_hold},         {"quota", do_quota},         {"used", do_used},
    {"delete", do_control},    {"level", do_level},         {"old-rows", do_old_rows},
    {"why", do_query},
};

static bool line_command_run(struct film *film, const struct line *line)
{
    for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++)
        if (line->count > 0 && strcmp(line->words[0], commands[i].name) == 0)
            return commands[i].run(film, line);
    return false;
}

/* Words are separated by spaces, but not inside braces, brackets and quotes. */
static void split(char *text, struct line *line)
{
    int depth = 0;
    bool is_quoted = false;
    line->count = 0;
    for (char *at = text; *at != '\0'; at++) {
        if (*at == '"')
            is_quoted = !is_quoted;
        if (!is_quoted)
            depth += (*at == '{' || *at == '[') - (*at == '}' || *at == ']');
        bool is_start = at == text || at[-1] == '\0';
        if (*at == ' ' && depth == 0 && !is_quoted)
            *at = '\0';
        else if (is_start && line->count < WORDS_MAX)
            line->words[line->count++] = at;
    }
}

/* The lines under a command that begin with "| ", without that. */
static void body_read(struct film *film, const char *at)
{
    struct buffer body = {.limit = 0};
    while (at[0] == '|') {
        size_t size = strcspn(at, "\n");
        if (size > 2)
            buffer_append(&body, at + 2, size - 2);
        buffer_append(&body, "\n", 1);
        fprintf(film->out, "%.*s\n", (int)size, at);
        at += size + (at[size] == '\n');
    }
    film->body = arena_copy(&film->lasting, buffer_bytes(&body));
    buffer_done(&body);
}

static bool line_run(struct film *film, const char *at, size_t size)
{
    char text[4096];
    struct line line;
    fprintf(film->out, "%.*s\n", (int)size, at);
    (void)snprintf(text, sizeof text, "%.*s", (int)size - 2, at + 2);
    split(text, &line);
    film->is_quiet = has_word(&line, "quiet");
    body_read(film, at + size + (at[size] == '\n'));
    if (line_command_run(film, &line))
        return true;
    fprintf(film->out, "  (not a command)\n");
    return false;
}

bool film_run(const char *script, FILE *out)
{
    struct film film = {.out = out};
    bool is_right = true;
    world_init(&film.world);
    film.began_us = film.world.now_us;
    for (const char *at = script; *at != '\0';) {
        size_t size = strcspn(at, "\n");
        if (strncmp(at, "> ", 2) == 0)
            is_right = line_run(&film, at, size) && is_right;
        else if (strncmp(at, "  ", 2) != 0 && at[0] != '|')
            fprintf(out, "%.*s\n", (int)size, at);
        at += size + (at[size] == '\n');
    }
    world_done(&film.world);
    arena_done(&film.lasting);
    return is_right;
}
