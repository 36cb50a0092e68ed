/* The verbs that lint, run and migrate definitions.
 *
 * A DEFINITION is a list of tasks. "{OPTIONS} ++ " before it sets document.metadata.pawl, and
 * " ++ MEMBERS" after it adds members such as `input`. ACTIONS are separated by commas. */
#include <stdlib.h>

#include "tests/workflow/variants/verbs.h"
#include "workflow/definition/definition.h"
#include "workflow/definition/read/compile.h"
#include "workflow/definition/read/node.h"
#include "workflow/shape/flow.h"
#include "workflow/shape/lint/warnings.h"
#include "workflow/shape/migration/version_check.h"
#include "workflow/tasks/kinds.h"

const char *source_of(const char *name, int version, const char *definition)
{
    char *tasks = arena_string(&driven.lasting, bytes_string(definition));
    const char *options = "{}";
    if (tasks[0] == '{') {
        options = tasks;
        tasks = strstr(tasks, " ++ ") + 4;
        tasks[-4] = '\0';
    }
    char *members = strstr(tasks, " ++ ");
    if (members != NULL)
        *members = '\0';

    const size_t size = strlen(definition) + 200;
    char *source = arena_alloc(&driven.lasting, size);
    snprintf(source, size,
             "{ " DRIVER_HEAD("%s", "%d.0.0", ", metadata: { pawl: %s }") ", do: [ %s ], %s }",
             name, version, options, tasks, members != NULL ? members + 4 : "");
    return source;
}

static struct definition *definition_of(int version, const char *text)
{
    struct definition *definition;
    struct pawl_diag diag;
    if (definition_read(bytes_string(source_of("w", version, text)), task_kinds, &definition,
                        &diag) != PAWL_OK)
        fail_msg("%s: %s", text, diag.text);
    return definition;
}

void lint_print(const char *codes, const char *tasks, FILE *out)
{
    const struct definition_text text = {.source = bytes_string(source_of("w", 1, tasks)),
                                         .check = data_flow_check};
    struct definition *definition;
    struct findings found;
    assert_int_equal(definition_lint(text, task_kinds, &driven.lasting, &found, &definition),
                     PAWL_OK);

    for (size_t i = 0; i < found.count; i++) {
        const struct finding *finding = &found.finding[i];
        const char *message = finding->diag.text;
        const bool is_error = finding->error != PAWL_OK;
        if ((is_error && !finding->is_blocking) ||
            bytes_equal(finding->reason.name, bytes_string(codes)) ||
            (finding->code != NULL && strstr(codes, finding->code) != NULL))
            fprintf(out, "%s%s%.*s", ftell(out) > 0 ? " | " : "", is_error ? "error: " : "",
                    (int)strcspn(message, ";"), message);
    }
    definition_free(definition);
}

/* CODES => DEFINITION */
static void lint_run(char *const *fields, FILE *out)
{
    lint_print(fields[0], fields[1], out);
}

/* DEFINITION: prints the inferred schema of its output. */
static void output_run(char *const *fields, FILE *out)
{
    struct definition *definition = definition_of(1, fields[0]);
    const struct data_flow *flow;
    struct buffer schema = {0};
    assert_int_equal(data_flow_infer(definition, &driven.lasting, &flow), PAWL_OK);

    data_flow_output_schema(flow, &schema);
    value_print(buffer_bytes(&schema), out);
    buffer_done(&schema);
    definition_free(definition);
}

static void step_reject(const char *key)
{
    const struct msg_report report = {
        .outcome = REPORT_FAILED,
        .fault = {.status = 400, .detail = bytes_string(key), .is_final = true}};
    assert_int_equal(step_report(key, report), PAWL_OK);
}

/* The first letter of the ID is the type. */
static void signal_send(const char *id, bool starts)
{
    char event[100];
    snprintf(event, sizeof event, "{ type: %c, source: /s, id: %s }", id[0], id);
    const struct msg_publish signal = {.namespace_name = BYTES_LITERAL("test"),
                                       .workflow_id = BYTES_LITERAL("w"),
                                       .is_for_run = true,
                                       .definition = bytes_string(starts ? "w" : NULL),
                                       .event = yaml_value(event)};
    assert_int_equal(driver_decide((struct command){.kind = CMD_PUBLISH, .publish = signal}),
                     PAWL_OK);
}

static void event_publish(const char *id)
{
    char event[100];
    snprintf(event, sizeof event, "{ type: %c, source: /s, id: %s }", id[0], id);
    const struct msg_publish publish = {.namespace_name = BYTES_LITERAL("test"),
                                        .event = yaml_value(event)};
    assert_int_equal(driver_decide((struct command){.kind = CMD_PUBLISH, .publish = publish}),
                     PAWL_OK);
}

static void action_play(const char *name, const char *argument)
{
    char key[100];
    snprintf(key, sizeof key, "/%s/", argument);

    if (strcmp(name, "complete") == 0)
        step_complete(key);
    else if (strcmp(name, "echo") == 0)
        driver_complete();
    else if (strcmp(name, "fail") == 0)
        step_reject(key);
    else if (strcmp(name, "wait") == 0)
        driver_advance_ms(1000 * strtoull(argument, NULL, 10));
    else if (strcmp(name, "signal") == 0 || strcmp(name, "deliver") == 0)
        signal_send(argument, strcmp(name, "deliver") == 0);
    else if (strcmp(name, "skip") == 0)
        ACCEPTED(CONTROL_SKIP_SIGNALS, .signals = bytes_string(argument));
    else if (strcmp(name, "lose") == 0)
        step_lose(key);
    else if (strcmp(name, "input") == 0)
        ACCEPTED(CONTROL_SET, .input = yaml_value(argument));
    else if (strcmp(name, "variables") == 0)
        ACCEPTED(CONTROL_SET, .variables = yaml_value(argument));
    else if (strcmp(name, "publish") == 0)
        event_publish(argument);
    else if (strcmp(name, "pause") == 0)
        ACCEPTED(CONTROL_PAUSE);
    else if (strcmp(name, "cancel") == 0)
        ACCEPTED(CONTROL_CANCEL);
    else if (strcmp(name, "terminate") == 0)
        ACCEPTED(CONTROL_TERMINATE);
    else
        assert_string_equal(name, "start");
}

/* The definition can start the child `kid`, which runs the steps `x` and `y` concurrently. */
static void actions_play(const char *definition, char *actions)
{
    if (strstr(definition, "kid") != NULL)
        driver_deploy(DRIVER_HEAD("kid", "1.0.0", "") DO(FORK(WORK("x") WORK("y"))));
    driver_deploy(source_of("w", 1, definition));
    driver_start("w", "w", "{\"n\": 1}");

    for (char *action; (action = strsep(&actions, ",")) != NULL;) {
        action += action[0] == ' ';
        const char *name = strsep(&action, " ");
        action_play(name, action != NULL ? action : "");
    }
}

/* DEFINITION => ACTIONS => PROGRAM, like the next one */
static void show_run(char *const *fields, FILE *out)
{
    actions_play(fields[0], fields[1]);
    fputs(driver_show("w", fields[2]), out);
}

static void history_run(char *const *fields, FILE *out)
{
    actions_play(fields[0], fields[1]);
    fputs(driver_history("w", fields[2]), out);
}

/* DEFINITION => ACTIONS => QUERY [=> PROGRAM]: the default is the number of runs that match. */
static void search_run(char *const *fields, FILE *out)
{
    const struct msg_list list = {.namespace_name = BYTES_LITERAL("test"),
                                  .has_details = true,
                                  .query = bytes_string(fields[2])};
    actions_play(fields[0], fields[1]);
    fputs(driver_ask(REQUEST_FIND, &schema_list, &list,
                     fields[3][0] != 0 ? fields[3] : ".instances | length"),
          out);
}

/* Prints only the fields that a reason names, because the tasks' paths vary with their order. */
static void reads_print(const char *reason, FILE *out)
{
    if (strstr(reason, " reads ") == NULL)
        fprintf(out, " %s", reason);
    for (const char *at = reason; (at = strstr(at, " reads ")) != NULL;) {
        at += strlen(" reads");
        fprintf(out, "%.*s", (int)strcspn(at, ","), at);
    }
    if (strstr(reason, "and more") != NULL)
        fputs(" and more", out);
}

static void comparison_print(const char *before, const char *after, FILE *out)
{
    struct definition *from = definition_of(1, before), *to = definition_of(2, after);
    struct buffer value = {0};
    assert_int_equal(versions_compare(from, to, &driven.lasting, &value), PAWL_OK);

    struct node_elements all =
        node_elements_of(value_map_part(buffer_bytes(&value), BYTES_LITERAL("refusals")));
    for (struct bytes each; node_element_next(&all, &each);) {
        const struct bytes task = value_map_string(each, BYTES_LITERAL("task"));
        const struct bytes reason = value_map_string(each, BYTES_LITERAL("because"));
        if (strstr(arena_string(&driven.lasting, task), "rest") != NULL) {
            fputs("; diff:", out);
            reads_print(arena_string(&driven.lasting, reason), out);
        }
    }
    buffer_done(&value);
    definition_free(from);
    definition_free(to);
}

/* DEFINITION => ACTIONS => DEFINITION: a dry run, and the comparison's verdict on `rest`. */
static void migrate_run(char *const *fields, FILE *out)
{
    actions_play(fields[0], fields[1]);
    driver_deploy(source_of("w", 2, fields[2]));

    if (CONTROL(CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0"), .is_dry_run = true,
                .accepts_doubt = true) == PAWL_OK) {
        const struct bytes loops =
            value_map_part(driven.decision.answer, BYTES_LITERAL("collected"));
        fputs(loops.size > 0 ? "accepted " : "accepted", out);
        if (loops.size > 0)
            value_print(loops, out);
    } else {
        fputs("rejected:", out);
        reads_print(driven.decision.diag.text, out);
    }
    comparison_print(fields[0], fields[2], out);
}

const struct verb_row definition_verbs[] = {
    {"lint", lint_run},   {"output", output_run},   {"show", show_run}, {"history", history_run},
    {"find", search_run}, {"migrate", migrate_run}, {NULL, NULL}};
