/* Lint names the cause of common mistakes, and stays silent about their correct forms. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

#include "workflow/definition/definition.h"
#include "workflow/definition/read/finding.h"
#include "workflow/tasks/kinds.h"

#define COUNT(rows) (sizeof(rows) / sizeof(rows)[0])

enum severity { SILENT, WARNING, ERROR };

struct row {
    const char *part; /* of a definition */
    enum severity severity;
    const char *text;
};

static bool zone_exists(struct bytes name)
{
    return bytes_equal(name, BYTES_LITERAL("Europe/Berlin")) ||
           bytes_equal(name, BYTES_LITERAL("Etc/GMT+2"));
}

/* Lints `before`, the part of each row and `after`, and expects one finding or none. */
static void check(const char *before, const char *after, const struct row *rows, size_t count)
{
    for (const struct row *row = rows; row < rows + count; row++) {
        char source[1024];
        struct arena arena = {.limit = 0};
        struct findings found;
        struct definition *definition;
        snprintf(source, sizeof source, "%s%s%s", before, row->part, after);
        const struct definition_text text = {.source = bytes_string(source),
                                             .zone_exists = zone_exists};
        assert_int_equal(definition_lint(text, task_kinds, &arena, &found, &definition), PAWL_OK);
        const char *said = found.count > 0 ? found.finding[0].diag.text : "";
        if (found.count != (row->severity != SILENT) ||
            found.error_count != (row->severity == ERROR) || strstr(said, row->text) == NULL)
            fail_msg("%s: %zu findings: %s", row->part, found.count, said);
        definition_free(definition);
        arena_done(&arena);
    }
}

#define HEAD                                                                                       \
    "document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0' }\n"                        \
    "timeout: { after: 1h }\n"

static void test_time_zones(void **state)
{
    static const struct row rows[] = {
        {"Europe/Berlin", SILENT, ""},
        {"UTC", SILENT, ""},
        {"GMT+0", SILENT, ""},
        {"+05:30", SILENT, ""},
        {"JST-9", SILENT, ""},
        {"CET-1CEST,M3.5.0,M10.5.0/3", SILENT, ""},
        {"Europe/Berln", ERROR, "there is no time zone 'Europe/Berln'"},
        {"UTC+2", ERROR, "means 02:00 behind UTC"},
        {"UTC2", ERROR, "'+02:00'"},
        {"gmt-05:30", ERROR, "'-05:30'"},
        {"Etc/GMT+2", WARNING, "'-02:00'"},
        {"CET+1", WARNING, "means 01:00 behind UTC"},
    };
    (void)state;
    check("document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0', metadata: { pawl: { "
          "schedule: { timeZone: '",
          "' } } } }\nschedule: { cron: '@daily' }\ndo: [ { a: { wait: 1s } } ]", rows,
          COUNT(rows));
}

static void test_error_types_in_a_catch(void **state)
{
    static const struct row rows[] = {
        {"communication", SILENT, ""},
        {"https://open-workflow-specification.org/spec/1.0.0/errors/timeout", SILENT, ""},
        {"https://pawl.dev/errors/outcome-unknown", SILENT, ""},
        {"https://example.com/errors/timeouts", SILENT, ""},
        {"out-of-stock", SILENT, ""},
        {"comunication", WARNING, "did you mean 'communication'?"},
        {"https://pawl.dev/errors/cancelled", SILENT, ""},
        {"canceled", WARNING, "did you mean 'https://pawl.dev/errors/cancelled'?"},
        {"TIMEOUT", WARNING, "did you mean 'timeout'?"},
        {"ValidationError", WARNING, "did you mean 'validation'?"},
        {"outcome_unknown", WARNING, "did you mean 'outcome-unknown'?"},
        {"https://serverlessworkflow.io/spec/1.0.0/errors/timout", WARNING, "'timeout'?"},
        {"https://serverlessworkflow.io/spec/1.0.0/errors/timeout/", WARNING, "'timeout'?"},
        {"https://serverlessworkflow.io/spec/1.0.0/errors/network", WARNING, "not a standard"},
        {"${ .type }", WARNING, "compared literally"},
    };
    (void)state;
    check(HEAD "do:\n- a:\n    try: [ { b: { call: f } } ]\n    catch: { errors: { with: { type: '",
          "' } } }", rows, COUNT(rows));
}

static void test_programs(void **state)
{
    static const struct row rows[] = {
        {"shell: { command: 'echo \"$1\"', arguments: [ '${ .name }' ] }", SILENT, ""},
        {"shell: { command: 'echo ${ .name | @sh }' }", SILENT, ""},
        {"shell: { command: 'echo \"${ \"${1}\" }\"', arguments: [ a ] }", SILENT, ""},
        {"script: { language: js, code: 'f(${ .name | tojson })' }", SILENT, ""},
        {"shell: { command: 'echo \"Dear ${ .name | @sh }\"' }", ERROR, "defeat its own quoting"},
        {"shell: { command: \"sh -c 'echo ${ .name | @sh }'\" }", ERROR, "defeat its own quoting"},
        {"shell: { command: 'echo \"it''s\" \\\" ${ .name | @sh }' }", SILENT, ""},
        {"shell: { command: 'echo \"$(cat ${ .name | @sh })\"' }", SILENT, ""},
        {"shell: { command: \"# Ann's\\necho ${ .name | @sh }\" }", SILENT, ""},
        {"shell: { command: \"cat <<E\\nAnn's\\nE\\necho ${ .name | @sh }\" }", SILENT, ""},
        {"script: { language: js, code: \"JSON.parse('${ tojson }')\" }", ERROR, "defeat its own"},
        {"script: { language: js, code: \"f('a', ${ tojson }, 'b')\" }", SILENT, ""},
        {"shell: { command: 'echo ${ .name }' }", ERROR, "injection"},
        {"shell: { command: '${ \"echo \\(.name)\" }' }", ERROR, "injection"},
        {"container: { image: i, command: 'echo ${.name}' }", ERROR, "injection"},
        {"script: { language: python, code: 'print(\"${ .name }\")' }", ERROR, "injection"},
        {"shell: { command: 'echo ${1}', arguments: [ a ] }", ERROR, "is evaluated as jq"},
        {"shell: { command: 'echo ${ .a | @sh } ${ .b }' }", ERROR, "'${ .b }'"},
        {"shell: { command: 'echo ${ if .a then .b else 1 end }' }", ERROR, "injection"},
        {"shell: { command: 'echo ${ .a * 2 }' }", ERROR, "injection"},
        {"shell: { command: 'echo ${ $workflow.workflowId }' }", ERROR, "injection"},
        {"shell: { command: 'echo ${ now }' }", SILENT, ""},
        {"shell: { command: 'sleep ${ .n | tonumber } ${ .n + 1 }' }", SILENT, ""},
        {"shell: { command: 'ls ${ if .all then \"-a\" else \"\" end }' }", SILENT, ""},
        {"shell: { command: 'ls ${ { all: \"-a\" }[.mode] } ${ $workflow.id }' }", SILENT, ""},
        {"script: { language: js, code: 'f(${ tojson })' }", SILENT, ""},
        {"shell: { command: echo, arguments: [ a ] }", SILENT, ""},
        {"shell: { command: echo | wc, arguments: [ a ] }", ERROR, "ignores its arguments"},
        {"shell: { command: '${ $authorization.scheme }' }", ERROR, "stay in the connector"},
        {"shell: { command: 'echo ${HOME:-/}' }", ERROR, "write ${ \"${NAME}\" }"},
        {"script: { language: js, code: 'f(`${user.name}`)' }", ERROR, "for a literal ${NAME}"},
        {"shell: { command: 'f \"$@\"', arguments: { a: b } }", ERROR, "dsl 1.0.0 to 1.0.2"},
    };
    (void)state;
    check(HEAD "do:\n- a:\n    metadata: { pawl: { atMostOnce: false } }\n    run:\n      ", "",
          rows, COUNT(rows));
}

static void test_stored_rows_that_are_uploaded(void **state)
{
#define WRITE "call: pawl.file.write, with: "
#define QUERY "call: sql.shop, with: { readOnly: true, statements: [ { sql: select 1, file: "
    static const struct row rows[] = {
        {WRITE "{ name: a.csv, rows: '${ .rows }' }", ERROR, "apostrophe"},
        {WRITE "{ name: a.csv, from: '${ .pages }' }", ERROR, "apostrophe"},
        {QUERY "{ name: a.csv } } ] }", ERROR, "apostrophe"},
        {QUERY "{ name: a.csv } } ] }, output: { as: '.results[0].file' }", ERROR, "apostrophe"},
        {QUERY "{ name: a.csv, exact: true } } ] }", SILENT, ""},
        {WRITE "{ name: a.csv, rows: '${ .rows }', exact: false }", SILENT, ""},
        {WRITE "{ name: a.jsonl, rows: '${ .rows }' }", SILENT, ""},
        {WRITE "{ name: a.csv, text: '${ .text }' }", SILENT, ""},
        {WRITE "{ name: a.csv, rows: '${ .rows }' }, output: { as: $input.scan }", SILENT, ""},
    };
#undef QUERY
#undef WRITE
    (void)state;
    check(HEAD "do:\n- a: { ",
          " }\n- b: { call: api.crm, with: { method: put, path: /a, file: '${ . }' } }", rows,
          COUNT(rows));
}

static void test_tasks(void **state)
{
    static const struct row rows[] = {
        {"set: ${ {a: .b} }", ERROR, "in single quotes"},
        {"set: ${ \"Order #\" + .id }", ERROR, "starts a comment"},
        {"set: ${ .a + 'x' }", ERROR, "double quotes"},
        {"set: ${ .a + “x” }", ERROR, "double quotes"},
        {"set: ${ .a && .b }", ERROR, "'and', 'or'"},
        {"set: ${ $secret.key }", ERROR, "$secrets?"},
        {"wait: 1h30", ERROR, "without a unit"},
        {"emit: { event: { with: { type: t, time: '${ now | todate }' } } }", SILENT, ""},
        {"emit: { event: { with: { type: t, time: '2026-02-30' } } }", WARNING, "does not exist"},
    };
    (void)state;
    check(HEAD "do:\n- a:\n    ", "", rows, COUNT(rows));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_time_zones), cmocka_unit_test(test_error_types_in_a_catch),
        cmocka_unit_test(test_programs),   cmocka_unit_test(test_stored_rows_that_are_uploaded),
        cmocka_unit_test(test_tasks),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
