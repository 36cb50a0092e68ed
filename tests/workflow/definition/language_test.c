/* docs/reference/language/ is true: what it shows is deployed and run, and what it says is refused
 * is.
 *
 *   workflow_language_test PAGE...
 *
 * An example is a ```yaml block. Lines below it say what comes of it:
 *
 *   - `INPUT` gives `OUTPUT`              and behind either, what was done for it, in this order:
 *   - `INPUT` fails with `ERROR TYPE`     after `STEP TYPE`, `STEP TYPE`
 *
 * Workers return what they are given; bank.charge can be reached from its third attempt on. A row
 * of a table whose first cell is a part of a task or a document, under "Unsupported features", is
 * refused.
 */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "proto/text/json.h"
#include "tests/workflow/support/world.h"
#include "workflow/definition/definition.h"
#include "workflow/definition/read/problem.h"
#include "workflow/tasks/kinds.h"

#define HEAD(name)                                                                                 \
    "document: { dsl: '1.0.3', namespace: default, name: " name ", version: '1.0.0' }\n"

enum { STEPS_MAX = 16, TURNS_MAX = 100, ATTEMPTS_FAILED = 2 };

static const char *const types[] = {
    "air.offer",  "sea.offer", "bank.charge",  "bank.was-charged", "car.book",
    "car.cancel", "room.book", "room.cancel",  "shipping.book",    "stock.reserve",
    "http",       "shell",     "report.write", "audit.log",        "asyncapi"};
enum { TYPE_COUNT = sizeof types / sizeof types[0] };

struct page {
    const char *path;
    struct world world;
    struct bytes definition; /* the name of the last example; in lasting */
    struct arena lasting;
    unsigned line, example_count, run_count, refused_count, failure_count;
    uint64_t request_last;
    size_t answered; /* hand-outs */
    char done[512];  /* steps completed in a run, as the page lists them */
};

static void fail(struct page *page, const char *what, struct bytes detail)
{
    printf("%s:%u: %s%.*s\n", page->path, page->line, what, (int)detail.size,
           detail.size > 0 ? (const char *)detail.data : "");
    page->failure_count++;
}

/* ---- Running. ---- */

static const struct decision *decide(struct page *page, struct command *command)
{
    command->request = world_id(++page->request_last);
    return world_decide(&page->world, command);
}

static void step_done(struct page *page, const struct world_handout *handout)
{
    const struct msg_handout *message = &handout->handout;
    struct command command = {.kind = CMD_STEP_REPORT,
                              .session = handout->session,
                              .report = {.run = message->run,
                                         .step = message->step,
                                         .fence = message->fence,
                                         .outcome = REPORT_COMPLETED,
                                         .output = message->input}};
    if (bytes_equal(message->type, BYTES_LITERAL("bank.charge")) &&
        message->attempt <= ATTEMPTS_FAILED) {
        command.report.outcome = REPORT_FAILED;
        command.report.fault.type = BYTES_LITERAL("communication");
    } else {
        const size_t size = strlen(page->done);
        (void)snprintf(page->done + size, sizeof page->done - size, "%s`%.*s`",
                       size == 0 ? "" : ", ", (int)message->type.size,
                       (const char *)message->type.data);
    }
    (void)decide(page, &command);
}

/* How a run ended; false: it has not. */
static bool result_find(struct page *page, struct bytes id, enum pawl_error *error_out,
                        struct bytes *answer_out)
{
    const struct msg_target target = {.namespace_name = BYTES_LITERAL("default"),
                                      .workflow_id = id};
    const struct view view = world_view(&page->world);
    struct buffer body = {.limit = 0};
    struct pawl_diag diag;
    struct id128 run;
    codec_encode(&schema_target, &target, &body);
    *error_out = wf_query(page->world.engine, &view, REQUEST_RESULT, buffer_bytes(&body),
                          &page->lasting, answer_out, &run, &diag);
    buffer_done(&body);
    return *error_out != PAWL_E_NOT_READY;
}

/* Fails a run that has stopped at an uncaught error. */
static bool gives_up(struct page *page, struct bytes id)
{
    struct command command = {.kind = CMD_CONTROL,
                              .control = {.act = CONTROL_GIVE_UP,
                                          .namespace_name = BYTES_LITERAL("default"),
                                          .workflow_id = id}};
    return decide(page, &command)->rejection == PAWL_OK;
}

/* Steps are done as they are handed out, and time passes when there is none. */
static bool run_play(struct page *page, struct bytes id, enum pawl_error *error_out,
                     struct bytes *answer_out)
{
    for (int turn = 0; turn < TURNS_MAX; turn++) {
        if (result_find(page, id, error_out, answer_out))
            return true;
        if (page->answered < page->world.handout_count) {
            const struct world_handout handout = page->world.handouts[page->answered++];
            step_done(page, &handout);
            continue;
        }
        if (gives_up(page, id))
            continue;
        const struct shelf_row *timer = world_first(&page->world, TABLE_TIMER);
        if (timer == NULL)
            return false;
        struct command command = {.kind = CMD_TIMER_FIRE,
                                  .timer_key = arena_copy(&page->lasting, timer->key)};
        if (timer_key_due_us(timer->key) > page->world.now_us)
            page->world.now_us = timer_key_due_us(timer->key);
        (void)decide(page, &command);
    }
    return false;
}

static struct bytes value_of(struct page *page, struct bytes json)
{
    struct buffer value = {.limit = 0};
    struct pawl_diag diag = {.line = 0};
    if (json_read(json, NULL, &value, &diag) != PAWL_OK)
        fail(page, "no JSON: ", json);
    const struct bytes copy = arena_copy(&page->lasting, buffer_bytes(&value));
    buffer_done(&value);
    return copy;
}

static void result_check(struct page *page, enum pawl_error error, struct bytes answer,
                         bool is_failure, struct bytes expected)
{
    struct buffer text = {.limit = 0};
    bool is_right = error == (is_failure ? PAWL_E_WORKFLOW_FAILED : PAWL_OK);
    if (is_failure)
        is_right = is_right && bytes_equal(value_map_string(answer, BYTES_LITERAL("type")),
                                           problem_type_canonical(expected));
    else
        is_right = is_right && bytes_equal(answer, value_of(page, expected));
    json_write(answer, JSON_COMPACT, &text);
    if (!is_right)
        fail(page, "it comes to ", buffer_bytes(&text));
    buffer_done(&text);
}

/* What stands between the next two backquotes; at moves behind them. */
static struct bytes quoted(const char **at)
{
    const char *begin = strchr(*at, '`');
    const char *end = begin == NULL ? NULL : strchr(begin + 1, '`');
    if (end == NULL)
        return bytes_of(NULL, 0);
    *at = end + 1;
    return bytes_of(begin + 1, (size_t)(end - begin - 1));
}

static void claim_check(struct page *page, const char *line)
{
    const bool is_failure = strstr(line, "` fails with `") != NULL;
    const struct bytes input = quoted(&line), expected = quoted(&line);
    const char *after = strstr(line, " after ");
    char id[16];
    (void)snprintf(id, sizeof id, "e%u", ++page->run_count);
    struct command command = {.kind = CMD_START,
                              .is_scenario = true,
                              .start = {.namespace_name = BYTES_LITERAL("default"),
                                        .definition = page->definition,
                                        .workflow_id = arena_copy(&page->lasting, bytes_string(id)),
                                        .input = value_of(page, input)}};
    enum pawl_error error;
    struct bytes answer = {NULL, 0};
    page->done[0] = '\0';
    const struct decision *decision = decide(page, &command);
    if (decision->rejection != PAWL_OK)
        fail(page, "refused: ", bytes_string(decision->diag.text));
    else if (!run_play(page, command.start.workflow_id, &error, &answer))
        fail(page, "it does not end", bytes_string(""));
    else
        result_check(page, error, answer, is_failure, expected);
    if (after != NULL && strcmp(after + strlen(" after "), page->done) != 0)
        fail(page, "what is done is ", bytes_string(page->done));
}

/* ---- Reading the page. ---- */

static void example_deploy(struct page *page, struct bytes text)
{
    struct buffer source = {.limit = 0};
    char head[128];
    (void)snprintf(head, sizeof head, HEAD("e%u") "%s", ++page->example_count,
                   bytes_have_prefix(text, BYTES_LITERAL("- ")) ? "do:\n" : "");
    if (!bytes_have_prefix(text, BYTES_LITERAL("document:")))
        buffer_append(&source, head, strlen(head));
    buffer_append(&source, text.data, text.size);
    struct command command = {.kind = CMD_DEPLOY, .deploy = {.source = buffer_bytes(&source)}};
    const struct decision *decision = decide(page, &command);
    if (decision->rejection != PAWL_OK)
        fail(page, "the example above is refused: ", bytes_string(decision->diag.text));
    const struct bytes name = value_map_string(decision->answer, BYTES_LITERAL("name"));
    page->definition = arena_copy(&page->lasting, name);
    buffer_done(&source);
}

static bool is_unsupported(const char *before, struct bytes part, const char *behind)
{
    char text[512];
    struct definition *definition = NULL;
    struct pawl_diag diag;
    (void)snprintf(text, sizeof text, HEAD("r") "%s%.*s%s", before, (int)part.size,
                   (const char *)part.data, behind);
    enum pawl_error error = definition_read(bytes_string(text), task_kinds, &definition, &diag);
    if (error == PAWL_OK)
        definition_free(definition);
    return error == PAWL_E_UNSUPPORTED;
}

static void refusal_check(struct page *page, const char *line)
{
    const struct bytes part = quoted(&line);
    page->refused_count++;
    if (!is_unsupported("do: [ { a: { ", part, " } } ]") &&
        !is_unsupported("", part, "\ndo: [ { a: { set: {} } } ]"))
        fail(page, "this is not refused: ", part);
}

static void page_read(struct page *page, FILE *file)
{
    char line[512];
    struct buffer example = {.limit = 0};
    bool is_example = false, is_refused = false;
    while (fgets(line, sizeof line, file) != NULL) {
        page->line++;
        line[strcspn(line, "\n")] = '\0';
        if (strcmp(line, "```yaml") == 0) {
            is_example = true;
        } else if (is_example && strcmp(line, "```") == 0) {
            example_deploy(page, buffer_bytes(&example));
            is_example = false;
            example.size = 0;
        } else if (is_example) {
            buffer_append(&example, line, strlen(line));
            buffer_append(&example, "\n", 1);
        } else if (strncmp(line, "## ", 3) == 0) {
            is_refused = strcmp(line, "## Unsupported features") == 0;
        } else if (is_refused && strncmp(line, "| `", 3) == 0) {
            refusal_check(page, line);
        } else if (strstr(line, "` gives `") != NULL || strstr(line, "` fails with `") != NULL) {
            claim_check(page, line);
        }
    }
    buffer_done(&example);
}

int main(int argc, char **argv)
{
    static struct page page;
    struct bytes served[TYPE_COUNT];
    if (argc < 2) {
        fprintf(stderr, "usage: %s PAGE...\n", argv[0]);
        return 2;
    }
    for (size_t i = 0; i < TYPE_COUNT; i++)
        served[i] = world_type(&page.lasting, "default", types[i]);
    world_init(&page.world);
    enum pawl_error error =
        dispatch_session_put(page.world.dispatch, world_id(1000000), served, TYPE_COUNT, 2);
    assert(error == PAWL_OK);
    for (int i = 1; i < argc; i++) {
        FILE *file = fopen(argv[i], "r");
        assert(file != NULL);
        page.path = argv[i];
        page.line = 0;
        page_read(&page, file);
        (void)fclose(file);
    }
    printf("%u examples, %u runs, %u refusals: %u wrong\n", page.example_count, page.run_count,
           page.refused_count, page.failure_count);
    world_done(&page.world);
    arena_done(&page.lasting);
    return page.failure_count == 0 && page.run_count > 0 && page.refused_count > 0 ? 0 : 1;
}
