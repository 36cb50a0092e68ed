/* Drives workflows of the namespace `test` through a world, for cmocka tests. Every function fires
 * the timers that are due before it returns. Values are JSON texts. */
#ifndef PAWL_TESTS_WORKFLOW_SUPPORT_DRIVER_H
#define PAWL_TESTS_WORKFLOW_SUPPORT_DRIVER_H

#include "tests/workflow/support/world.h"

#define DRIVER_HEAD(name, version, more)                                                           \
    "document: { dsl: '1.0.3', namespace: test, name: " name ", version: '" version "'" more " }"  \
    "\n"
/* For a test of the specification's rules of failure, or one that needs a failed run. */
#define STANDARD_HEAD(name, version)                                                               \
    DRIVER_HEAD(name, version, ", metadata: { pawl: { defaults: standard } }")

extern struct world driven;

/* Fixtures. A worker takes steps of the types `work` and `undo`. */
int driver_setup(void **state);
int driver_teardown(void **state);

enum pawl_error driver_decide(struct command command);
void driver_deploy(const char *source);
/* Asserts that a deployment is rejected with a message that contains `part`. */
void driver_assert_rejected(const char *source, const char *part);
void driver_start(const char *definition, const char *id, const char *input);
void driver_signal(const char *id, const char *event);
void driver_advance_ms(uint64_t ms);
/* Leaves due timers, and so the messages between runs, until the next driver_advance_ms. */
void driver_delay_timers(void);
/* Completes the newest step with its arguments. */
void driver_complete(void);
enum pawl_error driver_control(const char *id, struct msg_control control);

/* Returns the output of a jq program on an answer. */
const char *driver_ask(enum request_kind kind, const struct schema *schema, const void *request,
                       const char *program);
const char *driver_show(const char *id, const char *program);
const char *driver_history(const char *id, const char *program);
const char *driver_why(const char *id, const char *program);
const char *driver_feed(const char *program);

#endif
