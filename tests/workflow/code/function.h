/* Plays the worker of the function `fn` in the driver's world. JSON may have single quotes. */
#ifndef PAWL_TESTS_WORKFLOW_CODE_FUNCTION_H
#define PAWL_TESTS_WORKFLOW_CODE_FUNCTION_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/workflow/support/driver.h"

#define FUNCTION(version, with)                                                                    \
    DRIVER_HEAD("fn", version, ", metadata: { pawl: { defaults: safe } }")                         \
    "do: [ { function: { call: pawl.code, with: { " with " } } } ]\n"
#define FUNCTION_TEST(name) cmocka_unit_test_setup_teardown(name, function_setup, driver_teardown)

/* Events of a turn. Each ends with a comma, and the last one of a list is dropped. */
#define START         "{'input': 'start'},"
#define CANCELLED     "{'input': 'cancel'},"
#define RESULT(id)    "{'input': 'result', 'id': " #id "},"
#define ERROR(id)     "{'input': 'error', 'id': " #id "},"
#define COMMAND(rest) "{'command': " rest "},"
#define WORK(id, options)                                                                          \
    COMMAND("'step', 'id': " #id ", 'name': 'w', 'type': 'work', 'arguments': " #id options)
#define UNDOABLE      ", 'compensate': 'undo'"
#define RULES_1       ", 'rules': 1"
#define RULES_2       ", 'rules': 2"
#define RETURN(value) COMMAND("'return', 'value': " #value)

/* Deploys version 1.0.0, and starts the workflow "w". Worker 1 serves both versions, `work` and
 * `undo`. */
int function_setup(void **state);
void worker_put(uint64_t number, uint32_t slots);

/* The results last as long as the world. */
const char *text(const char *format, ...) __attribute__((format(printf, 1, 2)));
struct bytes json(const char *source);

/* Returns the newest assignment of an operation; 0 stands for the turn step. */
struct world_handout assigned(const char *id, uint32_t operation);
/* Returns "accepted", "stale", "" for a report without a turn, or the name of an error. */
const char *report(struct world_handout step, struct msg_report outcome);
/* Returns the turn after the last accepted one. `members` is empty or starts with a comma. A first
 * turn has rules 2 unless it names others. */
struct bytes next_turn(const char *id, const char *events, const char *members);

/* These assert that the turn is accepted. The second one completes a step with its arguments. */
void turn(const char *id, const char *events, const char *members);
void carry(const char *id, uint32_t operation, const char *events);
/* Takes a turn that may end the function too early, and accepts each doubt about that. */
void turn_end_early(const char *id, const char *events);
/* Takes the first turn of a run that is older than the cluster version. */
void turn_under_rules_1(const char *id, const char *events, const char *members);
/* Like `carry`, but without a turn. */
void complete(const char *id, uint32_t operation);
void fail_step(const char *id, uint32_t operation, struct msg_fault fault);
void control(const char *id, enum control_act act);
/* Asks for a turn step as this worker, with the fence of the last turn. */
enum pawl_error wake(const char *id, uint64_t worker);
enum pawl_error wake_after(const char *id, uint64_t worker, struct msg_fence fence);
/* Publishes an event of the type `paid` with the data {n}, and fires no timer. */
void paid_publish(uint32_t n);

/* Returns the inputs of the turn step that is out, such as "result 1,signal add", or "none". */
const char *offered(const char *id);
/* Returns the name of such an input that is a signal. */
const char *signal_name(const char *id, int index);
/* Returns the types of the steps that are out, such as "work,undo". */
const char *running(const char *id);

#define assert_json(actual, expected) assert_string_equal(actual, json_text(expected))
const char *json_text(const char *source);
void assert_incident(const char *id, const char *part);

#endif
