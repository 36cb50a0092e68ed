/* A replica with a planted defect, and a view of its store, for the tests of containment. */
#ifndef TESTS_NODE_REPLICA_PLANTED_H
#define TESTS_NODE_REPLICA_PLANTED_H

#include "tests/node/replica/single.h"

enum { CLIENT = 1, WORKER = 2 }; /* connections and sessions */

struct fixture {
    struct single single;
    bool is_crash; /* the defect kills the node; otherwise it is an assertion */
    uint8_t request_count;
    struct arena arena;
};

/* For cmocka: a cluster with an attached client, for each kind of defect. */
int setup_assertion(void **state);
int setup_crash(void **state);
int teardown(void **state);

/* Runs `action` with a defect at the site, for subjects that contain `text`. The defect stays until
 * repair(). For a crash, a forked copy of the node runs into it and leaves a note. This node gets
 * the note, and the test fails if it reaches the defect as well. */
void provoke(struct fixture *fixture, const char *site, const char *text,
             void (*action)(struct fixture *fixture));
void repair(void);

/* Sends a request with a new id, and returns the error of its response. */
enum pawl_error ask(struct fixture *fixture, uint64_t connection, enum request_kind kind,
                    const void *body);
/* Lets time pass, in which the sessions send heartbeats. */
void pass_seconds(struct fixture *fixture, unsigned seconds);

/* Returns the header of a workflow's run, after checking the run's invariants. The status is 0 if
 * there is no such workflow. */
struct run_row stored_run(struct fixture *fixture, const char *workflow_id, struct id128 *run_out);
/* Returns true if the JSON answer to a query of the store contains the text. */
bool stored_answer_has(struct fixture *fixture, enum request_kind kind, const void *body,
                       const char *text);
size_t stored_parked_count(struct fixture *fixture);

#endif
