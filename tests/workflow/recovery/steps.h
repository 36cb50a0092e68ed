/* Writes small definitions, and plays their workers. The workflow under test has the ID `w`. A step
 * is identified by a part of its idempotency key, such as "/a/". */
#ifndef PAWL_TESTS_WORKFLOW_RECOVERY_STEPS_H
#define PAWL_TESTS_WORKFLOW_RECOVERY_STEPS_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/workflow/support/driver.h"

#define SAFE_HEAD(name, version) DRIVER_HEAD(name, version, "")

#define SAFE                 SAFE_HEAD("w", "1.0.0")
#define PLAIN                STANDARD_HEAD("w", "1.0.0")
#define UNDO                 "metadata: { pawl: { compensate: { call: undo } } }"
#define TASK(name, body)     "{ " name ": { " body " } }, "
#define WORK(name)           TASK(name, "call: work")
#define NOTICE(name)         TASK(name, "call: work, metadata: { pawl: { harmless: true } }")
#define SAGA(name)           TASK(name, "call: work, " UNDO)
#define BLOCK(name, tasks)   TASK(name, "do: [ " tasks " ]")
#define FORK(tasks)          TASK("both", "fork: { branches: [ " tasks " ] }")
#define RACE(tasks)          TASK("race", "fork: { compete: true, branches: [ " tasks " ] }")
#define GUARD(tasks, clause) TASK("guard", "try: [ " tasks " ], catch: { " clause " }")
#define CHILD(name, definition)                                                                    \
    TASK(name, "run: { workflow: { namespace: test, name: " definition ", version: latest } }")
#define COMPENSATE TASK("back", "call: pawl.compensate")
#define RAISE      TASK("no", "raise: { error: { type: 'https://example.com/no', status: 400 } }")
#define DO(tasks)  "do: [ " tasks " ]\n"

#define CONTROL(...) driver_control("w", (struct msg_control){.act = __VA_ARGS__})
#define ACCEPTED(...)                                                                              \
    assert_string_equal(CONTROL(__VA_ARGS__) == PAWL_OK ? "" : driven.decision.diag.text, "")
#define REJECTED(part, ...)                                                                        \
    assert_true(CONTROL(__VA_ARGS__) == PAWL_E_CONFLICT && strstr(driven.decision.diag.text, part))
#define SHOWS(program, json) assert_string_equal(driver_show("w", program), json)
#define STATUS(name)         SHOWS(".status", "\"" name "\"")
#define INCIDENTS(kinds)                                                                           \
    SHOWS("[.incidents[] | select(.resolvedAt == null) | .kind] | join(\" \")", "\"" kinds "\"")
#define SAYS(part) assert_non_null(strstr(driver_why("w", "[.waits[].says]"), part))
/* The tasks that workers have received since the last check; "-a" is the compensation of `a`. */
#define DISPATCHED(names) assert_string_equal(steps_dispatched(), names)
#define CASE(name)        cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)
/* Runs a case three times; steps_position returns 0, 1 and 2. */
#define AT(name, position)                                                                         \
    {                                                                                              \
        #name " at " #position, name, driver_setup, driver_teardown, &(int)                        \
        {                                                                                          \
            position                                                                               \
        }                                                                                          \
    }
#define AT_EACH_POSITION(name) AT(name, 0), AT(name, 1), AT(name, 2)

/* Deploys a definition before any step is dispatched. */
void steps_deploy(const char *source);
/* Deploys the definition `w`, and starts it. */
void steps_start(const char *source);
void steps_start_with(const char *source, const char *input);
/* Continues from a file of tests/workflow/old_rows instead. */
void steps_resume(const char *name);
/* The same for a source with three `@`. `deciding` replaces the one at the case's position, and
 * `one` and `two` replace the others. DISPATCHED then omits the steps of the start. */
void steps_start_among(void **state, const char *source, const char *deciding, const char *one,
                       const char *two);
int steps_position(void **state);
const char *steps_dispatched(void);
/* These use the newest assignment whose key contains `part`. */
const struct world_handout *step_find(const char *part);
enum pawl_error step_report(const char *part, struct msg_report report);
void step_complete(const char *part);
/* The step has had no effect. */
void step_fail(const char *part, uint32_t status);
void step_fail_to_communicate(const char *part, uint32_t status);
void step_lose(const char *part);

#endif
