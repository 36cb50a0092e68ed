/* A definition as a flowchart: all that it can have, line by line. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "workflow/definition/analysis/chart.h"
#include "workflow/definition/definition.h"
#include "workflow/tasks/kinds.h"

static const char definition_text[] =
    "document: { dsl: '1.0.3', namespace: n, name: all, version: '1.0.0' }\n"
    "do:\n"
    "- 'a \"b\" ]': { if: .x, wait: PT1S }\n"
    "- loop:\n"
    "    do:\n"
    "    - c: { set: { n: 1 }, then: exit }\n"
    "    - d:\n"
    "        switch:\n"
    "        - again: { when: .n < 3, then: c }\n"
    "        - enough: { when: .n > 5, then: end }\n"
    "- pay:\n"
    "    try:\n"
    "    - charge: { call: bank, metadata: { pawl: { compensate: { call: refund } } } }\n"
    "    catch:\n"
    "      retry: { limit: { attempt: { count: 2 } } }\n"
    "      do: [ { undo: { call: pawl.compensate } } ]\n"
    "- offers: { fork: { compete: true, branches: [ { e: { call: x } }, { f: { call: y } } ] } }\n"
    "- each: { for: { in: .list }, do: [], then: loop }\n";

static const char chart_text[] = "flowchart TD\n"
                                 "  start([\"all\"]) --> t1\n"
                                 "  t1[\"a #34;b#34; ]<br/>wait PT1S\"]\n"
                                 "  t1 -- \"if not\" --> t2\n"
                                 "  t1 --> t2\n"
                                 "  subgraph t2 [\"loop: do\"]\n"
                                 "    t3[\"c<br/>set\"]\n"
                                 "    t3 --> out2((\" \"))\n"
                                 "    t4{\"d\"}\n"
                                 "    t4 -- \"again\" --> t3\n"
                                 "  end\n"
                                 "  t2 --> t5\n"
                                 "  subgraph t5 [\"pay: try\"]\n"
                                 "    subgraph try5 [\" \"]\n"
                                 "      t6[\"charge<br/>bank\"]\n"
                                 "      u6[/\"refund\"/]\n"
                                 "      t6 -. undo .- u6\n"
                                 "    end\n"
                                 "    retry5([\"try again, up to 2 times\"])\n"
                                 "    try5 -. error .-> retry5 -.-> try5\n"
                                 "    subgraph catch5 [\"catch\"]\n"
                                 "      t7[\"undo<br/>pawl.compensate\"]\n"
                                 "    end\n"
                                 "    retry5 -. error .-> catch5\n"
                                 "  end\n"
                                 "  t5 --> t8\n"
                                 "  subgraph t8 [\"offers: fork, the first wins\"]\n"
                                 "    t9[\"e<br/>x\"]\n"
                                 "    t10[\"f<br/>y\"]\n"
                                 "  end\n"
                                 "  t8 --> t11\n"
                                 "  t11[\"each<br/>for\"]\n"
                                 "  t11 --> t2\n"
                                 "  t4 -- \"enough\" --> stop([\"end\"])\n";

static void test_chart_shows_where_a_workflow_can_go(void **state)
{
    (void)state;
    struct definition *definition;
    struct pawl_diag diag = {.line = 0};
    struct buffer chart = {.limit = 0};
    if (definition_read(bytes_string(definition_text), task_kinds, &definition, &diag) != PAWL_OK)
        fail_msg("%s", diag.text);
    chart_write(definition, &chart);
    buffer_append(&chart, "", 1);
    assert_string_equal((const char *)chart.data, chart_text);
    buffer_done(&chart);
    definition_free(definition);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_chart_shows_where_a_workflow_can_go),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
