/* The verbs that run a definition against a worker that plays the connectors.
 *
 * That worker rejects a step as a connector would, and takes Request-Id for the key of `api.pay`.
 * It completes any other step with the result { id: 7 }. An operator accepts every doubt. */
#include <stdlib.h>

#include "proto/base/suggestion.h"
#include "proto/messages/peer_messages.h"
#include "proto/reasons/argument_notes.h"
#include "tests/workflow/variants/verbs.h"
#include "workflow/definition/read/node.h"

static void connectors_attach(void)
{
    static const char *const names[] = {"api.crm", "api.pay", "http",  "openapi",
                                        "sql.db",  "mail.m",  "shell", "work"};
    struct bytes types[sizeof names / sizeof *names];

    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        types[i] = world_type(&driven.lasting, "test", names[i]);
    assert_int_equal(
        dispatch_session_put(driven.dispatch, world_id(2), types, sizeof names / sizeof *names, 50),
        PAWL_OK);
}

static FILE *item_begin(FILE *out)
{
    fputs(ftell(out) > 0 ? " | " : "", out);
    return out;
}

static void step_answer(const struct world_handout *step, FILE *out)
{
    const struct msg_handout *handout = &step->handout;
    const char *key = word_is(handout->type, "api.pay") ? "Request-Id" : BUSINESS_KEY;
    struct pawl_diag diag = {.text = "the whole collection"};
    struct msg_report report = {.run = handout->run,
                                .step = handout->step,
                                .fence = handout->fence,
                                .outcome = REPORT_COMPLETED,
                                .output = yaml_value("{ id: 7 }")};
    const bool is_delete =
        word_is(value_map_string(handout->input, BYTES_LITERAL("method")), "delete");

    if ((is_delete && handout->empty_segment == EMPTY_SEGMENT_LAST) ||
        argument_notes_check_key(handout->argument_notes, key, &diag) != PAWL_OK) {
        fprintf(item_begin(out), "step %u is rejected: %.*s", handout->step,
                (int)strcspn(diag.text, ";"), diag.text);
        report.outcome = REPORT_FAILED;
        report.output = bytes_of(NULL, 0);
        report.fault = (struct msg_fault){.status = 400, .is_final = true, .effect = EFFECT_NONE};
    } else if (handout->empty_segment % EMPTY_SEGMENT_ACCEPTED != EMPTY_SEGMENT_NONE) {
        fprintf(item_begin(out), "the connector is told %u", handout->empty_segment);
    }

    /* A step that has ended beside a rejected one takes no report. */
    (void)driver_decide(
        (struct command){.kind = CMD_STEP_REPORT, .session = step->session, .report = report});
}

/* Prints a doubt of the run, and accepts it. Returns false if there is none. */
static bool doubt_accept(const char *id, FILE *out)
{
    const struct bytes found = yaml_value(driver_why(
        id, "first(.waits[] | select(.doubt) | [.incident, (.doubt | \"\\(.check)\" + "
            "({ in: .argument, at: .subject, has: (.members // [] | join(\",\")), fix: .fix } | "
            "map_values(select(. != null and . != \"\")) | to_entries | "
            "map(\" \\(.key) \\(.value)\") | add))]) // null"));
    struct node_elements parts = node_elements_of(found);
    struct bytes number, text;
    int64_t incident;
    if (!node_element_next(&parts, &number) || !node_element_next(&parts, &text))
        return false;

    assert_true(value_integer(number, &incident) && value_string(text, &text));
    fprintf(item_begin(out), "stops: %.*s", (int)text.size, (const char *)text.data);
    assert_int_equal(driver_control(id, (struct msg_control){.act = CONTROL_RETRY,
                                                             .accepts_doubt = true,
                                                             .incident = (uint32_t)incident}),
                     PAWL_OK);
    return true;
}

static void steps_answer(const char *id, size_t next, FILE *out)
{
    do {
        while (next < driven.handout_count) {
            const struct world_handout step = driven.handouts[next++];
            step_answer(&step, out);
        }
    } while (doubt_accept(id, out));
}

static void warnings_print(const char *id, FILE *out)
{
    const char *json = driver_history(
        id,
        "[.events[] | .warning // empty | split(\"\\n\")[] | \"warns: \" + sub(\"[,:;].*\"; \"\")]"
        " | join(\" | \")");
    struct bytes text;

    assert_true(value_string(yaml_value(json), &text));
    if (text.size > 0)
        fprintf(item_begin(out), "%.*s", (int)text.size, (const char *)text.data);
}

static void run_play(const char *definition, const char *input, FILE *out)
{
    connectors_attach();
    engine_skip_lint(driven.engine); /* the run's checks also cover stored versions */
    driver_deploy(source_of("w", 1, definition));

    const struct msg_start start = {.namespace_name = BYTES_LITERAL("test"),
                                    .definition = BYTES_LITERAL("w"),
                                    .workflow_id = BYTES_LITERAL("w"),
                                    .input = yaml_value(input)};
    assert_int_equal(driver_decide((struct command){.kind = CMD_START, .start = start}), PAWL_OK);
    steps_answer("w", 0, out);
    if (ftell(out) == 0)
        STATUS("completed");
}

/* DEFINITION => INPUT: prints the doubts, the rejections, and the shortened warnings. */
static void send_run(char *const *fields, FILE *out)
{
    run_play(fields[0], fields[1], out);
    warnings_print("w", out);
}

/* The same before the upgrade to the cluster version of doubts is final. */
static void send_before_run(char *const *fields, FILE *out)
{
    driven.level = LEVEL_DOUBTS - 1;
    send_run(fields, out);
}

/* DEFINITION => INPUT => TASK: the same for the run, and then for its fork from that task. */
static void fork_run(char *const *fields, FILE *out)
{
    run_play(fields[0], fields[1], out);
    const size_t first = driven.handout_count;

    ACCEPTED(CONTROL_FORK, .task = bytes_string(fields[2]), .new_id = BYTES_LITERAL("copy"));
    steps_answer("copy", first, out);
    warnings_print("copy", out);
}

/* DEFINITION => INPUT: prints only whether lint and the run object. */
static void objections_run(char *const *fields, FILE *out)
{
    static const char *const checks[] = {"lint", "run"};
    char *texts[2];
    size_t sizes[2];
    FILE *files[2];
    for (size_t i = 0; i < 2; i++)
        files[i] = open_memstream(&texts[i], &sizes[i]);

    lint_print("unescaped-text", fields[0], files[0]);
    run_play(fields[0], fields[1], files[1]);

    for (size_t i = 0; i < 2; i++) {
        fclose(files[i]);
        assert_true(strstr(texts[i], "error: ") == NULL || strstr(texts[i], "unescaped") != NULL);
        if (sizes[i] > 0)
            fputs(checks[i], item_begin(out));
        free(texts[i]);
    }
}

const struct verb_row request_verbs[] = {{"send", send_run},
                                         {"held", send_before_run},
                                         {"fork", fork_run},
                                         {"objections", objections_run},
                                         {NULL, NULL}};
