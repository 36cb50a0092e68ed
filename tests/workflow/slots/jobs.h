/* Runs of the definition `job` behind a limit, in the driver's world. */
#ifndef PAWL_TESTS_WORKFLOW_SLOTS_JOBS_H
#define PAWL_TESTS_WORKFLOW_SLOTS_JOBS_H

#include "proto/reasons/reasons.h"
#include "tests/workflow/code/function.h"

#define LIMITED(name, version, limit)                                                              \
    DRIVER_HEAD(name, version, ", metadata: { pawl: { defaults: standard, runLimit: " limit " } }")
#define ONE_STEP         "do: [ { a: { call: work } } ]\n"
#define JOB(limit)       LIMITED("job", "1.0.0", limit) ONE_STEP
#define ONE_BY_TEAM      "{ key: .team, each: { running: 1 } }"
#define SLOTS_TEST(name) cmocka_unit_test_setup_teardown(name, setup, driver_teardown)
#define CHILD(name)                                                                                \
    "{ run: { workflow: { namespace: test, name: " name ", version: latest, "                      \
    "input: { team: '${ .next.team }', next: '${ .next.next }' } } } }"

extern const struct bytes space;

int setup(void **state);

/* The first letter of the ID is the team. */
void start(const char *id);
enum pawl_error try_start(const char *id, const char *input, enum conflict_policy policy);

/* Returns the workflow IDs of the assignments since the last call, such as "a1 b1". */
const char *begun(void);
struct world_handout newest_step(const char *id);
void end_step(const char *id, enum report_outcome outcome);
void finish(const char *id);
enum pawl_error act(const char *id, enum control_act what);

/* `argument` is the document of LIMIT_SET, and otherwise the key. */
enum pawl_error try_limit(enum limit_act what, const char *argument);
void limit(enum limit_act what, const char *argument);
/* Returns the output of a jq program on the state of the limit. */
const char *shown(const char *program);

void assert_rejected(enum pawl_error error, enum reason_id reason, const char *part);

#endif
