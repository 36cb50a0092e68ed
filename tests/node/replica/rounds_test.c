/* What a worker's step costs: one round of the quorum from its report to the next step, whatever
 * the language has between them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "tests/node/replica/single.h"

#define HEAD(name)                                                                                 \
    "document: { dsl: '1.0.3', namespace: default, name: " name ", version: '1.0.0',\n"            \
    "  metadata: { pawl: { defaults: standard } } }\n"
#define WORK "{ call: a.work }"

/* Each has two steps. What it needs of others is deployed first. */
static const struct construct {
    const char *name;
    const char *text; /* of the definition "it" */
    bool is_failed;   /* the first step */
} constructs[] = {
    {"one after the other", "do: [ { a: " WORK " }, { b: " WORK " } ]", false},
    {"data", "do: [ { a: " WORK " }, { c: { set: { n: 1 } } }, { b: " WORK " } ]", false},
    {"a switch",
     "do: [ { a: " WORK " }, { c: { switch: [ { d: { then: b } } ] } }, { b: " WORK " } ]", false},
    {"a list", "do: [ { a: " WORK " }, { c: { do: [ { b: " WORK " } ] } } ]", false},
    {"a loop", "do: [ { c: { for: { in: '[1, 2]' }, do: [ { a: " WORK " } ] } } ]", false},
    {"tasks side by side",
     "do: [ { a: " WORK " }, { c: { fork: { branches: [ { b: " WORK
     " }, { d: { set: { n: 1 } } } ] } "
     "} } ]",
     false},
    {"the end of tasks side by side",
     "do: [ { c: { fork: { branches: [ { a: " WORK " } ] } } }, { b: " WORK " } ]", false},
    {"an error that is caught",
     "do: [ { c: { try: [ { a: " WORK " } ], catch: { do: [ { b: " WORK " } ] } } } ]", true},
    {"another attempt at once",
     "do: [ { c: { try: [ { a: " WORK " } ], catch: { retry: { delay: PT0S, limit: { attempt: { "
     "count: 3 } } } } } } ]",
     true},
    {"compensation",
     "do: [ { a: { call: a.work, metadata: { pawl: { compensate: { call: a.work } } } } }, "
     "{ b: { call: pawl.compensate } } ]",
     false},
    {"an event that is told",
     "do: [ { a: " WORK " }, { c: { emit: { event: { with: { type: told } } } } }, { b: " WORK
     " } ]",
     false},
    {"an event for itself",
     "do: [ { a: " WORK " }, { c: { emit: { event: { with: { type: told } } } } }, "
     "{ d: { listen: { to: { one: { with: { type: told }, correlate: {} } } } } }, { b: " WORK
     " } ]",
     false},
    {"an event that begins another workflow",
     "do: [ { a: " WORK " }, { c: { emit: { event: { with: { type: begin } } } } } ]", false},
    {"another workflow",
     "do: [ { a: " WORK " }, { c: { run: { workflow: { namespace: default, name: child, version: "
     "latest } } } } ]",
     false},
    {"the end of another workflow",
     "do: [ { c: { run: { workflow: { namespace: default, name: child, version: latest } } } }, "
     "{ b: " WORK " } ]",
     false},
    {"an extension",
     "use: { extensions: [ { e: { extend: set, after: [ { b: " WORK " } ] } } ] }\n"
     "do: [ { a: " WORK " }, { c: { set: { n: 1 } } } ]",
     false},
};

static int begin(void **state)
{
    struct single *single = malloc(sizeof *single);
    if (single == NULL)
        return -1;
    single_begin(single);
    single_deploy(single, 1, HEAD("child") "do: [ { a: " WORK " } ]");
    single_deploy(single, 2,
                  HEAD("begun") "schedule: { on: { one: { with: { type: begin } } } }\n"
                                "do: [ { a: " WORK " } ]");
    single_attach(single, 1, 1, 1);
    single_attach_worker(single, 2, 2, 1, "a.work");
    *state = single;
    return 0;
}

static int end(void **state)
{
    single_end(*state);
    free(*state);
    return 0;
}

/* Of the step that is out. */
static void report(struct single *single, bool is_failed)
{
    const struct msg_report message = {
        .run = single->handouts.run,
        .step = single->handouts.step,
        .fence = single->handouts.fences[single->handouts.count - 1],
        .outcome = is_failed ? REPORT_FAILED : REPORT_COMPLETED,
        .fault = {.type = bytes_string(is_failed ? "communication" : ""),
                  .effect = is_failed ? EFFECT_NONE : EFFECT_UNSTATED}};
    single_request(single, 2, 1, 2, 12, REQUEST_REPORT, &schema_report, &message);
    assert_true(single->answers[2].is_here);
    assert_int_equal(single->answers[2].error, PAWL_OK);
}

static bool construct_check(struct single *single, const struct construct *construct)
{
    const struct msg_start start = {.definition = BYTES_LITERAL("it")};
    struct buffer text = {.limit = 0};
    buffer_append(&text, HEAD("it"), strlen(HEAD("it")));
    buffer_append(&text, construct->text, strlen(construct->text) + 1);
    single_deploy(single, 3, (const char *)text.data);
    buffer_done(&text);
    single_request(single, 1, 1, 1, 11, REQUEST_START, &schema_start, &start);
    assert_int_equal(single->handouts.count, 1);
    const uint32_t before = single->append_count;
    report(single, construct->is_failed);
    if (single->handouts.count == 2 && single->handouts.append_count == before + 1)
        return true;
    print_error("%s: %u steps, the last after %u rounds\n", construct->name, single->handouts.count,
                single->handouts.append_count - before);
    return false;
}

static void test_step_costs_one_round_whatever_stands_before_the_next(void **state)
{
    unsigned wrong = 0;
    (void)state;
    for (size_t i = 0; i < sizeof constructs / sizeof constructs[0]; i++) {
        void *single = NULL;
        assert_int_equal(begin(&single), 0);
        wrong += !construct_check(single, &constructs[i]);
        (void)end(&single);
    }
    assert_int_equal(wrong, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_step_costs_one_round_whatever_stands_before_the_next),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
