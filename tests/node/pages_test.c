/* The pages and files that are made of tables are as the tables say now. scripts/generate writes
 * them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/replica/admin/metrics.h"
#include "node/settings.h"
#include "proto/text/json.h"

static void print(struct buffer *out, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static void print(struct buffer *out, const char *format, ...)
{
    char text[1024];
    va_list arguments;
    va_start(arguments, format);
    const int size = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    assert_in_range(size, 0, sizeof text - 1);
    buffer_append(out, text, (size_t)size);
}

/* On one line, as a cell of a table. */
static void print_cell(struct buffer *out, const char *text)
{
    for (; *text != '\0'; text++)
        buffer_append(out, *text == '\n' ? " " : text, 1);
}

static void print_values(struct buffer *out, const struct setting *setting)
{
    const bool is_flag = setting->kind == SETTING_FLAG;
    if (!is_flag && setting->kind != SETTING_CHOICE) {
        print(out, "%s", setting->argument);
        return;
    }
    print(out, "`");
    for (const char *at = is_flag ? "true|false" : setting->argument; *at != '\0'; at++)
        *at == '|' ? print(out, "` or `") : print(out, "%c", *at);
    print(out, "`");
}

/* Other pages have the words around the table. */
static void is_page(const char *path, struct buffer *made)
{
    char *text = calloc(1, 1 << 20);
    assert_non_null(text);
    assert_false(made->is_failed);
    buffer_append(made, "", 1);
    if (getenv("PAWL_REWRITE") != NULL) {
        FILE *file = fopen(path, "w");
        assert_non_null(file);
        assert_true(fputs((const char *)made->data, file) >= 0);
        assert_int_equal(fclose(file), 0);
    }
    FILE *file = fopen(path, "r");
    assert_non_null(file);
    assert_true(fread(text, 1, (1 << 20) - 1, file) > 0);
    fclose(file);
    if (strcmp(text, (const char *)made->data) != 0)
        fail_msg("%s is out of date; run scripts/generate", path);
    free(text);
    buffer_done(made);
}

/* ---- settings ---- */

static void test_pages_configuration_page_is_current(void **state)
{
    struct buffer page = {0};
    (void)state;
    print(&page,
          "# pawld settings\n\n"
          "Each setting is a key of the configuration file and, with two leading dashes, a "
          "command-line\n"
          "option. It is also an environment variable: `listen-peer` is `PAWLD_LISTEN_PEER`, "
          "and\n`PAWLD_CONFIG` names the file. An option overrides a variable, and a "
          "variable overrides the file.\nTo validate a configuration, run:\n\n"
          "```\npawld --config /etc/pawl/pawld.yaml --check-config\n```\n\n"
          "The command prints the effective settings and the source of each, or the line "
          "and column of an\n"
          "error. It changes nothing. This page is generated from `node/settings.def` by\n"
          "`scripts/generate`.\n\n"
          "| Key | Value | Default | Description |\n|---|---|---|---|\n");
    for (size_t i = 0; i < SETTING_COUNT; i++) {
        const struct setting *setting = &setting_table[i];
        const bool is_flag = setting->kind == SETTING_FLAG;
        print(&page, "| `%s` | ", setting->name);
        print_values(&page, setting);
        print(&page, " | %s%s%s | ", setting->preset[0] ? "`" : "",
              is_flag ? "`false`" : setting->preset, setting->preset[0] ? "`" : "");
        print_cell(&page, setting->help);
        print(&page, " |\n");
    }
    is_page("docs/reference/configuration.md", &page);
}

static void pack_setting(struct buffer *out, const struct setting *setting)
{
    static const char *const patterns[] = {
        [SETTING_ADDRESS] = "^(.+:[0-9]{1,5})?$",
        [SETTING_REACHED] = "^(.+:[0-9]{1,5})?$",
        [SETTING_FLAG] = NULL,
        [SETTING_VERSION] = "^[0-9]*$",
        [SETTING_DURATION] = NULL,
    };
    struct buffer help = {0};
    char choices[64];
    const char *pattern = patterns[setting->kind];
    if (setting->kind == SETTING_CHOICE) {
        snprintf(choices, sizeof choices, "^(%s)?$", setting->argument);
        pattern = choices;
    }
    print_cell(&help, setting->help);
    pack_text(out, setting->name);
    pack_map(out, 3 + (pattern != NULL));
    pack_pair_string(out, "description", buffer_bytes(&help));
    pack_text(out, "type");
    if (setting->kind == SETTING_VERSION) {
        pack_array(out, 2);
        pack_text(out, "integer");
    }
    pack_text(out, setting->kind == SETTING_FLAG ? "boolean" : "string");
    if (pattern != NULL)
        pack_pair_string(out, "pattern", bytes_string(pattern));
    pack_text(out, "default");
    if (setting->kind == SETTING_FLAG)
        pack_bool(out, false);
    else
        pack_text(out, setting->preset);
    buffer_done(&help);
}

/* For editors, which check a file while it is written. */
static void test_pages_schema_of_configuration_is_current(void **state)
{
    struct buffer schema = {0}, text = {0};
    (void)state;
    pack_map(&schema, 5);
    pack_pair_string(&schema, "$schema", BYTES_LITERAL("http://json-schema.org/draft-07/schema#"));
    pack_pair_string(&schema, "title", BYTES_LITERAL("pawld settings"));
    pack_pair_string(&schema, "type", BYTES_LITERAL("object"));
    pack_text(&schema, "additionalProperties");
    pack_bool(&schema, false);
    pack_text(&schema, "properties");
    pack_map(&schema, SETTING_COUNT);
    for (size_t i = 0; i < SETTING_COUNT; i++)
        pack_setting(&schema, &setting_table[i]);
    json_write(buffer_bytes(&schema), JSON_INDENTED, &text);
    buffer_append(&text, "\n", 1);
    is_page("packaging/pawld.schema.json", &text);
    buffer_done(&schema);
}

/* ---- metrics ---- */

static void test_pages_metrics_page_is_current(void **state)
{
    const struct metric_about *about;
    struct buffer page = {0};
    (void)state;
    print(&page, "# Metrics\n\n"
                 "A node with the `http` setting serves these metrics at `/metrics` in the "
                 "Prometheus format.\n"
                 "Workflow and step counters increase on the node that was the leader at the time, "
                 "so sum them over\n"
                 "all nodes. Only the leader reports sessions and workers. Every node reports "
                 "waiting steps,\n"
                 "assigned steps and timers from its own store. This page is generated from\n"
                 "`node/replica/admin/metrics.def` by `scripts/generate`.\n\n"
                 "For example, `sum(rate(pawl_steps_total{event=\"completed\"}[5m]))` is the "
                 "number of steps that the\ncluster completes per second.\n");
    for (size_t i = 0; (about = metric_about(i)) != NULL; i++) {
        if (about->group != NULL)
            print(&page, "\n## %s\n\n| Metric | Type | Labels | Description |\n|---|---|---|---|\n",
                  about->group);
        else
            print(&page, "| `%s` | %s | %s | %s |\n", about->name, about->type, about->labels,
                  about->help);
    }
    is_page("docs/reference/metrics.md", &page);
}

/* What Prometheus' own rules ask of a name. */
static void test_pages_metrics_are_named_by_the_rules(void **state)
{
    const struct metric_about *about;
    (void)state;
    for (size_t i = 0; (about = metric_about(i)) != NULL; i++) {
        if (about->group != NULL)
            continue;
        const size_t size = strlen(about->name);
        const bool is_total = size > 6 && strcmp(about->name + size - 6, "_total") == 0;
        assert_int_equal(is_total, strcmp(about->type, "counter") == 0);
        assert_int_equal(strspn(about->name, "abcdefghijklmnopqrstuvwxyz_"), size);
        assert_null(strpbrk(about->help, "\\\n"));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_pages_configuration_page_is_current),
        cmocka_unit_test(test_pages_metrics_page_is_current),
        cmocka_unit_test(test_pages_metrics_are_named_by_the_rules),
        cmocka_unit_test(test_pages_schema_of_configuration_is_current),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
