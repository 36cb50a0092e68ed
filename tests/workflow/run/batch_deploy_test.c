/* The combinations that a loop with `concurrency`, `tolerate` or `collect` rejects. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "tests/workflow/support/world.h"

#define STEP      "call: work"
#define LAST      "{ last: { " STEP " } }"
#define TWO_TASKS "{ first: { " STEP " } }, " LAST
#define LOOP(items, options, body)                                                                 \
    "{ bill: { for: { in: '" items "' }, metadata: { pawl: { " options " } }, do: [ " body " ] } " \
    "}"
#define MAIN(version, tasks)                                                                       \
    "document: { dsl: '1.0.3', namespace: test, name: main, version: '" version                    \
    "' }\ndo: [ " tasks " ]\n"

static struct world world;

static enum pawl_error deploy(const char *source)
{
    const struct command command = {.kind = CMD_DEPLOY,
                                    .request = world_id(world.index + 100),
                                    .deploy = {.source = bytes_string(source)}};
    return world_decide(&world, &command)->rejection;
}

#define WITH_BODY(options, body) MAIN("1.0.0", LOOP(".", options, "{ a: { " body " } }"))

static void test_deployment_rejects_combinations_with_the_reason(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {WITH_BODY("concurrency: 0", STEP), "literal integer from 1 to 256"},
        {WITH_BODY("concurrency: 257", STEP), "literal integer from 1 to 256"},
        {WITH_BODY("concurrency: '${ .n }'", STEP), "literal integer from 1 to 256"},
        {WITH_BODY("concurency: 2", STEP), "'concurrency'"},
        {WITH_BODY("tolerate: -1, collect: .", STEP), "literal integer from 0"},
        {WITH_BODY("tolerate: 1", STEP), "'tolerate' needs 'collect'"},
        {WITH_BODY("collect: '1], [2'", STEP), "the expression '1], [2'"},
        {WITH_BODY("collect: .", "set: { a: '${ $error }' }"), "$error"},
        {WITH_BODY("concurrency: 2", STEP ", then: end"), "would abandon the other items"},
        {WITH_BODY("concurrency: 2", "switch: [ { b: { then: end } } ]"), "would abandon"},
        {WITH_BODY("concurrency: 2", "do: [ { b: { listen: { to: { any: [] } } } } ]"),
         "would compete for the events"},
        {WITH_BODY("concurrency: 2", "call: pawl.commit, with: { scope: bill }"),
         "includes other items"},
        {WITH_BODY("concurrency: 2", "call: pawl.compensate, with: { scope: bill }"),
         "includes other items"},
        {WITH_BODY("concurrency: 129", "fork: { branches: [ " TWO_TASKS " ] }"), "at most 256"},
        {MAIN("1.0.0", LOOP(".", "concurrency: 16", LOOP(".", "concurrency: 17", TWO_TASKS))),
         "at most 256"},
        {MAIN("1.0.0", "{ f: { fork: { branches: [ " LOOP(".", "concurrency: 256",
                                                          TWO_TASKS) ", " LAST " ] } } }"),
         "at most 256"},
        {MAIN("1.0.0", LOOP(".", "collect: .", "")), "needs at least one task"},
        {MAIN("1.0.0",
              "{ a: { for: { in: . }, while: ., metadata: { pawl: { concurrency: 2 } }, do: [ " LAST
              " ] } }"),
         "no iteration has a previous one"},
    };
    world_init(&world);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
        if (deploy(cases[i][0]) == PAWL_OK || strstr(world.decision.diag.text, cases[i][1]) == NULL)
            fail_msg("case %zu: %s", i, world.decision.diag.text);
    assert_int_equal(deploy(WITH_BODY("collect: .", STEP ", then: end")), PAWL_OK);
    world_done(&world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_deployment_rejects_combinations_with_the_reason),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
