/* The reference pages for error codes and size limits match the tables in the source.
 * scripts/generate regenerates them.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "programs/common/shell/print.h"
#include "proto/base/limits.h"
#include "proto/messages/remote_messages.h"
#include "proto/messages/traceparent.h"
#include "workflow/expression/data/memo.h"
#include "workflow/rows/attribute.h"
#include "workflow/run/eval/text_cache.h"
#include "workflow/run/storage/unknown_limit.h"

enum unit { HEADING, COUNT, BYTES, MILLISECONDS };

static const struct limit {
    enum unit unit;
    uint64_t value;
    const char *text;
} limits[] = {
    {HEADING, 0, "Data"},
    {BYTES, LARGE_VALUE_BYTES_MAX, "An input or an output, as MessagePack"},
    {BYTES, VALUE_BYTES_MAX, "A value that an expression can read in full, or compute"},
    {COUNT, VALUE_DEPTH_MAX, "Nesting depth of a value"},
    {BYTES, TEXT_BYTES_MAX, "One JSON or YAML document, other than an input or an output"},
    {COUNT, TEXT_ANCHORS_MAX, "YAML anchors in one document"},
    {BYTES, INSTANCE_BYTES_MAX, "The current data of one run"},
    {BYTES, WORKFLOW_ID_BYTES_MAX, "A workflow ID"},
    {BYTES, NAME_BYTES_MAX, "A step type or node name"},
    {BYTES, FAULT_TEXT_BYTES_MAX, "One string of an error"},
    {BYTES, ERROR_DATA_BYTES_MAX, "The `data` of an error, as MessagePack; more is omitted"},
    {BYTES, ERROR_MESSAGE_BYTES_MAX, "The `message` of an error; more is cut"},
    {BYTES, BAGGAGE_BYTES_MAX, "The baggage of a run"},
    {COUNT, ATTRIBUTES_MAX, "Attributes of a run"},
    {BYTES, ATTRIBUTES_BYTES_MAX, "The attributes of a run together, as MessagePack"},
    {BYTES, CONTROL_TEXT_BYTES_MAX, "A `--reason` or a task path"},
    {BYTES, QUERY_BYTES_MAX, "A search query"},
    {HEADING, 0, "Definitions"},
    {BYTES, DEFINITION_BYTES_MAX, "A definition"},
    {COUNT, DEFINITION_TASKS_MAX - 1, "Tasks in a definition"},
    {COUNT, TASK_DEPTH_MAX, "Nesting depth of tasks"},
    {COUNT, BRANCHES_MAX, "Concurrent branches of a run"},
    {COUNT, CHILD_DEPTH_MAX, "Nesting depth of awaited child workflows"},
    {COUNT, COMPENSATIONS_MAX, "Pending compensations of a run"},
    {COUNT, UNKNOWN_LISTED_MAX, "Unknown outcomes that a run stores; it counts the rest"},
    {BYTES, EXPRESSION_BYTES_MAX, "The text of an expression"},
    {BYTES, REGEX_BYTES_MAX, "A regular expression"},
    {HEADING, 0, "Events"},
    {BYTES, PUBLISH_BYTES_MAX, "An event, including its attributes"},
    {BYTES, EVENT_TYPE_BYTES_MAX, "An event type"},
    {MILLISECONDS, EVENT_KEPT_MS_MAX, "An event's time to live"},
    {BYTES, EVENTS_KEPT_BYTES_MAX, "Kept events in a namespace, unless its quota sets `events`"},
    {COUNT, EVENT_FILTERS_MAX, "Filters in a `listen` task"},
    {COUNT, LISTENERS_MAX, "Active filters of a run"},
    {COUNT, QUEUED_RUNS_MAX, "Queued runs of a workflow ID"},
    {COUNT, SIGNALS_MAX, "Unconsumed signals of a run"},
    {BYTES, STARTING_BYTES_MAX, "The first 256 unconsumed signals with start, together"},
    {BYTES, PUBLISH_BYTES_MAX, "A reply to a signal"},
    {HEADING, 0, "Clients and clusters"},
    {MILLISECONDS, REQUEST_HORIZON_MS, "Time for which a request ID is remembered"},
    {COUNT, SESSION_TYPES_MAX, "Step types of one libpawl worker"},
    {COUNT, REMOTE_TYPES_MAX, "Step types of one HTTP worker"},
    {COUNT, SESSION_CREDIT_MAX, "Concurrency of one worker"},
    {COUNT, TYPES_SERVED_MAX, "Step types of all connected workers"},
    {COUNT, REMOTE_WORKERS_MAX, "HTTP workers of one [credential](shares.md)"},
    {COUNT, REMOTE_REPORTS_MAX, "Reports in one request of an HTTP worker"},
    {COUNT, STEP_LEASE_LOSSES_MAX, "Lost workers before a step fails"},
    {COUNT, CLIENT_CONNECTIONS_MAX, "Client connections to a node"},
    {COUNT, CONNECTION_REQUESTS_MAX, "Unanswered requests on one connection"},
    {COUNT, CONNECTION_WAITS_MAX, "In addition, requests that wait for a result or for events"},
    {COUNT, MEMBERS_MAX, "Nodes in a cluster"},
    {COUNT, CREDENTIALS_MAX, "Credentials"},
    {COUNT, ISSUED_MAX, "[Issued credentials](sso.md#issued-credentials), in addition"},
    {COUNT, AUDIT_ROWS_MAX, "Audit records that are kept"},
    {HEADING, 0, "Caches"},
    {BYTES, DEFINITIONS_CACHED_BYTES_MAX, "Compiled definitions"},
    {BYTES, TEXT_CACHE_BYTES_MAX, "Compiled event filters and keys of limits"},
    {BYTES, MEMOS_BYTES_MAX, "Large values that runs read repeatedly"},
};

struct page {
    FILE *stream;
    char *text;
    size_t size;
};

static void page_open(struct page *page, const char *introduction)
{
    page->stream = open_memstream(&page->text, &page->size);
    assert_non_null(page->stream);
    fputs(introduction, page->stream);
}

static void page_compare(struct page *page, const char *path)
{
    static char committed[1 << 16];
    assert_int_equal(fclose(page->stream), 0);
    FILE *file = fopen(path, getenv("PAWL_REWRITE") != NULL ? "w+" : "r");
    assert_non_null(file);
    if (getenv("PAWL_REWRITE") != NULL) {
        fputs(page->text, file);
        assert_int_equal(fseek(file, 0, SEEK_SET), 0);
    }
    memset(committed, 0, sizeof committed);
    assert_true(fread(committed, 1, sizeof committed, file) < sizeof committed);
    assert_int_equal(fclose(file), 0);
    if (strcmp(committed, page->text) != 0)
        fail_msg("%s is out of date; run scripts/generate", path);
    free(page->text);
}

static void test_reference_errors_page_is_current(void **state)
{
    struct page page;
    (void)state;
    page_open(
        &page,
        "# Error codes\n\n"
        "The HTTP API and the SDKs report these codes, and `pawl` prints them with the prefix "
        "`PAWL_`. If the\noutcome is unknown, the request may have taken effect; repeat "
        "it with the same request ID. A\nretryable request may succeed later without "
        "changes. If a start also waits for its run, any error\nof that wait has the outcome "
        "`accepted` instead, because the run exists.\n\n"
        "For example, `INVALID` has no effect and is not retryable: nothing has changed, and you "
        "must correct\nthe request before you send it again.\n\n"
        "Every error also has a [reason](reasons.md).\n"
        "See [troubleshooting](../operating/monitoring.md#troubleshooting) for remedies, and\n"
        "[error handling](language/error-handling.md) for errors inside a workflow. This "
        "page is generated\nfrom `proto/base/errors.def` by `scripts/generate`.\n\n"
        "| Code | `pawl` prints | In libpawl | Number | Exit code | Outcome | Retryable | Message "
        "|\n|---|---|---|---|---|---|---|---|\n");
#define OUTCOME_TEXT_NONE    "no effect"
#define OUTCOME_TEXT_UNKNOWN "unknown"
#define PAWL_ERROR(name, number, http, outcome, retryable, text)                                   \
    fprintf(page.stream, "| `%s` | `PAWL_%s` | `PAWL_E_%s` | %d | %d | %s | %s | %s |\n", #name,   \
            #name, #name, number, (int)exit_code_of(PAWL_E_##name), OUTCOME_TEXT_##outcome,        \
            (retryable) ? "yes" : "no", text);
#include "proto/base/errors.def"
#undef PAWL_ERROR
    page_compare(&page, "docs/reference/errors.md");
}

static void reasons_print(FILE *stream, const char *group, const char *introduction)
{
    static const struct {
        const char *group, *name, *meaning;
    } rows[] = {
#define REASON_ROW(group, id, name, meaning) {#group, name, meaning},
#include "proto/reasons/reasons.def"
#undef REASON_ROW
    };
    fprintf(stream, "\n%s\n| Reason | Meaning and values |\n|---|---|\n", introduction);
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        if (strcmp(rows[i].group, group) == 0)
            fprintf(stream, "| `%s` | %s |\n", rows[i].name, rows[i].meaning);
}

static void test_reference_reasons_page_is_current(void **state)
{
    struct page page;
    (void)state;
    page_open(&page,
              "# Reasons\n"
              "\n"
              "A message is written for people, and any release may reword it. Programs decide\n"
              "by the `reason` beside it, and read the details from `values`:\n"
              "\n"
              "```json\n"
              "{\"code\": \"CONFLICT\", \"reason\": \"run-finished\",\n"
              " \"values\": {\"status\": \"completed\"}}\n"
              "```\n"
              "\n"
              "The names of reasons and values are stable. Later releases add more, so expect\n"
              "unknown ones. A value that does not apply is absent. This page is generated\n"
              "from `proto/reasons/reasons.def` by `scripts/generate`.\n");
    reasons_print(
        page.stream, "ERROR",
        "## Errors\n"
        "\n"
        "A reason refines the [error code](errors.md). An error without a specific reason\n"
        "has the general one of its code, in lower case and with hyphens: that of\n"
        "`NOT_FOUND` is `not-found`. A later release may replace a general reason with a\n"
        "specific one, so test the code to catch a whole class of errors. libpawl returns\n"
        "an empty string in place of a general reason.\n"
        "\n"
        "| Interface | Reason | Values |\n"
        "|---|---|---|\n"
        "| HTTP, `pawl -o json`, Python, TypeScript | `reason` | `values` |\n"
        "| Go | `Reason()` | `Values()` |\n"
        "| Java | `reason()` | `values()` |\n"
        "| libpawl | `pawl_answer_reason()` | `pawl_answer_values_json()` |\n");
    reasons_print(
        page.stream, "FINDING",
        "## Findings\n"
        "\n"
        "Every finding of the linter, failure of a scenario and warning of a deployment\n"
        "has one of these. Its position identifies the place if `key` is absent. The values\n"
        "`data` and `other` describe data by its `kinds`, its `origin` (input,\n"
        "initial-context, context or data), the `task` that produced it, the `path`\n"
        "that reads it, its first `fields` and `hasMoreFields`.\n");
    reasons_print(page.stream, "WAIT",
                  "## Waits\n"
                  "\n"
                  "Each wait in an answer of `why` has one of these. Its task, step type and\n"
                  "times are members of the wait itself.\n");
    reasons_print(page.stream, "CLUSTER",
                  "## Cluster problems\n"
                  "\n"
                  "The cluster status has one in `problemReasons` for each of its `problems`.\n");
    page_compare(&page, "docs/reference/reasons.md");
}

static void limit_print(FILE *stream, const struct limit *limit)
{
    static const char *const byte_units[] = {" bytes", " KiB", " MiB", " GiB"};
    uint64_t value = limit->value;
    const char *unit = "";
    if (limit->unit == MILLISECONDS) {
        assert_int_equal(value % 3600000, 0);
        value /= 3600000;
        unit = " hours";
    } else if (limit->unit == BYTES) {
        size_t power = 0;
        for (; value % 1024 == 0 && power < 3; power++)
            value /= 1024;
        unit = byte_units[power];
    }
    fprintf(stream, "| %s | %llu%s |\n", limit->text, (unsigned long long)value, unit);
}

static void test_reference_limits_page_is_current(void **state)
{
    struct page page;
    (void)state;
    page_open(&page,
              "# Size limits\n\n"
              "Exceeding a limit rejects the request with `LIMIT`, fails the task or raises an "
              "incident. Other work\ncontinues. Keep data that exceeds the limit of a\n"
              "[large value](../guides/definitions.md#large-values) in a "
              "[file](../guides/files.md).\n\n"
              "These limits are fixed. For configurable ones, see [rate limits]"
              "(../guides/rate-limits.md) and\n[quotas](../guides/rate-limits.md#quotas). "
              "This page is generated from `proto/base/limits.h` by\n"
              "`scripts/generate`.\n");
    for (size_t i = 0; i < sizeof limits / sizeof limits[0]; i++) {
        if (limits[i].unit == HEADING)
            fprintf(page.stream, "\n## %s\n\n| Subject | Maximum |\n|---|---|\n", limits[i].text);
        else
            limit_print(page.stream, &limits[i]);
    }
    fputs("\nA full cache rejects nothing, but steps become slower because the node repeats work. "
          "Each version\nin use counts once for each namespace. If "
          "`pawl_definition_cache_misses_total` keeps rising,\nmigrate runs to fewer versions. The "
          "thread that answers queries has its own caches.\n",
          page.stream);
    page_compare(&page, "docs/reference/limits.md");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_reference_errors_page_is_current),
        cmocka_unit_test(test_reference_reasons_page_is_current),
        cmocka_unit_test(test_reference_limits_page_is_current),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
